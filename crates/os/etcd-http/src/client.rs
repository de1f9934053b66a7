//! GET requests over HTTP/1, each on its own connection. They use no proxy, and follow no redirects.

use http::header::HOST;
use http::{Request, Uri, Version};
use http_body_util::{BodyExt, Empty};
use hyper::body::Bytes;
use hyper::client::conn::http1;
use hyper::ext::ReasonPhrase;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::io::{Error, ErrorKind, Result};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// The settings of requests.
pub struct Client {
    /// How long each address of a host may take to accept the connection.
    pub connect_timeout: Duration,
    /// How long the TLS handshake, the headers, and each part of the body may take.
    pub read_timeout: Duration,
    /// After how many bytes of the body it stops reading.
    pub limit: usize,
    /// Needed for `https`.
    pub tls: Option<Arc<ClientConfig>>,
}

/// A response with any status.
#[derive(Debug)]
pub struct Response {
    /// Whether the status is 200.
    pub is_ok: bool,
    /// The status.
    pub status: u16,
    /// Such as `HTTP/1.0 503 Service Unavailable`.
    pub status_line: String,
    /// As much of the body as has arrived.
    pub body: Vec<u8>,
    /// Whether the body has ended properly. Some servers keep the connection open, or close it without ending TLS.
    pub is_complete: bool,
}

impl Client {
    /// A client without TLS, and without a limit.
    #[must_use]
    pub fn new(connect_timeout: Duration, read_timeout: Duration) -> Self {
        Self { connect_timeout, read_timeout, limit: usize::MAX, tls: None }
    }

    /// Like [`Self::get`], for code that does not run in an async runtime.
    ///
    /// # Errors
    ///
    /// Fails if no response arrives.
    pub fn get_blocking(&self, url: &str) -> Result<Response> {
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(self.get(url))
    }

    /// Requests the URL.
    ///
    /// # Errors
    ///
    /// Fails if no response arrives.
    pub async fn get(&self, url: &str) -> Result<Response> {
        match self.request(url, b"").await {
            // Health checks in shell scripts may close the connection after the status line. hyper needs the end of the headers.
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
                self.request(url, b"\r\n\r\n").await.or(Err(error))
            }
            response => response,
        }
    }

    /// `end` is read after all that the server has sent.
    async fn request(&self, url: &str, end: &'static [u8]) -> Result<Response> {
        let uri: Uri = url.parse().map_err(Error::other)?;
        let authority = uri.authority().ok_or_else(|| Error::other("it has no host"))?;
        let host = authority.host().trim_matches(['[', ']']);
        let path = uri.path_and_query().map(ToString::to_string).unwrap_or_default();
        let request = Request::get(path).version(Version::HTTP_10).header(HOST, authority.as_str());
        let request = request.body(Empty::new()).map_err(Error::other)?;
        if uri.scheme_str() != Some("https") {
            return self.exchange(self.connect(host, uri.port_u16().unwrap_or(80)).await?, request, end).await;
        }
        let tls = TlsConnector::from(self.tls.clone().ok_or_else(|| Error::other("it needs TLS"))?);
        let stream = self.connect(host, uri.port_u16().unwrap_or(443)).await?;
        let name = ServerName::try_from(host.to_owned()).map_err(Error::other)?;
        self.exchange(timeout(self.read_timeout, tls.connect(name, stream)).await??, request, end).await
    }

    async fn connect(&self, host: &str, port: u16) -> Result<TcpStream> {
        let mut cause = Error::other("it has no address");
        for address in lookup_host((host, port)).await? {
            match timeout(self.connect_timeout, TcpStream::connect(address)).await {
                Ok(Ok(stream)) => return Ok(stream),
                Ok(Err(error)) => cause = error,
                Err(_) => cause = Error::other("connection timed out"),
            }
        }
        Err(cause)
    }

    async fn exchange<S>(&self, stream: S, request: Request<Empty<Bytes>>, end: &'static [u8]) -> Result<Response>
    where
        S: AsyncRead + AsyncWrite + Send + Unpin + 'static,
    {
        let (reader, writer) = tokio::io::split(stream);
        let stream = tokio::io::join(reader.chain(end), writer);
        let mut options = http1::Builder::new();
        options.title_case_headers(true).ignore_invalid_headers_in_responses(true);
        let (mut sender, connection) = options.handshake(TokioIo::new(stream)).await.map_err(with_cause)?;
        tokio::spawn(connection);
        let response = timeout(self.read_timeout, sender.send_request(request)).await?.map_err(with_cause)?;
        let (head, mut rest) = response.into_parts();
        let reason = head.extensions.get::<ReasonPhrase>().and_then(|reason| str::from_utf8(reason.as_bytes()).ok());
        let reason = reason.or(head.status.canonical_reason()).unwrap_or_default();
        let status = head.status.as_u16();
        let status_line = format!("{:?} {status} {reason}", head.version);
        let mut body = Vec::new();
        let is_complete = loop {
            match timeout(self.read_timeout, rest.frame()).await {
                Ok(Some(Ok(frame))) if body.len() < self.limit => body.extend(frame.into_data().unwrap_or_default()),
                end => break matches!(end, Ok(None)),
            }
        };
        Ok(Response { is_ok: status == 200, status, status_line, body, is_complete })
    }
}

