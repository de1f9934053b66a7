//! The state `unpacked`: downloads, decrypts and decompresses a snapshot. Its content decides how, not its name.

use super::bucket::Client;
use super::copy_to::destinations;
use super::credentials::Credentials;
use super::pack::{BUFFER, digest};
use crate::database;
use crate::disk;
use crate::part::{Part, sweep};
use age::DecryptError;
use ansible_protocol::{Context, Failure, Outcome, clock};
use etcd_advice::refused;
use etcd_host::files;
use etcd_host::space::FileSystem;
use etcd_variables::{Bucket, Place};
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::{Value, json};
use std::fs::File;
use std::io::{self, BufWriter, Cursor, Read, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The unpacked size is unknown in advance, so room is checked for so many bytes at a time.
const STEP: u64 = 4 << 20;

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Request {
    src: String,
    /// What to call it in messages.
    origin: Option<String>,
    dest: PathBuf,
    copy_to: Vec<Value>,
    credentials: Vec<Credentials>,
    identity: Option<SecretString>,
    max_size: u64,
    without_hash: bool,
    timeout: u64,
}

impl Request {
    /// Unpacks and verifies the snapshot.
    ///
    /// # Errors
    ///
    /// If it cannot be read or written, or is damaged.
    pub fn run(&self, context: &Context) -> Result<Outcome, Failure> {
        if context.check_mode {
            return Ok(Outcome::new(true));
        }
        let Some(address) = self.src.strip_prefix("s3://") else {
            return self
                .unpack(File::open(&self.src).map_err(|error| Failure::io(format_args!("read {}", self.src), error))?);
        };
        let (bucket, name) = self.bucket(address)?;
        let client = Client::new(&bucket, &self.credentials, Instant::now() + Duration::from_secs(self.timeout))?;
        match client.open(name, None).and_then(|input| self.unpack(input)) {
            // Only an object with a time in its name has never had another content.
            Err(failure) if name.split(['-', '.']).any(|part| clock::read_compact(part).is_some()) => {
                self.unpack_earlier(&client, name, failure)
            }
            unpacked => unpacked,
        }
    }

    /// A bucket with versions still has a copy that was deleted or overwritten. `failure` is that of the current object.
    fn unpack_earlier(&self, client: &Client, name: &str, mut failure: Failure) -> Result<Outcome, Failure> {
        let Ok(versions) = client.earlier_versions(name) else { return Err(failure) };
        for version in versions {
            let id = &version.version_id;
            match client.open(name, Some(id)).and_then(|input| self.unpack(input)) {
                Ok(mut outcome) => {
                    outcome.warnings.push(format!(
                        "{} was deleted or overwritten, so this is its version {id} of {}",
                        self.src, version.last_modified
                    ));
                    return Ok(outcome);
                }
                Err(other) => failure = other,
            }
        }
        Err(failure)
    }

    /// The settings of the destination that has the object, with the prefix of the object; and its name.
    fn bucket<'a>(&self, address: &'a str) -> Result<(Bucket, &'a str), Failure> {
        let src = &self.src;
        let (parent, name) = address.rsplit_once('/').filter(|(_, name)| !name.is_empty()).ok_or_else(|| {
            Failure::invalid_option(format!(
                "{src} names no object: use latest, or an address that the tag etcd_list shows"
            ))
        })?;
        let (wanted, prefix) = parent.split_once('/').unwrap_or((parent, ""));
        let buckets = destinations(&self.copy_to)?.into_iter().filter_map(|destination| match destination.place {
            Place::Bucket(bucket) if bucket.name == wanted => Some(bucket),
            _ => None,
        });
        let bucket = buckets.max_by_key(|bucket| (Path::new(prefix).starts_with(&bucket.prefix), bucket.prefix.len()));
        let bucket = bucket.ok_or_else(|| {
            Failure::invalid_option(format!(
                "etcd_backup_copy_to has no destination in the bucket of {src}: add one, with the endpoint of its store"
            ))
        })?;
        Ok((Bucket { prefix: prefix.to_owned(), ..*bucket }, name))
    }

    fn unpack(&self, input: impl Read) -> Result<Outcome, Failure> {
        let origin = self.origin.as_ref().unwrap_or(&self.src);
        let Self { max_size, without_hash, .. } = *self;
        let unpacking = Unpacking { origin, identity: self.identity.as_ref(), max_size, without_hash };
        let (part, found) = unpacking.beside(&self.dest, input)?;
        let changed = !digest(&self.dest).is_ok_and(|present| present.sha256 == found.sha256);
        if changed {
            disk::check_file(&self.dest)?;
            part.replace(&self.dest).map_err(|error| files::unwritten(&self.dest, error))?;
        }
        let contents = &found.contents;
        Ok(Outcome::new(changed).with("snapshot", json!({ "path": self.dest, "size": found.size, "sha256": found.sha256, "revision": contents.revision, "total_keys": contents.total_keys })))
    }
}

