//! What `backup` and `record` neither delete nor send, and how cron notices that backups have stopped.

use super::single;
use test_case::test_case;

#[test_case(0; "the next backup has a lower revision")]
#[test_case(9; "it has a higher one already")]
fn the_snapshots_of_a_member_that_lost_its_volume_stay(writes: u8) {
    let (cluster, shell) = single();
    let back_up = "quorum-etcd backup --to one --to two --keep 1 2>&1";
    shell.ok(&format!("etcdctl put /orders/1 paid; etcdctl put /orders/2 open; {back_up}; {back_up}"));
    let saved = shell.ok("ls one/*.db two/*.db");
    assert_eq!(saved.lines().count(), 2);

    let member = cluster.member(0);
    member.kill();
    std::fs::remove_dir_all(member.data_dir()).unwrap();
    member.start();
    shell.ok(&format!("for number in $(seq {writes}); do etcdctl put /new $number; done"));
    for _ in 0..4 {
        assert!(shell.ok(back_up).contains("does not continue"));
        shell.ok("etcdctl put /new 1; etcdctl put /new 2");
    }
    for file in saved.lines() {
        assert_eq!(shell.ok(&format!("quorum-etcd get /orders/1 --from {file}")), "paid");
        shell.ok(&format!("rm {file}"));
    }

    assert!(!shell.ok(back_up).contains("does not continue"));
    assert_eq!(shell.ok("ls one/*.db two/*.db").lines().count(), 2);
}

#[test]
fn a_compaction_ends_no_history() {
    let (_cluster, shell) = single();
    let back_up = "quorum-etcd backup --to one --keep 1";
    shell.ok(&format!("etcdctl put /a 1; etcdctl put /b 1; etcdctl put /a 2; {back_up}"));
    shell.ok(&format!("etcdctl del /b; etcdctl compact 5 --physical; etcdctl defrag; {back_up}"));
    assert_eq!(shell.ok("ls one").lines().count(), 1);
}

#[test_case("backup --to s3://backups/site --s3-endpoint http://127.0.0.1:1")]
#[test_case("record --to s3://backups/site --s3-endpoint http://127.0.0.1:1")]
#[test_case("backup --to here --to 127.0.0.1:/nonexistent")]
fn nothing_leaves_the_machine_unencrypted_unasked(command: &str) {
    let (_cluster, shell) = single();
    for advice in ["age-keygen -o identity.txt", "--recipient", "--plain"] {
        shell.refuses(&format!("quorum-etcd {command}"), advice);
    }
    shell.ok("test ! -e here");
}

#[test]
fn only_a_recent_backup_is_within_the_maximum_age() {
    let (_cluster, shell) = single();
    let check = "quorum-etcd backups one --max-age 26h";
    let date_all = |when: &str| {
        let time = format!("$(date --utc --date '{when}' +%Y%m%dT%H%M%SZ)");
        shell.ok(&format!(
            r#"for file in one/*; do mv "$file" "$(sed -E "s/[0-9]{{8}}T[0-9]{{6}}Z/{time}/" <<<"$file")"; done"#
        ));
    };
    shell.ok("etcdctl put /a 1; quorum-etcd backup --to one");
    date_all("25 hours ago");
    assert!(shell.ok(check).contains("REVISION"));

    date_all("27 hours ago");
    shell.refuses(check, "and so 27h");
    shell.refuses(&format!("{check} -o json | true"), "and so 27h");
    shell.ok("quorum-etcd backups one");

    shell.ok(r#"touch "$(ls one/* | sed -E "s/[0-9]{8}T[0-9]{6}Z/$(date --utc +%Y%m%dT%H%M%SZ)/")""#);
    shell.refuses(check, "and so 27h");
    shell.ok("mkdir empty; find one -size 0 -exec mv {} empty ';'");
    shell.refuses("quorum-etcd backups empty --max-age 26h", "are empty files");

    date_all("next year");
    shell.refuses(check, "dated in the future");
    shell.ok(&format!("quorum-etcd backup --to one; {check}"));
}
