//! Finds changes that a restart would apply: compares the current files with those that the running process was started with.
//!
//! Just before each start, the collection's unit copies its configuration, its CA and itself to its runtime directory
//! (`ExecStartPre`), also for manual restarts. So the comparison is exact: a file that was touched, reformatted or
//! changed back needs no restart. Leaf certificates are not compared, because etcd reads them at each handshake
//! (`client/pkg/transport/listener.go`). It reads the CA only once.

use etcd_config::file;
use etcd_local::settings;
use etcd_local::space::CONFIG_FILE;
use etcd_os::systemd::Unit;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The default data directory.
pub const DATA_DIR: &str = "/data/etcd";
/// The default file with the member's CA certificates.
pub const CA_FILE: &str = "/etc/etcd/ca.crt";
/// The default directory with the unit's copies.
pub const RUNTIME_DIR: &str = "/run/etcd";

/// The files that a member is started with.
#[derive(Clone, Debug, serde::Deserialize)]
pub struct StartupFiles {
    /// The configuration file.
    pub config_file: PathBuf,
    /// The CA certificate.
    pub ca_file: PathBuf,
    /// The directory with the copies, usually `/run/etcd`.
    pub runtime_dir: PathBuf,
}

impl Default for StartupFiles {
    fn default() -> Self {
        Self { config_file: CONFIG_FILE.into(), ca_file: CA_FILE.into(), runtime_dir: RUNTIME_DIR.into() }
    }
}

impl StartupFiles {
    /// The path of the unit's copy of this file.
    #[must_use]
    pub fn copy_of(&self, path: &Path) -> Option<PathBuf> {
        Some(self.runtime_dir.join(path.file_name()?))
    }
}

/// The settings of the running process, which may differ from its configuration file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StartedSettings {
    /// The advertised client URLs.
    pub client_urls: Vec<String>,
    /// The election timeout.
    pub election_timeout: Duration,
}

impl StartedSettings {
    /// Reads the unit's copy of the configuration. Returns the default if etcd does not run, or the unit keeps no copies.
    #[must_use]
    pub fn read(files: &StartupFiles) -> Self {
        let text = started_with(files, &files.config_file);
        let Some(config) = text.and_then(|text| file::parse(&text).ok()) else { return Self::default() };
        let milliseconds = config.get("election-timeout").and_then(serde_json::Value::as_u64).unwrap_or(1000);
        Self {
            client_urls: settings::of_config(&config).advertise_client_urls,
            election_timeout: Duration::from_millis(milliseconds),
        }
    }
}

/// Puts the URL at which the host's member runs first among the endpoints of its scheduled jobs. They already have the one of its
/// configuration file, which it takes only with a restart.
pub fn prefer_running(member: &str, endpoints: &mut Vec<String>) {
    prefer_started(Path::new("/run/etcd/etcd.conf"), member, endpoints);
}

fn prefer_started(copy: &Path, member: &str, endpoints: &mut Vec<String>) {
    let url = etcd_local::space::configured(copy)
        .filter(|started| started.name == member)
        .and_then(|started| started.advertise_client_urls.into_iter().next());
    if let Some(url) = url.filter(|url| !endpoints.contains(url)) {
        endpoints.insert(0, url);
    }
}

