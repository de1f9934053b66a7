//! Logs with requests that one patch release of etcd carries out, and another one denies.

use super::histories::salvage;
use super::is;
use etcd_client::{PutOptions, Txn, TxnOp};
use etcd_salvage::SalvageVerdict;
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::image::{DB, Image};
use etcd_trial::salvage::journal::{PASSWORD, log_in};
use std::path::Path;
use test_case::test_case;

/// A lease without keys, and one with a key that the application may not write.
const OWN_LEASE: i64 = 1;
const SHARED_LEASE: i64 = 2;

fn nested(key: &str) -> TxnOp {
    TxnOp::txn(Txn::new().and_then([TxnOp::put(key, "value", None)]))
}

fn leased(lease: i64) -> TxnOp {
    TxnOp::put("/app/leased", "value", Some(PutOptions::new().with_lease(lease)))
}

/// The files of Debian's etcd, which has carried out this operation for a user who may access only `/app/`.
fn written(operation: TxnOp) -> Image {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let root = ["user", "add", &format!("root:{PASSWORD}")];
    let app = ["user", "add", &format!("app:{PASSWORD}")];
    cluster.etcdctl(&root);
    cluster.etcdctl(&app);
    for command in [
        "user grant-role root root",
        "role add app",
        "user grant-role app app",
        "role grant-permission app readwrite /app/ --prefix",
    ] {
        cluster.etcdctl(&Vec::from_iter(command.split(' ')));
    }

    let url = cluster.member(0).client_url();
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
        let mut admin = log_in(&url, None).await.unwrap();
        for id in [OWN_LEASE, SHARED_LEASE] {
            admin.lease_grant(36_000, Some(etcd_client::LeaseGrantOptions::new().with_id(id))).await.unwrap();
        }
        admin.put("/admin", "value", Some(PutOptions::new().with_lease(SHARED_LEASE))).await.unwrap();
        admin.auth_enable().await.unwrap();
        log_in(&url, Some("app")).await.unwrap().txn(Txn::new().and_then([operation])).await.unwrap();
    });
    cluster.member(0).stop();
    Image::read(&cluster.member(0).data_dir()).unwrap()
}

#[test_case(nested("/outside"), "/outside", SalvageVerdict::Partial; "a nested put without the permission")]
#[test_case(leased(SHARED_LEASE), "/app/leased", SalvageVerdict::Partial; "a lease with a key of another user")]
#[test_case(nested("/app/inside"), "/app/inside", SalvageVerdict::Complete; "a nested put with the permission")]
#[test_case(leased(OWN_LEASE), "/app/leased", SalvageVerdict::Complete; "a lease of its own")]
fn only_a_database_shows_the_outcome_of_a_disputed_request_by_version(
    operation: TxnOp,
    key: &str,
    verdict: SalvageVerdict,
) {
    let mut image = written(operation);
    let (report, keys) = salvage(&image, &[], Version::V3_5);
    assert!(report.verdict == SalvageVerdict::Complete && keys == format!("/admin {key}"), "{keys}: {report}");

    image.0.remove(Path::new(DB));
    let (report, keys) = salvage(&image, &[], Version::V3_5);
    assert_eq!(keys.contains(key), verdict == SalvageVerdict::Complete, "{keys}: {report}");
    let parts: &[&str] =
        if verdict == SalvageVerdict::Partial { &["some patch releases of etcd deny", key] } else { &[] };
    is(&report, verdict, parts);
}
