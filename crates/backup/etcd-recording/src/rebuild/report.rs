//! The result of a rebuild, and its messages. Pure.

use etcd_catalog::recording::{Point, TimelineFile};
use etcd_database::VerifiedFile;
use etcd_database::draft::{CheckedDraft, FALLBACK_TTL, WrittenDraft};
use itertools::Itertools;
use jiff::Timestamp;
use serde::Serialize;
use serde_with::{As, DisplayFromStr};

/// How many leases a warning names.
const NAMED: usize = 5;

/// A rebuilt snapshot.
#[derive(Clone, Debug, Serialize)]
pub struct Rebuilt {
    /// Its revision, at which it is also compacted.
    pub revision: i64,
    /// When that revision was recorded.
    #[serde(with = "As::<DisplayFromStr>")]
    pub time: Timestamp,
    /// The name of its base, whose members, users and roles it has.
    pub base: String,
    /// The revision of that base.
    pub base_revision: i64,
    /// Its size in bytes.
    pub size: u64,
    /// The SHA-256 of the file.
    pub sha256: String,
    /// The number of its keys.
    pub total_keys: u64,
    /// None if no hash could be compared.
    pub proof: Option<Proof>,
    /// What the user has to know.
    pub warnings: Vec<String>,
    /// One line with the revision, the time and the proof.
    pub summary: String,
}

/// The last hash from etcd that base and segments were found to have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Proof {
    /// Its revision, which may be before or after that of the snapshot.
    pub revision: i64,
    /// What `HashKV` reported.
    pub hash: u32,
    /// How many keys of the snapshot count in it, or in the hash before it.
    pub keys: u64,
}

impl Rebuilt {
    pub(super) fn new(
        base: &TimelineFile,
        Point { revision, time }: Point,
        snapshot: VerifiedFile,
        checked: &CheckedDraft,
        written: &WrittenDraft,
        mut warnings: Vec<String>,
    ) -> Self {
        let (total_keys, keys) = (snapshot.contents.total_keys, written.proved_keys);
        let proof = checked.confirmed().last().map(|last| Proof { revision: last.revision, hash: last.hash, keys });
        warnings.extend(unknown_leases(&written.unknown_leases));
        warnings.extend(written.dropped_alarms.iter().map(|alarm| {
            format!("the cluster had the alarm {alarm} when {} was taken; the rebuilt snapshot has none", base.name)
        }));
        let proved = match proof {
            Some(proof) => proof.describe(revision, total_keys),
            None if revision == base.last => "etcd's SHA-256 of the base matches".to_owned(),
            None => "no hash from etcd could be compared, so only checksums protect the revisions after it".to_owned(),
        };
        let noun = if total_keys == 1 { "key" } else { "keys" };
        let summary = format!(
            "rebuilt revision {revision} of {time:.0} with {total_keys} {noun} from the base at revision {}; {proved}",
            base.last
        );
        Self {
            revision,
            time,
            base: base.name.clone(),
            base_revision: base.last,
            size: snapshot.size,
            sha256: snapshot.sha256,
            total_keys,
            proof,
            warnings,
            summary,
        }
    }
}

impl Proof {
    fn describe(self, target: i64, total_keys: u64) -> String {
        let Self { revision, keys, .. } = self;
        let reach = if revision < target {
            format!("; only checksums protect revisions {} to {target}", revision + 1)
        } else if keys < total_keys {
            format!(", and hashes cover {keys} of the keys; the others were changed and compacted before one")
        } else {
            String::new()
        };
        format!("etcd's hash of revision {revision} matches{reach}")
    }
}

fn unknown_leases(ids: &[i64]) -> Option<String> {
    let named = ids.iter().take(NAMED).map(|id| format!("{id:016x}")).join(", ");
    let more = if ids.len() > NAMED { format!(" and {} more", ids.len() - NAMED) } else { String::new() };
    (!ids.is_empty()).then(|| {
        format!("the TTL of these leases was not recorded, so they come back with {FALLBACK_TTL} s: {named}{more}")
    })
}
