//! The objects of a real API server, against kubectl.

use super::{Shell, single};
use etcd_testbed::{ApiServer, wait_for};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::PermissionsExt;

/// Gives the shell a `kubectl` for this server.
pub(super) fn add_kubectl(shell: &Shell, server: &ApiServer) {
    let kubectl = server.kubectl();
    let words = Vec::from_iter(
        [kubectl.get_program()].into_iter().chain(kubectl.get_args()).map(|word| word.to_string_lossy()),
    );
    std::fs::write(shell.path("kubectl"), format!("#!/bin/sh\nexec {} \"$@\"\n", words.join(" "))).unwrap();
    std::fs::set_permissions(shell.path("kubectl"), PermissionsExt::from_mode(0o755)).unwrap();
}

fn create_objects(shell: &Shell) {
    std::fs::write(shell.path("objects.yml"), include_str!("objects.yml")).unwrap();
    shell.ok(
        "openssl req -new -newkey ed25519 -nodes -keyout /dev/null -subj /CN=web 2>/dev/null | base64 -w0 >request",
    );
    shell.ok(r#"sed -i "s|REQUEST|$(cat request)|" objects.yml"#);
    // The custom objects fail until their definitions are served.
    wait_for("all objects", || {
        shell.run("./kubectl apply --server-side -f objects.yml 2>errors").code == 0 || {
            assert_eq!(shell.run("grep -v -e example.com -e CRDs -e ^Warning errors").out, "");
            false
        }
    });
}

/// The API version and the kind.
fn kind(object: &Value) -> [String; 2] {
    ["apiVersion", "kind"].map(|field| object[field].as_str().unwrap().to_owned())
}

fn every_kind_equals_that_of_kubectl(shell: &Shell) {
    // The server goes on to write some objects, so both read the same revision.
    let exported = shell.ok("quorum-etcd export s.db >/dev/null; quorum-etcd export - --from s.db");
    let lines = Vec::from_iter(exported.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()));
    let revision = shell.json("quorum-etcd verify s.db -o json")["results"][0]["revision"].take();
    assert_eq!(lines.iter().find(|line| line.get("unknown_fields").is_some()), None);

    let mut stored: BTreeMap<_, Vec<&Value>> = BTreeMap::new();
    lines
        .iter()
        .filter(|line| line.get("object").is_some())
        .for_each(|line| stored.entry(kind(&line["object"])).or_default().push(line));
    let listable = shell.json("./kubectl api-resources --verbs=watch -o json")["resources"].take();

    let mut compared = BTreeSet::new();
    for ([version, kind], lines) in &stored {
        let group = version.split_once('/').map_or("", |(group, _)| group);
        let is_its = |one: &&Value| one["kind"] == *kind && one["group"].as_str().unwrap_or_default() == group;
        // No client reads the server's own records, such as its allocated ports.
        let Some(resource) = listable.as_array().unwrap().iter().find(is_its) else { continue };
        let (root, name) = (if group.is_empty() { "api" } else { "apis" }, resource["name"].as_str().unwrap());
        compared.insert(kind.as_str());

        let listed = shell.run(&format!(
            "./kubectl get --raw '/{root}/{version}/{name}?resourceVersionMatch=Exact&resourceVersion={revision}'"
        ));
        if listed.code != 0 {
            // These are stored as JSON, in a version that is no longer served.
            assert!(
                ["APIService", "CustomResourceDefinition"].contains(&kind.as_str()),
                "{version} {kind}: {listed:?}"
            );
            lines.iter().for_each(|line| {
                assert_eq!(line["object"], serde_json::from_str::<Value>(line["value"].as_str().unwrap()).unwrap());
            });
            continue;
        }
        let items = serde_json::from_str::<Value>(&listed.out).unwrap()["items"].take();
        for line in lines {
            let mut ours = line["object"].clone();
            ours["metadata"]["resourceVersion"] = line["mod_revision"].to_string().into();
            let mut theirs = items
                .as_array()
                .unwrap()
                .iter()
                .find(|item| item["metadata"]["uid"] == ours["metadata"]["uid"])
                .unwrap()
                .clone();
            (theirs["apiVersion"], theirs["kind"]) = (json!(version), json!(kind));
            // Like the revision, the server adds the type of these templates when it reads them.
            for claim in
                ours.pointer_mut("/spec/volumeClaimTemplates").and_then(Value::as_array_mut).into_iter().flatten()
            {
                (claim["apiVersion"], claim["kind"]) = (json!("v1"), json!("PersistentVolumeClaim"));
            }
            assert_eq!(ours, theirs, "\n{ours}\n{theirs}");
        }
    }

    let all = listable.as_array().unwrap().iter().map(|resource| resource["kind"].as_str().unwrap());
    assert_eq!(BTreeSet::from_iter(all.filter(|kind| !compared.contains(kind))), BTreeSet::from(["Vault"]));
}

fn get_prints_what_kubectl_prints(shell: &Shell) {
    for (object, flags) in
        [("deployment/web", ""), ("pod/web", "--show-managed-fields"), ("widgets.example.com/web", "")]
    {
        let theirs =
            shell.ok(&format!("./kubectl get -n shop {object} {flags} -o json | jq 'del(.metadata.resourceVersion)'"));
        assert_eq!(shell.ok(&format!("quorum-etcd get -n shop {object} {flags} -o json | jq .")), theirs);
    }
    shell.refuses(
        "quorum-etcd get -n shop vaults.example.com/web",
        "is encrypted by the API server, with aescbc:v1:key1",
    );
}

fn deleted_objects_return_through_kubectl(shell: &Shell) {
    let read =
        "./kubectl get -n shop deployment/web configmap/web -o json | jq '.items[] | [.spec, .data, .binaryData]'";
    let (before, revision) = (shell.ok(read), shell.revision());
    shell.ok("./kubectl scale -n shop deployment/web --replicas 7");
    for command in [format!("diff {revision} -n shop"), "history -n shop deployment/web".to_owned()] {
        let shown = shell.ok(&format!("quorum-etcd {command} --values"));
        assert!(
            shown.contains("  -   replicas: 2\n  +   replicas: 7\n") && !shown.contains("managedFields"),
            "{shown}"
        );
    }

    shell.ok("./kubectl delete -n shop deployment/web configmap/web");
    for object in ["deployment/web", "configmap/web"] {
        shell.ok(&format!("quorum-etcd get -n shop {object} --at {revision} | ./kubectl apply -f -"));
    }
    assert_eq!(shell.ok(read), before);
}

/// No controller runs, so etcdctl does what follows the deletion of a namespace.
fn objects_of_a_deleted_namespace_return_only_with_it(shell: &Shell) {
    let revision = shell.revision();
    shell.ok("etcdctl del /registry/configmaps/shop/web; etcdctl del /registry/namespaces/shop");

    let history = shell.ok("quorum-etcd history -n shop");
    assert!(history.contains("Namespace shop was deleted") && !history.contains("undo:"), "{history}");
    let plan = shell.ok(&format!("quorum-etcd put-back /registry/configmaps/ --at {revision} --dry-run"));
    assert!(plan.contains("NOTE: namespace shop does not exist"), "{plan}");
}

#[test]
fn objects_are_those_of_kubectl_with_kubernetes() {
    let (cluster, shell) = single();
    let server = ApiServer::start(&cluster);
    add_kubectl(&shell, &server);
    create_objects(&shell);

    every_kind_equals_that_of_kubectl(&shell);
    get_prints_what_kubectl_prints(&shell);
    deleted_objects_return_through_kubectl(&shell);
    objects_of_a_deleted_namespace_return_only_with_it(&shell);
}
