//! Checks whether the hosts, the cluster and the snapshot are ready for a restore. There is one function for each kind of risk.

use super::cluster::{ClusterRestore, saved_members};
use crate::common::cluster::{in_use, non_empty};
use crate::common::{hosts, kubernetes, live};
use etcd_catalog::Lineage;
use etcd_cluster::membership::address;
use etcd_config::version::Version;
use etcd_errors::{Code, Command, Force, Playbook, Refusal, refusal};
use etcd_facts::{DataState, Listed, Snapshot};

/// Refuses a restore without hosts that have no facts.
pub(crate) fn without(hosts: &[&str]) -> Option<Refusal> {
    (!hosts.is_empty()).then(|| {
        refusal!(RestoreHostNotReady, hosts.join(",");
            "{} cannot be reached or inspected, and would come back with the old data: bring it back; if it is gone for good, remove it from the inventory first",
            hosts.join(", "))
    })
}

/// Refuses a node of kubeadm that was reinstalled.
fn without_pod(host: &str) -> Refusal {
    refusal!(RestoreHostNotReady, host;
        "{host} has no manifest of etcd: remove it from the inventory, restore the others, and then run {} there; if no \
         node is left, first put /etc/kubernetes/pki back on one, and run kubeadm init", kubernetes::JOIN)
}

/// Refuses a host that lacks the unit which another installer has given the others.
fn without_unit(host: &str) -> Refusal {
    refusal!(RestoreHostNotReady, host;
        "{host} has no enabled unit that starts etcd with the data directory of the inventory: set that up with the installer \
         of the other members; it need not start; or remove the host from the inventory")
}

