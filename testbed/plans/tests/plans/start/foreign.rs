//! Problems with the hosts themselves: refused by every run, before anything is written.

/// The member that a package of etcd starts.
mod package;

use super::{HOSTS, at_first, fresh, holder, inventory, live, named, planned, refused, run, settle, steps, three};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

/// The facts of a host without problems.
fn facts(index: usize) -> Value {
    json!({
        "uid": 0,
        "machine": {
            "id": { "known": format!("machine-{index}") }, "boot": { "known": "boot" }, "network": { "known": "net" },
        },
        "addresses": { "known": ["127.0.0.1", HOSTS[index]] },
        "processes": { "known": [] },
        "drop_ins": { "known": [] },
        "configured": { "known": null },
        "members": null,
        "owners": { "known": { "count": 0, "sample": [] } },
        "data_mount": { "known": "/" },
        "wal_mount": null,
    })
}

fn settings(name: &str, scheme: &str, address: &str, data_dir: &str) -> Value {
    let (clients, peers) = (format!("{scheme}://{address}:2379"), format!("{scheme}://{address}:2380"));
    json!({
        "name": name, "token": "etcd", "state": "existing", "data_dir": data_dir, "wal_dir": null,
        "listen_client_urls": [clients], "listen_peer_urls": [peers],
        "advertise_client_urls": [clients], "advertise_peer_urls": [peers],
    })
}

/// A process as Debian's package starts it.
fn packaged(keys: u64) -> Value {
    json!({
        "pid": 77, "unit": "etcd.service", "uid": 105, "command": ["/usr/bin/etcd"], "config_file": null,
        "settings": { "known": settings("default", "http", "localhost", "/var/lib/etcd/default") },
        "data_dir": "/var/lib/etcd/default", "place": "elsewhere",
        "holds": { "state": "member", "member_id": "8e9e05c52164694d", "cluster_id": "cdf818194e3a8c32" },
        "keys": { "known": keys },
    })
}

/// The member's own process.
fn own(index: usize) -> Value {
    json!({
        "pid": 42, "unit": "etcd.service", "uid": 105,
        "command": ["/usr/bin/etcd", "--config-file", "/etc/etcd/etcd.conf"], "config_file": "/etc/etcd/etcd.conf",
        "settings": { "known": settings(&format!("etcd-{}", index + 1), "https", HOSTS[index], "/data/etcd") },
        "data_dir": "/data/etcd", "place": "here",
        "holds": { "state": "member", "member_id": "1", "cluster_id": "2" }, "keys": null,
    })
}

fn configured(index: usize) -> Value {
    let mut configured = settings(&format!("etcd-{}", index + 1), "https", HOSTS[index], "/data/etcd");
    configured["holds"] =
        json!({ "state": "member", "member_id": holder(index, true)["data"]["member_id"], "cluster_id": "2" });
    json!({ "known": configured })
}

/// Three hosts without data. The second one has a problem.
fn new_hosts(harm: impl Fn(&mut Value)) -> Vec<(&'static str, Value)> {
    hosts(|_| fresh(), facts, harm)
}

/// Three members that serve. The second one has a problem.
fn members(harm: impl Fn(&mut Value)) -> Vec<(&'static str, Value)> {
    let serving = |index| {
        let mut seen = holder(index, true);
        settle(&mut seen);
        seen["cluster"] = live([true; 3]);
        seen
    };
    let running = |index| {
        let mut facts = facts(index);
        facts["processes"]["known"] = json!([own(index)]);
        facts["configured"] = configured(index);
        facts
    };
    hosts(serving, running, harm)
}

fn hosts(
    seen: impl Fn(usize) -> Value,
    facts: impl Fn(usize) -> Value,
    harm: impl Fn(&mut Value),
) -> Vec<(&'static str, Value)> {
    let host = |index| {
        let mut seen: Value = seen(index);
        seen["host"] = facts(index);
        if index == 1 {
            harm(&mut seen);
        }
        (HOSTS[index], seen)
    };
    (0..3).map(host).collect()
}

/// The refusal of a run that starts nothing.
fn refused_without_starting(observed: &[(&str, Value)]) -> etcd_errors::Failure {
    let clusters = named(three()).unwrap();
    let observed: serde_json::Map<String, Value> =
        observed.iter().map(|(host, value)| ((*host).to_owned(), at_first(value.clone()))).collect();
    run(json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed }))
        .expect_err("it must be refused")
}

#[test]
fn hosts_without_problems_are_accepted() {
    planned(three(), &new_hosts(|_| {})).unwrap();
    let outcome = planned(three(), &members(|_| {})).unwrap();
    assert!(outcome.warnings.is_empty(), "{:?}", outcome.warnings);
}

