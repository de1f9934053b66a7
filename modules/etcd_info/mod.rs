//! The Ansible module `etcd_info`: read-only facts of a host's member and of the cluster it belongs to, in one call.

/// The option table.
mod options;
/// What other modules would change on the host.
mod previews;

use crate::fragments::{CONNECTION, MEMBER};
use ansible_protocol::{ModuleSpec, ResultValues, Ret, Support};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_observed::info;
use previews::Previews;
use serde::Deserialize;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_info",
    version_added: "1.0.0",
    private: false,
    summary: "Read-only facts of an etcd member and its cluster",
    description: &[
        "Tells in one call what is installed on the host, the state of the unit, whose data the data directory holds, what a restart would pick up, and how the cluster and each of its members are.",
        "Never fails because a cluster is down or there is no systemd: the reason is part of the result.",
    ],
    options: options::OPTIONS,
    fragments: &[&MEMBER, &CONNECTION],
    rules: &[],
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[Ret::new("etcd", "dict", "What was found.").contains(&[
        Ret::new("version", "str", "The installed version, such as V(3.6.14); null when etcd is not installed."),
        Ret::new("advisories", "list", "The known security problems of this version, such as V(CVE-2026-33343: users can read and write keys without permission in nested transactions)."),
        Ret::new("security_floor", "str", "The oldest release of its series without known security problems; null if there is none."),
        Ret::new("binary", "str", "The full path of the executable; null when there is none. If that is an etcd 3.5 without etcdutl, C(lacks_etcdutl) is true."),
        Ret::new("unit_etcd", "dict", include_str!("docs/returned_unit_etcd.txt")),
        Ret::new("architecture", "str", "The architecture of the host, as in the names of etcd's archives: V(amd64) or V(arm64)."),
        Ret::new("unit", "dict", "The systemd unit: load, active, sub and file state, main process. Where there is no systemd, C(load_state) is V(unknown) and C(error) says why; C(error) is null otherwise."),
        Ret::new("data", "dict", include_str!("docs/returned_data.txt")),
        Ret::new("client_urls", "list", "Where clients reach the process that runs; others than in its configuration file until it restarts."),
        Ret::new("pending", "list", "What a restart would pick up: configuration keys, V(unit), V(certificate authority), V(drop-ins), V(user), or V(configuration) if that cannot be compared."),
        Ret::new("serving", "bool", "Whether the host's own member is healthy by its own account: it has a leader and answers reads. With O(cluster=false), an alarm counts as a problem too."),
        Ret::new("learner", "bool", "Whether that member only learns, and does not vote."),
        Ret::new("upgrading", "bool", "Whether an upgrade of that member has not finished, because it runs or was interrupted."),
        Ret::new("restore", "dict", "What a restore has noted on the host, with C(error) instead where that cannot be read; null when there is nothing."),
        Ret::new("note", "dict", include_str!("docs/returned_note.txt")),
        Ret::new("configured", "dict", "From O(config_file): C(initial_cluster_state) and C(initial_cluster_token); C(error) instead where it cannot be read; null when there is none."),
        Ret::new("host", "dict", include_str!("docs/returned_host.txt")),
        Ret::new("certificate", "dict", "The member's certificate: validity, names, issuer; null when there is none."),
        Ret::new("certificate_request", "dict", "With O(certificate): whether anything is C(needed), and the C(error) that prevents it, or null."),
        Ret::new("configuration_changes", "list", "With O(configuration): the files that would change; null otherwise, or if M(quorum.etcd.etcd_conf) would fail."),
        Ret::new("perf", "dict", "With O(perf): what M(quorum.etcd.etcd_perf) returns under this name; null otherwise, or if the host's member does not serve."),
        Ret::new("logins", "dict", include_str!("docs/returned_logins.txt")),
        Ret::new("authentication_changes", "list", "With O(authentication): the changes of users, roles and permissions; null otherwise, if the host's member does not serve, or if only M(quorum.etcd.etcd_auth) itself can tell."),
        Ret::new("changes_peer_certificate", "bool", "Whether the changes in C(configuration_changes) give a member that serves another certificate for its peers."),
        Ret::new("authentication_effects", "dict", "Whether the changes in C(authentication_changes) enable authentication (C(enables)), and create a user or set a password (C(sets_password))."),
        Ret::new("cluster", "dict", include_str!("docs/returned_cluster.txt")),
        Ret::new("connection_error", "dict", "Why the host cannot connect to a member that another installer runs on it: C(kind) and C(reason). Null otherwise."),
        Ret::new("cluster_error", "dict", "Why the cluster cannot be reached, or did not answer O(hash), O(contents_at) or O(usage): C(kind) and C(reason); null otherwise."),
        Ret::new("answering", "list", "Those of O(probe) that something answers on."),
        Ret::new("space", "dict", "The free bytes on the file system of O(data_dir) in C(data), and on that of O(wal_dir) in C(wal) if it is another one; null if they are not reported."),
        Ret::new("timers", "list", "With O(timers): for each scheduled C(job), the units C(timer) and C(service), and the files that it needs and that are C(missing); null otherwise."),
        Ret::new("job_differences", "list", "With O(jobs): pairs of a job and how it differs from the desired one."),
        Ret::new("schedules", "dict", "With O(cluster) or O(jobs): the content of the settings and units of scheduled jobs, by path."),
        Ret::new("clock", "int", "The time on the host, in seconds since 1970."),
        Ret::new("backups", "dict", "The last backups of the cluster that the host knows of: C(taken_at), C(error), C(drilled_at) and C(drill_error). Null if none was ever tried there."),
    ]),
    Ret::new("metrics", "str", "The member's metrics in the format of Prometheus, or why there are none.").when("O(metrics)"),
    Ret::new("hash", "str", "The hash of the member's keys, and its revision, or why it is unknown.").when("O(metrics)")],
};

/// The options of `etcd_info`.
#[derive(Debug, Deserialize)]
pub struct InfoOptions {
    #[serde(flatten)]
    request: info::InfoRequest,
    #[serde(flatten)]
    previews: Previews,
    metrics: bool,
}

pub(crate) fn run(options: InfoOptions, context: &Context) -> Result<Outcome, Failure> {
    let InfoOptions { mut request, previews, metrics } = options;
    previews.extend(&mut request);
    let mut facts = info::observe(&mut request)?;
    info::count_foreign_keys(&mut facts)?;

    let warnings = previews.add(&mut facts, &request, context.check_mode);
    let dump = metrics.then(|| info::dump_member(&request, &facts)).transpose()?;
    Ok(Outcome { warnings, ..Outcome::default() }.with_fields(dump).with("etcd", facts))
}
