//! Whether an existing file may be replaced or deleted, because it has nothing of others.

use crate::consumers::consumer::{Endpoints, Format};
use etcd_config::file::parse;
use std::path::{Path, PathBuf};

/// The keys of the formats `json` and `yaml`.
const KEYS: [&str; 6] = ["endpoints", "ca_file", "cert_file", "key_file", "username", "password"];

/// An empty file that marks one in the format `template` as ours. A template may have no place for a comment, and may change completely.
pub(crate) fn marker(file: &Path) -> PathBuf {
    file.with_file_name(format!(".{}.quorum-etcd", file.file_name().unwrap_or_default().to_string_lossy()))
}

/// Whether this text of the file was written by this module alone, in any format.
pub(crate) fn is_ours(file: &Endpoints, text: &str) -> bool {
    let is_url = |word: &str| crate::consumers::probe::is_url(word) && !word.contains(char::is_whitespace);
    let own = |key: &String| match file.format {
        Format::Patroni => key == "etcd3",
        Format::VipManager => key.starts_with("dcs-") || key.starts_with("etcd-"),
        _ => KEYS.contains(&key.as_str()),
    };
    let merges = matches!(file.format, Format::Yaml | Format::Patroni | Format::VipManager);
    // A file with only comments has no keys either.
    let only_own_keys = parse(text).is_ok_and(|keys| (merges || !keys.is_empty()) && keys.keys().all(own));
    if merges {
        return only_own_keys;
    }
    only_own_keys
        || text.trim().is_empty()
        || text.starts_with("# Managed by quorum.etcd:")
        || text.trim().split(',').all(is_url)
        || marker(&file.path).exists()
        || file.content.as_ref().is_some_and(|template| crate::consumers::template::follows(text, template))
}

/// Whether the file has settings of others, or may have.
pub(crate) fn is_shared(file: &Endpoints) -> bool {
    std::fs::read(&file.path).is_ok_and(|text| !is_ours(file, &String::from_utf8_lossy(&text)))
}

/// Why the certificate is not issued: the directory has the CA of others, and no certificate whose issuer `etcd_cert` could compare.
pub(crate) fn foreign_authority([trusted, certificate, _]: &[PathBuf; 3], own: &str) -> Option<String> {
    let text = std::fs::read_to_string(trusted).ok().filter(|text| !text.trim().is_empty() && !certificate.exists())?;
    let is_own = !own.is_empty() && text.split_whitespace().all(|word| own.contains(word));
    (!is_own).then(|| {
        format!("{} is not the CA of this cluster, and would be replaced: move it away, or set another certificate.directory", trusted.display())
    })
}

/// Why a file is not replaced, and what to do instead.
pub(crate) fn refusal(file: &Endpoints) -> String {
    let instead = match file.format {
        Format::Haproxy => "set endpoints.path to a new file, and let HAProxy read that too with -f",
        Format::Confd => {
            "put its settings into endpoints.content with format: template, or on confd's command line, and move it away"
        }
        Format::KubeApiserver => "set endpoints.path to a new drop-in of the unit",
        _ => "set endpoints.path to a new file, or move this one away",
    };
    format!("has settings that quorum.etcd has not written, and the format would replace the whole file: {instead}")
}

#[cfg(test)]
mod tests {
    use etcd_facts::Context;
    use serde_json::{Value, json};
    use std::path::Path;
    use test_case::test_case;

    fn params(consumer: &Value, endpoints: &[&str], state_dir: &Path) -> crate::consumers::ConsumerRequest {
        let options = json!({
            "consumer": consumer, "endpoints": endpoints, "state_dir": state_dir,
            "login": true, "restarts": false, "restored_at": "", "etcd_version": "", "timeout": 60,
        });
        serde_json::from_value(options).unwrap()
    }

    fn run(path: &Path, format: &str, template: &str, state: &str) -> Result<bool, String> {
        let content = if format == "template" { json!(template) } else { Value::Null };
        let consumer = json!({ "name": "app", "state": state, "endpoints": { "path": path, "format": format, "content": content } });
        let params = params(&consumer, &["https://10.0.0.1:2379"], path.parent().unwrap());
        crate::consumers::run(params, &Context::default()).map(|outcome| outcome.changed).map_err(|failure| failure.msg)
    }

