//! Finds the member of this host when its name leads to a loopback address on which it does not listen.
//!
//! Debian gives a host's own name the address 127.0.1.1. Other hosts reach the member by that name, and its own host does not.

use etcd_http::address::parts;
use etcd_os::sockets;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use tokio::net::lookup_host;

/// The addresses at which this host listens on the port of the URL, if its name stands for this host and leads to none of them.
pub(super) async fn addresses(url: &str) -> Vec<SocketAddr> {
    let Ok((_, name, port)) = parts(url) else { return Vec::new() };
    if name.parse::<IpAddr>().is_ok() {
        return Vec::new();
    }
    let listening = Vec::from_iter(sockets::listeners().filter(|at| at.port() == port).map(|at| at.ip()));
    if listening.is_empty() {
        return Vec::new();
    }
    let resolved = lookup_host((name, port)).await.into_iter().flatten();
    let resolved: Vec<IpAddr> = resolved.map(|address| address.ip()).collect();
    untried(&resolved, &listening).into_iter().map(|address| SocketAddr::new(address, port)).collect()
}

fn untried(resolved: &[IpAddr], listening: &[IpAddr]) -> Vec<IpAddr> {
    let is_own = resolved.iter().any(IpAddr::is_loopback);
    if !is_own || listening.iter().any(|listener| resolved.iter().any(|address| accepts(*listener, *address))) {
        return Vec::new();
    }
    let mut addresses: Vec<IpAddr> =
        listening.iter().map(|at| if at.is_unspecified() { Ipv4Addr::LOCALHOST.into() } else { *at }).collect();
    // Other hosts reach the member at one that is not loopback.
    addresses.sort_by_key(|address| (address.is_loopback(), *address));
    addresses
}

fn accepts(listener: IpAddr, address: IpAddr) -> bool {
    listener == address || listener.is_unspecified() && (listener.is_ipv6() || address.is_ipv4())
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn all(addresses: &str) -> Vec<IpAddr> {
        addresses.split_whitespace().map(|address| address.parse().unwrap()).collect()
    }

    #[test_case("127.0.1.1", "127.0.0.1 10.0.0.1", "10.0.0.1 127.0.0.1"; "the line of Debian")]
    #[test_case("::1", "0.0.0.0", "127.0.0.1"; "only IPv6")]
    #[test_case("127.0.1.1", "10.0.0.1 127.0.1.1", ""; "it listens there")]
    #[test_case("127.0.1.1", "::", ""; "it listens everywhere")]
    #[test_case("10.0.0.2", "10.0.0.1 127.0.0.1", ""; "another host")]
    #[test_case("", "10.0.0.1", ""; "an unknown name")]
    fn only_the_name_of_this_host_leads_to_its_listeners(resolved: &str, listening: &str, expected: &str) {
        assert_eq!(untried(&all(resolved), &all(listening)), all(expected));
    }
}
