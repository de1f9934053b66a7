//! The variables with which the roles would configure a member as it runs now.

use etcd_cluster::membership::address::{join, parts};
use etcd_config::flags::{self, SECTIONS};
use etcd_facts::{DEFAULT_PEER_URL, Instance, Object, Opening};
use etcd_variables::config_keys;
use itertools::Itertools;
use serde_json::{Value, json};
use std::net::IpAddr;

/// The keys of a TLS section that name files, and the ends of their variables.
const FILES: [(&str, &str); 3] = [("cert-file", "cert_file"), ("key-file", "key_file"), ("trusted-ca-file", "ca_file")];

/// A URL.
struct Place {
    tls: bool,
    host: String,
    port: u16,
}

impl Place {
    /// The one that other hosts would use, with TLS if there is a choice.
    fn best(urls: &[&str]) -> Option<Self> {
        let parsed = urls.iter().filter_map(|url| parts(url).ok());
        let places = parsed.map(|(scheme, host, port)| Self { tls: scheme == "https", host, port });
        places.min_by_key(|place| (!place.is_public(), !place.tls))
    }

    fn is_public(&self) -> bool {
        self.host != "localhost"
            && !self.host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback() || address.is_unspecified())
    }

    fn at(&self, host: &str) -> String {
        join(if self.tls { "https" } else { "http" }, host, self.port)
    }
}

/// The variables of a member, and what they do not describe.
pub(crate) fn of(instance: &Instance) -> (Object, Vec<String>) {
    let mut extra = flags::effective(&instance.config);
    let mut variables = json!({});
    for (key, name) in [("name", "etcd_name")].into_iter().chain(config_keys()) {
        variables[name] = extra.shift_remove(key).unwrap_or_default();
    }
    variables["etcd_data"] = json!(instance.data_dir);
    variables["etcd_binary"] = json!(instance.binary);
    variables["etcd_version"] = json!(instance.version.as_ref().and_then(|version| Some(version.rsplit_once('.')?.0)));
    variables["etcd_learner"] = json!(instance.learner.then_some(true));
    variables["etcd_authentication"] = json!(instance.authentication.known());
    let mut lost: Vec<String> = instance.untranslated.iter().map(|key| format!("the setting {key}")).collect();
    lost.extend(instance.drop_ins.iter().map(|path| format!("the drop-in {}", path.display())));
    lost.extend(instance.lost_renewals());
    lost.extend(addresses(instance, &mut variables, &mut extra));
    if variables["etcd_tls"] == true {
        certificates(instance, &mut variables, &mut extra);
    }
    let defaults = [
        ("auto-compaction-mode", json!("periodic")),
        ("auto-compaction-retention", json!("24h")),
        ("log-level", json!("info")),
        ("enable-grpc-gateway", json!(true)),
    ];
    extra.retain(|key, value| !defaults.iter().any(|(name, default)| name == key && default == value));
    // Without TLS, etcd ignores these.
    extra.retain(|key, _| variables["etcd_tls"] == true || !SECTIONS.contains(&key.as_str()));
    variables["etcd_config_extra"] = if extra.is_empty() { Value::Null } else { extra.into() };
    let mut variables = variables.as_object().cloned().unwrap_or_default();
    variables.retain(|_, value| !value.is_null());
    (variables, lost)
}