    #[test_case("confd", "backend = \"etcdv3\"\ninterval = 60\n")]
    #[test_case("haproxy", "global\n    daemon\n")]
    #[test_case("env", "# Options\nOPTIONS=-v\n")]
    #[test_case("list", "# Ours\n")]
    #[test_case("json", "[1]")]
    #[test_case("template", "servers = a\nworkers = 4\n")]
    #[test_case("patroni", "scope: a\netcd3: {url: 'https://a'}\n")]
    fn a_file_of_others_is_neither_replaced_nor_deleted(format: &str, text: &str) {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("file");
        std::fs::write(&path, text).unwrap();
        let refusal = run(&path, format, "servers = {hosts}\n", "present").unwrap_err();
        assert!(refusal.starts_with(&format!("{} has ", path.display())), "{refusal}");
        assert_eq!(run(&path, format, "servers = {hosts}\n", "absent"), Ok(false));
        assert_eq!(std::fs::read_to_string(&path).unwrap(), text);
    }

    #[test]
    fn our_own_file_can_get_another_format_or_template() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("file");
        std::fs::write(&path, "[etcd]\nservers = 10.0.0.9:2379\n").unwrap();
        assert_eq!(run(&path, "template", "[etcd]\nservers = {hosts}\n", "present"), Ok(true));
        for format in ["template", "env", "json", "list", "confd", "haproxy", "template"] {
            assert_eq!(run(&path, format, "nodes {endpoints}", "present"), Ok(true), "{format}");
            assert_eq!(run(&path, format, "nodes {endpoints}", "present"), Ok(false), "{format}");
        }
        assert_eq!(run(&path, "template", "", "absent"), Ok(true));
        assert_eq!(directory.path().read_dir().unwrap().count(), 0);
    }

    #[test]
    fn the_ca_of_others_is_not_replaced() {
        let directory = tempfile::tempdir().unwrap();
        let files = ["ca.crt", "client.crt", "client.key"].map(|name| directory.path().join(name));
        assert_eq!(super::foreign_authority(&files, "ours"), None);
        std::fs::write(&files[0], "theirs\n").unwrap();
        assert!(super::foreign_authority(&files, "ours").unwrap().contains("ca.crt is not the CA of this cluster"));
        assert_eq!(super::foreign_authority(&files, "ours\ntheirs\n"), None);
    }

    /// The files that remain after a removal, if the certificate has this key and common name.
    fn after_removal(key: &rcgen::KeyPair, common_name: &str) -> usize {
        let directory = tempfile::tempdir().unwrap();
        let mut request = rcgen::CertificateParams::default();
        request.distinguished_name.push(rcgen::DnType::CommonName, common_name);
        let certificate = request.self_signed(key).unwrap().pem();
        for (name, text) in
            [("ca.crt", &certificate), ("client.crt", &certificate), ("client.key", &key.serialize_pem())]
        {
            std::fs::write(directory.path().join(name), text).unwrap();
        }
        let consumer =
            json!({ "name": "app", "state": "absent", "certificate": { "directory": directory.path(), "cn": "name" } });
        let warnings =
            crate::consumers::run(params(&consumer, &[], directory.path()), &Context::default()).unwrap().warnings;
        assert_eq!(warnings.len(), directory.path().read_dir().unwrap().count());
        warnings.len()
    }

    #[test]
    fn a_certificate_of_others_is_not_deleted() {
        let like_ours = rcgen::KeyPair::generate().unwrap();
        assert_eq!(after_removal(&like_ours, "app"), 0);
        assert_eq!(after_removal(&like_ours, "theirs"), 3);
        assert_eq!(after_removal(&rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P384_SHA384).unwrap(), "app"), 3);
    }

    #[test]
    fn json_keeps_the_keys_of_others() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("file");
        std::fs::write(&path, r#"{"workers": 4, "endpoints": []}"#).unwrap();
        assert_eq!((run(&path, "json", "", "present"), run(&path, "json", "", "present")), (Ok(true), Ok(false)));
        let after: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
        assert_eq!(after, json!({ "workers": 4, "endpoints": ["https://10.0.0.1:2379"] }));
    }
}
