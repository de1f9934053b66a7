//! TLS and authentication of a member, and the user's files that are copied to its host.

use etcd_cluster::membership::address;
use etcd_errors::{Force, Refusal, refusal};
use etcd_facts::desired::{CertificateSource, ProvidedCertificate};
use etcd_facts::{CertMethod, ClientCertificate, ClientFiles, Cluster, Member, Object, Opening, Security};
use etcd_pki::provided::{self, Sources};
use etcd_variables::{flag, full_path, text, value_or_default};
use std::path::PathBuf;

/// The copies of the separate files for the peer port: certificate, key and CA.
pub(super) const PEER_FILES: [&str; 3] = ["/etc/etcd/peer.crt", "/etc/etcd/peer.key", "/etc/etcd/peer-ca.crt"];

pub(crate) fn read(variables: &Object) -> Security {
    let tls = flag(variables, "etcd_tls") != Some(false);
    let method = serde_json::from_value(value_or_default(variables, "etcd_cert_method")).unwrap_or_default();
    // Before a takeover, a host has only the originals.
    let originals = sources(variables, "etcd").filter(|_| tls && method == CertMethod::Files && is_remote(variables));
    let shown = |path: PathBuf| path.display().to_string();
    Security {
        tls,
        plain_clients: tls && flag(variables, "etcd_plain_clients") == Some(true),
        authentication: flag(variables, "etcd_authentication") != Some(false),
        client: client(variables).filter(|_| tls),
        method,
        peer_files: tls && text(variables, "etcd_peer_cert_file").is_some(),
        peers_unspecified: tls && leaves_peers_unspecified(variables, method),
        files: originals.map_or_else(ClientFiles::default, |Sources { certificate, key, ca }| ClientFiles {
            ca_cert: shown(ca),
            client_cert: shown(certificate),
            client_key: shown(key),
        }),
        // They follow from the whole configuration.
        openings: Default::default(),
    }
}

/// Only certificates that runs issue are known to have the peer name.
fn leaves_peers_unspecified(variables: &Object, method: CertMethod) -> bool {
    let section = &value_or_default(variables, "etcd_config_extra")[etcd_config::peers::SECTION];
    let has_own_files =
        method == CertMethod::Files || text(variables, "etcd_peer_cert_file").is_some() || has_own_peers(variables);
    let has_names = ["allowed-cn", "allowed-hostname"].iter().any(|key| section.get(key).is_some());

    let peer_ca =
        text(variables, "etcd_peer_ca_file").filter(|file| Some(file) != text(variables, "etcd_ca_file").as_ref());
    let has_own_ca = peer_ca.is_some() || section.get("trusted-ca-file").is_some_and(|file| file != "/etc/etcd/ca.crt");
    has_own_files && !has_names && !has_own_ca
}

fn client(variables: &Object) -> Option<ClientCertificate> {
    let (cert, key) = text(variables, "etcd_client_cert_file").zip(text(variables, "etcd_client_key_file"))?;
    let reads_names =
        value_or_default(variables, "etcd_config_extra")["client-transport-security"]["client-cert-auth"] == true;
    let logs_in = reads_names && text(variables, "etcd_peer_cert_file").as_ref() != Some(&cert);
    Some(ClientCertificate { cert, key, logs_in })
}

fn is_remote(variables: &Object) -> bool {
    flag(variables, "etcd_cert_remote_src") == Some(true)
}

/// The files that the variables with this prefix name.
fn sources(variables: &Object, prefix: &str) -> Option<Sources> {
    let path = |name: &str| full_path(&text(variables, name)?);
    Some(Sources {
        certificate: path(&format!("{prefix}_cert_file"))?,
        key: path(&format!("{prefix}_key_file"))?,
        ca: path(&format!("{prefix}_ca_file")).or_else(|| path("etcd_ca_file"))?,
    })
}

/// A variable that is set, and what it lacks, to follow the names of the hosts.
pub(crate) fn incomplete(variables: &Object) -> Vec<(&'static str, String)> {
    let security = read(variables);
    let method: &[&str] = match security.method {
        CertMethod::Ca => &[],
        CertMethod::Files => &["etcd_cert_file", "etcd_key_file", "etcd_ca_file"],
        CertMethod::Command => &["etcd_cert_command", "etcd_ca_file"],
    };
    let has_ca = security.method != CertMethod::Ca && text(variables, "etcd_ca_file").is_some();
    let peers: &[&str] = if has_ca { &["etcd_peer_key_file"] } else { &["etcd_peer_key_file", "etcd_peer_ca_file"] };
    let [cert, key] = ["etcd_client_cert_file", "etcd_client_key_file"];
    let needs = [
        ("etcd_cert_method", security.tls, method),
        ("etcd_peer_cert_file", security.peer_files, peers),
        (cert, text(variables, cert).is_some(), &[key][..]),
        (key, text(variables, key).is_some(), &[cert][..]),
    ];
    let problem = |(name, applies, needed): (&'static str, bool, &[&str])| {
        let missing: Vec<&str> =
            needed.iter().copied().filter(|name| applies && text(variables, name).is_none()).collect();
        (!missing.is_empty()).then(|| {
            (name, format!(" is {}: set {} too", text(variables, name).unwrap_or_default(), missing.join(" and ")))
        })
    };
    needs.into_iter().filter_map(problem).collect()
}

/// One of the user's certificates, with what the member needs of it.
struct Provided {
    /// The start of the names of its variables.
    prefix: &'static str,
    sources: Sources,
    /// The member's certificate, key and CA.
    destinations: [String; 3],
    names: Vec<String>,
    server_only: bool,
}

