//! Why a host needs a reboot. Only some distributions leave a file that says so.

use crate::files;
use crate::process::Process;
use crate::programs::{command, run};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// The files with which Debian and Ubuntu, and SUSE, ask for a reboot.
const FLAGS: [&str; 2] = ["/run/reboot-required", "/run/reboot-needed"];

/// The reasons, with one example of each kind.
#[must_use]
pub fn all() -> Vec<String> {
    let flag = FLAGS.iter().find(|flag| Path::new(flag).exists()).map(|flag| format!("a package wrote {flag}"));
    [flag, new_kernel(), replaced_code().or_else(outdated_service)].into_iter().flatten().collect()
}

/// Microcode comes with a new initrd. A package sets the modification time, but not the change time.
fn new_kernel() -> Option<String> {
    let booted = i64::try_from(crate::systemd::booted_at()? / 1_000_000).ok()?;
    files::entries("/boot").find_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let is_booted =
            ["vmlinu", "Image", "initr"].iter().any(|start| name.starts_with(start)) && !name.contains("kdump");
        (is_booted && entry.metadata().ok()?.ctime() > booted).then(|| format!("/boot/{name} was installed"))
    })
}

fn replaced_code() -> Option<String> {
    Process::all().ok()?.find_map(|process| {
        let maps = process.text("maps")?;
        let path = maps.lines().find_map(deleted_code)?;
        Some(format!("{path} was replaced under {}", process.text("comm")?.trim()))
    })
}

/// needrestart also knows scripts and their modules, such as those of Patroni. It would restart the service after the next
/// installation, outside of any turn.
fn outdated_service() -> Option<String> {
    let listing = run(command("needrestart").args(["-b", "-l", "-r", "l"])).ok()?.ok()?;
    listing.lines().find_map(|line| Some(format!("needrestart lists {}", line.strip_prefix("NEEDRESTART-SVC: ")?)))
}

/// The program or library of the system in a line of `/proc/PID/maps`, if it was deleted.
fn deleted_code(line: &str) -> Option<&str> {
    let path = line[line.find('/')?..].strip_suffix(" (deleted)")?;
    let is_of_system = ["/usr/", "/lib", "/bin/", "/sbin/"].iter().any(|start| path.starts_with(start));
    (is_of_system && line.split(' ').nth(1)?.contains('x')).then_some(path)
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("r-xp", "/usr/lib/libc.so.6 (deleted)", Some("/usr/lib/libc.so.6"); "an upgraded library")]
    #[test_case("r-xp", "/usr/lib/libc.so.6", None; "the present one")]
    #[test_case("r--p", "/usr/lib/locale/locale-archive (deleted)", None; "data")]
    #[test_case("rwxs", "/memfd:jit (deleted)", None; "generated code")]
    fn only_replaced_code_needs_a_reboot(permissions: &str, file: &str, found: Option<&str>) {
        assert_eq!(super::deleted_code(&format!("7f00-7f10 {permissions} 00026000 fe:00 4711   {file}")), found);
    }
}
