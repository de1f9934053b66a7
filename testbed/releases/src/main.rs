//! Prints the public interface of an assembled collection: `etcd-releases COLLECTION EXECUTABLE`.

use anyhow::{Result, bail};
use etcd_releases::Sources;
use std::io::Write;
use std::path::PathBuf;

fn main() -> Result<()> {
    let words: Vec<PathBuf> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    let [collection, executable] = words.as_slice() else { bail!("usage: etcd-releases COLLECTION EXECUTABLE") };
    let interface = Sources { collection, roles: &collection.join("roles"), executable }.interface()?;
    Ok(write!(std::io::stdout(), "{interface}")?)
}
