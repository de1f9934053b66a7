//! Explains why a member does not start, from its log: known reasons for etcd's exit, each in one message with the
//! cause and the next step.
//!
//! The strings come from etcd 3.4 to 3.7: `etcdserver/bootstrap.go` (`server.go` up to 3.5),
//! `etcdserver/api/membership` and `etcdserver/api/rafthttp`. The fatal line itself is always "discovery failed".

/// Detection of damaged data.
mod damage;

pub use damage::{MARKS as DAMAGE, is_damaged};
pub use etcd_local::log::{complaint, is_loading};

use crate::own;
use etcd_errors::{Command, Playbook};
use serde_json::Value;

/// The first message of each start.
const START: &str = "loaded server configuration";

/// The messages of a member that has got its data from the leader, and that has then announced itself to the cluster.
const RECEIVED: &str = "\"applied snapshot\"";
const ANNOUNCED: &str = "\"published local member to cluster";

/// etcd logs this only at level info.
const LOCKED: &str = "db file is flocked by another process";

/// The kernel's error for a full disk.
const NO_SPACE: &str = "no space left on device";

/// Kernel errors that prevent access to the data, which may be undamaged.
const MACHINE: &[&str] = &[
    NO_SPACE,
    "disk quota exceeded",
    "read-only file system",
    "input/output error",
    "remote I/O error",
    "structure needs cleaning",
    "cannot allocate memory",
    "out of memory",
    "too many open files",
    "file descriptor limit",
    "no such device",
    "stale NFS file handle",
    "stale file handle",
    "transport endpoint is not connected",
    "operation not permitted",
    "resource temporarily unavailable",
    "device or resource busy",
];

/// Whether a member has applied a snapshot, and not announced itself since. If it did so a moment before, the message is lost, and etcd
/// repeats it only after 7 s (`publishV3` in `etcdserver/server.go`).
#[must_use]
pub fn is_unannounced(lines: &[String]) -> bool {
    let last = lines.iter().rev().find(|line| line.contains(RECEIVED) || line.contains(ANNOUNCED));
    last.is_some_and(|line| line.contains(RECEIVED))
}

/// Explains why the member with this log does not serve, and what to do next. `host` is the host's name in the
/// inventory. Returns `None` if there is no known reason. Only the last start counts.
#[must_use]
pub fn explain<S: AsRef<str>>(lines: &[S], host: &str) -> Option<String> {
    let log = GraveLines::of(lines);
    // Reasons for an exit come first, because they may cause the others.
    let reasons = [not_its_data, membership, version, access, identity, machine];
    reasons.iter().find_map(|reason| reason(&log, host))
}

/// The lines since the last start.
fn last_start<S: AsRef<str>>(lines: &[S]) -> impl Iterator<Item = &str> {
    let begin = lines.iter().rposition(|line| line.as_ref().contains(START)).unwrap_or(0);
    lines[begin..].iter().map(AsRef::as_ref)
}

/// The lines of a start that may show why it has failed.
struct GraveLines<'a>(Vec<&'a str>);

impl<'a> GraveLines<'a> {
    fn of<S: AsRef<str>>(lines: &'a [S]) -> Self {
        Self(last_start(lines).filter(|line| is_grave(line)).collect())
    }

    /// The last line with one of these strings: its fields, or its text if it is no JSON.
    fn find(&self, marks: &[&str]) -> Option<Value> {
        let marked = self.0.iter().rev().filter(|line| marks.iter().any(|mark| line.contains(mark)));
        // A panic repeats the message of the previous line without its fields, so JSON lines are preferred.
        let line = marked.min_by_key(|line| !line.starts_with('{'))?;
        Some(serde_json::from_str(line).unwrap_or_else(|_| Value::from(*line)))
    }

    fn has(&self, marks: &[&str]) -> bool {
        self.find(marks).is_some()
    }
}

/// Whether the cause in a log is an error of the host, with which no other data would start either. If the start
/// `is_explained`, a known reason is the cause, as for [`explain`]. Otherwise it is the [`complaint`].
#[must_use]
pub fn has_host_error<S: AsRef<str>>(lines: &[S], is_explained: bool) -> bool {
    let is_of_host = |said: &str| MACHINE.iter().chain(&["permission denied"]).any(|mark| said.contains(mark));
    if !is_explained || explain(lines, "").is_none() {
        return complaint(lines).is_some_and(|said| is_of_host(&said));
    }

    let log = GraveLines::of(lines);
    let has_other_reason =
        [not_its_data, membership, version, identity].iter().any(|reason| reason(&log, "").is_some());
    !has_other_reason && log.0.iter().any(|line| is_of_host(line))
}

