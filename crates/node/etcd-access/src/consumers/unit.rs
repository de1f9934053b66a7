//! The application's unit: whether it has read its files, and how it gets to read them again.

use crate::consumers::consumer::{Consumer, Format, Reaction};
use crate::consumers::patroni::{self, Discovery, Reloaded, Timing};
use crate::consumers::{changed_at, failure, history, probe};
use etcd_errors::{Failure, Playbook};
use etcd_os::files::{create_directories, parent, remove, write_atomic};
use etcd_os::programs;
use etcd_os::systemd::{self, Unit, systemctl};
use etcd_os::wait::{Wait, nothing_pending};
use jiff::Timestamp;
use serde_json::{Value, json};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

const POLL: Duration = Duration::from_millis(200);
/// The manifest with which kubeadm runs the API server of Kubernetes.
const STATIC_POD: &str = "/etc/kubernetes/manifests/kube-apiserver.yaml";

/// The application of a consumer on this host.
pub(crate) struct Application<'a> {
    consumer: &'a Consumer,
    /// None if the consumer has no unit, or it is not installed.
    unit: Option<Unit>,
    /// When it has started, or else the last reload. Some versions of systemd do not tell.
    started: Option<SystemTime>,
    /// Whether it has read the file with the endpoints, and the files of its certificate.
    has_read: [bool; 2],
    stamp: PathBuf,
    /// What an earlier run has begun, after which the application did not work, or which was interrupted.
    pending: Reaction,
}

/// What is new in the application's file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FileChanges {
    pub(crate) user: bool,
    pub(crate) any_endpoint: bool,
    pub(crate) all_endpoints: bool,
}

/// The file whose time is that of the last reload.
pub(crate) fn stamp(state_dir: &Path, consumer: &str) -> PathBuf {
    state_dir.join(consumer.replace('/', "-"))
}

/// The file that exists until the application works again.
pub(crate) fn pending(stamp: &Path) -> PathBuf {
    PathBuf::from(format!("{}.pending", stamp.display()))
}

impl<'a> Application<'a> {
    pub(crate) fn observe(consumer: &'a Consumer, state_dir: &Path) -> Result<Self, Failure> {
        let unit = consumer.unit().map(systemd::show).transpose()?.filter(|unit| unit.load_state == "loaded");
        let lacks_unit = unit.is_none() && !consumer.hosts.is_empty();
        if lacks_unit && consumer.has_format(Format::KubeApiserver) && Path::new(STATIC_POD).exists() {
            return Err(failure(format!(
                "kube-apiserver is a static pod ({STATIC_POD}), which has no unit to restart and reads no drop-in: write the endpoints of {} with format: list, and put them into the manifest",
                consumer.name
            )));
        }
        let stamp = stamp(state_dir, &consumer.name);
        let started = unit.as_ref().map(|unit| UNIX_EPOCH + Duration::from_micros(unit.started_at));
        let started = started.filter(|at| *at > UNIX_EPOCH).or_else(|| changed_at(&stamp));
        let read_at = started.max(changed_at(&stamp));
        let has_read = |path: &Path| changed_at(path) <= read_at;
        let certificate = consumer.certificate_files();
        let has_read = [
            consumer.endpoints.as_ref().is_none_or(|file| has_read(&file.path)),
            certificate.iter().flatten().all(|path| has_read(path)),
        ];
        let pending = match std::fs::read_to_string(pending(&stamp)).as_deref() {
            Ok("reload") => Reaction::Reload,
            Ok(_) => Reaction::Restart,
            Err(_) => Reaction::Nothing,
        };
        Ok(Self { consumer, unit, started, has_read, stamp, pending })
    }

    /// The user as which it reads its files: that of its unit, or else the one that the inventory gives them to.
    pub(crate) fn user(&self) -> Result<Option<String>, Failure> {
        if let Some(unit) = &self.unit {
            let user = systemd::property(&unit.name, "User")?;
            return Ok(Some(if user.is_empty() { "root".to_owned() } else { user }));
        }
        let of_file = self.consumer.endpoints.as_ref().and_then(|file| file.owner.clone());
        Ok(of_file.or_else(|| self.consumer.certificate.as_ref()?.owner.clone()))
    }

