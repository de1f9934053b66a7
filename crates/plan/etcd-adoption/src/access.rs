//! Finds out how root logs in.

use etcd_cluster::client::{MemberClient, PasswordCheck};
use etcd_facts::MemberAccess;

/// Notes how root logs in. Authentication has to be enabled. A member that cannot say, such as a learner, changes nothing.
pub(crate) async fn observe_root(client: &MemberClient, access: &mut MemberAccess) {
    access.root_by_certificate = client.is_root_by_certificate().await.unwrap_or(false);
    // Any password shows whether there is one at all.
    let check = client.check_password("root", &"-".into()).await;
    access.passwordless_root = check.is_ok_and(|check| check == PasswordCheck::NoPassword);
}

/// What the inventory of a cluster with authentication still needs.
pub(crate) fn advice(members: &[MemberAccess]) -> Option<&'static str> {
    if !members.iter().any(|access| access.passwordless_root) {
        return Some("it has authentication: add etcd_root_password to the inventory");
    }
    members.iter().any(|access| access.passwordless_root && !access.root_by_certificate).then_some(
        "it has authentication, and root logs in only by certificate: add etcd_client_cert_file and etcd_client_key_file to the inventory, with the paths of root's files on the hosts",
    )
}
