//! Processes that end with the test.

use std::io;
use std::path::Path;
use std::process::{Child, Command};
use std::sync::mpsc::{Sender, channel};
use std::sync::{LazyLock, Mutex};
use std::thread;

type Job = (Command, Sender<io::Result<Child>>);

/// A command that the kernel kills when this process ends for any reason.
pub(crate) fn mortal(program: &Path) -> Command {
    let mut command = crate::program("setpriv", "util-linux");
    command.args(["--pdeathsig", "KILL", "--"]).arg(program);
    command
}

/// Spawns the command. The kernel ties its life to the *thread* that spawned it, and a test's thread may end before a cluster that several
/// tests share. So one thread, which never ends, spawns all of them.
pub(crate) fn spawn(command: Command) -> io::Result<Child> {
    static SPAWNER: LazyLock<Mutex<Sender<Job>>> = LazyLock::new(|| {
        let (sender, jobs) = channel::<Job>();
        thread::spawn(move || {
            for (mut command, reply) in jobs {
                // Sending only fails if the test's thread has ended.
                let _ = reply.send(command.spawn());
            }
        });
        Mutex::new(sender)
    });
    let (reply, answer) = channel();
    let sender = SPAWNER.lock().map_or_else(|poisoned| poisoned.into_inner().clone(), |sender| sender.clone());
    sender.send((command, reply)).map_err(io::Error::other)?;
    answer.recv().map_err(io::Error::other)?
}
