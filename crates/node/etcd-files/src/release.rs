//! Determines the version of etcd that will read the configuration.

use etcd_config::version::{KNOWN, Version};
use etcd_errors::{Failure, Setting, refused};
use etcd_facts::Context;
use etcd_os::log::Logged;
use etcd_os::programs;

/// The version in the options, otherwise that of the executable; none if there is no executable.
///
/// # Errors
///
/// Refuses invalid versions, and versions older than the supported ones.
pub(crate) fn determine(
    given: Option<&str>,
    binary: &str,
    context: &Context,
    warnings: &mut Vec<String>,
) -> Result<Option<Version>, Failure> {
    let version = match given.map(str::trim).filter(|text| !text.is_empty()) {
        Some(text) => {
            Ok(Version::requested(text).map_err(|error| Failure::invalid_option(format!("version {error}")))?)
        }
        None => ask(binary),
    };
    if let Some(error) = version.as_ref().err().filter(|_| context.verbosity > 0) {
        let effect = "the version of etcd is unknown, so the keys of all versions are accepted";
        warnings.push(format!("{effect}: {error}; set {}", Setting::Version));
    }
    let Ok(version) = version else { return Ok(None) };

    let ((major, oldest), (_, newest)) = (KNOWN.oldest, KNOWN.newest);
    if version.series() < KNOWN.oldest {
        return Err(refused!(VersionTooOld as VersionGate;
            "etcd {version} is too old: this module knows the keys of etcd {major}.{oldest} to {major}.{newest}; \
             upgrade etcd"));
    }
    if version.series() > KNOWN.newest {
        warnings.push(format!(
            "etcd {version} is newer than this module, which knows the keys of etcd {major}.{oldest} to {major}.{newest}"
        ));
    }
    Ok(Some(version))
}

fn ask(binary: &str) -> Result<Version, String> {
    let path = etcd_host::executable::etcd(binary).map_or_else(|| binary.to_owned(), |path| path.display().to_string());
    let output = programs::command(&path).arg("--version").logged().output();
    let output = output.map_err(|error| format!("{binary} --version: {error}"))?;
    let version = Version::from_output(&String::from_utf8_lossy(&output.stdout));
    version.ok_or_else(|| format!("{binary} --version does not report a version"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_errors::ErrorKind;

    fn determined(given: Option<&str>, binary: &str, verbosity: u8) -> (Result<Option<Version>, Failure>, Vec<String>) {
        let mut warnings = Vec::new();
        let context = Context { verbosity, ..Context::default() };
        (determine(given, binary, &context, &mut warnings), warnings)
    }

    #[test]
    fn the_option_takes_precedence_over_the_executable() {
        let (version, warnings) = determined(Some("v3.6.14"), "/no/such/etcd", 3);
        assert_eq!((version.unwrap(), warnings.len()), (Some(Version::new(3, 6, 14)), 0));
    }

    #[test]
    fn without_an_executable_the_version_is_unknown_with_a_verbose_warning() {
        assert_eq!(determined(None, "/no/such/etcd", 0).1.len(), 0);
        let (version, warnings) = determined(Some(""), "/no/such/etcd", 1);
        assert_eq!(version.unwrap(), None);
        assert!(warnings[0].contains("/no/such/etcd --version: No such file"), "{warnings:?}");
    }

    #[test]
    fn old_versions_are_refused_and_newer_ones_cause_a_warning() {
        let failure = determined(Some("3.3.27"), "etcd", 0).0.unwrap_err();
        assert_eq!(failure.kind, ErrorKind::VersionGate);
        assert_eq!(failure.msg, "etcd 3.3.27 is too old: this module knows the keys of etcd 3.4 to 3.7; upgrade etcd");
        let (version, warnings) = determined(Some("3.8.0"), "etcd", 0);
        assert_eq!((version.unwrap(), warnings.len()), (Some(Version::new(3, 8, 0)), 1));
        assert_eq!(determined(Some("latest"), "etcd", 0).0.unwrap_err().kind, ErrorKind::InvalidOption);
    }
}
