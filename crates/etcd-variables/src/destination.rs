//! Where copies of snapshots go, in which form, and how long they stay.

use ansible_protocol::{Object, boolean, nearest};
use itertools::Itertools;
use serde_json::Value;
use std::path::{Component, Path, PathBuf};

const TIERS: [&str; 4] = ["keep_hourly", "keep_daily", "keep_weekly", "keep_monthly"];
const COMMON: &[&str] = &[
    "path",
    "anywhere",
    "read_only",
    "cluster",
    "compression",
    "recipients",
    "keep",
    "keep_days",
    TIERS[0],
    TIERS[1],
    TIERS[2],
    TIERS[3],
];
const OF_BUCKETS: &[&str] = &[
    "endpoint",
    "region",
    "ca",
    "path_style",
    "proxy",
    "server_side_encryption",
    "kms_key_id",
    "checksum",
    "instance_credentials",
];

/// An item of `etcd_backup_copy_to`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination {
    /// Where the copies are.
    pub place: Place,
    /// Their form.
    pub packing: Packing,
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

/// Where a copy goes.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub enum Place {
    /// A directory of the member's host.
    #[display("{}", path.display())]
    Directory {
        /// Absolute.
        path: PathBuf,
        /// Whether it need not be a mount point.
        anywhere: bool,
    },
    /// A directory on another host.
    #[display("{host}:{}", path.display())]
    Host {
        /// As ssh calls it.
        host: String,
        /// Absolute.
        path: PathBuf,
    },
    /// S3, or a compatible store.
    Bucket(Box<Bucket>),
}

/// A prefix in a bucket, and how to reach it.
#[derive(Clone, Debug, Default, PartialEq, Eq, derive_more::Display)]
#[display("s3://{name}{}{prefix}", if prefix.is_empty() { "" } else { "/" })]
pub struct Bucket {
    /// The bucket.
    pub name: String,
    /// Without a slash at either end; may be empty.
    pub prefix: String,
    /// The URL of the store, if that is not AWS.
    pub endpoint: Option<String>,
    /// The region.
    pub region: Option<String>,
    /// The CAs to trust instead of the system's, in PEM format.
    pub ca: Option<String>,
    /// Whether the bucket is in the path of URLs, and not in their host name.
    pub path_style: bool,
    /// The URL of a proxy.
    pub proxy: Option<String>,
    /// `AES256`, `aws:kms` or `aws:kms:dsse`.
    pub server_side_encryption: Option<String>,
    /// The key for the latter two.
    pub kms_key_id: Option<String>,
    /// Whether uploads have a checksum header, which object lock requires and some stores reject.
    pub checksum: bool,
    /// Whether to ask the metadata service of the machine for credentials, unless keys are given.
    pub instance_credentials: bool,
    /// Whether keys without a `path` are meant for other destinations.
    pub needs_own_keys: bool,
}

/// The form of a copy.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Packing {
    /// Whether it is compressed with zstd.
    pub compresses: bool,
    /// The public keys of age for which it is then encrypted.
    pub recipients: Vec<String>,
}

impl Packing {
    /// What follows the snapshot's name.
    #[must_use]
    pub fn suffix(&self) -> String {
        [if self.compresses { ".zst" } else { "" }, if self.recipients.is_empty() { "" } else { ".age" }].concat()
    }
}

impl Place {
    /// Its settings, if it is reached with keys. Then the controller reaches it too, and otherwise only the members do.
    #[must_use]
    pub fn bucket(&self) -> Option<&Bucket> {
        if let Self::Bucket(bucket) = self { Some(bucket) } else { None }
    }

    /// Its path, if it is on the member's own host.
    #[must_use]
    pub fn directory(&self) -> Option<&Path> {
        if let Self::Directory { path, .. } = self { Some(path) } else { None }
    }

    /// A directory that need not be a mount point.
    pub fn local(path: impl Into<PathBuf>) -> Self {
        Self::Directory { path: path.into(), anywhere: true }
    }

