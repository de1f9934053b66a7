//! Upgrades of real members, and releases that do not start.

use super::{params, unit};
use etcd_config::version::Version as Release;
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_host::release::{MODE, PROGRAMS, Releases};
use etcd_host::supervisor::{Exit, LogTail, SupervisedState, Supervisor};
use etcd_operations::service::converge;
use etcd_os::files::write_atomic;
use etcd_os::systemd::Unit;
use etcd_testbed::{Cluster, Member, Options, Version};
use serde_json::{Value, json};
use std::cell::Cell;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::Command;
use tempfile::TempDir;
use test_case::test_case;

/// A release whose etcd reports its version, and exits.
const BROKEN: Release = Release::new(3, 6, 999);

/// The host of a member, whose unit starts the etcd of a package at first.
struct Host<'a> {
    cluster: &'a Cluster,
    member: usize,
    root: TempDir,
    releases: Releases,
    starts: Cell<u32>,
}

impl<'a> Host<'a> {
    /// A host on which the releases are unpacked already.
    fn new(cluster: &'a Cluster, member: usize) -> Self {
        let root = tempfile::tempdir().unwrap();
        let releases = Releases { directory: root.path().join("opt"), bin_dir: root.path().join("bin") };
        let new = releases.program(release(Version::V3_6), "");
        std::fs::create_dir_all(&new).unwrap();
        for name in PROGRAMS {
            symlink(Version::V3_6.executable(name), new.join(name)).unwrap();
        }
        std::fs::create_dir_all(releases.program(BROKEN, "")).unwrap();
        let script = format!("#!/bin/sh\necho etcd Version: {BROKEN}\n");
        write_atomic(&releases.program(BROKEN, "etcd"), script.as_bytes(), None, MODE).unwrap();
        let host = Self { cluster, member, root, releases, starts: Cell::new(1) };
        let package = Version::V3_5.executable("etcd");
        let text = format!("[Service]\nExecStart={} --config-file /etc/etcd/etcd.conf\n", package.display());
        std::fs::write(host.unit_file(), text).unwrap();
        host
    }

    fn member(&self) -> &Member {
        self.cluster.member(self.member)
    }

    fn unit_file(&self) -> PathBuf {
        self.root.path().join("etcd.service")
    }

    fn upgrade(&self, to: Release, changes: &Value) -> Result<Outcome, Failure> {
        self.upgrade_in(to, changes, &Context::default())
    }

    fn upgrade_in(&self, to: Release, changes: &Value, context: &Context) -> Result<Outcome, Failure> {
        let mut options = json!({
            "state": "upgraded", "version": to.to_string(), "host": "10.0.0.1", "check_v2_store": true,
            "release_dir": self.releases.directory, "bin_dir": self.releases.bin_dir,
            "binary": self.releases.bin_dir.join("etcd"),
            "config_file": self.member().config_file(), "login_user": "root", "login_password": "secret",
        });
        options.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let params = params(self.cluster, self.member, &options);
        converge(&params, self, context).map(Outcome::untyped)
    }
}

#[async_trait::async_trait(?Send)]
impl Supervisor for Host<'_> {
    fn name(&self) -> &str {
        "quorum-etcd-testbed"
    }

    fn unit(&self) -> &str {
        self.name()
    }

    fn state(&self) -> Result<SupervisedState, Failure> {
        let fragment_path = self.unit_file().display().to_string();
        Ok(Unit { fragment_path, invocation_id: self.starts.get().to_string(), ..unit(self.member()) }.into())
    }

    fn full_log(&self, _limit: u64) -> [String; 2] {
        Default::default()
    }

    fn log(&self, _: &SupervisedState) -> LogTail {
        LogTail::default()
    }

    async fn stop(&self, _: Exit) -> Result<(), Failure> {
        self.member().stop();
        Ok(())
    }

    /// Starts the release that the unit would start.
    async fn start(&self, _: &SupervisedState) -> Result<(), Failure> {
        let text = std::fs::read_to_string(self.unit_file()).unwrap();
        assert!(text.contains(&format!("ExecStart={}/etcd --config-file", self.releases.bin_dir.display())), "{text}");
        self.starts.set(self.starts.get() + 1);
        let current = self.releases.current().unwrap();
        if current != BROKEN {
            let version = [Version::V3_5, Version::V3_6].into_iter().find(|version| release(*version) == current);
            self.member().set_version(version.unwrap());
            self.member().spawn();
        }
        Ok(())
    }
}

