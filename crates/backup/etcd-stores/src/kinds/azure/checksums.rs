//! Gives each upload a checksum that the service verifies. `object_store` sends none, and a signature of Azure does not cover the body.

use crate::http::Transport;
use base64::prelude::{BASE64_STANDARD, Engine};
use http::header::{AUTHORIZATION, CONTENT_LENGTH};
use http::{HeaderValue, Method};
use http_body_util::BodyExt;
use md5::{Digest, Md5};
use object_store::ClientOptions;
use object_store::azure::{AzureAccessKey, AzureAuthorizer, AzureCredential};
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};
use std::sync::Arc;

/// Stands between `object_store` and the transport.
#[derive(Clone, Debug)]
pub(super) struct WithChecksums {
    transport: Transport,
    account: String,
    /// The key of the account, if that signs the requests. Its signature covers the checksum, so it has to be made again.
    key: Option<Arc<AzureCredential>>,
}

impl WithChecksums {
    pub(super) fn new(transport: &Transport, account: &str, key: Option<&str>) -> object_store::Result<Self> {
        let key = key.map(AzureAccessKey::try_new).transpose()?.map(AzureCredential::AccessKey).map(Arc::new);
        Ok(Self { transport: transport.clone(), account: account.to_owned(), key })
    }

    async fn add_checksum(&self, request: &mut HttpRequest) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
        let mut body = request.body().clone().collect().await?.to_bytes();
        // A commit is repeated if its answer is lost, and its blocks are then no longer uncommitted.
        if request.uri().query().is_some_and(|query| query.contains("comp=blocklist")) {
            body = str::from_utf8(&body)?.replace("Uncommitted>", "Latest>").into();
            request.headers_mut().insert(CONTENT_LENGTH, body.len().into());
            *request.body_mut() = body.clone().into();
        }

        let checksum = HeaderValue::try_from(BASE64_STANDARD.encode(Md5::digest(body)))?;
        request.headers_mut().insert("Content-MD5", checksum);

        if let Some(key) = &self.key {
            request.headers_mut().remove(AUTHORIZATION);
            AzureAuthorizer::new(key, &self.account).try_authorize(request)?;
        }
        Ok(())
    }
}

#[async_trait::async_trait]
impl HttpService for WithChecksums {
    async fn call(&self, mut request: HttpRequest) -> Result<HttpResponse, HttpError> {
        if request.method() == Method::PUT {
            let added = self.add_checksum(&mut request).await;
            added.map_err(|error| HttpError::new(HttpErrorKind::Unknown, std::io::Error::other(error)))?;
        }
        self.transport.call(request).await
    }
}

impl HttpConnector for WithChecksums {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}
