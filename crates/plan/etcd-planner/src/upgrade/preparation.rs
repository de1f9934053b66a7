//! What a host needs for another version: other keys in its configuration, and the etcdutl that checks its data for content of the v2
//! store. Only etcd 3.5 has that command, and some installers leave the program out. It then comes from an archive of that series.

use super::cluster::{Candidate, ClusterUpgrade};
use super::plan::HostPlan;
use super::route::Route;
use crate::common::releases::archive;
use etcd_config::catalogue::{Severity, check, translate};
use etcd_config::upgrade::{Gate, UpgradeStep};
use etcd_config::version::Version;
use etcd_errors::{Command, Findings, Refusal, refusal};
use std::collections::BTreeSet;

impl ClusterUpgrade<'_> {
    /// The plan for a host whose member gets this version. Reports what keeps the host from being prepared for it.
    pub(super) fn host_plan(
        &self,
        candidate: &Candidate<'_>,
        to: Version,
        route: &Route,
        findings: &mut Findings,
    ) -> HostPlan {
        let mut plan =
            HostPlan { to: Some(to.to_string()), checks_v2_store: route.has(Gate::NoV2Content), ..HostPlan::default() };
        if let Some(from) = candidate.version {
            plan.from = Some(from.to_string());
            plan.translated = self.translated_keys(&candidate.member.host, from, to, findings);
            plan.checks_v2_store = UpgradeStep { from, to }.gates().contains(&Gate::NoV2Content);
        }
        match if plan.checks_v2_store { self.tools(candidate) } else { Ok(None) } {
            Ok(release) => plan.tools = release.map(|release| release.to_string()),
            Err(problem) => findings.problems.push(problem),
        }
        plan
    }

    /// The release to unpack for it: the member's own, or else a newer one of its series. `None` if the host has the program.
    fn tools(&self, candidate: &Candidate<'_>) -> Result<Option<Version>, Refusal> {
        let Some(own) = candidate.version.filter(|_| candidate.seen.is_some_and(|seen| seen.lacks_etcdutl)) else {
            return Ok(None);
        };
        // The remedy of that refusal brings the archives of all releases.
        if self.without_archive().is_some() {
            return Ok(None);
        }
        let (host, releases) = (&candidate.member.host, &self.request.releases);
        let cause = format!(
            "{host} has no etcdutl, which has to check its data before it leaves etcd {own}, and comes from the archive of that release"
        );
        if !candidate.member.any_release {
            return Err(
                refusal!(ArchiveNeeded, host, option = Command::again().set("etcd_archive", archive(candidate.seen));
                "{cause}: write {{version}} in place of the version in etcd_archive, such as {option}"),
            );
        }
        // Any release can be fetched from a URL.
        if releases.is_empty() {
            return Ok(Some(own));
        }
        let available = releases.iter().filter_map(|release| release.parse::<Version>().ok());
        let release = available.filter(|release| release.series() == own.series() && *release >= own).min();
        release.map(Some).ok_or_else(
            || refusal!(ArchiveNeeded, host; "{cause}: put it next to that of the requested version (etcd_archive)"),
        )
    }

    /// A message for each key that is written differently. Refuses keys that the new version would ignore or reject, although the
    /// current one accepts them.
    fn translated_keys(&self, host: &str, from: Version, to: Version, findings: &mut Findings) -> Vec<String> {
        let Some(given) = self.request.configurations.get(host) else { return Vec::new() };
        let (next, _) = translate(to, given);
        // The file has the keys of the current version, whatever their names in the inventory are.
        let (_, translated) = translate(to, &translate(from, given).0);
        let refused = |version: Version, config| {
            check(Some(version), config).into_iter().filter(|problem| problem.severity == Severity::Refusal)
        };
        let known: BTreeSet<String> = refused(from, given).map(|problem| problem.key).collect();
        for problem in refused(to, &next).filter(|problem| !known.contains(&problem.key)) {
            findings.problems.push(refusal!(KeyRemoved, host; "etcd_config_extra of {host}: {}", problem.message));
        }
        translated
    }
}
