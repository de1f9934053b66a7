//! Finds the snapshots of a cluster by their names, also those of earlier clusters with its name. Reads none of them.

use super::bucket::Client;
use super::copy_to::{cluster_in, destinations};
use super::credentials::Credentials;
use super::directory::{Listing, in_directory, over_ssh};
use crate::origin;
use ansible_protocol::Failure;
use etcd_facts::backup::{Index, Indexed};
use etcd_history::Lineage;
use etcd_host::datadir;
use etcd_host::files::recorded;
use etcd_host::kubernetes::MemberPod;
use etcd_host::space::FileSystem;
use etcd_variables::{Bucket, Place};
use secrecy::SecretString;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Search {
    cluster: String,
    dirs: Vec<PathBuf>,
    copy_to: Vec<Value>,
    /// The keys for buckets.
    pub credentials: Vec<Credentials>,
    /// Seconds for each place.
    pub timeout: u64,
    /// The files of recordings to leave out.
    pub damaged: BTreeSet<String>,
    data_dir: Option<PathBuf>,
    wal_dir: Option<PathBuf>,
    status_file: Option<PathBuf>,
    /// A directory in which small copies may be unpacked, to name their members.
    pub dest: Option<PathBuf>,
    /// The private keys for that.
    pub identity: Option<SecretString>,
}

impl Search {
    /// What this host reaches, except in buckets; and the places that could be listed.
    ///
    /// # Errors
    ///
    /// For an invalid destination.
    pub fn on_host(&self) -> Result<(Index, Vec<Place>), Failure> {
        let own = self.dirs.iter().map(|path| Place::Directory { path: path.clone(), anywhere: true });
        let places = own.chain(destinations(&self.copy_to)?.into_iter().map(|destination| destination.place));
        let (index, listed) = self.index(places, |place| match place {
            Place::Directory { path, .. } => Some(in_directory(path)),
            Place::Host { host, path } => Some(over_ssh(host, path, self.until())),
            Place::Bucket(_) => None,
        });
        let restored = origin::last_restore().ids().to_vec();
        let last_restore = recorded(Path::new(origin::RESTORE_RECORD));
        let disk = self.dirs.first().and_then(|dir| FileSystem::of(dir).ok().flatten());
        let room = Some(disk.map_or(u64::MAX, |disk| disk.free.saturating_sub(disk.reserve())));
        Ok((
            Index {
                room,
                rolled_back: origin::rolled_back(),
                cluster_id: self.cluster_id(),
                restored,
                last: self.last_backup(),
                last_restore,
                ..index
            },
            listed,
        ))
    }

    fn cluster_id(&self) -> Option<String> {
        let (data_dir, wal_dir) = (self.data_dir.as_ref()?, self.wal_dir.as_deref());
        // A static pod that has lost its data creates a cluster with the ID that it began with, which looks like a rollback.
        let of_pod = self.status_file.as_ref().filter(|_| MemberPod::find().is_some());
        if of_pod.is_some_and(|status| origin::contradiction(data_dir, wal_dir, status).is_some()) {
            return origin::last_restore().id().map(str::to_owned);
        }
        let identity = datadir::observe(data_dir, wal_dir).identity()?;
        Some(format!("{:016x}", identity.cluster_id))
    }

    fn last_backup(&self) -> Option<String> {
        let status: Value = recorded(self.status_file.as_ref()?)?;
        status["last"]["path"].as_str().map(str::to_owned)
    }

    /// The same for buckets.
    ///
    /// # Errors
    ///
    /// For an invalid destination.
    pub fn in_buckets(&self) -> Result<(Index, Vec<Place>), Failure> {
        let places = destinations(&self.copy_to)?.into_iter().map(|destination| destination.place);
        Ok(self.index(places, |place| match place {
            Place::Bucket(bucket) => Some(self.client(bucket).and_then(|client| client.list())),
            _ => None,
        }))
    }

    /// A client that gives up on a store that is down, because another place may have the same.
    ///
    /// # Errors
    ///
    /// For a bucket without keys.
    pub fn client(&self, bucket: &Bucket) -> Result<Client, Failure> {
        Client::new(bucket, &self.credentials, self.until()).inspect(|client| client.transport.give_up_soon())
    }

    /// The name of the cluster in this place.
    #[must_use]
    pub fn cluster_in(&self, place: &Place) -> String {
        cluster_in(&place.to_string(), &self.copy_to, &self.cluster)
    }

