//! The files of the user that a configuration names, such as a log or the keys for tokens. No run changes their owner.

use super::user::{SystemUser, group_id};
use super::{closed, words};
use crate::unit_file::USER;
use etcd_facts::{Denied, Object};
use etcd_os::programs::quoted;
use itertools::Itertools;
use serde_json::Value;
use std::path::Path;

/// The keys whose directories a run gives to etcd's user.
const OWNED: [&str; 2] = ["data-dir", "wal-dir"];
/// Streams, whose owner depends on who opens them.
const STREAMS: [&str; 2] = ["/dev", "/proc"];

/// Each of these files, and whether etcd writes it.
#[must_use]
pub fn files(config: &Object) -> Vec<(&Path, bool)> {
    let text = |key: &str| config.get(key).and_then(Value::as_str);
    let logs = config.get("log-outputs").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let keys = text("auth-token").unwrap_or_default().split(',').filter_map(|option| Some(option.split_once('=')?.1));
    let for_peers = ["client-cert-file", "client-key-file"].into_iter().flat_map(|key| {
        etcd_config::flags::SECTIONS.into_iter().filter_map(move |section| config.get(section)?.get(key)?.as_str())
    });
    let exempt: Vec<&str> = OWNED.into_iter().filter_map(text).chain(STREAMS).collect();
    let all = logs.map(|log| (log, true)).chain(keys.chain(for_peers).map(|file| (file, false)));
    all.map(|(path, writes)| (Path::new(path), writes))
        .filter(|(path, _)| path.is_absolute() && !exempt.iter().any(|directory| path.starts_with(directory)))
        .collect()
}

/// The paths in the configuration that the user cannot use, so that etcd would not start. A missing one only counts if etcd would have to create it.
#[must_use]
pub fn denied(config: &Object, user: &SystemUser) -> Vec<Denied> {
    let is_denied = |(path, writes): &(&Path, bool)| {
        let allowed = match (path.exists(), writes) {
            (true, true) => user.can_write(path),
            (true, false) => user.can_read(path),
            (false, true) => path.parent().filter(|parent| parent.is_dir()).and_then(|parent| user.can_write(parent)),
            (false, false) => None,
        };
        allowed == Some(false)
    };
    let found = files(config).into_iter().filter(is_denied);
    found.map(|(path, writes)| Denied { path: path.to_owned(), writes, remedy: remedy(path, writes, user) }).collect()
}

/// The file keeps its owner, because the unit of another installer may still run as that one.
fn remedy(path: &Path, writes: bool, user: &SystemUser) -> String {
    let file = quoted(&path.to_string_lossy());
    let directories = words(&Vec::from_iter(&closed(path, &[], || user))).join(" ");
    let commands = [
        (group_id(USER).is_none(), format!("groupadd --system {USER}")),
        (!directories.is_empty(), format!("chmod a+x {directories}")),
        (!path.exists(), format!("touch {file}")),
        (true, format!("chgrp {USER} {file}")),
        (true, format!("chmod g+{} {file}", if writes { "w" } else { "r" })),
    ];
    commands.into_iter().filter_map(|(is_needed, command)| is_needed.then_some(command)).join(" && ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_the_users_own_files_count() {
        let config = json!({
            "data-dir": "/srv/d",
            "log-outputs": ["stderr", "/dev/stdout", "/srv/d/etcd.log", "/srv/d.log"],
            "auth-token": "jwt,pub-key=/k/a.pub,priv-key=/k/a,sign-method=RS256",
            "peer-transport-security": { "cert-file": "/k/peer.crt", "client-cert-file": "/k/out.crt" },
        });
        let expected = [("/srv/d.log", true), ("/k/a.pub", false), ("/k/a", false), ("/k/out.crt", false)];
        assert_eq!(files(config.as_object().unwrap()), expected.map(|(path, writes)| (Path::new(path), writes)));
    }
}
