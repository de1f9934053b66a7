//! How to reach a bucket. Its keys come from the environment, because other users see a command line.

use clap::Args;
use etcd_backup_program::Config;
use etcd_errors::Failure;
use etcd_facts::backup::is_in_bucket;
use etcd_os::files::unread;
use etcd_stores::{Credentials, environment, has_option, named_key_fields};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

static HEADING: LazyLock<String> =
    LazyLock::new(|| format!("Bucket (the keys are in {})", named_key_fields(|field| Some(field.variable.into()))));

#[derive(Clone, Debug, Args)]
#[command(next_help_heading = HEADING.as_str())]
pub(crate) struct BucketFlags {
    #[arg(long, value_name = "URL", help = help("The server of the store, if that is not the usual one", "endpoint"))]
    s3_endpoint: Option<String>,
    #[arg(long, value_name = "REGION", help = help("The region of the bucket", "region"))]
    s3_region: Option<String>,
    #[arg(long, value_name = "FILE", help = help("The CAs of the store, instead of the system's", "ca"))]
    s3_ca: Option<PathBuf>,
    /// Another setting of the bucket's kind; S3 has path_style=true and instance_credentials=true, for example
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
        let endpoint = self.s3_endpoint.clone().or_else(|| environment::option(address, "endpoint"));
        let known =
            own.filter(|_| endpoint.is_none()).and_then(|config| Some((settings_for(address, config)?, config)));
        let (mut item, credentials) = match (known, environment::keys(address)) {
            (Some((item, config)), None) => (item, config.credentials()?),
            (Some((item, _)), Some(keys)) => (item, vec![keys]),
            (None, keys) => (json!({}), Vec::from_iter(keys)),
        };

        let region = self.s3_region.clone().or_else(|| environment::option(address, "region"));
        let ca = self.s3_ca.clone().or_else(|| environment::option(address, "ca").map(PathBuf::from));
        let ca = ca.map(|path| std::fs::read_to_string(&path).map_err(|error| unread(&path, error))).transpose()?;
        let named = [("endpoint", endpoint), ("region", region), ("ca", ca)];
        // The flags may be for another kind of store in the same call.
        let named = named.into_iter().filter(|(name, _)| has_option(address, name));
        let named = named.filter_map(|(name, value)| Some((name.to_owned(), value?)));

        item["path"] = address.into();
        named.chain(self.s3_option.clone()).for_each(|(name, value)| item[name] = value.into());
        Ok((item, credentials))
    }
}

fn help(text: &str, option: &str) -> String {
    format!("{text} [env: {}]", environment::variables_of(option))
}

/// The settings of the destination that has the address.
fn settings_for(address: &str, config: &Config) -> Option<Value> {
    let items =
        config.destinations.iter().map(|item| if item.is_string() { json!({ "path": item }) } else { item.clone() });
    items.into_iter().find(|item| item["path"].as_str().is_some_and(|path| Path::new(address).starts_with(path)))
}

fn setting(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())).ok_or("write it as NAME=VALUE")
}
