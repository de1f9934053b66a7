//! Reads the settings of root's jobs. They name programs and paths, and a package may give their directory to the user `etcd`.

use super::{exposed, is_exposed};
use etcd_os::files::{open_unfollowed, parent};
use std::io;
use std::path::Path;

/// The content of a file. One in `/etc/etcd` counts only if no other user can have written it.
///
/// # Errors
///
/// If it cannot be read or trusted.
pub fn read_settings(path: &Path) -> io::Result<String> {
    if !parent(path).ends_with("etc/etcd") || exposed(path).is_empty() {
        return std::fs::read_to_string(path);
    }

    // The owner of the directory can replace the file at any time, but only with a link, or with one of its own.
    let file = open_unfollowed(path).map_err(|error| if path.is_symlink() { untrusted() } else { error })?;
    if is_exposed(path, &file.metadata()?, true) { Err(untrusted()) } else { io::read_to_string(file) }
}

fn untrusted() -> io::Error {
    let reason = "another user than root may have written it: delete it, and run the playbook of this job again";
    io::Error::new(io::ErrorKind::PermissionDenied, reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{Permissions, create_dir_all, set_permissions, write};
    use std::os::unix::fs::{PermissionsExt, symlink};

    #[test]
    fn in_a_directory_of_others_only_our_own_file_is_read() {
        let scratch = tempfile::tempdir().unwrap();
        let directory = scratch.path().join("etc/etcd");
        let [file, link] = ["backup.json", "link.json"].map(|name| directory.join(name));
        create_dir_all(&directory).unwrap();
        write(&file, "{}").unwrap();
        symlink(&file, &link).unwrap();
        assert_eq!(read_settings(&link).unwrap(), "{}");

        set_permissions(&directory, Permissions::from_mode(0o777)).unwrap();
        assert_eq!(read_settings(&file).unwrap(), "{}");
        assert_eq!(read_settings(&link).unwrap_err().to_string(), untrusted().to_string());

        set_permissions(&file, Permissions::from_mode(0o666)).unwrap();
        assert_eq!(read_settings(&file).unwrap_err().to_string(), untrusted().to_string());
    }
}
