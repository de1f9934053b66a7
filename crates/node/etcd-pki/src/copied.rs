//! The state `copied`: installs the user's own certificate, key and CAs.

use crate::certificate::Certificate;
use crate::chain::anchor;
use crate::decide::Observed;
use crate::disk::{self, Files};
use crate::failure::{certify, tls_failure};
use crate::linked::{self, Originals};
use crate::params::PkiRequest;
use crate::present::{self, Write};
use crate::provided::{self, Provided};
use crate::report::{MissingFile, PkiReport};
use crate::{names, peer, pem};
use etcd_config::{file, peers};
use etcd_errors::{Failure, Force, Playbook};
use etcd_facts::{Context, Outcome};
use etcd_os::files::read_parsed;
use jiff::Timestamp;
use std::path::{Path, PathBuf};

/// Where the unit of a running member has copies of the CAs that it trusts.
const RUNTIME_DIR: &str = "/run/etcd";

/// Checks the files, then writes those that differ.
pub(crate) fn run(
    params: &PkiRequest,
    host: &Files,
    now: Timestamp,
    context: &Context,
) -> Result<Outcome<PkiReport>, Failure> {
    let (certificate, authorities, key) = texts(params)?;
    let wanted = params.wanted()?;

    let origin = params.certificate_src.as_ref().map(|path| path.display().to_string());
    let origin = origin.unwrap_or_else(|| format!("the certificate for {}", host.certificate.display()));
    let unusable = |problem: String| tls_failure(format!("cannot use {origin}: {problem}"));
    let provided = Provided::parse(&certificate, &authorities, key.as_deref()).map_err(unusable)?;
    provided.check(&wanted.names.unwrap_or_default(), now, params.server_only).map_err(unusable)?;
    let observed = host.observe(now);
    if !wanted.replace_foreign {
        refuse_cut_off(&provided, &observed, host, Path::new(RUNTIME_DIR)).map_err(unusable)?;
    }

    let leaf = provided.chain.first();
    let mut writes = Vec::new();
    let ca_changed = observed.trusted.present() != Some(&provided.authorities);
    if ca_changed {
        writes.push(authority_write(&authorities, &provided, host, &observed));
    }
    let originals = Originals::of(params);
    let obstacle = originals.as_ref().and_then(|originals| originals.obstacle(host));
    let links = originals.as_ref().filter(|_| obstacle.is_none());
    let mut pairs = originals.iter().flat_map(|originals| originals.pairs(host));
    // Links that the member can no longer follow become copies.
    let unlinks = obstacle.is_some() && pairs.any(|(own, original)| linked::links_to(own, original));
    if links.is_none() && (unlinks || observed.public.present() != leaf.map(|leaf| &leaf.public)) {
        writes.push(key_write(key, host, context)?);
    }
    if links.is_none() && (unlinks || observed.chain.present() != Some(&provided.chain)) {
        writes.push(Write::certificate(&certificate, &provided.chain, host, &observed));
    }

    let mut outcome = Outcome { diff: present::replace(writes, host, context)?, ..Outcome::default() };
    if let Some(originals) = links {
        outcome.diff.extend(originals.link(host, context.check_mode)?);
    }
    outcome.diff.extend(host.repair(context.check_mode)?);
    outcome.changed = !outcome.diff.is_empty();
    if let Some(obstacle) = obstacle.filter(|_| host.owner.is_some() && leaf.is_some_and(linked::is_short_lived)) {
        let next = format!("correct that, or run {} after each renewal", certify());
        outcome.warn(format!("the member has a copy of {origin}, because {obstacle}: {next}"));
    }
    let leaf_to_renew = leaf.filter(|leaf| links.is_none() || is_overdue(leaf, now));
    if let Some(leaf) = leaf_to_renew.filter(|leaf| leaf.remaining_days(now) < wanted.renew_before_days) {
        outcome.warn(format!("{origin} expires at {}: replace your file, and run {}", leaf.not_after, certify()));
    }
    let needed = Vec::from_iter(ca_changed.then_some(MissingFile::Authority));
    Ok(outcome.map(|()| PkiReport::Copied { ca_changed, needed, certificate: leaf.map(|leaf| leaf.facts(now)) }))
}

