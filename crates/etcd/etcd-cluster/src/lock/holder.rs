//! The key of the lock, and its value. Runs of all releases share both.

use crate::client::MemberClient;
use etcd_errors::{Failure, refused};
use etcd_facts::{clock, hex};
use serde::{Deserialize, Serialize};
use std::time::Duration;

pub(super) const KEY: &str = "/quorum.etcd/turn";
/// The duration of a lease that is renewed.
pub(super) const LASTS: Duration = Duration::from_secs(20);

/// The operation that needs the lock.
#[derive(Clone, Copy, Debug)]
pub struct Purpose<'a> {
    /// The name of the operation, such as `restart`.
    pub operation: &'a str,
    /// The member or its host, for messages.
    pub member: &'a str,
    /// The client URLs of the member. Other endpoints are preferred for renewing the lease.
    pub avoid: &'a [String],
}

/// The operation for which the lock is held. `None` if it is free.
pub async fn operation(client: &MemberClient) -> Result<Option<String>, Failure> {
    Ok(Holder::read(client).await?.map(|holder| holder.operation))
}

/// The run that holds the lock.
#[derive(Debug, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Holder {
    host: String,
    operation: String,
    member: String,
    since: String,
    /// The duration of its lease, in seconds.
    pub(super) lasts: u64,
    /// The member for which the lock is reserved.
    pub(super) member_id: Option<String>,
    #[serde(skip)]
    pub(super) lease: i64,
    /// The revision at which the key was written.
    #[serde(skip)]
    pub(super) revision: i64,
}

impl Default for Holder {
    fn default() -> Self {
        Self {
            host: "an unknown host".into(),
            operation: "change".into(),
            member: "another member".into(),
            since: "an unknown time".into(),
            lasts: LASTS.as_secs(),
            member_id: None,
            lease: 0,
            revision: 0,
        }
    }
}

impl Holder {
    /// This process, from now on.
    pub(super) fn new(purpose: Purpose<'_>) -> Self {
        let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
        Self {
            host: host.trim().into(),
            operation: purpose.operation.into(),
            member: purpose.member.into(),
            since: clock::now().to_string(),
            ..Self::default()
        }
    }

    /// `None` if the lock is free.
    pub(super) async fn read(client: &MemberClient) -> Result<Option<Self>, Failure> {
        let found =
            client.call("find out which run holds the lock", async |mut etcd| etcd.get(KEY, None).await).await?;
        Ok(found.kvs().first().map(|key| Self {
            lease: key.lease(),
            revision: key.mod_revision(),
            ..serde_json::from_slice(key.value()).unwrap_or_default()
        }))
    }

    pub(super) fn has_purpose(&self, purpose: Purpose<'_>) -> bool {
        self.operation == purpose.operation && self.member == purpose.member
    }

    /// Whether the lock is reserved for a member that the cluster does not have, as after a restore or `force-new-cluster`.
    pub(super) async fn is_orphaned(&self, client: &MemberClient) -> Result<bool, Failure> {
        let Some(id) = &self.member_id else { return Ok(false) };
        Ok(client.member_list().await?.members().iter().all(|member| hex(member.id()) != *id))
    }

    /// The refusal of a run that has waited for this one until its deadline.
    pub(super) fn refusal(&self, waiting: Purpose<'_>, waited: Duration) -> Failure {
        let Self { host, operation, member, since, lasts, lease, .. } = self;
        let sooner = if *lasts > LASTS.as_secs() {
            format!(
                ", and that time begins again with a new leader; if the run has died, release its lock now: \
                 etcdctl lease revoke {lease:x}"
            )
        } else {
            String::new()
        };

        let failure = refused!(TurnTaken;
            "the {} of {} has waited {} s for the lock, because one member of a cluster goes down at a time, and since \
             {since} a run on {host} has been doing the {operation} of {member}: the member was not changed; run the \
             same command again once that run has ended; the turn of a run that died expires within {lasts} s \
             (key {KEY}){sooner}",
            waiting.operation, waiting.member, waited.as_secs());
        failure.with("holder", self)
    }
}
