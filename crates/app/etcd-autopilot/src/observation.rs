//! What one look at the cluster and at this host shows, and the findings that follow from it.

use crate::memory::Memory;
use crate::settings::{AutopilotSettings, AutopilotSite};
use etcd_cluster::claim::{self, StoredClaim};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::quota::Quotas;
use etcd_cluster::view::{ClusterView, Health, MemberView};
use etcd_cluster::{block_on, leader, lock};
use etcd_errors::{ErrorKind, Failure, Fault, Playbook};
use etcd_facts::{AlarmKind, Facts, Live, Urgency, clock, hex, parse_id};
use etcd_observed::info::{self, InfoRequest};
use etcd_planner::health::{Check, Evidence, Finding, HealthReport, HostFacts};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

/// The cluster and this host at one moment.
pub(crate) struct Observation {
    /// The host's time, in seconds since 1970.
    pub now: i64,
    /// The facts of this host. `None` if the autopilot has only endpoints.
    pub facts: Option<Facts>,
    pub cluster: Result<ObservedCluster, Failure>,
}

/// A cluster of which at least one member answers.
pub(crate) struct ObservedCluster {
    /// It has logged in, which costs a member more than all other questions.
    session: Session,
    pub view: ClusterView,
    /// The quotas that the members report, in bytes, by their IDs.
    pub quotas: BTreeMap<u64, i64>,
    /// How many seconds the clock of each member is ahead of this host's, by its name.
    clocks: BTreeMap<String, i64>,
    /// The claims of the autopilots. `None` if they cannot be read.
    pub claims: Option<BTreeMap<String, StoredClaim>>,
    /// The operation for which the cluster's lock is held.
    pub locked_for: Option<String>,
}

impl Observation {
    pub(crate) fn make(settings: &AutopilotSettings<'_>, connection: &Connection) -> Result<Self, Failure> {
        let request = settings.member().map(|member| member.request(connection.clone()));
        let mut facts =
            request.map(|request| info::observe(&mut InfoRequest { cluster: false, ..request })).transpose()?;
        let cluster = Session::new(connection).and_then(|session| block_on(Box::pin(ObservedCluster::ask(session))));
        if let Some((facts, cluster)) = facts.as_mut().zip(cluster.as_ref().ok()) {
            cluster.add_to(facts, &settings.sender);
        }
        Ok(Self { now: clock::now().as_second(), facts, cluster })
    }

    /// The cluster, if a member serves.
    pub(crate) fn serving(&self) -> Option<&ObservedCluster> {
        self.cluster.as_ref().ok().filter(|cluster| cluster.serving_voter().is_some())
    }

    /// The results of the checks of health.
    pub(crate) fn report(&self, settings: &AutopilotSettings<'_>, memory: &Memory) -> HealthReport {
        let mut evidence = self.evidence(settings);
        evidence.hashes = memory.comparison.hashes.clone().ok_or("another host compares them").into();

        let rejection = self.rejection();
        let mut status = memory.status(self.now);
        status.problems.extend(
            rejection.map(|cause| format!("cannot query the cluster ({cause}): correct its login or its certificate")),
        );
        match evidence.hosts.iter_mut().find(|host| host.name == settings.sender) {
            Some(host) => host.autopilot = Some(status),
            None => {
                let (name, autopilot) = (settings.sender.clone(), Some(status));
                evidence.hosts.push(HostFacts { name, clock: self.now, autopilot, ..HostFacts::default() });
            }
        }

        let mut report = evidence.status();
        // A cluster that rejects this client may be well.
        report.findings.retain(|finding| rejection.is_none() || finding.code != Check::Leader);
        for finding in &mut report.findings {
            if finding.code == Check::Leader {
                finding.message = self.without_leader(settings);
            } else if let Some(step) = self.playbook_for(settings, finding) {
                finding.message = format!("{}: {step}", finding.headline());
            }
        }
        report
    }

    /// The checks have no inventory here, and give steps by hand, although a playbook has installed this job.
    fn playbook_for(&self, settings: &AutopilotSettings<'_>, finding: &Finding) -> Option<String> {
        let facts = self.facts.as_ref().filter(|_| finding.urgency != Urgency::Note)?;
        let cluster = &settings.cluster;
        match finding.code {
            Check::Alarms | Check::Data | Check::Quorum | Check::Members => Some(format!(
                "if that lasts, {} repairs it, or says what it needs",
                Playbook::Recover.run().limit(cluster)
            )),
            Check::Certificates if !facts.host.has_other_installer() => Some(format!(
                "{} renews it, or says what it needs",
                Playbook::Etcd.run().limit(cluster).tag("etcd_cert")
            )),
            _ => None,
        }
    }

    /// A host that is cut off sees the same as the last one, so it must not advise a new cluster.
    fn without_leader(&self, settings: &AutopilotSettings<'_>) -> String {
        let running = self.cluster.iter().flat_map(ObservedCluster::running).map(|member| &member.name).join(", ");
        let run = |playbook: Playbook| playbook.run().limit(&settings.cluster);
        let next = match &self.facts {
            Some(facts)
                if running.is_empty() && facts.unit.active_state == "inactive" && !facts.host.has_other_installer() =>
            {
                format!("if the cluster was stopped, {} starts it", run(Playbook::Maintain).tag("etcd_start"))
            }
            Some(_) => format!("bring the members back, or run {}, which says what they need", run(Playbook::Recover)),
            None => "bring the members back".into(),
        };
        format!(
            "{} reaches no member that has a leader (answering: {}): unless only that host is cut off, clients are not served; {next}",
            settings.sender,
            if running.is_empty() { "none" } else { &running },
        )
    }

