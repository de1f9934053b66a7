//! Checks that a member keeps its release. Only an upgrade may change that, because it checks the way and can go back.

use crate::common::observed::Observed;
use crate::common::restore_record;
use etcd_config::version::Version;
use etcd_errors::{Playbook, Refusal, refusal};

/// Refuses an `etcd_binary` with another release than that of the member.
pub(crate) fn other_release(host: &str, seen: &Observed) -> Option<Refusal> {
    let unit = seen.unit_etcd.as_ref()?;
    let [wanted, started, running, cluster] =
        [&seen.version, &unit.version, &unit.running, &unit.cluster].map(|text| text.as_ref()?.parse::<Version>().ok());
    let keeps = match (wanted, cluster) {
        (Some(_), _) if wanted == started || wanted == running => true,
        // The etcd of the unit is missing, or too old for the data. One of the data's series repairs that.
        (Some(wanted), Some(cluster)) if running.is_none() => {
            started.is_none_or(|started| started.series() < cluster.series()) && wanted.series() == cluster.series()
        }
        _ => started.or(running).is_none(),
    };
    if keeps {
        return None;
    }
    let path = unit.binary.display();
    let selects = match seen.binary.as_ref().zip(wanted) {
        Some((binary, wanted)) => format!("{}, which is etcd {wanted}", binary.display()),
        None => "no working etcd".to_owned(),
    };
    let series = cluster.map(|cluster| format!("{}.{}", cluster.major, cluster.minor));
    let has = running.or(started).map(|version| version.to_string()).or(series)?;
    let next = if started.is_some() {
        format!("set etcd_binary to {path}")
    } else {
        format!("put that release back at {path}, and set etcd_binary to it")
    };
    Some(refusal!(ReleaseChanged, host, upgrade = Playbook::Upgrade;
        "the member of {host} has etcd {has}, and etcd_binary selects {selects}: {next}; only {upgrade} changes the release of a member"))
}

/// Refuses to start a member over whose etcd a package has installed another series.
pub(crate) fn replaced_release(host: &str, seen: &Observed) -> Option<Refusal> {
    // Otherwise the unit starts another file, or a run of ours has chosen the release.
    let is_unasked = seen.unit_etcd.is_none() && !seen.upgrading && !restore_record::is_in_progress(seen);
    let (has, installed) = seen.host.replaced_release.as_ref().zip(seen.version.as_ref()).filter(|_| is_unasked)?;
    Some(refusal!(ReleaseChanged, host, upgrade = Playbook::Upgrade.run().set("etcd_version", "VERSION");
        "the member of {host} has etcd {has}, but {installed} has been installed over that, and its next start would use it \
         without a snapshot or checks: install {has} there again, and lock that package; to change the release, then set \
         etcd_install_method to archive, and etcd_archive, and run {upgrade}"))
}
