//! One member, from its host's variables.

use super::Inventory;
use super::authority::{self, Names};
use crate::archive::VERSION;
use crate::variables;
use ansible_protocol::Object;
use etcd_advice::{Code, Findings, Playbook, Refusal, refusal};
use etcd_cluster::membership::address;
use etcd_config::catalogue;
use etcd_facts::{Force, Member, Trust};
use etcd_pki::ca::Authority;
use etcd_variables::{flag, text, text_or_default};
use serde_json::Value;
use std::net::IpAddr;

/// The member of a host, if its variables are valid.
pub(super) fn read(params: &Inventory, cluster: &str, host: &str, findings: &mut Findings) -> Option<Member> {
    let empty = Object::new();
    let variables = params.hosts.get(host).unwrap_or(&empty);
    let seq = sequence(params, cluster, host);
    let address = address(host, variables);
    // What is wrong with a port is already reported.
    let port = |name| text_or_default(variables, name).parse::<u16>().ok().filter(|port| *port > 0);
    let (client_port, peer_port) = (port("etcd_port"), port("etcd_peer_port"));
    // Variables that could not be rendered are already reported.
    let mut good = |names: &[&str], problem: Option<&Refusal>| {
        let unreadable = params.is_unreadable(host, names);
        findings.problems.extend(problem.filter(|_| !unreadable).cloned());
        problem.is_none() && !unreadable
    };
    let checked = [
        good(&["etcd_seq"], seq.as_ref().err()),
        good(&["etcd_address", "ansible_host"], address.as_ref().err()),
        good(&["etcd_port", "etcd_peer_port", "etcd_init"], None),
    ];
    if checked.contains(&false) {
        return None;
    }
    let (seq, address, client_port, peer_port) = (seq.ok()?, address.ok()?, client_port?, peer_port?);
    if client_port == peer_port {
        findings.problems.push(refusal!(InvalidAddress, host;
            "etcd_port and etcd_peer_port of {host} are both {client_port}: they must differ"));
        return None;
    }
    let name = format!("{cluster}-{seq}");
    let authority = params.authorities.of(variables);
    let peer_name = authority::peer_name(cluster, authority);
    let names = Names::of(host, &name, address, variables, peer_name.as_deref());
    if params.certifies {
        findings.problems.extend(authority.and_then(|authority| names.problem(host, authority)));
    }
    let expired =
        authority.filter(|found| !authority::renews(variables, found)).and_then(|found| found.expired.clone());
    // Other runs, such as the status, name it as the cause of their trouble. Hosts share their CA.
    if params.certifies {
        let renew = Playbook::Etcd.run().force(Force::RenewCa).force(Force::Restart);
        let expired = expired.map(|problem| Refusal::new(Code::CaExpired, "", problem).suggesting([renew]));
        findings.problems.extend(expired.filter(|problem| !findings.problems.contains(problem)));
    } else {
        findings.warnings.extend(expired.filter(|problem| !findings.warnings.contains(problem)));
    }
    let (client_url, peer_url) = (url(address, client_port), url(address, peer_port));
    Some(Member {
        host: host.to_owned(),
        name,
        listens: [("listen-client-urls", &client_url), ("listen-peer-urls", &peer_url)]
            .into_iter()
            .flat_map(|(key, url)| urls(variables, key).unwrap_or_else(|| vec![url.clone()]))
            .collect(),
        metrics_url: metrics_url(variables, address, &client_url),
        client_url,
        peer_url,
        address,
        client_port,
        data_dir: text_or_default(variables, "etcd_data"),
        // With 0, etcd uses 2 GiB.
        quota: setting(variables, "quota-backend-bytes").unwrap_or(2 << 30),
        heartbeat: setting(variables, "heartbeat-interval").unwrap_or(100),
        election: setting(variables, "election-timeout").unwrap_or(1000),
        unused: (number(variables, "etcd_defrag_percent"), number(variables, "etcd_defrag_megabytes") * 1_000_000),
        prefers: text_or_default(variables, "etcd_leader_prefer"),
        joins: text_or_default(variables, "etcd_init") == "existing",
        learns: flag(variables, "etcd_learner") == Some(true),
        wal_dir: wal_dir(variables),
        version: text(variables, "etcd_version"),
        install_method: text_or_default(variables, "etcd_install_method"),
        any_release: text(variables, "etcd_archive").is_some_and(|archive| archive.contains(VERSION)),
        forced: variables::forced(variables),
        keeps_data: flag(variables, "etcd_rm_data") == Some(false),
        clean: flag(variables, "etcd_clean"),
        safeguard: flag(variables, "etcd_safeguard") == Some(true),
        removes_packages: flag(variables, "etcd_rm_pkg") == Some(true),
        saves: flag(variables, "etcd_rm_snapshot") != Some(false),
        ca_dir: params.authorities.dir(variables).display().to_string(),
        // An unusable authority still exists.
        authority: (!params.authorities.is_missing(variables)).then(|| Trust {
            description: authority.map(Authority::describe).unwrap_or_default(),
            trusted: authority.map(Authority::fingerprints).unwrap_or_default(),
            remaining_days: authority.map(|authority| authority.remaining_days),
        }),
        ca_vaulted: authority.is_some_and(|authority| authority.vaulted),
        renews_ca: authority.is_some_and(|found| authority::renews(variables, found)),
        preflight: params
            .of_play("etcd_preflight")
            .map_or_else(|| text_or_default(variables, "etcd_preflight") != "skip", |value| value != "skip"),
        cert_names: names.allowed(authority),
        peer_name: peer_name.filter(|_| !authority::has_own_peers(variables)),
        seq,
    })
}

