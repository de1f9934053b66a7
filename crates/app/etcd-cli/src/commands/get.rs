//! `get`: one value. An object of Kubernetes is shown as by kubectl.

use super::export::{APPLY_ON_SERVER, is_too_large};
use crate::flags::{KeyFlags, StateFlags, key_name};
use crate::run::Run;
use clap::Args;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::kubernetes::is_encrypted;
use etcd_database::objects::{DecodedObject, DecodedValue};
use etcd_errors::{Failure, refused};
use etcd_facts::key_names::shown;
use etcd_sources::{JsonLine, KeyScope};
use itertools::Itertools;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd get /service/main/leader
  quorum-etcd get /app/config --at 4711 >config.old
  quorum-etcd get /registry/configmaps/shop/web --from snapshot.db -o json
  quorum-etcd get -n shop deployment/web --from /var/backups/etcd --at 2h | kubectl apply -f -
  quorum-etcd get -n shop secret/db --from snapshot.db --encryption-config /etc/kubernetes/enc.yaml

A pipe or a file gets exactly the bytes of the value. An object of Kubernetes is YAML that kubectl apply takes, or with \
-o json as it is stored. With -o json, any other value is a field beside the key and its revisions.";

/// Prints the value of a key, or an object of Kubernetes
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Get {
    /// The key; with --namespace, RESOURCE/NAME
    #[arg(value_name = "KEY", required_unless_present = "object", value_parser = key_name())]
    name: Option<String>,
    /// Prints the stored bytes of an object too
    #[arg(long)]
    raw: bool,
    /// Keeps in YAML what kubectl apply would refuse: the uid, the owners, the address of a service, the node of a pod
    #[arg(long)]
    as_stored: bool,
    /// Keeps metadata.managedFields, as with kubectl
    #[arg(long)]
    show_managed_fields: bool,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    state: StateFlags,
}

impl Get {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let selection = self.keys.selection(self.name.as_deref(), true)?;
        if selection.keys.is_empty() && selection.object.is_none() {
            return Err(Failure::invalid_option(
                "with --namespace, name an object, such as deployment/web; a whole key needs no --namespace",
            ));
        }
        let encryption = self.state.source.encryption()?;
        let (mut opened, selection) = self.state.open_for(run, selection)?;
        let scope = KeyScope::new(&selection)?;
        let (revision, mut keys) = opened.source.keys(&scope, &opened.scratch)?;
        keys.retain(|key, _| scope.selects(key));
        // A name with backslashes may also be that of a binary key in a listing.
        if let Some(literal) = selection.keys.first().and_then(|name| keys.remove_entry(name.as_bytes())) {
            keys = [literal].into();
        }

        let (key, stored) = keys.iter().exactly_one().map_err(|found| match found.map(|(key, _)| shown(key)).join(", ") {
            names if names.is_empty() => refused!(KeysNotFound; "{} has no key {selection} at revision {revision}: the command ls shows those \
                that it has, and history those that were deleted", opened.name),
            names => refused!(KeysNotFound; "several keys fit, so name one of them: {names}"),
        })?;
        let value = decrypted(&encryption, key, &stored.value);
        match DecodedValue::of(&value) {
            DecodedValue::Object(object) if !self.raw => self.print(run, object),
            DecodedValue::Opaque(what) if !self.raw && is_encrypted(&value) => Err(refused!(KeysNotFound;
                "the value of {} is {what}: {}; --raw prints its bytes", shown(key), self.state.source.decryption_advice(&value))),
            DecodedValue::Opaque(what) if !self.raw => {
                Err(refused!(KeysNotFound; "the value of {} is {what}: --raw prints its bytes, and \
                the command put-back returns it to the cluster as it is", shown(key)))
            }
            _ if run.output.is_json() => run.output.json(JsonLine::plain(key, stored)),
            _ => run.output.value(&stored.value),
        }
    }

    fn print(&self, run: &Run, object: DecodedObject) -> Result<(), Failure> {
        object.unknown.iter().for_each(|sentence| run.output.warn(format_args!("not shown: {sentence}")));
        let object = if self.as_stored || run.output.is_json() { object } else { manifest(run, object) };
        let object = if self.show_managed_fields { object } else { object.without_managed_fields() };
        if run.output.is_json() {
            return run.output.json(&object.json);
        }

        let yaml = object.yaml();
        if is_too_large(&yaml) && !self.as_stored {
            run.output.say(format_args!("an object of this size may need {APPLY_ON_SERVER}"));
        }
        run.output.value(yaml.as_bytes())
    }
}

/// Says so if it leaves out more than metadata.
fn manifest(run: &Run, object: DecodedObject) -> DecodedObject {
    let stored = object.json.clone();
    let manifest = object.into_manifest();
    for part in ["spec", "data"].into_iter().filter(|part| stored[part] != manifest.json[part]) {
        run.output.say(format_args!(
            "what Kubernetes has filled into {part} is left out for kubectl apply: --as-stored shows it"
        ));
    }
    manifest
}
