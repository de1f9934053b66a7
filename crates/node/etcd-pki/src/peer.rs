//! The peer name: a host name in the certificates of all members of one cluster, and in no other. Members require it of each other,
//! because the CA also issues the certificates of applications and of other clusters.

use sha2::{Digest, Sha256};

/// The start of the labels that only peer names have.
pub const RESERVED: &str = "quorum-peer";
/// The longest label of a host name.
const LONGEST: usize = 63;

/// The peer name of a cluster. It has one label, which no wildcard matches, unless the CA certifies only names in a `domain`.
#[must_use]
pub fn name(cluster: &str, domain: Option<&str>) -> String {
    let plain = format!("{RESERVED}-{cluster}");
    // Host names ignore case, and group names do not.
    let fits = |letter: char| matches!(letter, 'a'..='z' | '0'..='9' | '-' | '_');
    let label = if plain.len() <= LONGEST && plain.chars().all(fits) && !plain.ends_with('-') {
        plain
    } else {
        format!("{RESERVED}_{}", base16ct::lower::encode_string(&Sha256::digest(cluster)[..16]))
    };
    match domain {
        // Below a reserved label, so that a wildcard for the domain does not match it.
        Some(domain) => format!("{label}.{RESERVED}.{}", domain.trim_start_matches('.')),
        None => label,
    }
}

/// Whether a certificate with this name, which may be a wildcard, could pass as a peer.
#[must_use]
pub fn is_reserved(name: &str) -> bool {
    name.to_ascii_lowercase().split('.').any(|label| label.starts_with(RESERVED))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn names_are_stable() {
        assert_eq!(name("etcd", None), "quorum-peer-etcd");
        assert_eq!(name("etcd", Some(".corp.example")), "quorum-peer-etcd.quorum-peer.corp.example");
        assert!(is_reserved("*.Quorum-Peer.corp.example") && !is_reserved("*.corp.example"));
    }

    proptest! {
        #[test]
        fn each_cluster_has_a_valid_name_of_its_own(one in "[aA._-]{1,3}|.{1,70}", other in "[aA._-]{1,3}") {
            let peer = name(&one, None);
            prop_assert!(crate::ca::is_name(&peer) && is_reserved(&peer));
            prop_assert_eq!(peer.eq_ignore_ascii_case(&name(&other, None)), one == other);
        }
    }
}
