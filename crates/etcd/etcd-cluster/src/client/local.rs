//! Finds the member of this host when its name leads to a loopback address on which it does not listen.
//!
//! Debian gives a host's own name the address 127.0.1.1. Other hosts reach the member by that name, and its own host does not.

use crate::membership::address::parts;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use tokio::net::lookup_host;

/// The state of a listening socket in the kernel's tables.
const LISTEN: &str = "0A";

/// The addresses at which this host listens on the port of the URL, if its name stands for this host and leads to none of them.
pub(super) async fn addresses(url: &str) -> Vec<SocketAddr> {
    let Ok((_, name, port)) = parts(url) else { return Vec::new() };
    if name.parse::<IpAddr>().is_ok() {
        return Vec::new();
    }
    let listening = listening(port);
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

fn listening(port: u16) -> Vec<IpAddr> {
    let tables = ["/proc/self/net/tcp", "/proc/self/net/tcp6"].into_iter().flat_map(File::open);
    // Listeners come first, and a busy host has very many connections after them. The crate `procfs` would read them all.
    let sockets =
        tables.flat_map(|table| BufReader::new(table).lines().skip(1).map_while(|line| listener(&line.ok()?)));
    sockets.filter(|socket| socket.port() == port).map(|socket| socket.ip()).collect()
}

/// The local address in a line of these tables, if the socket listens.
fn listener(line: &str) -> Option<SocketAddr> {
    let fields: Vec<&str> = line.split_whitespace().collect();
    let [_, local, _, LISTEN, ..] = fields[..] else { return None };
    let (address, port) = local.split_once(':')?;
    // The kernel prints each four bytes as a number.
    let mut bytes = Vec::new();
    for start in (0..address.len()).step_by(8) {
        bytes.extend(u32::from_str_radix(address.get(start..start + 8)?, 16).ok()?.to_ne_bytes());
    }
    let address = <[u8; 4]>::try_from(&bytes[..]).map(IpAddr::from);
    let address = address.or_else(|_| <[u8; 16]>::try_from(&bytes[..]).map(IpAddr::from)).ok()?;
    Some(SocketAddr::new(address.to_canonical(), u16::from_str_radix(port, 16).ok()?))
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

    #[test_case("0: 0100000A:094B 00000000:0000 0A 0:0", Some("10.0.0.1:2379"); "IPv4")]
    #[test_case("0: 000000FD000000000000000001000000:094B 0:0000 0A 0:0", Some("[fd00::1]:2379"); "IPv6")]
    #[test_case("1: 0100000A:094B 0200000A:C001 01 0:0", None; "a connection")]
    fn reads_the_tables_of_the_kernel(line: &str, expected: Option<&str>) {
        assert_eq!(listener(line), expected.map(|address| address.parse().unwrap()));
    }
}
