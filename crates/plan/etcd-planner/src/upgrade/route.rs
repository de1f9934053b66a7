//! The steps of a cluster to the version that `etcd_version` asks for, and what etcd demands for them.

use super::cluster::{Candidate, ClusterUpgrade};
use crate::common::applications::Program;
use crate::common::live::Listing;
use crate::common::releases::archive;
use etcd_config::upgrade::{
    Defect, Gate, KnownReleases, NoPath, UpgradeStep, advisories, defect, is_newer, path, security_floor,
    without_defect,
};
use etcd_config::version::{KNOWN, Version};
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::{AuthState, InstallMethod, Live};
use itertools::Itertools;
use std::collections::BTreeSet;

/// The way of a cluster to the requested version.
pub(super) struct Route {
    /// The steps that are left. Empty if all members have the version.
    pub(super) steps: Vec<UpgradeStep>,
    /// The requested version.
    target: Version,
    /// Whether it leads to an older version.
    pub(super) back: bool,
}

impl Route {
    /// The version that the members get next.
    pub(super) fn next_version(&self) -> Version {
        self.steps.first().map_or(self.target, |step| step.to)
    }

    /// The version that a member has after the next step.
    pub(super) fn after(&self, version: Option<Version>) -> Version {
        let next = self.next_version();
        match version {
            // It may need a newer patch release before it goes back.
            Some(version) if self.steps.len() > 1 && self.back && version.series() < next.series() => version,
            Some(_) if self.back => next,
            Some(version) if self.steps.len() > 1 => version.max(next),
            _ => next,
        }
    }

    /// What happens to etcd, for the table of the plan.
    pub(super) fn verb(&self) -> &'static str {
        if self.back { "downgrade" } else { "upgrade" }
    }

    /// Whether the cluster is prepared for an older version than the requested one, which has to end.
    pub(super) fn ends_downgrade(&self, live: &Live) -> bool {
        let older = |to: &String| to.parse::<Version>().is_ok_and(|to| to.series() < self.target.series());
        self.steps.len() < 2 && live.statuses().any(|status| status.downgrade_to.as_ref().is_some_and(older))
    }

    /// Whether the next step has this condition.
    pub(super) fn has(&self, gate: Gate) -> bool {
        self.steps.first().is_some_and(|step| step.gates().contains(&gate))
    }
}

