//! Finds tests that would never run. Targets without tests have `test = false` and `doctest = false`, which saves
//! linking them, and Cargo does not notice when one gets its first test. Nor does it notice a file without a `mod` line.

use crate::{files, root};
use anyhow::{Context, Result, ensure};
use cargo_metadata::{MetadataCommand, Target};
use std::fs::read_to_string;
use std::path::Path;

/// Fails with the files whose tests neither `cargo test` nor `testbed/unit live` runs.
pub(crate) fn check() -> Result<()> {
    let metadata = MetadataCommand::new().manifest_path(root().join("Cargo.toml")).no_deps().exec()?;
    let targets: Vec<&Target> = metadata.packages.iter().flat_map(|package| &package.targets).collect();
    let mut problems = Vec::new();
    for directory in ["crates", "modules", "testbed", "xtask"] {
        for path in files(&root().join(directory), "rs")? {
            let problem = problem(&read_to_string(&path)?, target_of(&path, &targets)?);
            problems.extend(problem.map(|problem| format!("{}: {problem}", path.display())));
        }
    }
    ensure!(problems.is_empty(), "tests that never run:\n  {}", problems.join("\n  "));
    Ok(())
}

fn problem(source: &str, target: Option<&Target>) -> Option<&'static str> {
    let has_tests = has_line(source, &["#[test", "#[tokio::test"]);
    let Some(target) = target else { return has_tests.then_some("no target reaches it: add a `mod` line") };
    let runs = target.test || (target.is_test() && target.name == "live");
    if has_tests && !runs {
        return Some("remove `test = false` from its target in Cargo.toml");
    }
    (has_doctests(source) && !target.doctest).then_some("remove `doctest = false`, or mark the example as `text`")
}

fn has_line(source: &str, starts: &[&str]) -> bool {
    source.lines().any(|line| starts.iter().any(|start| line.trim_start().starts_with(start)))
}

fn has_doctests(source: &str) -> bool {
    let fences = source.lines().filter(|line| has_line(line, &["/// ```", "//! ```"]));
    fences.step_by(2).any(|opening| !opening.ends_with("text"))
}

/// Follows the `mod` lines from a file up to the root of a target.
fn target_of<'a>(path: &Path, targets: &[&'a Target]) -> Result<Option<&'a Target>> {
    if let Some(target) = targets.iter().find(|target| target.src_path == path) {
        return Ok(Some(target));
    }
    let module = path.parent().filter(|_| path.ends_with("mod.rs")).unwrap_or(path);
    let (directory, name) = module.parent().zip(module.file_stem()).context("a file without a name")?;
    let declarations =
        ["", "pub ", "pub(crate) ", "pub(super) "].map(|visible| format!("{visible}mod {};", name.display()));
    let inside = ["lib.rs", "main.rs", "mod.rs"].map(|file| directory.join(file));
    for parent in [directory.with_extension("rs")].into_iter().chain(inside) {
        if parent.is_file() && has_line(&read_to_string(&parent)?, &declarations.each_ref().map(String::as_str)) {
            return target_of(&parent, targets);
        }
    }
    let attribute = format!("#[path = \"{}.rs\"]", name.display());
    for sibling in files(directory, "rs")?.iter().filter(|file| file.parent() == Some(directory)) {
        if has_line(&read_to_string(sibling)?, &[&attribute]) {
            return target_of(sibling, targets);
        }
    }
    Ok(None)
}
