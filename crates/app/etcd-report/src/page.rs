//! The status as a web page in one file. It loads nothing, follows the colours of the system, and fits on a phone.

use crate::status::HEADING;
use crate::{status, usage};
use etcd_errors::{Failure, Fault};
use etcd_facts::{Urgency, clock};
use etcd_planner::health::{Finding, HealthReport};
use etcd_planner::status::usage::DatabaseUsage;
use minijinja::Environment;
use minijinja::value::Serde;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The page, with charts of what fills the databases.
///
/// # Errors
///
/// Fails if the template has a defect.
pub fn page(
    clusters: &BTreeMap<String, HealthReport>,
    usages: &BTreeMap<String, DatabaseUsage>,
) -> Result<String, Failure> {
    let section = |(name, status): (&String, &HealthReport)| {
        json!({
            "summary": status::summary(status, name),
            "colour": colour(status),
            "findings": labelled(&status.findings),
            "members": Vec::from_iter(status.members.iter().map(|row| (row.role, status::cells(row)))),
            "safety": status::safety(status),
            "omissions": status::omissions(status),
        })
    };
    let clusters = Vec::from_iter(clusters.iter().map(section));
    let usages = Vec::from_iter(usages.values().map(charts));
    let values =
        json!({ "now": clock::now().to_string(), "headings": HEADING, "clusters": clusters, "usages": usages });
    // The extension of the name turns on escaping.
    let page = Environment::new().render_named_str("page.html", include_str!("page.html"), Serde(values));
    let page = page.map_err(|error| Failure::new(Fault::Internal, format!("cannot render the page: {error}")))?;
    // Slashes need no escaping, and a search of the file should find paths and commands.
    Ok(page.replace("&#x2f;", "/") + "\n")
}

fn charts(usage: &DatabaseUsage) -> Value {
    json!({
        "summary": usage::summary(usage),
        "findings": labelled(&usage.findings),
        "parts": usage::parts(usage),
        "remarks": usage::remarks(usage),
        "tables": usage::tables(usage),
    })
}

fn labelled(findings: &[Finding]) -> Vec<(Urgency, String, &String)> {
    findings.iter().map(|one| (one.urgency, one.urgency.to_string(), &one.message)).collect()
}

/// The class of a cluster's headline, by its most urgent finding.
fn colour(status: &HealthReport) -> &'static str {
    match status.findings.iter().map(|finding| finding.urgency).min() {
        _ if status.serves != Some(true) => "bad",
        Some(Urgency::Critical) => "bad",
        Some(Urgency::Warning) => "warn",
        Some(Urgency::Note) | None => "good",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_planner::health::{MemberRole, MemberStatus};

    fn clusters() -> BTreeMap<String, HealthReport> {
        let member = |name: &str, role| MemberStatus {
            name: name.to_owned(),
            host: Some("10.0.0.1".to_owned()),
            role,
            version: None,
            behind: Some(0),
            db_size: Some(5_000_000),
            db_size_in_use: None,
            quota: Some(10_000_000),
            fragmented: false,
            certificate_days: Some(30),
            disk_free: None,
        };
        let members = vec![member("etcd-1", MemberRole::Leader), member("<i>", MemberRole::Down)];
        let findings =
            vec![Finding::new(etcd_planner::health::Check::Hosts, Urgency::Warning, "see </ul> & /var/log".to_owned())];
        BTreeMap::from([(
            "<a>".to_owned(),
            HealthReport {
                serves: Some(true),
                backup: None,
                drill: None,
                drilled_copies: BTreeMap::new(),
                members,
                findings,
                not_checked: Vec::new(),
            },
        )])
    }

    #[test]
    fn names_and_messages_are_escaped() {
        let page = page(&clusters(), &BTreeMap::new()).unwrap();
        for wanted in [
            "<h2 class=\"warn\">cluster &lt;a&gt; serves, with 1 of 2 members</h2>",
            "<li class=\"warning\"><b>WARNING</b> see &lt;/ul&gt; &amp; /var/log\n",
            "<tr class=\"bad\"><td data-of=\"MEMBER\">&lt;i&gt;<td data-of=\"HOST\">10.0.0.1",
        ] {
            assert!(page.contains(wanted), "{wanted} is not in {page}");
        }
    }
}
