//! A prefix in a bucket of Google Cloud Storage.

/// Resumable uploads.
mod upload;

use crate::content::ObjectContent;
use crate::credentials::Credentials;
use crate::http::{HttpCalls, ObjectClient, PagedClient, RETRY, element, unanswered};
use crate::kind::{MainOption, StoreKind};
use crate::pack::Digest;
use crate::place::StorePlace;
use crate::store::StoreAccess;
use etcd_errors::{Advice, Failure};
use object_store::gcp::{GoogleCloudStorage, GoogleCloudStorageBuilder};
use object_store::list::PaginatedListStore;
use object_store::{Error, ObjectStore};
use serde_json::Value;
use std::sync::atomic::Ordering;

pub(super) const KIND: StoreKind = StoreKind {
    start: "gs://",
    notation: "gs://BUCKET/PREFIX",
    options: &["endpoint", "ca", "proxy", "instance_credentials"],
    main_options: &[MainOption {
        name: "endpoint",
        value: "URL",
        about: "The store, if that is not Google's",
        variables: &[],
    }],
    sends_secret: true,
    user_login: || None,
    address: |place| place.endpoint().and(place.bucket_address()),
    fingerprint: |place| place.endpoint().ok().into(),
    open: |place, below, access| Ok(Box::new(Client::new(&place.below(below), access)?)),
};

struct Client {
    store: GoogleCloudStorage,
    http: HttpCalls,
    endpoint: String,
}

impl Client {
    fn new(place: &StorePlace, access: StoreAccess<'_>) -> Result<Self, Failure> {
        let endpoint = place.endpoint().map_err(|problem| place.unusable(problem))?;
        let endpoint = endpoint.unwrap_or_else(|| "https://storage.googleapis.com".into());
        let http = HttpCalls::new(place, &endpoint, access)?;
        let builder = GoogleCloudStorageBuilder::new()
            .with_bucket_name(place.bucket_and_prefix().0)
            .with_base_url(&endpoint)
            .with_http_connector(http.transport.clone())
            .with_retry(RETRY);

        let store = match Credentials::usable(access.credentials, place)?
            .and_then(|keys| keys.field("service_account_key"))
        {
            // The error may quote the key.
            Some(key) => builder.with_service_account_key(key).build().map_err(|_| wrong_key(place, key)),
            None => builder.build().map_err(|_| {
                place.unusable("this user's login of gcloud cannot be used: run gcloud auth application-default login")
            }),
        };
        Ok(Self { store: store?, http, endpoint })
    }
}

fn wrong_key(place: &StorePlace, key: &str) -> Failure {
    let address = place.address.as_str();
    let next_step = match serde_json::from_str::<Value>(key).unwrap_or_default()["type"].as_str() {
        Some("authorized_user") => {
            let option = Advice::SetStoreOption { address, name: "instance_credentials", value: "true" };
            format!("it is a login of gcloud; leave it out, and give the destination {option}")
        }
        Some("external_account") => "identity federation is not supported, so create such a key".into(),
        _ => "give the whole JSON file that gcloud iam service-accounts keys create writes".into(),
    };
    place.unusable(format_args!("{} has no key of a service account: {next_step}", Advice::SetStoreLogin(address)))
}

impl ObjectClient for Client {
    fn store(&self) -> &dyn ObjectStore {
        &self.store
    }

    fn http(&self) -> &HttpCalls {
        &self.http
    }

    fn cause(&self, error: &Error) -> String {
        let text = error.to_string();
        let code = element(&text, "Code");
        let is_denied = matches!(error, Error::PermissionDenied { .. }) || code == Some("AccessDenied");
        self.http.was_denied.store(is_denied, Ordering::Relaxed);

        let next = match code {
            _ if text.contains("/computeMetadata/") => return self.http.without_instance_keys(error),
            Some("AccessDenied" | "AuthenticationRequired" | "InvalidSecurity") => &self.http.check_login(),
            Some("NoSuchBucket") => "; create the bucket, or correct its name",
            Some("NoSuchKey") => "; the tag etcd_list shows what there is",
            Some("UploadLost") => "; the service has forgotten this upload, so try again",
            Some(_) => "",
            None if text.contains("/token") => return "the login of gcloud gives no token: renew it".into(),
            None if matches!(error, Error::NotFound { .. }) => return "it is not there".into(),
            None => return unanswered(&self.endpoint, error, "endpoint"),
        };
        // The details name the permission that is missing.
        let message = element(&text, "Details").or(element(&text, "Message")).unwrap_or_default();
        format!("{}: {}{next}", code.unwrap_or_default(), message.trim_end_matches('.'))
    }
}

impl PagedClient for Client {
    fn pages(&self) -> &dyn PaginatedListStore {
        &self.store
    }

    fn http_mut(&mut self) -> &mut HttpCalls {
        &mut self.http
    }

    fn put(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        upload::Upload::begin(self, name)?.send(name, content)
    }

    fn try_upload(&self, name: &str) -> Result<(), Failure> {
        upload::Upload::begin(self, name).map(|upload| upload.cancel())
    }
}
