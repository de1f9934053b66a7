//! The releases of each series, their defects and their security advisories.

use crate::version::{NotAVersion, Version};

/// The newest release of each series in November 2026, by its changelog.
const NEWEST: [Version; 4] =
    [Version::new(3, 4, 44), Version::new(3, 5, 36), Version::new(3, 6, 17), Version::new(3, 7, 4)];

/// The releases that can be installed.
#[derive(Clone, Debug)]
pub struct KnownReleases(pub Vec<Version>);

impl KnownReleases {
    /// The newest release of each series that this table knows.
    #[must_use]
    pub fn known() -> Self {
        Self(NEWEST.to_vec())
    }

    /// The newest release of a series.
    #[must_use]
    pub fn newest(&self, series: (u16, u16)) -> Option<Version> {
        self.0.iter().copied().filter(|release| release.series() == series).max()
    }

    /// The release that a string such as `3.6.14` or `3.6` means. A series means its newest release, if one is known.
    ///
    /// # Errors
    ///
    /// Fails if the string is not a version.
    pub fn resolve(&self, text: &str) -> Result<Option<Version>, NotAVersion> {
        let version: Version = text.parse()?;
        let is_series = text.split('.').count() == 2;
        Ok(if is_series { self.newest(version.series()) } else { Some(version) })
    }
}

/// A defect of some releases of a series, because of which they should not be installed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Defect {
    /// The first release with the defect.
    pub since: Version,
    /// The first release without it.
    pub fixed: Version,
    /// The defect, as the rest of a sentence that starts with the release.
    pub effect: &'static str,
    /// Whether acknowledged writes can be lost in normal operation.
    pub loses_data: bool,
}

/// No release is in two rows.
const DEFECTS: &[Defect] = &[
    // Documentation/postmortems/v3.5-data-inconsistency.md.
    Defect {
        since: Version::new(3, 5, 0),
        fixed: Version::new(3, 5, 3),
        effect: "can leave members with different data after a crash",
        loses_data: true,
    },
    // #20653.
    Defect {
        since: Version::new(3, 5, 3),
        fixed: Version::new(3, 5, 23),
        effect: "can damage the data of a member that is defragmented while it receives a snapshot",
        loses_data: false,
    },
    // #20650, and members that do not start after an upgrade: #20387, #20496.
    Defect {
        since: Version::new(3, 6, 0),
        fixed: Version::new(3, 6, 5),
        effect: "may not start after an upgrade, and can damage the data of a member that is defragmented while it receives a snapshot",
        loses_data: false,
    },
    // upgrade_3_7.md, and CVE-2026-33413, CVE-2026-33343 and CVE-2026-44283.
    Defect {
        since: Version::new(3, 6, 5),
        fixed: Version::new(3, 6, 11),
        effect: "does not check all permissions, and may not work in one cluster with 3.7",
        loses_data: false,
    },
    // #22633: 3.5 writes such an entry whenever a member starts. It stays in the log until 3.6 takes a raft snapshot,
    // after 10000 writes.
    Defect {
        since: Version::new(3, 7, 0),
        fixed: Version::new(3, 7, 4),
        effect: "does not start while the log of the member has entries that etcd 3.5 or older wrote",
        loses_data: false,
    },
];

/// The defect of a release, if it has one.
#[must_use]
pub fn defect(release: Version) -> Option<&'static Defect> {
    DEFECTS.iter().find(|defect| (defect.since..defect.fixed).contains(&release))
}

/// The oldest release without a defect that is not older than this one.
#[must_use]
pub fn without_defect(release: Version) -> Version {
    let fixes = std::iter::successors(Some(release), |release| defect(*release).map(|defect| defect.fixed));
    fixes.last().unwrap_or(release)
}

/// A security advisory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Advisory {
    /// The identifier: a CVE, or else a GHSA.
    pub id: &'static str,
    /// What an attacker can do.
    pub effect: &'static str,
    /// The first release without the problem in each series, oldest first. Older series have no such release, and newer
    /// ones never had the problem.
    fixed: &'static [Version],
}

/// From <https://github.com/etcd-io/etcd/security/advisories>.
const ADVISORIES: &[Advisory] = &[
    Advisory {
        id: "CVE-2026-33413",
        effect: "clients without a login can list members, raise alarms and compact",
        fixed: &[Version::new(3, 4, 42), Version::new(3, 5, 28), Version::new(3, 6, 9)],
    },
    Advisory {
        id: "CVE-2026-33343",
        effect: "users can read and write keys without permission in nested transactions",
        fixed: &[Version::new(3, 4, 42), Version::new(3, 5, 28), Version::new(3, 6, 9)],
    },
    Advisory {
        id: "CVE-2026-44283",
        effect: "users can read keys without permission in transactions",
        fixed: &[Version::new(3, 4, 44), Version::new(3, 5, 30), Version::new(3, 6, 11)],
    },
    Advisory {
        id: "GHSA-3wh4-j44w-pg92",
        effect: "revoked certificates are accepted if listen-client-http-urls is set",
        fixed: &[Version::new(3, 5, 32), Version::new(3, 6, 13)],
    },
    Advisory {
        id: "GHSA-xg4h-6gfc-h4m8",
        effect: "users who can read one key can watch all later ones",
        fixed: &[Version::new(3, 5, 33), Version::new(3, 6, 14), Version::new(3, 7, 1)],
    },
    Advisory {
        id: "GHSA-6vch-q96h-7gc3",
        effect: "clients that do not finish the TLS handshake can exhaust a member",
        fixed: &[Version::new(3, 5, 33), Version::new(3, 6, 14), Version::new(3, 7, 1)],
    },
];

impl Advisory {
    /// Whether the release has the problem.
    fn affects(&self, release: Version) -> bool {
        match self.fixed.iter().find(|fixed| fixed.series() == release.series()) {
            Some(fixed) => release < *fixed,
            None => self.fixed.first().is_some_and(|first| release < *first),
        }
    }
}

/// The security advisories that a release is affected by.
pub fn advisories(release: Version) -> impl Iterator<Item = &'static Advisory> {
    ADVISORIES.iter().filter(move |advisory| advisory.affects(release))
}

/// The oldest release of a series that no advisory affects. `None` if there is no such release.
#[must_use]
pub fn security_floor(series: (u16, u16)) -> Option<Version> {
    let fixes = ADVISORIES.iter().flat_map(|advisory| advisory.fixed).copied();
    let candidates = fixes.filter(|release| release.series() == series).chain([Version::new(series.0, series.1, 0)]);
    candidates.filter(|release| advisories(*release).next().is_none()).min()
}

impl Version {
    /// The release that a value of `etcd_version` stands for. A series, such as `3.5`, means its newest known release.
    ///
    /// # Errors
    ///
    /// Fails if the string is not a version.
    pub fn requested(text: &str) -> Result<Self, NotAVersion> {
        KnownReleases::known().resolve(text)?.map_or_else(|| text.parse(), Ok)
    }
}
