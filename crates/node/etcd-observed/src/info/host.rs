//! Observes the host: installed version, unit, data directory and pending changes.

use crate::info::{InfoRequest, displaced, executable, own, supervised};
use etcd_catalog::Lineage;
use etcd_config::upgrade::{advisories, security_floor};
use etcd_config::version::Version;
use etcd_database::member;
use etcd_facts::autopilot::{AUTOPILOT_STATUS, AutopilotStatus};
use etcd_facts::backup::{BACKUP_STATUS, Backup, CHOSEN_DRILL, DRILL_STATUS, DRILLED_COPIES, Drill};
use etcd_facts::{
    Backups, Data, DataState, Fact, Facts, Installed, MemberRecord, StoppedMember, Supervised, clock, hex,
};
use etcd_host::facts::{MemberPaths, installer};
use etcd_host::patching::unattended;
use etcd_host::release::{self, Releases};
use etcd_host::running::{self, StartedSettings, StartupFiles};
use etcd_host::supervisor::Supervisor;
use etcd_host::{access, fapolicyd, firewall, instance, mark};
use etcd_local::datadir::{self, DataDir};
use etcd_local::space;
use etcd_os::files::{read_parsed, recorded};
use etcd_os::mounts;
use etcd_os::process::file_id;
use etcd_os::systemd::{self, Unit};
use etcd_snapshots::{origin, status};
use serde_json::{Value, json};
use std::path::Path;

/// The facts of the host, while its member and its cluster are asked for theirs.
pub(crate) struct Host {
    pub(crate) facts: Facts,
    pub(crate) data: DataDir,
    /// The version that the member reports. `None` if it does not serve.
    pub(crate) running: Option<String>,
    record: Result<Option<MemberRecord>, String>,
}

/// Observes the host. Missing files are no errors, and neither is a missing systemd.
pub(crate) fn observe(params: &InfoRequest) -> Host {
    let (data_dir, wal_dir) = (params.data_dir.as_path(), params.wal_dir.as_deref());
    let binary = etcd_host::executable::etcd(&params.binary);
    let unit = systemd::show(&params.unit).unwrap_or_else(|failure| Unit::unknown(&params.unit, failure));
    let supervisor = etcd_host::supervisor::of_data(data_dir);
    let supervised = supervised::observe(supervisor.as_ref());
    let pending = if supervised.is_some() { Vec::new() } else { running::pending(&params.files, &unit) };
    let mut facts = Facts { binary, unit, pending, restore: noted(&params.restore_file), ..Facts::default() };

    facts.data.log = params.log.then(|| member::log_end(data_dir, wal_dir)).flatten();
    facts.data.left_wal = datadir::left_log(data_dir, wal_dir);
    facts.data.alone = datadir::is_marked_force_new_cluster(data_dir);
    let unmounted = [data_dir].into_iter().chain(wal_dir).find_map(mounts::unmounted);

    facts.host = machine(params, &facts, supervised);
    facts.certificate = certificate(params, &facts.host, supervisor.as_ref());
    let data = params.data();
    facts.configured = read_parsed(&params.files.config_file, own::founding).transpose().map(Fact::from);
    let record = etcd_host::own::read(&etcd_host::own::path(&params.files.config_file));
    add_other_data(params, &data, &mut facts.host);

    facts.data.unmounted = unmounted.or_else(|| own::unmounted(record.as_ref().ok()?.as_ref()?, params, &data));
    facts.client_urls = StartedSettings::read(&params.files).client_urls;
    Host { facts, data, running: None, record }
}

