//! The state `password_reset`: sets root's password without knowing the current one.
//!
//! With `client-cert-auth`, etcd takes the common name of a client's certificate for its user. The stopped member runs
//! once with a temporary configuration: it takes part in its cluster as usual, but serves clients only on loopback, and
//! only with a certificate for root that this module has just created. Authentication stays enabled on all members.

use crate::service::params::Service;
use crate::service::report::{ServiceReport, outcome_of};
use crate::service::transient::{self, TemporaryEtcd};
use etcd_client::Client;
use etcd_cluster::client::PasswordCheck;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::{block_on, password, series};
use etcd_errors::{Failure, refused};
use etcd_facts::Outcome;
use etcd_host::supervisor::SupervisedState;
use etcd_local::datadir::DataDir;
use secrecy::{ExposeSecret, SecretString};

const ROOT: &str = "root";

/// Sets root's password to `login_password`. The member is stopped again afterwards.
///
/// # Errors
///
/// Kind `conflict` if the member runs or has no data; otherwise etcd's own message if it does not serve.
pub(super) fn run(service: &Service<'_>, state: &SupervisedState) -> Result<Outcome<ServiceReport>, Failure> {
    let password = service.connection.login_password.as_ref().filter(|password| !password.expose_secret().is_empty());
    let password = password.ok_or_else(|| Failure::invalid_option("state password_reset needs login_password"))?;
    if let Some(problem) = password::problem(password.expose_secret()) {
        return Err(Failure::invalid_option(format!("root's new password {problem}")));
    }
    let DataDir::Member(_) = service.data() else {
        return Err(refused!(MemberNotSetUp; "{} contains no data of a member", service.data_dir.display()));
    };
    let etcd = service.etcd()?;
    let outcome = outcome_of(Some("password_reset"));
    if service.check_mode {
        return Ok(outcome);
    }

    transient::refuse_running(state)?;
    let mut transient = TemporaryEtcd::start(service, &etcd, "reset", |_, _| ())?;
    block_on(set_password(service, &mut transient, password))?;
    Ok(outcome)
}

async fn set_password(service: &Service<'_>, etcd: &mut TemporaryEtcd, password: &SecretString) -> Result<(), Failure> {
    let session = Session::new(&Connection { login_user: None, login_password: None, ..etcd.connection(service) })?;
    let served = etcd.until_ok(&session, async || {
        let client = session.connect_any().await?;
        client.with_deadline(session.soon()).read_linearizable().await?;
        Ok(client)
    });
    let not_reset = "root's password was not reset, because the member does not serve";
    let client = &served.await.map_err(|failure| failure.context(not_reset))?;

    // A member with 3.4 sends the password in a form that all releases understand.
    if let Some(mixed) = series::mixed(&service.session()?, client).await?
        && !client.version().await?.parse().is_ok_and(series::loses_passwords)
    {
        return Err(mixed.failure);
    }
    let change = async |mut etcd: Client| etcd.user_change_password(ROOT, password.expose_secret()).await;
    client.call("set the password of root", change).await?;
    let cause = match client.check_password(ROOT, password).await? {
        PasswordCheck::Right => return Ok(()),
        PasswordCheck::NoPassword => "it was created without one, and logs in only by certificate",
        PasswordCheck::Wrong => "another run may have changed it",
    };
    Err(refused!(VerificationFailed; "root cannot log in with the password that was just set: {cause}"))
}
