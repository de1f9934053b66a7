//! Reading: every kind of source, wrong files, and keys that are made to harm.

use super::{Shell, single};
use etcd_testbed::{Cluster, Options, Version, require_root};
use serde_json::json;

const WRITES: &str = "etcdctl put /app/a old; etcdctl put /app/gone x; etcdctl put /app/a new; etcdctl del /app/gone; etcdctl put /other y";

#[test]
fn every_source_has_the_same_keys_and_stays_as_it_is() {
    let (cluster, shell) = single();
    shell.ok(&format!("{WRITES}; etcdctl snapshot save s.db; quorum-etcd backup --to backups"));
    let data = cluster.member(0).data_dir().display().to_string();
    shell.refuses(&format!("quorum-etcd ls --from {data}"), "leave out --from");
    // As k3s and k0s write theirs: sizes after the content, and the snapshot among other files.
    shell.ok("gzip -k s.db; zstd -q s.db; zip -q - s.db | cat >k3s.zip; zip -q -0 stored.zip s.db; cp s.db.gz misnamed.db
        mkdir -p k0s/pki; echo ca >k0s/pki/ca.crt; cp s.db k0s/etcd-snapshot.db; tar -czf k0s.tar.gz -C k0s pki etcd-snapshot.db
        age-keygen -o key 2>/dev/null; age -r $(age-keygen -y key) -o s.db.zst.age s.db.zst; head -c -32 s.db >unhashed.db");

    let has_the_keys = |from: &str| {
        let listed = shell.json(&format!("quorum-etcd ls /app/ -o json {from}"));
        let keys = json!([{ "key": "/app/a", "size": 3, "mod_revision": 4, "leased": false }]);
        assert_eq!((&listed["revision"], &listed["keys"]), (&json!(6), &keys), "{from}");
        assert_eq!(
            shell.ok(&format!("quorum-etcd get /app/a {from}; quorum-etcd get /app/a --at 3 {from}")),
            "newold",
            "{from}"
        );
        assert_eq!(shell.json(&format!("quorum-etcd usage -o json {from}"))["total_keys"], 2, "{from}");
    };
    has_the_keys("");
    cluster.member(0).stop();

    let digests = format!("find . {data} -type f -exec sha256sum {{}} +");
    let before = shell.ok(&digests);
    for from in [
        "s.db",
        "s.db.gz",
        "s.db.zst",
        "s.db.zst.age -i key",
        "k3s.zip",
        "stored.zip",
        "k0s.tar.gz",
        "misnamed.db",
        "unhashed.db",
        "backups",
        &data,
    ] {
        has_the_keys(&format!("--from {from}"));
        assert_eq!(shell.json(&format!("quorum-etcd verify -o json {from}"))["results"][0]["revision"], 6, "{from}");
    }
    assert_eq!(shell.ok(&digests), before);
    assert!(shell.run("quorum-etcd ls --from unhashed.db").err.contains("warning: unhashed.db has no SHA-256"));
}

#[test]
fn a_wrong_source_is_refused_with_the_cause() {
    let (_cluster, shell) = single();
    shell.ok(&format!("{WRITES}; etcdctl compact 4 --physical; etcdctl snapshot save s.db"));
    shell.ok("echo text >text; : >empty; mkfifo fifo; head -c 9000 s.db >short.db; mkdir other notes; cp text notes; gzip <s.db >other/s.gz; tar -cf no.tar text
        cp s.db flipped.db; printf X | dd of=flipped.db bs=1 seek=9000 conv=notrunc; head -c 200 other/s.gz >short.gz
        head -c 200000000 /dev/zero | zstd -q >zeros.zst; head -c 3000000 /dev/zero >padding; tar -czf padded.tgz padding s.db
        age-keygen -o key 2>/dev/null; age -r $(age-keygen -y key) -o s.age s.db");

    for (arguments, cause) in [
        ("--from missing", "cannot read missing: No such file"),
        ("--from text", "text is not a snapshot of etcd"),
        ("--from empty", "empty is not a snapshot of etcd"),
        ("--from fifo", "is no file and no directory"),
        ("--from short.db", "short.db is truncated"),
        ("--from flipped.db", "does not match the SHA-256"),
        ("--from short.gz", "truncated or damaged"),
        ("--from no.tar", "has no file that ends with .db"),
        ("--from zeros.zst --max-size 100MB", "zeros.zst is not a snapshot of etcd"),
        ("--from other/s.gz --max-size 10kB", "more than 10240 bytes; if the database is that large, raise --max-size"),
        ("--from padded.tgz --max-size 1MB", "more than 1048576 bytes"),
        ("--from s.age", "it is encrypted: set --identity"),
        ("--from notes", "if one of its files is a snapshot, name that, such as notes/text"),
        ("--from s.db --at 3", "s.db has revisions 4 to 6, and not 3"),
        ("--from s.db --at 1h", "s.db has revisions, but no times"),
        ("--at 3", "has compacted it away: name a snapshot or a recording with --from"),
        (
            "--from s3://backups/etcd --s3-endpoint http://127.0.0.1:1",
            "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
        ),
    ] {
        shell.refuses(&format!("quorum-etcd ls {arguments}"), cause);
    }
    shell.refuses("quorum-etcd get /app/gone", "the cluster has no key named /app/gone at revision 6");
    assert_eq!(shell.run("quorum-etcd verify flipped.db").code, 1);
}

#[test]
fn keys_send_no_control_character_and_only_get_and_export_show_values() {
    let (_cluster, shell) = single();
    shell.ok(r"etcdctl put /a 1; etcdctl put $'/\e[2J\xc2\x9b\xff' $'secret\e[2J\xff'; etcdctl put $'/\r\xe2\x80\xae' secret");

    for command in ["ls", "usage", "diff 2", "history /", "put-back / --at 2 --delete --dry-run"] {
        let shown = shell.ok(&format!("quorum-etcd {command}; quorum-etcd {command} -o json"));
        assert!(
            shown.contains("[2J") && !shown.contains(['\x1b', '\r', '\u{9b}', '\u{202e}']) && !shown.contains("secret"),
            "{command}: {shown}"
        );
    }
    for command in ["diff 2 --values", "history / --values", "put-back / --at 2 --delete --dry-run --values"] {
        let shown = shell.ok(&format!("quorum-etcd {command}"));
        assert!(shown.contains(r"secret\x1b[2J\xff") && !shown.contains('\x1b'), "{command}: {shown}");
    }

    let line = shell.json("quorum-etcd export - | grep key_base64");
    assert_eq!((&line["key_base64"], &line["value_base64"]), (&json!("LxtbMkrCm/8="), &json!("c2VjcmV0G1sySv8=")));
    shell.ok(r"etcdctl put /b $'\e[2J\xff'; cmp <(quorum-etcd get /b) <(printf '\e[2J\xff')");
    assert_eq!(shell.ok("script -qec 'quorum-etcd get /b' /dev/null").trim(), r"\x1b[2J\xff");
}

#[test]
fn reading_needs_no_root_and_ends_quietly_on_a_closed_pipe() {
    require_root();
    let (_cluster, shell) = single();
    shell.ok("head -c 300000 /dev/zero | etcdctl put /large; etcdctl snapshot save s.db; gzip -k s.db; chmod a+rx . s.db*; chmod a+rwx tmp");

    let nobody =
        "exec 9<$(command -v quorum-etcd); setpriv --reuid nobody --regid nogroup --clear-groups /proc/self/fd/9";
    assert_eq!(shell.ok(&format!("{nobody} get /large --from s.db.gz | wc -c")).trim(), "300000");
    for command in ["get /large", "export -", "diff 1 --values"] {
        let ran = shell.run(&format!("quorum-etcd {command} --from s.db.gz | head -c 1 >/dev/null"));
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{command}");
    }
}

#[test]
fn the_flags_of_etcdctl_reach_a_cluster_with_tls_and_a_login() {
    let (cluster, shell) = (Cluster::start(Version::Debian, 1, Options::auth("hunter2")), Shell::new());
    cluster.etcdctl(&["put", "/a", "1"]);
    cluster.etcdctl(&["del", "/a"]);
    let (address, ca, files) =
        (cluster.endpoints()[0].replace("https://", ""), cluster.pki().ca_cert(), cluster.pki().client());
    let certificate = format!("--endpoints {address} --cert {} --key {}", files.cert.display(), files.key.display());
    let flags = format!("{certificate} --cacert {}", ca.display());

    assert_eq!(shell.ok(&format!("quorum-etcd {flags} --user root:hunter2 get /a --at 2")), "1");
    assert_eq!(
        shell.ok(&format!(
            "ETCDCTL_USER=root:hunter2 quorum-etcd get /a --at 2 {certificate} --insecure-skip-tls-verify"
        )),
        "1"
    );
    shell.refuses(&format!("quorum-etcd ls {certificate}"), "--cacert");
    shell.refuses(&format!("quorum-etcd ls {flags} --user root:wrong"), "correct --user");
    shell.refuses(&format!("setsid -w quorum-etcd ls {flags} --user root"), "set ETCDCTL_PASSWORD");

    let history = shell.ok(&format!("quorum-etcd {flags} --user root:hunter2 history"));
    assert!(!history.contains("hunter2"), "{history}");
    shell.ok(&format!("ETCDCTL_PASSWORD=hunter2 {} --yes", super::undos(&history)[0]));
    assert_eq!(cluster.etcdctl(&["get", "/a", "--print-value-only"]).trim(), "1");
}

#[test]
fn an_export_is_restored_at_its_moment_and_with_its_bump_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::default());
        let shell = Shell::at(&cluster);
        shell.ok(&format!("{WRITES}; quorum-etcd export whole.db; quorum-etcd export early.db --at 3"));
        shell.ok("quorum-etcd export bumped.db --from whole.db --at 5 --bump-revision");
        shell.refuses("quorum-etcd export whole.db", "whole.db exists already");
        let tool = version.executable(if version == Version::V3_4 { "etcdctl" } else { "etcdutl" });

        for (file, keys, revision) in
            [("early.db", "/app/a\nold\n/app/gone\nx\n", 3), ("bumped.db", "/app/a\nnew\n", 1_000_000_005)]
        {
            shell.restore_with(&tool, &cluster, file);
            assert_eq!((shell.keys().as_str(), shell.revision()), (keys, revision), "{file} with {version:?}");
        }
        // A client that watches from a revision of the former cluster has to list again.
        assert!(shell.run("etcdctl get /app/a --rev 6").err.contains("has been compacted"));
        shell.ok("etcdctl put /app/b 1");
        cluster.member(0).restart();
        assert_eq!(shell.revision(), 1_000_000_006);
    }
}

