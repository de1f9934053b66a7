//! Certificate authorities: lost ones, other ones, and the certificates that they issue.

use super::{HOSTS, fresh, holder, live, refused, run, settle, steps, three};
use crate::call;
use ansible_protocol::{Module, read_arguments};
use etcd_errors::{Code, Failure};
use etcd_facts::{Context, Outcome};
use etcd_modules::{EtcdCert, EtcdInventory};
use serde_json::{Value, json};
use std::path::Path;

/// Creates a CA below the directory, and returns it as `etcd_info` describes the issuer of a certificate.
pub(super) fn make(pki: &Path) -> Value {
    let dir = pki.join("ca");
    let options = json!({ "state": "authority", "ca_dirs": [dir] });
    let (arguments, _) = read_arguments(&EtcdCert::SPEC, options.as_object().cloned().unwrap());
    let params = serde_json::from_value(Value::Object(arguments.unwrap().options)).unwrap();
    let made = EtcdCert::run(params, &Context::default()).unwrap();
    let fingerprint = made.values["authorities"][dir.to_str().unwrap()]["fingerprint_sha256"].clone();
    json!({ "description": format!("\"CN=quorum.etcd CA\" ({})", fingerprint.as_str().unwrap()), "fingerprint": fingerprint })
}

fn certified(mut seen: Value, issuer: &Value) -> Value {
    seen["certificate"] = json!({ "valid": true, "issued_by": issuer });
    seen
}

fn serving(index: usize, issuer: &Value) -> Value {
    let mut seen = certified(holder(index, true), issuer);
    settle(&mut seen);
    seen
}

/// A run of role etcd with this directory and these facts of the first hosts.
fn certify(inventory: Value, pki: &Path, force: &str, observed: &[Value]) -> Result<Outcome, Failure> {
    certify_hosts(inventory, pki, force, &Vec::from_iter(0..observed.len()), observed)
}

fn certify_hosts(
    mut inventory: Value,
    pki: &Path,
    force: &str,
    hosts: &[usize],
    observed: &[Value],
) -> Result<Outcome, Failure> {
    inventory["pki_dir"] = json!(pki);
    inventory["configures"] = true.into();
    for host in HOSTS {
        if let Some(variables) = inventory["hosts"].get_mut(host) {
            variables["etcd_force"] = force.into();
        }
    }
    // Read each time, for tests change the directory.
    let clusters = call::<EtcdInventory>(inventory, &Context::default())?.values["clusters"].clone();
    let observed: serde_json::Map<String, Value> =
        hosts.iter().zip(observed).map(|(host, seen)| (HOSTS[*host].to_owned(), seen.clone())).collect();
    run(
        json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true }),
    )
}

#[test]
fn a_lost_authority_is_not_replaced_while_members_have_certificates() {
    let dir = tempfile::tempdir().unwrap();
    let issuer = make(&dir.path().join("old"));
    let all: Vec<Value> = (0..3).map(|index| serving(index, &issuer)).collect();
    let lost = dir.path().join("lost");
    refused(
        certify(three(), &lost, "", &all),
        &[Code::CaMissing],
        &[
            "the CA of cluster etcd, \"CN=quorum.etcd CA\"",
            "lost/ca",
            "put its ca.key and ca.crt back there",
            "-e etcd_force=new_ca",
        ],
    );
    assert!(certify(three(), &lost, "new_ca", &all).is_ok());
    refused(
        certify(three(), &lost, "new_ca", &all[..2]),
        &[Code::CaMissing],
        &["10.0.0.3 are unreachable or left out by -l"],
    );
    // A host that joins a running cluster sees no certificate.
    let mut joining = three();
    joining["hosts"][HOSTS[0]]["etcd_init"] = "existing".into();
    let mut seen = fresh();
    seen["cluster"] = live([true; 3]);
    refused(
        certify(joining, &lost, "", &[seen]),
        &[Code::CaMissing, Code::DataLost],
        &["that its members trust, is not in"],
    );
    assert!(!lost.exists());
}

#[test]
fn a_new_cluster_gets_an_authority() {
    let dir = tempfile::tempdir().unwrap();
    assert!(certify(three(), dir.path(), "", &[fresh(), fresh(), fresh()]).is_ok());
}

#[test]
fn running_members_keep_their_authority() {
    let dir = tempfile::tempdir().unwrap();
    let (old, new) = (dir.path().join("old"), dir.path().join("new"));
    let issuer = make(&old);
    make(&new);
    let all: Vec<Value> = (0..3).map(|index| serving(index, &issuer)).collect();
    assert!(certify(three(), &old, "", &all).is_ok());
    let way = "ssh 10.0.0.1 cat /etc/etcd/ca.crt >> ";
    refused(
        certify(three(), &new, "", &all),
        &[Code::ForeignCa],
        &["10.0.0.1, 10.0.0.2, 10.0.0.3 were issued by another CA", way],
    );
    refused(
        certify(three(), &new, "foreign_ca", &all),
        &[Code::ForeignCa],
        &["would cut running members off from each other", way],
    );
    // Members that are down change together, if all of them are in the run.
    let down: Vec<Value> = (0..3).map(|index| certified(holder(index, true), &issuer)).collect();
    assert!(certify(three(), &new, "foreign_ca", &down).is_ok());
    refused(certify(three(), &new, "foreign_ca", &down[..2]), &[Code::ForeignCa], &["would cut running members off"]);
    // Both in one file, the new one first.
    let both = ["new", "old"].map(|name| std::fs::read_to_string(dir.path().join(name).join("ca/ca.crt")).unwrap());
    std::fs::write(new.join("ca/ca.crt"), both.concat()).unwrap();
    assert!(certify(three(), &new, "", &all).is_ok());
}