/// The value of a variable whose problems are already reported.
fn number(variables: &Object, name: &str) -> i64 {
    text_or_default(variables, name).parse::<u32>().map_or(0, i64::from)
}

/// The number of a key in etcd's configuration, which has a variable of the same name. None if it is 0.
fn setting(variables: &Object, key: &str) -> Option<i64> {
    let extra = variables.get("etcd_config_extra").and_then(Value::as_object);
    let extra = extra.and_then(|extra| text(&catalogue::normalise(extra), key));
    let number = extra.unwrap_or_else(|| text_or_default(variables, &format!("etcd_{}", key.replace('-', "_"))));
    number.parse().ok().filter(|number| *number != 0)
}

/// The number of the member. An error suggests one that no other member of the cluster has or is suggested.
fn sequence(params: &Inventory, cluster: &str, host: &str) -> Result<u32, Refusal> {
    let number = |host: &str| -> Option<u32> {
        let given = text(params.hosts.get(host)?, "etcd_seq")?;
        given.parse().ok().filter(|seq| *seq > 0 || given == "0")
    };
    if let Some(seq) = number(host) {
        return Ok(seq);
    }
    let hosts = params.groups.get(cluster).map_or(&[][..], Vec::as_slice);
    let highest = hosts.iter().filter_map(|host| number(host)).max().unwrap_or(0) as usize;
    let before = hosts.iter().take_while(|other| *other != host).filter(|other| number(other).is_none()).count();
    let given = params.hosts.get(host).and_then(|variables| text(variables, "etcd_seq"));
    let problem = given.map_or_else(
        || format!("etcd_seq is not set on {host}"),
        |given| format!("etcd_seq of {host} is {given:?}, not a whole number"),
    );
    Err(refusal!(InvalidSeq, host; "{problem}: write {host}: {{ etcd_seq: {} }}", highest + before + 1))
}

fn address(host: &str, variables: &Object) -> Result<IpAddr, Refusal> {
    let sources = ["etcd_address", "ansible_host"].iter().filter_map(|name| Some((*name, text(variables, name)?)));
    let (source, given) = sources.into_iter().next().unwrap_or(("name", host.to_owned()));
    let parsed = given.trim_matches(['[', ']']).parse::<IpAddr>();
    match parsed {
        Ok(address) if address.is_unspecified() || address.is_multicast() || address.is_loopback() => {
            Err(refusal!(InvalidAddress, host;
                "the address of {host} is {given}, which other members cannot reach: set etcd_address to the host's own address"))
        }
        Ok(address) => Ok(address),
        Err(_) if source == "etcd_address" => Err(refusal!(InvalidAddress, host;
            "etcd_address of {host} is {given:?}, but etcd listens only on IP addresses")),
        Err(_) => Err(refusal!(InvalidAddress, host;
            "{host} has no usable address ({given:?} is not an IP address): set etcd_address to its IP address")),
    }
}

/// The URLs of a key in a host's `etcd_config_extra`.
fn urls(variables: &Object, key: &str) -> Option<Vec<String>> {
    let extra = catalogue::normalise(variables.get("etcd_config_extra")?.as_object()?);
    let list = text(&extra, key)?;
    Some(list.split(',').map(str::trim).filter(|url| !url.is_empty()).map(ToOwned::to_owned).collect())
}

/// The URL of the member's metrics: a separate one if other hosts can reach it, otherwise the client URL.
fn metrics_url(variables: &Object, address: IpAddr, client_url: &str) -> String {
    let reached = |found: &String| {
        let (scheme, host, port) = address::parse(found).ok()?;
        let at = host.parse::<IpAddr>().ok().filter(|at| !at.is_loopback())?;
        let at = if at.is_unspecified() { address } else { at };
        Some(url(at, port).replacen("https", &scheme, 1))
    };
    // With listeners for HTTP, the client URL serves only gRPC.
    let own = ["listen-metrics-urls", "listen-client-http-urls"].map(|key| urls(variables, key).unwrap_or_default());
    own.iter().flatten().find_map(reached).unwrap_or_else(|| client_url.to_owned())
}

fn wal_dir(variables: &Object) -> Option<String> {
    let extra = variables.get("etcd_config_extra")?.as_object()?;
    text(&catalogue::normalise(extra), "wal-dir")
}

/// The `initial-cluster-token` in a host's `etcd_config_extra`.
pub(super) fn token(variables: &Object) -> Option<String> {
    let extra = variables.get("etcd_config_extra")?.as_object()?;
    text(&catalogue::normalise(extra), "initial-cluster-token")
}

pub(super) fn url(address: IpAddr, port: u16) -> String {
    match address {
        IpAddr::V4(v4) => format!("https://{v4}:{port}"),
        IpAddr::V6(v6) => format!("https://[{v6}]:{port}"),
    }
}
