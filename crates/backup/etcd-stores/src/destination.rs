//! Where copies of snapshots go, in which form, and how long they stay.

use crate::kinds::{KINDS, kind_of};
use crate::logins::LOGIN_FIELDS;
use crate::options::Options;
use crate::pack::{CopyPacking, encryptor};
use crate::place::StorePlace;
use etcd_errors::nearest;
use itertools::Itertools;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

const COMMON: [&str; 9] =
    ["path", "anywhere", "read_only", "cluster", "compression", "recipients", "plain", "keep", "keep_days"];
const TIERS: [&str; 4] = ["keep_hourly", "keep_daily", "keep_weekly", "keep_monthly"];

/// An item of `etcd_backup_copy_to`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination {
    /// Where the copies are.
    pub place: StorePlace,
    /// Their form.
    pub packing: CopyPacking,
    /// Whether its user accepts that they leave the host unencrypted.
    pub is_plain: bool,
    /// How many to keep. Without any of these three, as many as on the members.
    pub keep: Option<u32>,
    /// For how many days.
    pub keep_days: Option<u32>,
    /// Of how many hours, days, weeks and months to keep the last one.
    pub tiers: [u32; 4],
    /// Whether runs only restore from it, as from the copies of another cluster.
    pub is_read_only: bool,
    /// The name of that cluster, if it has another one.
    pub cluster: Option<String>,
}

impl Destination {
    /// Reads an item of `etcd_backup_copy_to`.
    ///
    /// # Errors
    ///
    /// What is wrong, to follow the name of the variable. It shows no setting, which may be a secret in the wrong place.
    pub fn read(value: &Value) -> Result<Self, String> {
        let options = Options(value.as_object().cloned().unwrap_or_default());
        let path = if value.is_object() { &value["path"] } else { value };
        let shown = if path.as_str().is_some_and(|text| text.contains("://") && text.contains(['@', '?'])) {
            "a URL with a login".to_owned()
        } else {
            path.to_string()
        };
        let wrong = |problem: String| format!("has {shown}, whose {problem}");

        check_keys(&options).map_err(wrong)?;
        let Some(place) = path.as_str().map_or(Ok(None), |text| place(text, &options)).map_err(wrong)? else {
            let notations = KINDS.iter().map(|kind| kind.notation).join(" or ");
            return Err(format!("has {shown}, but must have {notations}"));
        };
        Self::at(place, &options).map_err(wrong)
    }

    fn at(place: StorePlace, options: &Options) -> Result<Self, String> {
        let recipients = recipients(options)?;
        let usual = place.is_bucket() || !recipients.is_empty();
        let compresses = options.choice("compression", &["zstd", "none"])?.map_or(usual, |name| name == "zstd");
        let mut tiers = [0; 4];
        for (tier, key) in tiers.iter_mut().zip(TIERS) {
            *tier = options.count(key, 0)?.unwrap_or(0);
        }

        let (is_read_only, cluster) = (options.flag("read_only")?.unwrap_or(false), options.text("cluster")?);
        if cluster.is_some() && !is_read_only {
            return Err("cluster applies only with read_only: true".into());
        }

        let (keep, keep_days) = (options.count("keep", 1)?, options.count("keep_days", 1)?);
        let (packing, is_plain) = (CopyPacking { compresses, recipients }, options.flag("plain")?.unwrap_or(false));
        Ok(Self { place, packing, is_plain, keep, keep_days, tiers, is_read_only, cluster })
    }

    /// Whether it would let unencrypted copies leave the host, although its user has not accepted that, and none of the `installed`
    /// destinations does so already.
    #[must_use]
    pub fn exposes_copies(&self, installed: &[Self]) -> bool {
        let store = |destination: &Self| Self { packing: CopyPacking::default(), ..destination.clone() }.fingerprint();
        let goes_on = installed.iter().any(|other| !other.is_encrypted() && store(other) == store(self));
        !(self.is_encrypted() || self.is_plain || self.is_read_only || goes_on) && self.place.is_off_host()
    }

    /// Checks its public keys.
    ///
    /// # Errors
    ///
    /// Names the place, and a key that cannot be used.
    pub fn check_recipients(&self) -> Result<(), String> {
        encryptor(&self.packing).map(drop).map_err(|problem| format!("cannot encrypt for {}: {problem}", self.place))
    }

    fn is_encrypted(&self) -> bool {
        let is_set = |key: &str| self.place.options.text(key).is_ok_and(|value| value.is_some());
        !self.packing.recipients.is_empty() || is_set("server_side_encryption") || is_set("kms_key_id")
    }

