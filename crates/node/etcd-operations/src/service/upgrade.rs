//! The state `upgraded`: starts a member with another release of etcd, and with the old one again if it does not serve.
//!
//! A link selects the release that the unit starts ([`Releases`]). So a reboot at any moment starts the old release or
//! the new one, with a configuration that it knows. All of this happens in one process on the member's host, which does
//! not need the controller. If it is killed too, the next call continues: a second link records the old release until the
//! member serves with the new one.

/// Waits until the cluster uses the new version.
mod agreed;
/// The old release, if the member does not serve with the new one.
mod back;
/// The files that change with the release.
mod files;
/// The preparation of a cluster for an older version.
mod older;
/// Content of the v2 store.
mod v2store;

use super::guard;
use super::params::{Service, ServiceParams};
use super::report::{ServiceReport, outcome_of};
use crate::service::wait::{self, AwaitedRun, StartFailure};
use etcd_cluster::connection::Session;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_config::version::Version;
use etcd_errors::{Command, Failure, Playbook, Setting, refused};
use etcd_facts::{Diff, Outcome};
use etcd_host::release::{CURRENT, PROGRAMS, Releases};
use etcd_host::supervisor::{Exit, SupervisedState};
use etcd_os::wait::Wait;
use files::{Configuration, UnitFile};
use nix::fcntl::Flock;
use std::fs::File;
use std::path::PathBuf;
use v2store::OldRelease;

/// The member before the upgrade.
struct BeforeUpgrade {
    state: SupervisedState,
    file: UnitFile,
    /// The version that the unit would start.
    installed: Option<Version>,
    /// The version that serves. `None` if the member does not.
    serves: Option<Version>,
}

impl BeforeUpgrade {
    async fn observe(service: &Service<'_>, session: &Session) -> Result<Self, Failure> {
        let state = service.supervisor.state()?;
        let file = UnitFile::read(state.configurable()?)?;
        let installed = etcd_local::executable::etcd_version(&file.etcd);
        Ok(Self { state, file, installed, serves: own_version(session).await })
    }

    fn is_at(&self, version: Version) -> bool {
        self.installed == Some(version) && self.serves == Some(version)
    }

    /// Refuses a step that was not planned. Another run may have changed the member's release since then.
    fn refuse_unplanned(&self, service: &Service<'_>, to: Version) -> Result<(), Failure> {
        let host = &service.host;
        let newest = self.serves.max(self.installed).filter(|_| !service.downgrade);
        if let Some(newer) = newest.filter(|found| *found > to) {
            return Err(refused!(AlreadyNewer;
                "{host} has etcd {newer}, which is newer than {to}: set {} to {newer} or a newer version, then run the \
                 same command again", Setting::Version));
        }
        let Some(far) = self.installed.filter(|found| !found.is_beside(to)) else { return Ok(()) };
        Err(refused!(OtherRun;
            "{host} has etcd {far}, and not the version that was planned for, from which it could get {to}: another \
             run has changed it since; run the same command again"))
    }

    /// Whether the new release is already starting, which may take long.
    fn is_starting(&self, version: Version) -> bool {
        self.installed == Some(version) && self.serves.is_none() && self.state.may_run()
    }

    /// Refuses in check mode what a real run would refuse.
    async fn preview(&self, service: &Service<'_>, session: &Session, to: Version) -> Result<(), Failure> {
        self.refuse_unplanned(service, to)?;
        if self.is_at(to) {
            return Ok(());
        }
        if self.installed != Some(to) {
            service.followed()?;
        }
        if service.check_v2_store {
            v2store::refuse_server(service, to)?;
        }
        if service.wait {
            guard::check(service, session).await?;
        } else if service.check_v2_store && !self.state.may_run() {
            // Later, some members of the cluster may have started with the new release.
            let etcdutl = self.etcdutl(&service.releases());
            v2store::has_tool(service, etcdutl.as_deref(), to)?;
            etcdutl.map_or(Ok(()), |etcdutl| v2store::check(service, &etcdutl, to))?;
        }
        Ok(())
    }

