//! `record`: the recorder, in the foreground.

use crate::flags::{TargetFlags, duration};
use crate::run::Run;
use clap::Args;
use etcd_errors::Failure;
use etcd_facts::recorder::RecorderStatus;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd record --to /var/backups/etcd
  quorum-etcd record --to s3://backups/etcd --endpoints 10.0.0.1:2379 --recipient age1... --keep 30d

It watches the member at the first endpoint until Ctrl-C or SIGTERM, outlasts restarts of etcd, and continues where it has \
stopped. It writes no key. In a cluster, run one for each member, with the same --to: the leader's uploads within seconds, \
and another one stands in after about 20. To go back: quorum-etcd export FILE --from PLACE --at TIME, or the commands history \
and put-back.";

/// Records every revision, so that any second can be restored
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Record {
    /// How far back the recording reaches
    #[arg(long, value_name = "DURATION", default_value = "7d", value_parser = duration)]
    keep: Duration,
    #[command(flatten)]
    target: TargetFlags,
}

impl Record {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        if !self.target.is_given() {
            return Err(Failure::invalid_option("name a directory or a bucket with --to"));
        }
        let endpoint = run.connection()?.endpoints.first().cloned().unwrap_or_default();
        let mut given = self.target.given(run, |cluster| usual_dir(cluster, &endpoint))?;
        given.recording_keep = Some(self.keep);
        let dir = given.dir.display().to_string();

        let mut announced = BTreeSet::new();
        let status = given.record(&|line| run.output.say(line), &mut |status| {
            for (place, revision) in reached(status, &dir).filter(|(place, _)| announced.insert((*place).to_owned())) {
                run.output.say(format_args!("recording {endpoint} to {place}, which has revision {revision}"));
            }
            run.output.working(if status.is_recording {
                format!("recording, at revision {}", status.revision)
            } else {
                "not recording yet".into()
            });
        })?;

        let lines = reached(&status, &dir).map(|(place, revision)| format!("stopped; {place} has revision {revision}"));
        run.output.result(&status, lines)
    }
}

/// The places that have something, each with its last revision.
fn reached<'a>(status: &'a RecorderStatus, dir: &'a str) -> impl Iterator<Item = (&'a str, i64)> {
    let copies = status.destinations.iter().map(|shipped| (shipped.destination.as_str(), shipped.revision));
    [(dir, status.revision)].into_iter().chain(copies).filter(|(_, revision)| *revision > 0)
}

/// Each member needs one of its own, and the same one after a restart.
fn usual_dir(cluster: &str, endpoint: &str) -> Result<PathBuf, Failure> {
    let named = |name| std::env::var_os(name).filter(|path| !path.is_empty()).map(PathBuf::from);
    let state = named("XDG_STATE_HOME").or_else(|| Some(std::env::home_dir()?.join(".local/state")));
    let state = state.ok_or_else(|| {
        Failure::invalid_option("there is no home directory: name one for the recording on this machine with --dir")
    })?;

    let address = endpoint.rsplit("://").next().unwrap_or_default();
    let address = address.replace(|letter: char| !letter.is_ascii_alphanumeric() && letter != '.', "-");
    Ok(state.join("quorum-etcd").join(format!("{cluster}-{address}")))
}
