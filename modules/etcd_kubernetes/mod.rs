//! The Ansible module `etcd_kubernetes`: stops and starts the control plane of Kubernetes on a host.

/// The option table and documentation.
mod spec;

use etcd_consumers::control_plane;

ansible_protocol::module!(EtcdKubernetes, spec::SPEC, control_plane::Params, control_plane::run);
