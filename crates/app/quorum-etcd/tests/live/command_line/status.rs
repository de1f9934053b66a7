//! The status, and its exit codes.

use super::Shell;
use etcd_testbed::{Cluster, Options, Version, wait_for};
use std::net::TcpListener;

#[test]
fn the_exit_code_follows_the_health_and_no_advertised_url_is_asked() {
    let cluster = Cluster::start(Version::Debian, 3, Options::default());
    let (shell, advertised) = (Shell::at(&cluster), TcpListener::bind("127.0.0.1:0").unwrap());
    cluster.member(2).configure("advertise-client-urls", &format!("http://{}", advertised.local_addr().unwrap()));
    cluster.member(2).restart();
    let first = format!("quorum-etcd status --endpoints {}", cluster.endpoints()[0]);

    wait_for("all connections", || shell.run(&first).code == 0);
    let healthy = shell.ok(&first);
    assert!(healthy.starts_with("ETCD OK: cluster ") && healthy.contains("serves, with 3 of 3 members\n"), "{healthy}");
    assert!(healthy.contains("NOTE: not asked, because no endpoint leads there: etcd-2 "), "{healthy}");
    assert_eq!(shell.json("quorum-etcd status -o json")["members"][2]["host"], cluster.endpoints()[2]);
    assert_eq!(shell.ok("quorum-etcd status --quiet"), "");
    let typo = shell.run(&format!("{first},127.0.0.1:1"));
    assert!(
        typo.code == 1 && typo.out.starts_with("ETCD WARNING: ") && typo.out.contains("127.0.0.1:1 does not answer"),
        "{typo:?}"
    );
    shell.ok("quorum-etcd backup --to backups; etcdctl put /a 1; etcdctl del /a; quorum-etcd put-back /a --at 2 --yes");

    cluster.member(1).kill();
    for line in [first.as_str(), "quorum-etcd status"] {
        wait_for("a new leader", || shell.run(line).out.contains("has no spare voter: 2 of 3 serve"));
        assert_eq!(shell.run(line).code, 2);
    }
    cluster.member(2).kill();
    wait_for("the loss of the leader", || shell.run(&first).out.contains("does not serve; no endpoint has a leader"));
    shell.refuses("quorum-etcd backup --to backups", "save what a member has with the command export");
    let read = shell.run("quorum-etcd get /a");
    assert!(read.out == "1" && read.err.contains("other members may have later writes"), "{read:?}");
    assert_eq!(shell.ok("quorum-etcd export last.db").matches("etcdutl snapshot restore").count(), 3);

    cluster.member(0).kill();
    let down = shell.run("quorum-etcd status -o json");
    assert!(down.code == 2 && down.out.contains(r#""state": "critical""#), "{down:?}");
    assert_eq!([shell.run("quorum-etcd status --cert a").code, shell.run("quorum-etcd status --typo").code], [3, 3]);
    advertised.set_nonblocking(true).unwrap();
    assert!(advertised.accept().is_err(), "an advertised URL was asked");
}

#[test]
fn a_full_database_is_critical_and_the_steps_of_usage_end_that() {
    let config = vec![("quota-backend-bytes", "2000000".to_owned())];
    let cluster = Cluster::start(Version::Debian, 1, Options { config, ..Options::default() });
    let shell = Shell::at(&cluster);
    shell.ok("while head -c 100000 /dev/zero | etcdctl put /large; do :; done");

    let full = shell.run("quorum-etcd status");
    assert!(
        full.code == 2 && full.out.contains("alarm NOSPACE, so it accepts no writes, because a database has reached its quota: quorum-etcd usage shows"),
        "{full:?}"
    );
    let flag = format!("unset ETCDCTL_ENDPOINTS; quorum-etcd --endpoints {}", cluster.endpoints()[0]);
    let usage = shell.ok(&format!("{flag} usage"));
    // Whether they include a compaction depends on how many pages are free.
    shell.ok(&format!("unset ETCDCTL_ENDPOINTS; {}", &usage[usage.find("etcdctl ").unwrap()..]));
    shell.ok("etcdctl put /small 1; quorum-etcd status");
}
