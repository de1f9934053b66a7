//! Notes beside a CA which cluster has a name. The peer name follows from that name, so a second cluster with the same name and CA could
//! enter the peer port of the first.

use etcd_os::files;
use serde::{Deserialize, Serialize};
use std::io;
use std::path::PathBuf;

/// The cluster that uses a name with a CA.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    /// The values of `-i`, relative to the project.
    pub inventory: Vec<String>,
    /// The addresses or names at which Ansible reaches its hosts.
    pub hosts: Vec<String>,
}

impl Holder {
    /// Whether both are one cluster. Its inventory may be renamed, and all its hosts may be replaced, but not both at once.
    #[must_use]
    pub fn is(&self, other: &Self) -> bool {
        self.inventory == other.inventory || share_a_host(&self.hosts, &other.hosts)
    }
}

/// A cluster's claim to its name.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NameClaim {
    /// The directory of the CA.
    pub ca_dir: PathBuf,
    /// The name.
    pub cluster: String,
    /// Who claims it.
    pub holder: Holder,
}

impl NameClaim {
    /// The file with the note.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        self.ca_dir.join(format!(".{}.cluster", self.cluster))
    }

    /// Another cluster that has the name.
    #[must_use]
    pub fn rival(&self) -> Option<Holder> {
        self.noted().filter(|noted| !noted.is(&self.holder))
    }

    /// Writes the note, unless it is there.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be written.
    pub fn note(&self) -> io::Result<()> {
        if self.noted().as_ref() == Some(&self.holder) {
            return Ok(());
        }
        files::write_atomic(&self.path(), &serde_json::to_vec_pretty(&self.holder)?, None, 0o644)
    }

    fn noted(&self) -> Option<Holder> {
        files::recorded(&self.path())
    }
}

/// Whether noted hosts and today's belong to one cluster. Runs renew the note, so one host in common is enough.
pub(crate) fn share_a_host(noted: &[String], hosts: &[String]) -> bool {
    noted.iter().any(|host| hosts.contains(host))
}