impl ClusterUpgrade<'_> {
    /// Fails if there is no way, or if it has several steps and `etcd_upgrade_path` is not set.
    pub(super) fn route(&self, candidates: &[Candidate<'_>]) -> Result<Route, Refusal> {
        let name = &self.cluster.name;
        let versions: BTreeSet<Version> = candidates.iter().filter_map(|candidate| candidate.version).collect();
        let (Some(oldest), Some(newest)) = (versions.first().copied(), versions.last().copied()) else {
            return Err(refusal!(UpgradeUnhealthy, name;
                "the versions of the members of cluster {name} are unknown: check etcd_address and etcd_binary of its hosts, then run the same command again"));
        };
        let mut releases = if self.request.releases.is_empty() {
            KnownReleases::known()
        } else {
            KnownReleases(self.request.releases.iter().filter_map(|release| release.parse().ok()).collect())
        };
        // A series also means a release that already runs, if it is newer than the known ones.
        releases.0.extend(versions);
        let target = self.target(&releases)?;
        if newest.major != oldest.major || newest.minor > oldest.minor + 1 {
            return Err(self.apart(candidates));
        }
        if target < newest {
            return self.route_back(oldest, newest, target, &releases);
        }
        // A member that is down first gets the version of the others. It could not start with one in between.
        let serving = serving_versions(candidates).min();
        let serving = serving.filter(|serving| serving.series() > oldest.series());
        let from = serving.unwrap_or(oldest);
        let steps = path(from, target, &releases).map_err(|error| self.no_path(from, target, &error))?;
        let first = serving.map(|to| UpgradeStep { from: oldest, to });
        self.one_run(Route { steps: first.into_iter().chain(steps).collect(), target, back: false }, newest)
    }

    /// Refuses a way of several steps, unless the run may take all of them.
    fn one_run(&self, route: Route, newest: Version) -> Result<Route, Refusal> {
        match route.steps.as_slice() {
            [first, second, ..] if !self.request.path => Err(self.several(*first, *second, &route, newest)),
            _ => Ok(route),
        }
    }

    /// The version that `etcd_version` asks for. A series means its newest release.
    fn target(&self, releases: &KnownReleases) -> Result<Version, Refusal> {
        let name = &self.cluster.name;
        let wanted = self.cluster.members.iter().map(|member| member.version.as_deref().unwrap_or_default());
        let wanted: Vec<&str> = wanted.sorted().dedup().collect();
        let text = match wanted.as_slice() {
            [text] if !text.is_empty() => text,
            [] | [_] => {
                return Err(refusal!(InvalidTarget, name,
                    upgrade = Playbook::Upgrade.run().set("etcd_version", "VERSION");
                    "etcd_version is not set for cluster {name}: name the version to upgrade to: {upgrade}"));
            }
            several => {
                let several = several.iter().map(|text| if text.is_empty() { "not set" } else { *text }).join(", ");
                return Err(refusal!(InvalidTarget, name, option = Command::again().set("etcd_version", "VERSION");
                    "etcd_version differs between the hosts of cluster {name} ({several}), and all its members get the same version: set it for the whole cluster, or with {option}"));
            }
        };
        let invalid = |error| refusal!(InvalidTarget, name; "etcd_version of cluster {name}: {error}");
        releases.resolve(text).map_err(invalid)?.ok_or_else(|| {
            refusal!(InvalidTarget, name;
                "etcd_version of cluster {name} is {text}, and no release of that series is known: name the release, such as {text}.1")
        })
    }

    /// The message about members that cannot run in one cluster. At most one of the versions runs.
    fn apart(&self, candidates: &[Candidate<'_>]) -> Refusal {
        let running = serving_versions(candidates).max();
        let distant = |version: Version| running.is_none_or(|running| version.minor.abs_diff(running.minor) > 1);
        let versions = candidates.iter().filter_map(|candidate| Some((&candidate.member.host, candidate.version?)));
        let distant = versions.filter(|(_, version)| distant(*version));
        let hosts = distant.map(|(host, version)| format!("{host} has etcd {version}")).join(", ");
        let running = running.map_or_else(|| "the same version".to_owned(), |running| format!("etcd {running}"));
        refusal!(UpgradeUnhealthy, self.cluster.name;
            "the members of cluster {} may be only one minor version apart, and {hosts}: install {running} there, as on the other hosts, then run the same command again",
            self.cluster.name)
    }

    /// The way to a version that is older than one that runs.
    fn route_back(
        &self,
        oldest: Version,
        newest: Version,
        target: Version,
        releases: &KnownReleases,
    ) -> Result<Route, Refusal> {
        let name = &self.cluster.name;
        let steps = if oldest.series() == target.series() {
            // While one member has the old series, the cluster uses that, and the others can return to it.
            vec![UpgradeStep { from: newest, to: target }]
        } else {
            path(newest, target, releases).map_err(|error| self.no_path(newest, target, &error))?
        };
        if self.live.is_none() {
            return Err(refusal!(NoLeader, name, converge = Playbook::Etcd;
                "cluster {name} does not serve, and etcd prepares a downgrade to {target} only while it does: start it with etcd {newest}: {converge}"));
        }
        if !self.cluster.is_forced(Force::Downgrade) {
            return Err(refusal!(Downgrade, name, force = Force::Downgrade;
                "cluster {name} has members with etcd {newest}, and etcd_version asks for {target}, which is older: set etcd_version to {newest} or a newer version; to go back: {force}"));
        }
        self.one_run(Route { steps, target, back: true }, newest)
    }

    fn no_path(&self, from: Version, target: Version, error: &NoPath) -> Refusal {
        let (major, minor) = KNOWN.oldest;
        let name = &self.cluster.name;
        let cause = format!("cluster {name} cannot go from etcd {from} to {target}: {error}");
        match error {
            NoPath::NoRelease(_) if !self.request.releases.is_empty() => refusal!(InvalidTarget, name;
                "{cause}; put its archive next to that of the requested version (etcd_archive)"),
            NoPath::NoRelease(release) => refusal!(InvalidTarget, name,
                upgrade = Playbook::Upgrade.run().set("etcd_version", release.to_string());
                "{cause}; go there first: {upgrade}"),
            NoPath::TooOld(_) => refusal!(InvalidTarget, name;
                "{cause}; upgrade it to {major}.{minor} first, as etcd's documentation says"),
            NoPath::OtherMajor(_) | NoPath::NoDowngrade(_) => refusal!(InvalidTarget, name;
                "{cause}; set etcd_version to another version"),
        }
    }

    /// The message about a way with several steps, which names the first one.
    fn several(&self, first: UpgradeStep, second: UpgradeStep, route: &Route, newest: Version) -> Refusal {
        let floor = second.gates().iter().find_map(|gate| match gate {
            Gate::Floor { least, because } => Some((least, because)),
            Gate::AuthenticationOff | Gate::NoV2Content => None,
        });
        let because = match floor.filter(|_| first.is_patch()) {
            Some((least, because)) => {
                format!("all members need {least} or newer before that, because older releases {because}")
            }
            None => "etcd moves by one minor version at a time".to_owned(),
        };
        // Some members may be past the first step already.
        let versions: Vec<String> = route.steps.iter().map(|step| step.to.to_string()).collect();
        let mut refusal = refusal!(SeveralSteps, self.cluster.name;
            "cluster {} has etcd {}, and does not get {} in one step: {because}", self.cluster.name, first.from,
            versions.last().map_or("it", String::as_str));
        if route.back || newest <= first.to {
            let upgrade = Playbook::Upgrade.run().set("etcd_version", first.to.to_string());
            refusal = refusal.or(&format!("upgrade to {} first:", first.to), upgrade);
        }
        let all = format!("to take all steps in one run ({}):", versions.join(", then "));
        refusal.or(&all, Command::again().set("etcd_upgrade_path", true))
    }

    /// What prevents the steps. Conditions that depend on the data are checked during the upgrade.
    pub(super) fn obstacles(&self, live: &Live, candidates: &[Candidate<'_>], route: &Route) -> Vec<Refusal> {
        let mut problems = Vec::new();
        for step in &route.steps {
            // A patch upgrade makes nothing worse.
            let defect = defect(step.to).filter(|_| !step.is_patch() || step.to < step.from);
            problems.extend(defect.and_then(|defect| self.defective(step.to, defect)));
        }
        if candidates.iter().any(|candidate| candidate.version != Some(route.after(candidate.version))) {
            problems.extend(self.without_archive().or_else(|| self.one_archive(route)));
        }
        if self.needs_outage(live, route) && !self.cluster.is_forced(Force::Outage) {
            let state = if live.auth.is_some() { "is on" } else { "may be on" };
            problems.push(refusal!(OutageNeeded, self.cluster.name, force = Force::Outage;
                "authentication of cluster {} {state}, and members with etcd 3.4 and 3.5 would then store different passwords, so they cannot be upgraded one by one: to stop all of them, and start them together with the new version, while the cluster does not serve: {force}",
                self.cluster.name));
        }
        if live.auth != Some(AuthState::Off) && !self.cluster.is_forced(Force::Release) {
            problems.extend(self.old_applications(route));
        }
        // It may not have applied all entries of the old format yet.
        let down = live.members.iter().find(|listed| !listed.healthy).filter(|_| self.live.is_some());
        if let Some(down) = down.filter(|_| self.needs_outage(live, route)) {
            problems.push(refusal!(UpgradeUnhealthy, self.cluster.name, recover = Playbook::Recover;
                "{} of cluster {} is down, and members that are upgraded together must all serve before: {recover} repairs it",
                down.label(), self.cluster.name));
        }
        problems
    }

    /// Refuses steps after which an application cannot use the cluster.
    fn old_applications(&self, route: &Route) -> Vec<Refusal> {
        let mut problems = Vec::new();
        for result in self.request.applications.on(&self.cluster.hosts) {
            let Some(Program { name: application, version }) = &result.application else { continue };
            let Ok(release) = version.parse::<Version>() else { continue };
            let Some(least) = route.steps.iter().find_map(|step| step.needs(application, release)) else { continue };
            problems.push(refusal!(ConsumerTooOld, self.cluster.name, force = Force::Release;
                "{application} {version} on {} cannot use cluster {} with etcd {}: upgrade it to {least}, or to the latest release of a newer series; to upgrade etcd anyway: {force}",
                result.item.host, self.cluster.name, route.target));
        }
        problems
    }

    /// Refuses other sources than release archives, which are unpacked before a member stops, and kept for the way back.
    pub(super) fn without_archive(&self) -> Option<Refusal> {
        let other = self.cluster.members.iter().find(|member| member.install_method != InstallMethod::Archive)?;
        Some(refusal!(ArchiveNeeded, self.cluster.name,
            option = Command::again().set("etcd_install_method", InstallMethod::Archive).set("etcd_archive", archive(self.seen.values()));
            "etcd_install_method of cluster {} is {}, and upgrades need release archives, because packages replace the release to go back to: {option}",
            self.cluster.name, other.install_method))
    }

    /// Refuses a single archive for several steps.
    fn one_archive(&self, route: &Route) -> Option<Refusal> {
        let [_, .., last] = route.steps.as_slice() else { return None };
        self.cluster.members.iter().any(|member| !member.any_release).then(|| {
            refusal!(ArchiveNeeded, self.cluster.name,
                option = Command::again().set("etcd_archive", archive(self.seen.values()));
                "etcd_archive of cluster {} names one archive, and the path to etcd {} takes several: write {{version}} in place of the version, such as {option}",
                self.cluster.name, last.to)
        })
    }

    /// Whether the members cannot be upgraded one by one. A single member has no others to disagree with.
    pub(super) fn needs_outage(&self, live: &Live, route: &Route) -> bool {
        let old = |version: &str| {
            version.parse().is_ok_and(|version: Version| version.series() < route.next_version().series())
        };
        let apart = live.members.len() > 1 && live.statuses().any(|status| old(&status.version));
        route.has(Gate::AuthenticationOff) && live.auth != Some(AuthState::Off) && apart
    }

    fn defective(&self, release: Version, defect: &Defect) -> Option<Refusal> {
        let refusal = refusal!(DefectiveRelease, self.cluster.name;
            "cluster {} would get etcd {release}, which {}: set etcd_version to {} or newer", self.cluster.name,
            defect.effect, without_defect(release));
        if defect.loses_data {
            return Some(refusal);
        }
        (!self.cluster.is_forced(Force::Release))
            .then(|| refusal.or(&format!("to install {release} anyway:"), Force::Release))
    }

    /// Warnings about the requested version, and about what the upgrade interrupts.
    pub(super) fn remarks(&self, live: &Live, route: &Route) -> Vec<String> {
        let (name, target) = (&self.cluster.name, route.target);
        let mut remarks = Vec::new();
        if route.steps.is_empty() {
            return remarks;
        }
        if is_newer(target) {
            let ((newest_major, newest_minor), (major, minor)) = (KNOWN.newest, target.series());
            remarks.push(format!(
                "etcd {target} is newer than {newest_major}.{newest_minor}, the newest this release knows: read https://etcd.io/docs/v{major}.{minor}/upgrades/ before you upgrade cluster {name}"
            ));
        }
        let open = advisories(target).map(|advisory| format!("{} ({})", advisory.effect, advisory.id)).join("; ");
        if !open.is_empty() {
            let fixed = security_floor(target.series()).map(|floor| format!("fixed in {floor}"));
            let fixed = fixed.as_deref().unwrap_or("not all of which its series fixes");
            remarks.push(format!("etcd {target} has known security problems, {fixed}: {open}"));
        }
        let broken = route.steps.iter().flat_map(|step| step.breaks().map(|clients| (step.to, clients)));
        remarks.extend(broken.map(|(to, clients)| format!("with etcd {to}, clients {clients}")));
        if live.voting().count() < 3 || self.needs_outage(live, route) {
            remarks.push(format!("cluster {name} does not serve while its members restart"));
        }
        remarks
    }
}

fn serving_versions(candidates: &[Candidate<'_>]) -> impl Iterator<Item = Version> {
    candidates.iter().filter(|candidate| candidate.listed.healthy).filter_map(|candidate| candidate.version)
}
