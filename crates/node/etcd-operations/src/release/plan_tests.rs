//! Tests of the plan, which also simulate its steps.

use super::*;
use etcd_errors::ErrorKind;
use proptest::prelude::*;
use serde_json::json;

const VERSIONS: [Version; 4] =
    [Version::new(3, 4, 37), Version::new(3, 5, 21), Version::new(3, 6, 14), Version::new(3, 6, 16)];

fn params(changes: serde_json::Value) -> ReleaseParams {
    let mut options = json!({
        "state": "present", "archive": "/a.tar.gz", "directory": "/opt/etcd", "bin_dir": "/usr/local/bin",
        "binary": "etcd", "user": "etcd",
    });
    options.as_object_mut().unwrap().extend(changes.as_object().cloned().unwrap());
    serde_json::from_value(options).unwrap()
}

fn release(version: Version) -> Release {
    Release { version, executables: expected(Some(version)) }
}

/// A host with these releases, of which the last one is the current one.
fn host(versions: &[Version]) -> Observed {
    let current = versions.last().copied();
    let links = expected(current).into_iter().filter(|_| current.is_some());
    Observed {
        releases: versions.iter().map(|version| (*version, expected(Some(*version)))).collect(),
        current,
        links: links.map(|name| (name, Entry::Link(format!("/opt/etcd/current/{name}").into()))).collect(),
        used: "/usr/local/bin/etcd".into(),
        has_user: true,
        ..Observed::default()
    }
}

#[test]
fn a_staged_release_gets_the_etcdutl_that_it_lacks() {
    let (version, mut observed) = (VERSIONS[1], host(&VERSIONS[1..2]));
    let params = params(json!({ "state": "staged", "version": version.to_string() }));
    assert!(plan(&params, &observed, None).unwrap().steps.is_empty());
    observed.releases.insert(version, vec!["etcd", "etcdctl"]);
    assert_eq!(plan(&params, &observed, Some(&release(version))).unwrap().steps, [Step::Unpack(Some(version))]);
    let without = Release { version, executables: vec!["etcd"] };
    assert!(plan(&params, &observed, Some(&without)).unwrap().steps.is_empty());
}

#[test]
fn only_a_release_of_a_series_of_the_cluster_becomes_the_current_one() {
    let planned = |changes| plan(&params(changes), &host(&[]), Some(&release(VERSIONS[2])));
    let refusal = planned(json!({ "series": ["3.4", "3.5"] })).unwrap_err().msg;
    assert!(refusal.contains("the archive has etcd 3.6.14, and the cluster has 3.5"), "{refusal}");
    for changes in [json!({ "series": ["3.5", "3.6"] }), json!({ "series": ["3.5"], "state": "staged" }), json!({})] {
        assert!(planned(changes).unwrap().unpacks());
    }
}

/// The host after the steps.
fn after(before: &Observed, steps: &[Step]) -> Observed {
    let mut host = before.clone();
    for step in steps {
        match step {
            Step::CreateUser(_) => host.has_user = true,
            Step::Unpack(version) => {
                host.releases.insert(version.unwrap(), expected(*version));
            }
            Step::Switch { from, to } => {
                assert_eq!(*from, host.current);
                host.current = *to;
            }
            Step::Link { path, to, former } => {
                let name = PROGRAMS.into_iter().find(|name| path.ends_with(name)).unwrap();
                let replaced = host.links.insert(name, Entry::Link(to.clone())).unwrap_or_default();
                assert_eq!(*former, replaced);
            }
            Step::Remove(version) => {
                host.releases.remove(version);
            }
        }
    }
    host
}

