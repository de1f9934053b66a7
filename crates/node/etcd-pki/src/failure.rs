//! What the messages of all states have in common.

use etcd_errors::{Command, Failure, Fault, Playbook};

/// The command that issues and installs certificates.
pub(crate) fn certify() -> Command {
    Playbook::Etcd.run().tag("etcd_cert")
}

/// A failure whose cause is a certificate or a key.
pub(crate) fn tls_failure(msg: String) -> Failure {
    Failure::new(Fault::Tls, msg)
}
