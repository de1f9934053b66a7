//! What the inventory asks for, as ansible-inventory reads it, with the defaults that the manual states.
//!
//! Hosts are named by their addresses or by their names in the bed, and groups list their hosts directly, as in the inventories of testbed/hosts.

use crate::bed::Bed;
use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// It has at least one member.
pub(crate) struct Cluster {
    pub(crate) members: Vec<Member>,
    /// The hosts of the group `infra`.
    pub(crate) monitors: Vec<String>,
}

impl Cluster {
    /// For the settings that all members share.
    pub(crate) fn first(&self) -> &Member {
        &self.members[0]
    }
}

#[derive(Deserialize)]
pub(crate) struct Member {
    #[serde(skip)]
    pub(crate) host: String,
    /// The address of its host.
    #[serde(skip)]
    pub(crate) address: String,
    etcd_seq: Option<u32>,
    etcd_name: Option<String>,
    etcd_address: Option<String>,
    etcd_tls: Option<bool>,
    etcd_plain_clients: Option<bool>,
    etcd_authentication: Option<bool>,
    etcd_cluster: Option<String>,
    etcd_port: Option<u16>,
    etcd_peer_port: Option<u16>,
    etcd_root_password: Option<String>,
    etcd_pki_dir: Option<PathBuf>,
    #[serde(rename = "etcd_hold_packages")]
    pub(crate) holds_packages: Option<bool>,
    #[serde(rename = "etcd_sandbox")]
    pub(crate) sandbox: Option<bool>,
    #[serde(rename = "etcd_version")]
    pub(crate) version: Option<String>,
    #[serde(rename = "etcd_users", default)]
    pub(crate) users: Vec<User>,
    #[serde(rename = "etcd_roles", default)]
    pub(crate) roles: Vec<Role>,
    #[serde(rename = "etcd_consumers", default)]
    pub(crate) consumers: Vec<Consumer>,
    etcd_backup_schedule: Option<Value>,
    etcd_drill_schedule: Option<Value>,
    etcd_defrag_schedule: Option<Value>,
    etcd_monitoring: Option<Value>,
    etcd_autopilot: Option<Value>,
    etcd_recording: Option<Value>,
    #[serde(rename = "etcd_backup_copy_to", default)]
    pub(crate) destinations: Vec<Value>,
    #[serde(rename = "etcd_backup_credentials", default)]
    pub(crate) credentials: Vec<Credentials>,
    #[serde(rename = "etcd_targets_dir")]
    pub(crate) targets_dir: Option<String>,
    etcd_ca_file: Option<String>,
    etcd_cert_file: Option<String>,
    etcd_key_file: Option<String>,
    etcd_client_cert_file: Option<String>,
    etcd_client_key_file: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct Credentials {
    pub(crate) access_key_id: String,
    pub(crate) secret_access_key: String,
}

impl Member {
    pub(crate) fn cluster(&self) -> &str {
        self.etcd_cluster.as_deref().unwrap_or("etcd")
    }

    pub(crate) fn name(&self) -> String {
        let numbered = self.etcd_seq.map(|seq| format!("{}-{seq}", self.cluster()));
        self.etcd_name.clone().or(numbered).unwrap_or_else(|| self.host.clone())
    }

    pub(crate) fn has_tls(&self) -> bool {
        self.etcd_tls != Some(false)
    }

    pub(crate) fn authenticates(&self) -> bool {
        self.etcd_authentication != Some(false)
    }

    /// The URLs that it advertises, as etcdctl lists them.
    pub(crate) fn urls(&self) -> String {
        let plain = (self.has_tls() && self.etcd_plain_clients == Some(true))
            .then(|| self.url().replacen("https", "http", 1) + ",");
        plain.unwrap_or_default() + &self.url()
    }

    /// Its URL for this machine, which knows no names of the bed.
    pub(crate) fn url_by_address(&self) -> String {
        self.url_at(&self.address)
    }

    fn url_at(&self, host: &str) -> String {
        format!("{}://{host}:{}", if self.has_tls() { "https" } else { "http" }, self.etcd_port.unwrap_or(2379))
    }

    pub(crate) fn url(&self) -> String {
        self.url_at(self.etcd_address.as_ref().unwrap_or(&self.address))
    }

    pub(crate) fn peer_url(&self) -> String {
        format!("https://{}:{}", self.address, self.etcd_peer_port.unwrap_or(2380))
    }

    fn schedules(&self) -> [(&'static str, Option<&Value>); 3] {
        let mut outputs = [&self.etcd_monitoring, &self.etcd_defrag_schedule].into_iter().flatten();
        let output = outputs.find(|value| **value != false);
        [
            ("backup", self.etcd_backup_schedule.as_ref()),
            ("drill", self.etcd_drill_schedule.as_ref()),
            ("autopilot", self.etcd_autopilot.as_ref().or(output)),
        ]
    }

    pub(crate) fn defrag_schedule(&self) -> Option<&str> {
        self.etcd_defrag_schedule.as_ref()?.as_str().filter(|schedule| !schedule.is_empty())
    }

    /// Whether it turns the recorder on or off.
    pub(crate) fn records(&self) -> Option<bool> {
        let named = self.etcd_recording.as_ref().and_then(Value::as_bool);
        named.or(self.jobs_off().contains(&"backup").then_some(false))
    }

    /// The jobs that it turns off.
    pub(crate) fn jobs_off(&self) -> Vec<&'static str> {
        let off = Some(&Value::Bool(false));
        let jobs = self.schedules().into_iter();
        jobs.filter(|(job, value)| *value == off || *job == "drill" && self.etcd_backup_schedule.as_ref() == off)
            .map(|(job, _)| job)
            .collect()
    }

