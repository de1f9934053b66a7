//! Requests to an application's own HTTP or HTTPS server.

use etcd_http::{HttpClient, Response, address, trust};
use rustls::ClientConfig;
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use std::io::{Error, Result};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum length of an answer.
const LIMIT: usize = 1 << 16;

/// The files of a consumer's certificate: the authority, the certificate and its key.
type Files = [PathBuf; 3];

/// Whether a check is a URL, and not a command.
pub(crate) fn is_url(check: &str) -> bool {
    address::split(check).is_some_and(|(scheme, _)| ["http", "https"].contains(&scheme.to_lowercase().as_str()))
}

/// The body of the answer, if its status is 200. A server that refuses a client without a certificate is offered this one.
pub(crate) fn get(url: &str, certificate: Option<&Files>) -> std::result::Result<String, String> {
    let anonymous = request(url, None);
    let answer = match certificate {
        Some(_) if anonymous.is_err() => request(url, certificate).or(anonymous),
        _ => anonymous,
    };
    let answer = answer.map_err(|error| format!("{url}: {error}"))?;
    if !answer.is_ok {
        return Err(format!("{url} answers {:?}", answer.status_line));
    }
    Ok(String::from_utf8_lossy(&answer.body).into_owned())
}

pub(crate) fn request(url: &str, certificate: Option<&Files>) -> Result<Response> {
    HttpClient { limit: LIMIT, tls: Some(tls(certificate)?), ..HttpClient::new(TIMEOUT, TIMEOUT) }.get_blocking(url)
}

fn tls(certificate: Option<&Files>) -> Result<ClientConfig> {
    let provider = Arc::new(ring::default_provider());
    // The request has no secret, and applications have authorities of their own, and rarely a certificate for the loopback address.
    let verifier = trust::any_server(provider.signature_verification_algorithms);
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let builder = builder.map_err(Error::other)?.dangerous().with_custom_certificate_verifier(verifier);
    let Some([_, certificate, key]) = certificate else { return Ok(builder.with_no_client_auth()) };
    let certificate = CertificateDer::from_pem_file(certificate).map_err(Error::other)?;
    let key = PrivateKeyDer::from_pem_file(key).map_err(Error::other)?;
    builder.with_client_auth_cert(vec![certificate], key).map_err(Error::other)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::server::WebPkiClientVerifier;
    use rustls::{RootCertStore, ServerConfig, ServerConnection, StreamOwned};
    use std::io::{Read, Write};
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

    #[test]
    fn a_server_that_requires_a_certificate_gets_it() {
        let made = rcgen::generate_simple_self_signed(["app".to_owned()]).unwrap();
        let directory = tempfile::tempdir().unwrap();
        let files = ["ca.crt", "client.crt", "client.key"].map(|name| directory.path().join(name));
        std::fs::write(&files[1], made.cert.pem()).unwrap();
        std::fs::write(&files[2], made.signing_key.serialize_pem()).unwrap();
        let mut roots = RootCertStore::empty();
        roots.add(made.cert.der().clone()).unwrap();
        let verifier = WebPkiClientVerifier::builder(roots.into()).build().unwrap();
        let key = PrivateKeyDer::try_from(made.signing_key.serialize_der()).unwrap();
        let config = ServerConfig::builder().with_client_cert_verifier(verifier);
        let config = Arc::new(config.with_single_cert(vec![made.cert.into()], key).unwrap());
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("https://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            let accept =
                || StreamOwned::new(ServerConnection::new(config.clone()).unwrap(), listener.accept().unwrap().0);
            // They stay open, because a reset could overtake the alert.
            let _refused = [(); 2].map(|()| {
                let mut stream = accept();
                stream.read(&mut [0]).unwrap_err();
                stream
            });
            answer(accept(), "", "200 OK");
        });
        let refusal = get(&url, None).unwrap_err();
        assert!(refusal.contains("CertificateRequired"), "{refusal}");
        assert_eq!(get(&url, Some(&files)).as_deref(), Ok("body"));
    }
}
