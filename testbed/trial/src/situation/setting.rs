//! Settings that are applied and reverted.

/// How the inventory of a run differs from the right one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Setting {
    /// The setting in the inventory: one line of the group's variables, unless `change` is something else.
    pub text: &'static str,
    /// The place of the change.
    pub change: Change,
    /// Whether a member cannot or must not serve with it.
    pub wrong: bool,
}

/// The changed part of the inventory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// A variable of the group.
    Group,
    /// A variable of the first host.
    Host,
    /// The numbers of the first two hosts.
    Swapped,
    /// The first host is missing, and the others are numbered from 1.
    Renumbered,
    /// The last host is missing.
    Shorter,
}

const fn wrong(text: &'static str) -> Setting {
    Setting { text, change: Change::Group, wrong: true }
}

const fn right(text: &'static str) -> Setting {
    Setting { text, change: Change::Group, wrong: false }
}

/// Settings that every member can serve with.
pub const RIGHT: [Setting; 3] = [
    right("etcd_heartbeat_interval: 120"),
    right("etcd_config_extra: {log-level: warn}"),
    right("etcd_config_extra: {max-request-bytes: 3000000}"),
];

/// Wrong settings, each for another reason.
pub const WRONG: [Setting; 22] = [
    // etcd runs, but no other member can connect.
    wrong("etcd_config_extra: {peer-transport-security: {allowed-cn: nobody}}"),
    wrong("etcd_config_extra: {listen-peer-urls: 'https://127.0.0.1:2380'}"),
    wrong("etcd_config_extra: {listen-client-urls: 'https://127.0.0.1:2379'}"),
    // etcd exits at once.
    wrong("etcd_config_extra: {cipher-suites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384]}"),
    wrong("etcd_config_extra: {cipher-suites: [TLS_BOGUS]}"),
    wrong("etcd_config_extra: {auth-token: 'jwt,pub-key=/nope,priv-key=/nope,sign-method=RS256'}"),
    wrong("etcd_config_extra: {listen-metrics-urls: 'http://127.0.0.1:2379'}"),
    wrong("etcd_config_extra: {listen-client-urls: 'https://10.99.99.99:2379'}"),
    wrong("etcd_config_extra: {listen-peer-urls: 'https://10.99.99.99:2380'}"),
    wrong("etcd_config_extra: {peer-transport-security: {trusted-ca-file: /nope}}"),
    wrong("etcd_config_extra: {auto-compaction-mode: sometimes}"),
    wrong("etcd_config_extra: {log-outputs: [/nope/etcd.log]}"),
    wrong("etcd_election_timeout: 300"),
    wrong("etcd_binary: /usr/bin/false"),
    // etcd would start without its data.
    wrong("etcd_data: /data/other"),
    wrong("etcd_config_extra: {wal-dir: /data/wal}"),
    // The other members have it with another one.
    wrong("etcd_pki_dir: PKI"),
    wrong("etcd_root_password: Not.The.One"),
    Setting { text: "etcd_peer_port: 2390", change: Change::Host, wrong: true },
    Setting { text: "the numbers of two hosts swapped", change: Change::Swapped, wrong: true },
    Setting { text: "the hosts renumbered without the first", change: Change::Renumbered, wrong: true },
    Setting { text: "the last host not listed", change: Change::Shorter, wrong: true },
];

impl Setting {
    /// The name of its kind.
    #[must_use]
    pub fn kind(self) -> &'static str {
        if self.wrong { "wrong setting" } else { "new setting" }
    }
}
