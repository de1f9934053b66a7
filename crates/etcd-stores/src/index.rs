//! Finds the snapshots of a cluster by their names, also those of earlier clusters with its name. Reads none of them.

use crate::{Client, Credentials, destinations, ssh};
use ansible_protocol::Failure;
use etcd_facts::backup::{Index, Indexed};
use etcd_host::files::existing;
use etcd_host::programs::quoted;
use etcd_snapshots::series::Series;
use etcd_variables::Place;
use serde::Deserialize;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Request {
    cluster: String,
    dirs: Vec<PathBuf>,
    copy_to: Vec<Value>,
    credentials: Vec<Credentials>,
    timeout: u64,
}

/// The names and sizes of files.
type Listing = Result<Vec<(String, u64)>, Failure>;

impl Request {
    pub(crate) fn on_host(&self) -> Result<Index, Failure> {
        let own = self.dirs.iter().map(|path| Place::Directory { path: path.clone(), anywhere: true });
        let places = own.chain(destinations(&self.copy_to)?.into_iter().map(|destination| destination.place));
        Ok(self.index(places, |place| match place {
            Place::Directory { path, .. } => Some(in_directory(path)),
            Place::Host { host, path } => Some(over_ssh(host, path, self.until())),
            Place::Bucket(_) => None,
        }))
    }

    pub(crate) fn in_buckets(&self) -> Result<Index, Failure> {
        let places = destinations(&self.copy_to)?.into_iter().map(|destination| destination.place);
        Ok(self.index(places, |place| match place {
            Place::Bucket(bucket) => {
                Some(Client::new(bucket, &self.credentials, self.until()).and_then(|client| client.list()))
            }
            _ => None,
        }))
    }

    fn until(&self) -> Instant {
        Instant::now() + Duration::from_secs(self.timeout)
    }

    fn index(&self, places: impl Iterator<Item = Place>, list: impl Fn(&Place) -> Option<Listing>) -> Index {
        let mut index = Index::default();
        for place in places {
            let parent = place.to_string();
            match list(&place) {
                Some(Ok(files)) => index
                    .snapshots
                    .extend(files.iter().filter_map(|(name, size)| indexed(&self.cluster, &parent, name, *size))),
                Some(Err(failure)) => index.problems.push(failure.msg),
                None => {}
            }
        }
        index
    }
}

/// Scheduled backups have the first half of the cluster's ID. Those before an upgrade, a takeover, a stop or a removal have all of it.
fn indexed(cluster: &str, parent: &str, name: &str, size: u64) -> Option<Indexed> {
    let (id, entry) = [("etcd-", 8), ("upgrade-", 16), ("takeover-", 16), ("stop-", 16), ("", 16)]
        .into_iter()
        .find_map(|(kind, digits)| {
            let prefix = format!("{kind}{cluster}");
            let id = name.strip_prefix(&prefix)?.strip_prefix('-')?.split('-').next()?;
            // The whole ID has no leading zeros.
            let is_id = id.bytes().all(|digit| digit.is_ascii_hexdigit())
                && (digits - 7..=digits).contains(&id.len())
                && id.len() >= 8;
            Some((format!("{id:0>digits$}"), Series::new(&prefix, id).packed_entry(name).filter(|_| is_id)?))
        })?;
    Some(Indexed {
        place: format!("{}/{name}", parent.trim_end_matches('/')),
        taken_at: entry.taken.to_string(),
        revision: entry.revision,
        size,
        cluster_id: id[..8].to_owned(),
    })
}

fn in_directory(path: &Path) -> Listing {
    let entries = existing(std::fs::read_dir(path))
        .map_err(|error| Failure::io(format_args!("list {}", path.display()), error))?;
    let file = |entry: std::fs::DirEntry| {
        Some((entry.file_name().into_string().ok()?, entry.metadata().ok().filter(std::fs::Metadata::is_file)?.len()))
    };
    Ok(entries.into_iter().flatten().flatten().filter_map(file).collect())
}

fn over_ssh(host: &str, path: &Path, until: Instant) -> Listing {
    let script = format!("d={}; [ ! -e \"$d\" ] || LC_ALL=C ls -ln \"$d/\"", quoted(&path.to_string_lossy()));
    let listed = ssh::call(until, host, &script, Stdio::null())
        .map_err(|error| Failure::io(format_args!("list {host}:{}", path.display()), error))?;
    let file = |line: &str| {
        Some((line.split_whitespace().next_back()?.to_owned(), line.split_whitespace().nth(4)?.parse().ok()?))
    };
    Ok(listed.lines().filter_map(file).collect())
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("etcd-pg-0123abcd-20260102T030405Z-7.db.zst.age", true; "a packed backup")]
    #[test_case("upgrade-pg-123456789abcdef-20260102T030405Z-7.db", true; "before an upgrade")]
    #[test_case("etcd-pg-meta-0123abcd-20260102T030405Z-7.db", false; "a cluster with a longer name")]
    #[test_case("etcd-old-pg-0123abcd-20260102T030405Z-7.db", false; "a cluster whose name ends alike")]
    #[test_case(".etcd-pg-0123abcd-20260102T030405Z-7.db.quorum-x.part", false; "an incomplete file")]
    fn only_snapshots_of_the_cluster_count(name: &str, counts: bool) {
        assert_eq!(super::indexed("pg", "/d", name, 1).map(|found| found.revision), counts.then_some(7));
    }
}
