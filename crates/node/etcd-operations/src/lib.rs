//! Changes to members, their services, releases and data.
//!
//! Each operation takes typed parameters, predicts its changes in check mode, and returns a typed report. None decides what a run does
//! to a cluster: the planner does.

pub mod data;
pub mod firewall;
pub mod maintenance;
pub mod member;
pub mod release;
pub mod replay;
pub mod restore;
pub mod salvage;
pub mod service;
