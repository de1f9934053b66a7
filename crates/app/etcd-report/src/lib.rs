//! Tables, pages and bundles for people.

pub mod changes;
pub mod checks;
pub mod diagnose;
pub mod page;
pub mod status;
pub mod text;
pub mod usage;
