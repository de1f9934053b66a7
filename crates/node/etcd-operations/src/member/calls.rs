//! The calls that change the member list. Refusals of etcd are distinguished from failures.

use crate::member::rejection::Rejection;
use etcd_client::{Client, Error, MemberAddOptions};
use etcd_cluster::client::MemberClient;
use etcd_errors::Failure;

/// Success, or a rejection of etcd.
pub type MembershipAnswer = Result<Result<(), Rejection>, Failure>;

pub async fn add(client: &MemberClient, what: &str, urls: &[String], is_learner: bool) -> MembershipAnswer {
    let voter = MemberAddOptions::new();
    let options = if is_learner { voter.with_is_learner() } else { voter };
    ask(client, what, async |mut etcd| etcd.member_add(urls, Some(options.clone())).await).await
}

pub(crate) async fn update(client: &MemberClient, what: &str, id: u64, urls: &[String]) -> MembershipAnswer {
    ask(client, what, async |mut etcd| etcd.member_update(id, urls).await).await
}

pub async fn promote(client: &MemberClient, what: &str, id: u64) -> MembershipAnswer {
    ask(client, what, async |mut etcd| etcd.member_promote(id).await).await
}

pub async fn remove(client: &MemberClient, what: &str, id: u64) -> MembershipAnswer {
    ask(client, what, async |mut etcd| etcd.member_remove(id).await).await
}

async fn ask<T, A>(client: &MemberClient, what: &str, call: impl Fn(Client) -> A) -> MembershipAnswer
where
    A: Future<Output = Result<T, Error>>,
{
    let Err(status) = Box::pin(client.ask(what, call)).await? else { return Ok(Ok(())) };
    match Rejection::of(status.message()) {
        Some(rejection) => Ok(Err(rejection)),
        None => Err(client.refused(what, &status)),
    }
}
