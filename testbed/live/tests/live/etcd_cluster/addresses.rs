//! Members whose client URLs do not lead to where they listen.

use super::{connection, run, session};
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view::ClusterView;
use etcd_errors::ErrorKind;
use etcd_testbed::{Cluster, Options, Version};
use test_case::test_case;

/// `localhost` stands for a host's own name: it leads to a loopback address, and the member listens on another one.
#[test_case(false; "plain")]
#[test_case(true; "tls")]
fn the_name_of_the_host_leads_to_its_member(tls: bool) {
    let cluster = Cluster::start(Version::Debian, 1, Options { tls, only: Some(0), ..Options::default() });
    let member = cluster.member(0);
    let [named, listener] = ["localhost", "127.0.0.2"].map(|host| member.client_url().replace("127.0.0.1", host));
    member.configure("listen-client-urls", &listener);
    member.configure("advertise-client-urls", &named);
    member.start();
    let session = Session::new(&Connection { endpoints: vec![named], ..connection(&cluster) }).unwrap();
    let view = run(ClusterView::observe(&session)).unwrap();
    assert!(view.leader.is_some() && view.members[0].health.is_healthy(), "{view:?}");
    run(async { session.connect_any().await?.health().await }).unwrap();
    // Now it is a second etcd on that port, and not the member of that URL.
    member.configure("advertise-client-urls", &listener);
    member.restart();
    assert_eq!(run(ClusterView::observe(&session)).unwrap_err().kind, ErrorKind::Unreachable);
}

/// If all members advertise `localhost`, each URL leads to the member of the host that asks.
#[test]
fn members_are_reached_although_their_urls_lead_to_another_one() {
    let cluster = Cluster::start(Version::Debian, 3, Options { only: Some(0), ..Options::tls() });
    let first = cluster.member(0).client_url();
    cluster.member(1).configure("advertise-client-urls", &first);
    let own = cluster.member(2).client_url().replace("127.0.0.1", "localhost");
    cluster.member(2).configure("advertise-client-urls", &format!("{first},{own}"));
    cluster.members().iter().for_each(etcd_testbed::Member::spawn);
    cluster.wait_healthy();
    let view = run(ClusterView::observe(&session(&cluster))).unwrap();
    assert!(view.members.iter().all(|member| member.health.is_healthy()), "{view:?}");
    let reached: Vec<String> = view.members.iter().flat_map(|member| member.reached_at().to_vec()).collect();
    assert_eq!(reached, [first.clone(), cluster.member(1).client_url(), own]);
    assert_eq!(view.facts().members[1].client_urls, [first]);
}
