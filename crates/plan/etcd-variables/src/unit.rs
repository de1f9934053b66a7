//! Sizes and durations: a number in the variable's own unit, or one with a unit, such as `8GB` or `1m30s`.

use jiff::{Span, SpanTotal};
use parse_size::{Config, UnitSystem};

/// The unit of a variable that is a size or a duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VariableUnit {
    /// Bytes. Like in etcd's manual and Ansible's `human_to_bytes`, `GB` means the same as `GiB`.
    Bytes,
    /// Millions of bytes, so `1GB` is 1000.
    Megabytes,
    /// Milliseconds.
    Milliseconds,
    /// Seconds.
    Seconds,
    /// Days. A year has 365, and a month 30.
    Days,
}

impl VariableUnit {
    /// The type of such a variable, for the manual.
    #[must_use]
    pub const fn kind(self) -> &'static str {
        match self {
            Self::Bytes | Self::Megabytes => "size",
            Self::Milliseconds | Self::Seconds | Self::Days => "duration",
        }
    }

    /// What a value may be, to follow "a whole number".
    pub(crate) const fn described(self) -> &'static str {
        match self {
            Self::Bytes => "of bytes, or a size such as 8GB",
            Self::Megabytes => "of megabytes, or a size such as 1GB",
            Self::Milliseconds => "of milliseconds, or a duration such as 1s",
            Self::Seconds => "of seconds, or a duration such as 2m",
            Self::Days => "of days, or a duration such as 10y",
        }
    }

    /// How many of this unit the string is. `None` for another kind of unit, and for a duration that is no whole number of them.
    #[must_use]
    pub fn count(self, text: &str) -> Option<u64> {
        let text = text.to_ascii_lowercase();
        whole(match self {
            Self::Bytes => bytes(&text, UnitSystem::Binary)?,
            Self::Megabytes => (bytes(&text, UnitSystem::Decimal)? / 1e6).round(),
            Self::Milliseconds => duration(&text, jiff::Unit::Millisecond)?,
            Self::Seconds => duration(&text, jiff::Unit::Second)?,
            Self::Days => duration(&text, jiff::Unit::Day)?,
        })
    }
}

/// The number, if it is whole and not negative.
pub(crate) fn whole(number: f64) -> Option<u64> {
    (number.fract() == 0.0 && (0.0..9e18).contains(&number)).then_some(number as u64)
}

fn bytes(text: &str, system: UnitSystem) -> Option<f64> {
    // The library would round a fraction of a byte, and read `1 5GB` as 15 GB.
    let (number, unit) = text.split_at(text.find(char::is_alphabetic)?);
    let number: f64 = number.trim().parse().ok()?;
    Some(Config::new().with_unit_system(system).parse_size(format!("{number}{unit}")).ok()? as f64)
}

fn duration(text: &str, unit: jiff::Unit) -> Option<f64> {
    // jiff would also read the time of a clock, such as 1:00:00.
    let span: Span = Some(text).filter(|text| !text.contains(':'))?.parse().ok()?;
    let days = i64::from(span.get_years()) * 365 + i64::from(span.get_months()) * 30 + i64::from(span.get_days());
    span.years(0).months(0).try_days(days).ok()?.total(SpanTotal::from(unit).days_are_24_hours()).ok()
}
