//! Tests of planning and applying, on real files.

use crate::apply::apply;
use crate::disk::{Disk, Entry};
use crate::merge::merged;
use crate::params::{Attributes, DesiredDirectory, DesiredFile, DesiredPaths, Present};
use crate::plan::plan;
use crate::steps::Step;
use etcd_facts::Object;
use proptest::prelude::*;
use serde_json::{Value, json};
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};

const DIRECTORIES: [&str; 4] = ["etc", "etc/tls", "data", "data/deep/wal"];
const FILES: [&str; 5] = ["etc/etcd.conf", "etc/etcd.pass", "etc/tls/ca", "data/x", "top"];
const MODES: [u32; 4] = [0o700, 0o750, 0o755, 0o640];

/// What exists at a path: nothing, or something with one of a few modes, owners and contents.
type Node = Option<(usize, u32, u8)>;

fn attributes(&(mode, owner, _): &(usize, u32, u8)) -> Attributes {
    let (uid, gid) = (nix::unistd::geteuid().as_raw(), nix::unistd::getegid().as_raw());
    // Only root can change the owner of files.
    let owner = if uid == 0 { owner } else { uid };
    Attributes { uid: owner, gid: if uid == 0 { owner } else { gid }, mode: MODES[mode] }
}

fn nodes(count: usize) -> impl Strategy<Value = Vec<Node>> {
    prop::collection::vec(prop::option::weighted(0.7, (0..MODES.len(), 0..3_u32, 0..3_u8)), count)
}

/// Creates what the nodes describe, if the parent directories exist.
fn make(root: &Path, directories: &[Node], files: &[Node]) {
    let own = |path: &Path, node: &(usize, u32, u8)| {
        let wanted = attributes(node);
        chown(path, Some(wanted.uid), Some(wanted.gid)).unwrap();
        // Other users than root need access.
        let mode = if path.is_dir() { wanted.mode | 0o700 } else { wanted.mode };
        fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
    };
    for (name, node) in DIRECTORIES.iter().zip(directories) {
        if let Some(node) = node
            && fs::create_dir(root.join(name)).is_ok()
        {
            own(&root.join(name), node);
        }
    }
    for (name, node) in FILES.iter().zip(files) {
        if let Some(node) = node
            && fs::write(root.join(name), [node.2; 10]).is_ok()
        {
            own(&root.join(name), node);
        }
    }
}

/// The desired state of a path: not managed, absent, or like the node.
type Target = Option<Node>;

fn targets(count: usize) -> impl Strategy<Value = Vec<Target>> {
    nodes(count).prop_flat_map(|nodes| {
        let count = nodes.len();
        (Just(nodes), prop::collection::vec(prop::option::weighted(0.8, Just(())), count)).prop_map(
            |(nodes, managed)| nodes.into_iter().zip(managed).map(|(node, managed)| managed.map(|()| node)).collect(),
        )
    })
}

/// The desired state that the targets describe, with all directories that the files need. No directory is absent if
/// something in it is to be present.
fn want(root: &Path, directories: &[Target], files: &[Target]) -> DesiredPaths {
    let mut wanted = DesiredPaths::default();
    let file_inside = |name: &str| {
        let mut present = FILES.iter().zip(files).filter(|(_, target)| matches!(target, Some(Some(_))));
        present.any(|(file, _)| Path::new(file).starts_with(name))
    };
    for (name, target) in DIRECTORIES.iter().zip(directories) {
        let inside = DIRECTORIES.iter().zip(directories).any(|(other, target)| {
            other != name
                && Path::new(other).starts_with(name)
                && (matches!(target, Some(Some(_))) || file_inside(other))
        });
        let node = match target {
            Some(None) | None if file_inside(name) => Some((0, 0, 0)),
            Some(None) if inside => continue,
            Some(node) => *node,
            None => continue,
        };
        let attributes = node.map(|node| Attributes { mode: attributes(&node).mode | 0o700, ..attributes(&node) });
        wanted.directories.push(DesiredDirectory { path: root.join(name), attributes, recurse: false });
    }
    for (name, target) in FILES.iter().zip(files) {
        let Some(node) = target else { continue };
        let present = node.map(|node| Present { content: vec![node.2; 10].into(), attributes: attributes(&node) });
        let sensitive = node.is_some_and(|node| node.2 == 0);
        wanted.files.push(DesiredFile { path: root.join(name), present, sensitive, backup: false });
    }
    wanted
}

