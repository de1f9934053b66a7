//! Keys that expire or stand elsewhere: in a profile of AWS's own files, or for a web identity. reqsign finds them.

use super::bucket::Bucket;
use crate::credentials::Credentials;
use crate::http::{Transport, exchange};
use crate::place::StorePlace;
use bytes::Bytes;
use etcd_errors::{Failure, quoted};
use etcd_http::root_cause;
use futures_util::FutureExt;
use object_store::CredentialProvider;
use object_store::aws::{AwsCredential, AwsCredentialProvider};
use reqsign_aws_core::{
    AssumeRoleWithWebIdentityCredentialProvider as WebIdentity, Credential, DefaultCredentialProvider,
    ProcessCredentialProvider, Profile, SharedConfig,
};
use reqsign_core::{
    CommandExecute, CommandOutput, Context, Error, FileRead, HttpSend, OsEnv, ProvideCredentialDyn, SigningCredential,
};
use reqsign_crypto_rustcrypto::RustCryptoProvider;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

/// Marks an error of `object_store` as one of the login.
pub(super) const LOGIN: &str = "login";

/// How long keys are used at most. Another program may write new ones into a profile.
const RENEWAL: Duration = Duration::from_secs(600);

/// How long the `credential_process` of a profile may take.
const PROGRAM_SECONDS: &str = "120";

/// A profile with one of these settings has keys.
const KEY_SETTINGS: [&str; 5] = ["aws_access_key_id", "role_arn", "credential_process", "sso_session", "sso_start_url"];

type KeySource = Box<dyn ProvideCredentialDyn<Credential = Credential>>;

/// Whether this user has keys in the profile `default`.
pub(super) fn has_default() -> bool {
    load("default").is_ok()
}

/// The place with the region and the endpoint of its profile, where it has none of its own.
pub(super) fn completed(place: &StorePlace, keys: Option<&Credentials>) -> Result<StorePlace, Failure> {
    let mut place = place.clone();
    let Some(name) = keys.and_then(|keys| keys.field("profile")) else { return Ok(place) };
    let profile = load(name).map_err(|problem| place.unusable(problem))?;

    if profile.get("services").is_some() && place.endpoint() == Ok(None) {
        let problem = format!("the profile {name} has its endpoints in services: give the destination its endpoint");
        return Err(place.unusable(problem));
    }
    for (option, value) in [("region", profile.region()), ("endpoint", profile.endpoint_url())] {
        if place.options.text(option) == Ok(None) {
            place.options.0.insert(option.into(), value.into());
        }
    }
    Ok(place)
}

fn load(name: &str) -> Result<Profile, String> {
    // `Machine` never waits.
    let loaded = SharedConfig::new().with_profile(name).load(&context()).now_or_never().transpose();
    let loaded = loaded.map_err(|error| format!("the files of AWS's profiles cannot be read: {error}"))?;
    loaded.filter(|profile| KEY_SETTINGS.iter().any(|setting| profile.get(setting).is_some())).ok_or_else(|| {
        format!(
            "this user's ~/.aws/config and ~/.aws/credentials have no profile {name} with keys: correct its name, or run aws \
             configure --profile {}",
            quoted(name)
        )
    })
}

/// What gets the keys of this login. `None` if the login has them itself.
pub(super) fn provider(keys: &Credentials, bucket: &Bucket, transport: &Transport) -> Option<AwsCredentialProvider> {
    let (source, name): (KeySource, _) = match keys.field("profile") {
        Some(name) => (of_profile(name), format!("the profile {name}")),
        None => {
            let (role, file) = keys.field("role_arn").zip(keys.field("web_identity_token_file"))?;
            (Box::new(of_web_identity(role, file, bucket)), format!("the role {role} with the token in {file}"))
        }
    };
    let context = context().with_http_send(transport.clone());
    Some(Arc::new(RenewedKeys { source, name, context, current: Mutex::default() }))
}

