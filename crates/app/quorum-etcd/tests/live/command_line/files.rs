//! The files that commands write: their names are true, they replace nothing, and no signal leaves a part of them.

use super::stores::{begin, listing, mock, reply};
use super::{Shell, single};
use etcd_testbed::{Version, wait_for};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::io::Write;
use std::os::unix::process::ExitStatusExt;
use std::process::{Child, Stdio};
use std::sync::mpsc::{Sender, channel};
use test_case::test_case;

/// An export into the directory `out`, from a store that has sent half of a snapshot.
struct StalledExport {
    shell: Shell,
    process: Child,
    /// Lets the store send the rest.
    resume: Sender<()>,
}

impl StalledExport {
    fn start(launcher: &str, arguments: &str) -> Self {
        let (_cluster, source) = single();
        source.ok("etcdctl put /secret 1; etcdctl snapshot save s.db");
        let (snapshot, (resume, resumed)) = (std::fs::read(source.path("s.db")).unwrap(), channel());
        let (stall, stalled) = channel();
        let (shell, endpoint) = mock(move |request, stream| {
            if !request.contains("/s.db ") {
                return reply(stream, "200 OK", &listing(""));
            }
            let (first, rest) = snapshot.split_at(snapshot.len() / 2);
            begin(stream, "200 OK", snapshot.len());
            stream.write_all(first).unwrap();
            stall.send(()).unwrap();
            let _ = resumed.recv().map(|()| stream.write_all(rest));
        });

        let line =
            format!("mkdir out; exec {launcher} quorum-etcd export {arguments} --from s3://backups/s.db {endpoint}");
        let process = shell.command(&line).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        stalled.recv().unwrap();
        let parts = || shell.command("find . -type f -name '*.part'").output().unwrap().stdout;
        wait_for("a part of the snapshot", || !parts().is_empty());
        Self { shell, process, resume }
    }

    fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.process.id().cast_signed()), signal).unwrap();
    }
}

#[test_case(Signal::SIGTERM, "out/x.db")]
#[test_case(Signal::SIGHUP, "out/x.db --bump-revision")]
#[test_case(Signal::SIGINT, "out/x.jsonl")]
fn a_signal_leaves_nothing_of_an_export(signal: Signal, arguments: &str) {
    let mut export = StalledExport::start("env --default-signal", arguments);
    export.signal(signal);
    assert_eq!(export.process.wait().unwrap().signal(), Some(signal as i32));
    assert_eq!(export.shell.ok("ls -A out"), "");
}

#[test]
fn the_next_export_removes_what_a_killed_one_has_left() {
    let mut export = StalledExport::start("", "out/x.db");
    export.signal(Signal::SIGKILL);
    export.process.wait().unwrap();
    assert_eq!(export.shell.path("tmp").read_dir().unwrap().count(), 1);

    export.shell.refuses("echo text | gzip >text.gz; quorum-etcd export out/y.db --from text.gz", "is not a snapshot");
    assert_eq!(export.shell.ok("find out tmp -mindepth 1"), "");
}

#[test]
fn an_export_under_nohup_outlasts_its_terminal() {
    let mut export = StalledExport::start("nohup", "out/x.db");
    export.signal(Signal::SIGHUP);
    export.resume.send(()).unwrap();
    assert!(export.process.wait().unwrap().success());
    assert_eq!(export.shell.ok("ls -A out"), "x.db\n");
}

/// Not even a snapshot, which looks like that of another export.
#[test_case("x.db")]
#[test_case("x.jsonl")]
fn an_export_does_not_replace_a_file_that_appears_meanwhile(name: &str) {
    let StalledExport { shell, process, resume } = StalledExport::start("", &format!("out/{name}"));
    let (_cluster, other) = single();
    other.ok("etcdctl snapshot save other.db");
    shell.command(&format!("cp {} out/{name}", other.path("other.db").display())).status().unwrap();
    resume.send(()).unwrap();

    let ended = process.wait_with_output().unwrap();
    assert!(String::from_utf8_lossy(&ended.stderr).contains("exists already") && !ended.status.success(), "{ended:?}");
    assert_eq!(shell.ok(&format!("cmp {} out/{name}; ls -A out", other.path("other.db").display())).trim(), name);
}

