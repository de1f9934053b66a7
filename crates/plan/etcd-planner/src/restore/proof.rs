//! Checks whether the cluster has reached the requested state, after all its members were started.

use super::plan::Plan;
use crate::common::answers::HostResults;
use crate::common::cluster::{ClusterFacts, non_empty};
use crate::common::live::Listing;
use crate::common::logins::unknown_password;
use crate::common::observed::Observed;
use crate::common::{jobs, restore_record};
use etcd_errors::{ErrorKind, Failure, Findings, Force, Playbook, listed, refusal};
use etcd_facts::{AuthState, Cluster, Contents, Job, Live, Member, Snapshot};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The parameters of `state=restored`.
#[derive(Debug, Deserialize)]
pub struct RestoreCheckRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    observed: HostResults,
    restore: Plan,
    /// The results of `etcd_data` on hosts whose previous data was put back, and on those that had none.
    returned: BTreeMap<String, Moved>,
    emptied: BTreeMap<String, Moved>,
}

/// The result of `state=restored`.
#[derive(Debug, Default, Serialize)]
pub struct RestoreResult {
    proof: Proof,
}

/// The result of the check.
#[derive(Debug, Default, Serialize)]
struct Proof {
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
struct Moved {
    data: Option<MovedTo>,
}

/// The new paths of the data.
#[derive(Debug, Deserialize)]
struct MovedTo {
    moved_to: Option<String>,
    wal_moved_to: Option<String>,
}

/// Checks that a restored cluster has reached the requested state. Fails with all differences in one message.
pub fn check_result(request: &RestoreCheckRequest, findings: &mut Findings) -> Result<RestoreResult, Failure> {
    let RestoreCheckRequest { clusters, observed, restore: plan, returned, emptied } = request;
    let Some(cluster) = clusters.get(&plan.cluster) else { return Ok(RestoreResult::default()) };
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
        let kept = plan.kept([returned, emptied]);
        let message = format!("{}{ready}{}{kept}", planner.message(), plan.kubernetes.left_to_do());
        return Ok(RestoreResult { proof: Proof { message, password } });
    }
    let name = &cluster.name;
    let restore = plan.notes.values().next().filter(|_| !plan.rollback);
    let (purpose, remedy) = match restore.and_then(|note| restore_record::rollback(note, cluster, plan.notes.values()))
    {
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
        let hashes = self.facts.views().find_map(|live| live.hashes.clone());
        let contents = self.facts.views().find_map(|live| live.contents.clone());
        let live = self.facts.views().find(|live| live.leader.is_some()).cloned();
        let mut errors = self.facts.seen.values().filter_map(|seen| seen.cluster_error.as_ref());
        let wrong = errors.any(|error| error.kind == ErrorKind::Auth);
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
                let members = if count == 1 { "1 member".into() } else { format!("{count} members with equal hashes") };
                self.compared.push(members);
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
        if let Some(ill) = non_empty(ill.into_iter().map(|member| member.name.as_str())) {
            self.problems.push(format!("{} does not serve", ill.join(" and ")));
        }
    }

    /// Warns about alarms. A snapshot contains those of its cluster, whose members no longer exist.
    fn alarms(&mut self, live: &Live) {
        let (name, recover) = (&self.facts.cluster.name, Playbook::Recover);
        for (alarm, rejects) in [("NOSPACE", "rejects writes"), ("CORRUPT", "rejects all requests")] {
            if live.statuses().flat_map(|status| &status.errors).any(|error| error.contains(alarm)) {
                self.warnings.push(format!(
                    "cluster {name} has the alarm {alarm} from the saved data, and {rejects}: to repair that: {recover}"
                ));
            }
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
            let cause = format!("authentication is off in cluster {name}, as in the snapshot");
            self.warnings.push(format!("{cause}: to enable it: {}", Playbook::Etcd));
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
            let empty = self.plan.empty.join(", ");
            let down = if empty.is_empty() {
                empty
            } else {
                format!("; {empty} had no data: to recreate its member: {}", Playbook::Recover)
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
