//! Chains of certificates: which CA issued one, and what the CAs of a chain can issue.

use crate::certificate::Certificate;
use crate::names::Name;

/// The trusted CA that issued the chain, which starts with the member's certificate.
pub(crate) fn anchor<'a>(chain: &[Certificate], trusted: &'a [Certificate]) -> Option<&'a Certificate> {
    let (mut current, mut rest) = (chain.first()?, chain.iter().skip(1).collect::<Vec<_>>());
    loop {
        if let Some(found) = trusted.iter().find(|authority| current.is_signed_by(authority)) {
            return Some(found);
        }
        let next = rest.iter().position(|one| one.limits.forbids.is_none() && current.is_signed_by(one))?;
        current = rest.swap_remove(next);
    }
}

/// The chain of the first certificate: itself, its issuer, and so on.
pub(crate) fn path(all: &[Certificate]) -> Vec<&Certificate> {
    let mut path: Vec<&Certificate> = all.first().into_iter().collect();
    while let Some(issuer) =
        path.last().and_then(|last| all.iter().find(|one| !path.contains(one) && last.is_signed_by(one)))
    {
        path.push(issuer);
    }
    path
}

/// Why members would reject every certificate that the first of these CAs issues.
pub(crate) fn problems(all: &[Certificate]) -> Vec<String> {
    let mut problems = Vec::new();
    for (below, one) in path(all).into_iter().enumerate() {
        let say = |problem: String| format!("{} cannot issue certificates for members: {problem}", one.describe());
        problems.extend(one.limits.problems(below).into_iter().map(say));
    }
    problems
}

/// Why members would reject a certificate with this name that the first of these CAs issues.
pub(crate) fn excludes(all: &[Certificate], name: &Name) -> Option<String> {
    path(all).into_iter().find_map(|one| {
        let why = one.limits.refuses(name)?;
        Some(format!("nameConstraints of {}: {why}", one.describe()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certificate::timestamp;
    use crate::key::Key;

    fn authority() -> String {
        crate::issue::authority(&Key::generate().unwrap(), "ca", timestamp(1_900_000_000), 10).unwrap()
    }

    #[test]
    fn a_chain_leads_only_through_cas() {
        let all = Certificate::all_from_pem(&format!("{}{}", authority(), authority())).unwrap();
        assert_eq!(anchor(&all[..1], &all[..1]), Some(&all[0]));
        assert_eq!(anchor(&all[..1], &all[1..]), None);
        assert_eq!(anchor(&[], &all), None);
    }
}
