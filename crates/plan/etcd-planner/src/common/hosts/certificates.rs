//! Expired certificates of members with another installer's unit. No run writes their files, so the message has all that new ones need.

use crate::common::cluster::ClusterFacts;
use etcd_errors::{Manual, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::{ExpiredCertificate, ForeignUnit};
use itertools::Itertools;

/// `None` if none has expired.
pub(crate) fn expired_files(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let name = &facts.cluster.name;
    let units = || facts.seen.iter().filter_map(|(host, seen)| Some((*host, seen.foreign_unit()?)));
    let files = grouped(units().flat_map(|(host, unit)| unit.expired.iter().map(move |file| (file, host))));
    if files.is_empty() {
        return None;
    }

    let described = files.iter().map(|(file, hosts)| describe(file, hosts)).join("; ");
    let has_expired_ca = |(_, unit): &(&str, &ForeignUnit)| unit.expired.iter().any(|file| file.is_ca);
    let restart = units().find(has_expired_ca).map(|(_, unit)| {
        format!(
            "; etcd reads a CA only at its start, so then run on all hosts: systemctl restart --no-block {}",
            unit.name
        )
    });
    Some(refusal!(CertificateExpired, name, recover = Playbook::Recover.run().after(Manual::RepairHost);
        "certificates of cluster {name} have expired, and belong to its installer: {described}; replace each file with one \
         that has the same subject, names and issuer, and keep its owner and mode; the key can stay{}; then {recover} starts \
         the members that are down", restart.unwrap_or_default()))
}

fn describe(file: &ExpiredCertificate, hosts: &[&str]) -> String {
    let ExpiredCertificate { path, is_ca, subject, names, issuer } = file;
    let (path, hosts) = (path.display(), listed(hosts));
    if *is_ca {
        return format!("the CA in {path} on {hosts} (subject {subject})");
    }
    let names = if names.is_empty() { "none".to_owned() } else { names.join(",") };
    format!("{path} on {hosts} (subject {subject}, names {names}, issuer {issuer})")
}
