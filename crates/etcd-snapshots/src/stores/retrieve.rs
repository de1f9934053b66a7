//! The state `retrieved`: gets a copy back from an SSH destination, which only the members reach.

use super::pack::digest;
use super::ssh;
use crate::disk;
use crate::part::{Part, sweep};
use ansible_protocol::{Context, Failure, Outcome};
use etcd_host::files::parent;
use etcd_host::programs::quoted;
use serde::Deserialize;
use std::path::PathBuf;
use std::process::Stdio;
use std::time::{Duration, Instant};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Request {
    src: String,
    dest: PathBuf,
    timeout: u64,
}

impl Request {
    /// Copies the file.
    ///
    /// # Errors
    ///
    /// Kind `io`, with the cause.
    pub fn run(&self, context: &Context) -> Result<Outcome, Failure> {
        let (src, directory) = (&self.src, parent(&self.dest));
        let Some((host, path)) = src.split_once(":/") else {
            return Err(Failure::invalid_option(format!("src must be [USER@]HOST:/FILE, got {src}")));
        };
        if context.check_mode {
            return Ok(Outcome::new(true));
        }
        let (path, until) = (quoted(&format!("/{path}")), Instant::now() + Duration::from_secs(self.timeout));
        let size =
            ssh::call(until, host, &format!("wc -c <{path}"), Stdio::null()).map_err(|error| self.failure(error))?;
        disk::make_dir(directory, 0o700)?;
        sweep(directory);
        disk::check_room(directory, size.trim().parse().unwrap_or_default(), src, "")?;
        let part = Part::create(directory, "retrieved").map_err(|error| self.failure(error))?;
        let file = part.file().try_clone().map_err(|error| self.failure(error))?;
        ssh::call_into(until, host, &format!("cat {path}"), Stdio::null(), file.into())
            .map_err(|error| self.failure(error))?;
        let digest = part.complete(0o600).and_then(|()| digest(part.path())).map_err(|error| self.failure(error))?;
        part.replace(&self.dest).map_err(|error| self.failure(error))?;
        Ok(Outcome::new(true).with("size", digest.size).with("sha256", digest.sha256))
    }

    fn failure(&self, error: impl std::fmt::Display) -> Failure {
        Failure::io(format_args!("copy {} to {}", self.src, self.dest.display()), error)
    }
}
