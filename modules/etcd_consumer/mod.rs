//! The Ansible module `etcd_consumer`: keeps the files of an application that uses a cluster up to date, and lets it read
//! them again.

/// The option table.
mod options;

use ansible_protocol::{ModuleSpec, Ret, Support};
use etcd_access::consumers::{Consumer, ConsumerRequest};
use etcd_errors::Failure;
use etcd_facts::Object;
pub(crate) use options::CONSUMER;
use serde_json::Value;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_consumer",
    version_added: "1.0.0",
    private: true,
    summary: "Tells an application how to reach an etcd cluster",
    description: &[
        "Writes the file from which an application that uses etcd reads the endpoints of the cluster, its user and its certificate, and reloads or restarts the application if it needs that.",
        "An application that has started since the last change has read it. One that does not run is not started.",
    ],
    options: options::OPTIONS,
    fragments: &[],
    rules: &[],
    diff_mode: Support::Full,
    notes: &[
        "The user and its role are created by M(quorum.etcd.etcd_auth), and the certificate by M(quorum.etcd.etcd_cert).",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("actions", "list", "What was done: written files, and the reload or restart."),
        Ret::new("outdated", "bool", "Whether the application runs with an older file, and was not told to read it."),
        Ret::new(
            "application",
            "dict",
            "The C(name) and the C(version) of the running application, if the preset is V(patroni) and its REST API answers; null otherwise.",
        ),
        Ret::new(
            "certificate_days",
            "int",
            "The days until the application's certificate expires; null if it has none.",
        ),
        Ret::new("certify", "bool", "Whether the application needs another certificate."),
    ],
};

/// Reads an item of `etcd_consumers`. A failure has all its problems, without its password.
pub(crate) fn read(item: &Value) -> Result<Consumer, Failure> {
    let options = [("consumer".to_owned(), item.clone()), ("endpoints".to_owned(), Value::Array(Vec::new()))];
    let (params, masker) = SPEC.parameters::<ConsumerRequest>(Object::from_iter(options));
    params.map(|params| params.consumer).map_err(|failure| Failure { msg: masker.mask(&failure.msg), ..failure })
}