/// The content of the user's certificate, CAs and key.
fn texts(params: &PkiRequest) -> Result<(String, String, Option<String>), Failure> {
    let needs = |options: &str| Failure::invalid_option(format!("state copied needs {options}"));
    let certificate = text(&params.certificate, &params.certificate_src)?;
    let certificate = certificate.ok_or_else(|| needs("certificate or certificate_src"))?;
    let authorities = text(&params.ca_certificate, &params.ca_src)?.ok_or_else(|| needs("ca_certificate or ca_src"))?;
    // It is missing if the host has it already, or in check mode.
    let key = text(&params.key, &params.key_src)?;
    Ok((certificate, authorities, key))
}

/// The write that installs the user's CAs.
fn authority_write(text: &str, provided: &Provided, host: &Files, observed: &Observed) -> Write {
    let before = observed.trusted.present().map(|all| present::list(all)).unwrap_or_default();
    let content = pem::certificates_only(text);
    Write::new(&host.authority, content, host.mode, &before, &present::list(&provided.authorities))
}

/// The write that installs the user's key. Only check mode can do without the key.
fn key_write(key: Option<String>, host: &Files, context: &Context) -> Result<Write, Failure> {
    let missing =
        || Failure::invalid_option(format!("{} does not belong to the certificate: set key", host.key.display()));
    let key = key.or_else(|| context.check_mode.then(String::new)).ok_or_else(missing)?;
    Ok(Write::new(&host.key, key.trim_end().to_owned() + "\n", host.key_mode, "", "a new private key\n"))
}

/// The content of one of the user's files: from an option, or else from this path on the host.
fn text(content: &Option<String>, path: &Option<PathBuf>) -> Result<Option<String>, Failure> {
    let read = || path.as_deref().map(provided::read);
    content.clone().map(Ok).or_else(read).transpose().map_err(tls_failure)
}

/// Whether a program that renews the certificate in place would have done so: it is in the last fifth of its validity.
fn is_overdue(leaf: &Certificate, now: Timestamp) -> bool {
    leaf.not_after.duration_since(now) * 5 < leaf.not_after.duration_since(leaf.not_before)
}

/// Refuses files with which this member and those that still have the present ones would reject each other.
fn refuse_cut_off(new: &Provided, observed: &Observed, host: &Files, runtime_dir: &Path) -> Result<(), String> {
    if host.authority.parent() != Some(Path::new("/etc/etcd")) {
        return Ok(());
    }
    refuse_nameless(new, host, runtime_dir)?;
    // Until it has separate files for its peers, a member uses those for its clients.
    let running = match disk::certificates(&runtime_dir.join(host.authority.file_name().unwrap_or_default())) {
        Some(trusted) => observed.chain.present().cloned().map(|chain| (chain, trusted)),
        None => disk::certificates(&host.certificate.with_file_name("server.crt"))
            .zip(disk::certificates(&runtime_dir.join("ca.crt"))),
    };
    let Some((chain, trusted)) = running else { return Ok(()) };
    let works = chain.first().is_some_and(|leaf| leaf.is_valid_at(observed.now));
    if !works || anchor(&new.chain, &trusted).is_some() && anchor(&chain, &new.authorities).is_some() {
        return Ok(());
    }
    Err(format!(
        "it has another CA than the running member, so members would reject each other: run {} three times: with both CAs in the CA file (coming from etcd_cert_method ca: keep that, and append the new CA to its ca.crt), with the new certificates, and without the old CA; to change it at once, with an outage: {}",
        Playbook::Etcd,
        Playbook::Etcd.run().force(Force::ForeignCa).force(Force::Restart)
    ))
}

/// Refuses a certificate for peers without the name that the running members require of each other.
fn refuse_nameless(new: &Provided, host: &Files, runtime_dir: &Path) -> Result<(), String> {
    let config = read_parsed(&runtime_dir.join("etcd.conf"), file::parse).ok().flatten().unwrap_or_default();
    let in_use = config.get(peers::SECTION).and_then(|section| section["cert-file"].as_str());
    let is_for_peers =
        host.certificate.ends_with("peer.crt") || in_use.is_some_and(|path| host.certificate == Path::new(path));
    let names = new.chain.first().map(|leaf| names::strings(&leaf.names)).unwrap_or_default();
    let required = peers::required(&config).filter(|name| is_for_peers && peer::is_reserved(name));
    let Some(name) = required.filter(|name| names.iter().all(|own| own != name)) else { return Ok(()) };
    Err(format!(
        "it lacks the name {name}, which the running members require of each other: give it that name; or first run {} with the present certificates, and peer-transport-security: {{allowed-hostname: []}} in etcd_config_extra",
        Playbook::Etcd
    ))
}
