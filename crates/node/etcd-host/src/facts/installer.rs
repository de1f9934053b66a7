//! Finds what another installer would start a member with: a manifest, or a unit. These are there while the member is down too.

use crate::kubernetes::{Component, Manifests};
use crate::unit_file;
use etcd_facts::Installer;
use etcd_os::files::{self, resolved};
use etcd_os::systemd::DIRECTORIES;
use itertools::Itertools;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// Where the kubelets of kubeadm and RKE2 find their static pods.
const MANIFESTS: [&str; 2] = ["etc/kubernetes/manifests", "var/lib/rancher/rke2/agent/pod-manifests"];
const K3S_DATA: &str = "var/lib/rancher/k3s/server/db/etcd";
/// The data directories of kubeadm and Kubespray, of Debian's package, and of the rpms.
pub const USUAL_DATA: [&str; 3] = ["var/lib/etcd", "var/lib/etcd/default", "var/lib/etcd/default.etcd"];

/// Where Docker and Podman have their volumes.
const VOLUMES: [&str; 2] = ["var/lib/docker/volumes", "var/lib/containers/storage/volumes"];

/// Larger files are no scripts or settings.
const LARGEST: u64 = 256 << 10;

/// The trace of a Kubernetes that runs etcd itself, wherever its data is.
#[must_use]
pub fn kubernetes() -> Option<Installer> {
    of_kubernetes(Path::new("/"))
}

/// The unit with which another installer runs the member in this data directory, also while it is down.
#[must_use]
pub fn unit_of(data_dir: &Path) -> Option<String> {
    match observe(Path::new("/"), data_dir)? {
        Installer::Unit { name } => Some(name),
        Installer::StaticPod { .. } | Installer::K3s { .. } => None,
    }
}

/// The units whose command may start etcd. None on a host that has the collection's unit, or whose Kubernetes runs etcd.
#[must_use]
pub(crate) fn units_of_etcd() -> Vec<String> {
    let root = Path::new("/");
    if has_own_unit(root) || of_kubernetes(root).is_some() {
        return Vec::new();
    }
    let of_etcd = units(root).filter(|(_, path)| words(Service::read(root, path).command()).any(is_etcd));
    of_etcd.map(|(name, _)| name).unique().collect()
}

/// Whether the host has the collection's unit, or that of Pigsty.
#[must_use]
pub fn is_own() -> bool {
    has_own_unit(Path::new("/"))
}

/// The trace of another installer, unless the host has the collection's unit. A unit counts only if it names this data directory.
pub(super) fn observe(root: &Path, data_dir: &Path) -> Option<Installer> {
    if has_own_unit(root) {
        return None;
    }
    of_kubernetes(root).or_else(|| of_units(root, data_dir))
}

fn has_own_unit(root: &Path) -> bool {
    let own = DIRECTORIES.iter().map(|directory| root.join(directory).join(unit_file::NAME)).find(|path| path.exists());
    own.is_some_and(|path| Service::read(root, &path).is_ours())
}

fn of_kubernetes(root: &Path) -> Option<Installer> {
    let mut manifests = MANIFESTS.iter().flat_map(|directory| entries(&root.join(directory)));
    // A run may have stopped it.
    let of_kubeadm = Manifests::below(root).of(Component::Etcd).map(|manifest| manifest.path.clone());
    let pod = of_kubeadm.or_else(|| manifests.find(|path| is_manifest(path))).map(|path| Installer::StaticPod { path });
    let data = root.join(K3S_DATA);
    pod.or_else(|| data.join("member").is_dir().then_some(Installer::K3s { path: data }))
}

/// Whether the file has a pod of etcd. A kubelet reads all files, whatever they end with, except those that begin with a dot.
fn is_manifest(path: &Path) -> bool {
    let text = text(path);
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let runs_etcd = text.contains("--data-dir") && words(&text).any(is_etcd);
    !name.starts_with('.') && (name == "etcd.yaml" || runs_etcd)
}

fn of_units(root: &Path, data_dir: &Path) -> Option<Installer> {
    if !has_member(data_dir) {
        return claiming(root, data_dir).map(|name| Installer::Unit { name });
    }
    let data_dir = resolved(data_dir);
    data_of_units(root).find(|(path, _)| *path == data_dir).map(|(_, name)| Installer::Unit { name })
}

