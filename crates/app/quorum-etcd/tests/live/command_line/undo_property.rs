//! After any writes, any printed undo, run at any later time, changes only keys whose last change it undoes, and lists the others.
//!
//! The test notes each key's last change after each write, according to etcdctl. `UNDO_SEEDS=FIRST..END` tries other seeds.

use super::recordings::{await_recorded, start};
use super::{Shell, single};
use etcd_testbed::Cluster;
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Few keys and values, so that writes meet, and repeat a value.
const KEYS: [&str; 5] = ["/app/a", "/app/b", "/app/sub/c", "/app/sub/d", "/other"];
const VALUES: [&str; 2] = ["x", "y"];

/// The last change of each key: its revision, and its value unless it was a deletion.
type State = BTreeMap<String, (i64, Option<String>)>;

/// A printed command, and the states that it is about.
#[derive(Debug)]
struct Undo {
    line: String,
    /// The revision before its changes, and the last one.
    revisions: [i64; 2],
    earlier: State,
    left: State,
    /// The keys that it has to take back while they are as it has left them.
    keys: Vec<String>,
}

struct Trial {
    rng: Rng,
    cluster: Cluster,
    shell: Shell,
    /// The states of the cluster's present history, by revision.
    states: BTreeMap<i64, State>,
    /// Whether a compaction or a restore may have taken away what an undo needs.
    is_disturbed: bool,
}

fn value<'a>(state: &'a State, key: &str) -> Option<&'a String> {
    state.get(key).and_then(|(_, value)| value.as_ref())
}

fn number(value: &Value) -> i64 {
    value.as_i64().unwrap()
}

impl Trial {
    fn now(&self) -> (i64, State) {
        self.states.last_key_value().map(|(revision, state)| (*revision, state.clone())).unwrap()
    }

    /// Notes the state after at most one more revision.
    fn observe(&mut self) {
        let filter = "[.header.revision, (.kvs // [] | map({(.key | @base64d): [.mod_revision, (.value | @base64d)]}) | add // {})]";
        let found = self.shell.json(&format!("etcdctl get / --prefix -w json | jq '{filter}'"));
        let (revision, present): (i64, State) = serde_json::from_value(found).unwrap();

        let (_, mut state) = self.now();
        state.values_mut().filter(|(_, value)| value.is_some()).for_each(|change| *change = (revision, None));
        state.extend(present);
        self.states.insert(revision, state);
    }

    fn write(&mut self, count: usize) {
        for _ in 0..count {
            let (key, value) = (self.rng.choice(KEYS).unwrap(), self.rng.choice(VALUES).unwrap());
            self.shell.ok(&match self.rng.u8(..10) {
                0..5 => format!("etcdctl put {key} {value}"),
                5..8 => format!("etcdctl del {key}"),
                8 => "etcdctl del --prefix /app/".to_owned(),
                _ => format!(r"printf '\nput /app/a {value}\nput /app/b {value}\ndel /app/sub/c\n\n\n' | etcdctl txn"),
            });
            self.observe();
        }
    }

    fn undo(&self, line: &Value, revisions: [i64; 2], selects: impl Fn(&str, &State) -> bool) -> Option<Undo> {
        let [earlier, left] = revisions.map(|revision| self.states[&revision].clone());
        let keys = KEYS.iter().filter(|key| selects(key, &left) && value(&earlier, key) != value(&left, key));
        Some(Undo {
            line: line.as_str()?.to_owned(),
            revisions,
            keys: keys.map(ToString::to_string).collect(),
            earlier,
            left,
        })
    }

    /// What diff and history print for a source.
    fn print(&mut self, from: &str) -> Vec<Undo> {
        let (now, _) = self.now();
        let first = self.rng.i64(2..now);
        let last = self.rng.i64(first + 1..=now);
        let mut undos = Vec::new();
        for (sides, revisions) in [(format!("{first} {last}"), [first, last]), (first.to_string(), [first, now])] {
            let diff = self.shell.json(&format!("quorum-etcd diff {sides} {from} -o json"));
            undos.extend(self.undo(&diff["undo"], revisions, |_, _| true));
        }

        for row in self.shell.json(&format!("quorum-etcd history / {from} -o json"))["changes"].as_array().unwrap() {
            let revision = number(&row["revision"]);
            undos.extend(self.undo(&row["undo"], [revision - 1, revision], |key, _| row["key"] == key));
        }
        for row in self.shell.json(&format!("quorum-etcd history {from} -o json"))["deletions"].as_array().unwrap() {
            let (exact, prefix) = (row["deleted"]["key"].as_str(), row["deleted"]["prefix"].as_str());
            let selects = |key: &str, left: &State| {
                (exact == Some(key) || prefix.is_some_and(|prefix| key.starts_with(prefix)))
                    && value(left, key).is_none()
            };
            undos.extend(self.undo(
                &row["undo"],
                [number(&row["first_revision"]) - 1, number(&row["last_revision"])],
                selects,
            ));
        }
        undos
    }

