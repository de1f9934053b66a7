//! The option table and documentation.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_inventory",
    summary: "Turns the inventory into etcd clusters of named members",
    description: &[
        "Runs on the controller, once for all hosts; connects to nothing and changes nothing.",
        "Returns the name and the URLs of each member and the C(initial-cluster) of its cluster, and checks the variables of all hosts. M(quorum.etcd.etcd_plan) uses the result.",
        "One message reports all problems of all hosts.",
    ],
    options: &[
        Opt::new("groups", Kind::Dict, &["The groups of the inventory, each with its hosts."]).default(Default::EmptyDict),
        Opt::new(
            "hosts",
            Kind::Dict,
            &["The variables of each host: C(etcd_cluster), C(etcd_seq), C(etcd_address), C(ansible_host), C(etcd_port), C(etcd_peer_port), C(etcd_data), C(etcd_init), C(etcd_config_extra), C(etcd_version), C(etcd_pki_dir), C(etcd_cert_names) and other variables of the role that can be checked early. A variable that cannot be rendered is a dictionary with the reason in C(unreadable), and its C(template)."],
        ),
        Opt::new("read", Kind::Dict, &["Fills O(hosts), O(secrets) and O(play) from the inventory: the C(variables) and C(secrets) of these C(hosts) and of all hosts of the groups that the variable C(group) names, and the variables of the C(play) as a task sees them; and O(named) with the variables that begin with this C(prefix). Each of the others names the variable that lists them. C(options) sets other options to variables of the host."]),
        Opt::new("play_hosts", Kind::List(&Kind::Str), &["The hosts of this run."]).default(Default::Strs(&[])),
        Opt::new("host", Kind::Str, &["The host that runs the task. By default the first of O(play_hosts)."]),
        Opt::new("play", Kind::Dict, &["The variables that locate a member and its cluster, as a task sees them on O(host). If one differs from O(hosts), it is set only for the play, and the task fails."])
            .default(Default::EmptyDict),
        Opt::new("secrets", Kind::Dict, &["The passwords of each host: C(etcd_root_password), C(etcd_root_password_previous), C(etcd_users) and C(etcd_consumers), each as JSON in hexadecimal. A root password that is part of names or paths is refused, because it would be masked there."])
            .default(Default::EmptyDict)
            .no_log(),
        Opt::new("play_secrets", Kind::Dict, &["The same for O(host) alone, as a task sees them. Passwords and users that the play sets are checked instead of the inventory's."])
            .default(Default::EmptyDict)
            .no_log(),
        Opt::new("role", Kind::Str, &["The role that runs. Invalid values that only other roles would use cause a warning."]).default(Default::Str("etcd")),
        Opt::new("named", Kind::List(&Kind::Str), &["The variables that the run's hosts have. Those that no role uses cause a warning."]).default(Default::Strs(&[])),
        Opt::new("configures", Kind::Bool, &["Whether the run configures members. If so, problems of passwords and certificate authorities are errors."])
            .default(Default::Bool(false)),
        Opt::new("pki_dir", Kind::Path, &["The directory with the certificate authority, in its subdirectory C(ca), for hosts that do not set C(etcd_pki_dir). Defaults to that in RV(files)."]),
        Opt::new("inventory_dir", Kind::Path, &["The directory of the inventory's file, which has the directories in RV(files). Without one, as with a list of hosts, they are in O(current_dir)."]),
        Opt::new("current_dir", Kind::Path, &["The directory in which the playbook was started. By default that of the module's process."]),
        Opt::new("playbook_dir", Kind::Path, &["The directory of the playbook. Without an inventory file, directories that exist there are used."]).default(Default::Str(".")),
        Opt::new("inventory_sources", Kind::List(&Kind::Str), &["What was passed as inventory."]).default(Default::Strs(&[])),
        Opt::new("targets_dir", Kind::Path, &["The directory of scrape targets on the monitoring hosts."])
            .default(Default::Str("/infra/targets/etcd")),
        Opt::new("run_tags", Kind::List(&Kind::Str), &["The C(--tags) of the run."]).default(Default::Strs(&["all"])),
        Opt::new("skip_tags", Kind::List(&Kind::Str), &["The C(--skip-tags) of the run."]).default(Default::Strs(&[])),
        Opt::new("removed_members", Kind::Raw, &["C(etcd_rm_members). With it, the hosts of a removal stay among the endpoints of applications."]),
        Opt::new("removes", Kind::Bool, &["Whether the run removes members. The task then fails if C(etcd_safeguard) is true, unless the run has the tag C(etcd_purge)."]).default(Default::Bool(false)),
        Opt::new("file", Kind::Dict, &["A snapshot file. C(named) is C(HOST:/FILE) with one of the C(hosts) of the inventory, or a path on this machine. A relative path starts at C(directory)."]),
    ],
    fragments: &[],
    rules: &[
        Rule::RequiredOneOf(&["groups", "read"]),
        Rule::RequiredOneOf(&["hosts", "read"]),
        Rule::RequiredOneOf(&["play_hosts", "read"]),
    ],
    check_mode: Support::Full,
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: r#"
- name: Read the clusters of the inventory
  quorum.etcd.etcd_inventory:
    groups: {etcd: [10.10.10.10, 10.10.10.11, 10.10.10.12]}
    hosts:
      10.10.10.10: {etcd_seq: 1}
      10.10.10.11: {etcd_seq: 2}
      10.10.10.12: {etcd_seq: 3}
    play_hosts: "{{ ansible_play_hosts_all }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: inventory