type Harm = fn(&mut Value);

#[test_case(|seen| seen["host"]["uid"] = json!(1000), &[Code::NotRoot], &["10.0.0.2 was inspected as user 1000", "become: true"]; "not root")]
#[test_case(|seen| seen["host"]["processes"]["known"] = json!([packaged(7)]), &[Code::ForeignInstance], &["10.0.0.2 runs another etcd instance", "unit etcd.service", "/var/lib/etcd/default (a member's data with 7 keys)", "process 77: /usr/bin/etcd", "snapshot save FILE", "systemctl disable --now etcd"]; "a server of the package's with keys")]
#[test_case(|seen| seen["host"]["processes"]["known"] = json!([packaged(0)]), &[Code::ForeignInstance], &["with 0 keys", "-e etcd_force=foreign"]; "one without keys")]
#[test_case(|seen| seen["host"]["processes"] = json!({ "unknown": "/proc is hidden" }), &[Code::ForeignInstance], &["cannot list the processes of 10.0.0.2: /proc is hidden"]; "processes that cannot be seen")]
#[test_case(|seen| seen["host"]["drop_ins"]["known"] = json!([{ "path": "/etc/systemd/system/etcd.service.d/a.conf", "changes": { "known": ["User=root"] } }]), &[Code::DropIn], &["etcd.service.d/a.conf on 10.0.0.2 changes how etcd runs (User=root)", "systemctl daemon-reload"]; "a drop-in that changes the user")]
#[test_case(|seen| seen["host"]["drop_ins"]["known"] = json!([{ "path": "/run/systemd/system/service.d/a.conf", "changes": { "known": ["PrivateNetwork=yes"] } }]), &[Code::DropIn], &["mask it for etcd only", "ln -s /dev/null /etc/systemd/system/etcd.service.d/a.conf && systemctl daemon-reload"]; "a drop-in for all services")]
#[test_case(|seen| seen["host"]["drop_ins"]["known"] = json!([{ "path": "/etc/systemd/system/etcd.service.d/a.conf", "changes": { "unknown": "no" } }]), &[Code::DropIn], &["cannot be read (no), and may change how etcd runs"]; "a drop-in that cannot be read")]
#[test_case(|seen| seen["host"]["addresses"]["known"] = json!(["127.0.0.1", "10.9.9.9", "fe80::1"]), &[Code::AddressMissing], &["no interface of 10.0.0.2 has the address 10.0.0.2", "it has 10.9.9.9: correct etcd_address"]; "an address that is not there")]
#[test_case(|seen| seen["data"]["unmounted"] = json!("/data"), &[Code::DiskNotMounted], &["/data of 10.0.0.2 should be mounted and is not"]; "a disk that is not mounted")]
#[test_case(|seen| seen["host"]["machine"]["id"] = json!({ "known": "machine-0" }), &[Code::SameMachine], &["10.0.0.1 and 10.0.0.2 are the same machine (machine-id machine-0)"]; "one machine under two names")]
fn problems_with_hosts_are_refused_by_every_run(harm: Harm, codes: &[Code], parts: &[&str]) {
    let new = new_hosts(harm);
    refused(planned(three(), &new), codes, parts);
    etcd_plans::assert_refused(&refused_without_starting(&new), codes, parts);
    // The same for hosts that have members.
    refused(planned(three(), &members(harm)), codes, parts);
}

#[test]
fn clones_of_one_image_are_not_one_machine() {
    planned(three(), &new_hosts(|seen| {
        seen["host"]["machine"] = json!({ "id": { "known": "machine-0" }, "boot": { "known": "another" }, "network": { "known": "net" } });
    }))
    .unwrap();
}

#[test]
fn etcd_force_replaces_an_instance_without_keys() {
    let mut inventory = three();
    inventory["hosts"][HOSTS[1]]["etcd_force"] = json!("foreign");
    let outcome =
        planned(inventory.clone(), &new_hosts(|seen| seen["host"]["processes"]["known"] = json!([packaged(0)])))
            .unwrap();
    assert_eq!(outcome.values["hosts"][HOSTS[1]]["replaces"], json!(["etcd.service"]));
    assert_eq!(outcome.values["hosts"][HOSTS[0]]["replaces"], json!([]));
    // An instance with keys never is, nor one without a unit.
    let harms: [Harm; 2] = [
        |seen| seen["host"]["processes"]["known"] = json!([packaged(1)]),
        |seen| {
            seen["host"]["processes"]["known"] = json!([packaged(0)]);
            seen["host"]["processes"]["known"][0]["unit"] = Value::Null;
        },
    ];
    for harm in harms {
        refused(
            planned(inventory.clone(), &new_hosts(harm)),
            &[Code::ForeignInstance],
            &["10.0.0.2 runs another etcd instance"],
        );
    }
}

