//! Requests to an application's own HTTP or HTTPS server.

use http::Uri;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, ring, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::{ClientConfig, ClientConnection, DigitallySignedStruct, SignatureScheme, StreamOwned};
use std::io::{Error, ErrorKind, Read, Result, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum length of an answer.
const LIMIT: u64 = 1 << 16;

/// The files of a consumer's certificate: the authority, the certificate and its key.
type Files = [PathBuf; 3];

/// Whether a check is a URL, and not a command.
pub(crate) fn is_url(check: &str) -> bool {
    check.split_once("://").is_some_and(|(scheme, _)| ["http", "https"].contains(&scheme.to_lowercase().as_str()))
}

/// The body of the answer, if its status is 200. A server that refuses a client without a certificate is offered this one.
pub(crate) fn get(url: &str, certificate: Option<&Files>) -> std::result::Result<String, String> {
    let anonymous = request(url, None);
    let answer = match certificate {
        Some(_) if anonymous.is_err() => request(url, certificate).or(anonymous),
        _ => anonymous,
    };
    let answer = answer.map_err(|error| format!("{url}: {error}"))?;
    let status = answer.lines().next().unwrap_or_default();
    if status.split(' ').nth(1) != Some("200") {
        return Err(format!("{url} answers {status:?}"));
    }
    Ok(answer.split_once("\r\n\r\n").map(|(_, body)| body.to_owned()).unwrap_or_default())
}

fn request(url: &str, certificate: Option<&Files>) -> Result<String> {
    let uri: Uri = url.parse().map_err(Error::other)?;
    let authority = uri.authority().ok_or_else(|| Error::other("it has no host"))?;
    let secure = uri.scheme_str().is_some_and(|scheme| scheme.eq_ignore_ascii_case("https"));
    let host = authority.host().trim_matches(['[', ']']);
    let stream = connect(host, uri.port_u16().unwrap_or(if secure { 443 } else { 80 }))?;
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let request = format!("GET {}{query} HTTP/1.0\r\nHost: {authority}\r\n\r\n", uri.path());
    if !secure {
        return exchange(stream, &request);
    }
    let name = ServerName::try_from(host.to_owned()).map_err(Error::other)?;
    let connection = ClientConnection::new(Arc::new(tls(certificate)?), name).map_err(Error::other)?;
    exchange(StreamOwned::new(connection, stream), &request)
}

fn connect(host: &str, port: u16) -> Result<TcpStream> {
    let mut stream = Err(Error::other("it has no address"));
    for address in (host, port).to_socket_addrs()? {
        stream = stream.or_else(|_| TcpStream::connect_timeout(&address, TIMEOUT));
    }
    let stream = stream?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    Ok(stream)
}

fn exchange(mut stream: impl Read + Write, request: &str) -> Result<String> {
    // In one piece: a server that answers after a part of it would reset the connection.
    stream.write_all(request.as_bytes())?;
    let mut answer = Vec::new();
    // Servers may keep the connection open after their answer, or close it without ending TLS.
    let read = stream.take(LIMIT).read_to_end(&mut answer);
    if answer.is_empty() {
        return Err(read.err().unwrap_or_else(|| ErrorKind::UnexpectedEof.into()));
    }
    Ok(String::from_utf8_lossy(&answer).into_owned())
}

fn tls(certificate: Option<&Files>) -> Result<ClientConfig> {
    let provider = Arc::new(ring::default_provider());
    let verifier = Arc::new(AnyServer(provider.signature_verification_algorithms));
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let builder = builder.map_err(Error::other)?.dangerous().with_custom_certificate_verifier(verifier);
    let Some([_, certificate, key]) = certificate else { return Ok(builder.with_no_client_auth()) };
    let certificate = CertificateDer::from_pem_file(certificate).map_err(Error::other)?;
    let key = PrivateKeyDer::from_pem_file(key).map_err(Error::other)?;
    builder.with_client_auth_cert(vec![certificate], key).map_err(Error::other)
}

/// Accepts every certificate. The request has no secret, and applications have authorities of their own, and rarely a certificate for
/// the loopback address.
#[derive(Debug)]
struct AnyServer(WebPkiSupportedAlgorithms);

type Verified<T> = std::result::Result<T, rustls::Error>;

impl ServerCertVerifier for AnyServer {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Verified<ServerCertVerified> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Verified<HandshakeSignatureValid> {
        verify_tls12_signature(message, certificate, signature, &self.0)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Verified<HandshakeSignatureValid> {
        verify_tls13_signature(message, certificate, signature, &self.0)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::{ServerConfig, ServerConnection};
    use std::net::TcpListener;
    use test_case::test_case;

    fn answer(mut stream: impl Read + Write, path: &str, status: &str) {
        let mut request = [0; 256];
        let length = stream.read(&mut request).unwrap();
        let wanted = format!("GET {} HTTP/1.0\r\n", if path.is_empty() { "/" } else { path });
        assert!(request[..length].starts_with(wanted.as_bytes()));
        write!(stream, "HTTP/1.0 {status}\r\n\r\nbody").unwrap();
        stream.flush().unwrap();
    }

    fn self_signed() -> ServerConnection {
        let made = rcgen::generate_simple_self_signed(["db.example".to_owned()]).unwrap();
        let key = PrivateKeyDer::try_from(made.signing_key.serialize_der()).unwrap();
        let config = ServerConfig::builder().with_no_client_auth().with_single_cert(vec![made.cert.into()], key);
        ServerConnection::new(Arc::new(config.unwrap())).unwrap()
    }

    #[test_case("http", "", "200 OK", true; "without a path")]
    #[test_case("http", "/health?lag=1", "200 OK", true; "with a path")]
    #[test_case("http", "/health", "503 Service Unavailable", false; "another status")]
    #[test_case("https", "/health", "200 OK", true; "with tls")]
    #[test_case("https", "/health", "503 Service Unavailable", false; "another status with tls")]
    fn a_url_has_to_answer_with_status_200(scheme: &str, path: &str, status: &str, works: bool) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("{scheme}://{}{path}", listener.local_addr().unwrap());
        assert!(is_url(&url) && !is_url(&format!("curl {url}")));
        std::thread::scope(|scope| {
            scope.spawn(|| {
                let (stream, _) = listener.accept().unwrap();
                match scheme {
                    "https" => answer(StreamOwned::new(self_signed(), stream), path, status),
                    _ => answer(stream, path, status),
                }
            });
            assert_eq!(get(&url, None).ok().as_deref(), works.then_some("body"));
        });
    }
}
