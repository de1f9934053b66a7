//! The certificate authorities of the clusters on the controller, and the names that they can certify.

use super::addresses::Addresses;
use super::security;
use etcd_errors::{Force, Refusal, refusal};
use etcd_facts::{CertMethod, Object};
use etcd_pki::ca::{self, Authority};
use etcd_pki::{OnDisk, peer};
use etcd_variables::{full_path, text};
use itertools::Itertools;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The content of all directories with certificate authorities.
#[derive(Debug, Default)]
pub(crate) struct Authorities {
    default: PathBuf,
    found: BTreeMap<PathBuf, OnDisk<Authority>>,
}

impl Authorities {
    /// Reads the directories of these hosts; `pki_dir` is for hosts that set none.
    pub(crate) fn read(hosts: &BTreeMap<String, Object>, pki_dir: &Path) -> Self {
        let mut authorities = Self { default: pki_dir.to_owned(), found: BTreeMap::new() };
        for variables in hosts.values().filter(|variables| security::read(variables).issues()) {
            let read = if signs_elsewhere(variables) { ca::inspect_certificates } else { ca::inspect };
            authorities.found.entry(authorities.dir(variables)).or_insert_with_key(|path| read(path));
        }
        authorities
    }

    /// The directory of a host's authority; or the file with its certificates, if a command signs.
    pub(crate) fn dir(&self, variables: &Object) -> PathBuf {
        if signs_elsewhere(variables) {
            return text(variables, "etcd_ca_file").and_then(|text| full_path(&text)).unwrap_or_default();
        }
        self.pki_dir(Some(variables)).join("ca")
    }

    /// A host's `etcd_pki_dir`, or its default.
    pub(crate) fn pki_dir(&self, variables: Option<&Object>) -> PathBuf {
        let own = variables.and_then(|variables| full_path(&text(variables, "etcd_pki_dir")?));
        own.unwrap_or_else(|| self.default.clone())
    }

    /// A host's authority, if it is usable.
    pub(crate) fn of(&self, variables: &Object) -> Option<&Authority> {
        self.found.get(&self.dir(variables))?.present().filter(|_| security::read(variables).issues())
    }

    /// Whether a host's authority does not exist yet, and would be created.
    pub(crate) fn is_missing(&self, variables: &Object) -> bool {
        matches!(self.found.get(&self.dir(variables)), None | Some(OnDisk::Absent))
    }

    /// The directories in which an authority would be created.
    pub(crate) fn missing(&self) -> Vec<&Path> {
        self.found.iter().filter(|(_, found)| matches!(found, OnDisk::Absent)).map(|(dir, _)| dir.as_path()).collect()
    }

    /// Authorities that exist but are not usable, and those that would be lost as soon as they are created.
    pub(crate) fn problems(&self) -> Vec<Refusal> {
        let problem = |(dir, found): (&PathBuf, &OnDisk<Authority>)| match found {
            // That the variable is missing is already reported.
            OnDisk::Unreadable(_) if dir.as_os_str().is_empty() => None,
            OnDisk::Unreadable(problem) if !dir.is_dir() && !dir.ends_with("ca") => {
                Some(refusal!(CaUnsuitable, ""; "{problem}: correct etcd_ca_file"))
            }
            OnDisk::Unreadable(problem) => Some(refusal!(CaUnsuitable, "";
                "{problem}, or set etcd_pki_dir to a directory that has them in its subdirectory ca")),
            OnDisk::Absent if is_deleted_after_job(dir) => Some(refusal!(CaTemporary, "";
                "there is no certificate authority in {}, and AWX would delete a new one with the container of this job: create one in the project, and set etcd_pki_dir to its directory there",
                dir.display())),
            OnDisk::Absent | OnDisk::Present(_) => None,
        };
        self.found.iter().filter_map(problem).collect()
    }
}

fn signs_elsewhere(variables: &Object) -> bool {
    security::read(variables).method == CertMethod::Command
}

/// Whether the run is a job of AWX, which deletes this path when it ends.
pub(crate) fn is_deleted_after_job(path: &Path) -> bool {
    is_temporary(path, std::env::var_os("AWX_PRIVATE_DATA_DIR").as_deref().map(Path::new))
}

/// Whether a directory is deleted after this job of AWX, whose own directory is mounted as `/runner`.
fn is_temporary(dir: &Path, job: Option<&Path>) -> bool {
    job.is_some_and(|job| dir.starts_with("/runner") || dir.starts_with(job))
}

/// Whether the run renews a host's authority.
pub(crate) fn renews(variables: &Object, authority: &Authority) -> bool {
    authority.renewable && crate::variables::forced(variables).contains(&Force::RenewCa)
}

/// The name by which the members of a cluster recognize each other. None if the authority can certify no such name.
pub(crate) fn peer_name(cluster: &str, authority: Option<&Authority>) -> Option<String> {
    authority.map_or_else(|| Some(peer::name(cluster, None)), |authority| authority.peer_name(cluster))
}

