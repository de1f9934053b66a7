//! Restores and rollbacks, through the module's public interface.

/// Which restores are accepted.
mod asked;
/// Which rollbacks are accepted.
mod back;
/// What happens after an interrupted run.
mod interrupted;
/// How the restored cluster is checked.
mod proof;
/// A cluster, and its facts.
mod scene;
/// The steps on each host, and whether all hosts are ready for them.
mod tasks;
