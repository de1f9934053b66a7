//! The fingerprints of the keys that an API server needs besides etcd.

use super::Arguments;
use etcd_config::file;
use etcd_facts::kubernetes::Keys;
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// Those of the server with this command line.
#[must_use]
pub fn of(server: &Arguments) -> Keys {
    let encryption = match server.files("encryption-provider-config").last() {
        Some(path) => std::fs::read_to_string(path).ok().and_then(|text| of_providers(&text)),
        None => Some(BTreeMap::new()),
    };
    Keys {
        service_accounts: of_files(&server.files("service-account-key-file")),
        authorities: of_files(&server.files("client-ca-file")),
        encryption,
    }
}

fn of_files(paths: &[PathBuf]) -> Option<BTreeSet<String>> {
    let contents: Vec<Vec<u8>> = paths.iter().map(std::fs::read).collect::<Result<_, _>>().ok()?;
    of_pem(&contents.join(&b'\n'))
}

/// One for each PEM block, whatever is around it. `None` without any.
#[must_use]
pub fn of_pem(bytes: &[u8]) -> Option<BTreeSet<String>> {
    let blocks = pem::parse_many(bytes).ok().filter(|blocks| !blocks.is_empty())?;
    Some(blocks.iter().map(|block| fingerprint(block.contents())).collect())
}

/// Those in an `EncryptionConfiguration`. Each resource may have its own key of a name.
fn of_providers(text: &str) -> Option<BTreeMap<String, BTreeSet<String>>> {
    let config = file::parse(text).ok()?;
    let providers = config.get("resources")?.as_array()?.iter().filter_map(|resource| resource["providers"].as_array());
    let mut found: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (provider, settings) in providers.flatten().filter_map(Value::as_object).flatten() {
        // A KMS has a name in place of keys.
        for key in settings["keys"].as_array().map_or(std::slice::from_ref(settings), Vec::as_slice) {
            let Some(name) = etcd_config::catalogue::text(&key["name"]) else { continue };
            let secret = key["secret"].as_str().map(|secret| fingerprint(secret.trim().as_bytes()));
            // Stored values end the name with a colon.
            let version = settings["apiVersion"].as_str().unwrap_or("v1");
            found.entry(self::name(provider, version, name.split(':').next()?)).or_default().extend(secret);
        }
    }
    Some(found)
}

/// `PROVIDER:NAME`. The versions of a provider cannot read each other's values, so one after the first is a part of it.
#[must_use]
pub fn name(provider: &str, version: &str, key: &str) -> String {
    if version == "v1" { format!("{provider}:{key}") } else { format!("{provider}:{version}:{key}") }
}

/// Long enough to tell keys apart, and too short to stand in for one.
fn fingerprint(key: &[u8]) -> String {
    base16ct::lower::encode_string(&Sha256::new_with_prefix("quorum.etcd").chain_update(key).finalize()[..6])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn providers_have_names_and_fingerprints() {
        let text = "
resources:
  - providers: [{aescbc: {keys: [{name: a, secret: b25l}, {name: b, secret: dHdv}]}}, {identity: {}}]
  - providers: [{kms: {name: vault, apiVersion: v2}}, {aescbc: {keys: [{name: a, secret: dHdv}]}}]
";
        let found = of_providers(text).unwrap();
        let counts = Vec::from_iter(found.iter().map(|(name, keys)| (name.as_str(), keys.len())));
        assert_eq!(counts, [("aescbc:a", 2), ("aescbc:b", 1), ("kms:v2:vault", 0)]);
        assert!(found["aescbc:a"].is_superset(&found["aescbc:b"]) && !format!("{found:?}").contains("dHdv"));
        assert_eq!(of_providers("resources: ["), None);
    }

    #[test]
    fn a_certificate_is_the_same_in_a_file_and_in_an_object() {
        let file = of_pem(b"-----BEGIN CERTIFICATE-----\r\nb25l\r\n-----END CERTIFICATE-----\r\n").unwrap();
        assert_eq!(of_pem(b"k8s\0\xff-----BEGIN CERTIFICATE-----\nb25l\n-----END CERTIFICATE-----\n\x1a"), Some(file));
        assert_eq!(of_pem(b"k8s:enc:"), None);
    }
}
