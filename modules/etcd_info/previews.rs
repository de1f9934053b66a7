//! What other modules would change on the host, or report about it, so that a run only calls those with something to do.

use crate::{etcd_auth, etcd_cert, etcd_conf, etcd_perf};
use etcd_access::auth;
use etcd_cluster::connection::{Connection, Session};
use etcd_errors::Failure;
use etcd_facts::{CertificateRequest, Fact, Facts, Object, Preview, parse_id};
use etcd_observed::info::InfoRequest;
use etcd_observed::perf;
use etcd_pki::Comparison;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;

/// The unchecked options of other modules.
#[derive(Debug, Deserialize)]
pub(super) struct Previews {
    certificate: Option<Object>,
    copies: Vec<Object>,
    configuration: Option<Object>,
    authentication: Option<Object>,
    perf: Option<Object>,
    credentials: Option<SecretString>,
    receivers: Option<SecretString>,
}

impl Previews {
    /// Asks for the facts that a change of authentication needs.
    pub(super) fn extend(&self, request: &mut InfoRequest) {
        let Some(options) = &self.authentication else { return };
        request.usage_if_open = true;
        request.previous_password = options.get("previous_passwords").and_then(|all| all[0].as_str()).map(Into::into);
    }

    /// Adds the requested previews to the facts. Returns the warnings of those modules that have nothing to do, and are
    /// therefore not called.
    pub(super) fn add(self, facts: &mut Facts, request: &InfoRequest, check_mode: bool) -> Vec<String> {
        let mut warnings = Vec::new();
        if let Some(options) = self.configuration {
            facts.configuration_changes = changes(configuration(options, facts, request), &mut warnings);
        }
        if let Some(options) = self.authentication.filter(|_| facts.serving) {
            facts.authentication_changes = changes(authentication(options, facts, request), &mut warnings);
        }
        add_jobs(facts, request, self.credentials.as_ref(), self.receivers.as_ref());

        if let Some(options) = self.perf.filter(|_| facts.serving) {
            // Its metrics need no login.
            let connection = Connection { login_user: None, ..request.own_connection(&facts.client_urls) };
            let (params, _) = etcd_perf::SPEC.parameters(options);
            let measured = params
                .and_then(|params| perf::measure(&Session::new(&connection)?, &params, check_mode, &mut warnings));
            facts.perf = Some(measured.into());
        }

        let issued = self.certificate.map(|options| certificate("requested", options));
        for comparison in issued.into_iter().chain(self.copies.into_iter().map(copy)) {
            add_certificate(facts, comparison, &mut warnings);
        }
        warnings
    }
}

/// The changes of a preview. If it has none, its module is not called, so its warnings are added here.
fn changes(preview: Option<Preview>, warnings: &mut Vec<String>) -> Option<Vec<String>> {
    let preview = preview?;
    if preview.changes.is_empty() {
        warnings.extend(preview.warnings);
    }
    Some(preview.changes)
}

fn configuration(mut options: Object, facts: &mut Facts, request: &InfoRequest) -> Option<Preview> {
    // Otherwise, the executable would be asked again.
    if options.get("version").is_none_or(Value::is_null) {
        options.insert("version".into(), facts.version.clone().into());
    }
    if let Some(password) = &request.connection.login_password {
        options.entry("root_password").or_insert_with(|| password.expose_secret().into());
    }
    let rejects = facts.logins.as_ref().and_then(Fact::known).is_some_and(|logins| logins.enabled && !logins.accepted);
    if let Some(kept) = request.password_file.as_ref().filter(|_| rejects)
        && let Some(files) = options.get_mut("files").and_then(Value::as_array_mut)
    {
        files.retain(|file| file["path"].as_str() != kept.to_str());
    }

    etcd_conf::SPEC.preview(options, |params| {
        let (preview, keys) = etcd_files::changes(params)?;
        facts.changes_peer_certificate = facts.serving && etcd_config::peers::has_certificate(&keys);
        Some(preview)
    })
}

fn authentication(options: Object, facts: &mut Facts, request: &InfoRequest) -> Option<Preview> {
    etcd_auth::SPEC.preview(options, |mut params: auth::AuthRequest| {
        params.connection = request.own_connection(&facts.client_urls);
        let (preview, effects) = auth::changes(&params, facts.data.cluster_id.as_deref().and_then(parse_id))?;
        facts.authentication_effects = effects;
        Some(preview)
    })
}

fn add_jobs(
    facts: &mut Facts,
    request: &InfoRequest,
    credentials: Option<&SecretString>,
    receivers: Option<&SecretString>,
) {
    let Some(jobs) = &request.jobs else { return };
    let host = etcd_scheduled::JobHost {
        has_other_installer: facts.host.has_other_installer(),
        root_password: request.connection.login_password.as_ref().map(ExposeSecret::expose_secret),
        credentials: credentials.map(ExposeSecret::expose_secret),
        receivers: receivers.map(ExposeSecret::expose_secret),
        ..Default::default()
    };
    facts.job_differences = etcd_scheduled::differences(jobs, &host);
    if let Some(recorder) =
        facts.backups.as_mut().and_then(|backups| backups.recorder.as_mut()).filter(|_| request.timers)
    {
        etcd_scheduled::look_for_bases(recorder);
    }
}

fn certificate(state: &str, mut options: Object) -> Result<Comparison, Failure> {
    options.insert("state".into(), state.into());
    etcd_pki::preview(&etcd_cert::SPEC.parameters(options).0?)
}

/// Compares a certificate that is copied from the user's files. A key on the controller is not needed for that.
fn copy(mut options: Object) -> Result<Comparison, Failure> {
    if !options.contains_key("certificate_src") {
        options.shift_remove("key_src");
    }
    certificate("copied", options)
}

fn add_certificate(facts: &mut Facts, comparison: Result<Comparison, Failure>, warnings: &mut Vec<String>) {
    let all = facts.certificate_request.get_or_insert(CertificateRequest { needed: false, error: None });
    all.needed |= !comparison.as_ref().is_ok_and(|found| !found.is_due);
    match comparison {
        // The warnings advise runs that write certificates.
        Ok(_) if facts.host.supervised.is_some() => {}
        Ok(found) => warnings.extend(found.warnings),
        Err(failure) => _ = all.error.get_or_insert(failure.msg),
    }
}
