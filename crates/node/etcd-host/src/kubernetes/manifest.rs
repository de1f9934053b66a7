//! Reads the manifests of static pods, as the kubelet would.

use etcd_config::{catalogue, file};
use etcd_facts::kubernetes::PodObstacle;
use etcd_os::files;
use etcd_os::process::Process;
use etcd_os::process::flag_values;
use itertools::Itertools;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const DIRECTORY: &str = "etc/kubernetes/manifests";
/// The start of the name of a stopped pod's manifest. The kubelet skips names with a leading dot. In its own directory, the file is
/// renamed in one step, and `kubeadm reset` deletes it with the others.
const STOPPED: &str = ".stopped-by-quorum-etcd.";

/// A pod that kubeadm creates. It is displayed as the name of the pod, of its container and of its program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "these are the names of programs")]
pub enum Component {
    Etcd,
    KubeApiserver,
    KubeControllerManager,
    KubeScheduler,
}

impl Component {
    /// The components that use etcd, in the order in which they stop.
    pub const CONTROL_PLANE: [Self; 3] = [Self::KubeScheduler, Self::KubeControllerManager, Self::KubeApiserver];

    fn all() -> impl Iterator<Item = Self> {
        Self::CONTROL_PLANE.into_iter().chain([Self::Etcd])
    }

    fn named(name: &str) -> Option<Self> {
        Self::all().find(|component| component.to_string() == name)
    }
}

/// A command line, and where the host has the files that it names.
#[derive(Clone, Debug, Default)]
pub struct ServerArguments {
    /// The program comes first.
    pub(super) words: Vec<String>,
    /// Each path in the container, and that on the host.
    volumes: Vec<(PathBuf, PathBuf)>,
}

impl ServerArguments {
    /// The arguments of a process outside of containers.
    #[must_use]
    pub fn of_process(pid: u32) -> Self {
        Self { words: Process { pid }.command(), volumes: Vec::new() }
    }

    /// The value of a flag. The last one counts.
    #[must_use]
    pub fn flag(&self, name: &str) -> Option<String> {
        flag_values(&self.words, name).pop()
    }

    /// The files that a flag names, with the paths of the host.
    #[must_use]
    pub fn files(&self, flag: &str) -> Vec<PathBuf> {
        flag_values(&self.words, flag).iter().map(|path| self.on_host(Path::new(path))).collect()
    }

    /// The path of the host for one in the container. It stays if it is in no volume.
    #[must_use]
    pub fn on_host(&self, path: &Path) -> PathBuf {
        let below = self.volumes.iter().filter_map(|(inside, host)| Some((host, path.strip_prefix(inside).ok()?)));
        let innermost = below.min_by_key(|(_, rest)| rest.components().count());
        innermost.map_or_else(|| path.to_owned(), |(host, rest)| host.join(rest).components().collect())
    }
}

/// The manifest of a [`Component`].
#[derive(Clone, Debug)]
pub struct Manifest {
    /// Its pod.
    pub component: Component,
    /// Its path while the pod is to run.
    pub path: PathBuf,
    /// Whether a run has stopped the pod.
    pub is_stopped: bool,
    /// The command of its container.
    pub arguments: ServerArguments,
    pub(super) environment: BTreeMap<String, String>,
    pub(super) image: String,
}

impl Manifest {
    /// `None` for the manifest of another pod.
    fn parse(file: &Path, text: &str) -> Result<Option<Self>, String> {
        let pod = Value::from(file::parse(text).map_err(|error| error.to_string())?);
        let name = pod["metadata"]["name"].as_str().ok_or("it has no metadata.name")?;
        let Some(component) = Component::named(name) else { return Ok(None) };
        let container = items(&pod["spec"]["containers"]).find_or_first(|container| container["name"] == name);
        let container = container.ok_or("it has no container")?;
        let words = items(&container["command"]).chain(items(&container["args"])).filter_map(catalogue::text).collect();
        let volumes = items(&container["volumeMounts"]).filter_map(|mount| volume(&pod, mount)).collect();
        let environment = items(&container["env"])
            .filter_map(|variable| catalogue::text(&variable["name"]).zip(catalogue::text(&variable["value"])));
        let path = running_path(file);
        Ok(Some(Self {
            component,
            is_stopped: path != file,
            path,
            arguments: ServerArguments { words, volumes },
            environment: environment.collect(),
            image: container["image"].as_str().unwrap_or_default().to_owned(),
        }))
    }

    /// Its path while the pod is stopped.
    pub(super) fn stopped_path(&self) -> PathBuf {
        self.path.with_file_name(format!("{STOPPED}{}", name(&self.path)))
    }

    /// Where it is now.
    #[must_use]
    pub fn file(&self) -> PathBuf {
        if self.is_stopped { self.stopped_path() } else { self.path.clone() }
    }

