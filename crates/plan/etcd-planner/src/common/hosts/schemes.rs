//! Members that use http while the inventory asks for TLS, and the reverse.

use super::check::{HostCheck, checks};
use super::foreign::shown;
use crate::common::cluster::ClusterFacts;
use etcd_errors::{Force, Playbook, Refusal, listed, refusal};
use etcd_facts::{EtcdProcess, Opening, ProcessPlace};
use itertools::Itertools;

/// Refuses clusters without TLS, whose clients would be locked out, and names the way to TLS.
pub(crate) fn plain(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let plain = checks(facts).filter(HostCheck::uses_http).collect_vec();
    let first = plain.first()?;
    let hosts = plain.iter().map(|check| check.member.host.as_str()).join(", ");
    let process = plain.iter().find_map(HostCheck::plain);
    let url = process.and_then(|process| process.settings.known()?.plain_urls().next());
    let url = url.or_else(|| first.seen.last_peer_urls().first().map(String::as_str)).unwrap_or_default();
    let name = &facts.cluster.name;
    let found = format!(
        "the members of cluster {name} on {hosts} use http ({url}{}), and the inventory asks for TLS",
        process.map(|process| format!(", {}", shown(process))).unwrap_or_default()
    );
    let converge = Playbook::Etcd.run().limit(name);
    Some(if plain.iter().any(|check| check.seen.host.has_other_installer()) {
        refusal!(PlainHttp, name, adopt = Playbook::Adopt.run().limit(name); "{found}: with TLS only for clients, no run repairs them, but the program quorum-etcd has status, usage and salvage; otherwise, have an inventory written that describes them, with which they can be backed up, taken over, and then moved to TLS: {adopt}")
    } else if first.member.security.plain_clients {
        refusal!(PlainHttp, name, converge = converge; "{found}: their move to TLS has to come first: {converge}")
    } else {
        refusal!(PlainHttp, name, converge = converge; "{found}: to keep http, set etcd_tls: false; to move to TLS while clients can use both, set etcd_plain_clients: true, and run {converge}")
    })
}

/// Refuses to take TLS away from members or their clients.
pub(super) fn weakened(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let hosts = |has: fn(&HostCheck<'_>) -> bool| {
        facts.member_hosts_where(|member, seen| seen.has_member_data() && has(&HostCheck { member, seen }))
    };
    let name = &facts.cluster.name;
    if let Some(secure) = hosts(|check| !check.member.security.tls && check.has_tls()) {
        return Some(
            refusal!(Weakens, name; "etcd_tls is false, but the members of cluster {name} on {} have TLS, or are moving to it, and no run takes that away: remove etcd_tls from the inventory; for clients without TLS, set etcd_plain_clients", listed(&secure)),
        );
    }
    let closed = hosts(|check| {
        let security = &check.member.security;
        let opens = security.plain_clients && security.openings.contains(&Opening::PlainClients);
        let has_tls = check.listeners().iter().any(|url| url.starts_with("https://"));
        opens && has_tls && !check.member.is_forced(Force::Weaken)
    })?;
    // One member that serves http at its address shows that the cluster is open already. One on loopback does not.
    let is_open = checks(facts).any(|check| Opening::of_listeners(check.listeners()).contains(&Opening::PlainClients));
    (!is_open).then(|| {
        refusal!(Weakens, name, converge = Playbook::Etcd.run().limit(name).force(Force::Weaken); "etcd_plain_clients is true, but the members of cluster {name} on {} serve only TLS at their addresses: remove it from the inventory; to let in clients without TLS and without a certificate: {converge}", listed(&closed))
    })
}

pub(crate) fn is_http(url: &str) -> bool {
    url.starts_with("http://")
}

impl HostCheck<'_> {
    /// Whether the data belongs to a member that uses http, while the inventory requires https. If the configuration
    /// has https already, the data belongs to another cluster, or the member is moving to TLS.
    pub(super) fn uses_http(&self) -> bool {
        let settings = self.seen.supervised().map(|own| &own.settings).or(self.seen.configured());
        let plainly = settings.is_none_or(|settings| settings.plain_urls().next().is_some());
        let bare = self.seen.has_member_data() && plainly;
        let listed = bare && !is_http(&self.member.peer_url);
        self.plain().is_some() || listed && self.seen.last_peer_urls().iter().any(|url| is_http(url))
    }

    /// The URLs for clients in its configuration file.
    fn listeners(&self) -> &[String] {
        self.seen.configured().map(|settings| settings.listen_client_urls.as_slice()).unwrap_or_default()
    }

    fn has_tls(&self) -> bool {
        let clients = self.seen.configured().into_iter().flat_map(|settings| &settings.advertise_client_urls);
        !self.seen.host.has_other_installer()
            && clients.chain(self.seen.last_peer_urls()).any(|url| url.starts_with("https://"))
    }

    /// The process on the member's data directory that uses http.
    fn plain(&self) -> Option<&EtcdProcess> {
        self.seen.processes().find(|process| self.is_plain(process))
    }

    pub(super) fn is_plain(&self, process: &EtcdProcess) -> bool {
        let plain = process.settings.known().is_some_and(|settings| settings.plain_urls().next().is_some());
        plain && process.place == ProcessPlace::Here && !is_http(&self.member.peer_url)
    }
}
