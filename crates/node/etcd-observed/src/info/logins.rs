//! Checks whom the host's own member lets in.

use etcd_cluster::client::{AuthState, MemberClient, PasswordCheck};
use etcd_cluster::connection::{Connection, Login, Session};
use etcd_cluster::view::ClusterView;
use etcd_errors::{Failure, Fault, Setting};
use etcd_facts::Logins;
use secrecy::{ExposeSecret, SecretString};
use std::path::Path;
use tokio::task::JoinSet;

const ROOT: &str = "root";
/// How many passwords the member checks at a time. Each takes a processor for about 50 ms.
const PARALLEL: usize = 2;

/// Tries the connection's password, and an empty one for each user, on the member of `own`. `all` has the other members too.
pub(crate) async fn logins(own: &Connection, all: &Connection) -> Result<Logins, Failure> {
    let session = Session::new(own)?.with_login(None);
    let mut client = session.connect_any().await?;
    if client.auth_state().await? == AuthState::Off {
        let has_root = users(&client).await?.iter().any(|name| name == ROOT);
        return Ok(Logins { enabled: false, has_root, accepted: false, empty_password: Vec::new() });
    }
    let Some((user, password)) = own.login_user.clone().zip(own.login_password.clone()) else {
        return Err(Failure::new(Fault::Auth, "logins needs login_user and login_password"));
    };
    let accepted = match client.log_in_as(Login { user, password }).await? {
        PasswordCheck::Right => true,
        PasswordCheck::Wrong => false,
        PasswordCheck::NoPassword => require_certificate(&client, ROOT).await.map(|()| true)?,
    };
    let empty = Login { user: ROOT.to_owned(), password: SecretString::default() };
    let names = if accepted || client.log_in_as(empty).await? == PasswordCheck::Right {
        users(&client).await?
    } else {
        users_by_another_member(all).await
    };
    let mut empty_password = Vec::new();
    for names in names.chunks(PARALLEL) {
        let mut tasks = JoinSet::new();
        for name in names {
            let (client, name) = (client.clone(), name.clone());
            tasks.spawn(async move { client.accepts_empty_password(&name).await.map(|open| open.then_some(name)) });
        }
        for open in tasks.join_all().await {
            empty_password.extend(open?);
        }
    }
    empty_password.sort();
    Ok(Logins { enabled: true, has_root: true, accepted, empty_password })
}

/// Fails if all voters reject a password that nothing has needed so far. etcd 3.4 shows its cluster without a login, and so does one with
/// `client-cert-auth`. Unless runs write the password to the host, a certificate with the role root suffices.
pub(crate) async fn check_password(
    connection: &Connection,
    session: &Session,
    view: &ClusterView,
    writes_password: bool,
) -> Result<(), Failure> {
    let Some((user, password)) = connection.login_user.clone().zip(connection.login_password.clone()) else {
        return Ok(());
    };
    let serving = view.members.iter().filter(|member| member.health.is_healthy() && member.is_voter());
    let mut rejecting = Vec::new();
    for url in serving.filter_map(|member| member.reached_at().first()) {
        let Ok(client) = session.connect(url).await else { continue };
        let client = client.with_deadline(session.soon());
        if !writes_password && client.is_root_by_certificate().await.unwrap_or(false) {
            return Ok(());
        }
        match client.with_deadline(session.soon()).check_password(&user, &password).await {
            Ok(PasswordCheck::Wrong) => rejecting.push(url.as_str()),
            Ok(PasswordCheck::NoPassword) if user == ROOT => {
                return require_certificate(&client.with_deadline(session.soon()), &user).await;
            }
            Ok(PasswordCheck::Right | PasswordCheck::NoPassword) | Err(_) => return Ok(()),
        }
    }
    if rejecting.is_empty() {
        return Ok(());
    }
    let urls = rejecting.join(", ");
    let msg = format!(
        "cannot log in as {user} on {urls}; the password differs from the cluster's: correct {password}",
        password = Setting::RootPassword
    );
    Err(Failure::new(Fault::Auth, msg))
}

/// Fails unless the client certificate stands in for a user who has no password.
async fn require_certificate(client: &MemberClient, user: &str) -> Result<(), Failure> {
    if client.is_root_by_certificate().await? {
        return Ok(());
    }
    Err(etcd_cluster::password::none(client.endpoint(), &format!("log in as {user}")))
}

/// Whether the file exists, and has another password.
pub(crate) fn has_another(file: &Path, password: Option<&SecretString>) -> bool {
    let found = std::fs::read_to_string(file).ok();
    found.zip(password).is_some_and(|(found, password)| found.trim_end() != password.expose_secret())
}

async fn users(client: &MemberClient) -> Result<Vec<String>, Failure> {
    Ok(client.call("list the users", async |mut etcd| etcd.user_list().await).await?.users().to_vec())
}

/// Empty if no member accepts the password, which each host reports for its own.
async fn users_by_another_member(all: &Connection) -> Vec<String> {
    let Ok(session) = Session::new(all) else { return Vec::new() };
    for endpoint in session.endpoints().iter().skip(1) {
        if let Ok(client) = session.connect(endpoint).await
            && let Ok(names) = users(&client.with_deadline(session.soon())).await
        {
            return names;
        }
    }
    Vec::new()
}
