//! The facts of the hosts and their clusters.

pub(crate) use etcd_facts::{Contents, Live, LiveMember, Log};

use etcd_cluster::membership::address;
use etcd_config::version::Version;
use etcd_errors::{Code, ErrorKind, Force, Refusal, refusal};
use etcd_facts::recorder::RecorderStatus;
use etcd_facts::{
    Cluster, ClusterClients, EtcdProcess, Fact, Facts, Job, Listed, Member, Mismatch, Object, ProcessPlace, Settings,
};
use itertools::Itertools;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

/// The facts that `etcd_info` returned for a host.
#[derive(Clone, Debug, Deserialize, derive_more::Deref)]
#[serde(transparent)]
pub(crate) struct Observed(pub(super) Facts);

impl Observed {
    /// Whether the member serves with its current configuration, starts at boot, and is a voter unless it should stay a learner.
    pub(crate) fn is_settled(&self, member: &Member) -> bool {
        let unit = &self.unit;
        let up = unit.is_active() && unit.unit_file_state == "enabled" && !unit.need_daemon_reload;
        let noted = self.note().is_some_and(|note| note.current);
        let as_wanted = self.serving && self.pending.is_empty() && noted;
        up && as_wanted && (!self.learner || member.learns) && self.is_named_and_placed(member)
    }

    /// Whether the configuration file has the name and the peer URL of the inventory.
    fn is_named_and_placed(&self, member: &Member) -> bool {
        let Some(configured) = self.configured() else { return true };
        configured.name == member.name && self.is_at(&member.peer_url)
    }

    /// The settings in the configuration file, if there is one.
    pub(crate) fn configured(&self) -> Option<&Settings> {
        let configured = self.host.configured.known()?.as_ref()?;
        Some(&configured.settings)
    }

    /// Whether a run has set the host up, as its certificate shows, or without TLS its configuration file.
    pub(crate) fn is_set_up(&self) -> bool {
        self.certificate.is_some() || self.configured().is_some_and(|settings| settings.plain_urls().next().is_some())
    }

    /// Days until its certificate expires. Negative once it has expired.
    pub(crate) fn certificate_days(&self) -> Option<i64> {
        Some(self.certificate.as_ref()?.known()?.certificate.remaining_days)
    }

    /// The process that runs with the member's data, if another installer has set it up.
    pub(crate) fn unmanaged(&self) -> Option<&EtcdProcess> {
        self.host.unmanaged()
    }

    /// Whether the configuration file has this peer URL.
    pub(crate) fn is_at(&self, peer_url: &str) -> bool {
        let urls = self.configured().map(|settings| settings.advertise_peer_urls.as_slice()).unwrap_or_default();
        urls.iter().any(|url| address::same_url(url, peer_url))
    }

    /// Whether it is known that no interface of the host has the address of this URL.
    pub(crate) fn lacks_address_of(&self, url: &str) -> bool {
        let ip = address::host(url).and_then(|host| host.parse::<IpAddr>().ok());
        let ip = ip.filter(|ip| !ip.is_unspecified() && !ip.is_loopback());
        ip.zip(self.host.addresses.known()).is_some_and(|(ip, there)| !there.contains(&ip))
    }

    /// The member list in the member's database.
    pub(crate) fn listed(&self) -> &[Listed] {
        let listed = self.host.members.as_ref().and_then(Fact::known);
        listed.map(Vec::as_slice).unwrap_or_default()
    }

    /// The host's own entry in that list. Its configuration file may be wrong, or newer than what the other members know.
    pub(crate) fn listed_itself(&self) -> Option<&Listed> {
        self.listed().iter().find(|listed| self.data.member_id.as_ref() == Some(&listed.id))
    }

    /// The last known peer URLs of the host's member, from its database or else from its configuration file.
    pub(crate) fn last_peer_urls(&self) -> &[String] {
        let listed = self.listed_itself().map(|listed| listed.peer_urls.as_slice()).filter(|urls| !urls.is_empty());
        let configured = || self.configured().map(|settings| settings.advertise_peer_urls.as_slice());
        listed.or_else(configured).unwrap_or_default()
    }

    /// Corrects the member list of a database whose member has moved to TLS. etcd before 3.5.20 does not write a changed peer URL there.
    pub(super) fn with_present_scheme(mut self) -> Self {
        let secure = |url: &String| url.replacen("http://", "https://", 1);
        let has_got_tls =
            self.listed_itself().is_some_and(|own| own.peer_urls.iter().any(|url| self.is_at(&secure(url))));
        if let Some(Fact::Known(listed)) = self.0.host.members.as_mut().filter(|_| has_got_tls) {
            listed.iter_mut().flat_map(|member| &mut member.peer_urls).for_each(|url| *url = secure(url));
        }
        self
    }

