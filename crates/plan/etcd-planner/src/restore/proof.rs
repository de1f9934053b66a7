//! Checks whether the cluster has reached the requested state, after all its members were started.

use super::plan::Plan;
use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::jobs;
use crate::common::logins::unknown_password;
use crate::common::observed::Observed;
use etcd_errors::{ErrorKind, Failure, Findings, Force, Playbook, listed, refusal};
use etcd_facts::{AuthState, Cluster, Contents, Job, Live, Member, Snapshot};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The result of the check.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Proof {
    /// The message.
    message: String,
    /// Whether the cluster accepts the root password of the inventory.
    password: bool,
}

/// The state of the check.
struct RestoredCluster<'a> {
    facts: ClusterFacts<'a>,
    plan: &'a Plan,
    problems: Vec<String>,
    warnings: Vec<String>,
    /// The successful comparisons, for the message.
    compared: Vec<String>,
}

/// The result of `etcd_data` on a host.
#[derive(Debug, Deserialize)]
pub(crate) struct Moved {
    data: Option<MovedTo>,
}

/// The new paths of the data.
#[derive(Debug, Deserialize)]
struct MovedTo {
    moved_to: Option<String>,
    wal_moved_to: Option<String>,
}

/// Compares the cluster with the requested state. After a rollback, `moved` contains the new paths of the restored data.
///
/// # Errors
///
/// Fails with all differences in one message.
pub(crate) fn prove(
    clusters: &BTreeMap<String, Cluster>,
    plan: &Plan,
    observed: &HostResults,
    moved: [&BTreeMap<String, Moved>; 2],
    findings: &mut Findings,
) -> Result<Proof, Failure> {
    let Some(cluster) = clusters.get(&plan.cluster) else { return Ok(Proof::default()) };
    let facts = ClusterFacts::read(cluster, observed, findings);
    let problems = findings.problems.drain(..).map(String::from).collect();
    let mut planner = RestoredCluster { facts, plan, problems, warnings: Vec::new(), compared: Vec::new() };
    planner.hosts();
    let password = planner.answers();
    findings.warnings.append(&mut planner.warnings);
    if planner.problems.is_empty() {
        findings.warnings.extend(planner.without_backups());
        let ready = plan.awaited_api_servers().join(", ");
        let ready = if ready.is_empty() { ready } else { format!("; the API server is ready on {ready}") };
        let message = format!("{}{ready}{}{}", planner.message(), plan.kubernetes.left_to_do(), plan.kept(moved));
        return Ok(Proof { message, password });
    }
    let name = &cluster.name;
    let restore = plan.notes.values().next().filter(|_| !plan.rollback);
    let (purpose, remedy) = match restore.and_then(|note| note.rollback(cluster, plan.notes.values())) {
        Some(rollback) => ("to put the previous data back:", rollback),
        None => ("to find out what is wrong with a member:", Playbook::Recover.run()),
    };
    let problems = planner.problems.join("; ");
    let refusal = refusal!(VerificationFailed, name; "cluster {name} did not reach the requested state: {problems}");
    let failure = Failure::from(refusal.or(purpose, remedy)).with("problems", &planner.problems);
    Err(Failure { warnings: findings.warnings.clone(), ..failure })
}

impl Plan {
    /// The message about the data that was replaced, including data that an interrupted run has moved.
    fn kept(&self, moved: [&BTreeMap<String, Moved>; 2]) -> String {
        let mut kept = self.asides.clone();
        // The names of data that a rollback moves contain the time of that move.
        for host in self.hosts.iter().filter(|_| self.rollback) {
            let data = moved.iter().filter_map(|moved| moved.get(host)?.data.as_ref());
            let paths = data.flat_map(|data| [&data.moved_to, &data.wal_moved_to]).flatten();
            kept.extend(paths.map(|path| format!("{host}:{path}")));
        }
        if kept.is_empty() {
            return String::new();
        }
        let data = if self.rollback { "the data of the restored cluster" } else { "the previous data" };
        format!("; {data} is kept until you delete it: {}", kept.join(", "))
    }
}

impl<'a> RestoredCluster<'a> {
    /// The members that must serve.
    fn members(&self) -> impl Iterator<Item = &'a Member> + use<'a> {
        self.facts.cluster.members.iter().filter(|member| !self.plan.empty.contains(&member.host))
    }

