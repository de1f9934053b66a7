//! Sequences of changes and failures of a cluster and its hosts: members join and leave, disks, power and networks fail.
//!
//! Pure. A [`world::World`] is the expected state, and predicts what a run of a playbook does to it or refuses. [`generate::sequence`]
//! makes a valid sequence for a world from a seed.

/// Makes sequences from seeds.
pub mod generate;
/// Whether a run succeeds or refuses.
pub mod refusal;
/// The steps of a sequence.
pub mod step;
/// The expected state, and how steps change it.
pub mod world;

#[cfg(test)]
mod tests;