/// Whether a log says that a disk is full.
#[must_use]
pub fn lacks_space(lines: &[String]) -> bool {
    lines.iter().any(|line| line.contains(NO_SPACE))
}

/// Ignores errors that do not prevent a start, such as rejected client requests.
fn is_grave(line: &str) -> bool {
    (!line.contains("\"level\":\"info\"") || line.contains(LOCKED)) && !line.contains("etcdserver: permission denied")
}

/// Adds the host to its running cluster.
fn join(host: &str) -> Command {
    Playbook::Etcd.run().limit(host).set("etcd_init", "existing")
}

/// The complete message of the check before the start.
fn not_its_data(log: &GraveLines<'_>, host: &str) -> Option<String> {
    let line = log.find(&[own::MARK])?;
    let said = line.as_str().and_then(|line| line.split_once(own::MARK));
    // The check does not know the host's name in the inventory.
    let limit = |hosts: &str| Command::again().limit(hosts).to_string();
    let problem = said.map(|(_, problem)| problem.replace(&limit("HOST"), &limit(host)));
    Some(problem.map(|problem| format!("it does not start, because {problem}")).unwrap_or_default())
}

/// The cluster does not have the member that it expects.
fn membership(log: &GraveLines<'_>, host: &str) -> Option<String> {
    let (remove, join) = (Playbook::Remove.run().limit(host), join(host));
    let remove_other = Command::remove_member("ADDRESS");
    if log.has(&["the member has been permanently removed", "data-dir used by this member must be removed"]) {
        return Some(format!(
            "it was removed from its cluster, and its data is no longer used: clean up the host with {remove}, then let it join again with {join}"
        ));
    }
    if log.has(&["member count is unequal"]) {
        return Some(format!(
            "its initial-cluster has other members than the cluster, because this host was not added, or the list is old: let it join with {join}"
        ));
    }
    if log.has(&["no match found for existing member", "unmatched member while checking PeerURLs"]) {
        return Some(format!(
            "the cluster has a member with other peer URLs than its initial-cluster: remove that member by its address, which etcdctl member list prints, with {remove_other}, then let this one join with {join}"
        ));
    }
    if log.has(&["has already been bootstrapped"]) {
        return Some(format!(
            "the cluster has this member already, but its data is missing: remove the old member with {remove}, then let it join with {join}"
        ));
    }
    if log.has(&["cannot fetch cluster info from peer urls", "could not retrieve cluster information"]) {
        return Some(format!(
            "none of the other members in its initial-cluster returns the member list: start them, or correct their peer URLs, then run {join}"
        ));
    }
    None
}

/// Its release does not fit its cluster or its data.
fn version(log: &GraveLines<'_>, host: &str) -> Option<String> {
    let install = Playbook::Etcd.run().limit(host).tag("etcd_install");
    if let Some(line) =
        log.find(&["server version is lower than determined cluster version", "cluster cannot be downgraded"])
    {
        let version = |name: &str| line[name].as_str().map(|version| format!(" {version}")).unwrap_or_default();
        let (own, cluster) = (version("current-server-version"), version("determined-cluster-version"));
        return Some(format!(
            "etcd{own} is too old for its cluster, which has etcd{cluster}: install the version that the other members run, {install}"
        ));
    }
    if let Some(line) = log.find(&["Failed to validate schema"]) {
        let version = between(&line, "version \"", "\" is not supported");
        let version = version.map(|version| format!(" {version}")).unwrap_or_default();
        return Some(format!(
            "its data was written by etcd{version}, which is newer than the installed version: install that version, {install}"
        ));
    }
    if log.has(&["incompatible with current running cluster"]) {
        return Some(format!(
            "its version of etcd is incompatible with the cluster: install the version that the other members run, {install}"
        ));
    }
    None
}

