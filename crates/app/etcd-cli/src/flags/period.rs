//! Which period of the changes is meant.

use super::Moment;
use clap::Args;
use etcd_catalog::recording::RestorePoint;
use etcd_errors::Failure;
use etcd_facts::changes::Query;

#[derive(Debug, Args)]
pub(crate) struct PeriodFlags {
    /// The start of the period: a revision, a time, or an age
    #[arg(long, value_name = "MOMENT")]
    since: Option<Moment>,
    /// Its end
    #[arg(long, value_name = "MOMENT", alias = "at")]
    until: Option<Moment>,
}

impl PeriodFlags {
    pub(crate) fn is_given(&self) -> bool {
        self.since.is_some() || self.until.is_some()
    }

    /// A query that has only the period.
    pub(crate) fn query(&self) -> Result<Query, Failure> {
        let (since, until) =
            (self.since.as_ref().map(Moment::as_start), self.until.as_ref().map(|moment| moment.target));
        let time = |target: Option<RestorePoint>| match target? {
            RestorePoint::Time(time) => Some(time.as_millisecond()),
            RestorePoint::Latest | RestorePoint::Revision(_) => None,
        };

        let query = Query {
            since: time(since),
            until: time(until),
            after: since.and_then(RestorePoint::revision).map(|first| first - 1),
            last: until.and_then(RestorePoint::revision),
            ..Query::default()
        };
        let is_reversed = |start: Option<i64>, end: Option<i64>| start.zip(end).is_some_and(|(start, end)| start > end);
        if is_reversed(query.since, query.until) || is_reversed(query.after, query.last) {
            return Err(Failure::invalid_option("--since is after --until: swap them"));
        }
        Ok(query)
    }
}
