//! Mistakes as people make them, among routine changes.

#![expect(clippy::unwrap_used, reason = "helpers of tests")]

use etcd_database::StoredKeyValue;
use etcd_errors::{Invocation, Playbook};
use etcd_facts::KeySelection;
use etcd_facts::changes::{Basis, Changes, Interval, Namespace, Query, Scope};
use etcd_report::changes::{lines, undo};
use etcd_sources::changes::{ChangeCollector, DeletionCollector, EventCollector, TimedRevision};
use std::collections::HashMap;
use test_case::test_case;

const TERMINATING: &[u8] = include_bytes!("../../../etcd/etcd-database/testdata/kubernetes-1.34/terminating-namespace");
const OWNED: &[u8] = include_bytes!("../../../etcd/etcd-database/testdata/kubernetes-1.34/replicaset");
const ENCRYPTED: &[u8] = b"k8s:enc:aescbc:v1:key:...";
/// 2027-01-15T08:00:00Z
const START: i64 = 1_800_000_000_000;

enum Change {
    Put { key: Vec<u8>, value: Vec<u8>, lease: i64 },
    Delete(Vec<String>),
}

/// Revisions from 1, each 100 ms after the other.
#[derive(Default)]
struct Script {
    revisions: Vec<(TimedRevision, Change)>,
    elapsed: i64,
}

impl Script {
    fn revision(&self) -> i64 {
        self.revisions.len() as i64
    }

    fn push(&mut self, change: Change) {
        self.elapsed += 100;
        let time = Interval { earliest: START + self.elapsed - 50, latest: START + self.elapsed };
        self.revisions.push((TimedRevision { number: self.revision() + 1, time }, change));
    }

    fn put(&mut self, key: impl AsRef<[u8]>, value: &[u8]) {
        self.push(Change::Put { key: key.as_ref().into(), value: value.into(), lease: 0 });
    }

    fn delete(&mut self, key: &str) {
        self.push(Change::Delete(vec![key.into()]));
    }

    fn expire(&mut self, key: &str) {
        self.push(Change::Put { key: key.into(), value: Vec::new(), lease: 7 });
        self.delete(key);
    }

    fn fill(&mut self, pattern: &str, count: usize) -> Vec<String> {
        let keys: Vec<String> = (0..count).map(|number| pattern.replace('*', &number.to_string())).collect();
        keys.iter().for_each(|key| self.put(key, b"v"));
        keys
    }

    fn play(&self, revisions: std::ops::Range<i64>, mut collector: impl ChangeCollector) -> Changes {
        let mut versions: HashMap<&[u8], u64> = HashMap::new();
        for (revision, change) in &self.revisions[revisions.start as usize..revisions.end as usize] {
            collector.begin(*revision);
            match change {
                Change::Put { key, value, lease } => {
                    let version = *versions.entry(key).and_modify(|version| *version += 1).or_insert(1);
                    collector.put(
                        *revision,
                        &StoredKeyValue { key, value, version, lease: *lease, ..StoredKeyValue::default() },
                    );
                }
                Change::Delete(keys) => {
                    for key in keys {
                        versions.remove(key.as_bytes());
                        collector.delete(*revision, key.as_bytes());
                    }
                }
            }
            collector.commit(*revision);
        }
        collector.finish()
    }

    fn deletions(&self) -> Changes {
        self.play(0..self.revision(), DeletionCollector::new(&query(""), 0))
    }

    fn deletions_in_parts(&self, cut: i64) -> Changes {
        let parts = [(0, cut), (cut, self.revision())];
        Changes::merge(parts.map(|(after, last)| self.play(0..last, DeletionCollector::new(&query(""), after))), 5)
    }

    fn table(&self, query: &Query) -> Vec<String> {
        let parts = [0..2, 2..self.revision()].map(|part| self.play(part, EventCollector::new(query).unwrap()));
        lines(&Changes::merge(parts, query.limit), query, &Playbook::Restore.run())
    }
}

fn query(prefix: &str) -> Query {
    Query { selection: KeySelection { prefix: prefix.into(), ..KeySelection::default() }, limit: 5, ..Query::default() }
}

