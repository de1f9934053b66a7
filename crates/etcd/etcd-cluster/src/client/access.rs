//! The users and roles of a running cluster, in the form in which they are read from a snapshot.

use super::MemberClient;
use etcd_database::{Access, Permission};
use etcd_errors::Failure;

impl MemberClient {
    /// The users and roles. It does not ask whether authentication is enabled.
    pub async fn access(&self) -> Result<Access, Failure> {
        let mut access = Access::default();
        for name in self.call("list the users", async |mut etcd| etcd.user_list().await).await?.users() {
            let user = self.call("read a user", async |mut etcd| etcd.user_get(name).await).await?;
            access.add_user(name, user.roles().to_vec());
        }
        for name in self.call("list the roles", async |mut etcd| etcd.role_list().await).await?.roles() {
            let role = self.call("read a role", async |mut etcd| etcd.role_get(name).await).await?;
            access.add_role(name, role.permissions().iter().map(stored_form).collect());
        }
        Ok(access)
    }
}

fn stored_form(granted: &etcd_client::Permission) -> Permission {
    Permission { kind: granted.get_type(), key: granted.key().to_vec(), range_end: granted.range_end().to_vec() }
}
