//! The time, also in the format of file names.

use jiff::civil::{Date, DateTime};
use jiff::tz::{Offset, TimeZone};
use jiff::{Span, SpanRelativeTo, Timestamp};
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

/// A time as people write it: in UTC unless it has an offset, or an age. A date stands for its end.
#[must_use]
pub fn read_written(text: &str) -> Option<Timestamp> {
    if let Some(time) = text.parse().ok().or_else(|| ago(text)) {
        return Some(time);
    }
    // jiff accepts more than a type holds: it would drop the time of a date, and the zone in brackets of a time.
    let civil = match text {
        _ if text.contains('[') => return None,
        _ if text.contains(['T', 't', ' ']) => text.parse::<DateTime>().ok()?,
        _ => text.parse::<Date>().ok()?.at(23, 59, 59, 0),
    };
    TimeZone::UTC.to_timestamp(civil).ok()
}

fn ago(text: &str) -> Option<Timestamp> {
    // jiff would take 09:00:00 for nine hours.
    let age = text.parse::<Span>().ok().filter(|_| !text.contains(':'))?;
    now().checked_sub(age.abs().to_duration(SpanRelativeTo::days_are_24_hours()).ok()?).ok()
}

/// The start of a period that begins with this time. It includes all of a day.
#[must_use]
pub fn start_of(text: &str, time: Timestamp) -> Timestamp {
    let is_date = text.chars().all(|letter| letter.is_ascii_digit() || letter == '-');
    let midnight = time.to_zoned(TimeZone::UTC).start_of_day().ok().filter(|_| is_date);
    midnight.map_or(time, |midnight| midnight.timestamp())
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