fn prefix(text: &str) -> Scope {
    Scope::Prefix(text.into())
}

fn key(text: &str) -> Scope {
    Scope::Key(text.into())
}

fn shop(root: &str) -> Namespace {
    Namespace { root: root.into(), name: "shop".into() }
}

fn rows(changes: &Changes) -> Vec<(Scope, u64, i64)> {
    changes.deletions.iter().map(|row| (row.scope.clone(), row.count, row.before)).collect()
}

fn command(changes: &Changes) -> String {
    undo(&changes.deletions[0], &Playbook::Restore.run()).unwrap().render(&Invocation::default())
}

#[test]
fn a_range_is_not_mixed_with_a_single_key_or_with_routine() {
    let mut script = Script::default();
    let keys = script.fill("/app/users/*", 20);
    script.delete("/app/old");
    script.push(Change::Delete(keys));
    script.expire("/app/lock");
    script.delete("/quorum.etcd/backup/last");
    let found = script.deletions();
    assert_eq!((rows(&found), found.routine), (vec![(prefix("/app/users/"), 20, 21), (key("/app/old"), 1, 20)], 2));
    assert_eq!(
        command(&found),
        "./etcd-restore.yml -t etcd_keys -e etcd_restore_prefix=/app/users/ -e etcd_restore_until=22 -e etcd_restore_revision=21"
    );
}

#[test]
fn a_script_is_one_row_beside_a_larger_queue_and_across_parts() {
    let mut script = Script::default();
    let keys = script.fill("/app/users/*/name", 12);
    for _ in 0..30 {
        script.fill("/app/jobs/*/state", 20).iter().for_each(|key| script.delete(key));
    }
    script.elapsed += 60_000;
    let before = script.revision();
    for key in &keys {
        script.delete(key);
        script.put("/app/jobs/next", b"");
        script.delete("/app/jobs/next");
        script.elapsed += 2000;
    }
    for found in [script.deletions(), script.deletions_in_parts(before + 10)] {
        assert!(rows(&found).contains(&(prefix("/app/users/"), 12, before)), "{found:#?}");
        assert!(found.deletions.len() == 5 && found.left_out > 30);
    }
}

#[test]
fn a_pause_or_a_newer_key_begins_another_row() {
    let mut script = Script::default();
    script.delete("/a/1");
    script.put("/a/2", b"");
    script.delete("/a/2");
    script.elapsed += 20_000;
    script.delete("/a/3");
    assert_eq!(rows(&script.deletions()), [(key("/a/3"), 1, 3), (key("/a/2"), 1, 2), (key("/a/1"), 1, 0)]);
}

#[test_case("/a/ /b/ /c/ /d/ /e/ /f/ /g/", "/"; "many directories")]
#[test_case("/a/1 /a/2 b", ""; "nothing in common")]
#[test_case("/a/{{x}}1 /a/{{x}}2", r"escaped:/a/\x7b\x7bx\x7d\x7d"; "a template")]
#[test_case("/a/é /a/è", "/a/"; "half a character")]
#[test_case("\u{1b}1 \u{1b}2", r"escaped:\x1b"; "binary")]
fn a_revision_is_one_row_whose_undo_ends_with_it(keys: &str, wanted: &str) {
    let mut script = Script::default();
    script.push(Change::Delete(keys.split(' ').map(Into::into).collect()));
    let found = script.deletions();
    assert_eq!(rows(&found), [(prefix(wanted), keys.split(' ').count() as u64, 0)]);
    assert!(command(&found).ends_with(" -e etcd_restore_until=1 -e etcd_restore_revision=0"), "{found:?}");
}

