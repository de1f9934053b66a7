//! Logging in.

use super::{connection, login, plain, run, session};
use etcd_client::Client;
use etcd_cluster::client::AuthState;
use etcd_cluster::view::{self, ClusterView, Health};
use etcd_errors::ErrorKind;
use etcd_testbed::{Cluster, Options, Version};

#[test]
fn the_authentication_status_needs_no_login_on_any_version_by_version() {
    for version in Version::ALL {
        for (root_password, wanted) in [(None, AuthState::Off), (Some("secret"), AuthState::On)] {
            let cluster = Cluster::start(version, 1, Options { tls: true, root_password, ..Options::default() });
            for login in [None, login("root", "secret"), login("root", "wrong")] {
                let session = session(&cluster).with_login(login);
                let state = run(async { session.connect_any().await?.auth_state().await });
                assert_eq!(state.unwrap(), wanted, "{version:?}");
            }
            // With a token, etcd answers calls that need a login.
            let session = session(&cluster).with_login(login("root", "secret"));
            let state = run(async {
                let client = session.connect_any().await?;
                client.call("list the users", async |mut etcd| etcd.user_list().await).await?;
                client.auth_state().await
            });
            assert_eq!(state.unwrap(), wanted, "{version:?} with a token");
        }
    }
}

/// 3.5 passes the call for the status on to all members, and 3.4 crashes at it, also after each restart.
#[test]
fn the_authentication_status_crashes_no_old_member_by_version() {
    let cluster = Cluster::start(Version::V3_4, 3, Options { tls: true, ..Options::default() });
    cluster.member(0).stop();
    cluster.member(0).set_version(Version::V3_5);
    cluster.member(0).start();
    let session = session(&cluster);
    let (state, status) = run(async {
        let client = session.connect(&cluster.endpoints()[0]).await?;
        Ok((client.auth_state().await?, client.auth_status().await?))
    })
    .unwrap();
    assert!(state == AuthState::Off && status.is_err(), "{state:?}");
    // They read the log up to here.
    cluster.etcdctl(&["put", "after", "that"]);
    assert!([1, 2].iter().all(|index| cluster.member(*index).is_healthy()));
}

#[test]
fn a_client_logs_in_only_if_required_and_again_after_its_token_expires_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::auth("secret"));
        let session = session(&cluster).with_login(login("root", "secret"));
        run(async {
            let client = session.connect_any().await?;
            client.call("list the users", async |mut etcd| etcd.user_list().await).await?;
            cluster.member(0).restart();
            let client_after = session.connect_any().await?;
            client_after.call("list the users", async |mut etcd| etcd.user_list().await).await?;
            // A changed password ends the tokens of that user, a changed user makes all tokens old.
            cluster.etcdctl(&["user", "add", "someone:else"]);
            client_after.call("list the users", async |mut etcd| etcd.user_list().await).await?;
            Ok(())
        })
        .unwrap_or_else(|failure| panic!("{version:?}: {failure}"));
    }
}

#[test]
fn an_expired_token_does_not_prevent_a_new_login_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options::auth("secret"));
        cluster.etcdctl(&["user", "add", "admin:secret"]);
        cluster.etcdctl(&["user", "grant-role", "admin", "root"]);
        let session = session(&cluster).with_login(login("admin", "secret"));
        run(async {
            let client = session.connect(&cluster.endpoints()[cluster.follower()]).await?;
            client.call("list the users", async |mut etcd| etcd.user_list().await).await?;
            let members = cluster.members().iter();
            let revisions = || members.clone().map(|member| member.metric("etcd_debugging_auth_revision"));
            let before: Vec<_> = revisions().collect();
            // The same password again: it still ends the tokens, on each member once it has heard of it.
            cluster.etcdctl_as(Some("root:secret"), &["role", "add", "marker"]).unwrap();
            let change = async |mut etcd: Client| etcd.user_change_password("admin", "secret").await;
            client.call("set the password", change).await?;
            etcd_testbed::wait_for("all members to hear of it", || {
                revisions().zip(&before).all(|(now, before)| now > before.map(|revision| revision + 1.0))
            });
            client.call("list the users", async |mut etcd| etcd.user_list().await).await?;
            Ok(())
        })
        .unwrap_or_else(|failure| panic!("{version:?}: {failure}"));
    }
}

