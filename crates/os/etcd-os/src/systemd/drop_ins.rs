//! Where systemd looks for the files of a unit.

use etcd_facts::Unit;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

/// The directories of units and drop-ins, below the root. A file in one hides those with its name in the later ones.
pub const DIRECTORIES: [&str; 5] = [
    "etc/systemd/system",
    "run/systemd/system",
    "usr/local/lib/systemd/system",
    "usr/lib/systemd/system",
    "lib/systemd/system",
];

/// The drop-ins below `root` that `systemctl daemon-reload` finds for a unit.
pub fn drop_ins(root: &Path, unit: &str) -> io::Result<Vec<PathBuf>> {
    let mut found = BTreeMap::new();
    // A drop-in of the unit hides one of the same name for all services.
    for below in [unit, "service"] {
        for above in DIRECTORIES {
            let directory = root.join(above).join(format!("{below}.d"));
            let entries = match std::fs::read_dir(&directory) {
                Err(error) if crate::files::is_missing(&error) => continue,
                entries => entries
                    .map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", directory.display())))?,
            };
            for (name, path) in entries.flatten().map(|entry| (entry.file_name(), entry.path())) {
                if path.extension().is_some_and(|extension| extension == "conf")
                    && !name.as_encoded_bytes().starts_with(b".")
                {
                    found.entry(name).or_insert(path);
                }
            }
        }
    }
    Ok(found.into_values().collect())
}

/// Whether a drop-in applies only to this unit, and not to all services.
#[must_use]
pub fn is_own_drop_in(unit: &Unit, path: &Path) -> bool {
    path.parent().is_some_and(|parent| parent.ends_with(format!("{}.d", unit.name)))
}
