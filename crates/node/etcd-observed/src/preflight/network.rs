//! Connections between the hosts, on the ports that etcd uses.

use etcd_cluster::membership::address;
use etcd_facts::PeerConnection;
use etcd_host::facts::addresses;
use etcd_os::wait::Wait;
use jiff::Timestamp;
use std::io::{ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::time::{Duration, Instant};

/// The first word that this module sends on a connection. The second one is its clock. etcd sends nothing by itself.
const GREETING: &str = "quorum-etcd ";
/// The time to wait for an answer of a host, and for its greeting.
const ANSWER: Duration = Duration::from_secs(1);
const GREETS: Duration = Duration::from_millis(300);
/// The time between two attempts.
const PAUSE: Duration = Duration::from_millis(50);

/// Listens on the ports that are free, until the process ends. Those of a running member are not.
pub(crate) fn listen(urls: &[String]) {
    for listener in urls.iter().filter_map(|url| TcpListener::bind(socket(url)?).ok()) {
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                // The other host may be satisfied with the connection.
                let _ = write!(stream, "{GREETING}{}", Timestamp::now().as_millisecond());
            }
        });
    }
}

/// Connects to all URLs at the same time, and tries each one until it answers or the time is over.
pub(crate) fn connect(urls: &[String], timeout: Duration) -> Vec<PeerConnection> {
    let end = Instant::now() + timeout;
    std::thread::scope(|scope| {
        let attempts: Vec<_> = urls.iter().map(|url| scope.spawn(move || attempt(url, end))).collect();
        attempts.into_iter().filter_map(|attempt| attempt.join().ok()).collect()
    })
}

fn attempt(url: &str, end: Instant) -> PeerConnection {
    let mut result = PeerConnection { url: url.to_owned(), round_trip: None, ahead: None, blocked: None };
    let Some(to) = socket(url) else {
        result.blocked = Some("not a URL with a known address".into());
        return result;
    };
    let connect = || TcpStream::connect_timeout(&to, end.saturating_duration_since(Instant::now()).max(ANSWER));
    if let Err(error) = Wait::deadline(end - PAUSE).every(PAUSE).block_until(connect, Result::is_ok) {
        result.blocked =
            Some(error.kind()).filter(|kind| *kind != ErrorKind::ConnectionRefused).map(|kind| kind.to_string());
        return result;
    }
    // The first connection also had to find the host in the network.
    let before = Instant::now();
    let stream = TcpStream::connect_timeout(&to, ANSWER);
    result.round_trip = u64::try_from(before.elapsed().as_micros()).ok();
    result.ahead = stream.ok().and_then(ahead);
    result
}

/// By how many milliseconds the clock at the other end is ahead.
fn ahead(stream: TcpStream) -> Option<i64> {
    stream.set_read_timeout(Some(GREETS)).ok()?;
    let mut greeting = Vec::new();
    // What has arrived before a timeout counts.
    let _ = stream.take(32).read_to_end(&mut greeting);
    let clock = std::str::from_utf8(&greeting).ok()?.strip_prefix(GREETING)?;
    Some(clock.parse::<i64>().ok()? - Timestamp::now().as_millisecond())
}

/// The MTU of the interface that has the address of the first URL.
pub(crate) fn mtu(urls: &[String]) -> Result<u64, String> {
    let own = urls.iter().find_map(|url| socket(url)).ok_or("the member has no IP address")?.ip();
    let named = addresses::with_interfaces().into_iter().find(|(address, _)| *address == own);
    let (_, name) = named.ok_or_else(|| format!("no interface has the address {own}"))?;
    let mtu =
        std::fs::read_to_string(format!("/sys/class/net/{name}/mtu")).map_err(|error| format!("{name}: {error}"))?;
    mtu.trim().parse().map_err(|_| format!("{name} has the MTU {mtu:?}"))
}

fn socket(url: &str) -> Option<SocketAddr> {
    let (_, host, port) = address::parse(url).ok()?;
    (host, port).to_socket_addrs().ok()?.next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_connect_before_etcd_runs() {
        let port = || TcpListener::bind("127.0.0.1:0").unwrap();
        let (own, etcd, free) = (port(), port(), port());
        let url = |listener: &TcpListener| format!("https://{}", listener.local_addr().unwrap());
        let urls = [url(&own), url(&etcd), url(&free)];
        drop((own, free));
        listen(&urls[..1]);
        let found = connect(&urls, Duration::ZERO);
        assert!(matches!(found[0], PeerConnection { round_trip: Some(_), ahead: Some(-999..=999), .. }), "{found:?}");
        assert!(matches!(found[1], PeerConnection { round_trip: Some(_), ahead: None, .. }), "{found:?}");
        assert!(matches!(found[2], PeerConnection { round_trip: None, blocked: None, .. }), "{found:?}");
        assert!(mtu(&urls).is_ok_and(|mtu| mtu > 1000));
    }
}
