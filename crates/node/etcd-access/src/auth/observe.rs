//! Reads users, roles and permissions of a cluster.

use crate::auth::model::{Credential, Current, Desired, LoginMethod, ROOT, User, new_role};
use crate::auth::params::AuthRequest;
use crate::auth::range::{Access, Range};
use etcd_client::{Permission, PermissionType};
use etcd_cluster::client::{AuthState, MemberClient, PasswordCheck};
use etcd_cluster::connection::{Login, Session};
use etcd_cluster::password;
use etcd_errors::{ErrorKind, Failure, Fault, Force, Playbook, Setting};
use etcd_os::wait::Wait;
use secrecy::SecretString;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::Instant;

/// How long to wait for a cluster that is electing a leader.
const ELECTION: Duration = Duration::from_secs(10);

/// Finds a member that answers and has a leader.
///
/// # Errors
///
/// Kind `no_leader` if members answer but none has a leader, otherwise the kind of the first connection error.
pub(crate) async fn find(session: &Session) -> Result<MemberClient, Failure> {
    let session = session.with_login(None);
    // Leaves time for a last complete attempt, which reports the cause.
    let patience = (Instant::now() + ELECTION).min(session.deadline() - session.dial_timeout());
    let ask = async || first_that_serves(&session).await;
    Wait::deadline(patience).until(ask, |found| !matches!(found, Err(Failure { kind: ErrorKind::NoLeader, .. }))).await
}

async fn first_that_serves(session: &Session) -> Result<MemberClient, Failure> {
    // A missing leader is a better explanation than another member that is down.
    let found = session.first_success(|endpoint| with_leader(session, endpoint), |kind| kind == ErrorKind::NoLeader);
    found.await.map_err(|failure| {
        let next = if failure.kind == ErrorKind::NoLeader { "; start the cluster's other members first" } else { "" };
        let msg = format!("cannot read the state of authentication: {failure}{next}; nothing was changed");
        Failure { msg, ..failure }
    })
}

async fn with_leader(session: &Session, endpoint: &str) -> Result<MemberClient, Failure> {
    let client = session.connect(endpoint).await?;
    // If there is a leader, it answers a linearizable read, even if only with an error.
    match client.with_deadline(session.soon()).read_linearizable().await {
        Err(failure) if failure.kind == ErrorKind::Timeout => {
            Err(Failure::new(Fault::NoLeader, format!("{endpoint} has no leader")))
        }
        other => other.map(|()| client),
    }
}

/// Logs in as root or as `login_user`, if authentication is enabled. Returns none if it is disabled.
pub(crate) async fn authenticate(
    client: &mut MemberClient,
    params: &AuthRequest,
) -> Result<Option<Credential>, Failure> {
    match client.auth_state().await? {
        AuthState::On => log_in(client, params).await.map(Some),
        AuthState::Off => Ok(None),
    }
}

/// Reads the current state. `root` is the result of [`authenticate`].
pub(crate) async fn observe(
    client: &MemberClient,
    root: Option<Credential>,
    desired: &Desired,
) -> Result<Current, Failure> {
    let enabled = root.is_some();
    let mut current = read(client, enabled).await?;
    if let Some(user) = current.users.get_mut(ROOT) {
        user.credential = root.unwrap_or(Credential::Unknown);
    }
    for (name, user) in &mut current.users {
        if enabled && let Some(Some(wanted)) = desired.users.get(name) {
            user.credential = check(client, name, &wanted.login).await?;
        }
    }
    Ok(current)
}

/// Reads users, roles and permissions, without checking any credential.
pub(crate) async fn read(client: &MemberClient, enabled: bool) -> Result<Current, Failure> {
    let mut current = Current { enabled, users: BTreeMap::new(), roles: BTreeMap::new() };
    for name in client.call("list the users", async |mut etcd| etcd.user_list().await).await?.users() {
        let roles = roles_of(client, name).await?;
        current.users.insert(name.clone(), User { roles, credential: Credential::Unknown });
    }
    for name in client.call("list the roles", async |mut etcd| etcd.role_list().await).await?.roles() {
        if name == ROOT {
            current.roles.insert(name.clone(), new_role(name));
            continue;
        }
        let what = format!("read role {name}");
        let role = client.call(&what, async |mut etcd| etcd.role_get(name).await).await?;
        current.roles.insert(name.clone(), role.permissions().iter().map(permission).collect());
    }
    Ok(current)
}

