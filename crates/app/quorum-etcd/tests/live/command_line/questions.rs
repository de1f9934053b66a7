//! Who writes, and where something is used, in any etcd.

use super::single;

#[test]
fn grep_shows_keys_and_only_on_request_values() {
    let (_cluster, shell) = single();
    shell.ok(
        r"etcdctl put /old 10.0.3.7; etcdctl put /old moved; etcdctl put /hosts/10.0.3.7 up; etcdctl put /near 10x0y3z7
        printf 'user=a\nurl=10.0.3.7:5432\e[2J' | etcdctl put /config; quorum-etcd export s.db",
    );

    for source in ["", "--from s.db"] {
        assert_eq!(shell.ok(&format!("quorum-etcd grep -F 10.0.3.7 {source}")), "/config\n/hosts/10.0.3.7\n");
        assert_eq!(
            shell.ok(&format!("quorum-etcd grep -i ^URL /c --values {source}")),
            "/config\n  url=10.0.3.7:5432\\x1b[2J\n"
        );
        assert_eq!(shell.json(&format!("quorum-etcd grep '7$' --at 2 -o json {source}"))["keys"][0]["key"], "/old");
        assert_eq!(shell.run(&format!("quorum-etcd grep absent {source}")).code, 1);
    }
    let wrong = shell.run("quorum-etcd grep 'a(b'");
    assert!(wrong.code == 2 && wrong.err.contains("-F"), "{wrong:?}");
}

#[test]
fn top_names_the_prefix_of_a_writer_now_and_in_a_snapshot() {
    let (_cluster, shell) = single();
    let top = shell.json(
        "while [[ ! -e stop ]]; do etcdctl put /jobs/$RANDOM-$RANDOM/state $(printf %05000d 1); etcdctl put /beat 1; done >/dev/null &
        until quorum-etcd top --for 2s -o json >top.json && jq -e '.total.writes > 3' top.json >/dev/null || ((SECONDS > 90)); do :; done
        touch stop; wait; cat top.json",
    );
    assert_eq!(top["prefixes"][0]["name"], "/jobs/");
    assert!(
        top["seconds_until_full"].as_u64().unwrap() > 0 && top["database"]["in_use"].as_u64().unwrap() > 0,
        "{top}"
    );

    let past = shell.json("quorum-etcd export s.db >/dev/null; quorum-etcd top --from s.db -o json");
    assert_eq!(past["total"]["writes"], shell.revision() - 1);
    assert!(past["seconds"].is_null(), "{past}");
}

#[test]
fn top_says_that_a_full_cluster_refuses_writes() {
    let (_cluster, shell) = single();
    let member = shell.ok("etcdctl endpoint status -w fields | awk '/MemberID/ { print $3; exit }'");
    let alarm = format!(r#"{{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": "{}"}}"#, member.trim());
    shell.ok(&format!("curl --silent --fail $ETCDCTL_ENDPOINTS/v3/maintenance/alarm --data '{alarm}'"));
    assert!(shell.ok("quorum-etcd top --for 1s").contains("NOSPACE refuses writes"));
    assert_eq!(shell.json("quorum-etcd top --for 1s -o json")["seconds_until_full"], 0);
}

#[test]
fn many_keys_are_read_in_order_as_etcdctl_reads_them() {
    let (_cluster, shell) = single();
    shell.ok(r#"seq 45000 | awk '{ printf "{\"key\":\"/%s/%x\",\"value\":\"%d\"}\n", $1 % 50 ? "hot/keys" : $1, $1 * 7919, $1 }' >keys.jsonl
        quorum-etcd put-back --all --from keys.jsonl --yes"#);
    assert_eq!(shell.ok("etcdctl get '' --prefix --keys-only --command-timeout 60s | grep -c ."), "45000\n");
    shell.ok("cmp <(quorum-etcd export - | jq -r '.key, .value') <(etcdctl get '' --prefix --command-timeout 60s)");

    // With more, a snapshot is read instead. Its history must not show.
    shell.ok(r#"seq 6000 | awk '{ printf "{\"key\":\"/more/%d\",\"value\":\"%d\"}\n", $1, $1 }' >more.jsonl
        quorum-etcd put-back --all --from more.jsonl --yes
        etcdctl put /more/1 changed; etcdctl del /more/2; etcdctl del /more/3; etcdctl put /more/3 again"#);
    let expected = "etcdctl get '' --prefix --command-timeout 60s | paste - -";
    for (directory, reads_ranges) in [("$TMPDIR", false), ("/proc", true)] {
        shell.ok(&format!(
            "TMPDIR={directory} quorum-etcd export - -v 2>log | jq -r '.key, .value' | paste - - | sort | cmp - <({expected} | sort)
            TMPDIR={directory} quorum-etcd ls | awk 'NR > 1 {{ print $4 }}' | cmp - <({expected} | cut -f 1)"
        ));
        assert_eq!(shell.ok("cat log").matches("read the keys").count() > 5, reads_ranges, "{}", shell.ok("cat log"));
    }
}
