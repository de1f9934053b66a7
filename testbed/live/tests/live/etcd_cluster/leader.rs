//! Transfers of the leadership.

use super::{run, session};
use etcd_cluster::view::ClusterView;
use etcd_cluster::{guard, leader};
use etcd_testbed::{Cluster, Options, Version, wait_for};

#[test]
fn a_hand_over_ends_when_another_member_than_the_successor_is_elected() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let view = run(async { ClusterView::observe(&session(&cluster)).await }).unwrap();
        let old = view.leader.unwrap();
        let successor = guard::successor(&view, old).unwrap();
        let other = view.members.iter().map(|member| member.id).find(|id| ![old, successor].contains(id)).unwrap();
        let member =
            |id| cluster.members().iter().find(|member| member.name() == view.member(id).unwrap().name).unwrap();
        let requests = || member(old).log().matches("starts to transfer leadership").count();
        let before = requests();
        member(successor).freeze();
        std::thread::scope(|scope| {
            let handing = scope.spawn(|| run(async { leader::hand_over(&session(&cluster), &view, old).await }));
            wait_for("the request of the transfer", || requests() > before);
            assert!(run(async { leader::transfer(&session(&cluster), &view, other).await }).unwrap());
            assert!(handing.join().unwrap().unwrap());
        });
        assert!(member(other).is_leader());
        member(successor).thaw();
    }
}
