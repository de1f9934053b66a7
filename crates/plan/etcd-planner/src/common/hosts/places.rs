//! Checks the addresses and the directories of a member.

use super::check::{HostCheck, Purpose};
use etcd_cluster::membership::address::{self, is_link_local};
use etcd_errors::{Refusal, refusal};
use etcd_facts::Fact;
use itertools::Itertools;
use std::net::IpAddr;
use std::path::Path;

impl HostCheck<'_> {
    pub(super) fn places(&self) -> Vec<Refusal> {
        let mut problems = self.no_interface();
        problems.extend(self.seen.unmounted(&self.member.host));
        problems.extend(self.log_on_a_mount_point());
        problems
    }

    /// Refuses to give a host data that its next reboot would lose. A member that has its data there already is left alone.
    pub(super) fn in_memory(&self, purpose: Purpose) -> Option<Refusal> {
        let is_absent = self.seen.has_no_data();
        let gets_data = match purpose {
            Purpose::Converge => is_absent || self.member.clean == Some(true),
            Purpose::Repair => is_absent,
            Purpose::Configure | Purpose::Upgrade | Purpose::Remove => false,
        };
        let (directory, kind) = self.seen.host.paths.in_memory.first().filter(|_| gets_data)?;

        let is_data = directory == Path::new(&self.member.data_dir);
        let setting =
            if is_data { "etcd_data: /var/lib/etcd" } else { "etcd_config_extra: {wal-dir: /var/lib/etcd-wal}" };
        Some(refusal!(DataInMemory, self.member.host;
            "{} on {} is in a file system of type {kind}, so a reboot would lose the member's data: mount a disk there, or name a directory on one, as with {setting}",
            directory.display(), self.member.host))
    }

    /// Checks that an interface has each listen address.
    fn no_interface(&self) -> Vec<Refusal> {
        let host = &self.member.host;
        let there = match &self.seen.host.addresses {
            Fact::Known(there) => there,
            Fact::Unknown(reason) => {
                return vec![refusal!(AddressMissing, host; "the addresses of {host} cannot be read: {reason}")];
            }
        };
        let urls = self.member.listens.iter().filter(|url| self.seen.lacks_address_of(url));
        let missing = urls.filter_map(|url| address::host(url)?.parse::<IpAddr>().ok()).dedup();
        let usable = there.iter().filter(|address| !address.is_loopback() && !is_link_local(address));
        let usable: Vec<String> = usable.map(ToString::to_string).collect();
        let problem = |address: IpAddr| {
            refusal!(AddressMissing, host;
                "no interface of {host} has the address {address}, so etcd cannot listen on it; it has {}: correct etcd_address; behind address translation (NAT), keep it, and set etcd_listen_address",
                if usable.is_empty() { "only loopback addresses".to_owned() } else { usable.join(", ") })
        };
        missing.map(problem).collect()
    }

    /// Refuses a new WAL directory that is a mount point. etcd creates the WAL in a temporary directory and renames it,
    /// which fails for a mount point.
    fn log_on_a_mount_point(&self) -> Option<Refusal> {
        let wal_dir = self.member.wal_dir.as_deref()?;
        let mount = self.seen.host.wal_mount.as_ref()?.known()?;
        (self.seen.has_no_data() && mount == Path::new(wal_dir)).then(|| {
            let inside = Path::new(wal_dir).join("wal");
            refusal!(WalOnMountPoint, self.member.host;
                "wal-dir of {} is {wal_dir}, which is itself a mount point, and etcd cannot create its log there: set wal-dir in etcd_config_extra to a subdirectory, such as {}",
                self.member.host, inside.display())
        })
    }
}