/// Returns the advertised URLs that the variables do not describe.
fn addresses(instance: &Instance, variables: &mut Value, extra: &mut Object) -> Vec<String> {
    let advertised = extra.shift_remove("advertise-client-urls").unwrap_or_default();
    let advertised: Vec<&str> = advertised.as_str().unwrap_or_default().split(',').collect();
    let Some((mut client, peer)) = Place::best(&advertised).zip(Place::best(&peer_urls(instance))) else {
        return vec![format!("the URLs {}", advertised.join(","))];
    };
    if !client.is_public() && peer.is_public() {
        client.host.clone_from(&peer.host);
    }
    let listens = |key: &str| extra.get(key).and_then(Value::as_str).unwrap_or_default().to_owned();
    let (for_clients, for_peers) = (listens("listen-client-urls"), listens("listen-peer-urls"));
    // It makes each new member serve http at its address. A listener on loopback or on a second network does not call for that.
    let listeners: Vec<&str> = for_clients.split(',').collect();
    let plain = client.tls && Opening::of_listeners(&listeners).contains(&Opening::PlainClients);
    variables["etcd_address"] = json!(client.host);
    variables["etcd_peer_address"] = json!((peer.host != client.host).then_some(&peer.host));
    variables["etcd_port"] = json!(client.port);
    variables["etcd_peer_port"] = json!(peer.port);
    variables["etcd_tls"] = json!(client.tls);
    variables["etcd_plain_clients"] = json!(plain.then_some(true));
    let usual = [client.at(&client.host), client.at("127.0.0.1")].iter().sorted().dedup().join(",");
    if for_clients == client.at("0.0.0.0") && for_peers == peer.at("0.0.0.0") {
        variables["etcd_listen_address"] = json!("0.0.0.0");
        extra.retain(|key, _| key != "listen-client-urls" && key != "listen-peer-urls");
    } else {
        let is_address = |place: &Place| place.host.parse::<IpAddr>().is_ok();
        extra.retain(|key, _| !(key == "listen-client-urls" && is_address(&client) && for_clients == usual));
        extra.retain(|key, _| !(key == "listen-peer-urls" && is_address(&peer) && for_peers == peer.at(&peer.host)));
    }
    let kept = [client.at(&client.host), join("http", &client.host, client.port)];
    let lost = advertised.iter().filter(|url| !kept.iter().any(|kept| kept == *url));
    lost.map(|url| format!("the advertised URL {url}")).collect()
}

/// The peer URLs of a member: those in its data, or those of its unit if it is down and its host has got a new address.
fn peer_urls(instance: &Instance) -> Vec<&str> {
    let (listed, advertised) = (instance.peer_urls(), instance.urls("initial-advertise-peer-urls"));
    let listens = instance.urls("listen-peer-urls");
    let has_moved = instance.down
        && advertised.iter().any(|url| listens.contains(url) && *url != DEFAULT_PEER_URL)
        && !listed.iter().any(|url| listens.contains(url));
    if has_moved { advertised } else { listed }
}

/// The certificates stay where they are, because clients on the host may use them.
fn certificates(instance: &Instance, variables: &mut Value, extra: &mut Object) {
    let files = |section: &str| FILES.map(|(key, _)| instance.text(&format!("{section}/{key}")));
    let [mut for_clients, mut for_peers] = SECTIONS.map(files);
    // Without any CA, its clients trust the certificate itself.
    for_clients[2] = for_clients[2].or(for_peers[2]).or(for_clients[0]);
    for_peers[2] = for_peers[2].or(for_clients[2]);
    variables["etcd_cert_method"] = json!("files");
    variables["etcd_cert_remote_src"] = json!(true);
    for (index, (_, name)) in FILES.iter().enumerate() {
        variables[format!("etcd_{name}")] = json!(for_clients[index]);
        variables[format!("etcd_peer_{name}")] = json!(for_peers[index].filter(|_| for_peers != for_clients));
    }
    if instance.access.peer_certificate {
        variables["etcd_client_cert_file"] = json!(for_peers[0]);
        variables["etcd_client_key_file"] = json!(for_peers[1]);
    }
    for (name, is_for_peers) in SECTIONS.into_iter().zip([false, true]) {
        let mut section = extra.shift_remove(name).and_then(|section| section.as_object().cloned()).unwrap_or_default();
        let trusts = section.contains_key("trusted-ca-file");
        section.retain(|key, _| FILES.iter().all(|(file, _)| file != key));
        // The role sets these two.
        section.extend((!trusts).then(|| ("trusted-ca-file".to_owned(), Value::Null)));
        if is_for_peers && section.shift_remove("client-cert-auth").is_none() {
            section.insert("client-cert-auth".into(), false.into());
        }
        extra.extend((!section.is_empty()).then(|| (name.to_owned(), section.into())));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::Listed;

    #[test]
    fn a_member_that_is_down_has_moved_if_its_unit_listens_elsewhere() {
        let (old, new) = ("http://192.0.2.1:2380", "http://192.0.2.2:2380");
        for (down, listens, wanted) in [(true, new, new), (true, old, old), (false, new, old)] {
            let config = json!({ "initial-advertise-peer-urls": new, "listen-peer-urls": listens });
            let members = vec![Listed { id: String::new(), name: String::new(), peer_urls: vec![old.to_owned()] }];
            let instance =
                Instance { down, members, config: config.as_object().cloned().unwrap(), ..Instance::default() };
            assert_eq!(peer_urls(&instance), [wanted]);
        }
    }
}
