//! The crates that are linked into the executable.

use crate::executable::{ARCHES, NAME};
use crate::{output, root};
use anyhow::{Context, Result, ensure};
use cargo_metadata::{DependencyKind, MetadataCommand, NodeDep, Package, PackageId};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// One of them.
pub(crate) struct Crate {
    pub(crate) name: String,
    pub(crate) version: String,
    /// An SPDX expression.
    pub(crate) license: String,
    pub(crate) repository: Option<String>,
    /// Where its sources are.
    pub(crate) directory: PathBuf,
    /// Whether it belongs to this project.
    pub(crate) ours: bool,
    /// The positions of the crates that it uses.
    pub(crate) uses: Vec<usize>,
}

/// The crates for all architectures, ordered by name and version.
pub(crate) fn crates() -> Result<Vec<Crate>> {
    let platforms = |option: &str| -> Vec<String> {
        ARCHES.iter().flat_map(|arch| [option.to_owned(), format!("{arch}-unknown-linux-musl")]).collect()
    };
    // `cargo metadata` has what the tests need too.
    let targets = platforms("--target");
    let mut arguments = vec!["tree", "--locked", "--package", NAME, "--edges", "normal,no-proc-macro"];
    arguments.extend(["--prefix", "none", "--format", "{p}"]);
    arguments.extend(targets.iter().map(String::as_str));
    let tree = output("cargo", &arguments)?;
    // `NAME vVERSION`, and for some a directory.
    let linked: BTreeSet<Vec<&str>> = tree.lines().map(|line| line.split(' ').take(2).collect()).collect();

    let mut options = platforms("--filter-platform");
    options.push("--locked".into());
    let metadata = MetadataCommand::new().manifest_path(root().join("Cargo.toml")).other_options(options).exec()?;
    let graph = metadata.resolve.as_ref().context("cargo metadata returned no dependencies")?;
    let is_linked =
        |package: &&Package| linked.contains(&vec![package.name.as_str(), &format!("v{}", package.version)]);
    let mut packages: Vec<&Package> = metadata.packages.iter().filter(is_linked).collect();
    packages.sort_by_key(|package| (&package.name, &package.version));

    let crates = packages.iter().map(|package| {
        let license = package.license.as_ref().with_context(|| format!("{} names no licence", package.name))?;
        let used: Vec<&PackageId> =
            graph[&package.id].deps.iter().filter(|used| is_normal(used)).map(|used| &used.pkg).collect();
        Ok(Crate {
            name: package.name.to_string(),
            version: package.version.to_string(),
            // Old manifests have `MIT/Apache-2.0`.
            license: license.split('/').map(str::trim).collect::<Vec<_>>().join(" OR "),
            repository: package.repository.clone(),
            directory: package.manifest_path.parent().context("a manifest without a directory")?.into(),
            ours: package.source.is_none(),
            uses: (0..packages.len()).filter(|at| used.contains(&&packages[*at].id)).collect(),
        })
    });
    crates.collect()
}

fn is_normal(used: &NodeDep) -> bool {
    used.dep_kinds.iter().any(|kind| kind.kind == DependencyKind::Normal)
}

/// Checks the list against crates that are known to be linked or not. It is no test, because it runs cargo.
pub(crate) fn check() -> Result<()> {
    let crates = crates()?;
    let has = |name: &str| crates.iter().any(|found| found.name == name);
    for name in [NAME, "etcd-modules", "ring"] {
        ensure!(has(name), "the list of linked crates lacks {name}");
    }
    // A macro, a compiler for build scripts, a library for tests, and one that a library for tests needs.
    for name in ["serde_derive", "cc", "insta", "encoding_rs_io"] {
        ensure!(!has(name), "the list of linked crates has {name}, which the executable should not contain");
    }
    Ok(())
}
