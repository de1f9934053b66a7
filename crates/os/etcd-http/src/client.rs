//! GET requests over HTTP/1, each on its own connection. They use no proxy, and follow no redirects.

use hyper::ext::ReasonPhrase;
use reqwest::Version;
use reqwest::header::HeaderMap;
use reqwest::redirect::Policy;
use rustls::{ClientConfig, RootCertStore};
use std::io::{Error, ErrorKind, Result};
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::timeout;

/// The settings of requests.
pub struct HttpClient {
    /// How long it may take to connect, with the TLS handshake.
    pub connect_timeout: Duration,
    /// How long the headers, and each part of the body, may take.
    pub read_timeout: Duration,
    /// After how many bytes of the body it stops reading.
    pub limit: usize,
    /// The settings for `https`. Without them, no server is trusted.
    pub tls: Option<ClientConfig>,
    /// A Unix socket to connect to, instead of the host in the URL.
    pub socket: Option<PathBuf>,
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
    /// The headers.
    pub headers: HeaderMap,
    /// As much of the body as has arrived.
    pub body: Vec<u8>,
    /// Whether the body has ended properly. Some servers keep the connection open, or close it without ending TLS.
    pub is_complete: bool,
}

impl HttpClient {
    /// A client without TLS, and without a limit.
    #[must_use]
    pub fn new(connect_timeout: Duration, read_timeout: Duration) -> Self {
        Self { connect_timeout, read_timeout, limit: usize::MAX, tls: None, socket: None }
    }

    /// Like [`Self::get`], for code that does not run in an async runtime.
    pub fn get_blocking(&self, url: &str) -> Result<Response> {
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(self.get(url))
    }

    /// Requests the URL. Fails only if no response arrives.
    pub async fn get(&self, url: &str) -> Result<Response> {
        let (client, request) = self.build()?.get(url).version(Version::HTTP_10).build_split();
        let request = request.map_err(with_cause)?;
        // The other parts of a URL may have a password or a token.
        tracing::debug!("get a page of {}", request.url().origin().ascii_serialization());

        let request = client.execute(request);
        let mut response = timeout(self.connect_timeout + self.read_timeout, request).await?.map_err(with_cause)?;
        let (status, status_line) = (response.status().as_u16(), status_line(&response));

        let mut body = Vec::new();
        let is_complete = loop {
            match timeout(self.read_timeout, response.chunk()).await {
                Ok(Ok(Some(chunk))) if body.len() < self.limit => body.extend_from_slice(&chunk),
                end => break matches!(end, Ok(Ok(None))),
            }
        };
        Ok(Response {
            is_ok: status == 200,
            status,
            status_line,
            headers: response.headers().clone(),
            body,
            is_complete,
        })
    }

    fn build(&self) -> Result<reqwest::Client> {
        let mut builder = reqwest::Client::builder()
            .no_proxy()
            .redirect(Policy::none())
            .connect_timeout(self.connect_timeout)
            .http1_title_case_headers()
            .http1_ignore_invalid_headers_in_responses(true)
            .tls_backend_preconfigured(self.tls.clone().map_or_else(trusting_no_server, Ok)?);
        if let Some(socket) = &self.socket {
            builder = builder.unix_socket(socket.as_path());
        }
        builder.build().map_err(with_cause)
    }
}

/// reqwest's default would load the CAs of the host, and fail on a host without any.
fn trusting_no_server() -> Result<ClientConfig> {
    let builder = ClientConfig::builder_with_provider(crate::crypto::provider().into());
    let builder = builder.with_safe_default_protocol_versions().map_err(Error::other)?;
    Ok(builder.with_root_certificates(RootCertStore::empty()).with_no_client_auth())
}

fn status_line(response: &reqwest::Response) -> String {
    let sent = response.extensions().get::<ReasonPhrase>().and_then(|reason| str::from_utf8(reason.as_bytes()).ok());
    let reason = sent.or(response.status().canonical_reason()).unwrap_or_default();
    format!("{:?} {} {reason}", response.version(), response.status().as_u16())
}

fn with_cause(error: reqwest::Error) -> Error {
    if error.is_timeout() {
        return Error::new(ErrorKind::TimedOut, "connection timed out");
    }
    Error::other(root_cause(&error))
}

/// The message of the innermost error, such as a TLS alert. reqwest's own message names only the step that has failed.
#[must_use]
pub fn root_cause(mut error: &dyn std::error::Error) -> String {
    while let Some(source) = error.source() {
        error = source;
    }
    error.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read, Write};
    use std::net::TcpListener;
    use std::os::unix::net::UnixListener;
    use test_case::test_case;

    /// Requests a page of a server that sends this, and then closes the connection or waits for the client to do so.
    fn get(sent: &str, closes: bool) -> Result<Response> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::scope(|scope| {
            scope.spawn(|| {
                let (mut stream, _) = listener.accept().unwrap();
                let wanted = format!("GET /?a=b HTTP/1.0\r\nAccept: */*\r\nHost: {address}\r\n\r\n");
                let mut request = vec![0; wanted.len()];
                stream.read_exact(&mut request).unwrap();
                assert_eq!(String::from_utf8(request).unwrap(), wanted);
                let _ = stream.write_all(sent.as_bytes());
                if !closes {
                    let _ = stream.read(&mut [0]);
                }
            });
            let client = HttpClient { limit: 100, ..HttpClient::new(Duration::from_secs(2), Duration::from_secs(2)) };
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

    #[test]
    fn a_unix_socket_takes_the_place_of_the_host() {
        let directory = tempfile::tempdir().unwrap();
        let socket = directory.path().join("etcd:2379");
        let listener = UnixListener::bind(&socket).unwrap();
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert_ne!(stream.read(&mut [0; 1024]).unwrap(), 0);
            stream.write_all(b"HTTP/1.0 200 OK\r\n\r\nbody").unwrap();
        });
        let client =
            HttpClient { socket: Some(socket), ..HttpClient::new(Duration::from_secs(20), Duration::from_secs(20)) };
        assert_eq!(client.get_blocking("http://localhost/version").unwrap().body, b"body");
    }

    #[test]
    fn failures_have_their_cause() {
        assert_eq!(get("", false).unwrap_err().kind(), ErrorKind::TimedOut);
        assert!(get("", true).unwrap_err().to_string().contains("connection closed"));
        assert!(get("HTTP/1.0 200 OK\n", true).unwrap_err().to_string().contains("connection closed"));
        assert!(get("SSH-2.0\r\n", true).unwrap_err().to_string().contains("invalid HTTP"));
    }
}