/// It cannot use a port or a file.
fn access(log: &GraveLines<'_>, host: &str) -> Option<String> {
    let address = |line: &Value| between(line, "listen tcp ", ": bind").unwrap_or("one of its addresses").to_owned();
    let apply = Playbook::Etcd;
    if let Some(line) = log.find(&["address already in use"]) {
        let (address, launch) = (address(&line), Playbook::Etcd.run().limit(host).tag("etcd_launch"));
        return Some(format!(
            "{address} is in use by another process: find it with ss -ltnp, stop it, then run {launch}"
        ));
    }
    if let Some(line) = log.find(&["bind: permission denied"]) {
        let address = address(&line);
        return Some(format!(
            "it may not listen on {address}, because ports below 1024 need root: use another port, then run {apply} again"
        ));
    }
    // etcd creates the WAL in a temporary directory, and renames it.
    if let Some(line) = log.find(&[".tmp: permission denied"]) {
        let path = between(&line, "mkdir ", ".tmp: permission denied").unwrap_or("wal-dir");
        return Some(format!(
            "it cannot create {path} in a directory that it may not write to: set wal-dir to a subdirectory of one that belongs to etcd (install -d -o etcd -g etcd -m 700 DIRECTORY), then run {apply} again"
        ));
    }

    let line = log.find(&["permission denied"])?;
    let path = ["open ", "mkdir "].iter().find_map(|call| between(&line, call, ": permission denied"));
    let repair = Playbook::Etcd.run().limit(host).tag("etcd_dir").tag("etcd_config").tag("etcd_launch");
    Some(format!("it has no access to {}: correct owners and modes with {repair}", path.unwrap_or("one of its files")))
}

/// Its name, its cluster or its data is not the one that it needs.
fn identity(log: &GraveLines<'_>, host: &str) -> Option<String> {
    let (remove, join) = (Playbook::Remove.run().limit(host), join(host));
    let (apply, recover) = (Playbook::Etcd.run().limit(host), Playbook::Recover);
    let configure = apply.clone().tag("etcd_conf");
    if log.has(&["couldn't find local name"]) {
        return Some(format!("its initial-cluster lacks its own name: correct that with {configure}"));
    }
    if log.has(&["due to cluster ID mismatch", "cluster ID mismatch"]) {
        return Some(format!(
            "it and its peers belong to different clusters, by their data or by initial-cluster-token: if this host is the wrong one, clean it up with {remove}, then let it join with {join}"
        ));
    }
    if log.has(&[LOCKED]) {
        return Some(
            "another process has its database open: find it with fuser -v DATA_DIR/member/snap/db, and stop it"
                .to_owned(),
        );
    }
    if log.has(&["found data inconsistency"]) {
        return Some(format!(
            "its data differs from that of another member, and the check at its start (initial-corrupt-check) does not show whose is right: start it without that check, {apply}, then compare the members with {recover}"
        ));
    }
    None
}

/// The kernel keeps it from its data.
fn machine(log: &GraveLines<'_>, host: &str) -> Option<String> {
    let line = log.find(MACHINE)?;
    let text = line.as_str().map_or_else(|| line.to_string(), ToOwned::to_owned);
    let cause = MACHINE.iter().find(|mark| text.contains(**mark)).copied().unwrap_or_default();
    let launch = Playbook::Etcd.run().limit(host).tag("etcd_launch");
    Some(format!(
        "its host prevents access to its data ({cause}), which may be undamaged: correct that first, then start it with {launch}"
    ))
}

