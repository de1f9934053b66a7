//! Hosts that go down by themselves, without the cluster's turn.

use crate::observed::Observed;
use ansible_protocol::{grouped, listed};
use etcd_advice::{Refusal, refusal};
use std::collections::BTreeMap;

/// One for each host whose shutdown is scheduled.
pub(crate) fn scheduled(observed: &BTreeMap<&str, Observed>) -> Vec<Refusal> {
    let scheduled = observed.iter().filter_map(|(host, seen)| Some((*host, seen.host.scheduled_shutdown.as_ref()?)));
    scheduled
        .map(|(host, time)| {
            refusal!(RebootUnsafe, host;
                "{host} is going to shut down at {time}, even if another member is down then: to cancel that, run there: shutdown -c")
        })
        .collect()
}

/// The hosts that unattended-upgrades may reboot together.
pub(crate) fn automatic(observed: &BTreeMap<&str, Observed>) -> Vec<String> {
    let times = observed.iter().filter_map(|(host, seen)| Some((seen.host.automatic_reboot.as_ref()?, *host)));
    let together = grouped(times).into_iter().filter(|(_, hosts)| hosts.len() > 1);
    together
        .map(|(time, hosts)| {
            format!(
                "unattended-upgrades may reboot {} at once, because their Automatic-Reboot-Time is \"{time}\": give each \
                 its own time, or set Unattended-Upgrade::Automatic-Reboot to false in /etc/apt/apt.conf.d",
                listed(&hosts)
            )
        })
        .collect()
}