fn assert_reached(wanted: &DesiredPaths) -> Result<(), TestCaseError> {
    let disk = Disk::observe(wanted);
    for directory in &wanted.directories {
        match directory.attributes {
            Some(attributes) => prop_assert_eq!(disk.at(&directory.path), &Entry::Directory(attributes)),
            None => {
                let held = fs::read_dir(&directory.path).map_or(0, Iterator::count);
                prop_assert!(
                    held > 0 || !directory.path.exists(),
                    "{} is empty and still exists",
                    directory.path.display()
                );
            }
        }
    }
    for file in &wanted.files {
        let expected = file.present.as_ref().map(|it| Entry::File(it.attributes, it.content.clone()));
        prop_assert_eq!(disk.at(&file.path), &expected.unwrap_or(Entry::Missing));
    }
    let again = plan(wanted, &disk);
    prop_assert!(again.steps.is_empty() && again.problems.is_empty(), "{:?}", again);
    Ok(())
}

/// All files below the directory.
fn everything(root: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(root).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(everything(&path));
        }
        found.push(path);
    }
    found
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(60))]

    /// From any state, applying the plan reaches the desired state, and a second plan is empty. The same holds if a run
    /// is interrupted after any step and another one follows. In between, each file is either the old or the new one.
    #[test]
    fn a_plan_reaches_the_desired_state(
        (have_directories, have_files) in (nodes(4), nodes(5)),
        (want_directories, want_files) in (targets(4), targets(5)),
        stop in 0..12_usize,
    ) {
        let root = tempfile::tempdir().unwrap();
        make(root.path(), &have_directories, &have_files);
        let wanted = want(root.path(), &want_directories, &want_files);
        let before = Disk::observe(&wanted);
        let there = everything(root.path());
        let first = plan(&wanted, &before);
        prop_assert!(first.problems.is_empty() && first.missing.is_empty(), "{:?}", first);

        apply(&first.steps[..stop.min(first.steps.len())]).unwrap();
        let between = Disk::observe(&wanted);
        for file in &wanted.files {
            let content = |entry: &Entry| if let Entry::File(_, content) = entry { Some(content.clone()) } else { None };
            let found = content(between.at(&file.path));
            let new = file.present.as_ref().map(|present| &present.content);
            prop_assert!(found == content(before.at(&file.path)) || found.as_ref() == new);
        }

        let second = plan(&wanted, &between);
        prop_assert!(second.steps.len() <= first.steps.len());
        apply(&second.steps).unwrap();
        assert_reached(&wanted)?;
        for path in there {
            let unwanted = wanted.files.iter().any(|file| file.path == path && file.present.is_none())
                || wanted.directories.iter().any(|it| it.path == path && it.attributes.is_none());
            prop_assert!(path.exists() || unwanted, "{} was removed, but not requested", path.display());
        }
    }

    /// Files with the right content are not written again, and files that are not managed are not changed.
    #[test]
    fn a_plan_has_no_unnecessary_steps((directories, files) in (nodes(4), nodes(5)), wanted_files in targets(5)) {
        let root = tempfile::tempdir().unwrap();
        make(root.path(), &directories, &files);
        let directories: Vec<Target> = directories.into_iter().map(|node| node.map(Some)).collect();
        let wanted = want(root.path(), &directories, &wanted_files);
        let disk = Disk::observe(&wanted);
        for step in plan(&wanted, &disk).steps {
            let known = wanted.files.iter().map(|file| &file.path).chain(wanted.directories.iter().map(|it| &it.path));
            let above = known.clone().any(|path| path.starts_with(step.path()));
            prop_assert!(known.clone().any(|path| path == step.path()) || above);
            if let Step::WriteFile { path, content, .. } = &step {
                prop_assert!(!matches!(disk.at(path), Entry::File(_, present) if present == content));
            }
        }
    }
}

/// A configuration of some of these keys.
fn configurations() -> impl Strategy<Value = Object> {
    let plain = ["name", "initial-cluster", "log-level", "heartbeat-interval", "initial-cluster-state"];
    let section = prop::option::of((prop::option::of(0..3_u8), prop::option::of(0..3_u8)));
    (prop::collection::btree_map(prop::sample::select(plain.to_vec()), 0..3_u8, 0..5), section).prop_map(
        |(keys, section)| {
            let mut config: Object = keys.into_iter().map(|(name, value)| (name.to_owned(), value.into())).collect();
            if let Some((cert, key)) = section {
                let parts = [("cert-file", cert), ("key-file", key)].into_iter();
                let parts = parts.filter_map(|(name, value)| Some((name.to_owned(), value?.into())));
                config.insert("peer-transport-security".into(), Value::Object(parts.collect()));
            }
            config
        },
    )
}

