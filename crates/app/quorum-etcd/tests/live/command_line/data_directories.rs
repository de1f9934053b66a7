//! Reading a data directory whose log has writes that its database lacks.

use super::{Shell, single};

/// Leaves `data`, whose database has only `/early`, and whose log has `/late` too.
fn lagging() -> Shell {
    let (cluster, shell) = single();
    let (member, data) = (cluster.member(0), cluster.member(0).data_dir().display().to_string());
    shell.ok("etcdctl put /early 1");
    member.stop();
    shell.ok(&format!("cp {data}/member/snap/db older.db"));
    member.start();
    shell.ok("etcdctl put /late 2");
    member.kill();
    shell.ok(&format!("cp -a --sparse=always {data} data; cp older.db data/member/snap/db"));
    shell
}

#[test]
fn a_data_directory_is_read_with_its_log_in_every_form() {
    let shell = lagging();
    shell.ok(
        "cp -a data/member renamed; ln -s data/member/snap/db link; mkdir flat; cp -a renamed/snap/* renamed/wal flat
        tar -cSf data.tar data; tar -C data -cf - member/wal member/snap | zstd -q >member.tar.zst",
    );
    let files = "find data -type f -exec cksum {} +";
    let before = shell.ok(files);

    for from in ["data", "data/member", "data/member/snap/db", "renamed", "link", "flat", "data.tar", "member.tar.zst"]
    {
        assert_eq!(shell.ok(&format!("quorum-etcd get /late --from {from}")), "2", "{from}");
    }
    assert_eq!(shell.ok("cd data/member/snap; quorum-etcd get /late --from db"), "2");
    assert_eq!(shell.ok("quorum-etcd export s.db --from data >/dev/null; quorum-etcd get /late --from s.db"), "2");
    assert_eq!(shell.ok(files), before);

    shell.ok("zip -q -0 data.zip data/member/snap/db; zip -q -1 data.zip data/member/wal/*.wal");
    shell.refuses("quorum-etcd ls --from data.zip", "unzip data.zip");
}

#[test]
fn a_data_directory_that_cannot_be_replayed_is_refused_with_its_salvage() {
    let shell = lagging();
    let without_etcd = "QUORUM_ETCD_PATH=/nowhere PATH=/nowhere $(command -v quorum-etcd) ls --from data/member";
    shell.refuses(without_etcd, "quorum-etcd salvage data rescued.db --etcd PROGRAM");

    shell.ok("cp -a data 'the copy'; mv 'the copy/member/wal' elsewhere");
    shell.refuses("quorum-etcd ls --from 'the copy'", "quorum-etcd salvage 'the copy' rescued.db; add --wal-dir");

    // The log's first entries are damaged, which the database has applied.
    shell.ok("printf XXXXXXXX | dd of=$(ls data/member/wal/*.wal) bs=1 seek=120 conv=notrunc; tar -cSf data.tar data");
    let refusal = shell.refuses("quorum-etcd ls --from data.tar", "is damaged at byte");
    let (_, salvage) = refusal.split_once("can be trusted: ").unwrap();
    shell.ok(salvage);
    assert_eq!(shell.ok("quorum-etcd get /late --from rescued.db"), "2");
}
