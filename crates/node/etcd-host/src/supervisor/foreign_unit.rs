//! A member that another installer runs with systemd. Its unit, its settings and whether it is enabled are never changed.
//!
//! Such a unit usually has `initial-cluster-state new`, so a start without data could create an empty cluster. While a run has it
//! stopped, a drop-in keeps it from starting: at boot, for a unit that requires it, or by its installer.

use crate::facts::{installer, owners};
use crate::supervisor::interface::{Definition, Exit, LogTail, ProcessPhase, SupervisedState, Supervisor};
use crate::supervisor::systemd::Systemd;
use crate::supervisor::systemd::command::Launch;
use crate::{startup, unit_file};
use async_trait::async_trait;
use etcd_errors::{Failure, quoted, refused};
use etcd_facts::{ForeignUnit, Object, Supervised, Unit, clock};
use etcd_local::settings;
use etcd_os::systemd::{self, UNITS, property};
use etcd_os::{files, programs};
use std::cell::OnceCell;
use std::cmp::Reverse;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};

/// The name of that drop-in.
const FENCE: &str = "stopped-by-quorum-etcd.conf";
/// For how many seconds a process that systemd has restarted counts as a part of a crash loop.
const SETTLING: i64 = 5;

#[derive(Debug)]
pub(crate) struct Foreign {
    systemd: Systemd,
    /// The unit as it was when it was found.
    unit: Unit,
    launch: Launch,
    /// Kept, because a wait asks for the state many times.
    description: OnceCell<Supervised>,
}

impl Foreign {
    /// The host's units of other installers, with the ones that are in use first. A package may have left a unit for the same data.
    pub(crate) fn all() -> Vec<Self> {
        let mut all = Vec::from_iter(installer::units_of_etcd().iter().filter_map(|name| Self::read(name)));
        all.retain(Self::is_member);
        all.sort_by_key(|one| {
            Reverse((one.is_fenced(), one.is_configured(), one.unit.is_running(), one.unit.is_enabled()))
        });
        all
    }

    /// The one that starts etcd with this directory.
    pub(crate) fn find(data_dir: &Path) -> Option<Self> {
        let mut found = Self::all().into_iter().find(|one| one.launch.has_data_dir(data_dir))?;
        found.launch.name_data_dir(data_dir);
        Some(found)
    }

    fn read(name: &str) -> Option<Self> {
        let launch = Launch::of(name).ok()??;
        let unit = systemd::show(name).ok()?;
        Some(Self { systemd: Systemd::new(name), unit, launch, description: OnceCell::new() })
    }

    /// Without data, it is a member only if it would start.
    fn is_member(&self) -> bool {
        let would_start = self.unit.is_enabled() || self.unit.is_running();
        self.launch.data_dir.join("member").is_dir() || self.is_fenced() || would_start
    }

    fn is_configured(&self) -> bool {
        !settings::of_config(&self.launch.config).has_default_peer_url()
    }

    fn fence(&self) -> PathBuf {
        Path::new(UNITS).join(format!("{}.d", self.unit.name)).join(FENCE)
    }

    fn is_fenced(&self) -> bool {
        self.fence().exists()
    }

    fn add_fence(&self) -> Result<(), Failure> {
        let path = self.fence();
        let content = format!(
            "{}: a restore or a recovery has stopped this member. Repeat its command, which removes this file.\n\
             [Unit]\nAssertPathExists=!{}\n",
            unit_file::HEADER,
            path.display()
        );
        files::create_directories(files::parent(&path), 0o755).map_err(|error| files::unwritten(&path, error))?;
        files::write_public(&path, content)
    }

    fn remove_fence(&self) -> Result<(), Failure> {
        let path = self.fence();
        files::existing(files::remove(&path)).map_err(|error| files::unwritten(&path, error))?;
        // It stays if it has other drop-ins.
        let _ = std::fs::remove_dir(files::parent(&path));
        Ok(())
    }

