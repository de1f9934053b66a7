//! Against real etcd servers.

mod addresses;
mod auth;
mod certificates;
mod connect;
mod leader;
mod lock;
mod snapshot;
mod view;

use etcd_cluster::connection::{Connection, ConnectionPolicy, Login, Session};
use etcd_errors::Failure;
use etcd_testbed::Cluster;

/// The connection options for all members of the cluster, without login.
fn connection(cluster: &Cluster) -> Connection {
    let secure = cluster.endpoints()[0].starts_with("https");
    Connection {
        endpoints: cluster.endpoints(),
        ca_cert: secure.then(|| cluster.pki().ca_cert()),
        client_cert: secure.then(|| cluster.pki().client().cert),
        client_key: secure.then(|| cluster.pki().client().key),
        login_user: None,
        login_password: None,
        timeout: 60,
        dial_timeout: 5,
        fallback_files: None,
        policy: ConnectionPolicy::default(),
    }
}

fn session(cluster: &Cluster) -> Session {
    Session::new(&connection(cluster)).unwrap()
}

fn login(user: &str, password: &str) -> Option<Login> {
    Some(Login { user: user.into(), password: password.to_owned().into() })
}

fn run<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    etcd_cluster::block_on(future)
}

/// The sentence with ports and versions' peculiarities taken out.
fn plain(msg: &str) -> String {
    let mut text = String::new();
    let mut rest = msg;
    while let Some(at) = rest.find("127.0.0.1:") {
        text.push_str(&rest[..at]);
        text.push_str("HOST");
        rest = rest[at + 10..].trim_start_matches(|c: char| c.is_ascii_digit());
    }
    text + rest
}

#[test]
fn the_other_files_are_used_on_a_host_that_has_only_the_ca() {
    let cluster = Cluster::start(etcd_testbed::Version::Debian, 1, etcd_testbed::Options::tls());
    let (own, absent) = (connection(&cluster), Some(cluster.directory().join("absent")));
    let [ca_cert, client_cert, client_key] =
        [&own.ca_cert, &own.client_cert, &own.client_key].map(|path| path.as_ref().unwrap().display().to_string());

    let fallback_files = Some(etcd_facts::ClientFiles { ca_cert, client_cert, client_key });
    let connection = Connection { client_cert: absent.clone(), client_key: absent, fallback_files, ..own };
    run(async { Session::new(&connection)?.connect_any().await }).unwrap();
}
