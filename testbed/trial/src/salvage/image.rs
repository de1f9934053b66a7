//! Data directories in memory. Most of their bytes are the zeros at the end of files that etcd allocates in advance.

use super::damage::PAGE;
use anyhow::Result;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The database, relative to the directory.
pub const DB: &str = "member/snap/db";
const CHUNK: usize = 64 << 10;
static ZEROS: [u8; CHUNK] = [0; CHUNK];

/// The content of a file.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Content {
    /// Without the zeros at the end.
    bytes: Rc<Vec<u8>>,
    length: u64,
}

impl Content {
    /// Reads a file.
    ///
    /// # Errors
    ///
    /// When it cannot be read.
    pub fn read(path: &Path) -> Result<Self> {
        let file = File::open(path)?;
        let length = file.metadata()?.len();
        let (mut used, mut chunk) = (usize::try_from(length)?, vec![0; CHUNK]);
        while used > 0 {
            let size = used.min(CHUNK);
            file.read_exact_at(&mut chunk[..size], (used - size) as u64)?;
            if chunk[..size] != ZEROS[..size] {
                break;
            }
            used -= size;
        }

        let mut bytes = vec![0; used];
        file.read_exact_at(&mut bytes, 0)?;
        let mut content = Self { bytes: Rc::new(bytes), length };
        content.trim();
        Ok(content)
    }

    /// The bytes up to the last one that is not zero.
    #[must_use]
    pub fn used(&self) -> &[u8] {
        &self.bytes
    }

    /// The number of pages up to the last one that is not zero. That one usually ends in zeros.
    #[must_use]
    pub fn pages(&self) -> usize {
        self.bytes.len().div_ceil(PAGE)
    }

    /// So many bytes from an offset, with zeros after the end.
    #[must_use]
    pub fn get(&self, offset: usize, length: usize) -> Vec<u8> {
        let mut part = self.bytes.get(offset..).map_or(&[][..], |rest| &rest[..rest.len().min(length)]).to_vec();
        part.resize(length, 0);
        part
    }

    /// Overwrites bytes, as far as the file has them.
    pub fn set(&mut self, offset: usize, part: &[u8]) {
        let bytes = Rc::make_mut(&mut self.bytes);
        bytes.resize(bytes.len().max(offset + part.len()), 0);
        bytes[offset..][..part.len()].copy_from_slice(part);
        self.trim();
    }

    /// Sets all bytes from an offset on to zero.
    pub fn zero_from(&mut self, offset: usize) {
        Rc::make_mut(&mut self.bytes).truncate(offset);
        self.trim();
    }

    /// Makes the file at least so long.
    pub fn grow(&mut self, length: usize) {
        self.length = self.length.max(length as u64);
    }

    /// Shortens the file.
    pub fn truncate(&mut self, length: usize) {
        self.length = self.length.min(length as u64);
        self.trim();
    }

    fn trim(&mut self) {
        let bytes = Rc::make_mut(&mut self.bytes);
        bytes.truncate(usize::try_from(self.length).unwrap_or(usize::MAX));
        bytes.truncate(bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1));
    }
}

impl std::fmt::Debug for Content {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} of {} bytes", self.bytes.len(), self.length)
    }
}

/// The files of a data directory, by their relative paths.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Image(pub BTreeMap<PathBuf, Content>);

impl Image {
    /// Reads a directory, without the segment that etcd allocates for later.
    ///
    /// # Errors
    ///
    /// When it cannot be read.
    pub fn read(data_dir: &Path) -> Result<Self> {
        let mut image = Self::default();
        for dir in ["member/snap", "member/wal"] {
            for entry in fs::read_dir(data_dir.join(dir))? {
                let path = Path::new(dir).join(entry?.file_name());
                if path.extension().is_none_or(|end| end != "tmp") {
                    image.0.insert(path.clone(), Content::read(&data_dir.join(path))?);
                }
            }
        }
        Ok(image)
    }

    /// Writes a new directory.
    ///
    /// # Errors
    ///
    /// When it cannot be written.
    pub fn write(&self, data_dir: &Path) -> Result<()> {
        for dir in ["member/snap", "member/wal"] {
            fs::create_dir_all(data_dir.join(dir))?;
        }
        for (path, content) in &self.0 {
            fs::create_dir_all(etcd_os::files::parent(&data_dir.join(path)))?;
            let mut file = File::create_new(data_dir.join(path))?;
            file.write_all(&content.bytes)?;
            file.set_len(content.length)?;
        }
        Ok(())
    }

    /// The paths of the files with this extension, in order.
    #[must_use]
    pub fn paths(&self, extension: &str) -> Vec<PathBuf> {
        self.0.keys().filter(|path| path.extension().is_some_and(|end| end == extension)).cloned().collect()
    }

    /// A file, which is empty if it did not exist.
    pub fn file(&mut self, path: impl Into<PathBuf>) -> &mut Content {
        self.0.entry(path.into()).or_default()
    }
}