#[test]
fn a_directory_whose_database_is_lost_is_salvaged() {
    let (cluster, shell) = single();
    shell.ok(WRITES);
    let (before, data) = (shell.keys(), cluster.member(0).data_dir().display().to_string());
    cluster.member(0).kill();
    shell.ok(&format!("cp -a {data} copy; quorum-etcd verify copy; rm copy/member/wal/*.wal"));
    shell.ok(&format!("truncate -s 9000 {data}/member/snap/db"));
    for directory in ["copy", &data] {
        let ran = shell.run(&format!("quorum-etcd verify {directory}"));
        assert!(ran.code == 1 && ran.out.contains("the command salvage"), "{ran:?}");
    }
    shell.refuses("quorum-etcd salvage copy/member s.db", "such as copy");
    shell.ok(&format!("rm {data}/member/snap/db"));

    shell.refuses(&format!("quorum-etcd ls --from {data}"), "the command salvage makes a snapshot of what is left");
    shell.refuses(&format!("quorum-etcd salvage {data} s.db --etcd ./missing"), "with --etcd");
    assert!(
        shell
            .ok(&format!("quorum-etcd salvage {data} s.db"))
            .starts_with("s.db is complete through revision 6: 2 keys")
    );
    shell.restore(&cluster, "s.db");
    assert_eq!(shell.keys(), before);
}

#[test]
fn a_salvage_finds_the_backup_that_follows_a_restore_by_hand() {
    let (cluster, shell) = single();
    shell.ok("etcdctl put /a 1; etcdctl snapshot save s.db");
    shell.restore(&cluster, "s.db");
    shell.ok("for value in 2 3 4; do etcdctl put /a $value; done; quorum-etcd backup --to backups");
    super::jobs::quiet_second();
    shell.restore(&cluster, "s.db");
    shell.ok("etcdctl put /b 1; quorum-etcd backup --to backups; etcdctl put /c 1");

    let (before, data) = (shell.keys(), cluster.member(0).data_dir().display().to_string());
    cluster.member(0).kill();
    let ran = shell.run(&format!("rm {data}/member/snap/db; quorum-etcd salvage {data} rescued.db --from backups"));
    assert!(ran.code == 3 && ran.out.contains("-5.db has revisions up to 5"), "{ran:?}");
    shell.restore(&cluster, "rescued.db");
    assert_eq!(shell.keys(), before);
}
