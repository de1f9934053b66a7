//! Builds the desired state of each host.

use super::{Inventory, configuration, jobs, security};
use etcd_cluster::membership::address;
use etcd_errors::Findings;
use etcd_facts::desired::{Desired, Target};
use etcd_facts::{Cluster, Member, Steps};
use std::path::Path;

/// The parts of it that these steps manage.
pub(crate) fn of(
    inventory: &Inventory,
    cluster: &Cluster,
    member: &Member,
    steps: Steps,
    findings: &mut Findings,
) -> Desired {
    let variables = inventory.variables(&member.host);
    let jobs = jobs::of(inventory, cluster, member, steps);
    let mut configuration = configuration::configuration(variables, cluster, member, steps);
    configuration.files.extend(jobs::following(&jobs.member).filter(|_| steps.conf));
    let copies = security::copies(variables, member);
    Desired {
        name: member.name.clone(),
        configuration,
        dependents: jobs::following(&jobs.member).chain([configuration::environment(cluster)]).collect(),
        certificate: configuration::certificate(variables, cluster, member, inventory.authorities.of(variables)),
        copies: copies.map_err(|problem| findings.refuse_if(inventory.certifies, [problem])).unwrap_or_default(),
        jobs,
        target: target(cluster, member, &inventory.targets_dir),
    }
}

/// Prometheus' job uses `https`, so only members with metrics on `http` set the scheme.
fn target(cluster: &Cluster, member: &Member, directory: &Path) -> Target {
    let (scheme, scraped) = address::split(&member.metrics_url).unwrap_or(("https", &member.metrics_url));
    let host = address::host(&member.client_url).unwrap_or_default();
    let scheme = (scheme == "http").then_some(("__scheme__", scheme));
    let labels = scheme.into_iter().chain([("cls", &*cluster.name), ("ins", &member.name), ("ip", &host)]);
    Target {
        path: directory.join(cluster.target_file(&member.name)),
        address: scraped.to_owned(),
        labels: labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
    }
}