/// The exact version of a series.
fn release(version: Version) -> Release {
    etcd_local::executable::etcd_version(&version.executable("etcd")).unwrap()
}

#[test]
fn members_are_upgraded_one_by_one_without_lost_writes_by_version() {
    let cluster = Cluster::start(Version::V3_5, 3, Options::auth("secret"));
    let new = release(Version::V3_6);
    let hosts = [0, 1, 2].map(|member| Host::new(&cluster, member));
    cluster.member(0).configure("experimental-corrupt-check-time", "3600000000000");
    cluster.write_while(&cluster.endpoints(), || {
        for host in &hosts {
            let outcome = host.upgrade(new, &json!({})).unwrap();
            assert_eq!((outcome.changed, &outcome.values["actions"]), (true, &json!(["upgrade"])));
            assert_eq!(outcome.values["member"]["status"]["version"], new.to_string());
            assert_eq!((host.releases.current(), host.releases.previous()), (Some(new), None));
            assert!(host.releases.has(release(Version::V3_5)));
        }
    });
    // The last member has waited for that.
    let status = cluster.etcdctl(&["endpoint", "status", "--write-out", "json"]);
    assert_eq!(status.matches(&format!("\"version\":\"{new}\"")).count(), 3, "{status}");
    let config = std::fs::read_to_string(cluster.member(0).config_file()).unwrap();
    assert!(config.contains("\ncorrupt-check-time: "), "{config}");
    // A power cut at the end may have left the record.
    hosts[0].releases.record(Some(release(Version::V3_5))).unwrap();
    assert!(!hosts[0].upgrade(new, &json!({})).unwrap().changed);
    assert_eq!(hosts[0].releases.previous(), None);
    // Another run was planned before that, with an older release.
    let pid = cluster.member(0).pid();
    let failure = hosts[0].upgrade(release(Version::V3_5), &json!({})).unwrap_err();
    assert!(failure.msg.contains(&format!("10.0.0.1 has etcd {new}, which is newer")), "{failure}");
    assert_eq!((hosts[0].releases.current(), cluster.member(0).pid()), (Some(new), pid));
}

/// The client URLs then serve only gRPC, and no host knows the ports of the other members.
#[test]
fn members_with_separate_listeners_for_http_are_upgraded_by_version() {
    let cluster = Cluster::start(Version::V3_5, 2, Options::auth("secret"));
    let new = release(Version::V3_6);
    let hosts = [0, 1].map(|member| Host::new(&cluster, member));
    for (host, scheme) in hosts.iter().zip(["https", "http"]) {
        let url = format!("{scheme}://127.0.0.1:{}", etcd_testbed::free_port());
        host.member().configure("listen-client-http-urls", &url);
        assert!(host.upgrade(new, &json!({ "force": true })).unwrap().changed);
    }
    // It reads the version that serves over HTTP.
    for host in &hosts {
        assert!(!host.upgrade(new, &json!({})).unwrap().changed);
    }
}

#[test]
fn members_are_downgraded_one_by_one_without_lost_writes_by_version() {
    let cluster = Cluster::start(Version::V3_5, 3, Options::auth("secret"));
    let (old, new) = (release(Version::V3_5), release(Version::V3_6));
    let hosts = [0, 1, 2].map(|member| Host::new(&cluster, member));
    cluster.write_while(&cluster.endpoints(), || {
        for host in &hosts {
            host.upgrade(new, &json!({})).unwrap();
        }
        hosts[0].upgrade(old, &json!({ "downgrade": true, "check_v2_store": false })).unwrap();
        // It is enough to ask for the present version again.
        hosts[0].upgrade(new, &json!({})).unwrap();
        for host in &hosts {
            let outcome = host.upgrade(old, &json!({ "downgrade": true, "check_v2_store": false })).unwrap();
            assert_eq!((outcome.changed, host.releases.current()), (true, Some(old)));
        }
    });
    let status = cluster.etcdctl(&["endpoint", "status", "--write-out", "json"]);
    assert_eq!(status.matches(&format!("\"version\":\"{old}\"")).count(), 3, "{status}");
}

