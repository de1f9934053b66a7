//! Since when each endpoint has been in a consumer's file. It has served at least as long.

use crate::consumers::consumer::Consumer;
use crate::consumers::{changed_at, patroni};
use etcd_errors::Failure;
use etcd_http::address::without_scheme;
use etcd_os::files::{self, create_directories, parent};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The entry with the time at which the file changed from http to https.
const TLS: &str = "tls";

/// The file with the times, beside the consumer's stamp.
pub(crate) fn path(stamp: &Path) -> PathBuf {
    PathBuf::from(format!("{}.endpoints", stamp.display()))
}

fn recorded(stamp: &Path) -> BTreeMap<String, SystemTime> {
    files::recorded(&path(stamp)).unwrap_or_default()
}

/// When Patroni's file changed from http to https, if it ever did.
pub(crate) fn secured_at(stamp: &Path) -> Option<SystemTime> {
    recorded(stamp).get(TLS).copied()
}

/// The endpoint that came into the consumer's file after the first one, or with it.
pub(crate) fn second_oldest(stamp: &Path) -> Option<String> {
    let endpoints = recorded(stamp).into_iter().filter(|(name, _)| name != TLS);
    endpoints.sorted_by_key(|(_, since)| *since).nth(1).map(|(endpoint, _)| endpoint)
}

/// The time of each of these endpoints: as recorded, or else that of the consumer's file if that has it, or else now.
pub(crate) fn read(consumer: &Consumer, stamp: &Path, endpoints: &[String]) -> BTreeMap<String, SystemTime> {
    let recorded = recorded(stamp);
    let file = consumer.endpoints_file();
    let text = file.and_then(|file| std::fs::read_to_string(file).ok()).unwrap_or_default();
    let words: Vec<&str> = text.split(|letter: char| letter.is_whitespace() || ",/\"'".contains(letter)).collect();
    let since = |endpoint: &String| {
        let written = || file.filter(|_| words.contains(&without_scheme(endpoint))).and_then(changed_at);
        recorded.get(endpoint).copied().or_else(written).unwrap_or_else(SystemTime::now)
    };
    endpoints.iter().map(|endpoint| (endpoint.clone(), since(endpoint))).collect()
}

/// Records the times, before the consumer's file gets these endpoints.
pub(crate) fn write(consumer: &Consumer, stamp: &Path, endpoints: &[String]) -> Result<(), Failure> {
    let path = path(stamp);
    let mut times = read(consumer, stamp, endpoints);
    let secured = patroni::moves_to_tls(consumer, endpoints).then(SystemTime::now).or_else(|| secured_at(stamp));
    times.extend(secured.map(|time| (TLS.to_owned(), time)));
    create_directories(parent(&path), 0o777).map_err(|error| files::unwritten(&path, error))?;
    files::write_public(&path, serde_json::to_vec(&times).map_err(|error| files::unwritten(&path, error))?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::time::{Duration, UNIX_EPOCH};

    #[test]
    fn an_endpoint_keeps_its_time_when_the_file_changes() {
        let directory = tempfile::tempdir().unwrap();
        let (file, stamp) = (directory.path().join("patroni.yml"), directory.path().join("app"));
        let consumer = serde_json::from_value(json!({ "name": "app", "endpoints": { "path": file } })).unwrap();
        let old = UNIX_EPOCH + Duration::from_secs(1000);
        std::fs::write(&file, "hosts:\n- 10.0.0.1:23790\n- 10.0.0.2:2379\n").unwrap();
        std::fs::File::options().write(true).open(&file).unwrap().set_modified(old).unwrap();
        let endpoints = ["https://10.0.0.1:2379", "https://10.0.0.2:2379"].map(str::to_owned);
        write(&consumer, &stamp, &endpoints).unwrap();
        std::fs::write(&file, "hosts:\n- 10.0.0.1:2379\n- 10.0.0.2:2379\n").unwrap();
        let since = read(&consumer, &stamp, &endpoints);
        assert!(since[&endpoints[0]] > old);
        assert_eq!(since[&endpoints[1]], old);
        assert_eq!(second_oldest(&stamp).as_ref(), Some(&endpoints[0]));
        write(&consumer, &stamp, &endpoints[..1]).unwrap();
        assert_eq!(second_oldest(&stamp), None);
    }
}
