//! Checks the manual: its links lead somewhere, every page can be found, and it names only what exists.

use super::markdown::{anchor, parse, plain};
use super::{pages, sources};
use crate::{files, root};
use etcd_modules::MODULES;
use etcd_variables::ROLES;
use pulldown_cmark::{Event, Tag};
use std::collections::BTreeSet;
use std::fs::read_to_string;
use std::path::{Path, PathBuf};

/// The variables of the rulebook.
const RULEBOOK: [&str; 3] = ["etcd_alerts_host", "etcd_alerts_port", "etcd_alerts_token"];

/// The facts that role `etcd_consumers` sets.
const FACTS: [&str; 2] = ["etcd_consumers_changed", "etcd_consumers_endpoints"];

/// The role that the others share, which has no variables of its own.
const INTERNAL_ROLE: &str = "etcd_common";

/// How the names of metrics end.
const METRICS: [&str; 8] = ["_fits", "_keys", "_seconds", "_success", "_bytes", "_revision", "_verified", "_info"];

/// The file with the metrics of the recorder, and those of them that have no unit.
const RECORDER: [&str; 4] =
    ["etcd_recorder", "etcd_recorder_recording", "etcd_recorder_gaps", "etcd_recorder_shortened"];

/// The words of a text that look like names of the collection's and do not exist.
fn unknown(text: &str) -> Vec<String> {
    let mut known: BTreeSet<String> = etcd_variables::tags::names().map(String::from).collect();
    known.extend(MODULES.iter().map(|entry| entry.spec.name.to_owned()));
    for role in &ROLES {
        known.insert(role.name.to_owned());
        known.extend(role.variables.iter().map(|variable| variable.name.to_owned()));
    }
    let playbooks = files(&root().join("collection/playbooks"), "yml").unwrap();
    known.extend(playbooks.iter().map(|path| path.file_stem().unwrap().to_string_lossy().into_owned()));
    known.extend(RULEBOOK.into_iter().chain(FACTS).chain(RECORDER).chain([INTERNAL_ROLE]).map(ToOwned::to_owned));
    let is_known = |name: &str| known.contains(name) || METRICS.iter().any(|end| name.ends_with(end));
    words(text).filter(|word| word.starts_with("etcd_") && !is_known(word)).map(ToOwned::to_owned).collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
}

#[test]
fn pages_name_what_exists() {
    for page in sources()
        .unwrap()
        .into_values()
        .chain(files(&root().join("roles"), "md").unwrap())
        .chain([root().join("README.md")])
    {
        assert_eq!(unknown(&read_to_string(&page).unwrap()), [""; 0], "{}", page.display());
    }
}

#[test]
fn every_alert_has_a_section_and_a_command_that_exists() {
    let read = |path: &str| read_to_string(root().join(path)).unwrap();
    let rules = read("collection/extensions/prometheus/etcd.yml");
    let alerts: Vec<&str> = rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")).collect();
    let page = read("docs/guides/alerts.md");
    let titles = page.lines().filter_map(|line| line.strip_prefix("## "));
    let sections: Vec<&str> = titles.filter(|title| title.starts_with("Etcd")).collect();
    assert_eq!(sections, alerts);

    let is_command = |line: &&str| ["ansible-playbook ", "systemctl start "].iter().any(|word| line.contains(word));
    let commands: Vec<&str> = rules.lines().filter(is_command).collect();
    assert_eq!((commands.len(), unknown(&commands.join("\n"))), (alerts.len(), vec![]));

    let rulebook = read("collection/extensions/eda/rulebooks/etcd.yml");
    let answered: Vec<&str> = words(&rulebook).filter(|word| word.starts_with("Etcd")).collect();
    assert!(!answered.is_empty() && answered.iter().all(|name| alerts.contains(name)), "{answered:?}");
    assert_eq!(unknown(&rulebook), [""; 0]);
}

/// All Markdown files that ship.
fn documents() -> Vec<PathBuf> {
    let top = ["README.md", "CONTRIBUTING.md", "SECURITY.md"].map(|name| root().join(name));
    ["docs", "roles"].iter().flat_map(|name| files(&root().join(name), "md").unwrap()).chain(top).collect()
}

/// The relative links of a file.
fn links(path: &Path) -> Vec<String> {
    let text = read_to_string(path).unwrap();
    let links = parse(&text).filter_map(|event| match event {
        Event::Start(Tag::Link { dest_url, .. }) if !dest_url.contains("://") => Some(dest_url.into_string()),
        _ => None,
    });
    links.collect()
}

fn has_anchor(path: &Path, wanted: &str) -> bool {
    let text = read_to_string(path).unwrap();
    let mut events = parse(&text);
    while let Some(event) = events.next() {
        if matches!(event, Event::Start(Tag::Heading { .. })) && anchor(&plain(&mut events)) == wanted {
            return true;
        }
    }
    false
}

#[test]
fn links_lead_to_files_that_ship_and_to_their_headings() {
    let others = ["CHANGELOG.rst", "LICENSES"].map(|name| root().join(name));
    let shipped: Vec<PathBuf> = documents().iter().chain(&others).map(|path| path.canonicalize().unwrap()).collect();
    let mut broken = Vec::new();
    for document in documents() {
        for link in links(&document) {
            let (file, section) = link.split_once('#').unwrap_or((&link, ""));
            let target = if file.is_empty() { document.clone() } else { document.with_file_name(file) };
            let ships = target.canonicalize().is_ok_and(|target| shipped.contains(&target));
            if !(ships && (section.is_empty() || has_anchor(&target, section))) {
                broken.push(format!("{}: {link}", document.display()));
            }
        }
    }
    assert_eq!(broken, [""; 0]);
}

#[test]
fn the_readme_links_to_every_page() {
    let linked: Vec<PathBuf> = links(&root().join("README.md")).iter().map(|link| root().join(link)).collect();
    for page in sources().unwrap().values() {
        assert!(linked.contains(page), "{}", page.display());
    }
}

#[test]
fn every_page_converts_and_is_in_the_contents_of_the_site() {
    let contents = read_to_string(root().join("docs/docsite/extra-docs.yml")).unwrap();
    let listed: BTreeSet<&str> = contents.lines().filter_map(|line| line.strip_prefix("      - ")).collect();
    let pages = pages().unwrap();
    assert_eq!(listed, pages.keys().map(|path| path.file_stem().unwrap().to_str().unwrap()).collect());
}
