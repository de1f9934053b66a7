//! The virtual machine of testbed/machine: its power, its disks and its shell.

use super::cut::{Cut, DISKS};
use super::listing::{self, Listing};
use crate::bed::{Campaign, output};
use anyhow::{Context, Result, ensure};
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant, SystemTime};

/// The time limit of a boot; long, for emulation on a busy machine.
const PATIENCE: Duration = Duration::from_secs(1200);

/// A running machine. It loses its power when this is dropped.
pub(super) struct Machine {
    script: PathBuf,
    bed: String,
    /// The directory of its bed.
    pub(super) directory: PathBuf,
    qemu: Child,
}

impl Drop for Machine {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.power_off();
    }
}

impl Machine {
    /// Boots a new one.
    pub(super) fn create(campaign: &Campaign) -> Result<Self> {
        let (script, bed) = (campaign.root.join("testbed/machine"), campaign.bed.clone());
        output(Command::new(&script).args(["create", &bed]))?;
        let directory = campaign.directory()?;
        let qemu = power_on(&script, &bed)?;
        let mut machine = Self { script, bed, directory, qemu };
        machine.wait_for_boot()?;
        Ok(machine)
    }

    /// Boots it from the disks of this cut.
    pub(super) fn boot_from(&mut self, cut: &Cut) -> Result<()> {
        self.power_off()?;
        copy_disks(cut.directory(), &self.directory)?;
        self.qemu = power_on(&self.script, &self.bed)?;
        self.wait_for_boot()
    }

    fn power_off(&mut self) -> Result<()> {
        self.qemu.kill()?;
        self.qemu.wait()?;
        Ok(())
    }

    fn wait_for_boot(&mut self) -> Result<()> {
        let start = Instant::now();
        while let Err(error) = self.shell("true") {
            if self.qemu.try_wait()?.is_some() || start.elapsed() > PATIENCE {
                let console = fs::read(self.directory.join("console.log")).unwrap_or_default();
                return Err(error.context(format!("the machine does not boot:\n{}", String::from_utf8_lossy(&console))));
            }
            std::thread::sleep(Duration::from_secs(1));
        }
        Ok(())
    }

    /// Runs the script as root, and returns its output.
    pub(super) fn shell(&self, script: &str) -> Result<String> {
        let mut ssh = Command::new("ssh");
        ssh.arg("-F").arg(self.directory.join("ssh_config")).args(["-o", "ConnectTimeout=60", "machine"]);
        output(ssh.arg(format!("set -e; {script}")))
    }

    /// The same, with the environment that the collection writes for etcdctl.
    pub(super) fn etcdctl(&self, words: &str) -> Result<String> {
        self.shell(&format!(". /etc/profile.d/etcdctl.sh; etcdctl --dial-timeout=60s --command-timeout=60s {words}"))
    }

    /// Its files as its processes see them, synced or not.
    pub(super) fn listing(&self) -> Result<Listing> {
        Listing::parse(&self.shell(&format!("cd /; {}", listing::SCRIPT))?)
    }

    /// When it last wrote to the disk of its system.
    pub(super) fn last_write(&self) -> Result<SystemTime> {
        Ok(fs::metadata(self.directory.join(DISKS[0]))?.modified()?)
    }

    /// What a power cut at this moment would leave. The machine stands still while its disks are copied, and then continues.
    pub(super) fn cut(&self) -> Result<Cut> {
        let cut = Cut::new(&self.directory)?;
        let pid = Pid::from_raw(i32::try_from(self.qemu.id())?);
        kill(pid, Signal::SIGSTOP)?;
        let status = waitpid(pid, Some(WaitPidFlag::WUNTRACED))?;
        ensure!(matches!(status, WaitStatus::Stopped(..)), "qemu has ended: {status:?}");
        copy_disks(&self.directory, cut.directory())?;
        kill(pid, Signal::SIGCONT)?;
        Ok(cut)
    }
}

fn power_on(script: &Path, bed: &str) -> Result<Child> {
    Command::new(script).args(["run", bed]).stdin(Stdio::null()).spawn().context("start qemu")
}

fn copy_disks(from: &Path, to: &Path) -> Result<()> {
    output(Command::new("cp").arg("--sparse=always").args(DISKS.map(|disk| from.join(disk))).arg(to)).map(drop)
}
