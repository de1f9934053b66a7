# The format of recordings. A result of etcd_info has only the changes since the host's previous one in the file, by JSON pointer. The
# first one has those since baseline.json, the result of a healthy member. Results of other modules are whole.

def baseline: .calls | map(select(.task == "cluster") | {(.host): .result}) | add;

def changes($old; $pointer):
  if . == $old then empty
  elif (type == "object" or type == "array") and type == ($old | type) and keys == ($old | keys) then
    keys_unsorted[] as $key | .[$key] | changes($old[$key]; "\($pointer)/\($key)")
  else "\n    \($pointer | tojson): \(tojson)"
  end;

def recording($baseline):
  [
    foreach .calls[] as $call ({last: $baseline};
      .old = .last[$call.host] | if $call.result.etcd then .last[$call.host] = $call.result else . end;
      .old as $old
      | ([$call.result | changes($old; "")] | join(",")) as $changes
      | "  {\"host\": \"\($call.host)\", \"task\": \"\($call.task)\", \"changes\": {\($changes)}}")
  ] as $calls
  | "{\"variables\": \(.variables), \"calls\": [\n\($calls | join(",\n"))\n]}";