    /// What it has to do, after these changes of the two. One that does not run reads its files when it starts.
    pub(crate) fn due(&self, endpoints: bool, certificate: bool, restored_at: Option<Timestamp>) -> Reaction {
        let runs = |unit: &Unit| unit.is_running() || unit.active_state == "failed";
        let Some(unit) = self.unit.as_ref().filter(|unit| runs(unit)) else { return Reaction::Nothing };
        // A token has the raft index of its login, and etcd waits for that index before it checks the token. After a restore, the index
        // begins at 1 again.
        if restored_at.is_some_and(|at| self.started < Some(at.into())) && self.consumer.has_password() {
            return Reaction::Restart;
        }
        let reactions = self.consumer.reactions();
        let changes = [endpoints || !self.has_read[0], certificate || !self.has_read[1]];
        let due = reactions.into_iter().zip(changes).filter(|(_, changed)| *changed).map(|(reaction, _)| reaction);
        match due.max().unwrap_or(Reaction::Nothing).max(self.pending) {
            // The old files may be why.
            Reaction::Reload if !unit.is_active() => Reaction::Restart,
            due => due,
        }
    }

    /// Whether it still uses an older file after this reaction. Without a unit, somebody else lets it read a new one after this run.
    pub(crate) fn is_outdated(&self, endpoints: bool, reaction: Reaction) -> bool {
        let Some(unit) = &self.unit else { return endpoints };
        unit.is_running() && reaction == Reaction::Nothing && (endpoints || !self.has_read[0])
    }

    /// How long to wait until it knows one of the endpoints that remain when the others go away.
    ///
    /// # Errors
    ///
    /// Fails if it runs, and would be left without an endpoint.
    pub(crate) fn time_to_learn(&self, remaining: &[String]) -> Result<Duration, Failure> {
        let consumer = self.consumer;
        let answers = || consumer.is_patroni() && patroni::query(consumer, "/patroni").is_some();
        if !self.unit.as_ref().map_or_else(answers, Unit::is_running) {
            return Ok(Duration::ZERO);
        }
        let name = &consumer.name;
        let Some(since) = history::read(consumer, &self.stamp, remaining).into_values().min() else {
            return Err(failure(format!("{name} is running, and would lose all endpoints that it knows")));
        };
        if !consumer.is_patroni() {
            return Ok(Duration::ZERO);
        }
        let started = self.unit.as_ref().map(|unit| UNIX_EPOCH + Duration::from_micros(unit.started_at));
        if history::secured_at(&self.stamp).is_some_and(|secured| started.is_some_and(|started| started < secured)) {
            return Err(failure(format!("Patroni of {name} still uses http, because {}", patroni::RESTART)));
        }
        let Some(known) = Discovery::observe(consumer, started).knows_at(since) else {
            return Err(failure(format!(
                "Patroni of {name} has etcd3.use_proxies, so it knows only the endpoints that it has started with, and none of them remains: restart it"
            )));
        };
        Ok(known.duration_since(SystemTime::now()).unwrap_or_default())
    }

    /// How long to wait until it knows a second endpoint of its file, for the time in which the first one restarts.
    pub(crate) fn time_to_learn_second(&self) -> Duration {
        // If no wait helps, the restarts are no worse than without one.
        history::second_oldest(&self.stamp).and_then(|url| self.time_to_learn(&[url]).ok()).unwrap_or_default()
    }

    /// The release of Patroni, as its REST API says.
    pub(crate) fn release(&self) -> Option<Value> {
        self.unit.as_ref().filter(|unit| unit.is_active() && self.consumer.is_patroni())?;
        let answer = patroni::query(self.consumer, "/patroni")?;
        Some(json!({ "name": "patroni", "version": answer["patroni"]["version"].as_str()? }))
    }

    pub(crate) fn describe(&self, reaction: Reaction) -> Option<String> {
        Some(format!("{} {}", verb(reaction)?, self.consumer.unit()?))
    }