    /// A reload also applies what was changed in the unit's files before this run, which the plan has not seen.
    fn reload_unchanged(&self) -> Result<(), Failure> {
        self.systemd.reload()?;
        let (name, data_dir) = (&self.unit.name, &self.launch.data_dir);
        if Launch::of(name)?.is_some_and(|launch| launch.has_data_dir(data_dir)) {
            return Ok(());
        }
        Err(refused!(ManifestDiffers;
            "{name} was changed, and after systemctl daemon-reload no longer starts etcd with {}: correct the unit or \
             etcd_data, and run the same command again", data_dir.display()))
    }

    /// `member`, and a separate directory of the log.
    fn trees(&self) -> Vec<PathBuf> {
        let wal_dir = settings::of_config(&self.launch.config).wal_dir;
        [self.launch.data_dir.join("member")].into_iter().chain(wal_dir).filter(|tree| tree.is_dir()).collect()
    }

    /// Whether only another user can write to the data directory itself, which etcd needs to.
    fn is_closed_to(&self, user: u32) -> bool {
        let metadata = self.launch.data_dir.symlink_metadata();
        metadata.is_ok_and(|found| found.is_dir() && found.uid() != user && found.mode() & 0o022 == 0)
    }

    /// The unit's user and group, if that is not root, and a part of its data belongs to somebody else.
    fn rightful_owner(&self) -> Option<(u32, u32)> {
        let has_others = |user| owners::of_others(self.trees().into_iter(), user).is_ok_and(|others| others.count > 0);
        let trees = self.trees();
        self.owner()
            .filter(|(user, _)| *user != 0 && !trees.is_empty() && (has_others(*user) || self.is_closed_to(*user)))
    }

    /// It follows no link, which the unit's user could have made. Other contents of the data directory keep their owners.
    fn correct_owners(&self) -> Result<(), Failure> {
        let Some((user, group)) = self.rightful_owner() else { return Ok(()) };
        let data_dir = &self.launch.data_dir;
        let failed = |error: String| Failure::io(format_args!("change the owner of {}", data_dir.display()), error);

        let mut chown = programs::command("chown");
        chown.args(["-R", "-h", "-P", &format!("{user}:{group}"), "--"]).args(self.trees());
        programs::run(&mut chown).map_err(|error| error.to_string()).flatten().map_err(failed)?;
        if self.is_closed_to(user) {
            lchown(data_dir, Some(user), Some(group)).map_err(|error| failed(error.to_string()))?;
        }
        Ok(())
    }

    /// A unit of the type `simple` is active from each start until the next crash.
    fn stays_up(unit: &Unit) -> bool {
        let age = clock::now().as_second() - (unit.started_at / 1_000_000).cast_signed();
        let is_notified = || property(&unit.name, "Type").is_ok_and(|kind| kind == "notify");
        unit.is_active() && (age >= SETTLING || is_notified() || !Self::is_restarted(unit))
    }

    /// Whether systemd has started it again after an exit.
    fn is_restarted(unit: &Unit) -> bool {
        property(&unit.name, "NRestarts").is_ok_and(|count| !matches!(&*count, "" | "0"))
    }

    fn description(&self) -> Supervised {
        self.description.get_or_init(|| self.describe()).clone()
    }

    fn describe(&self) -> Supervised {
        let unit = &self.unit;
        let Launch { program, config, file, .. } = &self.launch;
        Supervised {
            kind: "unit".into(),
            file: file.clone().unwrap_or_else(|| unit.fragment_path.clone().into()),
            tool: "its installer".into(),
            version: etcd_local::executable::etcd_version(program).map(|version| version.to_string()),
            settings: settings::of_config(config),
            runs: Self::stays_up(unit),
            stopped: self.is_fenced(),
            stop_command: self.stop_command(),
            failure: None,
            unit: Some(ForeignUnit {
                name: unit.name.clone(),
                status: unit.active_state.clone(),
                forces_new_cluster: self.launch.forces_new_cluster(),
                has_wrong_owners: self.rightful_owner().is_some(),
                expired: Vec::new(),
            }),
        }
    }

