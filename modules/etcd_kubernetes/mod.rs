//! The Ansible module `etcd_kubernetes`: stops and starts the control plane of Kubernetes on a host.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_kubernetes",
    version_added: "1.1.0",
    private: false,
    summary: "Stops and starts the control plane of Kubernetes on a host",
    description: &[
        "Stops and starts the API server, the controller manager and the scheduler, while the data of etcd is replaced.",
        "They are static pods in F(/etc/kubernetes/manifests), or systemd units that run or are enabled.",
        "Manifests are renamed, and never written. Other pods keep running.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["inspected", "stopped", "started", "ready", "kubelet_restarted"])
            .default(Default::Str("inspected")),
        Opt::new("unit", Kind::Str, &["The unit of an API server that is no static pod."])
            .default(Default::Str("kube-apiserver")),
        Opt::new("timeout", Kind::Int, &["Seconds to wait with O(state=ready)."]).default(Default::Int(300)),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::Full,
    notes: &["M(quorum.etcd.etcd_service) stops and starts the pod of etcd."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("actions", "list", "What was stopped, started or restarted.").when("state is not inspected"),
        Ret::new(
            "etcd",
            "dict",
            "Whether the host C(has_api_server), the fingerprints of its C(keys), and the C(obstacles) to stopping it.",
        )
        .when("state is inspected"),
    ],
};
