//! The files that keep apt from upgrading etcd, and needrestart from restarting services.
//!
//! Debian's package of etcd restarts `etcd.service`, whoever has written that unit. A pin stops that as `apt-mark hold` would. But a
//! file has our mark, needs no lock of dpkg, and lets a task install a version that it names.

use crate::mark::{self, PACKAGE_HOLDS};
use crate::unit_file::HEADER;
use etcd_errors::Failure;
use etcd_facts::File;
use etcd_os::files::{entries, existing, parent, remove, unwritten, write_public};
use etcd_os::programs::{command, run};
use std::path::Path;
use tempfile::TempDir;

/// The files for the user's tasks before a reboot. Of several settings, needrestart takes the last.
const OF_TASKS: [&str; 2] =
    ["/etc/apt/preferences.d/00-quorum-etcd-reboot", "/etc/needrestart/conf.d/zz-quorum-etcd.conf"];
const PACKAGES: &str = "etcd*";

/// It selects the installed version, so a package that is missing can still be installed. Users pin with 1001, and apt gives a tie
/// to the newer version.
fn pin(packages: &str) -> String {
    format!("Package: {packages}\nPin: release a=now\nPin-Priority: 30000\n")
}

/// What a member has between runs, on a host with these programs.
#[must_use]
pub fn of_member(holds: bool) -> [File; 2] {
    if !holds {
        return PACKAGE_HOLDS.map(File::absent);
    }
    let file = |path, settings: &str| File {
        needs_directory: true,
        ..File::text(path, format!("{HEADER}: etcd_hold_packages: false removes this file.\n{settings}"))
    };
    let [apt, needrestart] = PACKAGE_HOLDS;
    [file(apt, &pin(PACKAGES)), file(needrestart, "$nrconf{override_rc}{qr(^etcd\\.service$)} = 0;\n")]
}

/// Also pins the package with this executable, and has needrestart restart no service, such as Patroni, whatever its mode is. That ends
/// by itself at `until`, in seconds since the Unix epoch, because a run that is killed leaves these files.
///
/// # Errors
///
/// If a file cannot be written, or is not ours.
pub fn write_for_tasks(executable: &Path, until: i64) -> Result<(), Failure> {
    let packages = Vec::from_iter([PACKAGES.to_owned()].into_iter().chain(package_of(executable)));
    let settings = [pin(&packages.join(" ")), format!("$nrconf{{override_rc}} = {{qr(.) => 0}} if time < {until};\n")];
    for (path, settings) in OF_TASKS.map(Path::new).into_iter().zip(settings).filter(|(path, _)| parent(path).is_dir())
    {
        if mark::foreign(path).is_some() {
            return Err(unwritten(path, "quorum.etcd has not written the file that is there: rename it"));
        }
        write_public(path, format!("{HEADER} while -t etcd_reboot runs its tasks.\n{settings}"))?;
    }
    Ok(())
}

/// A directory that stands in for apt's `preferences.d`, with links to all files there but the member's pin. That one also selects the
/// version of a package that was removed but not purged, which the repository may no longer have. `None` if there is no such pin.
///
/// # Errors
///
/// If the directory cannot be made.
pub fn preferences_without_pin() -> Result<Option<TempDir>, Failure> {
    let pin = Path::new(PACKAGE_HOLDS[0]);
    let others = mark::is_ours(pin).then(|| links_to_others(pin)).transpose();
    others.map_err(|error| Failure::io("make a temporary directory with the preferences of apt", error))
}

fn links_to_others(file: &Path) -> std::io::Result<TempDir> {
    let links = tempfile::tempdir()?;
    for other in entries(parent(file)).filter(|entry| entry.path() != file) {
        std::os::unix::fs::symlink(other.path(), links.path().join(other.file_name()))?;
    }
    Ok(links)
}

fn package_of(executable: &Path) -> Option<String> {
    let said = run(command("dpkg-query").arg("--search").arg(executable.canonicalize().ok()?)).ok()?.ok()?;
    // Diversions come first.
    Some(said.lines().last()?.split([':', ',']).next()?.to_owned()).filter(|name| !name.contains(' '))
}

/// Undoes [`write_for_tasks`].
///
/// # Errors
///
/// If a file cannot be deleted.
pub fn remove_for_tasks() -> Result<(), Failure> {
    for path in OF_TASKS.map(Path::new).into_iter().filter(|path| mark::is_ours(path)) {
        existing(remove(path)).map_err(|error| unwritten(path, error))?;
    }
    Ok(())
}
