//! The Ansible module `etcd_inventory`: turns the inventory into clusters of named members.

/// The option table.
mod options;

use crate::{etcd_auth, etcd_consumer};
use ansible_protocol::{ModuleSpec, Ret, Rule, Support};
use etcd_desired::{InventoryRequest, VariableSchema};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_inventory",
    version_added: "1.0.0",
    private: true,
    summary: "Turns the inventory into etcd clusters of named members",
    description: &[
        "Runs on the controller, once for all hosts, and connects to nothing. With O(run_dir), it keeps the directories of secrets and snapshots there out of git.",
        "Returns the name and the URLs of each member and the C(initial-cluster) of its cluster, and checks the variables of all hosts. M(quorum.etcd.etcd_plan) uses the result.",
        "One message reports all problems of all hosts.",
    ],
    options: options::OPTIONS,
    fragments: &[],
    rules: &[
        Rule::RequiredOneOf(&["groups", "read"]),
        Rule::RequiredOneOf(&["hosts", "read"]),
        Rule::RequiredOneOf(&["play_hosts", "read"]),
    ],
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("resolved", "dict", "O(resolved), for the next call."),
        Ret::new("unresolved", "dict", "With O(resolves), the C(names) that these C(hosts) have to resolve first, if there are any, and C(password) if they have to return root's too. With O(gathers), C(facts) if theirs are needed first."),
        Ret::new("clusters", "dict", "Each cluster: C(members), C(hosts), C(endpoints), C(initial_cluster), C(names), C(token), and C(bootstrap_problems): why authentication could not be enabled if it were created."),
        Ret::new("hosts", "dict", include_str!("docs/returned_hosts.txt")),
        Ret::new("releases", "list", "The versions of which the controller has an archive, if C(etcd_archive) is a path with C({version})."),
        Ret::new("file", "dict", "The location of the snapshot file: C(host), empty for this machine, and C(path).").when("O(file) is set"),
        Ret::new("earlier_file", "dict", "The same for O(earlier_file).").when("O(earlier_file) is set"),
        Ret::new("files", "dict", "The controller's directories for this inventory, C(pki), C(backups), C(diagnoses), C(releases) and C(monitoring). They are outside of directories that Ansible reads as an inventory."),
        Ret::new("targets", "list", include_str!("docs/returned_targets.txt")),
        Ret::new("monitoring", "dict", include_str!("docs/returned_monitoring.txt")),
        Ret::new("monitors", "list", "Where the run manages the files of monitoring servers: each C(host) of the group C(infra), or a C(dir) on the controller."),
        Ret::new("password_files", "list", "The files with the root password, in the format of M(quorum.etcd.etcd_conf)."),
        Ret::new("tags", "list", "The tags that the run selects, for M(quorum.etcd.etcd_plan) with C(state=backup) or C(state=monitor)."),
        Ret::new("consumers", "dict", include_str!("docs/returned_consumers.txt")),
        Ret::new("missing_authorities", "list", "The directories without a certificate authority."),
        Ret::new("claims", "list", "The clusters of those authorities, for M(quorum.etcd.etcd_cert)."),
        Ret::new("steps", "dict", include_str!("docs/returned_steps.txt")),
        Ret::new("removal", "dict", "C(ends) has the clusters that the run removes completely, and C(ask) the other hosts of the remaining clusters, which are not part of the run.").when("O(removes)"),
        Ret::new("refusals", "list", include_str!("docs/returned_refusals.txt")).when("when refused"),
    ],
};

pub(crate) fn run(params: InventoryRequest, context: &Context) -> Result<Outcome, Failure> {
    let schema = VariableSchema { read_consumer: etcd_consumer::read, check_accounts: etcd_auth::check_variables };
    etcd_desired::run(params, schema, context)
}
