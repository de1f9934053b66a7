//! How to reach a bucket. Its keys come from the environment, because other users see a command line.

use clap::Args;
use etcd_backup_program::Config;
use etcd_errors::Failure;
use etcd_facts::backup::is_in_bucket;
use etcd_os::files::unread;
use etcd_stores::{Credentials, has_option, takes_keys};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Args)]
#[command(
    next_help_heading = "Bucket (the keys of S3 are in AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN)"
)]
pub(crate) struct BucketFlags {
    /// The server of the store, if that is not the usual one of its kind
    #[arg(long, value_name = "URL", env = "AWS_ENDPOINT_URL", hide_env_values = true)]
    s3_endpoint: Option<String>,
    /// The region of the bucket
    #[arg(long, value_name = "REGION", env = "AWS_REGION", hide_env_values = true)]
    s3_region: Option<String>,
    /// The CAs of the store, instead of the system's
    #[arg(long, value_name = "FILE", env = "AWS_CA_BUNDLE", hide_env_values = true)]
    s3_ca: Option<PathBuf>,
    /// Another setting of a bucket of any kind, such as path_style=true or instance_credentials=true
    #[arg(long, value_name = "NAME=VALUE", value_parser = setting)]
    s3_option: Vec<(String, String)>,
}

impl BucketFlags {
    /// An address as an item of `etcd_backup_copy_to`, with its keys. A bucket of this host's `own` backups needs no flags.
    pub(crate) fn destination(
        &self,
        address: &str,
        own: Option<&Config>,
    ) -> Result<(Value, Vec<Credentials>), Failure> {
        if !is_in_bucket(address) {
            return Ok((json!({ "path": address }), Vec::new()));
        }
        let endpoint = variable("AWS_ENDPOINT_URL_S3")
            .filter(|_| self.s3_endpoint == variable("AWS_ENDPOINT_URL"))
            .or_else(|| self.s3_endpoint.clone())
            .filter(|_| has_option(address, "endpoint"));
        let known =
            own.filter(|_| endpoint.is_none()).and_then(|config| Some((settings_for(address, config)?, config)));
        let (mut item, credentials) = match (known, from_environment().filter(|_| takes_keys(address))) {
            (Some((item, config)), None) => (item, config.credentials()?),
            (Some((item, _)), Some(keys)) => (item, vec![keys]),
            (None, keys) => (json!({}), Vec::from_iter(keys)),
        };

        let read = |path: &PathBuf| std::fs::read_to_string(path).map_err(|error| unread(path, error));
        let region = self.s3_region.clone().or_else(|| variable("AWS_DEFAULT_REGION"));
        let named = [("endpoint", endpoint), ("region", region), ("ca", self.s3_ca.as_ref().map(read).transpose()?)];
        // The environment may have them for another kind of store.
        let named = named.into_iter().filter(|(name, _)| has_option(address, name));
        let named = named.filter_map(|(name, value)| Some((name.to_owned(), value?)));

        item["path"] = address.into();
        named.chain(self.s3_option.clone()).for_each(|(name, value)| item[name] = value.into());
        Ok((item, credentials))
    }
}

/// The settings of the destination that has the address.
fn settings_for(address: &str, config: &Config) -> Option<Value> {
    let items =
        config.destinations.iter().map(|item| if item.is_string() { json!({ "path": item }) } else { item.clone() });
    items.into_iter().find(|item| item["path"].as_str().is_some_and(|path| Path::new(address).starts_with(path)))
}

fn from_environment() -> Option<Credentials> {
    let (id, secret) = (variable("AWS_ACCESS_KEY_ID")?, variable("AWS_SECRET_ACCESS_KEY").unwrap_or_default());
    Some(Credentials::new(id, secret.into(), variable("AWS_SESSION_TOKEN").map(Into::into)))
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

fn setting(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())).ok_or("write it as NAME=VALUE")
}
