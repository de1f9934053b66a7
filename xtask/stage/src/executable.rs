//! The recipe for the executable: the one place with the command and the flags of its build.

use crate::run;
use crate::toolchain::Toolchain;
use anyhow::{Context, Result, bail};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The file's name, as it ships.
pub const NAME: &str = "quorum-etcd";

/// A profile of the workspace's Cargo.toml.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Profile {
    /// Compiles fast.
    Stage,
    /// Runs fast.
    Release,
}

impl Profile {
    /// The profile that `QUORUM_ETCD_PROFILE` names.
    pub fn requested() -> Result<Self> {
        match std::env::var("QUORUM_ETCD_PROFILE").unwrap_or_default().as_str() {
            "" | "stage" => Ok(Self::Stage),
            "release" => Ok(Self::Release),
            other => bail!("QUORUM_ETCD_PROFILE is '{other}'; set it to stage or release"),
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Stage => "stage",
            Self::Release => "release",
        }
    }
}

/// Builds the executable from the sources in `root`, checks that it is static, and returns its path.
pub fn build(root: &Path, toolchain: &Toolchain, profile: Profile) -> Result<PathBuf> {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.args(["build", "--locked", "--profile", profile.name(), "--package", NAME, "--target", &toolchain.target]);
    command.env("CARGO_TARGET_DIR", target_directory(root));
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo"))).context("there is no home directory")?;
    // This form allows blanks in paths. It overrides RUSTFLAGS, which are meant for this machine and not for the hosts.
    command.env("CARGO_ENCODED_RUSTFLAGS", flags(toolchain, &home, build_directory(root)).join("\x1f"));
    // Some compilers fortify by default, with functions that only glibc has.
    for (tool, value) in [("CC", toolchain.cc.as_str()), ("AR", &toolchain.ar), ("CFLAGS", "-U_FORTIFY_SOURCE")] {
        let variable = toolchain.variable(tool);
        if std::env::var_os(&variable).is_none() {
            command.env(variable, value);
        }
    }
    run(root, &mut command)?;
    let path = target_directory(root).join(&toolchain.target).join(profile.name()).join(NAME);
    let bytes = std::fs::read(&path).with_context(|| path.display().to_string())?;
    if !is_static(&bytes).with_context(|| format!("{} is no 64-bit ELF file", path.display()))? {
        bail!("{} is not statically linked: it names an interpreter", path.display());
    }
    Ok(path)
}

/// Flags for rustc. They are equal for all copies of the sources that share a build directory, so that these share the
/// compiled dependencies.
fn flags(toolchain: &Toolchain, cargo_home: &Path, build_directory: PathBuf) -> Vec<String> {
    let mut flags = vec!["-Ctarget-feature=+crt-static".to_owned()];
    // A panic aborts, and a backtrace would have no names.
    flags.push("-Cforce-unwind-tables=no".into());
    // Together, these are full RELRO. With its own level `full`, rustc calls each function through a pointer that every start relocates.
    flags.extend(["-Crelro-level=partial".into(), "-Clink-arg=-znow".into()]);
    if toolchain.target.ends_with("-musl") {
        // Rust brings musl, and a linker for all architectures.
        flags.extend(["-Clinker=rust-lld".into(), "-Clink-self-contained=yes".into()]);
        // Many instances of generic functions have identical code.
        flags.push("-Clink-arg=--icf=all".into());
    } else {
        flags.push(format!("-Clinker={}", toolchain.cc));
    }
    // A panic names its place in the sources, but not in whose home directory they were.
    let mut directories = registries(cargo_home);
    // Build scripts write sources there. What leads to them from there is the same in every build.
    directories.push(build_directory);
    flags.extend(directories.iter().map(|directory| format!("--remap-path-prefix={}/=", directory.display())));
    flags
}

/// Where the sources of crates are: one directory for each registry, with a number in its name that differs between
/// machines. They are there, as this program was built from them.
fn registries(home: &Path) -> Vec<PathBuf> {
    let sources = home.join("registry/src");
    let entries = std::fs::read_dir(&sources).map(|entries| entries.flatten().map(|entry| entry.path()).collect());
    let mut found: Vec<PathBuf> = entries.unwrap_or_default();
    found.sort();
    found
}

fn target_directory(root: &Path) -> PathBuf {
    root.join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// Where cargo builds, which several checkouts may share.
pub fn build_directory(root: &Path) -> PathBuf {
    std::env::var_os("CARGO_BUILD_BUILD_DIR").map_or_else(|| target_directory(root), PathBuf::from)
}

/// Whether a 64-bit little-endian ELF file names no interpreter (no program header of type `PT_INTERP`, 3).
fn is_static(elf: &[u8]) -> Option<bool> {
    let number = |at: usize, size: usize| {
        let field = elf.get(at..at + size)?;
        field.iter().rev().try_fold(0_usize, |value, byte| value.checked_mul(256)?.checked_add(usize::from(*byte)))
    };
    if !elf.starts_with(b"\x7fELF\x02\x01") {
        return None;
    }
    let (table, size, count) = (number(32, 8)?, number(54, 2)?, number(56, 2)?);
    (0..count).map(|index| number(table + index * size, 4)).try_fold(true, |fine, kind| Some(fine && kind? != 3))
}

#[cfg(test)]
mod tests {
    use super::{Toolchain, flags, is_static};

    /// A header with one program header of the type.
    fn elf(kind: u8) -> Vec<u8> {
        let mut bytes = vec![0; 64 + 56];
        bytes[..6].copy_from_slice(b"\x7fELF\x02\x01");
        bytes[32] = 64;
        bytes[54] = 56;
        bytes[56] = 1;
        bytes[64] = kind;
        bytes
    }

    #[test]
    fn an_interpreter_means_dynamic() {
        assert_eq!(is_static(&elf(1)), Some(true));
        assert_eq!(is_static(&elf(3)), Some(false));
        assert_eq!(is_static(b"#!/bin/sh"), None);
    }

    #[test]
    fn no_place_in_the_sources_depends_on_the_machine() {
        let home = tempfile::tempdir().unwrap();
        let registry = home.path().join("registry/src/index-0123");
        std::fs::create_dir_all(&registry).unwrap();
        let flags = flags(&Toolchain::named("x86_64", "musl"), home.path(), "/my builds".into());
        for directory in [registry, "/my builds".into()] {
            assert!(flags.contains(&format!("--remap-path-prefix={}/=", directory.display())), "{flags:?}");
        }
    }

    #[test]
    fn this_test_is_dynamic() {
        let own = std::fs::read(std::env::current_exe().unwrap()).unwrap();
        assert_eq!(is_static(&own), Some(false));
    }
}
