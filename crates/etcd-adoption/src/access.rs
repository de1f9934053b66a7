//! Finds out with which of a member's files its host can connect to it, and how root logs in.

use ansible_protocol::{ErrorKind, Failure};
use etcd_cluster::client::{MemberClient, PasswordCheck};
use etcd_cluster::connection::{Connection, Session};
use etcd_config::flags::SECTIONS;
use etcd_facts::{Access, Instance};
use std::path::PathBuf;

/// Connects with the member's certificate for clients or, if that is rejected, with the one for peers.
pub(crate) async fn connect(instance: &mut Instance) -> Result<(Session, MemberClient), Failure> {
    let [for_clients, for_peers] = SECTIONS;
    let failure = match connect_with(instance, for_clients).await {
        Err(failure) if failure.kind == ErrorKind::Tls && path(instance, for_peers, "cert-file").is_some() => failure,
        result => return result,
    };
    let connected = connect_with(instance, for_peers).await.map_err(|_| failure)?;
    instance.access.peer_certificate = true;
    Ok(connected)
}

async fn connect_with(instance: &Instance, section: &str) -> Result<(Session, MemberClient), Failure> {
    let [for_clients, _] = SECTIONS;
    let ca = SECTIONS.iter().find_map(|section| path(instance, section, "trusted-ca-file"));
    let session = Session::new(&Connection {
        endpoints: endpoints(instance),
        ca_cert: ca.or_else(|| path(instance, for_clients, "cert-file")),
        client_cert: path(instance, section, "cert-file"),
        client_key: path(instance, section, "key-file"),
        login_user: None,
        login_password: None,
        timeout: 20,
        dial_timeout: 3,
        fallback_files: None,
    })?;
    let client = session.connect_any().await?;
    Ok((session, client))
}

fn path(instance: &Instance, section: &str, key: &str) -> Option<PathBuf> {
    instance.text(&format!("{section}/{key}")).map(PathBuf::from)
}

/// The URLs that it advertises, without those of Unix sockets.
fn endpoints(instance: &Instance) -> Vec<String> {
    let urls = instance.urls("advertise-client-urls").into_iter().filter(|url| url.starts_with("http"));
    // No certificate has that address.
    let mut endpoints: Vec<String> = urls.map(|url| url.replace("//0.0.0.0:", "//127.0.0.1:")).collect();
    endpoints.extend(endpoints.is_empty().then(|| "http://localhost:2379".to_owned()));
    endpoints
}

/// Notes how root logs in. Authentication has to be enabled. A member that cannot say, such as a learner, changes nothing.
pub(crate) async fn observe_root(client: &MemberClient, access: &mut Access) {
    access.root_by_certificate = client.is_root_by_certificate().await.unwrap_or(false);
    // Any password shows whether there is one at all.
    let check = client.check_password("root", &"-".into()).await;
    access.passwordless_root = check.is_ok_and(|check| check == PasswordCheck::NoPassword);
}

/// What the inventory of a cluster with authentication still needs.
pub(crate) fn advice(members: &[Access]) -> Option<&'static str> {
    if !members.iter().any(|access| access.passwordless_root) {
        return Some("it has authentication: add etcd_root_password to the inventory");
    }
    members.iter().any(|access| access.passwordless_root && !access.root_by_certificate).then_some(
        "it has authentication, and root logs in only by certificate: add etcd_client_cert_file and etcd_client_key_file to the inventory, with the paths of root's files on the hosts",
    )
}
