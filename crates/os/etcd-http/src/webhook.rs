//! Calls of webhooks. They trust the CAs of the host, use no proxy, and follow no redirects, which would turn a POST into a GET.

use crate::root_cause;
use reqwest::redirect::Policy;
use std::time::Duration;
use url::Url;

/// How long one call may take.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The content of a POST request.
#[derive(Debug, PartialEq, Eq)]
pub struct Payload {
    /// The names and values of its headers.
    pub headers: Vec<(&'static str, String)>,
    /// Its body.
    pub body: String,
}

/// Posts the payload or, without one, gets the URL. A login in the URL is sent as basic authentication.
///
/// # Errors
///
/// Why no status of success has arrived. That has no part of the URL and of the response, which may repeat the URL.
pub fn call(url: &Url, payload: Option<Payload>) -> Result<(), String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let sent = runtime.map_err(|error| error.to_string())?.block_on(send(url, payload));

    match sent.map_err(reqwest::Error::without_url) {
        Ok(status) if status.is_success() => Ok(()),
        Ok(status) => Err(format!("it answers {status}")),
        Err(error) if error.is_timeout() => Err(format!("it does not answer within {} s", TIMEOUT.as_secs())),
        Err(error) => Err(root_cause(&error)),
    }
}

async fn send(url: &Url, payload: Option<Payload>) -> reqwest::Result<reqwest::StatusCode> {
    // It fails only if there is one already.
    let _ = rustls::crypto::ring::default_provider().install_default();
    let mut client = reqwest::Client::builder()
        .no_proxy()
        .redirect(Policy::none())
        .timeout(TIMEOUT)
        .user_agent(concat!("quorum.etcd/", env!("CARGO_PKG_VERSION")));
    if url.scheme() == "http" {
        // Without TLS, the host need not have any CA.
        client = client.tls_certs_only([]);
    }

    let client = client.build()?;
    let request = match payload {
        None => client.get(url.clone()),
        Some(Payload { headers, body }) => {
            let request = client.post(url.clone()).body(body);
            headers.into_iter().fold(request, |request, (name, value)| request.header(name, value))
        }
    };
    Ok(request.send().await?.status())
}
