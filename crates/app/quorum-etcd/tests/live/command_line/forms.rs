//! Snapshots as people pack them: each is read, or its form is named with a command that works.

use super::{Shell, single};

fn with_snapshot() -> Shell {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /day monday; etcdctl snapshot save monday.db; etcdctl put /day tuesday; etcdctl snapshot save tuesday.db");
    shell
}

#[test]
fn the_one_snapshot_of_an_archive_is_found_among_other_files() {
    let shell = with_snapshot();
    shell.ok(
        r"mkdir -p site __MACOSX; cp monday.db site/; echo notes >site/notes; echo 'SQLite format 3' >site/state.db
        printf '\0\5\26\7' | tee site/._monday.db >__MACOSX/._monday.db; cp monday.db without-suffix; gzip -k monday.db
        tar -cf mac.tar site/._monday.db site/state.db site/monday.db; tar -cf suffix.tar site/notes without-suffix
        zip -qr folder.zip __MACOSX site; zip -qr - __MACOSX site | cat >streamed.zip; tar -cf inner.tar monday.db.gz
        zip -q outer.zip mac.tar monday.db.gz; zip -qd outer.zip mac.tar; zstd -q monday.db.gz -o twice",
    );

    for file in ["mac.tar", "suffix.tar", "folder.zip", "streamed.zip", "inner.tar", "outer.zip", "twice"] {
        assert_eq!(shell.ok(&format!("quorum-etcd get /day --from {file}")), "monday", "{file}");
    }
}

#[test]
fn another_form_is_named_with_the_command_that_unpacks_it() {
    let shell = with_snapshot();
    shell.ok("bzip2 <monday.db >'a b'; xz -k monday.db; xz -k --format=lzma monday.db; base64 monday.db >text");

    for (file, form) in [("'a b'", "bzip2"), ("monday.db.xz", "xz"), ("monday.db.lzma", "lzma"), ("text", "base64")] {
        let message = shell.refuses(&format!("quorum-etcd ls --from {file}"), &format!(" {form}: name what"));
        assert!(!message.contains("damaged") && !message.contains("another one"), "{message}");
        let (_, command) = message.trim().split_once("makes of it: ").unwrap();
        assert_eq!(shell.ok(&format!("{command}; quorum-etcd get /day --from unpacked")), "monday");
    }
    shell.refuses(
        "tar -cf x.tar monday.db.xz; quorum-etcd ls --from x.tar",
        "its file monday.db.xz is compressed with xz",
    );
}

#[test]
fn the_user_chooses_among_several_snapshots_and_damage_is_still_damage() {
    let shell = with_snapshot();
    shell.ok("tar -czf week.tgz monday.db tuesday.db; zip -q week.zip monday.db tuesday.db
        printf X | dd of=monday.db bs=1 seek=9000 conv=notrunc; tar -cf flipped.tar monday.db
        tar -cf whole.tar tuesday.db; head -c 9000 whole.tar >short.tar");

    for file in ["week.tgz", "week.zip"] {
        let message = shell.refuses(&format!("quorum-etcd ls --from {file}"), "several snapshots");
        assert!(message.contains("monday.db") && message.contains("tuesday.db"), "{message}");
    }
    shell.refuses("quorum-etcd ls --from flipped.tar", "is damaged");
    shell.refuses("quorum-etcd ls --from short.tar", "is truncated");
}