    /// The program for the installed etcd, which may be that of a package.
    fn etcdutl(&self, releases: &Releases) -> Option<PathBuf> {
        releases.etcdutl(&self.file.etcd, self.installed?)
    }

    fn outcome(&self, to: Version) -> Outcome<ServiceReport> {
        let mut outcome = outcome_of((!self.is_at(to)).then_some("upgrade"));
        if outcome.changed {
            let before = self.serves.or(self.installed).map(|version| format!("etcd {version}\n"));
            outcome.diff.push(Diff::of(self.state.header(), before.unwrap_or_default(), format!("etcd {to}\n")));
        }
        outcome
    }
}

/// Upgrades the member, unless it has the version already. With `wait: false`, it neither checks the cluster nor waits,
/// which is for clusters whose members are all stopped.
///
/// # Errors
///
/// Returns the refusal of the guard, before anything is changed. If the member does not serve with the new release, the
/// message has the cause, and which release it has now.
pub(super) async fn run(service: &Service<'_>) -> Result<Outcome<ServiceReport>, Failure> {
    let to = service.release()?;
    let mut session = service.member_session()?;
    let mut found = BeforeUpgrade::observe(service, &session).await?;
    if service.check_mode {
        found.preview(service, &session, to).await?;
        return Ok(found.outcome(to));
    }
    let _lock = lock(service, &session).await?;
    // When this is dropped, at the end of the function, other runs can take a member down.
    let mut clearance = None;
    if service.wait && !found.is_at(to) {
        clearance = Some(guard::lock_and_check(service, "upgrade", &mut session).await?);
        // Another run may have upgraded it while this one waited.
        found = BeforeUpgrade::observe(service, &session).await?;
    }
    found.refuse_unplanned(service, to)?;
    if found.is_at(to) {
        // An interrupted run may have left the record of the old release.
        let _ = service.releases().record(None);
        return finish_downgrade(&session, to).await;
    }
    // Without a view, the old release is put back if the cluster is too new for this one.
    if let Some(view) = clearance.as_ref().and_then(|clearance| clearance.view.as_ref()).filter(|_| service.downgrade) {
        older::prepare(&session, view, to).await?;
    }
    let mut upgrade = Upgrade::prepare(service, &found, to)?;
    if let Some(clearance) = clearance.as_mut().filter(|_| !found.is_starting(to)) {
        clearance.hand_over(&session).await?;
    }
    let before = clearance.as_ref().and_then(|clearance| clearance.view.as_ref());
    let served = upgrade.carry_out(before).await;
    let served = served.map_err(|failure| Failure { warnings: upgrade.warnings.clone(), ..failure })?;
    let mut outcome = Outcome { warnings: upgrade.warnings, ..found.outcome(to) };
    outcome.warnings.extend(clearance.iter().flat_map(|clearance| clearance.warnings.clone()));
    let Some((view, id)) = served else { return Ok(outcome) };

    // Another leader would need longer to end a downgrade.
    let led = before.is_some_and(|before| before.leader == Some(id)) && !service.downgrade;
    agreed::until_agreed(&service.member_session()?, &view, to, led.then_some(id)).await?;
    outcome.values.add_serving(&view, id);
    Ok(outcome)
}

/// The version of the host's own member. `None` if it does not serve.
async fn own_version(session: &Session) -> Option<Version> {
    let client = session.connect_briefly(session.first_endpoint()).await.ok()?;
    client.version().await.ok()?.parse().ok()
}

/// Waits for another run on this host, which continues if its controller was killed. `None` if there are no releases yet.
async fn lock(service: &Service<'_>, session: &Session) -> Result<Option<Flock<File>>, Failure> {
    let wait = Wait::deadline(session.deadline());
    match wait.until(async || service.releases().lock(), |lock| !matches!(lock, Ok(None))).await {
        Ok(None) => Err(refused!(OtherRun, longer = Command::wait_longer();
            "another run still changes the release of {}, and may continue after its controller was killed: \
             run the same command again; to wait longer: {longer}", service.host)),
        Ok(lock) => Ok(lock),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(Failure::io(format_args!("lock {}", service.release_dir.display()), error)),
    }
}