#[test]
fn the_undo_of_a_key_or_of_an_overwrite_names_that_key() {
    let mut script = Script::default();
    ["/a", "/users/10", "/users/1", "/users/1"].iter().for_each(|key| script.put(key, b"v"));
    script.delete("/users/1");

    let start = "./etcd-restore.yml -t etcd_keys -e etcd_restore_key=/users/1 -e etcd_restore_until";
    assert_eq!(command(&script.deletions()), format!("{start}=5 -e etcd_restore_revision=4"));
    let table = script.table(&Query { selection: key("/users/1").selection(0), ..query("") });
    let overwrite = format!("  undo: {start}=4 -e etcd_restore_revision=3 -e etcd_restore_overwrite=true");
    assert_eq!((table.len(), &table[3]), (6, &overwrite));

    let mut script = Script::default();
    script.delete("/a/{{x}}");
    assert!(command(&script.deletions()).contains(r#"'{"etcd_restore_key": "escaped:/a/\\x7b\\x7bx\\x7d\\x7d"}'"#));
}

#[test]
fn no_undo_takes_back_a_heartbeat_or_a_deletion_that_goes_on() {
    let mut script = Script::default();
    script.fill("/other/*", 2);
    for key in ["/registry/leases/kube-system/kube-scheduler", "/registry/namespaces/shop"] {
        script.put(key, b"");
        script.put(key, TERMINATING);
    }
    script.delete("/registry/secrets/shop/web");

    assert!(!script.table(&query("/registry/leases/")).concat().contains("undo:"));
    let table = lines(&script.deletions(), &query(""), &Playbook::Restore.run());
    assert!(table[1].ends_with("(Terminating)") && table[2].ends_with("etcd_restore_revision 5"), "{table:?}");
}

#[test]
fn a_row_ends_where_its_undo_would_reach_the_keys_of_another() {
    let mut script = Script::default();
    let range = script.fill("/app/old/*", 10);
    script.delete("/app/users/1");
    script.push(Change::Delete(range));
    script.delete("/app/users/2");
    script.delete("/app/name");
    assert_eq!(
        rows(&script.deletions()),
        [(prefix("/app/old/"), 10, 11), (prefix("/app/users/"), 2, 10), (key("/app/name"), 1, 13)]
    );
}

#[test_case("/registry/", TERMINATING; "plain")]
#[test_case("/other/", ENCRYPTED; "encrypted")]
fn a_namespace_is_one_row_from_before_its_mark(root: &str, mark: &[u8]) {
    let (mut script, key) = (Script::default(), format!("{root}namespaces/shop"));
    script.put(format!("{root}namespaces/kube-system"), b"");
    script.put(&key, b"");
    let mut objects = script.fill(&format!("{root}secrets/shop/*"), 3);
    objects.push(format!("{root}replicasets/shop/web"));
    script.put(&objects[3], OWNED);
    script.put(&key, mark);
    for object in &objects {
        script.elapsed += 30_000;
        script.delete(object);
        script.expire(&format!("{root}events/shop/killing"));
        script.put(format!("{root}pods/cron/job"), OWNED);
        script.delete(&format!("{root}pods/cron/job"));
        script.put(&key, mark);
    }
    script.delete(&key);
    let found = script.deletions();
    assert_eq!((rows(&found), found.routine), (vec![(Scope::Namespace(shop(root)), 5, 6)], 8));
    assert!(command(&found).contains("-e etcd_restore_namespace=shop"));
    assert_eq!(command(&found).contains("etcd_restore_prefix"), root != "/registry/");
    (1..script.revision()).for_each(|cut| assert_eq!(script.deletions_in_parts(cut), found, "{cut}"));
    let late = Query { since: Some(START + script.elapsed), ..query("") };
    assert_eq!(rows(&script.play(0..script.revision(), DeletionCollector::new(&late, 0))), rows(&found));
}

#[test]
fn objects_return_from_before_their_finalizers_ran() {
    let mut script = Script::default();
    script.put("/registry/namespaces/shop", b"");
    script.put("/registry/example.com/widgets/shop/a", b"");
    script.put("/registry/example.com/widgets/shop/a", br#"{"metadata": {"uid": "1", "deletionTimestamp": "now"}}"#);
    script.delete("/registry/example.com/widgets/shop/a");
    assert_eq!(rows(&script.deletions()), [(key("/registry/example.com/widgets/shop/a"), 1, 2)]);
    script.delete("/registry/secrets/shop/b");
    assert_eq!(rows(&script.deletions()), [(Scope::Objects(shop("/registry/")), 2, 2)]);
}

#[test]
fn the_table_has_the_newest_changes_as_inert_text() {
    let mut script = Script::default();
    script.fill("/app/*", 3);
    script.put("/other", b"");
    script.put(b"/app/\xff\x1b[2J", "{{ 1 }}{% é\n\u{202e}".as_bytes());
    script.delete("/app/0");
    script.revisions[5].0.time.latest += 60_000;
    assert_eq!(
        script.table(&Query { limit: 2, show_values: true, ..query("/app/") }),
        [
            "TIME                                          REVISION  CHANGE  BYTES  KEY",
            r"2027-01-15T08:00:00Z                          5         put     16     /app/\xff\x1b[2J",
            r"  value: {\x7b 1 }}{\x25 é\n\xe2\x80\xae",
            "2027-01-15T08:00:00Z to 2027-01-15T08:01:00Z  6         delete  -      /app/0",
            "  undo: ./etcd-restore.yml -t etcd_keys -e etcd_restore_key=/app/0 -e etcd_restore_until=6 -e etcd_restore_revision=5",
            "Earlier changes that are left out: 3.",
            "A row with two times happened between them, and was recorded late. Its revision is exact.",
        ]
    );
    let period = Query { since: Some(START + 190), until: Some(START + 210), ..query("/app/") };
    assert_eq!(script.table(&period)[1..], ["2027-01-15T08:00:00Z  2         put     1      /app/1"]);
}

#[test]
fn the_table_has_an_object_as_yaml_and_then_its_differences() {
    let mut script = Script::default();
    script.fill("/other/*", 2);
    for (manager, size) in [("helm", "1"), ("kubectl", "{{ 2 }}")] {
        let metadata = serde_json::json!({ "managedFields": [{ "manager": manager }] });
        let object =
            serde_json::json!({ "apiVersion": "a.io/v1", "kind": "Widget", "metadata": metadata, "size": size });
        script.put("/registry/a.io/widgets/w", object.to_string().as_bytes());
    }
    script.put("/registry/secrets/shop/s", b"k8s:enc:aescbc:v1:key1:\xff");

    let table = script.table(&Query { show_values: true, ..query("/registry/") });
    assert_eq!(table[2..6], ["  apiVersion: a.io/v1", "  kind: Widget", "  metadata: {}", r#"  size: "1""#]);
    assert_eq!(table[10..12], [r#"  - size: "1""#, r#"  + size: "{\x7b 2 }}""#]);
    assert_eq!(table[14], "  # the value is encrypted by the API server, with aescbc:v1:key1 (24 bytes)");
}

#[test]
fn the_table_of_a_namespace_has_its_objects_without_events() {
    let mut script = Script::default();
    for path in ["pods/shop/web", "pods/shop2/web", "events/shop/started"] {
        script.put(format!("/registry/{path}"), b"");
    }
    assert_eq!(
        script.table(&Query { selection: Scope::Namespace(shop("/registry/")).selection(0), ..query("") })[1..],
        [
            "2027-01-15T08:00:00Z  1         put     0      /registry/pods/shop/web",
            "Changes of Events that are left out: 1."
        ]
    );
}

#[test]
fn a_key_that_is_younger_than_a_deletion_has_a_row_of_its_own_in_any_part() {
    let mut script = Script::default();
    for key in ["/app/a", "/app/b"] {
        script.put(key, b"v");
        script.delete(key);
    }
    for mut changes in [script.deletions(), script.deletions_in_parts(2), script.deletions_in_parts(3)] {
        assert_eq!(Vec::from_iter(changes.deletions.iter().map(|row| row.before)), [3, 1]);
        changes.deletions[1].basis = Basis::Timeline("c0ffee00".into());
        let table = lines(&changes, &query(""), &Playbook::Restore.run());
        assert_eq!([2, 4].map(|row| table[row].contains("-e etcd_restore_timeline=c0ffee00")), [false, true]);
    }
}
