//! The jobs that belong on a host.

use super::Inventory;
use etcd_errors::Force;
use etcd_facts::{
    Cluster, DesiredJob, File, Job, JobMember, JobRole, JobRun, Jobs, Member, Object, Policy, Presence, Steps,
};
use etcd_variables::{named, text, text_or_default};
use serde_json::Value;
use std::net::{IpAddr, SocketAddr};

/// The jobs that the role of the run manages.
pub(super) fn of(inventory: &Inventory, cluster: &Cluster, member: &Member, steps: Steps) -> Jobs {
    let (variables, given) = (inventory.variables(&member.host), inventory.variables_in_tasks(&member.host));
    let own = match inventory.role.as_str() {
        "etcd_backup" => Some(JobRole::Backup),
        "etcd_maintain" | "etcd_monitor" => Some(JobRole::Monitor),
        _ => None,
    };
    let run = match own {
        Some(_) => JobRun::OwnRole,
        None if steps.conf => JobRun::Configured,
        None => JobRun::Cluster,
    };
    let managed = Job::ALL.into_iter().filter(|job| own.is_none_or(|own| job.spec().role == own));
    Jobs {
        cluster: cluster.name.clone(),
        member: described(variables, cluster, member),
        desired: managed.map(|job| for_role(inventory, desired(job, given, run))).collect(),
        run,
        foreign_files: if member.is_forced(Force::Overwrite) { Policy::Backup } else { Policy::Refuse },
        node_exporter: node_exporter(variables, member),
    }
}

/// The autopilot has an output of each of two roles. A maintenance sets only the schedule, so that no problem of monitoring refuses it.
fn for_role(inventory: &Inventory, mut desired: DesiredJob) -> DesiredJob {
    let variables = &mut desired.variables;
    if inventory.role == "etcd_maintain" {
        variables.retain(|name, _| name.starts_with("etcd_defrag_") || name == "etcd_backup_metrics_dir");
        if !variables.get("etcd_defrag_schedule").is_some_and(Value::is_string) || desired.presence == Presence::Absent
        {
            desired.presence = Presence::AsInstalled;
        }
    } else if inventory.exports_metrics {
        variables.entry("etcd_monitoring").or_insert(true.into());
    }
    desired
}

fn desired(job: Job, given: &Object, run: JobRun) -> DesiredJob {
    let names = job.variables().chain(job.schedule());
    let definitions = names.filter_map(|name| Some((name.to_owned(), named(name)?.for_jobs()))).collect();
    let mut desired =
        DesiredJob { job, presence: presence(job, given, run), variables: Object::new(), definitions, invalid: None };
    for name in job.variables() {
        match parsed(given, name) {
            Ok(Value::Null) if !is_cleared(job, given, name) => {}
            Ok(value) => drop(desired.variables.insert(name.to_owned(), value)),
            Err(problem) => desired.invalid = Some(format!("{name} {problem}")),
        }
    }
    desired
}

/// Whether the inventory takes a setting away. Leaving its variable out would keep it, and it has no default to write instead.
fn is_cleared(job: Job, given: &Object, name: &str) -> bool {
    let is_setting = job.spec().variables.iter().any(|(_, variable)| *variable == name);
    let is_optional = named(name).is_some_and(|variable| variable.default_value().is_null());
    is_setting
        && is_optional
        && !job.spec().named_by.contains(&name)
        && given.get(name).is_some_and(|value| value == "")
}

fn parsed(given: &Object, name: &str) -> Result<Value, String> {
    let Some((variable, value)) = named(name).zip(given.get(name)) else { return Ok(Value::Null) };
    match value["unreadable"].as_str() {
        Some(reason) => Err(format!("cannot be read ({reason}): correct it")),
        None => crate::parsing::checked(variable, value),
    }
}

fn presence(job: Job, given: &Object, run: JobRun) -> Presence {
    let spec = job.spec();
    let is = |job: Job, value: bool| parsed(given, job.spec().named_by[0]) == Ok(value.into());
    let is_named = spec.named_by.iter().any(|name| !parsed(given, name).is_ok_and(|value| is_empty(&value)));
    // The recorder needs only the settings of backups.
    if is(job, false) || is(spec.base, false) && !(job.is_service() && is(job, true)) {
        Presence::Absent
    } else if is_named || run == JobRun::OwnRole && spec.comes_with_role {
        Presence::Present
    } else if spec.is_default {
        Presence::ByDefault
    } else {
        Presence::AsInstalled
    }
}

/// The jobs that the inventory turns on, or off.
pub(super) fn turned(to: Presence, given: &Object) -> Vec<Job> {
    Job::ALL.into_iter().filter(|job| presence(*job, given, JobRun::Cluster) == to).collect()
}

fn is_empty(value: &Value) -> bool {
    value.is_null() || *value == false || value.as_array().is_some_and(Vec::is_empty)
}

fn described(variables: &Object, cluster: &Cluster, member: &Member) -> JobMember {
    let security = &member.security;
    JobMember {
        member: member.name.clone(),
        endpoints: cluster.endpoints_of(member).into_iter().map(str::to_owned).collect(),
        files: security.connection(),
        cert_file: security.client.as_ref().map(|_| security.files.client_cert.clone()),
        authentication: security.authentication,
        etcd: text_or_default(variables, "etcd_binary"),
        data_dir: member.data_dir.clone().into(),
        wal_dir: member.wal_dir.clone().map(Into::into),
        learners: cluster.members.iter().filter(|other| other.learns).map(|other| other.name.clone()).collect(),
    }
}

fn node_exporter(variables: &Object, member: &Member) -> Option<String> {
    let port = text_or_default(variables, "etcd_node_exporter_port").parse().ok().filter(|port| *port > 0)?;
    // Behind NAT, a host may not reach its own address.
    let address = text(variables, "etcd_listen_address").and_then(|address| address.parse().ok());
    let address = address.filter(|at: &IpAddr| !at.is_unspecified()).unwrap_or(member.address);
    Some(SocketAddr::new(address, port).to_string())
}

/// The keys about the member in the settings of installed jobs. They change in the same write as the member's configuration, so that
/// jobs connect after a run that is interrupted, or starts no job.
pub(super) fn following(member: &JobMember) -> impl Iterator<Item = File> {
    Job::ALL.into_iter().filter(|job| job.is_base()).map(|job| File {
        path: job.settings_file(),
        update: Some(member.keys(job, false)),
        create: Some(false),
        ..File::default()
    })
}