/// It takes keys from the environment or from a metadata service only if the profile says so.
fn of_profile(name: &str) -> KeySource {
    let profile = load(name).ok();
    let setting = |key: &str| profile.as_ref()?.get(key);
    let builder = DefaultCredentialProvider::builder().with_profile(name);
    match (setting("role_arn"), setting("credential_process")) {
        (Some(_), _) if setting("credential_source") == Some("Environment") => Box::new(builder.build()),
        (Some(_), _) => Box::new(builder.no_env().build()),
        // The chain would hide why the program has failed.
        (None, Some(command)) if setting("aws_access_key_id").is_none() => {
            Box::new(ProcessCredentialProvider::new().with_command(command))
        }
        (None, _) => Box::new(builder.no_env().no_ecs().no_imds().build()),
    }
}

/// Stores other than AWS hand out keys at their own endpoint. Without one, reqsign might send the token to that of some profile.
fn of_web_identity(role: &str, file: &str, bucket: &Bucket) -> WebIdentity {
    let named = std::env::var("AWS_ENDPOINT_URL_STS").ok().filter(|endpoint| !endpoint.is_empty());
    let own = bucket.endpoint.clone().filter(|endpoint| !endpoint.contains(".amazonaws.com"));
    let region = bucket.region();
    let of_aws = format!("https://sts.{region}.amazonaws.com{}", if region.starts_with("cn-") { ".cn" } else { "" });
    WebIdentity::with_config(role.into(), file.into()).with_sts_endpoint(named.or(own).unwrap_or(of_aws))
}

fn context() -> Context {
    Context::new().with_env(OsEnv).with_file_read(Machine).with_command_execute(Machine).with_crypto(RustCryptoProvider)
}

#[derive(Debug)]
struct RenewedKeys {
    source: KeySource,
    /// What the source is, for messages.
    name: String,
    context: Context,
    /// The last keys, and when they were got.
    current: Mutex<Option<(Credential, Instant)>>,
}

impl RenewedKeys {
    async fn renew(&self) -> object_store::Result<Credential> {
        let cause = match self.source.provide_credential_dyn(&self.context).await {
            Ok(Some(keys)) => return Ok(keys),
            Ok(None) => String::new(),
            Err(error) if std::error::Error::source(&error).is_none() => format!(" ({error})"),
            Err(error) => format!(" ({error}: {:.300})", root_cause(&error)),
        };
        let msg = format!("{} gives no keys{cause}: correct or renew that login", self.name);
        Err(object_store::Error::Generic { store: LOGIN, source: msg.into() })
    }
}

#[async_trait::async_trait]
impl CredentialProvider for RenewedKeys {
    type Credential = AwsCredential;

    async fn get_credential(&self) -> object_store::Result<Arc<AwsCredential>> {
        let mut current = self.current.lock().await;
        let fresh = match current.take().filter(|(keys, since)| keys.is_valid() && since.elapsed() < RENEWAL) {
            Some(fresh) => fresh,
            None => (self.renew().await?, Instant::now()),
        };
        let Credential { access_key_id, secret_access_key, session_token, .. } = current.insert(fresh).0.clone();
        Ok(Arc::new(AwsCredential { key_id: access_key_id, secret_key: secret_access_key, token: session_token }))
    }
}

/// This machine's files and programs, for reqsign.
#[derive(Debug)]
struct Machine;

impl FileRead for Machine {
    async fn file_read(&self, path: &str) -> reqsign_core::Result<Vec<u8>> {
        std::fs::read(path).map_err(|error| Error::unexpected(format!("cannot read {path}")).with_source(error))
    }
}

impl CommandExecute for Machine {
    async fn command_execute(&self, program: &str, arguments: &[&str]) -> reqsign_core::Result<CommandOutput> {
        // It may ask for a code on the terminal.
        let mut command = std::process::Command::new("timeout");
        let output = command.args(["--foreground", PROGRAM_SECONDS, program]).args(arguments).output()?;
        Ok(CommandOutput { status: output.status.code().unwrap_or(-1), stdout: output.stdout, stderr: output.stderr })
    }
}

impl HttpSend for Transport {
    async fn http_send(&self, request: http::Request<Bytes>) -> reqsign_core::Result<http::Response<Bytes>> {
        exchange(self, request.map(Into::into)).await.map_err(|error| Error::unexpected(root_cause(&error)))
    }
}
