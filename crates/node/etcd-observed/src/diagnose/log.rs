//! The member's log in a bundle.

/// The file with the log since the last start.
pub(crate) const SINCE: &str = "log.txt";
/// The file with the lines before that, which tell why the member was started.
pub(crate) const BEFORE: &str = "log-before.txt";

/// How much of the log is kept, in bytes.
pub(crate) const LIMIT: u64 = 20 << 20;
