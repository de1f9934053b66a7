//! Other instances of etcd on a host: another process, or another member configured for the member's unit.

use super::by_hand;
use super::check::{HostCheck, Purpose, UNIT, WITHOUT_TAKEOVER, takeover};
use super::stopped::{retiring, stopped};
use crate::common::observed::Observed;
use etcd_cluster::membership::address;
use etcd_errors::{Command, Force, Manual, Playbook, Refusal, listed, refusal};
use etcd_facts::{Configured, EtcdProcess, Fact, Holds, Installer, Member, ProcessPlace, Settings};
use std::path::Path;

/// The maximum length of a command line in messages.
const MAX_COMMAND_LENGTH: usize = 200;

/// The units of other instances that the run stops and disables.
pub(crate) fn replaced(member: &Member, seen: &Observed) -> Vec<String> {
    if !member.is_forced(Force::Foreign) {
        return Vec::new();
    }
    let check = HostCheck { member, seen };
    let others = check.others().filter(|process| is_without_keys(process) && !check.is_neighbour(process));
    others.filter_map(|process| process.unit.clone()).collect()
}

/// The message about members of another installer that have no process. `None` if there are none.
pub(super) fn dormant(name: &str, checks: &[HostCheck<'_>]) -> Option<Refusal> {
    let installer = checks.iter().find_map(|check| check.seen.host.dormant())?;
    let same = checks.iter().filter(|check| check.seen.host.dormant() == Some(installer));
    let hosts: Vec<&str> = same.map(|check| check.member.host.as_str()).collect();
    let (subject, hosts, start) = (hosts.join(","), listed(&hosts), installer.starting());
    let takeover = takeover(name).after(Manual::RepairHost);
    Some(match installer {
        Installer::K3s { .. } => {
            refusal!(NotTakenOver, subject; "another installer has set up {installer}, on {hosts}, and no run serves that: use k3s etcd-snapshot for its backups, and other hosts for cluster {name}")
        }
        Installer::StaticPod { .. } => {
            refusal!(NotTakenOver, subject; "another installer has set up {installer} on {hosts}, which is down, and no run starts or changes such a member: {start}; if Kubernetes is no longer to run etcd there, move that file out of its directory")
        }
        Installer::Unit { name: unit } if checks.iter().any(|check| check.seen.is_supervised()) => {
            refusal!(NotTakenOver, subject, recover = Playbook::Recover.run().limit(name), takeover = takeover;
                "another installer has set up {installer} on {hosts}, which is down: {recover} starts or repairs it as it is; \
                 changes of its members then need a takeover: {takeover}; if it has no data, and is not needed: systemctl \
                 disable {}", etcd_errors::quoted(unit))
        }
        Installer::Unit { name: unit } => by_hand::or_salvage(refusal!(NotTakenOver, subject, takeover = takeover;
            "another installer has set up {installer} on {hosts}, which is down: {}; all but {WITHOUT_TAKEOVER} \
             then needs a takeover: {takeover}", by_hand::reviving(unit, checks))),
    })
}

/// The message about a running static pod whose manifest is not like kubeadm's. Its takeover would be refused.
pub(super) fn other_pod(name: &str, checks: &[HostCheck<'_>]) -> Option<Refusal> {
    checks.iter().filter(|check| check.is_unmanaged()).find_map(|check| {
        let pod =
            check.seen.host.installer.as_ref().filter(|installer| matches!(installer, Installer::StaticPod { .. }))?;
        check.seen.unmanaged()?.unit.is_none().then(|| {
            refusal!(NotTakenOver, name;
                "another installer has set up the members of cluster {name} as {pod}, which cannot be read as one of \
                 kubeadm: status, backups and defragmentation work; to change the members, use the tool that wrote that file")
        })
    })
}

impl HostCheck<'_> {
    /// Refuses other instances, each with the next step.
    pub(super) fn foreign(&self, purpose: Purpose) -> Vec<Refusal> {
        let host = &self.member.host;
        if let Fact::Unknown(reason) = &self.seen.host.processes {
            return vec![refusal!(ForeignInstance, host; "cannot list the processes of {host}: {reason}")];
        }
        let mut problems = Vec::new();
        let replaced = if purpose == Purpose::Converge { replaced(self.member, self.seen) } else { Vec::new() };
        for process in self.others().filter(|process| !self.is_plain(process) && !self.is_neighbour(process)) {
            let stops = process.unit.as_ref().is_some_and(|unit| replaced.contains(unit));
            // A removal ignores instances that have a unit of their own.
            let concerns = purpose != Purpose::Remove || is_in_unit(process);
            if !stops && concerns {
                problems.push(self.another(process, purpose));
            }
        }
        let beneath =
            self.seen.processes().filter(|process| is_in_unit(process) && process.place == ProcessPlace::Beneath);
        if purpose.writes() {
            problems.extend(beneath.map(|process| self.beneath(process)));
        }
        if problems.is_empty() && replaced.is_empty() && !self.uses_http() {
            problems.extend(self.configured());
        }
        if problems.is_empty() && purpose != Purpose::Remove {
            problems.extend(stopped(self.member, self.seen));
        }
        problems
    }

    /// Processes other than the member's.
    fn others(&self) -> impl Iterator<Item = &EtcdProcess> {
        let own = |process: &EtcdProcess| {
            let same = process.settings.known().is_none_or(|settings| self.is_same(settings));
            is_in_unit(process)
                && (process.place == ProcessPlace::Beneath || process.place == ProcessPlace::Here && same)
        };
        self.seen.processes().filter(move |process| !own(process))
    }

    /// Whether these are settings of the inventory's member. Either its name or its address may have changed.
    fn is_same(&self, settings: &Settings) -> bool {
        let member = self.member;
        settings.name == member.name
            || settings.advertise_peer_urls.iter().any(|url| address::same_url(url, &member.peer_url))
    }

    /// Whether another installer has set up the inventory's member, running or not.
    pub(super) fn is_unmanaged(&self) -> bool {
        let settings = self.seen.unmanaged().and_then(|process| process.settings.known());
        let fixed = self.seen.supervised().map(|own| &own.settings);
        let settings = settings.or(fixed.filter(|settings| settings.data_dir == Path::new(&self.member.data_dir)));
        settings.is_some_and(|settings| self.is_same(settings)) || self.seen.host.dormant().is_some()
    }

    /// Whether a process belongs to a second cluster with its own unit, data and ports, beside one that exists.
    fn is_neighbour(&self, process: &EtcdProcess) -> bool {
        let port = |url: &String| address::parts(url).ok().map(|(_, _, port)| port);
        let ours: Vec<u16> = self.member.listens.iter().filter_map(port).collect();
        let is_apart = process.settings.known().is_some_and(|settings| {
            let urls = settings.listen_client_urls.iter().chain(&settings.listen_peer_urls);
            urls.filter_map(port).all(|port| !ours.contains(&port))
        });
        let has_own_files = process.place == ProcessPlace::Elsewhere
            && process.unit.is_some()
            && !is_in_unit(process)
            && process.config_file.as_deref() != Some(Path::new("/etc/etcd/etcd.conf"));
        is_apart && has_own_files && (self.member.joins || self.seen.has_member_data())
    }

    /// Refuses to replace the executable of such a process.
    pub(super) fn shared_executable(&self) -> Option<Refusal> {
        const LINK: &str = "/usr/local/bin/etcd";
        let shares = |process: &&EtcdProcess| {
            self.is_neighbour(process) && process.command.first().is_some_and(|path| path == LINK)
        };
        let unit =
            self.seen.processes().find(shares).filter(|_| !self.member.is_forced(Force::Release))?.unit.as_ref()?;
        let host = &self.member.host;
        Some(
            refusal!(SharedExecutable, host, force = Force::Release; "{unit} on {host} runs {LINK} too, and would start with the new release: give it a copy (install -D {LINK} /opt/{0}/etcd), name that in its ExecStart, and restart it; to upgrade anyway: {force}", unit.trim_end_matches(".service")),
        )
    }

    /// The message about another running instance.
    fn another(&self, process: &EtcdProcess, purpose: Purpose) -> Refusal {
        let host = &self.member.host;
        let holds = match (&process.holds, &process.keys) {
            (Holds::Absent, _) => "no data".to_owned(),
            (_, Some(Fact::Known(1))) => "a member's data with 1 key".to_owned(),
            (Holds::Member { .. } | Holds::Unreadable { .. }, Some(Fact::Known(keys))) => {
                format!("a member's data with {keys} keys")
            }
            (Holds::Member { member_id, cluster_id }, Some(Fact::Unknown(reason))) => {
                format!("data of member {member_id} of cluster {cluster_id}, whose keys cannot be counted: {reason}")
            }
            (Holds::Member { member_id, cluster_id }, None) => {
                format!("data of member {member_id} of cluster {cluster_id}")
            }
            (Holds::Unreadable { reason }, _) => format!("data that cannot be read: {reason}"),
        };
        let name = process.settings.known().map_or("unknown", |settings| settings.name.as_str());
        let found = format!(
            "{host} runs another etcd instance: {}, name {name}, data directory {} ({holds}), {}",
            process.unit.as_ref().map_or_else(|| "no unit".to_owned(), |unit| format!("unit {unit}")),
            process.data_dir.display(),
            shown(process),
        );
        let keeps = match &process.keys {
            Some(Fact::Known(keys)) if *keys > 0 => {
                let url = process.settings.known().and_then(endpoint);
                format!(
                    "; to keep its keys, save them first: ETCDCTL_API=3 ETCDCTL_ENDPOINTS={} etcdctl snapshot save FILE",
                    url.unwrap_or("URL")
                )
            }
            _ => String::new(),
        };
        let refusal = refusal!(ForeignInstance, host, adopt = Playbook::Adopt; "{found}: if it is the member, correct the inventory, or have one written: {adopt}; otherwise use another host{keeps}; if it is not needed: {}",
            stopping(process));
        if !(purpose.writes() && process.unit.is_some() && is_without_keys(process)) {
            return refusal;
        }
        let run = if purpose == Purpose::Configure { Playbook::Etcd.run() } else { Command::again() };
        refusal.or("to stop and disable it with the next run, and keep its data:", run.force(Force::Foreign))
    }

    /// The message about the member's own process if its files are no longer in its data directory.
    fn beneath(&self, process: &EtcdProcess) -> Refusal {
        let mount = self.seen.host.data_mount.known().map(|mount| mount.display().to_string()).unwrap_or_default();
        refusal!(DiskNotMounted, self.member.host;
            "etcd on {} (process {}) uses files that are no longer in {}, because {mount} was mounted over them, or the directory was moved: its data is lost when the process ends; if you need it, save a snapshot (ETCDCTL_ENDPOINTS={} etcdctl snapshot save FILE); then stop etcd (systemctl stop etcd), and run the same command again",
            self.member.host, process.pid, self.member.data_dir, self.member.client_url)
    }

    /// The message about another configured instance that has data.
    fn configured(&self) -> Option<Refusal> {
        let host = &self.member.host;
        let own = self.seen.data.member_id.as_deref();
        let configured = match &self.seen.host.configured {
            Fact::Known(configured) => configured.as_ref()?,
            Fact::Unknown(reason) if self.seen.has_no_data() => {
                return Some(refusal!(ForeignInstance, host;
                    "cannot read the etcd configuration of {host} ({reason}), so another instance with data may be configured there: correct the file, or rename it"));
            }
            Fact::Unknown(_) => return None,
        };
        let Configured { settings, holds: Holds::Member { member_id, cluster_id } } = configured else { return None };
        // Paths of the same directory may be spelled differently.
        let here = settings.data_dir.components().eq(Path::new(&self.member.data_dir).components());
        let elsewhere = !here && own != Some(member_id.as_str());
        (elsewhere || !self.is_same(settings)).then(|| {
            refusal!(ForeignInstance, host, remove = Playbook::Remove.run().after(Manual::EditInventory);
                "another etcd instance is configured on {host}: name {}, data directory {} (data of member {member_id} of cluster {cluster_id}), while the inventory says {}, {}: if it is the member, correct etcd_name, etcd_cluster, etcd_seq, etcd_data or etcd_address; to move its data, stop etcd and move the directory; if it is not needed, remove it with the inventory that created it: {remove}",
                settings.name, settings.data_dir.display(), self.member.name, self.member.data_dir)
        })
    }
}

/// The URL for `etcdctl snapshot save`, which accepts only one. One with http needs no certificate.
fn endpoint(settings: &Settings) -> Option<&str> {
    let urls = &settings.listen_client_urls;
    urls.iter().find(|url| url.starts_with("http://")).or(urls.first()).map(String::as_str)
}

pub(super) fn is_in_unit(process: &EtcdProcess) -> bool {
    process.unit.as_deref() == Some(UNIT)
}

/// Whether stopping the process loses no keys.
fn is_without_keys(process: &EtcdProcess) -> bool {
    process.holds == Holds::Absent || matches!(process.keys, Some(Fact::Known(0)))
}

fn stopping(process: &EtcdProcess) -> String {
    let stop = match &process.unit {
        Some(unit) => format!("systemctl disable --now {}", unit.trim_end_matches(".service")),
        None => format!("stop it (kill {}), and whatever starts it", process.pid),
    };
    if is_without_keys(process) { stop } else { format!("{stop}; {}", retiring(&process.data_dir)) }
}

pub(super) fn shown(process: &EtcdProcess) -> String {
    let command = process.command.join(" ");
    let cut = command.char_indices().nth(MAX_COMMAND_LENGTH).map_or(command.len(), |(place, _)| place);
    let rest = if cut < command.len() { " ..." } else { "" };
    format!("process {}: {}{rest}", process.pid, command.get(..cut).unwrap_or_default())
}
