//! The users and roles of a running cluster, in the form in which they are read from a snapshot.

use crate::{Access, Permission};
use etcd_cluster::client::MemberClient;
use etcd_errors::Failure;

impl Access {
    /// Asks a member for them, and not whether authentication is enabled.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or the login fails.
    pub async fn ask(client: &MemberClient) -> Result<Self, Failure> {
        let mut access = Self::default();
        for name in client.call("list the users", async |mut etcd| etcd.user_list().await).await?.users() {
            let user = client.call("read a user", async |mut etcd| etcd.user_get(name).await).await?;
            access.add_user(name, user.roles().to_vec());
        }
        for name in client.call("list the roles", async |mut etcd| etcd.role_list().await).await?.roles() {
            let role = client.call("read a role", async |mut etcd| etcd.role_get(name).await).await?;
            access.add_role(name, role.permissions().iter().map(Permission::from).collect());
        }
        Ok(access)
    }
}
