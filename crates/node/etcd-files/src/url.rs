//! URLs in the format that etcd accepts.

use etcd_http::address::{parts, split};
use std::net::IpAddr;

/// A URL that etcd listens on or advertises.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Url {
    pub(crate) text: String,
    pub(crate) scheme: String,
    /// Empty for `unix` and `unixs`.
    pub(crate) host: String,
    pub(crate) port: u16,
}

impl Url {
    /// Parses `scheme://host:port`.
    ///
    /// # Errors
    ///
    /// Returns the problem.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        if let Some((scheme @ ("unix" | "unixs"), _)) = split(text) {
            return Ok(Self { text: text.into(), scheme: scheme.into(), host: String::new(), port: 0 });
        }
        if text.ends_with('/') {
            return Err(format!("{text} must end with the port"));
        }
        let (scheme, host, port) = parts(text).map_err(|wrong| format!("{text} {wrong}"))?;
        Ok(Self { text: text.into(), scheme, host, port })
    }

    pub(crate) fn is_ip(&self) -> bool {
        self.ip().is_some()
    }

    pub(crate) fn ip(&self) -> Option<IpAddr> {
        self.host.split('%').next()?.parse().ok()
    }

    /// Whether etcd can listen on it. It accepts addresses and `localhost`, but no other host names.
    pub(crate) fn is_listenable(&self) -> bool {
        self.is_socket() || self.host == "localhost" || self.is_ip()
    }

    pub(crate) fn is_socket(&self) -> bool {
        self.scheme.starts_with("unix")
    }

    /// Whether only this host can connect to it.
    pub(crate) fn is_local(&self) -> bool {
        self.is_socket() || self.host == "localhost" || self.ip().is_some_and(|ip| ip.is_loopback())
    }

    /// Whether two listeners cannot use these two at the same time.
    pub(crate) fn collides(&self, other: &Self) -> bool {
        if self.is_socket() || other.is_socket() {
            return self.is_socket() == other.is_socket() && self.text == other.text;
        }
        let everywhere = |url: &Self| url.ip().is_some_and(|ip| ip.is_unspecified());
        // Port 0 means any free port.
        self.port == other.port && self.port != 0 && (self.host == other.host || everywhere(self) || everywhere(other))
    }

    pub(crate) fn is_tls(&self) -> bool {
        matches!(self.scheme.as_str(), "https" | "unixs")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("https://10.10.10.10:2379", "10.10.10.10", 2379)]
    #[test_case("http://[::1]:2380", "::1", 2380)]
    #[test_case("https://etcd-1.example.org:2379", "etcd-1.example.org", 2379)]
    #[test_case("unix://etcd.sock", "", 0)]
    fn reads(text: &str, host: &str, port: u16) {
        let url = Url::parse(text).unwrap();
        assert_eq!((url.host.as_str(), url.port), (host, port));
    }

    #[test_case("http://10.0.0.1:2379", "https://10.0.0.1:2379", true; "different schemes")]
    #[test_case("http://0.0.0.0:2379", "https://10.0.0.1:2379", true; "all addresses")]
    #[test_case("http://10.0.0.1:2381", "https://10.0.0.1:2379", false; "another port")]
    #[test_case("http://127.0.0.1:2379", "https://10.0.0.1:2379", false; "another address")]
    #[test_case("unix://a", "unix://b", false; "sockets")]
    fn collides(one: &str, other: &str, wanted: bool) {
        let (one, other) = (Url::parse(one).unwrap(), Url::parse(other).unwrap());
        assert_eq!((one.collides(&other), other.collides(&one)), (wanted, wanted));
    }

    #[test_case("10.10.10.10:2379", "10.10.10.10:2379 is not a URL")]
    #[test_case("tcp://10.10.10.10:2379", "tcp://10.10.10.10:2379 starts with neither https:// nor http://")]
    #[test_case("https://10.10.10.10", "https://10.10.10.10 has no port")]
    #[test_case("https://10.10.10.10:2379/", "https://10.10.10.10:2379/ must end with the port")]
    #[test_case("https://10.10.10.10:237900", "https://10.10.10.10:237900 has no valid port")]
    fn refuses(text: &str, error: &str) {
        assert_eq!(Url::parse(text), Err(error.to_owned()));
    }
}
