//! The time, also in the format of file names.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use std::time::{SystemTime, UNIX_EPOCH};

const COMPACT: &str = "%Y%m%dT%H%M%SZ";

/// The second that it is. A clock that was never set, and runs before 1970, says 1970.
#[must_use]
pub fn now() -> Timestamp {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_secs()).ok().and_then(|second| Timestamp::from_second(second).ok()).unwrap_or(Timestamp::MAX)
}

/// The time as names of files hold it: `20261121T010447Z`.
#[must_use]
pub fn compact(time: Timestamp) -> String {
    time.strftime(COMPACT).to_string()
}

/// The time that [`compact`] wrote.
#[must_use]
pub fn read_compact(text: &str) -> Option<Timestamp> {
    let time = Offset::UTC.to_timestamp(DateTime::strptime(COMPACT, text).ok()?).ok()?;
    // jiff also accepts signs, spaces and fewer digits. A file with such a name is not ours to delete.
    (text.starts_with(|first: char| first.is_ascii_digit()) && compact(time) == text).then_some(time)
}

/// Parses a time in the format of RFC 3339, such as `2026-11-21T01:04:47Z`.
#[must_use]
pub fn read(text: &str) -> Option<Timestamp> {
    text.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::{compact, now, read, read_compact};
    use jiff::Timestamp;
    use proptest::prelude::*;
    use test_case::test_case;

    proptest! {
        #[test]
        fn written_times_are_read(second in 0..=Timestamp::MAX.as_second()) {
            let time = Timestamp::from_second(second).unwrap();
            prop_assert_eq!(read_compact(&compact(time)), Some(time));
            prop_assert_eq!(read(&time.to_string()), Some(time));
        }
    }

    #[test_case("20261121T010447"; "cut short")]
    #[test_case("20261121T010447ZZ"; "longer")]
    #[test_case("20261121t010447Z"; "otherwise")]
    #[test_case("2026112éT01044Z"; "letters")]
    #[test_case("20260230T010447Z"; "no such day")]
    #[test_case("20261121T250447Z"; "no such hour")]
    #[test_case("20261121T-10447Z"; "a sign")]
    #[test_case("-20261121T010447Z"; "a negative year")]
    #[test_case("20261121T01044Z"; "fewer digits")]
    #[test_case("20261121T010460Z"; "a leap second")]
    fn nothing_else_is_a_time(text: &str) {
        assert_eq!(read_compact(text), None);
    }

    #[test]
    fn names_have_all_digits() {
        assert_eq!(compact(read("2026-01-02T03:04:05.6Z").unwrap()), "20260102T030405Z");
    }

    #[test]
    fn now_is_a_whole_second() {
        let before = Timestamp::now().as_second();
        let now = now();
        assert_eq!(now.subsec_nanosecond(), 0);
        assert!((before..=Timestamp::now().as_second()).contains(&now.as_second()));
    }
}
