//! Reads the zones of firewalld, and words its rules.
//!
//! A change goes to the permanent and to the runtime configuration, because a reload would drop what others have added at runtime.

use super::interface::{ALL, ActiveFirewall, FirewallCall, Range, Rules, range};
use crate::facts::addresses;
use etcd_errors::Failure;
use etcd_facts::{Firewall, FirewallKind, FirewallRule, Zone};
use etcd_os::{files, programs, systemd};
use std::fs;
use std::net::IpAddr;
use std::path::Path;

const PROGRAM: &str = "firewall-cmd";
/// Rich rules have no comments, so their priority is the mark. It puts them after the user's rules without one.
const MARK: &str = "priority=23790 ";
/// The names of interfaces through which no other host connects start with these.
const INNER: [&str; 4] = ["lo", "docker", "br-", "virbr"];

/// The listings of all zones.
pub(super) struct Firewalld {
    default: String,
    runtime: String,
    permanent: String,
    /// The host's addresses, each with its interface.
    interfaces: Vec<(IpAddr, String)>,
    has_rules_outside_of_zones: bool,
    of_service: fn(&str) -> Vec<Range>,
}

impl Firewalld {
    pub(super) fn read() -> Result<Option<Self>, Failure> {
        if programs::find(PROGRAM).is_none() || !systemd::show("firewalld.service").is_ok_and(|unit| unit.is_active()) {
            return Ok(None);
        }
        let config = fs::read_to_string("/etc/firewalld/firewalld.conf").unwrap_or_default();
        let default = config.lines().find_map(|line| line.strip_prefix("DefaultZone=")).unwrap_or("public");
        Ok(Some(Self {
            default: default.trim().to_owned(),
            runtime: FirewallCall::new(PROGRAM, ["--list-all-zones"]).run()?,
            permanent: FirewallCall::new(PROGRAM, ["--permanent", "--list-all-zones"]).run()?,
            interfaces: addresses::with_interfaces(),
            has_rules_outside_of_zones: has_rules_outside_of_zones(),
            of_service,
        }))
    }

    /// Each listing, with whether it is the permanent one.
    fn configurations(&self) -> [(bool, &str); 2] {
        [(true, &self.permanent), (false, &self.runtime)]
    }

    fn addresses(&self, zone: Listed<'_>) -> Vec<IpAddr> {
        let is_bound = |name: &str| zone.outer_interfaces().any(|bound| bound == name);
        self.interfaces.iter().filter(|(_, name)| is_bound(name)).map(|(address, _)| *address).collect()
    }

    /// Connections may also fall into a zone that selects them by their source, or into those that `may_apply` selects.
    fn zone(&self, name: &str, may_apply: fn(Listed<'_>) -> bool) -> Zone {
        let applying = zones(&self.runtime)
            .filter(|zone| zone.name() == name || zone.values("sources").next().is_some() || may_apply(*zone));
        let open = applying.flat_map(|zone| zone.open(self.of_service));
        Zone {
            name: Some(name.to_owned()),
            addresses: named(&self.runtime, name).map(|zone| self.addresses(zone)).unwrap_or_default(),
            open: open.chain(self.has_rules_outside_of_zones.then_some(ALL)).collect(),
            rules: &marked_in(&self.runtime, name) & &marked_in(&self.permanent, name),
        }
    }
}

impl ActiveFirewall for Firewalld {
    fn facts(&self) -> Firewall {
        let bound = zones(&self.runtime).filter(|zone| !self.addresses(*zone).is_empty());
        Firewall {
            kind: FirewallKind::Firewalld,
            // An address on an interface without a zone, such as a dummy one, may be reached through any other.
            default: self.zone(&self.default, |zone| zone.outer_interfaces().next().is_some()),
            bound: bound.map(|zone| self.zone(zone.name(), |_| false)).collect(),
            marked: zones(&self.runtime).chain(zones(&self.permanent)).flat_map(Listed::marked).collect(),
        }
    }