/// The user's certificates for a member with these hosts in its client URL and its peer URL.
fn provided(variables: &Object, client: String, peer: String) -> Vec<Provided> {
    let security = read(variables);
    let mut all = Vec::new();
    if let Some(sources) = sources(variables, "etcd").filter(|_| security.tls && security.method == CertMethod::Files) {
        let own = ClientFiles::default();
        all.push(Provided {
            prefix: "etcd",
            sources,
            destinations: [own.client_cert, own.client_key, own.ca_cert],
            names: if security.peer_files || client == peer { vec![client] } else { vec![client, peer.clone()] },
            // With other certificates for its peers and for its host, the member only serves with this one.
            server_only: security.peer_files && security.client.is_some(),
        });
    }
    if let Some(sources) = sources(variables, "etcd_peer").filter(|_| security.peer_files) {
        let destinations = PEER_FILES.map(str::to_owned);
        all.push(Provided { prefix: "etcd_peer", sources, destinations, names: vec![peer], server_only: false });
    }
    all
}

/// Why a run would refuse the certificates on this machine that a member's variables name, each after the path of the certificate.
#[must_use]
pub fn try_certificates(variables: &Object) -> Vec<String> {
    let Some(client) = text(variables, "etcd_address") else { return Vec::new() };
    let peer = text(variables, "etcd_peer_address").unwrap_or_else(|| client.clone());
    let all = provided(variables, client, peer).into_iter();
    all.filter_map(|one| provided::public_parts(&one.sources, &one.names, one.server_only).err()).collect()
}

/// The certificates that are copied. Files on the controller are checked here, and others on their host.
pub(super) fn copies(variables: &Object, member: &Member) -> Result<Vec<ProvidedCertificate>, Refusal> {
    let [client, peer] = [&member.client_url, &member.peer_url].map(|url| address::host(url).unwrap_or_default());
    let mut copies = Vec::new();
    for Provided { prefix, sources, destinations, names, server_only } in provided(variables, client, peer) {
        let [cert_file, key_file, ca_file] = destinations;
        let source = if is_remote(variables) {
            CertificateSource::Host { certificate_src: sources.certificate, ca_src: sources.ca, link: true }
        } else {
            let host = &member.host;
            let (certificate, ca) = provided::public_parts(&sources, &names, server_only).map_err(
                |problem| refusal!(CertificateFailed, host; "{prefix}_cert_file of {host} cannot be used: {problem}"),
            )?;
            CertificateSource::Controller { certificate, ca_certificate: ca }
        };
        copies.push(ProvidedCertificate {
            cert_file,
            key_file,
            ca_file,
            subject_alt_names: names,
            replace_foreign: member.is_forced(Force::ForeignCa),
            renew_before_days: value_or_default(variables, "etcd_cert_renew_before").as_i64().unwrap_or_default(),
            server_only,
            key_src: sources.key,
            source,
        });
    }
    Ok(copies)
}

/// The warning for a cluster whose gateway rejects most clients. It does so only with authentication.
pub(crate) fn gateway_warning(cluster: &Cluster) -> Option<String> {
    let mut all = cluster.members.iter().map(|member| &member.security.openings);
    let rejects = all.any(|open| open.contains(&Opening::Gateway) && !open.contains(&Opening::NoClientCertAuth));
    (rejects && cluster.authenticates()).then(|| {
        format!(
            "cluster {} has client-cert-auth and authentication, so it rejects gateway requests whose certificate has a CN, \
             such as Patroni's; trusted-ca-file alone already requires a certificate",
            cluster.name
        )
    })
}

/// Whether a client gets in without a certificate. Kubernetes has no users in etcd, and relies on certificates alone.
fn admits_anybody(security: &Security) -> bool {
    !security.tls
        || [Opening::AnonymousClients, Opening::PlainNetwork].iter().any(|opening| security.openings.contains(opening))
}

/// Warnings about protection that is turned off.
pub(super) fn warnings(cluster: &Cluster) -> Vec<String> {
    let any = |has: fn(&Security) -> bool| cluster.members.iter().any(|member| has(&member.security));
    let warnings = [
        (
            any(|security| !security.tls),
            "has no TLS (etcd_tls), so anybody on the network can read and change what is sent, and pose as a member",
        ),
        (
            any(|security| security.plain_clients),
            "serves clients without TLS too: once all of them use https, remove etcd_plain_clients",
        ),
        (
            any(|security| !security.authentication && admits_anybody(security)),
            "has no authentication (etcd_authentication), so each client can read and write all keys",
        ),
    ];
    let applying = warnings.into_iter().filter(|(applies, _)| *applies);
    applying.map(|(_, what)| format!("cluster {} {what}", cluster.name)).collect()
}

/// Whether `etcd_config_extra` says which peers pass, or gives them other certificates than the collection's.
pub(crate) fn has_own_peers(variables: &Object) -> bool {
    let extra = variables.get("etcd_config_extra");
    let Some(section) = extra.and_then(|extra| extra.get(etcd_config::peers::SECTION)) else { return false };
    let other = |key: &&str| section.get(key).is_some_and(|file| file != "/etc/etcd/server.crt");
    let set = |key: &&str| section.get(key).is_some();
    !section.is_object()
        || ["cert-file", "client-cert-file"].iter().any(other)
        || ["allowed-cn", "allowed-hostname"].iter().any(set)
}
