//! Installs the distribution's packages with its package manager.

use crate::release::package_error::{Cause, PackageError};
use crate::release::params::{ReleaseParams, RequestedVersion};
use crate::release::report::{Installed, ReleaseReport, outcome};
use crate::release::steps::Step;
use crate::release::{distribution, user};
use etcd_config::version::Version;
use etcd_errors::{Failure, Fault, Setting, refused};
use etcd_facts::{Context, Outcome};
use etcd_host::mask;
use etcd_host::patching::drop_ins;
use etcd_host::release::PROGRAMS;
use etcd_os::log::Logged;
use etcd_os::wait::Wait;
use etcd_os::{files, programs};
use std::ffi::OsStr;
use std::path::Path;
use std::time::Duration;
use tempfile::TempDir;

/// apt's package lists.
const LISTS: &str = "/var/lib/apt/lists";
/// Package lists are updated after this time.
const LIST_AGE: Duration = Duration::from_secs(3600);
/// How long to wait for another process that uses the package manager. apt-get also waits by itself, but not for the
/// lock of the package lists.
const PATIENCE: Duration = Duration::from_secs(120);
const POLL: Duration = Duration::from_secs(1);
/// No questions. Ubuntu's needrestart would restart other services, on all hosts at once.
const ENVIRONMENT: [(&str, &str); 4] = [
    ("DEBIAN_FRONTEND", "noninteractive"),
    ("APT_LISTCHANGES_FRONTEND", "none"),
    ("NEEDRESTART_SUSPEND", "1"),
    ("ZYPP_LOCK_TIMEOUT", "120"),
];

/// Installs those of the packages that are missing.
pub(crate) fn run(
    names: &[String],
    params: &ReleaseParams,
    context: &Context,
) -> Result<Outcome<ReleaseReport>, Failure> {
    let Some(manager) = MANAGERS.into_iter().find(|manager| programs::find(manager.program).is_some()) else {
        let next = format!("set {} to a release archive", Setting::MethodAndArchive);
        return Err(Failure::new(Fault::Io, format!("this host has none of apt-get, dnf and zypper: {next}")));
    };
    let mut missing = distribution::packages(names, manager.packages, |name| manager.has(name));
    missing.retain(|name| !manager.has(name));
    let preferences = if missing.is_empty() { None } else { drop_ins::preferences_without_pin()? };
    let request = Request { packages: &missing, preferences: preferences.as_ref().map(TempDir::path) };
    if context.check_mode && !missing.is_empty() {
        manager.predict(request, params)?;
    }
    // Packages create their user themselves, so that is no change of its own.
    let create_user = Step::CreateUser(params.user.clone());
    let (actions, change) = if !missing.is_empty() {
        let after: String = missing.iter().map(|name| format!("package {name}\n")).collect();
        (vec![format!("install {}", missing.join(", "))], (String::new(), after))
    } else if !user::exists(&params.user) {
        (vec![create_user.to_string()], create_user.change())
    } else {
        Default::default()
    };
    if !context.check_mode {
        if !missing.is_empty() {
            manager.install(request, params)?;
        }
        if !user::exists(&params.user) {
            user::create(&params.user)
                .map_err(|error| Failure::io(&create_user, error).with("changed", !missing.is_empty()))?;
        }
    }
    let etcd = etcd_host::executable::etcd(&params.binary);
    let version = etcd.as_deref().and_then(etcd_local::executable::etcd_version);
    if missing.is_empty() || !context.check_mode {
        check(etcd.as_deref(), version, params).map_err(|failure| failure.with("changed", !missing.is_empty()))?;
    }
    let executables = PROGRAMS.into_iter().filter_map(|name| Some((name, programs::find(name)?))).collect();
    let version = version.map(|version| version.to_string());
    Ok(outcome(actions, change, Installed { version, executables, ..Installed::default() }))
}

/// Refuses packages without etcd, with one that is too old, or with another version than the requested one.
fn check(etcd: Option<&Path>, version: Option<Version>, params: &ReleaseParams) -> Result<(), Failure> {
    distribution::refuse_old("the packages have", version)?;
    refuse_series("remove the packages again: they have", version, params)?;
    match (etcd.zip(version), params.version) {
        (None, _) => Err(refused!(ReleaseMissing;
            "the packages are installed, and there is still no {}: set {packages} to packages that have it, or \
             correct {binary}",
            params.binary, packages = Setting::Packages, binary = Setting::Binary)),
        (Some((path, found)), Some(asked)) if !asked.fits(found) => {
            Err(not_as_asked(&format!("{} is", path.display()), found, asked))
        }
        _ => Ok(()),
    }
}