    /// The size of the member's database; 0 without one.
    #[must_use]
    pub fn database_size(&self) -> u64 {
        self.data_dir.as_ref().and_then(|dir| dir.join("member/snap/db").metadata().ok()).map_or(0, |found| found.len())
    }

    fn until(&self) -> Instant {
        Instant::now() + Duration::from_secs(self.timeout)
    }

    fn index(
        &self,
        places: impl Iterator<Item = Place>,
        list: impl Fn(&Place) -> Option<Listing>,
    ) -> (Index, Vec<Place>) {
        let (mut index, mut answered) = (Index::default(), Vec::new());
        for place in places {
            let (parent, cluster) = (place.to_string(), self.cluster_in(&place));
            let is_own = matches!(&place, Place::Directory { path, .. } if self.dirs.contains(path));
            let (destination, listed) = ((!is_own).then(|| parent.clone()), index.snapshots.len());
            match list(&place) {
                Some(Ok(files)) => {
                    answered.push(place);
                    for (name, size, deleted) in files {
                        match indexed(&cluster, &parent, &name, size) {
                            Some(own) => index.snapshots.push(Indexed { deleted, ..own }),
                            None => note_other(&mut index, &parent, &name, size),
                        }
                    }
                }
                Some(Err(failure)) => index.problems.push(failure.msg),
                None => continue,
            }
            index.snapshots[listed..].iter_mut().for_each(|copy| copy.destination.clone_from(&destination));
            index.destinations.extend(destination);
        }

        let read_only =
            destinations(&self.copy_to).into_iter().flatten().filter(|destination| destination.is_read_only);
        index.read_only = read_only.map(|destination| destination.place.to_string()).collect();
        (index, answered)
    }
}

/// Notes a backup of a cluster with another name, unless a later one with its ID is known.
fn note_other(index: &mut Index, parent: &str, name: &str, size: u64) {
    let Some(cluster) = Lineage::split(name).and_then(|(stem, ..)| stem.strip_prefix("etcd-")) else { return };
    let Some(found) = indexed(cluster, parent, name, size) else { return };
    let known = index.other_names.entry(cluster.to_owned()).or_default();
    match known.iter_mut().find(|known| known.cluster_id == found.cluster_id) {
        Some(known) if (known.revision, &known.taken_at) < (found.revision, &found.taken_at) => *known = found,
        Some(_) => {}
        None => known.push(found),
    }
}

/// Scheduled backups have the first half of the cluster's ID. Those before an upgrade, a takeover, a stop or a removal have all of it.
fn indexed(cluster: &str, parent: &str, name: &str, size: u64) -> Option<Indexed> {
    let (stem, lineage, entry) = Lineage::split(name)?;
    let kind = stem.strip_suffix(cluster)?;
    // Otherwise, the last snapshot of a removed cluster etcd-pg would count as a backup of pg.
    let digits = name[stem.len() + 1..].find('-')?;
    let kinds: &[&str] = if digits == 8 { &["etcd-"] } else { &["upgrade-", "takeover-", "stop-", ""] };
    if !kinds.contains(&kind) {
        return None;
    }
    Some(Indexed {
        place: format!("{}/{name}", parent.trim_end_matches('/')),
        taken_at: entry.taken.to_string(),
        revision: entry.revision,
        size,
        cluster_id: lineage.id()?.to_owned(),
        restored_from: lineage.earlier().to_vec(),
        destination: None,
        deleted: false,
    })
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("etcd-pg-0123abcd-20260102T030405Z-7.db.zst.age", true; "a packed backup")]
    #[test_case("etcd-pg-0123abcd-from-0000000a-20260102T030405Z-7.db", true; "after a restore")]
    #[test_case("upgrade-pg-123456789abcdef-20260102T030405Z-7.db", true; "before an upgrade")]
    #[test_case("etcd-pg-meta-0123abcd-20260102T030405Z-7.db", false; "a cluster with a longer name")]
    #[test_case("etcd-old-pg-0123abcd-20260102T030405Z-7.db", false; "a cluster whose name ends alike")]
    #[test_case(".etcd-pg-0123abcd-20260102T030405Z-7.db.quorum-x.part", false; "an incomplete file")]
    fn only_snapshots_of_the_cluster_count(name: &str, counts: bool) {
        assert_eq!(super::indexed("pg", "/d", name, 1).map(|found| found.revision), counts.then_some(7));
    }
}
