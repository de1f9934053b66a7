---
- name: Kill runs at random points
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Each is repeated until it ends by itself, on new hosts until all have had their kills
      ansible.builtin.raw: |
        {{ prelude }}
        cd {{ bed_dir }}/..
        seed={{ lookup('env', 'SEED') or 32768 | random }}
        RANDOM=$seed
        echo "SEED=$seed"
        declare -A kills=([takeover]=0 [tls]=0 [rotation]=0)
        # With whatever the host has by now.
        client() {
          on "$1" sh -c 'etcdctl --endpoints http://127.0.0.1:2379 --command-timeout 10s "$@"' etcdctl "${@:2}"
        }
        written=0
        check() {
          local host
          for host in etcd-1 etcd-2 etcd-3; do
            await client $host put /kills/$((++written)) written
            await client $host get /kills/$written
          done
          [[ $(client etcd-1 get --prefix /kills/ --print-value-only | wc -l) == "$written" ]]
          client etcd-1 member list | cut -d, -f1,3 | cmp - {{ bed_dir }}/foreign/members
        }
        # survive NAME TENTHS PLAYBOOK ARGUMENT...
        survive() {
          local playing delay rc
          while :; do
            setsid {{ shared }}/play {{ bed }} "${@:3}" >{{ bed_dir }}/killed.log 2>&1 &
            playing=$! delay=$((15 + RANDOM % $2)) rc=0
            if ((kills[$1] < 20)); then
              while ((delay--)) && kill -0 $playing 2>/dev/null; do sleep 0.1; done
              kill_run $playing
            fi
            wait $playing 2>/dev/null || rc=$?
            ((rc == 137)) || break
            echo "$1: kill $((++kills[$1])) in $(sed -n '/^TASK/s/ [*]*$//p' {{ bed_dir }}/killed.log | tail -1)"
            if ((RANDOM % 4 == 0)); then
              echo '  with a power cut'
              {{ testbed }} power-cut {{ bed }} etcd-1 etcd-2 etcd-3
              {{ testbed }} power-on {{ bed }} etcd-1 etcd-2 etcd-3
              rm -f {{ bed_dir }}/connections/*
            fi
            check
          done
          ((rc == 0)) || { cat {{ bed_dir }}/killed.log; return 1; }
          check
          audit
        }
        while ((kills[takeover] < 20 || kills[tls] < 20 || kills[rotation] < 20)); do
          {{ shared }}/down {{ bed }}
          {{ testbed }} up {{ bed }} --flavour {{ flavour }} --etcd {{ etcd }}
          {{ root }}/testbed/layouts {{ bed }} autobase-http
          {{ shared }}/play {{ bed }} etcd-adopt.yml -e etcd_adopt_inventory={{ bed_dir }}/adopted.yml >{{ bed_dir }}/killed.log 2>&1
          mv {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml
          written=0
          survive takeover 50 etcd-adopt.yml -t etcd_takeover
          setting etcd_tls true
          setting etcd_plain_clients true
          ((kills[tls] >= 20 && kills[rotation] >= 20)) || survive tls 80 etcd.yml
          ((kills[rotation] >= 20)) || survive rotation 90 etcd.yml -t etcd_ca_rotate
        done
      args:
        executable: /bin/bash
      changed_when: true
      register: killed

    - name: Show where they were killed
      ansible.builtin.debug:
        msg: "{{ killed.stdout_lines }}"
