//! Differences and histories, and the commands that they suggest.

use super::{single, undos};
use serde_json::json;

#[test]
fn the_undo_of_a_difference_undoes_that_and_nothing_later() {
    let (_cluster, shell) = single();
    shell.ok("for key in changed deleted same later; do etcdctl put /app/$key $'one\\ntwo'; done; etcdctl snapshot save a.db");
    shell.ok("etcdctl put /app/changed $'one\\n2'; etcdctl del /app/deleted; etcdctl put /app/created 1; etcdctl put /app/same $'one\\ntwo'");
    shell.ok("etcdctl snapshot save b.db; etcdctl put /app/later 3");

    let table = "CHANGE   BYTES  KEY\nchanged  7 > 5  /app/changed\n    one\n  - two\n  + 2\ncreated  1      /app/created\n  + 1\n";
    let shown = shell.ok("quorum-etcd diff a.db b.db --values");
    assert!(shown.starts_with(table) && shown.contains("of b.db: 1 created, 1 changed, 1 deleted\n"), "{shown}");
    let found = ["a.db b.db", "5 9", "5 now --from b.db", "b.db@5 9"]
        .map(|sides| shell.json(&format!("quorum-etcd diff {sides} -o json")));
    assert!(found.iter().all(|one| one["differences"] == found[0]["differences"]), "{found:?}");
    let (start, end) = found[1]["undo"].as_str().unwrap().split_once(" --fingerprint ").unwrap();
    assert_eq!((start, &end[8..]), ("quorum-etcd put-back --at 5 --until 9 --overwrite --delete", " --all"));
    assert_eq!(shell.json("quorum-etcd diff b.db --prefix /app/s -o json")["undo"], json!(null));

    shell.ok(&format!("{} --yes", undos(&shown)[0]));
    assert_eq!(shell.keys(), "/app/changed\none\ntwo\n/app/deleted\none\ntwo\n/app/later\n3\n/app/same\none\ntwo\n");
}

#[test]
fn an_undo_is_refused_once_a_restore_has_given_its_revisions_to_another_change() {
    let (cluster, shell) = single();
    shell.ok("etcdctl put /mode old; etcdctl snapshot save s.db; etcdctl put /mode red");
    let printed = shell.ok("quorum-etcd history /mode; quorum-etcd diff 2; quorum-etcd diff s.db");
    shell.restore(&cluster, "s.db");
    shell.ok("etcdctl put /mode tan");

    assert_eq!(undos(&printed).len(), 3);
    for undo in undos(&printed) {
        shell.refuses(&format!("{undo} --yes"), "a restore has used these revisions again");
    }
    assert_eq!(shell.keys(), "/mode\ntan\n");
}

#[test]
fn after_a_compaction_a_missing_key_returns_only_as_far_as_a_snapshot_proves_its_past() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /job/a 1; etcdctl put /job/b 1; etcdctl del --prefix /job/; etcdctl snapshot save early.db");
    shell.ok("etcdctl put /job/b 2; etcdctl del /job/b; etcdctl put /z 1; etcdctl snapshot save late.db; etcdctl compact 7 --physical");
    let undo = |file: &str| format!("{} --yes", undos(&shell.ok(&format!("quorum-etcd diff 3 4 --from {file}")))[0]);

    shell.refuses(&undo("early.db"), "the cluster is compacted up to revision 7");
    assert_eq!(shell.keys(), "/z\n1\n");
    assert!(shell.ok(&undo("late.db")).contains("2 changed after revision 4, and left as they are:\n  /job/b\n  /z"));
    assert_eq!(shell.keys(), "/job/a\n1\n/z\n1\n");
}

#[test]
fn an_undo_whose_last_revision_is_compacted_names_what_still_works() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /a/1 v; etcdctl put /a/2 v; etcdctl snapshot save s.db; etcdctl del /a/2");
    let undo = format!("{} --yes", undos(&shell.ok("quorum-etcd diff s.db"))[0]);
    shell.ok("etcdctl put /b v; etcdctl compact 5 --physical");

    shell.refuses(&undo, "leave out --until, --fingerprint");
    shell.ok("quorum-etcd put-back --from s.db --at 3 --all --yes");
    assert_eq!(shell.keys(), "/a/1\nv\n/a/2\nv\n/b\nv\n");
}

