//! Observes the host before anything is written on it: the machine, its addresses, running etcd processes, drop-ins of
//! the unit, the configured instance, and the mount points of the data.
//!
//! The facts come from `/proc`, `/etc` and the kernel. What cannot be read is [`Fact::Unknown`], never empty.

/// The addresses of the interfaces.
pub mod addresses;
/// The drop-ins of the unit.
mod drop_ins;
/// The traces of other installers.
pub mod installer;
/// The owners of the member's files.
pub mod owners;
/// Running etcd processes.
mod processes;

pub use processes::{MemberPaths, RunningEtcd, running};

use crate::kubernetes::MemberPod;
use crate::patching::unattended;
use etcd_facts::{Configured, Fact, Host, Installer, Machine, Supervised};
use etcd_local::settings;
use etcd_os::systemd::Unit;
use etcd_os::{files, mounts};
use std::path::Path;

/// Reads a file, and trims it. Errors contain the path.
fn line(path: &str) -> Fact<String> {
    match std::fs::read_to_string(path) {
        Ok(text) if text.trim().is_empty() => Fact::Unknown(format!("{path} is empty")),
        Ok(text) => Fact::Known(text.trim().to_owned()),
        Err(error) => Fact::Unknown(format!("{path}: {error}")),
    }
}

fn machine() -> Machine {
    let network = std::fs::read_link("/proc/self/ns/net").map(|link| link.to_string_lossy().into_owned());
    Machine { id: line("/etc/machine-id"), boot: line("/proc/sys/kernel/random/boot_id"), network: network.into() }
}

/// Observes the host, except for databases, versions, paths, firewall, fapolicyd and automatic reboots. Runs other programs
/// only if it finds an etcd process that does not belong to `unit`.
#[must_use]
pub fn observe(wanted: &MemberPaths<'_>, unit: &Unit, supervised: Option<Supervised>) -> Host {
    let inside = wanted.data_dir.join("member");
    let apart = wanted.wal_dir.filter(|wal| !wal.starts_with(&inside));
    let foreign_unit = supervised.as_ref().and_then(|member| member.unit.as_ref());
    let of_supervisor = foreign_unit.map(|unit| Installer::Unit { name: unit.name.clone() });

    Host {
        large_wal: etcd_local::space::large_wal(wanted.data_dir, wanted.wal_dir),
        uid: nix::unistd::geteuid().as_raw(),
        machine: machine(),
        addresses: addresses::observe().into(),
        processes: processes::observe(wanted, unit).into(),
        installer: of_supervisor.or_else(|| installer::observe(Path::new("/"), wanted.data_dir)),
        supervised,
        pod: MemberPod::find().map(|pod| pod.facts()),
        drop_ins: drop_ins::observe(&unit.name, &unit.drop_in_paths).into(),
        configured: configured(wanted.config_file),
        owners: owners::observe([inside].into_iter().chain(apart.map(Path::to_path_buf))).into(),
        data_mount: mounts::holding(wanted.data_dir).into(),
        wal_mount: apart.map(|wal| mounts::holding(wal).into()),
        taken_over: crate::unit_file::is_taken_over(),
        scheduled_shutdown: unattended::scheduled_shutdown().map(|time| time.to_string()),
        ..Host::default()
    }
}

fn configured(path: &Path) -> Fact<Option<Configured>> {
    if crate::mark::is_packaged_default(path) {
        return Fact::Known(None);
    }
    Fact::from(files::read_parsed(path, settings::of_file).map(|settings| {
        let settings = settings?;
        let holds = processes::holds(&settings.data_dir, settings.wal_dir.as_deref());
        Some(Configured { settings, holds })
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::Holds;

    #[test]
    fn a_configuration_that_cannot_be_read_is_not_none() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("etcd.conf");
        assert_eq!(configured(&file), Fact::Known(None));
        std::fs::write(&file, "name: [\n").unwrap();
        assert!(configured(&file).unknown().is_some());
        std::fs::write(&file, "name: m-1\ndata-dir: /nonexistent/m\n").unwrap();
        let found = configured(&file);
        let found = found.known().and_then(Option::as_ref).unwrap();
        assert_eq!((found.settings.name.as_str(), &found.holds), ("m-1", &Holds::Absent));
    }
}
