//! How a member observes the cluster while it waits for its turn.

use crate::arrivals;
use crate::config::Config;
use crate::keys::{self, Claim, LOOK, text, time};
use crate::turn::{Me, Patience, Seen, Step, Waited, decide};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::leader;
use etcd_cluster::view::{ClusterView, Health, MemberView};
use etcd_config::version::Version;
use etcd_errors::{Failure, Fault, Obstacle, Playbook, refused};
use etcd_facts::backup::{Backup, Copied};
use etcd_facts::{AlarmKind, clock, hex};
use etcd_os::wait::Wait;
use itertools::Itertools;
use jiff::Timestamp;
use serde_json::Value;
use std::path::Path;
use std::time::Duration;
use tokio::time::Instant;

/// The interval between two reads of the keys.
const POLL: Duration = Duration::from_millis(500);

/// The result of waiting.
pub(crate) enum Turn {
    /// This member takes the backup.
    Mine(Mine),
    /// Another member has taken it; its record.
    Done(Value),
}

/// What this member needs to take the backup.
pub(crate) struct Mine {
    /// The cluster's ID.
    pub(crate) cluster_id: u64,
    /// The claim that the other members see; none if the cluster refuses writes.
    pub(crate) claim: Option<Claim>,
    /// Warnings for the record.
    pub(crate) warnings: Vec<String>,
}

/// Waits until this member's turn, or until another member has taken the snapshot.
///
/// # Errors
///
/// When the cluster cannot be reached, has no leader, does not list this member, or no member takes the snapshot.
pub(crate) async fn turn(
    config: &Config,
    known: Option<&Backup>,
    copied: &[Copied],
    begun: Timestamp,
) -> Result<Turn, Failure> {
    let base = Session::new(&config.connection()?)?;
    let start = Instant::now();
    let mut memory = Memory {
        begun,
        start,
        heard: start,
        claim: None,
        unclaimed: start,
        released: false,
        no_space: false,
        cluster_id: 0,
        trouble: String::new(),
        is_corrupt: false,
        copied: copied.to_vec(),
        known: known.cloned(),
        version: None,
    };

    let mut poll = etcd_cluster::polling(POLL);
    loop {
        poll.tick().await;
        match Box::pin(round(&base, config, &mut memory)).await {
            Ok(Some(turn)) => return Ok(turn),
            Err(failure) if !memory.is_passing(&failure, config) => return Err(failure),
            Ok(None) | Err(_) => {}
        }
    }
}

/// Queries the members, and reads the keys until there is a result, or the members have to be queried again.
async fn round(base: &Session, config: &Config, memory: &mut Memory) -> Result<Option<Turn>, Failure> {
    let until = Instant::now() + LOOK;
    let (me, client) = Box::pin(look(&base.with_deadline(until), config, memory)).await?;

    let read = async || next(config, &client.with_deadline(Instant::now() + LOOK), me, memory).await;
    Wait::deadline(until).every(POLL).until(read, |turn| !matches!(turn, Ok(None))).await
}

/// What the run remembers while it waits.
struct Memory {
    /// When it began, by the clock that records use.
    begun: Timestamp,
    start: Instant,
    /// When the cluster last answered.
    heard: Instant,
    /// The claim that there is, by the revision of its key, and when it was first seen.
    claim: Option<(i64, Instant)>,
    /// Since when there has been none.
    unclaimed: Instant,
    released: bool,
    no_space: bool,
    cluster_id: u64,
    /// Why this member cannot take it; empty where it can.
    trouble: String,
    /// Whether that is the alarm CORRUPT.
    is_corrupt: bool,
    /// What earlier runs have learnt about the destinations.
    copied: Vec<Copied>,
    /// The last backup that they know of.
    known: Option<Backup>,
    /// The release of this member, if it answers.
    version: Option<Version>,
}

impl Memory {
    /// Whether the recorded backup is from before a downgrade, so that this member could not restore it.
    fn precedes_downgrade(&self, record: &Value) -> bool {
        let saved = text(record, "cluster_version").parse::<Version>().ok();
        saved.zip(self.version).is_some_and(|(saved, running)| saved.series() > running.series())
    }

