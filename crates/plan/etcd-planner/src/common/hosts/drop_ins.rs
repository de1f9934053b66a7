//! Checks drop-ins of the unit. Those that change the command, the user or the environment are refused. Others are kept and reported.

use super::check::{HostCheck, UNIT};
use etcd_errors::{Refusal, refusal};
use etcd_facts::{DropIn, Fact};
use std::path::Path;

impl HostCheck<'_> {
    pub(super) fn changed_by_drop_ins(&self) -> Vec<Refusal> {
        let host = &self.member.host;
        let drop_ins = match &self.seen.host.drop_ins {
            Fact::Known(drop_ins) => drop_ins,
            Fact::Unknown(reason) => {
                return vec![refusal!(DropIn, host; "the drop-ins of {UNIT} on {host} cannot be read: {reason}")];
            }
        };

        drop_ins.iter().filter_map(|drop_in| refusal_of(drop_in, host)).collect()
    }

    pub(super) fn drop_ins(&self) -> Option<String> {
        let paths = self.own_drop_ins()?;
        Some(format!("{UNIT} on {} has drop-ins, which stay in effect: {paths}", self.member.host))
    }

    /// Drop-ins of this unit, without those for all services.
    pub(super) fn own_drop_ins(&self) -> Option<String> {
        let drop_ins = self.seen.host.drop_ins.known()?.iter().filter(|drop_in| is_own(&drop_in.path));
        let paths: Vec<String> = drop_ins.map(|drop_in| drop_in.path.display().to_string()).collect();
        (!paths.is_empty()).then(|| paths.join(", "))
    }
}

/// Whether the drop-in applies only to this unit.
fn is_own(path: &Path) -> bool {
    path.parent().is_some_and(|parent| parent.ends_with(format!("{UNIT}.d")))
}

/// Refuses a drop-in that changes how etcd runs, or may do so.
fn refusal_of(drop_in: &DropIn, host: &str) -> Option<Refusal> {
    let path = drop_in.path.display();
    let cause = match &drop_in.changes {
        Fact::Known(changes) if changes.is_empty() => return None,
        Fact::Known(changes) => {
            format!("changes how etcd runs ({})", changes.join(", "))
        }
        Fact::Unknown(reason) => format!("cannot be read ({reason}), and may change how etcd runs"),
    };
    // Other services may need a drop-in that applies to all.
    let next = if is_own(&drop_in.path) {
        format!("remove it (rm {path}")
    } else {
        let (directory, name) = (format!("/etc/systemd/system/{UNIT}.d"), drop_in.path.file_name()?.display());
        format!("mask it for etcd only (mkdir -p {directory} && ln -s /dev/null {directory}/{name}")
    };
    Some(refusal!(DropIn, host;
                "{path} on {host} {cause}: {next} && systemctl daemon-reload), and set options of etcd in etcd_config_extra instead"))
}
