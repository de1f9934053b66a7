//! Observes the host: installed version, unit, data directory and pending changes.

use crate::info::own::Own;
use crate::info::{InfoRequest, MemberAnswers, executable, supervised};
use etcd_catalog::Lineage;
use etcd_config::upgrade::{advisories, security_floor};
use etcd_config::version::Version;
use etcd_database::member;
use etcd_facts::backup::{CHOSEN_DRILL, DRILLED_COPIES, Drill, JobStatus};
use etcd_facts::{
    AuthEffects, Backups, Data, DataState, Fact, Facts, Installed, Log, ProcessPlace, StoppedMember, clock, hex,
};
use etcd_host::facts::{MemberPaths, installer};
use etcd_host::patching::unattended;
use etcd_host::release::{self, Releases};
use etcd_host::running::{self, StartedSettings};
use etcd_host::supervisor::Supervisor;
use etcd_host::{access, fapolicyd, firewall, instance, mark};
use etcd_local::datadir::{self, DataDir};
use etcd_os::files::{read_parsed, recorded};
use etcd_os::mounts;
use etcd_os::process::file_id;
use etcd_os::systemd::{self, Unit};
use etcd_snapshots::origin;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The facts of the host.
pub(crate) struct Host {
    binary: Option<PathBuf>,
    pub(crate) unit: Unit,
    pub(crate) data: DataDir,
    pending: Vec<String>,
    certificate: Option<Fact<Installed>>,
    restore: Option<Value>,
    log: Option<Log>,
    left_wal: bool,
    force_new_cluster: bool,
    unmounted: Option<PathBuf>,
    own: Own,
    pub(crate) facts: etcd_facts::Host,
    /// The client URLs of the running process, which may differ from those in the configuration file.
    pub(crate) client_urls: Vec<String>,
}

/// Observes the host. Missing files are no errors, and neither is a missing systemd.
pub(crate) fn observe(params: &InfoRequest) -> Host {
    let binary = etcd_host::executable::etcd(&params.binary);
    let unit = systemd::show(&params.unit).unwrap_or_else(|failure| Unit::unknown(&params.unit, failure));
    let supervisor = etcd_host::supervisor::of_data(&params.data_dir);
    let supervised = supervised::observe(supervisor.as_ref());
    let pending = if supervised.is_some() { Vec::new() } else { running::pending(&params.files, &unit) };
    let restore = noted(&params.restore_file);
    let log = params.log.then(|| member::log_end(&params.data_dir, params.wal_dir.as_deref())).flatten();
    let left_wal = datadir::left_log(&params.data_dir, params.wal_dir.as_deref());
    let force_new_cluster = datadir::is_marked_force_new_cluster(&params.data_dir);
    let unmounted = [Some(&params.data_dir), params.wal_dir.as_ref()].into_iter().flatten();
    let unmounted = unmounted.filter_map(|directory| mounts::unmounted(directory)).next();
    let wanted = MemberPaths {
        data_dir: &params.data_dir,
        wal_dir: params.wal_dir.as_deref(),
        config_file: &params.files.config_file,
        runtime_dir: &params.files.runtime_dir,
    };
    // It takes long, and the timer for metrics asks each minute.
    let firewall = if params.probe.is_empty() { None } else { firewall::observe() };
    let mut facts = etcd_facts::Host {
        members: member::listed(&params.data_dir, params.wal_dir.as_deref()),
        firewall,
        old_systemd: systemd::version().filter(|version| *version < systemd::OLDEST),
        paths: access::observe(&params.data_dir, params.wal_dir.as_deref(), binary.as_deref()),
        untrusted: fapolicyd::observe(binary.as_deref()),
        snapshot_room: params
            .snapshot_dirs
            .iter()
            .filter_map(|dir| etcd_local::space::for_snapshot(dir, &params.data_dir))
            .collect(),
        automatic_reboot: params.timers.then(unattended::automatic_reboot).flatten(),
        ..etcd_host::facts::observe(&wanted, &unit, supervised)
    };
    if let Some(pod) = &mut facts.pod {
        pod.bootstrapped = member::is_bootstrapped(&params.data_dir, params.wal_dir.as_deref());
        let status = params.backup_status_dir.join("status.json");
        pod.contradicted_by = origin::contradiction(&params.data_dir, params.wal_dir.as_deref(), &status);
    }
    let certificate = certificate(params, &facts, supervisor.as_ref());
    let (data, own) = (params.data(), Own::observe(params));
    if matches!(data, DataDir::Absent) {
        facts.stopped = stopped_members(params, &facts);
        let directories = facts.stopped.iter().map(|stopped| stopped.data_dir.clone());
        facts.describable =
            directories.filter(|path| etcd_host::supervisor::of_data(path).supervised().is_some()).collect();
    }
    // Our unit does not start without its data, but that of another installer creates a cluster. Once data that was restored by hand
    // runs, its entries are counted anew, and only its keys can be compared.
    let runs = facts.processes.known().into_iter().flatten().any(|process| process.place == ProcessPlace::Here);
    let is_in_doubt =
        facts.has_other_installer() && (!runs || data.identity().is_some_and(|identity| identity.by_etcd));
    if is_in_doubt || matches!(data, DataDir::Absent) {
        facts.displaced = super::displaced::observe(&params.data_dir);
    }
    let unmounted = unmounted.or_else(|| own.unmounted(params, &data));
    let client_urls = StartedSettings::read(&params.files).client_urls;
    Host {
        binary,
        unit,
        data,
        pending,
        certificate,
        restore,
        log,
        left_wal,
        force_new_cluster,
        unmounted,
        own,
        facts,
        client_urls,
    }
}