    /// Whether the path or address of a copy is directly in it.
    #[must_use]
    pub fn has(&self, copy: &str) -> bool {
        copy.rsplit_once('/').is_some_and(|(parent, _)| Path::new(parent) == Path::new(&self.to_string()))
    }

    fn read(text: &str, settings: &Settings<'_>) -> Result<Option<Self>, String> {
        let anywhere = settings.0.get("anywhere").is_some_and(|anywhere| *anywhere == true);
        if let Some(rest) = text.strip_prefix("s3://") {
            return Bucket::read(rest, settings).map(|bucket| bucket.map(|bucket| Self::Bucket(Box::new(bucket))));
        }
        if let Some(key) = OF_BUCKETS.iter().find(|key| settings.0.contains_key(**key)) {
            return Err(format!("{key} applies only to s3://"));
        }
        if text.starts_with('/') {
            let path = PathBuf::from(text);
            return Ok(is_plain(&path).then_some(Self::Directory { path, anywhere }));
        }
        let Some((host, path)) = text.split_once(":/") else { return Ok(None) };
        let path = Path::new("/").join(path);
        let is_host = |letter: char| letter.is_ascii_alphanumeric() || "@._-:%".contains(letter);
        // ssh looks up an IPv6 address in brackets as a name.
        let host = host.replace(['[', ']'], "");
        let is_named = !host.is_empty() && !host.starts_with('-') && host.chars().all(is_host);
        let is_url = ["http://", "https://"].iter().any(|scheme| text.starts_with(scheme));
        Ok((is_named && is_plain(&path) && !anywhere && !is_url).then_some(Self::Host { host, path }))
    }
}

impl Bucket {
    /// The region for which requests are signed.
    #[must_use]
    pub fn region(&self) -> &str {
        self.region.as_deref().unwrap_or("us-east-1")
    }

    /// The URL of the whole bucket.
    #[must_use]
    pub fn url(&self) -> String {
        let store = self.endpoint.clone().unwrap_or_else(|| format!("https://s3.{}.amazonaws.com", self.region()));
        if self.path_style {
            format!("{store}/{}", self.name)
        } else {
            store.replacen("://", &format!("://{}.", self.name), 1)
        }
    }

    fn read(address: &str, settings: &Settings<'_>) -> Result<Option<Self>, String> {
        let mut parts = address.split('/').filter(|part| !part.is_empty());
        if let Some(letter) =
            address.chars().find(|letter| !letter.is_ascii_alphanumeric() && !"._-=/".contains(*letter))
        {
            return Err(format!(
                "bucket or prefix has {letter:?}; use only letters and digits of ASCII, and . _ - = /"
            ));
        }
        let is_word = |part: &str| part != "." && part != "..";
        let Some(name) = parts.clone().all(is_word).then(|| parts.next()).flatten() else { return Ok(None) };
        let endpoint = settings.url("endpoint")?;
        let ca = settings.text("ca")?;
        if ca.as_ref().is_some_and(|ca| !ca.contains("-----BEGIN CERTIFICATE-----") || ca.contains("PRIVATE KEY")) {
            return Err("ca must be the text of certificates alone, as from the lookup file".into());
        }
        let kms_key_id = settings.text("kms_key_id")?;
        let encryption = settings.choice("server_side_encryption", &["AES256", "aws:kms", "aws:kms:dsse"])?;
        Ok(Some(Self {
            name: name.to_owned(),
            prefix: parts.collect::<Vec<_>>().join("/"),
            // A certificate for *.s3.amazonaws.com does not cover a name with dots.
            path_style: settings.flag("path_style")?.unwrap_or(endpoint.is_some() || name.contains('.')),
            region: settings.text("region")?,
            proxy: settings.url("proxy")?,
            server_side_encryption: encryption.or_else(|| kms_key_id.as_ref().map(|_| "aws:kms".to_owned())),
            checksum: settings.flag("checksum")?.unwrap_or(false),
            instance_credentials: settings.flag("instance_credentials")?.unwrap_or(false),
            needs_own_keys: false,
            endpoint,
            ca,
            kms_key_id,
        }))
    }
}

