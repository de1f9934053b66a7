//! The content of files. The collection's executable has several megabytes, so a copy has its modification time, and is only compared
//! piece by piece if that differs.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::time::SystemTime;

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
    /// The bytes, which for the executable are read now.
    pub(crate) fn read(&self) -> io::Result<Cow<'_, [u8]>> {
        match self {
            Self::Bytes(bytes) => Ok(Cow::Borrowed(bytes)),
            Self::Executable => std::fs::read(OWN).map(Cow::Owned),
        }
    }

    /// The modification time that a copy of the executable gets.
    pub(crate) fn modified(&self) -> io::Result<Option<SystemTime>> {
        match self {
            Self::Bytes(_) => Ok(None),
            Self::Executable => std::fs::metadata(OWN)?.modified().map(Some),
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
