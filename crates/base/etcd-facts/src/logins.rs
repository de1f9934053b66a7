//! Whom one member lets in.

use serde::{Deserialize, Serialize};

/// The logins on one member. Each member checks passwords against its own data, so they can differ.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Logins {
    /// Whether authentication is enabled.
    pub enabled: bool,
    /// Whether the user root exists. If not, authentication has not been set up.
    pub has_root: bool,
    /// Whether the member accepts the given password or, if root has none, the client certificate.
    pub accepted: bool,
    /// The users who can log in with an empty password.
    pub empty_password: Vec<String>,
}
