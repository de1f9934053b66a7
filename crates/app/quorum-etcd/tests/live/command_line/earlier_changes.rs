//! The history before a compaction, from backups.

use super::{Shell, single, undos};
use serde_json::json;

/// Revisions 2 to 9, of which no backup has the change of 6. The cluster has only that of 9.
const PAST: &str = "back_up() { quorum-etcd backup --to backups --keep 9; }
    etcdctl put /gone 1; etcdctl put /a 1; back_up
    etcdctl del /gone; etcdctl put /a 2; back_up
    etcdctl put /a 3; etcdctl compact 6 --physical; etcdctl put /a 4; etcdctl put /a 5; back_up
    etcdctl compact 8 --physical; etcdctl put /a 6";

/// Runs a line on a member of ours, which exists only in a mount namespace.
fn on_member(shell: &Shell, line: &str) -> String {
    let endpoint = shell.ok("printf %s $ETCDCTL_ENDPOINTS");
    let settings = json!({
        "cluster": "etcd", "member": "one", "endpoints": [endpoint], "dir": shell.path("backups"), "status_dir": shell.path("tmp"), "keep": 9,
    });
    std::fs::write(shell.path("backup.json"), settings.to_string()).unwrap();
    std::fs::write(shell.path("line"), line).unwrap();
    shell.ok("unshare -m sh -ec 'mount -t tmpfs -o mode=755 tmpfs /etc; mkdir /etc/etcd; cp backup.json /etc/etcd; sh -e line 2>&1'")
}

fn revisions(history: &str) -> Vec<&str> {
    history.lines().filter_map(|line| line.strip_prefix("- ")?.split_whitespace().next()).collect()
}

#[test]
fn a_member_goes_on_with_its_backups_and_names_their_gaps() {
    etcd_testbed::require_root();
    let (_cluster, shell) = single();
    shell.ok(PAST);

    let history = on_member(&shell, "quorum-etcd history /");
    assert_eq!(revisions(&history), ["2", "3", "4", "5", "7", "8", "9"], "{history}");
    assert!(history.contains("revisions 6 to 6. The command diff 5 6 shows"), "{history}");
    assert!(!history.contains("-3.db"), "a later backup has those revisions too: {history}");
    assert!(on_member(&shell, "quorum-etcd diff 5 6").contains("/a"));

    assert_eq!(revisions(&on_member(&shell, "quorum-etcd history /a --exact")), ["3", "5", "7", "8", "9"]);

    let recent = on_member(&shell, "quorum-etcd history / --limit 2");
    assert!(revisions(&recent) == ["8", "9"] && recent.contains("earlier backups were not read"), "{recent}");

    let deletions = on_member(&shell, "quorum-etcd history");
    let refusal = on_member(&shell, &format!("! {} --yes", undos(&deletions)[0]));
    assert!(refusal.contains("no recording or backup has all revisions"), "{refusal}");
    assert_eq!(revisions(&shell.ok("quorum-etcd history /a --from backups")), ["3", "5", "7", "8"]);
    assert_eq!(revisions(&shell.ok("quorum-etcd history / --from backups --since 3 --until 4")), ["3", "4"]);

    shell.ok("mkdir cron; for file in backups/*.db; do cp $file cron/snapshot-176722560${file##*-}; done");
    let history = shell.ok("quorum-etcd history /a --from cron");
    assert!(revisions(&history) == ["3", "5", "7", "8"] && history.contains("diff 5 6 --from cron"), "{history}");
    assert!(shell.ok("quorum-etcd history /a --from cron --max-size 1GB").contains("--max-size 1GB shows"));
    assert!(shell.ok("quorum-etcd diff 5 6 --from cron").contains("/a"));
}

#[test]
fn backups_without_a_gap_prove_which_keys_an_undo_may_put_back() {
    etcd_testbed::require_root();
    let (_cluster, shell) = single();
    shell.ok("back_up() { quorum-etcd backup --to backups --keep 9; }
        etcdctl put /app/once 1; etcdctl put /app/twice 1; etcdctl del --prefix /app/; back_up; etcdctl compact 4 --physical
        etcdctl put /app/twice 2; etcdctl del /app/twice; etcdctl put /a 1; back_up; etcdctl compact 7 --physical");

    let deletions = on_member(&shell, "quorum-etcd history");
    let first = undos(&deletions).into_iter().find(|undo| undo.contains("--at 3")).unwrap();
    on_member(&shell, &format!("{first} --yes"));
    assert_eq!(shell.keys(), "/a\n1\n/app/once\n1\n");
}

#[test]
fn the_backups_of_an_earlier_cluster_with_that_name_add_nothing() {
    etcd_testbed::require_root();
    let ((_earlier, before), (_cluster, shell)) = (single(), single());
    before.ok(PAST);
    shell.ok(&format!("cp -r {} .", before.path("backups").display()));
    shell.ok("for value in 1 2 3 4; do etcdctl put /b $value; done; etcdctl compact 4 --physical");

    assert_eq!(revisions(&on_member(&shell, "quorum-etcd history /")), ["5"]);
}

#[test]
fn the_backups_of_a_history_that_a_restore_by_hand_has_left_add_nothing() {
    let (cluster, shell) = single();
    // From its first restore on, the cluster keeps its ID.
    shell.ok("etcdctl snapshot save empty.db");
    shell.restore(&cluster, "empty.db");
    let back_up = "quorum-etcd backup --to backups --keep 9";
    shell.ok(&format!("etcdctl put /a 1; {back_up}; etcdctl put /left 1; etcdctl put /left 2; {back_up}"));
    shell.restore(&cluster, "backups/*-2.db");
    shell.ok(&format!(
        "etcdctl put /new 1; etcdctl put /new 2; etcdctl compact 4 --physical; etcdctl put /a 2; {back_up}"
    ));

    let history = shell.run("quorum-etcd history / --from backups");
    assert!(revisions(&history.out) == ["2", "5"] && history.out.contains("revisions 3 to 4"), "{history:?}");
    assert!(history.err.contains("-4.db is left out"), "{history:?}");
}