    /// The jobs that it names, each with its schedule if it names that too.
    pub(crate) fn jobs(&self) -> Vec<(&'static str, Option<&str>)> {
        let jobs = self.schedules().into_iter().map(|(job, value)| (job, value.filter(|value| *value != "")));
        let named = jobs.filter(|(job, value)| value.is_some() || *job == "backup" && !self.destinations.is_empty());
        named
            .filter(|(job, _)| !self.jobs_off().contains(job))
            .map(|(job, value)| (job, value.and_then(Value::as_str).filter(|_| job != "autopilot")))
            .collect()
    }

    /// The CA, certificate and key with which its host connects. A member of another installer has only the files that the inventory names.
    pub(crate) fn client_files(&self, is_foreign: bool) -> [&str; 3] {
        let own = [
            (&self.etcd_ca_file, "/etc/etcd/ca.crt"),
            (&self.etcd_cert_file, "/etc/etcd/server.crt"),
            (&self.etcd_key_file, "/etc/etcd/server.key"),
        ];
        let [ca, cert, key] = own.map(|(named, ours)| named.as_deref().filter(|_| is_foreign).unwrap_or(ours));
        [ca, self.etcd_client_cert_file.as_deref().unwrap_or(cert), self.etcd_client_key_file.as_deref().unwrap_or(key)]
    }

    /// The options of etcdctl for those.
    pub(crate) fn tls_options(&self, is_foreign: bool) -> Vec<String> {
        let files = ["cacert", "cert", "key"].into_iter().zip(self.client_files(is_foreign));
        files.filter(|_| self.has_tls()).map(|(option, path)| format!("--{option}={path}")).collect()
    }

    pub(crate) fn root_password(&self) -> &str {
        self.etcd_root_password.as_deref().unwrap_or_default()
    }

    /// The password that the controller keeps for its cluster, which must not be the public one. A takeover leaves it only on the host.
    fn generated_password(&self, bed: &Bed) -> Result<String> {
        let pki_dir = self.etcd_pki_dir.clone().unwrap_or_else(|| bed.directory.join("files/pki"));
        let kept = std::fs::read_to_string(pki_dir.join("passwords").join(self.cluster()));
        let password = kept.or_else(|_| bed.on(&self.host, &["cat", "/etc/etcd/etcd.pass"]))?;
        ensure!(password.trim().len() >= 32, "{} has no random root password", self.host);
        Ok(password.trim().to_owned())
    }
}

/// Here and below, a key that the audit would not check is an error.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct User {
    pub(crate) name: String,
    pub(crate) password: String,
    #[serde(default)]
    pub(crate) roles: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Role {
    pub(crate) name: String,
    #[serde(default)]
    pub(crate) permissions: Vec<Permission>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Permission {
    pub(crate) permission: Access,
    pub(crate) key: String,
    #[serde(default)]
    pub(crate) prefix: bool,
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Access {
    Read,
    Write,
    ReadWrite,
}

#[derive(Deserialize)]
pub(crate) struct Consumer {
    pub(crate) name: String,
    /// A group or host, or a list of them.
    #[serde(rename = "hosts", default)]
    patterns: Value,
    /// Empty if its files are on the controller.
    #[serde(skip)]
    pub(crate) addresses: Vec<String>,
    pub(crate) preset: Option<String>,
    pub(crate) user: Option<Prefixes>,
    pub(crate) certificate: Option<Certificate>,
    pub(crate) endpoints: Option<Endpoints>,
}

#[derive(Deserialize)]
pub(crate) struct Certificate {
    pub(crate) directory: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Prefixes {
    pub(crate) read: Vec<String>,
    pub(crate) readwrite: Vec<String>,
    pub(crate) roles: Option<Vec<String>>,
}

#[derive(Deserialize)]
pub(crate) struct Endpoints {
    pub(crate) format: Option<String>,
    pub(crate) path: String,
}

pub(crate) fn read(bed: &Bed, inventory: &Value) -> Result<Vec<Cluster>> {
    let mut clusters = BTreeMap::<String, Vec<Member>>::new();
    for host in hosts(inventory, &inventory["etcd"]["hosts"]) {
        let variables = &inventory["_meta"]["hostvars"][&host];
        let mut member = Member::deserialize(variables).with_context(|| format!("the variables of {host}"))?;
        member.address = bed.address(&host)?;
        member.host = host;
        if member.etcd_root_password.is_none() && member.authenticates() {
            member.etcd_root_password = Some(member.generated_password(bed)?);
        }
        for consumer in &mut member.consumers {
            consumer.addresses = hosts(inventory, &consumer.patterns);
        }
        clusters.entry(member.cluster().to_owned()).or_default().push(member);
    }
    ensure!(!clusters.is_empty(), "the group etcd has no hosts");
    let monitors = hosts(inventory, &inventory["infra"]["hosts"]);
    Ok(clusters.into_values().map(|members| Cluster { members, monitors: monitors.clone() }).collect())
}

fn hosts(inventory: &Value, patterns: &Value) -> Vec<String> {
    match patterns {
        Value::Array(patterns) => patterns.iter().flat_map(|pattern| hosts(inventory, pattern)).collect(),
        Value::String(name) => match inventory.get(name) {
            Some(group) => hosts(inventory, &group["hosts"]),
            None => vec![name.clone()],
        },
        _ => Vec::new(),
    }
}
