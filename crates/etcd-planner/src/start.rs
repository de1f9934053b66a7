//! Plans `state=start`, which brings members to their desired state. There is one function for each kind of risk, and
//! each message contains the host, the cause and the next step.

/// Changes of who is let in.
mod access;
/// The steps that the role can take.
mod action;
/// Alarms of a running cluster.
mod alarms;
/// Problems with certificates.
mod certificates;
/// Clusters that `etcd_clean` replaces.
mod cleaning;
/// Hosts that hold data.
mod data;
/// What the steps write.
mod files;
/// Ports that a firewall closes.
mod firewall;
/// Hosts without data.
mod fresh;
/// Scheduled jobs.
mod jobs;
/// The move from http to TLS.
mod migration;
/// Names and addresses of members.
mod names;
/// Passwords that may not be set or written.
mod passwords;
/// Files of others.
mod paths;
/// The name that members require of each other.
mod peers;
/// Results of earlier releases.
mod released;
/// The result of the module.
mod result;
/// The values for the steps on each host.
mod settings;
/// Hosts on which a start would go wrong.
mod starts;
/// The steps on each host.
mod steps;
/// Versions of etcd.
mod versions;

use crate::answers::Answers;
use crate::authorities;
use crate::force_new_cluster;
use crate::hosts::{self, Purpose};
use crate::joining::Joining;
use crate::monitors::Servers;
use crate::observed::{Live, Observed, members_seen, read};
use crate::own;
use crate::restoring::under_way;
use crate::room;
use crate::steps::{Delegation, StepList};
pub(crate) use action::Action;
use etcd_advice::{Code, Findings, Refusal, refusal};
use etcd_facts::{Cluster, DataState, Force, Member, Rotation, Steps};
pub(crate) use result::run;
use serde::Serialize;
use settings::Settings;
use std::collections::BTreeMap;

/// A cluster of the inventory with the facts of its hosts.
struct ClusterStart<'a> {
    cluster: &'a Cluster,
    seen: BTreeMap<&'a str, Observed>,
    /// The facts of members outside of the run.
    others: BTreeMap<&'a str, Observed>,
    live: Option<Live>,
    /// The member list of the running cluster, or else that in a member's database, preferably of a member that serves.
    listed: Option<Live>,
    joining: Joining,
    /// The token of the cluster, or the one that it is created with.
    token: String,
    /// The ID of a cluster that is created with this token from the inventory.
    founding: String,
}

#[derive(Debug, Default)]
pub(crate) struct Plan {
    pub(crate) steps: StepList<Action>,
    /// The lines at the end of the run: its changes, and how to use the clusters.
    pub(crate) summary: Vec<String>,
    pub(crate) closing: Vec<String>,
    /// The values for each observed host.
    pub(crate) hosts: BTreeMap<String, Settings>,
    /// Whether the clusters have to be queried before the plan is complete.
    pub(crate) inspect_clusters: bool,
    /// Whether nothing may be written, because of a problem with a host.
    pub(crate) refuses: bool,
    /// Whether the existing cluster is removed first.
    pub(crate) cleans: bool,
    /// Hosts outside of the run that query their clusters, because joining hosts cannot.
    pub(crate) ask: Vec<String>,
    /// Members outside of the run, whose configuration files must list the new members.
    pub(crate) other_members: Vec<Delegation>,
    /// The rules for firewalls.
    pub(crate) firewalls: Vec<firewall::Change>,
    /// For each cluster, the host that queries it.
    pub(crate) delegates: BTreeMap<String, String>,
    /// For each cluster, a host whose member serves. It may be outside of the run.
    pub(crate) serving_hosts: BTreeMap<String, String>,
    /// Problems with issuing certificates.
    pub(crate) certificates: Vec<Refusal>,
    /// Whether members would get a wrong name or address, at the latest after the next boot.
    pub(crate) misidentifies: bool,
    /// The round that follows these steps, in which the inventory is read again.
    pub(crate) next_round: Option<Round>,
}

