//! The extended attributes of directories: their SELinux label, their ACLs, and whatever else an administrator has set.

use crate::files::{entries, parent};
use rustix::fs::{XattrFlags, lgetxattr, llistxattr, lsetxattr};
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

/// The kernel's limit for a value, and for the list of names.
const LARGEST: usize = 1 << 16;

fn read(path: &Path) -> BTreeMap<String, Vec<u8>> {
    let mut buffer = vec![0; LARGEST];
    let length = llistxattr(path, &mut buffer[..]).unwrap_or(0);
    let names = String::from_utf8_lossy(&buffer[..length]).into_owned();

    // File systems keep their own state in other names.
    let prefixes = ["security.selinux", "security.SMACK64", "system.posix_acl_", "user."];
    let names = names.split('\0').filter(|name| prefixes.iter().any(|prefix| name.starts_with(prefix)));
    names
        .filter_map(|name| {
            let length = lgetxattr(path, name, &mut buffer[..]).ok()?;
            Some((name.to_owned(), buffer[..length].to_vec()))
        })
        .collect()
}

/// Whether it has one that a new directory in its place would not inherit.
pub fn has_own(directory: &Path) -> bool {
    let inherited = read(parent(directory));
    read(directory).iter().any(|(name, value)| name == "system.posix_acl_access" || inherited.get(name) != Some(value))
}

/// Gives everything in the tree `new` the attributes of what has the same name in `old`.
///
/// # Errors
///
/// If one cannot be set.
pub fn carry_over(old: &Path, new: &Path) -> io::Result<()> {
    let present = read(new);
    for (name, value) in read(old).iter().filter(|(name, value)| present.get(*name) != Some(value)) {
        lsetxattr(new, name.as_str(), value, XattrFlags::empty())?;
    }
    entries(new).try_for_each(|entry| carry_over(&old.join(entry.file_name()), &entry.path()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replacement_gets_the_labels_of_what_it_replaces() {
        let scratch = tempfile::tempdir_in("/var/tmp").unwrap();
        let [old, new] = ["old", "new"].map(|name| scratch.path().join(name));
        for directory in [&old, &new] {
            std::fs::create_dir_all(directory.join("snap")).unwrap();
        }
        for directory in [old.clone(), old.join("snap")] {
            lsetxattr(&directory, "user.label", b"etcd", XattrFlags::empty()).unwrap();
        }
        assert!(has_own(&old) && !has_own(&old.join("snap")) && !has_own(&new));

        carry_over(&old, &new).unwrap();
        assert_eq!(read(&new.join("snap"))["user.label"], b"etcd");
    }
}
