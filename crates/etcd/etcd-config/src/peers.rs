//! The name that a member requires in the certificates of its peers, in both directions of a connection.
//!
//! Since 3.5.15, that is `allowed-hostname` of `peer-transport-security`. Older releases document it only as a flag, which they
//! ignore next to a file. But they decode the file into `embed.Config`, so its field `PeerTLSInfo` is a key too.

use crate::catalogue::find;
use crate::version::Version;
use etcd_facts::Object;
use serde_json::{Value, json};

/// The section with the TLS settings for peers.
pub const SECTION: &str = "peer-transport-security";
const KEY: &str = "allowed-hostname";
/// Section and key for releases without [`KEY`].
pub(crate) const OLD_SECTION: &str = "PeerTLSInfo";
const OLD_KEY: &str = "AllowedHostname";

/// The release that reads neither form: it overwrites the old one, and takes no list for the new one.
pub const UNSUPPORTED: Version = Version::new(3, 5, 14);

/// The name that the configuration requires, if that is exactly one.
#[must_use]
pub fn required(config: &Object) -> Option<&str> {
    new_form(config).or_else(|| old_form(config))
}

/// Makes the configuration require the name. [`crate::catalogue::translate`] converts that for older releases.
pub fn require(config: &mut Object, name: &str) {
    if let Some(section) = config.entry(SECTION).or_insert_with(|| json!({})).as_object_mut() {
        section.insert(KEY.into(), json!([name]));
    }
}

/// Makes the configuration require the name that the present one does, unless it has its own list.
pub fn keep(config: &mut Object, present: &Object) {
    let has_own = config.get(SECTION).is_some_and(|section| section.get(KEY).is_some());
    if let Some(name) = required(present).filter(|_| !has_own) {
        require(config, name);
    }
}

fn new_form(config: &Object) -> Option<&str> {
    match config.get(SECTION)?.get(KEY)?.as_array()?.as_slice() {
        [name] => name.as_str(),
        _ => None,
    }
}

/// The name in the old section, if that has nothing else.
pub(crate) fn old_form(config: &Object) -> Option<&str> {
    config.get(OLD_SECTION)?.as_object().filter(|section| section.len() == 1)?.get(OLD_KEY)?.as_str()
}

/// Converts the name to the form that the release reads. Returns a message if that changes anything.
pub(crate) fn translate(version: Version, config: &mut Object) -> Option<String> {
    let given = config.get(SECTION).and_then(|section| section.get(KEY));
    if find(&format!("{SECTION}.{KEY}"))?.known_by(Some(version)) {
        let name = old_form(config).filter(|_| given.is_none())?.to_owned();
        config.shift_remove(OLD_SECTION);
        require(config, &name);
        return Some(format!("{OLD_SECTION}.{OLD_KEY} is written as {SECTION}.{KEY}"));
    }
    let note = if given.and_then(Value::as_array).is_some_and(Vec::is_empty) {
        format!("{SECTION}.{KEY} is left out: etcd {version} has no such key")
    } else {
        let name = new_form(config)?.to_owned();
        config.insert(OLD_SECTION.into(), json!({ OLD_KEY: name }));
        format!("{SECTION}.{KEY} is written as {OLD_SECTION}.{OLD_KEY}")
    };
    config.get_mut(SECTION)?.as_object_mut()?.shift_remove(KEY);
    Some(note)
}

/// Whether one of these keys names the certificate that a member presents to its peers.
#[must_use]
pub fn has_certificate(keys: &[String]) -> bool {
    keys.iter().any(|key| matches!(key.split_once('.'), Some((SECTION, "cert-file" | "client-cert-file"))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalogue::{check, normalise, translate};

    const OLD: Version = Version::new(3, 4, 23);
    const NEW: Version = Version::new(3, 5, 15);

    #[test]
    fn the_name_survives_upgrades_and_downgrades() {
        let mut config = Object::new();
        require(&mut config, "peer");
        let old = normalise(&translate(OLD, &config).0);
        assert_eq!(json!(old), json!({ SECTION: {}, "PeerTLSInfo": { "AllowedHostname": "peer" } }));
        assert_eq!((required(&old), check(Some(OLD), &old)), (Some("peer"), Vec::new()));
        assert_eq!(translate(OLD, &old), (old.clone(), Vec::new()));
        assert_eq!(translate(NEW, &old).0, config);
        let mut kept = Object::new();
        keep(&mut kept, &old);
        assert_eq!(kept, config);
    }

    #[test]
    fn what_an_old_release_cannot_do_is_refused() {
        let problems = |config: Value| check(Some(OLD), &translate(OLD, config.as_object().unwrap()).0).len();
        assert_eq!(problems(json!({ SECTION: { KEY: [] } })), 0);
        assert_eq!(problems(json!({ SECTION: { KEY: ["a", "b"] } })), 1);
        assert_eq!(problems(json!({ "PeerTLSInfo": { "InsecureSkipVerify": true } })), 1);
    }
}
