//! Checks that a takeover changes only how a member is started.

use crate::common::authorities::unissuable;
use crate::common::observed::Observed;
use etcd_cluster::membership::address::same_url;
use etcd_config::version::{KNOWN, Version};
use etcd_config::{catalogue, file, flags};
use etcd_errors::{Force, Playbook, Refusal, listed, refusal};
use etcd_facts::desired::{CertificateSource, Desired, ProvidedCertificate};
use etcd_facts::{CertMethod, Cluster, Instance, Member, Object};
use etcd_host::access::named;
use std::collections::BTreeMap;
use std::path::Path;

/// Refuses an inventory that does not describe these members. Hosts with the same difference share a message.
pub(super) fn problems(
    cluster: &Cluster,
    due: &[Running<'_, '_>],
    desired: &BTreeMap<String, Desired>,
) -> Vec<Refusal> {
    let mut found: BTreeMap<(bool, String), Vec<&str>> = BTreeMap::new();
    let mut problems = Vec::new();
    for running @ (member, seen, instance) in due {
        let Some(desired) = desired.get(&member.host) else { continue };
        let identity = identity(running, desired);
        let settings =
            settings(instance, desired).filter(|_| identity.is_empty() && !member.is_forced(Force::Settings));
        for difference in identity.into_iter().map(|text| (false, text)).chain(settings.map(|text| (true, text))) {
            found.entry(difference).or_default().push(&member.host);
        }
        let config = desired.configuration.config.clone().unwrap_or_default();
        let named = named::files(&config);
        let denied = instance.denied.iter().filter(|denied| named.iter().any(|(path, _)| *path == denied.path));
        for denied in denied {
            problems.push(refusal!(TakeoverImpossible, member.host; "after a takeover of {}, {denied}", member.host));
        }
        problems.extend(unissuable(member, seen).filter(|_| member.security.copies()));
    }
    let name = &cluster.name;
    problems.extend(found.into_iter().map(|((is_setting, difference), hosts)| {
        let hosts = listed(&hosts);
        let refusal = refusal!(TakeoverDiffers, name, adopt = Playbook::Adopt; "on {hosts}, {difference}: correct the inventory, or have one written that describes cluster {name}: {adopt}");
        let of_settings = refusal!(TakeoverDiffers, name, force = Force::Settings; "on {hosts}, {difference}: correct the inventory where it can say so; to accept that: {force}");
        if is_setting { of_settings } else { refusal }
    }));
    problems
}

/// Differences that other members or clients would not survive.
fn identity((member, seen, instance): &Running<'_, '_>, desired: &Desired) -> Vec<String> {
    let name = instance.text("name").unwrap_or("default");
    let mut differences = Vec::new();
    let mut note = |differs: bool, text: String| differences.extend(differs.then_some(text));
    note(name != member.name, format!("the member is named {name}, not {}", member.name));
    let peer_urls = instance.peer_urls();
    let has_url = peer_urls.iter().any(|url| same_url(url, &member.peer_url));
    note(!has_url, format!("the member has the peer URL {}, not {}", peer_urls.join(","), member.peer_url));
    let unreached = seen.connection_error.as_ref().map(|error| format!("the connection fails ({})", error.reason));
    note(!seen.serving, unreached.unwrap_or_else(|| format!("the member does not serve at {}", member.client_url)));
    let (running, selected) =
        (instance.version.as_deref().unwrap_or("unknown"), seen.version.as_deref().unwrap_or("none"));
    note(running != selected, format!("etcd {running} runs, and etcd_binary selects {selected}"));
    let is_too_old = running.parse::<Version>().is_ok_and(|version| version.series() < KNOWN.oldest);
    note(is_too_old, format!("etcd {running} is too old"));
    let authenticates = instance.authentication.known().copied().unwrap_or(member.security.authentication);
    let differs = authenticates != member.security.authentication;
    note(differs, format!("etcd_authentication must be {authenticates}, as in the cluster"));
    let has_other_wal = instance.text("wal-dir") != member.wal_dir.as_deref();
    note(has_other_wal, "wal-dir in etcd_config_extra must be that of the member".to_owned());
    // The first copy is for clients, and the last one for peers.
    let copies = [desired.copies.first(), desired.copies.last()];
    let keeps = flags::SECTIONS.iter().zip(copies).all(|(section, copy)| keeps_files(instance, section, copy));
    note(
        member.security.tls && !(keeps && member.security.method == CertMethod::Files),
        "a takeover keeps the member's certificates, so etcd_cert_method must be files, with etcd_cert_remote_src and their paths".to_owned(),
    );
    differences
}

/// The other settings that would change.
fn settings(instance: &Instance, desired: &Desired) -> Option<String> {
    let version: Option<Version> = instance.version.as_ref().and_then(|version| version.parse().ok());
    let effective = |config: &Object| match version {
        Some(version) => flags::effective(&catalogue::translate(version, config).0),
        None => flags::effective(config),
    };
    let wanted = desired.configuration.config.clone().unwrap_or_default();
    let mut keys = file::changed_keys(&effective(&instance.config), &effective(&wanted));
    keys.extend(instance.untranslated.iter().cloned());
    keys.extend(instance.lost_renewals());
    keys.extend(instance.drop_ins.iter().map(|path| path.display().to_string()));
    (!keys.is_empty()).then(|| format!("the takeover would change or drop {}", keys.join(", ")))
}

/// Whether the files in a section of the running configuration are the sources of this copy.
fn keeps_files(instance: &Instance, section: &str, copy: Option<&ProvidedCertificate>) -> bool {
    let used = ["cert-file", "key-file", "trusted-ca-file"].map(|key| instance.text(&format!("{section}/{key}")));
    let Some(ProvidedCertificate { key_src, source: CertificateSource::Host { certificate_src, ca_src, .. }, .. }) =
        copy
    else {
        return used == [None; 3];
    };
    used.into_iter()
        .zip([certificate_src, key_src, ca_src])
        .all(|(used, source)| used.is_none_or(|used| source == Path::new(used)))
}

/// A member with the facts of its host, and its process.
pub(super) type Running<'a, 'b> = (&'a Member, &'b Observed, &'a Instance);
