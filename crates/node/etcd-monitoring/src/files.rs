//! The files that no server has to reload: the targets and the dashboard.

use crate::MonitorRequest;
use etcd_errors::Failure;
use etcd_facts::{Context, Directory, File, Outcome, Policy};
use etcd_files::{FilesReport, FilesRequest};
use etcd_host::mark;
use etcd_os::files::entries;
use nix::unistd::{getegid, geteuid};
use serde_json::json;
use std::path::{Path, PathBuf};

/// Where Grafana's packages read which directories have dashboards.
const PROVIDERS: &str = "/etc/grafana/provisioning/dashboards";

/// The first line of our files in YAML.
pub(crate) const HEADER: &str = "# Managed by quorum.etcd: the next run overwrites changes.\n";

/// A directory of the user who runs this.
pub(crate) fn own_directory(path: &Path) -> Directory {
    Directory { group: getegid().to_string(), ..Directory::new(path, &geteuid().to_string(), "0755") }
}

fn own(file: File) -> File {
    File { owner: Some(geteuid().to_string()), group: Some(getegid().to_string()), ..file }
}

fn dashboard(params: &MonitorRequest) -> PathBuf {
    params.root().join("dashboards/etcd.json")
}

fn has_grafana(params: &MonitorRequest) -> bool {
    params.dir.is_none() && Path::new(PROVIDERS).is_dir()
}

fn target(params: &MonitorRequest, file: &File) -> Option<PathBuf> {
    Some(params.targets_dir().join(file.path.file_name()?))
}

/// The files with the members' targets.
pub(crate) fn targets(params: &MonitorRequest) -> impl Iterator<Item = PathBuf> {
    params.targets.iter().filter_map(|file| target(params, file))
}

pub(crate) fn write(params: &MonitorRequest, context: &Context) -> Result<Outcome<FilesReport>, Failure> {
    let keeps = !params.create && params.foreign_files == Policy::Refuse;
    let foreign_files = if keeps { Policy::Keep } else { params.foreign_files };
    let mut set = FilesRequest { foreign_files, ..FilesRequest::default() };
    if params.watches() {
        add_dashboard(params, &mut set);
    }
    if params.create || !params.targets.is_empty() {
        set.directories.push(own_directory(&params.targets_dir()).preserved());
    }
    let placed = params.targets.iter().filter_map(|file| Some(File { path: target(params, file)?, ..file.clone() }));
    set.files.extend(placed.map(own));
    set.files.extend(obsolete(params).filter(|_| !params.targets.is_empty()).map(File::absent));
    set.prepare(&Context::default())?.apply(context)
}

fn add_dashboard(params: &MonitorRequest, set: &mut FilesRequest) {
    let dashboards = params.root().join("dashboards");
    set.directories.push(Directory { preserve: params.dir.is_some(), ..own_directory(params.root()) });
    set.directories.push(own_directory(&dashboards));
    // Its difference would fill many screens.
    set.files.push(own(File { sensitive: true, ..File::text(dashboard(params), crate::alerts::DASHBOARD) }));
    if has_grafana(params) {
        let content = format!(
            "{HEADER}apiVersion: 1\nproviders:\n  - name: quorum.etcd\n    type: file\n    options: {{path: {}}}\n",
            json!(dashboards)
        );
        set.files.push(own(File::text(Path::new(PROVIDERS).join("quorum-etcd.yaml"), content)));
    }
}

/// Our targets of members that these clusters no longer have.
fn obsolete(params: &MonitorRequest) -> impl Iterator<Item = PathBuf> {
    let paths = entries(params.targets_dir()).map(|entry| entry.path());
    paths.filter(|path| {
        targets(params).all(|desired| desired != *path) && params.clusters.keys().any(|name| is_target_of(name, path))
    })
}

fn is_target_of(cluster: &str, path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let has_name = name.starts_with(&format!("{cluster}-")) && name.ends_with(".yml");
    has_name
        && mark::is_ours(path)
        && std::fs::read_to_string(path).is_ok_and(|text| text.contains(&format!(" cls: {cluster}\n")))
}

/// What the user has to do with the files.
pub(crate) fn report(params: &MonitorRequest) -> String {
    let dashboard = dashboard(params).display().to_string();
    match &params.dir {
        Some(dir) => format!(
            "the files are in {}: copy them beside your server's configuration, add the entries of prometheus.yml to it, and import {dashboard} into Grafana",
            dir.display()
        ),
        None if has_grafana(params) => {
            format!("Grafana reads {dashboard}, if it has been restarted since the first of these runs")
        }
        None => format!("the dashboard is {dashboard}: import it into Grafana"),
    }
}
