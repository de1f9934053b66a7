//! Plans the steps from the releases on the host to the requested one. Pure.

use crate::release::archive::{Executables, Release};
use crate::release::observe::{Entry, Observed};
use crate::release::params::{ReleaseParams, RequestedVersion, State};
use crate::release::steps::Step;
use etcd_config::version::Version;
use etcd_errors::{Failure, Setting, refused};
use etcd_host::access;
use etcd_host::release::{CURRENT, PROGRAMS};

/// The first release with etcdutl.
const WITH_ETCDUTL: (u16, u16) = (3, 5);

/// The steps, and the requested release.
#[derive(Clone, Debug, Default)]
pub(crate) struct Plan {
    pub(crate) steps: Vec<Step>,
    /// None if only the archive can tell.
    pub(crate) version: Option<Version>,
    pub(crate) executables: Executables,
}

impl Plan {
    /// Whether the archive is needed.
    pub(crate) fn unpacks(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::Unpack(_)))
    }
}

/// Plans the steps. `unpacked` is the release in the archive, once that is known.
///
/// # Errors
///
/// Refuses another version than the requested one, a release that members would not use, and removing one in use.
pub(crate) fn plan(params: &ReleaseParams, observed: &Observed, unpacked: Option<&Release>) -> Result<Plan, Failure> {
    if let Some((asked, release)) = params.version.zip(unpacked)
        && !asked.fits(release.version)
    {
        return Err(refused!(InvalidArchive;
            "nothing was installed: the archive has etcd {}, and {version} asks for {asked}: set {archive} to an \
             archive of that version, or correct {version}",
            release.version, version = Setting::Version, archive = Setting::Archive));
    }
    if params.state == State::Absent {
        return remove(params, observed);
    }
    if let Some(exposed) = access::exposed_refusal("this host", &Vec::from_iter(&observed.exposed)) {
        return Err(Failure::from(exposed).context("nothing was installed"));
    }
    let mut plan = select(params, observed, unpacked)?;
    if params.state == State::Present {
        if !observed.has_user {
            plan.steps.insert(0, Step::CreateUser(params.user.clone()));
        }
        check_series(params, plan.version)?;
        check_places(params, observed)?;
        plan.switch(params, observed);
    }
    Ok(plan)
}

/// Selects an unpacked release, or else unpacks that of the archive.
fn select(params: &ReleaseParams, observed: &Observed, unpacked: Option<&Release>) -> Result<Plan, Failure> {
    let existing = existing(params, observed, unpacked).filter(|found| !completes(params, observed, *found, unpacked));
    if let Some(executables) = existing.and_then(|version| observed.releases.get(&version)) {
        return Ok(Plan { steps: Vec::new(), version: existing, executables: executables.clone() });
    }

    let (version, executables) = if let Some(release) = unpacked {
        (Some(release.version), release.executables.clone())
    } else if params.archive.is_some() {
        let version = params.version.and_then(RequestedVersion::version).or(observed.named);
        (version, expected(version))
    } else {
        let asked = params.version.map(|asked| asked.to_string()).unwrap_or_default();
        let directory = params.directory.display();
        return Err(refused!(ReleaseMissing;
            "{directory} has no etcd {asked}: set {archive} to its release archive", archive = Setting::Archive));
    };
    Ok(Plan { steps: vec![Step::Unpack(version)], version, executables })
}

impl Plan {
    /// Makes the release the current one, and links its executables.
    fn switch(&mut self, params: &ReleaseParams, observed: &Observed) {
        if self.version.is_none() || self.version != observed.current {
            self.steps.push(Step::Switch { from: observed.current, to: self.version });
        }
        for name in &self.executables {
            let to = params.directory.join(CURRENT).join(name);
            let former = observed.links.get(name).cloned().unwrap_or_default();
            if former != Entry::Link(to.clone()) {
                self.steps.push(Step::Link { path: params.bin_dir.join(name), to, former });
            }
        }
    }
}

/// The unpacked release that fits: preferably the current one, otherwise the newest.
fn existing(params: &ReleaseParams, observed: &Observed, unpacked: Option<&Release>) -> Option<Version> {
    let fits = |version: &Version| match (unpacked, params.version, observed.named) {
        (Some(release), ..) => *version == release.version,
        (None, Some(asked), _) => asked.fits(*version),
        (None, None, named) => named == Some(*version),
    };
    observed.current.filter(fits).or_else(|| observed.releases.keys().copied().rev().find(fits))
}

/// Whether the archive adds etcdutl to a release that an upgrade has copied from an installation without it.
fn completes(params: &ReleaseParams, observed: &Observed, version: Version, unpacked: Option<&Release>) -> bool {
    let offered = unpacked.map_or_else(|| expected(Some(version)), |release| release.executables.clone());
    let lacks = observed.releases.get(&version).is_some_and(|has| !has.contains(&"etcdutl"));
    params.state == State::Staged && params.archive.is_some() && lacks && offered.contains(&"etcdutl")
}

/// The executables of a release that is not unpacked yet.
fn expected(version: Option<Version>) -> Executables {
    let has_etcdutl = version.is_none_or(|version| version.series() >= WITH_ETCDUTL);
    PROGRAMS.into_iter().filter(|name| has_etcdutl || *name != "etcdutl").collect()
}

/// Refuses a release of another series than the cluster has.
fn check_series(params: &ReleaseParams, version: Option<Version>) -> Result<(), Failure> {
    let Some((version, series)) = params.other_series(version) else {
        return Ok(());
    };
    Err(refused!(InvalidArchive;
        "nothing was installed: the archive has etcd {version}, and the cluster has {series}: set {} to an archive of {series}",
        Setting::Archive))
}

/// Refuses to install a release that members would not use, and to replace what is no file.
fn check_places(params: &ReleaseParams, observed: &Observed) -> Result<(), Failure> {
    let current = params.directory.join(CURRENT);
    if matches!(observed.at_current, Entry::File | Entry::Other) {
        return Err(refused!(UnusablePath; "{} must be a symbolic link: move what is there away", current.display()));
    }
    if let Some((name, _)) = observed.links.iter().find(|(_, entry)| **entry == Entry::Other) {
        let path = params.bin_dir.join(name);
        return Err(refused!(UnusablePath; "{} must be a file or a link: move what is there away", path.display()));
    }
    let own = params.bin_dir.join("etcd");
    if observed.used != own && !observed.used.starts_with(&current) {
        let (used, own) = (observed.used.display(), own.display());
        return Err(refused!(BinaryNotLinked;
            "nothing was installed: members would use {used} instead of {own}: set {binary} to {own}",
            binary = Setting::Binary));
    }
    Ok(())
}

fn remove(params: &ReleaseParams, observed: &Observed) -> Result<Plan, Failure> {
    let mut plan = Plan { version: params.version.and_then(RequestedVersion::version), ..Plan::default() };
    let Some(version) = plan.version.filter(|version| observed.releases.contains_key(version)) else {
        return Ok(plan);
    };
    if observed.current == Some(version) {
        return Err(refused!(StillRunning;
            "etcd {version} was not removed: it is the current release; install another one first"));
    }
    if !observed.users.is_empty() {
        let users = observed.users.join(", ");
        return Err(refused!(StillRunning; "etcd {version} was not removed: it is in use by {users}; stop that first"));
    }
    plan.steps.push(Step::Remove(version));
    Ok(plan)
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