/// What is checked before anything is written on the host.
fn machine(params: &InfoRequest, facts: &Facts, supervised: Option<Supervised>) -> etcd_facts::Host {
    let (data_dir, wal_dir) = (params.data_dir.as_path(), params.wal_dir.as_deref());
    let StartupFiles { config_file, runtime_dir, .. } = &params.files;
    let wanted = MemberPaths { data_dir, wal_dir, config_file, runtime_dir };

    let mut host = etcd_facts::Host {
        // It takes long, and the autopilot asks each minute.
        firewall: if params.probe.is_empty() { None } else { firewall::observe() },
        members: member::listed(data_dir, wal_dir),
        old_systemd: systemd::version().filter(|version| *version < systemd::OLDEST),
        paths: access::observe(data_dir, wal_dir, facts.binary.as_deref()),
        untrusted: fapolicyd::observe(facts.binary.as_deref()),
        snapshot_room: params.snapshot_dirs.iter().filter_map(|dir| space::for_snapshot(dir, data_dir)).collect(),
        automatic_reboot: params.timers.then(unattended::automatic_reboot).flatten(),
        ..etcd_host::facts::observe(&wanted, &facts.unit, supervised)
    };
    if let Some(pod) = &mut host.pod {
        pod.bootstrapped = member::is_bootstrapped(data_dir, wal_dir);
        pod.contradicted_by = origin::contradiction(data_dir, wal_dir, &params.backup_status_dir.join(BACKUP_STATUS));
    }
    host
}

/// Adds the data in other directories, if that may be the member's.
fn add_other_data(params: &InfoRequest, data: &DataDir, host: &mut etcd_facts::Host) {
    if *data == DataDir::Absent {
        host.stopped = stopped_members(params, host);
        let directories = host.stopped.iter().map(|stopped| stopped.data_dir.clone());
        host.describable =
            directories.filter(|path| etcd_host::supervisor::of_data(path).supervised().is_some()).collect();
    }

    // Our unit does not start without its data, but that of another installer creates a cluster. Once data that was restored by hand
    // runs, its entries are counted anew, and only its keys can be compared.
    let is_by_etcd = data.identity().is_some_and(|identity| identity.by_etcd);
    let is_in_doubt = host.has_other_installer() && (host.process().is_none() || is_by_etcd);
    if is_in_doubt || *data == DataDir::Absent {
        host.displaced = displaced::observe(&params.data_dir);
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
        self.facts.unit.is_running() || self.facts.host.supervised.as_ref().is_some_and(|member| member.runs)
    }

    /// Completes the facts, after the member and its cluster were asked.
    pub(crate) fn finish(mut self, params: &InfoRequest) -> Facts {
        self.add_release(params);
        let reads_schedules = params.cluster || params.jobs.is_some();
        Facts {
            data: self.data(),
            note: self.record.transpose().map(|read| read.map(|record| own::note(record, params, &self.data)).into()),
            architecture: release::ARCHITECTURE.to_owned(),
            serving: self.running.is_some(),
            upgrading: Releases::of_members().previous().is_some(),
            space: space::observe(&params.data_dir, params.wal_dir.as_deref()),
            timers: params.timers.then(etcd_scheduled::timers),
            schedules: reads_schedules.then(etcd_scheduled::InstalledJobs::read).unwrap_or_default().0,
            clock: clock::now().as_second(),
            backups: backups(params, &self.data),
            autopilot: params.timers.then(autopilot).flatten(),
            ..self.facts
        }
    }

    /// Adds the installed release, and those that the member and its unit have instead.
    fn add_release(&mut self, params: &InfoRequest) {
        let version = self.version();
        let facts = &mut self.facts;
        let (binary, running) = (facts.binary.as_deref(), self.running.as_deref());

        let was_in_use = self.data.identity().is_some_and(|identity| identity.had_leader);
        if was_in_use && !facts.host.has_other_installer() {
            let running = self.running.clone().or_else(|| executable::of_deleted(facts.unit.main_pid, binary?));
            facts.host.replaced_release =
                version.and_then(|installed| executable::replaced(params, installed, running.as_deref()));
        }
        facts.unit_etcd = executable::of_unit(params, facts, running).filter(|_| self.data.identity().is_some());

        let Some(version) = version else { return };
        facts.version = Some(version.to_string());
        facts.advisories = advisories(version).map(|known| format!("{}: {}", known.id, known.effect)).collect();
        facts.security_floor = security_floor(version.series()).map(|floor| floor.to_string());
        facts.lacks_etcdutl = version.series() == (3, 5)
            && binary.is_some_and(|etcd| Releases::of_members().etcdutl(etcd, version).is_none());
    }

    /// What was read of the data, as far as it applies to its state.
    fn data(&self) -> Data {
        let Data { log, left_wal, alone, .. } = self.facts.data;
        let none = Data { unmounted: self.facts.data.unmounted.clone(), ..Data::default() };
        match &self.data {
            DataDir::Absent => Data { state: DataState::Absent, left_wal, ..none },
            DataDir::Member(identity) => Data {
                state: DataState::Member,
                member_id: Some(hex(identity.member_id)),
                cluster_id: Some(hex(identity.cluster_id)),
                had_leader: identity.had_leader,
                log,
                alone,
                ..none
            },
            DataDir::Unreadable { reason } => {
                Data { state: DataState::Unreadable, reason: Some(reason.clone()), alone, ..none }
            }
        }
    }

    /// The installed version. If the running process uses this executable, it has reported its version already.
    /// Otherwise the executable is run, which takes about 15 ms.
    fn version(&self) -> Option<Version> {
        let running = self.running.as_deref();
        // After a takeover, a unit would start the etcd that the inventory selects.
        if let Some(member) = self.facts.host.supervised.as_ref().filter(|member| member.unit.is_none()) {
            return running.or(member.version.as_deref())?.parse().ok();
        }

        let binary = self.facts.binary.as_deref()?;
        let reported = running.filter(|_| runs(self.facts.unit.main_pid, binary));
        reported.and_then(|version| version.parse().ok()).or_else(|| etcd_local::executable::etcd_version(binary))
    }
}