/// Ends a downgrade that was not carried out, or waits until etcd ends one.
async fn finish_downgrade(session: &Session, to: Version) -> Result<Outcome<ServiceReport>, Failure> {
    let view = ClusterView::observe(session).await?;
    if view.members.iter().all(|member| member.status.as_ref().is_none_or(|status| status.downgrade_to.is_none())) {
        return Ok(outcome_of(None));
    }
    agreed::until_agreed(session, &view, to, None).await?;
    Ok(outcome_of(Some("end the downgrade")))
}

/// Removes the record of an unfinished upgrade, if the member serves with the current release. A record that stays does
/// little harm, because a cluster does not get a release back that it has outgrown.
pub(super) fn finish(service: &Service<'_>, served: Option<&MemberView>) {
    let releases = service.releases();
    if releases.previous().is_some() && releases.current() == served.and_then(MemberView::version) {
        let _ = releases.record(None);
    }
}

/// An upgrade whose files are ready.
struct Upgrade<'a> {
    service: &'a Service<'a>,
    found: &'a BeforeUpgrade,
    releases: Releases,
    /// The release to go back to. `None` if it is unknown.
    from: Option<Version>,
    to: Version,
    /// The etcd that the unit started before, if that was none of the releases.
    package: Option<PathBuf>,
    /// They name the copy of deleted keys of the v2 store.
    warnings: Vec<String>,
}

impl<'a> Upgrade<'a> {
    /// Makes the unit follow the link to the current release, which stays the installed one. The member still runs.
    fn prepare(service: &'a Service<'a>, found: &'a BeforeUpgrade, to: Version) -> Result<Self, Failure> {
        let releases = service.releases();
        let directory = service.release_dir.display();
        let failed = |error| Failure::io(format_args!("write to {directory} or {}", service.bin_dir.display()), error);
        let mut package = None;
        let from = if found.installed == Some(to) {
            // An interrupted upgrade.
            found.serves.or_else(|| releases.previous()).filter(|from| *from != to && releases.has(*from))
        } else if releases.has(to) {
            let (followed, etcd) = (service.followed()?, &found.file.etcd);
            // A refusal leaves no link behind.
            if service.check_v2_store {
                v2store::has_tool(service, found.etcdutl(&releases).as_deref(), to)?;
                v2store::refuse_server(service, to)?;
            }
            let keeping = format!("keep {} in {directory}, to go back to it", etcd.display());
            let from = releases.adopt(etcd).map_err(|error| Failure::io(keeping, error))?;
            releases.link_programs(to).map_err(failed)?;
            if found.file.start_with(&followed)? {
                service.supervisor.reload()?;
                package = Some(etcd.clone());
            }
            Some(from)
        } else {
            return Err(refused!(ReleaseMissing, upgrade = Playbook::Upgrade;
                "{directory} has no etcd {to}: run {upgrade}, which installs it there first"));
        };
        let upgrade = Self { service, found, releases, from, to, package, warnings: Vec::new() };
        if service.check_v2_store {
            v2store::has_tool(service, upgrade.etcdutl().as_deref(), to)?;
            v2store::refuse_server(service, to)?;
        }
        upgrade.releases.record(from).map_err(failed)?;
        Ok(upgrade)
    }

    /// Stops the member, and starts it with the new release. Returns the cluster, unless it does not wait.
    async fn carry_out(&mut self, view: Option<&ClusterView>) -> Result<Option<(ClusterView, u64)>, Failure> {
        let served = match self.attempt(view).await {
            Err(StartFailure::Loading(cause)) => return Err(cause),
            Err(cause) if self.service.wait => return Err(self.put_back(cause.into()).await),
            served => served?,
        };
        if served.is_some() {
            let failed = |error| Failure::io("remove the record of the old release", error);
            self.releases.record(None).map_err(failed)?;
        }
        Ok(served)
    }