    /// Runs an undo as the playbook does: the module gets the two states that the recording has. It learns of no later deletion.
    fn as_task(&self, undo: &Undo) -> Option<String> {
        let words = Vec::from_iter(undo.line.split(' '));
        let timeline = words[words.iter().position(|word| *word == "--timeline")? + 1];
        let task = json!({
            "endpoints": self.cluster.endpoints(), if words.contains(&"--exact") { "key" } else { "prefix" }: words[2],
            "path": "from.db", "until_path": "until.db", "until_revision": undo.revisions[1], "overwrite": words.contains(&"--overwrite"),
        });
        let export = format!("quorum-etcd export --from own --timeline {timeline} >/dev/null");
        let [first, last] = undo.revisions;
        Some(format!(
            "rm -f from.db until.db; {export} from.db --at {first}; {export} until.db --at {last}; echo '{task}' >task; quorum-etcd etcd_keys task"
        ))
    }

    /// Runs an undo, and checks each key. Returns how many it has changed, and how many it had to leave.
    fn check(&mut self, undo: &Undo) -> [usize; 2] {
        let task = self.as_task(undo).filter(|_| self.rng.bool());
        let (_, before) = self.now();
        let ran = self.shell.run(&task.unwrap_or_else(|| format!("{} --yes -o json", undo.line)));
        self.observe();
        let ((_, after), context) = (self.now(), format!("{undo:?}\non {before:?}\n{ran:?}"));
        assert!(ran.code == 0 || ran.code == 1 && self.is_disturbed, "{context}");

        let changed = Vec::from_iter(KEYS.into_iter().filter(|key| before.get(*key) != after.get(*key)));
        for key in &changed {
            // After a restore, the same deletion may have another of the undo's revisions.
            let (revision, last) = &before[*key];
            let is_undone = (undo.revisions[0] + 1..=undo.revisions[1]).contains(revision)
                && (undo.left.get(*key) == before.get(*key) || last.is_none() && value(&undo.left, key).is_none());
            assert!(is_undone && undo.keys.iter().any(|own| own == key), "{key}: {context}");
            assert_eq!(value(&after, key), value(&undo.earlier, key), "{key}: {context}");
        }

        let others = Vec::from_iter(undo.keys.iter().filter(|key| value(&after, key) != value(&undo.earlier, key)));
        for key in others.iter().filter(|_| ran.code == 0) {
            let listed = serde_json::from_str::<Value>(&ran.out).unwrap()["differences"]["changed_later"].take();
            assert!(listed.as_array().unwrap().contains(&json!(key)), "{key}: {context}");
            assert!(undo.left.get(*key) != before.get(*key) || self.is_disturbed, "{key}: {context}");
        }
        [changed.len(), others.len()]
    }

    fn compact(&mut self) {
        let revision = self.rng.i64(2..=self.now().0);
        self.shell.ok(&format!("etcdctl compact {revision} --physical"));
        self.is_disturbed = true;
    }

    /// Goes back to `early.db`, which has this revision, and lets other writes take the revisions that follow.
    fn restore(&mut self, revision: i64) {
        self.shell.restore(&self.cluster, "early.db");
        self.states.retain(|own, _| *own <= revision);
        self.is_disturbed = true;
        self.write(12);
    }
}

/// Returns how many keys the undos have changed, and how many they had to leave.
fn trial(seed: u64) -> [usize; 2] {
    let (cluster, shell) = single();
    // The restores keep the cluster ID from now on.
    shell.ok("etcdctl snapshot save empty.db");
    shell.restore(&cluster, "empty.db");
    let _recorder = start(&shell);
    await_recorded(&shell, "own");
    let states = BTreeMap::from([(1, State::new())]);
    let mut trial = Trial { rng: Rng::with_seed(seed), cluster, shell, states, is_disturbed: false };

    for key in KEYS {
        trial.shell.ok(&format!("etcdctl put {key} x"));
        trial.observe();
    }
    trial.shell.ok("etcdctl snapshot save early.db");
    let (early, _) = trial.now();
    trial.write(10);
    trial.shell.ok("etcdctl snapshot save late.db");
    await_recorded(&trial.shell, "own");
    let undos = ["", "--from late.db", "--from own"].map(|from| trial.print(from));

    let mut counts = [0, 0];
    for round in 0..12 {
        match (round, seed % 3) {
            (5, 1) | (9, 2) => trial.compact(),
            (5, 2) => trial.restore(early),
            _ => trial.write(round % 2),
        }
        let Some(undo) = trial.rng.choice(&undos[round % 3]) else { continue };
        let [changed, left] = trial.check(undo);
        counts = [counts[0] + changed, counts[1] + left];
    }
    counts
}

#[test]
fn an_undo_changes_only_keys_whose_last_change_it_undoes() {
    let seeds = std::env::var("UNDO_SEEDS").unwrap_or("0..3".into());
    let (first, end) = seeds.split_once("..").unwrap();
    let counts = Vec::from_iter((first.parse().unwrap()..end.parse().unwrap()).map(|seed| {
        eprintln!("seed {seed}");
        trial(seed)
    }));
    assert!(counts.iter().any(|[changed, _]| *changed > 0) && counts.iter().any(|[_, left]| *left > 0), "{counts:?}");
}
