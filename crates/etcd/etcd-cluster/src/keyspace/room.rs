//! Decides whether the databases have room for the keys. Pure.
//!
//! etcd compares its quota with the size of the file, whatever is free in it. The first write that would exceed it raises `NOSPACE`, and
//! then the cluster rejects the writes of all clients.

use crate::keyspace::keys::KeyDifference;
use crate::quota::Quotas;
use crate::view::ClusterView;
use etcd_errors::{Advice, Command, Playbook, Refusal, Setting, refusal};
use etcd_facts::hex;

/// The size of a page of the database, and how much of it etcd fills.
const PAGE_BYTES: u64 = 4096;
const FILLED_PAGE_BYTES: u64 = PAGE_BYTES * 9 / 10;
/// What a row takes besides its key and its value.
const ROW_OVERHEAD_BYTES: u64 = 80;
/// The last rows are copied at each commit. Their former pages are used again only by rows that fit between others.
const COPIED_ROWS: u64 = 10;
/// For the pages above the rows, and for what etcd adds to each request when it checks the quota.
const RESERVE_BYTES: u64 = 64 << 10;
const MEBIBYTE: u64 = 1 << 20;

/// Says how the members get a raised quota, with the command if a run does it. That depends on who runs them, so the caller finds it out.
pub type QuotaRemedy = fn() -> (String, Option<Command>);

/// By how many bytes a database grows at most.
pub(crate) fn growth(changes: &[&KeyDifference<'_>]) -> u64 {
    let rows = changes.iter().map(|change| ROW_OVERHEAD_BYTES + change.size() as u64);
    let pages: u64 = rows.clone().map(share_of_pages).sum();
    let copied = (COPIED_ROWS * rows.max().unwrap_or(0)).min(2 * pages);
    pages + pages / 50 + copied + RESERVE_BYTES
}

/// A leaf of the database has two rows or more, and takes whole pages.
fn share_of_pages(row: u64) -> u64 {
    let rows = (FILLED_PAGE_BYTES / row).max(2);
    (rows * row).next_multiple_of(PAGE_BYTES).div_ceil(rows)
}

/// Refuses to write that many bytes. `revision` is the source of the keys, if that is the cluster's own history.
pub(crate) fn refusal(
    view: &ClusterView,
    quotas: &Quotas,
    growth: u64,
    revision: Option<i64>,
    remedy: QuotaRemedy,
) -> Option<Refusal> {
    let subject = hex(view.id);
    if let Some(corruption) = view.corruption() {
        let advice = Advice::RepairCorruption;
        let refused = refusal!(NoRoomForKeys, subject; "{corruption}, and accepts no writes: {advice}");
        return Some(refused.suggesting(advice.command()));
    }
    let largest = quotas.sizes(view).map(|(_, size, _)| size).max().unwrap_or(0);
    // Below 80 % of the quota, the same run also disarms NOSPACE.
    let enough = ((largest + growth) / 4 * 5 + 1).next_multiple_of(MEBIBYTE);
    let keep = revision.map_or_else(String::new, |revision| {
        format!(
            "; do not compact or recover the cluster before the keys are back, because that deletes revision {revision}"
        )
    });
    let full = quotas.sizes(view).find(|(_, size, quota)| size.saturating_add(growth) >= *quota);
    let Some((member, size, quota)) = full else {
        return (!view.alarms().is_empty()).then(|| {
            refusal!(NoRoomForKeys, subject, disarm = Playbook::Maintain.run().tag("etcd_disarm");
                "the cluster has the alarm NOSPACE, and accepts no writes, although it has room for the keys: end it with {disarm}{keep}")
        });
    };
    let (apply, command) = remedy();
    let refused = refusal!(NoRoomForKeys, subject;
        "the keys take up to {growth} bytes, and the database of {} has {size} of its quota of {quota}, beyond which the cluster rejects \
         the writes of all clients{keep}: raise {} to {enough} or more, and {apply}",
        member.label(), Setting::Quota).suggesting(command);
    let fits_without_unused = quotas.sizes(view).all(|(member, _, quota)| {
        let in_use = member.status.as_ref().map_or(0, |status| status.db_size_in_use.unsigned_abs());
        in_use + growth < quota
    });
    Some(if fits_without_unused && view.alarms().is_empty() {
        refused.or("or release unused space, which keeps all revisions:", defragment())
    } else {
        refused
    })
}

fn defragment() -> Command {
    Playbook::Maintain.run().tag("etcd_defrag").set("etcd_defrag_percent", 1).set("etcd_defrag_megabytes", 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::{EndpointStatus, Health, MemberView};
    use test_case::test_case;

    /// The second member runs with the smaller quota.
    fn advice(db_size: i64, db_size_in_use: i64, error: &str) -> String {
        let member = |id| MemberView {
            id,
            name: format!("etcd-{id}"),
            peer_urls: vec![],
            client_urls: vec![],
            is_learner: false,
            health: Health::Healthy,
            status: Some(EndpointStatus {
                db_size,
                db_size_in_use,
                errors: vec![error.to_owned()],
                ..EndpointStatus::default()
            }),
        };
        let view = ClusterView {
            id: 7,
            members: vec![member(1), member(2)],
            leader: Some(1),
            auth: None,
            endpoint: String::new(),
        };
        let quotas = Quotas { running: [(1, 0), (2, 20_000_000)].into(), configured: 1 << 30 };
        let remedy = || {
            let command = Playbook::Etcd.run().tag("etcd_config").tag("etcd_launch");
            (format!("apply it with {command}"), Some(command))
        };
        refusal(&view, &quotas, 12_000_000, Some(31), remedy).map(String::from).unwrap_or_default()
    }

    #[test]
    fn keys_that_fit_are_accepted() {
        assert_eq!(advice(7_999_999, 1, ""), "");
    }

    #[test_case(12_000_000, 12_000_000, "", "to 30408704 or more, and apply it with ./etcd.yml -t etcd_config,etcd_launch"; "history")]
    #[test_case(12_000_000, 1, "", "keeps all revisions: ./etcd-maintain.yml -t etcd_defrag -e etcd_defrag_percent=1 -e etcd_defrag_megabytes=1"; "free pages")]
    #[test_case(21_000_000, 1, "memberID:2 alarm:NOSPACE", "apply it with ./etcd.yml -t etcd_config,etcd_launch"; "an alarm forbids defragmenting")]
    #[test_case(1, 1, "memberID:2 alarm:NOSPACE", "./etcd-maintain.yml -t etcd_disarm; do not compact or recover the cluster before the keys are back, because that deletes revision 31"; "only the alarm")]
    fn no_advice_deletes_the_source(size: i64, in_use: i64, error: &str, end: &str) {
        let advice = advice(size, in_use, error);
        assert!(advice.ends_with(end) && advice.contains("deletes revision 31"), "{advice}");
    }
}
