//! Relative paths of files on the controller. Tasks get them as absolute ones, because Ansible would search the directories of the role.

use etcd_facts::Object;
use etcd_variables::flag;
use serde_json::Value;
use std::path::{Path, PathBuf};

const DIRECTORIES: [&str; 3] = ["etcd_diagnose_dir", "etcd_monitor_dir", "etcd_pki_dir"];
/// These are on the member's host with `etcd_cert_remote_src`.
const COPIED: [&str; 6] = [
    "etcd_ca_file",
    "etcd_cert_file",
    "etcd_key_file",
    "etcd_peer_ca_file",
    "etcd_peer_cert_file",
    "etcd_peer_key_file",
];

/// What paths are relative to.
#[derive(Debug, Default)]
pub(crate) struct Bases {
    /// The directory in which the run was started.
    pub(crate) current: PathBuf,
    /// The directory of the inventory's file, for paths that exist only there.
    pub(crate) inventory: PathBuf,
}

impl Bases {
    pub(crate) fn path(&self, path: &Path) -> PathBuf {
        let (here, beside) = (self.current.join(path), self.inventory.join(path));
        // Without the parts that are only a dot.
        if !here.exists() && beside.exists() { beside } else { here }.components().collect()
    }

    /// The value of one of these variables, with an absolute path for a relative one on the controller.
    pub(crate) fn value(&self, variables: &Object, name: &str, value: &Value) -> Value {
        let is_local = DIRECTORIES.contains(&name)
            || COPIED.contains(&name) && flag(variables, "etcd_cert_remote_src") != Some(true);
        let relative =
            value.as_str().filter(|text| is_local && !text.trim().is_empty() && !text.starts_with(['/', '~']));
        relative.map_or_else(|| value.clone(), |text| self.path(Path::new(text)).display().to_string().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_paths_on_the_controller_become_absolute() {
        let inventory = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(inventory.path().join("files/pki")).unwrap();
        let bases = Bases { current: "/nowhere".into(), inventory: inventory.path().into() };
        let value = |remote: bool, name: &str, path: &str| {
            bases.value(json!({ "etcd_cert_remote_src": remote }).as_object().unwrap(), name, &json!(path))
        };
        assert_eq!(value(true, "etcd_pki_dir", "files/pki"), json!(inventory.path().join("files/pki")));
        assert_eq!(value(false, "etcd_cert_file", "./a.crt"), "/nowhere/a.crt");
        for (remote, name, path) in
            [(true, "etcd_cert_file", "a.crt"), (false, "etcd_data", "a"), (false, "etcd_pki_dir", "~/a")]
        {
            assert_eq!(value(remote, name, path), path);
        }
    }
}
