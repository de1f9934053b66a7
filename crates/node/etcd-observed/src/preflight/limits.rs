//! The memory and the open files that etcd can use.

use etcd_os::process::status_field;
use etcd_os::systemd::systemctl;
use std::io;

/// `LimitNOFILE` in the unit that the collection writes. Until then, the host has no unit, or another one.
const OPEN_FILES: u64 = 65536;

/// What systemd reports about etcd's unit. Empty without systemd.
pub(crate) fn unit() -> String {
    let properties = "--property=LoadState,LimitNOFILE,MemoryMax,MemorySwapMax";
    systemctl(&["show", "etcd.service", properties]).unwrap_or_default()
}

/// The memory for etcd. Containers and the unit may have a limit below that of the machine.
pub(crate) fn memory(unit: &str) -> io::Result<u64> {
    let container = std::fs::read_to_string("/sys/fs/cgroup/memory.max").unwrap_or_default();
    let limits = [number(&container, ""), number(unit, "MemoryMax=")];
    Ok(limits.into_iter().flatten().fold(machine("MemTotal:")?, u64::min))
}

/// The swap space for etcd.
pub(crate) fn swap(unit: &str) -> io::Result<u64> {
    if number(unit, "MemorySwapMax=") == Some(0) { Ok(0) } else { machine("SwapTotal:") }
}

/// A value of the machine, in bytes.
fn machine(name: &str) -> io::Result<u64> {
    Ok(number(&std::fs::read_to_string("/proc/meminfo")?, name).unwrap_or_default().saturating_mul(1024))
}

/// How many files etcd can open. A unit that asks for more than systemd may allow gets as many as possible.
pub(crate) fn open_files(unit: &str) -> io::Result<u64> {
    let loaded = unit.lines().any(|line| line == "LoadState=loaded");
    let wanted = if loaded { number(unit, "LimitNOFILE=").unwrap_or(u64::MAX) } else { OPEN_FILES };
    let kernel = std::fs::read_to_string("/proc/sys/fs/nr_open")?.trim().parse().unwrap_or(u64::MAX);
    let status = std::fs::read_to_string("/proc/1/status")?;
    let capabilities = status_field(&status, "CapEff");
    let capabilities = capabilities.and_then(|mask| u64::from_str_radix(mask, 16).ok()).unwrap_or(u64::MAX);
    // Without CAP_SYS_RESOURCE, as in many containers, systemd cannot exceed its own limit. The second number is the hard one.
    let own = if capabilities & 1 << 24 == 0 {
        let limits = std::fs::read_to_string("/proc/1/limits")?;
        let line = limits.lines().find_map(|line| line.strip_prefix("Max open files"));
        line.and_then(|line| line.split_whitespace().nth(1)?.parse().ok()).unwrap_or(u64::MAX)
    } else {
        u64::MAX
    };
    Ok(wanted.min(kernel).min(own))
}

/// The number after a name at the start of a line. None if there is another word, such as `infinity`.
fn number(text: &str, name: &str) -> Option<u64> {
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lowest_limit_counts() {
        assert!(memory("MemoryMax=infinity\n").unwrap() > 1 << 20);
        assert_eq!((memory("MemoryMax=1048576\n").unwrap(), swap("MemorySwapMax=0\n").unwrap()), (1 << 20, 0));
        assert_eq!(open_files("LoadState=loaded\nLimitNOFILE=512\n").unwrap(), 512);
        assert!(open_files("LoadState=not-found\nLimitNOFILE=512\n").unwrap() > 512);
    }
}
