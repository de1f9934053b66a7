//! Finds the user that has an application's password, for a task that does not name it. A number does not follow from a password,
//! so only the cluster knows.

use crate::consumers::consumer::Consumer;
use crate::consumers::username;
use etcd_cluster::block_on;
use etcd_cluster::client::PasswordCheck;
use etcd_cluster::connection::{Connection, Session};
use etcd_errors::Failure;
use secrecy::{ExposeSecret, SecretString};

/// How many numbers are tried. etcd answers at once for a user that does not exist.
const NUMBERS: u16 = 100;

/// The name of the user. `text` is the content of the application's file, whose user stays as long as its password does.
pub(crate) fn user_with(
    password: &SecretString,
    consumer: &Consumer,
    text: &str,
    endpoints: &[String],
) -> Result<String, Failure> {
    // With further roles, etcd_auth replaces the user with a digest by a numbered one.
    let (numbered, with_digest) = (username::find(&consumer.name, text), consumer.username());
    if consumer.roles().is_empty() && text.contains(&with_digest) {
        return Ok(with_digest);
    }

    let all = (1..=NUMBERS).map(|number| username::numbered(&consumer.name, number));
    let candidates = numbered.map(str::to_owned).into_iter().chain(all).chain([with_digest]);
    let cause = match block_on(first_accepted(consumer, endpoints, candidates, password)) {
        Ok(Some(name)) => return Ok(name),
        Ok(None) => "the cluster has none: create it with etcd_auth first".to_owned(),
        Err(failure) => match numbered.filter(|_| text.contains(password.expose_secret())) {
            Some(name) => return Ok(name.to_owned()),
            None => failure.msg,
        },
    };
    Err(Failure::invalid_option(format!(
        "cannot find the user with the password of consumer {name} ({cause}); to name it, register the task of etcd_auth as \
         accounts, and add this option: username: \"{{{{ accounts.auth.consumers['{name}'] }}}}\"",
        name = consumer.name
    )))
}

/// Logs in as the application would.
async fn first_accepted(
    consumer: &Consumer,
    endpoints: &[String],
    candidates: impl Iterator<Item = String>,
    password: &SecretString,
) -> Result<Option<String>, Failure> {
    let [ca_cert, client_cert, client_key] =
        consumer.certificate_files().map(|files| files.map(Some)).unwrap_or_default();
    let limits = Connection { timeout: 60, dial_timeout: 3, ..Connection::default() };
    let connection = Connection { endpoints: endpoints.to_vec(), ca_cert, client_cert, client_key, ..limits };

    let client = Session::new(&connection)?.connect_any().await?;
    for name in candidates {
        if client.check_password(&name, password).await? == PasswordCheck::Right {
            return Ok(Some(name));
        }
    }
    Ok(None)
}