    /// The name to advise for a directory that makes room. It ends with a time, so later runs know that it was replaced on purpose.
    pub(crate) fn aside(&self, directory: &str) -> String {
        let now = jiff::Timestamp::from_second(self.clock).unwrap_or_default();
        format!("{directory}.old.{}", etcd_facts::clock::compact(now))
    }

    /// The instruction for moving a data directory, which includes stopping a process that uses it.
    pub(crate) fn moving(&self, data_dir: &str) -> String {
        let aside = self.aside(data_dir);
        let mut processes = self.host.processes.known().into_iter().flatten();
        if processes.any(|process| process.place != ProcessPlace::Elsewhere) || self.is_active() || self.is_supervised()
        {
            let stop = self.supervised().map_or("systemctl stop etcd", |own| &own.stop_command);
            return format!(
                "if its data is not needed, stop the etcd that uses it ({stop}), then move it: mv {data_dir} {aside}"
            );
        }
        format!("move it if its data is not needed: mv {data_dir} {aside}")
    }

    /// Whether the job is installed, even if a file is lost or masked.
    pub(crate) fn has_job(&self, job: Job) -> bool {
        job.is_among(&self.schedules) || self.timers.iter().flatten().any(|timer| timer.job == job)
    }

    /// The last status of the host's recorder.
    pub(crate) fn recorder(&self) -> Option<&RecorderStatus> {
        self.backups.as_ref()?.recorder.as_ref()
    }

    /// Whether the host has queried its cluster.
    pub(crate) fn looked(&self) -> bool {
        self.cluster.is_some() || self.cluster_error.is_some()
    }

    /// The message about a missing mount, if the member's data may be on it.
    pub(crate) fn unmounted(&self, host: &str) -> Option<Refusal> {
        let path = self.data.unmounted.as_ref()?.display();
        let first = if self.contradicts(Mismatch::Unmounted) {
            format!("remove it from /etc/fstab, and delete the host's record: rm /etc/etcd/member.json on {host}")
        } else {
            "remove it from /etc/fstab first".to_owned()
        };
        Some(refusal!(DiskNotMounted, host;
            "{path} of {host} should be mounted and is not, so its member's data may be on a missing disk: mount it (mount {path}), then run the same command again; if the disk is gone for good, {first}"))
    }

    /// Why the host has no view of its cluster.
    pub(crate) fn cluster_trouble(&self) -> Option<&str> {
        match (&self.cluster, &self.cluster_error) {
            (None, Some(error)) => Some(&error.reason),
            (Some(live), _) if live.leader.is_none() => Some(unreached(live).unwrap_or("its cluster has no leader")),
            _ => None,
        }
    }

    /// Why an etcd rejects the host's password or certificate. Any cluster rejects a host that has no certificate and `runs` no member.
    pub(crate) fn rejection(&self, runs: bool) -> Option<&str> {
        let counts = |kind| kind == ErrorKind::Auth || kind == ErrorKind::Tls && (runs || self.certificate.is_some());
        let members = self.cluster.iter().flat_map(|live| &live.members).filter_map(|listed| listed.error.as_ref());
        self.cluster_error.iter().chain(members).find(|error| counts(error.kind)).map(|error| error.reason.as_str())
    }

    /// The installed version, if it can be parsed.
    pub(crate) fn release(&self) -> Option<Version> {
        self.version.as_deref()?.parse().ok()
    }

    /// Whether the installed version differs from the requested one.
    pub(crate) fn other_version(&self, wanted: Option<&str>) -> bool {
        let installed = self.version.as_deref();
        installed.zip(wanted).is_some_and(|(installed, wanted)| !is_wanted_version(installed, wanted))
    }
}

/// Why no member of the list could be queried. Then it is unknown whether they have a leader.
fn unreached(live: &Live) -> Option<&str> {
    let errors = || live.members.iter().filter_map(|listed| listed.error.as_ref());
    let answers = live.members.iter().any(|listed| listed.status.is_some())
        || errors().any(|error| !matches!(error.kind, ErrorKind::Unreachable | ErrorKind::Tls | ErrorKind::Conflict));
    errors().next().filter(|_| !answers).map(|error| error.reason.as_str())
}

/// Whether etcd runs on the host, even if it does not serve.
pub(crate) fn runs(seen: &Observed) -> bool {
    seen.is_active() || matches!(seen.unit_status(), "activating" | "reloading")
}

/// Whether the installed version is the requested one, or belongs to the requested series.
pub(crate) fn is_wanted_version(installed: &str, wanted: &str) -> bool {
    installed == wanted || installed.strip_prefix(wanted).is_some_and(|rest| rest.starts_with('.'))
}

