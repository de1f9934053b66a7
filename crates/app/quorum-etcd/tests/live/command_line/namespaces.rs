//! The questions about a namespace, with real controllers and encryption at rest.

use super::kubernetes::add_kubectl;
use super::{Shell, single};
use etcd_testbed::{ApiServer, wait_for};

/// One name stands for three secrets.
const ENCRYPTION: &str = "
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aesgcm: {keys: [{name: new, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3}, {name: old, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}
      - aescbc: {keys: [{name: new, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}
      - identity: {}
  - resources: [configmaps]
    providers: [{secretbox: {keys: [{name: new, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}}]
  - resources: [widgets.example.com]
    providers: [{aescbc: {keys: [{name: new, secret: ZmVkY2JhOTg3NjU0MzIxMGZlZGNiYTk4NzY1NDMyMTA=}]}}]
";
const DECRYPT: &str = "--encryption-config encryption.yml";

/// What a user has set, and how many pods the controllers have made of it.
const STATE: &str = "./kubectl get namespace/shop secret/db configmap/web service/web deployment/web widget/blue -n shop -o json | \
    jq '.items[] | [.metadata.labels, .data, .spec] | del(.[2].clusterIP, .[2].clusterIPs)'; \
    ./kubectl get -n shop service/dns widget/blue configmap/large -o json | jq '.items[] | [.spec.clusterIP, .status, .data]' | cksum; \
    ./kubectl get pods -n shop -o name | wc -l";

fn wait_for_pods(shell: &Shell) {
    wait_for("the pods", || shell.ok("./kubectl get pods -n shop -o name").lines().count() == 3);
}

fn grep_finds_a_string_in_a_secret(shell: &Shell) {
    let found = shell.ok(&format!("quorum-etcd grep -F 10.0.3.7 {DECRYPT}"));
    assert_eq!(found, "/registry/configmaps/shop/web\n/registry/secrets/shop/db\n");
    let found = shell.ok(&format!("quorum-etcd grep -i OPENSESAME -n shop --values {DECRYPT}"));
    assert_eq!(found, "/registry/secrets/shop/db\n  data.url: postgres://shop:opensesame@10.0.3.7/shop\n");

    let blind = shell.run("quorum-etcd grep opensesame");
    assert!(
        blind.code == 2 && blind.err.contains("were not searched") && blind.err.contains("--encryption-config"),
        "{blind:?}"
    );
}

fn each_provider_is_decrypted_wherever_values_are_read(shell: &Shell) {
    for object in ["secret/db", "cm/web", "wg/blue", "Widget/blue"] {
        let theirs = shell.ok(&format!("./kubectl get -n shop {object} -o json | jq 'del(.metadata.resourceVersion)'"));
        assert_eq!(shell.ok(&format!("quorum-etcd get -n shop {object} {DECRYPT} -o json | jq .")), theirs);
    }
    shell.ok("sed s/MDEy/MTEy/g encryption.yml >other.yml");
    shell.refuses(
        "quorum-etcd get -n shop secret/db --encryption-config other.yml",
        "no key of --encryption-config fits",
    );

    let revision = shell.revision();
    shell.ok(r#"./kubectl patch -n shop wg/blue --type merge --patch '{"spec": {"size": 4}}'"#);
    let put_back = format!("put-back --at {revision} --overwrite --dry-run --object");
    for command in ["history", &format!("diff {revision} --object"), &put_back] {
        let shown = shell.ok(&format!("quorum-etcd {command} wg/blue -n shop --values {DECRYPT}"));
        assert!(shown.contains("size: 3") && shown.contains("size: 4"), "{command}: {shown}");
    }
}

fn top_names_a_planted_writer(shell: &Shell) {
    let top = shell.json(&format!(
        "head -c 20000 /dev/zero | tr '\\0' x >large
        while [[ ! -e stop ]]; do ./kubectl annotate -n shop service/web --overwrite --field-manager=planted a=$RANDOM$(<large); done >/dev/null &
        until quorum-etcd top --for 3s -o json {DECRYPT} >top.json && grep -q planted top.json || ((SECONDS > 90)); do :; done
        touch stop; wait; ./kubectl annotate -n shop service/web a- >/dev/null; cat top.json"
    ));
    let first = ["resources", "namespaces", "managers"].map(|kind| top[kind][0]["name"].as_str().unwrap());
    assert_eq!(first, ["services", "shop", "planted"], "{top}");
}

fn a_deleted_namespace_returns_from_a_backup(shell: &Shell) {
    shell.ok("seq 100000 >numbers; ./kubectl create configmap large -n shop --from-file numbers");
    let before = shell.ok(STATE);
    shell.ok("quorum-etcd backup --to backups; ./kubectl delete namespace shop --timeout 90s");
    shell.refuses(&format!("quorum-etcd export shop --format yaml -n shop {DECRYPT}"), "has no namespace shop");
    shell.refuses("quorum-etcd export shop --format yaml -n shop --from backups", "--encryption-config");

    let exported =
        shell.ok(&format!("test ! -e shop; quorum-etcd export shop --format yaml -n shop --from backups {DECRYPT}"));
    assert!(exported.contains("3 pods, 1 replicasets") && exported.contains("shop has 9 objects"), "{exported}");
    assert_eq!(shell.ok("find shop -perm /077"), "");
    shell.ok(exported
        .lines()
        .last()
        .unwrap()
        .split_once("them: ")
        .map(|(_, command)| format!("./{command}"))
        .unwrap()
        .as_str());
    wait_for_pods(shell);
    assert_eq!(shell.ok(STATE), before);

    // These exist again, with other UIDs.
    for object in ["deploy/web", "svc/web", "job/import"] {
        shell.ok(&format!("quorum-etcd get -n shop {object} --from backups | ./kubectl apply -f -"));
    }
}

#[test]
fn a_namespace_is_searched_and_brought_back_with_kubernetes() {
    let (cluster, shell) = single();
    let mut server = ApiServer::start_encrypting(&cluster, ENCRYPTION);
    server.start_controllers();
    add_kubectl(&shell, &server);
    std::fs::write(shell.path("encryption.yml"), ENCRYPTION).unwrap();
    std::fs::write(shell.path("shop.yml"), include_str!("shop.yml")).unwrap();
    // The custom object fails until its definition is served.
    wait_for("all objects", || shell.run("./kubectl apply --server-side -f shop.yml").code == 0);
    wait_for_pods(&shell);

    grep_finds_a_string_in_a_secret(&shell);
    each_provider_is_decrypted_wherever_values_are_read(&shell);
    top_names_a_planted_writer(&shell);
    a_deleted_namespace_returns_from_a_backup(&shell);
}
