//! The addresses from which this host connects to others.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};

/// The source addresses of this host's connections to these addresses, for those that it has a route to. Address
/// translation on the way may change them. Sends nothing.
pub(crate) fn towards(others: &[IpAddr]) -> BTreeSet<IpAddr> {
    let source = |other: &IpAddr| {
        let any: IpAddr = if other.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
        let socket = UdpSocket::bind((any, 0)).ok()?;
        // Connecting a UDP socket only looks up the route, so any port will do.
        socket.connect((*other, 9)).ok()?;
        socket.local_addr().ok().map(|local| local.ip())
    };
    others.iter().filter_map(source).filter(|address| !address.is_loopback() && !address.is_unspecified()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn source_addresses_are_never_loopback() {
        let others = ["127.0.0.1", "::1", "192.0.2.1", "2001:db8::1"].map(|text| text.parse().unwrap());
        assert!(towards(&others).iter().all(|address| !address.is_loopback() && !address.is_unspecified()));
        assert!(towards(&[]).is_empty());
    }
}