/// A round of a move to TLS, of a rotation of the CA, or of a change of the certificates for peers.
#[derive(Debug, Serialize)]
pub(crate) struct Round {
    number: usize,
    plain_peers: migration::Plain,
}

/// The scope of the run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Scope<'a> {
    pub(crate) starts: bool,
    /// The steps that its tags select.
    pub(crate) steps: Steps,
    /// The random suffix of a new cluster's token.
    pub(crate) unique: &'a str,
    /// Hosts of the run in other batches of `serial`.
    pub(crate) batched: &'a [String],
    /// Whether this plan follows the step that queries the clusters.
    pub(crate) inspected: bool,
    /// The monitoring hosts, if the run compares them before its final plan.
    pub(crate) servers: Option<&'a Servers>,
    /// Whether there are more hosts than forks, so that a task begins on some only after it has ended on others.
    pub(crate) in_turns: bool,
    /// How many rounds the run has had.
    pub(crate) round: usize,
    pub(crate) check_mode: bool,
}

/// Plans all clusters. They only have to be queried if the run starts members, and not all members serve as configured.
pub(crate) fn plan(
    clusters: &BTreeMap<String, Cluster>,
    observed: &Answers,
    outside: &Answers,
    scope: Scope<'_>,
    findings: &mut Findings,
) -> Plan {
    let starts = scope.starts;
    let mut plan = Plan::default();
    let (mut replaced, mut kept) = (Vec::new(), Vec::new());
    let mut planners = Vec::new();
    findings.problems.extend(hosts::one_machine(observed));
    plan.refuses = !findings.problems.is_empty();
    for cluster in clusters.values() {
        let before = findings.problems.len();
        let planner = ClusterStart::new(cluster, observed, outside, scope.unique, findings);
        let purpose = if starts { Purpose::Converge } else { Purpose::Configure };
        findings.problems.extend(hosts::problems(cluster, &planner.seen, purpose));
        let mut of_hosts = findings.problems.iter().skip(before);
        if of_hosts.any(|problem| matches!(problem.code, Code::DirectoryChanged | Code::ForeignData)) {
            // The members would seem to have lost their data, or to have moved.
            plan.refuses = true;
            continue;
        }
        // The files of another instance or installer are part of the refusal about that.
        if !findings.problems.iter().skip(before).any(is_instance) {
            findings.problems.extend(planner.unwritable(scope));
        }
        authorities::check_rotation(cluster, &planner.seen, findings);
        planner.check_firewalls(scope, findings);
        plan.firewalls.extend(planner.firewall_changes(scope));
        plan.refuses |= findings.problems.len() > before;
        if starts && planner.instances().next().is_some() {
            if planner.cleans() { &mut replaced } else { &mut kept }.push(cluster.name.as_str());
        }
        if starts {
            findings.problems.extend(planner.unprotected(scope));
        }
        let incomplete = planner.incomplete(scope).filter(|_| starts);
        plan.refuses |= incomplete.is_some();
        findings.problems.extend(incomplete);
        if starts && planner.cleans() {
            findings.problems.extend(planner.partly_cleaned());
            findings.problems.extend(planner.not_recreated(scope));
            findings.warnings.extend(planner.lost_jobs());
            plan.cleans = true;
            plan.inspect_clusters = true;
        } else if starts && !planner.is_known(scope) {
            plan.inspect_clusters = true;
            plan.ask.extend(planner.ask(scope));
        } else if !(starts && planner.other_round().is_some()) {
            let locks_out = planner.locks_out(scope).or_else(|| planner.keeps_authentication());
            let locks_out = locks_out.or_else(|| planner.joins_more_open());
            plan.refuses |= locks_out.is_some();
            findings.problems.extend(locks_out);
            let misidentified = planner.misidentified(starts);
            plan.misidentifies |= !misidentified.is_empty();
            findings.problems.extend(misidentified);
            // Installing another version under a member is as bad as starting it.
            let mut wrong_versions = planner.other_versions().chain(planner.not_installed());
            plan.refuses |= scope.steps.install && wrong_versions.next().is_some();
            // So is a unit that starts another one.
            plan.refuses |= (scope.steps.install || scope.steps.conf) && planner.other_releases().next().is_some();
            findings.problems.extend(planner.problems(scope));
            let unsafe_passwords = planner.passwords_while_mixed().filter(|_| scope.steps.auth);
            plan.refuses |= unsafe_passwords.is_some();
            findings.problems.extend(unsafe_passwords);
            plan.certificates.extend(planner.certificates());
            findings.warnings.extend(planner.alarm(scope));
            findings.warnings.extend(planner.kept_passwords(scope));
            findings.warnings.extend(planner.version_warnings());
            findings.warnings.extend(planner.not_in_the_inventory());
            findings.warnings.extend(planner.unrestricted(scope));
            findings.warnings.extend(crate::jobs::findings(cluster, &planner.seen, crate::jobs::remains));
            // Hosts that join get the cluster's scheduled backups.
            let mut members = planner.seen.clone();
            members.retain(|host, _| !planner.joining.entries.contains_key(*host));
            findings.warnings.extend(hosts::warnings(cluster, &members, &planner.others));
        }
        for (member, seen) in planner.members_seen() {
            plan.hosts.insert(member.host.clone(), planner.settings(member, seen, scope));
        }
        let other_members = planner.joining.other_members.iter();
        plan.other_members
            .extend(other_members.map(|host| Delegation { host: host.clone(), cluster: cluster.name.clone() }));
        plan.delegates.extend(planner.delegate(starts).map(|host| (cluster.name.clone(), host.to_owned())));
        plan.serving_hosts.extend(planner.serving_host().map(|host| (cluster.name.clone(), host.to_owned())));
        planners.push(planner);
    }
    findings.problems.extend(cleaning::replaced_beside_kept(&replaced, &kept));
    add_steps(&planners, scope, &mut plan);
    planners.iter().for_each(|planner| planner.check_starts(&plan.steps, findings));
    plan
}

