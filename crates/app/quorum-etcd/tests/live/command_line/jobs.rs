//! Backups and a recording of an etcd that is known only by its endpoint.

use super::{Shell, single, undos};
use etcd_testbed::{Cluster, Store, wait_for};
use jiff::Timestamp;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::process::Child;

/// A recorder that ends with the test.
pub(super) struct Recorder(pub(super) Child);

impl Drop for Recorder {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// A whole second that is after all that was written so far, and before all that follows.
pub(super) fn quiet_second() -> Timestamp {
    let second = Timestamp::from_second(Timestamp::now().as_second() + 2).unwrap();
    wait_for("that second", || Timestamp::now().as_second() > second.as_second());
    second
}

#[test]
fn an_etcd_whose_name_does_not_resolve_returns_from_a_bucket_to_a_second_with_s3() {
    let ((cluster, mut shell), store) = (single(), Store::start("garage", None));
    cluster.member(0).configure("advertise-client-urls", "http://etcd.invalid:2379");
    cluster.member(0).restart();
    let bucket = [
        ("AWS_ENDPOINT_URL", store.endpoint()),
        ("AWS_REGION", "home"),
        ("AWS_ACCESS_KEY_ID", Store::KEY_ID),
        ("AWS_SECRET_ACCESS_KEY", Store::SECRET),
    ];
    shell.variables.extend(bucket.map(|(name, value)| (name, value.to_owned())));
    shell.ok("age-keygen -o key 2>/dev/null; etcdctl put /app/users/0 0");

    let line =
        "exec quorum-etcd record --to s3://backups/site --recipient $(age-keygen -y key) --cluster shop >log 2>&1";
    let mut recorder = Recorder(shell.command(line).spawn().unwrap());
    wait_for("the first upload", || shell.run("grep 'to s3://backups/site, which has revision 2' log").code == 0);
    shell.ok("for number in $(seq 11); do etcdctl put /app/users/$number $number; done");
    let (before, second) = (shell.keys(), quiet_second());
    shell.ok("etcdctl del --prefix /app/users/; etcdctl put /app/later 1; etcdctl compact 15 --physical");

    kill(Pid::from_raw(recorder.0.id().cast_signed()), Signal::SIGINT).unwrap();
    assert!(recorder.0.wait().unwrap().success());
    assert!(shell.ok("cat log").ends_with("stopped; s3://backups/site has revision 15\n"), "{}", shell.ok("cat log"));
    shell.ok("rm -r .local");

    let from = "--from s3://backups/site --identity key";
    assert!(shell.ok(&format!("quorum-etcd backups {from} --max-age 1h")).contains("2 to 15"));
    assert!(shell.ok(&format!("quorum-etcd verify {from}")).contains(": revision 15, 1 keys"));
    let top = shell.json(&format!("quorum-etcd top /app/users/ {from} --since 1h -o json"));
    assert!(top["total"]["writes"] == 23 && top["seconds"].as_f64().unwrap() > 0.0, "{top}");
    shell.refuses("quorum-etcd ls --from s3://backups/site", "set --identity");
    shell.refuses(&format!("quorum-etcd ls {from} --at 16"), "the nearest earlier state is revision 15");
    shell.ok(&format!("{} --yes", undos(&shell.ok(&format!("quorum-etcd history {from}")))[0]));
    assert_eq!(shell.keys(), format!("/app/later\n1\n{before}"));

    shell.ok(&format!("quorum-etcd export then.db {from} --at {second}"));
    shell.restore(&cluster, "then.db");
    assert_eq!((shell.keys(), shell.revision()), (before, 13));

    let copy = shell.json("quorum-etcd backup --to s3://backups/other --plain -o json")["path"].take();
    store.rclone(&[
        "copyto",
        shell.path("then.db").to_str().unwrap(),
        "store:backups/foreign/etcd-snapshot-1767225600",
    ]);
    for object in [copy.as_str().unwrap(), "s3://backups/foreign/etcd-snapshot-1767225600"] {
        assert_eq!(shell.ok(&format!("quorum-etcd get /app/users/7 --from {object}")), "7");
    }
    store.rclone(&["copyto", shell.path("then.db").to_str().unwrap(), "store:backups/foreign/latest.db"]);
    assert!(shell.ok("quorum-etcd backups s3://backups/foreign --max-age 1h").contains("2026-01-01T00:00:00Z"));
    assert_eq!(shell.ok("quorum-etcd get /app/users/7 --from s3://backups/foreign --at 2026-01-01"), "7");
}

#[test]
fn backups_are_kept_as_asked_chosen_by_their_moment_and_verified() {
    let (_cluster, shell) = single();
    let back_up =
        |value: u8| shell.ok(&format!("etcdctl put /a {value}; quorum-etcd backup --to one --to two --keep 2"));
    back_up(1);
    back_up(2);
    let second = quiet_second();
    assert_eq!(back_up(3).lines().filter(|line| line.starts_with("deleted /") && line.ends_with("-2.db")).count(), 2);
    assert_eq!((shell.ok("ls one two | grep -c db").trim(), shell.keys().as_str()), ("4", "/a\n3\n"));

    let read =
        ["", "--at 3", &format!("--at {second}")].map(|at| shell.ok(&format!("quorum-etcd get /a --from two {at}")));
    assert_eq!(read, ["3", "2", "2"]);
    shell.refuses(
        "quorum-etcd get /a --from two --at 1d",
        "this shows all with that name: quorum-etcd backups --from two",
    );
    assert_eq!(shell.json("quorum-etcd backups two -o json")["snapshots"][1]["revision"], 4);

    shell.ok("printf X | dd of=$(echo two/*-3.db) bs=1 seek=9000 conv=notrunc");
    let verified = shell.run("quorum-etcd verify two");
    assert_eq!(
        (verified.code, Vec::from_iter(verified.out.lines().map(|line| &line[..6]))),
        (1, vec!["FAILED", "sound "])
    );

    shell.ok("quorum-etcd backup --to one --cluster second");
    shell.refuses(
        "quorum-etcd ls --from one",
        "one has the backups of etcd and second: choose one, as with --cluster etcd",
    );
    assert_eq!(shell.ok("quorum-etcd get /a --from one --cluster second"), "3");
}

/// Exports a moment, and runs the command that this prints.
fn go_back(shell: &Shell, cluster: &Cluster, moment: Timestamp) {
    let member = cluster.member(0);
    let printed = shell.ok(&format!("rm -f then.db; quorum-etcd export then.db --from copies --at {moment}"));
    let restore = printed.lines().find(|line| line.contains("etcdutl")).unwrap();
    // Without the bump, so that revisions repeat.
    let restore = restore.replace("--bump-revision 1000000000 --mark-compacted", "");

    member.kill();
    std::fs::remove_dir_all(member.data_dir()).unwrap();
    shell.ok(&restore.replace("NEW_DIRECTORY", member.data_dir().to_str().unwrap()));
    member.start();
}

#[test]
fn restores_by_hand_that_repeat_a_revision_keep_their_data_apart() {
    let (cluster, shell) = single();
    let has = |revision: u8, timelines: usize| {
        wait_for("the copy", || {
            let listed =
                shell.run("quorum-etcd backups copies -o json | jq -c '[.recordings[].spans[].to] | sort_by(.time) | map(.revision)'").out;
            listed.split(',').count() == timelines && listed.ends_with(&format!("{revision}]\n"))
        });
    };
    // With etcd's default token, the cluster keeps its ID.
    shell.ok("etcdctl put /a first; etcdctl snapshot save s.db");
    shell.restore(&cluster, "s.db");
    let _recorder = Recorder(shell.command("exec quorum-etcd record --dir own --to copies >log 2>&1").spawn().unwrap());
    has(2, 1);

    let before_the_mistake = quiet_second();
    shell.ok("etcdctl put /a mistake");
    let after_the_mistake = quiet_second();
    has(3, 1);
    go_back(&shell, &cluster, before_the_mistake);
    has(2, 2);

    shell.ok("etcdctl put /a good");
    let before_the_deletion = quiet_second();
    shell.ok("etcdctl del /a");
    has(4, 2);
    go_back(&shell, &cluster, before_the_deletion);
    has(3, 3);

    for at in [String::new(), format!("--at {before_the_deletion}")] {
        assert_eq!(shell.ok(&format!("quorum-etcd get /a --from copies {at}")), "good");
    }
    let history = shell.run("quorum-etcd history /a --from copies");
    assert!(history.err.contains("the data went back") && !history.err.contains("two clusters"), "{history:?}");
    assert!(undos(&history.out).iter().all(|undo| undo.contains("--timeline")), "{history:?}");

    // The recording stands at revision 4, and the next restore has another one.
    shell.ok("etcdctl put /a last");
    has(4, 3);
    shell.ok(&format!("quorum-etcd export other.db --from copies --at {after_the_mistake} --bump-revision 1"));
    shell.restore(&cluster, "other.db");
    has(4, 4);
    assert_eq!(shell.ok("quorum-etcd get /a --from copies; quorum-etcd verify copies >&2"), "mistake");
}

#[test]
fn two_clusters_with_one_id_in_a_destination_are_no_spare_copies() {
    let ((first, shell), (second, _)) = (single(), single());
    shell.ok("etcdctl snapshot save s.db");
    let at = |cluster: &Cluster| format!("--endpoints {}", cluster.endpoints()[0]);
    let _recorders = [(&first, "one"), (&second, "other")].map(|(cluster, key)| {
        cluster.member(0).kill();
        shell.ok(&format!(
            "rm -r {0}; etcdutl snapshot restore s.db --data-dir {0}",
            cluster.member(0).data_dir().display()
        ));
        cluster.member(0).start();
        cluster.etcdctl(&["put", key, "1"]);
        let line = format!("exec quorum-etcd record --dir {key} --to copies {} >{key}.log 2>&1", at(cluster));
        Recorder(shell.command(&line).spawn().unwrap())
    });

    wait_for("the warning", || {
        first.etcdctl(&["put", "one", "1"]);
        second.etcdctl(&["put", "other", "1"]);
        shell.run("quorum-etcd ls --from copies").err.contains("two clusters may have the ID")
    });
}
