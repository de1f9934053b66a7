//! Members that a container or a script runs, and that are all down. No run knows their settings, or can keep them stopped.
//! So it makes new data beside the old one, and a person exchanges the two.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains};
use super::salvage::Accepted;
use super::tasks::{Recovery, Repaired};
use crate::common::cluster::non_empty;
use crate::common::hosts::{JOIN, RESTORE};
use crate::common::refused::{Refused, refuse};
use etcd_cluster::guard::quorum;
use etcd_errors::{Command, Force, Manual, Refusal, grouped, listed, quoted, refusal};
use etcd_facts::{Listed, Member};
use itertools::Itertools;

/// Where the advice puts the programs of an image.
const PROGRAMS: &str = "/root/etcd-programs";

impl ClusterRecovery<'_> {
    /// Fails with the problems that prevent any action, or with the steps that are left to a person.
    pub(super) fn unsupervised(&self, recovery: &mut Recovery) -> Result<(), Refused> {
        if let Some(accepted) = self.salvaged()? {
            return Err(self.hand_over(accepted, recovery).into());
        }

        let remains = self.remains()?;
        if !self.cluster.is_forced(Force::Salvage) {
            refuse(self.named_source().or_else(|| self.only_start(&remains)))?;
        }
        refuse(without_programs(&remains))?;
        self.salvage(&remains, recovery)
    }

    fn named_source(&self) -> Option<Refusal> {
        self.request.names_data().then(|| {
            refusal!(NotTakenOver, self.cluster.name, salvage = Command::again().force(Force::Salvage);
                "no run can start the members of cluster {}; to get new data directories with all that their logs and any \
                 named snapshot have: {salvage}; to go back to a snapshot, {RESTORE}", self.cluster.name)
        })
    }

    /// A sound majority is the source for the others.
    fn only_start(&self, remains: &Remains<'_>) -> Option<Refusal> {
        if remains.whole.len() < quorum(self.voters(remains)) {
            return None;
        }
        let sound = listed(&remains.whole.iter().map(|(member, _)| member.host.as_str()).collect_vec());
        let damaged = remains.damaged.iter().map(|found| format!("; {}", self.damage_of(*found))).join("");
        let others = if remains.whole.len() < self.voters(remains) {
            format!("{damaged}; once they serve, for each other host: run etcdctl member remove ID, {JOIN}")
        } else {
            damaged
        };
        Some(refusal!(NotTakenOver, self.cluster.name, salvage = self.salvaging();
            "the data on {sound} shows no damage, and no unit starts etcd with it: start the containers, or whatever runs it, \
             at once{others}; if their logs report damage, stop them, and get new data directories: {salvage}"))
    }

    /// Plans the new data directories, and returns the steps that put them into use.
    fn hand_over(&self, Accepted { file, lines, members }: Accepted<'_>, recovery: &mut Recovery) -> Refusal {
        let name = &self.cluster.name;
        let verdict = format!("the salvage of cluster {name}, {file}, is {}", lines.join("; "));
        let known =
            self.members_seen().filter_map(|found| Some((found.0, self.saved_as(found, members)?))).collect_vec();
        if known.is_empty() {
            return refusal!(NotTakenOver, name; "{verdict}; no host shows which member it had, so {RESTORE}");
        }

        let entries =
            known.iter().flat_map(|(_, saved)| saved.peer_urls.iter().map(|url| format!("{}={url}", name_of(saved))));
        let initial_cluster = entries.collect_vec().join(",");
        for (member, saved) in &known {
            let (data_dir, name, initial_cluster) = (beside(member), name_of(saved), initial_cluster.clone());
            let repaired = Repaired { data_dir, name, initial_cluster, initial_cluster_token: file.clone() };
            recovery.repaired.insert(member.host.clone(), repaired);
        }
        recovery.salvaged = file;

        let steps = grouped(known.iter().map(|(member, _)| (exchange(member), member.host.as_str())));
        let steps = steps.into_iter().map(|(commands, hosts)| format!("on {}: {commands}", listed(&hosts))).join("; ");
        let others = if known.len() < members.len().max(self.cluster.members.len()) {
            format!("; each other member has to join again: {JOIN}")
        } else {
            String::new()
        };
        refusal!(NotTakenOver, name;
            "{verdict}; no run can start the members, so their repaired data is beside the old one: while all are stopped, \
             run {steps}; then start these members at once{others}")
    }

    /// The host's member in the snapshot. Only its log has the ID.
    fn saved_as<'b>(&self, (_, seen): Found<'_>, members: &'b [Listed]) -> Option<&'b Listed> {
        let is_only_one = members.len() == 1 && self.cluster.members.len() == 1;
        members.iter().find(|saved| is_only_one || seen.has_data_of(&saved.id))
    }
}

/// etcd applies the log, and etcdutl makes the directories. An executable from an image is run only if the user names it.
fn without_programs(remains: &Remains<'_>) -> Option<Refusal> {
    let lacking = remains.whole.iter().chain(&remains.damaged).filter(|(_, seen)| seen.version.is_none());
    let hosts = non_empty(lacking.map(|(member, _)| member.host.as_str()))?;
    Some(refusal!(NotTakenOver, hosts.join(","),
        again = Command::again().set("etcd_binary", format!("{PROGRAMS}/etcd")).after(Manual::RepairHost);
        "a salvage needs etcd and etcdutl of the members' release on {}: copy them from the image there, as with docker cp \
         CONTAINER:/usr/local/bin {PROGRAMS}, and then: {again}", listed(&hosts)))
}

/// A member publishes its own name at each start, so this one only has to be unique.
fn name_of(saved: &Listed) -> String {
    format!("member-{}", saved.id)
}

fn beside(member: &Member) -> String {
    format!("{}.repaired", member.data_dir)
}

/// It leaves the directory itself in place, which may be a volume or a mount point.
fn exchange(member: &Member) -> String {
    let (old, new) = (&member.data_dir, beside(member));
    let [used, kept, repaired] =
        [format!("{old}/member"), format!("{old}/member.old"), format!("{new}/member")].map(|path| quoted(&path));
    format!("chown -R --reference={used} {repaired} && mv -T --backup=numbered {used} {kept} && mv {repaired} {used}")
}
