//! Certificate authorities that are missing, unusable, or not those of the members.

use crate::run::{Run, write_authority};
use crate::verdict::{Verdict, says};
use crate::{FIRST, THIRD};
use etcd_errors::Code;
use rcgen::{CidrSubnet, ExtendedKeyUsagePurpose, GeneralSubtree, NameConstraints};
use std::fs;
use test_case::test_case;

#[test]
fn an_authority_that_may_not_certify_the_addresses() {
    let run = Run::on("fresh");
    write_authority(&run.path("ca"), |params| {
        let network = GeneralSubtree::IpAddress(CidrSubnet::from_v4_prefix([198, 51, 100, 0], 24));
        params.name_constraints =
            Some(NameConstraints { permitted_subtrees: vec![network], excluded_subtrees: Vec::new() });
    });
    run.converge().refused(
        &[Code::CaUnsuitable],
        &[
            "the CA cannot certify 192.0.2.11 for 192.0.2.11 (nameConstraints of \"CN=ca\"",
            "permitted IP:198.51.100.0/24",
        ],
    );
}

#[test]
fn an_expired_authority_is_named_with_the_command_that_renews_it() {
    let (run, command) = (Run::on("healthy"), "./etcd.yml -e etcd_force=renew_ca,restart");
    write_authority(&run.path("ca"), |params| params.not_after = rcgen::date_time_ymd(2001, 1, 1));
    run.converge().refused(&[Code::CaExpired], &["ca.crt expired at 2001-01-01", command]);
    let status = run.status().accepted();
    says(&status["report"], &[&format!("the CA in {} has expired", run.path("ca").display()), command]);
    assert_eq!(status["critical"], true);
    assert!(!status["report"].to_string().contains("-t etcd_cert"), "{:#}", status["report"]);
}

#[test]
fn monitoring_servers_are_certified_only_by_the_ca_of_the_members() {
    let run = Run::on("healthy");
    run.monitor().accepted();
    write_authority(&run.path("ca"), |_| ());
    // As the hosts report it for a CA with another key.
    let stale = run.edit(|_, facts| facts["certificate_request"] = serde_json::Value::Null);
    stale.monitor().refused(&[Code::ForeignCa], &["would reject the monitoring servers", "put their CA there"]);
    fs::remove_dir_all(run.path("ca")).unwrap();
    run.monitor().refused(&[Code::CaMissing], &["there is no CA in", "set etcd_pki_dir"]);
}

#[test]
fn an_authority_for_servers_only() {
    let run = Run::on("fresh");
    write_authority(&run.path("ca"), |params| params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth]);
    run.converge().refused(
        &[Code::CaUnsuitable],
        &[&format!("cannot use the CA in {}", run.path("ca").display()), "its extendedKeyUsage lacks clientAuth"],
    );
}

#[test_case("$ANSIBLE_VAULT;1.1;AES256\n3132\n", "ca.crt is encrypted with ansible-vault, but it is not secret"; "encrypted")]
#[test_case("nonsense\n", "no certificate in PEM format found"; "invalid")]
fn an_unreadable_certificate_of_the_authority(content: &str, message: &str) {
    let run = Run::on("healthy");
    fs::write(run.path("ca/ca.crt"), content).unwrap();
    run.converge().refused(&[Code::CaUnsuitable], &[message]);
}

#[test]
fn a_lost_authority_is_replaced_only_by_force_and_on_all_hosts() {
    let run = Run::on("healthy");
    fs::remove_dir_all(run.path("ca")).unwrap();
    run.tags(&["etcd_config", "etcd_launch"]).converge().refused(
        &[Code::CaMissing],
        &[
            "the CA of cluster etcd, \"DC=example, DC=corp, OU=one, OU=two, CN=ca\"",
            "put its ca.key and ca.crt back there",
            "run ./etcd.yml -e etcd_force=new_ca twice for all hosts",
        ],
    );
    let forced = run.force("new_ca");
    forced.limit(&[FIRST]).converge().refused(
        &[Code::CaMissing],
        &["192.0.2.12, 192.0.2.13 are unreachable or left out by -l: run it for all hosts"],
    );
    forced.converge().accepted();
}

#[test]
fn another_authority_while_members_run() {
    let run = Run::on("healthy");
    let path = run.path("ca/ca.crt");
    let old = fs::read_to_string(&path).unwrap();
    write_authority(&run.path("ca"), |_| ());
    run.tags(&["etcd_cert"]).converge().refused(
        &[Code::ForeignCa],
        &[
            "the certificates of 192.0.2.11, 192.0.2.12, 192.0.2.13 were issued by another CA",
            &format!("ssh 192.0.2.11 cat /etc/etcd/ca.crt >> {}", path.display()),
        ],
    );
    run.force("foreign_ca")
        .converge()
        .refused(&[Code::ForeignCa], &["etcd_force=foreign_ca would cut running members off from each other"]);
    fs::write(&path, fs::read_to_string(&path).unwrap() + &old).unwrap();
    run.converge().accepted();
}

#[test]
fn another_authority_while_all_members_are_down() {
    let run = Run::on("stopped");
    write_authority(&run.path("ca"), |_| ());
    run.converge().refused(&[Code::ForeignCa], &["were issued by another CA", "-e etcd_force=foreign_ca"]);
    run.force("foreign_ca").converge().accepted();
}

#[test]
fn a_certificate_that_the_other_members_reject() {
    let run = Run::on("rejected_certificate");
    let parts =
        ["the members that serve reject the certificate of 192.0.2.13", "./etcd.yml -l etcd -e etcd_force=foreign_ca"];
    run.converge().refused(&[Code::ForeignCa], &parts);
    says(&run.status().accepted()["report"], &parts);
    let plan = Run::on("rejected_certificate_forced").converge().accepted();
    assert!(etcd_plans::has_step(&plan, "install_certificate", THIRD));
}