/// How to unpack a snapshot.
#[derive(Debug)]
pub struct Unpacking<'a> {
    /// What to call it in messages.
    pub origin: &'a str,
    /// The private keys of age.
    pub identity: Option<&'a SecretString>,
    /// At how many bytes to stop.
    pub max_size: u64,
    /// Whether to accept a copy of a member's database.
    pub without_hash: bool,
}

impl Unpacking<'_> {
    /// Unpacks it to a temporary file in the directory of `dest`, and verifies that.
    ///
    /// # Errors
    ///
    /// Refuses a damaged one; kind `io` if the file cannot be written.
    pub fn beside(&self, dest: &Path, input: impl Read) -> Result<(Part, database::Snapshot), Failure> {
        let origin = self.origin;
        let directory = files::parent(dest);
        let unwritable =
            |error: io::Error| Failure::io(format_args!("unpack {origin} into {}", directory.display()), error);
        let unreadable = |cause: String| refused!(InvalidSnapshot; "cannot unpack {origin}: {cause}");
        disk::make_dir(directory, 0o700)?;
        sweep(directory);
        let part =
            Part::create(directory, &dest.file_name().unwrap_or_default().to_string_lossy()).map_err(unwritable)?;
        let mut input = layers(Box::new(input), self.identity).map_err(unreadable)?;
        let (mut output, mut buffer, mut size) = (BufWriter::with_capacity(BUFFER, part.file()), vec![0; BUFFER], 0);
        let mut allowed = 0;
        loop {
            let count = input.read(&mut buffer).map_err(|error| unreadable(damaged(&error)))?;
            size += count as u64;
            if size > self.max_size {
                return Err(unreadable(format!(
                    "it has more than {} bytes; if the database is that large, raise etcd_backup_max_size",
                    self.max_size
                )));
            }
            if count == 0 {
                break;
            }
            if size > allowed {
                let what = format!("the next part of {origin}");
                // Only etcd's reserve has to stay free, but finding that is slow, and the usual one is never smaller.
                disk::check_room(directory, STEP, &what, "")
                    .or_else(|_| disk::check_room_with(directory, STEP, FileSystem::reserve_of_etcd, (&what, "")))?;
                allowed += STEP;
            }
            output.write_all(&buffer[..count]).map_err(unwritable)?;
        }
        output.flush().and_then(|()| part.complete(0o600)).map_err(unwritable)?;
        drop(output);
        let found = database::verify_as(part.path(), origin, self.without_hash)?;
        Ok((part, found))
    }
}

fn damaged(error: &dyn std::fmt::Display) -> String {
    format!("it is truncated or damaged, or its transfer has failed ({error}); try again, or use another one")
}

/// Removes encryption, and then compression.
///
/// # Errors
///
/// Why it cannot be read, and the next step.
pub fn layers<'a>(input: Box<dyn Read + 'a>, identity: Option<&SecretString>) -> Result<Box<dyn Read + 'a>, String> {
    let (start, input) = peek(input)?;
    let (start, input) = if start == *b"age-" { peek(decrypt(input, identity)?)? } else { (start, input) };
    Ok(match start[..] {
        // pzstd begins with a frame that is skipped.
        [0x28, 0xB5, 0x2F, 0xFD] | [0x50..=0x5F, 0x2A, 0x4D, 0x18] => {
            Box::new(zstd::Decoder::new(input).map_err(|error| damaged(&error))?)
        }
        [0x1F, 0x8B, ..] => Box::new(flate2::read::MultiGzDecoder::new(input)),
        _ => input,
    })
}