    /// Lets it read its files, and waits until it works again, and no longer needs its former user. Returns what that took.
    pub(crate) fn react(&self, reaction: Reaction, news: FileChanges, timeout: u64) -> Result<Reaction, Failure> {
        let Some((verb, unit)) = verb(reaction).zip(self.consumer.unit()) else { return Ok(reaction) };
        let failed = |error| Failure::io(format!("write {}", self.stamp.display()), error);
        create_directories(parent(&self.stamp), 0o777).map_err(failed)?;
        let pending = pending(&self.stamp);
        write_atomic(&pending, verb.as_bytes(), None, 0o644).map_err(failed)?;
        // The file may be a drop-in.
        if systemd::show(unit)?.need_daemon_reload {
            systemctl(&["daemon-reload"])?;
        }
        // Patroni has a REST API, unless it is elsewhere.
        let usual = Some(patroni::url(self.consumer, "/health")).filter(|health| {
            self.consumer.is_patroni() && self.consumer.check.is_none() && probe::get(health, None).is_ok()
        });
        let check = self.consumer.check.clone().or(usual);
        let began = SystemTime::now();
        systemctl(&[verb, unit])?;
        let wait = Wait::timeout(Duration::from_secs(timeout)).every(POLL);
        if let Some(trouble) = wait.block_until(|| trouble(self.consumer, unit, check.as_deref()), nothing_pending)? {
            return Err(failure(format!(
                "{unit}, which uses etcd as {}, does not work {timeout} s after its {verb}: {trouble}; the hosts after \
                 this one were left as they are: correct that, then run {}",
                self.consumer.name,
                Playbook::Consumers
            )));
        }
        if reaction == Reaction::Reload && self.consumer.is_patroni() && self.needs_restart(news, timeout)? {
            return self.react(Reaction::Restart, news, timeout);
        }
        write_atomic(&self.stamp, b"", None, 0o644).map_err(failed)?;
        // A file that was written meanwhile was not read.
        let stamp = std::fs::File::options().write(true).open(&self.stamp).map_err(failed)?;
        stamp.set_modified(began).and_then(|()| stamp.sync_all()).map_err(failed)?;
        remove(&pending).map_err(failed)?;
        Ok(reaction)
    }

    /// Waits for the reload of Patroni where that matters. Returns whether it has lost all members that it knows, because only a start
    /// reads the endpoints.
    fn needs_restart(&self, news: FileChanges, timeout: u64) -> Result<bool, Failure> {
        let (consumer, timing) = (self.consumer, Timing::observe(self.consumer));
        // An earlier run may have written the new user.
        let changes_user = news.user || !self.has_read[0] || self.pending != Reaction::Nothing;
        let matters = changes_user || news.all_endpoints || news.any_endpoint && timing.is_cut_off(consumer);
        if !matters {
            return Ok(false);
        }
        let restarts = news.any_endpoint && !timing.failsafe;
        if timing.await_reload(consumer, if restarts { 0 } else { timeout }) != Reloaded::CutOff {
            return Ok(false);
        }
        if restarts {
            return Ok(true);
        }
        let (name, unit) = (&consumer.name, consumer.unit().unwrap_or_default());
        Err(failure(format!(
            "Patroni of {name} has not read the cluster since its reload: journalctl -u {unit} has the reason; if it knows none of the members, systemctl restart {unit}; then run {}",
            Playbook::Consumers
        )))
    }
}

/// Why the application does not work.
fn trouble(consumer: &Consumer, unit: &str, check: Option<&str>) -> Result<Option<String>, Failure> {
    let state = systemd::show(unit)?;
    if !state.is_active() {
        return Ok(Some(format!("it is {} (see journalctl -u {unit})", state.active_state)));
    }
    let Some(check) = check else { return Ok(None) };
    Ok(if probe::is_url(check) { probe::get(check, consumer.certificate_files().as_ref()).err() } else { call(check) })
}

/// The command of systemctl.
fn verb(reaction: Reaction) -> Option<&'static str> {
    (reaction != Reaction::Nothing).then(|| reaction.into())
}

/// Runs a command. Returns why it failed.
fn call(command: &str) -> Option<String> {
    // The usual directories come first, whoever calls. The user's command may also need those of the caller.
    let path: Vec<_> = std::iter::once(programs::search_path()).chain(std::env::var_os("PATH")).collect();
    // The command may have a password.
    tracing::debug!("run the command that checks an application");
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", command]).env("PATH", path.join(OsStr::new(":")));
    match shell.output() {
        Ok(output) if output.status.success() => None,
        Ok(output) => {
            let said = String::from_utf8_lossy(&output.stderr);
            let said = if said.trim().is_empty() { String::new() } else { format!(": {}", said.trim()) };
            Some(format!("{command} fails ({}){said}", output.status))
        }
        Err(error) => Some(format!("{command}: {error}")),
    }
}