/// The value at a path of names.
fn at<'a>(config: &'a Object, path: &[&str]) -> Option<&'a Value> {
    let (first, rest) = path.split_first()?;
    rest.iter().try_fold(config.get(*first)?, |value, name| value.get(name))
}

proptest! {
    /// Each key has its new value, or its old one if there is no new one.
    #[test]
    fn merging_keeps_other_keys(present in configurations(), given in configurations()) {
        let result = merged(&present, &given);
        let keys = ["name", "initial-cluster", "log-level", "heartbeat-interval", "initial-cluster-state"];
        let sections = ["cert-file", "key-file"];
        let plain = keys.iter().map(|key| vec![*key]);
        for path in plain.chain(sections.iter().map(|key| vec!["peer-transport-security", *key])) {
            prop_assert_eq!(at(&result, &path), at(&given, &path).or(at(&present, &path)), "{:?}", path);
        }
        prop_assert_eq!(&merged(&result, &given), &result);
        prop_assert_eq!(&merged(&present, &Object::new()), &present);
    }
}

#[test]
fn a_key_without_a_value_is_removed() {
    let object = |value: Value| value.as_object().cloned().unwrap();
    let present = object(
        json!({ "name": "a", "log-level": "info", "socket-options": { "reuse-port": true, "reuse-address": true } }),
    );
    let given =
        object(json!({ "log-level": null, "quota-backend-bytes": 1, "socket-options": { "reuse-port": null } }));
    let wanted = object(json!({ "name": "a", "quota-backend-bytes": 1, "socket-options": { "reuse-address": true } }));
    assert_eq!(merged(&present, &given), wanted);
}

/// The failure reports the completed steps, and temporary files are deleted.
#[test]
fn a_failed_step_leaves_other_files_unchanged() {
    let root = tempfile::tempdir().unwrap();
    let me = attributes(&(0, 0, 0));
    let write = |name: &str| Step::WriteFile {
        path: root.path().join(name),
        content: b"new".to_vec().into(),
        attributes: me,
        keep_previous: false,
    };
    fs::write(root.path().join("a"), "old").unwrap();
    let made = Step::CreateDirectory(root.path().join("etc"), Some(me));
    let failure = apply(&[made, write("a"), write("no/such/directory")]).unwrap_err();
    let here = root.path().display();
    let wanted = format!(
        "cannot write {here}/no/such/directory: No such file or directory (os error 2); completed before that: created \
         {here}/etc; no file is incomplete"
    );
    assert_eq!(failure.msg, wanted);
    assert_eq!(failure.details["changed"], true);
    assert_eq!(fs::read(root.path().join("a")).unwrap(), b"old");
    assert_eq!(fs::read_dir(root.path()).unwrap().count(), 2);
}

#[test]
fn recurse_changes_owners_and_keeps_permissions() {
    let root = tempfile::tempdir().unwrap();
    let data = root.path().join("data");
    fs::create_dir_all(data.join("member/snap")).unwrap();
    fs::create_dir_all(data.join("lost+found")).unwrap();
    fs::write(data.join("member/snap/db"), "x").unwrap();
    fs::set_permissions(data.join("member/snap/db"), fs::Permissions::from_mode(0o600)).unwrap();
    let own = data.metadata().unwrap();
    let attributes = Attributes { uid: own.uid() + 1, gid: own.gid() + 1, mode: 0o700 };
    let directory = |recurse| DesiredDirectory { path: data.clone(), attributes: Some(attributes), recurse };
    let steps = |recurse| {
        let wanted = DesiredPaths { directories: vec![directory(recurse)], ..DesiredPaths::default() };
        plan(&wanted, &Disk::observe(&wanted)).steps
    };
    assert_eq!(steps(false), [Step::SetAttributes(data.clone(), attributes)]);
    let found = steps(true);
    let paths: Vec<&Path> = found.iter().map(Step::path).collect();
    assert_eq!(paths, [data.clone(), data.join("member"), data.join("member/snap"), data.join("member/snap/db")]);
    let last = Step::SetAttributes(data.join("member/snap/db"), Attributes { mode: 0o600, ..attributes });
    assert_eq!(found.last(), Some(&last));
}
