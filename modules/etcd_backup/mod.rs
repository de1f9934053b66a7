//! The Ansible module `etcd_backup`: backups on a member's host, as the program `etcd-backup` takes and restores them.

/// The option table and documentation.
mod spec;

use etcd_backup_program::module;

ansible_protocol::module!(EtcdBackup, spec::SPEC, module::Params, module::run);