#[test]
fn another_cluster_on_the_same_machines_is_refused() {
    let other = settings("m-2", "https", HOSTS[1], "/data/m");
    let mut process = own(1);
    process["settings"]["known"] = other.clone();
    process["place"] = json!("elsewhere");
    process["data_dir"] = json!("/data/m");
    refused(
        planned(three(), &new_hosts(|seen| seen["host"]["processes"]["known"] = json!([process]))),
        &[Code::ForeignInstance],
        &["10.0.0.2 runs another etcd instance", "name m-2, data directory /data/m"],
    );
    let mut stopped = other;
    stopped["holds"] = json!({ "state": "member", "member_id": "abc", "cluster_id": "def" });
    let with = |configured: Value| new_hosts(move |seen| seen["host"]["configured"] = json!({ "known": configured }));
    refused(
        planned(three(), &with(stopped.clone())),
        &[Code::ForeignInstance],
        &["another etcd instance is configured on 10.0.0.2: name m-2, data directory /data/m", "etcd-2, /data/etcd"],
    );
    // Another configuration without data does not matter.
    stopped["holds"] = json!({ "state": "absent" });
    planned(three(), &with(stopped)).unwrap();
}

#[test]
fn a_cluster_without_tls_is_not_changed() {
    let observed = members(|_| {});
    let observed: Vec<(&str, Value)> = observed
        .into_iter()
        .enumerate()
        .map(|(index, (host, mut seen))| {
            seen["host"]["processes"]["known"][0]["settings"]["known"] =
                settings(&format!("infra{index}"), "http", HOSTS[index], "/data/etcd");
            seen["serving"] = json!(false);
            (host, seen)
        })
        .collect();
    let failure = planned(three(), &observed).unwrap_err();
    etcd_plans::assert_refused(
        &failure,
        &[Code::PlainHttp],
        &[
            "the members of cluster etcd on 10.0.0.1, 10.0.0.2, 10.0.0.3 use http",
            "set etcd_plain_clients: true, and run ./etcd.yml -l etcd",
        ],
    );
    let said = failure.msg;
    assert!(!said.contains("another etcd instance"), "one cause, one problem: {said}");
    assert_eq!(refused_without_starting(&observed).msg, said);
}

#[test]
fn a_stopped_cluster_without_tls_is_recognized_by_its_data() {
    let observed: Vec<(&str, Value)> = (0..3)
        .map(|index| {
            let mut seen = holder(index, true);
            seen["host"] = facts(index);
            let url = format!("http://{}:2380", HOSTS[index]);
            let own = json!({ "id": seen["data"]["member_id"], "name": "", "peer_urls": [url] });
            seen["host"]["members"] = json!({ "known": [own] });
            (HOSTS[index], seen)
        })
        .collect();
    refused(
        planned(three(), &observed),
        &[Code::PlainHttp],
        &["the members of cluster etcd on 10.0.0.1, 10.0.0.2, 10.0.0.3 use http (http://10.0.0.1:2380)"],
    );
}

#[test]
fn harmless_drop_ins_are_reported() {
    let outcome = planned(
        three(),
        &members(|seen| {
            seen["host"]["drop_ins"]["known"] = json!([
                { "path": "/etc/systemd/system/etcd.service.d/memory.conf", "changes": { "known": [] } },
                { "path": "/usr/lib/systemd/system/service.d/10-timeout-abort.conf", "changes": { "known": [] } },
            ]);
        }),
    )
    .unwrap();
    assert_eq!(
        outcome.warnings,
        ["etcd.service on 10.0.0.2 has drop-ins, which stay in effect: /etc/systemd/system/etcd.service.d/memory.conf"]
    );
}

#[test_case(json!("https://0.0.0.0:2379"), json!("https://0.0.0.0:2380"), true; "all addresses")]
#[test_case(json!("https://10.9.9.9:2379"), json!("https://10.9.9.9:2380"), true; "one that is there")]
#[test_case(json!("https://10.9.9.9:2379"), json!("https://10.8.8.8:2380"), false; "one that is not")]
fn a_translated_address_needs_no_interface(clients: Value, peers: Value, fine: bool) {
    let mut inventory = three();
    inventory["hosts"][HOSTS[1]]["etcd_config_extra"] =
        json!({ "listen-client-urls": clients, "listen-peer-urls": peers });
    let observed = new_hosts(|seen| seen["host"]["addresses"]["known"] = json!(["10.9.9.9"]));
    assert_eq!(planned(inventory, &observed).is_ok(), fine);
}

