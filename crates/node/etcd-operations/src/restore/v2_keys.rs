//! Saves the keys of the v2 API from the data that a restore replaces. They are not in the database, so no snapshot has them.

use super::v2_store::{Key, Store};
use super::wanted::Wanted;
use etcd_errors::Failure;
use etcd_local::datadir;
use etcd_os::files::{entries, unwritten, write_atomic};
use etcd_wal::{FrameContent, RaftEntry, WalReader, WalRecord, segments};
use itertools::Itertools;
use prost::Message;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

/// The keys of a member, and the file beside its data directory that gets them.
pub(super) struct V2Keys {
    keys: Vec<Key>,
    is_whole: bool,
    path: PathBuf,
}

impl V2Keys {
    /// `None` if the member has none. `time` is that in the name of the renamed data.
    pub(super) fn of(wanted: &Wanted, time: &str) -> Option<Self> {
        let (store, is_whole) = read(&wanted.data_dir, wanted.wal_dir.as_deref());
        let path = format!("{}.v2store.{time}.json", wanted.data_dir.components().as_path().display()).into();
        Some(Self { keys: store.keys(), is_whole, path }).filter(|found| !found.keys.is_empty())
    }

    pub(super) fn save(&self) -> Result<(), Failure> {
        let content = format!("{:#}\n", json!({ "keys": self.keys }));
        write_atomic(&self.path, content.as_bytes(), None, 0o600).map_err(|error| {
            unwritten(&self.path, format_args!("{error}; it is for the keys of the v2 API, and nothing was changed"))
        })
    }

    /// The warning that names the file.
    pub(super) fn warning(&self) -> String {
        let doubt = if self.is_whole { "" } else { "; this member's log is damaged, so later changes may be missing" };
        format!("the restored cluster has no keys of the v2 API, so they are saved to {}{doubt}", self.path.display())
    }
}

/// The store after the committed entries, and whether all of those could be read. Damaged data is a reason for a restore, so it
/// must not stop one.
fn read(data_dir: &Path, wal_dir: Option<&Path>) -> (Store, bool) {
    let files = entries(data_dir.join("member/snap")).map(|entry| entry.path()).sorted();
    let (applied, store) = files.rev().find_map(|file| read_raft_snapshot(&file)).unwrap_or_default();

    let mut replay = Replay { store, applied, uncommitted: BTreeMap::new(), commit: 0 };
    let log = segments(&datadir::wal(data_dir, wal_dir));
    let is_read = log.and_then(|log| log.iter().try_for_each(|segment| replay.read(segment))).is_ok();
    let is_whole = is_read && replay.applied >= replay.commit;
    (replay.store, is_whole)
}

/// The index in the name of a file `TERM-INDEX.snap`, and its store.
fn read_raft_snapshot(path: &Path) -> Option<(u64, Store)> {
    let (_term, index) = path.file_name()?.to_str()?.strip_suffix(".snap")?.split_once('-')?;
    let file = SnapFile::decode(std::fs::read(path).ok()?.as_slice()).ok()?;
    Some((u64::from_str_radix(index, 16).ok()?, Store::of_snapshot(&file.snapshot?.v2_store).ok()?))
}

/// A `snappb.Snapshot`, of any size.
#[derive(Message)]
struct SnapFile {
    #[prost(message, optional, tag = "2")]
    snapshot: Option<RaftSnapshot>,
}

#[derive(Message)]
struct RaftSnapshot {
    #[prost(bytes = "vec", tag = "1")]
    v2_store: Vec<u8>,
}

struct Replay {
    store: Store,
    /// The index of the last entry that the store has.
    applied: u64,
    uncommitted: BTreeMap<u64, RaftEntry>,
    commit: u64,
}

impl Replay {
    fn read(&mut self, segment: &Path) -> io::Result<()> {
        let file = File::open(segment)?;
        let mut reader = WalReader::new(&file, None)?;
        while let Some(found) = reader.read()? {
            match found {
                FrameContent::Record { record: WalRecord::Entry(entry), .. } if entry.index > self.applied => {
                    // A new leader overwrites the entries from here on.
                    self.uncommitted.split_off(&entry.index);
                    self.uncommitted.insert(entry.index, entry);
                }
                FrameContent::Record { record: WalRecord::State(state), .. } => self.apply_until(state.commit),
                _ => {}
            }
        }
        Ok(())
    }

    fn apply_until(&mut self, commit: u64) {
        self.commit = self.commit.max(commit);
        while self.applied < self.commit
            && let Some(entry) = self.uncommitted.remove(&(self.applied + 1))
        {
            self.store.apply(&entry);
            self.applied = entry.index;
        }
    }
}
