//! One key, with the options and the results of `community.general.etcd3`.

use crate::etcd_kv::request::{State, refuse_empty, refuse_rounded};
use ansible_protocol::ResultValues;
use etcd_cluster::block_on;
use etcd_cluster::connection::Connection;
use etcd_cluster::keyspace::kv::write;
use etcd_cluster::keyspace::{LiveKeyspace, differences};
use etcd_database::{Stored, StoredKeys};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_host::supervisor::applying_quota;
use secrecy::SecretString;
use serde::Deserialize;
use serde_json::Value;
use std::net::Ipv6Addr;
use std::path::PathBuf;

/// The options.
#[derive(Deserialize)]
pub struct Params {
    key: String,
    #[serde(default)]
    value: Value,
    state: State,
    host: String,
    port: u16,
    user: Option<String>,
    password: Option<SecretString>,
    ca_cert: Option<PathBuf>,
    client_cert: Option<PathBuf>,
    client_key: Option<PathBuf>,
    timeout: u64,
}

impl Params {
    fn connection(&self) -> Result<Connection, Failure> {
        if self.client_cert.is_some() && self.ca_cert.is_none() {
            return Err(Failure::invalid_option("client_cert needs ca_cert, which turns TLS on: set it"));
        } else if self.host.contains('/') {
            return Err(Failure::invalid_option("host must be a name or an address, not a URL; ca_cert turns TLS on"));
        }
        let scheme = if self.ca_cert.is_some() { "https" } else { "http" };
        let host = self.host.parse::<Ipv6Addr>().map_or_else(|_| self.host.clone(), |address| format!("[{address}]"));
        Ok(Connection {
            endpoints: vec![format!("{scheme}://{host}:{}", self.port)],
            ca_cert: self.ca_cert.clone(),
            client_cert: self.client_cert.clone(),
            client_key: self.client_key.clone(),
            login_user: self.user.clone(),
            login_password: self.password.clone(),
            timeout: self.timeout,
            dial_timeout: 3,
            ..Connection::default()
        })
    }
}

/// A value as `AnsibleModule` converts it.
fn text(value: Value) -> Result<String, Failure> {
    match value {
        Value::Null => Ok(String::new()),
        Value::String(text) => Ok(text),
        Value::Number(number) => Ok(number.to_string()),
        Value::Bool(yes) => Ok(if yes { "True" } else { "False" }.to_owned()),
        Value::Array(_) | Value::Object(_) => Err(Failure::invalid_option(
            "value is a list or a dict: use the filter to_json; if it was text that Ansible has converted, use the filter string",
        )),
    }
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub(crate) fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let (connection, Params { key, value, state, .. }) = (params.connection()?, params);
    refuse_empty(&key)?;
    refuse_rounded(&key, &value)?;
    let stored = Stored { value: text(value)?.into_bytes(), ..Stored::default() };
    let desired = StoredKeys::from_iter((state == State::Present).then(|| (key.clone().into_bytes(), stored)));
    block_on(Box::pin(async {
        let live = LiveKeyspace::connect(&connection).await?;
        let (now, _) = live.read_one(key.as_bytes(), 0).await?;
        let (changes, old) = (differences(&desired, &now), now.values().next());
        let written = Box::pin(write(&live, &changes, false, context.check_mode, applying_quota)).await?;
        let mut outcome = Outcome::new(!written.is_empty());
        if outcome.changed && state == State::Present && old.is_some_and(|old| old.has_lease) {
            outcome.warn(format!("{key} loses its lease, so it no longer ends with the client that wrote it"));
        }
        // Plays compare it with Python's word for a missing value.
        let old_value = old.map_or_else(|| "None".into(), |old| String::from_utf8_lossy(&old.value));
        Ok(outcome.with("key", &key).with("old_value", old_value))
    }))
}
