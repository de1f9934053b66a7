//! The mask that keeps a package from starting its own server, until the member's unit replaces that of the package.
//!
//! A mask is a link to `/dev/null`, and cannot carry the collection's mark. So a file beside it shows that a run has made it. Both are in
//! `/run`, and end with the next boot.

use crate::unit_file::{HEADER, NAME};
use etcd_errors::Failure;
use etcd_os::files;
use etcd_os::systemd::{self, systemctl};
use std::path::Path;

const MASK: &str = "/run/systemd/system/etcd.service";
const MARK: &str = "/run/systemd/system/.etcd.service.masked-by-quorum-etcd";

/// Masks the unit, unless the host has one already, or a mask. Without systemd, a package starts nothing either.
pub fn add() -> Result<(), Failure> {
    let Ok(unit) = systemd::show(NAME) else { return Ok(()) };
    if matches!(unit.load_state.as_str(), "loaded" | "masked") {
        return Ok(());
    }

    // First, so that no interruption leaves a mask without it.
    files::write_public(Path::new(MARK), format!("{HEADER}: a run has masked {NAME}, and the next one unmasks it.\n"))?;
    systemctl(&["mask", "--runtime", NAME]).map(drop)
}

/// Removes the mask if this run or an earlier one has made it.
pub fn remove() -> Result<(), Failure> {
    let mark = Path::new(MARK);
    if !mark.exists() {
        return Ok(());
    }

    if Path::new(MASK).read_link().is_ok_and(|target| target == Path::new("/dev/null")) {
        systemctl(&["unmask", "--runtime", NAME])?;
    }
    files::remove(mark).map_err(|error| files::unwritten(mark, error))
}
