//! The kernel's tables of TCP sockets.
//!
//! The crate `procfs` drops the count of retransmissions, without which a member with a dead peer is killed instead of stopped. It also
//! reads a whole table, which takes long on a host with very many connections.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::net::{IpAddr, SocketAddr};

const ESTABLISHED: &str = "01";
const LISTEN: &str = "0A";

/// An established TCP connection.
#[derive(Debug, PartialEq, Eq)]
pub struct TcpConnection {
    /// The address of the other side.
    pub remote: SocketAddr,
    /// How often in a row a packet has been sent again.
    pub retransmissions: u32,
    /// The number in `socket:[NUMBER]`, to which its descriptors link.
    pub inode: u64,
}

impl TcpConnection {
    /// All connections in the network namespace of a process.
    pub fn all(pid: u32) -> impl Iterator<Item = Self> {
        tables(format!("/proc/{pid}/net")).flatten().filter_map(|row| Self::parse(&row))
    }

    /// Reads a row of a table. `None` for a socket in another state.
    #[must_use]
    pub fn parse(row: &str) -> Option<Self> {
        let fields: Vec<&str> = row.split_whitespace().collect();
        let [_, _, remote, ESTABLISHED, _, _, retransmissions, _, _, inode, ..] = fields[..] else { return None };
        let retransmissions = u32::from_str_radix(retransmissions, 16).ok()?;
        Some(Self { remote: address(remote)?, retransmissions, inode: inode.parse().ok()? })
    }
}

/// The addresses at which this host listens.
pub fn listeners() -> impl Iterator<Item = SocketAddr> {
    // Listeners come first in a table.
    tables("/proc/self/net".into()).flat_map(|rows| rows.map_while(|row| listener(&row)))
}

/// The rows for IPv4, and those for IPv6.
fn tables(directory: String) -> impl Iterator<Item = impl Iterator<Item = String>> {
    let files = ["tcp", "tcp6"].into_iter().flat_map(move |name| File::open(format!("{directory}/{name}")));
    files.map(|file| BufReader::new(file).lines().skip(1).map_while(Result::ok))
}

/// The local address in a row, if the socket listens.
fn listener(row: &str) -> Option<SocketAddr> {
    let fields: Vec<&str> = row.split_whitespace().collect();
    let [_, local, _, LISTEN, ..] = fields[..] else { return None };
    address(local)
}

fn address(field: &str) -> Option<SocketAddr> {
    let (address, port) = field.split_once(':')?;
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
    use itertools::Itertools;
    use std::net::{TcpListener, TcpStream};
    use test_case::test_case;

    #[test_case("0: 0100000A:094B 00000000:0000 0A 0:0", Some("10.0.0.1:2379"); "IPv4")]
    #[test_case("0: 000000FD000000000000000001000000:094B 0:0000 0A 0:0", Some("[fd00::1]:2379"); "IPv6")]
    #[test_case("1: 0100000A:094B 0200000A:C001 01 0:0", None; "a connection")]
    fn reads_the_tables_of_the_kernel(line: &str, expected: Option<&str>) {
        assert_eq!(listener(line), expected.map(|address| address.parse().unwrap()));
    }

    #[test]
    fn finds_the_sockets_of_this_process() {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = server.local_addr().unwrap();
        let _client = TcpStream::connect(address).unwrap();
        assert!(listeners().contains(&address));
        assert!(TcpConnection::all(std::process::id()).any(|connection| connection.remote == address));
    }
}
