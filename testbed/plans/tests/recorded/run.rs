//! The inventory and the command line of a run on recorded hosts.

use crate::HOSTS;
use crate::recording::Recording;
use ansible_protocol::{Module, ModuleEntry};
use etcd_errors::Failure;
use etcd_facts::{Object, Outcome};
use etcd_modules::EtcdInventory;
use etcd_pki::{OnDisk, ca};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, KeyPair, KeyUsagePurpose};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use tempfile::TempDir;

/// The variables that the action plugin passes apart from the others.
const SECRETS: [&str; 4] = ["etcd_consumers", "etcd_root_password", "etcd_root_password_previous", "etcd_users"];

/// A run. Its methods return a variation, so a test can go on with the original.
#[derive(Clone)]
pub(crate) struct Run {
    pub(crate) recording: Recording,
    /// The variables of each host.
    pub(crate) hosts: Object,
    pub(crate) unreachable: Vec<String>,
    /// Whether a recovery ends with the plan whose steps have no recorded results.
    pub(crate) stops_at_unrecorded: bool,
    limit: Option<Vec<String>>,
    /// Further options of `etcd_inventory`.
    options: Value,
    directory: Rc<TempDir>,
}

impl Run {
    /// A run for all hosts, with the inventory that the situation was recorded with.
    pub(crate) fn on(situation: &str) -> Self {
        let directory = Rc::new(tempfile::tempdir().unwrap());
        let ca_dir = directory.path().join("ca");
        write_authority(&ca_dir, |_| ());
        let OnDisk::Present(authority) = ca::inspect(&ca_dir) else { panic!("{:?}", ca::inspect(&ca_dir)) };
        let recording = Recording::read(situation, &authority.fingerprints()[0]);
        let mut hosts = Object::new();
        for (host, seq) in HOSTS.into_iter().zip(1..) {
            let common =
                json!({ "etcd_seq": seq, "etcd_election_timeout": 5000, "etcd_config_extra": { "bcrypt-cost": 4 } });
            let recorded = ["all", host].into_iter().filter_map(|name| recording.variables.get(name));
            hosts.insert(host.to_owned(), recorded.fold(common, merged));
        }
        Self {
            recording,
            hosts,
            unreachable: Vec::new(),
            stops_at_unrecorded: false,
            limit: None,
            options: json!({}),
            directory,
        }
    }

    /// A path on the controller. The certificate authority is in `ca`.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// `-e`
    pub(crate) fn set(&self, variables: Value) -> Self {
        self.hosts.keys().fold(self.clone(), |run, host| run.set_on(host, variables.clone()))
    }

    /// Sets variables of a host, which may be a new one.
    pub(crate) fn set_on(&self, host: &str, variables: Value) -> Self {
        let mut run = self.clone();
        let own = run.hosts.entry(host).or_insert(json!({}));
        *own = merged(own.take(), &variables);
        run
    }

    /// `-e etcd_force=`
    pub(crate) fn force(&self, words: &str) -> Self {
        self.set(json!({ "etcd_force": words }))
    }

    /// `-l`
    pub(crate) fn limit(&self, hosts: &[&str]) -> Self {
        Self { limit: Some(hosts.iter().map(ToString::to_string).collect()), ..self.clone() }
    }

    /// `-t`
    pub(crate) fn tags(&self, tags: &[&str]) -> Self {
        self.with(json!({ "run_tags": tags }))
    }

    /// Sets options of `etcd_inventory`.
    pub(crate) fn with(&self, options: Value) -> Self {
        Self { options: merged(self.options.clone(), &options), ..self.clone() }
    }

    /// The members have none of the default jobs, like those of another installer.
    pub(crate) fn without_jobs(&self) -> Self {
        self.edit(|_, facts| (facts["schedules"], facts["backups"]) = (json!({}), Value::Null))
    }

    /// Ansible cannot connect to this host.
    pub(crate) fn without_ssh(&self, host: &str) -> Self {
        let mut run = self.clone();
        run.unreachable.push(host.to_owned());
        run
    }

    /// Changes the facts that each host has returned.
    pub(crate) fn edit(&self, change: impl Fn(&str, &mut Value)) -> Self {
        let mut run = self.clone();
        for (host, results) in &mut *run.recording.results {
            for facts in results.values_mut().filter_map(|result| result.get_mut("etcd")) {
                change(host, facts);
            }
        }
        run
    }

    pub(crate) fn is_limited(&self) -> bool {
        self.limit.is_some()
    }

    pub(crate) fn play_hosts(&self) -> Vec<String> {
        self.limit.clone().unwrap_or_else(|| self.hosts.keys().cloned().collect())
    }

    /// Calls `etcd_inventory`. Each cluster has a group of its name.
    pub(crate) fn inventory(&self) -> Result<Outcome, Failure> {
        let (mut hosts, mut secrets, mut groups) = (self.hosts.clone(), json!({}), Object::new());
        for (host, variables) in &mut hosts {
            let group = groups.entry(variables["etcd_cluster"].as_str().unwrap_or("etcd")).or_insert(json!([]));
            group.as_array_mut().unwrap().push(json!(host));
            secrets[host] = json!({});
            for name in SECRETS {
                if let Some(secret) = variables.as_object_mut().unwrap().remove(name) {
                    let digits: Vec<String> = secret.to_string().bytes().map(|byte| format!("{byte:02x}")).collect();
                    secrets[host][name] = digits.concat().into();
                }
            }
        }
        let directory = self.directory.path();
        let options = json!({
            "groups": groups, "hosts": hosts, "secrets": secrets, "play_hosts": self.play_hosts(),
            "pki_dir": directory, "inventory_dir": directory,
        });
        call::<EtcdInventory>(merged(options, &self.options))
    }
}

pub(crate) fn call<M: Module>(options: Value) -> Result<Outcome, Failure> {
    ModuleEntry::of::<M>().run(serde_json::from_value(options).unwrap())
}

pub(crate) fn merged(mut object: Value, more: &Value) -> Value {
    object.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap());
    object
}

/// Creates or replaces a certificate authority. It is valid from 1975 to 4096.
pub(crate) fn write_authority(directory: &Path, restrict: impl FnOnce(&mut CertificateParams)) {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, "ca");
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    restrict(&mut params);
    let key = KeyPair::generate().unwrap();
    fs::create_dir_all(directory).unwrap();
    fs::write(directory.join("ca.crt"), params.self_signed(&key).unwrap().pem()).unwrap();
    fs::write(directory.join("ca.key"), key.serialize_pem()).unwrap();
}