    /// Tells where its copies are, and in which form. An address does not: it lacks the server and the recipients.
    #[must_use]
    pub fn fingerprint(&self) -> String {
        let store = (self.place.kind().fingerprint)(&self.place);
        let recipients = self.packing.recipients.iter().sorted().dedup().collect_vec();
        let parts = json!([self.place.address.trim_end_matches('/'), store, self.packing.compresses, recipients]);
        base16ct::lower::encode_string(&Sha256::digest(parts.to_string())[..8])
    }
}

fn check_keys(options: &Options) -> Result<(), String> {
    let all = || COMMON.iter().chain(&TIERS).chain(KINDS.iter().flat_map(|kind| kind.options)).copied().unique();
    let Some(key) = options.0.keys().find(|key| !all().any(|known| known == *key)) else { return Ok(()) };
    let is_login =
        key.contains("access_key") || key.contains("secret") || LOGIN_FIELDS.iter().any(|field| field.name == key);
    Err(match nearest(key, all()) {
        _ if is_login => format!("{key} belongs into etcd_backup_credentials"),
        Some(near) => format!("key {key} is unknown (did you mean {near}?)"),
        None => format!("key {key} is none of {}", all().join(", ")),
    })
}

/// `None` if the text is no address.
fn place(text: &str, options: &Options) -> Result<Option<StorePlace>, String> {
    let kind = kind_of(text);
    let mut own = options.clone();
    own.0.retain(|key, _| !COMMON.iter().chain(&TIERS).contains(&key.as_str()));
    if let Some(key) = own.0.keys().map(String::as_str).find(|key| !kind.options.contains(key)) {
        let others = KINDS.iter().filter(|other| other.options.contains(&key));
        return Err(format!("{key} applies only to {}", others.map(|other| other.start).join(" and ")));
    }

    let anywhere = options.0.get("anywhere").is_some_and(|anywhere| *anywhere == true);
    let written = StorePlace { address: text.to_owned(), options: own, anywhere, needs_own_login: false };
    let address = (kind.address)(&written)?.filter(|_| !written.leads_upwards());
    Ok(address.map(|address| StorePlace { address, ..written }))
}

