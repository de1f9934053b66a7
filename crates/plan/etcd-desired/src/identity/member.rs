//! One member, from its host's variables.

use super::addresses::{Addresses, Locator, url};
use super::authority::{self, Names};
use super::{Inventory, jobs, security};
use crate::archive::VERSION;
use crate::variables::{self, extra, urls};
use etcd_cluster::membership::address;
use etcd_errors::{Code, Findings, Force, Playbook, Refusal, refusal};
use etcd_facts::{Member, Object, Presence, Security, Trust};
use etcd_pki::ca::Authority;
use etcd_variables::{flag, text, text_or_default};
use std::net::IpAddr;

/// The member of a host, if its variables are valid.
pub(super) fn read(
    params: &Inventory,
    cluster: &str,
    hosts: &[String],
    host: &str,
    findings: &mut Findings,
) -> Option<Member> {
    let variables = params.variables(host);
    let checked = CheckedIdentity::read(params, cluster, hosts, host, findings)?;
    let CheckedIdentity { seq, ref name, ref addresses, client_port, .. } = checked;

    let (address, security) = (addresses.client.address, security::read(variables));
    let authority = params.authorities.of(variables);
    let peer_name = authority::peer_name(cluster, authority).filter(|_| security.issues());
    let names = Names::of(host, name, addresses, variables, peer_name.as_deref());
    if let Some(authority) = authority {
        findings.problems.extend(names.problem(host, authority).filter(|_| params.certifies));
        report_expiry(authority, variables, params.certifies, findings);
    }

    // While a cluster moves to TLS, a member serves both to clients, and the run uses the scheme of its peer URL.
    let tls = security.tls && !params.plain_peers.iter().any(|plain| plain == host);
    let own = MemberUrls::of(&checked, variables, &security, tls);

    Some(Member {
        host: host.to_owned(),
        name: name.clone(),
        named_after_host: seq.is_none() && text(variables, "etcd_name").is_none(),
        listens: own.listens,
        metrics_url: metrics_url(variables, address, &own.client),
        advertise_client_urls: own.advertised,
        listen_client_urls: own.for_clients,
        listen_peer_url: own.for_peers,
        peer_address: Some(addresses.peer.address).filter(|peer| *peer != address),
        client_url: own.client,
        peer_url: own.peer,
        address,
        client_port,
        data_dir: text_or_default(variables, "etcd_data"),
        // With 0, etcd uses 2 GiB.
        quota: setting(variables, "quota-backend-bytes").unwrap_or(2 << 30),
        heartbeat: setting(variables, "heartbeat-interval").unwrap_or(100),
        election: setting(variables, "election-timeout").unwrap_or(1000),
        unused: (number(variables, "etcd_defrag_percent"), number(variables, "etcd_defrag_megabytes") * 1_000_000),
        prefers: text_or_default(variables, "etcd_leader_prefer"),
        zone: text_or_default(variables, "etcd_zone").trim().to_owned(),
        joins: text_or_default(variables, "etcd_init") == "existing",
        learns: flag(variables, "etcd_learner") == Some(true),
        max_learners: extra(variables, "max-learners").and_then(|count| count.parse().ok()),
        wal_dir: extra(variables, "wal-dir"),
        version: text(variables, "etcd_version"),
        // An invalid value is already reported.
        install_method: serde_json::from_value(text_or_default(variables, "etcd_install_method").into())
            .unwrap_or_default(),
        has_archive: text(variables, "etcd_archive").is_some(),
        any_release: text(variables, "etcd_archive").is_some_and(|archive| archive.contains(VERSION)),
        forced: variables::forced(variables),
        keeps_data: flag(variables, "etcd_rm_data") == Some(false),
        clean: flag(variables, "etcd_clean"),
        has_default_password: false,
        safeguard: flag(variables, "etcd_safeguard") == Some(true),
        removes_packages: flag(variables, "etcd_rm_pkg") == Some(true),
        saves: flag(variables, "etcd_rm_snapshot") != Some(false),
        ca_dir: params.authorities.dir(variables).display().to_string(),
        authority: (security.issues() && !params.authorities.is_missing(variables)).then(|| trust(authority)),
        ca_vaulted: authority.is_some_and(|authority| authority.vaulted),
        renews_ca: authority.is_some_and(|found| authority::renews(variables, found)),
        preflight: params
            .of_play("etcd_preflight")
            .map_or_else(|| text_or_default(variables, "etcd_preflight") != "skip", |value| value != "skip"),
        opens_firewall: flag(variables, "etcd_firewall") == Some(true),
        unconfined: flag(variables, "etcd_sandbox") == Some(false),
        cert_names: names.allowed(authority),
        peer_name: peer_name.filter(|_| !security::has_own_peers(variables) && !security.peer_files),
        jobs_on: jobs::turned(Presence::Present, params.variables_in_tasks(host)),
        jobs_off: jobs::turned(Presence::Absent, params.variables_in_tasks(host)),
        security,
        seq,
    })
}

