//! Root's password of clusters whose inventory sets none.
//!
//! It is the one that is kept beside the CA, or else the one that the members have, or else a new random one. Results have no secrets, so
//! tasks read it from a file: the kept one, or one in Ansible's private directory for this run.

use crate::identity::{Inventory, security};
use crate::secrets::Secrets;
use etcd_errors::{Failure, Fault, Findings, Playbook, Refusal, listed, refusal};
use etcd_facts::{Cluster, GeneratedPassword, Object, Steps};
use etcd_os::files;
use itertools::Itertools;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The default of Pigsty, and of clusters that this collection has created up to 1.2.0.
pub(crate) const PUBLIC: &str = "Etcd.Root";

/// The subdirectory of `etcd_pki_dir` with a file for each cluster.
pub(crate) const DIRECTORY: &str = "passwords";

/// What `etcd_resolve` has returned on the hosts.
#[derive(Debug, Deserialize)]
struct HostAnswers {
    hosts: Vec<String>,
    /// In the same order. That of a host without a password or without an answer is null or empty.
    passwords: Vec<Option<String>>,
}

/// What a run knows of the passwords, and may do with them.
pub(crate) struct Search<'a> {
    inventory: &'a Inventory,
    secrets: &'a Secrets,
    steps: Steps,
    /// Ansible's private directory for this run. Without it, no host is asked and nothing is generated.
    run_dir: Option<&'a Path>,
    /// `None` until the hosts have been asked.
    answers: Option<HostAnswers>,
    /// Whether the plan has found hosts in use, in a cluster that seemed to be new.
    has_members: bool,
}

/// Where a cluster's password comes from.
#[derive(Debug, PartialEq, Eq)]
enum Origin {
    Inventory,
    /// The file beside the CA.
    Kept,
    /// The members, or an earlier task of this run.
    Found(String),
    /// The hosts have to be asked.
    Unasked,
    /// The cluster seems to be new, which saves the question. The plan has it asked if the hosts show otherwise.
    Presumed,
    /// No host has one.
    Nowhere,
}

/// The passwords that tasks read from files, by cluster.
#[derive(Debug, Default)]
pub(crate) struct RootPasswords(BTreeMap<String, RootPassword>);

/// The password of a cluster whose inventory sets none.
#[derive(Debug)]
struct RootPassword {
    /// The file from which tasks read it.
    file: Option<PathBuf>,
    /// `None` if it is the public one.
    generated: Option<GeneratedPassword>,
}

impl RootPasswords {
    /// The file from which the tasks of a cluster read it.
    pub(crate) fn file(&self, cluster: &str) -> Option<&Path> {
        self.0.get(cluster)?.file.as_deref()
    }

    /// Keeps the lists of hosts beside the kept passwords up to date, because members come and go.
    pub(crate) fn note_hosts(&self) {
        let kept = self.0.values().filter_map(|password| password.generated.as_ref());
        for password in kept.filter(|password| password.is_kept && password.path.exists()) {
            // Once no listed host is left, runs ask the members again.
            let _ = etcd_pki::password::note_hosts(&password.path, &password.hosts);
        }
    }

    /// Notes in the cluster what the planner needs to know about it.
    pub(crate) fn describe(&self, cluster: &mut Cluster) {
        let Some(password) = self.0.get(&cluster.name) else { return };
        cluster.generated_password.clone_from(&password.generated);
        cluster.members.iter_mut().for_each(|member| member.has_default_password = password.generated.is_none());
    }
}

impl<'a> Search<'a> {
    /// `answers` is the option `host_passwords`.
    pub(crate) fn new(
        inventory: &'a Inventory,
        secrets: &'a Secrets,
        steps: Steps,
        run_dir: Option<&'a Path>,
        answers: Option<&SecretString>,
        has_members: bool,
    ) -> Result<Self, Failure> {
        let answers = answers.map(|json| serde_json::from_str(json.expose_secret())).transpose();
        // The parser's message could quote a password.
        let answers =
            answers.map_err(|_| Failure::invalid_option("host_passwords lacks the lists hosts and passwords"))?;
        Ok(Self { inventory, secrets, steps, run_dir, answers, has_members })
    }

    /// The hosts that have to be asked for their password first.
    pub(crate) fn unasked_hosts(&self) -> Vec<String> {
        let clusters = self.inventory.cluster_hosts().filter(|_| self.run_dir.is_some());
        let unasked = clusters.filter(|(name, hosts)| self.origin(name, hosts) == Origin::Unasked);
        unasked.flat_map(|(_, hosts)| hosts).collect()
    }