    /// How many voters of the inventory the cluster lacks. A host that dies while it replaces its member leaves one that looks complete.
    pub(crate) fn missing_voters(&self, settings: &AutopilotSettings<'_>) -> usize {
        let Some((member, cluster)) = settings.member().zip(self.cluster.as_ref().ok()) else { return 0 };
        let intended = member.own.endpoints.len().saturating_sub(member.own.learners.len());
        intended.saturating_sub(cluster.view.voters().count())
    }

    fn evidence(&self, settings: &AutopilotSettings<'_>) -> Evidence {
        let cluster = self.cluster.as_ref().ok();
        let quotas = cluster.iter().flat_map(|cluster| &cluster.quotas).map(|(id, quota)| (hex(*id), *quota)).collect();
        let mut evidence =
            Evidence::of_cluster(settings.cluster.clone(), cluster.map(|cluster| cluster.view.facts()), &quotas);
        evidence.removed_voters = self.missing_voters(settings);
        evidence.member_clocks = cluster.map(|cluster| cluster.clocks.clone()).unwrap_or_default();

        match (&settings.site, &self.facts, cluster) {
            (AutopilotSite::Member(member), Some(facts), _) => member.add_host(&mut evidence, facts),
            (AutopilotSite::Endpoints(add), _, Some(cluster)) => {
                add(&cluster.session(Duration::from_secs(20)), &cluster.view, &mut evidence);
            }
            _ => {}
        }
        evidence
    }

    /// Why the members do not let this client in.
    fn rejection(&self) -> Option<&str> {
        let shuts_out = |kind| matches!(kind, ErrorKind::Auth | ErrorKind::Tls);
        match &self.cluster {
            Err(failure) => shuts_out(failure.kind).then_some(&failure.msg),
            Ok(_) if self.serving().is_some() => None,
            Ok(cluster) => cluster.view.members.iter().find_map(|member| match &member.health {
                Health::Unhealthy(ErrorKind::Auth, reason) => Some(reason.as_str()),
                _ => None,
            }),
        }
    }
}

impl ObservedCluster {
    /// Waits for an election, as after a transfer of the leadership.
    async fn ask(session: Session) -> Result<Self, Failure> {
        let view = Box::pin(leader::find(&session)).await?.view;
        let (quotas, clocks) = Default::default();
        let mut cluster = Self { session, view, quotas, clocks, claims: None, locked_for: None };
        let Ok(client) = cluster.client().await else { return Ok(cluster) };
        cluster.claims = claim::list(&client, claim::AUTOPILOT).await.ok();
        cluster.locked_for = lock::operation(&client).await.ok().flatten();

        // A member that is down would take its time again.
        let mut answering = cluster.view.clone();
        answering.members.retain(|member| member.status.is_some());
        let session = cluster.session(Duration::from_secs(20));
        for member in &answering.members {
            cluster.clocks.extend(clock_offset(&session, member).await.map(|offset| (member.name.clone(), offset)));
        }
        let quotas = Quotas::observe(&session, &answering, 0).await.running;
        cluster.quotas =
            quotas.into_iter().filter(|(_, quota)| *quota > 0).map(|(id, quota)| (id, quota.cast_signed())).collect();
        Ok(cluster)
    }

    /// Completes the facts of a host, which were read without a second login.
    fn add_to(&self, facts: &mut Facts, name: &str) {
        let id = facts.data.member_id.as_deref().and_then(parse_id).or_else(|| Some(self.member(name)?.id));
        let local_member = id.and_then(|id| self.view.member_facts(id));
        facts.serving |= local_member.as_ref().is_some_and(|own| own.healthy);
        facts.learner |= local_member.as_ref().is_some_and(|own| own.is_learner);
        facts.cluster = Some(Live { local_member, ..self.view.facts() });
    }

    /// The same cluster a moment later.
    pub(crate) fn again(&self) -> Result<Self, Failure> {
        block_on(Box::pin(Self::ask(self.session(Duration::from_secs(20)))))
    }

    /// A session that ends after this time.
    pub(crate) fn session(&self, time: Duration) -> Session {
        self.session.with_deadline(Instant::now() + time)
    }

    /// A client for short questions.
    pub(crate) async fn client(&self) -> Result<MemberClient, Failure> {
        let url = self.serving_voter().and_then(|member| member.reached_at().first());
        let url = url.ok_or_else(|| Failure::new(Fault::NoLeader, "no member serves"))?;
        self.session(Duration::from_secs(10)).connect(url).await
    }

    pub(crate) fn has_alarm(&self, kind: AlarmKind) -> bool {
        self.view.alarms().iter().any(|alarm| alarm.kind == kind)
    }

    /// The member with this name.
    pub(crate) fn member(&self, name: &str) -> Option<&MemberView> {
        self.view.members.iter().find(|member| member.name == name)
    }

    /// The members that run, whether or not they have a leader.
    pub(crate) fn running(&self) -> impl Iterator<Item = &MemberView> {
        let lacks_leader = |member: &MemberView| matches!(member.health, Health::Unhealthy(ErrorKind::NoLeader, _));
        self.view.members.iter().filter(move |member| member.status.is_some() || lacks_leader(member))
    }

    fn serving_voter(&self) -> Option<&MemberView> {
        self.view.voters().find(|member| member.health.is_healthy())
    }
}

/// How many seconds the member's clock is ahead of this host's.
async fn clock_offset(session: &Session, member: &MemberView) -> Option<i64> {
    let client = session.connect_briefly(member.reached_at().first()?).await.ok()?;
    Some(client.clock().await.ok()? - clock::now().as_second())
}