/// The member's certificate. That of another installer is not where runs put theirs.
fn certificate(params: &InfoRequest, facts: &etcd_facts::Host, supervisor: &dyn Supervisor) -> Option<Fact<Installed>> {
    let read = |path: &Path| etcd_pki::ca::installed(path, &params.files.ca_file);
    let config = facts.supervised.as_ref().and_then(|_| supervisor.settings(&params.data_dir).ok()?);
    let named = config.as_ref().and_then(|config| config.get("client-transport-security")?["cert-file"].as_str());
    read(named.map_or(&params.cert_file, Path::new)).or_else(|| read(&instance::cert_file(facts.unmanaged()?.pid)?))
}

fn stopped_members(params: &InfoRequest, facts: &etcd_facts::Host) -> Vec<StoppedMember> {
    let running = facts.processes.known().into_iter().flatten().map(|process| &process.data_dir);
    let known = Vec::from_iter(running.chain([&params.data_dir]).map(|path| file_id(path)));
    let found = installer::data_directories(Path::new("/")).into_iter();
    found.filter(|(path, _)| !known.contains(&file_id(path))).map(|(path, unit)| member::stopped(path, unit)).collect()
}

impl Host {
    /// Whether its supervisor has the member running.
    pub(crate) fn runs(&self) -> bool {
        self.unit.is_running() || self.facts.supervised.as_ref().is_some_and(|member| member.runs)
    }

    /// Converts the facts for the result, and adds those from querying the member and its cluster (`said`).
    pub(crate) fn facts(mut self, params: &InfoRequest, said: MemberAnswers) -> Facts {
        let version = self.version(said.running.as_deref());
        let was_in_use = self.data.identity().is_some_and(|identity| identity.had_leader);
        if was_in_use && !self.facts.has_other_installer() {
            let running =
                said.running.clone().or_else(|| executable::of_deleted(self.unit.main_pid, self.binary.as_deref()?));
            self.facts.replaced_release =
                version.and_then(|installed| executable::replaced(params, installed, running.as_deref()));
        }

        Facts {
            version: version.map(|version| version.to_string()),
            advisories: version
                .into_iter()
                .flat_map(advisories)
                .map(|known| format!("{}: {}", known.id, known.effect))
                .collect(),
            security_floor: version.and_then(|version| security_floor(version.series())).map(|floor| floor.to_string()),
            data: self.data(),
            note: self.own.note(params, &self.data),
            configured: self.own.founding,
            unit_etcd: executable::of_unit(params, &self.unit, self.binary.as_deref(), said.running.as_deref())
                .filter(|_| matches!(self.data, DataDir::Member(_))),
            architecture: release::ARCHITECTURE.to_owned(),
            lacks_etcdutl: self.binary.as_deref().zip(version).is_some_and(|(etcd, version)| {
                version.series() == (3, 5) && etcd_host::etcdutl::of(etcd, version, &Releases::of_members()).is_none()
            }),
            binary: self.binary,
            unit: self.unit,
            pending: self.pending,
            client_urls: self.client_urls,
            serving: said.running.is_some(),
            connection_error: None,
            learner: said.learner,
            upgrading: Releases::of_members().previous().is_some(),
            certificate: self.certificate,
            certificate_request: None,
            perf: None,
            configuration_changes: None,
            changes_peer_certificate: false,
            has_other_password: false,
            authentication_changes: None,
            authentication_effects: AuthEffects::default(),
            logins: None,
            restore: self.restore,
            host: self.facts,
            cluster: said.cluster,
            cluster_error: said.cluster_error,
            answering: said.answering,
            space: etcd_local::space::observe(&params.data_dir, params.wal_dir.as_deref()),
            timers: params.timers.then(etcd_scheduled::timers),
            schedules: (params.cluster || params.jobs.is_some())
                .then(etcd_scheduled::InstalledJobs::read)
                .unwrap_or_default()
                .0,
            job_differences: Vec::new(),
            clock: clock::now().as_second(),
            backups: backups(
                &params.backup_status_dir,
                &params.files.config_file.with_file_name("backup.json"),
                &self.data,
            )
            .map(|backups| with_storage(params, backups)),
        }
    }

