//! The Ansible module `etcd_firewall`: opens the ports of a member in firewalld or ufw.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdFirewall, spec::SPEC, etcd_operations::firewall::Params, etcd_operations::firewall::run);
