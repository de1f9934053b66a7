//! The layers that the folders show, checked against Cargo's metadata.

use crate::root;
use anyhow::{Result, ensure};
use cargo_metadata::{DependencyKind, MetadataCommand};
use std::collections::{BTreeMap, BTreeSet};

/// The folders, from the lowest to the highest.
const LAYERS: [&str; 8] =
    ["crates/base", "crates/os", "crates/etcd", "crates/backup", "crates/node", "crates/plan", "crates/app", "modules"];
/// The position of `crates/app`. It and `modules` are the edge, and may depend on each other.
const EDGE: usize = 6;
/// The crates that read etcd's files, and open no connection.
const FORMATS: [&str; 2] = ["etcd-database", "etcd-wal"];
const GRPC_CLIENT: [&str; 2] = ["etcd-client", "tonic"];

/// A crate of the workspace.
#[derive(Clone, Debug)]
struct Member {
    /// Its directory in the checkout.
    directory: String,
    /// The crates that it is built with. Those of its tests are left out.
    dependencies: BTreeSet<String>,
}

/// The crates by their names.
type Workspace = BTreeMap<String, Member>;

/// Fails with each dependency that the layers forbid.
pub(crate) fn check() -> Result<()> {
    let violations = violations(&read_workspace()?);
    ensure!(violations.is_empty(), "see the layers in docs/architecture.md:\n  {}", violations.join("\n  "));
    Ok(())
}

fn read_workspace() -> Result<Workspace> {
    let metadata = MetadataCommand::new().manifest_path(root().join("Cargo.toml")).no_deps().exec()?;
    let mut workspace = Workspace::new();
    for package in metadata.packages {
        let directory = package.manifest_path.strip_prefix(&metadata.workspace_root)?.to_string();
        let built_with = package.dependencies.into_iter().filter(|used| used.kind != DependencyKind::Development);
        let dependencies = built_with.map(|used| used.name).collect();
        workspace.insert(package.name.to_string(), Member { directory, dependencies });
    }
    Ok(workspace)
}

/// `None` for a crate that does not ship, such as those of the tests.
fn layer(member: &Member) -> Option<usize> {
    LAYERS.iter().position(|folder| member.directory.starts_with(&format!("{folder}/"))).map(|layer| layer.min(EDGE))
}

fn violations(workspace: &Workspace) -> Vec<String> {
    let mut found = Vec::new();
    for (name, member) in workspace {
        let Some(own) = layer(member) else {
            found.extend(member.directory.starts_with("crates/").then(|| format!("{name} is in no layer")));
            continue;
        };
        let is_above = |used: &&String| workspace.get(*used).is_some_and(|used| layer(used).is_none_or(|it| it > own));
        let above = member.dependencies.iter().filter(is_above);
        found.extend(above.map(|used| format!("{name} depends on {used}, which is above it")));
    }

    for format in FORMATS.into_iter().filter(|format| needs_client(workspace, format)) {
        found.push(format!("{format} cannot be built without the gRPC client"));
    }
    found
}

fn needs_client(workspace: &Workspace, name: &str) -> bool {
    let mut dependencies = workspace.get(name).into_iter().flat_map(|member| &member.dependencies);
    GRPC_CLIENT.contains(&name) || dependencies.any(|used| needs_client(workspace, used))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn workspace() -> Workspace {
        let members: [(&str, &[&str]); 7] = [
            ("crates/os/etcd-os", &["nix"]),
            ("crates/etcd/etcd-database", &["etcd-os"]),
            ("crates/etcd/etcd-cluster", &["etcd-database", "etcd-client"]),
            ("crates/plan/etcd-planner", &["etcd-cluster"]),
            ("crates/app/quorum-etcd", &["etcd-planner", "modules"]),
            ("modules", &["etcd-planner"]),
            ("testbed/trial", &["quorum-etcd"]),
        ];
        let member = |(directory, dependencies): (&str, &[&str])| {
            let dependencies = dependencies.iter().map(ToString::to_string).collect();
            let name = directory.rsplit('/').next().unwrap().to_owned();
            (name, Member { directory: format!("{directory}/Cargo.toml"), dependencies })
        };
        members.map(member).into()
    }

    #[test_case("etcd-cluster", "etcd-planner", "etcd-cluster depends on etcd-planner, which is above it"; "upwards")]
    #[test_case("etcd-planner", "modules", "etcd-planner depends on modules, which is above it"; "on the edge")]
    #[test_case("modules", "trial", "modules depends on trial, which is above it"; "on a test")]
    #[test_case("etcd-os", "tonic", "etcd-database cannot be built without the gRPC client"; "indirect")]
    fn a_planted_dependency_is_found(name: &str, planted: &str, violation: &str) {
        let mut workspace = workspace();
        assert!(violations(&workspace).is_empty());

        workspace.get_mut(name).unwrap().dependencies.insert(planted.to_owned());
        assert_eq!(violations(&workspace), [violation]);
    }
}
