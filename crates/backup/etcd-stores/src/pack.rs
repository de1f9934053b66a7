//! Compresses with zstd and encrypts with age, so that `age -d | zstd -d` yields the snapshot.

use age::Recipient;
use sha2::{Digest as _, Sha256};
use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::path::Path;

/// The size of one read or write.
pub const BUFFER: usize = 256 << 10;

/// The form of a copy.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CopyPacking {
    /// Whether it is compressed with zstd.
    pub compresses: bool,
    /// The public keys of age for which it is then encrypted.
    pub recipients: Vec<String>,
}

impl CopyPacking {
    /// What follows the snapshot's name.
    #[must_use]
    pub fn suffix(&self) -> String {
        [if self.compresses { ".zst" } else { "" }, if self.recipients.is_empty() { "" } else { ".age" }].concat()
    }
}

/// What identifies the content of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Digest {
    /// In bytes.
    pub size: u64,
    /// In hexadecimal.
    pub sha256: String,
}

impl Digest {
    /// The digest of an open file, from its position to its end.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be read.
    pub fn of(file: &File) -> io::Result<Self> {
        let mut input = BufReader::with_capacity(BUFFER, Hashing::new(file));
        io::copy(&mut input, &mut io::sink())?;
        Ok(input.into_inner().digest())
    }
}

/// Hashes all that passes through it.
struct Hashing<T> {
    inner: T,
    hash: Sha256,
    size: u64,
}

impl<T> Hashing<T> {
    fn new(inner: T) -> Self {
        Self { inner, hash: Sha256::new(), size: 0 }
    }

    fn note(&mut self, bytes: &[u8]) -> usize {
        self.hash.update(bytes);
        self.size += bytes.len() as u64;
        bytes.len()
    }

    fn digest(self) -> Digest {
        Digest { size: self.size, sha256: base16ct::lower::encode_string(&self.hash.finalize()) }
    }
}

impl<T: Read> Read for Hashing<T> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.inner.read(buffer).map(|count| self.note(&buffer[..count]))
    }
}

impl<T: Write> Write for Hashing<T> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.inner.write(bytes).map(|count| self.note(&bytes[..count]))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

/// The digest of a file.
pub fn digest(path: &Path) -> io::Result<Digest> {
    Digest::of(&File::open(path)?)
}

#[expect(deprecated, reason = "age-keygen of most distributions creates only these keys")]
pub(crate) fn encryptor(packing: &CopyPacking) -> Result<Option<age::Encryptor>, String> {
    let read = |key: &String| -> Result<Box<dyn Recipient>, String> {
        let classic = key.parse::<age::x25519::Recipient>().map(|key| Box::new(key) as _);
        classic
            .or_else(|_| key.parse::<age::pq::Recipient>().map(|key| Box::new(key) as _))
            .map_err(|_| format!("{key} in recipients is no public key of age: copy it again from age-keygen -y"))
    };
    let recipients = packing.recipients.iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let encryptor =
        (!recipients.is_empty()).then(|| age::Encryptor::with_recipients(recipients.iter().map(AsRef::as_ref)));
    encryptor
        .transpose()
        .map_err(|_| "recipients has both post-quantum and other keys, which age does not combine".into())
}

/// Writes the packed form of a file, and fails unless that has this SHA-256. Returns the digest of what was written.
pub(crate) fn pack(file: &File, sha256: &str, packing: &CopyPacking, output: &mut dyn Write) -> io::Result<Digest> {
    let mut input = BufReader::with_capacity(BUFFER, Hashing::new(file));
    let packed = pack_stream(&mut input, packing, output)?;
    if input.into_inner().digest().sha256 != sha256 {
        return Err(io::Error::other("the snapshot has changed since it was verified; check its disk"));
    }
    Ok(packed)
}

/// Packs any input into `output`.
pub(crate) fn pack_stream(mut input: impl Read, packing: &CopyPacking, output: &mut dyn Write) -> io::Result<Digest> {
    let mut output = BufWriter::with_capacity(BUFFER, Hashing::new(output));
    let mut compress = |output: &mut dyn Write| {
        if !packing.compresses {
            return io::copy(&mut input, output).map(drop);
        }
        let mut encoder = zstd::Encoder::new(output, zstd::DEFAULT_COMPRESSION_LEVEL)?;
        encoder.include_checksum(true)?;
        io::copy(&mut input, &mut encoder)?;
        encoder.finish().map(drop)
    };
    match encryptor(packing).map_err(io::Error::other)? {
        None => compress(&mut output)?,
        Some(encryptor) => {
            let mut encrypted = encryptor.wrap_output(&mut output)?;
            compress(&mut encrypted)?;
            encrypted.finish()?;
        }
    }
    Ok(output.into_inner().map_err(io::IntoInnerError::into_error)?.digest())
}
