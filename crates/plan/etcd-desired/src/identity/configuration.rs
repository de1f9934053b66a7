//! The options of `etcd_conf` and `etcd_cert` for a member that serves.

use super::Inventory;
use super::security::PEER_FILES;
use etcd_config::catalogue::normalise;
use etcd_errors::Force;
use etcd_facts::desired::{CertificateSettings, CertificateUsage, Configuration};
use etcd_facts::{CertMethod, Cluster, Directory, File, Member, Object, Opening, PASSWORD_FILE, Steps};
use etcd_host::patching::drop_ins;
use etcd_pki::ca::Authority;
use etcd_variables::{config_keys, flag, text, text_or_default, value_or_default};
use serde_json::{Value, json};

/// The options of `etcd_conf` for the selected steps.
pub(super) fn configuration(variables: &Object, cluster: &Cluster, member: &Member, steps: Steps) -> Configuration {
    let mut directories = vec![Directory::new("/etc/etcd", "root", "0755")];
    directories.extend(data_directories(member));
    let mut files = Vec::new();
    if steps.conf {
        // Before each start of the unit, the program checks that the data belongs to the member.
        files.extend([File::program(), unit(variables, member), password()]);
        files.extend(drop_ins::of_member(flag(variables, "etcd_hold_packages") != Some(false)));
    }
    files.extend(steps.env.then(|| environment(cluster)));
    Configuration {
        directories: if steps.dirs { directories } else { Vec::new() },
        config: config(variables, cluster, member).as_object().cloned(),
        merge: false,
        group: "etcd".into(),
        files,
        version: None,
        foreign_files: None,
        certificate: None,
        etcd_binary: text_or_default(variables, "etcd_binary"),
        // Some versions have other names for a key. So the inventory can stay as it is when members are upgraded.
        translate: true,
        restarts_follow: steps.launch,
    }
}

/// The unit of the member.
fn unit(variables: &Object, member: &Member) -> File {
    let values = json!({
        "name": member.name,
        "sandbox": flag(variables, "etcd_sandbox") != Some(false),
        "tls": member.security.tls,
        "peer_files": member.security.peer_files,
    });
    rendered("/etc/systemd/system", "etcd.service", &values).mode("0644")
}

/// The file with which jobs and etcdctl log in.
pub(crate) fn password() -> File {
    File { group: Some("etcd".into()), ..File::secret(PASSWORD_FILE, "@root_password@") }.mode("0640")
}

/// The environment of `etcdctl` in a shell.
pub(super) fn environment(cluster: &Cluster) -> File {
    let tls = cluster.members.iter().all(|member| member.client_url.starts_with("https://"));
    // All hosts of a cluster have the same file.
    let named = cluster.members.first().and_then(|member| member.security.client.clone());
    let client =
        named.filter(|named| cluster.members.iter().all(|member| member.security.client.as_ref() == Some(named)));
    let client = client.unwrap_or_default();
    let values = json!({
        // A learner refuses most requests.
        "endpoints": Vec::from_iter(cluster.voters().map(|member| member.client_url.as_str())).join(","),
        "tls": tls,
        "cert": client.cert,
        "key": client.key,
        "authentication": cluster.authenticates() && !client.logs_in,
    });
    rendered("/etc/profile.d", "etcdctl.sh", &values).mode("0755")
}

/// It has no content if the template has a defect, for which `etcd_conf` then refuses it.
fn rendered(directory: &str, name: &str, values: &Value) -> File {
    let content = etcd_files::templates::render(name, values).ok();
    File { path: format!("{directory}/{name}").into(), content, ..File::default() }
}

