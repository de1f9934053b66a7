//! Tables, pages and bundles for people.

pub mod diagnose;
