//! Endpoints that are Unix sockets. As for etcdctl, `unix://PATH` has no TLS and `unixs://PATH` has, and the path may be relative.

use prost::bytes::Bytes;
use std::path::Path;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tower::BoxError;

/// The scheme and the path, if the endpoint is a socket. The slashes after the scheme are optional.
pub(crate) fn parts(endpoint: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = endpoint.split_once(':').filter(|(scheme, _)| matches!(*scheme, "unix" | "unixs"))?;
    Some((scheme, rest.strip_prefix("//").unwrap_or(rest))).filter(|(_, path)| !path.is_empty())
}

/// The name that the server's certificate must have: the name of the file, without a port.
pub(super) fn server_name(path: &str) -> String {
    let name = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
    name.split(':').next().unwrap_or_default().to_owned()
}

/// The body of a page. With HTTP/1.0, it has no chunks, and ends with the connection.
pub(super) async fn page(socket: &str, path: &str) -> Result<Bytes, BoxError> {
    let mut stream = UnixStream::connect(socket).await?;
    stream.write_all(format!("GET {path} HTTP/1.0\r\nHost: localhost\r\n\r\n").as_bytes()).await?;
    let mut response = String::new();
    stream.read_to_string(&mut response).await?;
    Ok(response.split_once("\r\n\r\n").ok_or("the response is incomplete")?.1.to_owned().into())
}
