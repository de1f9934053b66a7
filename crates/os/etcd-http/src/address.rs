//! Compares URLs and addresses, independent of their spelling.

use std::net::IpAddr;
use url::{ParseError, Url};

/// The scheme of a URL and the rest, both as they are spelled.
#[must_use]
pub fn split(url: &str) -> Option<(&str, &str)> {
    url.split_once("://")
}

/// What follows the scheme of a URL, as it is spelled. Without a scheme, the whole string.
#[must_use]
pub fn without_scheme(url: &str) -> &str {
    split(url).map_or(url, |(_, rest)| rest)
}

/// The URL with these [`parts`].
#[must_use]
pub fn join(scheme: &str, host: &str, port: u16) -> String {
    if host.contains(':') { format!("{scheme}://[{host}]:{port}") } else { format!("{scheme}://{host}:{port}") }
}

/// Splits the URL of a member into scheme, normalized host, and port.
///
/// # Errors
///
/// Returns the problem, as the rest of a sentence that starts with the URL.
pub fn parts(url: &str) -> Result<(String, String, u16), &'static str> {
    let (scheme, rest) = split(url.trim()).ok_or("is not a URL")?;
    let scheme = scheme.to_ascii_lowercase();
    if !matches!(scheme.as_str(), "http" | "https") {
        return Err("starts with neither https:// nor http://");
    }
    let rest = rest.strip_suffix('/').unwrap_or(rest);
    if rest.contains(['/', '?', '#', '@', ' ', ',', '=', '\t', '\r', '\n']) {
        return Err("has more than an address and a port");
    }
    // `url` rejects the zone of a link-local address.
    let zone = rest.find('%').zip(rest.find(']')).and_then(|(start, end)| rest.get(start..end)).unwrap_or_default();
    // With a scheme that it knows, `url` would drop the ports 80 and 443, and read 010.0.0.1 as 8.0.0.1. etcd does neither.
    let parsed = Url::parse(&format!("etcd://{}", rest.replacen(zone, "", 1))).map_err(|error| match error {
        ParseError::InvalidPort if rest.starts_with('[') || rest.matches(':').count() == 1 => "has no valid port",
        _ => "has no valid address",
    })?;
    let (host, port) = parsed.host_str().zip(parsed.port()).ok_or("has no port")?;
    Ok((scheme, canonical(host) + zone, port))
}

/// Like [`parts`], for a peer URL.
///
/// # Errors
///
/// Returns a message with the problem and the expected format.
pub fn parse(url: &str) -> Result<(String, String, u16), String> {
    parts(url).map_err(|wrong| format!("{url:?} {wrong}: use https://ADDRESS:2380, with an IPv6 address in brackets"))
}

/// The normalized host of a URL, without brackets.
#[must_use]
pub fn host(url: &str) -> Option<String> {
    parse(url).ok().map(|(_, host, _)| host)
}

/// Whether both URLs are equal after normalization.
#[must_use]
pub fn same_url(one: &str, other: &str) -> bool {
    one == other || matches!((parse(one), parse(other)), (Ok(one), Ok(other)) if one == other)
}

/// Whether both lists contain the same URLs, in any order.
#[must_use]
pub fn same_urls(some: &[String], others: &[String]) -> bool {
    let within =
        |some: &[String], others: &[String]| some.iter().all(|one| others.iter().any(|other| same_url(one, other)));
    within(some, others) && within(others, some)
}

/// Whether the lists have a URL in common.
#[must_use]
pub fn share_url(some: &[String], others: &[String]) -> bool {
    some.iter().any(|one| others.iter().any(|other| same_url(one, other)))
}

/// Whether both are the same IP address or host name.
#[must_use]
pub fn same_host(one: &str, other: &str) -> bool {
    canonical(one) == canonical(other)
}

