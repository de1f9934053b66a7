//! Certificates as users make them with openssl. What etcdctl accepts has to work.

use super::run;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view::ClusterView;
use etcd_errors::{ErrorKind, Failure};
use etcd_testbed::{Cluster, Options, Version, program};
use std::path::Path;
use test_case::test_case;

const P256: &str = "ec -pkeyopt ec_paramgen_curve:P-256";
const P384: &str = "ec -pkeyopt ec_paramgen_curve:P-384";
const P521: &str = "ec -pkeyopt ec_paramgen_curve:P-521";
const SERVER: &str = "-subj /CN=server -addext subjectAltName=IP:127.0.0.1";
const SIGNED: &str = "-CA ca.crt -CAkey ca.key";

fn openssl(directory: &Path, words: &str) {
    let output = program("openssl", "openssl").args(words.split_whitespace()).current_dir(directory).output().unwrap();
    assert!(output.status.success(), "{words}: {output:?}");
}

/// Writes `NAME.crt` and `NAME.key`. Unless `more` says otherwise, openssl gives it `CA:TRUE`.
fn request(directory: &Path, name: &str, key: &str, more: &str) {
    openssl(directory, &format!("req -x509 -nodes -newkey {key} -keyout {name}.key -out {name}.crt {more}"));
}

/// A cluster whose member does not run yet.
fn prepared() -> Cluster {
    Cluster::start(Version::Debian, 1, Options { only: Some(0), ..Options::default() })
}

/// Starts the member with `server.crt`, and returns the connection with the certificate of this name.
fn serve(cluster: &Cluster, ca: &str, client: &str) -> Connection {
    let (member, directory) = (cluster.member(0), cluster.directory());
    let url = member.client_url().replace("http", "https");
    let [certificate, key, ca] = ["server.crt", "server.key", ca].map(|name| directory.join(name));
    member.configure("listen-client-urls", &url);
    member.configure("advertise-client-urls", &url);
    let files = format!("{{cert-file: {certificate:?}, key-file: {key:?}, trusted-ca-file: {ca:?}}}");
    member.configure("client-transport-security", &files);
    member.start();
    Connection {
        endpoints: vec![url],
        ca_cert: Some(ca),
        client_cert: Some(directory.join(format!("{client}.crt"))),
        client_key: Some(directory.join(format!("{client}.key"))),
        dial_timeout: 20,
        ..super::connection(cluster)
    }
}

fn observe(connection: &Connection) -> Result<ClusterView, Failure> {
    run(async { ClusterView::observe(&Session::new(connection)?).await })
}

#[track_caller]
fn both_clients_work(cluster: &Cluster, connection: &Connection) {
    let files = [&connection.ca_cert, &connection.client_cert, &connection.client_key];
    let [ca, cert, key] = files.map(|path| path.as_ref().unwrap().to_str().unwrap());
    let endpoint = &connection.endpoints[0];
    cluster.etcdctl(&["--endpoints", endpoint, "--cacert", ca, "--cert", cert, "--key", key, "get", "a"]);
    let view = observe(connection).unwrap();
    assert!(view.leader.is_some() && view.members[0].health.is_healthy(), "{view:?}");
}

#[test_case(P521, "-sha512", P521, "TLS1.3"; "P-521")]
#[test_case(P521, "-sha256", P521, "TLS1.2"; "P-521 with the default hash of openssl, and TLS 1.2")]
#[test_case(P256, "-sha512", "ed25519", "TLS1.3"; "P-256 with SHA-512, and Ed25519")]
#[test_case(P384, "-sha512", "rsa:2048", "TLS1.3"; "P-384 with SHA-512, and RSA")]
#[test_case("rsa:1024", "-sha256", "rsa:1024", "TLS1.3"; "the shortest RSA")]
#[test_case("rsa:1536", "-sha384", "rsa:1024", "TLS1.2"; "short RSA with TLS 1.2")]
#[test_case(P256, "-sha256", "rsa:4160", "TLS1.3"; "RSA with more than 4096 bits")]
fn keys_and_hashes(ca_key: &str, hash: &str, key: &str, newest: &str) {
    let cluster = prepared();
    request(cluster.directory(), "ca", ca_key, "-subj /CN=ca");
    request(cluster.directory(), "server", key, &format!("{SERVER} {SIGNED} {hash} -addext basicConstraints=CA:FALSE"));
    cluster.member(0).configure("tls-max-version", newest);
    both_clients_work(&cluster, &serve(&cluster, "ca.crt", "server"));
}

#[test]
fn a_certificate_that_is_its_own_ca() {
    let cluster = prepared();
    request(cluster.directory(), "server", P256, SERVER);
    let connection = serve(&cluster, "server.crt", "server");
    both_clients_work(&cluster, &connection);
    request(cluster.directory(), "other", P256, SERVER);
    let other = Connection { ca_cert: Some(cluster.directory().join("other.crt")), ..connection };
    assert_eq!(observe(&other).unwrap_err().kind, ErrorKind::Tls);
}

#[test_case(P521; "P-521")]
#[test_case("rsa:1024"; "short RSA")]
fn a_signature_of_another_ca_is_rejected(ca_key: &str) {
    let cluster = prepared();
    request(cluster.directory(), "ca", ca_key, "-subj /CN=ca");
    request(cluster.directory(), "other", ca_key, "-subj /CN=ca");
    // With `CA:TRUE`, as openssl makes it.
    request(cluster.directory(), "server", P256, &format!("{SERVER} {SIGNED}"));
    let connection = serve(&cluster, "ca.crt", "server");
    both_clients_work(&cluster, &connection);
    let other = Connection { ca_cert: Some(cluster.directory().join("other.crt")), ..connection };
    assert!(observe(&other).unwrap_err().msg.contains("an authority that ca_cert lacks"));
}

#[test]
fn a_certificate_only_for_servers_needs_another_one_for_the_client() {
    let cluster = prepared();
    let directory = cluster.directory();
    request(directory, "ca", P256, "-subj /CN=ca");
    request(directory, "server", P256, &format!("{SERVER} {SIGNED} -addext extendedKeyUsage=serverAuth"));
    // A key in SEC 1 format after its parameters, and a certificate without extensions.
    openssl(directory, "ecparam -genkey -name secp521r1 -out client.key");
    openssl(directory, "req -new -key client.key -subj /CN=client -out client.csr");
    openssl(directory, &format!("x509 -req -in client.csr {SIGNED} -out client.crt"));
    let connection = serve(&cluster, "ca.crt", "client");
    both_clients_work(&cluster, &connection);
    let (client_cert, client_key) = (Some(directory.join("server.crt")), Some(directory.join("server.key")));
    let failure = observe(&Connection { client_cert, client_key, ..connection }).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Tls);
    let cause = "server.crt, which lacks the usage clientAuth: name another one with etcd_client_cert_file";
    assert!(failure.msg.contains(cause), "{failure}");
}
