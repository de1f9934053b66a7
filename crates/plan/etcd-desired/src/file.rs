//! The location of a snapshot, from the user's `HOST:/FILE`, path on this machine, address in a bucket, or time.

use etcd_errors::{Command, Refusal, refusal};
use etcd_facts::backup::Form;
use etcd_facts::{NamedLocation, clock};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::Value;
use std::path::PathBuf;

/// The first part of the name of temporary copies that a restore sends to each host.
const SENT: &str = ".quorum-restore-";
/// The variables that name a target in a recording.
const TIME: &str = "etcd_restore_time";
const REVISION: &str = "etcd_restore_revision";

/// A snapshot, as the user specifies it.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Named {
    named: String,
    /// The hosts of the inventory.
    hosts: Vec<String>,
    /// The directory at which relative paths start.
    directory: PathBuf,
    /// The words of `-e` that belong to no variable. Ansible splits `-e etcd_snapshot="DATE TIME"` at the space.
    #[serde(default)]
    stray: String,
    /// `etcd_restore_time`, instead of a snapshot.
    #[serde(default)]
    time: String,
    /// `etcd_restore_revision`, likewise.
    #[serde(default)]
    revision: Value,
}

/// Whether it begins like a date, and does not look like a file.
fn resembles_time(text: &str) -> bool {
    let is_dated = text.chars().take_while(|letter| letter.is_ascii_digit() || *letter == '-').count() >= 8;
    is_dated && !text.contains(":/") && !text.contains(".db") && Form::of(text).is_plain()
}

/// The time in a variable. `stray` has the words of `-e` that belong to no variable.
///
/// # Errors
///
/// If it is no time, or only the first word of one.
pub fn time_in(variable: &str, text: &str, stray: &str) -> Result<Timestamp, Refusal> {
    match clock::read_written(text) {
        Some(_) if !stray.is_empty() => Err(split(variable, text, stray)),
        Some(time) => Ok(time),
        None => Err(refusal!(SnapshotLocation, "";
            "{text} in {variable} is not a time: write it as 2026-01-02T09:00:05 for UTC, or as \
             2026-01-02T09:00:05.250+01:00; or an age, such as 90m")),
    }
}

/// Refuses the first word of a time.
fn split(variable: &str, named: &str, stray: &str) -> Refusal {
    let whole = [format!("{named}T{}", stray.replace(' ', "")), format!("{named}{stray}")];
    let whole = whole.into_iter().find(|whole| clock::read_written(whole).is_some());
    refusal!(SnapshotLocation, "", option = Command::again().set(variable, whole.as_deref().unwrap_or("2026-01-02T09:00+01:00"));
            "Ansible splits -e at spaces, so {variable} is only {named}, and {stray} belongs to no variable: write the time as one word, as in {option}")
}

impl Named {
    /// The time or the revision to rebuild, if the user has named one. The table of variables checks a revision.
    fn target(&self) -> Result<Option<String>, Refusal> {
        let revision = etcd_variables::named(REVISION).and_then(|variable| variable.parse(&self.revision).ok());
        let revision = revision.and_then(|revision| revision.as_u64());
        let sources =
            [("etcd_snapshot", !self.named.is_empty()), (TIME, !self.time.is_empty()), (REVISION, revision.is_some())];
        let set: Vec<&str> = sources.into_iter().filter_map(|(name, is_set)| is_set.then_some(name)).collect();
        if set.len() > 1 {
            return Err(refusal!(InvalidRestore, "";
                "{} are set, and a run needs exactly one source: set only one of them", set.join(" and ")));
        }
        if self.time.is_empty() {
            return Ok(revision.map(|revision| revision.to_string()));
        }
        Ok(Some(time_in(TIME, &self.time, &self.stray)?.to_string()))
    }

