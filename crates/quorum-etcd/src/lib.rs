//! The modules of the collection.

/// The deprecated options of `etcd_inventory`.
mod deprecated;

use ansible_protocol::Entry;

/// The table the executable dispatches on, in the order of the names.
pub const MODULES: &[Entry] = &[
    Entry::of::<etcd3::Etcd3>(),
    Entry::of::<etcd_adopt::EtcdAdopt>(),
    Entry::of::<etcd_auth::EtcdAuth>(),
    Entry::of::<etcd_backup::EtcdBackup>(),
    Entry::of::<etcd_cert::EtcdCert>(),
    Entry::of::<etcd_conf::EtcdConf>(),
    Entry::of::<etcd_consumer::EtcdConsumer>(),
    Entry::of::<etcd_data::EtcdData>(),
    Entry::of::<etcd_diagnose::EtcdDiagnose>(),
    Entry::of::<etcd_firewall::EtcdFirewall>(),
    Entry::of::<etcd_info::EtcdInfo>(),
    Entry::of::<deprecated::Inventory>(),
    Entry::of::<etcd_jobs::EtcdJobs>(),
    Entry::of::<etcd_keys::EtcdKeys>(),
    Entry::of::<etcd_kubernetes::EtcdKubernetes>(),
    Entry::of::<etcd_kv::EtcdKv>(),
    Entry::of::<etcd_maintenance::EtcdMaintenance>(),
    Entry::of::<etcd_member::EtcdMember>(),
    Entry::of::<etcd_metrics::EtcdMetrics>(),
    Entry::of::<etcd_monitor::EtcdMonitor>(),
    Entry::of::<etcd_perf::EtcdPerf>(),
    Entry::of::<etcd_plan::EtcdPlan>(),
    Entry::of::<etcd_preflight::EtcdPreflight>(),
    Entry::of::<etcd_reboot::EtcdReboot>(),
    Entry::of::<etcd_release::EtcdRelease>(),
    Entry::of::<etcd_resolve::EtcdResolve>(),
    Entry::of::<etcd_service::EtcdService>(),
    Entry::of::<etcd_snapshot::EtcdSnapshot>(),
    Entry::of::<etcd_storage::EtcdStorage>(),
    Entry::of::<etcd_usage::EtcdUsage>(),
];
