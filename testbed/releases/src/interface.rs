//! A public interface as a list with one fact in each line: `SUBJECT`, or `SUBJECT: PROPERTY`.

use std::collections::BTreeSet;
use std::fmt;

/// The facts that plays, inventories and scripts may rely on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Interface(BTreeSet<String>);

impl Interface {
    /// Reads the list.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        Self(text.lines().map(ToOwned::to_owned).collect())
    }

    pub(crate) fn add(&mut self, fact: String) {
        self.0.insert(fact);
    }

    /// What worked with the earlier interface, and does not work with this one.
    #[must_use]
    pub fn breaks(&self, earlier: &Self) -> Vec<String> {
        let lost = earlier.0.iter().filter(|fact| !self.keeps(fact)).map(|fact| format!("lost: {fact}"));
        let added = self.0.difference(&earlier.0).filter(|fact| earlier.is_restricted_by(fact));
        lost.chain(added.map(|fact| format!("new restriction: {fact}"))).collect()
    }

    fn has(&self, subject: &str, property: &str) -> bool {
        self.0.contains(&format!("{subject}: {property}"))
    }

    /// Whether this has the fact, or something more permissive.
    fn keeps(&self, fact: &str) -> bool {
        let Some((subject, property)) = fact.split_once(": ") else { return self.0.contains(fact) };
        let is_input = !subject.starts_with("return ");
        self.0.contains(fact)
            || match property.split_once(' ').unwrap_or((property, "")) {
                ("required" | "restricted", _) => true,
                ("choice", _) => !self.has(subject, "restricted"),
                ("type", kind) if is_input => wider(kind).iter().any(|kind| self.has(subject, &format!("type {kind}"))),
                _ => false,
            }
    }

    /// Whether a later fact refuses calls that this interface accepts.
    fn is_restricted_by(&self, fact: &str) -> bool {
        match fact.split_once(": ") {
            Some((subject, "restricted")) => self.0.contains(subject),
            Some((subject, "required")) => self.0.contains(&parent(subject)),
            _ => false,
        }
    }
}

/// The types that accept all values of this one.
fn wider(kind: &str) -> &'static [&'static str] {
    match kind {
        "int" => &["raw", "str", "float"],
        "bool" | "float" | "path" => &["raw", "str"],
        "str" => &["raw", "list"],
        _ => &["raw"],
    }
}

/// The option that has this one as a suboption, or else its module or role.
fn parent(subject: &str) -> String {
    match (subject.rsplit_once('.'), subject.split(' ').collect::<Vec<_>>().as_slice()) {
        (Some((option, _)), _) => option.to_owned(),
        (None, ["option", module, _]) => format!("module {module}"),
        (None, ["variable", role, _]) => format!("role {role}"),
        _ => subject.to_owned(),
    }
}

impl fmt::Display for Interface {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|fact| writeln!(formatter, "{fact}"))
    }
}

#[cfg(test)]
mod tests {
    use super::Interface;
    use test_case::test_case;

    #[test_case("tag r a", "tag r a|tag r b", true; "it grows")]
    #[test_case("tag r a|tag r b", "tag r a", false; "it shrinks")]
    #[test_case("option m a: default 1", "option m a: default 2", false; "another default")]
    #[test_case("option m a: type int", "option m a: type raw", true; "a wider type")]
    #[test_case("option m a: type str", "option m a: type int", false; "a narrower type")]
    #[test_case("return m a: type int", "return m a: type str", false; "another type of a result")]
    #[test_case("option m a: required", "", true; "no longer required")]
    #[test_case("module m", "module m|option m a: required", false; "a new required option")]
    #[test_case("option m a", "option m a|option m a.b: required", false; "a new required suboption")]
    #[test_case("module m", "module m|option m a|option m a.b: required", true; "required in a new option")]
    #[test_case("option m a: restricted|option m a: choice x", "", true; "no longer restricted")]
    #[test_case("option m a: choice x", "option m a: restricted|option m a: choice y", false; "a lost choice")]
    #[test_case("option m a", "option m a|option m a: restricted", false; "newly restricted")]
    fn an_interface_may_only_grow(earlier: &str, later: &str, kept: bool) {
        let parse = |facts: &str| Interface::parse(&facts.replace('|', "\n"));
        assert_eq!(parse(later).breaks(&parse(earlier)).is_empty(), kept);
    }
}