    /// A restore installs no jobs, so hosts that replace lost ones have none.
    fn without_backups(&self) -> Option<String> {
        if self.plan.rollback || self.facts.cluster.turns_off(Job::Backup) {
            return None;
        }

        let without =
            self.facts.seen.iter().filter(|(_, seen)| seen.backups.is_none()).map(|(host, _)| *host).collect_vec();
        if without.len() == self.facts.seen.len() {
            return Some(jobs::without_backups(self.facts.cluster));
        }
        let converge = Playbook::Etcd.run().limit(&self.facts.cluster.name);
        (!without.is_empty() && self.plan.supervised.is_empty())
            .then(|| format!("{} take no backups yet: install their jobs with {converge}", listed(&without)))
    }

    /// Checks the facts of each host.
    fn hosts(&mut self) {
        for member in self.members() {
            let Some(seen) = self.facts.seen(member) else {
                self.problems.push(format!("{} returned no facts", member.host));
                continue;
            };
            let plan = self.plan;
            if !plan.rollback && seen.data.cluster_id.as_deref() != Some(&plan.cluster_id) {
                let id = seen.data.cluster_id.as_deref().unwrap_or("none");
                self.problems.push(format!("{} holds data of cluster {id}, not {}", member.host, plan.cluster_id));
            }
            if !seen.is_active() {
                self.problems.push(format!("etcd is {} on {}", seen.unit.active_state, member.host));
            }
        }
    }

    /// Checks the view of the cluster. Returns whether it accepts the root password.
    fn answers(&mut self) -> bool {
        let views = || self.facts.views();
        let hashes = views().find_map(|live| live.hashes.clone());
        let contents = views().find_map(|live| live.contents.clone());
        let live = views().find(|live| live.leader.is_some()).cloned();
        let wrong = self
            .facts
            .seen
            .values()
            .any(|seen| seen.cluster_error.as_ref().is_some_and(|error| error.kind == ErrorKind::Auth));
        if wrong && hashes.is_none() {
            self.report_rejected_password();
        }

        let Some(live) = live else {
            if !wrong {
                let reason = self.facts.seen.values().find_map(Observed::cluster_trouble).unwrap_or("it has no leader");
                self.problems.push(format!("it does not answer: {reason}"));
            }
            return hashes.is_some();
        };
        self.members_of(&live);
        self.alarms(&live);
        match &hashes {
            Some(hashes) => {
                let learners = live.members.iter().filter(|listed| listed.is_learner).count();
                let count = self.members().count().saturating_sub(learners);
                if !hashes.members.values().all_equal() || hashes.members.len() != count {
                    self.problems.push(format!(
                        "its members differ at revision {}: their hashes are {:?}",
                        hashes.revision, hashes.members
                    ));
                }
                self.compared.push(if count == 1 {
                    "1 member".into()
                } else {
                    format!("{count} members with equal hashes")
                });
            }
            None if wrong => {}
            None => self.problems.push("its members' hashes are unknown".into()),
        }
        if let Some(snapshot) = &self.plan.snapshot {
            self.holds(&live, contents.as_ref(), snapshot);
        }
        hashes.is_some()
    }

    /// Reports that the data could not be compared, because the cluster rejects the inventory's root password.
    fn report_rejected_password(&mut self) {
        let name = &self.facts.cluster.name;
        if self.facts.are_supervised() {
            self.warnings.push(format!(
                "cluster {name} serves, but its data could not be compared, because {}",
                unknown_password(name)
            ));
        } else if self.plan.keeps_password {
            self.problems.push("root still has the password of the snapshot, so jobs cannot log in".into());
        } else {
            self.warnings.push(format!(
                "cluster {name} serves, but its root password is that of the snapshot, not that of the inventory, so its data could not be compared. \
                 To set the inventory's password: {converge}; \
                 if that is unknown: {recover}",
                converge = Playbook::Etcd.run().set("etcd_root_password_previous", "OLD_PASSWORD"),
                recover = Playbook::Recover.run().force(Force::RootPassword)
            ));
        }
    }

