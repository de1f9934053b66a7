//! `autopilot`: one run of the autopilot, for a cluster that is known by its endpoints.

use super::status::{endpoints, machine};
use crate::run::Run;
use clap::Args;
use etcd_autopilot::{AutopilotSettings, AutopilotSite};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, ConnectionPolicy, Session};
use etcd_cluster::view::ClusterView;
use etcd_errors::{Failure, refused};
use etcd_facts::Job;
use etcd_monitoring::notify::Receivers;
use etcd_os::files::{create_directories, unread};
use etcd_planner::health::Evidence;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Seconds for the questions of one look at the cluster.
const TIMEOUT: u64 = 20;
/// Seconds between comparisons of the members' data.
const HASH_INTERVAL: i64 = 3600;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd autopilot      each minute, from cron or a timer
  quorum-etcd autopilot --name k3s --receivers /etc/etcd-receivers.yml
  quorum-etcd autopilot --receivers /etc/etcd-receivers.yml --test

It compacts, defragments and disarms NOSPACE when a database nears its quota, and deletes no key. It connects to all members \
that the cluster lists. The file of --receivers has the variables etcd_notify and etcd_heartbeat_url, as YAML. The other formats are json, slack and alertmanager.

  etcd_notify: [{url: 'https://ntfy.example.org/TOPIC', format: ntfy}]
  etcd_heartbeat_url: https://checks.example.org/ID

It prints only what has begun, ended or was repaired. A cluster that is down is a message, and no failure.";

/// Checks the cluster once, makes room in it, and sends messages
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Autopilot {
    /// The cluster's name in messages
    #[arg(long, default_value = "etcd")]
    name: String,
    /// Keeps what a run needs of the last one, and the snapshots from before compactions; one for each cluster
    #[arg(long, value_name = "DIR", default_value = "/var/lib/quorum-etcd-autopilot")]
    state_dir: PathBuf,
    /// The URLs to call
    #[arg(long, value_name = "FILE")]
    receivers: Option<PathBuf>,
    /// Repairs nothing
    #[arg(long)]
    observe: bool,
    /// Only sends a test message to each receiver, and does not call the heartbeat
    #[arg(long, requires = "receivers")]
    test: bool,
}

impl Autopilot {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let receivers = self.receivers.as_deref().map(read_receivers).transpose().map(Option::unwrap_or_default);
        let host = Path::new("/proc/sys/kernel/hostname");
        let sender = std::fs::read_to_string(host).map_err(|error| unread(host, error))?.trim().to_owned();
        if self.test {
            let receivers = receivers?;
            receivers.test(&self.name, &sender)?;
            return run
                .output
                .result(json!({ "sent": receivers.notify.len() }), ["each receiver has got the message".into()]);
        }
        if run.own_host().is_some() && Job::Autopilot.unit_file().exists() {
            return Err(
                refused!(OtherRun; "this member has the autopilot as a job: to run it now, systemctl start etcd-autopilot"),
            );
        }

        let given = run.connection()?;
        let policy = ConnectionPolicy { only_endpoints: false, ..given.policy };
        let connection = Connection { timeout: TIMEOUT, policy, ..given.clone() };
        // A wrong endpoint or file is an error of the call, and no finding.
        Session::new(&connection)?;

        let add_facts = |session: &Session, view: &ClusterView, evidence: &mut Evidence| {
            let _ = block_on(async {
                Box::pin(endpoints::add_certificates_and_backup(session, view, evidence)).await;
                Ok(())
            });
            machine::add(evidence, given, false);
        };
        let state_dir = std::path::absolute(&self.state_dir).map_err(|error| unread(&self.state_dir, error))?;
        create_directories(&state_dir, 0o700).map_err(|error| {
            Failure::invalid_option(format!(
                "cannot create {} ({error}): name another --state-dir",
                state_dir.display()
            ))
        })?;
        let findings = etcd_autopilot::run(&AutopilotSettings {
            cluster: self.name.clone(),
            sender,
            site: AutopilotSite::Endpoints(&add_facts),
            connection,
            repairs: Some(!self.observe),
            hash_interval: HASH_INTERVAL,
            snapshot_dir: state_dir.join("compacted"),
            state_dir,
            receivers: receivers.clone().unwrap_or_default(),
            log: &|line| run.output.say(line),
        })?;
        // A mistake in that file holds up no repair.
        receivers?;
        run.output.result(json!({ "findings": findings }), [])
    }
}

fn read_receivers(path: &Path) -> Result<Receivers, Failure> {
    let bytes = std::fs::read(path).map_err(|error| unread(path, error))?;
    let name = path.display();
    let text =
        str::from_utf8(&bytes).map_err(|_| Failure::invalid_option(format!("{name} is not in UTF-8: save it so")))?;
    let variables = etcd_config::file::parse(text).map_err(|error| {
        Failure::invalid_option(format!("{name} is invalid ({error}): quorum-etcd autopilot --help has an example"))
    })?;

    let variables = Value::from(variables);
    let receivers = Receivers::read(
        &json!({ "notify": variables["etcd_notify"], "heartbeat_url": variables["etcd_heartbeat_url"] }),
    )?;
    if receivers.is_empty() {
        return Err(Failure::invalid_option(format!(
            "{name} names no URL: set etcd_notify or etcd_heartbeat_url in it"
        )));
    }
    Ok(receivers)
}
