---
mine: "{{ bed_dir }}/mine"
network: "{{ addresses[0] | regex_replace('[.][0-9]+$', '') }}"
functions: |
  # issue NAME CA: NAME.crt and NAME.key for the first member, from the authority in the directory CA.
  issue() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2000 -subj "/CN=$1" -CA "$2/ca/ca.crt" -CAkey "$2/ca/ca.key" \
      -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \
      -addext subjectAltName=IP:{{ addresses[0] }},IP:127.0.0.1,DNS:quorum-peer-etcd -keyout "{{ mine }}/$1.key" -out "{{ mine }}/$1.crt"
  }
  upload() { local file; for file; do on etcd-1 sh -c 'cat >$0 && chown root:etcd $0 && chmod 640 $0' "/srv/${file##*/}" <"$file"; done; }
  # served PORT OPTION...: asks openssl about the certificate that the first member presents there.
  served() { { openssl s_client -connect "{{ addresses[0] }}:$1" </dev/null 2>/dev/null || :; } | openssl x509 -noout "${@:2}"; }

# These describe `variable` and its `entry`.
findings: "{{ [entry.finding | default(variable)] | flatten }}"
place: "{{ bed_dir }}/{{ 'host_vars/' ~ addresses[entry.host - 1] if entry.host is defined else 'group_vars/etcd' }}"
assign: |
  {{ functions }}
  mkdir -p {{ place }} {{ mine }}
  printf '%s\n' {{ {variable: entry.value} | to_json | quote }} >{{ place }}/{{ variable }}.yml
  {{ entry.prepare | default('') }}
revert: rm {{ place }}/{{ variable }}.yml
applied:
  name: "{{ variable }}"
  set: "{{ entry.set | default({}) }}"
  prepare: "{{ assign }}"
  findings: "{{ findings }}"
  rows: "{{ [entry.row | default([])] | flatten }}"
  proves: "{{ functions }}{{ entry.proves }}"
