//! The contents of the tarball: the collection with its packed executables, the manual, the licences of others, and the SBOM.

use crate::executable::{self, ARCHES};
use crate::{budget, digest, docs, docsite, licences, linked, release, root, sbom, xz};
use anyhow::Result;
use std::env::consts::ARCH;
use std::path::{Path, PathBuf};
use xtask_stage::collection::Stage;

/// Assembles them apart from target/collection, which runs from the checkout may be using.
/// Returns that directory, and the executable for each architecture.
pub(crate) fn assemble(ships: bool) -> Result<(PathBuf, Vec<(&'static str, PathBuf)>)> {
    docs::write()?;
    let mut stage = Stage::open(root(), "target/collection-dist")?;
    let crates = linked::crates()?;
    for (path, text) in docsite::pages()? {
        stage.text(&text, &path)?;
    }
    stage.text(&licences::third_party(&crates)?, Path::new("LICENSES/third-party.txt"))?;
    stage.text(&sbom::cyclonedx(&crates, &release::rust()?)?, Path::new("sbom.cdx.json"))?;
    let standard_library = licences::standard_library()?;
    // Only rustup brings it.
    if ships || standard_library.exists() {
        stage.file(&standard_library, Path::new("LICENSES/rust-standard-library.html"))?;
    }
    let dependencies = sbom::auditable(&crates)?;

    // Tests get the executable that `make stage` has built.
    let arches = if ships { ARCHES } else { &[ARCH] };
    let mut executables = Vec::new();
    for arch in arches {
        let built = executable::build(arch, ships)?;
        if !ships {
            budget::check_stage(built.metadata()?.len(), &mut std::io::stdout())?;
        }
        let described = executable::describe(&built, arch, &dependencies)?;
        stage.packed_executable(&xz::pack(&described, arch, ships)?, &digest(&std::fs::read(&described)?), arch)?;
        executables.push((*arch, described));
    }
    Ok((stage.finish()?, executables))
}
