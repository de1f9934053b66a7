//! Finds the compilers for an architecture, or names what to install.

use anyhow::{Result, ensure};
use std::env::consts::ARCH;
use std::process::Command;

/// The compilers for one architecture.
#[derive(Debug)]
pub struct Toolchain {
    /// Rust's name of the target.
    pub target: String,
    /// For the C code of ring. It needs only a few headers, so the compiler for glibc also serves for musl.
    pub(crate) cc: String,
    pub(crate) ar: String,
}

impl Toolchain {
    /// The installed compilers for musl. Changes nothing on this machine.
    pub fn find(arch: &str) -> Result<Self> {
        Self::checked(arch, "musl")
    }

    /// Adds Rust's target for musl if it is missing. Where that fails, glibc is linked statically.
    pub fn install(arch: &str) -> Result<Self> {
        let musl = target(arch, "musl");
        let has_musl = has_target(&musl) || (add_target(&musl) && has_target(&musl));
        Self::checked(arch, if !has_musl && has_target(&target(arch, "gnu")) { "gnu" } else { "musl" })
    }

    pub(crate) fn named(arch: &str, libc: &str) -> Self {
        let target = target(arch, libc);
        if arch == ARCH {
            Self { target, cc: "cc".into(), ar: "ar".into() }
        } else {
            Self { target, cc: format!("{arch}-linux-gnu-gcc"), ar: format!("{arch}-linux-gnu-ar") }
        }
    }

    /// The environment variable that names a tool for this target: `CC_x86_64_unknown_linux_musl`.
    pub(crate) fn variable(&self, tool: &str) -> String {
        format!("{tool}_{}", self.target.replace('-', "_"))
    }

    fn checked(arch: &str, libc: &str) -> Result<Self> {
        let toolchain = Self::named(arch, libc);
        let mut missing = Vec::new();
        if !has_target(&toolchain.target) {
            missing.push(format!("Rust's standard library: rustup target add {}", toolchain.target));
        }
        let configured = std::env::var_os(toolchain.variable("CC")).is_some();
        if !configured && Command::new(&toolchain.cc).arg("--version").output().is_err() {
            missing.push(format!("the C compiler {}: apt-get install {}", toolchain.cc, packages(arch)));
        }
        ensure!(missing.is_empty(), "a build for {arch} needs\n  {}", missing.join("\n  "));
        Ok(toolchain)
    }
}

fn target(arch: &str, libc: &str) -> String {
    format!("{arch}-unknown-linux-{libc}")
}

/// Debian's packages with the C compiler and its headers.
fn packages(arch: &str) -> String {
    match arch {
        _ if arch == ARCH => "gcc libc6-dev".into(),
        "aarch64" => "gcc-aarch64-linux-gnu libc6-dev-arm64-cross".into(),
        "x86_64" => "gcc-x86-64-linux-gnu libc6-dev-amd64-cross".into(),
        _ => format!("gcc-{arch}-linux-gnu libc6-dev-{arch}-cross"),
    }
}

fn has_target(target: &str) -> bool {
    let output = Command::new("rustc").args(["--print", "target-libdir", "--target", target]).output();
    let directory = output.map(|output| String::from_utf8_lossy(&output.stdout).trim().to_owned());
    directory.and_then(std::fs::read_dir).is_ok_and(|mut entries| entries.next().is_some())
}

fn add_target(target: &str) -> bool {
    Command::new("rustup").args(["target", "add", target]).status().is_ok_and(|status| status.success())
}

#[cfg(test)]
mod tests {
    use super::Toolchain;

    #[test]
    fn everything_that_is_missing_is_named_at_once() {
        let message = Toolchain::find("vax").unwrap_err().to_string();
        assert!(message.contains("rustup target add vax-unknown-linux-musl"), "{message}");
        assert!(message.contains("apt-get install gcc-vax-linux-gnu"), "{message}");
    }
}
