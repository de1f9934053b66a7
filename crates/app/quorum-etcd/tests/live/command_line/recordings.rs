//! Recordings that were interrupted: by a lost segment, by a restore, or for good.

use super::jobs::quiet_second;
use super::{Shell, single, undos};
use etcd_testbed::wait_for;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::process::Child;

/// A recorder that finishes its segment and its uploads when it is dropped.
pub(super) struct Recorder(Child);

impl Drop for Recorder {
    fn drop(&mut self) {
        let _ = kill(Pid::from_raw(self.0.id().cast_signed()), Signal::SIGINT);
        let _ = self.0.wait();
    }
}

/// Starts a recorder for the directories `own` and `copies`.
pub(super) fn start(shell: &Shell) -> Recorder {
    Recorder(shell.command("exec quorum-etcd record --dir own --to copies >>log 2>&1").spawn().unwrap())
}

/// Waits until the newest state in a place has the revision and the keys of the cluster.
pub(super) fn await_recorded(shell: &Shell, place: &str) {
    let read = |from: &str| {
        shell.run(&format!("quorum-etcd export - {from} | sort; quorum-etcd ls -o json {from} | jq .revision")).out
    };
    let present = read("");
    wait_for("the recording", || read(&format!("--from {place}")) == present);
}

/// Records while these commands run.
fn record(shell: &Shell, commands: &str) {
    let _recorder = start(shell);
    await_recorded(shell, "own");
    shell.ok(commands);
    await_recorded(shell, "copies");
}

#[test]
fn a_history_goes_on_after_a_lost_segment_and_names_the_gap() {
    let (_cluster, shell) = single();
    record(&shell, "etcdctl put /cart/1 a; etcdctl put /cart/2 b");
    record(&shell, "etcdctl put /lost 1");
    record(&shell, "etcdctl del --prefix /cart/");
    shell.ok("rm copies/recording/*Z-3-4-*.seg*");

    let history = shell.ok("quorum-etcd history --from copies");
    assert!(history.contains("prefix /cart/") && history.contains("Revisions 4 to 4 are missing"), "{history}");
    assert!(undos(&history).is_empty() && history.contains("from a snapshot, with --from"), "{history}");
    let changes = shell.json("quorum-etcd history /cart/1 --from copies -o json | jq '[.changes[].revision]'");
    assert_eq!(changes, serde_json::json!([2, 5]));
    assert!(shell.ok("quorum-etcd history /lost --from copies").contains("among the revisions that could be read"));
}

#[test]
fn a_restore_that_reaches_the_same_last_change_begins_another_timeline() {
    // The recorder returns at the last recorded revision, and beyond it.
    for further in ["true", "etcdctl put /more 1; etcdctl put /more 2"] {
        let (cluster, shell) = single();
        shell.ok("etcdctl put /owner nobody; etcdctl snapshot save s.db");
        shell.restore(&cluster, "s.db");
        record(&shell, "etcdctl put /owner ann; etcdctl put /ping 1");
        shell.restore(&cluster, "s.db");
        shell.ok(&format!("etcdctl put /owner bob; etcdctl put /ping 1; {further}"));
        quiet_second();
        record(&shell, "etcdctl put /ping 2");

        for place in ["own", "copies"] {
            let ends =
                format!("quorum-etcd backups {place} -o json | jq -c '[.recordings[].spans[].to.revision] | sort'");
            assert_eq!(shell.json(&ends), serde_json::json!([4, shell.revision()]), "{place}");
            assert_eq!(
                shell.ok(&format!("quorum-etcd verify {place} >&2; quorum-etcd get /owner --from {place}")),
                "bob"
            );
        }
    }
}

#[test]
fn a_snapshot_stands_in_after_the_end_of_a_recording() {
    let (_cluster, shell) = single();
    record(&shell, "etcdctl put /size small");
    quiet_second();
    shell.ok("etcdctl put /size medium; etcdctl put /size large; quorum-etcd backup --to copies");

    for (moment, value) in
        [("3".to_owned(), "medium"), ("4".to_owned(), "large"), (quiet_second().to_string(), "large")]
    {
        assert_eq!(shell.ok(&format!("quorum-etcd get /size --from copies --at {moment}")), value);
    }
    shell.refuses("quorum-etcd get /size --from copies --at 5", "after the end of the recording");
    shell.ok(&format!("{} --yes", undos(&shell.ok("quorum-etcd diff 2 --from copies"))[0]));
    assert_eq!(shell.keys(), "/size\nsmall\n");
}