fn add_steps(planners: &[ClusterStart<'_>], scope: Scope<'_>, plan: &mut Plan) {
    let (starts, queries) = (scope.starts, plan.inspect_clusters && !scope.inspected);
    for planner in planners {
        planner.steps(scope, queries, &mut plan.steps);
        if starts && planner.migrates() {
            planner.restrict_to_round(scope, &mut plan.steps);
        }
    }
    let regroups = starts && planners.iter().any(|planner| planner.other_round().is_some());
    if regroups && !queries {
        plan.steps = StepList::default();
    }
    let first = plan.hosts.keys().next();
    if queries || scope.servers.is_some() && !scope.inspected {
        plan.steps.add_all(Action::InspectOthers, &plan.ask);
        plan.steps.add_all(Action::InspectMonitors, scope.servers.and(first));
        plan.steps.add_all(Action::PlanAgain, plan.hosts.keys());
        // The others depend on the answers.
        plan.steps.retain(|action| action <= Action::PlanAgain);
        return;
    }
    let registers = plan.hosts.keys().find(|host| plan.steps.has(Action::Register, host));
    if let Some((servers, host)) = scope.servers.zip(registers) {
        plan.steps.retain(|action| action != Action::Register);
        if !servers.updates(false).is_empty() {
            plan.steps.add(Action::Register, host).rows(servers.rows());
        }
    }
    plan.next_round = next_round(planners, scope, regroups);
    for planner in planners.iter().filter(|_| !scope.check_mode) {
        plan.summary.extend(plan.steps.summary(|host| planner.cluster.hosts.contains(host)));
        if starts && !regroups && planner.migrates() && planner.kept_plain().is_empty() {
            plan.summary.push(migration::DONE.to_owned());
        }
        plan.closing.extend(planner.closing(scope, &plan.steps));
    }
}

fn is_instance(problem: &Refusal) -> bool {
    matches!(problem.code, Code::ForeignInstance | Code::NotTakenOver | Code::PlainHttp)
}

/// The next round. With `regroups`, it is this one again, with other members that keep http.
fn next_round(planners: &[ClusterStart<'_>], scope: Scope<'_>, regroups: bool) -> Option<Round> {
    let mut authorities =
        planners.iter().flat_map(|planner| &planner.cluster.members).filter_map(|member| member.authority.as_ref());
    let rotates = scope.steps.rotate && authorities.any(|authority| authority.rotation != Some(Rotation::Replaced));
    let migrates = scope.starts && planners.iter().any(ClusterStart::migrates);
    let plain = |planner: &ClusterStart<'_>| {
        if regroups { planner.other_round().unwrap_or_else(|| planner.kept_plain()) } else { planner.next_round() }
    };
    let restricts = planners.iter().any(|planner| planner.restricts_next(scope));
    (regroups || (rotates || migrates || restricts) && !scope.check_mode)
        .then(|| Round { number: scope.round + 1, plain_peers: planners.iter().flat_map(plain).collect() })
}

impl<'a> ClusterStart<'a> {
    fn new(cluster: &'a Cluster, observed: &Answers, outside: &Answers, unique: &str, findings: &mut Findings) -> Self {
        let seen = read(cluster, observed, findings);
        let others = read(cluster, outside, findings);
        // Only a view with a leader counts. An isolated member may have an old member list.
        let views = seen.values().chain(others.values()).filter_map(|seen| seen.cluster.clone());
        let live = views.into_iter().find(|live| live.leader.is_some());
        let by_data = || seen.values().filter(|seen| !seen.listed().is_empty()).max_by_key(|seen| seen.serving);
        let listed = live.clone().or_else(|| by_data()?.cluster_by_data());
        let joining = live.as_ref().map(|live| Joining::of(cluster, &seen, live)).unwrap_or_default();
        let forced = |member: &Member| member.is_forced(Force::Bootstrap) && seen.contains_key(member.host.as_str());
        let again = cluster.members.iter().any(forced);
        let token = own::token(cluster, seen.values().chain(others.values()), again).unwrap_or_else(|| {
            let in_use = live.is_some() || seen.values().any(|seen| seen.data.state != DataState::Absent);
            let joined = cluster.members.iter().all(|member| member.joins);
            // Earlier releases used the cluster's name as its token.
            if in_use || joined { cluster.name.clone() } else { format!("{}-{unique}", cluster.name) }
        });
        let founding = own::founding_id(cluster, &token);
        Self { cluster, seen, others, live, listed, joining, token, founding }
    }

    /// Whether the facts are sufficient: all hosts serve as configured, or all have queried their cluster. After an
    /// interrupted join, a host serves although the configuration files of members outside of the run may not list it.
    fn is_known(&self, scope: Scope<'_>) -> bool {
        let all_in_run = self.outside().next().is_none();
        let settled = |member: &Member, seen: &Observed| {
            seen.is_settled(member) && (all_in_run || !member.joins) && hosts::replaced(member, seen).is_empty()
        };
        self.members_seen().all(|(member, seen)| settled(member, seen) && !self.may_have_moved(member, seen))
            && !self.needs_other_certificates(scope)
            && !self.enables_authentication(scope)
            && !self.may_migrate()
            || self.seen.values().all(Observed::looked)
    }

    /// Its hosts that are not in the run, or do not answer.
    fn outside(&self) -> impl Iterator<Item = &str> {
        self.cluster.hosts.iter().map(String::as_str).filter(|host| !self.seen.contains_key(host))
    }

    fn members_seen(&self) -> impl Iterator<Item = (&Member, &Observed)> {
        members_seen(self.cluster, &self.seen)
    }

    /// Hosts outside of the run that query the cluster for joining hosts, which have no certificate yet, and report their scheduled jobs
    /// and their own certificates.
    fn ask(&self, scope: Scope<'_>) -> impl Iterator<Item = String> {
        let joins = self.members_seen().any(|(member, seen)| member.joins && (!seen.serving || seen.learner));
        let asks = joins || self.needs_other_certificates(scope);
        self.outside().filter(move |_| asks).map(str::to_owned)
    }

    /// The initial member that starts before the others. A new member asks them, in the order of their peer URLs, whether it was in their
    /// cluster before, until one answers. It waits a second for each that listens already and does not answer yet.
    fn starts_first(&self) -> Option<&Member> {
        let founding = || self.members_seen().filter(|(member, seen)| self.bootstraps(member, seen));
        let first = founding().map(|(member, _)| member).min_by_key(|member| &member.peer_url);
        first.filter(|_| founding().count() > 1)
    }

    /// The `initial-cluster` for the member's first start.
    fn initial_cluster(&self, member: &Member) -> String {
        let entry = self.joining.entries.get(&member.host).filter(|entry| entry.starts);
        entry.map_or(&self.cluster.initial_cluster, |entry| &entry.initial_cluster).clone()
    }

    fn with_data(&self) -> impl Iterator<Item = (&Member, &Observed)> {
        self.members_seen().filter(|(_, seen)| seen.data.state == DataState::Member)
    }

    /// Whether a host has data of a cluster that has been in use.
    fn was_in_use(&self) -> bool {
        self.with_data().any(|(_, seen)| seen.data.had_leader)
    }

    /// The first host whose member serves. If there is none in a run that starts no members, the first host, whose
    /// errors show why no member answers.
    fn delegate(&self, starts: bool) -> Option<&'a str> {
        let hosts = || self.cluster.members.iter().map(|member| member.host.as_str());
        let serves = |host: &&str| self.seen.get(host).is_some_and(|seen| seen.serving);
        let any = |host: &&str| !starts && self.seen.contains_key(host);
        hosts().find(serves).or_else(|| hosts().find(any))
    }

    /// A host whose member serves, preferably one of the run.
    fn serving_host(&self) -> Option<&'a str> {
        let mut hosts = self.cluster.members.iter().map(|member| member.host.as_str());
        self.delegate(true).or_else(|| hosts.find(|host| self.others.get(host).is_some_and(|seen| seen.serving)))
    }

    /// Members with a wrong name or address in the inventory, or with wrong data.
    fn misidentified(&self, starts: bool) -> Vec<Refusal> {
        let mut problems: Vec<Refusal> = self.contradicted().collect();
        problems.extend(self.foreign_data());
        problems.extend(self.renamed());
        problems.extend(self.renames_cluster());
        problems.extend(self.moved(starts));
        problems.extend(self.copies());
        problems
    }

    fn problems(&self, scope: Scope<'_>) -> Vec<Refusal> {
        let starts = scope.starts;
        let mut problems: Vec<Refusal> =
            self.without_systemd().chain(self.unreadable()).chain(self.too_old()).collect();
        problems.extend(self.other_versions());
        problems.extend(self.other_releases());
        if scope.steps.install {
            problems.extend(self.not_installed());
        }
        problems.extend(under_way(self.cluster, &self.seen));
        problems.extend(force_new_cluster::interrupted(self.cluster, &self.seen, self.live.is_some()));
        problems.extend(self.several_learners());
        problems.extend(self.kept(starts));
        problems.extend(self.batches(scope));
        match &self.live {
            Some(live) => {
                problems.extend(self.fresh_beside_live(live));
                problems.extend(self.other_series(live));
                let new = self.members_seen().filter(|(member, _)| self.starts_late(member));
                problems.extend(new.filter_map(|(member, seen)| room::for_joining(member, seen, live)));
            }
            // Without a running cluster, the plan for hosts without data depends on the others being in order.
            None if starts && problems.is_empty() && self.misidentified(starts).is_empty() => {
                problems.extend(self.fresh_without_live());
            }
            None if !starts => problems.extend(self.former_members()),
            None => {}
        }
        problems
    }

    fn without_systemd(&self) -> impl Iterator<Item = Refusal> {
        self.seen.iter().filter_map(|(host, seen)| {
            let reason = seen.unit.error.as_deref()?;
            Some(refusal!(NoSystemd, host;
                "{host} cannot run a member, because that needs systemd: {reason}; correct that, or leave the host out"))
        })
    }
}