"#,
    returns: &[
        Ret::new("clusters", "dict", "Each cluster: C(members), C(hosts), C(endpoints), C(initial_cluster), C(names), C(token), and C(bootstrap_problems): why authentication could not be enabled if it were created.")
            ,
        Ret::new(
            "hosts",
            "dict",
            "Each host: C(name), C(address), C(client_url), C(peer_url), C(data_dir), C(wal_dir), C(configuration) with the options of M(quorum.etcd.etcd_conf) for the selected steps, C(certificate) with those of M(quorum.etcd.etcd_cert), C(endpoints) with its own first, C(ca_vaulted), C(inspection), the names of those fields that are options of M(quorum.etcd.etcd_info), C(forced) with the values of C(etcd_force), C(dependents) with the files that list the members, C(quota), C(config_extra), C(parsed) with the plain form of variables that have a unit, no value or another notation, and C(archive), null without C(etcd_archive): the C(path) of the release archive on the controller, the C(url) to fetch it from, null if it is there, and the URL of the C(checksums) that are published with it. In each, C({version}) stands for the version.",
        )
        ,
        Ret::new("releases", "list", "The versions of which the controller has an archive, if C(etcd_archive) is a path with C({version})."),
        Ret::new("file", "dict", "The location of the snapshot file: C(host), empty for this machine, and C(path).").when("O(file) is set"),
        Ret::new("files", "dict", "The controller's directories for this inventory, C(pki), C(backups), C(diagnoses) and C(releases). They are outside of directories that Ansible reads as an inventory."),
        Ret::new("targets", "list", "A file with the scrape target of each member, in the format of M(quorum.etcd.etcd_conf). It has the port and the scheme of C(listen-metrics-urls), or else of C(listen-client-http-urls), if other hosts can reach one of these."),
        Ret::new("environments", "dict", "For each cluster, the file with the environment of C(etcdctl), in the format of M(quorum.etcd.etcd_conf)."),
        Ret::new("proxies", "str", "The variables of the environment that name a proxy, separated by spaces. etcd must not use any."),
        Ret::new("consumers", "dict", "For each cluster with applications in C(etcd_consumers) their C(endpoints), and C(hosts): each application on each of its hosts, with C(index), C(name), C(host) and the C(number) of the options of M(quorum.etcd.etcd_cert) in C(certificates). C(certified) tells whether it has one. C(controller) has those without hosts."),
        Ret::new("missing_authorities", "list", "The directories without a certificate authority."),
        Ret::new("steps", "dict", "The steps that the tags select: C(install), C(dirs), C(conf), C(env), C(certify), C(auth), C(member), C(creates), C(leave), C(data), C(snapshot), C(launch), C(starts), C(clean). C(known) is false if a tag is not one of the roles, and may select any step."),
        Ret::new("removal", "dict", "C(ends) has the clusters that the run removes completely, and C(ask) the other hosts of the remaining clusters, which are not part of the run.").when("O(removes)"),
    ],
};
