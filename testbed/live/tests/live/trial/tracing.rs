//! Tracing the system calls of a process, which needs the permission to use ptrace.

use etcd_testbed::program;
use etcd_trial::durability::{Event, unsafe_names, watch};
use etcd_trial::stepping::{Walked, walk};
use std::io::Write as _;
use std::process::{Child, Command, Stdio};

#[test]
fn calls_are_recorded_in_order() {
    let dir = tempfile::tempdir().unwrap();
    let [a, b, c] = ["a", "b", "c"].map(|name| dir.path().join(name));
    let script = "use IO::Handle; open(my $f, '>', $ARGV[0]); syswrite($f, 'x'); syswrite($f, 'y'); $f->sync; \
                  link($ARGV[0], $ARGV[1]); chdir($ARGV[3]); rename('a', $ARGV[2]); open(my $d, '<', '.'); $d->sync; \
                  unlink('b')";
    let mut perl = program("perl", "perl-base");
    perl.args(["-e", script]).args([&a, &b, &c]).arg(dir.path());
    let (linked, renamed) = (Event::Name { from: a.clone(), to: b.clone() }, Event::Name { from: a.clone(), to: c });
    let wanted = [
        Event::Write(a.clone()),
        Event::Sync(a),
        linked,
        renamed,
        Event::Sync(dir.path().into()),
        Event::Remove(b.clone()),
    ];
    let events = watch(&perl).unwrap();
    assert_eq!(events, wanted);
    let wanted = format!("{} was not on disk after it got the name {}", dir.path().display(), b.display());
    assert_eq!(unsafe_names(&events), [wanted]);
    assert!(watch(Command::new("/bin/sh").args(["-c", "exit 3"])).is_err());
}

/// Creates two directories, one after the other, after it has read its input.
fn mkdirs(kill_at: Option<u64>) -> (Walked, Vec<bool>) {
    let dir = tempfile::tempdir().unwrap();
    let script = "<STDIN>; mkdir 'one'; mkdir 'two'";
    let mut perl = program("perl", "perl-base");
    let mut child = perl.args(["-e", script]).current_dir(&dir).stdin(Stdio::piped()).spawn().unwrap();
    let begin = |child: &mut Child| Ok(child.stdin.take().unwrap().write_all(b"go\n")?);
    let walked = walk(&mut child, begin, kill_at).unwrap();
    (walked, ["one", "two"].map(|name| dir.path().join(name).exists()).to_vec())
}

#[test]
fn a_process_is_killed_before_and_after_each_of_its_calls() {
    let made = [vec![false, false], vec![true, false], vec![true, false], vec![true, true]];
    for (step, made) in (1..).zip(made) {
        assert_eq!(mkdirs(Some(step)), (Walked { steps: step, code: None }, made));
    }
    assert_eq!(mkdirs(None), (Walked { steps: 4, code: Some(0) }, vec![true, true]));
    assert_eq!(mkdirs(Some(9)), mkdirs(None));
}
