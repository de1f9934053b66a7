//! Clusters in which members with etcd 3.4 and with a newer release run together.

use super::{actions, call, ok, revisions};
use etcd_cluster::block_on;
use etcd_cluster::client::PasswordCheck;
use etcd_cluster::connection::{Connection, Session};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};

fn options(root: &str) -> Value {
    json!({ "root_password": root, "previous_passwords": ["0ld!"], "users": [{ "name": "app", "password": "xyzzy" }] })
}

fn upgrade(cluster: &Cluster, index: usize) {
    cluster.member(index).set_version(Version::V3_5);
    cluster.member(index).restart();
    cluster.wait_healthy();
}

/// The first member has 3.5, as after an upgrade of its host.
fn mixed() -> Cluster {
    let cluster = Cluster::start(Version::V3_4, 3, Options::default());
    ok(&cluster, &options("0ld!"));
    etcd_testbed::wait_for("the version of the cluster", || {
        cluster.member(0).metrics().is_some_and(|metrics| metrics.contains("cluster_version=\"3.4"))
    });
    upgrade(&cluster, 0);
    cluster
}

/// For each member, whether it lets the user in.
fn accepted(cluster: &Cluster, user: &str, password: &str) -> Vec<bool> {
    let connection: Connection =
        serde_json::from_value(json!({ "endpoints": cluster.endpoints(), "timeout": 60, "dial_timeout": 10 })).unwrap();
    let answers = block_on(async {
        let (session, mut answers) = (Session::new(&connection)?, Vec::new());
        for endpoint in session.endpoints() {
            let check = session.connect(endpoint).await?.check_password(user, &password.into()).await?;
            answers.push(check == PasswordCheck::Right);
        }
        Ok(answers)
    });
    answers.unwrap()
}

/// Sets a password by hand through the member with 3.5.
fn damage(cluster: &Cluster, user: &str, password: &str) {
    block_on(async {
        let login = etcd_client::ConnectOptions::new().with_user("root", "0ld!");
        let mut client = etcd_client::Client::connect([cluster.member(0).client_url()], Some(login)).await.unwrap();
        client.user_change_password(user, password).await.unwrap();
        Ok(())
    })
    .unwrap();
    assert_eq!(accepted(cluster, user, ""), [false, true, true]);
}

fn repair(cluster: &Cluster, root: &str, wanted: &[&str]) {
    let mut options = options(root);
    options["repair"] = true.into();
    options["roles"] = json!([{ "name": "pending" }]);
    let mut checked = options.clone();
    checked["_ansible_check_mode"] = true.into();
    assert_eq!(actions(&ok(cluster, &checked)), wanted);
    assert_eq!(actions(&ok(cluster, &options)), wanted);
    assert_eq!(ok(cluster, &options)["changed"], false);
    for (user, password) in [("root", root), ("app", "xyzzy")] {
        assert_eq!((accepted(cluster, user, password), accepted(cluster, user, "")), (vec![true; 3], vec![false; 3]));
    }
}

#[test]
fn no_password_is_set_while_releases_are_mixed_by_version() {
    let cluster = mixed();
    let new_user = json!({ "root_password": "0ld!", "users": [{ "name": "new", "password": "plugh" }] });
    let mut checked = options("n3w!");
    checked["_ansible_check_mode"] = true.into();
    let before = revisions(&cluster);
    for options in [options("n3w!"), new_user.clone(), checked] {
        let msg = call(&cluster, &options).unwrap_err().msg;
        assert!(msg.contains("(etcd-1) run together") && msg.contains("./etcd-upgrade.yml"), "{msg}");
    }
    assert_eq!(revisions(&cluster), before);
    let role = json!({ "root_password": "0ld!", "roles": [{ "name": "readers" }] });
    assert_eq!(actions(&ok(&cluster, &role)), ["add role readers"]);

    // The last member with 3.4 would apply the change when it is back.
    upgrade(&cluster, 1);
    cluster.member(2).stop();
    cluster.wait_healthy();
    let msg = call(&cluster, &new_user).unwrap_err().msg;
    assert!(msg.contains("perhaps etcd-3, which does not answer"), "{msg}");
}

#[test]
fn empty_passwords_are_repaired_before_and_after_the_upgrade_by_version() {
    let cluster = mixed();
    damage(&cluster, "app", "xyzzy");
    damage(&cluster, "root", "0ld!");
    repair(&cluster, "0ld!", &["set the password of app", "set the password of root"]);

    damage(&cluster, "root", "n3w!");
    [1, 2].into_iter().for_each(|index| cluster.member(index).stop());
    for index in [1, 2] {
        cluster.member(index).set_version(Version::V3_5);
        cluster.member(index).spawn();
    }
    cluster.wait_healthy();
    assert_eq!(accepted(&cluster, "root", ""), [false, true, true]);
    repair(&cluster, "n3w!", &["set the password of root"]);
}
