//! The host's firewalld or ufw: which ports it certainly closes, and the commands that open one.
//!
//! A rule that is not understood counts as opening all ports, so that no working host is refused.

use crate::programs::{self, quoted};
use crate::systemd;
use ansible_protocol::Failure;
use etcd_facts::{Firewall, FirewallKind};
use std::fs;
use std::net::IpAddr;
use std::path::Path;

type Range = (u16, u16);

const ALL: Range = (1, u16::MAX);
/// The names of interfaces through which no other host connects start with these.
const INNER: [&str; 4] = ["lo", "docker", "br-", "virbr"];

/// Lets connections in to a TCP port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// The port.
    pub port: u16,
    /// `None` for all sources.
    pub source: Option<IpAddr>,
}

impl Rule {
    /// The option of `firewall-cmd` that adds it.
    #[must_use]
    pub fn for_firewalld(self) -> String {
        let port = self.port;
        let Some(source) = self.source else { return format!("--add-port={port}/tcp") };
        let family = if source.is_ipv4() { "ipv4" } else { "ipv6" };
        format!(
            r#"--add-rich-rule=rule family="{family}" source address="{source}" port port="{port}" protocol="tcp" accept"#
        )
    }

    /// The arguments of `ufw`, as `ufw show added` prints them.
    #[must_use]
    pub fn for_ufw(self) -> String {
        match self.source {
            Some(source) => format!("allow from {source} to any port {} proto tcp", self.port),
            None => format!("allow {}/tcp", self.port),
        }
    }
}

/// The command line that adds these rules.
#[must_use]
pub fn command(kind: FirewallKind, rules: &[Rule]) -> String {
    let commands: Vec<String> = match kind {
        FirewallKind::Ufw => rules.iter().map(|rule| format!("ufw {}", rule.for_ufw())).collect(),
        FirewallKind::Firewalld => {
            let adds = rules.iter().map(|rule| format!("firewall-cmd --permanent {}", quoted(&rule.for_firewalld())));
            adds.chain(["firewall-cmd --reload".to_owned()]).collect()
        }
    };
    commands.join(" && ")
}

/// The firewall that is active.
#[must_use]
pub fn active() -> Option<FirewallKind> {
    if programs::find("firewall-cmd").is_some() && systemd::show("firewalld.service").is_ok_and(|unit| unit.is_active())
    {
        return Some(FirewallKind::Firewalld);
    }
    let is_enabled =
        fs::read_to_string("/etc/ufw/ufw.conf").is_ok_and(|text| text.lines().any(|line| line == "ENABLED=yes"));
    (is_enabled && programs::find("ufw").is_some()).then_some(FirewallKind::Ufw)
}

