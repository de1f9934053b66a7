//! Members that are down, and that the inventory does not describe. An empty cluster must not take their place.

use super::by_hand::RESTORE;
use crate::common::observed::Observed;
use etcd_errors::{Force, Playbook, Refusal, quoted, refusal};
use etcd_facts::{DEFAULT_PEER_URL, Fact, Member, StoppedMember};
use std::path::Path;

/// Refuses those on a host that have been in use.
pub(crate) fn stopped(member: &Member, seen: &Observed) -> Vec<Refusal> {
    let found = seen.host.stopped.iter().filter(|stopped| matters(member, stopped));
    found.map(|stopped| describe(member, stopped, seen.host.describable.contains(&stopped.data_dir))).collect()
}

fn matters(member: &Member, stopped: &StoppedMember) -> bool {
    // A cluster that somebody has configured may have its keys in the v2 store.
    let is_default = stopped.peer_urls.iter().all(|url| url == DEFAULT_PEER_URL);
    let is_unused = stopped.keys == Fact::Known(0) && (is_default || member.is_forced(Force::Foreign));
    !is_unused && (stopped.unit.is_some() || !member.joins)
}

fn describe(member: &Member, stopped: &StoppedMember, is_described: bool) -> Refusal {
    let (host, data_dir) = (&member.host, stopped.data_dir.display());
    let keys = match &stopped.keys {
        Fact::Known(1) => "1 key".to_owned(),
        Fact::Known(count) => format!("{count} keys"),
        Fact::Unknown(reason) => format!("its keys cannot be counted: {reason}"),
    };
    let (unit, start, disable) = match stopped.unit.as_deref().map(quoted) {
        Some(unit) => (
            format!("unit {unit}"),
            format!(" (systemctl start {unit}; if it fails, journalctl -u {unit} says why)"),
            format!("systemctl disable --now {unit}; "),
        ),
        None => ("no unit".to_owned(), String::new(), String::new()),
    };
    let damaged = stopped.keys.unknown().map(|_| format!("; if the data of all members is damaged, first {RESTORE}"));

    // A description needs no process if the unit starts etcd itself.
    let keep = if is_described {
        "have its inventory written, with which it can be started, repaired and restored".to_owned()
    } else {
        format!("start it{start}, and have its inventory written")
    };
    let damaged = damaged.filter(|_| !is_described);

    refusal!(ForeignInstance, host, adopt = Playbook::Adopt;
        "{host} has an etcd member that is down: {unit}, data directory {data_dir} ({keys}), while the inventory says {}: to \
         keep it, {keep}: {adopt}{}; if it is not needed, run there: {disable}{}",
        member.data_dir, damaged.unwrap_or_default(), retiring(&stopped.data_dir))
}

/// The command after which the data is kept, and no longer counts as a member. It also works on a mount point.
pub(super) fn retiring(data_dir: &Path) -> String {
    let [from, to] = ["member", "member.old"].map(|name| quoted(&data_dir.join(name).to_string_lossy()));
    format!("mv {from} {to}")
}
