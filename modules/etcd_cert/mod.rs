//! Keys, requests and certificates of etcd members, and the CA that signs them.

/// The documentation.
mod spec;

ansible_protocol::module!(EtcdCert, spec::SPEC, etcd_pki::Params, etcd_pki::run);