/// Runs a program of the firewall, and returns its output.
///
/// # Errors
///
/// Fails with its message.
pub fn call(program: &str, arguments: &[&str]) -> Result<String, Failure> {
    let what = format!("run {program} {}", arguments.join(" "));
    let output = programs::command(program).args(arguments).output().map_err(|error| Failure::io(&what, error))?;
    if !output.status.success() {
        return Err(Failure::io(what, String::from_utf8_lossy(&output.stderr).trim().replace('\n', " ")));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// `None` if no firewall is active, or it cannot be asked. That takes a few tenths of a second.
#[must_use]
pub fn observe() -> Option<Firewall> {
    let kind = active()?;
    let open = match kind {
        FirewallKind::Ufw => of_ufw(&call("ufw", &["status", "verbose"]).ok()?),
        FirewallKind::Firewalld if has_rules_outside_of_zones() => vec![ALL],
        FirewallKind::Firewalld => {
            let config = fs::read_to_string("/etc/firewalld/firewalld.conf").unwrap_or_default();
            let default = config.lines().find_map(|line| line.strip_prefix("DefaultZone=")).unwrap_or("public");
            of_zones(&call("firewall-cmd", &["--list-all-zones"]).ok()?, default.trim(), of_service)
        }
    };
    Some(Firewall { kind, open })
}

fn has_rules_outside_of_zones() -> bool {
    Path::new("/etc/firewalld/direct.xml").exists()
        || fs::read_dir("/etc/firewalld/policies").into_iter().flatten().flatten().any(|policy| {
            fs::read_to_string(policy.path()).is_ok_and(|text| text.contains(r#"<egress-zone name="HOST""#))
        })
}

/// A port, or a range with `-` or `:`.
fn range(text: &str) -> Option<Range> {
    let (first, last) = text.split_once(['-', ':']).unwrap_or((text, text));
    first.parse().ok().zip(last.parse().ok())
}

/// What follows each `start`, up to the next quote.
fn values<'a>(text: &'a str, start: &'a str) -> impl Iterator<Item = &'a str> {
    text.split(start).skip(1).filter_map(|rest| rest.split('"').next())
}

fn of_service(name: &str) -> Vec<Range> {
    let mut files = ["/etc", "/usr/lib"].into_iter().map(|above| format!("{above}/firewalld/services/{name}.xml"));
    match files.find_map(|path| fs::read_to_string(path).ok()) {
        Some(text) if !text.contains("<include") => {
            values(&text, " port=\"").map(|port| range(port).unwrap_or(ALL)).collect()
        }
        _ => vec![ALL],
    }
}

/// The open ports of all zones that connections of other hosts may reach.
fn of_zones(listing: &str, default: &str, of_service: fn(&str) -> Vec<Range>) -> Vec<Range> {
    let mut open = Vec::new();
    let zones = listing.split("\n\n").map(str::trim_start).filter(|zone| is_reachable(zone, default));
    for line in zones.flat_map(str::lines).map(str::trim) {
        match line.split_once(": ") {
            _ if line.starts_with("rule ") => open.extend(of_rich_rule(line, of_service)),
            Some(("target", "ACCEPT") | ("source-ports", _)) => open.push(ALL),
            Some(("protocols", names)) if names.contains("tcp") => open.push(ALL),
            Some(("services", names)) => open.extend(names.split_whitespace().flat_map(of_service)),
            Some(("ports", ports)) => {
                let tcp = ports.split_whitespace().filter_map(|port| port.strip_suffix("/tcp"));
                open.extend(tcp.map(|port| range(port).unwrap_or(ALL)));
            }
            _ if line.starts_with("port=") => open.push(ALL),
            _ => {}
        }
    }
    open
}

fn is_reachable(zone: &str, default: &str) -> bool {
    let mut settings = zone.lines().filter_map(|line| line.trim().split_once(": "));
    zone.split_whitespace().next() == Some(default)
        || settings.any(|(key, values)| match key {
            "interfaces" => values.split_whitespace().any(|name| INNER.iter().all(|inner| !name.starts_with(inner))),
            key => key == "sources",
        })
}

fn of_rich_rule(rule: &str, of_service: fn(&str) -> Vec<Range>) -> Vec<Range> {
    if !(rule.contains(" accept") || rule.contains("forward-port")) || rule.contains("icmp") {
        return Vec::new();
    }
    let ports = values(rule, " port port=\"").map(|port| range(port).unwrap_or(ALL));
    let named: Vec<Range> = ports.chain(values(rule, " service name=\"").flat_map(of_service)).collect();
    if named.is_empty() { vec![ALL] } else { named }
}

fn of_ufw(status: &str) -> Vec<Range> {
    if !["Default: deny (incoming)", "Default: reject (incoming)"].iter().any(|default| status.contains(default)) {
        return vec![ALL];
    }
    let allowed =
        status.lines().filter_map(|line| line.split_once(" ALLOW IN").or_else(|| line.split_once(" LIMIT IN")));
    allowed.flat_map(|(to, _)| to.split_whitespace().find_map(ports_of_ufw).unwrap_or_else(|| vec![ALL])).collect()
}

/// `None` if the word is no list of ports, but an address, for example.
fn ports_of_ufw(word: &str) -> Option<Vec<Range>> {
    let (ports, protocol) = word.split_once('/').unwrap_or((word, "tcp"));
    let ranges: Vec<Range> = ports.split(',').map(range).collect::<Option<_>>()?;
    Some(if protocol == "udp" { Vec::new() } else { ranges })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn ssh(_: &str) -> Vec<Range> {
        vec![(22, 22)]
    }

    #[test_case("  ports: 2380/tcp 53/udp 80-90/tcp", &[(2380, 2380), (80, 90)]; "ports")]
    #[test_case("  rich rules: \n\trule family=\"ipv4\" source address=\"10.0.0.1\" port port=\"2380\" protocol=\"tcp\" accept", &[(2380, 2380)]; "for one source")]
    #[test_case("  rich rules: \n\trule family=\"ipv4\" source address=\"10.0.0.0/8\" accept", &[ALL]; "a trusted source")]
    #[test_case("\ntrusted (active)\n  target: ACCEPT\n  interfaces: \n  sources: 10.0.0.0/8", &[ALL]; "a trusted zone")]
    #[test_case("\ndocker (active)\n  target: ACCEPT\n  interfaces: docker0\n  sources: ", &[]; "the zone of containers")]
    fn the_open_ports_of_firewalld(more: &str, open: &[Range]) {
        let listing = format!("public\n  target: default\n  sources: \n  source-ports: \n  services: ssh\n{more}\n");
        assert_eq!(of_zones(&listing, "public", ssh), [&[(22, 22)], open].concat());
    }

    #[test_case("22,80:90/tcp (v6)  ALLOW IN  Anywhere (v6)", &[(22, 22), (80, 90)]; "ports")]
    #[test_case("10.0.0.1 2380/tcp  ALLOW IN  10.0.0.2\n53/udp  ALLOW IN  Anywhere", &[(2380, 2380)]; "one address")]
    #[test_case("Anywhere  ALLOW IN  10.0.0.0/8\n2379  DENY IN  Anywhere", &[ALL]; "a trusted source")]
    fn the_open_ports_of_ufw(rules: &str, open: &[Range]) {
        assert_eq!(of_ufw(&format!("Status: active\nDefault: deny (incoming), allow (outgoing)\n\n{rules}\n")), open);
        assert_eq!(of_ufw("Status: inactive\n"), [ALL]);
    }
}
