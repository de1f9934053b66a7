//! The facts in the database of a member.

use crate::{Damage, SavedMember};
use etcd_facts::{Fact, Listed, Log, StoppedMember};
use etcd_local::datadir;
use etcd_os::files;
use std::fs::File;
use std::path::{Path, PathBuf};

/// The position of the member's log, and how much of it was applied. `None` if there is no readable log.
#[must_use]
pub fn log_end(data_dir: &Path, wal_dir: Option<&Path>) -> Option<Log> {
    datadir::wal_end(data_dir, wal_dir).map(|end| Log { applied: applied(&data_dir.join("member/snap/db")), ..end })
}

/// The index of the last log entry that was applied to the database. `None` if it cannot be read.
#[must_use]
pub fn applied(db: &Path) -> Option<u64> {
    crate::read_applied(&File::open(db).ok()?).ok().flatten()
}

/// The revision that the member starts with.
pub fn revision(data_dir: &Path) -> Result<i64, Damage> {
    crate::read_revision(&File::open(data_dir.join("member/snap/db"))?)
}

impl From<&SavedMember> for Listed {
    fn from(member: &SavedMember) -> Self {
        Self { id: etcd_facts::hex(member.id), name: member.name.clone(), peer_urls: member.peer_urls.clone() }
    }
}

/// The member list in the member's database, without the former members that a restore by etcd 3.4 leaves there.
#[must_use]
pub fn listed(data_dir: &Path, wal_dir: Option<&Path>) -> Option<Fact<Vec<Listed>>> {
    let identity = datadir::observe(data_dir, wal_dir).identity()?;
    let db = data_dir.join("member/snap/db");
    let file = files::existing(File::open(&db)).transpose()?;
    match file.map_err(Damage::from).and_then(|file| crate::read_members(&file)) {
        Err(damage) => Some(Fact::Unknown(format!("{}: {damage}", db.display()))),
        Ok(mut members) => {
            let others = members.iter().map(|member| member.id).filter(|id| *id != identity.member_id).collect();
            let former = datadir::unknown_to_raft(data_dir, wal_dir, others).unwrap_or_default();
            members.retain(|member| !former.contains(&member.id));

            let knows_itself = members.iter().any(|member| member.id == identity.member_id);
            knows_itself.then(|| Fact::Known(members.iter().map(Listed::from).collect()))
        }
    }
}

/// Describes the data of a member that is down.
#[must_use]
pub fn stopped(data_dir: PathBuf, unit: Option<String>) -> StoppedMember {
    let open = || File::open(data_dir.join("member/snap/db")).map_err(Damage::from);
    let keys = open().and_then(|file| crate::read_parts(&file, |_, _| Some(&[]))).map(|keys| keys.len() as u64);
    let members = open().and_then(|file| crate::read_members(&file)).unwrap_or_default();
    let peer_urls = members.into_iter().flat_map(|member| member.peer_urls).collect();
    StoppedMember { unit, data_dir, keys: keys.into(), peer_urls }
}

/// Whether etcd itself has created this data, for a cluster that has never had another member.
#[must_use]
pub fn is_bootstrapped(data_dir: &Path, wal_dir: Option<&Path>) -> bool {
    let by_etcd = datadir::observe(data_dir, wal_dir).identity().is_some_and(|identity| identity.by_etcd);
    let file = File::open(data_dir.join("member/snap/db")).ok();
    by_etcd && file.and_then(|file| crate::count_members_ever(&file).ok()) == Some(1)
}
