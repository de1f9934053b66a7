//! A checkout or a collection to call the scripts in, for the pure and the live set.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use tempfile::TempDir;

pub(crate) const INVENTORY: &str = "
etcd:
  hosts:
    10.10.10.10: { etcd_seq: 1 }
    10.10.10.11: { etcd_seq: 2 }
    fd00::12: { etcd_seq: 3 }
    db-4: { etcd_seq: 4, ansible_host: 10.10.10.13 }
";

/// A checkout or an installed collection with the real wrappers and the real executable, and a directory to call from.
pub(crate) struct Place {
    pub(crate) directory: TempDir,
}

impl Place {
    /// A checkout, with playbooks.
    pub(crate) fn checkout() -> Self {
        let place = Self::empty("checkout/target/collection/ansible_collections/quorum/etcd");
        place.write("checkout/etcd.yml", "");
        place.write("checkout/etcd-rm.yml", "");
        place.write("checkout/ansible.cfg", "[defaults]\nnocows = true\n");
        place.wrappers("checkout");
        place
    }

    /// An installed collection.
    pub(crate) fn collection() -> Self {
        let place = Self::empty("collection");
        std::fs::create_dir_all(place.path("collection/plugins/modules")).unwrap();
        place.wrappers("collection");
        place
    }

    pub(crate) fn empty(collection: &str) -> Self {
        let place = Self { directory: TempDir::new().unwrap() };
        let executables = place.path(collection).join("plugins/plugin_utils/_bin").join(std::env::consts::ARCH);
        std::fs::create_dir_all(&executables).unwrap();
        symlink(env!("CARGO_BIN_EXE_quorum-etcd"), executables.join("quorum-etcd")).unwrap();
        place.write("here/hosts.yml", INVENTORY);
        place
    }

    /// Files, not links, like `cargo xtask stage`.
    pub(crate) fn wrappers(&self, root: &str) {
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../bin");
        let bin = self.path(root).join("bin");
        std::fs::create_dir(&bin).unwrap();
        for name in ["etcd-add", "etcd-rm"] {
            // In a separate process, because other tests that fork would keep the file open for writing.
            let copied = std::process::Command::new("cp").args([source.join(name), bin.join(name)]).status();
            assert!(copied.unwrap().success());
        }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(crate) fn write(&self, name: &str, content: &str) -> PathBuf {
        let path = self.path(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, content).unwrap();
        path
    }

    pub(crate) fn program(&self, name: &str, script: &str) {
        let source = self.write(&format!("{name}.source"), &format!("#!/bin/sh\n{script}\n"));
        // In a separate process, like the wrappers.
        assert!(Command::new("install").arg(source).arg(self.path(name)).status().unwrap().success());
    }

    /// A script of this place, called from the directory with the inventory, without the caller's variables.
    pub(crate) fn script(&self, line: &str) -> Command {
        let mut words = line.split_whitespace();
        let root = if self.path("checkout").exists() { "checkout" } else { "collection" };
        let mut command = Command::new(self.path(root).join("bin").join(words.next().unwrap()));
        command.args(words).current_dir(self.path("here")).env_clear().env("PATH", "/usr/bin:/bin");
        // CI counts the starts of ansible-playbook.
        command.envs(std::env::var_os("QUORUM_ETCD_COUNTS").map(|hook| ("PYTHONPATH", hook)));
        command
    }
}

pub(crate) fn texts(output: &Output) -> (Option<i32>, String, String) {
    let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).unwrap();
    (output.status.code(), text(&output.stdout), text(&output.stderr))
}
