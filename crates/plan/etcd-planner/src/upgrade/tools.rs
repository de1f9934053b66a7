//! The etcdutl that checks a member's data for content of the v2 store. Only etcd 3.5 has that command, and some installers leave the
//! program out. It then comes from a release archive of that series.

use super::cluster::{Candidate, ClusterUpgrade};
use crate::common::releases::archive;
use etcd_config::version::Version;
use etcd_errors::{Command, Refusal, refusal};

impl ClusterUpgrade<'_> {
    /// The release to unpack for it: the member's own, or else a newer one of its series. `None` if the host has the program.
    pub(super) fn tools(&self, candidate: &Candidate<'_>) -> Result<Option<Version>, Refusal> {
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
}
