//! Tables, pages and bundles for people.

pub mod changes;
pub mod page;
pub mod status;
pub mod usage;