/// The data directories that a unit would start etcd with, each with that unit, and those in the usual places. None on a host that has the
/// collection's unit, or whose Kubernetes runs etcd.
#[must_use]
pub fn data_directories(root: &Path) -> Vec<(PathBuf, Option<String>)> {
    if has_own_unit(root) || of_kubernetes(root).is_some() {
        return Vec::new();
    }

    let named = data_of_units(root).map(|(path, unit)| (path, Some(unit)));
    let usual = USUAL_DATA.iter().map(|path| root.join(path)).filter(|path| has_member(path));
    named.chain(usual.map(|path| (resolved(&path), None))).unique_by(|(path, _)| path.clone()).collect()
}

/// The data directories in the volumes of containers, or one level below.
#[must_use]
pub fn in_volumes(root: &Path) -> Vec<PathBuf> {
    let volumes =
        VOLUMES.iter().flat_map(|directory| entries(&root.join(directory))).map(|volume| volume.join("_data"));
    volumes.flat_map(|volume| entries(&volume).into_iter().chain([volume])).filter(|path| has_member(path)).collect()
}

fn has_member(data_dir: &Path) -> bool {
    data_dir.join("member").is_dir()
}

/// An enabled unit that names an empty data directory. It would start beside ours, which replaces only a unit of its own name.
fn claiming(root: &Path, data_dir: &Path) -> Option<String> {
    let wants = entries(&root.join("etc/systemd/system"));
    let is_enabled = |name: &str| wants.iter().any(|directory| directory.join(name).is_symlink());
    let mut others = units(root).filter(|(name, _)| name != unit_file::NAME && is_enabled(name));
    others.find(|(_, path)| Service::read(root, path).names(data_dir)).map(|(name, _)| name)
}

fn data_of_units(root: &Path) -> impl Iterator<Item = (PathBuf, String)> {
    units(root).flat_map(move |(name, path)| {
        Service::read(root, &path).data_directories().into_iter().map(move |data_dir| (data_dir, name.clone()))
    })
}

/// The name and the file of each service.
fn units(root: &Path) -> impl Iterator<Item = (String, PathBuf)> {
    let mut units: BTreeMap<OsString, PathBuf> = BTreeMap::new();
    for path in DIRECTORIES.iter().flat_map(|directory| entries(&root.join(directory))) {
        if let Some(name) = path.file_name().filter(|_| path.extension().is_some_and(|end| end == "service")) {
            units.entry(name.to_owned()).or_insert(path);
        }
    }

    // It may be an alias.
    units
        .into_values()
        .map(|path| (resolved(&path).file_name().unwrap_or_default().to_string_lossy().into_owned(), path))
}

/// The text of a unit with its drop-ins.
struct Service(String);

impl Service {
    fn read(root: &Path, path: &Path) -> Self {
        let drop_ins = format!("{}.d", path.file_name().unwrap_or_default().to_string_lossy());
        let drop_ins = DIRECTORIES.iter().rev().flat_map(|directory| entries(&root.join(directory).join(&drop_ins)));
        let parts = std::iter::once(path.to_owned()).chain(drop_ins).map(|part| text(&part)).join("\n");
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        Self(parts.replace("\\\n", " ").replace("%p", &name).replace("%N", &name).replace("%S", "/var/lib"))
    }

    fn values<'a>(&'a self, key: &'a str) -> impl DoubleEndedIterator<Item = &'a str> {
        self.0.lines().filter_map(move |line| line.trim().strip_prefix(key)?.trim_start().strip_prefix('='))
    }

    fn command(&self) -> &str {
        self.values("ExecStart").next_back().unwrap_or_default()
    }

    /// Whether the collection has written it, or Pigsty, whose unit reads the same file.
    fn is_ours(&self) -> bool {
        self.0.starts_with(unit_file::HEADER) || config_file(&self.0) == Some("/etc/etcd/etcd.conf")
    }

    /// The unit, the scripts that it runs, and their settings. `None` unless it runs etcd.
    fn settings(&self) -> Option<String> {
        if self.values("Type").any(|kind| kind.trim() == "oneshot") {
            return None;
        }
        let scripts = words(self.command()).filter(|word| word.starts_with('/')).map(|word| text(Path::new(word)));
        let scripts = scripts.filter(|text| text.starts_with("#!")).join("\n");
        if !words(self.command()).chain(words(&scripts)).any(is_etcd) {
            return None;
        }
        let mut settings = vec![self.0.clone(), scripts];
        settings
            .extend(self.values("EnvironmentFile").map(|path| text(Path::new(path.trim().trim_start_matches('-')))));
        let mut settings = settings.join("\n");
        if let Some(path) = config_file(&settings).map(PathBuf::from) {
            settings = format!("{settings}\n{}", text(&path));
        }
        Some(settings)
    }

