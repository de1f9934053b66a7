//! A prefix in a bucket of S3, or of a compatible store.

/// The settings of a destination.
mod bucket;
/// Signed requests, and the causes of their failures.
mod client;
/// Lists a bucket.
mod listing;
/// Keys from a profile, or for a web identity.
mod profile;
/// Buckets that keep what is deleted.
mod versioning;

use crate::content::ObjectContent;
use crate::http::ObjectClient;
use crate::kind::{MainOption, StoreKind};
use crate::pack::Digest;
use crate::store::{ObjectVersion, Objects, Store, StorePage, WriteTimes};
use client::Client;
use etcd_errors::Failure;
use object_store::ObjectStoreExt;
use std::io::Read;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

pub(super) const KIND: StoreKind = StoreKind {
    start: "s3://",
    notation: "s3://BUCKET/PREFIX",
    options: bucket::OPTIONS,
    main_options: MAIN_OPTIONS,
    sends_secret: false,
    user_login: || profile::has_default().then_some(("profile", "default")),
    address: |place| bucket::Bucket::of(place).and(place.bucket_address()),
    fingerprint: bucket::fingerprint,
    open: |place, below, access| Ok(Box::new(Client::new(&place.below(below), access)?)),
};

#[rustfmt::skip]
const MAIN_OPTIONS: &[MainOption] = &[
    MainOption { name: "endpoint", value: "URL", about: "The store, if that is not AWS", variables: &["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"] },
    MainOption { name: "region", value: "REGION", about: "The region of the bucket", variables: &["AWS_REGION", "AWS_DEFAULT_REGION"] },
    MainOption { name: "ca", value: "FILE", about: "The CAs of the store, instead of the system's", variables: &["AWS_CA_BUNDLE"] },
];

impl Store for Client {
    fn page(&self, start: &str, after: &str) -> Result<StorePage, Failure> {
        self.current_page(start, after)
    }

    /// With tokens, because some stores ignore `start-after`.
    fn list(&self) -> Result<Objects, Failure> {
        self.current()
    }

    fn write_times(&self) -> Result<WriteTimes, Failure> {
        self.current_times()
    }

    fn read(&self, name: &str, version: Option<&str>) -> Result<Box<dyn Read + '_>, Failure> {
        Ok(self.download(self.get_object(name, version)?))
    }

    fn write(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        // The store checks each part against the SHA-256 in its signed request.
        let (digest, put) = self.upload(name, content)?;
        self.got_version.store(put.version.is_some_and(|id| id != "null"), Ordering::Relaxed);
        Ok(digest)
    }

    fn delete(&self, names: &[String]) -> Result<(), Failure> {
        self.delete_all(names)
    }

    /// Begins an upload and aborts it, which leaves no object.
    fn check_writable(&self) -> Result<(), Failure> {
        let mut upload = self.call("upload to", self.store.put_multipart(&self.key("quorum.etcd.trial")))?;
        // Keys that may not abort can still upload, and there are no parts that would stay.
        let _ = self.call("abort an upload to", upload.abort());
        Ok(())
    }

    fn allow(&mut self, time: Duration) {
        self.http.until = Instant::now() + time;
    }

    fn earlier_versions(&self, start: &str) -> Result<Vec<ObjectVersion>, Failure> {
        self.noncurrent(start)
    }

    fn retention_warning(&self) -> Option<String> {
        self.versioning_warning()
    }

    fn was_denied(&self) -> bool {
        self.http.was_denied.load(Ordering::Relaxed)
    }
}
