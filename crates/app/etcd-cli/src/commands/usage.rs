//! `usage`: what fills a database.

use crate::flags::StateFlags;
use crate::origin;
use crate::run::Run;
use clap::Args;
use etcd_errors::Failure;
use std::num::NonZeroUsize;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd usage
  quorum-etcd usage --from /var/lib/etcd --top 30

A running member sends a snapshot for this, which takes none of its memory.";

/// Shows what fills the database, and what makes room
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Usage {
    /// The same as --from
    #[arg(value_name = "SOURCE", conflicts_with = "from")]
    named: Option<String>,
    /// How many of the largest prefixes, keys and leases to show
    #[arg(long, value_name = "COUNT", default_value = "10")]
    top: NonZeroUsize,
    #[command(flatten)]
    state: StateFlags,
}

impl Usage {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let mut opened = origin::open(run, &self.state.source.or_from(self.named.as_deref()), self.state.target())?;
        let scratch = if opened.is_live || self.state.has_moment() { run.scratch.path()? } else { &opened.scratch };
        let top = self.top.get();
        let usage = etcd_planner::status::usage::of_database(None, opened.source.usage(top, scratch)?, None, top);
        run.output.result(&usage, etcd_report::usage::report(&usage))
    }
}
