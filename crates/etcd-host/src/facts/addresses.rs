//! The IP addresses of the host.

use nix::ifaddrs::getifaddrs;
use nix::sys::socket::SockaddrStorage;
use std::io;
use std::net::IpAddr;

/// The addresses of all interfaces, including loopback, sorted and without duplicates.
///
/// # Errors
///
/// Fails with the error of the kernel.
pub fn observe() -> io::Result<Vec<IpAddr>> {
    let ip = |address: SockaddrStorage| {
        let v4 = address.as_sockaddr_in().map(|address| IpAddr::V4(address.ip()));
        v4.or_else(|| address.as_sockaddr_in6().map(|address| IpAddr::V6(address.ip())))
    };
    let mut found: Vec<IpAddr> = getifaddrs()?.filter_map(|interface| interface.address.and_then(ip)).collect();
    found.sort();
    found.dedup();
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_is_there() {
        assert!(observe().unwrap().contains(&IpAddr::from([127, 0, 0, 1])));
    }
}
