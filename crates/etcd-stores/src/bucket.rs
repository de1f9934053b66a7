//! A client of an object store, for code that does not run in an async runtime.

use crate::Credentials;
use ansible_protocol::{ErrorKind, Failure};
use etcd_variables::Bucket;
use futures_util::{StreamExt, TryStreamExt};
use object_store::aws::{AmazonS3, AmazonS3Builder, Checksum};
use object_store::client::{HttpClient, HttpConnector};
use object_store::path::Path as Key;
use object_store::{BackoffConfig, ClientOptions, ObjectStore, ObjectStoreExt, RetryConfig};
use secrecy::ExposeSecret;
use std::error::Error;
use std::io::{self, Read};
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;

const CONNECT: Duration = Duration::from_secs(10);
/// How long a store may be silent. That includes the time that a part takes to arrive there.
const SILENCE: Duration = Duration::from_secs(180);
/// Asked directly, and only with `instance_credentials`.
const METADATA_SERVICE: &str = "169.254.169.254";

/// A prefix in a bucket.
pub struct Client {
    pub(crate) store: AmazonS3,
    pub(crate) runtime: Runtime,
    bucket: Bucket,
    /// Some stores repeat it in their errors.
    access_key_id: Option<String>,
    /// When all calls must have ended.
    until: Instant,
}

/// The client of `object_store` itself would take a proxy from the environment.
#[derive(Debug)]
struct Connector(reqwest::Client);

impl HttpConnector for Connector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.0.clone()))
    }
}

impl Connector {
    fn new(bucket: &Bucket) -> reqwest::Result<Self> {
        // It fails only if there is one already.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let mut builder = reqwest::Client::builder().no_proxy().connect_timeout(CONNECT).read_timeout(SILENCE);
        builder = builder
            .redirect(reqwest::redirect::Policy::none())
            .user_agent(concat!("quorum.etcd/", env!("CARGO_PKG_VERSION")));
        if let Some(proxy) = &bucket.proxy {
            builder =
                builder.proxy(reqwest::Proxy::all(proxy)?.no_proxy(reqwest::NoProxy::from_string(METADATA_SERVICE)));
        }
        // Without TLS, the host need not have any CA.
        if bucket.ca.is_some()
            || bucket.proxy.is_none() && bucket.endpoint.as_ref().is_some_and(|url| url.starts_with("http://"))
        {
            builder = builder.tls_certs_only(reqwest::Certificate::from_pem_bundle(
                bucket.ca.as_deref().unwrap_or_default().as_bytes(),
            )?);
        }
        builder.build().map(Self)
    }
}

impl Client {
    /// Connects to nothing yet.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option` without credentials, or with settings that cannot be used.
    pub fn new(bucket: &Bucket, credentials: &[Credentials], until: Instant) -> Result<Self, Failure> {
        let invalid = |error: &dyn Error| Failure::invalid_option(format!("cannot use {bucket}: {}", deepest(error)));
        let retry = RetryConfig { backoff: BackoffConfig::default(), max_retries: 4, retry_timeout: SILENCE };
        let mut builder = AmazonS3Builder::new()
            .with_bucket_name(&bucket.name)
            .with_virtual_hosted_style_request(!bucket.path_style)
            .with_http_connector(Connector::new(bucket).map_err(|error| invalid(&error))?)
            .with_disable_bulk_delete(true)
            .with_retry(retry);
        let keys = Credentials::of(credentials, bucket).filter(|_| !bucket.instance_credentials);
        if let Some(keys) = keys {
            builder = builder
                .with_access_key_id(keys.access_key_id.trim())
                .with_secret_access_key(keys.secret_access_key.expose_secret().trim());
        } else if !bucket.instance_credentials {
            return Err(Failure::invalid_option(format!(
                "there are no keys for {bucket}: set etcd_backup_credentials, or give the destination instance_credentials: true"
            )));
        }
        let in_host = |url: &String| {
            if bucket.path_style { url.clone() } else { url.replacen("://", &format!("://{}.", bucket.name), 1) }
        };
        let settings = [
            ("aws_endpoint", bucket.endpoint.as_ref().map(in_host)),
            ("aws_region", bucket.region.clone()),
            (
                "aws_session_token",
                keys.and_then(|keys| keys.session_token.as_ref()).map(|token| token.expose_secret().trim().to_owned()),
            ),
            ("aws_server_side_encryption", bucket.server_side_encryption.clone()),
            ("aws_sse_kms_key_id", bucket.kms_key_id.clone()),
        ];
        for (key, value) in settings.into_iter().filter_map(|(key, value)| Some((key, value?))) {
            builder = builder.with_config(key.parse().map_err(|error| invalid(&error))?, value);
        }
        if bucket.checksum {
            builder = builder.with_checksum_algorithm(Checksum::SHA256);
        }
        Ok(Self {
            store: builder.build().map_err(|error| invalid(&error))?,
            runtime: tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .map_err(|error| invalid(&error))?,
            bucket: bucket.clone(),
            access_key_id: keys.map(|keys| keys.access_key_id.clone()).filter(|id| !id.is_empty()),
            until,
        })
    }