    /// Whether a rollback has brought the record back. The newest copies are then those of the abandoned cluster.
    fn precedes_rollback(&self, record: &Value) -> bool {
        self.known.as_ref().is_some_and(|known| {
            known.cluster_id != text(record, "cluster_id") && known.finished_at.as_str() > text(record, "finished_at")
        })
    }

    /// Whether a failure may pass, as one during an election does.
    fn is_passing(&self, failure: &Failure, config: &Config) -> bool {
        failure.is_passing() && self.heard.elapsed() < config.grace
    }

    fn note(&mut self, claim: Option<i64>) {
        let now = Instant::now();
        self.heard = now;
        let known = self.claim.map(|(revision, _)| revision);
        if claim != known {
            self.released |= known.is_some();
            self.claim = claim.map(|revision| (revision, now));
            self.unclaimed = now;
        }
    }
}

/// Queries the members. Returns the state of this one, and a client of a member that answers for the cluster.
async fn look(session: &Session, config: &Config, memory: &mut Memory) -> Result<(Me, MemberClient), Failure> {
    let led = leader::find(session).await?;
    let view = &led.view;
    let Some(client) = led.client else {
        let msg = format!(
            "cluster {} has no leader, so no backup can be agreed on: {}; start its other members",
            config.cluster,
            troubles(view)
        );
        return Err(Failure::new(Fault::NoLeader, msg));
    };
    let Some(member) = view.members.iter().find(|member| member.name == config.member) else {
        let names = view.members.iter().map(|member| member.name.as_str()).join(", ");
        return Err(refused!(RemovedMember;
            "{} is not a member of cluster {} ({names}): if it has left, disable its timer: systemctl disable --now \
             etcd-backup.timer", config.member, config.cluster));
    };
    memory.no_space = view.alarms().iter().any(|alarm| alarm.kind == AlarmKind::NoSpace);
    memory.cluster_id = view.id;
    memory.version = member.status.as_ref().and_then(|status| status.version.parse().ok());
    memory.is_corrupt = member.health.is_healthy() && member.is_voter() && view.corruption().is_some();
    memory.trouble = match &member.health {
        Health::Healthy if !member.is_voter() => "it is a learner and may lag behind".to_owned(),
        // The alarm may name the wrong member, and the cluster refuses to write a claim.
        Health::Healthy => view.corruption().unwrap_or_default(),
        Health::Unstarted => "it has never started".to_owned(),
        Health::Unhealthy(_, reason) => reason.trim().to_owned(),
    };
    Ok((Me { leads: view.leader == Some(member.id), able: memory.trouble.is_empty() }, client))
}

fn troubles(view: &ClusterView) -> String {
    let trouble = |member: &MemberView| match &member.health {
        Health::Unhealthy(_, reason) => Some(format!("{}: {reason}", member.name)),
        _ => None,
    };
    view.members.iter().filter_map(trouble).join("; ")
}

/// Whether the backup of this record makes one of this member unnecessary, if it is recent.
fn suffices(config: &Config, record: &Value, me: Me, memory: &Memory) -> bool {
    let recorded: Vec<String> = serde_json::from_value(record["fingerprints"].clone()).unwrap_or_default();
    let since = me.leads.then(|| memory.begun.as_second().saturating_sub_unsigned(config.window.as_secs()));
    let is_outdated = memory.precedes_downgrade(record) || memory.precedes_rollback(record);
    // The member may have lost its disk, and joined again.
    let is_own = record["member"] == config.member && config.copy_to.is_empty();
    let is_lost = is_own && !Path::new(text(record, "path")).exists();
    !me.able || !is_outdated && !is_lost && arrivals::are_served(config, &memory.copied, &recorded, since)
}

/// How long this member has waited so far.
fn waited(memory: &Memory, is_claimed: bool) -> Waited {
    Waited {
        begun: memory.begun.as_second(),
        now: clock::now().as_second(),
        since_begin: memory.start.elapsed(),
        unclaimed: if is_claimed { Duration::ZERO } else { memory.unclaimed.elapsed() },
        claimed: memory.claim.map_or(Duration::ZERO, |(_, since)| since.elapsed()),
        released: memory.released,
    }
}

