//! A scratch etcd server, which runs next to the member's unit while this process needs it.
//!
//! It runs as the owner of its data, and is killed when this process ends for any reason. Use [`free_ports`] for its
//! listeners, so that it does not take the ports of a member.

use crate::log;
use etcd_errors::Failure;
use etcd_os::log::Logged;
use etcd_os::wait::Wait;
use nix::errno::Errno;
use nix::sys::memfd::{MFdFlags, memfd_create};
use nix::sys::prctl::set_pdeathsig;
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Gid, Pid, Uid, getppid, setgid, setgroups, setuid};
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::net::TcpListener;
use std::os::unix::fs::{FileExt, OpenOptionsExt, chown};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::Duration;

/// The start of the link target of its stderr in `/proc/PID/fd`, which distinguishes it from a member.
pub const LOG_LINK: &str = "/memfd:etcd";
/// How long etcd may take to exit after SIGTERM.
const ENDING: Duration = Duration::from_secs(10);
/// The process of a scratch server. It is killed when the value is dropped.
#[derive(Debug)]
pub struct ScratchServer {
    child: Child,
    log: File,
}

impl ScratchServer {
    /// Runs an executable in a directory as the user and group `owner`. The directory is entered before the user
    /// changes, who may have no access to its parents. The environment is empty, because etcd reads options from it,
    /// and the log is kept in memory.
    ///
    /// # Errors
    ///
    /// Fails with kind `io` if the executable cannot be run as that user.
    pub fn start<S: AsRef<std::ffi::OsStr>>(
        program: &Path,
        arguments: impl IntoIterator<Item = S>,
        directory: &Path,
        owner: Option<(u32, u32)>,
    ) -> Result<Self, Failure> {
        let mut command = Command::new(program);
        command.current_dir(directory).env_clear().args(arguments);
        bind_to_parent(&mut command, owner);
        let failed = |error: io::Error| Failure::io(format_args!("run {}", program.display()), error);
        let log = memfd_create(c"etcd", MFdFlags::MFD_CLOEXEC).map_err(|errno| failed(errno.into()))?;
        let log = File::from(log);
        let output = || log.try_clone().map_err(failed);
        let child =
            command.stdin(Stdio::null()).stdout(output()?).stderr(output()?).logged().spawn().map_err(failed)?;
        Ok(Self { child, log })
    }

    /// The exit status. `None` while it runs.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().ok()?
    }

    /// Whether its log contains this string.
    #[must_use]
    pub fn said(&self, text: &str) -> bool {
        self.text().contains(text)
    }

    /// Why it exited, according to its log: the fatal error, or else the most severe or the last line.
    #[must_use]
    pub fn complaint(&self) -> Option<String> {
        log::complaint(&self.text().lines().collect::<Vec<_>>())
    }

    fn text(&self) -> String {
        let size = self.log.metadata().map_or(0, |metadata| metadata.len());
        let mut log = vec![0; usize::try_from(size).unwrap_or(0)];
        // The log only grows. If it cannot be read, it counts as empty.
        let _ = self.log.read_exact_at(&mut log, 0);
        String::from_utf8_lossy(&log).into_owned()
    }

    /// Sends SIGTERM, and waits until it exits. If it does not, it is killed when the value is dropped.
    pub fn stop(&mut self) {
        // After the exit, the process ID may belong to another process.
        if self.ended().is_none() {
            let _ = kill(Pid::from_raw(self.child.id().cast_signed()), Signal::SIGTERM);
        }
        Wait::timeout(ENDING).every(Duration::from_millis(20)).block_until(|| self.ended(), Option::is_some);
    }
}

impl Drop for ScratchServer {
    fn drop(&mut self) {
        // Both do nothing if it has exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Makes the child change to the user and group, and die with the thread that starts it. `Command::uid` would change
/// the user before the directory, and the standard library has no parent-death signal.
#[expect(unsafe_code, reason = "only pre_exec runs code between fork and exec")]
fn bind_to_parent(command: &mut Command, owner: Option<(u32, u32)>) {
    let parent = Pid::this();
    let prepare = move || {
        if let Some((user, group)) = owner {
            setgroups(&[])?;
            setgid(Gid::from_raw(group))?;
            setuid(Uid::from_raw(user))?;
        }
        // A change of the user clears the signal, so it comes last. The parent may have died before.
        set_pdeathsig(Signal::SIGKILL)?;
        if getppid() == parent { Ok(()) } else { Err(Errno::ESRCH.into()) }
    };
    // SAFETY: the closure only makes system calls. It neither allocates nor takes a lock.
    unsafe { command.pre_exec(prepare) };
}

/// Writes a configuration, which may contain secrets, into a private directory, and gives both to `owner`.
///
/// # Errors
///
/// Fails if the file exists, or cannot be written.
pub fn write_config(file: &Path, text: &str, (user, group): (u32, u32)) -> io::Result<()> {
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(file)?.write_all(text.as_bytes())?;
    // The directory last, because its owner could then replace the file.
    [file, etcd_os::files::parent(file)].into_iter().try_for_each(|path| chown(path, Some(user), Some(group)))
}

/// Returns different loopback ports that are not in use.
///
/// # Errors
///
/// Fails if the system has no free port.
pub fn free_ports<const COUNT: usize>() -> io::Result<[u16; COUNT]> {
    let mut ports = [0; COUNT];
    // All listeners stay open until the last port is known, because the system could return a port twice.
    let mut held = Vec::new();
    for port in &mut ports {
        let listener = TcpListener::bind(("127.0.0.1", 0))?;
        *port = listener.local_addr()?.port();
        held.push(listener);
    }
    Ok(ports)
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_testbed::wait_for;
    use std::os::unix::process::ExitStatusExt;

    fn beside(script: &str) -> ScratchServer {
        ScratchServer::start(Path::new("/bin/sh"), ["-c", script], &std::env::temp_dir(), None).unwrap()
    }

    #[test]
    fn its_log_and_its_exit_status_are_kept() {
        let mut beside = beside("echo \"{\\\"level\\\":\\\"fatal\\\",\\\"msg\\\":\\\"over: $HOME\\\"}\"; exit 3");
        wait_for("its end", || beside.ended().is_some());
        assert_eq!(beside.ended().unwrap().code(), Some(3));
        // The environment of this process is not inherited.
        assert_eq!(beside.complaint().as_deref(), Some("over: "));
        assert!(beside.said("over") && !beside.said("else"));
    }

    #[test]
    fn it_is_killed_with_its_parent() {
        let mut beside = std::thread::spawn(|| beside("exec sleep 600")).join().unwrap();
        wait_for("its end", || beside.ended().is_some());
        assert_eq!(beside.ended().unwrap().signal(), Some(Signal::SIGKILL as i32));
    }

    #[test]
    fn it_exits_on_a_signal() {
        let mut beside = beside("trap 'echo ended; exit 0' TERM; echo up; while :; do sleep 0.01; done");
        wait_for("its first word", || beside.said("up"));
        assert_eq!(beside.ended(), None);
        beside.stop();
        assert!(beside.ended().unwrap().success() && beside.said("ended"));
    }
}
