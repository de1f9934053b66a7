//! What one server needs: certificates, entries in its configuration, files of rules, and then a reload.

use crate::alerts::{self, AlertScope};
use crate::api::Expected;
use crate::entries::{self, Entry};
use crate::files::{self, HEADER, own_directory};
use crate::jobs::{self, Jobs};
use crate::server::Server;
use crate::{MonitorRequest, validate};
use etcd_errors::{Failure, Findings, Refusal, refusal};
use etcd_facts::desired::{CertificateFiles, CertificateSettings};
use etcd_facts::{Context, Diff, File, Monitored, Object, Outcome, Policy, clock};
use etcd_files::{FilesReport, FilesRequest};
use etcd_host::mark;
use etcd_os::files::{existing, parent, remove, resolved, sync_dir, unwritten, write_atomic, write_public};
use jiff::{SignedDuration, Timestamp};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, getegid, geteuid};
use serde_json::json;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

const CLIENT_FILES: [&str; 3] = ["ca.crt", "client.crt", "client.key"];

/// The changes for a server.
pub(crate) struct ServerPlan<'a> {
    pub server: &'a Server,
    /// The certificates that are missing or due.
    pub certificates: Vec<CertificateSettings>,
    /// The directories above all its certificates.
    directories: Vec<PathBuf>,
    /// The CAs and certificates with which it scrapes.
    client_files: Vec<PathBuf>,
    /// The new content of its configuration file, if that changes.
    config: Option<String>,
    /// Only of our entries, because the rest may have passwords.
    diff: Vec<Diff>,
    /// The files of rules that change, with their content.
    rules: Vec<(PathBuf, String)>,
    /// The rules, certificates and keys of clusters that are no longer monitored.
    obsolete: Vec<PathBuf>,
    pub expected: Expected,
}

impl<'a> ServerPlan<'a> {
    /// `None` if it is refused.
    pub(crate) fn of(server: &'a Server, params: &MonitorRequest, findings: &mut Findings) -> Option<Self> {
        let mut plan = Self {
            server,
            certificates: Vec::new(),
            directories: Vec::new(),
            client_files: Vec::new(),
            config: None,
            diff: Vec::new(),
            rules: Vec::new(),
            obsolete: obsolete(server, params),
            expected: Expected::default(),
        };
        let planned = plan.add_rules(params).and_then(|()| plan.add_jobs(params));
        planned.map(|()| plan).map_err(|problem| findings.problems.push(problem)).ok()
    }

    fn add_rules(&mut self, params: &MonitorRequest) -> Result<(), Refusal> {
        let Some(rules) = &self.server.rules else { return Ok(()) };
        for (name, cluster) in params.watched() {
            let settings = serde_json::from_value(cluster.alerts.clone()).map_err(
                |error| refusal!(InvalidVariable, name; "the alerts of cluster {name} cannot be read: {error}"),
            )?;
            let scope = AlertScope::Cluster { name, has_group: cluster.has_group, interval: cluster.interval };
            let text = format!("{HEADER}{}", alerts::rules(scope, &settings));
            let path = rules.file(name);
            self.expected.add_rules(&text);
            if std::fs::read_to_string(&path).ok().as_ref() != Some(&text) {
                let foreign = mark::foreign(&path).filter(|_| params.foreign_files != Policy::Backup);
                mark::refusal(&self.server.name, &Vec::from_iter(&foreign)).map_or(Ok(()), Err)?;
                validate::rules(self.server, &text)?;
                self.rules.push((path, text));
            }
        }
        Ok(())
    }

    fn add_jobs(&mut self, params: &MonitorRequest) -> Result<(), Refusal> {
        let Some(path) = &self.server.config else { return Ok(()) };
        let name = &self.server.name;
        let refused = |problem: String| refusal!(ServerConfiguration, name; "{} of {name} {problem}", path.display());
        let before =
            existing(std::fs::read_to_string(path)).map_err(|error| refused(format!("cannot be read: {error}")))?;
        let before = before.or(params.dir.as_ref().map(|_| String::new()));
        let before =
            before.ok_or_else(|| refused("does not exist: start the server with the full path of its file".into()))?;
        let config = entries::read(&before).map_err(|problem| refused(format!("{problem}: correct it")))?;
        let mut after = before.clone();
        for entry in self.entries(params, &config, path)? {
            after = entry.set(&after).map_err(refused)?;
            let [old, new] = [entry.present(&config), entry.value.as_ref()].map(|value| entry.block(value));
            self.diff.extend((old != new).then(|| Diff::of(path.display().to_string(), old, new)));
        }
        // A reload would fail for what is wrong with it already. Our own entries may lack files that this run writes.
        let removes = params.clusters.values().any(|cluster| cluster.desired == Some(false));
        let lacks_files = (removes || !self.certificates.is_empty()) && jobs::has_ours(&config);
        if (after != before || !self.rules.is_empty()) && !lacks_files {
            validate::config(self.server, path)?;
        }
        self.config = (after != before).then_some(after);
        Ok(())
    }

