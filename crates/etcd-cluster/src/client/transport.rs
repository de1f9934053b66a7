//! The connection below a gRPC channel: TCP, and TLS. tonic's own TLS accepts fewer certificates than etcdctl does.

use http::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::transport::{Channel, Endpoint};
use tower::{BoxError, ServiceExt, service_fn};

/// Connects to a URL, or to `address` in place of its host. The server's certificate always has to name the host of the URL.
pub(super) async fn open(
    url: &str,
    address: Option<SocketAddr>,
    tls: Option<Arc<ClientConfig>>,
) -> Result<Channel, BoxError> {
    let origin: Uri = url.parse()?;
    let authority = origin.authority().ok_or("it has no host")?.clone();
    let target = address.map_or_else(|| authority.to_string(), |address| address.to_string());
    // With https here, tonic would start its own TLS.
    let endpoint = Endpoint::from_shared(format!("http://{target}"))?.origin(origin);
    if url.starts_with("http://") {
        return Ok(endpoint.connect().await?);
    }
    let tls = TlsConnector::from(tls.ok_or("it needs TLS, and no endpoint has https")?);
    let name = ServerName::try_from(authority.host().trim_matches(['[', ']']).to_owned())?;
    let connector = service_fn(move |target| handshake(target, tls.clone(), name.clone()));
    Ok(endpoint.connect_with_connector(connector).await?)
}

async fn handshake(
    target: Uri,
    tls: TlsConnector,
    name: ServerName<'static>,
) -> Result<TokioIo<TlsStream<TcpStream>>, BoxError> {
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    let stream = tcp.oneshot(target).await?.into_inner();
    Ok(TokioIo::new(tls.connect(name, stream).await?))
}
