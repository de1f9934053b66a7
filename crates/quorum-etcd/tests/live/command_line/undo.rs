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
    assert_eq!(found[1]["undo"], "quorum-etcd put-back --at 5 --until 9 --overwrite --delete --all");
    assert_eq!(shell.json("quorum-etcd diff b.db --prefix /app/s -o json")["undo"], json!(null));

    shell.ok(&format!("{} --yes", undos(&shown)[0]));
    assert_eq!(shell.keys(), "/app/changed\none\ntwo\n/app/deleted\none\ntwo\n/app/later\n3\n/app/same\none\ntwo\n");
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
