//! Renders what the planner has found, for people: the status and the usage of a database as text and as a web page, and the history
//! of keys as tables.
//!
//! It decides nothing, and reads neither hosts nor clusters.

pub mod changes;
pub mod page;
pub mod status;
pub mod usage;
pub mod writes;
