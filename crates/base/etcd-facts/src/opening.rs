//! Whom a configuration of etcd lets in, so that two members can be compared.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::net::IpAddr;

/// Something that a member allows, and that another configuration would forbid.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "snake_case")]
pub enum Opening {
    /// http at the member's own address, or at all addresses.
    PlainClients,
    /// http at any address that other hosts reach, such as that of a second network.
    PlainNetwork,
    /// http at any address, even loopback.
    PlainListener,
    /// Clients need no certificate.
    AnonymousClients,
    /// `client-cert-auth` is off for clients.
    NoClientCertAuth,
    /// The certificates of clients may have any name.
    AnyClientName,
    /// Peers need no certificate.
    AnonymousPeers,
    /// `client-cert-auth` is off for peers.
    NoPeerCertAuth,
    /// The user requires no name in the certificates of peers.
    AnyPeerName,
    /// Other hosts can read the metrics with http.
    PlainMetrics,
    /// TLS 1.2 is accepted.
    Tls12,
    /// TLS 1.2 is accepted with all of Go's cipher suites.
    AnyCipher,
    /// The HTTP gateway is on.
    Gateway,
    /// Browsers may send requests from any origin.
    AnyOrigin,
    /// The v2 API is on.
    V2,
    /// The profiler is on.
    Profiler,
}

impl Opening {
    /// The openings of a configuration file whose values have etcd's types.
    #[must_use]
    pub fn all_of(config: &Map<String, Value>) -> BTreeSet<Self> {
        let mut listeners = list(config.get("listen-client-urls"));
        listeners.extend(list(config.get("listen-client-http-urls")));
        let (clients, peers) = (config.get("client-transport-security"), config.get("peer-transport-security"));
        let has_tls12 = config.get("tls-min-version").is_none_or(|version| version != "TLS1.3");
        let origins = list(config.get("cors"));
        let openings = [
            (Self::AnonymousClients, is_anonymous(clients)),
            (Self::NoClientCertAuth, !is_on(inside(clients, "client-cert-auth"))),
            (Self::AnyClientName, accepts_any_name(clients)),
            (Self::AnonymousPeers, is_anonymous(peers)),
            (Self::NoPeerCertAuth, !is_on(inside(peers, "client-cert-auth"))),
            (Self::AnyPeerName, accepts_any_name(peers)),
            (Self::PlainMetrics, hosts(&list(config.get("listen-metrics-urls")), "http://").any(is_reachable)),
            (Self::Tls12, has_tls12),
            (Self::AnyCipher, has_tls12 && list(config.get("cipher-suites")).is_empty()),
            (Self::Gateway, config.get("enable-grpc-gateway").is_none_or(|is_on| is_on != false)),
            (Self::AnyOrigin, origins.is_empty() || origins.contains(&"*")),
            (Self::V2, is_on(config.get("enable-v2"))),
            (Self::Profiler, is_on(config.get("enable-pprof"))),
        ];
        let mut found = Self::of_listeners(&listeners);
        found.extend(openings.into_iter().filter(|(_, applies)| *applies).map(|(opening, _)| opening));
        found
    }

    /// Those of the URLs that a member listens on for clients.
    #[must_use]
    pub fn of_listeners(urls: &[impl AsRef<str>]) -> BTreeSet<Self> {
        let secure: Vec<&str> = hosts(urls, "https://").filter(|host| is_reachable(host)).collect();
        let mut found = BTreeSet::new();
        for host in hosts(urls, "http://") {
            found.insert(Self::PlainListener);
            if is_reachable(host) {
                found.insert(Self::PlainNetwork);
                if secure.is_empty() || secure.contains(&host) || address(host).is_some_and(|at| at.is_unspecified()) {
                    found.insert(Self::PlainClients);
                }
            }
        }
        found
    }