/// A copy of a member's data without its database, and an etcd that runs `action` before it applies the log.
fn salvage_with(action: &str) -> Shell {
    let (cluster, shell) = single();
    shell.ok("etcdctl put /secret 1");
    cluster.member(0).kill();

    let (etcd, here) = (Version::Debian.executable("etcd"), shell.path(""));
    let script = format!(
        "#!/bin/sh\n[ $1 != --config-file ] || (cd {}; {action})\nexec {} \"$@\"\n",
        here.display(),
        etcd.display()
    );
    std::fs::write(shell.path("etcd"), script).unwrap();
    shell.ok(&format!(
        "chmod +x etcd; mkdir out; cp -a {} data; rm data/member/snap/db",
        cluster.member(0).data_dir().display()
    ));
    shell
}

#[test]
fn a_salvage_does_not_replace_a_file_that_appears_meanwhile() {
    let shell = salvage_with("echo mine >out/x.db");
    shell.refuses("quorum-etcd salvage data out/x.db --etcd ./etcd", "x.db exists already");
    assert_eq!(shell.ok("ls -A out; cat out/x.db"), "x.db\nmine\n");
}

#[test]
fn a_signal_leaves_nothing_of_a_salvage() {
    let shell = salvage_with("kill $PPID; while kill -0 $PPID; do :; done");
    assert_eq!(shell.ok("quorum-etcd salvage data out/x.db --etcd ./etcd || echo $?; ls -A out"), "143\n");
}

#[test]
fn backups_into_the_same_directories_take_turns() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /a 1; seq 12 | xargs -P 6 -I _ quorum-etcd backup --to first --to second --keep 1");
    let names = shell.ok("ls first");
    assert_eq!((names.lines().count(), shell.ok("ls second")), (1, names));
}

#[test]
fn a_name_that_promises_packing_is_refused_with_commands_that_pack() {
    let (_cluster, shell) = single();
    let key = shell.ok("etcdctl put /a 1 >/dev/null; mkdir out; age-keygen -o key 2>/dev/null; age-keygen -y key");
    shell.refuses("quorum-etcd export out/x.yaml", "is YAML");
    shell.refuses("quorum-etcd export out/x.jsonl.gz", "name it out/x.jsonl,");
    shell.refuses("quorum-etcd salvage data out/x.db.gz", "is compressed");
    let refusal = shell.refuses("quorum-etcd export out/x.db.zst.age", "name it out/x.db,");
    assert_eq!(shell.ok("ls -A out"), "");

    let packing = refusal.split_once("and then run: ").unwrap().1.replace("PUBLIC_KEY", key.trim());
    shell.ok(&format!("quorum-etcd export out/x.db; {packing}"));
    assert_eq!(shell.ok("ls out; quorum-etcd get /a --from out/x.db.zst.age -i key"), "x.db.zst.age\n1");
}

#[test]
fn the_printed_steps_raise_the_revision_once() {
    let (cluster, shell) = single();
    let follow = |steps: &str| {
        let (member, restore) = (cluster.member(0), steps.lines().find(|line| line.contains("etcdutl")).unwrap());
        member.kill();
        std::fs::remove_dir_all(member.data_dir()).unwrap();
        shell.ok(&restore.replace("NEW_DIRECTORY", &member.data_dir().to_string_lossy()));
        member.start();
        assert_eq!((shell.revision(), shell.keys().as_str()), (1_000_000_002, "/a\n1\n"));
        assert!(shell.run("etcdctl get /a --rev 2").err.contains("has been compacted"));
    };

    let steps = shell.ok("etcdctl put /a 1; quorum-etcd export s.db");
    follow(&steps);

    let for_old_tools = shell.ok(steps.split_once("instead: ").unwrap().1);
    assert!(!for_old_tools.contains("--bump-revision"), "{for_old_tools}");
    follow(&for_old_tools);
}

#[test]
fn git_takes_no_backup() {
    let (_cluster, shell) = single();
    shell.ok("etcdctl put /a 1; quorum-etcd backup --to before; git init; mkdir own; touch own/notes");
    shell.ok("quorum-etcd backup --to own --to new");
    assert_eq!(shell.ok("ls before/*.db own/*.db new/*.db").lines().count(), 3);
    assert_eq!(shell.ok("git ls-files --others --exclude-standard --exclude .gitignore"), "own/notes\n");
}
