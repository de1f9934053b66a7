//! Changes to members, their services, releases and data.

pub mod data;
pub mod firewall;
pub mod maintenance;
pub mod member;
pub mod release;
pub mod salvage;
pub mod service;
