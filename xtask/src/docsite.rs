//! The pages of the documentation site. The manual is Markdown, which git hosts render; the tarball also gets it as reStructuredText.

/// Reading Markdown.
mod markdown;
/// Writing reStructuredText.
mod rst;
#[cfg(test)]
mod tests;

use crate::{files, root};
use anyhow::{Context, Result, bail};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The text of each page, by its path in the collection.
pub(crate) fn pages() -> Result<BTreeMap<PathBuf, String>> {
    let sources = sources()?;
    let names: Vec<&str> = sources.keys().map(String::as_str).collect();
    let mut pages = BTreeMap::new();
    for (name, path) in &sources {
        let markdown = std::fs::read_to_string(path).with_context(|| path.display().to_string())?;
        let text = rst::convert(name, path, &markdown, &names).with_context(|| path.display().to_string())?;
        pages.insert(format!("docs/docsite/rst/{name}.rst").into(), text);
    }
    Ok(pages)
}

/// The file of each page, by its name on the site.
fn sources() -> Result<BTreeMap<String, PathBuf>> {
    let mut sources = BTreeMap::new();
    for directory in ["docs/guides", "docs/reference"] {
        for path in files(&root().join(directory), "md")? {
            let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            if let Some(other) = sources.insert(name, path.clone()) {
                bail!("{} and {} would be the same page of the site: rename one", other.display(), path.display());
            }
        }
    }
    Ok(sources)
}
