//! The content of files. The collection's executable has several megabytes, so a copy has its modification time, and is only compared
//! piece by piece if that differs.

use etcd_os::files::{self, Staged};
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::Path;

/// The running executable.
const OWN: &str = "/proc/self/exe";

/// The content of a file.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::From)]
pub(crate) enum Content {
    /// These bytes.
    #[from]
    Bytes(Vec<u8>),
    /// The running executable.
    Executable,
}

impl Content {
    /// Writes it under a temporary name. A copy of the executable gets its modification time.
    pub(crate) fn stage(&self, path: &Path, owner: (u32, u32), mode: u32) -> io::Result<Staged> {
        match self {
            Self::Bytes(bytes) => files::stage(path, &bytes[..], Some(owner), mode),
            Self::Executable => {
                let own = File::open(OWN)?;
                let staged = files::stage(path, &own, Some(owner), mode)?;
                staged.set_modified(own.metadata()?.modified()?)?;
                Ok(staged)
            }
        }
    }

    /// The bytes, if it is not the executable.
    pub(crate) fn bytes(&self) -> &[u8] {
        match self {
            Self::Bytes(bytes) => bytes,
            Self::Executable => &[],
        }
    }

    /// What a diff shows: the text, or the size of a binary file.
    pub(crate) fn shown(&self) -> String {
        match self {
            Self::Executable => "(the executable of this collection)\n".into(),
            Self::Bytes(bytes) if bytes.contains(&0) => format!("({} bytes of binary data)\n", bytes.len()),
            Self::Bytes(bytes) => String::from_utf8_lossy(bytes).into_owned(),
        }
    }
}

/// Whether the file is a copy of the running executable.
pub(crate) fn is_executable(file: &File) -> io::Result<bool> {
    let own = File::open(OWN)?;
    let (wanted, found) = (own.metadata()?, file.metadata()?);
    if wanted.len() != found.len() {
        return Ok(false);
    }
    if wanted.modified()? == found.modified()? {
        return Ok(true);
    }
    let (mut own, mut file) = (BufReader::with_capacity(1 << 16, own), BufReader::with_capacity(1 << 16, file));
    loop {
        let (wanted, found) = (own.fill_buf()?, file.fill_buf()?);
        let length = wanted.len().min(found.len());
        if length == 0 {
            return Ok(wanted.is_empty() && found.is_empty());
        }
        if wanted[..length] != found[..length] {
            return Ok(false);
        }
        own.consume(length);
        file.consume(length);
    }
}