/// Refuses a release of another series than the cluster has. `subject` is the start of the message.
fn refuse_series(subject: &str, version: Option<Version>, params: &ReleaseParams) -> Result<(), Failure> {
    let Some((version, series)) = params.other_series(version) else {
        return Ok(());
    };
    Err(refused!(ReleaseMissing;
        "{subject} etcd {version}, and the cluster has {series}: set {} to packages of {series}, or set {} to a release \
         archive of it", Setting::Packages, Setting::MethodAndArchive))
}

/// `subject` is the start of the message.
fn not_as_asked(subject: &str, found: Version, asked: RequestedVersion) -> Failure {
    refused!(ReleaseMissing;
        "{subject} etcd {found}, and {} asks for {asked}: set {} to packages of that version, or set {}",
        Setting::Version, Setting::Packages, Setting::ArchiveMethod)
}

/// What the package manager is asked for.
#[derive(Clone, Copy, Debug, Default)]
struct Request<'a> {
    packages: &'a [&'a str],
    /// Stands in for apt's `preferences.d`.
    preferences: Option<&'a Path>,
}

/// The command lines of a package manager.
#[derive(Clone, Copy)]
struct Manager {
    program: &'static str,
    /// The names of etcd's packages in the distributions that use it.
    packages: &'static [&'static str],
    /// The arguments before the names of packages. Configuration files that were changed on the host are kept.
    install: &'static [&'static str],
    /// The arguments for an installation that changes nothing.
    simulate: &'static [&'static str],
    /// Finds the version of etcd in the output of a simulation.
    offered: fn(&str) -> Option<Version>,
}

const APT: &str = "apt-get";

const MANAGERS: [Manager; 3] = [
    Manager {
        program: APT,
        packages: distribution::DEBIAN,
        install: &[
            "--yes",
            "--quiet",
            "--option=DPkg::Lock::Timeout=120",
            "--option=Dpkg::Options::=--force-confdef",
            "--option=Dpkg::Options::=--force-confold",
            "install",
        ],
        simulate: &["--simulate", "install"],
        offered: distribution::offered_by_apt,
    },
    Manager {
        program: "dnf",
        packages: distribution::FEDORA,
        install: &["--assumeyes", "--quiet", "install"],
        simulate: &["--assumeno", "install"],
        offered: distribution::offered_by_dnf,
    },
    Manager {
        program: "zypper",
        packages: distribution::SUSE,
        install: &["--non-interactive", "install"],
        simulate: &["--non-interactive", "--xmlout", "install", "--dry-run"],
        offered: distribution::offered_by_zypper,
    },
];

impl Manager {
    /// The output of an installation that changes nothing.
    fn simulate(self, request: Request) -> String {
        // For dnf, the answer no is a failure.
        self.run(self.simulate, request).unwrap_or_else(|rejection| rejection.output)
    }

    /// Fails as the installation would. That would first update apt's lists, if they are old.
    fn predict(self, request: Request, params: &ReleaseParams) -> Result<(), Failure> {
        let simulation = self.simulate(request);
        let rejection = PackageError::of(&simulation.replace(['<', '>'], "\n").replace("&apos;", "'"));
        if rejection.cause == Cause::Unknown
            && !(self.program == APT && is_outdated(Path::new(LISTS)))
            && (self.offered)(&simulation).is_none()
        {
            return Err(rejection.failure(self.program, &request.packages.join(" ")));
        }
        self.refuse_offered(&simulation, params)
    }

    /// Refuses packages before they are installed, if their etcd is too old, as in Ubuntu 22.04, or of another series.
    fn refuse_offered(self, simulation: &str, params: &ReleaseParams) -> Result<(), Failure> {
        let (subject, offered) = ("nothing was installed: the packages have", (self.offered)(simulation));
        distribution::refuse_old(subject, offered)?;
        refuse_series(subject, offered, params)?;
        // Only the executable can tell its patch release.
        let other = offered.zip(params.version).filter(|(offered, asked)| offered.series() != asked.series());
        other.map_or(Ok(()), |(offered, asked)| Err(not_as_asked(subject, offered, asked)))
    }

    /// Whether the package is installed. A version may follow its name, as in `etcd-server=3.5.16*`.
    fn has(self, package: &str) -> bool {
        if self.program != APT {
            return has_rpm(&package.replacen('=', "-", 1));
        }
        let (name, version) = package.split_once('=').unwrap_or((package, "*"));
        let format = "--showformat=${db:Status-Status} ${Version}";
        let output = programs::command("dpkg-query").args(["--show", format, name]).logged().output();
        output.is_ok_and(|output| {
            let status = String::from_utf8_lossy(&output.stdout);
            status.strip_prefix("installed ").is_some_and(|found| is_version(found, version))
        })
    }

