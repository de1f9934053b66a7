//! `status`: health and findings, with the exit codes of Nagios.

/// The facts that the endpoints give.
pub(super) mod endpoints;
/// The facts that this machine gives.
pub(super) mod machine;

use crate::output::unless_closed;
use crate::run::Run;
use clap::Args;
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_errors::Failure;
use etcd_facts::Urgency;
use etcd_planner::health::Evidence;
use etcd_report::status::{omissions, safety, summary, table};
use serde_json::{Value, json};

/// The exit code if the state of the cluster cannot be found out.
pub(crate) const UNKNOWN: u8 = 3;
const CRITICAL: u8 = 2;
const STATES: [&str; 4] = ["OK", "WARNING", "CRITICAL", "UNKNOWN"];
/// Seconds. A check must end before the next one begins.
const TIMEOUT: u64 = 20;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd status
  quorum-etcd status --endpoints https://a:2379,https://b:2379,https://c:2379 --cacert ca.crt
  quorum-etcd status --quiet      for cron: prints only if something is wrong

Exit codes, as for Nagios: 0 healthy, 1 a warning, 2 critical or down, 3 unknown (wrong arguments, certificates or login).";

/// Shows the members and their health, and what the cluster needs
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Status {
    /// Prints nothing if the exit code is 0
    #[arg(short, long)]
    quiet: bool,
}

impl Status {
    pub(super) fn run(&self, run: &Run) -> u8 {
        let (code, json, lines) = match observe(run) {
            Ok(evidence) => report(evidence),
            Err(failure) => (UNKNOWN, json!({ "error": failure.msg }), vec![failure.msg]),
        };
        if code == 0 && self.quiet {
            return code;
        }

        // The exit code counts, also if nobody reads the rest.
        unless_closed(print(run, STATES[usize::from(code)], json, lines)).map_or(UNKNOWN, |()| code)
    }
}

fn print(run: &Run, state: &str, mut json: Value, mut lines: Vec<String>) -> Result<(), Failure> {
    json["state"] = state.to_lowercase().into();
    lines[0].insert_str(0, &format!("ETCD {state}: "));
    run.output.result(json, lines)?;
    run.output.flush()
}

/// The exit code, the JSON and the text. Nagios shows only the first line.
fn report(evidence: Evidence) -> (u8, Value, Vec<String>) {
    let id = evidence.live.as_ref().map(|live| live.id.clone());
    let error = evidence.silent_endpoints.first().filter(|_| id.is_none()).cloned();
    let has_backups = evidence.hosts.iter().any(|host| host.backups.is_some());
    let status = evidence.status();
    let worst = status.findings.first().filter(|finding| finding.urgency != Urgency::Note);
    let code = worst.map_or(0, |finding| if finding.urgency == Urgency::Critical { CRITICAL } else { 1 });

    let mut lines = Vec::from_iter(error.clone());
    if let Some(id) = &id {
        let cause = worst.map(|finding| format!("; {}", finding.headline()));
        lines.push(summary(&status, id) + &cause.unwrap_or_default());
        lines.extend(table(&status));
    }
    lines.extend(has_backups.then(|| safety(&status)));
    lines.extend(status.findings.iter().map(ToString::to_string));
    lines.extend(omissions(&status));

    let mut json = json!(status);
    json["cluster_id"] = id.into();
    if let Some(error) = error {
        json["error"] = error.into();
    }
    (code, json, lines)
}

/// A cluster that is down is a result, and this host may show why.
fn observe(run: &Run) -> Result<Evidence, Failure> {
    let timeout = if run.flags.command_timeout.is_some() { run.flags.timeout() } else { TIMEOUT };
    let connection = Connection { timeout, ..run.connection()?.clone() };
    run.output.working("asking the members");

    let session = Session::new(&connection)?;
    let mut evidence = match block_on(Box::pin(endpoints::collect(&session))) {
        Err(failure) if failure.is_passing() => Evidence {
            name: connection.endpoints.join(","),
            serves: Some(false),
            silent_endpoints: vec![failure.msg],
            ..Evidence::default()
        },
        collected => collected?,
    };
    machine::add(&mut evidence, &connection, run.own_host().is_some());
    Ok(evidence)
}
