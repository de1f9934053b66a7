//! Tests what changes of a cluster mean for its clients: no write may be lost or delayed for long.
//!
//! [`writer`] is such a client; [`chance`] chooses the moments at which the campaign kills the controller, and [`process`] kills it.
//! [`durability`] checks without a power cut what it would leave of a process's files.

/// Reproducible random numbers.
pub mod chance;
/// Sequences of ordinary changes of a cluster.
pub mod change;
/// The time and the memory of commands.
pub mod cost;
/// Whether files outlast a power cut.
pub mod durability;
/// One member from a client's point of view.
pub mod endpoint;
/// Calls the staged release executable.
pub mod executable;
/// Fills clusters with data.
pub mod filled;
/// Processes that can be killed together with their descendants.
pub mod process;
/// The written, the acknowledged and the remaining keys.
pub mod report;
/// Damaged data directories, and their salvage.
pub mod salvage;
/// Sequences of changes and failures of a cluster and its hosts.
pub mod sequence;
/// Situations that hosts get into, and what refusals suggest to users.
pub mod situation;
/// Kills processes between two system calls.
pub mod stepping;
/// Writes a recording step by step.
pub mod tape;
/// Writes numbered keys until it is stopped.
pub mod writer;
