//! The alerting rules for Prometheus and vmalert, and the dashboard for Grafana.

/// The user's changes to alerts.
mod overrides;
/// Files of rules.
mod rules;
/// The table of alerts.
mod table;
#[cfg(test)]
mod tests;

pub use overrides::{Override, overrides};
pub use rules::{AlertScope, AlertSettings, rules};
pub use table::{Alert, alerts};

/// The dashboard, in JSON. `xtask/dashboard.py` generates it.
pub const DASHBOARD: &str = include_str!("alerts/dashboard.json");
