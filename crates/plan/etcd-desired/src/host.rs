//! What the module returns for each host: its desired state, and the values that tasks pass to other modules.

use crate::archive::Archive;
use crate::identity::{Inventory, desired};
use crate::root_password::RootPasswords;
use etcd_errors::{Findings, Force};
use etcd_facts::desired::Desired;
use etcd_facts::{ClientCertificate, ClientFiles, Cluster, JobRun, Member, Object, PASSWORD_FILE, Security, Steps};
use etcd_variables::{text, value_or_default};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::Path;

/// The roles that also work with members of other installers, whose hosts have none of the collection's files.
const GUESTS: [&str; 5] = ["etcd_adopt", "etcd_backup", "etcd_maintain", "etcd_monitor", "etcd_status"];

/// The roles that prefer the collection's files, and also work with static pods. So do a removal and the update of applications.
const REPAIRS: [&str; 2] = ["etcd_recover", "etcd_restore"];

/// The result for a host.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Host<'a> {
    #[serde(flatten)]
    pub(crate) desired: Desired,
    /// The options that modules need on this host.
    options: Value,
    address: IpAddr,
    client_url: &'a str,
    peer_url: &'a str,
    password_file: &'static str,
    /// The file on the controller with root's password, if the inventory sets none.
    #[serde(skip_serializing_if = "Option::is_none")]
    root_password_file: Option<&'a Path>,
    data_dir: &'a str,
    wal_dir: String,
    /// Whether that is a separate `wal-dir`.
    has_wal_dir: bool,
    /// The refusals to override.
    forced: &'a [Force],
    /// The etcd executable.
    binary: Value,
    /// Whether to query the cluster at once if it has no data, because it then creates one. Other hosts need a certificate, or a free
    /// port, to query it.
    cluster_without_data: bool,
    /// The cluster's client URLs, the member's own first.
    endpoints: Vec<&'a str>,
    /// All client and peer URLs of the cluster, the member's own first.
    probe: Vec<&'a str>,
    /// Whether the authority's key is encrypted with ansible-vault.
    ca_vaulted: bool,
    /// The release archive that `etcd_archive` names.
    pub(crate) archive: Option<Archive>,
    /// The names of those fields that are options of `etcd_info` in this run.
    inspection: Vec<&'static str>,
    /// The plain form of variables that are written in another one.
    parsed: Object,
    /// The maximum size of its database, in bytes.
    quota: i64,
    /// `etcd_config_extra`.
    config_extra: Value,
    /// `ca_cert`, `client_cert` and `client_key`.
    #[serde(flatten)]
    files: ClientFiles,
    /// The certificate with which tasks connect once the member has the collection's files.
    client: ClientCertificate,
    /// The certificate whose facts `etcd_info` returns.
    cert_file: &'a str,
    /// Whether the inventory asks for authentication, and whether to check if the member has it all the same.
    authentication: bool,
    logins: bool,
    /// The client URL and the peer URL with the addresses that it listens on.
    listeners: Vec<&'a str>,
}

impl Host<'_> {
    /// Its values without the content of files, which has many words.
    pub(crate) fn names(&self) -> Value {
        let mut names = json!(self);
        if let Some(configuration) = names["configuration"].as_object_mut() {
            configuration.retain(|key, _| ["directories", "config", "etcd_binary"].contains(&key.as_str()));
        }
        if let Some(all) = names.as_object_mut() {
            let wordy = ["dependents", "jobs", "parsed", "copies", "target", "options"];
            all.retain(|key, _| !wordy.contains(&key.as_str()));
        }
        names
    }

    fn config(&self, key: &str) -> &Value {
        self.desired.configuration.config.as_ref().and_then(|config| config.get(key)).unwrap_or(&Value::Null)
    }

    /// Whether the client port serves only gRPC.
    pub(crate) fn lacks_gateway(&self) -> bool {
        let urls = self.config("listen-client-http-urls");
        urls.as_str().is_some_and(|urls| !urls.is_empty()) || urls.as_array().is_some_and(|urls| !urls.is_empty())
    }

    /// Whether no listener of the member serves its metrics to other hosts.
    pub(crate) fn hides_metrics(&self, member: &Member) -> bool {
        let urls = self.config("listen-client-http-urls").as_str().unwrap_or_default();
        self.lacks_gateway() && member.metrics_url == member.client_url && !urls.contains(&member.client_url)
    }

    /// Whether etcd logs users in by the common name of their certificate.
    pub(crate) fn reads_common_names(&self) -> bool {
        self.config("client-transport-security")["client-cert-auth"] == true
    }
}

