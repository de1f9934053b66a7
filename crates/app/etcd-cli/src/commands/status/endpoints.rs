//! The facts that the endpoints give the checks of health.

use crate::scratch::Scratch;
use etcd_cluster::claim::BACKUPS;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Session, has_tls};
use etcd_cluster::view::{self, ClusterView, Health, MemberView};
use etcd_errors::{ErrorKind, Failure, refused};
use etcd_facts::{Backups, clock, hex};
use etcd_planner::health::{CertificateExpiry, Evidence, HostFacts, MemberRole, Witness};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Asks each endpoint, and compares the members' data.
pub(super) async fn collect(session: &Session) -> Result<Evidence, Failure> {
    let view = ClusterView::observe(session).await?;
    let mut survey = Survey::default();
    for endpoint in session.endpoints() {
        if let Err(failure) = Box::pin(survey.ask(session, &view, endpoint)).await {
            survey.silent.push((endpoint.clone(), failure));
        }
    }

    // A cluster that rejects this client must not look like one that is down.
    let has_answered = view.members.iter().any(|member| member.status.is_some());
    if let Some((_, rejection)) =
        survey.silent.iter().find(|(_, failure)| failure.kind == ErrorKind::Auth && !has_answered)
    {
        return Err(rejection.clone());
    }

    let mut evidence = survey.evidence(&view);
    Box::pin(add_certificates_and_backup(session, &view, &mut evidence)).await;
    if evidence.serves == Some(true) {
        evidence.hashes = Box::pin(etcd_observed::hashes::compare(session, &view, &[Scratch::parent()])).await.into();
    }
    Ok(evidence)
}

/// Adds the certificates that the members present, and the last backup that they have recorded.
pub(in crate::commands) async fn add_certificates_and_backup(
    session: &Session,
    view: &ClusterView,
    evidence: &mut Evidence,
) {
    add_certificates(session, evidence).await;
    if evidence.serves == Some(true) {
        evidence.hosts.extend(Box::pin(recorded_backup(session, view)).await);
    }
}

/// What the endpoints have answered, one by one.
#[derive(Default)]
struct Survey {
    /// The quotas in bytes, by endpoint.
    quotas: BTreeMap<String, i64>,
    /// The members that have a connection to one that has answered. `None` if no metrics could be read.
    connected: Option<BTreeSet<u64>>,
    /// The endpoints at which no member of this cluster answers, each with the cause.
    silent: Vec<(String, Failure)>,
    answers: Vec<Answer>,
}

/// An endpoint that has a leader.
struct Answer {
    witness: Witness,
    /// The name and the client URLs that its member has in its own list.
    listing: Option<(String, Vec<String>)>,
    client: MemberClient,
}

impl Survey {
    async fn ask(&mut self, session: &Session, view: &ClusterView, endpoint: &str) -> Result<(), Failure> {
        // Its cause is known, and a second attempt would take the time again.
        if view.members.iter().any(|member| is_silent_at(member, endpoint)) {
            return Ok(());
        }
        let client = session.connect_briefly(endpoint).await?;
        let (id, status) = view::status(&client).await?;

        let is_witness = status.leader != 0 && self.add_witness(session, &client, id, status.leader).await;
        if view.member(id).is_none() && !view.is_proxied() {
            if is_witness {
                return Ok(());
            }
            return Err(refused!(SplitCluster; "{endpoint} belongs to another cluster"));
        }

        self.quotas.extend(client.quota().await.ok().map(|quota| (endpoint.to_owned(), quota.cast_signed())));
        if let Ok(peers) = client.active_peers().await {
            self.connected.get_or_insert_default().extend(peers);
        }
        Ok(())
    }

    /// Returns `false` without a member list, which learners and gRPC proxies do not give.
    async fn add_witness(&mut self, session: &Session, client: &MemberClient, id: u64, leader: u64) -> bool {
        let Ok(list) = client.member_list().await else { return false };
        let Some(header) = list.header() else { return false };
        let own = list.members().iter().find(|member| member.id() == id);
        let listing = own.map(|own| (own.name().to_owned(), own.client_urls().to_vec()));
        let mut witness = Witness {
            source: client.endpoint().to_owned(),
            cluster_id: hex(header.cluster_id()),
            leader: hex(leader),
            members: list.members().iter().map(|member| hex(member.id())).collect(),
            member_id: Some(hex(id)),
            process: client.endpoint().to_owned(),
        };

        for earlier in &self.answers {
            let looks_same = earlier.witness.member_id == witness.member_id && earlier.listing == listing;
            if looks_same && !earlier.client.with_deadline(session.soon()).is_twin_of(client).await {
                witness.process.clone_from(&earlier.witness.process);
                break;
            }
        }
        self.answers.push(Answer { witness, listing, client: client.clone() });
        true
    }