/// Whether the process runs this file, not one that has been replaced since.
fn runs(pid: u32, binary: &Path) -> bool {
    pid != 0 && file_id(Path::new(&format!("/proc/{pid}/exe"))).is_some_and(|running| file_id(binary) == Some(running))
}

/// What `etcd-backup` has noted of its last runs. Without any, its configuration tells whether there will be one.
fn backups(params: &InfoRequest, data: &DataDir) -> Option<Backups> {
    let (directory, settings) = (&params.backup_status_dir, params.files.config_file.with_file_name("backup.json"));
    let drill = status::read::<Drill>(&directory.join(DRILL_STATUS));
    let scheduled = drill.as_ref().and_then(|drill| drill.last.clone());
    let chosen: Option<Drill> = recorded(&directory.join(CHOSEN_DRILL));
    let drills = Backups {
        drilled_at: scheduled.into_iter().chain(chosen).map(|drill| drill.finished_at).max(),
        drilled_copies: recorded(&directory.join(DRILLED_COPIES)).unwrap_or_default(),
        recorder: etcd_scheduled::recorder_status(directory),
        ..Backups::default()
    };
    // Only the status lists the directory of the snapshots, whose disk may hang.
    let storage = || params.timers.then(|| etcd_scheduled::storage(&settings)).flatten();
    let Some(backup) = status::read::<Backup>(&directory.join(BACKUP_STATUS)) else {
        return mark::is_ours(&settings).then(|| Backups { storage: storage(), ..drills });
    };

    let displaced = data.identity().and_then(|identity| origin::displaced(&origin::of_cluster(identity.cluster_id)));
    let is_own = |last: &Backup| displaced.is_none_or(|id| !Lineage::of([&last.cluster_id]).has(&id));
    Some(Backups {
        taken_at: backup.last.filter(is_own).map(|last| last.taken_at),
        error: backup.error,
        destinations: backup.destinations,
        drill_error: drill.and_then(|drill| drill.error),
        storage: storage(),
        ..drills
    })
}

/// `None` if it has nothing to report.
fn autopilot() -> Option<AutopilotStatus> {
    recorded(Path::new(AUTOPILOT_STATUS)).filter(|status| *status != AutopilotStatus::default())
}

/// Reads the record of a restore. An unreadable record is reported, not treated as missing.
fn noted(path: &Path) -> Option<Value> {
    read_parsed(path, |text| serde_json::from_str(text)).unwrap_or_else(|problem| Some(json!({ "error": problem })))
}