    /// What a member with it does, and the setting that decides it.
    #[must_use]
    pub const fn effect(self) -> &'static str {
        match self {
            Self::PlainClients => "serve clients with http at its address (etcd_plain_clients, listen-client-urls)",
            Self::PlainNetwork => "serve other hosts with http (listen-client-urls)",
            Self::PlainListener => "serve clients on its host with http (listen-client-urls)",
            Self::AnonymousClients => "accept clients without a certificate (client-transport-security)",
            Self::NoClientCertAuth => "lack client-cert-auth (client-transport-security)",
            Self::AnyClientName => "accept any name in a client's certificate (client-transport-security)",
            Self::AnonymousPeers => "accept peers without a certificate (peer-transport-security)",
            Self::NoPeerCertAuth => "lack client-cert-auth for peers (peer-transport-security)",
            Self::AnyPeerName => "accept other names in a peer's certificate (peer-transport-security)",
            Self::PlainMetrics => "serve its metrics to other hosts with http (listen-metrics-urls)",
            Self::Tls12 => "accept TLS 1.2 (tls-min-version)",
            Self::AnyCipher => "accept all cipher suites (cipher-suites)",
            Self::Gateway => "serve the HTTP gateway (enable-grpc-gateway)",
            Self::AnyOrigin => "accept requests from any origin (cors)",
            Self::V2 => "serve the v2 API (enable-v2)",
            Self::Profiler => "serve its profiler (enable-pprof)",
        }
    }

    /// The wider opening that includes this one.
    #[must_use]
    pub const fn part_of(self) -> Option<Self> {
        match self {
            Self::PlainListener => Some(Self::PlainNetwork),
            Self::PlainNetwork => Some(Self::PlainClients),
            Self::NoClientCertAuth => Some(Self::AnonymousClients),
            Self::NoPeerCertAuth => Some(Self::AnonymousPeers),
            Self::AnyCipher => Some(Self::Tls12),
            _ => None,
        }
    }
}

fn inside<'a>(section: Option<&'a Value>, key: &str) -> Option<&'a Value> {
    section?.get(key)
}

fn is_on(value: Option<&Value>) -> bool {
    value.is_some_and(|value| value == true)
}

/// The items of a list, or of a string with commas.
fn list(value: Option<&Value>) -> Vec<&str> {
    let items: Vec<&str> = match value {
        Some(Value::Array(items)) => items.iter().filter_map(Value::as_str).collect(),
        Some(Value::String(text)) => text.split(',').collect(),
        _ => Vec::new(),
    };
    items.into_iter().map(str::trim).filter(|item| !item.is_empty()).collect()
}

/// etcd requires a certificate with either of these keys (`client/pkg/transport/listener.go`).
fn is_anonymous(section: Option<&Value>) -> bool {
    !is_on(inside(section, "client-cert-auth")) && list(inside(section, "trusted-ca-file")).is_empty()
}

/// The peer name does not count, because the plan adds it to each member's configuration.
fn accepts_any_name(section: Option<&Value>) -> bool {
    let mut names = ["allowed-cn", "allowed-hostname"].into_iter().flat_map(|key| list(inside(section, key)));
    names.all(|name| name.starts_with("quorum-peer"))
}

/// The hosts in the URLs with this scheme.
fn hosts<'a>(urls: &'a [impl AsRef<str>], scheme: &'a str) -> impl Iterator<Item = &'a str> {
    urls.iter().filter_map(move |url| {
        let (start, rest) = url.as_ref().split_at_checked(scheme.len())?;
        start.eq_ignore_ascii_case(scheme).then(|| rest.rsplit_once(':').map_or(rest, |(host, _)| host))
    })
}

fn address(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

/// Whether other hosts reach a listener there.
fn is_reachable(host: &str) -> bool {
    host != "localhost" && !address(host).is_some_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::Opening::{self, PlainClients, PlainListener, PlainNetwork};
    use test_case::test_case;

    #[test_case("https://127.0.0.1:2379", &[]; "only TLS")]
    #[test_case("http://[::1]:2379", &[PlainListener]; "loopback")]
    #[test_case("http://localhost:2379", &[PlainListener]; "its name")]
    #[test_case("http://10.9.0.1:2379", &[PlainNetwork, PlainListener]; "a second network")]
    #[test_case("HTTP://10.0.0.1:4001", &[PlainClients, PlainNetwork, PlainListener]; "another port")]
    #[test_case("http://0.0.0.0:4001", &[PlainClients, PlainNetwork, PlainListener]; "all addresses")]
    fn http_is_as_open_as_its_address(second: &str, expected: &[Opening]) {
        assert_eq!(Vec::from_iter(Opening::of_listeners(&["https://10.0.0.1:2379", second])), expected);
    }
}
