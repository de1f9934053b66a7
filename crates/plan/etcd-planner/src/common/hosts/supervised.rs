//! Checks that a member which another tool configures is the one that the inventory describes.

use super::check::HostCheck;
use crate::common::kubernetes;
use etcd_cluster::membership::address::same_url;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::{ClientFiles, DataState, Supervised};
use std::path::Path;

impl HostCheck<'_> {
    pub(super) fn supervised_problems(&self, own: &Supervised) -> Vec<Refusal> {
        let of_pod = self.seen.pod().into_iter().flat_map(|pod| &pod.obstacles);
        let obstacles = of_pod.map(|obstacle| kubernetes::obstructed(&self.member.host, obstacle));
        let moved = kubernetes::lost_address(&self.member.host, self.seen);
        // The message about http names the same next step.
        let differs = || self.differs_from(own).filter(|_| own.unit.is_none() || !self.uses_http());
        obstacles.chain(self.forces_new_cluster(own)).chain(moved.or_else(differs)).collect()
    }

    /// Refuses a unit that has kept this setting from a repair by hand. Its next start would split the cluster.
    fn forces_new_cluster(&self, own: &Supervised) -> Option<Refusal> {
        let (host, unit) = (&self.member.host, own.unit.as_ref().filter(|unit| unit.forces_new_cluster)?);
        Some(refusal!(ManifestUnusable, host;
            "{} on {host} starts etcd with force-new-cluster, which removes all other members each time: take that out of its \
             settings (systemctl cat {0} shows where they are), and run systemctl daemon-reload", unit.name))
    }

    /// Refuses the member if it has got another directory, as in a restore by hand.
    pub(super) fn relocated_by_tool(&self) -> Option<Refusal> {
        let own = self.seen.supervised_as(self.member).filter(|own| own.unit.is_none())?;
        self.differs_from(own).filter(|_| self.member.security.files != ClientFiles::default())
    }

    fn differs_from(&self, own: &Supervised) -> Option<Refusal> {
        let (member, settings, kind, file) = (self.member, &own.settings, &own.kind, own.file.display());
        let file = own.unit.as_ref().map_or_else(|| file.to_string(), |unit| unit.name.clone());
        let host = &member.host;
        if member.security.tls && member.security.files == ClientFiles::default() {
            return Some(refusal!(ManifestDiffers, host, adopt = Playbook::Adopt;
                "the inventory does not describe the {kind} {file} on {host}: have one written: {adopt}"));
        }
        let (has, variable) = if settings.data_dir != Path::new(&member.data_dir) {
            (format!("its data in {}, not {}", settings.data_dir.display(), member.data_dir), "etcd_data")
        } else if settings.wal_dir.as_deref() != member.wal_dir.as_deref().map(Path::new) {
            let wal = etcd_local::datadir::wal(&settings.data_dir, settings.wal_dir.as_deref());
            (format!("its log in {}", wal.display()), "wal-dir in etcd_config_extra")
        } else if settings.name != member.name {
            (format!("the name {}, not {}", settings.name, member.name), "etcd_name")
        } else if !settings.advertise_peer_urls.iter().any(|url| same_url(url, &member.peer_url)) {
            let urls = settings.advertise_peer_urls.join(",");
            (format!("the peer URL {urls}, not {}", member.peer_url), "etcd_peer_address or etcd_peer_port")
        } else {
            return None;
        };
        let refusal =
            refusal!(ManifestDiffers, host; "the {kind} {file} on {host} has {has}: correct {variable} for that host");
        Some(if own.unit.is_some() { refusal.or("to have an inventory written:", Playbook::Adopt) } else { refusal })
    }

    /// Refuses a node of kubeadm that has data, and nothing that would start it.
    pub(super) fn without_manifest(&self) -> Option<Refusal> {
        let host = &self.member.host;
        (self.seen.is_bare() && self.seen.data.state != DataState::Absent).then(|| {
            refusal!(ManifestUnusable, host;
                "{host} has data in {}, and no manifest of etcd: put all of kubeadm's manifests back into \
                 /etc/kubernetes/manifests; runs stop the pods themselves; after kubeadm reset, move that data away instead", self.member.data_dir)
        })
    }
}
