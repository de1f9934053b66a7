//! Plans `state=keys`: checks a request to put keys back into a running cluster.

use etcd_errors::{Command, Failure, Findings, Force, Refusal, refusal};
use etcd_facts::backup::Form;
use etcd_facts::{Cluster, KeySelection};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The request.
#[derive(Debug, Deserialize)]
pub struct KeysCheckRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    #[serde(flatten)]
    selection: KeySelection,
    snapshot: String,
    revision: Option<i64>,
    /// Whether keys may be overwritten or deleted.
    replaces: bool,
    file: Option<Named>,
}

/// How the user has named the snapshot. Its host and path are not required here.
#[derive(Debug, Deserialize)]
struct Named {
    #[serde(default)]
    form: Form,
}

/// The result of `state=keys`.
#[derive(Debug, Serialize)]
pub struct KeysPlan {
    /// Whether the snapshot has to belong to the cluster's history.
    same_history: bool,
}

/// Plans `state=keys`.
pub fn plan(request: &KeysCheckRequest, findings: &mut Findings) -> Result<KeysPlan, Failure> {
    findings.problems.extend(refusals(request));
    findings.report()?;
    // `latest` and times are chosen by their history.
    let is_chosen = request.file.as_ref().is_some_and(|file| matches!(file.form, Form::Time | Form::Recorded));
    let is_forced = request.clusters.values().any(|cluster| cluster.is_forced(Force::OtherCluster));
    Ok(KeysPlan { same_history: !is_chosen && !is_forced })
}

fn refusals(request: &KeysCheckRequest) -> Vec<Refusal> {
    let names: Vec<&str> = request.clusters.keys().map(String::as_str).collect();
    let subject = names.join(",");
    let mut refusals = Vec::new();
    if let [first, _, ..] = names[..] {
        refusals.push(refusal!(InvalidRestore, subject, option = Command::again().limit(first); "the run includes clusters {}, and keys go back into only one: select it, as with {option}", names.join(" and ")));
    }
    if request.selection.is_unset() {
        refusals.push(
            refusal!(InvalidRestore, subject, option = Command::again().set("etcd_restore_prefix", "/PREFIX/"),
            key = Command::again().set("etcd_restore_key", "KEY"),
            namespace = Command::again().set("etcd_restore_namespace", "NAME");
            "etcd_restore_prefix is not set: name the start of the keys to put back: {option}; one key: {key}; or a \
             namespace of Kubernetes: {namespace}"),
        );
    }
    let has_target =
        request.revision.is_some() || request.file.as_ref().is_some_and(|file| file.form == Form::Recorded);
    if request.snapshot.is_empty() != has_target {
        refusals.push(refusal!(InvalidRestore, subject, snapshot = Command::again().set("etcd_snapshot", "latest"),
            revision = Command::again().set("etcd_restore_revision", "NUMBER"),
            time = Command::again().set("etcd_restore_time", "TIME");
            "the keys need exactly one source: a snapshot, as with {snapshot}; a revision that the cluster or its \
             recording still has: {revision}; or a time in the recording: {time}"));
    }
    let mut members = request.clusters.values().flat_map(|cluster| &cluster.members);
    if let Some(member) = members.find(|member| member.safeguard).filter(|_| request.replaces) {
        refusals.push(refusal!(RestoreSafeguard, member.host, option = Command::again().set("etcd_safeguard", false); "etcd_safeguard is true on {}, so only missing keys are put back: to overwrite or delete anyway: {option}", member.host));
    }
    refusals
}
