//! Applies the steps of a plan.

use crate::auth::model::{Credential, Desired, LoginMethod, ROOT, Step};
use crate::auth::observe::{check, roles_of};
use crate::auth::range::{Access, Range};
use etcd_client::{Client, Permission, PermissionType, RoleRevokePermissionOptions, UserAddOptions};
use etcd_cluster::client::{AuthState, MemberClient, PasswordCheck};
use etcd_cluster::connection::{Login, Session};
use etcd_cluster::series::{self, MixedSeries};
use etcd_errors::{Failure, Fault, refused};
use etcd_os::wait::Wait;
use secrecy::{ExposeSecret, SecretString};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::Instant;

/// Applies the steps in order. A failure names the changes that were completed.
pub(crate) async fn apply(
    client: &mut MemberClient,
    desired: &Desired,
    steps: &[Step],
    deadline: Instant,
) -> Result<(), Failure> {
    for (done, step) in steps.iter().enumerate() {
        let applied = apply_step(client, desired, step, deadline).await;
        applied.map_err(|failure| partly_applied(failure, &steps[..done]))?;
    }
    Ok(())
}

/// Adds the steps that were completed before the failure. The next run continues from there.
pub(crate) fn partly_applied(failure: Failure, done: &[Step]) -> Failure {
    let actions = Step::actions(done);
    if actions.is_empty() {
        return failure;
    }
    let mut failure = failure.with("changed", true).with("actions", &actions);
    failure.msg = format!("{}; completed before that: {}; run it again to continue", failure.msg, actions.join(", "));
    failure
}

async fn apply_step(
    client: &mut MemberClient,
    desired: &Desired,
    step: &Step,
    deadline: Instant,
) -> Result<(), Failure> {
    let what = step.to_string();
    match step {
        Step::AddRole(role) => {
            client.call(&what, async |mut etcd| etcd.role_add(role).await).await?;
        }
        Step::DeleteRole(role) => {
            client.call(&what, async |mut etcd| etcd.role_delete(role).await).await?;
        }
        Step::Grant { role, range, access } => grant(client, &what, role, range, *access).await?,
        Step::Revoke { role, range } => revoke(client, &what, role, range).await?,
        Step::AddUser(name) => add_user(client, &what, name, &desired.login_method(name)).await?,
        Step::DeleteUser(name) => delete_user(client, &what, name).await?,
        Step::RecreateUser { name, roles } => recreate(client, name, &desired.login_method(name), roles).await?,
        Step::SetPassword(name) => set_password(client, desired, name).await?,
        Step::GrantRole { user, role } => grant_role(client, user, role).await?,
        Step::RevokeRole { user, role } => {
            client.call(&what, async |mut etcd| etcd.user_revoke_role(user, role).await).await?;
        }
        Step::Enable => {
            enable(client, deadline).await?;
            if let Some(password) = &desired.root_password {
                log_in_again(client, ROOT, password).await?;
            }
        }
        Step::Disable => {
            client.call(&what, async |mut etcd| etcd.auth_disable().await).await?;
            // The old token is useless now, and some versions reject it.
            client.log_out();
        }
        Step::VerifyLogin(name) => verify_login(client, desired, name).await?,
    }
    Ok(())
}

/// Refuses steps that would set a password while members with etcd 3.4 and with a newer release run together.
pub(crate) async fn guard(
    session: &Session,
    client: &MemberClient,
    desired: &Desired,
    steps: &[Step],
) -> Result<(), Failure> {
    let mut users = steps.iter().filter_map(Step::credential_of);
    if users.any(|name| matches!(desired.login_method(name), LoginMethod::Password(_)))
        && let Some(MixedSeries { failure, .. }) = series::mixed(session, client).await?
    {
        return Err(Failure { msg: format!("{failure}; no user or role was changed"), ..failure });
    }
    Ok(())
}

async fn grant(client: &MemberClient, what: &str, role: &str, range: &Range, access: Access) -> Result<(), Failure> {
    let kind = match access {
        Access::Read => PermissionType::Read,
        Access::Write => PermissionType::Write,
        Access::ReadWrite => PermissionType::Readwrite,
    };
    let permission = Permission::new(kind, range.key.as_slice()).with_range_end(range.end.as_slice());
    let grant = async |mut etcd: Client| etcd.role_grant_permission(role, permission.clone()).await;
    client.call(what, grant).await.map(drop)
}

