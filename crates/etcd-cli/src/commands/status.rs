//! `status`: health and findings, with the exit codes of Nagios.

use crate::output::Stop;
use crate::run::Run;
use ansible_protocol::{ErrorKind, Failure, clock};
use clap::Args;
use etcd_advice::refused;
use etcd_backup_program::{Config, backup_status, drill_status};
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view::{self, ClusterView, Health};
use etcd_cluster::{block_on, hex};
use etcd_facts::Backups;
use etcd_planner::endpoints::Observed;
use etcd_report::text::Urgency;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;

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
            Ok(observed) => report(&observed),
            Err(failure) => {
                let is_down = matches!(failure.kind, ErrorKind::Unreachable | ErrorKind::Timeout | ErrorKind::NoLeader);
                (if is_down { CRITICAL } else { UNKNOWN }, json!({ "error": failure.msg }), vec![failure.msg])
            }
        };
        if code == 0 && self.quiet {
            return code;
        }

        // The exit code counts, also if nobody reads the rest.
        match print(run, STATES[usize::from(code)], json, lines) {
            Err(Stop::Failed(_)) => UNKNOWN,
            Ok(()) | Err(Stop::Closed) => code,
        }
    }
}

fn print(run: &Run, state: &str, mut json: Value, mut lines: Vec<String>) -> Result<(), Stop> {
    json["state"] = state.to_lowercase().into();
    lines[0].insert_str(0, &format!("ETCD {state}: "));
    run.output.result(json, lines)?;
    run.output.flush()
}

/// The exit code, the JSON and the text. Nagios shows only the first line.
fn report(observed: &Observed) -> (u8, Value, Vec<String>) {
    let (status, id) = (observed.status(), hex(observed.view.id));
    let worst = status.findings.first().filter(|finding| finding.urgency != Urgency::Note);
    let code = worst.map_or(0, |finding| if finding.urgency == Urgency::Critical { CRITICAL } else { 1 });

    let cause = worst.map(|finding| format!("; {}", finding.message.split(": ").next().unwrap_or_default()));
    let mut lines = vec![status.summary(&id) + &cause.unwrap_or_default()];
    lines.extend(status.table());
    lines.extend(observed.backups.as_ref().map(|_| status.safety()));
    lines.extend(status.findings.iter().map(ToString::to_string));

    let mut json = json!(status);
    json["cluster_id"] = id.into();
    (code, json, lines)
}

fn observe(run: &Run) -> Result<Observed, Failure> {
    let timeout = if run.flags.command_timeout.is_some() { run.flags.timeout() } else { TIMEOUT };
    let connection = Connection { timeout, ..run.connection()?.clone() };
    run.output.working("asking the members");

    let session = Session::new(&connection)?;
    let mut observed = Observed {
        view: block_on(ClusterView::observe(&session))?,
        quotas: BTreeMap::new(),
        connected: None,
        silent: BTreeMap::new(),
        certificate: certificate(&connection),
        backups: run.own_backups().map(backups),
        now: clock::now().as_second(),
    };
    for endpoint in session.endpoints() {
        if let Err(failure) = block_on(ask(&session, endpoint, &mut observed)) {
            observed.silent.insert(endpoint.clone(), failure);
        }
    }

    // A cluster that rejects this client must not look like one that is down.
    let has_answered = observed.view.members.iter().any(|member| member.status.is_some());
    let rejection =
        observed.silent.values().find(|failure| failure.kind == ErrorKind::Auth).filter(|_| !has_answered).cloned();
    rejection.map_or(Ok(observed), Err)
}

/// Reads the metrics of an endpoint, or finds out why the view has no member there.
async fn ask(session: &Session, endpoint: &str, observed: &mut Observed) -> Result<(), Failure> {
    let members = &observed.view.members;
    let is_named = |urls: &[String]| urls.iter().any(|url| url == endpoint);
    // Its cause is known, and a second attempt would take the time again.
    if members.iter().any(|member| {
        is_named(&member.client_urls)
            && matches!(member.health, Health::Unhealthy(ErrorKind::Unreachable | ErrorKind::Timeout, _))
    }) {
        return Ok(());
    }

    let client = session.connect_briefly(endpoint).await?;
    let id =
        match members.iter().find(|member| member.status.as_ref().is_some_and(|status| status.endpoint == endpoint)) {
            Some(member) => member.id,
            None => view::status(&client).await?.0,
        };
    if observed.view.member(id).is_none() {
        return Err(refused!(SplitCluster; "{endpoint} belongs to another cluster"));
    }

    observed.quotas.extend(client.quota().await.ok().map(|quota| (id, quota)));
    if let Ok(peers) = client.active_peers().await {
        observed.connected.get_or_insert_default().extend(peers);
    }
    Ok(())
}

fn certificate(connection: &Connection) -> Option<(std::path::PathBuf, i64)> {
    let path = connection
        .client_cert
        .as_ref()
        .filter(|_| connection.endpoints.iter().any(|url| url.starts_with("https://")))?;
    let expiry = etcd_pki::ca::expiry(path, connection.ca_cert.as_deref().unwrap_or(Path::new("")))?;
    Some((path.clone(), expiry.certificate.min(expiry.authority.unwrap_or(i64::MAX))))
}

fn backups(config: &Config) -> Backups {
    let (last, error) = backup_status(config).map(|status| (status.last, status.error)).unwrap_or_default();
    let (drill, drill_error) = drill_status(config).map(|status| (status.last, status.error)).unwrap_or_default();
    Backups {
        taken_at: last.map(|last| last.taken_at),
        error,
        drilled_at: drill.map(|drill| drill.finished_at),
        drill_error,
        drilled_copies: BTreeMap::new(),
        destinations: Vec::new(),
        recorder: config.recorder_status_file().and_then(etcd_host::files::recorded),
    }
}
