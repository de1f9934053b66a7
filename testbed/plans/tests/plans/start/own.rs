//! Which member a host is, or was, and the token of its cluster.

use super::{
    HOSTS, at_first, cluster_id, fresh, holder, live, member_id, planned, refused, run, settle, steps, three, warned,
};
use etcd_errors::Code;
use proptest::prelude::*;
use serde_json::{Value, json};

fn noted(mut seen: Value, index: usize, contradiction: &str) -> Value {
    seen["note"] = json!({ "member_id": format!("{:x}", member_id(index)), "cluster_id": cluster_id(),
                           "current": false, "contradiction": contradiction });
    seen
}

fn configured(mut seen: Value, state: &str, token: &str) -> Value {
    seen["configured"] = json!({ "initial_cluster_state": state, "initial_cluster_token": token });
    seen
}

fn all(seen: impl Fn(usize) -> Value) -> [(&'static str, Value); 3] {
    [0, 1, 2].map(|index| (HOSTS[index], seen(index)))
}

fn found_all_the_same() -> Value {
    let mut inventory = three();
    for host in HOSTS {
        inventory["hosts"][host]["etcd_force"] = json!("bootstrap");
    }
    inventory
}

/// The `initial-cluster-token` of each host in an accepted run.
fn tokens(inventory: Value, observed: &[(&str, Value)]) -> Vec<String> {
    let host_plans = planned(inventory, observed).unwrap().values["hosts"].clone();
    host_plans.as_object().unwrap().values().map(|host| host["token"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_former_member_never_creates_a_cluster() {
    type Evidence = fn(usize) -> Value;
    let evidence: [(&str, Evidence); 4] = [
        ("/etc/etcd/member.json", |index| noted(fresh(), index, "absent")),
        ("is that of a cluster that exists", |_| configured(fresh(), "existing", "etcd")),
        ("its note cannot be read, torn", |_| {
            let mut seen = fresh();
            seen["note"] = json!({ "error": "torn" });
            seen
        }),
        ("its configuration cannot be read, torn", |_| {
            let mut seen = fresh();
            seen["configured"] = json!({ "error": "torn" });
            seen
        }),
    ];
    let ways = ["./etcd-recover.yml", "./etcd-restore.yml -e etcd_snapshot=latest", "-e etcd_force=bootstrap"];
    for (what, seen) in evidence {
        let wanted: Vec<&str> = ways.into_iter().chain([what, HOSTS[0], HOSTS[1], HOSTS[2]]).collect();
        refused(planned(three(), &all(seen)), &[Code::FormerMember], &wanted);
        // One of them is enough, whatever the others are.
        refused(
            planned(three(), &all(|index| if index == 1 { seen(1) } else { fresh() })),
            &[Code::FormerMember],
            &[what, HOSTS[1]],
        );
        assert!(planned(found_all_the_same(), &all(seen)).is_ok());
        // If nothing is started, it is a warning, and nothing is created that a former member would not have.
        let outcome = warned(three(), &all(seen));
        assert!(outcome.warnings.iter().any(|warning| warning.contains(what)), "{:?}", outcome.warnings);
        let host_plan = &outcome.values["hosts"][HOSTS[0]];
        assert_eq!(host_plan["initial_cluster_state"], "existing");
        assert!(host_plan["keeps"][0].as_str().is_some_and(|path| !path.starts_with("/etc/")), "{host_plan}");
        assert_eq!(host_plan["deletes"], json!([]));
    }
}

#[test]
fn an_interrupted_creation_keeps_its_token() {
    let begun = |index: usize| if index == 1 { configured(fresh(), "new", "etcd-one") } else { fresh() };
    assert_eq!(tokens(three(), &all(begun)), ["etcd-one"; 3]);
    let half = |index: usize| {
        let token = ["etcd-one", "etcd", "etcd-two"][index];
        configured(if index == 1 { holder(1, false) } else { fresh() }, "new", token)
    };
    assert_eq!(tokens(three(), &all(half)), ["etcd"; 3], "the token of a member with data is used");
}

#[test]
fn new_members_get_the_clusters_token() {
    for token in ["etcd", "etcd-one"] {
        let seen = |index: usize| {
            if index == 2 {
                return fresh();
            }
            let mut seen = configured(holder(index, true), "existing", token);
            settle(&mut seen);
            seen["cluster"] = live([true, true, false]);
            seen
        };
        let mut inventory = three();
        inventory["hosts"][HOSTS[2]]["etcd_init"] = json!("existing");
        assert_eq!(tokens(inventory, &all(seen)), [token; 3]);
        // Without any data, and without a new cluster.
        let host_plans = warned(three(), &all(|_| configured(fresh(), "existing", token))).values["hosts"].clone();
        assert_eq!(host_plans[HOSTS[0]]["token"], token);
    }
}

#[test]
fn the_token_of_the_inventory_is_used() {
    let mut inventory = three();
    for host in HOSTS {
        inventory["hosts"][host]["etcd_config_extra"] = json!({ "initial-cluster-token": "blue" });
    }
    assert_eq!(tokens(inventory.clone(), &all(|_| fresh())), ["blue"; 3]);
    assert_eq!(tokens(inventory, &all(|_| configured(fresh(), "new", "etcd-one"))), ["blue"; 3]);
}

#[test]
fn data_of_another_member_is_not_started() {
    let observed = all(|index| if index == 1 { noted(holder(0, true), 1, "other") } else { holder(index, true) });
    refused(
        planned(three(), &observed),
        &[Code::ForeignData, Code::RecordMismatch],
        &["/data/etcd of 10.0.0.2 holds the data of member", "but 10.0.0.2 is member", "rm /etc/etcd/member.json"],
    );
    // An old copy under a mount point is not its data either.
    let mut beneath = noted(holder(1, true), 1, "unmounted");
    beneath["data"]["unmounted"] = json!("/data");
    let observed = all(|index| if index == 1 { beneath.clone() } else { holder(index, true) });
    let next = "remove it from /etc/fstab, and delete the host's record: rm /etc/etcd/member.json on 10.0.0.2";
    refused(
        planned(three(), &observed),
        &[Code::DiskNotMounted],
        &["/data of 10.0.0.2 should be mounted and is not", next],
    );
}

#[test]
fn a_host_that_becomes_another_member_loses_its_record() {
    let seen = |index: usize| {
        if index == 2 {
            noted(fresh(), 2, "absent")
        } else {
            let mut seen = holder(index, true);
            seen["cluster"] = live([true, true, false]);
            seen
        }
    };
    let mut inventory = three();
    inventory["hosts"][HOSTS[2]]["etcd_init"] = json!("existing");
    let host_plans = planned(inventory, &all(seen)).unwrap().values["hosts"].clone();
    assert_eq!(host_plans[HOSTS[2]]["deletes"][0]["path"], "/etc/etcd/member.json");
    assert_eq!(host_plans[HOSTS[0]]["deletes"], json!([]));
    let founded = planned(found_all_the_same(), &all(|index| noted(fresh(), index, "absent"))).unwrap();
    assert_eq!(founded.values["hosts"][HOSTS[0]]["deletes"][0]["path"], "/etc/etcd/member.json");
}

proptest! {
    /// New clusters never have the same token, whatever was there before. All hosts of one have the same. Check mode does not invent any.
    #[test]
    fn new_clusters_have_different_tokens(was in proptest::collection::vec(any::<bool>(), 3)) {
        let observed = all(|index| if was[index] { configured(fresh(), "existing", "etcd-old") } else { fresh() });
        let [one, other] = [(); 2].map(|()| tokens(found_all_the_same(), &observed));
        prop_assert!(one != other && one.iter().all(|token| token.starts_with("etcd-") && token != "etcd-old"));
        prop_assert_eq!(&vec![one[0].clone(); 3], &one);
        let clusters = run(three()).unwrap().values["clusters"].clone();
        let observed: serde_json::Map<String, Value> =
            HOSTS.iter().map(|host| ((*host).to_owned(), at_first(fresh()))).collect();
        let preview = super::previewed(json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true }));
        prop_assert_eq!(&preview.values["hosts"][HOSTS[0]]["token"], "etcd-UNIQUE");
    }
}
