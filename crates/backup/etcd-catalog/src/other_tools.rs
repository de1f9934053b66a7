//! The snapshots that other tools have made, such as k3s, RKE2 or a cron job. Their names have no cluster ID and no revision, so only times
//! order them. Nothing expires them.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use regex::Regex;
use std::sync::LazyLock;

/// A name with one of these words, or with one of these suffixes, is meant to be that of a snapshot.
const WORDS: [&str; 5] = ["etcd", "snap", "backup", "on-demand", "full-"];
const SUFFIXES: [&str; 9] = ["db", "zip", "gz", "tgz", "tar", "zst", "zstd", "age", "bak"];
/// The suffixes of what lies beside snapshots: checksums, logs, scripts, and files that are still being written.
const OTHER_SUFFIXES: [&str; 18] = [
    "sha256",
    "sha256sum",
    "sha1",
    "md5",
    "sig",
    "asc",
    "json",
    "jsonl",
    "yaml",
    "yml",
    "log",
    "txt",
    "md",
    "sh",
    "lock",
    "part",
    "partial",
    "tmp",
];

/// No time zone is further from UTC.
const MAX_OFFSET: SignedDuration = SignedDuration::from_hours(14);

/// Seconds since 1970, from 2017 to 2033. Other ten digits are a date with an hour.
static UNIX_TIME: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"(?:^|\D)(1[5-9]\d{8})(?:\D|$)").ok());
static CALENDAR_TIME: LazyLock<Option<Regex>> = LazyLock::new(|| {
    Regex::new(r"(?:^|\D)(20\d\d)[-_.]?(\d\d)[-_.]?(\d\d)(?:[-_T. ]?(\d\d)(?:[-_:.]?(\d\d)(?:[-_:.]?(\d\d))?)?)?(Z|[+]\d\d:?\d\d|-\d\d:\d\d)?")
        .ok()
});

/// A file or an object that is named like a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OtherSnapshot {
    /// Its name in its place.
    pub name: String,
    /// In bytes, as it is stored.
    pub size: u64,
    /// When it was taken.
    pub taken: Timestamp,
    /// Whether that is the time in its name, read as UTC although the name has no time zone.
    pub is_zone_assumed: bool,
    /// The time in its name, or else of its file. A copy changes the times of files, but not their order by this.
    order: Timestamp,
}

impl OtherSnapshot {
    /// The snapshots among files, oldest first. Each file has a name, a size, and the time at which it was written.
    pub fn among(files: impl Iterator<Item = (String, u64, Timestamp)>) -> Vec<Self> {
        let files = files.filter(|(name, ..)| is_snapshot(name));
        let mut all = Vec::from_iter(files.map(|(name, size, written)| Self::of(name, size, written)));
        all.sort_by(|one, other| (one.order, &one.name).cmp(&(other.order, &other.name)));
        all
    }

    /// Its time, and where that comes from if the name has none.
    #[must_use]
    pub fn when(&self) -> String {
        format!("from {}{}", self.taken, if named_time(&self.name).is_none() { " by the time of its file" } else { "" })
    }

    fn of(name: String, size: u64, written: Timestamp) -> Self {
        let (taken, order, is_zone_assumed) = match named_time(&name) {
            None => (written, written, false),
            Some(NamedTime::Exact(time)) => (time, time, false),
            // The file has the time of the snapshot, unless it was copied much later.
            Some(NamedTime::Local([first, last]))
                if written.duration_since(first) >= -MAX_OFFSET && written.duration_since(last) <= MAX_OFFSET =>
            {
                (written, first, false)
            }
            Some(NamedTime::Local([first, last])) => (last, first, true),
        };
        Self { name, size, taken, is_zone_assumed, order }
    }
}

/// Whether a file is one of the lists of changes that Gardener keeps between its snapshots.
#[must_use]
pub fn is_delta(name: &str) -> bool {
    name.to_lowercase().starts_with("incr-")
}

fn is_snapshot(name: &str) -> bool {
    let name = name.to_lowercase();
    let suffix = name.rsplit_once('.').unwrap_or_default().1;
    // OpenShift keeps the files of its static pods beside its snapshots.
    let is_other = [".", "static_kuberesources"].iter().any(|start| name.starts_with(start))
        || is_delta(&name)
        || OTHER_SUFFIXES.contains(&suffix);
    !is_other
        && (SUFFIXES.contains(&suffix) || WORDS.iter().any(|word| name.contains(word)) || named_time(&name).is_some())
}

