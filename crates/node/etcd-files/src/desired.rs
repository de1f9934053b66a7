//! The desired configuration, checked and serialized.

use crate::params::{FilesRequest, Findings};
use crate::{contradictions, merge, release};
use etcd_config::catalogue::{Problem, Severity, check, normalise, translate};
use etcd_config::file::to_yaml;
use etcd_config::version::Version;
use etcd_errors::Failure;
use etcd_facts::{Context, Object};

/// The file's first line.
pub(crate) const HEADER: &str = "# Managed by quorum.etcd: the next run undoes what is changed here.\n";

/// Keys that the role sets from variables or facts. Messages refer to `etcd_config_extra` for all others.
const ROLE_KEYS: &[&str] = &[
    "data-dir",
    "election-timeout",
    "heartbeat-interval",
    "initial-advertise-peer-urls",
    "initial-cluster",
    "name",
    "quota-backend-bytes",
];

/// The desired configuration.
#[derive(Debug)]
pub(crate) struct Desired {
    pub(crate) config: Object,
    pub(crate) text: String,
    pub(crate) version: Option<Version>,
    pub(crate) translated: Vec<String>,
}

impl Desired {
    /// The configuration with the keys of the option `config`. `None` if they cannot be merged into the existing file, which is
    /// added to the findings.
    pub(crate) fn of(
        given: &Object,
        params: &FilesRequest,
        context: &Context,
        findings: &mut Findings,
    ) -> Result<Option<Self>, Failure> {
        let version =
            release::determine(params.version.as_deref(), &params.etcd_binary, context, &mut findings.warnings)?;
        if !params.merge {
            return Self::checked(given, version, params.translate, findings).map(Some);
        }
        let read = merge::read(&params.config_file).map_err(|problem| findings.host.push(problem));
        let Ok((text, present)) = read else { return Ok(None) };

        let mut desired = Self::checked(&merge::merged(&present, given), version, params.translate, findings)?;
        // If no value changes, the file is kept as it is, with its comments.
        if normalise(&desired.config) == normalise(&present) {
            desired.text = text;
        }
        Ok(Some(desired))
    }

    /// Checks the configuration, and adds its problems to the findings.
    ///
    /// # Errors
    ///
    /// Returns a failure if the configuration cannot be written as YAML.
    fn checked(
        given: &Object,
        version: Option<Version>,
        in_its_terms: bool,
        findings: &mut Findings,
    ) -> Result<Self, Failure> {
        let (config, translated) = match version.filter(|_| in_its_terms) {
            Some(version) => translate(version, given),
            None => (given.clone(), Vec::new()),
        };
        let mut problems = check(version, &config);
        let config = normalise(&config);
        for contradiction in contradictions::check(&config) {
            // Reports one problem per key: a value of the wrong type cannot be compared.
            if !problems.iter().any(|problem| problem.key == contradiction.key && problem.severity == Severity::Refusal)
            {
                problems.push(contradiction);
            }
        }
        let (refusals, warnings): (Vec<Problem>, Vec<Problem>) =
            problems.into_iter().partition(|problem| problem.severity == Severity::Refusal);
        for Problem { key, message, .. } in refusals {
            if !ROLE_KEYS.contains(&key.as_str()) && !findings.extra_keys.contains(&key) {
                findings.extra_keys.push(key);
            }
            findings.problems.push(message);
        }
        let warnings: Vec<String> = warnings.into_iter().map(|problem| problem.message).collect();
        if !warnings.is_empty() {
            findings.warnings.push(warnings.join("; "));
        }
        let yaml =
            to_yaml(&config).map_err(|error| Failure::invalid_option(format!("cannot write config: {error}")))?;
        Ok(Self { text: format!("{HEADER}{yaml}"), config, version, translated })
    }
}
