//! The flags that several commands have, and those of them that a suggested command repeats.

/// How to reach a bucket.
mod bucket;
/// How to reach a cluster.
mod cluster;
/// Which keys are meant.
mod keys;
/// Times, ages and revisions.
mod moment;
/// How to reach the cluster of `--from`.
mod other_cluster;
/// Which period is meant.
mod period;
/// Which source is meant.
mod source;
/// Where backups and recordings go.
mod target;

use crate::remedies::Call;
pub(crate) use bucket::{BucketFlags, store_flag};
use clap::parser::ValueSource;
use clap::{ArgMatches, Args, Command};
pub(crate) use cluster::ClusterFlags;
use etcd_cluster::connection::Connection;
pub(crate) use keys::{KeyFlags, key_name};
pub(crate) use moment::{Moment, duration};
pub(crate) use other_cluster::OtherClusterFlags;
pub(crate) use period::PeriodFlags;
pub(crate) use source::{Side, SourceFlags, StateFlags};
pub(crate) use target::TargetFlags;

/// The call, as far as a suggested one repeats it. The environment repeats itself.
pub(crate) fn repeated(name: String, matches: &ArgMatches, host: Option<&Connection>) -> Call {
    let matches = matches.subcommand().map_or(matches, |(_, own)| own);
    let cluster = without_passwords(given::<ClusterFlags>(matches));

    // etcdctl refuses a flag that its environment has too.
    let is_open = |id: &str| matches.value_source(id).is_none();
    let implied = implied(host.filter(|_| is_open("endpoints"))).into_iter().filter(|(id, _)| is_open(id));
    let implied = implied.map(|(id, value)| (format!("--{}", id.replace('_', "-")), Some(value)));
    let etcdctl = cluster.iter().cloned().chain(implied).collect();
    Call { name, cluster, source: without_passwords(given::<SourceFlags>(matches)), etcdctl }
}

fn without_passwords(mut flags: Vec<(String, Option<String>)>) -> Vec<(String, Option<String>)> {
    flags.retain(|(flag, _)| !["--password", "--from-password", "--auth-jwt-token"].contains(&flag.as_str()));
    let users = flags.iter_mut().filter(|(flag, _)| flag == "--user" || flag == "--from-user");
    for user in users.filter_map(|(_, value)| value.as_mut()) {
        user.truncate(user.find(':').unwrap_or(user.len()));
    }
    flags
}

/// What etcdctl has to be told, by the names of the flags. Its own limit of 5 seconds is too short for a defragmentation.
fn implied(host: Option<&Connection>) -> Vec<(&'static str, String)> {
    let mut flags = Vec::new();
    if let Some(host) = host {
        let files = [("cacert", &host.ca_cert), ("cert", &host.client_cert), ("key", &host.client_key)];
        flags.push(("endpoints", host.endpoints.join(",")));
        flags.extend(files.into_iter().filter_map(|(id, path)| Some((id, path.as_ref()?.display().to_string()))));
        flags.extend(host.login_user.clone().map(|user| ("user", user)));
    }
    flags.push(("command_timeout", "10m".into()));
    flags
}

/// The flags of a group that are on the command line.
fn given<T: Args>(matches: &ArgMatches) -> Vec<(String, Option<String>)> {
    let mut flags = Vec::new();
    for argument in T::augment_args(Command::new("")).get_arguments() {
        let (id, Some(long)) = (argument.get_id().as_str(), argument.get_long()) else { continue };
        let Ok(Some(values)) = matches.try_get_raw(id) else { continue };
        for value in values.filter(|_| matches.value_source(id) == Some(ValueSource::CommandLine)) {
            let value = value.to_string_lossy();
            flags.push(if argument.is_require_equals_set() {
                (format!("--{long}={value}"), None)
            } else {
                (format!("--{long}"), Some(value.into_owned()))
            });
        }
    }
    flags
}
