//! Logins that do not work, or let anybody in.

use super::scene::{DOWN, MEMBER, Member, Scene, leaves, says, texts};
use etcd_errors::Code;
use etcd_plans::{acts, hosts_of};
use serde_json::{Value, json};

/// Whether authentication is enabled, root exists and its password is accepted; and the users with an empty password.
pub(crate) type Logins = (bool, bool, bool, &'static [&'static str]);

const FINE: Member = with((true, true, true, &[]));
const OPEN: Member = with((true, true, false, &["root"]));
const REJECTS: Member = Member { shut_out: Some("auth"), ..with((true, true, false, &[])) };

const fn with(logins: Logins) -> Member {
    Member { logins: Some(logins), ..MEMBER }
}

pub(crate) fn fact((enabled, has_root, accepted, empty): Logins) -> Value {
    json!({ "known": { "enabled": enabled, "has_root": has_root, "accepted": accepted, "empty_password": empty } })
}

#[test]
fn working_logins_need_nothing() {
    assert!(!acts(&Scene::new(&[FINE; 3]).plan()));
}

#[test]
fn empty_passwords_are_repaired_first_and_once() {
    let scene = Scene::new(&[Member { logins: Some((true, true, true, &["app"])), ..FINE }, OPEN, DOWN]);
    let plan = scene.plan();
    says(&plan, "found", &["on 10.0.0.1, 10.0.0.2 of cluster etcd, app, root can log in with an empty password"]);
    assert_eq!(
        (texts(&hosts_of(&plan, "repair_logins")), texts(&hosts_of(&plan, "start"))),
        (vec!["10.0.0.1".to_owned()], vec![])
    );
    let next = scene.ask("recovery", plan).plan();
    leaves(&next, Code::LoginsBroken, &["empty password: add them to etcd_users"]);
    assert_eq!(
        (texts(&hosts_of(&next, "repair_logins")), texts(&hosts_of(&next, "start"))),
        (vec![], vec!["10.0.0.3".to_owned()])
    );
}

#[test]
fn the_repair_logs_in_where_it_can() {
    assert_eq!(texts(&hosts_of(&Scene::new(&[REJECTS, FINE, FINE]).plan(), "repair_logins")), ["10.0.0.2"]);
    assert_eq!(texts(&hosts_of(&Scene::new(&[OPEN; 3]).plan(), "repair_logins")), ["10.0.0.1"]);
}

#[test]
fn authentication_is_enabled_only_where_it_was_set_up() {
    says(&Scene::new(&[with((false, true, false, &[])); 3]).plan(), "intends", &["enable authentication"]);
    assert!(!acts(&Scene::new(&[with((false, false, false, &[])); 3]).plan()));
}

#[test]
fn a_lost_password_is_reset_only_by_force() {
    Scene::new(&[REJECTS; 3])
        .refused(&[Code::AccessDenied], &["no member of cluster etcd accepts", "-e etcd_force=root_password"]);
    let forced = |members: &[Member]| Scene::new(members).set("etcd_force", "root_password");
    assert_eq!(texts(&hosts_of(&forced(&[REJECTS; 3]).plan(), "reset_password")).len(), 1);
    assert!(!acts(&forced(&[FINE; 3]).plan()));
    // An interrupted run has stopped it.
    assert_eq!(texts(&hosts_of(&forced(&[REJECTS, DOWN, REJECTS]).plan(), "reset_password")), ["10.0.0.2"]);
    forced(&[REJECTS, Member { reachable: false, ..DOWN }, REJECTS])
        .refused(&[Code::LoginsBroken], &["10.0.0.2 does not serve"]);
}
