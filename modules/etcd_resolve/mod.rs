//! The Ansible module `etcd_resolve`: resolves host names on a host.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, ResultValues, Ret, Support};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_observed::lookup::{self, LookupRequest};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_resolve",
    version_added: "1.0.0",
    private: true,
    summary: "Resolves host names on a host",
    description: &[
        "Changes nothing. M(quorum.etcd.etcd_inventory) chooses the addresses of members from the results of all hosts of a cluster.",
    ],
    options: &[
        Opt::new("names", Kind::List(&Kind::Str), &["The host names."]).required(),
        Opt::new("config_file", Kind::Path, &["The member's configuration file, which need not exist."])
            .default(Default::Str("/etc/etcd/etcd.conf")),
        Opt::new(
            "password",
            Kind::Bool,
            &["Whether to return the root password in F(/etc/etcd/etcd.pass) too. Give such a task C(no_log)."],
        )
        .default(Default::Bool(false)),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("etcd", "dict", "What the host knows.").contains(&[
            Ret::new("addresses", "list", "The IP addresses of its interfaces."),
            Ret::new("names", "dict", "The IP addresses of each name; none for a name that it does not know."),
            Ret::new("members", "dict", "The peer URL of each member in O(config_file), by its name."),
        ]),
        Ret::new("password", "str", "The root password that the host has, or null.").when("O(password)"),
    ],
};

pub(crate) fn run(request: LookupRequest, _: &Context) -> Result<Outcome, Failure> {
    let outcome = Outcome::new(false).with("etcd", lookup::observe(&request)?);
    Ok(if request.password { outcome.with("password", lookup::root_password()) } else { outcome })
}
