//! Checks certificates. No new CA is created while members have certificates, and members do not change to another CA
//! one by one, because members with certificates of different CAs reject each other.

use super::cluster::ClusterStart;
use crate::common::authorities::{ForeignCertificates, issuers, or_new_authority, unissuable, waiting};
use crate::common::observed::Observed;
use etcd_errors::{Command, Force, Playbook, Refusal, listed, refusal};
use etcd_facts::Member;

impl ClusterStart<'_> {
    /// Problems with issuing certificates.
    pub(super) fn certificates(&self) -> Vec<Refusal> {
        let missing: Vec<_> =
            self.members_seen().filter(|(member, _)| member.security.issues() && member.authority.is_none()).collect();
        let problems: Vec<Refusal> = self.lost(&missing).into_iter().chain(self.foreign()).collect();
        let impossible = self.members_seen().filter_map(|(member, seen)| unissuable(member, seen));
        if problems.is_empty() { impossible.collect() } else { problems }
    }

    /// Refuses to create a CA while members have certificates, or belong to a cluster whose members do.
    fn lost(&self, missing: &[(&Member, &Observed)]) -> Option<Refusal> {
        let (first, _) = missing.first()?;
        let certified = || self.members_seen().filter(|(_, seen)| seen.certificate.is_some());
        let belongs = |(member, seen): &(&Member, &Observed)| member.joins || seen.has_member_data();
        if certified().next().is_none() && (self.migrates() || self.live.is_none() && !missing.iter().any(belongs)) {
            return None;
        }
        let waiting = self.live.as_ref().map(|live| waiting(self, live)).unwrap_or_default();
        let all_forced = waiting.is_empty() && missing.iter().all(|(member, _)| member.is_forced(Force::NewCa));
        let absent: Vec<&str> = self.unseen().collect();
        let dir = &first.ca_dir;
        if all_forced && absent.is_empty() {
            return None;
        }
        if all_forced {
            return Some(refusal!(CaMissing, self.cluster.name;
                "etcd_force=new_ca changes what every member of cluster {} trusts, and {} are unreachable or left out by -l: run it for all hosts",
                self.cluster.name, listed(&absent)));
        }
        let issued = certified().filter_map(|(member, seen)| Some((member, seen.installed()?.issued_by.as_ref()?)));
        let issuers = issuers(issued.map(|(member, issuer)| (member.host.as_str(), issuer.description.as_str())));
        let owner = if issuers.is_empty() { "that its members trust".to_owned() } else { issuers };
        let refusal = refusal!(CaMissing, self.cluster.name;
            "the CA of cluster {}, {owner}, is not in {dir}, and members would reject the certificates of a new one: put its ca.key and ca.crt back there, or set etcd_pki_dir to the directory above them (git ignores them, so a clone gets them from the first checkout)",
            self.cluster.name);
        Some(or_new_authority(refusal, dir, &waiting, self.live.as_ref()))
    }

    /// Refuses if members have valid certificates of another CA than the one in the directory.
    fn foreign(&self) -> Option<Refusal> {
        let foreign_certificates = ForeignCertificates::of(self);
        let forced = foreign_certificates.0.iter().all(|(member, _)| member.is_forced(Force::ForeignCa));
        if let Some(rejected) = foreign_certificates.rejected(self) {
            return (!forced).then_some(rejected);
        }
        let foreign_certificates = foreign_certificates.trusted_there();
        let (first, _) = foreign_certificates.0.first()?;
        let runs = self.live.is_some() || self.seen.values().any(|seen| seen.unit.is_active());
        // A single member, or members that are all down, can change at once.
        if forced && (self.cluster.members.len() == 1 || !runs && self.has_all_hosts()) {
            return None;
        }
        let present = first.authority.as_ref().map(|authority| authority.description.as_str()).unwrap_or_default();
        let dir = &first.ca_dir;
        let why = if forced {
            "etcd_force=foreign_ca would cut running members off from each other: "
        } else {
            "members that trust different CAs reject each other: "
        };
        let force = (!forced).then(|| Command::from(Force::ForeignCa));
        let at_once = force.as_ref().map(|force| format!("; if all members are down, {force} changes them at once"));
        let refusal = refusal!(ForeignCa, self.cluster.name, converge = Playbook::Etcd;
            "the certificates of {} were issued by another CA, {}, than {present} in {dir}: {why}put the CA that issued them back there; or, to change to the new one, append the old one's certificate to ca.crt (ssh {} cat /etc/etcd/ca.crt >> {dir}/ca.crt) and run {converge} twice: after the first run, which restarts members one by one, they trust both; the second one replaces their certificates{}",
            listed(&foreign_certificates.hosts()), foreign_certificates.issuers(), first.host, at_once.unwrap_or_default());
        Some(refusal.suggesting(force))
    }
}