    fn data(&self) -> Data {
        let none = Data { unmounted: self.unmounted.clone(), ..Data::default() };
        match &self.data {
            DataDir::Absent => Data { state: DataState::Absent, left_wal: self.left_wal, ..none },
            DataDir::Member(identity) => Data {
                state: DataState::Member,
                member_id: Some(hex(identity.member_id)),
                cluster_id: Some(hex(identity.cluster_id)),
                had_leader: identity.had_leader,
                log: self.log,
                alone: self.force_new_cluster,
                ..none
            },
            DataDir::Unreadable { reason } => Data {
                state: DataState::Unreadable,
                reason: Some(reason.clone()),
                alone: self.force_new_cluster,
                ..none
            },
        }
    }

    /// The installed version. If the running process uses this executable, it has reported its version already.
    /// Otherwise the executable is run, which takes about 15 ms.
    fn version(&self, running: Option<&str>) -> Option<Version> {
        // After a takeover, a unit would start the etcd that the inventory selects.
        if let Some(member) = self.facts.supervised.as_ref().filter(|member| member.unit.is_none()) {
            return running.or(member.version.as_deref())?.parse().ok();
        }
        let binary = self.binary.as_deref()?;
        let same = runs(self.unit.main_pid, binary);
        running
            .filter(|_| same)
            .and_then(|version| version.parse().ok())
            .or_else(|| etcd_local::executable::etcd_version(binary))
    }
}

/// Whether the process runs this file, not one that has been replaced since.
fn runs(pid: u32, binary: &Path) -> bool {
    pid != 0 && file_id(Path::new(&format!("/proc/{pid}/exe"))).is_some_and(|running| file_id(binary) == Some(running))
}

/// What `etcd-backup` has noted of its last runs. Without any, its configuration tells whether there will be one.
fn backups(directory: &Path, config: &Path, data: &DataDir) -> Option<Backups> {
    let last = |status: &JobStatus<Value>, field: &str| Some(status.last.as_ref()?[field].as_str()?.to_owned());
    let drill: Option<JobStatus<Value>> = recorded(&directory.join("drill.json"));
    let chosen: Option<Drill> = recorded(&directory.join(CHOSEN_DRILL));
    let drills = Backups {
        drilled_at: drill
            .as_ref()
            .and_then(|drill| last(drill, "finished_at"))
            .max(chosen.map(|drill| drill.finished_at)),
        drilled_copies: recorded(&directory.join(DRILLED_COPIES)).unwrap_or_default(),
        recorder: etcd_scheduled::recorder_status(directory),
        ..Backups::default()
    };
    let Some(backup) = recorded::<JobStatus<Value>>(&directory.join("status.json")) else {
        return mark::is_ours(config).then_some(drills);
    };

    let displaced = data.identity().and_then(|identity| origin::displaced(&origin::of_cluster(identity.cluster_id)));
    let is_own = displaced.is_none_or(|id| !Lineage::of(last(&backup, "cluster_id")).has(&id));
    Some(Backups {
        taken_at: last(&backup, "taken_at").filter(|_| is_own),
        error: backup.error,
        destinations: backup.destinations,
        drill_error: drill.and_then(|drill| drill.error),
        ..drills
    })
}

/// Only the status lists the directory of the snapshots, whose disk may hang.
fn with_storage(params: &InfoRequest, backups: Backups) -> Backups {
    let settings = params.files.config_file.with_file_name("backup.json");
    Backups { storage: params.timers.then(|| etcd_scheduled::storage(&settings)).flatten(), ..backups }
}

/// Reads the record of a restore. An unreadable record is reported, not treated as missing.
fn noted(path: &Path) -> Option<Value> {
    read_parsed(path, |text| serde_json::from_str(text)).unwrap_or_else(|problem| Some(json!({ "error": problem })))
}
