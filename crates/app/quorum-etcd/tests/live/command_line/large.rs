//! Reads whose way depends on how much there is: they give what the other way gives.

use super::{Shell, single, undos};
use etcd_testbed::{Cluster, Options, Version};

/// Whether a command line has asked a member for its snapshot.
fn takes_snapshot(cluster: &Cluster, shell: &Shell, line: &str) -> bool {
    let sent = || cluster.member(0).log().matches("sending database snapshot to client").count();
    let before = sent();
    shell.ok(line);
    sent() > before
}

#[test]
fn the_history_of_a_key_is_that_of_a_snapshot_and_takes_none() {
    let (cluster, shell) = single();
    let changes = |flags: &str| {
        let rows = "jq -c '.changes | map(.undo |= (. // \"\" | [scan(\"--fingerprint [0-9a-f]+\")]))'";
        shell.ok(&format!("quorum-etcd history /a --exact --values -o json {flags} | {rows}"))
    };
    // The deletes lie at both ends of the revisions that one request reads, and between them.
    shell.ok("other() { for i in $(seq $1); do echo \"put /b $i\"; done | xargs -L1 etcdctl; }
        etcdctl put /a 1; etcdctl put /a 2; etcdctl del /a; other 99; etcdctl put /a 3; etcdctl del /a; other 100
        etcdctl put /a 4; etcdctl del /a; etcdctl put /a 5; etcdctl put /a 6; etcdctl del /a; other 3");

    for (compacted, rows) in [(1, 10), (3, 8), (4, 7), (104, 6)] {
        shell.ok(&format!("etcdctl compact {compacted} --physical; etcdctl snapshot save s.db"));
        assert_eq!(changes(""), changes("--from s.db"));
        assert_eq!(changes("").matches("\"revision\"").count(), rows);
    }
    assert!(!takes_snapshot(&cluster, &shell, "quorum-etcd history /a --exact"));
    assert!(takes_snapshot(&cluster, &shell, "quorum-etcd history /a"));

    let history = shell.ok("quorum-etcd history /a --exact");
    shell.ok(&format!("{} --yes", undos(&history).last().unwrap()));
    assert_eq!(shell.ok("etcdctl get /a --print-value-only"), "6\n");
}

#[test]
fn the_history_of_a_key_needs_only_the_right_to_read_it_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::default());
        let shell = Shell::at(&cluster);
        shell.ok("etcdctl put /a 1; etcdctl put /b 1; etcdctl put /a 2; etcdctl del /a; etcdctl put /b 2
            etcdctl put /a 3; etcdctl put /b 3; etcdctl del /a; etcdctl put /b 4; etcdctl compact 3 --physical
            etcdctl role add reader; etcdctl role grant-permission reader read /a
            etcdctl user add reader:secret; etcdctl user grant-role reader reader
            etcdctl user add root:other; etcdctl user grant-role root root; etcdctl auth enable");

        let history = "ETCDCTL_USER=reader:secret quorum-etcd history /a --exact -o json";
        assert_eq!(
            shell.ok(&format!("{history} | jq -c '[.changes[].revision] | sort'")),
            "[4,5,7,9]\n",
            "{version:?}"
        );
    }
}

#[test]
fn a_put_back_among_many_keys_reads_them_from_a_snapshot() {
    let (cluster, shell) = single();
    shell
        .ok(r#"seq -f '{"key": "/app/%g", "value": "old"}' 52000 >dump; quorum-etcd put-back --all --from dump --yes"#);
    let keys = shell.keys();
    shell.ok("etcdctl del --prefix /app/77; etcdctl put /app/1 new; etcdctl put /added 1");

    assert!(takes_snapshot(&cluster, &shell, "quorum-etcd put-back --all --from dump --overwrite --delete --yes"));
    assert!(shell.keys() == keys);
    assert!(takes_snapshot(&cluster, &shell, "test $(quorum-etcd ls --at 3 | wc -l) = 201"));
    shell.refuses("quorum-etcd ls --at 9999", "has not reached it");
    assert!(
        shell.ok("quorum-etcd ls | awk 'NR > 1 { print $4 }'")
            == shell.ok("etcdctl get / --prefix --keys-only | grep .")
    );
}