    fn members_of(&mut self, live: &Live) {
        let (cluster, plan) = (self.facts.cluster, self.plan);
        if !plan.rollback && live.id != plan.cluster_id {
            self.problems.push(format!("its ID is {}, not {}", live.id, plan.cluster_id));
        }
        if live.members.len() != cluster.members.len() && !plan.rollback {
            self.problems.push(format!("it has {} members, not {}", live.members.len(), cluster.members.len()));
        }
        let empty = |url: &String| {
            let mut down = cluster.members.iter().filter(|member| plan.empty.contains(&member.host));
            down.any(|member| member.peer_url == *url)
        };
        let ill = live.members.iter().filter(|member| !member.healthy && !member.peer_urls.iter().any(empty));
        // The previous cluster may have had members on hosts that no longer exist.
        let named = |url: &String| cluster.members.iter().any(|member| member.peer_url == *url);
        let (ill, gone): (Vec<_>, Vec<_>) =
            ill.partition(|member| !plan.rollback || member.peer_urls.iter().any(named));
        self.warnings.extend(gone.into_iter().map(|member| {
            format!(
                "{} ({}) at {} is a member of cluster {} again, does not serve, and is not in the inventory: to remove it: {remove}",
                member.name, member.id, member.peer_urls.join(","), cluster.name,
                remove = Playbook::Remove.run().set("etcd_rm_members", &member.id)
            )
        }));
        let ill: Vec<&str> = ill.into_iter().map(|member| member.name.as_str()).collect();
        if !ill.is_empty() {
            self.problems.push(format!("{} does not serve", ill.join(" and ")));
        }
    }

    /// Warns about alarms. A snapshot contains those of its cluster, whose members no longer exist.
    fn alarms(&mut self, live: &Live) {
        let errors = live.members.iter().filter_map(|member| member.status.as_ref()).flat_map(|status| &status.errors);
        let errors: Vec<&String> = errors.collect();
        let name = &self.facts.cluster.name;
        let refused = [("NOSPACE", "rejects writes"), ("CORRUPT", "rejects all requests")];
        for (alarm, rejects) in
            refused.into_iter().filter(|(alarm, _)| errors.iter().any(|error| error.contains(alarm)))
        {
            self.warnings.push(format!(
                "cluster {name} has the alarm {alarm} from the saved data, and {rejects}: to repair that: {recover}",
                recover = Playbook::Recover
            ));
        }
    }

    /// Compares the cluster with the snapshot. If it served before this run, users and roles may have changed.
    fn holds(&mut self, live: &Live, contents: Option<&Contents>, snapshot: &Snapshot) {
        let name = &self.facts.cluster.name;
        let wanted = if snapshot.auth { "on" } else { "off" };
        let mut other = Vec::new();
        if live.auth.is_some_and(|auth| (auth == AuthState::On) != snapshot.auth) {
            other.push(format!("authentication is not {wanted} as in the snapshot"));
        } else if !snapshot.auth && self.facts.cluster.authenticates() && !self.facts.are_supervised() {
            self.warnings.push(format!(
                "authentication is off in cluster {name}, as in the snapshot: to enable it: {converge}",
                converge = Playbook::Etcd
            ));
        }
        if let Some(contents) = contents {
            let same = (&contents.users, &contents.roles) == (&snapshot.users, &snapshot.roles);
            let mut equal = Vec::new();
            match contents.keys {
                Some(keys) if keys == snapshot.total_keys => equal.push(format!("{keys} keys")),
                Some(keys) => self.problems.push(format!(
                    "it has {keys} keys at revision {}, and the snapshot has {}",
                    contents.revision, snapshot.total_keys
                )),
                None => self.warnings.push(format!(
                    "the keys of cluster {name} could not be compared with the snapshot: revision {}, with which it started, has been compacted since",
                    contents.revision
                )),
            }
            if same {
                equal.push(format!("{} users and {} roles", contents.users.len(), contents.roles.len()));
            } else {
                other.push(format!(
                    "its users are {:?} and its roles {:?}, and those of the snapshot are {:?} and {:?}",
                    contents.users, contents.roles, snapshot.users, snapshot.roles
                ));
            }
            if !equal.is_empty() {
                self.compared.push(format!("{} as in the snapshot", equal.join(", ")));
            }
        }
        if self.plan.served {
            let since = |what| format!("cluster {name} has served since it was restored, and now {what}");
            self.warnings.extend(other.into_iter().map(since));
        } else {
            self.problems.append(&mut other);
        }
    }

    fn message(&self) -> String {
        let name = &self.facts.cluster.name;
        if self.plan.rollback {
            let down = if self.plan.empty.is_empty() {
                String::new()
            } else {
                format!(
                    "; {} had no data: to recreate its member: {recover}",
                    self.plan.empty.join(", "),
                    recover = Playbook::Recover
                )
            };
            return format!(
                "cluster {name} has its previous data back; restart clients that watched the restored cluster, because they wait for its higher revisions{down}"
            );
        }
        let compared = if self.compared.is_empty() { String::new() } else { format!(": {}", self.compared.join(", ")) };
        let served = if self.plan.served {
            format!(
                " (by the restore of {}, which this run only completed: to restore it again, run the same command)",
                self.plan.time
            )
        } else {
            String::new()
        };
        format!("cluster {name} is restored{served}{compared}")
    }
}
