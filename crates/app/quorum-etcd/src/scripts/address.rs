//! Addresses as people write them.

use std::net::IpAddr;

/// Parses a full IPv4 address, or an IPv6 address in any spelling, with or without brackets.
pub(crate) fn parse(text: &str) -> Option<IpAddr> {
    let inner = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).filter(|inner| inner.contains(':'));
    inner.unwrap_or(text).parse::<IpAddr>().ok().map(|address| address.to_canonical())
}

/// Why a string is not an address, in the terms of what it looks like.
pub(crate) fn refusal(text: &str) -> String {
    if text.contains(':') {
        format!("{text} is not an IPv6 address")
    } else if text.starts_with(|first: char| first.is_ascii_digit()) {
        format!("{text} is not a full IPv4 address, which has four numbers from 0 to 255")
    } else {
        format!("{text:?} is not an address")
    }
}

/// Whether a string looks like an address, but is not one.
pub(crate) fn is_malformed(text: &str) -> bool {
    let numbers = text.split('.').all(|part| part.starts_with(|first: char| first.is_ascii_digit()));
    parse(text).is_none() && (text.contains(':') || text.is_empty() || (text.contains('.') && numbers))
}

/// Whether other members can reach this address at all.
pub(crate) fn is_reachable(address: IpAddr) -> bool {
    let broadcast = matches!(address, IpAddr::V4(v4) if v4.is_broadcast());
    !(address.is_unspecified() || address.is_loopback() || address.is_multicast() || broadcast)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    #[test_case("10.10.10")]
    #[test_case("10.10.10.256")]
    #[test_case("10.10.10.0x1")]
    #[test_case("10.10.10.010" ; "a leading zero")]
    #[test_case("10.10.10.12.13")]
    #[test_case("[10.10.10.12]")]
    #[test_case("10.10.10.12/24")]
    #[test_case("10.10.10.12:2379")]
    #[test_case(" 10.10.10.12")]
    #[test_case("fd00::1::2")]
    #[test_case("[fd00::1")]
    #[test_case("")]
    fn no_address(text: &str) {
        assert_eq!(parse(text), None);
        assert!(refusal(text).contains("is not a"), "{}", refusal(text));
        assert!(text.starts_with([' ', '[']) || is_malformed(text));
    }

    #[test_case("fd00::1", "FD00:0:0:0:0:0:0:1")]
    #[test_case("fd00::1", "[fd00::0001]")]
    #[test_case("10.10.10.12", "::ffff:10.10.10.12")]
    #[test_case("10.10.10.12", "::ffff:a0a:a0c")]
    fn one_address_in_two_spellings(one: &str, other: &str) {
        assert!(parse(one).is_some());
        assert_eq!(parse(one), parse(other));
    }

    proptest! {
        #[test]
        fn every_address_is_read_back(v4: u32, v6: u128) {
            let v4 = std::net::Ipv4Addr::from(v4);
            prop_assert_eq!(parse(&v4.to_string()), Some(v4.into()));
            let v6 = std::net::Ipv6Addr::from(v6);
            prop_assert_eq!(parse(&format!("[{v6}]")), Some(IpAddr::from(v6).to_canonical()));
            let groups: Vec<String> = v6.segments().iter().map(|group| format!("{group:04X}")).collect();
            prop_assert_eq!(parse(&groups.join(":")), parse(&v6.to_string()));
        }
    }
}
