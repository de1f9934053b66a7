//! A client of a bucket: signed requests, and the causes of their failures.

use super::bucket::Bucket;
use super::profile;
use crate::credentials::Credentials;
use crate::http::{HttpCalls, ObjectClient, RETRY, element, unanswered};
use crate::place::StorePlace;
use crate::store::StoreAccess;
use etcd_errors::{Failure, Fault, quoted};
use etcd_http::root_cause;
use object_store::aws::{AmazonS3, AmazonS3Builder, Checksum};
use object_store::{GetOptions, GetResult, ObjectStore};
use std::error::Error;
use std::sync::atomic::{AtomicBool, Ordering};

/// A prefix in a bucket.
pub(crate) struct Client {
    pub(super) store: AmazonS3,
    pub(super) http: HttpCalls,
    pub(super) bucket: Bucket,
    /// Whether the store has given an upload the ID of a version.
    pub(super) got_version: AtomicBool,
    /// Some stores repeat it in their errors.
    access_key_id: Option<String>,
}

/// The settings of `object_store` that have a value for this bucket.
fn optional_settings(bucket: &Bucket, keys: Option<&Credentials>) -> impl Iterator<Item = (&'static str, String)> {
    let endpoint = if bucket.path_style { bucket.endpoint.clone() } else { Some(bucket.url()) };
    let field = |name: &str| keys?.field(name).map(str::to_owned);
    let settings = [
        ("aws_endpoint", endpoint),
        ("aws_metadata_endpoint", std::env::var("AWS_EC2_METADATA_SERVICE_ENDPOINT").ok()),
        ("aws_region", bucket.region.clone()),
        ("aws_access_key_id", field("access_key_id")),
        ("aws_secret_access_key", field("secret_access_key")),
        ("aws_session_token", field("session_token")),
        ("aws_server_side_encryption", bucket.server_side_encryption.clone()),
        ("aws_sse_kms_key_id", bucket.kms_key_id.clone()),
    ];
    settings.into_iter().filter_map(|(key, value)| Some((key, value?)))
}

impl Client {
    /// Connects to nothing yet.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option` without credentials, or with settings that cannot be used.
    pub(super) fn new(place: &StorePlace, access: StoreAccess<'_>) -> Result<Self, Failure> {
        let keys = Credentials::usable(access.credentials, place)?;
        let place = &profile::completed(place, keys)?;
        let bucket = &Bucket::of(place).map_err(|problem| place.unusable(problem))?;
        let invalid = |error: &dyn Error| place.unusable(root_cause(error));
        let http = HttpCalls::new(place, &bucket.url(), access)?;
        let mut builder = AmazonS3Builder::new()
            .with_bucket_name(&bucket.name)
            .with_virtual_hosted_style_request(!bucket.path_style)
            .with_http_connector(http.transport.clone())
            .with_disable_bulk_delete(true)
            .with_retry(RETRY);

        if url::Url::parse(&bucket.url()).is_err() || !bucket.region().bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(place.unusable(format_args!(
                "its endpoint and region yield no valid request to {}; an endpoint with an IP address needs path_style: true",
                bucket.url()
            )));
        }

        for (key, value) in optional_settings(bucket, keys) {
            builder = builder.with_config(key.parse().map_err(|error| invalid(&error))?, value);
        }
        if let Some(provider) = keys.and_then(|keys| profile::provider(keys, bucket, &http.transport)) {
            builder = builder.with_credentials(provider);
        }
        if bucket.checksum {
            builder = builder.with_checksum_algorithm(Checksum::SHA256);
        }

        Ok(Self {
            store: builder.build().map_err(|error| invalid(&error))?,
            bucket: bucket.clone(),
            access_key_id: keys.and_then(|keys| keys.field("access_key_id")).map(str::to_owned),
            got_version: AtomicBool::new(false),
            http,
        })
    }

    /// Asks for an object, or for one of its versions.
    pub(super) fn get_object(&self, name: &str, version: Option<&str>) -> Result<GetResult, Failure> {
        let (key, options) =
            (self.key(name), GetOptions { version: version.map(str::to_owned), ..GetOptions::default() });
        let get = async {
            match self.store.get_opts(&key, options).await {
                Err(error) if element(&error.to_string(), "Code") == Some("InvalidObjectState") => Ok(None),
                answer => answer.map(Some),
            }
        };
        self.call(&format!("read {name} in"), get)?.ok_or_else(|| self.archived(name, version))
    }

    /// The failure to read an object that a lifecycle rule has moved to Glacier, or to a like class of another store.
    fn archived(&self, name: &str, version: Option<&str>) -> Failure {
        let (bucket, key) = (&self.bucket, self.key(name));
        let flags = [
            ("bucket", Some(bucket.name.as_str())),
            ("key", Some(key.as_ref())),
            ("version-id", version),
            ("endpoint-url", bucket.endpoint.as_deref()),
            ("region", bucket.region.as_deref()),
        ];
        let flags = flags.into_iter().filter_map(|(flag, value)| Some(format!(" --{flag} {}", quoted(value?))));

        let msg = format!(
            "cannot read {name} in {bucket}: it is in an archive storage class such as Glacier (InvalidObjectState); have the store \
             restore it, which may take hours, and then try again: aws s3api restore-object{} --restore-request Days=7",
            flags.collect::<String>()
        );
        Failure::new(Fault::Io, msg)
    }
}

impl ObjectClient for Client {
    fn store(&self) -> &dyn ObjectStore {
        &self.store
    }

    fn http(&self) -> &HttpCalls {
        &self.http
    }

    /// The code and the message of the store, or why it was not reached.
    fn cause(&self, error: &object_store::Error) -> String {
        if let object_store::Error::Generic { store: profile::LOGIN, source } = error {
            return source.to_string();
        }
        let text = error.to_string();
        let element = |name: &str| element(&text, name);
        self.http.was_denied.store(element("Code") == Some("AccessDenied"), Ordering::Relaxed);
        let Some(code) = element("Code") else {
            if self.http.place.has_instance_credentials() && text.contains("/latest/") {
                return self.http.without_instance_keys(error);
            }
            return unanswered(self.bucket.endpoint.as_deref().unwrap_or("the store"), error, "endpoint, region");
        };
        let next = match code {
            "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "ExpiredToken" | "InvalidToken" | "AccessDenied" => {
                &self.http.check_login()
            }
            "InvalidRequest" | "MissingContentMD5" if text.contains("MD5") => {
                "; a bucket with object lock needs checksum: true in its destination"
            }
            "NoSuchBucket" => "; create the bucket, or correct its name",
            "NoSuchKey" => "; the tag etcd_list shows what there is",
            "AuthorizationHeaderMalformed" | "PermanentRedirect" => "; check region in its destination",
            _ => "",
        };
        let message = element("Message").unwrap_or_default().trim_end_matches('.');
        format!(
            "{code}: {}{next}",
            self.access_key_id.as_ref().map_or_else(|| message.to_owned(), |id| message.replace(id, "(the key)"))
        )
    }
}