impl Destination {
    /// How destinations are written, for messages.
    pub const NOTATIONS: &str = "absolute directories, {path, anywhere: true}, [USER@]HOST:/DIR or s3://BUCKET/PREFIX";

    /// Reads an item of `etcd_backup_copy_to`.
    ///
    /// # Errors
    ///
    /// What is wrong, to follow the name of the variable. It shows no setting, which may be a secret in the wrong place.
    pub fn read(value: &Value) -> Result<Self, String> {
        let none = Object::new();
        let settings = Settings(value.as_object().unwrap_or(&none));
        let path = if value.is_object() { &value["path"] } else { value };
        let shown = if path.as_str().is_some_and(|text| text.contains("://") && text.contains('@')) {
            "a URL with a login".to_owned()
        } else {
            path.to_string()
        };
        let wrong = |problem: String| format!("has {shown}, whose {problem}");
        settings.known().map_err(wrong)?;
        let place = path.as_str().map(|text| Place::read(text, &settings)).transpose().map_err(wrong)?.flatten();
        let place = place.ok_or_else(|| format!("has {shown}, but must have {}", Self::NOTATIONS))?;
        settings.of(place).map_err(wrong)
    }

    /// Completes the destinations of one list: if a bucket has no `instance_credentials`, the keys without a `path` are for that one.
    #[must_use]
    pub fn together(mut all: Vec<Self>) -> Vec<Self> {
        let are_taken =
            all.iter().any(|one| matches!(&one.place, Place::Bucket(bucket) if !bucket.instance_credentials));
        for destination in &mut all {
            if let Place::Bucket(bucket) = &mut destination.place {
                bucket.needs_own_keys = are_taken && bucket.instance_credentials;
            }
        }
        all
    }
}

/// The keys of a mapping.
struct Settings<'a>(&'a Object);

