//! How a person repairs the cluster of another installer. Repairs need a takeover, which needs a cluster that serves, so advice that
//! names either would go in a circle.

use crate::observed::{Observed, members_seen};
use ansible_protocol::listed;
use etcd_advice::{Manual, Playbook, Refusal, refusal};
use etcd_facts::{AlarmKind, Cluster, Member};
use std::collections::BTreeMap;

/// How a snapshot takes the place of a member's data.
pub(super) const RESTORE: &str = "stop all members, and on each: move its data directory away, run etcdutl snapshot \
    restore FILE with the --data-dir, --name, --initial-cluster and --initial-advertise-peer-urls of its settings, and \
    give the result the old owner; then start all";

/// The steps for a cluster of another installer that has running members, and does not work. `None` for any other.
pub(crate) fn repair_by_hand(cluster: &Cluster, seen: &BTreeMap<&str, Observed>) -> Option<Refusal> {
    let running = Vec::from_iter(
        members_seen(cluster, seen).filter(|(_, seen)| seen.unmanaged().is_some() && seen.is_configurable()),
    );
    let (cause, steps) = expired(&running).or_else(|| alarm(&running)).or_else(|| no_quorum(&running))?;

    let (name, takeover) = (&cluster.name, Playbook::Adopt.run().limit(&cluster.name).tag("etcd_takeover"));
    Some(refusal!(NotTakenOver, name, takeover = takeover.after(Manual::RepairHost);
        "another installer has set up cluster {name}, and {cause}, which no run repairs before a takeover: {steps}; \
         once all members serve, this takes them over: {takeover}"))
}

type Running<'a> = [(&'a Member, &'a Observed)];

fn expired(running: &Running<'_>) -> Option<(String, String)> {
    let expired =
        running.iter().filter(|(_, seen)| seen.installed().is_some_and(|own| own.certificate.remaining_days < 0));
    let hosts = Vec::from_iter(expired.map(|(member, _)| member.host.as_str()));
    let steps = "have the same CA issue new ones with the same names, which openssl x509 -text -in FILE shows, and put \
                 them in the places of cert-file and peer-cert-file; etcd reads them without a restart";
    (!hosts.is_empty()).then(|| (format!("the certificates of {} have expired", listed(&hosts)), steps.to_owned()))
}

fn alarm(running: &Running<'_>) -> Option<(String, String)> {
    let kinds =
        running.iter().flat_map(|(_, seen)| &seen.cluster).flat_map(|live| &live.alarms).map(|alarm| alarm.kind);
    let kind = kinds.max_by_key(|kind| *kind == AlarmKind::Corrupt)?;
    let steps = match kind {
        AlarmKind::NoSpace => {
            "run etcdctl compact with the revision that etcdctl endpoint status -w json shows, then etcdctl defrag \
             --cluster, then etcdctl alarm disarm; if that frees too little, raise quota-backend-bytes of each member"
        }
        AlarmKind::Corrupt | AlarmKind::Unknown => {
            "find the member that differs with etcdctl endpoint hashkv --cluster, stop it, run etcdctl alarm disarm, and \
             replace it with its installer"
        }
    };
    Some((format!("it has the alarm {kind}"), steps.to_owned()))
}

fn no_quorum(running: &Running<'_>) -> Option<(String, String)> {
    let is_leaderless = |seen: &Observed| match (&seen.cluster, &seen.cluster_error) {
        (Some(live), _) => live.leader.is_none(),
        (None, error) => error.as_ref().is_some_and(|error| error.kind == ansible_protocol::ErrorKind::NoLeader),
    };
    let steps = "start the members that are down; if most are lost for good, make sure that they stay down, stop all \
                 others, copy the data directory of the one with the highest raft index, start that one once with \
                 force-new-cluster, take that setting out again, and add the others with empty data directories";
    (!running.is_empty() && running.iter().all(|(_, seen)| is_leaderless(seen)))
        .then(|| ("it has no quorum".to_owned(), steps.to_owned()))
}
