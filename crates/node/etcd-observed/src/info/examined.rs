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

/// Asks a member that serves whether it is full or unused. A person may have disarmed `NOSPACE` without making room.
pub(super) async fn add_usage(facts: &mut Facts, params: &InfoRequest) -> Option<()> {
    let live = facts.cluster.as_ref().filter(|_| facts.serving)?;
    let own = live.members.iter().find(|listed| facts.data.member_id.as_ref() == Some(&listed.id))?;
    let client = Session::new(&params.connection).ok()?.connect_briefly(own.client_urls.first()?).await.ok()?;

    let status = client.call("ask for the status", async |mut etcd| etcd.status().await).await.ok()?;
    facts.data.is_unused = status.header()?.revision() == 1;
    facts.data.is_full = (1..=u64::try_from(status.db_size()).ok()?).contains(&client.quota().await.ok()?);
    Some(())
}
