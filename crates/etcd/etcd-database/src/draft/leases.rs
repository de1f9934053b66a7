//! The leases of a rebuilt snapshot: exactly those that its keys have. Without its lease, a key would never expire.
//!
//! A watch shows neither grants nor revocations, so a lease without keys is left out: it may have ended long ago.

use super::spooled::Spool;
use crate::census::StoredLease;
use crate::contents::Record;
use crate::damage::Damage;
use crate::load::Loader;
use prost::Message;
use std::collections::BTreeMap;

/// The TTL in seconds of a lease whose own is unknown. Such a lease has usually ended before the recorder could ask.
pub const FALLBACK_TTL: i64 = 60;
/// The longest TTL that etcd grants.
pub(super) const MAX_TTL: i64 = 9_000_000_000;

/// The leases in use by their names in the bucket, with the TTL if it is known.
#[derive(Default)]
pub(super) struct Leases(BTreeMap<[u8; 8], Option<i64>>);

impl Leases {
    /// Notes the lease of a key, which is 0 if it has none.
    pub(super) fn require(&mut self, id: i64) {
        if id != 0 {
            self.0.insert(id.to_be_bytes(), None);
        }
    }

    /// Takes the TTL from a `leasepb.Lease`.
    pub(super) fn learn(&mut self, message: &[u8], replaces: bool) -> Result<(), Damage> {
        let granted = StoredLease::read(message)?;
        if let Some(ttl) = self.0.get_mut(&granted.id.to_be_bytes()).filter(|ttl| replaces || ttl.is_none()) {
            *ttl = Some(granted.ttl);
        }
        Ok(())
    }

    /// Writes the entries of the bucket, and returns the IDs that got the fallback.
    pub(super) fn write(
        mut self,
        grants: &mut Spool,
        revision: i64,
        loader: &mut Loader<'_>,
    ) -> Result<Vec<i64>, Damage> {
        // A client may grant an ID again with another TTL, so what was recorded after a later delete only fills gaps.
        grants.read(|name, message| self.learn(message, Record::of(name)?.revision <= revision))?;
        let mut unknown = Vec::new();
        for (name, ttl) in self.0 {
            let id = i64::from_be_bytes(name);
            unknown.extend(ttl.is_none().then_some(id));
            loader.put(&name, &StoredLease { id, ttl: ttl.unwrap_or(FALLBACK_TTL) }.encode_to_vec())?;
        }
        Ok(unknown)
    }
}
