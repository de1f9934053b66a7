//! Tests of paths, and of the tables against each other.

use super::*;
use proptest::prelude::*;
use test_case::test_case;

fn version(text: &str) -> Version {
    text.parse().unwrap()
}

fn way(from: &str, to: &str) -> Result<Vec<String>, NoPath> {
    let steps = path(version(from), version(to), &KnownReleases::known())?;
    Ok(steps.iter().map(|step| step.to.to_string()).collect())
}

#[test_case("3.6.14", "3.6.14", &[]; "the same version")]
#[test_case("3.6.14", "3.6.17", &["3.6.17"]; "a patch release")]
#[test_case("3.6.17", "3.6.14", &["3.6.14"]; "an older patch release")]
#[test_case("3.4.23", "3.5.36", &["3.5.36"]; "one minor version")]
#[test_case("3.5.31", "3.6.17", &["3.5.36", "3.6.17"]; "below the floor")]
#[test_case("3.5.32", "3.6.17", &["3.6.17"]; "at the floor")]
#[test_case("3.4.23", "3.7.4", &["3.5.36", "3.6.17", "3.7.4"]; "several minor versions")]
#[test_case("3.7.1", "3.6.17", &["3.7.4", "3.6.17"]; "back from below the floor")]
#[test_case("3.7.4", "3.5.36", &["3.6.17", "3.5.36"]; "back by two minor versions")]
#[test_case("3.7.4", "3.8.0", &["3.8.0"]; "to a series that is newer than the table")]
fn paths(from: &str, to: &str, wanted: &[&str]) {
    assert_eq!(way(from, to).unwrap(), wanted);
}

#[test_case("3.3.27", "3.4.44", NoPath::TooOld(Version::new(3, 3, 27)); "too old")]
#[test_case("3.7.4", "4.0.0", NoPath::OtherMajor(Version::new(4, 0, 0)); "another major version")]
#[test_case("3.5.36", "3.4.44", NoPath::NoDowngrade(Version::new(3, 5, 36)); "back from 3.5")]
#[test_case("3.6.17", "3.4.44", NoPath::NoDowngrade(Version::new(3, 5, 36)); "back by two, of which one is impossible")]
#[test_case("3.7.4", "3.9.0", NoPath::NoRelease(Version::new(3, 8, 0)); "through an unknown series")]
fn impossible_paths(from: &str, to: &str, wanted: NoPath) {
    assert_eq!(way(from, to), Err(wanted));
}

#[test]
fn a_path_leads_through_the_releases_that_can_be_installed() {
    let releases = |all: &[&str]| KnownReleases(all.iter().map(|release| version(release)).collect());
    let through = |all: &[&str]| path(version("3.5.16"), version("3.7.4"), &releases(all));
    let steps = through(&["3.5.32", "3.5.35", "3.6.16"]).unwrap();
    assert_eq!(steps.iter().map(|step| step.to).collect::<Vec<_>>(), ["3.5.35", "3.6.16", "3.7.4"].map(version));
    assert_eq!(through(&["3.5.31", "3.6.16"]), Err(NoPath::NoRelease(version("3.5.32"))));
    assert_eq!(through(&["3.5.35", "3.6.10"]), Err(NoPath::NoRelease(version("3.6.11"))));
}

#[test]
fn steps_have_their_conditions() {
    let gates = |from: &str, to: &str| UpgradeStep { from: version(from), to: version(to) }.gates();
    assert_eq!(gates("3.4.23", "3.5.36"), [Gate::AuthenticationOff]);
    assert!(gates("3.5.35", "3.6.17").contains(&Gate::NoV2Content));
    assert_eq!(gates("3.5.16", "3.5.36"), []);
    assert_eq!(gates("3.6.17", "3.5.36"), []);
    assert_eq!(gates("3.7.4", "3.8.0"), []);
}

#[test_case("3.6.14", Some("3.6.14"); "a version")]
#[test_case("3.6", Some("3.6.17"); "a series")]
#[test_case("3.9", None; "an unknown series")]
#[test_case("3.9.1", Some("3.9.1"); "an unknown version")]
fn a_series_means_its_newest_release(text: &str, wanted: Option<&str>) {
    assert_eq!(KnownReleases::known().resolve(text).unwrap(), wanted.map(version));
    assert!(KnownReleases::known().resolve("newest").is_err());
}

#[test_case("3.4.23", false; "3.4")]
#[test_case("3.5.2", true; "with the data inconsistency")]
#[test_case("3.5.16", true; "of Debian 13")]
#[test_case("3.5.23", false; "3.5")]
#[test_case("3.6.10", true; "old 3.6")]
#[test_case("3.6.11", false; "3.6")]
#[test_case("3.7.3", true; "that cannot read an old log")]
#[test_case("3.7.4", false; "3.7")]
fn some_releases_have_defects(release: &str, wanted: bool) {
    assert_eq!(defect(version(release)).is_some(), wanted);
}