    fn install(self, request: Request, params: &ReleaseParams) -> Result<(), Failure> {
        let outdated = self.update();
        self.refuse_offered(&self.simulate(request), params)?;
        mask::add()?;
        let Err(rejection) = self.run(self.install, request) else { return sync() };
        // Without its lists, apt knows no package.
        let rejection = outdated.filter(|_| rejection.cause == Cause::Unknown).unwrap_or(rejection);
        // With another cause, some packages may be there, and must not start a server later.
        if rejection.cause != Cause::Other {
            // If this fails, the mask does no harm.
            let _ = mask::remove();
        }
        Err(rejection.failure(self.program, &request.packages.join(" ")))
    }

    /// Updates apt's package lists, if they are missing or old. Returns why some could not be updated. The other
    /// package managers do that by themselves.
    fn update(self) -> Option<PackageError> {
        if self.program != APT || !is_outdated(Path::new(LISTS)) {
            return None;
        }
        // For unreachable sources, apt-get only prints warnings.
        let warnings =
            |output: String| Some(PackageError::of(&output)).filter(|warning| warning.cause == Cause::Network);
        self.run(&["--quiet", "update"], Request::default()).map_or_else(Some, warnings)
    }

    /// Runs the package manager, and waits if another process uses it. Returns its output.
    fn run(self, arguments: &[&str], request: Request) -> Result<String, PackageError> {
        let mut command = programs::command(self.program);
        if let Some(directory) = request.preferences.filter(|_| self.program == APT) {
            command.arg(format!("--option=Dir::Etc::PreferencesParts={}", directory.display()));
        }
        command.args(arguments).args(request.packages).envs(ENVIRONMENT);
        let attempt = || {
            let output = command.logged().output().map_err(|error| PackageError::of(&error.to_string()))?;
            let text = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text)).join("\n");
            if output.status.success() { Ok(text) } else { Err(PackageError::of(&text)) }
        };
        Wait::timeout(PATIENCE)
            .every(POLL)
            .block_until(attempt, |result| !matches!(result, Err(PackageError { cause: Cause::Locked, .. })))
    }
}

/// Unlike dnf, rpm takes no pattern for the version. One for names may match more than is installed, so it counts
/// only if no program is missing.
fn has_rpm(package: &str) -> bool {
    let has_version = package.split('-').skip(1).any(|part| part.starts_with(|first: char| first.is_ascii_digit()));
    let pattern = package
        .strip_suffix('*')
        .filter(|_| has_version || PROGRAMS.into_iter().all(|name| programs::find(name).is_some()));
    let (query, start) = pattern.map_or((package, ""), |start| ("--all", start));
    let listed = programs::run(programs::command("rpm").args(["--query", query]));
    listed.is_ok_and(|listed| listed.is_ok_and(|names| names.lines().any(|name| name.starts_with(start))))
}

/// Syncs what a package manager has written: rpm and the scripts of packages do not.
fn sync() -> Result<(), Failure> {
    let synced = ["/usr", "/etc", "/var"].into_iter().try_for_each(|dir| files::sync_file_system(Path::new(dir)));
    synced.map_err(|error| Failure::io("sync the files of the packages", error))
}

/// Whether a package's version is the requested one, of which a `*` may stand for the end.
fn is_version(found: &str, wanted: &str) -> bool {
    wanted.strip_suffix('*').map_or(found == wanted, |start| found.starts_with(start))
}

/// Whether there are no package lists, or only old ones.
fn is_outdated(lists: &Path) -> bool {
    let is_list = |name: &OsStr| !["lock", "partial", "auxfiles"].iter().any(|other| name == *other);
    let has_some = files::entries(lists).any(|entry| is_list(&entry.file_name()));
    let is_recent = files::modified(lists).is_some_and(|time| time.elapsed().is_ok_and(|age| age < LIST_AGE));
    !has_some || !is_recent
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("3.5.16-4", "*", true; "any")]
    #[test_case("3.5.16-4", "3.5.16-4", true; "the same")]
    #[test_case("3.5.16-4", "3.5.*", true; "a series")]
    #[test_case("3.5.16-4", "3.5.16", false; "without its revision")]
    fn versions_of_packages_are_compared(found: &str, wanted: &str, same: bool) {
        assert_eq!(is_version(found, wanted), same);
    }

    #[test]
    fn missing_and_old_lists_are_updated() {
        let lists = tempfile::tempdir().unwrap();
        std::fs::write(lists.path().join("lock"), "").unwrap();
        std::fs::create_dir(lists.path().join("partial")).unwrap();
        assert!(is_outdated(lists.path()) && is_outdated(&lists.path().join("missing")));
        std::fs::write(lists.path().join("deb.debian.org_Packages"), "").unwrap();
        assert!(!is_outdated(lists.path()));
        let old = std::time::SystemTime::now() - 2 * LIST_AGE;
        std::fs::File::open(lists.path()).unwrap().set_modified(old).unwrap();
        assert!(is_outdated(lists.path()));
    }
}
