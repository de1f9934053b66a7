//! The release of etcd on hosts that join a running cluster. It has to belong to a series that the cluster has.

use super::live::versions;
use super::observed::Observed;
use etcd_config::version::Version;
use etcd_errors::{Command, Playbook, Refusal, refusal};
use etcd_facts::{Cluster, InstallMethod, Live, Member};
use etcd_host::release;

/// An example of `etcd_archive` for the architecture of these hosts, in which the role replaces the version.
pub(crate) fn archive<'a>(hosts: impl IntoIterator<Item = &'a Observed>) -> String {
    release::url(hosts.into_iter().next().map_or(release::ARCHITECTURE, |seen| &seen.architecture))
}

/// The command that gives the cluster this release. It needs archives, also for members that have packages.
pub(crate) fn upgrade<'a>(
    cluster: &Cluster,
    hosts: impl IntoIterator<Item = &'a Observed>,
    version: &impl ToString,
) -> Command {
    let mut upgrade = Playbook::Upgrade.run().limit(&cluster.name);
    if cluster.members.iter().any(|member| member.install_method != InstallMethod::Archive) {
        upgrade = upgrade.set("etcd_install_method", InstallMethod::Archive).set("etcd_archive", archive(hosts));
    }
    upgrade.set("etcd_version", version.to_string())
}

/// The directory with the links to unpacked releases.
const LINKS: &str = "/usr/local/bin";

/// Whether members run releases from archives. The distribution's packages may then have another series.
pub(crate) fn from_archives<'a>(hosts: impl IntoIterator<Item = &'a Observed>) -> bool {
    let linked = |seen: &Observed| seen.binary.as_ref().is_some_and(|binary| binary.starts_with(LINKS));
    hosts.into_iter().any(|seen| seen.has_member_data() && linked(seen))
}

/// Whether `etcd_archive` leads to an archive. With a placeholder for the version, that needs all three numbers.
pub(crate) fn names_archive(member: &Member) -> bool {
    !member.any_release || member.version.as_ref().is_some_and(|version| version.matches('.').count() == 2)
}

/// Refuses a host that would join with a release of another series, or could get one. `archives` is the result of
/// [`from_archives`].
pub(crate) fn other_series(
    cluster: &Cluster,
    live: &Live,
    archives: bool,
    (member, seen): (&Member, &Observed),
) -> Option<Refusal> {
    let reported = versions(live);
    let newest = reported.last()?;
    let fits = |version: &str| {
        let series = version.parse::<Version>().map(Version::series);
        reported.iter().any(|known| series == Ok(known.series()))
    };
    let wanted = member.version.as_deref();
    let stays = seen.version.as_deref().filter(|_| !seen.other_version(wanted));
    let right = match (stays, member.install_method) {
        (Some(installed), _) => fits(installed),
        (None, InstallMethod::Archive) => wanted.is_some_and(fits) && names_archive(member),
        // Installed packages are not replaced.
        (None, InstallMethod::Package) => seen.version.is_none() && !archives && wanted.is_none_or(fits),
        (None, _) => false,
    };
    (!right).then(|| {
        let archive = archive([seen]);
        let has = seen.version.as_ref().map_or_else(|| "no etcd".to_owned(), |version| format!("etcd {version}"));
        let wanted = wanted.map_or_else(|| "not set".to_owned(), |wanted| format!("{wanted:?}"));
        refusal!(SeriesMismatch, member.host,
            option = Command::again().set("etcd_version", newest.to_string()).set("etcd_install_method", InstallMethod::Archive).set("etcd_archive", archive);
            "{} has {has}, and could not join cluster {} with another series than {}.{} (etcd_version is {wanted}): run the same command again with {option}, or better put these variables into the inventory",
            member.host, cluster.name, newest.major, newest.minor)
    })
}