    /// Whether this is the value of its `data-dir`.
    fn names(&self, data_dir: &Path) -> bool {
        let settings = self.settings().unwrap_or_default();
        words(&settings).tuple_windows().any(|(key, value)| is_data_dir(key) && Path::new(value) == data_dir)
    }

    /// The data that it runs etcd with.
    fn data_directories(&self) -> Vec<PathBuf> {
        let Some(settings) = self.settings() else { return Vec::new() };
        let working = Path::new(self.values("WorkingDirectory").next_back().unwrap_or("/").trim());

        let candidates = if words(&settings).any(is_data_dir) {
            words(&settings).map(|word| working.join(word)).collect_vec()
        } else {
            // etcd's default is NAME.etcd in the working directory.
            entries(working).into_iter().filter(|path| path.extension().is_some_and(|end| end == "etcd")).collect()
        };
        candidates.iter().filter(|path| has_member(path)).map(|path| resolved(path)).collect()
    }
}

/// The words of a unit, a script, variables or YAML, without comments.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with(['#', ';']));
    let words = lines.flat_map(|line| line.split(|letter: char| letter.is_whitespace() || "=:,'\"[]".contains(letter)));
    words.filter(|word| !word.is_empty())
}

fn is_data_dir(word: &str) -> bool {
    matches!(word.trim_start_matches('-'), "data-dir" | "ETCD_DATA_DIR")
}

fn config_file(text: &str) -> Option<&str> {
    words(text).skip_while(|word| !matches!(word.trim_start_matches('-'), "config-file" | "ETCD_CONFIG_FILE")).nth(1)
}

/// Whether the word can be the executable or the image of etcd.
fn is_etcd(word: &str) -> bool {
    word.rsplit('/').next().is_some_and(super::processes::is_named)
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    files::entries(directory).map(|entry| entry.path()).sorted().collect()
}