/// etcd's configuration file. A member that does not serve yet needs other `initial-` keys, which the plan has.
fn config(variables: &Object, cluster: &Cluster, member: &Member) -> Value {
    let of = |name: &str| value_or_default(variables, name);
    let tls = json!({
        "cert-file": "/etc/etcd/server.crt",
        "key-file": "/etc/etcd/server.key",
        "trusted-ca-file": "/etc/etcd/ca.crt",
    });
    let mut config = json!({
        "name": member.name,
        "data-dir": member.data_dir,
        "listen-client-urls": member.listen_client_urls.join(","),
        "listen-peer-urls": member.listen_peer_url,
        "advertise-client-urls": member.advertise_client_urls.join(","),
        "initial-advertise-peer-urls": member.peer_url,
        "initial-cluster": cluster.initial_cluster,
        "initial-cluster-state": "existing",
        // `etcd_conf` keeps that of the existing file.
        "initial-cluster-token": null,
    });

    for (key, variable) in config_keys().filter(|(_, variable)| !of(variable).is_null()) {
        config[key] = of(variable);
    }

    let fixed = json!({
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": "24h",
        // With trusted-ca-file, every client needs a certificate already. client-cert-auth would also use the certificate's common name
        // as the user, and reject gateway requests of clients that have one.
        "client-transport-security": tls,
        "peer-transport-security": tls,
        "log-level": "info",
        // Patroni needs it. In etcd 3.4 it is on by default only as a flag, and not with a configuration file.
        "enable-grpc-gateway": true,
    });
    overlay(&mut config, &fixed);

    if member.security.peer_files {
        let [cert, key, ca] = PEER_FILES;
        config["peer-transport-security"] = json!({ "cert-file": cert, "key-file": key, "trusted-ca-file": ca });
    }
    config["peer-transport-security"]["client-cert-auth"] = json!(true);
    if let Some(keys) = config.as_object_mut().filter(|_| !member.security.tls) {
        keys.retain(|key, _| !key.ends_with("-transport-security"));
    }
    overlay(&mut config, &of("etcd_config_extra"));
    if let Some(keys) = config.as_object_mut() {
        etcd_config::hash_check::enable(keys);
    }
    config
}

/// Notes whom the configuration of each member lets in.
pub(super) fn add_openings(inventory: &Inventory, cluster: &mut Cluster) {
    let of_member = |member: &Member| config(inventory.variables(&member.host), cluster, member);
    let configs: Vec<Value> = cluster.members.iter().map(of_member).collect();
    for (member, config) in cluster.members.iter_mut().zip(configs) {
        member.security.openings =
            config.as_object().map(|config| Opening::all_of(&normalise(config))).unwrap_or_default();
    }
}

/// Sets further keys, also within sections.
fn overlay(config: &mut Value, extra: &Value) {
    match (config, extra) {
        (Value::Object(config), Value::Object(extra)) => {
            for (key, value) in extra {
                overlay(config.entry(key).or_insert(Value::Null), value);
            }
        }
        (config, extra) => *config = extra.clone(),
    }
}

fn data_directories(member: &Member) -> impl Iterator<Item = Directory> {
    let paths = std::iter::once(&member.data_dir).chain(&member.wal_dir);
    paths.map(|path| Directory { recurse: true, ..Directory::new(path, "etcd", "0700") })
}

/// The certificate of a member.
pub(super) fn certificate(
    variables: &Object,
    cluster: &Cluster,
    member: &Member,
    authority: Option<&Authority>,
) -> CertificateSettings {
    let others = cluster.members.iter().filter(|other| other.host != member.host);
    CertificateSettings {
        common_name: member.name.clone(),
        subject_alt_names: member.cert_names.clone(),
        peers: others.map(|other| other.peer_address.unwrap_or(other.address)).collect(),
        usage: CertificateUsage::Member,
        ca_certificate: authority.filter(|_| !member.renews_ca).map(|found| found.pem.clone()).unwrap_or_default(),
        ca_dir: member.ca_dir.clone(),
        renew_before_days: value_or_default(variables, "etcd_cert_renew_before").as_i64().unwrap_or_default(),
        validity_days: value_or_default(variables, "etcd_cert_validity").as_i64().unwrap_or_default(),
        // The planner still refuses certificates of another CA.
        replace_foreign: member.renews_ca || member.is_forced(Force::ForeignCa),
        trust_beside: member.is_forced(Force::NewCa),
        sign_command: text(variables, "etcd_cert_command").filter(|_| member.security.method == CertMethod::Command),
        create_directory: false,
        files: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn further_keys_extend_sections_and_replace_values() {
        let mut config = json!({ "log-level": "info", "tls": { "cert-file": "a", "key-file": "b" } });
        overlay(&mut config, &json!({ "log-level": null, "max-wals": 1, "tls": { "key-file": "c" } }));
        let wanted = json!({ "log-level": null, "max-wals": 1, "tls": { "cert-file": "a", "key-file": "c" } });
        assert_eq!(config, wanted);
    }
}