    async fn attempt(&mut self, view: Option<&ClusterView>) -> Result<Option<(ClusterView, u64)>, StartFailure> {
        let starting = self.found.is_starting(self.to);
        if !starting {
            self.service.supervisor.stop(Exit::Rolling).await?;
            if let Some(from) = self.from.filter(|_| self.service.check_v2_store) {
                let [etcd, etcdctl, etcdutl] = PROGRAMS.map(|name| self.releases.program(from, name));
                let etcdutl = self.etcdutl().unwrap_or(etcdutl);
                let old = OldRelease { service: self.service, etcd, etcdctl, etcdutl, warnings: &mut self.warnings };
                old.clear(self.to, view).await?;
            }
            self.switch(self.to)?;
            self.service.supervisor.start(&self.service.supervisor.state()?).await?;
        }
        if !self.service.wait {
            return Ok(None);
        }
        let run = if starting { AwaitedRun::Any } else { AwaitedRun::Replaced(&self.found.state.run) };
        self.await_release(run, self.to).await.map(Some)
    }

    /// Switches to a release and its configuration. In between, a reboot starts a release that knows the configuration.
    fn switch(&self, to: Version) -> Result<(), Failure> {
        let config = Configuration::of(&self.service.files.config_file, to)?;
        let first = self.releases.current().is_some_and(|current| config.suits(current));
        if first {
            config.write()?;
        }
        // A member that is only started may still have the etcd of a package.
        if self.releases.has(to) {
            let failed = |error| Failure::io(format_args!("make etcd {to} the current release"), error);
            self.releases.switch(to).map_err(failed)?;
        }
        if first { Ok(()) } else { config.write() }
    }

    async fn await_release(&self, run: AwaitedRun<'_>, version: Version) -> Result<(ClusterView, u64), StartFailure> {
        let session = self.service.session()?;
        let (view, id) = wait::until_serving(self.service, self.service.supervisor, &session, run).await?;
        let found = view.member(id).and_then(MemberView::version);
        if found == Some(version) {
            return Ok((view, id));
        }
        let found = found.map_or_else(|| "an unknown version".to_owned(), |found| format!("etcd {found}"));
        Err(refused!(VerificationFailed; "{} starts {found} instead of etcd {version}", self.service.name).into())
    }

    /// The program of the old release that checks the data.
    fn etcdutl(&self) -> Option<PathBuf> {
        self.from.and_then(|from| self.releases.etcdutl(&self.releases.program(from, "etcd"), from))
    }
}

impl ServiceParams {
    /// The version to upgrade to.
    fn release(&self) -> Result<Version, Failure> {
        let version = self.version.as_deref().unwrap_or_default().parse::<Version>();
        version.map_err(|error| Failure::invalid_option(format!("version: {error}")))
    }

    /// A session that also finds the member's listeners for HTTP, on which it reports its versions.
    fn member_session(&self) -> Result<Session, Failure> {
        Ok(self.session()?.with_config(&self.files.config_file, &self.files.runtime_dir))
    }

    fn releases(&self) -> Releases {
        Releases { directory: self.release_dir.clone(), bin_dir: self.bin_dir.clone() }
    }

    /// The path of etcd in the unit, which follows the link to the current release.
    fn followed(&self) -> Result<PathBuf, Failure> {
        let (own, used) = (self.bin_dir.join("etcd"), etcd_host::executable::used(&self.binary, &self.bin_dir));
        if used == own || used.starts_with(self.release_dir.join(CURRENT)) {
            return Ok(used);
        }
        Err(refused!(BinaryNotLinked;
            "{binary} of {} is {}, which an upgrade does not change: set it to {} for the upgrade and after it",
            self.host, used.display(), own.display(), binary = Setting::Binary))
    }
}