fn recipients(options: &Options) -> Result<Vec<String>, String> {
    let Some(given) = options.0.get("recipients") else { return Ok(Vec::new()) };
    let items = given.as_array().map_or(std::slice::from_ref(given), Vec::as_slice);
    let keys: Option<Vec<String>> = items
        .iter()
        .map(|item| item.as_str().map(str::trim).filter(|key| key.starts_with("age1")).map(str::to_owned))
        .collect();
    // An empty variable must not turn the encryption off.
    keys.filter(|keys| !keys.is_empty()).ok_or_else(|| {
        "recipients must be public keys of age, which begin with age1: age-keygen -y prints that of a private one"
            .into()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(json!("/mnt/x"), Some(("", "/mnt/x", false)))]
    #[test_case(json!({ "path": "/mnt/x", "anywhere": true }), Some(("", "/mnt/x", true)))]
    #[test_case(json!("nas:/srv/etcd"), Some(("nas", "/srv/etcd", false)))]
    #[test_case(json!("backup@10.0.0.9:/srv/etcd"), Some(("backup@10.0.0.9", "/srv/etcd", false)))]
    #[test_case(json!("[::1]:/srv"), Some(("::1", "/srv", false)); "an IPv6 address")]
    #[test_case(json!("backup@[fe80::1%eth0]:/srv"), Some(("backup@fe80::1%eth0", "/srv", false)); "a link's address")]
    #[test_case(json!("[-oProxyCommand=x]:/srv"), None; "an option in brackets")]
    #[test_case(json!("-oProxyCommand=x:/srv"), None; "an option")]
    #[test_case(json!("nas:///srv"), Some(("nas", "/srv", false)); "a host that looks like a scheme")]
    #[test_case(json!("nas:srv"), None; "relative there")]
    #[test_case(json!("nas:/srv/../etc"), None; "a parent directory")]
    #[test_case(json!("a b:/srv"), None; "two words")]
    #[test_case(json!({ "path": "/mnt/x", "where": 1 }), None; "unknown")]
    #[test_case(json!(3), None; "a number")]
    fn reads_destinations(value: Value, wanted: Option<(&str, &str, bool)>) {
        let wanted = wanted.map(|(host, path, anywhere)| match host {
            "" => StorePlace { address: path.into(), anywhere, ..StorePlace::default() },
            host => StorePlace { address: format!("{host}:{path}"), ..StorePlace::default() },
        });
        assert_eq!(Destination::read(&value).ok().map(|destination| destination.place), wanted);
    }

    #[test_case(json!("/mnt/nas/"), "/mnt/nas/", ""; "a directory")]
    #[test_case(json!({ "path": "/srv", "anywhere": true, "compression": "zstd" }), "/srv", ".zst"; "compressed")]
    #[test_case(json!({ "path": "b@[fd00::1]:/srv", "recipients": "age1x" }), "b@fd00::1:/srv", ".zst.age"; "encrypted on a host")]
    #[test_case(json!("s3://backups//site/etcd/"), "s3://backups/site/etcd", ".zst"; "a prefix")]
    #[test_case(json!({ "path": "s3://backups", "compression": "none" }), "s3://backups", ""; "a whole bucket")]
    fn reads_how_they_are_packed(item: Value, place: &str, suffix: &str) {
        let found = Destination::read(&item).unwrap();
        assert_eq!((found.place.to_string().as_str(), found.packing.suffix().as_str()), (place, suffix));
        assert!(
            found.place.has(&format!("{}/x.db", place.trim_end_matches('/')))
                && !found.place.has(&format!("{place}/below/x.db"))
        );
    }

    #[test_case(json!("srv"), "must have absolute directories"; "relative")]
    #[test_case(json!("/srv/../etc"), "must have"; "upwards")]
    #[test_case(json!("-oProxyCommand=x:/srv"), "must have"; "an option of ssh")]
    #[test_case(json!({ "path": "h:/srv", "anywhere": true }), "must have"; "anywhere on a host")]
    #[test_case(json!("sftp://nas/srv"), "must have"; "a URL of no kind")]
    #[test_case(json!("s3://backups/site b"), "prefix has ' '; use only"; "a space in a prefix")]
    #[test_case(json!("s3://backups?sig=SECRET"), "a URL with a login"; "a token in the address")]
    #[test_case(json!("s3://key:SECRET@backups"), "a URL with a login"; "a login in the address")]
    #[test_case(json!({ "path": "s3://b", "secret_access_key": "SECRET" }), "belongs into etcd_backup_credentials"; "a key")]
    #[test_case(json!({ "path": "s3://b", "recipients": ["AGE-SECRET-KEY-1"] }), "age-keygen -y"; "a private key")]
    #[test_case(json!({ "path": "s3://b", "recipients": [] }), "public keys"; "no recipient")]
    #[test_case(json!({ "path": "s3://b", "recipient": "age1x" }), "did you mean recipients?"; "a mistyped key")]
    #[test_case(json!({ "path": "s3://b", "proxy": "http://u:SECRET@proxy" }), "without a login"; "a login in a URL")]
    #[test_case(json!({ "path": "/srv", "region": "x" }), "applies only to s3://"; "a region of a directory")]
    fn mistakes_are_named_without_secrets(item: Value, cause: &str) {
        let problem = Destination::read(&item).unwrap_err();
        assert!(problem.contains(cause) && !problem.contains("SECRET"), "{problem}");
    }

    #[test_case(json!("s3://b"), true; "a bucket")]
    #[test_case(json!("nas:/srv"), true; "another host")]
    #[test_case(json!({ "path": "s3://b", "plain": false, "kms_key_id": "" }), true; "empty settings")]
    #[test_case(json!({ "path": "nas:/srv", "recipients": "age1x" }), false; "recipients")]
    #[test_case(json!({ "path": "s3://b", "server_side_encryption": "AES256" }), false; "encryption by the store")]
    #[test_case(json!({ "path": "s3://b", "kms_key_id": "k" }), false; "a key of the store")]
    #[test_case(json!({ "path": "nas:/srv", "plain": "yes" }), false; "accepted")]
    #[test_case(json!({ "path": "s3://b", "read_only": true }), false; "only read")]
    #[test_case(json!({ "path": "/proc/copies", "anywhere": true }), false; "on this host")]
    #[test_case(json!({ "path": "s3://old/", "keep": 3, "compression": "none" }), false; "installed")]
    #[test_case(json!({ "path": "s3://old", "endpoint": "http://127.0.0.1:1" }), true; "an installed name in another store")]
    #[test_case(json!("s3://sealed"), true; "installed with recipients")]
    fn a_new_destination_off_the_host_is_encrypted_or_accepted(item: Value, exposes: bool) {
        let installed = [json!("s3://old"), json!({ "path": "s3://sealed", "recipients": "age1x" })];
        let installed = installed.map(|item| Destination::read(&item).unwrap());
        assert_eq!(Destination::read(&item).unwrap().exposes_copies(&installed), exposes);
    }

    #[test_case(json!("/mnt/nas/"), "10714aaa830f1cb2")]
    #[test_case(json!({ "path": "b@[::1]:/srv", "recipients": ["age1y", "age1x"] }), "b5a60111339abe72")]
    #[test_case(json!({ "path": "s3://b/etcd/", "endpoint": "http://127.0.0.1:1/", "kms_key_id": "k" }), "a8b29cbb8ff71cf3")]
    fn fingerprints_are_those_that_hosts_have_recorded(item: Value, recorded: &str) {
        assert_eq!(Destination::read(&item).unwrap().fingerprint(), recorded);
    }
}
