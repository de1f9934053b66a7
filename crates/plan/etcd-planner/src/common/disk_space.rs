//! Whether the disks of members have room for a step. etcd exits when its disk is full.

use super::cluster::ClusterFacts;
use super::live::Listing;
use super::observed::Observed;
use etcd_errors::{Refusal, refusal};
use etcd_facts::{Live, LiveMember, Member, Space, WalSize, size};
use etcd_local::space::{self, WAL_FILE, WAL_RESERVE};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

/// The free space by member ID, for `etcd_maintenance`. It lacks members whose host was not inspected.
pub(crate) type Spaces = BTreeMap<String, Option<Space>>;

/// A number of bytes for people, rounded up, because it is what someone has to free.
pub(crate) fn at_least(bytes: u64) -> String {
    format!("{} MB", bytes.div_ceil(1_000_000))
}

/// A number of free bytes for people.
pub(crate) fn free(bytes: u64) -> String {
    size(i64::try_from(bytes).unwrap_or(i64::MAX))
}

/// The free space of the cluster's members.
pub(crate) fn spaces(facts: &ClusterFacts<'_>, live: &Live) -> Spaces {
    let of = |(member, seen): (&Member, &Observed)| {
        let listed = live.by_url(&member.peer_url).map(|listed| &listed.id);
        Some((listed.or(seen.data.member_id.as_ref())?.clone(), seen.space))
    };
    facts.members_seen().filter_map(of).collect()
}

/// The member's file systems on which etcd cannot go on for long: the free bytes of each, and a message.
pub(crate) fn nearly_full(member: &Member, seen: &Observed) -> Vec<(u64, String)> {
    disk(member, seen).map(|disk| disk.nearly_full()).unwrap_or_default()
}

/// The member's file systems, if they report their free space.
pub(crate) fn disk(member: &Member, seen: &Observed) -> Option<MemberDisks> {
    Some(MemberDisks {
        member: member.name.clone(),
        host: member.host.clone(),
        data_dir: member.data_dir.clone(),
        wal_dir: member.wal_dir.clone(),
        space: seen.space?,
        large_wal: seen.host.large_wal,
    })
}

/// Why a member cannot be defragmented.
pub(crate) fn for_defragmentation(member: &Member, seen: &Observed, listed: &LiveMember) -> Option<Refusal> {
    let (space, in_use) = (seen.space?, listed.status.as_ref()?.db_size_in_use);
    let lacking = space::lacking(space, space::defragmented(in_use))?;
    Some(refusal!(NoSpace, member.host;
        "{} on {} has {} free, too little to defragment {}, which writes a second copy of the {} in use: free at least {} there",
        member.data_dir, member.host, free(space.data), member.name, size(in_use), at_least(lacking)))
}

/// The size of the largest database of the cluster.
pub(crate) fn largest_database(live: &Live) -> Option<i64> {
    live.statuses().map(|status| status.db_size).max()
}

/// Why a host cannot become a member, which gets the largest database of the cluster and creates two WAL files.
pub(crate) fn for_joining(member: &Member, seen: &Observed, live: &Live) -> Option<Refusal> {
    let space = seen.space?;
    let database = largest_database(live)?;
    let of_data = space::lacking(space, u64::try_from(database).ok()?).map(|lacking| (&member.data_dir, lacking));
    let of_wal = || {
        let lacking = WAL_RESERVE.checked_sub(space.wal?).filter(|lacking| *lacking > 0)?;
        Some((member.wal_dir.as_ref()?, lacking))
    };
    let (directory, lacking) = of_data.or_else(of_wal)?;
    Some(refusal!(NoSpace, member.host;
        "{directory} on {} has too little space for a new member, with a database of {} and its WAL: free at least {} there",
        member.host, size(database), at_least(lacking)))
}

/// A host and a directory in which a snapshot leaves room for a defragmentation. The directories that hosts list first are preferred.
pub(crate) fn for_snapshot<'a>(
    hosts: impl Iterator<Item = (&'a Member, &'a Observed)>,
    live: &Live,
) -> Option<(&'a Member, &'a Path)> {
    let snapshot = u64::try_from(largest_database(live)?).ok()?;
    let in_use = live.statuses().map(|status| status.db_size_in_use).max()?;

    let places =
        hosts.flat_map(|(member, seen)| seen.host.snapshot_room.iter().enumerate().map(move |place| (member, place)));
    let spare = places.filter_map(|(member, (rank, room))| {
        let copy = if room.shares_data_disk { space::defragmented(in_use) } else { 0 };
        Some((rank, Reverse(room.bytes.checked_sub(snapshot + copy)?), member, room.dir.as_path()))
    });
    spare.min_by_key(|(rank, spare, ..)| (*rank, *spare)).map(|(.., member, dir)| (member, dir))
}

/// The announcement of a snapshot.
pub(crate) fn saving(live: Option<&Live>) -> String {
    format!("saving a snapshot of a database of {}", size(live.and_then(largest_database).unwrap_or(0)))
}

/// The file systems of a member.
#[derive(Clone, Debug)]
pub struct MemberDisks {
    /// The member's name.
    pub member: String,
    /// Its host.
    pub host: String,
    /// Its data directory.
    pub data_dir: String,
    /// Its WAL directory, if that is separate.
    pub wal_dir: Option<String>,
    /// The free bytes.
    pub space: Space,
    /// The size of its WAL, if that takes most of the space of its data.
    pub large_wal: Option<WalSize>,
}

impl MemberDisks {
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