#[test]
fn a_member_with_a_certificate_that_the_others_reject_gets_a_new_one() {
    let dir = tempfile::tempdir().unwrap();
    let (right, wrong) = (dir.path().join("right"), dir.path().join("wrong"));
    let (issuer, other) = (make(&right), make(&wrong));
    let all = [serving(0, &issuer), serving(1, &issuer), certified(holder(2, true), &other)];
    let next = "replace it with ./etcd.yml -l etcd -e etcd_force=foreign_ca";
    refused(
        certify(three(), &right, "", &all),
        &[Code::ForeignCa],
        &["reject the certificate of 10.0.0.3, because another CA issued it", next],
    );
    assert!(certify(three(), &right, "foreign_ca", &all).is_ok());
    // By the other directory, the members that serve are those with the wrong certificates.
    refused(
        certify(three(), &wrong, "foreign_ca", &all),
        &[Code::ForeignCa],
        &["would cut running members off from each other"],
    );
    // Nobody knows what a host that does not answer trusts.
    let lone = [all[0].clone(), all[2].clone()];
    refused(
        certify_hosts(three(), &right, "foreign_ca", &[0, 2], &lone),
        &[Code::ForeignCa],
        &["would cut running members off from each other"],
    );
    // Members that change to another CA still have certificates of the old one, and would reject those of the new one.
    let new = dir.path().join("new");
    make(&new);
    let both = [&new, &right].map(|name| std::fs::read_to_string(name.join("ca/ca.crt")).unwrap());
    std::fs::write(new.join("ca/ca.crt"), both.concat()).unwrap();
    refused(
        certify(three(), &new, "foreign_ca", &all),
        &[Code::ForeignCa],
        &["would cut running members off from each other"],
    );
    // The host trusts the right one nevertheless.
    let mut replaced = certified(holder(2, true), &Value::Null);
    replaced["certificate"]["issuer"] = "CN=other".into();
    replaced["certificate_request"] = json!({ "needed": true, "error": "cannot replace the certificate" });
    let all = [serving(0, &issuer), serving(1, &issuer), replaced];
    refused(
        certify(three(), &right, "", &all),
        &[Code::ForeignCa],
        &["because another CA issued it, CN=other: replace it with"],
    );
}

#[test]
fn an_unusable_authority_is_reported_before_any_change() {
    let dir = tempfile::tempdir().unwrap();
    make(dir.path());
    std::fs::write(dir.path().join("ca/ca.key"), "x").unwrap();
    refused(
        certify(three(), dir.path(), "", &[]),
        &[Code::CaUnsuitable],
        &["cannot use the CA in", "or set etcd_pki_dir to a directory"],
    );
    // Runs that issue no certificates ignore it.
    let mut other = three();
    other["pki_dir"] = json!(dir.path());
    assert!(run(other).is_ok());
}

#[test]
fn a_certificate_has_the_members_names_and_further_ones() {
    let mut inventory = three();
    inventory["hosts"][HOSTS[0]]["etcd_cert_names"] = json!(["etcd.example.org", "192.0.2.7"]);
    let outcome = run(inventory).unwrap();
    let host = &outcome.values["hosts"][HOSTS[0]];
    let names =
        ["10.0.0.1", "etcd.example.org", "192.0.2.7", "etcd-1", "localhost", "127.0.0.1", "::1", "quorum-peer-etcd"];
    assert_eq!(host["certificate"]["subject_alt_names"], json!(names));
    assert_eq!(host["certificate"]["peers"], json!(["10.0.0.2", "10.0.0.3"]));
    let mut wrong = three();
    wrong["hosts"][HOSTS[0]]["etcd_cert_names"] = json!(["a b", 7]);
    refused(run(wrong), &[Code::InvalidVariable], &["has \"a b\", which is neither", "has 7, which is neither"]);
}

#[test]
fn a_certificate_that_cannot_be_requested_is_refused_with_the_cause() {
    let dir = tempfile::tempdir().unwrap();
    let issuer = make(dir.path());
    let mut all: Vec<Value> = (0..3).map(|index| serving(index, &issuer)).collect();
    all[1]["certificate_request"] = json!({ "needed": true, "error": "cannot read server.key" });
    refused(certify(three(), dir.path(), "", &all), &[Code::CertificateFailed], &["10.0.0.2: cannot read server.key"]);
}
