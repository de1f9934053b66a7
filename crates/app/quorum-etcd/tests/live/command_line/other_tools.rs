//! Directories with the snapshots of k3s, or of a cron job.

use super::single;

#[test]
fn the_last_sound_snapshot_of_another_tool_is_found_and_nothing_is_changed() {
    let (_cluster, shell) = single();
    shell.ok("mkdir -p k3s/.metadata; save() { etcdctl put /a $1; etcdctl snapshot save $2; }
        save 1 k3s/etcd-snapshot-node-1767225600; etcdctl put /a 1; etcdctl compact 3 --physical
        save 2 on-demand-node-1767312000; zip k3s/on-demand-node-1767312000.zip on-demand-node-1767312000
        save 3 whole; head -c 9000 whole >k3s/etcd-snapshot-node-1767398400; echo 0 >k3s/etcd-snapshot-node-1767398400.sha256");
    let state = "find k3s -printf '%p %s %T@\n' | sort";
    let before = shell.ok(state);

    let listed = shell.json("quorum-etcd backups k3s -o json")["snapshots"].take();
    let times = Vec::from_iter(listed.as_array().unwrap().iter().map(|one| &one["taken_at"]));
    assert_eq!(times, ["2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z", "2026-01-03T00:00:00Z"]);
    shell.refuses("quorum-etcd backups k3s --max-age 1d", "etcd-snapshot-node-1767398400, is from 2026-01-03");

    let verified = shell.run("quorum-etcd verify k3s");
    assert_eq!(Vec::from_iter(verified.out.lines().map(|line| &line[..6])), ["sound ", "sound ", "FAILED"]);
    assert!(verified.code == 1 && verified.err.contains("the last sound one is k3s/on-demand-node"), "{verified:?}");

    shell.refuses("quorum-etcd get /a --from k3s", "the command verify k3s finds the last sound one");
    let read = ["2026-01-01T23:59:59", "2026-01-02", "2", "4"]
        .map(|at| shell.ok(&format!("quorum-etcd get /a --from k3s --at {at}")));
    assert_eq!(read, ["1", "2", "1", "2"]);
    shell.refuses("quorum-etcd get /a --from k3s --at 2025-12-31", "is from 2026-01-01T00:00:00Z");
    shell.refuses("quorum-etcd get /a --from k3s --at 9", "no snapshot in k3s has revision 9");
    assert_eq!(shell.ok(state), before);
}

#[test]
fn the_snapshots_of_a_cron_job_go_by_the_times_of_their_files() {
    let (_cluster, shell) = single();
    shell.ok("mkdir cron; save() { etcdctl put /a $1; etcdctl snapshot save s; gzip <s >cron/$1.db.gz; touch -d \"$2\" cron/$1.db.gz; }
        save saturday '30 hours ago'; save monday '3 hours ago'; : >cron/tuesday.db.gz; echo saved >cron/backup.log");

    shell.ok("quorum-etcd backups cron --max-age 4h");
    shell.refuses("quorum-etcd backups cron --max-age 2h", "cron/monday.db.gz, is from");
    assert_eq!(
        ["1h", "1d"].map(|at| shell.ok(&format!("quorum-etcd get /a --from cron --at {at}"))),
        ["monday", "saturday"]
    );

    assert!(
        shell.run("touch cron/Incr-3-4-1767323045.gz; quorum-etcd backups cron").err.contains("only full snapshots")
    );

    shell.ok("touch cron/saturday.db.gz");
    assert!(shell.run("quorum-etcd verify cron").err.contains("cron/monday.db.gz has the higher revision"));
    let beside_ours = shell.run("quorum-etcd backup --to cron; quorum-etcd backups cron");
    assert!(beside_ours.err.contains("and not 3 other snapshots"), "{beside_ours:?}");
}
