//! Alarms, parsed from the errors in a member's status. Each member reports the alarms of the whole cluster.

use etcd_facts::AlarmKind;
use itertools::Itertools;

/// An active alarm.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ActiveAlarm {
    /// Its cause.
    pub kind: AlarmKind,
    /// The ID of the member that the alarm names. `None` if etcd does not know which member is at fault.
    pub member_id: Option<u64>,
}

/// Parses the alarms among these status errors, without duplicates. An alarm looks like `memberID:7 alarm:CORRUPT`,
/// with the ID in decimal. etcd omits an ID of 0, and the number of spaces depends on the version.
#[must_use]
pub fn among<'a>(troubles: impl IntoIterator<Item = &'a String>) -> Vec<ActiveAlarm> {
    troubles.into_iter().filter_map(|trouble| read(trouble)).sorted().dedup().collect()
}

fn read(trouble: &str) -> Option<ActiveAlarm> {
    let field = |name: &str| {
        let (_, rest) = trouble.split_once(name)?;
        rest.trim_start().split(|c: char| !c.is_alphanumeric()).next()
    };
    let kind = match field("alarm:")? {
        "" => return None,
        "CORRUPT" => AlarmKind::Corrupt,
        "NOSPACE" => AlarmKind::NoSpace,
        _ => AlarmKind::Unknown,
    };
    let member_id = field("memberID:").and_then(|id| id.parse().ok()).filter(|id| *id != 0);
    Some(ActiveAlarm { kind, member_id })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("memberID:10501334649042878790 alarm:NOSPACE ", Some((AlarmKind::NoSpace, Some(10_501_334_649_042_878_790))); "named")]
    #[test_case("memberID:7  alarm:CORRUPT", Some((AlarmKind::Corrupt, Some(7))); "with more space")]
    #[test_case("alarm:CORRUPT ", Some((AlarmKind::Corrupt, None)); "nobody")]
    #[test_case("memberID:0 alarm:CORRUPT", Some((AlarmKind::Corrupt, None)); "nobody, with a number")]
    #[test_case("alarm:NEW", Some((AlarmKind::Unknown, None)); "of a later release")]
    #[test_case("etcdserver: no leader", None; "another trouble")]
    #[test_case("alarm:", None; "cut short")]
    fn alarms_are_read(trouble: &str, wanted: Option<(AlarmKind, Option<u64>)>) {
        let wanted: Vec<ActiveAlarm> =
            wanted.into_iter().map(|(kind, member_id)| ActiveAlarm { kind, member_id }).collect();
        let trouble = trouble.to_owned();
        // Every member reports the alarm.
        assert_eq!(among([&trouble, &trouble]), wanted);
    }
}