enum NamedTime {
    Exact(Timestamp),
    /// The first and the last second that the name can mean, if it is in UTC.
    Local([Timestamp; 2]),
}

fn named_time(name: &str) -> Option<NamedTime> {
    if let Some(seconds) = UNIX_TIME.as_ref()?.captures_iter(name).last() {
        return Timestamp::from_second(seconds[1].parse().ok()?).ok().map(NamedTime::Exact);
    }

    CALENDAR_TIME.as_ref()?.captures_iter(name).find_map(|found| {
        let part = |index: usize| found.get(index)?.as_str().parse::<i8>().ok();
        let with = |[hour, minute, second]: [i8; 3]| {
            let (hour, minute, second) =
                (part(4).unwrap_or(hour), part(5).unwrap_or(minute), part(6).unwrap_or(second));
            let time = DateTime::new(found[1].parse().ok()?, part(2)?, part(3)?, hour, minute, second, 0).ok()?;
            TimeZone::UTC.to_timestamp(time).ok()
        };
        let (first, last) = (with([0, 0, 0])?, with([23, 59, 59])?);
        let in_zone = |zone: &str| format!("{}{zone}", last.to_string().trim_end_matches('Z')).parse().ok();
        let exact = found.get(7).filter(|_| part(5).is_some()).and_then(|zone| in_zone(zone.as_str()));
        Some(exact.map_or(NamedTime::Local([first, last]), NamedTime::Exact))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn among(files: &[(&str, &str)]) -> Vec<OtherSnapshot> {
        OtherSnapshot::among(files.iter().map(|(name, written)| ((*name).to_owned(), 1, written.parse().unwrap())))
    }

    #[test_case("etcd-snapshot-node1-1767323045.zip", "2026-01-02T03:04:05Z", false; "k3s")]
    #[test_case("on-demand-ip-20240101-1767323045", "2026-01-02T03:04:05Z", false; "a node that is named like a date")]
    #[test_case("Full-00000000-00004711-1767323045.gz", "2026-01-02T03:04:05Z", false; "gardener")]
    #[test_case("c-x-rl-y_2026-01-02T03:04:05Z.zip", "2026-01-02T03:04:05Z", false; "a zone")]
    #[test_case("c-2026-01-02T12:04:05+09:00.snap", "2026-01-02T03:04:05Z", false; "an offset")]
    #[test_case("etcd-2026-03-01_020000.db", "2026-03-01T10:00:07Z", false; "local time in the west")]
    #[test_case("snapshot-20260301.db", "2026-03-01T10:00:07Z", false; "only a date")]
    #[test_case("snapshot-20260102030405.db", "2026-01-02T03:04:05Z", true; "copied later")]
    #[test_case("2026-01-02.db", "2026-01-02T23:59:59Z", true; "a day that was copied later")]
    #[test_case("latest.db", "2026-03-01T10:00:07Z", false; "no time")]
    #[test_case("snapshot-20269999.db", "2026-03-01T10:00:07Z", false; "a number that is no date")]
    fn the_time_is_that_of_the_name_or_of_the_file(name: &str, taken: &str, is_zone_assumed: bool) {
        let found = among(&[(name, "2026-03-01T10:00:07Z")]).remove(0);
        assert_eq!((found.taken.to_string().as_str(), found.is_zone_assumed), (taken, is_zone_assumed));
    }

    #[test]
    fn files_that_were_copied_together_keep_their_order() {
        let found =
            among(&[("s-20260301-0900.db", "2026-03-01T10:00:00Z"), ("s-20260301-0800.db", "2026-03-01T10:00:01Z")]);
        assert_eq!(Vec::from_iter(found.iter().map(|one| &one.name)), ["s-20260301-0800.db", "s-20260301-0900.db"]);
    }

    #[test]
    fn what_lies_beside_snapshots_is_left_out() {
        let names = [
            "etcd.db.sha256",
            "etcd.db.part",
            "backup.log",
            ".etcd.db",
            "README",
            "static_kuberesources_2026-01-02.tar.gz",
            "Incr-1-2-1767323045.gz",
        ];
        assert_eq!(among(&names.map(|name| (name, "2026-03-01T10:00:00Z"))), []);
    }
}
