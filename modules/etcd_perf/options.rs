//! The options of `etcd_perf`.

use ansible_protocol::{Default, Kind, Opt};

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("mode", Kind::Str, &[include_str!("docs/mode.txt")])
        .choices(&["passive", "active"])
        .default(Default::Str("passive")),
    Opt::new("load", Kind::Str, &["How much to write, as in C(etcdctl check perf): V(s), 150 values of 1 KiB per second from 50 clients; V(m), 1000 from 200; V(l), 8000 from 500; V(xl), 15000 from 1000."])
        .choices(&["s", "m", "l", "xl"])
        .default(Default::Str("s")),
    Opt::new("seconds", Kind::Int, &["How long to write, at most 60 seconds."]).default(Default::Int(10)),
    Opt::new("heartbeat_interval", Kind::Int, &["The member's C(heartbeat-interval) in milliseconds, which is part of the result."])
        .default(Default::Int(100)),
    Opt::new("data_dir", Kind::Path, &["The member's data directory, whose disk must have room for O(load)."]).default(Default::Str("/data/etcd")),
    Opt::new("state_file", Kind::Path, &["The file with the counters."]).default(Default::Str("/var/lib/etcd-status/perf.prom")),
];
