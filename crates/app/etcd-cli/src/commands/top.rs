//! `top`: who writes how much, now or in a period of the past.

use crate::flags::{KeyFlags, PeriodFlags, SourceFlags, duration, key_name};
use crate::origin::{Origin, without_times};
use crate::run::Run;
use clap::Args;
use etcd_catalog::recording::RestorePoint;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Query};
use etcd_facts::writes::{Fullness, Writes};
use etcd_report::writes::WriteRates;
use etcd_sources::traffic;
use etcd_sources::{Scan, Source};
use std::collections::VecDeque;
use std::io::{self, IsTerminal};
use std::num::NonZeroUsize;
use std::ops::ControlFlow;
use std::time::Duration;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd top                                   refreshes in a terminal, until Ctrl-C
  quorum-etcd top /app/ --for 1m -o json
  quorum-etcd top -n shop
  quorum-etcd top --from s3://backups/etcd --since 3h --until 2h      a period of a recording

It watches all keys, and keeps no value. A snapshot has the writes since its last compaction, without times.";

/// How long the cluster is watched for one result.
const USUAL_PERIOD: Duration = Duration::from_secs(10);
/// How often a terminal shows the last such period.
const REFRESH: Duration = Duration::from_secs(2);
const CLEAR_SCREEN: &[u8] = b"\x1b[H\x1b[2J";

/// Shows who writes how much, and when the quota will be full
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Top {
    /// Counts only the keys that begin with this
    #[arg(value_parser = key_name())]
    prefix: Option<String>,
    /// Watches for so long, and prints one result [default: 10s, unless a terminal refreshes]
    #[arg(long = "for", value_name = "DURATION", value_parser = duration, conflicts_with_all = ["since", "until"])]
    length: Option<Duration>,
    /// How many rows each table has
    #[arg(long, value_name = "COUNT", default_value = "10")]
    limit: NonZeroUsize,
    #[command(flatten)]
    period: PeriodFlags,
    #[command(flatten)]
    keys: KeyFlags,
    #[command(flatten)]
    source: SourceFlags,
}

impl Top {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let selection = self.keys.selection(self.prefix.as_deref(), false)?;
        let selection = crate::origin::resolve(run, &self.source, RestorePoint::Latest, selection)?;
        let query =
            Query { selection, counts_writes: true, encryption: self.source.encryption()?, ..self.period.query()? };

        let origin = if self.period.is_given() {
            Origin::find_saved(run, &self.source)?
        } else {
            Some(Origin::find(run, &self.source)?)
        };
        match origin.unwrap_or(Origin::Cluster) {
            Origin::Cluster if !self.period.is_given() => self.watch(run, run.connection()?, &query),
            Origin::OtherCluster(connection) if !self.period.is_given() => self.watch(run, &connection, &query),
            _ if self.length.is_some() => Err(Failure::invalid_option(
                "--for watches a running cluster: choose a period of the past with --since and --until",
            )),
            Origin::Backups(mut backups) if backups.has_recording() => {
                let changes = Changes::merge(backups.changes(&query)?, 0);
                for [first, last] in &changes.gaps {
                    run.output
                        .warn(format_args!("the recording lacks revisions {first} to {last}, which are not counted"));
                }
                self.print(run, &changes.writes, None)
            }
            origin => self.print(run, &uncompacted(run, &origin, &query)?, None),
        }
    }

    fn watch(&self, run: &Run, connection: &Connection, query: &Query) -> Result<(), Failure> {
        if self.length.is_some() || run.output.is_json() || !io::stdout().is_terminal() {
            let length = self.length.unwrap_or(USUAL_PERIOD);
            run.output.working(format_args!("watching the cluster for {length:?}"));
            return traffic::watch(connection, query, length, |writes, fullness| {
                self.print(run, &writes, fullness).map(ControlFlow::Break)
            });
        }

        let mut recent = VecDeque::new();
        traffic::watch(connection, query, REFRESH, |writes, fullness| {
            recent.push_back(writes);
            if REFRESH * recent.len() as u32 > USUAL_PERIOD {
                recent.pop_front();
            }
            let mut sum = Writes::default();
            recent.iter().for_each(|writes| sum.add(writes.clone()));

            run.output.bytes(CLEAR_SCREEN)?;
            self.print(run, &sum, fullness)?;
            run.output.flush().map(ControlFlow::Continue)
        })
    }

    fn print(&self, run: &Run, writes: &Writes, fullness: Option<Fullness>) -> Result<(), Failure> {
        let rates = WriteRates::new(writes, fullness, self.limit.get());
        run.output.result(&rates, rates.lines())
    }
}

/// The writes that a database has not compacted yet.
fn uncompacted(run: &Run, origin: &Origin<'_>, query: &Query) -> Result<Writes, Failure> {
    let mut opened = origin.at(run, RestorePoint::Latest)?;
    if query.since.or(query.until).is_some() {
        return Err(without_times(&opened.name));
    }
    match opened.source.snapshot(&opened.scratch)?.changes(query, &opened.scratch)? {
        Scan::Changes(changes) => Ok(changes.writes),
        Scan::Damaged(..) => Err(without_times(&opened.name)),
    }
}
