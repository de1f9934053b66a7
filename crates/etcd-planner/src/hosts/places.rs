//! Checks the addresses and the directories of a member.

use super::HostCheck;
use etcd_advice::{Refusal, refusal};
use etcd_cluster::membership::address::{self, is_link_local};
use etcd_facts::{DataState, Fact};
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

    /// Checks that an interface has each listen address.
    fn no_interface(&self) -> Vec<Refusal> {
        let host = &self.member.host;
        let there = match &self.facts.addresses {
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
        let mount = self.facts.wal_mount.as_ref()?.known()?;
        (self.seen.data.state == DataState::Absent && mount == Path::new(wal_dir)).then(|| {
            let inside = Path::new(wal_dir).join("wal");
            refusal!(WalOnMountPoint, self.member.host;
                "wal-dir of {} is {wal_dir}, which is itself a mount point, and etcd cannot create its log there: set wal-dir in etcd_config_extra to a subdirectory, such as {}",
                self.member.host, inside.display())
        })
    }
}
