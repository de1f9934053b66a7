//! The fingerprints of the keys that an API server needs besides etcd.

use super::ServerArguments;
use etcd_config::file;
use etcd_database::kubernetes::fingerprints::{self, fingerprint, of_pem};
use etcd_facts::kubernetes::Keys;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The encryption keys of the server with this command line.
#[must_use]
pub fn of(server: &ServerArguments) -> Keys {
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

/// The keys in an `EncryptionConfiguration`. Each resource may have its own key of a name.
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
            found.entry(fingerprints::name(provider, version, name.split(':').next()?)).or_default().extend(secret);
        }
    }
    Some(found)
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
}