    fn adding(&self, address: Option<IpAddr>, rules: &Rules) -> Vec<FirewallCall> {
        let bound = zones(&self.runtime).find(|zone| address.is_some_and(|own| self.addresses(*zone).contains(&own)));
        let zone = bound.map_or(self.default.as_str(), Listed::name);
        let calls = self.configurations().into_iter().filter_map(|(is_permanent, listing)| {
            let missing = rules - &marked_in(listing, zone);
            call(is_permanent, Some(zone), missing.iter().map(|rule| format!("--add-rich-rule={}", rich(*rule, MARK))))
        });
        calls.collect()
    }

    fn removing(&self, kept: &Rules) -> Vec<FirewallCall> {
        let mut calls = Vec::new();
        for (is_permanent, listing) in self.configurations() {
            for zone in zones(listing) {
                let stale = zone.marked().filter(|rule| !kept.contains(rule));
                let options = stale.map(|rule| format!("--remove-rich-rule={}", rich(rule, MARK)));
                calls.extend(call(is_permanent, Some(zone.name()), options));
            }
        }
        calls
    }
}

pub(super) fn for_user(zone: Option<&str>, rules: &Rules) -> Vec<FirewallCall> {
    let options = rules.iter().map(|rule| match rule.source {
        Some(_) => format!("--add-rich-rule={}", rich(*rule, "")),
        None => format!("--add-port={}/tcp", rule.port),
    });
    [true, false].into_iter().filter_map(|is_permanent| call(is_permanent, zone, options.clone())).collect()
}

/// `None` without options.
fn call(is_permanent: bool, zone: Option<&str>, options: impl Iterator<Item = String>) -> Option<FirewallCall> {
    let mut options = options.peekable();
    options.peek()?;
    let place = [is_permanent.then(|| "--permanent".to_owned()), zone.map(|zone| format!("--zone={zone}"))];
    Some(FirewallCall::new(PROGRAM, place.into_iter().flatten().chain(options)))
}

/// Without the optional double quotes, which Ansible may print with backslashes.
fn rich(rule: FirewallRule, mark: &str) -> String {
    let source = rule.source.map_or_else(String::new, |source| {
        format!("family={} source address={source} ", if source.is_ipv4() { "ipv4" } else { "ipv6" })
    });
    format!("rule {mark}{source}port port={} protocol=tcp accept", rule.port)
}

/// The part of a listing about one zone.
#[derive(Clone, Copy)]
struct Listed<'a>(&'a str);

fn zones(listing: &str) -> impl Iterator<Item = Listed<'_>> {
    listing.split("\n\n").map(|zone| Listed(zone.trim_start()))
}

fn named<'a>(listing: &'a str, name: &str) -> Option<Listed<'a>> {
    zones(listing).find(|zone| zone.name() == name)
}

fn marked_in(listing: &str, name: &str) -> Rules {
    named(listing, name).into_iter().flat_map(Listed::marked).collect()
}