/// What a restart would apply: configuration keys, `unit`, `certificate authority`, `drop-ins` and `user`. Empty if
/// nothing differs, or etcd does not run.
#[must_use]
pub fn pending(files: &StartupFiles, unit: &Unit) -> Vec<String> {
    // Without systemd, the copies show that etcd runs, because they are deleted when it stops.
    if unit.is_known() && !unit.is_running() {
        return Vec::new();
    }
    let unit_file = PathBuf::from(&unit.fragment_path);
    let mut pending = Vec::new();
    match started_with(files, &files.config_file) {
        Some(started) => pending.extend(config_keys(&files.config_file, &started)),
        None if newer(&files.config_file, unit) => pending.push("configuration".into()),
        None => {}
    }
    let peer_ca_file = files.ca_file.with_file_name("peer-ca.crt");
    for (name, path) in
        [("unit", &unit_file), ("certificate authority", &files.ca_file), ("certificate authority", &peer_ca_file)]
    {
        let differs = match started_with(files, path) {
            Some(started) => std::fs::read_to_string(path).is_ok_and(|now| now != started),
            None => newer(path, unit),
        };
        if differs && !pending.iter().any(|known| known == name) {
            pending.push(name.into());
        }
    }
    if unit.drop_in_paths.iter().any(|path| !is_generated(path) && changed_since(path, unit)) {
        pending.push("drop-ins".into());
    }
    if runs_as_another(unit) {
        pending.push("user".into());
    }
    pending
}

/// Whether a generator writes the drop-in again at each `daemon-reload`, so that its time says nothing. That of LXC and
/// Incus writes to the directory for all services.
fn is_generated(drop_in: &Path) -> bool {
    let path = drop_in.to_string_lossy();
    path.starts_with("/run/systemd/generator") || path.starts_with("/run/systemd/system/service.d/")
}

/// Whether the process runs as another user than that of the unit, for example because a drop-in was removed since.
fn runs_as_another(unit: &Unit) -> bool {
    if unit.main_pid == 0 || unit.user.is_empty() || !unit.is_active() {
        return false;
    }
    let Some((user, _)) = etcd_os::files::resolve_user(&unit.user) else { return false };
    std::fs::metadata(format!("/proc/{}", unit.main_pid)).is_ok_and(|process| process.uid() != user)
}

fn started_with(files: &StartupFiles, path: &Path) -> Option<String> {
    std::fs::read_to_string(files.copy_of(path)?).ok()
}

fn config_keys(path: &Path, started: &str) -> Vec<String> {
    let Ok(now) = std::fs::read_to_string(path) else { return Vec::new() };
    // The keys of an invalid file cannot be compared. `etcd_conf` never writes one.
    file::pending_restart(&now, started).unwrap_or_else(|_| vec!["configuration".into()])
}

/// Whether the file was modified after the process started. Used for units that keep no copies.
fn newer(path: &Path, unit: &Unit) -> bool {
    path.metadata().is_ok_and(|file| is_after_start(unit, file.mtime(), file.mtime_nsec()))
}

/// Whether the file was created or replaced after the process started, even with an old modification time.
fn changed_since(path: &Path, unit: &Unit) -> bool {
    path.metadata().is_ok_and(|file| is_after_start(unit, file.ctime(), file.ctime_nsec()))
}

