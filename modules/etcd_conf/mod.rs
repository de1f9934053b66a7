//! The Ansible module `etcd_conf`: writes everything that etcd reads on a host.

/// The documentation.
mod spec;

ansible_protocol::module!(EtcdConf, spec::SPEC, etcd_files::Params, etcd_files::run);