/// Reads the keys once, and returns the result if there is one already.
async fn next(config: &Config, client: &MemberClient, me: Me, memory: &mut Memory) -> Result<Option<Turn>, Failure> {
    let keys = keys::read(client).await?;
    memory.note(keys.claim.as_ref().map(|(revision, _)| *revision));
    // After a restore, the record may belong to another cluster.
    let own = |last: &Value| last["cluster_id"] == hex(memory.cluster_id);
    let counts = |last: &Value| own(last) && suffices(config, last, me, memory);
    let seen = Seen {
        last: keys.last.as_ref().filter(|(_, last)| counts(last)).and_then(|(_, last)| time(last, "finished_at")),
        failed: keys.failed.as_ref().and_then(|failed| time(failed, "failed_at")),
        claimed: keys.claim.is_some(),
        no_space: memory.no_space,
    };
    let waited = waited(memory, seen.claimed);
    let patience = Patience { window: config.window, grace: config.grace, timeout: config.timeout };
    let claimant = keys.claim.as_ref().and_then(|(_, claim)| claim["member"].as_str()).unwrap_or("another member");
    let seconds = waited.claimed.as_secs();

    match decide(me, seen, waited, patience) {
        Step::Wait => Ok(None),
        Step::Done => Ok(keys.last.map(|(_, last)| Turn::Done(last))),
        Step::TakeUnclaimed => {
            let warning =
                "the cluster has the alarm NOSPACE and refuses claims, so every member takes a snapshot".to_owned();
            Ok(Some(Turn::Mine(Mine { cluster_id: memory.cluster_id, claim: None, warnings: vec![warning] })))
        }
        Step::Take => {
            let takeover = format!(
                "the claim of {claimant} was {seconds} s old and did not end, so this member took over: check the journal there"
            );
            let warnings = Vec::from_iter(seen.claimed.then_some(takeover));
            match keys::claim(config, client, &keys).await {
                Ok(None) => Ok(None),
                Ok(claim) => Ok(Some(Turn::Mine(Mine { cluster_id: memory.cluster_id, claim, warnings }))),
                Err(failure) if failure.obstacle == Some(Obstacle::QuotaExceeded) => {
                    memory.no_space = true;
                    Ok(None)
                }
                Err(failure) => Err(failure),
            }
        }
        Step::Slow => {
            // A kind that is not retried.
            Err(refused!(BackupNotTaken;
                "{claimant} has been taking the snapshot for {seconds} s without an end, and no other member takes over: \
                 check its journal, and the timers of the other members"))
        }
        Step::Nobody => {
            let failed = keys.failed.as_ref().filter(|_| seen.failed.is_some_and(|at| at >= memory.begun.as_second()));
            let failed = failed.map(|failed| format!("{}: {}", text(failed, "member"), text(failed, "error")));
            let msg = nobody(&config.member, &memory.trouble, memory.is_corrupt, failed.as_deref());
            Err(refused!(BackupNotTaken; "{msg}"))
        }
    }
}

/// Why no member takes the snapshot, and the next step.
fn nobody(member: &str, trouble: &str, is_corrupt: bool, failed: Option<&str>) -> String {
    let next = match failed {
        _ if is_corrupt => &format!(
            "a cluster with this alarm refuses to write, so its members cannot agree on a backup; save the data of a member \
             that has the right data with etcd_snapshot, from: first and force: true, then repair the cluster with {}",
            Playbook::Recover
        ),
        Some(failed) => failed,
        None => "check that etcd-backup.timer is enabled on the other members",
    };
    format!("no member has taken a snapshot, and {member} cannot ({trouble}): {next}")
}

#[cfg(test)]
mod tests {
    use super::nobody;

    #[test]
    fn the_message_has_the_reason() {
        let corrupt = nobody("etcd-1", "cluster 1 has the alarm CORRUPT, which names no member", true, None);
        assert!(
            corrupt.contains("etcd-1 cannot (cluster 1 has the alarm CORRUPT, which names no member): a cluster with")
        );
        assert!(corrupt.contains("from: first and force: true") && corrupt.ends_with("./etcd-recover.yml"));
        let wanted = "no member has taken a snapshot, and etcd-1 cannot (down): etcd-2: no room";
        assert_eq!(nobody("etcd-1", "down", false, Some("etcd-2: no room")), wanted);
    }
}
