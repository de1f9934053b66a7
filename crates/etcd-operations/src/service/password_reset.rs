//! The state `password_reset`: sets root's password without knowing the current one.
//!
//! With `client-cert-auth`, etcd takes the common name of a client's certificate for its user. The stopped member runs
//! once with a temporary configuration: it takes part in its cluster as usual, but serves clients only on loopback, and
//! only with a certificate for root that this module has just created. Authentication stays enabled on all members.

use crate::service::Params;
use crate::service::transient::Transient;
use ansible_protocol::{Context, ErrorKind, Failure, Object, Outcome};
use etcd_client::Client;
use etcd_cluster::client::{MemberClient, PasswordCheck};
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::{block_on, password, series};
use etcd_facts::Restart;
use etcd_host::datadir::{self, DataDir};
use etcd_host::programs;
use etcd_host::systemd::Unit;
use rcgen::{CertificateParams, DnType, KeyPair};
use secrecy::{ExposeSecret, SecretString};
use serde_json::json;
use std::fs::Permissions;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::time::Duration;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

const ROOT: &str = "root";

/// Sets root's password to `login_password`. The member is stopped again afterwards.
///
/// # Errors
///
/// Kind `conflict` if the member runs or has no data; otherwise etcd's own message if it does not serve.
pub(crate) fn run(params: &Params, unit: &Unit, context: &Context) -> Result<Outcome, Failure> {
    let password = params.connection.login_password.as_ref().filter(|password| !password.expose_secret().is_empty());
    let password = password.ok_or_else(|| Failure::invalid_option("state password_reset needs login_password"))?;
    if let Some(problem) = password::problem(password.expose_secret()) {
        return Err(Failure::invalid_option(format!("root's new password {problem}")));
    }
    let DataDir::Member(_) = datadir::observe(&params.data_dir, params.wal_dir.as_deref()) else {
        let msg = format!("{} contains no data of a member", params.data_dir.display());
        return Err(Failure::new(ErrorKind::Conflict, msg));
    };
    let etcd = programs::etcd(&params.binary)
        .ok_or_else(|| Failure::new(ErrorKind::Io, format!("{} is not installed: install it", params.binary)))?;
    let outcome = Outcome::new(true).with("actions", ["password_reset"]).with_fields(Restart::default());
    if context.check_mode {
        return Ok(outcome);
    }
    if unit.is_running() {
        let msg = format!("{0} is {1}: stop it first: systemctl stop {0}", unit.name, unit.active_state);
        return Err(Failure::new(ErrorKind::Conflict, msg));
    }
    let certificate =
        Certificate::create(params).map_err(|error| Failure::io("create a temporary certificate", error))?;
    let mut transient = Transient::start(params, &etcd, "reset", |config, _| certificate.require(config))?;
    let result = block_on(async {
        let session = Session::new(&certificate.connection(&transient.url, &params.connection))?;
        let client = until_serving(&mut transient, &session).await?;
        set_password(params, &client, password).await
    });
    transient.etcd.stop();
    result.map(|()| outcome)
}

async fn until_serving(transient: &mut Transient, session: &Session) -> Result<MemberClient, Failure> {
    loop {
        let attempt = async {
            let client = session.connect_any().await?;
            client.with_deadline(session.soon()).read_linearizable().await?;
            Ok::<_, Failure>(client)
        };
        let failure = match attempt.await {
            Ok(client) => return Ok(client),
            Err(failure) => failure,
        };
        if transient.etcd.ended().is_some() || Instant::now() >= session.deadline() {
            let said = transient.etcd.complaint().map(|said| format!("; its log says: {said}")).unwrap_or_default();
            let msg =
                format!("root's password was not reset, because the member does not serve: {}{said}", failure.msg);
            return Err(Failure::new(failure.kind, msg));
        }
        sleep(Duration::from_millis(100)).await;
    }
}

async fn set_password(params: &Params, client: &MemberClient, password: &SecretString) -> Result<(), Failure> {
    // A member with 3.4 sends the password in a form that all releases understand.
    if let Some(mixed) = series::mixed(&params.session()?, client).await?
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
    Err(Failure::new(ErrorKind::Conflict, format!("root cannot log in with the password that was just set: {cause}")))
}

/// A self-signed certificate of root, for both ends of the connection. Its files are deleted when this is dropped.
struct Certificate(TempDir);

impl Certificate {
    /// Only root and the owner of the data can read the files.
    fn create(params: &Params) -> std::io::Result<Self> {
        let key = KeyPair::generate().map_err(std::io::Error::other)?;
        let mut request = CertificateParams::new(["127.0.0.1".to_owned()]).map_err(std::io::Error::other)?;
        request.distinguished_name.push(DnType::CommonName, ROOT);
        let signed = request.self_signed(&key).map_err(std::io::Error::other)?;
        let parent = params.runtime_dir.parent().unwrap_or(Path::new("/run"));
        let private = Permissions::from_mode(0o700);
        let files = Self(tempfile::Builder::new().prefix("etcd.reset-").permissions(private).tempdir_in(parent)?);
        std::fs::write(files.cert(), signed.pem())?;
        std::fs::write(files.key(), key.serialize_pem())?;
        let owner = std::fs::metadata(params.data_dir.join("member"))?;
        for path in [&files.cert(), &files.key(), files.0.path()] {
            chown(path, Some(owner.uid()), Some(owner.gid()))?;
        }
        Ok(files)
    }

    fn cert(&self) -> PathBuf {
        self.0.path().join("root.crt")
    }

    fn key(&self) -> PathBuf {
        self.0.path().join("root.key")
    }

    /// Makes etcd accept only clients with this certificate.
    fn require(&self, config: &mut Object) {
        let url = config.get("listen-client-urls").and_then(|url| url.as_str()).map(secure);
        config.insert("listen-client-urls".into(), json!(url));
        let security = json!({
            "cert-file": self.cert(), "key-file": self.key(), "trusted-ca-file": self.cert(), "client-cert-auth": true,
        });
        config.insert("client-transport-security".into(), security);
    }

    fn connection(&self, url: &str, usual: &Connection) -> Connection {
        Connection {
            endpoints: vec![secure(url)],
            ca_cert: Some(self.cert()),
            client_cert: Some(self.cert()),
            client_key: Some(self.key()),
            login_user: None,
            login_password: None,
            ..usual.clone()
        }
    }
}

fn secure(url: &str) -> String {
    url.replacen("http://", "https://", 1)
}
