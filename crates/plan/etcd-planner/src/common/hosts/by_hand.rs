//! How a person repairs members that another installer runs in a container or from a script. No run knows their settings while they are
//! down, and a takeover needs a cluster that serves, so advice that names a repair or a takeover would go in a circle.

use super::check::{HostCheck, takeover};
use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use etcd_errors::{Manual, Playbook, Refusal, grouped, listed, quoted, refusal};
use etcd_facts::{AlarmKind, Member};

/// How a snapshot takes the place of a member's data.
pub(crate) const RESTORE: &str = "stop all members, copy one snapshot to all, and on each: move its data directory \
    away, run etcdutl snapshot restore FILE with the --data-dir, --name, --initial-cluster and \
    --initial-advertise-peer-urls of its settings, and with --bump-revision 1000000000 --mark-compacted, so that watchers \
    notice (if your tool lacks these two, restore the result of quorum-etcd export BUMPED.db --from FILE \
    --bump-revision without them), and give the result the old owner; then start all at once";

/// How a host becomes a member. With the state `new`, several such hosts would found an empty cluster of their own.
pub(crate) const JOIN: &str = "run etcdctl member add NAME --peer-urls URL, give the host the initial-cluster that this \
    prints and initial-cluster-state existing, and only then start it, with an empty data directory";

/// Adds the way to new data directories, for members that a container or a script runs.
pub(super) fn or_salvage(refusal: Refusal) -> Refusal {
    let purpose = "to get repaired data if most is damaged or lost, stop all members, and run this with only the names of \
                   their hosts as the inventory:";
    refusal.or(purpose, Playbook::Recover.run().after(Manual::EditInventory))
}

/// The steps for a cluster of another installer that has running members, and does not work. `None` for any other.
pub(super) fn repair_by_hand(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let running =
        Vec::from_iter(facts.members_seen().filter(|(_, seen)| seen.unmanaged().is_some() && !seen.is_supervised()));
    let (cause, steps) =
        expired(&running).or_else(|| split(&running)).or_else(|| alarm(&running)).or_else(|| no_quorum(&running))?;

    let name = &facts.cluster.name;
    Some(refusal!(NotTakenOver, name, takeover = takeover(name).after(Manual::RepairHost);
        "another installer has set up cluster {name}, and {cause}, which no run repairs before a takeover: {steps}; \
         {}; once all members serve, this takes them over: {takeover}", etcdctl_options(running.first()?.0)))
}

/// How the members that are down under this unit serve again. Started as they are, those without data would found an empty cluster.
pub(super) fn reviving(unit: &str, checks: &[HostCheck<'_>]) -> String {
    let unit = quoted(unit);
    let down = Vec::from_iter(checks.iter().filter(|check| check.seen.host.dormant().is_some()));
    let empty = down.iter().filter(|check| check.seen.has_no_data());
    let empty = Vec::from_iter(empty.map(|check| check.member.host.as_str()));

    let mut steps = Vec::new();
    if empty.len() < down.len() {
        let together = if down.len() > 1 { ", on all hosts with data at once" } else { "" };
        steps.push(format!("start it (systemctl start {unit}){together}; if it fails, journalctl -u {unit} says why"));
    }
    if !empty.is_empty() {
        steps.push(format!("it has no data on {}; if it is not needed: systemctl disable {unit}", listed(&empty)));
    }
    // A run that lets a host join may leave out the members that serve.
    steps.push(if let Some(check) = checks.iter().find(|check| check.seen.serving || check.member.joins) {
        let options = if check.seen.serving { format!("; {}", etcdctl_options(check.member)) } else { String::new() };
        format!(
            "if its data is lost or damaged, stop it, move that away, and run etcdctl member remove ID if it is still \
             listed; then {JOIN}{options}"
        )
    } else {
        format!("if the data of all members is lost or damaged, {RESTORE}")
    });
    steps.join("; ")
}

/// The options with which etcdctl reaches a member on its host.
fn etcdctl_options(member: &Member) -> String {
    let files = member.security.connection();
    let [ca, cert, key] = [&files.ca_cert, &files.client_cert, &files.client_key].map(|path| quoted(path));
    let tls = if member.security.tls { format!(" --cacert {ca} --cert {cert} --key {key}") } else { String::new() };
    format!("on {}, etcdctl needs --endpoints {}{tls}", member.host, quoted(&member.client_url))
}

type Running<'a> = [(&'a Member, &'a Observed)];

fn expired(running: &Running<'_>) -> Option<(String, String)> {
    let expired = running.iter().filter(|(_, seen)| seen.has_expired_certificate());
    let hosts = Vec::from_iter(expired.map(|(member, _)| member.host.as_str()));
    let steps = "have the same CA issue new ones with the same names, which openssl x509 -text -in FILE shows, and put \
                 them in the places of cert-file and peer-cert-file; etcd reads them without a restart";
    (!hosts.is_empty()).then(|| (format!("the certificates of {} have expired", listed(&hosts)), steps.to_owned()))
}

fn split(running: &Running<'_>) -> Option<(String, String)> {
    let ids = running.iter().filter_map(|(member, seen)| Some((seen.data.cluster_id.as_ref()?, member.host.as_str())));
    let parts = Vec::from_iter(grouped(ids).into_iter().map(|(id, hosts)| format!("{id} on {}", listed(&hosts))));
    let steps = format!(
        "if that is intended, give each its own etcd_cluster; otherwise find the one with your keys, which may not be \
         the one that serves, stop the other members, move their data away, and for one after the other, {JOIN}"
    );
    (parts.len() > 1).then(|| (format!("its hosts have data of several clusters ({})", parts.join("; ")), steps))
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
        (None, error) => error.as_ref().is_some_and(|error| error.kind == etcd_errors::ErrorKind::NoLeader),
    };
    let steps = format!(
        "start the members that are down; if most are lost for good, make sure that they stay down, stop all others, \
         copy the data directory of the one with the highest raft index, start that one with force-new-cluster, and \
         restart it without; then, for one other host after the other, {JOIN}"
    );
    (!running.is_empty() && running.iter().all(|(_, seen)| is_leaderless(seen)))
        .then(|| ("it has no quorum".to_owned(), steps))
}
