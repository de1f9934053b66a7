//! What must hold of the executables in the tarball, and what is added to them.

use crate::sbom::MUSL;
use crate::{output, root, run};
use anyhow::{Context, Result, bail};
use std::path::{Path, PathBuf};
use std::process::Command;
pub(crate) use xtask_stage::executable::NAME;
use xtask_stage::executable::{self, Profile, build_directory};
use xtask_stage::toolchain::Toolchain;

/// The architectures that ship, as `uname -m` prints them.
pub(crate) const ARCHES: &[&str] = &["x86_64", "aarch64"];

/// Builds the executable for the architecture, checks it, and returns its path. What `ships` is optimized, which takes minutes.
pub(crate) fn build(arch: &str, ships: bool) -> Result<PathBuf> {
    let toolchain = Toolchain::install(arch)?;
    if ships {
        verify_musl(&toolchain.target)?;
    }
    let path = executable::build(root(), &toolchain, if ships { Profile::Release } else { Profile::Stage })?;
    verify_reproducible(&path)?;
    Ok(path)
}

/// Adds the list of its dependencies to an executable, in a section that is not loaded when it runs. Returns the path of
/// the result. cargo-auditable does the same, but would have to be built first.
pub(crate) fn describe(executable: &Path, arch: &str, dependencies: &[u8]) -> Result<PathBuf> {
    let (list, described) = (executable.with_extension("dependencies"), executable.with_extension("described"));
    std::fs::write(&list, dependencies)?;
    let tool = if arch == std::env::consts::ARCH { "objcopy" } else { &format!("{arch}-linux-gnu-objcopy") };
    let section = format!(".dep-v0={}", list.display());
    run(Command::new(tool).args(["--add-section", &section]).args([executable, &described]))?;
    Ok(described)
}

/// Releases contain the version of musl that the SBOM names. glibc's licence asks for more than a notice.
fn verify_musl(target: &str) -> Result<()> {
    let directory = output("rustc", &["--print", "target-libdir", "--target", target])?;
    let library = Path::new(directory.trim()).join("self-contained/libc.a");
    let bytes = std::fs::read(&library).with_context(|| library.display().to_string())?;
    if !contains(&bytes, MUSL) {
        bail!(
            "{} is not musl {MUSL}: change MUSL in xtask/src/sbom.rs, and update xtask/LICENSE-musl",
            library.display()
        );
    }
    Ok(())
}

fn verify_reproducible(path: &Path) -> Result<()> {
    let bytes = std::fs::read(path).with_context(|| path.display().to_string())?;
    // Elsewhere, another executable would come out.
    for directory in [root(), &build_directory(root())] {
        if contains(&bytes, &directory.display().to_string()) {
            bail!("{} contains the path {}, where it was built", path.display(), directory.display());
        }
    }
    Ok(())
}

fn contains(bytes: &[u8], text: &str) -> bool {
    bytes.windows(text.len()).any(|found| found == text.as_bytes())
}
