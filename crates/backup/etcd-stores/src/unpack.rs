//! Decrypts and decompresses a copy. Its content decides how, not its name.

use age::DecryptError;
use etcd_errors::Setting;
use secrecy::{ExposeSecret, SecretString};
use std::io::{Cursor, Read};

/// The cause and the next step, for an error of reading [`layers`].
pub fn damaged(error: &dyn std::fmt::Display) -> String {
    format!("it is truncated or damaged, or its transfer has failed ({error}); try again, or use another one")
}

/// Removes encryption, and then compression.
///
/// # Errors
///
/// Why it cannot be read, and the next step.
pub fn layers<'a>(input: Box<dyn Read + 'a>, identity: Option<&SecretString>) -> Result<Box<dyn Read + 'a>, String> {
    let (start, input) = peek(input, 4)?;
    let (start, input) = if start == *b"age-" { peek(decrypt(input, identity)?, 4)? } else { (start, input) };
    Ok(match start[..] {
        // pzstd begins with a frame that is skipped.
        [0x28, 0xB5, 0x2F, 0xFD] | [0x50..=0x5F, 0x2A, 0x4D, 0x18] => {
            Box::new(zstd::Decoder::new(input).map_err(|error| damaged(&error))?)
        }
        [0x1F, 0x8B, ..] => Box::new(flate2::read::MultiGzDecoder::new(input)),
        _ => input,
    })
}

/// The first `count` bytes, and all of the input. The error is a cause with its next step.
pub fn peek<'a>(mut input: Box<dyn Read + 'a>, count: u64) -> Result<(Vec<u8>, Box<dyn Read + 'a>), String> {
    let mut start = Vec::new();
    input.by_ref().take(count).read_to_end(&mut start).map_err(|error| damaged(&error))?;
    Ok((start.clone(), Box::new(Cursor::new(start).chain(input))))
}

fn decrypt<'a>(input: Box<dyn Read + 'a>, identity: Option<&SecretString>) -> Result<Box<dyn Read + 'a>, String> {
    let text = identity.map(ExposeSecret::expose_secret).filter(|text| !text.is_empty());
    let setting = Setting::Identity;
    let text =
        text.ok_or(format!("it is encrypted: set {setting} to the path of a readable file with the private key"))?;
    let identities = age::IdentityFile::from_buffer(text.as_bytes()).ok().and_then(|file| file.into_identities().ok());
    let identities =
        identities.ok_or(format!("the file in {setting} must have private keys of age, as age-keygen writes them"))?;
    let decrypted = age::Decryptor::new(input)
        .and_then(|decryptor| decryptor.decrypt(identities.iter().map(|identity| identity.as_ref() as _)));
    match decrypted {
        Ok(decrypted) => Ok(Box::new(decrypted)),
        Err(DecryptError::NoMatchingKeys) => {
            Err(format!("it is encrypted for other keys than those in {setting}: add the key that fits to that file"))
        }
        Err(DecryptError::Io(error)) => Err(damaged(&error)),
        Err(_) => Err(damaged(&"its header is invalid")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pack::{CopyPacking, digest, pack};

    /// Packs bytes that do not compress much. Returns them, the packed ones, and the private key.
    #[expect(deprecated, reason = "the usual kind of key")]
    fn packed(compresses: bool) -> (Vec<u8>, Vec<u8>, SecretString) {
        let (key, file) = (age::x25519::Identity::generate(), tempfile::NamedTempFile::new().unwrap());
        let content: Vec<u8> =
            (0..50_000_u32).flat_map(|number| number.wrapping_mul(2_654_435_761).to_le_bytes()).collect();
        std::fs::write(&file, &content).unwrap();
        let (packing, mut output) =
            (CopyPacking { compresses, recipients: vec![key.to_public().to_string()] }, Vec::new());
        let digest =
            pack(&file.reopen().unwrap(), &digest(file.path()).unwrap().sha256, &packing, &mut output).unwrap();
        assert_eq!(digest.size, output.len() as u64);
        assert!(
            pack(&file.reopen().unwrap(), "other", &packing, &mut Vec::new())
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
}