    /// Gives each cluster without a password in the inventory its own.
    pub(crate) fn finish(&self, findings: &mut Findings) -> Result<RootPasswords, Failure> {
        let mut passwords = RootPasswords::default();
        for (name, hosts) in self.inventory.cluster_hosts() {
            let password = match self.origin(&name, &hosts) {
                Origin::Inventory => {
                    findings.problems.extend(self.partly_set(&name, &hosts));
                    findings.warnings.extend(self.public_in_inventory(&name, &hosts));
                    continue;
                }
                Origin::Kept => {
                    let kept = self.place(&name, &hosts);
                    RootPassword { file: Some(kept.path.clone()), generated: Some(kept) }
                }
                Origin::Found(password) if password == PUBLIC => {
                    self.report_public(&name, &hosts, findings);
                    RootPassword { file: self.hand_over(&run_name(&name), PUBLIC)?, generated: None }
                }
                Origin::Found(password) => self.unkept(&name, &hosts, &password)?,
                Origin::Presumed => {
                    let generated =
                        GeneratedPassword { is_kept: false, is_presumed: true, ..self.place(&name, &hosts) };
                    let file = self.hand_over(&format!("{}-presumed", run_name(&name)), &random()?)?;
                    RootPassword { file, generated: Some(generated) }
                }
                Origin::Nowhere if self.writes_password() => {
                    findings.problems.extend(self.needed_by_pigsty(&name, &hosts));
                    self.unkept(&name, &hosts, &random()?)?
                }
                // Modules need one. Another installer's cluster may have none, or that of Pigsty.
                Origin::Nowhere | Origin::Unasked => {
                    RootPassword { file: self.hand_over("etcd-public-password", PUBLIC)?, generated: None }
                }
            };
            passwords.0.insert(name, password);
        }
        Ok(passwords)
    }

    fn origin(&self, cluster: &str, hosts: &[String]) -> Origin {
        if hosts.iter().any(|host| self.secrets.sets_root(host)) {
            return Origin::Inventory;
        }
        let replaced = self.replaced(hosts);
        // While nobody logs in with the public password, a random one takes its place.
        let drops_public = self.writes_password() && !self.inventory.authenticates(hosts);
        let stays = |password: &String| Some(password) != replaced.as_ref() && !(drops_public && password == PUBLIC);
        if read(&self.place(cluster, hosts).path).is_some_and(|password| stays(&password)) {
            return Origin::Kept;
        }
        let Some(run_dir) = self.run_dir else { return Origin::Unasked };
        if let Some(password) = read(&run_dir.join(run_name(cluster))).filter(stays) {
            return Origin::Found(password);
        }
        let Some(answers) = &self.answers else {
            return if self.seems_new(hosts) { Origin::Presumed } else { Origin::Unasked };
        };
        let own = answers.hosts.iter().zip(&answers.passwords).filter(|(host, _)| hosts.contains(host));
        let found = own.filter_map(|(_, password)| password.clone()).filter(|password| !password.is_empty());
        most_likely(found.filter(stays)).map_or(Origin::Nowhere, Origin::Found)
    }

    /// Whether the run would create the cluster's CA, and inspects all its hosts before it uses the password. A run that asks them for
    /// addresses asks for the password too, at no cost.
    fn seems_new(&self, hosts: &[String]) -> bool {
        let Inventory { play_hosts, authorities, .. } = self.inventory;
        let lacks = |own: &Object| security::read(own).issues() && authorities.is_missing(own);
        let lacks_authority = |host: &String| self.inventory.hosts.get(host).is_some_and(lacks);
        let creates = self.inventory.converges() && self.steps.starts && !self.steps.clean && !self.has_members;
        creates
            && hosts.iter().all(|host| play_hosts.contains(host) && lacks_authority(host))
            && !self.is_pigsty(hosts)
            && self.inventory.unresolved(Vec::new()).is_none()
    }

    /// The password that this run replaces by a random one: `etcd_root_password_previous`.
    fn replaced(&self, hosts: &[String]) -> Option<String> {
        let changes_logins = self.inventory.converges() && self.steps.auth;
        hosts.iter().find_map(|host| self.secrets.previous(host)).filter(|_| changes_logins)
    }

    /// Whether the run gives members their password file, as a takeover does too.
    fn writes_password(&self) -> bool {
        self.inventory.configures || self.inventory.role == "etcd_adopt"
    }

    /// Where the cluster's password is kept, or would be.
    fn place(&self, cluster: &str, hosts: &[String]) -> GeneratedPassword {
        let variables = |host: &String| self.inventory.hosts.get(host);
        let dir = self.inventory.authorities.pki_dir(hosts.iter().find_map(variables)).join(DIRECTORY);

        let hosts = self.inventory.machines(hosts);
        let path = etcd_pki::password::file_of(&dir, cluster, &hosts);
        GeneratedPassword { path, hosts, is_kept: true, is_presumed: false }
    }

