//! Resumable uploads, which `object_store` does not have. With them, the service verifies a checksum of the whole object before that gets
//! its name. They also need no permission but to create objects, and a killed one leaves no parts that cost money.

use super::Client;
use crate::content::ObjectContent;
use crate::http::{ObjectClient, exchange, generic, in_parts};
use crate::pack::Digest;
use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use crc_fast::CrcAlgorithm;
use etcd_errors::Failure;
use http::header::{CONTENT_LENGTH, CONTENT_RANGE, CONTENT_TYPE, LOCATION, RANGE};
use http::request::Builder;
use http::{Method, Request, Response, StatusCode};
use object_store::Result as Answer;
use serde_json::{Value, json};
use std::time::Duration;

/// How often a part is sent while the service stores nothing more of it.
const ATTEMPTS: usize = 5;

/// An upload that has begun.
pub(super) struct Upload<'a> {
    client: &'a Client,
    /// Where its parts go. Whoever has this can complete it.
    session: String,
}

impl<'a> Upload<'a> {
    pub(super) fn begin(client: &'a Client, name: &str) -> Result<Self, Failure> {
        let (endpoint, bucket) = (&client.endpoint, client.http.place.bucket_and_prefix().0);
        let request = Request::post(format!("{endpoint}/upload/storage/v1/b/{bucket}/o?uploadType=resumable"));
        let object = json!({ "name": client.key(name).as_ref(), "contentType": "application/octet-stream" });

        let begin = async {
            let token = client.store.credentials().get_credential().await?;
            let request = request.header("Authorization", format!("Bearer {}", token.bearer));
            let response =
                ask(client, request.header(CONTENT_TYPE, "application/json"), object.to_string().into()).await?;
            let session = response.headers().get(LOCATION).and_then(|session| session.to_str().ok());
            session.map(str::to_owned).ok_or_else(|| generic("its answer names no upload"))
        };
        Ok(Self { client, session: client.call("upload to", begin)? })
    }

    /// Sends the content while it is packed. The last part completes the object, so it waits until the packing has succeeded.
    pub(super) fn send(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        let sent = in_parts(name, content, |mut parts, packer| {
            let (mut offset, mut checksum) = (0, crc_fast::Digest::new(CrcAlgorithm::Crc32Iscsi));
            let mut part = Bytes::from(parts.blocking_recv().unwrap_or_default());
            checksum.update(&part);
            while let Some(next) = parts.blocking_recv() {
                offset = self.client.call("upload to", self.send_part(offset, part, None))?;
                part = next.into();
                checksum.update(&part);
            }

            let digest = packer.finish()?;
            let checksum = BASE64_STANDARD.encode((checksum.finalize() as u32).to_be_bytes());
            self.client.call("upload to", self.send_part(offset, part, Some(&checksum))).map(|_| digest)
        });
        sent.inspect_err(|_| self.cancel())
    }

    /// Returns the offset of the next part. The last one has the `checksum` of the whole object.
    async fn send_part(&self, offset: usize, part: Bytes, checksum: Option<&str>) -> Answer<usize> {
        let end = offset + part.len();
        let total = checksum.map_or_else(|| "*".to_owned(), |_| end.to_string());

        // The service may store less than it has received.
        let mut stored = offset;
        for _ in 0..ATTEMPTS {
            let range = if stored < end { format!("{stored}-{}", end - 1) } else { "*".to_owned() };
            let mut request = Request::put(&self.session).header(CONTENT_RANGE, format!("bytes {range}/{total}"));
            if let Some(checksum) = checksum {
                request = request.header("X-Goog-Hash", format!("crc32c={checksum}"));
            }

            let response = ask(self.client, request, part.slice(stored - offset..)).await?;
            if response.status().is_success() {
                let object: Value = serde_json::from_slice(response.body()).unwrap_or_default();
                let is_same = checksum.is_some_and(|checksum| object["crc32c"] == checksum);
                return if is_same { Ok(end) } else { Err(generic("the stored object has another checksum")) };
            }
            stored = stored_bytes(&response).clamp(offset, end);
            if stored == end && checksum.is_none() {
                return Ok(end);
            }
        }
        Err(generic("it does not store all of a part"))
    }

    /// The service would forget it after a week.
    pub(super) fn cancel(&self) {
        let cancel = ask(self.client, Request::delete(&self.session), Bytes::new());
        let _ = self.client.http.runtime.block_on(async { tokio::time::timeout(Duration::from_secs(5), cancel).await });
    }
}

/// From a header such as `Range: bytes=0-42`.
fn stored_bytes(response: &Response<Bytes>) -> usize {
    let last = || response.headers().get(RANGE)?.to_str().ok()?.rsplit('-').next()?.parse::<usize>().ok();
    last().map_or(0, |last| last + 1)
}

/// Sends a request. A rejection gets the form of those of the XML API, which `object_store` uses.
async fn ask(client: &Client, request: Builder, body: Bytes) -> Answer<Response<Bytes>> {
    let request = request.header(CONTENT_LENGTH, body.len()).body(body.into()).map_err(generic)?;
    let is_part = request.method() == Method::PUT;
    let response = exchange(&client.http.transport, request).await?;
    let code = match response.status() {
        // 308 asks for the next part.
        status if status.is_success() || status == StatusCode::PERMANENT_REDIRECT => return Ok(response),
        StatusCode::UNAUTHORIZED => "AuthenticationRequired".to_owned(),
        StatusCode::FORBIDDEN => "AccessDenied".to_owned(),
        StatusCode::NOT_FOUND | StatusCode::GONE if is_part => "UploadLost".to_owned(),
        StatusCode::NOT_FOUND => "NoSuchBucket".to_owned(),
        status => status.to_string(),
    };
    let rejection: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    let message = rejection["error"]["message"].as_str().unwrap_or("the upload was rejected");
    Err(generic(format!("<Code>{code}</Code><Message>{message}</Message>")))
}
