//! Reboots that others have arranged, and that take no turn.

use etcd_os::programs::{command, find, run};
use jiff::Timestamp;

/// Where systemd-logind notes `shutdown TIME`.
const SCHEDULED: &str = "/run/systemd/shutdown/scheduled";

/// When the host is going to shut down.
#[must_use]
pub fn scheduled_shutdown() -> Option<Timestamp> {
    shutdown_time(&std::fs::read_to_string(SCHEDULED).ok()?)
}

/// `shutdown -k` only warns the users.
fn shutdown_time(note: &str) -> Option<Timestamp> {
    let microseconds: i64 = value(note, "USEC")?.parse().ok()?;
    let is_real = !value(note, "MODE")?.starts_with("dry-");
    Timestamp::from_second(microseconds / 1_000_000).ok().filter(|_| is_real)
}

/// The `Automatic-Reboot-Time` of unattended-upgrades, if that is set to reboot the host.
#[must_use]
pub fn automatic_reboot() -> Option<String> {
    find("unattended-upgrade")?;
    let names = ["ON", "Unattended-Upgrade::Automatic-Reboot/b", "AT", "Unattended-Upgrade::Automatic-Reboot-Time"];
    let settings = run(command("apt-config").arg("shell").args(names)).ok()?.ok()?;
    (value(&settings, "ON")? == "true").then(|| value(&settings, "AT").unwrap_or("now").to_owned())
}

fn value<'a>(assignments: &'a str, name: &str) -> Option<&'a str> {
    assignments.lines().find_map(|line| Some(line.strip_prefix(name)?.strip_prefix('=')?.trim_matches('\'')))
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("reboot", Some("2027-01-15T08:00:00Z"))]
    #[test_case("dry-reboot", None)]
    fn only_a_real_shutdown_has_a_time(mode: &str, time: Option<&str>) {
        let found = super::shutdown_time(&format!("USEC=1800000000250000\nWARN_WALL=1\nMODE={mode}\n"));
        assert_eq!(found.map(|time| time.to_string()).as_deref(), time);
    }
}
