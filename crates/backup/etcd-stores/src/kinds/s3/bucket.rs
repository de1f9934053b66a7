//! The settings of a destination in S3.

use crate::place::StorePlace;

pub(super) const OPTIONS: &[&str] = &[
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

/// A prefix in a bucket, and how to reach it.
#[derive(Clone, derive_more::Display)]
#[display("s3://{name}{}{prefix}", if prefix.is_empty() { "" } else { "/" })]
pub(super) struct Bucket {
    /// The bucket.
    pub(super) name: String,
    /// Without a slash at either end; may be empty.
    pub(super) prefix: String,
    /// The URL of the store, if that is not AWS.
    pub(super) endpoint: Option<String>,
    /// The region.
    pub(super) region: Option<String>,
    /// Whether the bucket is in the path of URLs, and not in their host name.
    pub(super) path_style: bool,
    /// `AES256`, `aws:kms` or `aws:kms:dsse`.
    pub(super) server_side_encryption: Option<String>,
    /// The key for the latter two.
    pub(super) kms_key_id: Option<String>,
    /// Whether uploads have a checksum header, which object lock requires and some stores reject.
    pub(super) checksum: bool,
}

impl Bucket {
    /// The region for which requests are signed.
    pub(super) fn region(&self) -> &str {
        self.region.as_deref().unwrap_or("us-east-1")
    }

    /// The URL of the whole bucket.
    pub(super) fn url(&self) -> String {
        let store = self.endpoint.clone().unwrap_or_else(|| format!("https://s3.{}.amazonaws.com", self.region()));
        if self.path_style {
            format!("{store}/{}", self.name)
        } else {
            store.replacen("://", &format!("://{}.", self.name), 1)
        }
    }

    pub(super) fn of(place: &StorePlace) -> Result<Self, String> {
        let (options, (name, prefix)) = (&place.options, place.bucket_and_prefix());

        let endpoint = place.endpoint()?;
        let kms_key_id = options.text("kms_key_id")?;
        let encryption = options.choice("server_side_encryption", &["AES256", "aws:kms", "aws:kms:dsse"])?;

        Ok(Self {
            name: name.to_owned(),
            prefix,
            // A certificate for *.s3.amazonaws.com does not cover a name with dots.
            path_style: options.flag("path_style")?.unwrap_or(endpoint.is_some() || name.contains('.')),
            region: options.text("region")?,
            server_side_encryption: encryption.or_else(|| kms_key_id.as_ref().map(|_| "aws:kms".to_owned())),
            checksum: options.flag("checksum")?.unwrap_or(false),
            endpoint,
            kms_key_id,
        })
    }
}

pub(super) fn fingerprint(place: &StorePlace) -> serde_json::Value {
    Bucket::of(place).ok().map(|bucket| [bucket.endpoint, bucket.server_side_encryption, bucket.kms_key_id]).into()
}