/// The fix of one defect may have another one.
#[test]
fn defects_end_with_a_good_release() {
    assert_eq!(without_defect(version("3.5.1")), version("3.5.23"));
    assert_eq!(without_defect(version("3.6.3")), version("3.6.11"));
    assert_eq!(without_defect(version("3.6.17")), version("3.6.17"));
}

#[test_case((3, 4), None; "no longer maintained")]
#[test_case((3, 5), Some("3.5.33"); "3.5")]
#[test_case((3, 6), Some("3.6.14"); "3.6")]
#[test_case((3, 7), Some("3.7.1"); "3.7")]
#[test_case((3, 8), Some("3.8.0"); "newer than the table")]
fn security_floors(series: (u16, u16), wanted: Option<&str>) {
    assert_eq!(security_floor(series), wanted.map(version));
}

#[test]
fn advisories_end_with_their_fix() {
    let open = |release: &str| advisories(version(release)).map(|advisory| advisory.id).collect::<Vec<_>>();
    assert_eq!(open("3.5.32"), ["GHSA-xg4h-6gfc-h4m8", "GHSA-6vch-q96h-7gc3"]);
    assert_eq!(open("3.4.23").len(), 6);
    assert_eq!(open("3.7.4"), [""; 0]);
}

#[test]
fn paths_lead_through_good_releases() {
    for minor in KNOWN.oldest.1..=KNOWN.newest.1 {
        let newest = KnownReleases::known().newest((3, minor)).unwrap();
        assert_eq!(defect(newest), None, "{newest}");
        assert!(security_floor((3, minor)).is_none_or(|floor| floor <= newest), "{newest}");
        for next in [minor + 1, minor - 1] {
            let step = UpgradeStep { from: newest, to: Version::new(3, next, 0) };
            assert!(step.floor().is_none_or(|least| least <= newest), "{step:?}");
        }
    }
    assert!(!is_newer(Version::new(3, KNOWN.newest.1, 99)) && is_newer(Version::new(3, KNOWN.newest.1 + 1, 0)));
}

/// [`Version::may_diverge`] decides about recoveries.
#[test]
fn releases_that_lose_data_are_those_that_may_diverge() {
    for release in (0..40).flat_map(|patch| (4..8).map(move |minor| Version::new(3, minor, patch))) {
        assert_eq!(defect(release).is_some_and(|defect| defect.loses_data), release.may_diverge(), "{release}");
    }
}

fn any_version(minors: std::ops::Range<u16>) -> impl Strategy<Value = Version> {
    (minors, 0u16..50).prop_map(|(minor, patch)| Version::new(3, minor, patch))
}

proptest! {
    #[test]
    fn a_path_skips_no_minor_version_and_ends_at_the_target(from in any_version(3..10), to in any_version(3..10)) {
        let Ok(steps) = path(from, to, &KnownReleases::known()) else { return Ok(()) };
        let mut at = from;
        for step in steps {
            prop_assert_eq!(step.from, at);
            prop_assert!(step.to != at && step.to.minor.abs_diff(at.minor) <= 1);
            prop_assert!(step.floor().is_none_or(|least| at >= least), "{:?} is below the floor", step);
            at = step.to;
        }
        prop_assert_eq!(at, to);
    }

    #[test]
    fn every_supported_version_has_a_path_to_newer_ones(one in any_version(4..8), other in any_version(4..8)) {
        let steps = path(one.min(other), one.max(other), &KnownReleases::known());
        prop_assert!(steps.is_ok_and(|steps| steps.iter().all(|step| step.to.series() >= step.from.series())));
    }
}

#[test_case("3.5.16", "3.5.35", &["before 4.1.1"]; "a patch release that wants a login")]
#[test_case("3.5.35", "3.6.16", &["v2 API"]; "the end of the v2 API")]
#[test_case("3.5.16", "3.6.16", &["v2 API", "before 4.1.1"]; "both")]
#[test_case("3.6.16", "3.7.3", &[]; "neither")]
fn clients_that_stop_working_are_known(from: &str, to: &str, wanted: &[&str]) {
    let step = UpgradeStep { from: from.parse().unwrap(), to: to.parse().unwrap() };
    let found: Vec<&str> = step.breaks().collect();
    assert!(
        found.len() == wanted.len() && found.iter().zip(wanted).all(|(found, part)| found.contains(part)),
        "{found:?}"
    );
    let old_patroni = wanted.iter().any(|part| part.contains("4.1.1"));
    assert_eq!(step.needs("patroni", Version::new(4, 1, 0)), old_patroni.then(|| Version::new(4, 1, 1)));
}