    fn entries(&mut self, params: &MonitorRequest, config: &Object, path: &Path) -> Result<Vec<Entry>, Refusal> {
        // The directory on the controller can be copied anywhere, because paths are relative to the configuration file.
        let shown =
            |path: &Path| params.dir.as_ref().and_then(|dir| path.strip_prefix(dir).ok()).unwrap_or(path).to_owned();
        let targets_dir = shown(&params.targets_dir());
        let has_own = jobs::has_own(config, path, &params.targets_dir());
        let mut entries = Vec::new();
        for (name, cluster) in &params.clusters {
            let jobs = Jobs { name, cluster, targets_dir: &targets_dir };
            let (mut members, nodes) = (jobs.members(None), jobs.nodes());
            if cluster.desired == Some(false) {
                entries.extend([members, nodes].map(|entry| Entry { value: None, ..entry }));
                continue;
            }
            let present = members.present(config);
            if has_own {
                members.value = None;
            } else if params.sets_up(cluster) || present.is_some() {
                let files = self.client_files(params, name, cluster)?;
                self.client_files.extend(files.iter().flatten().cloned());
                members =
                    jobs.members(files.map(|files| files.map(|file| shown(&file).display().to_string())).as_ref());
                if self.server.daemon.as_ref().is_some_and(|daemon| daemon.program != "prometheus") {
                    jobs::follow_ca(&mut members);
                }
            }
            if params.sets_up(cluster) {
                self.expected.add_targets(name, cluster);
                entries.extend([members, nodes]);
            } else {
                entries.extend([members, nodes].into_iter().filter_map(|entry| following(entry, config)));
            }
        }
        if let Some(rules) = self.server.rules.as_ref().filter(|_| params.watches()) {
            let value = Some(json!(shown(&rules.directory).join("*.yml")));
            entries.push(Entry { list: "rule_files", name: "quorum-etcd/rules".into(), value });
        }
        Ok(entries)
    }

    /// The CA, the certificate and the key with which the server scrapes a cluster, if it needs them.
    fn client_files(
        &mut self,
        params: &MonitorRequest,
        name: &str,
        cluster: &Monitored,
    ) -> Result<Option<[PathBuf; 3]>, Refusal> {
        if !cluster.tls || cluster.files.is_some() {
            return Ok(cluster.files.clone().filter(|_| cluster.tls));
        }
        let mut certificate = cluster.certificate.clone().ok_or_else(|| {
            refusal!(ScraperCertificate, name;
                "no run can issue a certificate with which {} scrapes cluster {name}, because etcd_cert_method is files: put one on its host, and set etcd_monitor_ca_file, etcd_monitor_cert_file and etcd_monitor_key_file; or serve metrics without TLS, with listen-metrics-urls in etcd_config_extra",
                self.server.name)
        })?;
        let all = params.root().join("certificates");
        let own = all.join(self.server.stem());
        let files = CLIENT_FILES.map(|file| own.join(name).join(file));
        let (user, group) =
            self.server.daemon.as_ref().map_or((geteuid().as_raw(), getegid().as_raw()), |daemon| daemon.owner);
        let ([ca_file, cert_file, key_file], owner, group) = (files.clone(), user.to_string(), group.to_string());
        certificate.files = Some(CertificateFiles { ca_file, cert_file, key_file, owner, group });
        let program = self.server.daemon.as_ref().map_or("prometheus", |daemon| &daemon.program);
        certificate.subject_alt_names = vec![format!("{program}.invalid")];
        let found = etcd_pki::preview(&certificate.clone().into()).map_err(
            |failure| refusal!(CertificateFailed, name; "the certificate of {}: {}", self.server.name, failure.msg),
        )?;
        self.certificates.extend(found.is_due.then_some(certificate));
        self.directories = vec![all, own];
        Ok(Some(files))
    }

    /// When the last of the files was written that the server reads for these clusters. What it did before shows nothing.
    pub(crate) fn changed_at(&self, params: &MonitorRequest) -> Timestamp {
        let rules = self.server.rules.iter().flat_map(|rules| params.clusters.keys().map(|name| rules.file(name)));
        let files =
            self.client_files.iter().chain(&self.server.config).cloned().chain(rules).chain(files::targets(params));
        let times = files.filter_map(|file| Timestamp::try_from(etcd_os::files::modified(&file)?).ok());
        // A copied file may have a time of another clock.
        let now = clock::now();
        times.filter(|time| *time <= now + SignedDuration::from_secs(1)).max().unwrap_or_default()
    }