#[test]
fn a_user_without_the_role_root_undoes_a_deletion() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /app/a 1; etcdctl put /app/b 1; etcdctl del --prefix /app/; etcdctl put /app/b 2; etcdctl del /app/b
        etcdctl user add root:secret; etcdctl user grant-role root root; etcdctl user add app:secret; etcdctl role add app
        etcdctl role grant-permission app --prefix readwrite /app/; etcdctl user grant-role app app; etcdctl auth enable");

    let login = "export ETCDCTL_USER=app:secret";
    let printed = shell.ok(&format!("{login}; quorum-etcd diff 3 4 --prefix /app/"));
    assert_eq!(
        shell.ok(&format!("{login}; {} --yes >&2; etcdctl get --prefix /app/", undos(&printed)[0])),
        "/app/a\n1\n"
    );
}

#[test]
fn a_binary_key_is_named_by_its_bytes_or_as_it_is_listed_and_has_its_own_undo() {
    let (_cluster, shell) = single();
    shell.ok(r#"etcdctl put $'\xff\xfe' one; etcdctl put $'\xff\xff' two; etcdctl put 'C:\temp' three
        printf '\nput "a\\x00b" four\nput a1 five\n\n\n' | etcdctl txn"#);
    let before = shell.keys();

    for (name, value) in
        [(r"$'\xff\xfe'", "one"), (r"'\xff\xff'", "two"), (r"'C:\temp'", "three"), (r"'a\x00b'", "four")]
    {
        assert_eq!(shell.ok(&format!("quorum-etcd get {name}")), value);
    }
    for command in ["ls", "diff 1 --prefix", "history", "export - --prefix", "put-back --at 2 --delete --dry-run"] {
        let shown = shell.ok(&format!(r"quorum-etcd {command} $'\xff'"));
        assert!(shown.contains(r"\xff\xff") != shown.contains("//8=") && !shown.contains("temp"), "{command}: {shown}");
    }

    shell.ok(r#"etcdctl del --prefix $'\xff'; printf '\nput "a\\x00b" wrong\nput a1 right\n\n\n' | etcdctl txn"#);
    let printed = shell.ok(r"quorum-etcd history; quorum-etcd history --exact 'a\x00b'");
    for undo in undos(&printed) {
        shell.ok(&format!("{undo} --yes"));
    }
    assert_eq!(shell.keys(), before.replace("five", "right"));
}

#[test]
fn a_namespace_of_openshift_has_the_objects_of_both_roots_and_its_control_plane_no_undo() {
    let (_cluster, shell) = single();
    let objects = "/kubernetes.io/secrets/blog/tls /openshift.io/routes/blog/www /kubernetes.io/namespaces/blog";
    shell.ok(&format!(
        r#"for key in /kubernetes.io/namespaces/kube-system /openshift.io/routes/wiki/www {objects}; do
            etcdctl put $key '{{"metadata": {{"uid": "1"}}}}'; done; etcdctl snapshot save s.db"#
    ));
    let before = shell.keys();
    for from in ["", "--from s.db"] {
        assert_eq!(shell.json(&format!("quorum-etcd ls -n blog -o json {from} | jq '.keys | length'")), 3);
        shell.ok(&format!("quorum-etcd get -n blog route/www {from}"));
    }
    assert_eq!(
        shell.json("quorum-etcd usage -o json | jq '.namespaces.largest | map(.total_keys) | sort'"),
        json!([1, 2])
    );

    shell.ok(&format!(
        r#"etcdctl put /kubernetes.io/namespaces/blog '{{"metadata": {{"uid": "1", "deletionTimestamp": "now"}}}}'
        for key in {objects}; do etcdctl del $key; done"#
    ));
    for selection in ["", "--prefix /openshift.io/"] {
        let ran = shell.run(&format!("quorum-etcd diff s.db {selection}"));
        assert!(undos(&ran.out).is_empty() && ran.err.contains("would rewind the control plane"), "{ran:?}");
    }
    assert_eq!(undos(&shell.ok("quorum-etcd diff s.db -n blog")).len(), 1);

    let history = shell.ok("quorum-etcd history");
    assert!(history.contains(" 3     namespace blog\n"), "{history}");
    shell.ok(&format!("{} --yes", undos(&history)[0]));
    assert_eq!(shell.keys(), before);
}

#[test]
fn a_cluster_without_a_recording_has_a_history_since_its_compaction() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /old 1; etcdctl del /old; for number in $(seq 12); do etcdctl put /app/users/$number $number; done");
    shell.ok("etcdctl put -- '-it'\\''s' good; etcdctl compact 16 --physical");
    let before = shell.keys();
    shell.ok("etcdctl del --prefix /app/users/; etcdctl put -- '-it'\\''s' bad");

    let ran = shell.run("quorum-etcd history");
    assert!(
        ran.err.contains("has the changes of revisions 17 to 18")
            && ran.out.contains("-     17         12    prefix /app/users/"),
        "{ran:?}"
    );
    let changes = shell.ok("quorum-etcd history --since 18 -- -it");
    for undo in [undos(&ran.out), undos(&changes)].concat() {
        shell.ok(&undo.replace("put-back", "put-back --yes"));
    }
    assert_eq!(shell.keys(), before);
    shell.refuses("quorum-etcd history --since 1h", "a cluster has revisions, but no times");
}

#[test]
fn keys_are_put_back_only_after_a_yes_and_only_into_their_own_cluster() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /app/a 1; etcdctl snapshot save s.db; etcdctl del /app/a");
    let put_back = "quorum-etcd put-back /app/ --from s.db";
    let answering = |answer: &str| shell.run(&format!("echo {answer} | script -qec '{put_back}' /dev/null"));

    assert!(shell.refuses(put_back, "add --yes").contains("1 missing, and would be put back:\n  /app/a"));
    assert!(shell.ok(&format!("{put_back} --dry-run --yes")).contains("would be put back"));
    shell.refuses("quorum-etcd put-back '' --from s.db --yes", "name the keys to put back");
    let declined = answering("n");
    assert!(declined.code == 1 && declined.out.contains("Change 1 of the cluster's keys? [y/N]"), "{declined:?}");
    assert_eq!(shell.keys(), "");
    assert_eq!((answering("y").code, shell.keys().as_str()), (0, "/app/a\n1\n"));

    let (other, _) = single();
    let elsewhere = format!("{put_back} --yes --endpoints {}", other.endpoints()[0]);
    shell.refuses(&elsewhere, "to take its keys anyway: --other-cluster");
    shell.ok(&format!("{elsewhere} --other-cluster"));
    assert_eq!(other.etcdctl(&["get", "/app/a"]), "/app/a\n1\n");
}

#[test]
fn the_exit_code_of_diff_tells_a_difference_from_a_failure() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /app/a 1; etcdctl put /quorum.etcd/backup/claim etcd-1; etcdctl snapshot save s.db");
    shell.ok("etcdctl del /quorum.etcd/backup/claim; etcdctl put /app/a 1");
    let code = |arguments: &str| shell.run(&format!("quorum-etcd diff {arguments}")).code;
    assert_eq!(code("s.db --exit-code"), 0);

    shell.ok("etcdctl put /app/a 2");
    let differing = ["s.db --exit-code", "s.db --exit-code -o json", "s.db --exit-code --values | true"];
    assert_eq!(differing.map(code), [1; 3]);
    assert_eq!(["s.db", "s.db --exit-code --prefix /other/"].map(code), [0; 2]);
    assert!(shell.run("quorum-etcd diff s.db --prefix /other/").err.contains("neither side has a key"));
    assert_eq!(["./absent.db", "./absent.db --exit-code"].map(code), [1, 2]);
}