impl<'a> Listed<'a> {
    fn name(self) -> &'a str {
        self.0.split_whitespace().next().unwrap_or_default()
    }

    fn values(self, key: &'a str) -> impl Iterator<Item = &'a str> {
        let settings = self.0.lines().filter_map(move |line| line.trim().strip_prefix(key)?.strip_prefix(':'));
        settings.flat_map(str::split_whitespace)
    }

    fn outer_interfaces(self) -> impl Iterator<Item = &'a str> {
        self.values("interfaces").filter(|name| INNER.iter().all(|inner| !name.starts_with(inner)))
    }

    /// The rules that are exactly as a run writes them.
    fn marked(self) -> impl Iterator<Item = FirewallRule> {
        self.0.lines().map(str::trim).filter_map(|line| {
            let port = values(line, " port port=\"").next()?.parse().ok()?;
            let source = values(line, " source address=\"").next().and_then(|address| address.parse().ok());
            Some(FirewallRule { port, source }).filter(|rule| rich(*rule, MARK) == line.replace('"', ""))
        })
    }

    fn open(self, of_service: fn(&str) -> Vec<Range>) -> Vec<Range> {
        let mut open = Vec::new();
        for line in self.0.lines().map(str::trim) {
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
}

fn has_rules_outside_of_zones() -> bool {
    Path::new("/etc/firewalld/direct.xml").exists()
        || files::entries("/etc/firewalld/policies").any(|policy| {
            fs::read_to_string(policy.path()).is_ok_and(|text| text.contains(r#"<egress-zone name="HOST""#))
        })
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

fn of_rich_rule(rule: &str, of_service: fn(&str) -> Vec<Range>) -> Vec<Range> {
    if !(rule.contains(" accept") || rule.contains("forward-port")) || rule.contains("icmp") {
        return Vec::new();
    }
    let ports = values(rule, " port port=\"").map(|port| range(port).unwrap_or(ALL));
    let named: Vec<Range> = ports.chain(values(rule, " service name=\"").flat_map(of_service)).collect();
    if named.is_empty() { vec![ALL] } else { named }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const OWN: [u8; 4] = [10, 0, 0, 1];
    const CLIENTS: &str = "\trule priority=\"23790\" port port=\"2379\" protocol=\"tcp\" accept";

    fn with(runtime: &str, permanent: &str) -> Firewalld {
        let public = "public (default)\n  target: default\n  sources: \n  source-ports: \n  services: ssh";
        Firewalld {
            default: "public".to_owned(),
            runtime: format!("{public}\n{runtime}\n"),
            permanent: format!("{public}\n{permanent}\n"),
            interfaces: vec![(OWN.into(), "eth0".to_owned())],
            has_rules_outside_of_zones: false,
            of_service: |_| vec![(22, 22)],
        }
    }

    #[test_case("  ports: 2380/tcp 53/udp 80-90/tcp", &[(2380, 2380), (80, 90)]; "ports")]
    #[test_case("  rich rules: \n\trule family=\"ipv4\" source address=\"10.0.0.1\" port port=\"2380\" protocol=\"tcp\" accept", &[(2380, 2380)]; "for one source")]
    #[test_case("  rich rules: \n\trule family=\"ipv4\" source address=\"10.0.0.0/8\" accept", &[ALL]; "a trusted source")]
    #[test_case("\ntrusted (active)\n  target: ACCEPT\n  interfaces: \n  sources: 10.0.0.0/8", &[ALL]; "a trusted zone")]
    #[test_case("\ndocker (active)\n  target: ACCEPT\n  interfaces: docker0\n  sources: ", &[]; "the zone of containers")]
    fn the_open_ports(more: &str, open: &[Range]) {
        assert_eq!(with(more, "").facts().zone(OWN.into()).open, [&[(22, 22)], open].concat());
    }

    #[test]
    fn the_default_zone_opens_nothing_for_an_interface_of_another() {
        let facts = with("  ports: 2379/tcp\n\ninternal (active)\n  interfaces: eth0\n  ports: 80/tcp", "").facts();
        let zone = facts.zone(OWN.into());
        assert_eq!((zone.name.as_deref(), &zone.open[..]), (Some("internal"), &[(80, 80)][..]));
    }

    #[test]
    fn a_rule_is_added_to_the_configuration_that_lacks_it() {
        let firewalld = with(CLIENTS, "");
        assert_eq!(firewalld.facts().default.rules, Rules::new());
        let calls = firewalld.adding(Some(OWN.into()), &FirewallRule::of_member(2379, 2380, &[]));
        let added = "'--add-rich-rule=rule priority=23790 port port=2379 protocol=tcp accept'";
        assert_eq!(
            Vec::from_iter(calls.iter().map(FirewallCall::to_string)),
            [format!("firewall-cmd --permanent --zone=public {added}")]
        );
    }

    #[test_case(CLIENTS, 2; "ours")]
    #[test_case("\trule port port=\"2379\" protocol=\"tcp\" accept", 0; "no priority")]
    #[test_case("\trule priority=\"23790\" family=\"ipv4\" source address=\"10.0.0.0/8\" port port=\"2379\" protocol=\"tcp\" accept", 0; "a network")]
    fn only_marked_rules_are_removed(rule: &str, calls: usize) {
        assert_eq!(with(rule, rule).removing(&Rules::new()).len(), calls);
    }
}
