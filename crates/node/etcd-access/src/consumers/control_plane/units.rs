//! A control plane of systemd units. While one is stopped, a drop-in keeps it from starting, also at boot.

use etcd_errors::Failure;
use etcd_host::kubernetes::{Component, ServerArguments};
use etcd_host::unit_file::HEADER;
use etcd_os::files::{self, parent};
use etcd_os::systemd::{self, ALONE, UNITS, Unit, systemctl};
use std::path::{Path, PathBuf};

/// The units that are meant to run, in the order in which they stop.
pub(super) struct Units(Vec<(Component, Unit)>);

impl Units {
    pub(super) fn observe(api_server: &str) -> Result<Self, Failure> {
        let mut units = Vec::new();
        for component in Component::CONTROL_PLANE {
            let name = if component == Component::KubeApiserver { api_server.into() } else { component.to_string() };
            let unit = systemd::show(&name)?;
            if unit.load_state == "loaded" && (unit.is_running() || unit.is_enabled() || fence(&unit).exists()) {
                units.push((component, unit));
            }
        }
        Ok(Self(units))
    }

    /// The name of the API server's unit.
    pub(super) fn api_server(&self) -> Option<&str> {
        self.0.iter().find(|(component, _)| *component == Component::KubeApiserver).map(|(_, unit)| unit.name.as_str())
    }

    /// The command line of the API server, if that is the main process of its unit.
    pub(super) fn arguments(&self) -> Result<Option<ServerArguments>, Failure> {
        let unit = self.api_server().map(systemd::show).transpose()?;
        Ok(unit
            .map(|unit| ServerArguments::of_process(unit.main_pid))
            .filter(|found| found.flag("etcd-servers").is_some()))
    }

    pub(super) fn stop(&self, acts: bool) -> Result<Vec<String>, Failure> {
        let mut actions = Vec::new();
        for (_, unit) in self.0.iter().filter(|(_, unit)| unit.is_running() || !fence(unit).exists()) {
            if acts {
                let path = fence(unit);
                let content = format!(
                    "{HEADER}: etcd is being restored.\n[Unit]\nAssertPathExists=!{}\n[Service]\nTimeoutStopSec={}\n",
                    path.display(),
                    etcd_host::kubernetes::kubelet::CONTROL_PLANE_GRACE.as_secs()
                );
                files::create_directories(parent(&path), 0o755).map_err(|error| files::unwritten(&path, error))?;
                files::write_public(&path, content)?;
                systemctl(&["daemon-reload"])?;
                systemctl(&["stop", ALONE, &unit.name])?;
            }
            actions.push(format!("stop {}", unit.name));
        }
        Ok(actions)
    }

    pub(super) fn start(&self, acts: bool) -> Result<Vec<String>, Failure> {
        let mut actions = Vec::new();
        for (_, unit) in self.0.iter().rev().filter(|(_, unit)| !unit.is_running() || fence(unit).exists()) {
            if acts {
                let path = fence(unit);
                files::existing(files::remove(&path)).map_err(|error| files::unwritten(&path, error))?;
                // It stays if it has drop-ins of others.
                let _ = std::fs::remove_dir(parent(&path));
                systemctl(&["daemon-reload"])?;
                systemctl(&["start", "--no-block", &unit.name])?;
            }
            actions.push(format!("start {}", unit.name));
        }
        Ok(actions)
    }
}

fn fence(unit: &Unit) -> PathBuf {
    Path::new(UNITS).join(format!("{}.d/quorum-etcd-restore.conf", unit.name))
}
