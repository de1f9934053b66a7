//! Kills processes between two system calls, which a timer could not do reliably.
//!
//! It counts the calls that change names, owners or durability of files, each twice: before the kernel executes it and after. So a kill
//! at each of these steps covers every moment that matters for the files' names.

use anyhow::{Context as _, Result, bail};
use nix::libc;
use nix::sys::ptrace::{self, Options};
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;
use std::fs;
use std::io::Write as _;
use std::process::{Child, Command, Stdio};

/// On all architectures.
const CALLS: &[libc::c_long] = &[
    libc::SYS_mkdirat,
    libc::SYS_linkat,
    libc::SYS_unlinkat,
    libc::SYS_renameat,
    libc::SYS_renameat2,
    libc::SYS_fsync,
    libc::SYS_fdatasync,
    libc::SYS_flock,
    libc::SYS_fchmod,
    libc::SYS_fchown,
];
/// Older equivalents.
#[cfg(target_arch = "x86_64")]
const OLDER: &[libc::c_long] =
    &[libc::SYS_mkdir, libc::SYS_link, libc::SYS_unlink, libc::SYS_rmdir, libc::SYS_rename, libc::SYS_chmod];
#[cfg(not(target_arch = "x86_64"))]
const OLDER: &[libc::c_long] = &[];

/// The end of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Walked {
    /// The number of steps.
    pub steps: u64,
    /// Its exit code; none if it was killed.
    pub code: Option<i32>,
}

/// Starts the command without output. It waits for [`release`], so that a tracer misses nothing.
///
/// # Errors
///
/// When there is no shell.
pub fn held(command: &Command) -> Result<Child> {
    let mut held = Command::new("/bin/sh");
    held.args(["-c", "read -r line && exec \"$@\"", "sh"]).arg(command.get_program()).args(command.get_args());
    held.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
    Ok(held.stdin(Stdio::piped()).stdout(Stdio::null()).spawn()?)
}

/// Lets a process of [`held`] begin.
///
/// # Errors
///
/// When it has ended.
pub fn release(child: &mut Child) -> Result<()> {
    Ok(child.stdin.take().context("its input")?.write_all(b"go\n")?)
}

/// Lets a process that waits for its input continue with `begin`, and kills it at the step with that number, from 1, if there is one.
///
/// # Errors
///
/// When it cannot be traced.
pub fn walk(child: &mut Child, begin: impl FnOnce(&mut Child) -> Result<()>, kill_at: Option<u64>) -> Result<Walked> {
    let process = Pid::from_raw(i32::try_from(child.id())?);
    let mut steps = 0;
    let code = trace(child, begin, |thread| {
        let call = Call::of(thread);
        steps += u64::from(call.is_some_and(|call| CALLS.contains(&call.number) || OLDER.contains(&call.number)));
        if kill_at.is_some_and(|step| steps >= step) {
            kill(process, Signal::SIGKILL)?;
        }
        Ok(())
    })?;
    Ok(Walked { steps, code })
}

/// Lets a process that waits for its input continue with `begin`, and stops each of its threads before and after every system call, where
/// `at` can inspect it. Returns its exit code; none if it was killed.
///
/// # Errors
///
/// When it cannot be traced, and those of `begin` and `at`.
pub(crate) fn trace(
    child: &mut Child,
    begin: impl FnOnce(&mut Child) -> Result<()>,
    mut at: impl FnMut(Pid) -> Result<()>,
) -> Result<Option<i32>> {
    let process = Pid::from_raw(i32::try_from(child.id())?);
    let options = Options::PTRACE_O_TRACESYSGOOD | Options::PTRACE_O_TRACECLONE | Options::PTRACE_O_EXITKILL;
    ptrace::seize(process, options).context("trace the process")?;
    ptrace::interrupt(process)?;
    // Only threads that start from now on are traced by themselves, and the harness of a test may have started one already.
    for entry in std::fs::read_dir(format!("/proc/{process}/task"))? {
        let thread = Pid::from_raw(entry?.file_name().to_string_lossy().parse()?);
        match ptrace::seize(thread, options) {
            // It is traced already.
            Err(nix::errno::Errno::EPERM) => {}
            seized => seized.and_then(|()| ptrace::interrupt(thread)).context("trace a thread")?,
        }
    }
    begin(child)?;
    loop {
        // Only threads that this thread traces, not servers that other threads have started.
        let status = match waitpid(None, Some(WaitPidFlag::__WALL | WaitPidFlag::__WNOTHREAD)) {
            Err(nix::errno::Errno::EINTR) => continue,
            status => status.context("wait for the process")?,
        };
        let (thread, signal) = match status {
            WaitStatus::Exited(pid, code) if pid == process => return Ok(Some(code)),
            WaitStatus::Signaled(pid, Signal::SIGKILL, _) if pid == process => return Ok(None),
            WaitStatus::Signaled(pid, signal, _) if pid == process => bail!("it was ended by {signal}"),
            WaitStatus::PtraceSyscall(thread) => {
                at(thread)?;
                (thread, None)
            }
            WaitStatus::PtraceEvent(thread, ..) => (thread, None),
            WaitStatus::Stopped(thread, signal) => (thread, Some(signal)),
            // The thread has ended.
            _ => continue,
        };
        match ptrace::syscall(thread, signal) {
            // The process was killed meanwhile.
            Ok(()) | Err(nix::errno::Errno::ESRCH) => {}
            Err(error) => return Err(error).context("let the process go on"),
        }
    }
}

/// A system call.
pub(crate) struct Call {
    pub(crate) number: libc::c_long,
    pub(crate) arguments: [u64; 6],
}

impl Call {
    /// The call at which a thread is stopped; none if it was killed meanwhile.
    pub(crate) fn of(thread: Pid) -> Option<Self> {
        let text = fs::read_to_string(format!("/proc/{thread}/syscall")).ok()?;
        let (number, rest) = text.split_once(' ')?;
        let mut arguments = [0; 6];
        for (argument, word) in arguments.iter_mut().zip(rest.split(' ')) {
            *argument = u64::from_str_radix(word.trim().strip_prefix("0x")?, 16).ok()?;
        }
        Some(Self { number: number.parse().ok()?, arguments })
    }
}