async fn revoke(client: &MemberClient, what: &str, role: &str, range: &Range) -> Result<(), Failure> {
    let revoke = async |mut etcd: Client| {
        let end = RoleRevokePermissionOptions::new().with_range_end(range.end.as_slice());
        etcd.role_revoke_permission(role, range.key.as_slice(), Some(end)).await
    };
    client.call(what, revoke).await.map(drop)
}

async fn grant_role(client: &MemberClient, user: &str, role: &str) -> Result<(), Failure> {
    let what = format!("grant role {role} to user {user}");
    client.call(&what, async |mut etcd| etcd.user_grant_role(user, role).await).await.map(drop)
}

async fn add_user(client: &MemberClient, what: &str, name: &str, login: &LoginMethod) -> Result<(), Failure> {
    let (password, options) = match login {
        LoginMethod::Password(password) => (password.expose_secret(), UserAddOptions::new()),
        LoginMethod::NoPassword => ("", UserAddOptions::new().with_no_pwd()),
        LoginMethod::Keep => return Err(Failure::new(Fault::Internal, format!("no password is known to {what}"))),
    };
    let add = async |mut etcd: Client| etcd.user_add(name, password, Some(options.clone())).await;
    client.call(what, add).await.map(drop)
}

async fn delete_user(client: &MemberClient, what: &str, name: &str) -> Result<(), Failure> {
    client.call(what, async |mut etcd| etcd.user_delete(name).await).await.map(drop)
}

async fn recreate(
    client: &MemberClient,
    name: &str,
    login: &LoginMethod,
    roles: &BTreeSet<String>,
) -> Result<(), Failure> {
    delete_user(client, &format!("delete user {name} to recreate it"), name).await?;
    add_user(client, &format!("add user {name} again"), name, login).await?;
    for role in roles {
        grant_role(client, name, role).await?;
    }
    Ok(())
}

/// Sets the password of a user. That invalidates the user's tokens, including ours if we are logged in as that user.
async fn set_password(client: &mut MemberClient, desired: &Desired, name: &str) -> Result<(), Failure> {
    let LoginMethod::Password(password) = desired.login_method(name) else {
        return Err(Failure::new(Fault::Internal, format!("no password is known for {name}")));
    };
    let change = async |mut etcd: Client| etcd.user_change_password(name, password.expose_secret()).await;
    client.call(&format!("set the password of {name}"), change).await?;
    if client.login_user() == Some(name) {
        log_in_again(client, name, &password).await?;
    }
    Ok(())
}

/// Logs in with the new password.
async fn log_in_again(client: &mut MemberClient, name: &str, password: &SecretString) -> Result<(), Failure> {
    let login = Login { user: name.to_owned(), password: password.clone() };
    match client.log_in_as(login).await? {
        PasswordCheck::Right => Ok(()),
        PasswordCheck::Wrong | PasswordCheck::NoPassword => Err(login_failed(client, name)),
    }
}

/// Enables authentication. Retries only if there was no leader or no answer, and authentication is still disabled.
pub async fn enable(client: &MemberClient, deadline: Instant) -> Result<(), Failure> {
    let attempt = async || match client.call("enable authentication", async |mut etcd| etcd.auth_enable().await).await {
        // It may have succeeded in spite of the error.
        Err(failure) if failure.is_passing() && matches!(client.auth_state().await, Ok(AuthState::On)) => Ok(()),
        result => result.map(drop),
    };
    let wait = Wait::deadline(deadline).every(Duration::from_millis(500));
    wait.until(attempt, |result| !result.as_ref().is_err_and(Failure::is_passing)).await
}

/// Verifies that the user can log in as desired, which is impossible while authentication is disabled. If not, corrects
/// the credential, unless it is root's.
async fn verify_login(client: &mut MemberClient, desired: &Desired, name: &str) -> Result<(), Failure> {
    let login = desired.login_method(name);
    match check(client, name, &login).await? {
        Credential::Matches | Credential::Unknown => return Ok(()),
        _ if name == ROOT => return Err(login_failed(client, name)),
        Credential::OtherPassword => set_password(client, desired, name).await?,
        Credential::OtherKind => {
            let roles = roles_of(client, name).await?;
            recreate(client, name, &login, &roles).await?;
        }
    }
    match check(client, name, &login).await? {
        Credential::Matches | Credential::Unknown => Ok(()),
        Credential::OtherPassword | Credential::OtherKind => Err(login_failed(client, name)),
    }
}

fn login_failed(client: &MemberClient, name: &str) -> Failure {
    refused!(VerificationFailed;
        "{name} cannot log in on {} with the password that was just set; another run may have changed it: run it \
         again", client.endpoint())
}
