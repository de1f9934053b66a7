//! The alerts with their defaults, from `alerts.yml`.

use serde::Deserialize;

/// An alert. Its texts have the placeholders that `alerts.yml` explains.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Alert {
    /// Its name.
    pub name: String,
    /// The group of rules that it belongs to.
    #[serde(skip)]
    pub group: String,
    /// The number that the expression compares with, if it has one.
    pub threshold: Option<f64>,
    /// What that number counts.
    #[serde(default)]
    pub unit: String,
    /// The least and the greatest threshold that a user may set, if the unit limits them.
    pub(crate) range: Option<(f64, f64)>,
    /// How long the expression has to hold.
    #[serde(rename = "for")]
    pub duration: Option<String>,
    /// The value of the label `severity`.
    pub severity: String,
    pub(crate) expr: String,
    pub(crate) summary: String,
    pub(crate) description: String,
}

/// All alerts, group by group.
#[must_use]
#[expect(clippy::expect_used, reason = "the file is part of the program, and each test reads it")]
pub fn alerts() -> Vec<Alert> {
    let groups = etcd_config::file::parse(include_str!("alerts.yml")).expect("alerts.yml is YAML");
    let mut all = Vec::new();
    for (group, alerts) in groups {
        let alerts: Vec<Alert> = serde_json::from_value(alerts).expect("alerts.yml has lists of alerts");
        all.extend(alerts.into_iter().map(|alert| Alert { group: group.clone(), ..alert }));
    }
    all
}
