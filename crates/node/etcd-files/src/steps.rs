//! The steps of a plan.

use crate::content::Content;
use crate::params::Attributes;
use std::path::{Path, PathBuf};

/// One change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Removes a temporary file of an interrupted run.
    RemoveLeftover(PathBuf),
    /// Creates a directory. Missing parent directories have no attributes.
    CreateDirectory(PathBuf, Option<Attributes>),
    /// Sets owner and permissions, without changing the content.
    SetAttributes(PathBuf, Attributes),
    /// Writes a file, and keeps a copy of the previous one if requested.
    WriteFile { path: PathBuf, content: Content, attributes: Attributes, keep_previous: bool },
    /// Removes a file, and keeps a copy if requested.
    RemoveFile { path: PathBuf, keep_previous: bool },
    /// Removes a directory, which is empty after the earlier steps.
    RemoveDirectory(PathBuf),
}

impl Step {
    pub(crate) fn path(&self) -> &Path {
        match self {
            Self::RemoveLeftover(path)
            | Self::CreateDirectory(path, _)
            | Self::SetAttributes(path, _)
            | Self::WriteFile { path, .. }
            | Self::RemoveFile { path, .. }
            | Self::RemoveDirectory(path) => path,
        }
    }
}

/// The steps, and the problems that prevent them.
#[derive(Debug, Default)]
pub(crate) struct FilePlan {
    pub(crate) steps: Vec<Step>,
    /// Problems that make the run fail.
    pub(crate) problems: Vec<String>,
    /// Missing parent directories that the options do not create.
    pub(crate) missing: Vec<String>,
    /// Directories that cannot be removed, with the reason.
    pub(crate) kept: Vec<String>,
}

impl FilePlan {
    pub(crate) fn problem(&mut self, path: &Path, what: impl std::fmt::Display) {
        self.problems.push(format!("{} {what}", path.display()));
    }
}
