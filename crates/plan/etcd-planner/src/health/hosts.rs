//! Certificates that expire, disks that are full, and clocks that differ.

use super::checks::{Check, Checks};
use super::evidence::CertificateExpiry;
use crate::common::disk_space::MemberDisks;
use etcd_facts::Urgency;
use etcd_local::space::WAL_FILE;
use itertools::Itertools;

/// How many seconds a clock may differ from the others. Hosts are asked within some seconds of each other.
const MAX_CLOCK_DIFFERENCE_SECONDS: i64 = 60;

impl Checks<'_> {
    pub(super) fn certificates(&mut self) {
        let evidence = self.evidence;
        if !evidence.unknown_certificates.is_empty() {
            self.skip(Check::Certificates, format!("unknown for {}", evidence.unknown_certificates.join(", ")));
        }
        let expiring = evidence.certificates.iter().filter(|one| one.days < one.warning_days);
        for CertificateExpiry { holder, days, .. } in expiring {
            let next = self.inventory.and_then(|inventory| inventory.renewing(holder));
            let next = next.as_deref().unwrap_or("renew it, or its CA if that expires first");
            if *days >= 0 {
                let message = format!("the certificate of {holder} expires in {days} days: {next}");
                self.add(Check::Certificates, Urgency::Warning, [message]);
            } else if self.inventory.is_none() {
                // An inventory reports it as the cause of an outage, and knows whether the CA has expired too.
                let message = format!("the certificate of {holder} has expired: {next}");
                self.add(Check::Certificates, Urgency::Critical, [message]);
            }
        }
    }

    pub(super) fn disks(&mut self) {
        let evidence = self.evidence;
        let unknown = evidence.members.iter().filter(|row| row.disk_free.is_none()).map(|row| &row.name).join(", ");
        if evidence.disks.is_empty() && !unknown.is_empty() || evidence.members.is_empty() {
            self.skip(Check::Disks, "no member's disk was read");
        } else if !unknown.is_empty() {
            self.skip(Check::Disks, format!("unknown for {unknown}"));
        }
        for (bytes, message) in evidence.disks.iter().flat_map(MemberDisks::nearly_full) {
            self.add(Check::Disks, if bytes < WAL_FILE { Urgency::Critical } else { Urgency::Warning }, [message]);
        }
    }

    /// Hosts whose clock differs from that of most others.
    pub(super) fn clocks(&mut self) {
        let evidence = self.evidence;
        let mut clocks = evidence.member_clocks.iter().map(|(name, clock)| (name, *clock)).collect_vec();
        if clocks.is_empty() {
            clocks.extend(evidence.hosts.iter().map(|host| (&host.name, host.clock)));
            if !evidence.has_all_hosts {
                self.skip(Check::Clocks, "not all hosts were read");
            }
        }

        let Some(middle) = clocks.iter().map(|(_, clock)| *clock).sorted().nth(clocks.len() / 2) else { return };
        for (host, clock) in clocks.iter().filter(|(_, clock)| (clock - middle).abs() > MAX_CLOCK_DIFFERENCE_SECONDS) {
            let direction = if *clock < middle { "behind" } else { "ahead of" };
            let message = format!(
                "the clock of {host} is {} s {direction} the others, so it may reject valid certificates, and its backups have wrong times: timedatectl on that host says whether it is synchronized",
                (clock - middle).abs()
            );
            self.add(Check::Clocks, Urgency::Warning, [message]);
        }
    }
}