/// The first four bytes, and all of the input.
fn peek<'a>(mut input: Box<dyn Read + 'a>) -> Result<(Vec<u8>, Box<dyn Read + 'a>), String> {
    let mut start = Vec::new();
    input.by_ref().take(4).read_to_end(&mut start).map_err(|error| damaged(&error))?;
    Ok((start.clone(), Box::new(Cursor::new(start).chain(input))))
}

fn decrypt<'a>(input: Box<dyn Read + 'a>, identity: Option<&SecretString>) -> Result<Box<dyn Read + 'a>, String> {
    let text = identity.map(ExposeSecret::expose_secret).filter(|text| !text.is_empty());
    let text =
        text.ok_or("it is encrypted: set etcd_backup_identity to the path of a readable file with the private key")?;
    let identities = age::IdentityFile::from_buffer(text.as_bytes()).ok().and_then(|file| file.into_identities().ok());
    let identities = identities
        .ok_or("the file in etcd_backup_identity must have private keys of age, as age-keygen writes them")?;
    let decrypted = age::Decryptor::new(input)
        .and_then(|decryptor| decryptor.decrypt(identities.iter().map(|identity| identity.as_ref() as _)));
    match decrypted {
        Ok(decrypted) => Ok(Box::new(decrypted)),
        Err(DecryptError::NoMatchingKeys) => {
            Err("it is encrypted for other keys than those in etcd_backup_identity: add the key that fits to that file"
                .into())
        }
        Err(DecryptError::Io(error)) => Err(damaged(&error)),
        Err(_) => Err(damaged(&"its header is invalid")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_variables::Packing;

    /// Packs bytes that do not compress much. Returns them, the packed ones, and the private key.
    #[expect(deprecated, reason = "the usual kind of key")]
    fn packed(compresses: bool) -> (Vec<u8>, Vec<u8>, SecretString) {
        let (key, file) = (age::x25519::Identity::generate(), tempfile::NamedTempFile::new().unwrap());
        let content: Vec<u8> =
            (0..50_000_u32).flat_map(|number| number.wrapping_mul(2_654_435_761).to_le_bytes()).collect();
        std::fs::write(&file, &content).unwrap();
        let (packing, mut output) = (Packing { compresses, recipients: vec![key.to_public().to_string()] }, Vec::new());
        let digest =
            crate::stores::pack(file.path(), &digest(file.path()).unwrap().sha256, &packing, &mut output).unwrap();
        assert_eq!(digest.size, output.len() as u64);
        assert!(
            crate::stores::pack(file.path(), "other", &packing, &mut Vec::new())
                .unwrap_err()
                .to_string()
                .contains("has changed")
        );
        (content, output, key.to_string().expose_secret().to_owned().into())
    }

    fn unpacked(bytes: &[u8], identity: Option<&SecretString>) -> Result<Vec<u8>, String> {
        let mut content = Vec::new();
        layers(Box::new(bytes), identity)?.read_to_end(&mut content).map_err(|error| damaged(&error))?;
        Ok(content)
    }

    #[test_case::test_case(true; "with zstd")]
    #[test_case::test_case(false; "without")]
    fn only_the_whole_file_and_the_right_key_yield_the_content(compresses: bool) {
        let (content, bytes, key) = packed(compresses);
        assert!(unpacked(&bytes, Some(&key)).unwrap() == content);
        assert!(unpacked(&bytes, None).unwrap_err().contains("set etcd_backup_identity"));
        assert!(unpacked(&bytes, Some(&packed(false).2)).unwrap_err().contains("for other keys"));
        for length in [30, 200, bytes.len() / 2, bytes.len() - 1] {
            assert!(unpacked(&bytes[..length], Some(&key)).unwrap_err().contains("truncated or damaged"), "{length}");
        }
    }

    #[test]
    fn unpacking_stops_at_the_limit_and_leaves_nothing() {
        let directory = tempfile::tempdir().unwrap();
        let options = json!({ "src": "x.gz", "dest": directory.path().join("x"), "copy_to": [], "credentials": [], "max_size": 1_000_000, "without_hash": false, "timeout": 1 });
        let endless = flate2::read::GzEncoder::new(io::repeat(0), flate2::Compression::fast());
        let failure = Request::deserialize(options).unwrap().unpack(endless).unwrap_err();
        assert!(failure.msg.contains("more than 1000000 bytes"), "{}", failure.msg);
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 0);
    }
}