    fn evidence(self, view: &ClusterView) -> Evidence {
        // A member that was not asked is judged by the others.
        let mut live = view.facts();
        let has_leader = view.members.iter().any(|member| member.health.is_healthy());
        for (member, listed) in view.members.iter().zip(&mut live.members).filter(|(member, _)| is_unasked(member)) {
            listed.healthy =
                has_leader && self.connected.as_ref().is_none_or(|connected| connected.contains(&member.id));
        }

        let quota = |member: &MemberView| Some((hex(member.id), *self.quotas.get(&member.status.as_ref()?.endpoint)?));
        let mut evidence =
            Evidence::of_cluster(hex(view.id), Some(live), &view.members.iter().filter_map(quota).collect());
        for (member, row) in view.members.iter().zip(&mut evidence.members) {
            if is_unasked(member) && self.connected.is_none() && view.leader != Some(member.id) {
                row.role = MemberRole::Unknown;
            }
        }

        let down =
            Vec::from_iter(view.members.iter().filter(|member| !member.health.is_healthy() && !is_unasked(member)));
        let unexplained =
            self.silent.into_iter().filter(|(url, _)| down.iter().all(|member| !member.client_urls.contains(url)));
        Evidence {
            silent_endpoints: unexplained.map(|(_, failure)| failure.msg).collect(),
            is_proxied: view.is_proxied(),
            witnesses: self.answers.into_iter().map(|answer| answer.witness).collect(),
            ..evidence
        }
    }
}

fn is_silent_at(member: &MemberView, endpoint: &str) -> bool {
    member.client_urls.iter().any(|url| url == endpoint)
        && matches!(member.health, Health::Unhealthy(ErrorKind::Unreachable | ErrorKind::Timeout, _))
}

/// Its client URLs are not among the endpoints, or lead to another member.
fn is_unasked(member: &MemberView) -> bool {
    member.status.is_none() && matches!(member.health, Health::Unhealthy(ErrorKind::Conflict, _))
}

/// The certificates that the endpoints present. At an endpoint that leads to several members, as many are read.
async fn add_certificates(session: &Session, evidence: &mut Evidence) {
    if !session.endpoints().iter().any(|endpoint| has_tls(endpoint)) {
        return;
    }
    let now = clock::now().as_second();
    let endpoints = Vec::from_iter(evidence.members.iter().map(|row| row.host.clone()));
    for row in &mut evidence.members {
        let end = match &row.host {
            Some(endpoint) => session.certificate_end(endpoint).await.map(|end| (endpoint, end)),
            None => None,
        };
        let Some((endpoint, end)) = end else {
            evidence.unknown_certificates.push(row.name.clone());
            continue;
        };

        let is_shared = endpoints.iter().filter(|other| **other == row.host).count() > 1;
        let holder =
            if is_shared { format!("a server behind {endpoint}") } else { format!("{} at {endpoint}", row.name) };
        let expiry = CertificateExpiry::at(holder, end, now);
        row.certificate_days = (!is_shared).then_some(expiry.days);
        evidence.certificates.push(expiry);
    }
}

/// The last scheduled backup, which the members record in a key. After a restore, that may belong to another cluster.
async fn recorded_backup(session: &Session, view: &ClusterView) -> Option<HostFacts> {
    let client = session.connect_briefly(&view.endpoint).await.ok()?;
    let read =
        client.call("read the record of backups", async |mut etcd| etcd.get(format!("{BACKUPS}last"), None).await);
    let record: Value = serde_json::from_slice(read.await.ok()?.kvs().first()?.value()).ok()?;
    let taken_at = record["taken_at"].as_str().filter(|_| record["cluster_id"] == hex(view.id))?;
    Some(HostFacts {
        clock: clock::now().as_second(),
        backups: Some(Backups { taken_at: Some(taken_at.to_owned()), ..Backups::default() }),
        ..HostFacts::default()
    })
}
