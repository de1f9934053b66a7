//! The connections to an object store, and how long a request is repeated.
//!
//! The repetition is ours, because `object_store` has one limit for all failures. With a long limit, a wrong address or an untrusted
//! certificate would hold up a backup for minutes. With a short one, a backup would fail while its store is busy or restarts.

use crate::options::Options;
use crate::store::StoreAccess;
use etcd_http::root_cause;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use url::{Origin, Url};

const CONNECT: Duration = Duration::from_secs(10);
/// How long a store that has never answered may hold up a run that has other places.
const SOON: Duration = Duration::from_secs(1);
/// How long a store may be silent, at least. That includes the time that a part takes to arrive there.
const SILENCE: Duration = Duration::from_secs(180);
/// A repeated request has the same signature, which stores accept for 15 minutes.
const SIGNATURE: Duration = Duration::from_secs(600);

/// Sends requests. The client of `object_store` itself would take a proxy from the environment.
#[derive(Clone, Debug)]
pub(crate) struct Transport {
    http: HttpClient,
    /// The store. Other requests go to servers of tokens.
    server: Option<Origin>,
    /// The time limit of all calls.
    limit: Duration,
    gives_up_soon: bool,
    history: Arc<Mutex<History>>,
}

/// What the store has done so far.
#[derive(Debug, Default)]
struct History {
    has_answered: bool,
    /// Since when requests fail, and the last cause.
    failing: Option<(Instant, String)>,
}

/// A failure that may pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    /// The store asks for patience, or its gateway does.
    Busy,
    /// The store reports an error of its own.
    Internal,
    /// There is no response.
    Silent,
}

impl Fault {
    fn of_status(status: u16) -> Option<Self> {
        match status {
            408 | 429 | 502..=504 => Some(Self::Busy),
            500 => Some(Self::Internal),
            _ => None,
        }
    }

    /// For how long requests are repeated, unless the time limit ends that earlier.
    fn patience(self, has_answered: bool, limit: Duration) -> Duration {
        match self {
            Self::Busy => SIGNATURE,
            // It restarts.
            Self::Silent if has_answered => SIGNATURE,
            Self::Silent | Self::Internal => limit / 20,
        }
    }
}

impl Transport {
    pub(crate) fn new(options: &Options, server: &str, access: StoreAccess<'_>) -> Result<Self, String> {
        let proxy = options.url("proxy")?;
        // It fails only if there is one already.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let mut builder = reqwest::Client::builder()
            .no_proxy()
            .connect_timeout(CONNECT)
            .read_timeout(SILENCE.max(access.timeout / 2))
            .redirect(reqwest::redirect::Policy::none())
            .user_agent(concat!("quorum.etcd/", env!("CARGO_PKG_VERSION")));
        let origin = origin_of(server);
        if let Some(proxy) = &proxy {
            // A metadata service has no TLS, and belongs to this machine.
            let (proxy, store) = (proxy.clone(), origin.clone());
            let is_remote = move |url: &Url| url.scheme() == "https" || Some(url.origin()) == store;
            builder = builder.proxy(reqwest::Proxy::custom(move |url| is_remote(url).then(|| proxy.clone())));
        }
        if let Some(ca) = &options.certificates("ca")? {
            let tls =
                trusting(ca).ok_or("its ca is not valid PEM: give the certificates again, with their line breaks")?;
            builder = builder.tls_backend_preconfigured(tls);
        } else if proxy.is_none() && server.starts_with("http://") {
            // Without TLS, the host need not have any CA.
            builder = builder.tls_certs_only([]);
        }
        let http = HttpClient::new(builder.build().map_err(|error| root_cause(&error))?);
        Ok(Self {
            http,
            server: origin,
            limit: access.timeout,
            gives_up_soon: access.has_alternatives,
            history: Arc::default(),
        })
    }

    /// Why the last request has failed, unless one has succeeded since.
    pub(crate) fn last_fault(&self) -> Option<String> {
        self.history().failing.as_ref().map(|(_, cause)| cause.clone())
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes the result of a request. Returns the pause before it is repeated, if it is.
    fn pause(&self, request: &HttpRequest, result: &Result<HttpResponse, HttpError>) -> Option<Duration> {
        let mut history = self.history();
        history.has_answered |= result.is_ok() && origin_of(&request.uri().to_string()) == self.server;
        let fault = match result {
            Ok(response) => Fault::of_status(response.status().as_u16()).zip(Some(response.status().to_string())),
            Err(error) => Some((Fault::Silent, root_cause(error))).filter(|(_, cause)| !is_of_tls(cause)),
        };
        let earlier = history.failing.take();
        let (fault, cause) = fault?;
        let since = earlier.map_or_else(Instant::now, |(since, _)| since);
        history.failing = Some((since, cause));
        // The pauses grow with the length of the fault.
        let pause = (since.elapsed() / 2).clamp(Duration::from_millis(200), Duration::from_secs(10));
        let is_down = self.gives_up_soon && !history.has_answered;
        let patience = if is_down { SOON } else { fault.patience(history.has_answered, self.limit) };
        (since.elapsed() < patience).then_some(pause)
    }
}

fn origin_of(url: &str) -> Option<Origin> {
    Url::parse(url).ok().map(|url| url.origin())
}

/// Whether the handshake has failed, as for a certificate that is not trusted, or a port without TLS.
fn is_of_tls(cause: &str) -> bool {
    ["certificate", "corrupt message", "peer is incompatible"].iter().any(|words| cause.contains(words))
}

fn trusting(ca: &str) -> Option<rustls::ClientConfig> {
    let roots: Vec<_> = CertificateDer::pem_slice_iter(ca.as_bytes()).collect::<Result<_, _>>().ok()?;
    let verifier = etcd_http::trust::verifier(&roots).ok()?;
    Some(rustls::ClientConfig::builder().dangerous().with_custom_certificate_verifier(verifier).with_no_client_auth())
}

#[async_trait::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        loop {
            tracing::debug!("send {} {}", request.method(), request.uri().path());
            let result = self.http.execute(request.clone()).await;
            // `object_store` does not repeat a request after an error of this kind.
            let Some(pause) = self.pause(&request, &result) else {
                return result.map_err(|error| HttpError::new(HttpErrorKind::Unknown, error));
            };
            tokio::time::sleep(pause).await;
        }
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(503, Some(600); "slow down")]
    #[test_case(429, Some(600); "too many requests")]
    #[test_case(500, Some(30); "an internal error")]
    #[test_case(501, None; "not implemented")]
    #[test_case(507, None; "a full store")]
    #[test_case(403, None; "wrong keys")]
    fn only_faults_that_may_pass_are_waited_for(status: u16, seconds: Option<u64>) {
        let patience = Fault::of_status(status).map(|fault| fault.patience(true, Duration::from_secs(600)));
        assert_eq!(patience, seconds.map(Duration::from_secs));
    }

    #[test]
    fn a_store_that_has_never_answered_gets_a_part_of_the_time() {
        let seconds =
            [false, true].map(|answered| Fault::Silent.patience(answered, Duration::from_secs(600)).as_secs());
        assert_eq!(seconds, [30, 600]);
    }
}