    /// The file that says that a reload is due. It outlasts a run that is killed between the writes and the reload.
    fn mark(&self, params: &MonitorRequest) -> PathBuf {
        params.root().join(format!(".reload-{}", self.server.stem()))
    }

    /// Writes that file if anything changes. All servers get it first, because they may read the same rules.
    pub(crate) fn announce(&self, params: &MonitorRequest) -> Result<(), Failure> {
        let mark = self.mark(params);
        let changes = self.config.is_some() || !self.rules.is_empty() || !self.obsolete.is_empty();
        if changes { write_public(&mark, "") } else { Ok(()) }
    }

    /// Writes the files, and lets the server read them.
    pub(crate) fn apply(&self, params: &MonitorRequest, context: &Context) -> Result<Outcome<FilesReport>, Failure> {
        let mut directories: Vec<_> = self.directories.iter().map(|path| own_directory(path)).collect();
        let rules = self.server.rules.iter().filter(|_| params.watches());
        directories.extend(rules.map(|rules| own_directory(&rules.directory).preserved()));
        let files = self.obsolete.iter().map(File::absent).collect();
        let set = FilesRequest { directories, files, foreign_files: Policy::Replace, ..FilesRequest::default() };
        let mut outcome = set.prepare(&Context::default())?.apply(context)?;
        let mark = self.mark(params);
        if self.config.is_none() && self.rules.is_empty() && !mark.exists() {
            return Ok(outcome);
        }
        outcome.changed = true;
        outcome.diff.extend(self.diff.iter().cloned());
        for (path, text) in &self.rules {
            let before = std::fs::read_to_string(path).unwrap_or_default();
            outcome.diff.push(Diff::of(path.display().to_string(), before, text));
        }
        if context.check_mode {
            return Ok(outcome);
        }
        let config = self.server.config.as_ref().zip(self.config.as_ref());
        let staged = config.map(|(path, text)| self.stage(path, text)).transpose()?;
        for (path, _) in self.rules.iter().filter(|(path, _)| mark::foreign(path).is_some()) {
            mark::keep(path).map_err(|error| unwritten(path, error))?;
        }
        self.rules.iter().try_for_each(|(path, text)| write_public(path, text))?;
        if let Some((staged, path)) = staged {
            let renamed = std::fs::rename(staged, &path).and_then(|()| sync_dir(parent(&path)));
            renamed.map_err(|error| unwritten(&path, error))?;
        }
        if let Some(daemon) = &self.server.daemon {
            kill(Pid::from_raw(daemon.pid), Signal::SIGHUP)
                .map_err(|error| Failure::io(format!("reload {}", daemon.unit), error))?;
        }
        remove(&mark).map_err(|error| unwritten(&mark, error))?;
        Ok(outcome)
    }

    /// Writes the new configuration beside the present one, because paths in it may be relative, and has it validated. Returns that file,
    /// and the one that it replaces.
    fn stage(&self, path: &Path, text: &str) -> Result<(PathBuf, PathBuf), Failure> {
        let real = resolved(path);
        let present = std::fs::metadata(&real).ok();
        let (owner, mode) =
            present.map_or((None, 0o644), |file| (Some((file.uid(), file.gid())), file.mode() & 0o7777));
        let write = |beside: &Path| {
            let staged = beside.with_file_name(".quorum-etcd-new");
            write_atomic(&staged, text.as_bytes(), owner, mode).map_err(|error| unwritten(beside, error))?;
            Ok::<_, Failure>(staged)
        };
        let tried = write(path)?;
        let problems = Vec::from_iter(validate::config(self.server, &tried).err());
        remove(&tried).map_err(|error| unwritten(&tried, error))?;
        if let Some(problem) = problems.first() {
            let msg = format!("{problem}; {} is unchanged, and nothing was reloaded", path.display());
            return Err(Failure { msg, ..problem.clone().into() }.with("refusals", &problems));
        }
        Ok((write(&real)?, real))
    }
}

fn obsolete(server: &Server, params: &MonitorRequest) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for (name, _) in params.clusters.iter().filter(|(_, cluster)| cluster.desired == Some(false)) {
        let certificates = params.root().join("certificates").join(server.stem()).join(name);
        paths.extend(CLIENT_FILES.map(|file| certificates.join(file)).into_iter().filter(|path| path.exists()));
        paths.extend(server.rules.as_ref().map(|rules| rules.file(name)).filter(|path| mark::is_ours(path)));
    }
    paths
}

/// An existing job with what has to follow its cluster: the place of the targets, and TLS.
fn following(mut entry: Entry, config: &Object) -> Option<Entry> {
    let (mut job, wanted) = (entry.present(config)?.clone(), entry.value?);
    for key in ["file_sd_configs", "params", "scheme", "tls_config"].into_iter().filter(|key| !wanted[key].is_null()) {
        job[key] = wanted[key].clone();
    }
    entry.value = Some(job);
    Some(entry)
}
