//! The state `force_new_cluster`: one start with etcd's `force-new-cluster`, which keeps the data and removes all other members.
//!
//! The flag is only in a temporary copy of the configuration, so no later start uses it. This module runs etcd with
//! that copy on loopback, until it is the only member. The IDs of the cluster and the member do not change. If the run
//! is interrupted, the member list may be the old or the new one, and the next run repeats the start. The data is
//! marked before the start, until its unit serves, because it does not show which of the two it has.

/// Checks whether `force-new-cluster` would lose data.
mod checks;

use crate::service::params::Service;
use crate::service::report::{ServiceReport, outcome_of};
use crate::service::transient::{self, TemporaryEtcd};
use etcd_client::{AlarmAction, AlarmType, Client, Member};
use etcd_cluster::connection::Session;
use etcd_cluster::{block_on, view};
use etcd_errors::{ErrorKind, Failure, Fault, Playbook, refused};
use etcd_facts::{Diff, Object, Outcome, hex};
use etcd_host::supervisor::SupervisedState;
use etcd_local::datadir::{self, DataDir};
use serde_json::json;

/// Makes the stopped member the only one of its cluster. It is stopped again afterwards.
///
/// # Errors
///
/// Kind `conflict` if it runs, has no data, a restore is in progress, or etcd would lose data; otherwise etcd's own
/// message if it does not start.
pub(super) fn run(service: &Service<'_>, state: &SupervisedState) -> Result<Outcome<ServiceReport>, Failure> {
    let DataDir::Member(identity) = service.data() else {
        return Err(refused!(SurvivorUnusable;
            "{} contains no data of a member: choose another host with -e etcd_recover_from",
            service.data_dir.display()));
    };
    checks::no_restore(&service.name)?;
    let etcd = service.etcd()?;
    // Of a running process, the log on disk is always behind, so the check is possible only after it was stopped.
    if !state.may_run() && !service.is_predicted_to_stop() {
        checks::no_loss(service, &etcd)?;
    }
    let mut outcome = outcome_of(Some("alone"));
    let (before, after) = ("one of several members\n", "the only member of its cluster\n");
    outcome.diff.push(Diff::of(service.data_dir.to_string_lossy(), before, after));
    if service.check_mode {
        return Ok(outcome);
    }

    transient::refuse_running(state)?;
    let marking = |error| Failure::io(format!("mark {}", service.data_dir.display()), error);
    datadir::mark_force_new_cluster(&service.data_dir).map_err(marking)?;
    let mut member = TemporaryEtcd::start(service, &etcd, "alone", isolate)?;
    block_on(until_only_member(&mut member, service, identity.member_id))?;
    outcome.values.cluster_id = Some(hex(identity.cluster_id));
    Ok(outcome)
}

async fn until_only_member(member: &mut TemporaryEtcd, service: &Service<'_>, id: u64) -> Result<(), Failure> {
    let session = Session::new(&member.connection(service))?;
    let checked = member.until_ok(&session, async || match attempt(&session, id).await {
        Ok(true) => Ok(Ok(())),
        Ok(false) => Err(Failure::new(Fault::Timeout, "it still has other members")),
        // Waiting does not help against a wrong password.
        Err(failure) if failure.kind == ErrorKind::Auth => Ok(Err(failure)),
        Err(failure) => Err(failure),
    });
    let (fault, what, cause) = match checked.await {
        Ok(Ok(())) => return Ok(()),
        Ok(Err(failure)) => (Fault::Auth, "cannot check the result of force-new-cluster", failure.msg),
        Err(failure) => (Fault::Io, "force-new-cluster failed", failure.msg),
    };
    Err(Failure::new(
        fault,
        format!("{what} on {}: {cause}; {}", service.data_dir.display(), next_steps(&service.host)),
    ))
}

/// Whether the member is the leader, is the only one in the member list, and commits writes. A request for alarms proves
/// the latter, because etcd handles it like a write. Older versions keep lost members in the list, which are
/// removed here.
async fn attempt(session: &Session, own_id: u64) -> Result<bool, Failure> {
    let client = session.connect(session.first_endpoint()).await?;
    let (id, status) = view::status(&client).await?;
    if id != own_id || status.leader != id {
        return Ok(false);
    }
    client.read_linearizable().await?;
    let list = client.member_list().await?;
    let others: Vec<u64> = list.members().iter().map(Member::id).filter(|other| *other != id).collect();
    for id in &others {
        client.call("remove a lost member", async |mut etcd| etcd.member_remove(*id).await).await?;
    }
    if others.is_empty() {
        let alarms = async |mut etcd: Client| etcd.alarm(AlarmAction::Get, AlarmType::None, None).await;
        client.with_deadline(session.soon()).call("commit a write", alarms).await?;
    }
    Ok(others.is_empty())
}

/// Makes etcd remove all other members, and listen for them only on loopback.
fn isolate(config: &mut Object, peer: u16) {
    let urls = config.get("listen-peer-urls").and_then(|urls| urls.as_str()).unwrap_or_default();
    let scheme = if urls.contains("https://") { "https" } else { "http" };
    config.insert("listen-peer-urls".into(), json!(format!("{scheme}://127.0.0.1:{peer}")));
    config.insert("force-new-cluster".into(), json!(true));
}

/// The end of messages after etcd may have removed the other members.
fn next_steps(host: &str) -> String {
    format!(
        "the data may already belong to a separate cluster, so do not start it together with the other members; correct the cause and run {}, or choose another host there, or restore a snapshot with -e etcd_snapshot",
        Playbook::Recover.run().set("etcd_recover_from", host)
    )
}
