//! Subject alternative names.

use std::collections::BTreeSet;
use std::net::IpAddr;
use x509_parser::extensions::GeneralName;

/// A subject alternative name, normalized for comparison.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub(crate) enum Name {
    /// An address.
    Ip(IpAddr),
    /// A host name, lower case.
    Dns(String),
    /// A name of another type in a certificate; it never equals a requested one.
    Other(String),
}

/// Parses names: IP addresses, and host names.
pub(crate) fn parse(strings: &[String]) -> Result<BTreeSet<Name>, String> {
    let mut names = BTreeSet::new();
    let mut problems = Vec::new();
    for text in strings {
        // IPv6 addresses may have brackets, as in URLs.
        let bare = text.strip_prefix('[').and_then(|inner| inner.strip_suffix(']')).unwrap_or(text);
        if let Ok(address) = bare.parse::<IpAddr>() {
            names.insert(Name::Ip(address));
        } else if is_host_name(text) {
            names.insert(Name::Dns(text.to_ascii_lowercase()));
        } else {
            problems.push(format!("\"{text}\" in subject_alt_names is neither an IP address nor a host name"));
        }
    }
    if problems.is_empty() { Ok(names) } else { Err(problems.join("; ")) }
}

fn is_host_name(text: &str) -> bool {
    let labels = text.strip_prefix("*.").unwrap_or(text);
    let label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    // Only digits and dots: a mistyped address.
    text.len() <= 253 && labels.split('.').all(label) && !labels.split('.').all(|label| label.parse::<u32>().is_ok())
}

/// The names as strings, for results and messages.
pub(crate) fn strings<'a>(names: impl IntoIterator<Item = &'a Name>) -> Vec<String> {
    names.into_iter().map(ToString::to_string).collect()
}

/// Converts a name of a certificate or request.
pub(crate) fn from_x509(general: &GeneralName<'_>) -> Name {
    match general {
        GeneralName::DNSName(text) => Name::Dns(text.to_ascii_lowercase()),
        GeneralName::IPAddress(bytes) => match (<[u8; 4]>::try_from(*bytes), <[u8; 16]>::try_from(*bytes)) {
            (Ok(v4), _) => Name::Ip(v4.into()),
            (_, Ok(v6)) => Name::Ip(v6.into()),
            _ => Name::Other(format!("malformed address {bytes:02x?}")),
        },
        other => Name::Other(other.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_host_names_are_distinguished() {
        let given: Vec<String> =
            ["10.0.0.1", "ETCD-1.Example.org", "fe80::0:1", "[::1]", "*.etcd.svc", "a_b"].map(Into::into).into();
        let names = strings(&parse(&given).unwrap());
        assert_eq!(names, ["10.0.0.1", "::1", "fe80::1", "*.etcd.svc", "a_b", "etcd-1.example.org"]);
    }

    #[test]
    fn all_invalid_names_are_reported() {
        let given: Vec<String> = ["10.0.0.256", "a b", "", "-x", "ok"].map(Into::into).into();
        let problem = parse(&given).unwrap_err();
        for bad in ["\"10.0.0.256\"", "\"a b\"", "\"\"", "\"-x\""] {
            assert!(problem.contains(bad), "{problem}");
        }
        assert!(!problem.contains("\"ok\""));
    }
}