/// Each file of a job with the first host on which it is intact, and its content there.
pub(crate) fn job_files<'a, 'b>(all: &'a BTreeMap<&'b str, Observed>) -> BTreeMap<&'a PathBuf, (&'b str, &'a String)> {
    let files =
        all.iter().rev().flat_map(|(host, facts)| facts.schedules.iter().map(|(file, text)| (file, (*host, text))));
    let is_settings = |file: &PathBuf| Job::ALL.iter().any(|job| job.settings_file() == *file);
    files.filter(|(file, (_, text))| !is_settings(file) || serde_json::from_str::<Object>(text).is_ok()).collect()
}

/// The members whose hosts have facts, in the order of the inventory.
pub(crate) fn members_seen<'a>(
    cluster: &'a Cluster,
    seen: &'a BTreeMap<&str, Observed>,
) -> impl Iterator<Item = (&'a Member, &'a Observed)> {
    cluster.members.iter().filter_map(|member| Some((member, seen.get(member.host.as_str())?)))
}

/// The hosts without facts, in the order of the inventory.
pub(crate) fn hosts_unseen<'a>(cluster: &'a Cluster, seen: &BTreeMap<&str, Observed>) -> impl Iterator<Item = &'a str> {
    cluster.hosts.iter().map(String::as_str).filter(|host| !seen.contains_key(host))
}

/// The ID of the cluster whose data most hosts have. If there are several, prefers `founding`, the ID of a new cluster
/// of this inventory.
pub(crate) fn most_common<'a>(seen: &'a BTreeMap<&str, Observed>, founding: &str) -> Option<&'a str> {
    let counts = seen.values().filter_map(|seen| seen.data.cluster_id.as_deref()).counts();
    counts.into_iter().max_by_key(|(id, count)| (*count, *id == founding, *id)).map(|(id, _)| id)
}

/// The watchers of a cluster without the recorders of these hosts, each of which has one on its own member.
pub(crate) fn client_watchers<'a>(usage: &ClusterClients, hosts: impl Iterator<Item = &'a Observed>) -> u64 {
    let recorders = hosts.filter(|facts| facts.serving).filter_map(Observed::recorder);
    usage.watchers.saturating_sub(recorders.filter(|status| status.is_watching || status.is_recording).count() as u64)
}

/// The message about the clients of a cluster, unless `etcd_force` has `in_use`. `act` is the operation that they prevent, such as
/// `remove it`.
pub(crate) fn in_use(code: Code, cluster: &Cluster, seen: &BTreeMap<&str, Observed>, act: &str) -> Option<Refusal> {
    if cluster.is_forced(Force::InUse) {
        return None;
    }
    let name = &cluster.name;
    let anyway = |message| Refusal::new(code, name, message).or(&format!("to {act} anyway:"), Force::InUse);
    let Some(usage) = seen.values().find_map(|seen| seen.cluster.as_ref()?.usage.as_ref()) else {
        // A stopped cluster has no clients, a running one may have some.
        let (host, seen) = seen.iter().find(|(_, seen)| seen.is_active())?;
        let failed = seen.cluster_error.as_ref().map(|error| error.reason.as_str());
        let reason = failed.or_else(|| seen.cluster_trouble()).unwrap_or("it does not answer");
        return Some(anyway(format!(
            "etcd runs on {host}, but the clients of cluster {name} are unknown ({reason}): correct that, or stop etcd first"
        )));
    };
    let watchers = client_watchers(usage, seen.values());
    let live = [(usage.leases.count as u64, "live lease"), (watchers, "watcher"), (usage.writes, "recent write")];
    let live = live.into_iter().filter(|(count, _)| *count > 0);
    let live: Vec<String> =
        live.map(|(count, what)| format!("{count} {what}{}", if count == 1 { "" } else { "s" })).collect();
    // Keys stay when their clients stop.
    let next =
        if live.is_empty() { "it has their keys, although no client is active now" } else { "stop its clients first" };
    let users = [usage.clients.clone(), live].concat().join(", ");
    (!users.is_empty()).then(|| anyway(format!("cluster {name} is in use by {users}: {next}")))
}

#[cfg(test)]
mod tests {
    use super::is_wanted_version;
    use test_case::test_case;

    #[test_case("3.6.14", "3.6.14", true; "the same")]
    #[test_case("3.6.14", "3.6", true; "of the series")]
    #[test_case("3.6.14", "3.6.1", false; "not a prefix of digits")]
    #[test_case("3.5.16", "3.6", false; "another series")]
    fn compares_versions(installed: &str, wanted: &str, same: bool) {
        assert_eq!(is_wanted_version(installed, wanted), same);
    }
}
