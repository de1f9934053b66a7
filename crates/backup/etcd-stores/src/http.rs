//! What the kinds that speak HTTP share: the options `ca` and `proxy`, time limits, and waiting in code that has no async runtime.

/// Services that `object_store` knows.
mod objects;
/// Services that `object_store` also lists.
mod paged;
/// Cuts content into parts.
mod parts;
/// Connections, and retries.
mod transport;

pub(crate) use objects::{ObjectClient, RETRY, generic};
pub(crate) use paged::PagedClient;
pub(crate) use parts::in_parts;
pub(crate) use transport::Transport;

use crate::place::StorePlace;
use crate::store::StoreAccess;
use bytes::Bytes;
use etcd_errors::{Advice, Failure, Fault, Setting};
use etcd_http::root_cause;
use futures_util::{Stream, TryStreamExt};
use object_store::client::{HttpRequest, HttpService};
use std::error::Error;
use std::io::{self, Read};
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;

/// The calls to one store.
pub(crate) struct HttpCalls {
    /// Sends single requests, and is the connector for a client of `object_store`.
    pub(crate) transport: Transport,
    pub(crate) runtime: Runtime,
    /// When all calls must have ended.
    pub(crate) until: Instant,
    /// How long a download may pause. It has no limit as a whole.
    limit: Duration,
    pub(crate) place: StorePlace,
    /// Whether the last failure was that the keys lack a permission.
    pub(crate) was_denied: AtomicBool,
}

impl HttpCalls {
    /// Connects to nothing yet. `server` is the URL that requests go to.
    pub(crate) fn new(place: &StorePlace, server: &str, access: StoreAccess<'_>) -> Result<Self, Failure> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        Ok(Self {
            transport: Transport::new(&place.options, server, access).map_err(|problem| place.unusable(problem))?,
            runtime: runtime.map_err(|error| place.unusable(error))?,
            until: Instant::now() + access.timeout,
            limit: access.timeout,
            place: place.clone(),
            was_denied: AtomicBool::new(false),
        })
    }

    /// Waits for a call, whose error is its cause. Its failure reads "cannot {what} {address}: {cause}".
    pub(crate) fn wait<T>(&self, what: &str, call: impl Future<Output = Result<T, String>>) -> Result<T, Failure> {
        let failed = |kind, cause: String| Failure::new(kind, format!("cannot {what} {}: {cause}", self.place));
        match self.runtime.block_on(async { tokio::time::timeout_at(self.until.into(), call).await }) {
            Ok(answer) => answer.map_err(|cause| failed(Fault::Io, cause)),
            Err(_) => Err(failed(Fault::Timeout, self.lateness())),
        }
    }

    /// The next step after the store has rejected a login.
    pub(crate) fn check_login(&self) -> String {
        format!("; check {}, and what those keys may do", Advice::SetStoreLogin(self.place.kind().start))
    }

    /// The cause if the machine's metadata service has failed.
    pub(crate) fn without_instance_keys(&self, error: &dyn Error) -> String {
        let (cause, login) = (root_cause(error), Advice::SetStoreLogin(&self.place.address));
        format!("this machine's metadata service gives no keys ({cause:.300}): set {login} for {}", self.place)
    }

    /// Reads the body of a response as it arrives.
    pub(crate) fn download<S: Stream<Item = Result<Vec<u8>, String>> + Unpin>(&self, body: S) -> Download<'_, S> {
        Download { calls: self, body, chunk: io::Cursor::default() }
    }

    fn lateness(&self) -> String {
        let fault = self.transport.last_fault().map(|fault| format!(" (last error: {fault})")).unwrap_or_default();
        format!("the store has not finished in time{fault}; check it, or increase {}", Setting::BackupTimeout)
    }
}

/// The body of a response.
pub(crate) struct Download<'a, S> {
    calls: &'a HttpCalls,
    body: S,
    chunk: io::Cursor<Vec<u8>>,
}

impl<S: Stream<Item = Result<Vec<u8>, String>> + Unpin> Read for Download<'_, S> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.chunk.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }

            let HttpCalls { runtime, limit, .. } = self.calls;
            let next = runtime.block_on(async { tokio::time::timeout(*limit, self.body.try_next()).await });
            let next = next.unwrap_or_else(|_| Err(self.calls.lateness())).map_err(io::Error::other)?;
            let Some(chunk) = next else { return Ok(0) };
            self.chunk = io::Cursor::new(chunk);
        }
    }
}

/// Sends a request that `object_store` does not know, and returns the whole response.
pub(crate) async fn exchange(
    service: &impl HttpService,
    request: HttpRequest,
) -> object_store::Result<http::Response<Bytes>> {
    let mut attempts = 0;
    loop {
        let (head, body) = service.call(request.clone()).await.map_err(generic)?.into_parts();
        match body.bytes().await {
            Ok(body) => return Ok(http::Response::from_parts(head, body)),
            Err(_) if attempts < 3 => attempts += 1,
            Err(error) => return Err(generic(error)),
        }
    }
}

/// Why a server was not reached, and the next step. `settings` are the options that choose the server.
pub(crate) fn unanswered(server: &str, error: &dyn Error, settings: &str) -> String {
    let cause = format!("{:.300}", root_cause(error));
    let words = cause.to_lowercase().replace(' ', "");
    let next_step = if !words.contains("certificate") {
        &format!("check that it runs, and {settings} and proxy in its destination")
    } else if words.contains("notvalidforname") {
        "its URL must have a name or an address from the subjectAltName of its certificate"
    } else if words.contains("expired") || words.contains("notvalidyet") {
        "renew its certificate, or correct this machine's clock"
    } else {
        "set ca in its destination to the store's certificate, or to that of its CA"
    };
    format!("{server} does not answer as expected ({cause}): {next_step}")
}

/// The content of an element in the XML of a store's error.
pub(crate) fn element<'a>(error: &'a str, name: &str) -> Option<&'a str> {
    Some(error.split_once(&format!("<{name}>"))?.1.split_once('<')?.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("invalid peer certificate: UnknownIssuer", "set ca")]
    #[test_case("invalid peer certificate: certificate not valid for name \"a\"", "subjectAltName")]
    #[test_case("invalid peer certificate: Expired", "renew")]
    #[test_case("Connection refused", "check that it runs")]
    fn the_next_step_fits_the_cause(cause: &str, step: &str) {
        assert!(unanswered("the store", &io::Error::other(cause), "endpoint").contains(step));
    }
}
