//! The listeners of `listen-client-http-urls`. With them, a member's client URLs serve only gRPC.
//!
//! etcd does not advertise these URLs. So they come from the configuration of this host's member, and other members are
//! expected on the same ports.

use super::transport;
use crate::connection::Session;
use crate::socket;
use etcd_client::Channel;
use etcd_config::file;
use etcd_facts::Object;
use etcd_http::HttpClient;
use etcd_http::address::{join, parts, same_url};
use http::{HeaderMap, Method, Request, Response};
use http_body_util::{BodyExt, Full};
use itertools::Itertools;
use prost::bytes::Bytes;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tonic::body::Body;
use tower::util::BoxCloneSyncService;
use tower::{BoxError, ServiceExt, service_fn};

/// The cause of a failure if a member has no HTTP listener that this host reaches.
#[derive(Debug, thiserror::Error)]
#[error("it serves only gRPC there, and no URL of listen-client-http-urls answers")]
pub(super) struct OnlyGrpc;

/// A connection may take this part of the dial timeout. Behind a firewall, the rest is needed to ask over gRPC.
const SHARE: u32 = 4;
/// How long a page may take. The deadline of the call usually ends it sooner.
const PATIENCE: Duration = Duration::from_secs(60);

/// Sends the HTTP requests of a channel to these listeners, if its endpoint does not answer them. `address` is where the channel
/// has reached the member, if the endpoint does not lead there.
pub(super) fn with_listeners(
    channel: Channel,
    endpoint: &str,
    address: Option<SocketAddr>,
    session: &Session,
) -> Channel {
    let listeners = Arc::new(Listeners {
        endpoint: endpoint.to_owned(),
        address,
        session: session.clone(),
        dial_timeout: session.dial_timeout(),
    });
    Channel::Custom(BoxCloneSyncService::new(service_fn(move |request| {
        let (channel, listeners) = (channel.clone(), listeners.clone());
        async move { listeners.route(channel, request).await }
    })))
}

/// What is needed to find and reach the listeners of one member.
struct Listeners {
    /// Its client URL.
    endpoint: String,
    address: Option<SocketAddr>,
    session: Session,
    /// As it was at the connection. That of the session shrinks towards its deadline.
    dial_timeout: Duration,
}

impl Listeners {
    async fn route(&self, channel: Channel, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let path = (request.method() == Method::GET).then(|| request.uri().path().to_owned());
        if let (Some(path), Some(("unix", socket))) = (&path, socket::parts(&self.endpoint)) {
            let client = HttpClient { socket: Some(socket.into()), ..HttpClient::new(self.dial_timeout, PATIENCE) };
            return plain(&client, "http://localhost", path).await;
        }
        if let Some(path) = path.as_ref().filter(|_| self.endpoint.starts_with("http://")) {
            // Without TLS, etcd takes all of HTTP/2 for gRPC.
            let client = HttpClient::new(self.dial_timeout, PATIENCE);
            let url = self.address.map_or_else(|| self.endpoint.clone(), |address| format!("http://{address}"));
            return match plain(&client, &url, path).await {
                Err(cause) => self.page(path).await.ok_or(cause),
                page => page,
            };
        }
        let answer = channel.oneshot(request).await;
        let Some(path) = path else { return answer };
        // Old releases reset the stream instead of answering with a status.
        let cause = match answer {
            Ok(answer) if answer.headers().contains_key("grpc-status") => OnlyGrpc.into(),
            Ok(answer) => return Ok(answer),
            Err(cause) => cause,
        };
        self.page(&path).await.ok_or(cause)
    }

    /// A page. `None` if no listener answers.
    async fn page(&self, path: &str) -> Option<Response<Body>> {
        let read = |path: &PathBuf| file::parse(&std::fs::read_to_string(path).ok()?).ok();
        let configs = self.session.config_files.iter().filter_map(read);
        for url in configs.flat_map(|config| urls_for(&self.endpoint, &config)).dedup().collect_vec() {
            if let Ok(page) = self.get(&url, path).await {
                return Some(page);
            }
        }
        None
    }

    async fn get(&self, url: &str, path: &str) -> Result<Response<Body>, BoxError> {
        let Some(tls) = self.session.tls.as_ref().filter(|_| url.starts_with("https://")) else {
            return plain(&HttpClient::new(self.dial_timeout / SHARE, self.dial_timeout), url, path).await;
        };
        let connected = transport::open(url, None, Some(tls.config.clone()?));
        let channel = tokio::time::timeout(self.dial_timeout / SHARE, connected).await??;
        let answer = channel.oneshot(Request::get(format!("{url}{path}")).body(Body::empty())?).await?;
        let (head, body) = answer.into_parts();
        Ok(whole(head.headers, body.collect().await?.to_bytes()))
    }
}

fn whole(headers: HeaderMap, body: Bytes) -> Response<Body> {
    let mut page = Response::new(Body::new(Full::new(body)));
    *page.headers_mut() = headers;
    page
}

/// A page, over HTTP/1.
async fn plain(client: &HttpClient, url: &str, path: &str) -> Result<Response<Body>, BoxError> {
    let response = client.get(&format!("{url}{path}")).await?;
    if response.is_complete {
        Ok(whole(response.headers, response.body.into()))
    } else {
        Err("the body is incomplete".into())
    }
}

/// The HTTP URLs of the member with this client URL, according to the configuration of this host's member.
fn urls_for(endpoint: &str, config: &Object) -> Vec<String> {
    let list = |key: &str| config.get(key).and_then(|urls| urls.as_str()).unwrap_or_default().split(',').map(str::trim);
    let Ok((_, host, _)) = parts(endpoint) else { return Vec::new() };
    let is_own = list("listen-client-urls").chain(list("advertise-client-urls")).any(|url| same_url(url, endpoint));
    let reached = |(scheme, listens, port): (String, String, u16)| {
        let address = listens.parse::<IpAddr>().ok();
        let host = match address {
            Some(address) if address.is_unspecified() => &host,
            _ if is_own => &listens,
            // Only the other member's own host reaches it, or it would be this host's listener.
            _ if address.is_none_or(|address| address.is_loopback()) || listens == host => return None,
            _ => &host,
        };
        Some(join(&scheme, host, port))
    };
    list("listen-client-http-urls").filter_map(|url| parts(url).ok()).filter_map(reached).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("https://10.0.0.1:2379", "https://10.0.0.1:2382", &["https://10.0.0.1:2382"]; "its own")]
    #[test_case("https://127.0.0.1:2379", "https://10.0.0.1:2382", &["https://10.0.0.1:2382"]; "its own, asked on loopback")]
    #[test_case("https://10.0.0.1:2379", "http://127.0.0.1:2382", &["http://127.0.0.1:2382"]; "its own on loopback")]
    #[test_case("https://10.0.0.2:2379", "http://127.0.0.1:2382, https://10.0.0.1:2383", &["https://10.0.0.2:2383"]; "another")]
    #[test_case("https://[fd00::2]:2379", "https://[::]:2382", &["https://[fd00::2]:2382"]; "all addresses")]
    #[test_case("https://10.0.0.1:3379", "https://10.0.0.1:2382", &[]; "another on this host")]
    #[test_case("https://10.0.0.1:2379", "", &[]; "none")]
    fn http_urls_follow_the_configuration(endpoint: &str, listens: &str, wanted: &[&str]) {
        let text = format!(
            "listen-client-urls: https://10.0.0.1:2379,https://127.0.0.1:2379\nlisten-client-http-urls: '{listens}'\n"
        );
        assert_eq!(urls_for(endpoint, &file::parse(&text).unwrap()), wanted);
    }
}