proptest! {
    /// The plan reaches the requested release and keeps all others, and a second plan is empty.
    #[test]
    fn the_requested_release_is_reached_at_once(
        installed in prop::sample::subsequence(VERSIONS.to_vec(), 0..=4),
        links in prop::collection::vec(0..4usize, 3),
        has_user: bool,
        staged: bool,
        asked in prop::option::of(prop::sample::select(vec!["3.4", "3.5.21", "3.6", "3.6.16"])),
        archive in prop::sample::select(VERSIONS.to_vec()),
        named: bool,
    ) {
        let entries = [Entry::Missing, Entry::File, Entry::Link("/srv/etcd".into()), Entry::Link("/opt/etcd/current/etcd".into())];
        let mut before = host(&installed);
        before.links.extend(PROGRAMS.into_iter().zip(links.iter().map(|index| entries[*index].clone())));
        before.has_user = has_user;
        before.named = (named && asked.is_none()).then_some(archive);
        let params = params(json!({ "state": if staged { "staged" } else { "present" }, "version": asked }));

        let mut done = plan(&params, &before, None).unwrap();
        if done.unpacks() {
            let unpacked = release(archive);
            let fits = params.version.is_none_or(|asked| asked.fits(archive));
            let known = plan(&params, &before, Some(&unpacked));
            prop_assert_eq!(known.is_ok(), fits);
            let Ok(known) = known else { return Ok(()) };
            done = known;
        }
        let mut host = after(&before, &done.steps);
        prop_assert!(before.releases.keys().all(|version| host.releases.contains_key(version)));
        prop_assert!(params.version.is_none_or(|asked| asked.fits(done.version.unwrap())));
        prop_assert_eq!(host.current, if staged { before.current } else { done.version });
        prop_assert!(!staged || host.links == before.links && host.has_user == before.has_user);

        host.named = params.version.is_none().then_some(done.version).flatten();
        let again = plan(&params, &host, None).unwrap();
        prop_assert!(again.steps.is_empty(), "{:?}", again.steps);
        prop_assert_eq!(again.version, done.version);
    }
}

#[track_caller]
fn refused(result: Result<Plan, Failure>, part: &str) {
    let failure = result.unwrap_err();
    assert!(failure.kind == ErrorKind::Conflict && failure.msg.contains(part), "{failure}");
}

#[test]
fn a_release_that_fits_needs_no_archive() {
    let [_, _, old, new] = VERSIONS;
    let series = params(json!({ "version": "3.6" }));
    assert!(plan(&series, &host(&[new, old]), None).unwrap().steps.is_empty());
    let back = plan(&params(json!({ "archive": null, "version": "3.6.14" })), &host(&[old, new]), None).unwrap();
    assert_eq!(back.steps, [Step::Switch { from: Some(new), to: Some(old) }]);
    let missing = params(json!({ "archive": null, "version": "3.5.21" }));
    refused(plan(&missing, &host(&[old, new]), None), "/opt/etcd has no etcd 3.5.21: set etcd_archive");
}

#[test]
fn a_release_that_members_would_not_use_is_not_installed() {
    let mut host = host(&[]);
    host.used = "/usr/bin/etcd".into();
    refused(plan(&params(json!({})), &host, None), "set etcd_binary to /usr/local/bin/etcd");
    assert!(plan(&params(json!({ "state": "staged" })), &host, None).is_ok());
    host.used = "/opt/etcd/current/etcd".into();
    assert!(plan(&params(json!({})), &host, None).is_ok());
}

#[test]
fn only_files_and_links_are_replaced() {
    let occupied = Observed { at_current: Entry::Other, ..host(&[]) };
    refused(plan(&params(json!({})), &occupied, None), "/opt/etcd/current must be a symbolic link");
    let mut occupied = host(&[]);
    occupied.links.insert("etcdctl", Entry::Other);
    refused(plan(&params(json!({})), &occupied, None), "/usr/local/bin/etcdctl must be a file or a link");
}

#[test]
fn a_release_in_use_is_not_removed() {
    let [_, _, old, new] = VERSIONS;
    let remove = |version: &str| params(json!({ "state": "absent", "archive": null, "version": version }));
    let mut host = host(&[old, new]);
    assert_eq!(plan(&remove("3.6.14"), &host, None).unwrap().steps, [Step::Remove(old)]);
    assert!(plan(&remove("3.5.21"), &host, None).unwrap().steps.is_empty());
    refused(plan(&remove("3.6.16"), &host, None), "it is the current release");
    host.users = vec!["etcd (process 42)".into()];
    refused(plan(&remove("3.6.14"), &host, None), "in use by etcd (process 42)");
}
