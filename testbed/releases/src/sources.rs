//! Reads the public interface of a collection from what its users see: documentation, roles, playbooks, alerts, and `--help`.

use crate::{Interface, entries, fields, items, read, stem, tags, text, yaml};
use anyhow::{Context, Result};
use serde_json::Value;
use std::path::Path;
use std::process::Command;

/// The programs and commands of the executable that people and units call.
const PROGRAMS: &[&str] = &[
    "etcd-add",
    "etcd-backup",
    "etcd-check",
    "etcd-rm",
    "etcd-status",
    "status",
    "ls",
    "get",
    "usage",
    "diff",
    "history",
    "backups",
    "verify",
    "export",
    "salvage",
    "backup",
    "record",
    "put-back",
    "completions",
    "modules",
];

/// The parts of a collection.
#[derive(Clone, Copy, Debug)]
pub struct Sources<'a> {
    /// The directory with `plugins`, `playbooks` and `meta`.
    pub collection: &'a Path,
    /// The directory with the roles.
    pub roles: &'a Path,
    /// The executable, built for this machine.
    pub executable: &'a Path,
}

impl Sources<'_> {
    /// Reads the interface.
    ///
    /// # Errors
    ///
    /// When a file cannot be read, or the executable does not run.
    pub fn interface(&self) -> Result<Interface> {
        let mut interface = Interface::default();
        self.modules(&mut interface)?;
        self.roles(&mut interface)?;
        self.files(&mut interface)?;
        self.flags(&mut interface)?;
        Ok(interface)
    }

    fn modules(&self, interface: &mut Interface) -> Result<()> {
        let plugins = self.collection.join("plugins");
        for stub in entries(&plugins.join("modules"))?.iter().filter(|path| path.is_file()) {
            let module = stem(stub);
            interface.add(format!("module {module}"));
            let documentation = section(stub, "DOCUMENTATION")?;
            let prefix = format!("option {module} ");
            options(interface, &prefix, &documentation["options"]);
            for fragment in items(&documentation["extends_documentation_fragment"]).map(text) {
                let file = format!("doc_fragments/{}.py", fragment.trim_start_matches("quorum.etcd."));
                options(interface, &prefix, &section(&plugins.join(file), "DOCUMENTATION")?["options"]);
            }
            options(interface, &format!("return {module} "), &section(stub, "RETURN")?);
            if documentation["attributes"]["check_mode"]["support"] == "full" {
                interface.add(format!("module {module}: check mode"));
            }
        }
        for (group, modules) in fields(&yaml(&self.collection.join("meta/runtime.yml"))?["action_groups"]) {
            items(modules).for_each(|module| interface.add(format!("module {}: in group {group}", text(module))));
        }
        Ok(())
    }

    fn roles(&self, interface: &mut Interface) -> Result<()> {
        // The internal role is no part of the interface.
        for directory in entries(self.roles)?.into_iter().filter(|path| !path.ends_with("etcd_common")) {
            let role = stem(&directory);
            interface.add(format!("role {role}"));
            let specification = yaml(&directory.join("meta/argument_specs.yml"))?;
            options(interface, &format!("variable {role} "), &specification["argument_specs"]["main"]["options"]);
            for (name, _) in fields(&yaml(&directory.join("defaults/main.yml"))?) {
                interface.add(format!("variable {role} {name}: defined after the role"));
            }
            tags::all(&directory)?.iter().for_each(|tag| interface.add(format!("tag {role} {tag}")));
            tags::listed(&directory)?.iter().for_each(|tag| interface.add(format!("tag {role} {tag}: listed")));
        }
        Ok(())
    }

    /// Playbooks, action plugins, and alerts.
    fn files(&self, interface: &mut Interface) -> Result<()> {
        for (kind, directory) in [("playbook", "playbooks"), ("action", "plugins/action")] {
            for file in entries(&self.collection.join(directory))?.iter().filter(|path| path.is_file()) {
                interface.add(format!("{kind} {}", stem(file)));
            }
        }
        for file in entries(&self.collection.join("extensions/prometheus"))? {
            for rule in items(&yaml(&file)?["groups"]).flat_map(|group| items(&group["rules"])) {
                interface.add(format!("alert {}", text(&rule["alert"])));
            }
        }
        Ok(())
    }

    fn flags(&self, interface: &mut Interface) -> Result<()> {
        for program in PROGRAMS {
            let help = Command::new(self.executable).args([program, "--help"]).output();
            let help = help.with_context(|| self.executable.display().to_string())?;
            // Not every release has every program.
            if !help.status.success() {
                continue;
            }
            interface.add(format!("program {program}"));
            for line in String::from_utf8(help.stdout)?.lines() {
                for flag in line.split_whitespace().take_while(|word| word.starts_with('-')) {
                    interface.add(format!("flag {program} {}", flag.trim_end_matches([',', '.'])));
                }
            }
        }
        Ok(())
    }
}

/// The YAML that a Python file assigns to this name.
fn section(path: &Path, name: &str) -> Result<Value> {
    let source = read(path)?;
    let found = source.split_once(&format!("{name} = r\"\"\"")).and_then(|(_, rest)| rest.split_once("\"\"\""));
    let (yaml, _) = found.with_context(|| format!("{} has no {name}", path.display()))?;
    serde_saphyr::from_str(yaml).with_context(|| format!("{name} of {}", path.display()))
}

/// Adds options, variables or returned values with their parts. An alias has all facts of its option, so that an option can be renamed.
fn options(interface: &mut Interface, prefix: &str, table: &Value) {
    for (name, option) in fields(table) {
        for name in std::iter::once(name.clone()).chain(items(&option["aliases"]).map(text)) {
            let subject = format!("{prefix}{name}");
            properties(option).iter().for_each(|property| interface.add(format!("{subject}: {property}")));
            for parts in ["suboptions", "options", "contains"] {
                options(interface, &format!("{subject}."), &option[parts]);
            }
            interface.add(subject);
        }
    }
}

fn properties(option: &Value) -> Vec<String> {
    let mut properties = vec![format!("type {}", text(&option["type"]))];
    // How a default is computed is no promise.
    let default = option.get("default").map(Value::to_string).filter(|default| !default.contains("{{"));
    properties.extend(default.map(|default| format!("default {default}")));
    properties.extend((option["required"] == true).then(|| "required".to_owned()));
    properties.extend(option.get("choices").map(|_| "restricted".to_owned()));
    properties.extend(items(&option["choices"]).map(|choice| format!("choice {}", text(choice))));
    properties
}
