//! The steps that bring the members of a cluster to their desired state.

use super::action::Action;
use super::cluster::ClusterStart;
use super::jobs::recreated;
use super::joining::Entry;
use crate::common::live::Listing;
use crate::common::observed::{Observed, runs};
use crate::common::{disk_space, hosts};
use etcd_facts::{Fact, InstallMethod, Member, Rotation, size};
use itertools::Itertools;

type StepList = crate::common::steps::StepList<Action>;

impl ClusterStart<'_> {
    /// Adds the steps of all its hosts. `queries` is whether the run has to query the clusters first.
    pub(super) fn steps(&self, queries: bool, steps: &mut StepList) {
        for (member, seen) in self.members_seen() {
            if !self.scope.inspected {
                self.prepare(member, seen, queries, steps);
            }
            self.install(member, seen, steps);
            self.certify(member, seen, steps);
            self.configure(member, seen, steps);
            self.authenticate(member, seen, steps);
            if self.scope.steps.launch && !self.starts_late(member) {
                self.launch(member, seen, steps);
            }
            if let Some(entry) = self.joining.entries.get(&member.host).filter(|_| self.scope.steps.member) {
                self.join(member, seen, entry, steps);
            }
            self.schedule(member, seen, steps);
            self.serve_clients(member, steps);
        }
        self.keep_password(steps);
        self.change_firewalls(steps);
        for host in self.joining.other_members.iter().filter(|_| self.scope.steps.member) {
            let step = steps.add(Action::UpdateOthers, host);
            // Otherwise, only an interrupted run would have left something to do.
            if !self.joining.entries.is_empty() {
                step.changes("list the new members in its file", "it is not in this run");
            }
        }
    }

    /// What precedes the final plan.
    fn prepare(&self, member: &Member, seen: &Observed, queries: bool, steps: &mut StepList) {
        let host = &member.host;
        if member.preflight && seen.has_no_data() {
            steps.add(Action::Preflight, host);
        }
        // A host without a certificate gets one only after the installation, which is too late to find a wrong key.
        if self.scope.steps.certify && member.ca_vaulted && self.certifies(seen) {
            steps.add(Action::DecryptCaKey, host);
        }
        if !queries {
            return;
        }
        if self.cleans() {
            steps.add(Action::Clean, host);
        }
        let units = hosts::replaced(member, seen);
        if !units.is_empty() {
            let why = "it is another instance of etcd, and etcd_force has foreign";
            steps.add(Action::StopForeign, host).changes(format!("stop {}", units.join(", ")), why);
        }
        steps.add(Action::Inspect, host);
    }

    fn install(&self, member: &Member, seen: &Observed, steps: &mut StepList) {
        if !self.installs_now(member, seen) {
            return;
        }
        let (action, source) = match member.install_method {
            InstallMethod::Package => (Action::InstallPackages, "the distribution's packages"),
            InstallMethod::Archive => (Action::InstallArchive, "a release archive"),
            InstallMethod::None => return,
        };
        let why = match (&seen.version, &member.version) {
            (Some(installed), Some(wanted)) => format!("{installed} is installed, and etcd_version is {wanted}"),
            _ => "it is not installed".to_owned(),
        };
        steps.add(action, &member.host).changes("install etcd", why).announce(format!("installing etcd from {source}"));
    }

    /// Whether its certificate or the files next to it change.
    pub(super) fn certifies(&self, seen: &Observed) -> bool {
        self.cluster.members.iter().any(|member| member.security.tls)
            && (seen.certificate_request.as_ref().is_none_or(|request| request.needed) || self.cleans())
    }

    fn certify(&self, member: &Member, seen: &Observed, steps: &mut StepList) {
        if !(self.scope.steps.certify && self.certifies(seen)) {
            return;
        }
        let host = &member.host;
        if member.security.copies() {
            let is_running = seen.has_member_data() && seen.configured().is_some();
            let action = if is_running { Action::CopyCertificatesFirst } else { Action::CopyCertificates };
            steps.add(action, host).changes("copy its certificate", "its files differ from yours");
        }
        if !member.security.issues() {
            return;
        }
        steps.add(Action::RequestCertificate, host);
        if member.authority.is_none() {
            steps.add(Action::CreateCa, host);
        } else if member.renews_ca {
            steps.add(Action::RenewCa, host).changes("renew its CA", "it has expired, or expires soon");
        }
        let why = if self.cleans() {
            "etcd_clean is true"
        } else if seen.certificate.is_none() {
            "it has none"
        } else {
            "it expires soon, or has other names or another CA"
        };
        steps.add(Action::InstallCertificate, host).changes("issue its certificate", why);
    }

    fn configure(&self, member: &Member, seen: &Observed, steps: &mut StepList) {
        let host = &member.host;
        if self.scope.steps.partial {
            steps.add(Action::WriteDirectories, host);
        }
        // The host has compared its files, except for what only the plan knows.
        let changes = seen.configuration_changes.as_ref();
        let token = seen.configured.as_ref().and_then(Fact::known).and_then(|file| file.initial_cluster_token.as_ref());
        let restriction = self.restriction(member, seen);
        let is_current = changes.is_some_and(Vec::is_empty)
            && token == Some(&self.token)
            && !(restriction.begins || restriction.ends || self.forgets(member, seen))
            && !(self.bootstraps(member, seen) || self.starts_late(member) || self.installs_now(member, seen));
        if !self.scope.steps.conf || is_current {
            return;
        }
        let step = steps.add(Action::Configure, host);
        // All files of a new member are new.
        if seen.has_member_data() {
            if let Some(changes) = changes.filter(|changes| !changes.is_empty()) {
                step.changes("write its files", format!("changes in {}", changes.join(", ")));
            }
            if restriction.begins {
                step.changes("restrict its peer port to members", "it accepts every certificate of the CA");
            }
        }
        if !restriction.awaits.is_empty() && !self.scope.check_mode {
            steps.add(Action::RestrictPeers, host);
        }
    }

    fn authenticate(&self, member: &Member, seen: &Observed, steps: &mut StepList) {
        // One host has compared users, roles and permissions.
        let compared = || self.seen.values().filter_map(|seen| seen.authentication_changes.as_ref());
        let is_current = compared().any(Vec::is_empty);
        let leaves_files = self.cluster.changes_password && (!self.scope.steps.conf || !self.has_all_hosts());
        if !self.scope.steps.auth || !self.cluster.authenticates() || is_current && !leaves_files {
            return;
        }
        let (authenticate, write) = match self.delegate() {
            Some(delegate) if delegate == member.host => (Action::Authenticate, Action::WritePassword),
            // Check mode starts no member that it could ask. Any host may fail before the step, so all have it.
            None if self.scope.steps.launch && (!self.scope.check_mode || self.bootstraps(member, seen)) => {
                (Action::AuthenticateStarted, Action::WritePasswordStarted)
            }
            _ => return,
        };
        let step = steps.add(authenticate, &member.host);
        if let Some(changes) = compared().find(|changes| !changes.is_empty()) {
            let enables = self.enables_authentication();
            let what = if enables { "enable authentication" } else { "change users, roles or permissions" };
            step.changes(what, changes.join(", "));
        }
        if leaves_files {
            steps.add(write, &member.host);
        }
    }

    /// Whether its member serves as configured, and the run has nothing else to do with it.
    pub(super) fn is_settled(&self, member: &Member, seen: &Observed) -> bool {
        seen.is_settled(member) && !self.switches(member, seen) && !self.moves(member) && self.disarms().is_none()
    }

    /// The step that starts its member without waiting. A member may serve only once others run.
    pub(super) fn early_start(&self, member: &Member, seen: &Observed) -> Option<Action> {
        let first = (self.starts_first() == Some(member)).then_some(Action::StartFirst);
        first.or((self.scope.in_turns && !seen.serving).then_some(Action::StartAll)).filter(|_| !self.scope.check_mode)
    }

    fn launch(&self, member: &Member, seen: &Observed, steps: &mut StepList) {
        let (name, host) = (&self.cluster.name, &member.host);
        let news =
            [Action::Configure, Action::InstallCertificate, Action::CopyCertificatesFirst, Action::CopyCertificates];
        let has_news = news.into_iter().any(|action| steps.has(action, host));
        if self.is_settled(member, seen) && !has_news {
            return;
        }
        if let Some(action) = self.early_start(member, seen) {
            steps.add(action, host);
        }
        let bootstraps = self.bootstraps(member, seen);
        let start = steps.add(Action::Start, host);
        if self.cleans() {
            start.changes(format!("create cluster {name} again"), "etcd_clean is true").rows(recreated(member));
        } else if bootstraps {
            start.changes(format!("create cluster {name}"), "no host has data of this cluster");
        } else if !seen.serving && !self.joining.entries.contains_key(host) {
            let (unit, state) = (&seen.unit.name, &seen.unit.active_state);
            let why = if state == "active" { "it does not serve".to_owned() } else { format!("{unit} is {state}") };
            start.changes("start its member", why);
        }
        // Only the host knows which of the changes need a restart.
        if runs(seen) {
            steps.add(Action::PlanRestarts, host);
        }
        let or_predicted = |action| if self.scope.check_mode { Action::Predict } else { action };
        if self.moves(member) || self.switches(member, seen) {
            let step = steps.add(or_predicted(Action::MoveMember), host);
            step.changes("move its member", format!("to {}", member.peer_url));
        }
        if self.disarms() == Some(member) {
            steps.add(or_predicted(Action::Disarm), host).changes("disarm NOSPACE", "the quota leaves room for writes");
        }
    }

    fn join(&self, member: &Member, seen: &Observed, entry: &Entry, steps: &mut StepList) {
        let host = &member.host;
        if entry.stale {
            steps.add(Action::RenameStaleData, host);
        }
        let step = steps.add(Action::Join { wave: entry.wave }, host);
        if entry.starts {
            let why = if entry.stale {
                "its member was removed; its data is kept under another name"
            } else {
                "it is not a member yet"
            };
            let database = self.live.as_ref().and_then(disk_space::largest_database).unwrap_or(0);
            step.changes(format!("join cluster {}", self.cluster.name), why)
                .announce(format!("joining, with a copy of a database of {}", size(database)));
        } else {
            step.changes("promote its member", "it is a learner, and etcd_learner is false");
        }
        step.rows(self.shown_joining_jobs(member, seen));
    }

    /// The client URLs on which members of the run listen until they restart.
    pub(super) fn ending_urls(&self) -> Vec<String> {
        let urls = self.seen.values().flat_map(|seen| &seen.client_urls);
        let stays = |url: &String| self.cluster.members.iter().any(|member| member.advertise_client_urls.contains(url));
        urls.filter(|url| !stays(url)).cloned().collect()
    }

    /// Applications and monitoring hosts, whose files only their own steps compare.
    fn serve_clients(&self, member: &Member, steps: &mut StepList) {
        let refreshes = self.cluster.has_consumers && self.scope.steps.consumers;
        let due = [
            (Action::KeepConsumers, self.cluster.has_consumers && self.scope.starts && !self.ending_urls().is_empty()),
            (Action::PrepareConsumers, refreshes && self.enables_authentication() && !self.scope.check_mode),
            (Action::Register, self.scope.steps.register),
            (Action::RefreshConsumers, refreshes),
        ];
        steps.add_due(due, &member.host);
        if let Some(authority) = member.authority.as_ref().filter(|_| self.scope.steps.rotate) {
            let what = match authority.rotation {
                None | Some(Rotation::Created) => "create a new CA, which all have to trust first",
                Some(Rotation::Trusted) => "sign with the new CA",
                Some(Rotation::Signing) => "stop trusting the old CA",
                Some(Rotation::Replaced) => "finish the rotation of the CA",
            };
            steps.add(Action::RotateCa, &member.host).changes(what, "the run has the tag etcd_ca_rotate");
        }
    }

    /// The end of a run, after its changes: how to use the cluster. Empty without changes.
    pub(super) fn closing(&self, steps: &StepList) -> Vec<String> {
        let mut lines = Vec::new();
        let has_changed = self.scope.round > 0 || !steps.summary(|host| self.cluster.hosts.contains(host)).is_empty();
        // The plan of the restarts has their line.
        let restarts =
            self.seen.iter().any(|(host, seen)| !seen.pending.is_empty() && steps.has(Action::PlanRestarts, host));
        if self.scope.steps.launch
            && self.ending_urls().iter().any(|url| hosts::is_http(url))
            && self.cluster.endpoints.iter().all(|url| url.starts_with("https://"))
        {
            lines.push("done - restart the members without http; clients that still use it fail".to_owned());
        }
        lines.extend(self.first_backup(steps));
        // After a run that only writes files, the cluster may not exist, or listen elsewhere.
        if lines.is_empty() && !has_changed && !restarts || !self.scope.steps.launch {
            return lines;
        }
        let is_member = |member: &&Member| {
            let is_listed = self.listed.as_ref().is_some_and(|list| list.by_url(&member.peer_url).is_some());
            is_listed || steps.has(Action::Start, &member.host) || self.scope.steps.member && self.starts_late(member)
        };
        let names = self.cluster.members.iter().filter(is_member).map(|member| &member.name).join(", ");
        // A learner refuses most requests.
        let urls = self.cluster.voters().filter(is_member).map(|member| &member.client_url).join(",");
        lines.extend([
            format!("cluster {} has the members {names}, and its endpoints are {urls}", self.cluster.name),
            "on their hosts, etcdctl connects from a login shell of root, as in sudo -i etcdctl member list".to_owned(),
        ]);
        lines
    }
}
