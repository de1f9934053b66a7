//! The connection below a gRPC channel: TCP or a Unix socket, and TLS. tonic's own TLS accepts fewer certificates than etcdctl does.

use crate::connection::has_tls;
use crate::socket;
use http::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::UnixStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::transport::{Channel, Endpoint};
use tower::{BoxError, ServiceExt, service_fn};
use x509_parser::parse_x509_certificate;

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// Where an endpoint leads.
#[derive(Clone)]
struct Target {
    /// The URL for the headers of requests.
    origin: Uri,
    /// The address for TCP. It has `http`, because tonic would otherwise start its own TLS.
    address: Uri,
    /// The path of a Unix socket, which takes the place of the address.
    socket: Option<String>,
    /// The name that the server's certificate must have.
    name: String,
}

impl Target {
    fn of(url: &str, address: Option<SocketAddr>) -> Result<Self, BoxError> {
        let origin: Uri = origin(url).parse()?;
        let authority = origin.authority().ok_or("it has no host")?.clone();
        let address = address.map_or_else(|| authority.to_string(), |address| address.to_string());
        let path = socket::parts(url).map(|(_, path)| path);
        Ok(Self {
            origin,
            address: format!("http://{address}").parse()?,
            socket: path.map(str::to_owned),
            name: path.map_or_else(|| authority.host().trim_matches(['[', ']']).to_owned(), socket::server_name),
        })
    }

    async fn dial(&self) -> Result<Box<dyn Stream>, BoxError> {
        if let Some(path) = &self.socket {
            return Ok(Box::new(UnixStream::connect(path).await?));
        }
        let mut tcp = HttpConnector::new();
        tcp.set_nodelay(true);
        Ok(Box::new(tcp.oneshot(self.address.clone()).await?.into_inner()))
    }

    async fn handshake(&self, tls: Arc<ClientConfig>) -> Result<TlsStream<Box<dyn Stream>>, BoxError> {
        let name = ServerName::try_from(self.name.clone())?;
        let stream = self.dial().await?;
        Ok(TlsConnector::from(tls).connect(name, stream).await?)
    }

    async fn connect(self, tls: Option<Arc<ClientConfig>>) -> Result<TokioIo<Box<dyn Stream>>, BoxError> {
        let stream: Box<dyn Stream> = match tls {
            Some(tls) => Box::new(self.handshake(tls).await?),
            None => self.dial().await?,
        };
        Ok(TokioIo::new(stream))
    }
}

/// The start of the URLs in requests to an endpoint.
pub(super) fn origin(endpoint: &str) -> &str {
    match socket::parts(endpoint) {
        Some(_) if has_tls(endpoint) => "https://localhost",
        Some(_) => "http://localhost",
        None => endpoint,
    }
}

/// Connects to a URL, or to `address` in place of its host. The server's certificate always has to name the host of the URL.
pub(super) async fn open(
    url: &str,
    address: Option<SocketAddr>,
    tls: Option<Arc<ClientConfig>>,
) -> Result<Channel, BoxError> {
    let target = Target::of(url, address)?;
    let tls = has_tls(url).then(|| tls.ok_or("it needs TLS, and no endpoint has https")).transpose()?;
    let endpoint = Endpoint::from(target.address.clone()).origin(target.origin.clone());
    let connector = service_fn(move |_: Uri| target.clone().connect(tls.clone()));
    Ok(endpoint.connect_with_connector(connector).await?)
}

/// When the first of the certificates expires that the server presents, in seconds since 1970.
pub(super) async fn certificate_end(url: &str, tls: Arc<ClientConfig>) -> Option<i64> {
    let target = Target::of(url, None).ok()?;
    let stream = target.handshake(tls).await.ok()?;
    let chain = stream.get_ref().1.peer_certificates()?;
    chain.iter().filter_map(|der| Some(parse_x509_certificate(der).ok()?.1.validity().not_after.timestamp())).min()
}
