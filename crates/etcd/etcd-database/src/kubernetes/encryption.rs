//! Decrypts what an API server has encrypted at rest: `k8s:enc:PROVIDER:v1:NAME:`, a nonce, and the ciphertext.

use super::{ENCRYPTED, PROTOBUF};
use aes::{Aes128, Aes192, Aes256};
use aes_gcm::AesGcm;
use aes_gcm::aead::consts::{U12, U16};
use aes_gcm::aead::{Aead, KeyInit, Payload};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use cbc::cipher::block_padding::Pkcs7;
use cbc::cipher::{BlockCipherDecrypt, BlockCipherEncrypt, BlockModeDecrypt, KeyIvInit, StreamCipher};
use etcd_facts::Object;
use etcd_facts::encryption::EncryptionKey;
use poly1305::Poly1305;
use salsa20::XSalsa20;
use serde_json::Value;
use std::borrow::Cow;

/// The providers whose keys are in the file, with the lengths that those may have.
const PROVIDERS: [(&str, &[usize]); 3] = [("aescbc", &[16, 24, 32]), ("aesgcm", &[16, 24, 32]), ("secretbox", &[32])];

/// The keys of an `EncryptionConfiguration`. Those of all resources apply to each value, because they may have been moved since.
///
/// # Errors
///
/// What is wrong with the file. It shows no secret.
pub fn keys_of(configuration: &Object) -> Result<Vec<EncryptionKey>, String> {
    let resources = configuration.get("resources").and_then(Value::as_array).ok_or("it has no list of resources")?;
    let providers = resources.iter().filter_map(|resource| resource["providers"].as_array()).flatten();

    let mut keys = Vec::new();
    for (entry, (provider, lengths)) in itertools::iproduct!(providers, PROVIDERS) {
        for key in entry[provider]["keys"].as_array().into_iter().flatten() {
            let name = key["name"].as_str().map_or_else(|| key["name"].to_string(), str::to_owned);
            let secret = key["secret"].as_str().and_then(|text| BASE64_STANDARD.decode(text.trim()).ok());
            let secret = secret.filter(|secret| lengths.contains(&secret.len())).ok_or_else(|| {
                format!("the secret of its {provider} key {name} is not the base64 of {lengths:?} bytes")
            })?;
            keys.push(EncryptionKey { provider: provider.to_owned(), name, secret });
        }
    }
    Ok(keys)
}

/// The value of a key in etcd, decrypted if one of the keys fits, and otherwise as it is.
#[must_use]
pub fn decrypted<'v>(keys: &[EncryptionKey], etcd_key: &[u8], value: &'v [u8]) -> Cow<'v, [u8]> {
    let Some(named) = value.strip_prefix(ENCRYPTED) else { return Cow::Borrowed(value) };
    let plain = keys.iter().find_map(|EncryptionKey { provider, name, secret }| {
        let sealed = named.strip_prefix(format!("{provider}:v1:{name}:").as_bytes())?;
        match (provider.as_str(), secret.len()) {
            ("aescbc", 16) => open_cbc::<Aes128>(secret, sealed),
            ("aescbc", 24) => open_cbc::<Aes192>(secret, sealed),
            ("aescbc", _) => open_cbc::<Aes256>(secret, sealed),
            ("aesgcm", 16) => open_gcm::<Aes128>(secret, sealed, etcd_key),
            ("aesgcm", 24) => open_gcm::<Aes192>(secret, sealed, etcd_key),
            ("aesgcm", _) => open_gcm::<Aes256>(secret, sealed, etcd_key),
            _ => open_secretbox(secret, sealed),
        }
    });
    plain.map_or(Cow::Borrowed(value), Cow::Owned)
}

/// Whether only the plugin of a key management service can decrypt this value.
#[must_use]
pub fn needs_kms(value: &[u8]) -> bool {
    value.strip_prefix(ENCRYPTED).is_some_and(|named| named.starts_with(b"kms:"))
}

fn open_cbc<C: BlockCipherDecrypt + KeyInit>(secret: &[u8], sealed: &[u8]) -> Option<Vec<u8>> {
    let (vector, ciphertext) = sealed.split_at_checked(16)?;
    let plain =
        cbc::Decryptor::<C>::new_from_slices(secret, vector).ok()?.decrypt_padded_vec::<Pkcs7>(ciphertext).ok()?;
    // CBC has no tag, and one wrong key in 256 yields a valid padding.
    [PROTOBUF, b"{\"", b"\xd9\xd9\xf7"].iter().any(|start| plain.starts_with(start)).then_some(plain)
}

fn open_gcm<C>(secret: &[u8], sealed: &[u8], etcd_key: &[u8]) -> Option<Vec<u8>>
where
    C: BlockCipherEncrypt<BlockSize = U16> + KeyInit,
{
    let (nonce, ciphertext) = sealed.split_first_chunk::<12>()?;
    AesGcm::<C, U12>::new_from_slice(secret)
        .ok()?
        .decrypt(nonce.into(), Payload { msg: ciphertext, aad: etcd_key })
        .ok()
}

/// Opens a secretbox of `NaCl`: the first bytes of the key stream are the key of the tag.
fn open_secretbox(secret: &[u8], sealed: &[u8]) -> Option<Vec<u8>> {
    let (nonce, rest) = sealed.split_at_checked(24)?;
    let (tag, ciphertext) = rest.split_at_checked(16)?;
    let mut cipher = XSalsa20::new_from_slices(secret, nonce).ok()?;
    let (mut tag_key, mut plain) = ([0; 32], ciphertext.to_vec());
    cipher.apply_keystream(&mut tag_key);
    cipher.apply_keystream(&mut plain);
    (Poly1305::new(&tag_key.into()).compute_unpadded(ciphertext).as_slice() == tag).then_some(plain)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    fn keys(provider: &str, secret: &str) -> Result<Vec<EncryptionKey>, String> {
        let providers =
            json!([{ "kms": { "name": "vault" } }, { provider: { "keys": [{ "name": 1, "secret": secret }] } }]);
        keys_of(json!({ "resources": [{ "providers": providers }] }).as_object().unwrap())
    }

    #[test_case("aescbc", "SECRET"; "no base64")]
    #[test_case("secretbox", "SECRETSECRETSECRETSECg=="; "too short")]
    fn a_wrong_secret_is_named_and_not_shown(provider: &str, secret: &str) {
        let problem = keys(provider, secret).unwrap_err();
        assert!(problem.contains(&format!("{provider} key 1")) && !problem.contains("SECRET"), "{problem}");
    }

    #[test_case("aescbc")]
    #[test_case("aesgcm")]
    #[test_case("secretbox")]
    fn what_no_key_opens_stays_as_it_is(provider: &str) {
        let keys = keys(provider, &BASE64_STANDARD.encode([7; 32])).unwrap();
        for length in 0..100 {
            let value = [format!("k8s:enc:{provider}:v1:1:").as_bytes(), &vec![length; length.into()]].concat();
            assert_eq!(decrypted(&keys, b"/key", &value), value);
        }
    }
}
