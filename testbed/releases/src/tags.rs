//! The tags of a role: all of them, and those that `ansible-playbook --list-tags` shows.

use crate::{entries, items, text, yaml};
use anyhow::Result;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;

type Tags = BTreeSet<String>;

/// The tags in all task files of the role.
pub(crate) fn all(role: &Path) -> Result<Tags> {
    let mut tags = Tags::new();
    for file in entries(&role.join("tasks"))? {
        collect(&yaml(&file)?, &mut tags);
    }
    Ok(tags)
}

fn collect(tasks: &Value, tags: &mut Tags) {
    for task in items(tasks) {
        tags.extend(own(task));
        ["block", "rescue", "always"].iter().for_each(|section| collect(&task[section], tags));
    }
}

/// The tags that Ansible lists: it follows imports, but not includes.
pub(crate) fn listed(role: &Path) -> Result<Tags> {
    listed_in(role, &yaml(&role.join("tasks/main.yml"))?)
}

fn listed_in(role: &Path, tasks: &Value) -> Result<Tags> {
    let mut tags = Tags::new();
    for task in items(tasks) {
        tags.extend(own(task));
        tags.extend(listed_in(role, &task["block"])?);
        if let Some(import) = task.get("ansible.builtin.import_tasks") {
            let file = text(import.get("file").unwrap_or(import));
            tags.extend(listed_in(role, &yaml(&role.join("tasks").join(file))?)?);
        }
        if let Some(import) = task.get("ansible.builtin.import_role") {
            let other = role.with_file_name(text(&import["name"]).trim_start_matches("quorum.etcd."));
            let file = import["tasks_from"].as_str().unwrap_or("main.yml");
            tags.extend(listed_in(&other, &yaml(&other.join("tasks").join(file))?)?);
        }
    }
    Ok(tags)
}

fn own(task: &Value) -> Tags {
    task["tags"].as_str().map(ToOwned::to_owned).into_iter().chain(items(&task["tags"]).map(text)).collect()
}
