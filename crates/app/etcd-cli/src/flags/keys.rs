//! Which keys are meant: the same selection as in the playbooks.

use clap::Args;
use clap::builder::{OsStringValueParser, TypedValueParser};
use etcd_errors::Failure;
use etcd_facts::{KeySelection, key_names};

/// Reads a key or a prefix, which may have any bytes.
pub(crate) fn key_name() -> impl TypedValueParser<Value = String> {
    OsStringValueParser::new().map(|argument| key_names::of_argument(argument.as_encoded_bytes()))
}

#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Objects of Kubernetes")]
pub(crate) struct KeyFlags {
    /// The objects in this namespace. A prefix is then the --etcd-prefix of the API server, by default /registry, or those of OpenShift
    #[arg(short, long)]
    namespace: Option<String>,
    /// One object, as for kubectl: deployment/web, node/a. With --namespace, the flag itself may be left out
    #[arg(long, value_name = "RESOURCE/NAME")]
    object: Option<String>,
}

impl KeyFlags {
    /// The selection with the argument of a command, which is a prefix unless it `is_exact`.
    pub(crate) fn selection(&self, argument: Option<&str>, is_exact: bool) -> Result<KeySelection, Failure> {
        let Self { namespace, object } = self.clone();
        let (mut selection, argument) =
            (KeySelection { namespace, object, ..KeySelection::default() }, argument.unwrap_or_default().to_owned());
        match (&selection.namespace, &selection.object) {
            (None, None) if is_exact && argument.is_empty() => {
                return Err(Failure::invalid_option("name a key, or an object with --object"));
            }
            (None, None) if is_exact => selection.keys.push(argument),
            (Some(_), None) if !argument.is_empty() && !argument.starts_with('/') => selection.object = Some(argument),
            _ => selection.prefix = argument,
        }
        Ok(selection)
    }
}