    /// The process of its container. A node may run the same program for other clusters, but not on this port of its own network.
    #[must_use]
    pub fn pid(&self) -> Option<u32> {
        let port = if self.component == Component::Etcd { "listen-peer-urls" } else { "secure-port" };
        let (program, network) = (self.component.to_string(), std::fs::read_link("/proc/self/ns/net").ok());
        let found = Process::all().ok()?.find(|process| {
            let running = ServerArguments::of_process(process.pid);
            running.words.first().is_some_and(|first| Path::new(first).ends_with(&program))
                && running.flag(port) == self.arguments.flag(port)
                && std::fs::read_link(process.path("ns/net")).ok() == network
        });
        found.map(|process| process.pid)
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The paths of a mount in the container and on the host.
fn volume(pod: &Value, mount: &Value) -> Option<(PathBuf, PathBuf)> {
    let volume = items(&pod["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"])?;
    let host = Path::new(volume["hostPath"]["path"].as_str()?).join(mount["subPath"].as_str().unwrap_or_default());
    Some((mount["mountPath"].as_str()?.into(), host))
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn running_path(file: &Path) -> PathBuf {
    name(file).strip_prefix(STOPPED).map_or_else(|| file.to_owned(), |name| file.with_file_name(name))
}

/// The manifests of a host, also those of stopped pods.
#[derive(Debug, Default)]
pub struct Manifests {
    pub(super) found: Vec<Manifest>,
    pub(super) unreadable: Vec<PodObstacle>,
}

impl Manifests {
    /// Reads the manifests of this host.
    #[must_use]
    pub fn read() -> Self {
        Self::below(Path::new("/"))
    }

    /// The kubelet reads all files, whatever their names end with.
    pub(crate) fn below(root: &Path) -> Self {
        let mut all = Self::default();
        for file in files::entries(root.join(DIRECTORY)).map(|entry| entry.path()).sorted() {
            let name = name(&running_path(&file));
            if name.starts_with('.') || !file.is_file() {
                continue;
            }
            let text = std::fs::read_to_string(&file).map_err(|error| error.to_string());
            match text.and_then(|text| Manifest::parse(&file, &text)) {
                Ok(manifest) => all.found.extend(manifest),
                Err(reason) if name.strip_suffix(".yaml").and_then(Component::named).is_some() => {
                    all.unreadable.push(PodObstacle::Unreadable(file, reason));
                }
                Err(_) => {}
            }
        }
        all
    }

    fn all_of(&self, component: Component) -> impl Iterator<Item = &Manifest> {
        self.found.iter().filter(move |manifest| manifest.component == component)
    }

    /// The manifest of a pod. Of several, the one with the name that kubeadm gives it.
    #[must_use]
    pub fn of(&self, component: Component) -> Option<&Manifest> {
        self.all_of(component).find_or_first(|manifest| manifest.path.ends_with(format!("{component}.yaml")))
    }

    /// The manifests of [`Component::CONTROL_PLANE`].
    #[must_use]
    pub fn control_plane(&self) -> Vec<&Manifest> {
        Component::CONTROL_PLANE.into_iter().filter_map(|component| self.of(component)).collect()
    }

    pub(super) fn duplicates(&self) -> impl Iterator<Item = PodObstacle> {
        let files = Component::all().map(|component| self.all_of(component).map(Manifest::file).collect_vec());
        files.filter(|files| files.len() > 1).map(PodObstacle::Duplicates)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const ETCD: &str = "
metadata: {name: etcd}
spec:
  containers:
    - {name: sidecar, command: [sleep]}
    - name: etcd
      command: [etcd, --data-dir=/old]
      args: [--data-dir, /data]
      volumeMounts: [{name: data, mountPath: /data/}, {name: fast, mountPath: /data/wal, subPath: etcd}]
  volumes: [{name: data, hostPath: {path: /srv/restored}}, {name: fast, hostPath: {path: /ssd}}]
";

    fn read(files: &[(&str, &str)]) -> Manifests {
        let root = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(root.path().join(DIRECTORY)).unwrap();
        for (name, text) in files {
            std::fs::write(root.path().join(DIRECTORY).join(name), text).unwrap();
        }
        Manifests::below(root.path())
    }

    #[test_case("/data", "/srv/restored")]
    #[test_case("/data/wal/0", "/ssd/etcd/0"; "the innermost volume")]
    #[test_case("/database", "/database"; "no volume")]
    fn paths_lead_through_volumes(inside: &str, on_host: &str) {
        let manifests = read(&[("etcd.yaml", ETCD)]);
        let arguments = &manifests.of(Component::Etcd).unwrap().arguments;
        assert_eq!(arguments.flag("data-dir").unwrap(), "/data");
        assert_eq!(arguments.on_host(Path::new(inside)).to_str(), Some(on_host));
    }

    #[test_case("copy.bak", 1)]
    #[test_case(".stopped-by-quorum-etcd.etcd.yaml", 1; "written again while it was stopped")]
    #[test_case(".etcd.yaml.swp", 0; "hidden from the kubelet")]
    fn a_second_file_of_a_pod_is_found(name: &str, count: usize) {
        let manifests = read(&[("etcd.yaml", ETCD), (name, ETCD), ("events.yaml", "metadata: {name: etcd-events}")]);
        assert_eq!(manifests.duplicates().count(), count);
        assert!(manifests.of(Component::Etcd).unwrap().path.ends_with("etcd.yaml"));
    }

    #[test]
    fn a_stopped_pod_keeps_the_name_of_its_manifest() {
        let manifests = read(&[(".stopped-by-quorum-etcd.kv.yml", ETCD)]);
        let manifest = manifests.of(Component::Etcd).unwrap();
        assert!(manifest.is_stopped && manifest.path.ends_with("kv.yml"));
        assert!(manifest.file().ends_with(".stopped-by-quorum-etcd.kv.yml"));
    }

    #[test]
    fn only_files_of_kubeadm_have_to_be_readable() {
        let found = read(&[("kube-apiserver.yaml", "spec: ["), ("README", "["), ("kube-vip.yaml", "")]).unreadable;
        assert!(matches!(&found[..], [PodObstacle::Unreadable(path, _)] if path.ends_with("kube-apiserver.yaml")));
    }
}