/// The part of the error between two strings.
fn between<'a>(line: &'a Value, before: &str, after: &str) -> Option<&'a str> {
    let text = line["error"].as_str().or(line.as_str())?;
    let (head, _) = text.split_once(after)?;
    head.rsplit_once(before).map(|(_, found)| found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_member_is_unannounced_between_its_snapshot_and_the_announcement() {
        let lines =
            ["started", r#"{"msg":"applied snapshot"}"#, r#"{"msg":"published local member to cluster through raft"}"#];
        let after =
            |count: usize| is_unannounced(&lines[..count].iter().map(|line| (*line).to_owned()).collect::<Vec<_>>());
        assert_eq!([after(0), after(1), after(2), after(3)], [false, false, true, false]);
    }

    #[test]
    fn an_earlier_start_does_not_count() {
        let fatal = r#"{"level":"fatal","msg":"discovery failed","error":"member 1 has already been bootstrapped"}"#;
        let start = r#"{"level":"info","msg":"loaded server configuration, other configuration ..."}"#;
        assert!(explain(&[start, fatal], "10.0.0.1").unwrap().contains("its data is missing"));
        assert_eq!(explain(&[fatal, start], "10.0.0.1"), None);
        // The journal may not contain the start.
        assert!(explain(&[fatal], "10.0.0.1").is_some());
    }

    #[test]
    fn a_log_needs_a_directory_that_belongs_to_etcd() {
        let fatal =
            r#"{"level":"fatal","msg":"failed to create WAL","error":"mkdir /data/wal.tmp: permission denied"}"#;
        let sentence = explain(&[fatal], "10.0.0.1").unwrap();
        assert!(sentence.contains("cannot create /data/wal ") && sentence.contains("install -d -o etcd"), "{sentence}");
    }

    #[test]
    fn a_panic_does_not_hide_the_fields_of_its_message() {
        let message = "invalid downgrade; server version is lower than determined cluster version";
        let line = format!(r#"{{"level":"panic","msg":"{message}","determined-cluster-version":"3.7"}}"#);
        let sentence = explain(&[line, format!("panic: {message}")], "10.0.0.1").unwrap();
        assert!(sentence.starts_with("etcd is too old for its cluster, which has etcd 3.7"), "{sentence}");
    }

    #[test]
    fn a_privileged_port_is_not_a_problem_of_files() {
        let fatal =
            r#"{"level":"fatal","msg":"discovery failed","error":"listen tcp 0.0.0.0:22: bind: permission denied"}"#;
        assert!(explain(&[fatal], "10.0.0.1").unwrap().starts_with("it may not listen on 0.0.0.0:22"));
    }

    #[test]
    fn missing_permissions_of_clients_are_not_the_reason() {
        let line = r#"{"level":"warn","msg":"failed to apply request","error":"etcdserver: permission denied"}"#;
        assert_eq!(explain(&[line], "10.0.0.1"), None);
    }

    #[test]
    fn only_the_cause_counts_as_an_error_of_the_host() {
        let full = r#"{"level":"fatal","msg":"failed to create WAL","error":"no space left on device"}"#;
        let removed = r#"{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}"#;
        let odd = r#"{"level":"fatal","msg":"discovery failed","error":"something new"}"#;
        for is_explained in [true, false] {
            assert!(has_host_error(&[full], is_explained));
            assert!(!has_host_error(&[full, removed], is_explained));
            assert!(!has_host_error(&[odd], is_explained));
        }
        let denied = r#"{"level":"fatal","msg":"no start","error":"open /k: permission denied"}"#;
        assert!(has_host_error(&[denied], false) && has_host_error(&[denied], true));
    }

    #[test]
    fn the_first_cause_is_reported() {
        let removed = r#"{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}"#;
        let after = r#"{"level":"warn","msg":"request sent was ignored by remote peer due to cluster ID mismatch"}"#;
        for lines in [[removed, after], [after, removed]] {
            assert!(explain(&lines, "10.0.0.1").unwrap().starts_with("it was removed from its cluster"));
        }
    }

    #[test]
    fn a_refused_start_has_the_message_of_the_check() {
        let fatal = r#"{"level":"fatal","msg":"discovery failed","error":"member 1 has already been bootstrapped"}"#;
        let refused = format!("{}/data is not mounted: ./etcd.yml -l HOST", own::MARK);
        let sentence = explain(&[fatal, &refused], "10.0.0.1").unwrap();
        assert!(sentence.ends_with("/data is not mounted: ./etcd.yml -l 10.0.0.1"), "{sentence}");
        // A later start was not rejected.
        let start = r#"{"level":"info","msg":"loaded server configuration, other configuration ..."}"#;
        assert_eq!(explain(&[&refused, start], "10.0.0.1"), None);
    }

    #[test]
    fn lines_without_json_are_read_too() {
        let line = "2026-11-21 08:37:58 C | etcdmain: listen tcp 10.0.0.1:2380: bind: address already in use";
        assert!(explain(&[line], "10.0.0.1").unwrap().starts_with("10.0.0.1:2380 is in use by another process"));
    }

    proptest! {
        #[test]
        fn any_log_can_be_read(lines in prop::collection::vec(any::<String>(), 0..5)) {
            prop_assert_eq!(explain(&lines, "10.0.0.1"), None);
        }
    }
}