    /// The location of the file that this variable names.
    ///
    /// # Errors
    ///
    /// Returns the problem, and a valid alternative.
    pub(crate) fn location(&self, variable: &str) -> Result<NamedLocation, Refusal> {
        let hostless = |path: PathBuf, form| Ok(NamedLocation { host: String::new(), path, form });
        if let Some(target) = self.target()? {
            return hostless(target.into(), Form::Recorded);
        }
        let named = &self.named;
        if named.rsplit('/').next().is_some_and(|file| file.starts_with(SENT)) {
            return Err(refusal!(SnapshotLocation, "";
                "{named} is a temporary copy of an earlier restore, which the next one deletes: rename it first"));
        }
        let form = Form::of(named);
        match clock::read_written(named) {
            _ if self.directory.join(named).exists() => {}
            _ if named == "latest" => return hostless(PathBuf::new(), Form::Time),
            Some(_) if !self.stray.is_empty() => return Err(split(variable, named, &self.stray)),
            Some(until) => return hostless(until.to_string().into(), Form::Time),
            None if resembles_time(named) => {
                return Err(refusal!(SnapshotLocation, "";
                    "{named} in {variable} is neither a file nor a time: write a time as 2026-01-02T09:00 for UTC, or as 2026-01-02T09:00+01:00"));
            }
            None => {}
        }
        if etcd_stores::kind_of(named).is_bucket() {
            return hostless(named.into(), form);
        }

        let is_known = |host: &str| self.hosts.iter().any(|known| known == host);
        if let Some((host, path)) = named.split_once(":/").filter(|(host, _)| !host.is_empty() && !host.contains('/')) {
            if !is_known(host) {
                return Err(refusal!(SnapshotLocation, host;
                    "{host} in {variable} is not a host in the inventory: use HOST:/FILE with one of its hosts, or a file on this machine"));
            }
            return Ok(NamedLocation { host: host.to_owned(), path: format!("/{path}").into(), form: Form::of(path) });
        }
        if let Some((host, path)) = named.split_once(':').filter(|(host, _)| is_known(host)) {
            return Err(refusal!(SnapshotLocation, host;
                "{named} in {variable} has no absolute path: use {host}:/{path}, with the full path of the file"));
        }
        hostless(self.directory.join(named), form)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn location(named: &str) -> Result<NamedLocation, Refusal> {
        let hosts = ["10.0.0.1", "fe80::1", "etcd-1"].map(str::to_owned).to_vec();
        Named { named: named.to_owned(), hosts, directory: "/home/me".into(), ..Named::default() }
            .location("etcd_snapshot")
    }

    #[test_case("snap.db", "", "/home/me/snap.db"; "relative path")]
    #[test_case("/a/b.db", "", "/a/b.db"; "absolute path")]
    #[test_case("a:b/c.db", "", "/home/me/a:b/c.db"; "a name with a colon")]
    #[test_case("dir/x:/c.db", "", "/home/me/dir/x:/c.db"; "a directory with a colon")]
    #[test_case("10.0.0.1:/a/b.db", "10.0.0.1", "/a/b.db"; "on a host")]
    #[test_case("etcd-1://a/b.db", "etcd-1", "/a/b.db"; "on a host that looks like a scheme")]
    #[test_case("fe80::1:/a/b.db", "fe80::1", "/a/b.db"; "on a host with colons")]
    #[test_case("etcd-1:/a/x:/b.db", "etcd-1", "/a/x:/b.db"; "on a host, with a colon in the path")]
    fn valid_locations(named: &str, host: &str, path: &str) {
        assert_eq!(location(named), Ok(NamedLocation { form: Form::Plain, host: host.into(), path: path.into() }));
    }

    #[test_case("etcd-9:/a.db", "etcd-9 in etcd_snapshot is not a host in the inventory"; "unknown host")]
    #[test_case("etcd-1:a.db", "use etcd-1:/a.db"; "a relative path on a host")]
    #[test_case("etcd-1:/a/.quorum-restore-0123.db", "rename it first"; "the copy of a restore")]
    #[test_case(".quorum-restore-0123.db", "rename it first"; "the copy of a restore on this machine")]
    #[test_case("2026-01-02T09:00[Europe/Berlin]", "neither a file nor a time"; "a zone in brackets")]
    #[test_case("2026-01-02 09:00 CET", "neither a file nor a time"; "the name of a zone")]
    #[test_case("2026-01-02+01:00", "neither a file nor a time"; "a day with an offset")]
    #[test_case("202601020900", "neither a file nor a time"; "only digits")]
    #[test_case("2026-02-30", "neither a file nor a time"; "no such day")]
    fn invalid_locations(named: &str, part: &str) {
        let problem = location(named).unwrap_err().message;
        assert!(problem.contains(part), "{problem}");
    }

    #[test_case("2026-01-02", "09:00", "etcd_snapshot=2026-01-02T09:00"; "the time")]
    #[test_case("2026-01-02T09:00", "-05:00", "etcd_snapshot=2026-01-02T09:00-05:00"; "the offset")]
    #[test_case("2026-01-02T09:00", "PM", "PM belongs to no variable"; "another word")]
    fn a_time_that_ansible_has_split_is_refused(named: &str, stray: &str, part: &str) {
        let named = Named {
            named: named.into(),
            hosts: Vec::new(),
            directory: "/none".into(),
            stray: stray.into(),
            ..Named::default()
        };
        let problem = named.location("etcd_snapshot").unwrap_err().message;
        assert!(problem.contains(part), "{problem}");
    }

    #[test_case("latest", "", Form::Time; "the newest")]
    #[test_case("2026-01-02 03:04", "2026-01-02T03:04:00Z", Form::Time; "a time")]
    #[test_case("2026-01-02T03:04:00+01:00", "2026-01-02T02:04:00Z", Form::Time; "with an offset")]
    #[test_case("2026-01-02", "2026-01-02T23:59:59Z", Form::Time; "a day")]
    #[test_case("20260102", "2026-01-02T23:59:59Z", Form::Time; "a day without dashes")]
    #[test_case("20260102T0900", "2026-01-02T09:00:00Z", Form::Time; "without colons")]
    #[test_case("20260102T090001Z", "2026-01-02T09:00:01Z", Form::Time; "as in names")]
    #[test_case("2026-01-02T09", "2026-01-02T09:00:00Z", Form::Time; "an hour")]
    #[test_case("2026-01-02 0900", "2026-01-02T09:00:00Z", Form::Time; "a space and no colon")]
    #[test_case("20260102T0900+0100", "2026-01-02T08:00:00Z", Form::Time; "an offset without colons")]
    #[test_case("2026-01-02.db", "/none/2026-01-02.db", Form::Plain; "a file with a date")]
    #[test_case("s3://b/x.db", "s3://b/x.db", Form::Packed; "an object")]
    #[test_case("x.db.gz", "/none/x.db.gz", Form::Packed; "gzip")]
    fn other_ways_to_name_a_snapshot(named: &str, path: &str, form: Form) {
        let found = Named { named: named.into(), hosts: Vec::new(), directory: "/none".into(), ..Named::default() }
            .location("etcd_snapshot")
            .unwrap();
        assert_eq!(found, NamedLocation { host: String::new(), path: path.into(), form });
    }

    #[test]
    fn an_age_counts_back_from_now() {
        let earliest = clock::now().as_second() - 120;
        let named = Named { time: "2m".into(), ..Named::default() };
        let target: Timestamp = named.target().unwrap().unwrap().parse().unwrap();
        assert!((earliest..=clock::now().as_second() - 120).contains(&target.as_second()), "{target}");
    }
}