#[test]
fn a_release_that_does_not_start_is_put_back_by_version() {
    let cluster = Cluster::start(Version::V3_5, 3, Options::auth("secret"));
    let old = release(Version::V3_5);
    let host = Host::new(&cluster, 0);
    let config = std::fs::read_to_string(cluster.member(0).config_file()).unwrap();
    let failure = host.upgrade(BROKEN, &json!({})).unwrap_err();
    let wanted = format!("10.0.0.1 was not upgraded to etcd {BROKEN}, and serves with etcd {old} again: ");
    assert!(failure.msg.starts_with(&wanted) && failure.msg.contains("does not stay up"), "{failure}");
    assert!(failure.msg.contains(&format!("{old} (etcd-1), {old} (etcd-2), {old} (etcd-3)")), "{failure}");
    assert!(failure.msg.contains("it runs a copy of "), "{failure}");
    assert!(cluster.member(0).is_healthy());
    assert_eq!((host.releases.current(), host.releases.previous()), (Some(old), None));
    assert_eq!(std::fs::read_to_string(cluster.member(0).config_file()).unwrap(), config);
    // A missing release stops nothing.
    let pid = cluster.member(0).pid();
    let failure = host.upgrade(Release::new(3, 6, 998), &json!({})).unwrap_err();
    assert!(failure.msg.contains("has no etcd 3.6.998") && cluster.member(0).pid() == pid, "{failure}");
}

/// The process was killed after it had switched the release, and the host has tried to start it since. Without its only member, a cluster
/// has no leader to ask.
#[test_case(3, false; "in a cluster")]
#[test_case(1, true; "the only member")]
fn an_interrupted_upgrade_is_put_back_too_by_version(members: usize, force: bool) {
    let cluster = Cluster::start(Version::V3_5, members, Options::auth("secret"));
    let old = release(Version::V3_5);
    let host = Host::new(&cluster, 0);
    host.upgrade(BROKEN, &json!({})).unwrap_err();
    cluster.member(0).stop();
    host.releases.record(Some(old)).unwrap();
    host.releases.switch(BROKEN).unwrap();
    let failure = host.upgrade(BROKEN, &json!({ "check_v2_store": false, "force": force })).unwrap_err();
    assert!(failure.msg.contains(&format!("serves with etcd {old} again")), "{failure}");
    assert_eq!((host.releases.current(), cluster.member(0).is_healthy()), (Some(old), true));
}

/// The record of the old release may be left from an upgrade that was interrupted long ago.
#[test]
fn a_release_that_the_cluster_has_outgrown_is_not_put_back_by_version() {
    let cluster = Cluster::start(Version::V3_5, 1, Options::auth("secret"));
    let old = release(Version::V3_5);
    let host = Host::new(&cluster, 0);
    host.upgrade(release(Version::V3_6), &json!({})).unwrap();
    cluster.member(0).stop();
    host.releases.record(Some(old)).unwrap();
    host.releases.switch(BROKEN).unwrap();
    // Without this member, there is no leader to ask.
    let failure = host.upgrade(BROKEN, &json!({ "check_v2_store": false, "force": true })).unwrap_err();
    let wanted = format!("etcd {old} was not put back, because it does not start in a cluster that uses version 3.6");
    assert!(failure.msg.contains(&wanted), "{failure}");
    assert_eq!((host.releases.current(), host.releases.previous()), (Some(BROKEN), None));
}

/// An interrupted downgrade may have continued on the host after this upgrade was planned.
#[test]
fn a_member_is_never_moved_by_two_minor_versions_by_version() {
    let cluster = Cluster::start(Version::V3_5, 1, Options::auth("secret"));
    let host = Host::new(&cluster, 0);
    let pid = cluster.member(0).pid();
    let failure = host.upgrade(Release::new(3, 7, 4), &json!({})).unwrap_err();
    assert!(failure.msg.contains("another run has changed it since; run the same command again"), "{failure}");
    assert_eq!((host.releases.current(), cluster.member(0).pid()), (None, pid));
}

