//! What etcd demands of upgrades and downgrades: the steps from one version to another, the conditions of each step,
//! and releases with known problems.
//!
//! These facts are only here. Each row of a table names its source: `#1` is an issue or a pull request of etcd-io/etcd,
//! and `upgrade_3_6.md` a page of <https://etcd.io/docs/v3.7/upgrades/>.

/// Releases, and what is wrong with some of them.
mod releases;

pub use releases::{Advisory, Defect, KnownReleases, advisories, defect, security_floor, without_defect};

use crate::version::{KNOWN, Version};

/// A condition of a step. Conditions of all steps, such as a healthy cluster, are not listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gate {
    /// Before the step, every member must have this version or a newer one. [`path`] leads through one.
    Floor {
        /// The oldest version that is sufficient.
        least: Version,
        /// What is wrong with older ones, as the rest of a sentence that starts with "older releases".
        because: &'static str,
    },
    /// Authentication must be off. Otherwise, all members have to be stopped, upgraded and started together.
    AuthenticationOff,
    /// The member's data must have no content of the v2 store. Once it is stopped, `etcdutl check v2store` shows that.
    NoV2Content,
}

/// A floor.
const fn since(major: u16, minor: u16, patch: u16, because: &'static str) -> Gate {
    Gate::Floor { least: Version::new(major, minor, patch), because }
}

/// The conditions for leaving a series for a neighbouring one, by their minor versions.
const GATES: &[(u16, u16, &[Gate])] = &[
    // upgrade_3_5.md: 3.5 changed the log entries of authentication (#11943), so members of both versions would store
    // different passwords. The panic of 3.4 in #12987 was fixed before 3.5.0.
    (4, 5, &[Gate::AuthenticationOff]),
    // upgrade_3_6.md: 3.5.20 (#19563), 3.5.24 (#20797) and 3.5.26 (#20995) keep learners and removed members from
    // coming back. 3.5.32 (#21889) is the first whose `etcdutl check v2store` reads the log too, in which 3.6 panics at
    // content of the v2 store (#20809).
    (5, 6, &[since(3, 5, 32, "can leave data behind with which 3.6 does not start"), Gate::NoV2Content]),
    // upgrade_3_7.md.
    (6, 7, &[since(3, 6, 11, "may not work in one cluster with 3.7")]),
    // #22201: older releases search the log for entries of 3.7 from an old snapshot on.
    (7, 6, &[since(3, 7, 2, "may never finish preparing their data for 3.6")]),
];

/// The oldest series that can go back to the one before it, with etcd's downgrade protocol (`downgrade_3_6.md`).
const OLDEST_DOWNGRADE: (u16, u16) = (3, 6);

/// A step of a path: a patch release of the same series, or a neighbouring series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UpgradeStep {
    /// The version before the step.
    pub from: Version,
    /// The version after the step.
    pub to: Version,
}

impl UpgradeStep {
    /// Whether both versions belong to the same series.
    #[must_use]
    pub fn is_patch(self) -> bool {
        self.from.series() == self.to.series()
    }

    /// The conditions of the step. Unknown for series that are newer than this table ([`is_newer`]).
    #[must_use]
    pub fn gates(self) -> &'static [Gate] {
        let row = GATES.iter().find(|(from, to, _)| (*from, *to) == (self.from.minor, self.to.minor));
        row.map(|(.., gates)| *gates).unwrap_or_default()
    }

    /// Whether the member list and leases need a login after the step, and not before.
    fn begins_to_want_logins(self) -> bool {
        !wants_logins(self.from) && wants_logins(self.to)
    }

    /// The next release of an application that works after the step with authentication, if this one does only before it.
    #[must_use]
    pub fn needs(self, application: &str, release: Version) -> Option<Version> {
        newer_patroni(release).filter(|_| application == "patroni" && self.begins_to_want_logins())
    }

    /// Which clients stop working, each as the rest of a sentence that starts with "clients".
    pub fn breaks(self) -> impl Iterator<Item = &'static str> {
        // upgrade_3_6.md: `enable-v2` is gone. Patroni's settings.rst tells the two sections apart.
        let ends_v2 = self.from.minor < 6 && self.to.minor >= 6;
        [
            (ends_v2, "that use etcd's v2 API stop working, such as Patroni with the section etcd instead of etcd3"),
            (self.begins_to_want_logins(), "that read the members without a login stop working if authentication is on, such as Patroni before 4.1.1, 4.0.8 or 3.3.9"),
        ]
        .into_iter()
        .filter_map(|(breaks, clients)| breaks.then_some(clients))
    }

    /// The oldest version from which the step is possible.
    fn floor(self) -> Option<Version> {
        self.gates().iter().find_map(|gate| match gate {
            Gate::Floor { least, .. } => Some(*least),
            Gate::AuthenticationOff | Gate::NoV2Content => None,
        })
    }
}

