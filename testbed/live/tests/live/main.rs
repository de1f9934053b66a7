//! The tests that need root, etcd or other programs, with a module for each crate. They are one executable, because
//! each further one compiles and links the clients again.

#![expect(clippy::unwrap_used, reason = "test helpers")]

mod clusters;
mod etcd_auth;
mod etcd_cert;
mod etcd_cluster;
mod etcd_conf;
mod etcd_data;
mod etcd_diagnose;
mod etcd_host;
mod etcd_info;
mod etcd_keys;
mod etcd_kv;
mod etcd_maintenance;
mod etcd_member;
mod etcd_perf;
mod etcd_release;
mod etcd_salvage;
mod etcd_service;
mod etcd_snapshot;
mod etcd_snapshots;
mod etcd_sources;
mod etcd_stores;
mod etcd_usage;
mod module;
mod rebuild;
mod trial;
