//! Tests of when a certificate is renewed.

use super::*;
use crate::issue::{self, Subject};
use crate::key::Key;
use proptest::prelude::*;

const DAY: i64 = 86_400;

fn start() -> Timestamp {
    "2031-05-06T07:08:09Z".parse().unwrap()
}

struct Ca {
    key: Key,
    certificate: Certificate,
}

fn ca(name: &str, days: i64) -> Ca {
    let key = Key::generate().unwrap();
    let pem = issue::authority(&key, name, start(), days).unwrap();
    let certificate = Certificate::all_from_pem(&pem).unwrap().remove(0);
    Ca { key, certificate }
}

fn issue(ca: &Ca, key: &Key, subject: &Subject, days: i64) -> Certificate {
    let csr = issue::request(key, subject).unwrap();
    issue::sign(&csr, subject, (&ca.key, &ca.certificate), start(), days).unwrap()
}

fn subject(name: &str, names: &[&str]) -> Subject {
    let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
    Subject { common_name: name.into(), names: names::parse(&names).unwrap(), usage: CertificateUsage::Member }
}

/// A host that is in the desired state.
fn up_to_date(ca: &Ca, subject: &Subject, days: i64) -> (DesiredCertificate, Observed) {
    let key = Key::generate().unwrap();
    let leaf = issue(ca, &key, subject, days);
    let wanted = DesiredCertificate {
        common_name: Some(subject.common_name.clone()),
        names: Some(subject.names.clone()),
        usage: subject.usage,
        authorities: Some(vec![ca.certificate.clone()]),
        renew_before_days: 0,
        new_key: false,
        replace_foreign: false,
        trust_beside: false,
        keeps_addresses: false,
    };
    let observed = Observed {
        now: start(),
        chain: OnDisk::Present(vec![leaf]),
        public: OnDisk::Present(key.public()),
        trusted: OnDisk::Present(vec![ca.certificate.clone()]),
    };
    (wanted, observed)
}

fn at(day: i64) -> Timestamp {
    crate::certificate::timestamp(start().as_second() + day * DAY)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// With any names and any validity, a new certificate needs nothing until its renewal is due, and is renewed from
    /// then on.
    #[test]
    fn a_new_certificate_is_kept_until_its_renewal_is_due(
        common_name in "[A-Za-z0-9 ._-]{0,64}",
        hosts in proptest::collection::btree_set("[a-z][a-z0-9]{0,10}(\\.[a-z][a-z0-9]{0,5}){0,3}", 1..6),
        v4 in any::<[u8; 4]>(),
        v6 in any::<[u8; 16]>(),
        days in 2i64..4000,
        renew in 0i64..4000,
        later in 0i64..4000,
    ) {
        let mut strings: Vec<String> = hosts.into_iter().collect();
        strings.push(std::net::Ipv4Addr::from(v4).to_string());
        strings.push(std::net::Ipv6Addr::from(v6).to_string());
        let subject = Subject { common_name, names: names::parse(&strings).unwrap(), usage: CertificateUsage::Member };
        let (mut wanted, mut observed) = up_to_date(&ca("ca", 5000), &subject, days);
        wanted.renew_before_days = renew % days;
        let nothing = Decision { reasons: vec![], authority: false, refusal: None, postponed: false };
        prop_assert_eq!(decide(&wanted, &observed), nothing.clone());
        observed.now = at(later);
        let due = later > days - wanted.renew_before_days;
        let reasons = decide(&wanted, &observed).reasons;
        prop_assert_eq!(!reasons.is_empty(), due, "{:?}", reasons);
    }

    /// Each difference is detected and reported with its own reason.
    #[test]
    fn each_difference_is_detected(which in 0usize..14, days in 100i64..1000) {
        let right = subject("etcd-1", &["etcd-1", "10.0.0.1", "::1"]);
        let ca_here = ca("ca", 5000);
        let (mut wanted, mut observed) = up_to_date(&ca_here, &right, days);
        let other = subject("etcd-2", &["etcd-1", "10.0.0.1", "::1"]);
        let key = Key::generate().unwrap();
        let found = match which {
            0 => { observed.chain = OnDisk::Absent; "there is no certificate" }
            1 => { observed.chain = OnDisk::Unreadable("x".into()); "the certificate cannot be read: x" }
            2 => { observed.public = OnDisk::Absent; "there is no private key" }
            3 => { observed.public = OnDisk::Unreadable("x".into()); "the private key cannot be read: x" }
            4 => { observed.public = OnDisk::Present(key.public()); "does not belong" }
            5 => { observed.now = at(days + 1); "it expired at" }
            6 => { wanted.renew_before_days = days + 1; "it expires within" }
            7 => { observed.now = at(-1); "this host's clock says 2031-05-05" }
            8 => { wanted.common_name = Some(other.common_name); "its common name is \"etcd-1\", not \"etcd-2\"" }
            9 => { wanted.names = Some(subject("", &["etcd-1", "10.0.0.1"]).names); "has unwanted ::1" }
            10 => {
                wanted.names = Some(subject("", &["etcd-1", "10.0.0.1", "::1", "10.0.0.2"]).names);
                "lacks 10.0.0.2"
            }
            11 => { wanted.new_key = true; "a new key was requested" }
            12 => { wanted.authorities = Some(vec![ca("ca", 5000).certificate]); "issued by another CA" }
            _ => {
                let newer = ca("newer", 5000).certificate;
                wanted.authorities = Some(vec![newer.clone(), ca_here.certificate.clone()]);
                observed.trusted = OnDisk::Present(vec![ca_here.certificate.clone(), newer]);
                "issued by the previous CA"
            }
        };
        let reasons: Vec<String> = decide(&wanted, &observed).reasons.iter().map(ToString::to_string).collect();
        prop_assert_eq!(reasons.len(), 1, "{:?}", reasons);
        prop_assert!(reasons[0].contains(found), "{:?} {}", reasons, found);
    }
}

