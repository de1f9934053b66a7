//! What host names mean on a host. `etcd_resolve` returns it, and `etcd_inventory` reads it.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::IpAddr;

/// The answers of one host.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Lookup {
    /// The addresses of its interfaces.
    pub addresses: Vec<IpAddr>,
    /// The addresses of each name. Empty for a name that it does not know.
    pub names: BTreeMap<String, Vec<IpAddr>>,
    /// The peer URL of each member in its configuration file, by member name.
    pub members: BTreeMap<String, String>,
}