#[test]
fn addresses_are_compared_by_value() {
    let hosts = [("a", json!({"etcd_seq": 1, "etcd_address": "fd00::0:1"}))];
    let mut seen = fresh();
    seen["host"] = facts(0);
    seen["host"]["addresses"]["known"] = json!(["fd00:0:0::1"]);
    planned(inventory(&hosts), &[("a", seen)]).unwrap();
}

#[test]
fn a_new_log_cannot_be_a_mount_point() {
    let mut inventory = three();
    inventory["hosts"][HOSTS[1]]["etcd_config_extra"] = json!({ "wal-dir": "/wal" });
    let with = |mount: &'static str| new_hosts(move |seen| seen["host"]["wal_mount"] = json!({ "known": mount }));
    refused(
        planned(inventory.clone(), &with("/wal")),
        &[Code::WalOnMountPoint],
        &["wal-dir of 10.0.0.2 is /wal, which is itself a mount point", "/wal/wal"],
    );
    planned(inventory.clone(), &with("/")).unwrap();
    planned(inventory, &members(|seen| seen["host"]["wal_mount"] = json!({ "known": "/wal" }))).unwrap();
}

#[test]
fn a_process_with_files_beneath_a_mount_is_refused() {
    refused(
        planned(three(), &members(|seen| seen["host"]["processes"]["known"][0]["place"] = json!("beneath"))),
        &[Code::DiskNotMounted],
        &["etcd on 10.0.0.2 (process 42) uses files that are no longer in /data/etcd", "systemctl stop etcd"],
    );
}

#[test]
fn data_in_use_is_moved_only_after_etcd_is_stopped() {
    let unreadable = |seen: &mut Value| seen["data"] = json!({ "state": "unreadable", "reason": "x" });
    refused(
        planned(three(), &new_hosts(unreadable)),
        &[Code::UnreadableData],
        &["move it if its data is not needed: mv /data/etcd /data/etcd.old"],
    );
    refused(
        planned(three(), &members(unreadable)),
        &[Code::UnreadableData],
        &["stop the etcd that uses it (systemctl stop etcd)"],
    );
}

/// The member list in the data of each member.
fn listed() -> Value {
    json!({ "known": live([true; 3])["members"] })
}

/// Members with their member lists. Each has the same problem.
fn listing(harm: impl Fn(&mut Value)) -> Vec<(&'static str, Value)> {
    let mut observed = members(|_| {});
    for (_, seen) in &mut observed {
        seen["host"]["members"] = listed();
        harm(seen);
    }
    observed
}

/// The refusal of a run that writes files and starts nothing.
fn refused_to_write(inventory: Value, observed: &[(&str, Value)]) -> etcd_errors::Failure {
    let clusters = named(inventory).unwrap();
    let observed: serde_json::Map<String, Value> =
        observed.iter().map(|(host, value)| ((*host).to_owned(), at_first(value.clone()))).collect();
    let writes = |tag: &str| {
        run(json!({ "state": "start", "steps": steps(&[tag]), "clusters": clusters, "observed": observed }))
    };
    assert!(writes("etcd_env").is_ok(), "etcd does not read that file");
    writes("etcd_conf").expect_err("it must be refused")
}

#[test]
fn no_run_writes_a_wrong_name_or_address() {
    let observed = listing(|_| {});
    let shifted = inventory(&[(HOSTS[1], json!({"etcd_seq": 1})), (HOSTS[2], json!({"etcd_seq": 2}))]);
    etcd_plans::assert_refused(
        &refused_to_write(shifted, &observed[1..]),
        &[Code::NameTaken],
        &["10.0.0.2 is etcd-2 and would be etcd-1 by the inventory"],
    );
    let mut ports = three();
    for host in HOSTS {
        ports["hosts"][host]["etcd_peer_port"] = json!(2390);
    }
    etcd_plans::assert_refused(
        &refused_to_write(ports.clone(), &observed),
        &[Code::AddressChanged],
        &["and the inventory puts it at https://10.0.0.3:2390"],
    );
    let down = listing(|seen| seen["serving"] = json!(false));
    etcd_plans::assert_refused(
        &refused_to_write(ports, &down),
        &[Code::AddressChanged],
        &["while the cluster is down"],
    );
}