/// Empty unless it is a small file with text.
fn text(path: &Path) -> String {
    let is_small = std::fs::metadata(path).is_ok_and(|found| found.is_file() && found.len() <= LARGEST);
    is_small.then(|| std::fs::read_to_string(path).ok()).flatten().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const UNIT: &str = "etc/systemd/system/etcd.service";
    const PACKAGE: &str = "usr/lib/systemd/system/etcd.service";
    const POD: &str = "etc/kubernetes/manifests/etcd.yaml";
    const FLAGS: &str = "ExecStart=/usr/bin/etcd \\\n --data-dir=\"@/one.etcd\"";

    /// `@` stands for the root of a host with these files, and with data in `one.etcd`.
    #[test_case(&[(UNIT, FLAGS)], Some("the unit etcd.service"); "flags")]
    #[test_case(&[("etc/systemd/system/kv.service", "EnvironmentFile=-@/env\nExecStart=/bin/bash -c 'A=1 /opt/etcd'"), ("env", "ETCD_DATA_DIR=@/one.etcd/")], Some("the unit kv.service"); "variables")]
    #[test_case(&[(UNIT, "ExecStart=/opt/etcd --config-file @/yaml"), ("yaml", "data-dir: '@/one.etcd'")], Some("the unit"); "a file")]
    #[test_case(&[(UNIT, "ExecStart=@/start"), ("start", "#!/bin/sh\ndocker run example/etcd:v3 --data-dir @/one.etcd")], Some("the unit"); "a script")]
    #[test_case(&[(UNIT, "WorkingDirectory=@\nExecStart=/opt/etcd --name one")], Some("the unit"); "the default directory")]
    #[test_case(&[(PACKAGE, "ExecStart=/usr/bin/etcd"), ("etc/systemd/system/etcd.service.d/a.conf", "Environment=ETCD_DATA_DIR=@/one.etcd")], Some("the unit"); "a drop-in")]
    #[test_case(&[(POD, "kind: Pod")], Some("the static pod"); "kubeadm")]
    #[test_case(&[("etc/kubernetes/manifests/kv.bak", "command: [etcd, --data-dir=/a]")], Some("the static pod"); "a renamed manifest")]
    #[test_case(&[("etc/kubernetes/manifests/.stopped-by-quorum-etcd.etcd.yaml", "{metadata: {name: etcd}, spec: {containers: [{}]}}")], Some("the static pod"); "a stopped pod")]
    #[test_case(&[("var/lib/rancher/k3s/server/db/etcd/member/x", "")], Some("the etcd inside k3s"); "k3s")]
    #[test_case(&[("etc/kubernetes/manifests/api.yaml", "command: [kube-apiserver, --etcd-servers=x]")], None; "a client of etcd")]
    #[test_case(&[(PACKAGE, "Environment=ETCD_DATA_DIR=/other\n# ETCD_DATA_DIR=@/one.etcd\nExecStart=/usr/bin/etcd")], None; "a package with other data")]
    #[test_case(&[("etc/systemd/system/save.service", "ExecStart=/bin/tar cf /backup/etcd @/one.etcd")], None; "a backup")]
    #[test_case(&[(UNIT, "ExecStart=/usr/bin/etcd --config-file /etc/etcd/etcd.conf"), (PACKAGE, FLAGS)], None; "Pigsty")]
    #[test_case(&[(UNIT, unit_file::HEADER), ("etc/systemd/system/old.service", FLAGS)], None; "after a takeover")]
    fn an_installer_is_recognized_by_its_files(files: &[(&str, &str)], expected: Option<&str>) {
        let root = tempfile::tempdir().unwrap();
        let root = root.path();
        std::fs::create_dir_all(root.join("one.etcd/member")).unwrap();
        for (path, content) in files {
            std::fs::create_dir_all(root.join(path).parent().unwrap()).unwrap();
            std::fs::write(root.join(path), content.replace('@', root.to_str().unwrap())).unwrap();
        }
        let found = observe(root, &root.join("one.etcd")).map(|installer| installer.to_string());
        assert_eq!(found.is_some(), expected.is_some(), "{found:?}");
        assert!(found.as_deref().unwrap_or_default().starts_with(expected.unwrap_or_default()), "{found:?}");
    }

    #[test]
    fn data_is_found_by_its_unit_or_in_a_usual_place() {
        let scratch = tempfile::tempdir().unwrap();
        let root = scratch.path().canonicalize().unwrap();
        for directory in
            ["srv/kv/member", "var/lib/etcd/default/member", "var/lib/etcd/default.old/member", "etc/systemd/system"]
        {
            std::fs::create_dir_all(root.join(directory)).unwrap();
        }
        std::fs::write(root.join("app-etcd"), format!("ETCD_DATA_DIR={}/srv/kv", root.display())).unwrap();
        let unit = format!("EnvironmentFile=-{}/%p\nExecStart=/usr/bin/etcd", root.display());
        std::fs::write(root.join("etc/systemd/system/app-etcd.service"), unit).unwrap();

        let expected =
            [(root.join("srv/kv"), Some("app-etcd.service".into())), (root.join("var/lib/etcd/default"), None)];
        assert_eq!(data_directories(&root), expected);

        std::fs::write(root.join(UNIT), unit_file::HEADER).unwrap();
        assert_eq!(data_directories(&root), []);
    }

    #[test]
    fn data_is_found_in_volumes() {
        let root = tempfile::tempdir().unwrap();
        let found = ["var/lib/docker/volumes/kv/_data", "var/lib/containers/storage/volumes/kv/_data/data"];
        let found = found.map(|path| root.path().join(path));
        for directory in found.iter().map(|path| path.join("member")).chain([found[0].join("../../other/_data/base")]) {
            std::fs::create_dir_all(directory).unwrap();
        }

        assert_eq!(in_volumes(root.path()), found);
    }

    #[test_case("kv.service", true, "one.etcd", true; "enabled")]
    #[test_case("kv.service", false, "one.etcd", false; "disabled")]
    #[test_case("kv.service", true, "other", false; "another directory")]
    #[test_case("etcd.service", true, "one.etcd", false; "ours replaces it")]
    fn a_unit_whose_data_is_gone_counts_if_it_would_start(name: &str, is_enabled: bool, data_dir: &str, counts: bool) {
        let root = tempfile::tempdir().unwrap();
        let (root, units) = (root.path(), root.path().join("etc/systemd/system"));
        let wants = units.join("multi-user.target.wants");
        std::fs::create_dir_all(&wants).unwrap();
        std::fs::write(units.join(name), FLAGS.replace('@', root.to_str().unwrap())).unwrap();
        if is_enabled {
            std::os::unix::fs::symlink(units.join(name), wants.join(name)).unwrap();
        }

        assert_eq!(observe(root, &root.join(data_dir)), counts.then(|| Installer::Unit { name: name.into() }));
    }
}
