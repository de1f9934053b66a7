//! The tags of the main role, and those that `ansible-playbook --list-tags` shows.

use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

type Tags = BTreeSet<String>;

#[test]
fn ansible_lists_every_tag_of_the_main_role() {
    let role = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../roles/etcd");
    let mut used = Tags::new();
    for file in fs::read_dir(role.join("tasks")).unwrap() {
        collect(&read_tasks(&file.unwrap().path()), &mut used);
    }
    let listed = listed(&role, &read_tasks(&role.join("tasks/main.yml")));
    let unlisted: Vec<_> = used.difference(&listed).collect();
    assert!(!used.is_empty());
    assert!(unlisted.is_empty(), "add them to the task that ends a run without changes: {unlisted:?}");
}

fn collect(tasks: &Value, tags: &mut Tags) {
    for task in items(tasks) {
        tags.extend(tags_of(task));
        for section in ["block", "rescue", "always"] {
            collect(&task[section], tags);
        }
    }
}

/// The tags that Ansible lists: it follows imports, but not includes.
fn listed(role: &Path, tasks: &Value) -> Tags {
    let mut tags = Tags::new();
    for task in items(tasks) {
        tags.extend(tags_of(task));
        tags.extend(listed(role, &task["block"]));
        if let Some(import) = task.get("ansible.builtin.import_tasks") {
            let file = import.get("file").unwrap_or(import).as_str().unwrap();
            tags.extend(listed(role, &read_tasks(&role.join("tasks").join(file))));
        }
        if let Some(import) = task.get("ansible.builtin.import_role") {
            let other = role.with_file_name(import["name"].as_str().unwrap().trim_start_matches("quorum.etcd."));
            let file = import["tasks_from"].as_str().unwrap_or("main.yml");
            tags.extend(listed(&other, &read_tasks(&other.join("tasks").join(file))));
        }
    }
    tags
}

fn tags_of(task: &Value) -> Tags {
    let tags = &task["tags"];
    items(tags).chain([tags]).filter_map(Value::as_str).map(ToOwned::to_owned).collect()
}

fn read_tasks(file: &Path) -> Value {
    serde_saphyr::from_str(&fs::read_to_string(file).unwrap()).unwrap()
}

/// The items of a list; none for any other value.
fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}
