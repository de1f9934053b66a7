//! The addresses of a member: those in its URLs, and those that it listens on.

use super::resolution::{Question, Resolved};
use etcd_cluster::membership::address::join;
use etcd_errors::{Refusal, refusal};
use etcd_facts::Object;
use etcd_pki::ca;
use etcd_variables::text;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Where clients, or other members, reach a member.
#[derive(Clone, Debug)]
pub(super) struct Endpoint {
    /// The IP address or DNS name in the URL.
    pub(super) host: String,
    pub(super) address: IpAddr,
}

/// The addresses of one member.
#[derive(Debug)]
pub(super) struct Addresses {
    pub(super) client: Endpoint,
    pub(super) peer: Endpoint,
    listen: Option<IpAddr>,
    has_peer_network: bool,
    /// The loopback addresses that the name in its client URL has on its own host.
    aliases: Vec<IpAddr>,
}

/// A variable that gives an address or a name.
struct Given {
    variable: &'static str,
    text: String,
}

impl Given {
    fn client(host: &str, variables: &Object) -> Self {
        let set = ["etcd_address", "ansible_host"].into_iter().find_map(|name| Self::of(variables, name));
        set.unwrap_or_else(|| Self { variable: "name", text: host.to_owned() })
    }

    fn of(variables: &Object, variable: &'static str) -> Option<Self> {
        Some(Self { variable, text: text(variables, variable)? })
    }

    /// Whether the user has chosen it for etcd, and not for SSH.
    fn is_explicit(&self) -> bool {
        self.variable.starts_with("etcd_")
    }

    /// The variable to set in its place.
    fn remedy(&self) -> &'static str {
        if self.is_explicit() { self.variable } else { "etcd_address" }
    }

    /// Whether it is such an IPv6 address, with or without a zone. Those of IPv4 need no zone, and work.
    fn is_link_local(&self) -> bool {
        let address = self.text.trim_matches(['[', ']']).split('%').next().unwrap_or_default();
        address.parse::<Ipv6Addr>().is_ok_and(|address| address.is_unicast_link_local())
    }

    fn address(&self) -> Option<IpAddr> {
        let local = (self.text == "localhost" && self.is_explicit()).then_some(LOOPBACK);
        self.text.trim_matches(['[', ']']).parse().ok().or(local)
    }

    fn name(&self) -> Option<&str> {
        Some(self.text.as_str()).filter(|name| self.address().is_none() && ca::is_name(name) && !name.starts_with('*'))
    }
}

/// The host names that the hosts have to resolve for this one.
pub(super) fn names(host: &str, variables: &Object) -> Vec<String> {
    let given = [Some(Given::client(host, variables)), Given::of(variables, "etcd_peer_address")];
    given.iter().flatten().filter_map(Given::name).map(str::to_owned).collect()
}

/// A host, with what is needed to find its addresses.
pub(super) struct Locator<'a> {
    pub(super) host: &'a str,
    pub(super) member: &'a str,
    pub(super) variables: &'a Object,
    /// All hosts of its cluster.
    pub(super) cluster: &'a [String],
    pub(super) resolved: Option<&'a Resolved>,
}

impl Locator<'_> {
    pub(super) fn addresses(&self) -> Result<Addresses, Refusal> {
        let host = self.host;
        let others = ["etcd_peer_address", "etcd_listen_address"].map(|variable| Given::of(self.variables, variable));
        let mut all = std::iter::once(Given::client(host, self.variables)).chain(others.into_iter().flatten());
        if let Some(given) = all.find(Given::is_link_local) {
            return Err(refusal!(InvalidAddress, host;
                "{} of {host} is a link-local address, which works only with the name of an interface, and that differs between hosts and cannot stand in a certificate: set {} to a global or unique local address (fd00::/8) of the host",
                given.text, given.remedy()));
        }
        let listen = Given::of(self.variables, "etcd_listen_address").map(|given| {
            given.address().filter(|address| !address.is_multicast()).ok_or_else(|| {
                refusal!(InvalidAddress, host; "etcd_listen_address of {host} is {:?}, but etcd listens only on IP addresses", given.text)
            })
        });
        let listen = listen.transpose()?;
        let (given, peers) = (Given::client(host, self.variables), Given::of(self.variables, "etcd_peer_address"));
        let client = self.endpoint(&given, listen.is_none(), peers.is_none())?;
        let peer =
            peers.as_ref().map(|given| self.endpoint(given, !listen.is_some_and(|at| at.is_unspecified()), true));
        let aliases = self.resolved.map(|resolved| resolved.loopback(host, &client.host)).unwrap_or_default();
        let peer = peer.transpose()?.unwrap_or_else(|| client.clone());
        Ok(Addresses { client, peer, listen, has_peer_network: peers.is_some(), aliases })
    }

    fn endpoint(&self, given: &Given, listens: bool, for_peers: bool) -> Result<Endpoint, Refusal> {
        let Self { host, member, cluster, .. } = *self;
        let text = &given.text;
        let variable = given.remedy();
        if let Some(address) = given.address() {
            // Only the user can know that the only member has no clients on other hosts.
            let is_private = address.is_loopback() && !(given.is_explicit() && cluster.len() == 1);
            if address.is_unspecified() || address.is_multicast() || is_private {
                return Err(
                    refusal!(InvalidAddress, host; "the address of {host} is {text}, which other members cannot reach: set {variable} to the host's own address"),
                );
            }
            let host = if text == "localhost" { text.clone() } else { address.to_string() };
            return Ok(Endpoint { host, address });
        }
        let Some((name, resolved)) = given.name().zip(self.resolved) else {
            return Err(
                refusal!(InvalidAddress, host; "{host} has no usable address ({text:?} is not an IP address): set {variable} to its IP address"),
            );
        };
        let in_url = given.is_explicit();
        let question = Question { host, name, cluster, member: for_peers.then_some(member), listens, in_url };
        let address = resolved.address(&question).map_err(|why| {
            let first = if resolved.has_answer_of(host) { "correct the name on the hosts" } else { "bring it back" };
            refusal!(InvalidAddress, host; "{host} has no usable address, because {why}: {first}, or set {variable} to the IP address")
        })?;
        Ok(Endpoint { host: if in_url { name.to_ascii_lowercase() } else { address.to_string() }, address })
    }
}

impl Addresses {
    /// The address for clients on other hosts.
    pub(super) fn client_listener(&self) -> IpAddr {
        self.listen.unwrap_or(self.client.address)
    }

    /// The addresses on which it listens for clients, including those on its own host.
    pub(super) fn client_listeners(&self) -> Vec<IpAddr> {
        let mut all = vec![self.client_listener()];
        for local in std::iter::once(&LOOPBACK).chain(&self.aliases) {
            // A listener on all addresses has taken their ports.
            if !all.contains(local) && !self.client_listener().is_unspecified() {
                all.push(*local);
            }
        }
        all
    }

    pub(super) fn peer_listener(&self) -> IpAddr {
        self.listen.filter(|listen| !self.has_peer_network || listen.is_unspecified()).unwrap_or(self.peer.address)
    }
}

pub(super) fn url(tls: bool, host: impl ToString, port: u16) -> String {
    join(if tls { "https" } else { "http" }, &host.to_string(), port)
}
