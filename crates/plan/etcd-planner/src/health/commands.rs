//! The commands that next steps name for a user who has no inventory and no Ansible.

use etcd_errors::{Command, Invocation, Playbook};
use etcd_facts::LiveMember;

/// The command that shows what fills a database.
pub(super) fn usage() -> Command {
    Playbook::Status.run().tag("etcd_usage")
}

/// A call of etcdctl for the same cluster.
pub(super) fn etcdctl(words: &str) -> String {
    Invocation::current().etcdctl(words)
}

/// The steps for a cluster without a leader. None of them needs a quorum, as `etcdctl member remove` and a login would.
pub(super) fn without_quorum(survivor: Option<&LiveMember>) -> String {
    let survivor = survivor.map_or_else(|| "the member with the newest data".to_owned(), LiveMember::label);
    format!(
        "start the other members; if they are lost for good, make sure that they stay off, and go on with {survivor} alone: stop its \
         etcd, copy its data directory, and start it once with --force-new-cluster added (with a configuration file: \
         force-new-cluster: true); when it serves, take that setting out, and add members with etcdctl member add --learner; if it does \
         not start, the command salvage makes a snapshot of the copy"
    )
}
