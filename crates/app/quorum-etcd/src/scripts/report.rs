//! What the scripts print.

use crate::scripts::action::Action;
use crate::scripts::address;
use crate::scripts::inventory::Member;
use crate::scripts::plan::{Change, Gone, Plan, hosts};
use etcd_cluster::guard::quorum;
use itertools::Itertools;
use std::io::Write;
use std::net::SocketAddr;

/// All problems in one message.
pub(crate) fn refusal(action: Action, problems: &[String]) -> String {
    let name = action.name();
    match problems {
        [one] => format!("{name}: {one}. Nothing was run."),
        _ => {
            let lines = problems.iter().map(|problem| format!("  - {problem}")).join("\n");
            format!("{name}: nothing was run, because of {} problems:\n{lines}", problems.len())
        }
    }
}

/// What is about to be run.
pub(crate) fn before(plan: &Plan, commands: &[String]) -> String {
    let mut lines = Vec::new();
    for change in &plan.changes {
        match plan.action {
            Action::Add => joining(change, &mut lines),
            Action::Remove | Action::Status => leaving(change, &mut lines),
        }
    }
    lines.extend(plan.gone.iter().map(departed));
    lines.push(if commands.len() > 1 {
        "Commands, each only after the previous one has succeeded:".into()
    } else {
        "Command:".into()
    });
    lines.extend(commands.iter().map(|command| format!("  {command}")));
    lines.join("\n")
}

fn joining(change: &Change, lines: &mut Vec<String>) {
    let cluster = &change.cluster;
    let size = change.chosen.len() + change.others.len();
    lines.push(format!("Cluster {cluster}: {} of {size} hosts to add.", change.chosen.len()));
    for member in &change.chosen {
        let how = if member.learner { "joins as a learner, and remains one" } else { "joins" };
        lines.push(format!("  {}: {how}, unless it is a member already", label(member)));
    }
    lines.push(format!("  current members: {}", labels(&change.others)));
    let all: Vec<&Member> = change.others.iter().chain(&change.chosen).collect();
    lines.extend(afterwards(cluster, &all));
}

fn leaving(change: &Change, lines: &mut Vec<String>) {
    let (cluster, count) = (&change.cluster, change.chosen.len());
    if change.is_whole() {
        let all = if count == 1 { "its only member".to_owned() } else { format!("all {count} members") };
        lines.push(format!("The WHOLE cluster {cluster} is removed, {all}, and its data is lost."));
    } else {
        let are = if count == 1 { "is" } else { "are" };
        lines.push(format!("Cluster {cluster}: {count} of {} {are} removed.", members(count + change.others.len())));
    }
    for member in &change.chosen {
        lines.push(format!("  {}: {}", label(member), deletions(member)));
    }
    let guarded: Vec<&str> =
        change.chosen.iter().filter(|member| member.safeguard).map(|member| member.host.as_str()).collect();
    if !guarded.is_empty() {
        lines.push(format!("Note: etcd_safeguard is true for {}, so the playbook stops before it changes anything; to remove anyway: -- -e etcd_safeguard=false", guarded.join(", ")));
    }
    if change.is_whole() {
        lines.push(format!("Nothing remains of cluster {cluster}."));
        return;
    }
    let stay = if change.others.len() == 1 { "stays" } else { "stay" };
    lines.push(format!("  {stay} in the cluster: {}", labels(&change.others)));
    lines.extend(afterwards(cluster, &Vec::from_iter(&change.others)));
}

/// What is deleted on the host of a removed member.
fn deletions(member: &Member) -> String {
    let data = &member.data_dir;
    let packages = if member.deletes_packages { ", and etcd's packages are removed" } else { "" };
    if member.deletes_data {
        format!("etcd is stopped, its data ({data}) and its configuration are deleted{packages}")
    } else {
        format!("etcd is stopped, its configuration is deleted, its data is kept in {data}{packages}")
    }
}

fn departed(gone: &Gone) -> String {
    let addresses = gone.addresses.iter().join(", ");
    format!(
        "Cluster {}: members that are no longer in the inventory are removed from the member list, and their hosts are not changed: {addresses}\n  remaining members: {}",
        gone.cluster,
        labels(&gone.members)
    )
}

/// A member's name, address and, if that is different, host.
fn label(member: &Member) -> String {
    let name = member.name.clone().unwrap_or_else(|| format!("host {}", member.host));
    let address = member.address.map_or_else(|| "address unknown".to_owned(), |address| address.to_string());
    let is_same = member.address.is_some() && address::parse(&member.host) == member.address;
    let host = if is_same || member.name.is_none() { String::new() } else { format!(", host {}", member.host) };
    format!("{name} ({address}{host})")
}

fn labels(members: &[Member]) -> String {
    members.iter().map(label).join(", ")
}

fn members(count: usize) -> String {
    if count == 1 { "1 member".into() } else { format!("{count} members") }
}

