//! Certificates that expire, disks that are full, and clocks that differ.

use super::checks::Check;
use super::{Checks, Disk, Expiry, Remedy};
use crate::common::disk_space::{at_least, free};
use etcd_facts::text::Urgency;
use etcd_local::space::{WAL_FILE, WAL_RESERVE};
use itertools::Itertools;

/// How many seconds a clock may differ from the others. Hosts are asked within some seconds of each other.
const MAX_CLOCK_DIFFERENCE_SECONDS: i64 = 60;

impl Checks<'_> {
    pub(super) fn certificates(&mut self) {
        let evidence = self.evidence;
        if !evidence.unknown_certificates.is_empty() {
            self.skip(Check::Certificates, format!("unknown for {}", evidence.unknown_certificates.join(", ")));
        }
        for Expiry { holder, days, .. } in evidence.certificates.iter().filter(|one| one.days < one.warning_days) {
            let next = self.next_step(Remedy::Renew(holder));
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
        for (bytes, message) in evidence.disks.iter().flat_map(Disk::nearly_full) {
            self.add(Check::Disks, if bytes < WAL_FILE { Urgency::Critical } else { Urgency::Warning }, [message]);
        }
    }

    /// Hosts whose clock differs from that of most others.
    pub(super) fn clocks(&mut self) {
        let evidence = self.evidence;
        if !evidence.has_all_hosts {
            self.skip(Check::Clocks, "not all hosts were read");
        }
        let clocks = evidence.hosts.iter().map(|host| host.clock).sorted().collect_vec();
        let Some(middle) = clocks.get(clocks.len() / 2) else { return };
        for host in evidence.hosts.iter().filter(|host| (host.clock - middle).abs() > MAX_CLOCK_DIFFERENCE_SECONDS) {
            let direction = if host.clock < *middle { "behind" } else { "ahead of" };
            let message = format!(
                "the clock of {} is {} s {direction} the others, so it may reject valid certificates, and its backups have wrong times: timedatectl on that host says whether it is synchronized",
                host.name,
                (host.clock - middle).abs()
            );
            self.add(Check::Clocks, Urgency::Warning, [message]);
        }
    }
}

impl Disk {
    /// The file systems on which etcd cannot go on for long: the free bytes of each, and a message.
    pub(crate) fn nearly_full(&self) -> Vec<(u64, String)> {
        let wal = format!("its next WAL file of {}", free(WAL_FILE));
        let mut disks = match self.space.wal {
            None => vec![(&self.data_dir, self.space.data, wal.as_str())],
            Some(bytes) => vec![
                (&self.data_dir, self.space.data, "its database"),
                (self.wal_dir.as_ref().unwrap_or(&self.data_dir), bytes, wal.as_str()),
            ],
        };
        disks.retain(|(_, bytes, _)| *bytes < WAL_RESERVE);
        disks.into_iter().map(|(directory, bytes, file)| (bytes, self.describe(directory, bytes, file))).collect()
    }

    fn describe(&self, directory: &str, bytes: u64, file: &str) -> String {
        let has_wal = self.space.wal.is_none() || directory != self.data_dir;
        let cause = self.large_wal.filter(|_| has_wal).map(|wal| format!("; {}", wal.explanation()));
        format!(
            "the disk of {directory} on {} has only {} free, and {} exits when it has no space for {file}: free at least {} there, or enlarge the disk{}",
            self.host,
            free(bytes),
            self.member,
            at_least(WAL_RESERVE - bytes),
            cause.unwrap_or_default()
        )
    }
}
