//! The comparison of the members' data, as a fact of the cluster.

use crate::hashes::compare;
pub(super) use crate::hashes::{hash_at, hashes};
use etcd_cluster::connection::Session;
use etcd_cluster::view::ClusterView;
use etcd_facts::Live;
use std::path::PathBuf;

/// Only the leader's host compares, so that each member is read once although all hosts are asked.
pub(super) async fn add_if_leader(session: &Session, view: &ClusterView, scratch: &[PathBuf], live: &mut Live) {
    let leads = live.local_member.as_ref().is_some_and(|own| live.leader.as_ref() == Some(&own.id));
    if !leads || live.hashes.is_some() {
        return;
    }
    match compare(session, view, scratch).await {
        Ok(hashes) => live.hashes = Some(hashes),
        Err(failure) => live.not_compared = Some(failure.msg),
    }
}
