//! The collection's tarball, and what must hold before it is published.

use crate::{budget, contents, digest, output, root, run, tarball, tool};
use anyhow::{Context, Result, bail};
use std::process::Command;

/// The Rust that releases are built with: another one builds other executables from the same sources.
const RUST: &str = "1.95.0";
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Writes the tarball, the bare executables and their checksums to target/dist. What `ships` is for every architecture, and optimized as a whole.
/// The others are for tests on this machine, and go to target/quick, so that they never take the place of a release.
pub(crate) fn build(ships: bool) -> Result<()> {
    let (stage, executables) = contents::assemble(ships)?;
    let dist = root().join(if ships { "target/dist" } else { "target/quick" });
    std::fs::create_dir_all(&dist)?;
    // A process that reads the old tarball can finish.
    let new = tempfile::tempdir_in(root().join("target"))?;
    let galaxy = tool("ansible-galaxy");
    run(Command::new(galaxy).args(["collection", "build", "--output-path"]).arg(new.path()).arg(&stage))?;
    let name = format!("quorum-etcd-{VERSION}.tar.gz");
    let path = new.path().join(&name);
    tarball::normalize(&path)?;
    let bytes = std::fs::read(&path)?;
    if ships {
        budget::check_tarball(path.metadata()?.len(), &mut std::io::stdout())?;
    }
    for file in std::fs::read_dir(&dist)? {
        let file = file?;
        if file.file_type()?.is_dir() {
            std::fs::remove_dir_all(file.path())?;
        } else if file.file_name() != name.as_str() {
            std::fs::remove_file(file.path())?;
        }
    }
    std::fs::rename(&path, dist.join(&name))?;

    let mut sums = format!("{}  {name}\n", digest(&bytes));
    for (arch, executable) in executables {
        let name = format!("quorum-etcd-{VERSION}-linux-{arch}");
        std::fs::copy(&executable, dist.join(&name))?;
        sums += &format!("{}  {name}\n", digest(&std::fs::read(executable)?));
    }
    std::fs::write(dist.join("SHA256SUMS"), sums)?;
    Ok(())
}

/// Fails with everything that must be done before this commit can be published.
pub(crate) fn check() -> Result<()> {
    let read = |path: &str| std::fs::read_to_string(root().join(path)).with_context(|| path.to_owned());
    let fragments = std::fs::read_dir(root().join("collection/changelogs/fragments"))?
        .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()))
        .collect::<Result<Vec<_>>>()?;
    let mut problems = unfinished(&read("galaxy.yml")?, &read("CHANGELOG.rst")?, &fragments);
    if !output("git", &["status", "--porcelain"])?.is_empty() {
        problems.push("the checkout has changes that are not committed".into());
    }
    if !output("git", &["tag", "--points-at", "HEAD"])?.lines().any(|tag| tag == VERSION) {
        problems.push(format!("this commit has no tag {VERSION}; run: git tag --sign {VERSION}"));
    }
    let rust = rust()?;
    if rust != RUST {
        problems.push(format!("releases are built with Rust {RUST}, not {rust}; run: export RUSTUP_TOOLCHAIN={RUST}"));
    }
    if !problems.is_empty() {
        bail!("not ready to be published:\n  {}", problems.join("\n  "));
    }
    // Last, as it downloads the advisories.
    run(Command::new("cargo").args(["deny", "--log-level", "error", "check", "advisories"]))
}

/// What is missing in these files. The fragments are names.
fn unfinished(galaxy: &str, changelog: &str, fragments: &[impl AsRef<str>]) -> Vec<String> {
    let mut problems = Vec::new();
    if galaxy.contains("example.invalid") {
        problems.push("galaxy.yml has placeholders for public addresses".into());
    }
    if !galaxy.lines().any(|line| line == format!("version: {VERSION}")) {
        problems.push(format!("galaxy.yml does not have version {VERSION}, as Cargo.toml has"));
    }
    if !changelog.lines().any(|line| line == format!("v{VERSION}")) {
        problems.push(format!("CHANGELOG.rst does not describe {VERSION}; run: make changelog"));
    }
    // git keeps the directory for a hidden file.
    if fragments.iter().any(|name| !name.as_ref().starts_with('.')) {
        problems.push("collection/changelogs/fragments has changes that no version has; run: make changelog".into());
    }
    problems
}

/// The version of the compiler.
pub(crate) fn rust() -> Result<String> {
    let version = output("rustc", &["--version"])?;
    Ok(version.split(' ').nth(1).context("rustc --version")?.to_owned())
}

#[cfg(test)]
mod tests {
    use super::{VERSION, unfinished};

    #[test]
    fn placeholders_other_versions_and_new_fragments_are_refused() {
        let galaxy = format!("version: {VERSION}\nrepository: https://git.example.org/etcd\n");
        let changelog = format!("v{VERSION}\n======\n");
        assert_eq!(unfinished(&galaxy, &changelog, &[".keep"]), Vec::<String>::new());
        assert_eq!(
            unfinished(&galaxy.replace("git.example.org", "example.invalid"), &changelog, &["fix.yml"]).len(),
            2
        );
        assert_eq!(unfinished(&galaxy.replace(VERSION, "9.9.9"), "v9.9.9\n", &[".keep"]).len(), 2);
    }
}
