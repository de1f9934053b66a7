//! Checks the versions of etcd, and decides on which hosts it is installed.

use super::cluster::ClusterStart;
use crate::common::live::Listing;
use crate::common::observed::{Observed, is_wanted_version};
use crate::common::{hosts, releases};
use etcd_config::upgrade::{defect, without_defect};
use etcd_config::version::{KNOWN, Version};
use etcd_errors::{Command, Playbook, Refusal, refusal};
use etcd_facts::{DataState, InstallMethod, Live, Member, UnitEtcd};
use etcd_host::release;
use std::collections::BTreeSet;

/// Whether the installed etcd is older than the supported ones.
fn is_too_old(seen: &Observed) -> bool {
    seen.release().is_some_and(|version| version.series() < KNOWN.oldest)
}

/// Whether the member serves although its etcd is not found.
fn is_not_found(seen: &Observed) -> bool {
    seen.serving && seen.version.is_none()
}

impl ClusterStart<'_> {
    /// Whether etcd is installed on the host. Members get another release only from role `etcd_upgrade`.
    pub(super) fn installs(&self, member: &Member, seen: &Observed) -> bool {
        let replaces = is_too_old(seen) && member.install_method == InstallMethod::Archive;
        seen.version.is_none()
            || !self.stays(member, seen) && (replaces || seen.other_version(member.version.as_deref()))
    }

    /// Whether etcd is to be installed on the host, and the run's tags select that step.
    pub(super) fn installs_now(&self, member: &Member, seen: &Observed) -> bool {
        self.scope.steps.install && self.installs(member, seen)
    }

    /// Whether the host keeps its data.
    fn stays(&self, member: &Member, seen: &Observed) -> bool {
        let stale = self.joining.entries.get(&member.host).is_some_and(|entry| entry.stale);
        seen.data.state != DataState::Absent && !stale && !self.cleans()
    }

    /// Refuses an etcd that is too old, unless an archive takes its place.
    pub(super) fn too_old(&self) -> impl Iterator<Item = Refusal> {
        let old = self.members_seen().filter(|(_, seen)| is_too_old(seen));
        old.filter_map(|(member, seen)| {
            let (major, minor) = KNOWN.oldest;
            let archive = match (self.stays(member, seen), member.install_method) {
                (true, _) => String::new(),
                (false, InstallMethod::Archive) => return None,
                (false, _) => format!(", or install an official release: {}", release::options(&seen.architecture)),
            };
            let (version, host) = (seen.version.as_deref()?, &member.host);
            Some(refusal!(VersionTooOld, host;
                "etcd {version} on {host} is too old: install {major}.{minor} or newer first{archive}"))
        })
    }

    /// The release that the host has after this run. `None` if only the installation shows it.
    pub(super) fn release_after(&self, member: &Member, seen: &Observed) -> Option<Version> {
        // A series such as 3.5 is no release.
        let requested = member.version.as_deref().filter(|version| version.matches('.').count() == 2);
        if self.installs_now(member, seen) { requested?.parse().ok() } else { seen.release() }
    }

    /// Refuses to create a cluster with a release that can lose data. Where only the installation shows the release, that refuses it.
    pub(super) fn releases_that_lose_data(&self) -> impl Iterator<Item = Refusal> {
        let is_created = self.cleans() || self.live.is_none() && self.with_data().next().is_none();
        let founders = self.members_seen().filter(move |(member, _)| self.scope.starts && is_created && !member.joins);
        founders.filter_map(|(member, seen)| {
            let release = self.release_after(member, seen)?;
            let effect = defect(release).filter(|defect| defect.loses_data)?.effect;

            let better = Command::again().set("etcd_version", without_defect(release).to_string());
            Some(refusal!(DefectiveRelease, member.host,
                option = better.set("etcd_install_method", InstallMethod::Archive).set("etcd_archive", releases::archive([seen]));
                "{} would create cluster {} with etcd {release}, which {effect}: install a later release with {option}, or better put these variables into the inventory",
                member.host, self.cluster.name))
        })
    }

    /// Members with another version than the requested one.
    fn outdated(&self) -> impl Iterator<Item = (&Member, &Observed)> {
        self.with_data()
            .filter(|(member, seen)| self.stays(member, seen) && seen.other_version(member.version.as_deref()))
    }

    /// Whether a member has the version that this one should have, as between two runs of an upgrade.
    fn has_begun(&self, member: &Member) -> bool {
        let wanted = member.version.as_deref().unwrap_or_default();
        self.versions().any(|version| is_wanted_version(version, wanted))
    }

    /// Refuses another version on a host with data, because that would be an upgrade or a downgrade.
    pub(super) fn other_versions(&self) -> impl Iterator<Item = Refusal> {
        self.outdated().filter(|(member, _)| !self.has_begun(member)).map(|(member, seen)| {
            // To name the installed release in the inventory would be wrong advice.
            if let Some(replaced) = hosts::replaced_release(&member.host, seen) {
                return replaced;
            }
            let [installed, requested] = [&seen.version, &member.version].map(|one| one.as_deref().unwrap_or_default());
            let found = format!("{} has etcd {installed}, and etcd_version asks for {requested}", member.host);
            if Version::requested(requested).is_ok_and(|requested| Some(requested) < installed.parse().ok()) {
                return refusal!(VersionMismatch, member.host;
                    "{found}, which is older: set etcd_version to {installed} in the inventory");
            }
            refusal!(VersionMismatch, member.host, upgrade = Playbook::Upgrade;
                "{found}: upgrade its cluster with {upgrade}, or set etcd_version to {installed}")
        })
    }

    /// Refuses hosts whose unit would start another release than before.
    pub(super) fn other_releases(&self) -> impl Iterator<Item = Refusal> {
        let kept = self.with_data().filter(|(member, seen)| self.stays(member, seen) && !is_not_found(seen));
        let problems = kept.filter_map(|(member, seen)| {
            hosts::other_release(&member.host, seen).or_else(|| self.other_series_for_data(member, seen))
        });
        problems.chain(self.missing_while_serving())
    }

    /// Refuses to replace a member's missing etcd with another series than its data has.
    fn other_series_for_data(&self, member: &Member, seen: &Observed) -> Option<Refusal> {
        let data: Version = seen.unit_etcd.as_ref()?.cluster.as_ref()?.parse().ok()?;
        let wanted = member.version.as_deref().filter(|_| seen.version.is_none() && !self.has_begun(member))?;
        (wanted.parse::<Version>().ok()?.series() != data.series()).then(|| {
            refusal!(VersionMismatch, member.host, upgrade = Playbook::Upgrade;
                "{} has the data of etcd {}.{} but no etcd, and etcd_version asks for {wanted}: set etcd_version to the release that its member had, then upgrade with {upgrade}",
                member.host, data.major, data.minor)
        })
    }

    /// The series that a package or an archive may bring to a host without etcd, unless `etcd_version` says it. Empty for a new cluster.
    pub(super) fn series_to_install(&self, member: &Member, seen: &Observed) -> Vec<String> {
        if seen.version.is_some() || member.version.is_some() || self.cleans() {
            return Vec::new();
        }
        let of_data =
            seen.unit_etcd.as_ref().and_then(|etcd| etcd.cluster.as_deref()).filter(|_| self.stays(member, seen));
        // In the middle of an upgrade, the newer series would upgrade this member without any check.
        let of_others = self.versions().filter(|_| of_data.is_none());
        let versions = of_others.chain(of_data).filter_map(|version| version.parse().ok());
        let series: BTreeSet<_> = versions.map(Version::series).collect();
        series.into_iter().map(|(major, minor)| format!("{major}.{minor}")).collect()
    }

    fn missing_while_serving(&self) -> impl Iterator<Item = Refusal> {
        self.members_seen().filter(|(_, seen)| is_not_found(seen)).map(|(member, seen)| {
            if let Some(UnitEtcd { binary, version: None, running: Some(running), .. }) = &seen.unit_etcd {
                return refusal!(BinaryNotFound, member.host;
                    "the member of {} serves, but {} is missing or does not run, so it would not start again: install etcd \
                     {running} there again",
                    member.host, binary.display());
            }
            let own = seen.processes().find(|process| process.pid == seen.unit.main_pid);
            let path = own.and_then(|process| process.command.first()).map_or("its path", String::as_str);
            refusal!(BinaryNotFound, member.host;
                "the member of {} serves, but its etcd is not found, and another release would replace it: set etcd_binary to {path}",
                member.host)
        })
    }

    /// Refuses hosts without etcd, or with another version, if `etcd_install_method` is `none`, and archives whose name
    /// needs a version.
    pub(super) fn not_installed(&self) -> impl Iterator<Item = Refusal> {
        let due = self.members_seen().filter(|(member, seen)| !seen.serving && self.installs(member, seen));
        due.filter_map(|(member, seen)| match member.install_method {
            InstallMethod::None => {
                let has = seen.version.as_ref().map(|version| format!("etcd {version}"));
                let has = has.unwrap_or_else(|| "no etcd".to_owned());
                let wanted = member.version.as_ref().map(|version| format!(" (etcd_version asks for {version})"));
                Some(refusal!(ExecutableMissing, member.host;
                    "{} has {has}{} and etcd_install_method is none: install etcd first, or set etcd_install_method to package or archive; for one outside of the usual directories, set etcd_binary to its path",
                    member.host, wanted.unwrap_or_default()))
            }
            InstallMethod::Archive if !releases::names_archive(member) => Some(refusal!(ExecutableMissing, member.host;
                "{} needs etcd, and etcd_archive has {{version}}: set etcd_version to the release, such as {}",
                member.host, self.versions().min_by_key(|version| version.parse::<Version>().ok()).unwrap_or("3.6.14"))),
            _ => None,
        })
    }

    /// Refuses hosts that would join the running cluster with another series of etcd.
    pub(super) fn other_series(&self, live: &Live) -> Vec<Refusal> {
        let joining = self.members_seen().filter(|(member, _)| self.starts_late(member));
        let archives = releases::from_archives(self.seen.values().chain(self.others.seen.values()));
        joining.filter_map(|host| releases::other_series(self.cluster, live, archives, host)).collect()
    }

    /// Reports an upgrade that is not finished.
    fn unfinished(&self) -> Option<String> {
        let versions: BTreeSet<Version> = self.versions().filter_map(|version| version.parse().ok()).collect();
        let (name, oldest, newest) = (&self.cluster.name, versions.first()?, versions.last()?);
        let upgrade = releases::upgrade(self.cluster, self.seen.values(), newest);
        (oldest != newest).then(|| {
            format!("the members of cluster {name} have etcd {oldest} to {newest}: finish the upgrade with {upgrade}")
        })
    }

    /// The versions of the members, as they report them and as they are installed.
    fn versions(&self) -> impl Iterator<Item = &str> {
        let reported = self.live.iter().flat_map(Live::statuses).map(|status| status.version.as_str());
        let installed = self.with_data().filter(|(member, seen)| hosts::replaced_release(&member.host, seen).is_none());
        reported.chain(installed.filter_map(|(_, seen)| seen.version.as_deref()))
    }

    pub(super) fn version_warnings(&self) -> Vec<String> {
        let newer = |(host, seen): (&&str, &Observed)| {
            let version = seen.release()?;
            let (major, minor) = KNOWN.newest;
            (version.series() > KNOWN.newest).then(|| {
                format!("etcd {version} on {host} is newer than {major}.{minor}, the newest this release knows: its configuration is checked as that of {major}.{minor}")
            })
        };
        self.seen.iter().filter_map(newer).chain(self.unfinished()).collect()
    }
}
