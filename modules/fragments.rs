//! The options that several modules share.

use ansible_protocol::{Default, Fragment, Kind, Opt};
use etcd_cluster::connection::{DEFAULT_DIAL_SECONDS, DEFAULT_ENDPOINT};
use etcd_host::running::{CA_FILE, DATA_DIR, RUNTIME_DIR};
use etcd_local::space::CONFIG_FILE;

/// The options of a connection to a cluster.
pub(crate) static CONNECTION: Fragment = Fragment {
    name: "connection",
    options: &[
        Opt::new(
            "endpoints",
            Kind::List(&Kind::Str),
            &["Client URLs of the cluster's members, tried in this order; C(https) unless a URL says otherwise."],
        )
        .default(Default::Strs(&[DEFAULT_ENDPOINT]))
        .env("ETCDCTL_ENDPOINTS"),
        Opt::new("ca_cert", Kind::Path, &["The certificate authority that the members' certificates must come from."])
            .env("ETCDCTL_CACERT"),
        Opt::new("client_cert", Kind::Path, &["The certificate presented to the members."]).env("ETCDCTL_CERT"),
        Opt::new("client_key", Kind::Path, &["The key of O(client_cert)."]).env("ETCDCTL_KEY"),
        Opt::new(
            "fallback_files",
            Kind::Dict,
            &[
                "Other values for C(ca_cert), C(client_cert) and C(client_key), for a host that lacks O(ca_cert) or O(client_cert).",
            ],
        ),
        Opt::new("login_user", Kind::Str, &["The etcd user to log in as, if the cluster requires one."]),
        Opt::new("login_password", Kind::Str, &["The password of O(login_user)."]).no_log().env("ETCDCTL_PASSWORD"),
        Opt::new("timeout", Kind::Int, &["Seconds for the whole operation."]).default(Default::Int(60)),
        Opt::new("dial_timeout", Kind::Int, &["Seconds to wait for one endpoint to answer."])
            .default(Default::Int(DEFAULT_DIAL_SECONDS as i64)),
    ],
};

/// The options with the paths of a member's files.
pub(crate) static MEMBER: Fragment = Fragment {
    name: "member",
    options: &[
        Opt::new("data_dir", Kind::Path, &["The member's data directory."]).default(Default::Str(DATA_DIR)),
        Opt::new("wal_dir", Kind::Path, &["The directory of the write-ahead log, when it is not inside O(data_dir)."]),
        Opt::new("config_file", Kind::Path, &["The member's configuration file."]).default(Default::Str(CONFIG_FILE)),
        Opt::new("ca_file", Kind::Path, &["The member's certificate authority."]).default(Default::Str(CA_FILE)),
        Opt::new("runtime_dir", Kind::Path, &["Where the unit keeps copies of the files it was started with."])
            .default(Default::Str(RUNTIME_DIR)),
    ],
};