impl ClusterRestore<'_> {
    pub(super) fn verb(&self) -> &'static str {
        if self.request.rollback { "roll it back" } else { "restore it" }
    }

    pub(super) fn guarded(&self) -> Option<Refusal> {
        let guarded = self.cluster.members.iter().filter(|member| member.safeguard);
        let hosts = non_empty(guarded.map(|member| member.host.as_str()))?;
        Some(refusal!(RestoreSafeguard, hosts.join(","), option = Command::again().set("etcd_safeguard", false);
            "etcd_safeguard is true on {}, which protects its data: to {} anyway: {option}", hosts.join(", "), self.verb()))
    }

    /// All members are restored together, because a member that is left out would come back with the old data.
    pub(super) fn incomplete(&self) -> Vec<Refusal> {
        let (silent, outside): (Vec<_>, Vec<_>) =
            self.unseen().partition(|host| self.request.hosts.iter().any(|other| other == host));
        let mut problems = Vec::new();
        if !outside.is_empty() {
            problems.push(refusal!(RestoreHostNotReady, outside.join(","), option = Command::again().limit(self.name());
                "{} of cluster {} is left out of the run, and a restore needs all hosts of a cluster: run it without -l, or with {option}",
                outside.join(", "), self.name()));
        }
        problems.extend(without(&silent));
        problems
    }

    /// Reports hosts on which no member can run.
    pub(super) fn unfit(&self) -> Vec<Refusal> {
        let mut problems = Vec::new();
        let [mut bare, mut without, mut masked, mut unconfigured] = [const { Vec::new() }; 4];
        let is_kubeadm = self.is_kubeadm();
        for (host, seen) in &self.seen {
            problems.extend(seen.unmounted(host));
            if is_kubeadm && seen.configured.is_none() || seen.is_supervised() {
                problems.extend((seen.is_bare() && seen.has_no_data()).then(|| without_pod(host)));
                continue;
            }
            if seen.is_bare() && self.seen.values().any(|other| other.foreign_unit().is_some()) {
                problems.push(without_unit(host));
                continue;
            }
            let unit = &seen.unit;
            if let Some(reason) = &unit.error {
                problems.push(refusal!(NoSystemd, host;
                    "{host} cannot run a member, because that needs systemd: {reason}"));
            } else if unit.unit_file_state.starts_with("masked") {
                masked.push(*host);
            } else if unit.unit_file_state.is_empty() {
                bare.push(*host);
            } else if seen.version.is_none() {
                without.push(*host);
            } else if seen.configured.is_none() && seen.unmanaged().is_none() {
                unconfigured.push(*host);
            }
        }
        let unprepared = [
            (bare, "no unit etcd: install and configure etcd"),
            (without, "no working etcd (etcd_binary): install and configure it"),
            (unconfigured, "no configuration of etcd: write it and the certificates"),
        ];
        for (hosts, lack) in unprepared.into_iter().filter(|(hosts, _)| !hosts.is_empty() && !self.is_theirs()) {
            problems.push(refusal!(RestoreHostNotReady, hosts.join(","),
                converge = Playbook::Etcd.run().tag("etcd_install").tag("etcd_config");
                "{} has {lack} first, without starting it: {converge}", hosts.join(", ")));
        }
        if !masked.is_empty() {
            problems.push(refusal!(RestoreHostNotReady, masked.join(",");
                "etcd is masked on {}, and cannot start: systemctl unmask etcd", masked.join(", ")));
        }
        problems
    }

    /// Whether the restore is refused for another installer's unit. So would be a run that prepares the hosts.
    fn is_theirs(&self) -> bool {
        self.members_seen().any(|(member, seen)| {
            !seen.is_supervised() && (seen.host.has_other_installer() || !hosts::stopped(member, seen).is_empty())
        })
    }

    /// Refuses while the cluster has members that are not in the inventory, because they would continue with the old data.
    pub(super) fn unknown_members(&self) -> Option<Refusal> {
        let view = self.live()?;
        let known = |url: &String| self.cluster.members.iter().any(|member| address::same_url(&member.peer_url, url));
        let strange = view.members.iter().filter(|member| !member.peer_urls.iter().any(known));
        // A restore by hand leaves a pod with the peer URL localhost.
        let is_pod = |id: &str| self.seen.values().any(|seen| seen.is_supervised() && seen.has_data_of(id));
        let labels = non_empty(strange.filter(|member| !is_pod(&member.id)).map(live::located))?;
        Some(refusal!(UnknownMembers, self.name(), remove = Playbook::Remove.run().set("etcd_rm_members", "ID");
            "cluster {} has members that are not in the inventory, {}, and they would continue with the old data: add them to the inventory, or remove them first: {remove}",
            self.name(), labels.join(", ")))
    }

    /// Refuses while clients use the cluster. A `leaderless` cluster, for example after an interrupted run, has no clients.
    pub(super) fn used(&self, leaderless: bool) -> Option<Refusal> {
        let known = self.clients().is_some();
        let used = in_use(Code::RestoreInUse, self, self.verb()).filter(|_| known || !leaderless)?;
        Some(self.used_by_kubernetes().unwrap_or(used))
    }

    /// Refuses a snapshot with which the first write would raise `NOSPACE`. One that has the alarm already causes only a warning, because
    /// a recovery ends it.
    pub(super) fn too_large(&self, snapshot: &Snapshot) -> Option<Refusal> {
        let quota = self.smallest_quota()?;
        (snapshot.size >= quota && snapshot.alarms.is_empty()).then(|| {
            let raise = format!(
                "snapshot {} has {} bytes, and the quota of cluster {} is {quota}, so that it would reject all writes: raise etcd_quota_backend_bytes",
                snapshot.path, snapshot.size, self.name());
            match self.seen.values().find_map(|seen| seen.supervised()) {
                Some(own) => refusal!(SnapshotExceedsQuota, self.name(); "{raise}, and {}", own.applying_quota()),
                None => refusal!(SnapshotExceedsQuota, self.name(), configure = Playbook::Etcd.run().tag("etcd_config");
                    "{raise}, and write it with {configure}"),
            }
        })
    }

    /// Refuses a snapshot of a newer release series, because etcd does not start with its data.
    pub(super) fn too_old(&self, snapshot: &Snapshot) -> Option<Refusal> {
        let saved: Version = snapshot.cluster_version.as_deref()?.parse().ok()?;
        let older = self.seen.iter().filter_map(|(host, seen)| {
            let version = seen.release()?;
            (version.series() < saved.series()).then(|| format!("{host} ({version})"))
        });
        let older = non_empty(older)?;
        let (major, minor) = saved.series();
        Some(refusal!(SnapshotTooNew, self.name();
            "snapshot {} was taken with etcd {major}.{minor}, and older versions cannot read it, such as those on {}: install {major}.{minor} there first, or use an older snapshot",
            snapshot.path, older.join(", ")))
    }

    /// What is known of the cluster that the snapshot was taken from.
    pub(super) fn lineage(&self, snapshot: &Snapshot) -> Lineage {
        Lineage::of(&self.request.history).then(&Lineage::of_path(&snapshot.path)).then(&Lineage::of(&snapshot.history))
    }

    /// The cluster IDs that the hosts have, and those that they were restored from.
    fn own_history(&self) -> Lineage {
        let held = Lineage::of(self.seen.values().filter_map(|observed| observed.data.cluster_id.as_ref()));
        let restored = self.notes.values().map(Lineage::of_restore);
        let restored = restored.filter(|lineage| lineage.id().is_some_and(|id| held.has(id)));
        restored.fold(held.clone(), |all, lineage| all.then(&lineage))
    }

    /// Warns of a snapshot of another history that is not refused, such as that of a lost cluster at the same addresses.
    pub(super) fn unrelated(&self, snapshot: &Snapshot) -> Option<String> {
        let (saved, own) = (self.lineage(snapshot), self.own_history());
        let (id, own_id) = (saved.id()?, own.id()?);
        (!saved.meets(&own)).then(|| {
            format!(
                "snapshot {} has the cluster ID {id}, and no restore that the hosts have recorded leads from it to their ID {own_id}",
                snapshot.path
            )
        })
    }

    /// Refuses a snapshot of another cluster, because it would replace data, users and passwords.
    pub(super) fn foreign(&self, snapshot: &Snapshot) -> Option<Refusal> {
        let live = self.live();
        let has_data = live.is_some() || self.seen.values().any(|seen| seen.data.state != DataState::Absent);
        if snapshot.members.is_empty() || !has_data || self.cluster.is_forced(Force::OtherCluster) {
            return None;
        }
        let saved = self.lineage(snapshot);
        if Lineage::of(&self.request.history).id().is_some() || saved.meets(&self.own_history()) {
            return None;
        }
        let listed = || live.into_iter().flat_map(|live| &live.members);
        let noted = self.notes.values().filter_map(|note| note.former_member_id.as_ref());
        let held = self.seen.values().filter_map(|seen| seen.data.member_id.as_ref());
        let ids: Vec<&String> = listed().map(|member| &member.id).chain(noted).chain(held).collect();
        let own = self.cluster.members.iter().map(|member| &member.peer_url);
        let urls: Vec<&String> = listed().flat_map(|member| &member.peer_urls).chain(own).collect();
        let known = |saved: &Listed| ids.contains(&&saved.id) || saved.peer_urls.iter().any(|url| urls.contains(&url));
        (!snapshot.members.iter().any(known)).then(|| {
            refusal!(ForeignSnapshot, self.name(), force = Force::OtherCluster;
                "snapshot {} belongs to another cluster than {}: its members were {}; use a snapshot of the right cluster; to replace the data, users and passwords of {} with it anyway: {force}",
                snapshot.path, self.name(), saved_members(snapshot), self.name())
        })
    }
}