fn canonical(host: &str) -> String {
    let bare = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    // Link-local addresses have a zone, which follows a percent sign.
    let (address, zone) = bare.split_once('%').map_or((bare, None), |(address, zone)| (address, Some(zone)));
    match (address.parse::<IpAddr>(), zone) {
        (Ok(address), Some(zone)) => format!("{address}%{zone}"),
        (Ok(address), None) => address.to_string(),
        (Err(_), _) => bare.to_ascii_lowercase(),
    }
}

/// Whether it is valid only on one link.
#[must_use]
pub fn is_link_local(address: &IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => address.is_link_local(),
        IpAddr::V6(address) => address.is_unicast_link_local(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::net::Ipv6Addr;
    use test_case::test_case;

    #[test_case("https://10.0.0.1:2380", Some("10.0.0.1"))]
    #[test_case("https://[2001:DB8::0:1]:2380/", Some("2001:db8::1"); "ipv6")]
    #[test_case("http://ETCD-1.example.com:2380", Some("etcd-1.example.com"); "name")]
    #[test_case("https://2001:db8::1:2380", None; "ipv6 without brackets")]
    #[test_case("https://10.0.0.1", None; "no port")]
    #[test_case("https://10.0.0.1:2380/path", None; "path")]
    #[test_case("https://:2380", None; "no host")]
    #[test_case("unix:///run/etcd", None; "socket")]
    #[test_case("10.0.0.1:2380", None; "no scheme")]
    fn hosts(url: &str, wanted: Option<&str>) {
        assert_eq!(host(url).as_deref(), wanted);
    }

    #[test_case("https://a:443", "https://a:443"; "the default port of https")]
    #[test_case(" HTTP://A_b.:080/ ", "http://a_b.:80"; "the default port of http")]
    #[test_case("https://010.0.0.1:1", "https://010.0.0.1:1"; "a leading zero")]
    #[test_case("https://0x7f.1:0", "https://0x7f.1:0"; "numbers that are no address")]
    #[test_case("https://[FE80::01%25Eth0]:1", "https://[fe80::1%25Eth0]:1"; "a zone")]
    #[test_case("https://[::ffff:a00:1]:1", "https://[::ffff:10.0.0.1]:1"; "a mapped address")]
    fn only_the_spelling_is_normalized(url: &str, wanted: &str) {
        let (scheme, host, port) = parts(url).unwrap();
        assert_eq!(join(&scheme, &host, port), wanted);
    }

    #[test_case("https://a", "has no port")]
    #[test_case("https://a:x", "has no valid port")]
    #[test_case("https://[::1]:65536", "has no valid port")]
    #[test_case("https://fd00::1:2380", "has no valid address")]
    #[test_case("https://[b]:1", "has no valid address")]
    #[test_case("https://root@a:1", "has more than an address and a port")]
    #[test_case("https://a\nb:1", "has more than an address and a port")]
    fn problems(url: &str, wanted: &str) {
        assert_eq!(parts(url), Err(wanted));
    }

    #[test]
    fn sets_of_urls() {
        let urls = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
        let (one, both) = (urls(&["https://a:1"]), urls(&["https://b:1", "https://A:1/"]));
        assert!(
            share_url(&one, &both)
                && !same_urls(&one, &both)
                && same_urls(&both, &urls(&["https://a:1", "https://b:1"]))
        );
        assert!(!share_url(&one, &urls(&["http://a:1", "https://a:11"])));
    }

    proptest! {
        /// Different spellings of an address are equal, and different addresses are not.
        #[test]
        fn addresses_in_any_spelling(groups: [u16; 8], other: [u16; 8]) {
            let address = Ipv6Addr::from(groups);
            let long = groups.map(|group| format!("{group:04X}")).join(":");
            let (short, bracketed) = (address.to_string(), format!("[{long}]"));
            prop_assert!(same_host(&short, &long) && same_host(&bracketed, &short));
            let (one, other_one) = (format!("https://[{short}]:1"), format!("https://{bracketed}:1/"));
            prop_assert!(same_url(&one, &other_one));
            prop_assert_eq!(same_host(&long, &Ipv6Addr::from(other).to_string()), groups == other);
        }
    }
}
