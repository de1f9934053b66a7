//! Clusters that others have installed: the inventory that describes them, and their takeover.

use crate::run::{Run, call, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdAdopt;
use serde_json::{Value, json};
use test_case::test_case;

/// Members with http that a unit starts with flags, and the inventory that the recordings have.
fn foreign() -> Run {
    crate::hardening::plain().edit(|_, facts| facts["host"]["processes"]["known"][0]["config_file"] = Value::Null)
}

/// What `etcd_adopt` registers on these hosts, after a change of each instance.
pub(crate) fn instances(change: impl Fn(&mut Value)) -> Value {
    let run = foreign();
    let result = |host: &str| {
        let facts = run.recording.result(host, "member")["etcd"].take();
        let config = json!({
            "name": facts["cluster"]["local_member"]["name"], "data-dir": "/data/etcd", "election-timeout": 5000, "snapshot-count": 5000,
            "listen-client-urls": format!("http://{host}:2379,http://127.0.0.1:2379"), "advertise-client-urls": format!("http://{host}:2379"),
            "listen-peer-urls": format!("http://{host}:2380"), "initial-cluster-token": "theirs",
        });
        let mut instance = json!({
            "unit": "etcd.service", "managed": false, "drop_ins": [], "static_pod": false, "binary": null, "version": facts["version"],
            "data_dir": "/data/etcd", "member_id": facts["data"]["member_id"], "cluster_id": facts["data"]["cluster_id"], "config": config,
            "untranslated": [], "members": facts["host"]["members"]["known"], "learner": false, "authentication": { "known": true },
        });
        change(&mut instance);
        (host.to_owned(), json!({ "etcd": [instance] }))
    };
    Value::Object(HOSTS.into_iter().map(result).collect())
}

pub(crate) fn describe(run: &Run, instances: &Value) -> Result<Outcome, Failure> {
    call::<EtcdAdopt>(json!({ "state": "described", "observed": instances, "dest": run.path("adopted.yml") }))
}

/// The run with the inventory that was written for these instances.
pub(crate) fn described(instances: &Value) -> Run {
    let mut run = foreign();
    let text = describe(&run, instances).accepted()["inventory"].take();
    let group = etcd_config::file::parse(text.as_str().unwrap()).unwrap()["etcd"].take();
    run.hosts = group["hosts"].as_object().cloned().unwrap();
    for own in run.hosts.values_mut() {
        *own = merged(group["vars"].clone(), own);
    }
    run
}

#[test]
fn the_written_inventory_is_accepted_for_a_takeover() {
    let instances = instances(|_| ());
    let plan = described(&instances).take_over(&instances).accepted();
    let steps: Vec<(&Value, &Value)> =
        plan["steps"].as_array().unwrap().iter().map(|step| (&step["name"], &step["hosts"])).collect();
    let changes: Vec<_> = steps.into_iter().filter(|(name, _)| *name == "snapshot" || *name == "take_over").collect();
    // The first host has the leader.
    assert_eq!(
        json!(changes),
        json!([["snapshot", [SECOND]], ["take_over", [SECOND]], ["take_over", [THIRD]], ["take_over", [FIRST]]])
    );
    assert_eq!(plan["tokens"][FIRST], "theirs");
    says(&plan["warnings"], &["etcdctl refuses options", "unset ${!ETCDCTL_@}"]);
}

#[test]
fn a_takeover_warns_if_a_restart_costs_the_quorum() {
    let instances = instances(|_| ());
    let run = described(&instances);
    assert!(!run.take_over(&instances).accepted()["warnings"].to_string().contains("fewer than three voters"));
    let plan = run.set_on(THIRD, json!({ "etcd_learner": true })).take_over(&instances).accepted();
    says(&plan["warnings"], &["fewer than three voters, so it does not serve while one restarts"]);
}

/// Gives an instance TLS, with http on loopback and settings that protect it.
fn protect(instance: &mut Value) {
    *instance = serde_json::from_str(&instance.to_string().replace("http://192", "https://192")).unwrap();
    let tls = json!({ "cert-file": "/pki/crt", "key-file": "/pki/key", "trusted-ca-file": "/pki/ca", "client-cert-auth": true });
    let more = json!({ "client-transport-security": tls, "peer-transport-security": tls, "tls-min-version": "TLS1.3" });
    instance["config"] = merged(instance["config"].take(), &more);
}

#[test]
fn a_host_that_is_added_to_the_written_inventory_is_protected_like_the_others() {
    let outcome = describe(&foreign(), &instances(protect)).accepted();
    says(&outcome["report"], &["take them over: "]);
    let group = etcd_config::file::parse(outcome["inventory"].as_str().unwrap()).unwrap()["etcd"].take();
    let run = described(&instances(protect)).set_on("192.0.2.14", group["vars"].clone());
    let inventory = run.inventory().accepted();
    let config = |host: &str| &inventory["hosts"][host]["configuration"]["config"];
    assert_eq!(config(FIRST)["listen-client-urls"], "http://127.0.0.1:2379,https://192.0.2.11:2379");
    let new = config("192.0.2.14");
    assert_eq!(new["listen-client-urls"], "https://192.0.2.14:2379,https://127.0.0.1:2379");
    assert_eq!(new["client-transport-security"]["client-cert-auth"], true);
    assert_eq!(new["tls-min-version"], "TLS1.3");
}

#[test]
fn no_takeover_is_recommended_that_would_refuse_a_certificate() {
    let mut instances = instances(protect);
    instances[SECOND]["etcd"][0]["unusable"] = json!(["/pki/crt: it is too weak"]);
    let outcome = describe(&foreign(), &instances).accepted();
    says(&outcome["report"], &["192.0.2.12: cannot be taken over with /pki/crt: it is too weak", "set up backups"]);
    assert!(!outcome["report"].to_string().contains("take them over"));
}

#[test]
fn an_inventory_that_the_playbooks_would_refuse_is_reported() {
    let mut instances = instances(|_| ());
    instances[FIRST]["etcd"][0]["config"]["election-timeout"] = json!(2000);
    let outcome = describe(&foreign(), &instances).accepted();
    says(&outcome["warnings"], &["the playbooks refuse this inventory", "etcd_election_timeout is 2000 and 5000"]);
    assert!(!outcome["report"].to_string().contains("take them over"));
}

#[test_case(json!({ "kind": "static_pod", "path": "/etc/kubernetes/manifests/etcd.yaml" }), "start the kubelet"; "a manifest")]
#[test_case(json!({ "kind": "unit", "name": "kv.service" }), "systemctl start kv.service"; "a unit")]
#[test_case(json!({ "kind": "k3s", "path": "/var/lib/rancher" }), "k3s etcd-snapshot"; "k3s")]
fn members_of_another_installer_are_left_alone_while_they_are_down(installer: Value, next: &str) {
    let run = Run::on("stopped").edit(|_, facts| facts["host"]["installer"] = installer.clone());
    for refusal in [run.converge(), run.remove(), run.recover()] {
        refusal.refused(&[Code::NotTakenOver], &[next]);
    }
    let status = run.status().accepted().to_string();
    assert!(status.contains(next) && !status.contains("start it with ./etcd.yml"), "{status}");
}

#[test]
fn jobs_do_not_depend_on_whether_a_foreign_member_runs() {
    let run = described(&instances(|_| ())).edit(|host, facts| {
        if host == FIRST {
            facts["serving"] = json!(false);
            facts["host"]["processes"]["known"] = json!([]);
            facts["host"]["installer"] = json!({ "kind": "static_pod", "path": "/etcd.yaml" });
        }
    });
    run.backup().accepted();
}

#[test]
fn a_stopped_timer_of_a_foreign_member_is_started_without_applying_defaults() {
    let run = described(&instances(|_| ())).edit(|_, facts| {
        let mut timer = facts["unit"].clone();
        (timer["name"], timer["active_state"]) = (json!("etcd-drill.timer"), json!("inactive"));
        facts["timers"] = json!([{ "job": "drill", "timer": timer, "service": facts["unit"], "missing": [] }]);
    });
    let report = run.status().accepted()["report"].to_string();
    assert!(report.contains("is inactive: systemctl enable --now etcd-drill.timer there"), "{report}");
}

#[test]
fn k3s_is_named() {
    let observed = json!({ FIRST: { "etcd": [], "installer": { "kind": "k3s", "path": "/var/lib/rancher" } } });
    let message = describe(&foreign(), &observed).refused(&[Code::NothingToAdopt], &["a part of k3s"]);
    assert!(!message.contains("start etcd"), "{message}");
}

#[test]
fn a_port_that_serves_only_grpc_is_not_scraped() {
    let run = Run::on("healthy").with(json!({ "role": "etcd_monitor" }));
    let listening = |metrics: &str| {
        let extra = json!({ "listen-client-http-urls": "https://127.0.0.1:2382", "listen-metrics-urls": metrics });
        run.set(json!({ "etcd_config_extra": extra })).inventory()
    };
    listening("http://127.0.0.1:2381").refused(&[Code::InvalidConfig], &["serves only gRPC", "listen-metrics-urls"]);
    listening("http://0.0.0.0:2381").accepted();
}

#[test]
fn a_takeover_ends_no_renewals_unasked() {
    let instances = instances(|instance| instance["unfollowed"] = json!(["/pki/crt"]));
    let run = described(&instances);
    run.take_over(&instances).refused(&[Code::TakeoverDiffers], &["renewal of /pki/crt", "let the user etcd read"]);
    run.force("settings").take_over(&instances).accepted();
}

#[test]
fn a_log_that_etcd_could_not_write_stops_the_takeover_while_the_inventory_has_it() {
    let instances = instances(|instance| {
        instance["config"]["log-outputs"] = json!(["/var/log/kv.log"]);
        instance["denied"] =
            json!([{ "path": "/var/log/kv.log", "writes": true, "remedy": "chgrp etcd /var/log/kv.log" }]);
    });
    let run = described(&instances).force("settings");
    let refused = run.take_over(&instances);
    refused.refused(&[Code::TakeoverImpossible; 3], &["cannot write /var/log/kv.log", "chgrp etcd /var/log/kv.log"]);
    described(&self::instances(|_| ())).force("settings").take_over(&instances).accepted();
}

#[test]
fn only_a_takeover_changes_them() {
    let run = described(&instances(|_| ()));
    run.converge().refused(&[Code::NotTakenOver], &["./etcd-adopt.yml -l etcd -t etcd_takeover"]);
    run.remove().refused(&[Code::NotTakenOver], &[]);
    run.recover().refused(&[Code::NotTakenOver], &[]);
    run.maintain("etcd_stop").refused(&[Code::NotTakenOver], &[]);
    run.backup().accepted();
}

#[test_case("etcd_authentication", json!(false), "etcd_authentication must be true"; "authentication")]
#[test_case("etcd_peer_port", json!(3380), "has the peer URL http://192.0.2.11:2380"; "peer URL")]
fn a_takeover_keeps_what_others_depend_on(name: &str, value: Value, cause: &str) {
    let instances = instances(|_| ());
    described(&instances)
        .set(json!({ name: value }))
        .force("settings")
        .take_over(&instances)
        .refused(&[Code::TakeoverDiffers], &[cause]);
}

#[test]
fn settings_are_dropped_only_by_force() {
    let instances = instances(|instance| instance["untranslated"] = json!(["client-crl-file"]));
    says(
        &describe(&foreign(), &instances).accepted()["report"],
        &["not carried over: the setting client-crl-file", "etcd_force=settings"],
    );
    let run = described(&instances).set(json!({ "etcd_heartbeat_interval": 150 }));
    run.take_over(&instances)
        .refused(&[Code::TakeoverDiffers], &["heartbeat-interval, client-crl-file", "-e etcd_force=settings"]);
    run.force("settings").take_over(&instances).accepted();
}

#[test]
fn static_pods_and_parts_of_a_cluster_are_not_taken_over() {
    let (pods, units) = (instances(|instance| instance["static_pod"] = json!(true)), instances(|_| ()));
    described(&pods).take_over(&pods).refused(&[Code::TakeoverImpossible], &["it is a static pod", "backups"]);
    described(&units).limit(&[FIRST]).take_over(&units).refused(&[Code::TakeoverImpossible], &["run it for all hosts"]);
}

#[test]
fn a_member_of_another_tool_belongs_to_its_cluster_without_data() {
    let mut all = instances(|instance| *instance = merged(instance.take(), &json!({ "tool": "Chef", "unit": null })));
    let (empty, url) = (&mut all[FIRST]["etcd"][0], format!("http://{FIRST}:2380"));
    *empty = merged(empty.take(), &json!({ "member_id": "", "cluster_id": "", "members": [] }));
    empty["config"]["initial-cluster"] = format!("etcd-1={url}").into();
    empty["config"]["initial-advertise-peer-urls"] = url.into();

    let report = describe(&Run::on("http"), &all).accepted()["report"].to_string();
    assert!(report.contains("cluster etcd has the members") && report.contains("only another tool"), "{report}");
    assert!(!report.contains("none of these hosts") && !report.contains("systemd"), "{report}");
}

#[test]
fn no_takeover_is_advised_for_a_static_pod_that_is_not_like_kubeadms() {
    let beside_a_pod = described(&instances(|_| ())).edit(|_, facts| {
        facts["host"]["installer"] = json!({ "kind": "static_pod", "path": "/etcd.yaml" });
    });
    beside_a_pod.converge().refused(&[Code::NotTakenOver], &["-t etcd_takeover"]);

    let in_a_pod = beside_a_pod.edit(|_, facts| facts["host"]["processes"]["known"][0]["unit"] = Value::Null);
    let refusal = in_a_pod.converge().refused(&[Code::NotTakenOver], &["the static pod /etcd.yaml"]);
    for text in [refusal, in_a_pod.status().accepted()["report"].to_string()] {
        assert!(text.contains("the tool that wrote that file") && !text.contains("etcd_takeover"), "{text}");
    }
}

#[test]
fn no_inventory_is_empty_overwritten_or_a_template() {
    let run = foreign();
    describe(&run, &json!({ FIRST: { "etcd": [] } })).refused(&[Code::NothingToAdopt], &["no member runs there"]);
    let template = instances(|instance| instance["config"]["name"] = json!("{{ 1 }}"));
    describe(&run, &template).refused(&[Code::NothingToAdopt], &["as a template"]);
    assert!(describe(&run, &instances(|_| ())).unwrap().changed);
    assert!(!describe(&run, &instances(|_| ())).unwrap().changed);
    let other = instances(|instance| instance["config"]["heartbeat-interval"] = json!(200));
    describe(&run, &other).refused(&[Code::NothingToAdopt], &["has another content", "etcd_adopt_inventory="]);
}

#[test]
fn a_second_instance_is_left_alone_but_keeps_its_release() {
    let run = Run::on("healthy").edit(|_, facts| {
        let processes = &mut facts["host"]["processes"]["known"];
        let mut events: Value =
            serde_json::from_str(&processes[0].to_string().replace(":2379", ":2383").replace(":2380", ":2382"))
                .unwrap();
        events = crate::run::merged(
            events,
            &json!({ "unit": "etcd-events.service", "place": "elsewhere", "config_file": null }),
        );
        events["command"] = json!(["/usr/local/bin/etcd"]);
        processes.as_array_mut().unwrap().push(events);
    });
    assert_eq!(run.converge().accepted()["steps"], json!([]));
    let run = run.set(json!({ "etcd_install_method": "archive", "etcd_archive": "https://example.com/etcd-v{version}.tar.gz", "etcd_version": "3.5.40" }));
    run.upgrade().refused(&[Code::SharedExecutable], &["etcd-events.service on 192.0.2.11", "-e etcd_force=release"]);
    run.force("release").upgrade().accepted();
}
