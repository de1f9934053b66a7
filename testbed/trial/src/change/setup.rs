//! What the inventory says about a cluster, its timers and its applications.

use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;

/// The number of hosts that can be members. The applications have the next one.
pub const HOSTS: u8 = 4;

/// What [`Setup::grants`] selects from.
const PREFIXES: [&str; 3] = ["/a/", "/b/", "/c/"];

/// A series of etcd 3, by its minor version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Series(pub u8);

impl fmt::Display for Series {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "3.{}", self.0)
    }
}

/// Who has a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Account {
    /// etcd's root.
    Root,
    /// An application that is reloaded.
    Patroni,
    /// An application that is restarted.
    Tool,
    /// A user without an application.
    Reports,
}

/// How a cluster differs from the default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// In nothing.
    Usual,
    /// The inventory has only the names of the hosts, and no group of the cluster's name.
    Names,
    /// It has no TLS.
    Plain,
    /// It has no authentication, and listens on all addresses.
    Open,
    /// cfssl signs its certificates.
    Command,
    /// Its peers have the user's own certificate, of another CA.
    PeerFiles,
}

impl Shape {
    /// All of them.
    pub const ALL: [Self; 6] = [Self::Usual, Self::Names, Self::Plain, Self::Open, Self::Command, Self::PeerFiles];
}

/// Where a host's member is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Host {
    /// The last part of its address.
    pub octet: u8,
    /// `etcd_port`.
    pub port: u16,
    /// `etcd_peer_port`.
    pub peer_port: u16,
}

/// All that changes in the inventory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setup {
    /// Members or not, in the order of their `etcd_seq`.
    pub hosts: [Host; HOSTS as usize],
    /// The `etcd_seq` of the members.
    pub members: BTreeSet<u8>,
    /// How often the password of each [`Account`] has changed.
    pub passwords: [u32; 4],
    /// Three bits for the prefixes that the tool writes, and three for those that the role reads.
    pub grants: u8,
    /// In GiB.
    pub quota: u8,
    /// What the members run.
    pub series: Series,
    /// Whether that comes from an archive, rather than with the hosts.
    pub archive: bool,
    /// Whether Ansible logs in as a user with sudo.
    pub sudo: bool,
    /// It stays.
    pub shape: Shape,
}

/// Where the hosts and the controller's files are.
#[derive(Clone, Copy)]
pub struct Place<'a> {
    /// The first three parts of the addresses.
    pub network: &'a str,
    /// The directory of the bed.
    pub bed: &'a Path,
    /// The directory of the release archives.
    pub archives: &'a Path,
    /// Their versions.
    pub releases: &'a [String],
}

impl Place<'_> {
    /// The address with this last part.
    #[must_use]
    pub fn address(&self, octet: u8) -> String {
        format!("{}.{octet}", self.network)
    }
}

impl Setup {
    /// Three members on new hosts.
    #[must_use]
    pub fn new(series: Series) -> Self {
        Self {
            hosts: [11, 12, 13, 14].map(|octet| Host { octet, port: 2379, peer_port: 2380 }),
            members: [1, 2, 3].into(),
            passwords: [0; 4],
            grants: 0b001_011,
            quota: 2,
            series,
            archive: false,
            sudo: false,
            shape: Shape::Usual,
        }
    }

    /// The host with this `etcd_seq`.
    #[must_use]
    pub fn host(&self, seq: u8) -> Host {
        self.hosts[usize::from(seq - 1)]
    }

    /// The host with this `etcd_seq`.
    pub fn host_mut(&mut self, seq: u8) -> &mut Host {
        &mut self.hosts[usize::from(seq - 1)]
    }

    /// The name of a host in the inventory.
    #[must_use]
    pub fn host_name(&self, seq: u8, place: Place<'_>) -> String {
        if self.shape == Shape::Names { format!("etcd-{seq}") } else { place.address(self.host(seq).octet) }
    }

    /// The password of an account.
    #[must_use]
    pub fn password(&self, account: Account) -> String {
        format!("{account:?}.Secret{}x", self.passwords[account as usize])
    }

    /// The quota in bytes.
    #[must_use]
    pub fn quota_bytes(&self) -> u64 {
        u64::from(self.quota) << 30
    }