/// The results for all hosts. Fetched release archives are in `releases`.
pub(crate) fn hosts<'a>(
    params: &'a Inventory,
    clusters: &'a BTreeMap<String, Cluster>,
    passwords: &'a RootPasswords,
    releases: &Path,
    steps: Steps,
    findings: &mut Findings,
) -> BTreeMap<&'a str, Host<'a>> {
    let members = clusters.values().flat_map(|cluster| cluster.members.iter().map(move |member| (cluster, member)));
    BTreeMap::from_iter(members.map(|(cluster, member)| {
        let desired = desired::of(params, cluster, member, steps, findings);
        let root_password_file = passwords.file(&cluster.name);
        (member.host.as_str(), Host { root_password_file, ..host(params, cluster, member, desired, releases, steps) })
    }))
}

fn host<'a>(
    params: &'a Inventory,
    cluster: &'a Cluster,
    member: &'a Member,
    desired: Desired,
    releases: &Path,
    steps: Steps,
) -> Host<'a> {
    let others = cluster.members.iter().filter(|other| other.host != member.host);
    let own_first = std::iter::once(member).chain(others);
    let listeners = member.listen_client_urls.iter().take(1).chain([&member.listen_peer_url]);
    let variables = params.variables(&member.host);
    let security = &member.security;
    let wal_dir = member.wal_dir.clone().unwrap_or_else(|| format!("{}/member/wal", member.data_dir));
    Host {
        options: options(cluster, member, &desired, &wal_dir, params),
        inspection: inspection(cluster, member, &desired, steps),
        desired,
        address: member.address,
        client_url: &member.client_url,
        peer_url: &member.peer_url,
        password_file: PASSWORD_FILE,
        root_password_file: None,
        data_dir: &member.data_dir,
        wal_dir,
        has_wal_dir: member.wal_dir.is_some(),
        forced: &member.forced,
        binary: value_or_default(variables, "etcd_binary"),
        cluster_without_data: steps.starts && !member.joins && !member.is_forced(Force::Foreign),
        endpoints: cluster.endpoints_of(member),
        probe: own_first.flat_map(|member| [member.client_url.as_str(), member.peer_url.as_str()]).collect(),
        ca_vaulted: member.ca_vaulted,
        archive: text(variables, "etcd_archive").map(|named| Archive::of(&named, releases)),
        parsed: params.corrections.get(&member.host).cloned().unwrap_or_default(),
        quota: member.quota,
        config_extra: value_or_default(variables, "etcd_config_extra"),
        files: security.connection(),
        client: security.client.clone().unwrap_or_default(),
        cert_file: &security.files.client_cert,
        authentication: security.authentication,
        logins: !security.authentication,
        listeners: listeners.map(String::as_str).collect(),
    }
}

fn inspection(cluster: &Cluster, member: &Member, desired: &Desired, steps: Steps) -> Vec<&'static str> {
    let mut inspection = vec!["binary", "endpoints", "data_dir", "wal_dir", "probe", "cluster_without_data"];
    let security = &member.security;
    inspection.extend((steps.certify && security.issues()).then_some("certificate"));
    inspection.extend((!security.authentication).then_some("logins"));
    if security.connection() != ClientFiles::default() {
        inspection.extend(["ca_cert", "client_cert", "client_key", "cert_file"]);
    }
    inspection.extend(steps.conf.then_some("configuration"));
    // With the step for authentication, the password is set before the file is written.
    let writes_unchecked = steps.conf && !steps.auth;
    // Another controller may have replaced a generated password.
    let may_be_outdated = cluster.generated_password.is_some() && !cluster.changes_password;
    inspection.extend((writes_unchecked || may_be_outdated).then_some("password_file"));
    inspection.extend(((steps.jobs || steps.member) && desired.jobs.run != JobRun::OwnRole).then_some("jobs"));
    inspection.extend((steps.certify && !desired.copies.is_empty()).then_some("copies"));
    inspection
}

/// The options of modules: those for a `connection`, those that locate the `member`, those of `etcd_data`, and those of `etcd_member` for `joining`.
fn options(cluster: &Cluster, member: &Member, desired: &Desired, wal_dir: &str, run: &Inventory) -> Value {
    let role = run.role.as_str();
    let own = Security { files: ClientFiles::default(), ..member.security.clone() };
    let mut connection = json!(if GUESTS.contains(&role) { &member.security } else { &own }.connection());
    let may_lack_files = !GUESTS.contains(&role) && (!run.configures || run.removes || REPAIRS.contains(&role));
    if may_lack_files && own != member.security {
        connection["fallback_files"] = json!(member.security.connection());
    }
    connection["endpoints"] = json!(desired.jobs.member.endpoints);
    connection["login_user"] = json!("root");
    let learners = cluster.members.iter().filter(|other| other.learns).map(|other| &other.peer_url);
    json!({
        "connection": connection,
        "joining": { "standing_learners": Vec::from_iter(learners), "max_learners": cluster.max_learners() },
        "member": { "binary": desired.configuration.etcd_binary, "data_dir": member.data_dir, "wal_dir": wal_dir },
        "data": { "data_dir": member.data_dir, "wal_dir": member.wal_dir },
    })
}
