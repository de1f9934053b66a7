//! The Ansible module `etcd_auth`: a cluster's authentication, users, roles and permissions as desired state.

/// The documentation.
mod spec;

ansible_protocol::module!(EtcdAuth, spec::SPEC, etcd_rbac::Params, etcd_rbac::run);
