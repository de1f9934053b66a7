//! The documentation.

use ansible_protocol::{ModuleSpec, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    version_added: "1.0.0",
    summary: "Turns the inventory into etcd clusters of named members",
    description: &[
        "Runs on the controller, once for all hosts; connects to nothing and changes nothing.",
        "Returns the name and the URLs of each member and the C(initial-cluster) of its cluster, and checks the variables of all hosts. M(quorum.etcd.etcd_plan) uses the result.",
        "One message reports all problems of all hosts.",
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
        Ret::new("resolved", "dict", "O(resolved), for the next call."),
        Ret::new("unresolved", "dict", "With O(resolves), the C(names) that these C(hosts) have to resolve first, if there are any. With O(gathers), C(facts) if theirs are needed first."),
        Ret::new("clusters", "dict", "Each cluster: C(members), C(hosts), C(endpoints), C(initial_cluster), C(names), C(token), and C(bootstrap_problems): why authentication could not be enabled if it were created.")
            ,
        Ret::new(
            "hosts",
            "dict",
            "Each host: C(name), C(address), C(client_url), C(peer_url), C(data_dir), C(wal_dir), C(configuration) with the options of M(quorum.etcd.etcd_conf) for the selected steps, C(certificate) with those of M(quorum.etcd.etcd_cert), C(jobs) for M(quorum.etcd.etcd_jobs), C(endpoints) with its own first, C(ca_vaulted), C(inspection), the names of those fields that are options of M(quorum.etcd.etcd_info), C(forced) with the values of C(etcd_force), C(dependents) with the files that list the members, C(quota), C(config_extra), C(parsed) with the plain form of variables that have a unit, no value or another notation, and C(archive), null without C(etcd_archive): the C(path) of the release archive on the controller, the C(url) to fetch it from, null if it is there, and the URL of the C(checksums) that are published with it. In each, C({version}) stands for the version.",
        )
        ,
        Ret::new("releases", "list", "The versions of which the controller has an archive, if C(etcd_archive) is a path with C({version})."),
        Ret::new("file", "dict", "The location of the snapshot file: C(host), empty for this machine, and C(path).").when("O(file) is set"),
        Ret::new("earlier_file", "dict", "The same for O(earlier_file).").when("O(earlier_file) is set"),
        Ret::new("files", "dict", "The controller's directories for this inventory, C(pki), C(backups), C(diagnoses), C(releases) and C(monitoring). They are outside of directories that Ansible reads as an inventory."),
        Ret::new("targets", "list", "A file with the scrape target of each member, in the format of M(quorum.etcd.etcd_conf). It has the port and the scheme of C(listen-metrics-urls), or else of C(listen-client-http-urls), if other hosts can reach one of these."),
        Ret::new("monitoring", "dict", "C(clusters) for M(quorum.etcd.etcd_monitor), and C(members): for each host of the run, options of M(quorum.etcd.etcd_metrics). Null unless O(role=etcd_monitor), or the run configures members or reports the status, and there are hosts for RV(monitors)."),
        Ret::new("monitors", "list", "Where the run manages the files of monitoring servers: each C(host) of the group C(infra), or a C(dir) on the controller."),
        Ret::new("password_files", "list", "The files with the root password, in the format of M(quorum.etcd.etcd_conf)."),
        Ret::new("tags", "list", "The tags that the run selects, for M(quorum.etcd.etcd_plan) with C(state=backup) or C(state=monitor)."),
        Ret::new("environments", "dict", "For each cluster, the file with the environment of C(etcdctl), in the format of M(quorum.etcd.etcd_conf)."),
        Ret::new("proxies", "str", "The variables of the environment that name a proxy, separated by spaces. etcd must not use any."),
        Ret::new("consumers", "dict", "For each cluster with applications in C(etcd_consumers) their C(endpoints), and C(hosts): each application on each of its hosts, with C(index), C(name), C(host) and the C(number) of the options of M(quorum.etcd.etcd_cert) in C(certificates). C(certified) tells whether it has one. C(controller) has those without hosts."),
        Ret::new("missing_authorities", "list", "The directories without a certificate authority."),
        Ret::new("steps", "dict", "The steps that the tags select: C(install), C(dirs), C(conf), C(env), C(certify), C(auth), C(member), C(creates), C(leave), C(data), C(snapshot), C(launch), C(starts), C(clean). C(known) is false if a tag is not one of the roles, and may select any step."),
        Ret::new("removal", "dict", "C(ends) has the clusters that the run removes completely, and C(ask) the other hosts of the remaining clusters, which are not part of the run.").when("O(removes)"),
        Ret::new("refusals", "list", "What is refused: for each problem its stable C(code), its C(subject) (a cluster, hosts, or empty), its C(message), and the C(remedies) that this suggests. A remedy has a C(playbook) (null for the same command again), C(limit), C(tags), C(variables) and C(force).").when("when refused"),
    ],
    ..etcd_desired::TABLE
};
