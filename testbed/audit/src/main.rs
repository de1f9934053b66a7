//! The audit: whether everything that a green playbook has installed on the hosts of a bed works.
//!
//! It compares the inventory with what etcdctl, systemctl and the applications report. It shares no code with the collection, because it
//! would share its mistakes.

use anyhow::{Context, Result, ensure};
use bed::Bed;
use changes::{Audited, Due};
use clap::{Arg, ArgAction, Command};
use inventory::{Cluster, Member};

/// Whether the applications can use their cluster.
mod applications;
/// Commands on the hosts, and Ansible.
mod bed;
/// What has changed since the last audit.
mod changes;
/// The sandbox and the peer port.
mod confinement;
/// The control plane beside a static pod.
mod control_plane;
/// Copies of snapshots.
mod copies;
/// What the inventory asks for.
mod inventory;
/// Who can log in.
mod logins;
/// Membership, units and releases.
mod members;
/// Users, roles and permissions.
mod permissions;
/// The recorder.
mod recorder;
/// Scrape targets.
mod targets;
/// Scheduled services.
mod timers;
/// Acknowledged writes.
mod writes;

fn main() -> Result<()> {
    let matches = Command::new("etcd-audit")
        .about("Checks that the clusters of a bed work as its inventory says. INVENTORY names another one.")
        .arg(Arg::new("bed").required(true))
        .arg(
            Arg::new("changes")
                .long("changes")
                .action(ArgAction::SetTrue)
                .help("Leaves out check mode, and the checks that no change since the last audit can have affected"),
        )
        .arg(
            Arg::new("pending")
                .long("pending")
                .action(ArgAction::SetTrue)
                .help("The run has left changes to the next one, so check mode has to predict some"),
        )
        .arg(
            Arg::new("unfinished")
                .long("unfinished")
                .action(ArgAction::SetTrue)
                .conflicts_with("pending")
                .help("The run is one of several that make a change, so check mode may predict anything"),
        )
        .arg(
            Arg::new("unscheduled")
                .long("unscheduled")
                .action(ArgAction::Append)
                .value_parser(["backup", "drill", "recorder", "defrag", "autopilot"])
                .help("The inventory names this job, and the playbook that installs it has not run"),
        )
        .arg(
            Arg::new("foreign")
                .long("foreign")
                .action(ArgAction::SetTrue)
                .help("Another installer has set up the members, so only membership, jobs and writes are checked"),
        )
        .arg(Arg::new("options").last(true).num_args(0..).help("Options for Ansible, such as -e"))
        .get_matches();
    let options = matches.get_many::<String>("options").into_iter().flatten().cloned().collect();
    let bed = Bed::open(matches.get_one::<String>("bed").context("which bed?")?, options, matches.get_flag("foreign"))?;
    let unscheduled: Vec<String> = matches.get_many("unscheduled").into_iter().flatten().cloned().collect();

    let (pending, is_whole) = (matches.get_flag("pending"), !matches.get_flag("changes"));
    let last = if is_whole { Audited::default() } else { Audited::last(&bed) };
    let mut audited = Audited::begin(&bed, &last, format!("pending: {pending}, foreign: {}", bed.is_foreign))?;

    let mut results = Vec::new();
    for cluster in &inventory::read(&bed, &audited.inventory)? {
        let membership = on_each(cluster, "membership", |member| members::serves(&bed, cluster, member));
        // Without that, all else would only time out.
        if membership.iter().all(Result::is_ok) {
            let due = audited.compare(&bed, cluster, &last)?;
            results.extend(audit(&bed, cluster, due, pending, &unscheduled));
        }
        results.extend(membership);
    }
    if is_whole && !matches.get_flag("unfinished") && !bed.is_foreign {
        results.push(check_mode(&bed, pending).context("check mode"));
    }

    let findings: Vec<_> = results.into_iter().filter_map(Result::err).map(|error| format!("{error:#}")).collect();
    ensure!(findings.is_empty(), "the audit has found:\n* {}", findings.join("\n* "));
    audited.save(&bed)
}

fn audit(bed: &Bed, cluster: &Cluster, due: Due, pending: bool, unscheduled: &[String]) -> Vec<Result<()>> {
    let mut results = on_each(cluster, "timers", |member| timers::check(bed, cluster, member, unscheduled, due));
    for destination in cluster.first().destinations.iter().filter(|_| !unscheduled.iter().any(|job| job == "backup")) {
        results.push(copies::check(bed, cluster, destination).with_context(|| format!("destination {destination}")));
    }
    results.push(writes::check(bed, cluster).context("writes"));
    results.extend(on_each(cluster, "recorder", |member| recorder::check(bed, cluster, member, unscheduled)));
    if bed.is_pod(cluster.first()) {
        results.extend(on_each(cluster, "control plane", |member| control_plane::works(bed, member)));
    }
    if bed.is_foreign {
        return results;
    }

    if due.members {
        results.extend(audit_members(bed, cluster, pending));
    }
    for host in &cluster.monitors {
        results.push(targets::check(bed, cluster, host).with_context(|| format!("targets on {host}")));
    }
    for consumer in &cluster.first().consumers {
        results.push(applications::check(bed, consumer).with_context(|| format!("application {}", consumer.name)));
    }
    results
}

fn audit_members(bed: &Bed, cluster: &Cluster, pending: bool) -> Vec<Result<()>> {
    let mut results = on_each(cluster, "release", |member| members::release(bed, member));
    results.extend(on_each(cluster, "logins", |member| logins::check(bed, member)));
    results.extend(cluster.first().authenticates().then(|| permissions::check(bed, cluster).context("permissions")));

    // A partial run may leave these out.
    if !pending {
        results.extend(on_each(cluster, "holds", |member| members::holds(bed, member)));
        results.extend(on_each(cluster, "sandbox", |member| confinement::sandbox(bed, member)));
        results.extend(on_each(cluster, "peer port", |member| confinement::peer_port(bed, member)));
    }
    results
}

/// On all members at once, which is also how their timers fire.
fn on_each(cluster: &Cluster, subject: &str, check: impl Fn(&Member) -> Result<()> + Sync) -> Vec<Result<()>> {
    let named = |member: &Member| check(member).with_context(|| format!("{subject} of {}", member.name()));
    std::thread::scope(|scope| {
        let threads: Vec<_> = cluster.members.iter().map(|member| scope.spawn(|| named(member))).collect();
        threads.into_iter().map(|thread| thread.join().ok().context("a check has panicked")?).collect()
    })
}

fn check_mode(bed: &Bed, pending: bool) -> Result<()> {
    let output = bed.ansible("etcd.yml", &["--check", "--diff"])?;
    let (_, recap) = output.rsplit_once("PLAY RECAP").with_context(|| format!("no recap in:\n{output}"))?;
    let changes = recap.split_whitespace().any(|word| word.starts_with("changed=") && word != "changed=0");
    ensure!(changes == pending, "it predicts {} changes:\n{output}", if changes { "further" } else { "no" });
    Ok(())
}
