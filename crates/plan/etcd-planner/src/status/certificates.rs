//! The findings about the CA and the certificates of members.

use super::cluster::ClusterStatus;
use crate::common::authorities::ForeignCertificates;
use crate::common::kubernetes::RENEW;
use crate::common::observed::Observed;
use etcd_errors::{Force, Playbook, Refusal, refusal};
use etcd_facts::{Member, Trust};

impl ClusterStatus<'_> {
    /// A rotation of the CA that was interrupted.
    pub(super) fn rotating(&self) -> Option<String> {
        let rotates = |member: &&Member| member.authority.as_ref().is_some_and(|ca| ca.rotation.is_some());
        let dir = &self.cluster.members.iter().find(rotates)?.ca_dir;
        Some(format!("the rotation of the CA in {dir} is unfinished: {}", Playbook::Etcd.run().tag("etcd_ca_rotate")))
    }

    /// A member whose CA has expired.
    pub(super) fn with_expired_ca(&self) -> Option<&Member> {
        let has_expired = |ca: &Trust| ca.remaining_days.is_some_and(|days| days < 0);
        self.cluster.members.iter().find(|member| member.authority.as_ref().is_some_and(has_expired))
    }

    /// The CA if it has expired, because no certificate can be renewed then. Otherwise, hosts whose certificate has expired.
    pub(super) fn expired(&self) -> Option<Refusal> {
        if let Some(member) = self.with_expired_ca() {
            return Some(refusal!(CertificateExpired, self.cluster.name,
                converge = Playbook::Etcd.run().force(Force::RenewCa).force(Force::Restart);
                "the CA in {} has expired, so members accept no new connections: renew it and all certificates with {converge}",
                member.ca_dir));
        }
        let hosts = self.hosts_where(Observed::has_expired_certificate)?;
        Some(refusal!(CertificateExpired, hosts.join(","), converge = Playbook::Etcd.run().tag("etcd_cert");
            "the certificate of {} has expired: renew it with {converge}", hosts.join(", ")))
    }

    /// Members whose certificate, or the files beside it, the next run replaces.
    pub(super) fn certificates(&self) -> Vec<String> {
        let foreign_certificates = ForeignCertificates::of(self);
        let rejected = foreign_certificates.rejected(self);
        let foreign_certificates = if rejected.is_some() { foreign_certificates.hosts() } else { Vec::new() };
        let members =
            self.managed().filter(|(host, seen)| seen.has_member_data() && !foreign_certificates.contains(*host));
        let (mut needed, mut messages) = (Vec::new(), Vec::from_iter(rejected.map(String::from)));
        for (host, request) in members.filter_map(|(host, seen)| Some((*host, seen.certificate_request.as_ref()?))) {
            match &request.error {
                Some(error) => messages.push(format!("the certificate of {host} cannot be checked: {error}")),
                None if request.needed => needed.push(host),
                None => {}
            }
        }
        if !needed.is_empty() {
            let converge = Playbook::Etcd.run().tag("etcd_cert");
            messages.push(format!("a new certificate is due on {}: {converge}", needed.join(", ")));
        }
        messages
    }
}

/// The next step for a member's certificate that expires soon.
pub(super) fn renewal(seen: &Observed) -> String {
    let converge = Playbook::Etcd.run().tag("etcd_cert");
    match (seen.supervised(), &seen.certificate_request) {
        (Some(_), _) if seen.pod().is_some() => RENEW.to_owned(),
        (Some(own), _) => format!("renew it with {}", own.tool),
        (None, _) if seen.host.has_other_installer() => "renew it with its installer".to_owned(),
        (None, Some(request)) if !request.needed => {
            format!("raise etcd_cert_validity and etcd_cert_renew_before, and run {converge}")
        }
        (None, _) => format!("renew it with {converge}"),
    }
}