impl Settings<'_> {
    fn known(&self) -> Result<(), String> {
        let all = || COMMON.iter().chain(OF_BUCKETS).copied();
        let Some(key) = self.0.keys().find(|key| !all().any(|known| known == *key)) else { return Ok(()) };
        Err(match nearest(key, all()) {
            _ if key.contains("access_key") || key.contains("secret") => {
                format!("{key} belongs into etcd_backup_credentials")
            }
            Some(near) => format!("key {key} is unknown (did you mean {near}?)"),
            None => format!("key {key} is none of {}", all().join(", ")),
        })
    }

    fn of(&self, place: Place) -> Result<Destination, String> {
        let recipients = self.recipients()?;
        let usual = matches!(place, Place::Bucket(_)) || !recipients.is_empty();
        let compresses = self.choice("compression", &["zstd", "none"])?.map_or(usual, |name| name == "zstd");
        let mut tiers = [0; 4];
        for (tier, key) in tiers.iter_mut().zip(TIERS) {
            *tier = self.count(key, 0)?.unwrap_or(0);
        }

        let (is_read_only, cluster) = (self.flag("read_only")?.unwrap_or(false), self.text("cluster")?);
        if cluster.is_some() && !is_read_only {
            return Err("cluster applies only with read_only: true".into());
        }

        Ok(Destination {
            is_read_only,
            cluster,
            place,
            packing: Packing { compresses, recipients },
            keep: self.count("keep", 1)?,
            keep_days: self.count("keep_days", 1)?,
            tiers,
        })
    }

    fn recipients(&self) -> Result<Vec<String>, String> {
        let Some(given) = self.0.get("recipients") else { return Ok(Vec::new()) };
        let items = given.as_array().map_or(std::slice::from_ref(given), Vec::as_slice);
        let keys: Option<Vec<String>> = items
            .iter()
            .map(|item| item.as_str().map(str::trim).filter(|key| key.starts_with("age1")).map(str::to_owned))
            .collect();
        // An empty variable must not turn the encryption off.
        keys.filter(|keys| !keys.is_empty()).ok_or_else(|| "recipients must be public keys of age, which begin with age1: age-keygen -y prints that of a private one".into())
    }

    fn get(&self, key: &str) -> Option<&Value> {
        self.0.get(key).filter(|value| !value.is_null() && *value != "")
    }

    fn text(&self, key: &str) -> Result<Option<String>, String> {
        self.get(key)
            .map(|value| value.as_str().map(|text| text.trim().to_owned()).ok_or(format!("{key} must be a string")))
            .transpose()
    }

    fn flag(&self, key: &str) -> Result<Option<bool>, String> {
        self.get(key).map(|value| boolean(value).ok_or(format!("{key} must be true or false"))).transpose()
    }

    fn count(&self, key: &str, least: u32) -> Result<Option<u32>, String> {
        let number = |value: &Value| {
            value.as_str().map_or_else(|| value.to_string(), str::to_owned).parse().ok().filter(|count| *count >= least)
        };
        self.get(key)
            .map(|value| number(value).ok_or(format!("{key} must be a whole number, {least} or more")))
            .transpose()
    }

    fn choice(&self, key: &str, choices: &[&str]) -> Result<Option<String>, String> {
        let chosen = |value: &Value| value.as_str().filter(|text| choices.contains(text)).map(str::to_owned);
        self.get(key).map(|value| chosen(value).ok_or(format!("{key} must be {}", choices.join(" or ")))).transpose()
    }

    fn url(&self, key: &str) -> Result<Option<String>, String> {
        let Some(text) = self.text(key)? else { return Ok(None) };
        let has_login = |url: &url::Url| !url.username().is_empty() || url.password().is_some();
        let url = url::Url::parse(&text)
            .ok()
            .filter(|url| matches!(url.scheme(), "http" | "https") && !has_login(url) && url.query().is_none());
        let url = url.ok_or(format!("{key} must be a URL with https:// or http://, and without a login"))?;
        Ok(Some(url.as_str().trim_end_matches('/').to_owned()))
    }
}

fn is_plain(path: &Path) -> bool {
    path.is_absolute() && !path.components().any(|part| part == Component::ParentDir)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(json!("/mnt/x"), Some(("", "/mnt/x", false)))]
    #[test_case(json!({ "path": "/mnt/x", "anywhere": true }), Some(("", "/mnt/x", true)))]
    #[test_case(json!("nas:/srv/etcd"), Some(("nas", "/srv/etcd", false)))]
    #[test_case(json!("backup@10.0.0.9:/srv/etcd"), Some(("backup@10.0.0.9", "/srv/etcd", false)))]
    #[test_case(json!("[::1]:/srv"), Some(("::1", "/srv", false)); "an IPv6 address")]
    #[test_case(json!("backup@[fe80::1%eth0]:/srv"), Some(("backup@fe80::1%eth0", "/srv", false)); "a link's address")]
    #[test_case(json!("[-oProxyCommand=x]:/srv"), None; "an option in brackets")]
    #[test_case(json!("-oProxyCommand=x:/srv"), None; "an option")]
    #[test_case(json!("nas:srv"), None; "relative there")]
    #[test_case(json!("nas:/srv/../etc"), None; "a parent directory")]
    #[test_case(json!("a b:/srv"), None; "two words")]
    #[test_case(json!({ "path": "/mnt/x", "where": 1 }), None; "unknown")]
    #[test_case(json!(3), None; "a number")]
    fn reads_destinations(value: Value, wanted: Option<(&str, &str, bool)>) {
        let wanted = wanted.map(|(host, path, anywhere)| match host {
            "" => Place::Directory { path: path.into(), anywhere },
            host => Place::Host { host: host.into(), path: path.into() },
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
    #[test_case(json!("s3://backups/site b"), "prefix has ' '; use only"; "a space in a prefix")]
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
}