    fn stop_command(&self) -> String {
        let fence = self.fence();
        let [directory, fence] = [files::parent(&fence), &fence].map(|path| quoted(&path.to_string_lossy()));
        format!(
            "mkdir -p {directory}; (echo '[Unit]'; echo 'AssertPathExists=!/') >{fence}; systemctl daemon-reload; \
             systemctl stop {}",
            quoted(&self.unit.name)
        )
    }
}

#[async_trait(?Send)]
impl Supervisor for Foreign {
    fn unit(&self) -> &str {
        &self.unit.name
    }

    fn supervised(&self) -> Option<Supervised> {
        Some(self.description())
    }

    fn owner(&self) -> Option<(u32, u32)> {
        let user = Some(self.unit.user.as_str()).filter(|user| !user.is_empty()).unwrap_or("root");
        match property(&self.unit.name, "Group").ok()?.as_str() {
            "" => files::resolve_user(user),
            group => files::resolve_owner(user, group).ok(),
        }
    }

    fn state(&self) -> Result<SupervisedState, Failure> {
        let definition = Definition::Fixed(Box::new(self.description()));
        let state = self.systemd.state()?;
        let phase = if state.may_run() || self.is_fenced() { state.phase } else { ProcessPhase::BetweenRuns };
        Ok(SupervisedState { phase, is_enabled: None, definition, ..state })
    }

    /// Most such units give up after a few starts.
    fn is_wanted(&self) -> bool {
        !self.is_fenced() && self.systemd.state().is_ok_and(|state| state.phase != ProcessPhase::Stopped)
    }

    async fn start(&self, _state: &SupervisedState) -> Result<(), Failure> {
        self.correct_owners()?;
        if self.is_fenced() || self.unit.need_daemon_reload {
            self.remove_fence()?;
            self.reload_unchanged()?;
        }
        self.systemd.start(&self.systemd.state()?).await
    }

    async fn stop(&self, exit: Exit) -> Result<(), Failure> {
        if self.unit.need_daemon_reload {
            self.reload_unchanged()?;
        }
        self.add_fence()?;
        self.systemd.reload()?;
        self.systemd.stop(exit).await
    }

    async fn restart(&self, state: &SupervisedState, exit: Exit) -> Result<(), Failure> {
        self.systemd.restart(state, exit).await
    }

    fn reset_failure(&self) -> Result<(), Failure> {
        self.systemd.reset_failure()
    }

    fn stop_warning(&self, host: &str) -> Result<Option<String>, Failure> {
        self.systemd.stop_warning(host)
    }

    fn resume_dependents(&self, host: &str) -> Option<String> {
        self.systemd.resume_dependents(host)
    }

    fn log(&self, state: &SupervisedState) -> LogTail {
        self.systemd.log(state)
    }

    /// In a crash loop, the run that has just begun has not failed yet. The cause is then in the log of those before it.
    fn failure(&self) -> Option<String> {
        let state = SupervisedState::from(self.unit.clone());
        let is_looping = || state.may_run() && !self.description().runs && Self::is_restarted(&self.unit);
        let run = if state.has_failed { state.run.clone() } else { is_looping().then(String::new)? };
        startup::complaint(&self.log(&SupervisedState { run, ..state }).lines)
    }

    fn full_log(&self, limit: u64) -> [String; 2] {
        self.systemd.full_log(limit)
    }

    fn etcd(&self, _binary: &str) -> Result<Option<PathBuf>, Failure> {
        Ok(Some(self.launch.program.clone()))
    }

    fn settings(&self, _data_dir: &Path) -> Result<Option<Object>, Failure> {
        Ok(Some(self.launch.config.clone()))
    }
}
