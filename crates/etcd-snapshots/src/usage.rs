//! What fills the database of a snapshot file, or of a member.
//!
//! A member streams a snapshot. Unlike a range over its keys, that takes none of its memory, and includes the history
//! and the free pages.

/// Sums by prefix, resource and namespace.
mod groups;
/// The totals, and the largest keys and leases.
mod summary;

use crate::database::{Census, verify_with};
use crate::disk;
use crate::save::SILENCE;
use ansible_protocol::{Context, Failure, Outcome};
use etcd_advice::{Setting, refused};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::snapshot::{Patience, Sink, stream};
use etcd_facts::usage::Breakdown;
use serde::Deserialize;
use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Params {
    #[serde(flatten)]
    connection: Connection,
    path: Option<PathBuf>,
    origin: Option<String>,
    without_hash: bool,
    scratch_dir: PathBuf,
    top: i64,
}

/// Reads the database, also in check mode.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, _: &Context) -> Result<Outcome, Failure> {
    let Ok(top @ 1..) = usize::try_from(params.top) else {
        return Err(Failure::invalid_option(format!("top must be 1 or more, got {}", params.top)));
    };
    let breakdown = match &params.path {
        Some(path) => of_file(&params, path, top)?,
        None => block_on(Box::pin(of_member(&params, top)))?,
    };
    Ok(Outcome::new(false).with("etcd", breakdown))
}

fn of_file(params: &Params, path: &Path, top: usize) -> Result<Breakdown, Failure> {
    let source = params.origin.clone().unwrap_or_else(|| path.display().to_string());
    let verified = verify_with(path, &source, params.without_hash, |bolt| Ok(summary::of(&Census::read(bolt)?, top)))?;
    Ok(Breakdown { source, ..verified.contents })
}

async fn of_member(params: &Params, top: usize) -> Result<Breakdown, Failure> {
    let mut scratch = Scratch::create(&params.scratch_dir)?;
    let session = Session::new(&params.connection)?;
    let client = session.connect_any().await?;
    let quota = client.with_deadline(session.soon()).quota().await.ok().map(u64::cast_signed);
    stream(&client, Patience { deadline: session.deadline(), silence: SILENCE }, &mut scratch).await?;
    let source = client.endpoint().to_string();
    let census = Census::of_file(&scratch.file).map_err(
        |damage| refused!(InvalidSnapshot; "cannot read the database of {source}: {damage}; ask another member"),
    )?;
    Ok(Breakdown { source, quota, ..summary::of(&census, top) })
}

/// A file without a name, so that nothing is left if the process is killed.
struct Scratch<'a> {
    dir: &'a Path,
    file: File,
}

impl<'a> Scratch<'a> {
    fn create(dir: &'a Path) -> Result<Self, Failure> {
        Ok(Self { dir, file: tempfile::tempfile_in(dir).map_err(|error| unwritable(dir, &error))? })
    }
}

impl Sink for Scratch<'_> {
    fn expect(&mut self, size: u64) -> Result<(), Failure> {
        let next = format!(", or set {} to a directory on another file system", Setting::UsageDir);
        disk::check_room(self.dir, size, "a temporary snapshot", &next)
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.file.write_all(bytes).map_err(|error| unwritable(self.dir, &error))
    }
}

fn unwritable(dir: &Path, error: &io::Error) -> Failure {
    Failure::io(
        format_args!("write a temporary snapshot in {}", dir.display()),
        format_args!("{error}; set {} to a directory that exists, and has room for the database", Setting::UsageDir),
    )
}
