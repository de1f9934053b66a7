//! Finds the most relevant message in a member's log, for failures without a known reason.

use itertools::Itertools;
use serde_json::Value;

/// Markers of fatal errors: in JSON, and in the format of etcd 3.4.
const FATAL: &[&str] = &["\"level\":\"fatal\"", "\"level\":\"panic\"", "panic:", " C | "];
/// etcd logs this as a warning, and then fails with an error that says nothing.
const REMOVED: &[&str] = &["permanently removed"];
/// Markers of settings that etcd rejects. It exits after a mere warning, or after a plain line and its usage (Go's package `flag`).
const REJECTED: &[&str] = &[
    "failed to verify flags",
    "error verifying flags",
    "flag provided but not defined",
    "flag needs an argument",
    "bad flag syntax",
    "invalid boolean",
    "\" for flag -",
];
/// Warnings that members log at starts which succeed.
const HARMLESS: &[&str] = &[
    "Running http and grpc server on single port",
    "simple token is not cryptographically signed",
    "it isn't recommended to use default name",
    "is deprecated",
    "Deprecated '--",
];
/// The fields that each line in JSON has, or that say nothing about a cause.
const USUAL_FIELDS: &[&str] = &["level", "ts", "logger", "caller", "msg", "stacktrace"];
/// Markers of other relevant lines, the most severe first.
const GRAVE: &[&[&str]] = &[&["\"level\":\"error\"", " E | "], &["Failed"], &["\"level\":\"warn\"", " W | "]];
/// Messages that etcd logs after it has loaded its data: at its start, and later about other members.
const LOADED: &[&str] = &["starting etcd server", "starting server...", "rafthttp", "is starting a new election"];

/// Markers of info messages. Without them, etcd may log elsewhere or only errors, so its state is unknown.
const TALK: &[&str] = &["\"level\":\"info\"", " I | "];

/// The most relevant message in the log of one run: rejected settings, the fatal error, or else the last error, the last
/// warning, or the last line. `None` if the log has nothing but the warnings of every start.
#[must_use]
pub fn complaint<S: AsRef<str>>(lines: &[S]) -> Option<String> {
    let lines: Vec<&str> = lines.iter().map(AsRef::as_ref).filter(|line| !line.trim().is_empty()).collect();
    let has = |marks: &'static [&str]| move |line: &&&str| marks.iter().any(|mark| line.contains(mark));
    if let Some(line) = lines.iter().find(has(REJECTED)) {
        return Some(format!("etcd rejects its settings: {}", sentence(line)));
    }

    // The first match counts, because a stack trace may follow.
    let fatal = lines.iter().find(has(REMOVED)).or_else(|| lines.iter().find(has(FATAL)));
    let unusual = || lines.iter().filter(|line| !has(HARMLESS)(line));
    let grave = || GRAVE.iter().find_map(|marks| unusual().rfind(has(marks)));
    fatal.or_else(grave).or_else(|| unusual().next_back()).map(|line| sentence(line))
}

/// Whether a running etcd has no errors, and has not contacted the other members yet.
pub fn is_loading<S: AsRef<str>>(lines: &[S]) -> bool {
    let has = |marks: &[&str]| lines.iter().any(|line| marks.iter().any(|mark| line.as_ref().contains(mark)));
    has(TALK) && !has(FATAL) && !has(LOADED)
}

/// The message of a log line, which may be JSON.
fn sentence(line: &str) -> String {
    let said: Value = serde_json::from_str(line).unwrap_or_default();
    let word = |name: &str| said[name].as_str().unwrap_or_default();
    match (word("msg"), word("error")) {
        ("", _) => line.chars().take(400).collect(),
        (msg, "") if word("level") == "fatal" => format!("{msg}{}", details(&said)),
        (msg, "") => msg.to_owned(),
        (msg, error) => format!("{msg}: {error}"),
    }
}

/// The further fields of a line, which name what a fatal message without an error is about.
fn details(line: &Value) -> String {
    let fields = line.as_object().into_iter().flatten().filter(|(name, _)| !USUAL_FIELDS.contains(&name.as_str()));
    let named = fields.filter_map(|(name, value)| Some(format!("{name}: {}", value.as_str()?))).join(", ");
    if named.is_empty() { named } else { format!(" ({named})") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("", None; "nothing")]
    #[test_case("hello\n\n", Some("hello"); "what it said last")]
    #[test_case(
        "{\"level\":\"error\",\"msg\":\"a\"}\n{\"level\":\"fatal\",\"msg\":\"no start\",\"error\":\"b\"}\ngoroutine 1\n",
        Some("no start: b"); "what ended it, before its trace"
    )]
    #[test_case("{\"level\":\"error\",\"msg\":\"a\"}\n{\"level\":\"info\",\"msg\":\"b\"}\n", Some("a"); "an error")]
    #[test_case("{\"level\":\"warn\",\"msg\":\"a\"}\n{\"level\":\"warn\",\"msg\":\"b\"}\nc", Some("b"); "the last warning")]
    #[test_case("2026-11-21 C | etcdmain: x\nmore", Some("2026-11-21 C | etcdmain: x"); "as 3.4 writes")]
    #[test_case(
        "{\"level\":\"warn\",\"msg\":\"it has been permanently removed\"}\n{\"level\":\"fatal\",\"msg\":\"listener failed\"}\n",
        Some("it has been permanently removed"); "a removal"
    )]
    #[test_case("{\"level\":\"warn\",\"msg\":\"Running http and grpc server on single port.\"}", None; "a warning of every start")]
    #[test_case(
        "{\"level\":\"warn\",\"msg\":\"failed to verify flags\",\"error\":\"a\"}\n{\"level\":\"warn\",\"msg\":\"b\"}",
        Some("etcd rejects its settings: failed to verify flags: a"); "settings, before another warning"
    )]
    fn the_reason_is_found(log: &str, wanted: Option<&str>) {
        assert_eq!(complaint(&log.lines().collect::<Vec<_>>()).as_deref(), wanted);
    }

    #[test_case(&["{\"level\":\"info\",\"msg\":\"opened backend db\"}"], true; "its data")]
    #[test_case(&["2026-11-21 I | etcdserver: data dir = /data/etcd"], true; "its data, as 3.4 writes")]
    #[test_case(&["{\"level\":\"info\"}", "{\"level\":\"info\",\"msg\":\"starting etcd server\"}"], false; "waits for the others")]
    #[test_case(&["Starting etcd.service"], false; "logs elsewhere")]
    #[test_case(&["{\"logger\":\"raft\",\"msg\":\"a1 is starting a new election at term 5\"}"], false; "has long waited for the others")]
    #[test_case(&["{\"level\":\"fatal\",\"msg\":\"x\"}"], false; "gives up")]
    fn a_member_that_loads_has_no_other_messages(lines: &[&str], wanted: bool) {
        assert_eq!(is_loading(lines), wanted);
    }
}