#[test]
fn an_etcd_binary_that_never_changes_is_refused_by_version() {
    let cluster = Cluster::start(Version::V3_5, 1, Options::auth("secret"));
    let host = Host::new(&cluster, 0);
    let pid = cluster.member(0).pid();
    let failure = host.upgrade(release(Version::V3_6), &json!({ "binary": "/usr/bin/etcd" })).unwrap_err();
    assert!(failure.msg.contains("etcd_binary of 10.0.0.1 is /usr/bin/etcd"), "{failure}");
    assert_eq!((host.releases.current(), cluster.member(0).pid()), (None, pid));
}

/// A client still uses the v2 API of one member. All members store what it writes.
#[test]
fn content_of_the_v2_store_is_deleted_if_that_is_allowed_by_version() {
    let cluster = Cluster::start(Version::V3_5, 3, Options::auth("secret"));
    let new = release(Version::V3_6);
    let old_client = cluster.member(2);
    old_client.configure("enable-v2", "true");
    old_client.restart();
    let v2 = |arguments: &[&str]| {
        let mut command = Command::new(Version::V3_5.executable("etcdctl"));
        let (pki, client) = (cluster.pki(), cluster.pki().client());
        command.env("ETCDCTL_API", "2").args(["--no-sync", "--endpoints", &old_client.client_url()]);
        command
            .arg("--ca-file")
            .arg(pki.ca_cert())
            .arg("--cert-file")
            .arg(&client.cert)
            .arg("--key-file")
            .arg(&client.key);
        let output = command.args(arguments).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    v2(&["set", "/a/b", "1"]);
    let host = Host::new(&cluster, 0);
    let failure = host.upgrade(new, &json!({})).unwrap_err();
    assert!(failure.msg.contains("-e etcd_force=v2_store"), "{failure}");
    assert_eq!((v2(&["get", "/a/b"]).trim(), cluster.member(0).is_healthy()), ("1", true));
    let outcome = host.upgrade(new, &json!({ "delete_v2_store": true })).unwrap();
    assert!(
        outcome.warnings[0].contains(&format!("{}.v2store.", cluster.member(0).data_dir().display())),
        "{outcome:?}"
    );
    assert_eq!(v2(&["ls"]), "");
    // What clients write through this member would stop the first one.
    let failure = Host::new(&cluster, 2).upgrade(new, &json!({})).unwrap_err();
    assert!(failure.msg.contains("still serves the v2 API"), "{failure}");
    old_client.configure("enable-v2", "false");
    old_client.restart();
    // The logs of the other members still have it, which needs no permission, but may be given it.
    for (member, allowed) in [(1, false), (2, true)] {
        let outcome = Host::new(&cluster, member).upgrade(new, &json!({ "delete_v2_store": allowed })).unwrap();
        assert_eq!(outcome.warnings, [""; 0]);
    }
}

/// Only the old release can check that, once the member is stopped.
#[test]
fn data_with_content_of_the_v2_store_keeps_the_old_release_by_version() {
    let cluster = Cluster::start(Version::V3_5, 3, Options::auth("secret"));
    let old = release(Version::V3_5);
    let host = Host::new(&cluster, 0);
    std::fs::create_dir_all(host.releases.program(old, "")).unwrap();
    symlink(Version::V3_5.executable("etcd"), host.releases.program(old, "etcd")).unwrap();
    let script = "#!/bin/sh\necho Error: detected custom content in v2store >&2\nexit 1\n";
    write_atomic(&host.releases.program(old, "etcdutl"), script.as_bytes(), None, MODE).unwrap();
    let failure = host.upgrade(release(Version::V3_6), &json!({})).unwrap_err();
    for part in ["serves with etcd", "again", "detected custom content in v2store", "-e etcd_force=v2_store"] {
        assert!(failure.msg.contains(part), "{part:?} is not in: {failure}");
    }
    assert_eq!((host.releases.current(), cluster.member(0).is_healthy()), (Some(old), true));
    // The members of a stopped cluster are all checked before one of them starts.
    let context = Context { check_mode: true, ..Context::default() };
    let preview = || host.upgrade_in(release(Version::V3_6), &json!({ "wait": false }), &context);
    assert!(preview().unwrap().changed);
    cluster.member(0).stop();
    assert!(preview().unwrap_err().msg.contains("detected custom content in v2store"));
}
