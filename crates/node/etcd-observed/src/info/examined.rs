//! What only reading all of the member's data shows.

use crate::info::request::InfoRequest;
use etcd_cluster::connection::Session;
use etcd_facts::{DataState, Facts, LaterWrites};
use etcd_salvage::MemberFiles;

/// Adds the facts that the parameters ask for.
pub(super) fn add(facts: &mut Facts, params: &InfoRequest) {
    if facts.data.state == DataState::Absent {
        return;
    }
    let directory = MemberFiles { data_dir: params.data_dir.clone(), wal_dir: params.wal_dir.clone(), host: None };

    // Before its first leader, a member has nothing to lose, and may have no database yet.
    let has_data = facts.data.had_leader || facts.data.state == DataState::Unreadable;
    if params.examine && has_data && !facts.serving {
        facts.data.damage = directory.damage();
    }
    let later = params.writes_after.and_then(|applied| directory.later_writes(applied));
    facts.data.later_writes = later.map(|later| LaterWrites { count: later.count, continue_it: later.continue_it });
}

/// Whether the next write raises `NOSPACE`. A person may have disarmed that alarm without making room.
pub(super) async fn is_full(facts: &Facts, params: &InfoRequest) -> Option<bool> {
    let own =
        facts.cluster.as_ref()?.members.iter().find(|listed| facts.data.member_id.as_ref() == Some(&listed.id))?;
    let size = u64::try_from(own.status.as_ref()?.db_size).ok()?;

    let session = Session::new(&params.connection).ok()?;
    let quota = session.connect_briefly(own.client_urls.first()?).await.ok()?.quota().await.ok()?;
    Some((1..=size).contains(&quota))
}
