# Replaces what differs from run to run. Nothing is added: a field that is missing or null stays so.

def update($key; f): if .[$key] == null then . else .[$key] |= f end;
def fixed($values): reduce ($values | keys[]) as $key (.; update($key; $values[$key]));

# Values that are only compared become their position in $all, so equal ones stay equal.
def position($all): . as $value | ($all | index([$value])) + 1;

def text:
  gsub("\\b3\\.5\\.[0-9]+"; "3.5.16")
  | gsub("; its log says: .*; see"; "; see")
  | gsub("/[^ ]*/recorder/pki"; "/pki")
  | gsub("([0-9A-Fa-f]{2}:?){31}[0-9A-Fa-f]{2}"; "DIGEST");

def member:
  update("status";
    fixed({db_size: 20480, db_size_in_use: 16384, raft_term: 2, raft_index: 100, raft_applied_index: 100})
    | update("version"; text));

def cluster:
  (.members | map(select(.healthy)) | sort_by(.name) | map(.id)) as $healthy
  | update("leader"; if IN($healthy[]) then $healthy[0] else . end)
  | update("members"; map(member))
  | update("local_member"; member)
  | update("hashes"; update("members"; [.[]] as $all | map_values(position($all))))
  | update("usage"; update("leases"; update("sample"; map(fixed({id: "1", ttl: 600})))));

def certificate:
  fixed({not_before: "2000-01-01T00:00:00Z", not_after: "2009-12-29T00:00:00Z", serial: "01"})
  | update("remaining_days"; if . < 0 then -1 else 3649 end)
  | update("fingerprint_sha256"; text)
  # Tests put in the fingerprint of their own authority, so that no key is recorded.
  | update("issued_by"; update("description"; text) | fixed({fingerprint: "AUTHORITY"}));

# The oldest log stays behind the others. Those differ by chance, as do all logs while there is a leader.
def log_end($all):
  ([$all[].data.log.index | values] | min) as $oldest
  | (if any($all[]; .cluster.leader) or .index == $oldest then 100 else 200 end) as $index
  | fixed({term: 2, $index, commit: $index, applied: $index});

# Situations lose data by moving it aside, so that they can get it back. Tests add such data themselves.
def host($all):
  del(.displaced)
  | update("supervised"; update("version"; text) | fixed({failure: "FAILURE"}))
  | update("machine";
    with_entries(.key as $key | .value |= update("known"; . as $value
      | "\($key) of \(first($all[] | select(.host.machine[$key].known == $value)).name)")))
  | update("addresses"; update("known"; map(select(startswith("10.10.") or contains(":") | not))))
  | update("processes"; update("known"; map(fixed({pid: 500}) | update("uid"; [., 100] | min))));

def facts($all):
  # Advisories depend on the patch release.
  fixed({clock: 946684800, advisories: []})
  | update("version"; text)
  | update("space"; fixed({data: 100000000000, wal: 100000000000}))
  | update("unit"; update("main_pid"; if . > 0 then 500 else . end))
  | update("data"; update("log"; log_end($all)))
  | update("certificate"; certificate)
  | update("certificate_request"; update("error"; text))
  # A client that is rejected sees either the alert or the closed connection first.
  | update("cluster_error"; if .kind == "tls" then update("reason"; sub("^https://.*"; "REJECTED")) else . end)
  | update("host"; host($all))
  | update("cluster"; cluster);

def instance: update("version"; text) | fixed({failure: "FAILURE"}) | update("authentication"; fixed({unknown: "REASON"}));

# The input is the variables of a situation, followed by its calls.
def normalize:
  map(if .task == "instances" and .result.etcd then .result |= {instances: .etcd | map(instance)} else . end)
  | [.[1:][] | select(.result.etcd) | .result.etcd + {name: .host}] as $all
  | {
      variables: .[0],
      calls: .[1:] | map(.result |= (
        del(.invocation)
        | update("etcd"; facts($all))
        | update("snapshot"; fixed({sha256: ("0" * 64), size: 20512}))
        | fixed({applied_index: 100})
        | update("msg"; text)))
    };

# The same for a real kubeadm. The input is what ansible-inventory lists, followed by the results of shared/kubeadm_facts.yml.
def of_kubeadm:
  .[1] as $results
  | [.[0]._meta.hostvars | with_entries(select($results[.key])) | map_values(with_entries(select(.key | startswith("etcd_"))))]
    + [$results | keys[] as $host | .[$host] | keys[] as $task | {$host, $task, result: .[$task]}]
  | (.[1:] | map(select(.task == "control_plane") | .result |= {control_plane: .etcd})) as $control_planes
  | map(select(.task != "control_plane")) + $control_planes
  | normalize;
