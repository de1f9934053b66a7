# The arguments that the roles pass to modules.

# The arguments of etcd_inventory, from the variables of a situation.
def inventory($pki):
  . as $given
  | [range(1; 4) | "192.0.2.1\(.)"] as $hosts
  # With a long election timeout, a busy machine causes no election.
  | {etcd_election_timeout: 5000, etcd_config_extra: {"bcrypt-cost": 4}} as $common
  | {
      groups: {($given.all.etcd_cluster // "etcd"): $hosts},
      hosts: ($hosts | map({(.): ($common + {etcd_seq: .[-1:]} + $given.all + $given[.] | del(.etcd_root_password))}) | add),
      play_hosts: $hosts,
      pki_dir: $pki,
      configures: true
    };

# The module and the arguments of each task, from what etcd_inventory returns for a host.
def tasks($password; $first):
  . as $host
  | {
      endpoints,
      ca_cert,
      client_cert,
      client_key,
      login_user: "root",
      login_password: $password,
      timeout: 60,
      # Longer than in the roles, so that no member seems to be down on a busy machine.
      dial_timeout: (env.DIAL_TIMEOUT // 20 | tonumber)
    } as $connection
  | ($connection + {binary, data_dir, wal_dir}) as $member
  | {root_password: $password, exact: true, numbered_users: true, record: "/etc/etcd/users.json"} as $authentication
  | ($connection + (.inspection | map({(.): $host[.]}) | add) + if $first then {$authentication} else {} end) as $look
  | def verify($file): {state: "verified", path: "/var/backups/\($file).db"};
    {
      # etcd/tasks/inspect_host.yml, where it does not query the cluster, and where it does.
      host: ["etcd_info", $look + {cluster: false, cluster_without_data: false}],
      cluster: ["etcd_info", $look + {cluster: true}],
      # etcd_common/tasks/authenticate.yml
      auth: ["etcd_auth", $connection + $authentication],
      # etcd_common/tasks/inspect_others.yml, and etcd_remove/tasks/safeguard.yml for some members and for a whole cluster.
      member: ["etcd_info", $member],
      usage: ["etcd_info", $member + {usage: true}],
      # etcd_recover/tasks/look.yml, compare.yml and pass.yml.
      recover: ["etcd_info", $member + {log: true, examine: true, logins: true}],
      compare: ["etcd_info", $member + {hash: true}],
      start: ["etcd_service", $connection + {data_dir, wal_dir, host: .address, state: "started", keep_unit: true}],
      # etcd_adopt/tasks/inspect.yml
      instances: ["etcd_adopt", {state: "inspected"}],
      # etcd_upgrade/tasks/plan.yml
      upgrade: ["etcd_info", $member + {wait: true, hash: $first}],
      # etcd_restore/tasks/look.yml
      restore: ["etcd_info", $member + {log: true, usage: $first}],
      verify_good: ["etcd_snapshot", verify("good")],
      verify_flipped: ["etcd_snapshot", verify("flipped")],
      verify_missing: ["etcd_snapshot", verify("missing")],
      verify_text: ["etcd_snapshot", verify("text")],
      verify_copy: ["etcd_snapshot", verify("copy")],
      verify_copy_unhashed: ["etcd_snapshot", verify("copy") + {without_hash: true}],
      # etcd_restore/tasks/prepare.yml
      predict: ["etcd_snapshot", verify("good") + {
        state: "restored", data_dir, name, binary, owner: "etcd", group: "etcd",
        initial_cluster: .configuration.config["initial-cluster"], initial_cluster_token: "restored",
        predicted: [{actions: ["stop"]}], strict_check: true, _ansible_check_mode: true
      }]
    };

# One line for each call: the number of the host, the task, the module and its arguments.
def calls($given; $tasks):
  .hosts[]
  | .address[-1:] as $n
  | tasks($given.all.etcd_root_password // "Etcd.Root"; $n == "1") as $known
  | ($tasks / " ")[] / "@"
  | select((.[1] // $n) == $n)
  | ($known[.[0]] // error("tasks.jq has no task \(.[0])")) as [$name, $arguments]
  # Only a start has the short timeout of a situation. A query would not end within it on a busy machine.
  | (($given["192.0.2.1\($n)"].etcd_timeout | select($name == "etcd_service") | values | {timeout: .}) // {}) as $timeout
  | "\($n) \(.[0]) \($name) \($arguments + $timeout)";