#[test]
fn a_valid_certificate_of_another_ca_is_replaced_only_on_request() {
    let subject = subject("etcd-1", &["etcd-1"]);
    let (mut wanted, mut observed) = up_to_date(&ca("old", 5000), &subject, 100);
    wanted.authorities = Some(vec![ca("new", 5000).certificate]);
    assert_eq!(decide(&wanted, &observed).refusal.as_deref(), Some("CN=old"));
    // A CA that does not exist yet cannot have issued it either.
    wanted.authorities = None;
    assert!(decide(&wanted, &observed).refusal.is_some());
    wanted.replace_foreign = true;
    assert_eq!(decide(&wanted, &observed).refusal, None);
    wanted.replace_foreign = false;
    observed.now = at(101);
    let expired = decide(&wanted, &observed);
    assert_eq!(expired.refusal, None, "an expired certificate is renewed");
    assert!(expired.reasons.iter().any(|reason| matches!(reason, Reason::Expired(_))));
}

#[test]
fn cas_with_the_same_name_are_different() {
    let subject = subject("etcd-1", &["etcd-1"]);
    let (mut wanted, observed) = up_to_date(&ca("ca", 5000), &subject, 100);
    wanted.authorities = Some(vec![ca("ca", 5000).certificate]);
    assert!(decide(&wanted, &observed).refusal.is_some());
}

#[test]
fn a_rotation_renews_certificates_only_after_the_new_ca_is_trusted() {
    let subject = subject("etcd-1", &["etcd-1"]);
    let (old, new) = (ca("old", 5000), ca("new", 5000));
    let (mut wanted, mut observed) = up_to_date(&old, &subject, 100);
    // First, the new CA is added: the CA file changes, the certificate does not.
    wanted.authorities = Some(vec![old.certificate.clone(), new.certificate.clone()]);
    let added = decide(&wanted, &observed);
    assert!(added.reasons.is_empty() && added.authority && !added.postponed);
    // Signing with the new key is postponed while the host does not trust it.
    wanted.authorities = Some(vec![new.certificate.clone(), old.certificate.clone()]);
    let early = decide(&wanted, &observed);
    assert!(early.reasons.is_empty() && early.authority && early.postponed);
    wanted.renew_before_days = 200;
    assert_eq!(decide(&wanted, &observed), early, "also if a renewal is due");
    observed.now = at(101);
    assert!(!decide(&wanted, &observed).reasons.is_empty(), "an expired certificate is replaced at once");
    (observed.now, wanted.renew_before_days) = (start(), 0);
    observed.trusted = OnDisk::Present(vec![old.certificate, new.certificate]);
    let ready = decide(&wanted, &observed);
    assert!(matches!(ready.reasons[..], [Reason::Superseded { .. }]) && !ready.authority);
}

#[test]
fn a_certificate_that_expires_with_its_ca_is_not_renewed_in_each_run() {
    let (mut wanted, mut observed) = up_to_date(&ca("ca", 30), &subject("etcd-1", &["etcd-1"]), 100);
    wanted.renew_before_days = 90;
    assert!(decide(&wanted, &observed).reasons.is_empty());
    observed.now = at(31);
    assert!(!decide(&wanted, &observed).reasons.is_empty());
}

#[test]
fn the_order_of_trusted_cas_does_not_matter() {
    let (a, b) = (ca("a", 5000), ca("b", 5000));
    let (mut wanted, mut observed) = up_to_date(&a, &subject("etcd-1", &["etcd-1"]), 100);
    wanted.authorities = Some(vec![a.certificate.clone(), b.certificate.clone()]);
    observed.trusted = OnDisk::Present(vec![b.certificate, a.certificate]);
    assert!(!decide(&wanted, &observed).authority);
    for trusted in [OnDisk::Absent, OnDisk::Unreadable("x".into()), OnDisk::Present(vec![])] {
        observed.trusted = trusted;
        assert!(decide(&wanted, &observed).authority);
    }
}

/// The addresses from which a host connects may change; its names do not.
#[test]
fn additional_addresses_are_accepted_and_additional_names_are_not() {
    let ca = ca("ca", 5000);
    let issued = subject("a", &["a", "b", "10.0.0.1", "10.0.0.2"]);
    for (wanted_names, renews) in [
        (&["a", "b", "10.0.0.1"] as &[&str], false),
        (&["a", "10.0.0.1", "10.0.0.2"], true),
        (&["a", "b", "10.0.0.1", "10.0.0.3"], true),
    ] {
        let (mut wanted, observed) = up_to_date(&ca, &issued, 100);
        wanted.names = Some(subject("a", wanted_names).names);
        assert!(!decide(&wanted, &observed).reasons.is_empty());
        wanted.keeps_addresses = true;
        assert_eq!(!decide(&wanted, &observed).reasons.is_empty(), renews, "{wanted_names:?}");
    }
}
