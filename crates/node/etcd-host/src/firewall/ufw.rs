//! Reads the status of ufw, and words its rules. Each of them applies at once and permanently.

use super::interface::{ALL, ActiveFirewall, FirewallCall, Range, Rules, range};
use etcd_errors::Failure;
use etcd_facts::{Firewall, FirewallKind, FirewallRule, Zone};
use etcd_os::programs;
use std::fs;
use std::net::IpAddr;

const PROGRAM: &str = "ufw";
/// The comment of the rules that runs add.
const MARK: &str = "quorum.etcd";

/// The output of `ufw status verbose`.
pub(super) struct Ufw(String);

impl Ufw {
    pub(super) fn read() -> Result<Option<Self>, Failure> {
        let config = fs::read_to_string("/etc/ufw/ufw.conf").unwrap_or_default();
        if !config.lines().any(|line| line == "ENABLED=yes") || programs::find(PROGRAM).is_none() {
            return Ok(None);
        }
        let status = FirewallCall::new(PROGRAM, ["status", "verbose"]).run()?;
        Ok(status.contains("Status: active").then_some(Self(status)))
    }

    /// The rules for one port and at most one address, each with whether it has the mark. Whatever their action, ufw would replace them
    /// with ours, and so take them from the user.
    fn rules(&self) -> impl Iterator<Item = (FirewallRule, bool)> {
        self.0.lines().filter_map(|line| {
            let (rule, comment) = line.split_once('#').unwrap_or((line, ""));
            let [to, _, "IN", from] = Vec::from_iter(rule.split_whitespace())[..] else { return None };
            let source = if from == "Anywhere" { None } else { Some(from.parse().ok()?) };
            Some((FirewallRule { port: to.strip_suffix("/tcp")?.parse().ok()?, source }, comment.trim() == MARK))
        })
    }

    fn present(&self) -> Rules {
        self.rules().map(|(rule, _)| rule).collect()
    }

    fn marked(&self) -> Rules {
        self.rules().filter_map(|(rule, is_marked)| is_marked.then_some(rule)).collect()
    }
}

impl ActiveFirewall for Ufw {
    fn facts(&self) -> Firewall {
        let default = Zone { open: open(&self.0), rules: self.present(), ..Zone::default() };
        Firewall { kind: FirewallKind::Ufw, default, bound: Vec::new(), marked: self.marked() }
    }

    fn adding(&self, _: Option<IpAddr>, rules: &Rules) -> Vec<FirewallCall> {
        rules.difference(&self.present()).map(|rule| call(&format!("{} comment {MARK}", allow(*rule)))).collect()
    }

    fn removing(&self, kept: &Rules) -> Vec<FirewallCall> {
        self.marked().difference(kept).map(|rule| call(&format!("delete {}", allow(*rule)))).collect()
    }
}

pub(super) fn for_user(rules: &Rules) -> Vec<FirewallCall> {
    rules.iter().map(|rule| call(&allow(*rule))).collect()
}

fn call(words: &str) -> FirewallCall {
    FirewallCall::new(PROGRAM, words.split(' '))
}

fn allow(rule: FirewallRule) -> String {
    match rule.source {
        Some(source) => format!("allow from {source} to any port {} proto tcp", rule.port),
        None => format!("allow {}/tcp", rule.port),
    }
}

fn open(status: &str) -> Vec<Range> {
    if !["Default: deny (incoming)", "Default: reject (incoming)"].iter().any(|default| status.contains(default)) {
        return vec![ALL];
    }
    let allowed =
        status.lines().filter_map(|line| line.split_once(" ALLOW IN").or_else(|| line.split_once(" LIMIT IN")));
    allowed.flat_map(|(to, _)| to.split_whitespace().find_map(ports).unwrap_or_else(|| vec![ALL])).collect()
}

/// `None` if the word is no list of ports, but an address, for example.
fn ports(word: &str) -> Option<Vec<Range>> {
    let (ports, protocol) = word.split_once('/').unwrap_or((word, "tcp"));
    let ranges: Vec<Range> = ports.split(',').map(range).collect::<Option<_>>()?;
    Some(if protocol == "udp" { Vec::new() } else { ranges })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("22,80:90/tcp (v6)  ALLOW IN  Anywhere (v6)", &[(22, 22), (80, 90)]; "ports")]
    #[test_case("10.0.0.1 2380/tcp  ALLOW IN  10.0.0.2\n53/udp  ALLOW IN  Anywhere", &[(2380, 2380)]; "one address")]
    #[test_case("Anywhere  ALLOW IN  10.0.0.0/8\n2379  DENY IN  Anywhere", &[ALL]; "a trusted source")]
    fn the_open_ports(rules: &str, expected: &[Range]) {
        assert_eq!(open(&format!("Status: active\nDefault: deny (incoming), allow (outgoing)\n\n{rules}\n")), expected);
        assert_eq!(open(&format!("Status: active\nDefault: allow (incoming), allow (outgoing)\n\n{rules}\n")), [ALL]);
    }

    #[test]
    fn rules_of_the_user_are_neither_replaced_nor_removed() {
        let ufw = Ufw("2379/tcp  DENY IN  Anywhere\n2380/tcp  ALLOW IN  fd00::2  # quorum.etcd\n".to_owned());
        let rules = FirewallRule::of_member(2379, 2380, &[[10, 0, 0, 2].into()]);
        let calls = ufw.adding(None, &rules).into_iter().chain(ufw.removing(&Rules::new()));
        let expected = [
            "ufw allow from 10.0.0.2 to any port 2380 proto tcp comment quorum.etcd",
            "ufw delete allow from fd00::2 to any port 2380 proto tcp",
        ];
        assert_eq!(Vec::from_iter(calls.map(|call| call.to_string())), expected);
    }
}