#[test]
fn the_right_inventory_corrects_a_wrong_configuration() {
    let observed = listing(|seen| {
        seen["host"]["configured"]["known"]["advertise_peer_urls"] = json!(["https://10.0.0.1:2390"]);
        seen["cluster"] = Value::Null;
        seen["serving"] = json!(false);
    });
    planned(three(), &observed).unwrap();
}

#[test]
fn a_member_moves_only_after_its_cluster_was_changed() {
    let moved = |hosts: &[usize]| {
        let mut inventory = three();
        for index in hosts {
            inventory["hosts"][HOSTS[*index]]["etcd_address"] = json!(format!("10.0.1.{index}"));
        }
        inventory
    };
    let observed = |live_is_known: bool| {
        let mut observed = members(|_| {});
        for (_, seen) in &mut observed {
            seen["host"]["addresses"]["known"] =
                json!([HOSTS[0], HOSTS[1], HOSTS[2], "10.0.1.0", "10.0.1.1", "10.0.1.2"]);
            seen["host"]["members"] = listed();
            if !live_is_known {
                seen["cluster"] = Value::Null;
                seen["serving"] = json!(false);
            }
        }
        observed
    };
    refused(
        planned(moved(&[1]), &observed(true)),
        &[Code::AddressChanged],
        &[
            "10.0.0.2 is etcd-2",
            "at https://10.0.0.2:2380, and the inventory puts it at https://10.0.1.1:2380",
            "etcdctl member update",
            "--peer-urls=https://10.0.1.1:2380",
        ],
    );
    refused(
        planned(moved(&[0, 1, 2]), &observed(false)),
        &[Code::AddressChanged],
        &["moves members of cluster etcd", "while the cluster is down", "./etcd-recover.yml -l etcd"],
    );
    // After a change of the cluster, it may move.
    let mut changed = observed(true);
    for (_, seen) in &mut changed {
        seen["cluster"]["members"][1]["peer_urls"] = json!(["https://10.0.1.1:2380"]);
    }
    let outcome = planned(moved(&[1]), &changed).unwrap();
    assert!(super::takes(&outcome, "start", HOSTS[1]));
}

#[test]
fn members_missing_in_the_inventory_are_a_warning() {
    let two = inventory(&[(HOSTS[1], json!({"etcd_seq": 2})), (HOSTS[2], json!({"etcd_seq": 3}))]);
    let outcome = planned(two, &members(|seen| seen["serving"] = json!(false))[1..]).unwrap();
    let lacks = |warning: &&String| {
        warning.contains("has 3 members, and the inventory lacks etcd-1") && warning.contains("etcd_rm_members")
    };
    assert_eq!(outcome.warnings.iter().filter(lacks).count(), 1, "{:?}", outcome.warnings);
    // Also without a query, if all members serve.
    let two = inventory(&[(HOSTS[1], json!({"etcd_seq": 2})), (HOSTS[2], json!({"etcd_seq": 3}))]);
    let settled = listing(|seen| {
        seen["cluster"] = Value::Null;
        seen["cluster_error"] = Value::Null;
    });
    let outcome = planned(two, &settled[1..]).unwrap();
    assert_eq!(outcome.warnings.iter().filter(lacks).count(), 1, "{:?}", outcome.warnings);
}

/// After a restore by etcd 3.4, the data also lists the members of the saved cluster.
#[test]
fn members_before_a_restore_do_not_count() {
    let observed = listing(|seen| {
        let known = seen["host"]["members"]["known"].as_array_mut().unwrap();
        let mut before = known.clone();
        for member in &mut before {
            member["id"] = json!(format!("0{}", member["id"].as_str().unwrap()));
        }
        known.splice(..0, before);
        (seen["cluster"], seen["cluster_error"]) = (Value::Null, Value::Null);
    });
    let outcome = planned(three(), &observed).unwrap();
    assert!(outcome.warnings.iter().all(|warning| !warning.contains("the inventory lacks")), "{:?}", outcome.warnings);
}

/// Without a query, a part of the cluster does not know the current member list.
#[test]
fn one_host_does_not_show_whether_the_cluster_is_down() {
    let observed = listing(|seen| seen["serving"] = json!(false));
    let mut inventory = three();
    inventory["hosts"][HOSTS[1]]["etcd_peer_port"] = json!(2390);
    let clusters = named(inventory).unwrap();
    let writes = |hosts: &[(&str, Value)]| {
        let observed: serde_json::Map<String, Value> =
            hosts.iter().map(|(host, value)| ((*host).to_owned(), at_first(value.clone()))).collect();
        run(json!({ "state": "start", "steps": steps(&["etcd_conf"]), "clusters": clusters, "observed": observed }))
    };
    assert!(writes(&observed).is_err());
    writes(&observed[1..2]).unwrap();
}