fn is_after_start(unit: &Unit, seconds: i64, nanoseconds: i64) -> bool {
    let time = i128::from(seconds) * 1_000_000 + i128::from(nanoseconds) / 1000;
    unit.started_at != 0 && time > i128::from(unit.started_at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use nix::unistd::User;

    fn files(directory: &Path) -> (StartupFiles, Unit) {
        let file = |name: &str| directory.join(name);
        let files = StartupFiles { config_file: file("etcd.conf"), ca_file: file("ca.crt"), runtime_dir: file("run") };
        let unit = Unit {
            active_state: "active".into(),
            main_pid: 1,
            fragment_path: file("etcd.service").to_string_lossy().into_owned(),
            ..Unit::default()
        };
        std::fs::create_dir(&files.runtime_dir).unwrap();
        for (name, content) in
            [("etcd.conf", "heartbeat-interval: 100\nname: a\n"), ("ca.crt", "x"), ("etcd.service", "y")]
        {
            std::fs::write(file(name), content).unwrap();
            std::fs::write(files.runtime_dir.join(name), content).unwrap();
        }
        (files, unit)
    }

    #[test]
    fn only_real_differences_are_pending() {
        let scratch = tempfile::tempdir().unwrap();
        let (files, unit) = files(scratch.path());
        assert_eq!(pending(&files, &unit), Vec::<String>::new());
        std::fs::write(
            &files.config_file,
            "name: a\nheartbeat-interval: 100 # same\ninitial-cluster-state: existing\n",
        )
        .unwrap();
        assert_eq!(pending(&files, &unit), Vec::<String>::new());
        std::fs::write(&files.config_file, "name: a\nheartbeat-interval: 200\n").unwrap();
        std::fs::write(&files.ca_file, "z").unwrap();
        assert_eq!(pending(&files, &unit), ["heartbeat-interval", "certificate authority"]);
    }

    #[test]
    fn jobs_reach_a_member_that_has_not_taken_its_new_port() {
        let copy = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&copy, "name: a\nadvertise-client-urls: https://10.0.0.1:2379\n").unwrap();
        let (old, new) = ("https://10.0.0.1:2379", "https://10.0.0.1:2479");
        for (member, configured, wanted) in [("a", new, vec![old, new]), ("a", old, vec![old]), ("b", new, vec![new])] {
            let mut endpoints = vec![configured.to_owned()];
            prefer_started(copy.path(), member, &mut endpoints);
            assert_eq!(endpoints, wanted);
        }
    }

    #[test]
    fn a_process_is_where_it_was_started() {
        let scratch = tempfile::tempdir().unwrap();
        let (files, _) = files(scratch.path());
        let copy = files.runtime_dir.join("etcd.conf");
        std::fs::write(&copy, "advertise-client-urls: https://10.0.0.1:2379\nelection-timeout: 5000\n").unwrap();
        std::fs::write(&files.config_file, "advertise-client-urls: https://10.0.0.1:3379\n").unwrap();
        let started = StartedSettings::read(&files);
        assert_eq!(started.client_urls, ["https://10.0.0.1:2379"]);
        assert_eq!(started.election_timeout, Duration::from_secs(5));
        std::fs::remove_file(copy).unwrap();
        assert_eq!(StartedSettings::read(&files), StartedSettings::default());
    }

    #[test]
    fn a_drop_in_that_is_newer_than_the_process_is_pending() {
        let scratch = tempfile::tempdir().unwrap();
        let (files, mut unit) = files(scratch.path());
        unit.drop_in_paths = vec![scratch.path().join("memory.conf")];
        std::fs::write(&unit.drop_in_paths[0], "[Service]\nMemoryMax=4G\n").unwrap();
        unit.started_at = 1;
        assert_eq!(pending(&files, &unit), ["drop-ins"]);
        unit.started_at = u64::MAX;
        assert_eq!(pending(&files, &unit), Vec::<String>::new());
    }

    #[test]
    fn generated_drop_ins_are_recognized() {
        assert!(is_generated(Path::new("/run/systemd/system/service.d/zzz-lxc-service.conf")));
        assert!(is_generated(Path::new("/run/systemd/generator.late/etcd.service.d/a.conf")));
        assert!(!is_generated(Path::new("/run/systemd/system/etcd.service.d/a.conf")));
        assert!(!is_generated(Path::new("/etc/systemd/system/service.d/a.conf")));
    }

    #[test]
    fn a_process_of_another_user_is_pending() {
        let scratch = tempfile::tempdir().unwrap();
        let (files, mut unit) = files(scratch.path());
        unit.main_pid = std::process::id();
        let own = User::from_uid(nix::unistd::Uid::effective()).unwrap().unwrap().name;
        unit.user.clone_from(&own);
        assert_eq!(pending(&files, &unit), Vec::<String>::new());
        unit.user = if own == "daemon" { "root" } else { "daemon" }.into();
        assert_eq!(pending(&files, &unit), ["user"]);
    }

    #[test]
    fn nothing_is_pending_where_nothing_runs() {
        let scratch = tempfile::tempdir().unwrap();
        let (files, _) = files(scratch.path());
        std::fs::write(&files.config_file, "name: b\n").unwrap();
        assert_eq!(pending(&files, &Unit::default()), Vec::<String>::new());
    }
}
