//! Sets passwords again that differ between the members, or that are empty on one of them.

use crate::auth::model::{Desired, LoginMethod, ROOT, Step};
use crate::auth::params::AuthRequest;
use crate::auth::{apply, consumers, observe};
use etcd_cluster::client::{MemberClient, PasswordCheck};
use etcd_cluster::connection::Session;
use etcd_cluster::series::{self, MixedSeries};
use etcd_errors::{Failure, refused};
use secrecy::SecretString;

/// Repairs the passwords of root and the listed users, and returns the changes. Authentication has to be enabled, and
/// the client logged in.
pub(crate) async fn repair(
    session: &Session,
    client: &MemberClient,
    params: &AuthRequest,
    desired: &Desired,
    check_mode: bool,
) -> Result<Vec<String>, Failure> {
    let voters = voters(session, client).await?;
    let desired = &with_applications(client, &voters, desired).await?;
    let mut damaged = Vec::new();
    for (name, password) in passwords(desired) {
        if is_damaged(&voters, name, password).await? {
            damaged.push((name, password));
        }
    }
    if damaged.is_empty() {
        return Ok(Vec::new());
    }
    let mut client = match series::mixed(session, client).await? {
        None => client.clone(),
        Some(MixedSeries { old_voter: Some(mut voter), .. }) => {
            observe::authenticate(&mut voter, params).await?;
            voter
        }
        Some(MixedSeries { old_voter: None, failure }) => return Err(failure),
    };
    let steps: Vec<Step> = damaged.iter().map(|(name, _)| Step::SetPassword((*name).to_owned())).collect();
    if !check_mode {
        apply::apply(&mut client, desired, &steps, session.deadline()).await?;
        for (name, password) in damaged {
            if is_damaged(&voters, name, password).await? {
                let failure = refused!(VerificationFailed;
                    "the password of {name} was set, and still differs between the members");
                return Err(apply::partly_applied(failure, &steps));
            }
        }
    }
    Ok(Step::actions(&steps))
}

/// Adds the users of applications. They are found by their passwords, which only some members may have.
async fn with_applications(
    client: &MemberClient,
    voters: &[MemberClient],
    desired: &Desired,
) -> Result<Desired, Failure> {
    let current = observe::read(client, true).await?;
    let mut all = desired.clone();
    for voter in voters {
        all.users.extend(consumers::resolve(Some(voter), &mut current.clone(), desired).await?.users);
    }
    Ok(all)
}

/// The desired passwords. Root's is the last, because setting it ends this login.
fn passwords(desired: &Desired) -> impl Iterator<Item = (&str, &SecretString)> {
    let users = desired.users.iter().filter_map(|(name, user)| match &user.as_ref()?.login {
        LoginMethod::Password(password) => Some((name.as_str(), password)),
        LoginMethod::Keep | LoginMethod::NoPassword => None,
    });
    users.chain(desired.root_password.iter().map(|password| (ROOT, password)))
}

/// The voters that serve. Learners accept no logins.
async fn voters(session: &Session, client: &MemberClient) -> Result<Vec<MemberClient>, Failure> {
    let list = client.member_list().await?;
    let mut voters = Vec::new();
    for member in list.members().iter().filter(|member| !member.is_learner()) {
        if let Ok(voter) = client.connect_to(session, member.client_urls()).await
            && voter.with_deadline(session.soon()).read_linearizable().await.is_ok()
        {
            voters.push(voter);
        }
    }
    Ok(voters)
}

/// Whether a member accepts an empty password, or only some accept the desired one.
async fn is_damaged(voters: &[MemberClient], name: &str, password: &SecretString) -> Result<bool, Failure> {
    let (mut accepted, mut rejected) = (false, false);
    for voter in voters {
        match voter.check_password(name, password).await? {
            PasswordCheck::Right => accepted = true,
            PasswordCheck::Wrong if voter.accepts_empty_password(name).await? => return Ok(true),
            PasswordCheck::Wrong | PasswordCheck::NoPassword => rejected = true,
        }
    }
    Ok(accepted && rejected)
}