/// The roles that the user has.
pub(crate) async fn roles_of(client: &MemberClient, name: &str) -> Result<BTreeSet<String>, Failure> {
    let what = format!("read user {name}");
    let user = client.call(&what, async |mut etcd| etcd.user_get(name).await).await?;
    Ok(user.roles().iter().cloned().collect())
}

fn permission(permission: &Permission) -> (Range, Access) {
    let access = match PermissionType::try_from(permission.get_type()) {
        Ok(PermissionType::Read) => Access::Read,
        Ok(PermissionType::Write) => Access::Write,
        Ok(PermissionType::Readwrite) | Err(_) => Access::ReadWrite,
    };
    (Range { key: permission.key().to_vec(), end: permission.range_end().to_vec() }, access)
}

/// Logs in with the first credential that works, and compares root's password with the desired one.
async fn log_in(client: &mut MemberClient, params: &AuthRequest) -> Result<Credential, Failure> {
    let login = |user: &str, password: &SecretString| Login { user: user.to_owned(), password: password.clone() };
    let mut root = Credential::Unknown;
    if let Some(password) = params.root_password() {
        root = match client.log_in_as(login(ROOT, password)).await? {
            PasswordCheck::Right => return Ok(Credential::Matches),
            PasswordCheck::Wrong => Credential::OtherPassword,
            PasswordCheck::NoPassword => Credential::OtherKind,
        };
    }
    // Never for a root with another password, which the task would then replace.
    let has_no_password = root == Credential::OtherKind || params.root_password().is_none();
    if has_no_password && params.admin().is_none() {
        if client.is_root_by_certificate().await? {
            // etcd cannot give such a root a password, so it stays as it is.
            return Ok(if root == Credential::OtherKind { Credential::Matches } else { root });
        }
        if root == Credential::OtherKind {
            return Err(password::none(client.endpoint(), "log in as root"));
        }
    }
    let previous = params.previous_passwords();
    let as_root = previous.iter().map(|password| login(ROOT, password));
    let as_admin = params.admin().zip(params.connection.login_password.as_ref());
    // A member with etcd 3.4 has the empty password if a newer member has received the real one.
    let empty = params.root_password().map(|_| login(ROOT, &SecretString::default()));
    for login in as_root.chain(as_admin.map(|(user, password)| login(user, password))).chain(empty) {
        if client.log_in_as(login).await? == PasswordCheck::Right {
            return Ok(root);
        }
    }
    Err(Failure::new(Fault::Auth, refusal(client.endpoint(), params)))
}

fn refusal(endpoint: &str, params: &AuthRequest) -> String {
    let start = format!("authentication is enabled on {endpoint}, and");
    let (password, previous) = (Setting::RootPassword, Setting::PreviousPassword);
    match (params.admin(), params.root_password()) {
        (Some(user), _) => format!(
            "{start} {user} cannot log in with login_password; nothing was changed; correct login_password, or log in \
             as root with root_password"
        ),
        (None, None) => format!("{start} no password is set; nothing was changed; set {password}"),
        (None, Some(_)) => {
            let tried = match params.previous_passwords().len() {
                0 => password.to_string(),
                1 => format!("{password} or {previous}"),
                count => format!("{password} or any of the {count} previous passwords"),
            };
            format!(
                "{start} root cannot log in with {tried}; nothing was changed; correct {password}, or set \
                 {previous} to the current password to have it changed; if that is lost: {}",
                Playbook::Recover.run().force(Force::RootPassword)
            )
        }
    }
}

/// Compares the user's credential with the desired one.
pub(crate) async fn check(client: &MemberClient, name: &str, login: &LoginMethod) -> Result<Credential, Failure> {
    // Any password shows whether the user has one at all.
    let probe = SecretString::from("-".to_owned());
    Ok(match login {
        LoginMethod::Keep => Credential::Unknown,
        LoginMethod::Password(password) => match client.check_password(name, password).await? {
            PasswordCheck::Right => Credential::Matches,
            PasswordCheck::Wrong => Credential::OtherPassword,
            PasswordCheck::NoPassword => Credential::OtherKind,
        },
        LoginMethod::NoPassword => match client.check_password(name, &probe).await? {
            PasswordCheck::NoPassword => Credential::Matches,
            PasswordCheck::Right | PasswordCheck::Wrong => Credential::OtherKind,
        },
    })
}