#[test]
fn there_is_no_login_while_authentication_is_off_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::tls());
        let session = session(&cluster).with_login(login("root", "whatever"));
        run(async {
            let client = session.connect_any().await?;
            client.call("list the users", async |mut etcd| etcd.user_list().await).await?;
            let failure = client.log_in().await.unwrap_err();
            assert_eq!(failure.kind, ErrorKind::Conflict, "{version:?}: {failure}");
            Ok(())
        })
        .unwrap_or_else(|failure| panic!("{version:?}: {failure}"));
    }
}

#[test]
fn a_wrong_and_a_missing_password_have_different_messages_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::auth("secret"));
        let list = |login| {
            let session = session(&cluster).with_login(login);
            let failure = run(async {
                let client = session.connect_any().await?;
                client.call("list the users", async |mut etcd| etcd.user_list().await).await
            })
            .unwrap_err();
            assert_eq!(failure.kind, ErrorKind::Auth, "{version:?}: {failure}");
            plain(&failure.msg)
        };
        let none = "cannot list the users on https://HOST: etcdserver: user name is empty; set etcd_root_password";
        assert_eq!(list(None), none, "{version:?}");
        let wrong = "cannot log in as root on https://HOST: etcdserver: authentication failed, invalid user ID or \
                     password; the password differs from the cluster's: correct etcd_root_password";
        assert_eq!(list(login("root", "wrong")), wrong, "{version:?}");
        let unknown = list(login("reader", "secret"));
        assert!(unknown.ends_with("or the cluster has no such user: correct the name"), "{version:?}: {unknown}");
        cluster.etcdctl(&["user", "add", "reader:secret"]);
        let denied = "cannot list the users on https://HOST: etcdserver: permission denied; \
                      log in as a user whose role permits it, such as root";
        assert_eq!(list(login("reader", "secret")), denied, "{version:?}");
    }
}

#[test]
fn the_cluster_can_be_inspected_with_authentication_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options::auth("secret"));
        cluster.etcdctl(&["user", "add", "reader:secret"]);
        for user in ["root", "reader"] {
            let session = session(&cluster).with_login(login(user, "secret"));
            let view = run(async { ClusterView::observe(&session).await });
            let view = view.unwrap_or_else(|failure| panic!("{version:?} {user}: {failure}"));
            assert_eq!(view.auth, Some(AuthState::On), "{version:?} {user}");
            assert!(view.leader.is_some());
            for member in &view.members {
                assert_eq!(member.health, Health::Healthy, "{version:?} {user} {}", member.label());
            }
        }
    }
}

#[test]
fn without_a_login_the_list_is_returned_or_a_login_required_by_version() {
    for version in Version::ALL {
        let cluster = Cluster::start(version, 1, Options::auth("secret"));
        let anonymous = session(&cluster);
        let listed = run(async { ClusterView::observe(&anonymous).await });
        match listed {
            Ok(view) => assert_eq!(view.members.len(), 1),
            Err(failure) => assert_eq!(failure.kind, ErrorKind::Auth, "{version:?}: {failure}"),
        }
        let status = run(async { view::status(&anonymous.connect_any().await?).await });
        if let Err(failure) = status {
            assert_eq!(failure.kind, ErrorKind::Auth, "{version:?}: {failure}");
        }
    }
}

#[test]
fn a_user_without_a_password_does_not_log_in() {
    let cluster = Cluster::start(etcd_testbed::Version::Debian, 1, Options::auth("secret"));
    let mut only_user = connection(&cluster);
    only_user.login_user = Some("root".into());
    let session = etcd_cluster::connection::Session::new(&only_user).unwrap();
    let failure = run(async { session.connect_any().await?.log_in().await }).unwrap_err();
    assert!(failure.msg.contains("set etcd_root_password"), "{failure}");
}
