//! The IP addresses of the host.

use itertools::Itertools;
use nix::ifaddrs::getifaddrs;
use nix::sys::socket::SockaddrStorage;
use std::io;
use std::net::IpAddr;

/// The addresses of all interfaces, including loopback, sorted and without duplicates.
pub fn observe() -> io::Result<Vec<IpAddr>> {
    Ok(getifaddrs()?.filter_map(|interface| interface.address.and_then(ip)).sorted().dedup().collect())
}

/// Each address, with the name of its interface.
#[must_use]
pub fn with_interfaces() -> Vec<(IpAddr, String)> {
    let found = getifaddrs().into_iter().flatten().filter_map(|found| {
        // A further address may have a label, as in eth0:1.
        Some((found.address.and_then(ip)?, found.interface_name.split(':').next()?.to_owned()))
    });
    found.collect()
}

fn ip(address: SockaddrStorage) -> Option<IpAddr> {
    let v4 = address.as_sockaddr_in().map(|address| IpAddr::V4(address.ip()));
    v4.or_else(|| address.as_sockaddr_in6().map(|address| IpAddr::V6(address.ip())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_is_there() {
        assert!(observe().unwrap().contains(&IpAddr::from([127, 0, 0, 1])));
    }
}