/// The number of members after the run, the quorum, and how many members may fail.
fn afterwards(cluster: &str, all: &[&Member]) -> Vec<String> {
    let learners = all.iter().filter(|member| member.learner).count();
    let voters = all.len() - learners;
    let note = if learners > 0 { format!(", {learners} of them without a vote") } else { String::new() };
    let size = format!("Then cluster {cluster} has {}{note}", members(all.len()));
    if voters == 0 {
        return vec![format!("{size}: a cluster without a voter does not work.")];
    }

    let quorum = quorum(voters);
    let lost = if voters == quorum { "none".to_owned() } else { (voters - quorum).to_string() };
    let mut lines = vec![format!("{size}: the quorum is {quorum}, and {lost} may fail.")];
    if voters.is_multiple_of(2) {
        lines.push(format!(
            "Warning: with {voters} voters cluster {cluster} tolerates no more failures than with {}: use an odd number.",
            voters - 1
        ));
    }
    lines
}

/// The line before the countdown.
pub(crate) fn warning(plan: &Plan) -> String {
    let whole = plan.whole_clusters();
    let gone = plan.gone.iter().flat_map(|gone| &gone.addresses).map(ToString::to_string);
    let names = hosts(&plan.changes).map(str::to_owned).chain(gone).join(", ");
    match (plan.action, &whole[..]) {
        (Action::Add, _) => format!("Adding {names}"),
        (_, []) => format!("Removing {names}"),
        (_, _) => format!("REMOVING THE WHOLE CLUSTER {}", whole.join(", ")),
    }
}

/// Why the whole cluster is not removed without a terminal.
pub(crate) fn unattended(plan: &Plan) -> String {
    format!(
        "removing the whole cluster {} needs a terminal for the countdown: to remove it without one, use --yes and --cluster",
        plan.whole_clusters().join(", ")
    )
}

/// The remaining steps. `configure` makes the command that writes the configuration, for one cluster or for all.
pub(crate) fn after(plan: &Plan, configure: &dyn Fn(&[&str]) -> String) -> String {
    let mut lines = vec!["Done. Next steps:".to_owned()];
    match plan.action {
        Action::Add => added(configure, &mut lines),
        Action::Remove | Action::Status => removed(plan, configure, &mut lines),
    }
    for (cluster, remaining) in outcome(plan) {
        if remaining.is_empty() {
            lines.push(format!("- applications that use cluster {cluster} need another one before their next restart"));
            continue;
        }
        let endpoints = remaining.iter().map(|member| endpoint(member)).join(",");
        let who = if remaining.iter().any(|member| member.tells_consumers) {
            format!(
                "the applications in etcd_consumers know the endpoints of cluster {cluster}; tell them to all others"
            )
        } else {
            format!(
                "tell the applications that use cluster {cluster} its endpoints; the playbooks do that for those in etcd_consumers"
            )
        };
        lines.push(format!("- {who}: {endpoints}"));
    }
    lines.join("\n")
}

fn added(configure: &dyn Fn(&[&str]) -> String, lines: &mut Vec<String>) {
    lines.push(
        "- the other reachable members need nothing: this run has updated their configuration and etcdctl's environment".into(),
    );
    lines.push(format!("  to check it: {}", configure(&["-t", "etcd_conf", "--check", "--diff"])));
}

fn removed(plan: &Plan, configure: &dyn Fn(&[&str]) -> String, lines: &mut Vec<String>) {
    let hosts: Vec<&str> = hosts(&plan.changes).collect();
    if !hosts.is_empty() {
        lines.push(format!("- remove {} from the inventory", hosts.join(", ")));
    }
    if outcome(plan).iter().any(|(_, remaining)| !remaining.is_empty()) {
        let then = if hosts.is_empty() { "" } else { "then " };
        lines.push(format!("- {then}update the other members: {}", configure(&["-t", "etcd_conf"])));
    }
}

/// The clusters of the plan, each with its members after the run.
fn outcome(plan: &Plan) -> Vec<(&str, Vec<&Member>)> {
    let mut clusters: Vec<(&str, Vec<&Member>)> = Vec::new();
    for change in &plan.changes {
        let mut remaining: Vec<&Member> = change.others.iter().collect();
        if plan.action == Action::Add {
            remaining.extend(&change.chosen);
            remaining.sort_by_key(|member| member.seq.unwrap_or(u32::MAX));
        }
        clusters.push((&change.cluster, remaining));
    }
    if let Some(gone) = plan.gone.as_ref().filter(|gone| clusters.iter().all(|(name, _)| *name != gone.cluster)) {
        clusters.push((&gone.cluster, gone.members.iter().collect()));
    }
    clusters
}

fn endpoint(member: &Member) -> String {
    let scheme = if member.plain { "http" } else { "https" };
    match member.address {
        Some(address) => format!("{scheme}://{}", SocketAddr::new(address, member.port)),
        None => format!("{scheme}://{}:{}", member.host, member.port),
    }
}

#[cfg(test)]
#[path = "report_tests.rs"]
mod tests;

/// Writes to standard output. Errors of a closed pipe are ignored.
pub(super) fn say(text: &str) {
    let _ = writeln!(std::io::stdout(), "{text}");
}
