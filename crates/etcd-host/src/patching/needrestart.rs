//! Keeps needrestart from restarting the member, or Patroni beside it, at the end of a package upgrade.

use crate::files::{existing, parent, remove, unwritten, write_public};
use crate::mark;
use crate::unit_file::HEADER;
use ansible_protocol::Failure;
use std::path::Path;

/// It is read last.
const SETTINGS: &str = "/etc/needrestart/conf.d/zz-quorum-etcd.conf";

/// Has it restart no service, whatever its mode is.
///
/// # Errors
///
/// If the file cannot be written, or is not ours.
pub fn suspend() -> Result<(), Failure> {
    let path = Path::new(SETTINGS);
    if !parent(path).is_dir() {
        return Ok(());
    } else if mark::foreign(path).is_some() {
        return Err(unwritten(path, "quorum.etcd has not written the file that is there: rename it"));
    }
    write_public(
        path,
        format!("{HEADER} while -t etcd_reboot runs its tasks.\n$nrconf{{override_rc}} = {{qr(.) => 0}};\n"),
    )
}

/// Undoes [`suspend`].
///
/// # Errors
///
/// If the file cannot be deleted.
pub fn resume() -> Result<(), Failure> {
    let path = Path::new(SETTINGS);
    if mark::is_ours(path) {
        existing(remove(path)).map_err(|error| unwritten(path, error))?;
    }
    Ok(())
}
