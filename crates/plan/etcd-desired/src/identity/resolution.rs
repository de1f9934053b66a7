//! Chooses the address of a host name from what the hosts of a cluster know about it.
//!
//! The controller's answer is not used: it may be in another network, or know the name only from its SSH configuration.

use etcd_cluster::membership::address::{self, is_link_local};
use etcd_errors::listed;
use etcd_facts::Lookup;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// The names to resolve, and the hosts that do it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Unresolved {
    pub(crate) names: BTreeSet<String>,
    pub(crate) hosts: BTreeSet<String>,
    /// Whether they are asked for root's password too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) password: bool,
    /// Whether they are asked for their facts instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) facts: bool,
}

/// The option `resolved`.
#[derive(Deserialize, Serialize)]
struct Registered {
    asked: Unresolved,
    /// Each host with what `etcd_resolve` returned as `etcd`, which is empty if it has failed.
    results: Vec<(String, Value)>,
}

/// The answers of the hosts that could be asked.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(from = "Registered", into = "Registered")]
pub(crate) struct Resolved {
    asked: Unresolved,
    lookups: BTreeMap<String, Lookup>,
}

impl From<Registered> for Resolved {
    fn from(registered: Registered) -> Self {
        let lookup = |(host, result): (String, Value)| Some((host, Lookup::deserialize(result).ok()?));
        Self { asked: registered.asked, lookups: registered.results.into_iter().filter_map(lookup).collect() }
    }
}

impl From<Resolved> for Registered {
    fn from(Resolved { asked, lookups }: Resolved) -> Self {
        Self { asked, results: lookups.into_iter().map(|(host, lookup)| (host, serde_json::json!(lookup))).collect() }
    }
}

/// A name of a host.
pub(super) struct Question<'a> {
    pub(super) host: &'a str,
    pub(super) name: &'a str,
    pub(super) cluster: &'a [String],
    /// The name of its member, if the address is that of its peer URL.
    pub(super) member: Option<&'a str>,
    /// Whether the member listens on the address.
    pub(super) listens: bool,
    /// Whether its URL has the name, so that all members resolve it themselves.
    pub(super) in_url: bool,
}

impl Resolved {
    pub(super) fn has_answer_of(&self, host: &str) -> bool {
        self.lookups.contains_key(host)
    }

    /// Whether these hosts were asked for these names.
    pub(crate) fn covers(&self, wanted: &Unresolved) -> bool {
        wanted.names.is_subset(&self.asked.names) && wanted.hosts.is_subset(&self.asked.hosts)
    }

    /// The IPv4 loopback addresses that a name has on a host, such as Debian's 127.0.1.1.
    pub(super) fn loopback(&self, host: &str, name: &str) -> Vec<IpAddr> {
        let names = self.lookups.get(host).into_iter().flat_map(|lookup| &lookup.names);
        let addresses =
            names.filter(|(known, _)| known.eq_ignore_ascii_case(name)).flat_map(|(_, addresses)| addresses);
        addresses.copied().filter(|address| address.is_loopback() && address.is_ipv4()).collect()
    }

    /// The address, or why there is none.
    pub(super) fn address(&self, question: &Question<'_>) -> Result<IpAddr, String> {
        let Question { host, name, .. } = *question;
        let answers = || question.cluster.iter().filter_map(|host| Some((host.as_str(), self.lookups.get(host)?)));
        let meaning = |lookup: &Lookup| usable(lookup.names.get(name).into_iter().flatten());
        let ignorant = answers().filter(|(other, lookup)| *other != host && meaning(lookup).is_empty());
        let ignorant: Vec<&str> = ignorant.map(|(other, _)| other).collect();
        if question.in_url && !ignorant.is_empty() {
            return Err(format!("{name} is unknown or loopback on {}", listed(&ignorant)));
        }
        let named: BTreeSet<IpAddr> = answers().flat_map(|(_, lookup)| meaning(lookup)).collect();
        let own = self.lookups.get(host);
        // The host's own file is the first to have a new address.
        let configured = own
            .into_iter()
            .chain(answers().map(|(_, lookup)| lookup))
            .find_map(|lookup| address::host(lookup.members.get(question.member?)?)?.parse::<IpAddr>().ok());
        let interfaces = own.filter(|_| question.listens || named.is_empty()).map(|own| usable(&own.addresses));
        let has = |address: &IpAddr| interfaces.as_ref().is_none_or(|interfaces| interfaces.contains(address));
        let fitting: BTreeSet<IpAddr> = named.iter().copied().filter(has).collect();
        // A member stays where it is, unless the name says otherwise.
        let may_stay = |kept: &IpAddr| has(kept) && (own.is_none() || named.is_empty() || fitting.contains(kept));
        if let Some(kept) = configured.filter(may_stay) {
            return Ok(kept);
        }
        if !fitting.is_empty() {
            return only(&fitting).ok_or_else(|| format!("{name} is ambiguous ({})", shown(&fitting)));
        }

        let interfaces = interfaces.ok_or_else(|| format!("it does not answer, and no other host knows {name}"))?;
        let found = format!("its interfaces have {}", shown(&interfaces));
        if !named.is_empty() {
            return Err(format!("{name} is {}, and {found} (behind NAT, set etcd_listen_address)", shown(&named)));
        }
        only(&interfaces).ok_or_else(|| format!("{name} is unknown or loopback on all hosts, and {found}"))
    }
}

/// The addresses at which other hosts can reach a member.
fn usable<'a>(addresses: impl IntoIterator<Item = &'a IpAddr>) -> BTreeSet<IpAddr> {
    let reaches = |address: &&IpAddr| !(address.is_loopback() || address.is_unspecified() || is_link_local(address));
    addresses.into_iter().filter(reaches).copied().collect()
}

/// The only IPv4 address, or without any the only IPv6 address.
fn only(addresses: &BTreeSet<IpAddr>) -> Option<IpAddr> {
    let first = addresses.first()?;
    (addresses.iter().filter(|other| other.is_ipv4() == first.is_ipv4()).count() == 1).then_some(*first)
}

fn shown(addresses: &BTreeSet<IpAddr>) -> String {
    let texts: Vec<String> = addresses.iter().map(ToString::to_string).collect();
    if texts.is_empty() { "only loopback addresses".to_owned() } else { texts.join(" and ") }
}
