//! Reads the settings of a member from its configuration file, or from its command line and environment, with etcd's defaults.

use etcd_config::file::{self, ConfigError};
use etcd_facts::{Object, Settings};
use etcd_os::process::flag_values;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The defaults for the client and peer URLs.
const CLIENTS: &str = "http://localhost:2379";
const PEERS: &str = etcd_facts::DEFAULT_PEER_URL;

/// The settings in a configuration file.
///
/// # Errors
///
/// Fails if the file is not a valid configuration.
pub fn of_file(text: &str) -> Result<Settings, ConfigError> {
    file::parse(text).map(|config| of_config(&config))
}

/// The settings in a parsed configuration.
#[must_use]
pub fn of_config(config: &Object) -> Settings {
    let settings = of(|key| match config.get(key)? {
        Value::String(text) => Some(text.clone()),
        Value::Null => None,
        other => Some(other.to_string()),
    });
    let enables_v2 = config.get("enable-v2") == Some(&Value::Bool(true));
    let openings = Some(etcd_facts::Opening::all_of(config));
    Settings {
        peer_name: etcd_config::peers::required(config).map(ToOwned::to_owned),
        enables_v2,
        openings,
        ..settings
    }
}

/// The settings of a command line. Flags take precedence over `ETCD_` variables.
pub fn of_command(arguments: &[String], environment: &BTreeMap<String, String>) -> Settings {
    of(|key| value(arguments, environment, key))
}

fn of(get: impl Fn(&str) -> Option<String>) -> Settings {
    let text = |key: &str, default: &str| get(key).filter(|text| !text.is_empty()).unwrap_or_else(|| default.into());
    let urls = |key: &str, default: &str| {
        let list = text(key, default);
        list.split(',').map(str::trim).filter(|url| !url.is_empty()).map(ToOwned::to_owned).collect::<Vec<_>>()
    };
    let name = text("name", "default");
    Settings {
        token: text("initial-cluster-token", "etcd-cluster"),
        state: text("initial-cluster-state", "new"),
        data_dir: text("data-dir", &format!("{name}.etcd")).into(),
        wal_dir: get("wal-dir").filter(|path| !path.is_empty()).map(PathBuf::from),
        listen_client_urls: urls("listen-client-urls", CLIENTS),
        listen_peer_urls: urls("listen-peer-urls", PEERS),
        advertise_client_urls: urls("advertise-client-urls", CLIENTS),
        advertise_peer_urls: urls("initial-advertise-peer-urls", PEERS),
        name,
        ..Settings::default()
    }
}

/// The configuration file that the command line or environment names. If there is one, etcd ignores all other flags and variables.
pub fn config_file(arguments: &[String], environment: &BTreeMap<String, String>) -> Option<PathBuf> {
    value(arguments, environment, "config-file").filter(|file| !file.is_empty()).map(PathBuf::from)
}

/// The last flag with this name, or else its variable.
fn value(arguments: &[String], environment: &BTreeMap<String, String>, key: &str) -> Option<String> {
    let variable = format!("ETCD_{}", key.to_uppercase().replace('-', "_"));
    flag_values(arguments, key).pop().or_else(|| environment.get(&variable).cloned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(ToOwned::to_owned).collect()
    }

    #[test_case("etcd", "", "default", "default.etcd"; "nothing said")]
    #[test_case("etcd --name a --data-dir=/x", "", "a", "/x"; "flags")]
    #[test_case("etcd -name=a", "ETCD_NAME=b ETCD_DATA_DIR=/y", "a", "/y"; "flags go before variables")]
    #[test_case("etcd --name a --name b", "", "b", "b.etcd"; "the last flag counts")]
    fn reads_a_command_line(command: &str, environment: &str, name: &str, data_dir: &str) {
        let environment = words(environment);
        let environment = environment.iter().filter_map(|pair| pair.split_once('='));
        let environment = environment.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let settings = of_command(&words(command), &environment);
        assert_eq!((settings.name.as_str(), settings.data_dir), (name, PathBuf::from(data_dir)));
    }

    #[test]
    fn what_is_without_tls_is_named() {
        let file = "name: a\nlisten-client-urls: https://10.0.0.1:2379,http://127.0.0.1:2379\n\
                    advertise-client-urls: https://10.0.0.1:2379\nlisten-peer-urls: https://10.0.0.1:2380\n\
                    initial-advertise-peer-urls: https://10.0.0.1:2380\n";
        let settings = of_file(file).unwrap();
        // Clients on the same host may use http.
        assert_eq!(settings.plain_urls().count(), 0);
        let settings = of_file(&file.replace("advertise-peer-urls: https", "advertise-peer-urls: HTTP")).unwrap();
        assert_eq!(settings.plain_urls().collect::<Vec<_>>(), ["HTTP://10.0.0.1:2380"]);
        assert_eq!(of_file("").unwrap().plain_urls().count(), 3);
    }
}
