//! The files that no server has to reload: the targets and the dashboard.

use crate::Params;
use ansible_protocol::{Context, Failure, Object, Outcome};
use nix::unistd::{getegid, geteuid};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Where Grafana's packages read which directories have dashboards.
const PROVIDERS: &str = "/etc/grafana/provisioning/dashboards";

/// A file or directory of the user who runs this, in the format of `etcd_conf`.
pub(crate) fn own(path: &Path, more: Value) -> Value {
    let mut entry = more;
    entry["path"] = json!(path);
    entry["owner"] = json!(geteuid().to_string());
    entry["group"] = json!(getegid().to_string());
    entry
}

fn dashboard(params: &Params) -> PathBuf {
    params.root().join("dashboards/etcd.json")
}

fn has_grafana(params: &Params) -> bool {
    params.dir.is_none() && Path::new(PROVIDERS).is_dir()
}

fn target(params: &Params, file: &Object) -> Option<PathBuf> {
    Some(params.targets_dir().join(Path::new(file.get("path")?.as_str()?).file_name()?))
}

/// The files with the members' targets.
pub(crate) fn targets(params: &Params) -> impl Iterator<Item = PathBuf> {
    params.targets.iter().filter_map(|file| target(params, file))
}

pub(crate) fn write(params: &Params, context: &Context) -> Result<Outcome, Failure> {
    if !params.create {
        return Ok(Outcome::new(false));
    }
    let (targets_dir, dashboards) = (params.targets_dir(), params.root().join("dashboards"));
    let directories = [
        own(params.root(), json!({ "preserve": params.dir.is_some() })),
        own(&targets_dir, json!({ "preserve": true })),
        own(&dashboards, json!({})),
    ];
    let mut files: Vec<Value> =
        params.targets.iter().filter_map(|file| Some(own(&target(params, file)?, json!(file)))).collect();
    if params.dir.is_some() {
        let left = left(params, &targets_dir, &files);
        files.extend(left.iter().map(|path| json!({ "path": path, "state": "absent" })));
    }
    // Its difference would fill many screens.
    files.push(own(&dashboard(params), json!({ "content": crate::alerts::DASHBOARD, "sensitive": true })));
    if has_grafana(params) {
        let content = format!(
            "# Managed by quorum.etcd: the next run overwrites changes.\napiVersion: 1\nproviders:\n  - name: quorum.etcd\n    type: file\n    options: {{path: {}}}\n",
            json!(dashboards)
        );
        files.push(own(&Path::new(PROVIDERS).join("quorum-etcd.yaml"), json!({ "content": content })));
    }
    etcd_files::write(
        json!({ "directories": directories, "files": files, "foreign_files": params.foreign_files }),
        context,
    )
}

/// The targets of members that have left these clusters. Removals delete only those on monitoring hosts.
fn left(params: &Params, directory: &Path, wanted: &[Value]) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path());
    let is_ours = |path: &PathBuf| {
        let text = std::fs::read_to_string(path).unwrap_or_default();
        params.clusters.keys().any(|name| text.contains(&format!(" cls: {name}\n")))
    };
    paths.filter(|path| wanted.iter().all(|file| file["path"] != json!(path))).filter(is_ours).collect()
}

/// What the user has to do with the files.
pub(crate) fn report(params: &Params) -> String {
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
