//! The licences of everything in the executable that others wrote, for LICENSES/third-party.txt.

use crate::linked::Crate;
use crate::output;
use anyhow::{Context, Result, bail};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Path, PathBuf};

/// How the names of files with licences begin.
const NAMES: &[&str] = &["LICENSE", "LICENCE", "COPYING", "COPYRIGHT", "NOTICE", "UNLICENSE"];

const MUSL: &str = include_str!("../LICENSE-musl");

const STANDARD: [(&str, &str); 2] =
    [("Apache-2.0", include_str!("../../LICENSES/Apache-2.0.txt")), ("MIT", include_str!("../LICENSE-MIT"))];

/// A list of the crates, then each text once, with the crates that it belongs to.
pub(crate) fn third_party(crates: &[Crate]) -> Result<String> {
    let mut list = String::new();
    let mut texts: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for other in crates.iter().filter(|other| !other.ours) {
        let title = format!("{} {}", other.name, other.version);
        writeln!(list, "{title}: {}", other.license)?;
        for text in texts_of(other, crates)? {
            texts.entry(text).or_default().push(title.clone());
        }
    }
    texts.entry(MUSL.to_owned()).or_default().push("musl".into());

    let mut texts: Vec<_> = texts.into_iter().collect();
    texts.sort_by(|(_, one), (_, other)| one.cmp(other));
    let mut all = format!(
        "The executables of this collection contain the libraries below, musl (MIT), and Rust's standard library, whose\n\
         licences are in rust-standard-library.html.\n\n{list}"
    );
    for (text, titles) in texts {
        write!(all, "\n{}\n{}\n\n{}\n", "-".repeat(80), titles.join(", "), text.trim_end())?;
    }
    // ansible-test sanity refuses typographic quotes in every file of a collection.
    Ok(all.replace(['\u{201c}', '\u{201d}'], "\"").replace(['\u{2018}', '\u{2019}'], "'"))
}

/// Where Rust has the licences of its standard library.
pub(crate) fn standard_library() -> Result<PathBuf> {
    let sysroot = output("rustc", &["--print", "sysroot"])?;
    Ok(Path::new(sysroot.trim()).join("share/doc/rust/COPYRIGHT-library.html"))
}

/// The licences in a crate's sources. Some crates have none: then those of another one from the same repository,
/// or else the standard text of a licence that it offers.
fn texts_of(other: &Crate, crates: &[Crate]) -> Result<Vec<String>> {
    let same = |found: &&Crate| found.repository.is_some() && found.repository == other.repository;
    for source in std::iter::once(other).chain(crates.iter().filter(same)) {
        let mut texts = Vec::new();
        read(&source.directory, &mut texts).with_context(|| source.directory.display().to_string())?;
        if !texts.is_empty() {
            return Ok(texts);
        }
    }
    let choices = || other.license.split(" OR ").flat_map(|choice| choice.split('/'));
    if let Some((_, text)) = STANDARD.iter().find(|(name, _)| choices().any(|choice| choice == *name)) {
        return Ok(vec![(*text).to_owned()]);
    }
    bail!("no text of the licence of {} {} is in its sources", other.name, other.version)
}

/// Also below the directory, where code from elsewhere has its own licence.
fn read(directory: &Path, texts: &mut Vec<String>) -> Result<()> {
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().to_uppercase();
        if entry.file_type()?.is_dir() {
            read(&entry.path(), texts)?;
        } else if NAMES.iter().any(|begin| name.starts_with(begin)) && !name.ends_with(".RS") {
            texts.push(std::fs::read_to_string(entry.path())?.replace('\r', ""));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::third_party;
    use crate::linked::Crate;
    use std::path::Path;

    fn one(name: &str, repository: &str, directory: &Path) -> Crate {
        std::fs::create_dir_all(directory.join(name).join("src")).unwrap();
        Crate {
            name: name.into(),
            version: "1.0.0".into(),
            license: "MIT".into(),
            repository: Some(repository.into()),
            directory: directory.join(name),
            ours: false,
            uses: Vec::new(),
        }
    }

    #[test]
    fn each_crate_has_a_text_and_each_text_is_there_once() {
        let directory = tempfile::tempdir().unwrap();
        let mut crates = ["tonic", "tonic-prost", "copied"].map(|name| one(name, "tonic", directory.path()));
        std::fs::write(crates[0].directory.join("LICENSE"), "Copyright A").unwrap();
        std::fs::write(crates[2].directory.join("src/license-MIT.txt"), "Copyright A").unwrap();
        let text = third_party(&crates).unwrap();
        assert!(text.contains("\ntonic 1.0.0, tonic-prost 1.0.0, copied 1.0.0\n\nCopyright A\n"), "{text}");
        assert_eq!(text.matches("Copyright A").count(), 1);

        crates[1].repository = Some("elsewhere".into());
        assert!(third_party(&crates).unwrap().contains("\ntonic-prost 1.0.0\n\nMIT License\n"));
        crates[1].license = "MIT AND ISC".into();
        assert!(third_party(&crates).unwrap_err().to_string().contains("tonic-prost 1.0.0"));
    }
}
