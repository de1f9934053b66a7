//! The checks of variables that have the format of a module's options.

use etcd_access::auth::AccountProblems;
use etcd_access::consumers::Consumer;
use etcd_errors::Failure;
use serde_json::Value;

/// Reads variables as the module that gets them later will. The caller provides that, because only it knows the modules. No message may
/// contain a password.
#[derive(Clone, Copy, Debug)]
pub struct VariableSchema {
    /// Reads an item of `etcd_consumers`.
    pub read_consumer: fn(&Value) -> Result<Consumer, Failure>,
    /// Checks the items of `etcd_users`, `etcd_roles` and `etcd_consumers`, in this order.
    pub check_accounts: fn(Vec<Value>, Vec<Value>, Vec<Value>) -> AccountProblems,
}