/// hyper's own message lacks the cause, such as a TLS alert.
fn with_cause(error: hyper::Error) -> Error {
    let kind = if error.is_incomplete_message() { ErrorKind::UnexpectedEof } else { ErrorKind::Other };
    Error::new(
        kind,
        std::error::Error::source(&error).map_or_else(|| error.to_string(), |cause| format!("{error}: {cause}")),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read, Write};
    use std::net::TcpListener;
    use test_case::test_case;

    /// Requests a page of a server that sends this, and then closes the connection or waits for the client to do so.
    fn get(sent: &str, closes: bool) -> Result<Response> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::scope(|scope| {
            scope.spawn(|| {
                let (mut stream, _) = listener.accept().unwrap();
                let wanted = format!("GET /?a=b HTTP/1.0\r\nHost: {address}\r\n\r\n");
                let mut request = vec![0; wanted.len()];
                stream.read_exact(&mut request).unwrap();
                assert_eq!(String::from_utf8(request).unwrap(), wanted);
                let _ = stream.write_all(sent.as_bytes());
                if !closes {
                    let _ = stream.read(&mut [0]);
                }
            });
            let client = Client { limit: 100, ..Client::new(Duration::from_secs(2), Duration::from_secs(2)) };
            client.get_blocking(&format!("HTTP://{address}?a=b"))
        })
    }

    #[test_case("HTTP/1.0 200 OK\r\n\r\nbody", true, true; "until the connection ends")]
    #[test_case("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nbody", false, true; "with a length")]
    #[test_case("HTTP/1.0 200\nno header\n\nbody", true, true; "from a shell script")]
    #[test_case("HTTP/1.0 200 OK\r\n\r\nbody", false, false; "without an end")]
    #[test_case("HTTP/1.0 200 OK\r\nContent-Length: 5\r\n\r\nbody", true, false; "cut short")]
    fn bodies(sent: &str, closes: bool, is_complete: bool) {
        let response = get(sent, closes).unwrap();
        assert_eq!((response.is_ok, &response.body[..], response.is_complete), (true, &b"body"[..], is_complete));
    }

    #[test_case("HTTP/1.1 302 Found")]
    #[test_case("HTTP/1.0 204 No Content")]
    #[test_case("HTTP/1.0 503 replica lags")]
    fn other_statuses_are_returned(status_line: &str) {
        let response = get(&format!("{status_line}\r\nLocation: /other\r\n\r\n"), true).unwrap();
        assert_eq!((response.is_ok, response.status_line.as_str()), (false, status_line));
    }

    #[test]
    fn a_long_body_is_not_read_to_its_end() {
        let response = get(&format!("HTTP/1.0 200 OK\r\n\r\n{}", "x".repeat(1 << 20)), true).unwrap();
        assert!(response.is_ok && !response.is_complete && response.body.len() < 1 << 16);
    }

    #[test_case("HTTP/1.0 200 OK", true; "without an end of the line")]
    #[test_case("HTTP/1.0 200 OK\n", true; "as echo prints it")]
    #[test_case("HTTP/1.0 503 Down\r\n", false; "another status")]
    fn a_status_line_is_a_response(sent: &'static str, is_ok: bool) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            for mut stream in listener.incoming().take(2).map(Result::unwrap) {
                assert_ne!(stream.read(&mut [0; 1024]).unwrap(), 0);
                stream.write_all(sent.as_bytes()).unwrap();
            }
        });
        let client = Client::new(Duration::from_secs(20), Duration::from_secs(20));
        assert_eq!(client.get_blocking(&url).unwrap().is_ok, is_ok);
    }

    #[test]
    fn failures_have_their_cause() {
        assert_eq!(get("", false).unwrap_err().kind(), ErrorKind::TimedOut);
        assert!(get("", true).unwrap_err().to_string().contains("connection closed"));
        assert!(get("SSH-2.0\r\n", true).unwrap_err().to_string().contains("invalid HTTP"));
    }
}
