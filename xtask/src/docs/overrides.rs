//! The table of overrides, for the manual.

/// Each value of `etcd_force`, what it permits, and what that risks, in Markdown.
pub(super) const OVERRIDES: &[[&str; 3]] = &[
    [
        "restart",
        "a restart while another voter is down or may need the member; defragmenting the only voter",
        "the cluster may not serve meanwhile",
    ],
    [
        "foreign_ca",
        "replacing certificates of another authority, if all members are down or those that serve reject them",
        "clients of the old authority are locked out",
    ],
    [
        "new_ca",
        "a new authority after the [old one is lost](../guides/certificates.md#the-ca-is-lost); run it twice",
        "members restart one by one, and clients have to trust the new one",
    ],
    [
        "renew_ca",
        "the [renewal of an authority](../guides/certificates.md#the-ca-expires) that has expired, or expires within 90 days",
        "its key stays in use; members restart, and clients need the new `ca.crt`",
    ],
    ["remove", "removing or replacing a member while another voter is down", "one more failure may cost the quorum"],
    [
        "in_use",
        "stopping, removing or restoring a cluster that clients use; taking away the last endpoint that a running Patroni knows",
        "they fail, or lose what they wrote",
    ],
    [
        "unreachable",
        "stopping or removing a cluster, or `etcd_recover_from`, without an unreachable host; removing members while a host of an application is down",
        "the host may still serve, have newer data, or form a second cluster; the application may know no member",
    ],
    [
        "replace",
        "replacing a member that does not start and reports no damaged data; `etcd_recover_from` although other members have data for a quorum, or damaged data",
        "data that may be good is renamed, and no longer used",
    ],
    ["damaged", "`etcd_recover_from` although damaged data may be newer", "the newer writes are lost"],
    [
        "restore",
        "another snapshot or other hosts after an [interrupted restore](../guides/restore.md#after-an-interruption)",
        "the first restore is abandoned",
    ],
    ["other_cluster", "restoring a snapshot of another cluster", "its keys, users and passwords replace yours"],
    ["unhashed", "restoring a copy of a member's `member/snap/db`", "only its structure can be verified"],
    [
        "found",
        "creating a new cluster on hosts that were members and have no data",
        "it is empty, and the data may be on missing disks",
    ],
    [
        "foreign",
        "stopping and disabling another etcd instance that has no keys",
        "its unit, configuration and certificate may be overwritten",
    ],
    [
        "release",
        "a release that is known to fail, or that an application cannot use; never one that could lose data",
        "the upgrade or the application may fail",
    ],
    [
        "outage",
        "upgrading all members together, as [from 3.4](../guides/upgrades.md#from-etcd-34)",
        "the cluster is down meanwhile, and nothing is put back after a failure",
    ],
    ["learner", "upgrading a cluster that has a learner", "etcd does not support that"],
    [
        "downgrade",
        "[going back](../guides/upgrades.md#going-back) to an older version",
        "members store data in an older format",
    ],
    [
        "v2_store",
        "deleting the [keys of the v2 store](../guides/upgrades.md#content-of-the-v2-store) for etcd 3.6",
        "only a copy beside the data directory remains",
    ],
    ["compact", "compacting a cluster of Kubernetes", "watches of its API server may have to start again"],
    [
        "root_password",
        "a recovery while no member accepts `etcd_root_password`",
        "it becomes root's password, and clients with the old one fail",
    ],
];

#[cfg(test)]
mod tests {
    use super::OVERRIDES;
    use etcd_variables::{ROLES, Values};

    #[test]
    fn the_table_has_the_values_that_are_accepted() {
        let mut variables = ROLES.iter().flat_map(|role| role.variables);
        let force = variables.find(|variable| variable.option.name == "etcd_force").unwrap();
        let Values::Words(accepted) = force.values else { panic!("etcd_force is no list of words") };
        assert_eq!(OVERRIDES.iter().map(|[word, ..]| *word).collect::<Vec<_>>(), accepted);
    }
}