/// The names and addresses of a member's certificate: those that it requires, and those that are only convenient.
pub(crate) struct Names {
    needed: Vec<String>,
    convenient: Vec<String>,
}

impl Names {
    pub(super) fn of(
        host: &str,
        member: &str,
        addresses: &Addresses,
        variables: &Object,
        peer_name: Option<&str>,
    ) -> Self {
        let own = further(variables).into_iter().filter_map(|name| name.as_str()).map(ToOwned::to_owned);
        let (client, peer) = (&addresses.client, &addresses.peer);
        let client_address = client.address.to_string();
        let convenient = [member, host, &client_address, "localhost", "127.0.0.1", "::1"];
        // A host's name in the inventory may not be a valid host name, or be the peer name of another cluster.
        let convenient = convenient.into_iter().filter(|name| ca::is_name(name) && !peer::is_reserved(name));
        Self {
            needed: [client.host.clone(), peer.host.clone(), peer.address.to_string()].into_iter().chain(own).collect(),
            convenient: convenient.chain(peer_name).map(ToOwned::to_owned).collect(),
        }
    }

    /// All names, except convenient ones that the authority cannot certify.
    pub(crate) fn allowed(&self, authority: Option<&Authority>) -> Vec<String> {
        let allowed = |name: &&String| authority.is_none_or(|authority| authority.excludes(name).is_none());
        self.needed.iter().chain(self.convenient.iter().filter(allowed)).unique().cloned().collect()
    }

    /// Why the authority cannot certify the member.
    pub(crate) fn problem(&self, host: &str, authority: &Authority) -> Option<Refusal> {
        let excluded = self.needed.iter().filter_map(|name| Some(format!("{name} ({})", authority.excludes(name)?)));
        let excluded: Vec<String> = excluded.dedup().collect();
        (!excluded.is_empty()).then(|| {
            refusal!(CaUnsuitable, host;
                "the CA cannot certify {host} for {}: use other names or addresses, or another CA with etcd_pki_dir",
                excluded.join(", "))
        })
    }
}

/// The additional names in a host's variables.
fn further(variables: &Object) -> Vec<&Value> {
    variables.get("etcd_cert_names").and_then(Value::as_array).into_iter().flatten().collect()
}

/// The problems of these names.
pub(crate) fn name_problems(host: &str, variables: &Object) -> Vec<Refusal> {
    let problem = |name: &Value| match name.as_str().filter(|name| ca::is_name(name)) {
        None => Some(refusal!(InvalidVariable, host;
            "etcd_cert_names of {host} has {name}, which is neither an IP address nor a host name")),
        Some(text) => peer::is_reserved(text).then(|| {
            refusal!(ReservedCertName, host;
                "etcd_cert_names of {host} has {name}, but names with {} identify the members of a cluster: remove it",
                peer::RESERVED)
        }),
    };
    further(variables).into_iter().filter_map(problem).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(&serde_json::json!({ "trusted-ca-file": "/x", "cert-file": "/etc/etcd/server.crt" }), false; "our certificate")]
    #[test_case(&serde_json::json!({ "cert-file": "/x" }), true; "another certificate")]
    #[test_case(&serde_json::json!({ "allowed-cn": ["x"] }), true; "other names")]
    #[test_case(&serde_json::json!({ "allowed-hostname": [] }), true; "any name")]
    fn own_settings_for_peers_replace_the_peer_name(section: &Value, own: bool) {
        let variables = serde_json::json!({ "etcd_config_extra": { etcd_config::peers::SECTION: section } });
        assert_eq!(security::has_own_peers(variables.as_object().unwrap()), own);
    }

    #[test]
    fn a_member_cannot_get_the_peer_name_of_another_cluster() {
        let variables = serde_json::json!({ "etcd_cert_names": ["quorum-peer-b"] });
        assert!(name_problems("x", variables.as_object().unwrap())[0].code == etcd_errors::Code::ReservedCertName);
        let none = Object::new();
        let addresses = crate::identity::addresses::Locator {
            host: "192.0.2.1",
            member: "a-1",
            variables: &none,
            cluster: &[],
            resolved: None,
        }
        .addresses()
        .unwrap();
        let names = Names::of("quorum-peer-b", "a-1", &addresses, &Object::new(), Some("quorum-peer-a"));
        assert_eq!(names.allowed(None), ["192.0.2.1", "a-1", "localhost", "127.0.0.1", "::1", "quorum-peer-a"]);
    }

    #[test_case("/runner/inventory/files/pki/ca", Some("/tmp/awx_7"), true; "in the job's directory")]
    #[test_case("/tmp/awx_7/project/pki/ca", Some("/tmp/awx_7"), true; "without a container")]
    #[test_case("/var/lib/pki/ca", Some("/tmp/awx_7"), false; "on a volume")]
    #[test_case("/runner/project/pki/ca", None, false; "without AWX")]
    fn authorities_in_a_job_of_awx_are_temporary(dir: &str, job: Option<&str>, temporary: bool) {
        assert_eq!(is_temporary(Path::new(dir), job.map(Path::new)), temporary);
    }
}
