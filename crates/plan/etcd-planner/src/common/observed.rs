//! The facts of one host: its member, its data, and the supervisor that starts it.

use etcd_cluster::membership::address;
use etcd_config::version::Version;
use etcd_errors::{ErrorKind, Refusal, refusal};
use etcd_facts::kubernetes::Pod;
use etcd_facts::recorder::RecorderStatus;
use etcd_facts::{
    DataState, EtcdProcess, Fact, Facts, ForeignUnit, Installed, Job, Listed, Live, LiveMember, Logins, Member,
    Mismatch, Note, ProcessPlace, Settings, Supervised,
};
use serde::Deserialize;
use std::net::IpAddr;

/// The facts that `etcd_info` returned for a host.
#[derive(Clone, Debug, Deserialize, derive_more::Deref)]
#[serde(transparent)]
pub(crate) struct Observed(pub(super) Facts);

impl Observed {
    /// Whether the data directory holds the data of a member.
    pub(crate) fn has_member_data(&self) -> bool {
        self.data.state == DataState::Member
    }

    /// Whether the data directory holds nothing. Data that cannot be read counts as something.
    pub(crate) fn has_no_data(&self) -> bool {
        self.data.state == DataState::Absent
    }

    /// Whether the data belongs to the member with this ID.
    pub(crate) fn has_data_of(&self, id: &str) -> bool {
        self.data.member_id.as_deref() == Some(id)
    }

    /// The processes of etcd on the host, as far as they can be listed.
    pub(crate) fn processes(&self) -> impl Iterator<Item = &EtcdProcess> {
        self.host.processes.known().into_iter().flatten()
    }

    /// Whether the member's certificate has expired.
    pub(crate) fn has_expired_certificate(&self) -> bool {
        self.certificate_days().is_some_and(|days| days < 0)
    }

    /// The member, if it is a static pod of kubeadm.
    pub(crate) fn pod(&self) -> Option<&Pod> {
        self.host.pod.as_ref()
    }

    /// Whether the host has neither a manifest nor a unit that would start a member.
    pub(crate) fn is_bare(&self) -> bool {
        !self.host.has_other_installer() && self.configured.is_none()
    }

    /// The record of the host's member, if it can be read.
    pub(crate) fn note(&self) -> Option<&Note> {
        self.note.as_ref()?.known()
    }

    /// Whether the data contradicts the record in this way.
    pub(crate) fn contradicts(&self, how: Mismatch) -> bool {
        self.note().is_some_and(|note| note.contradiction == Some(how))
    }

    /// Whom the member lets in, if that was checked.
    pub(crate) fn logins(&self) -> Option<&Logins> {
        self.logins.as_ref()?.known()
    }

    /// The host's certificate, if it can be read.
    pub(crate) fn installed(&self) -> Option<&Installed> {
        self.certificate.as_ref().and_then(Fact::known)
    }

    /// Whether the data may belong to a cluster of its own, because force-new-cluster was interrupted.
    pub(crate) fn may_be_own_cluster(&self) -> bool {
        self.data.state == DataState::Member && self.data.alone && self.data.unmounted.is_none()
    }

    /// The cluster according to the member's database, for runs that did not query the cluster.
    pub(crate) fn cluster_by_data(&self) -> Option<Live> {
        let member = |listed: &Listed| LiveMember {
            id: listed.id.clone(),
            name: listed.name.clone(),
            peer_urls: listed.peer_urls.clone(),
            started: !listed.name.is_empty(),
            ..LiveMember::default()
        };
        let members: Vec<LiveMember> = self.listed().iter().map(member).collect();
        let id = self.data.cluster_id.clone().unwrap_or_default();
        (!members.is_empty()).then(|| Live { id, members, ..Live::default() })
    }

    /// A sort key: the greater, the newer. `None` if it is unknown.
    pub(crate) fn newness(&self) -> Option<(Option<u64>, u64, u64)> {
        self.data.log.map(|log| log.newness())
    }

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
        Some(self.installed()?.certificate.remaining_days)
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
        self.listed().iter().find(|listed| self.has_data_of(&listed.id))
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
        let is_used = self.processes().any(|process| process.place != ProcessPlace::Elsewhere);
        if is_used || self.is_active() || self.is_supervised() {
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

    /// The member, if another tool configures it. Its supervisor also provides etcd and its tools.
    pub(crate) fn supervised(&self) -> Option<&Supervised> {
        self.host.supervised.as_ref()
    }

    /// The member that another tool configures, if it has the name and the peer URL of this member, wherever its data is.
    pub(crate) fn supervised_as(&self, member: &Member) -> Option<&Supervised> {
        let own = self.supervised().filter(|own| own.settings.name == member.name)?;
        own.settings.advertise_peer_urls.iter().any(|url| address::same_url(url, &member.peer_url)).then_some(own)
    }

    /// Whether a repair takes the member as it is, and writes none of its files.
    pub(crate) fn is_supervised(&self) -> bool {
        self.supervised().is_some()
    }

    /// The unit of such a member, if it has one.
    pub(crate) fn foreign_unit(&self) -> Option<&ForeignUnit> {
        self.supervised()?.unit.as_ref()
    }

    /// Whether runs write the member's files, at least after a takeover.
    pub(crate) fn is_configurable(&self) -> bool {
        !self.is_supervised() || self.foreign_unit().is_some()
    }

    /// The `ActiveState` of the unit that would run the member.
    pub(crate) fn unit_status(&self) -> &str {
        self.foreign_unit().map_or(&self.unit.active_state, |unit| &unit.status)
    }

    /// Why the member is down, as the end of a sentence. Empty if that is not known.
    pub(crate) fn logged_failure(&self) -> String {
        let failure = self.supervised().and_then(|own| own.failure.as_ref());
        failure.map(|failure| format!(", and its log says: {failure}")).unwrap_or_default()
    }

    /// Whether its supervisor has the member running.
    pub(crate) fn is_active(&self) -> bool {
        self.supervised().map_or(self.unit.is_active(), |own| own.runs)
    }

    /// The state in which its supervisor has the member, for messages.
    pub(crate) fn activity(&self) -> String {
        let Some(own) = self.supervised() else { return format!("systemd: {}", self.unit.active_state) };
        let state = match &own.unit {
            Some(unit) => format!("{} is {}", unit.name, unit.status),
            None => format!("its {} {}", own.kind, if own.runs { "runs" } else { "does not run" }),
        };
        let has_wrong_owners = own.unit.as_ref().is_some_and(|unit| unit.has_wrong_owners);
        let owners = if has_wrong_owners {
            "; its data has another owner than the unit's user, which its start corrects"
        } else {
            ""
        };
        format!("{state}{}{owners}", self.logged_failure())
    }

    /// Whether a run or a person has seen to it that no boot starts the member.
    pub(crate) fn is_disabled(&self) -> bool {
        self.supervised().map_or(self.unit.unit_file_state == "disabled", |own| own.stopped)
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
