//! The autopilot: one run checks a cluster, tells what has begun or ended, and makes the repair that is due. It also exports
//! the status as metrics, and defragments on a schedule.
//!
//! A timer starts it each minute on every member ([`job`]), and each host repairs only its own member, whose disk and log it can see.
//! The command line runs it for a cluster that is known by its endpoints. The hosts agree through claims in the cluster, which they
//! write only when something happens. What a run leaves for the next one is in its memory.
//!
//! It must not force a new cluster, restore, delete a key, or start a member that a person has stopped.

/// The claims through which the hosts agree.
mod claims;
/// The comparisons of the members' data.
mod comparison;
/// The program that the timer starts.
pub mod job;
/// The members behind the endpoints.
mod listed;
/// The settings of the member on this host.
mod member;
/// What a run keeps for the next one.
mod memory;
/// The status as metrics.
mod metrics;
/// What one look at the cluster shows.
mod observation;
/// How far the recorders have come.
mod recorders;
/// The repairs, and what keeps them from beginning.
mod repairs;
/// One run.
mod run;
/// The scheduled defragmentation.
mod schedule;
/// Where the autopilot runs, and what it may do.
mod settings;
/// The messages.
mod telling;

pub use run::run;
pub use settings::{AutopilotSettings, AutopilotSite, EndpointFacts};

/// Whether a time is less than that many seconds ago. One that is further in the future comes from a wrong clock, and is not.
fn is_within(seconds: i64, time: i64, now: i64) -> bool {
    (now - time).abs() < seconds
}