/// Why there is no path between two versions.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoPath {
    /// The first version is older than the supported ones.
    #[error("etcd {0} is older than the supported versions")]
    TooOld(Version),
    /// The versions have different major versions.
    #[error("etcd {0} has another major version")]
    OtherMajor(Version),
    /// etcd cannot go back from this version to an older series.
    #[error("etcd {0} cannot go back to an older minor version")]
    NoDowngrade(Version),
    /// The path leads through this version, or a newer one of its series, and no such release is known.
    #[error("the path leads through etcd {0}, or a newer patch release, and none is known")]
    NoRelease(Version),
}

/// The steps between two versions. Each moves by at most one minor version, and the last one ends at `to`. In between,
/// the path leads through the newest release of each series.
///
/// # Errors
///
/// Fails if there is no path.
pub fn path(from: Version, to: Version, releases: &KnownReleases) -> Result<Vec<UpgradeStep>, NoPath> {
    if from.series() < KNOWN.oldest {
        return Err(NoPath::TooOld(from));
    }
    if from.major != to.major {
        return Err(NoPath::OtherMajor(to));
    }
    let mut steps = Vec::new();
    let mut at = from;
    while at != to {
        let step = UpgradeStep { from: at, to: after(at, to, releases)? };
        at = step.to;
        steps.push(step);
    }
    Ok(steps)
}

/// The version after `at` on the path to `to`.
fn after(at: Version, to: Version, releases: &KnownReleases) -> Result<Version, NoPath> {
    if at.series() == to.series() {
        return Ok(to);
    }
    let down = to.minor < at.minor;
    if down && at.series() < OLDEST_DOWNGRADE {
        return Err(NoPath::NoDowngrade(at));
    }
    let minor = if down { at.minor - 1 } else { at.minor + 1 };
    let first = Version::new(at.major, minor, 0);
    if let Some(least) = (UpgradeStep { from: at, to: first }).floor().filter(|least| at < *least) {
        let newest = releases.newest(at.series()).filter(|release| *release >= least);
        return newest.ok_or(NoPath::NoRelease(least));
    }
    if first.series() == to.series() {
        return Ok(to);
    }
    releases.newest(first.series()).ok_or(NoPath::NoRelease(first))
}

/// Whether the version is newer than this table, so that the conditions of its steps are unknown.
#[must_use]
pub fn is_newer(version: Version) -> bool {
    version.series() > KNOWN.newest
}

/// Whether the member list and leases need a login, if authentication is on. According to Patroni's releases.rst, version 4.1.1.
#[must_use]
pub fn wants_logins(etcd: Version) -> bool {
    match etcd.minor {
        ..4 => false,
        4 => etcd.patch >= 42,
        5 => etcd.patch >= 28,
        6 => etcd.patch >= 9,
        7.. => true,
    }
}

/// The next release of Patroni that logs in to every etcd, if this one does not.
#[must_use]
pub fn newer_patroni(release: Version) -> Option<Version> {
    // The first release of each series that logs in before it reads the members.
    let fixed = [Version::new(3, 3, 9), Version::new(4, 0, 8), Version::new(4, 1, 1)];
    fixed
        .into_iter()
        .find(|fixed| (release.major, release.minor) <= (fixed.major, fixed.minor))
        .filter(|least| release < *least)
}

#[cfg(test)]
mod tests;
