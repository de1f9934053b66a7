//! Starts the checkout's scripts for the hosts of one bed, and keeps what they print in its directory.

use anyhow::{Context, Result, ensure};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The hosts that testbed/hosts has made under one name.
pub(crate) struct Bed {
    pub(crate) checkout: PathBuf,
    pub(crate) directory: PathBuf,
}

impl Bed {
    /// A program of the checkout, which takes the name of the bed after these options.
    pub(crate) fn program(&self, path: &str, options: &[&str]) -> Command {
        let mut command = Command::new(self.checkout.join(path));
        command.args(options).args(self.directory.file_name()).stdin(Stdio::null());
        command
    }

    /// bash with the prelude and these commands.
    pub(crate) fn bash(&self, commands: &str) -> Command {
        let mut bash = Command::new("bash");
        bash.arg("-c").arg(format!(". \"$1\" \"$2\"; set --\n{commands}")).arg("case");
        bash.arg(self.checkout.join("molecule/shared/prelude.sh")).arg(&self.directory).stdin(Stdio::null());
        bash
    }

    /// Runs the commands that a case has under this key.
    pub(crate) fn shell(&self, key: &str, commands: &str) -> Result<()> {
        if commands.is_empty() { Ok(()) } else { self.logged(key, &mut self.bash(commands)) }
    }

    /// Fails with what the command has printed. A pipe would stay open for a process that it leaves running, so that goes to a file.
    pub(crate) fn logged(&self, subject: &str, command: &mut Command) -> Result<()> {
        let path = self.directory.join(format!("case.{subject}.log"));
        let log = File::create(&path)?;
        let status = command.stdout(log.try_clone()?).stderr(log).status().with_context(|| subject.to_owned())?;
        ensure!(status.success(), "{subject} has ended with {status}:\n{}", read(&path)?);
        Ok(())
    }
}

/// What a program has written to a file, which need not be UTF-8.
pub(crate) fn read(path: &Path) -> Result<String> {
    let bytes = fs::read(path).with_context(|| path.display().to_string())?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
