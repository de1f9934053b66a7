//! What other modules would change on the host, or report about it, so that a run only calls those with something to do.

use crate::info::Params;
use etcd_cluster::connection::Connection;
use etcd_facts::{CertificateRequest, Fact, Facts, Preview, parse_id};
use secrecy::ExposeSecret;
use serde_json::Value;

/// Adds the requested previews to the facts. Returns the warnings of those modules that have nothing to do, and are
/// therefore not called.
pub(crate) fn add(facts: &mut Facts, params: &mut Params, check_mode: bool) -> Vec<String> {
    let mut warnings = Vec::new();
    let mut changes = |found: Option<Preview>| {
        let found = found?;
        if found.changes.is_empty() {
            warnings.extend(found.warnings);
        }
        Some(found.changes)
    };
    if let Some(mut options) = params.configuration.take() {
        // Otherwise, the executable would be asked again.
        if options.get("version").is_none_or(Value::is_null) {
            options.insert("version".into(), facts.version.clone().into());
        }
        if let Some(password) = &params.connection.login_password {
            options.entry("root_password").or_insert_with(|| password.expose_secret().into());
        }
        let rejects =
            facts.logins.as_ref().and_then(Fact::known).is_some_and(|logins| logins.enabled && !logins.accepted);
        if let Some(kept) = params.password_file.as_ref().filter(|_| rejects)
            && let Some(files) = options.get_mut("files").and_then(Value::as_array_mut)
        {
            files.retain(|file| file["path"].as_str() != kept.to_str());
        }
        let look = |params| {
            let (preview, keys) = etcd_files::changes(params)?;
            facts.changes_peer_certificate = facts.serving && etcd_config::peers::has_certificate(&keys);
            Some(preview)
        };
        facts.configuration_changes = changes(etcd_files::TABLE.preview(options, look));
    }
    if let Some(options) = params.authentication.take().filter(|_| facts.serving) {
        let connection = params.own_connection(&facts.client_urls);
        let look = |mut params: etcd_access::auth::Params| {
            params.connection = connection;
            let (preview, effects) =
                etcd_access::auth::changes(&params, facts.data.cluster_id.as_deref().and_then(parse_id))?;
            facts.authentication_effects = effects;
            Some(preview)
        };
        facts.authentication_changes = changes(etcd_access::auth::TABLE.preview(options, look));
    }
    if let Some(jobs) = &params.jobs {
        let host = etcd_scheduled::Host {
            has_other_installer: facts.host.has_other_installer(),
            root_password: params.connection.login_password.as_ref().map(ExposeSecret::expose_secret),
            credentials: params.credentials.as_ref().map(ExposeSecret::expose_secret),
            ..Default::default()
        };
        facts.job_differences = etcd_scheduled::differences(jobs, &host);
        if let Some(recorder) =
            facts.backups.as_mut().and_then(|backups| backups.recorder.as_mut()).filter(|_| params.timers)
        {
            etcd_scheduled::look_for_bases(recorder);
        }
    }
    // Its metrics need no login.
    if let Some(options) = params.perf.take().filter(|_| facts.serving) {
        let connection = Connection { login_user: None, ..params.own_connection(&facts.client_urls) };
        facts.perf = Some(crate::perf::measured(options, connection, check_mode, &mut warnings).into());
    }
    let copies = std::mem::take(&mut params.copies).into_iter().map(etcd_pki::preview_copy);
    for preview in params.certificate.take().map(etcd_pki::preview).into_iter().chain(copies) {
        let all = facts.certificate_request.get_or_insert(CertificateRequest { needed: false, error: None });
        all.needed |= !preview.as_ref().is_ok_and(|found| !found.is_due);
        match preview {
            // They advise runs that write certificates.
            Ok(_) if facts.host.supervised.is_some() => {}
            Ok(found) => warnings.extend(found.warnings),
            Err(failure) => _ = all.error.get_or_insert(failure.msg),
        }
    }
    warnings
}
