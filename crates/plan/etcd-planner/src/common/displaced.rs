//! Clusters whose data is on their hosts, but not where their members look for it.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_cluster::guard::quorum;
use etcd_cluster::membership::address::same_url;
use etcd_errors::{Manual, Playbook, Refusal, quoted, refusal};
use etcd_facts::{DataState, DisplacedData, Listed, Member};
use itertools::{Either, Itertools};
use std::path::Path;

/// Names that data, and says how to put it back. `None` if the other hosts have all of the cluster's data anyway.
pub(crate) fn refusal(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let (found, others): (Vec<_>, Vec<_>) =
        facts.members_seen().partition_map(|(member, seen)| match of_member(member, seen) {
            Some(data) => Either::Left((member, seen, data)),
            None => Either::Right(seen),
        });
    let others = others.into_iter().filter(|seen| seen.has_member_data()).collect_vec();
    let has_quorum = others.len() >= quorum(facts.cluster.members.len());

    // A person has moved the data of another cluster away, or that of members which are to join again and have no keys of their own.
    let knows =
        |data: &DisplacedData, other: &Observed| data.members.iter().any(|listed| other.has_data_of(&listed.id));
    let is_all_absent = found.iter().all(|(_, seen, _)| seen.has_no_data());
    let is_rejected =
        |other: &&Observed| is_all_absent && other.serving || !found.iter().any(|(.., data)| knows(data, other));
    let is_unique = found.iter().any(|(.., data)| !data.unshared_keys.is_empty());
    if found.is_empty() || (has_quorum || others.iter().any(is_rejected)) && !is_unique {
        return None;
    }

    let places = found.iter().map(|(member, seen, data)| describe(member, seen, data)).join("; ");
    let moves =
        found.iter().map(|(member, seen, data)| format!("on {}: {}", member.host, moving_back(member, seen, data)));
    let used = found.iter().filter(|(_, seen, _)| seen.data.state != DataState::Absent);
    let put_back = used.rev().max_by_key(|(_, seen, _)| seen.newness()).map(|(member, seen, _)| {
        format!(
            "; then copy the program quorum-etcd to {} if it lacks that, and see there which keys only the replaced data has, which may include deleted ones from an old snapshot, before you add them: quorum-etcd put-back --all --from {}",
            member.host,
            aside(member, seen)
        )
    });
    Some(refusal!(DataDisplaced, facts.cluster.name, recover = Playbook::Recover.run().after(Manual::RepairHost);
        "cluster {} has data that its members do not use, as after a directory was renamed or a path was changed: {places}; to use \
         it, stop etcd on these hosts at the same time, and run {}; then {recover}{}; if it is not needed, move it to a place for backups",
        facts.cluster.name, moves.format("; "), put_back.unwrap_or_default()))
}

/// The data on a host that has a member with its peer URL.
fn of_member<'a>(member: &Member, facts: &'a Observed) -> Option<&'a DisplacedData> {
    let own = facts.listed_itself().into_iter().flat_map(|listed| &listed.peer_urls).chain([&member.peer_url]);
    let is_own = |url: &String| own.clone().any(|own| same_url(own, url));
    let mut all = facts.host.displaced.iter().filter(|_| facts.data.unmounted.is_none());
    // The same peer URL and token give the same ID.
    let may_be_own = |id: &String| facts.data.member_id.as_ref().is_none_or(|own| own == id);
    all.find(|data| match data.members.as_slice() {
        [Listed { id, peer_urls, .. }] if peer_urls.is_empty() => may_be_own(id),
        members => members.iter().flat_map(|listed| &listed.peer_urls).any(is_own),
    })
}

fn describe(member: &Member, facts: &Observed, data: &DisplacedData) -> String {
    let used = match facts.data.state {
        _ if data.is_log => "lacks that log",
        _ if data.fits_log => "has a log that continues it, but an older database or none",
        DataState::Absent => "has no data",
        _ => "has a cluster that started empty, or from an older copy",
    };
    let keys = match data.unshared_keys.as_slice() {
        [] => String::new(),
        keys => format!(", with writes of {} that the cluster lacks", keys.join(", ")),
    };
    let (Member { host, data_dir, .. }, DisplacedData { path, applied, written_at, .. }) = (member, data);
    let path = path.display();
    format!("{path} on {host} has {applied} entries{keys}, written until {written_at}, and {data_dir} {used}")
}

/// The commands that put the data into the data directory, and keep what is there.
fn moving_back(member: &Member, facts: &Observed, data: &DisplacedData) -> String {
    let (dir, found) = (quoted(&member.data_dir), quoted(&data.path.to_string_lossy()));
    if data.is_log || data.database.is_some() {
        let keep = match facts.data.state {
            DataState::Absent => format!("mkdir -p -m 700 {dir}/member"),
            _ if data.fits_log => format!("cp -a {dir}/member {}", aside(member, facts)),
            _ => format!("cp -a {dir}/member {} && rm -rf {dir}/member/wal", aside(member, facts)),
        };
        let log = data.is_log.then(|| format!("mv -T {found} {dir}/member/wal"));
        let database = data.database.as_deref().map(|database| moving_database(database, &dir));
        return [keep].into_iter().chain(log).chain(database).join(" && ");
    }

    let make_room = if facts.has_no_data() {
        // A start that has failed leaves a directory without data.
        let stub = format!("(test ! -e {dir}/member || mv -T {dir}/member {})", aside(member, facts));
        format!("mkdir -p -m 700 {dir} && chown --reference={found} {dir} && {stub}")
    } else {
        format!("mv -T {dir}/member {}", aside(member, facts))
    };
    format!("{make_room} && mv -T {found} {dir}/member")
}

/// The command for a database. If its whole directory was renamed, that has the raft snapshots too.
fn moving_database(database: &Path, dir: &str) -> String {
    let is_snap = |parent: &&Path| parent.file_name().is_some_and(|name| name.to_string_lossy().starts_with("snap"));
    match database.parent().filter(is_snap).filter(|_| database.ends_with("db")) {
        Some(snap) => {
            format!("rm -rf {dir}/member/snap && mv -T {} {dir}/member/snap", quoted(&snap.to_string_lossy()))
        }
        None => {
            format!("mkdir -p {dir}/member/snap && mv -T {} {dir}/member/snap/db", quoted(&database.to_string_lossy()))
        }
    }
}

/// The place for the data that the member uses now.
fn aside(member: &Member, facts: &Observed) -> String {
    quoted(&facts.aside(&format!("{}/member", member.data_dir)))
}
