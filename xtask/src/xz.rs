//! Packs an executable for the tarball. Python's lzma unpacks it, in collection/plugins/plugin_utils/_source_build.py.

use anyhow::{Context, Result, ensure};
use std::path::Path;
use std::process::Command;

/// The packed executable. One release of xz returns the same bytes on every machine.
pub(crate) fn pack(executable: &Path, arch: &str, ships: bool) -> Result<Vec<u8>> {
    let mut xz = Command::new("xz");
    // The user's settings would change the result, and so would threads.
    xz.env_remove("XZ_DEFAULTS").env_remove("XZ_OPT").args(["--threads=1", "--check=crc32", "--stdout"]);
    xz.args(filters(arch, if ships { "9e" } else { "0" })).arg(executable);
    let output = xz.output().context("cannot run xz; run: apt-get install xz-utils")?;
    ensure!(output.status.success(), "xz: {}: {}", output.status, String::from_utf8_lossy(&output.stderr));
    Ok(output.stdout)
}

fn filters(arch: &str, preset: &str) -> Vec<String> {
    if arch == "x86_64" {
        vec!["--x86".into(), format!("--lzma2=preset={preset}")]
    } else {
        // `--arm64` needs liblzma 5.4 to unpack, and RHEL 9 and Ubuntu 22.04 have 5.2. These suit instructions of four bytes.
        vec![format!("--lzma2=preset={preset},lc=2,lp=2")]
    }
}