/// The number, name, addresses and ports of a member.
struct CheckedIdentity {
    seq: Option<u32>,
    name: String,
    addresses: Addresses,
    client_port: u16,
    peer_port: u16,
}

impl CheckedIdentity {
    /// `None` if one of them has a problem.
    fn read(params: &Inventory, cluster: &str, hosts: &[String], host: &str, findings: &mut Findings) -> Option<Self> {
        let variables = params.variables(host);
        let seq = sequence(params, hosts, host);
        let name = name(cluster, host, variables, seq.as_ref().ok().copied().flatten());
        let member = name.as_deref().unwrap_or(host);
        let addresses =
            Locator { host, member, variables, cluster: hosts, resolved: params.resolved.as_ref() }.addresses();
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
            good(&["etcd_name"], name.as_ref().err()),
            good(
                &["etcd_address", "ansible_host", "etcd_peer_address", "etcd_listen_address"],
                addresses.as_ref().err(),
            ),
            good(&["etcd_port", "etcd_peer_port", "etcd_init"], None),
        ];
        if checked.contains(&false) {
            return None;
        }

        let (seq, name, addresses, client_port, peer_port) =
            (seq.ok()?, name.ok()?, addresses.ok()?, client_port?, peer_port?);
        if client_port == peer_port {
            findings.problems.push(refusal!(InvalidAddress, host;
            "etcd_port and etcd_peer_port of {host} are both {client_port}: they must differ"));
            return None;
        }
        Some(Self { seq, name, addresses, client_port, peer_port })
    }
}

/// The URLs of a member.
struct MemberUrls {
    client: String,
    peer: String,
    advertised: Vec<String>,
    /// The listeners that the role would set.
    for_clients: Vec<String>,
    for_peers: String,
    /// The listeners that it has with `etcd_config_extra`.
    listens: Vec<String>,
}

impl MemberUrls {
    /// `tls` is whether the run and the other members reach it with TLS.
    fn of(identity: &CheckedIdentity, variables: &Object, security: &Security, tls: bool) -> Self {
        let &CheckedIdentity { ref addresses, client_port, peer_port, .. } = identity;
        let schemes: &[bool] = if security.plain_clients { &[true, false] } else { &[security.tls] };
        let listeners = addresses.client_listeners();
        let for_clients =
            schemes.iter().flat_map(|tls| listeners.iter().map(|listener| url(*tls, listener, client_port)));
        let for_peers = url(tls, addresses.peer_listener(), peer_port);

        // `etcd_config_extra` may have http only on loopback.
        let extra = urls(variables, "listen-client-urls");
        let is_public = |url: &String| url.starts_with("http://") && !is_local(url);
        let serves = |tls: &&bool| **tls == security.tls || extra.as_ref().is_none_or(|own| own.iter().any(is_public));
        let advertised =
            schemes.iter().filter(serves).map(|tls| url(*tls, &addresses.client.host, client_port)).collect();

        let mut listens = extra.unwrap_or(vec![url(tls, addresses.client_listener(), client_port)]);
        listens.extend(urls(variables, "listen-peer-urls").unwrap_or(vec![for_peers.clone()]));
        Self {
            client: url(tls, &addresses.client.host, client_port),
            peer: url(tls, &addresses.peer.host, peer_port),
            advertised,
            for_clients: for_clients.collect(),
            for_peers,
            listens,
        }
    }
}

/// The facts of a CA that exists. `authority` is `None` if it is unusable.
fn trust(authority: Option<&Authority>) -> Trust {
    Trust {
        description: authority.map(Authority::describe).unwrap_or_default(),
        trusted: authority.map(Authority::fingerprints).unwrap_or_default(),
        remaining_days: authority.map(|authority| authority.remaining_days),
        rotation: authority.and_then(|authority| authority.rotation),
        imported: authority.is_some_and(Authority::is_imported),
    }
}