    /// The inventory, for a cluster that has the root password of `before`.
    #[must_use]
    pub fn inventory(&self, before: &Self, place: Place<'_>) -> Value {
        let member = |seq: &u8| {
            let host = self.host(*seq);
            let number = (self.shape != Shape::Names).then_some(seq);
            (
                self.host_name(*seq, place),
                json!({ "etcd_seq": number, "etcd_port": host.port, "etcd_peer_port": host.peer_port }),
            )
        };
        let mut variables = self.variables();
        self.reshape(&mut variables, place);
        if before.password(Account::Root) != self.password(Account::Root) {
            variables["etcd_root_password_previous"] = before.password(Account::Root).into();
        }
        if self.archive {
            variables["etcd_install_method"] = "archive".into();
            variables["etcd_archive"] = format!("{}/etcd-v{{version}}-linux.tar.gz", place.archives.display()).into();
            let series = format!("{}.", self.series);
            variables["etcd_version"] = json!(place.releases.iter().find(|release| release.starts_with(&series)));
        }
        json!({
            "all": { "vars": {
                "ansible_user": if self.sudo { "admin" } else { "root" },
                "ansible_ssh_common_args": format!("-F {}/ssh_config", place.bed.display()),
            }},
            "etcd": { "hosts": self.members.iter().map(member).collect::<Map<_, _>>(), "vars": variables },
            "applications": { "hosts": { place.address(11 + HOSTS): null } },
        })
    }

    fn reshape(&self, variables: &mut Value, place: Place<'_>) {
        let (bed, ca) = (place.bed.display(), format!("{}/files/pki/ca/ca", place.bed.display()));
        let more = match self.shape {
            Shape::Usual => json!({}),
            Shape::Names => json!({ "etcd_cluster": "main" }),
            Shape::Plain => json!({ "etcd_tls": false }),
            Shape::Open => json!({ "etcd_authentication": false, "etcd_listen_address": "0.0.0.0" }),
            Shape::Command => json!({
                "etcd_cert_method": "command",
                "etcd_ca_file": format!("{ca}.crt"),
                "etcd_cert_command": format!("cfssl sign -ca {bed}/signing.crt -ca-key {ca}.key -config {bed}/cfssl.json -profile $ETCD_CERT_USAGE -"),
            }),
            Shape::PeerFiles => json!({
                "etcd_peer_cert_file": format!("{bed}/peer.crt"),
                "etcd_peer_key_file": format!("{bed}/peer.key"),
                "etcd_peer_ca_file": format!("{bed}/peer-ca.crt"),
            }),
        };
        variables
            .as_object_mut()
            .into_iter()
            .for_each(|variables| variables.extend(more.as_object().cloned().unwrap_or_default()));
        for consumer in
            variables["etcd_consumers"].as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut)
        {
            consumer.retain(|key, _| key != "certificate" || self.shape != Shape::Plain);
            if let Some(file) =
                consumer.get_mut("endpoints").filter(|file| self.shape == Shape::Plain && file["format"] == "patroni")
            {
                file["owner"] = "postgres".into();
            }
        }
    }

    fn variables(&self) -> Value {
        let prefixes = |bits: u8| (0..3).filter(move |bit| bits >> bit & 1 == 1).map(|bit| PREFIXES[bit]);
        let read = prefixes(self.grants >> 3).map(|key| json!({ "permission": "read", "key": key, "prefix": true }));
        json!({
            "etcd_root_password": self.password(Account::Root),
            "etcd_quota_backend_bytes": self.quota_bytes(),
            "etcd_config_extra": { "bcrypt-cost": 4 },
            // So that each audit takes a backup.
            "etcd_backup_window": 5,
            "etcd_drill_schedule": "Sun 05:00 UTC",
            "etcd_defrag_schedule": "Sun 03:00 UTC",
            "etcd_roles": [{ "name": "reports", "permissions": read.collect::<Vec<_>>() }],
            "etcd_users": [{ "name": "reports", "password": self.password(Account::Reports), "roles": ["reports"] }],
            "etcd_consumers": [{
                "name": "pg-main",
                "hosts": "applications",
                "preset": "patroni",
                "user": { "password": self.password(Account::Patroni), "readwrite": ["/pg/pg-main/"] },
                "certificate": { "directory": "/etc/patroni/etcd", "owner": "postgres" },
                "endpoints": { "format": "patroni", "path": "/etc/patroni/config.yml" },
            }, {
                "name": "tool",
                "hosts": "applications",
                "user": {
                    "password": self.password(Account::Tool),
                    "readwrite": prefixes(self.grants).chain(["/tool/"]).collect::<Vec<_>>(),
                },
                "certificate": { "directory": "/etc/tool" },
                "unit": "tool",
                "endpoints": { "path": "/etc/tool/etcd.env", "on_change": "restart" },
            }, {
                "name": "listing",
                "hosts": "applications",
                "endpoints": { "format": "list", "path": "/etc/tool/endpoints" },
            }],
        })
    }
}
