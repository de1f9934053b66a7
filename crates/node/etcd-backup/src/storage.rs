//! Whether the backups of a host would outlive it.

use crate::config::Config;
use crate::ended::ended_histories;
use etcd_catalog::NamedSnapshot;
use etcd_facts::backup::Storage;
use etcd_local::disk::file_names;
use etcd_os::files::existing;
use etcd_stores::StorePlace;
use std::path::Path;

/// What the directory and the destinations in the settings show. `None` if those cannot be read.
#[must_use]
pub fn storage(settings: &Path) -> Option<Storage> {
    let config = Config::read(settings).ok()?;
    let has_copies_off_host = config.copy_to.iter().any(|copies| copies.place.is_off_host());
    let is_local = !has_copies_off_host && !StorePlace::local(&config.dir).is_off_host();
    let names = existing(file_names(&config.dir)).ok().map(Option::unwrap_or_default);
    let has_snapshot = names.map(|names| names.iter().any(|name| NamedSnapshot::of_path(name).is_some()));
    Some(Storage { is_local, has_snapshot, ended_histories: ended_histories(&config) })
}