    pub(crate) fn key(&self, name: &str) -> Key {
        Key::from(format!("{}/{name}", self.bucket.prefix))
    }

    /// The address of an object.
    #[must_use]
    pub fn address(&self, name: &str) -> String {
        format!("{}/{name}", self.bucket)
    }

    /// Waits for a call. `what` is followed by the prefix in its failure.
    pub(crate) fn call<T>(
        &self,
        what: &str,
        call: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, Failure> {
        let failed = |kind, cause: String| Failure::new(kind, format!("cannot {what} {}: {cause}", self.bucket));
        match self.runtime.block_on(async { tokio::time::timeout_at(self.until.into(), call).await }) {
            Ok(answer) => answer.map_err(|error| failed(ErrorKind::Io, self.cause(&error))),
            Err(_) => Err(failed(
                ErrorKind::Timeout,
                "the store has not finished in time; check it, or increase etcd_backup_timeout".into(),
            )),
        }
    }

    /// The names and sizes of all objects directly below the prefix.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the cause.
    pub fn list(&self) -> Result<Vec<(String, u64)>, Failure> {
        let listed = self.call("list", self.store.list_with_delimiter(Some(&self.key(""))))?;
        Ok(listed
            .objects
            .iter()
            .filter_map(|object| Some((object.location.filename()?.to_owned(), object.size)))
            .collect())
    }

    /// Deletes objects, up to the first one that the store does not let go.
    ///
    /// # Errors
    ///
    /// Like [`Self::list`].
    pub fn delete(&self, names: &[String]) -> Result<(), Failure> {
        let delete = async |name: &String| match self.store.delete(&self.key(name)).await {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            deleted => deleted,
        };
        self.call(
            "delete old copies in",
            futures_util::stream::iter(names).map(delete).buffer_unordered(8).try_collect(),
        )
    }

    /// The content of an object, as it arrives.
    pub(crate) fn open(&self, name: &str) -> Result<impl Read + '_, Failure> {
        let mut stream = self.call(&format!("read {name} in"), self.store.get(&self.key(name)))?.into_stream();
        let next = move || {
            let chunk =
                self.runtime.block_on(stream.try_next()).map_err(|error| io::Error::other(self.cause(&error)))?;
            Ok(chunk.map(Vec::from))
        };
        Ok(Chunks { next, current: io::Cursor::default() })
    }

    /// The code and the message of the store, or why it was not reached. The rest of its answer may have keys and signed requests.
    fn cause(&self, error: &object_store::Error) -> String {
        let text = error.to_string();
        let element = |name: &str| Some(text.split_once(&format!("<{name}>"))?.1.split_once('<')?.0);
        let Some(code) = element("Code") else {
            let store = self.bucket.endpoint.as_deref().unwrap_or("the store");
            let cause: String = deepest(error).chars().take(300).collect();
            let next = if cause.contains("certificate") {
                "set ca in its destination"
            } else {
                "check that it runs, and endpoint, region and proxy in its destination"
            };
            return format!("{store} does not answer as expected ({cause}): {next}");
        };
        let next = match code {
            "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "ExpiredToken" | "InvalidToken" | "AccessDenied" => {
                "; check etcd_backup_credentials, and what those keys may do"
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

fn deepest(mut error: &dyn Error) -> String {
    while let Some(source) = error.source() {
        error = source;
    }
    error.to_string()
}

/// Reads what a function returns piece by piece.
struct Chunks<F> {
    next: F,
    current: io::Cursor<Vec<u8>>,
}

impl<F: FnMut() -> io::Result<Option<Vec<u8>>>> Read for Chunks<F> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.current.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            let Some(chunk) = (self.next)()? else { return Ok(0) };
            self.current = io::Cursor::new(chunk);
        }
    }
}
