//! The scheduled jobs of a host that joins: those that the members of its cluster have.
//!
//! They are copied, not derived from the inventory, because their settings may have come from another play or from `-e`.

use super::ClusterStart;
use crate::observed::Observed;
use ansible_protocol::Object;
use etcd_facts::{Member, Part};
use etcd_host::mark;
use serde::Serialize;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Options of `etcd_conf`.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Schedules {
    directories: Vec<Value>,
    files: Vec<Value>,
    /// The timers.
    pub(super) units: Vec<String>,
    /// What the files belong to.
    #[serde(skip)]
    pub(super) parts: Vec<Part>,
}

impl ClusterStart<'_> {
    /// The jobs of a host that joins, or has not been promoted yet. Files that it has already keep its own settings.
    pub(super) fn schedules(&self, member: &Member, seen: &Observed) -> Option<Schedules> {
        self.joining.entries.get(&member.host)?;
        let members =
            self.seen.iter().chain(&self.others).filter(|(host, _)| !self.joining.entries.contains_key(**host));
        let (_, model) = members.rev().max_by_key(|(_, seen)| seen.schedules.len())?;
        let mut schedules = Schedules::default();
        for (path, content) in &model.schedules {
            let content = seen.schedules.get(path).unwrap_or(content);
            let mut file = json!({ "path": path, "content": content });
            if let Ok(settings) = serde_json::from_str::<Object>(content) {
                file["update"] = self.cluster.job_settings(member);
                schedules.add_directories(&settings);
            }
            schedules.files.push(file);
            schedules.parts.extend(mark::part(path));
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            schedules.units.extend(name.ends_with(".timer").then(|| name.into_owned()));
        }
        (!schedules.units.is_empty()).then_some(schedules)
    }
}

impl Schedules {
    /// Adds the directories that a job writes to. The first format of the settings names files in them.
    fn add_directories(&mut self, settings: &Object) {
        let path = |key: &str| settings.get(key)?.as_str().filter(|path| !path.is_empty()).map(PathBuf::from);
        let of = |what: &str| {
            path(&format!("{what}_dir")).or_else(|| path(&format!("{what}_file"))?.parent().map(Path::to_owned))
        };
        for (path, mode) in [(path("dir"), "0700"), (of("status"), "0755"), (of("metrics"), "0755")] {
            if path.is_some() && !self.directories.iter().any(|known| known["path"] == json!(path)) {
                self.directories.push(json!({ "path": path, "mode": mode, "preserve": true }));
            }
        }
    }
}
