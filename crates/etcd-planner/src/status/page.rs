//! The status as a web page in one file. It loads nothing, follows the colours of the system, and fits on a phone.

use super::{HEADING, Role, Status};
use crate::report::Urgency;
use ansible_protocol::clock;
use std::collections::BTreeMap;

/// The policy makes browsers report whatever the page would load.
const HEAD: &str = r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>etcd clusters</title>
<style>
:root { color-scheme: light dark; --ink: #1d2329; --soft: #5d6772; --line: #dde2e7; --page: #f5f7f9; --card: #fff; --good: #19764a; --warn: #8f5a00; --bad: #b3261e }
@media (prefers-color-scheme: dark) { :root { --ink: #e4e8ec; --soft: #9aa5b1; --line: #333b44; --page: #14181c; --card: #1d2329; --good: #6fcf9c; --warn: #f0b352; --bad: #ff8a80 } }
body { margin: 0 auto; max-width: 70rem; padding: 1.5rem 1rem; background: var(--page); color: var(--ink); font: 1rem/1.5 system-ui, sans-serif }
h1 { font-size: 1.5rem; margin: 0 } h2 { font-size: 1.125rem; margin: 0 }
time, .safety { color: var(--soft); font-size: .875rem }
section { background: var(--card); border: 1px solid var(--line); border-radius: .5rem; margin: 1rem 0; padding: 1rem }
ul { list-style: none; margin: 1rem 0 0; padding: 0 }
li { border-left: .25rem solid var(--soft); margin: .5rem 0; overflow-wrap: anywhere; padding: .125rem .75rem }
li b { font-size: .75rem; letter-spacing: .05em } .critical { border-color: var(--bad) } .warning { border-color: var(--warn) }
.good { color: var(--good) } .critical b, .bad { color: var(--bad) } .warning b, .warn { color: var(--warn) }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; margin: 1rem 0 .5rem; width: 100% }
th, td { border-bottom: 1px solid var(--line); padding: .375rem .75rem .375rem 0; text-align: left }
th { color: var(--soft); font-size: .75rem; letter-spacing: .05em }
@media (max-width: 50rem) {
  thead { display: none } tr { border-bottom: 1px solid var(--line); display: block; padding: .5rem 0 }
  td { border: 0; display: flex; justify-content: space-between; padding: .125rem 0 } td::before { color: var(--soft); content: attr(data-of) }
}
</style>
<h1>etcd clusters</h1>
"#;

/// The page.
pub(crate) fn page(clusters: &BTreeMap<String, Status>) -> String {
    let mut page = HEAD.to_owned();
    element(&mut page, "time", "", &clock::now().to_string());
    for (name, status) in clusters {
        page.push_str("\n<section>\n");
        element(&mut page, "h2", colour(status), &status.summary(name));
        page.push_str("\n<ul>");
        for finding in &status.findings {
            let class = match finding.urgency {
                Urgency::Critical => "critical",
                Urgency::Warning => "warning",
                Urgency::Note => "note",
            };
            page.push_str("\n<li class=\"");
            page.push_str(class);
            page.push_str("\">");
            element(&mut page, "b", "", finding.urgency.word());
            page.push(' ');
            escape(&mut page, &finding.message);
        }
        page.push_str("\n</ul>\n<table>\n<thead><tr>");
        for heading in HEADING {
            element(&mut page, "th", "", heading);
        }
        page.push_str("</thead>\n<tbody>");
        for row in &status.members {
            page.push_str(if row.role == Role::Down { "\n<tr class=\"bad\">" } else { "\n<tr>" });
            for (heading, cell) in HEADING.iter().zip(row.cells()) {
                page.push_str("<td data-of=\"");
                page.push_str(heading);
                page.push_str("\">");
                escape(&mut page, &cell);
            }
        }
        page.push_str("\n</table>\n");
        element(&mut page, "div", "safety", &status.safety());
        page.push_str("\n</section>");
    }
    page.push('\n');
    page
}

/// The class of a cluster's headline, by its most urgent finding.
fn colour(status: &Status) -> &'static str {
    match status.findings.iter().map(|finding| finding.urgency).min() {
        _ if status.serves != Some(true) => "bad",
        Some(Urgency::Critical) => "bad",
        Some(Urgency::Warning) => "warn",
        Some(Urgency::Note) | None => "good",
    }
}

fn element(page: &mut String, tag: &str, class: &str, text: &str) {
    for part in ["<", tag, " class=\"", class, "\">"] {
        page.push_str(part);
    }
    escape(page, text);
    for part in ["</", tag, ">"] {
        page.push_str(part);
    }
}

/// Adds text that may have characters with a meaning in HTML.
fn escape(page: &mut String, text: &str) {
    for character in text.chars() {
        match character {
            '&' => page.push_str("&amp;"),
            '<' => page.push_str("&lt;"),
            '>' => page.push_str("&gt;"),
            other => page.push(other),
        }
    }
}
