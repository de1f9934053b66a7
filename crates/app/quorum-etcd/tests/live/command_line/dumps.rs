//! Dumps and other clusters as sources.

use super::{Shell, single};

fn fill(shell: &Shell) {
    shell.ok(r"etcdctl put /app/a one; etcdctl put /app/empty ''; printf '\xff\0\n' | etcdctl put $'/app/\xfe'");
}

#[test]
fn a_dump_is_loaded_however_it_was_saved() {
    let (_cluster, shell) = single();
    fill(&shell);
    let keys = shell.keys();
    shell.ok(
        r"quorum-etcd export plain.jsonl; etcdctl get '' --prefix -w json >etcdctl.json; jq . plain.jsonl >pretty.json
        sed '1s/^/\xef\xbb\xbf/; s/$/\r/' plain.jsonl >notepad.txt; iconv -t utf-16 etcdctl.json >powershell.txt",
    );

    for file in ["plain.jsonl", "etcdctl.json", "pretty.json", "notepad.txt", "powershell.txt"] {
        shell.ok(&format!("etcdctl del --prefix /; quorum-etcd put-back --all --from {file} --yes"));
        assert_eq!(shell.keys(), keys, "{file}");
        shell.ok(&format!("quorum-etcd diff {file} --exit-code"));
    }
}

#[test]
fn an_edited_dump_is_loaded_whole_or_not_at_all() {
    let (_cluster, shell) = single();
    fill(&shell);
    shell.ok(r#"quorum-etcd export - | sed s/one/two/ >edited; echo '{"key": "/app/new", "value": 5}' >>edited"#);
    let revision = shell.revision();
    shell.refuses("quorum-etcd put-back --all --from edited --overwrite --yes", "line 4 of edited");
    assert_eq!(shell.revision(), revision);

    shell.ok(r#"sed -i '4s/5/"5"/' edited; quorum-etcd put-back --all --from edited --overwrite --yes"#);
    assert_eq!(shell.ok("etcdctl get /app/a --print-value-only; etcdctl get /app/new --print-value-only"), "two\n5\n");
    shell.refuses("quorum-etcd export s.db --from edited", "put-back loads it");
}

#[test]
fn another_cluster_is_compared_and_copied_with_its_own_login() {
    let ((other, there), (_cluster, here)) = (single(), single());
    fill(&there);
    let keys = there.keys();
    there.ok("etcdctl user add root:there; etcdctl user grant-role root root; etcdctl auth enable");
    here.ok("etcdctl user add root:there; etcdctl user grant-role root root; etcdctl auth enable");
    let url = &other.endpoints()[0];

    // The password would fit, if it were sent there.
    here.refuses(&format!("quorum-etcd ls --from {url} --user root:there"), "--from-user");
    let address = url.trim_start_matches("http://");
    here.refuses(&format!("quorum-etcd diff {address}"), &format!("written as https://{address}"));
    let with_login = here.refuses(&format!("quorum-etcd ls --from http://root:secret@{address}"), "add --from-user");
    assert!(!with_login.contains("secret"), "{with_login}");
    let logins = "--user root:there --from-user root:there";
    let different = here.run(&format!("quorum-etcd diff {url} --exit-code {logins}"));
    assert!(
        different.code == 1 && different.out.contains("3 deleted") && !different.out.contains("undo:"),
        "{different:?}"
    );

    here.ok(&format!("quorum-etcd put-back /app/ --from {url} --yes {logins}"));
    assert_eq!(here.ok("etcdctl get '' --prefix --user root:there"), keys);
    here.ok(&format!(
        "QUORUM_ETCD_FROM_PASSWORD=there quorum-etcd diff {url} --exit-code --user root:there --from-user root"
    ));
}
