//! Hosts that go down by themselves, without the cluster's lock.

use super::cluster::ClusterFacts;
use etcd_errors::{Refusal, listed, refusal};
use jiff::civil::Time;

/// What a host is given to boot, and its member to catch up.
const REBOOT_MINUTES: i64 = 15;

/// One for each host whose shutdown is scheduled.
pub(crate) fn scheduled(facts: &ClusterFacts<'_>) -> Vec<Refusal> {
    let scheduled = facts.seen.iter().filter_map(|(host, seen)| Some((*host, seen.host.scheduled_shutdown.as_ref()?)));
    scheduled
        .map(|(host, time)| {
            refusal!(RebootUnsafe, host;
                "{host} is going to shut down at {time}, even if another member is down then: to cancel that, run there: shutdown -c")
        })
        .collect()
}

/// The hosts that unattended-upgrades may reboot together.
pub(crate) fn automatic(facts: &ClusterFacts<'_>) -> Option<String> {
    let times = facts.seen.iter().filter_map(|(host, seen)| Some((*host, seen.host.automatic_reboot.as_deref()?)));
    let has_company =
        |(host, time): &(&str, &str)| times.clone().any(|(other, at)| other != *host && are_close(time, at));
    let (hosts, times): (Vec<_>, Vec<_>) = times.clone().filter(has_company).unzip();
    (!hosts.is_empty()).then(|| {
        format!(
            "unattended-upgrades may reboot {} at once, by their Automatic-Reboot-Time ({}): in /etc/apt/apt.conf.d, set times \
             of day that are at least {REBOOT_MINUTES} minutes apart, or set Unattended-Upgrade::Automatic-Reboot to false",
            listed(&hosts),
            listed(&times)
        )
    })
}

/// `now` and `+5` count from the end of the upgrade, which all hosts start by the same timer.
fn are_close(one: &str, other: &str) -> bool {
    match [one, other].map(|time| Time::strptime("%H:%M", time).ok()) {
        [Some(one), Some(other)] => {
            let minutes = one.duration_since(other).as_mins().abs();
            minutes.min(24 * 60 - minutes) < REBOOT_MINUTES
        }
        [one, other] => one.is_none() && other.is_none(),
    }
}
