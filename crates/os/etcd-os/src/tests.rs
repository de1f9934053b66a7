//! What the tests of several modules share.

use itertools::Itertools;
use std::path::Path;

/// The names in a directory, sorted.
pub(crate) fn names(dir: &Path) -> Vec<String> {
    std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).sorted().collect()
}