    fn unkept(&self, cluster: &str, hosts: &[String], password: &str) -> Result<RootPassword, Failure> {
        let place = self.place(cluster, hosts);
        // A job of AWX would keep it again each time.
        let is_kept = crate::identity::is_deleted_after_job(&place.path);
        let file = self.hand_over(&run_name(cluster), password)?;
        Ok(RootPassword { file, generated: Some(GeneratedPassword { is_kept, ..place }) })
    }

    /// Writes the password for the tasks of this run. Ansible deletes the directory when it ends.
    fn hand_over(&self, name: &str, password: &str) -> Result<Option<PathBuf>, Failure> {
        let Some(path) = self.run_dir.map(|dir| dir.join(name)) else { return Ok(None) };
        files::write_atomic(&path, password.as_bytes(), None, 0o600).map_err(|error| files::unwritten(&path, error))?;
        Ok(Some(path))
    }

    /// Refuses to configure a cluster that everybody can enter. Other runs go on, because they save and repair it.
    fn report_public(&self, cluster: &str, hosts: &[String], findings: &mut Findings) {
        if !self.inventory.authenticates(hosts) {
            return;
        }
        let generate = Playbook::Etcd.run().limit(cluster).set("etcd_root_password_previous", PUBLIC);
        let refusal = if self.is_pigsty(hosts) {
            refusal!(PublicPassword, cluster;
                "cluster {cluster} has the root password {PUBLIC}, which is public: to replace it, add the lines \"etcd_root_password: NEW_PASSWORD\" and \"etcd_root_password_previous: {PUBLIC}\" to the vars of the group all; to keep it, add \"etcd_root_password: {PUBLIC}\"")
        } else {
            refusal!(PublicPassword, cluster, generate = generate;
                "cluster {cluster} has the root password {PUBLIC}, which is public: to keep it, add the line \"etcd_root_password: {PUBLIC}\" to the vars of its group in the inventory; to replace it by a random one, after which clients with the old one fail: {generate}")
        };
        findings.refuse_if(self.inventory.converges(), [refusal]);
    }

    fn public_in_inventory(&self, cluster: &str, hosts: &[String]) -> Option<String> {
        let is_public = hosts.iter().any(|host| self.secrets.root(host).is_some_and(|password| password == PUBLIC));
        (is_public && self.inventory.authenticates(hosts)).then(|| {
            format!("cluster {cluster} has the root password {PUBLIC} in the inventory, which is public: change etcd_root_password")
        })
    }

    fn partly_set(&self, cluster: &str, hosts: &[String]) -> Option<Refusal> {
        let in_run = hosts.iter().filter(|host| self.inventory.play_hosts.contains(host));
        let unset: Vec<&str> = in_run.filter(|host| !self.secrets.sets_root(host)).map(String::as_str).collect();
        (!unset.is_empty()).then(|| {
            refusal!(SettingsDiffer, cluster;
                "etcd_root_password is not set on {}, unlike on other hosts of cluster {cluster}: set it for the whole cluster", listed(&unset))
        })
    }

    fn needed_by_pigsty(&self, cluster: &str, hosts: &[String]) -> Option<Refusal> {
        (self.is_pigsty(hosts) && self.inventory.authenticates(hosts)).then(|| {
            refusal!(PasswordUnset, cluster;
                "the inventory has variables of Pigsty, whose other roles would log in to cluster {cluster} with {PUBLIC} instead of a random password: add the line \"etcd_root_password: YOUR_PASSWORD\" to the vars of the group all")
        })
    }

    fn is_pigsty(&self, hosts: &[String]) -> bool {
        hosts.iter().any(|host| self.inventory.pigsty_hosts.contains(host))
    }
}

/// The name of a cluster's file in the directory of the run.
fn run_name(cluster: &str) -> String {
    format!("etcd-password-{}", base16ct::lower::encode_string(cluster.as_bytes()))
}

/// The content of a password file, as the lookup `file` returns it unless Ansible Vault has encrypted it.
fn read(path: &Path) -> Option<String> {
    let text = std::fs::read_to_string(path).ok()?;
    Some(text.trim_end().to_owned()).filter(|password| !password.is_empty())
}

/// The password of most hosts. A host gets a new password after etcd has it, so any other one is newer than the public one.
fn most_likely(passwords: impl Iterator<Item = String>) -> Option<String> {
    let counts = passwords.sorted().dedup_with_count();
    counts.max_by_key(|(count, password)| (password != PUBLIC, *count)).map(|(_, password)| password)
}

/// 128 random bits. The first letter keeps YAML and shells from reading it as a number.
fn random() -> Result<String, Failure> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)
        .map_err(|error| Failure::new(Fault::Io, format!("cannot generate a password: {error}")))?;
    Ok(format!("r{}", base16ct::lower::encode_string(&bytes)))
}