/// Refuses an expired CA, unless the run renews it. Runs that certify nothing, such as the status, name it as the cause of their
/// trouble. Hosts share their CA, so each is reported once.
fn report_expiry(authority: &Authority, variables: &Object, certifies: bool, findings: &mut Findings) {
    let Some(problem) = authority.expired.clone().filter(|_| !authority::renews(variables, authority)) else { return };
    if certifies {
        let renew = Playbook::Etcd.run().force(Force::RenewCa).force(Force::Restart);
        let refusal = Refusal::new(Code::CaExpired, "", problem).suggesting([renew]);
        findings.problems.extend((!findings.problems.contains(&refusal)).then_some(refusal));
    } else if !findings.warnings.contains(&problem) {
        findings.warnings.push(problem);
    }
}

/// The value of a variable whose problems are already reported.
fn number(variables: &Object, name: &str) -> i64 {
    text_or_default(variables, name).parse::<u32>().map_or(0, i64::from)
}

/// The number of a key in etcd's configuration, which has a variable of the same name. None if it is 0.
fn setting(variables: &Object, key: &str) -> Option<i64> {
    let number =
        extra(variables, key).unwrap_or_else(|| text_or_default(variables, &format!("etcd_{}", key.replace('-', "_"))));
    number.parse().ok().filter(|number| *number != 0)
}

/// The number of the member, if it has one. An error suggests one that no other member of the cluster has or is suggested.
fn sequence(params: &Inventory, hosts: &[String], host: &str) -> Result<Option<u32>, Refusal> {
    let given = |host: &str| text(params.hosts.get(host)?, "etcd_seq");
    let number = |host: &str| -> Option<u32> {
        let given = given(host)?;
        given.parse().ok().filter(|seq| *seq > 0 || given == "0")
    };
    let Some(wrong) = given(host).filter(|_| number(host).is_none()) else { return Ok(number(host)) };
    let highest = hosts.iter().filter_map(|host| number(host)).max().unwrap_or(0) as usize;
    let earlier = hosts.iter().take_while(|other| *other != host);
    let free = highest + earlier.filter(|other| given(other).is_some() && number(other).is_none()).count() + 1;
    Err(refusal!(InvalidSeq, host;
        "etcd_seq of {host} is {wrong:?}, not a whole number: write {host}: {{ etcd_seq: {free} }}"))
}

/// The member's name. It never depends on the host's position, which changes with the inventory.
fn name(cluster: &str, host: &str, variables: &Object, seq: Option<u32>) -> Result<String, Refusal> {
    // The limit of a certificate's common name.
    const LONGEST: usize = 64;
    let fits = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
    let name = match (text(variables, "etcd_name"), seq) {
        (Some(name), _) => name,
        (None, Some(seq)) => return Ok(format!("{cluster}-{seq}")),
        // An IPv6 address has colons.
        (None, None) => host.replace(|letter| !fits(letter), "-").trim_start_matches('-').to_owned(),
    };
    if name.len() <= LONGEST && name.chars().all(fits) && name.starts_with(|first: char| first.is_ascii_alphanumeric())
    {
        return Ok(name);
    }
    Err(
        refusal!(InvalidName, host; "the member of {host} cannot be named {name:?}: set etcd_name to at most {LONGEST} letters, digits, dots, hyphens and underscores, with a letter or digit first"),
    )
}

/// Whether only the host itself reaches a URL.
pub(super) fn is_local(url: &str) -> bool {
    address::host(url).is_none_or(|host| host == "localhost" || host.parse::<IpAddr>().is_ok_and(|at| at.is_loopback()))
}

/// The URL of the member's metrics: a separate one if other hosts can reach it, otherwise the client URL.
fn metrics_url(variables: &Object, address: IpAddr, client_url: &str) -> String {
    let reached = |found: &String| {
        let (scheme, host, port) = address::parse(found).ok()?;
        let at = host.parse::<IpAddr>().ok().filter(|at| !at.is_loopback())?;
        let at = if at.is_unspecified() { address } else { at };
        Some(url(scheme == "https", at, port))
    };
    // With listeners for HTTP, the client URL serves only gRPC.
    let own = ["listen-metrics-urls", "listen-client-http-urls"].map(|key| urls(variables, key).unwrap_or_default());
    own.iter().flatten().find_map(reached).unwrap_or_else(|| client_url.to_owned())
}

/// The `initial-cluster-token` in a host's `etcd_config_extra`.
pub(super) fn token(variables: &Object) -> Option<String> {
    extra(variables, "initial-cluster-token")
}
