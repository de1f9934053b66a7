//! The machine that an executable was built for, from its ELF header.

use std::fs::File;
use std::io::Read;
use std::path::Path;

/// The numbers of machines, with the names in etcd's archives and, if it differs, that of `uname -m`.
const MACHINES: &[(u16, &str)] = &[
    (3, "386 (i686)"),
    (21, "ppc64le"),
    (22, "s390x"),
    (40, "arm"),
    (62, "amd64 (x86_64)"),
    (183, "arm64 (aarch64)"),
    (243, "riscv64"),
    (258, "loong64 (loongarch64)"),
];

/// The machines of the executable and of this host, if they differ. Files in another format, such as scripts, are for
/// all machines.
pub(crate) fn mismatch(path: &Path) -> Option<(String, String)> {
    // This program runs, so it was built for this host.
    let (theirs, ours) = (machine(path)?, machine(Path::new("/proc/self/exe"))?);
    (theirs != ours).then(|| (name(theirs), name(ours)))
}

fn machine(path: &Path) -> Option<u16> {
    let mut header = [0; 20];
    File::open(path).ok()?.read_exact(&mut header).ok()?;
    of_header(&header)
}

fn of_header(header: &[u8; 20]) -> Option<u16> {
    let read = if header[5] == 2 { u16::from_be_bytes } else { u16::from_le_bytes };
    header.starts_with(b"\x7fELF").then(|| read([header[18], header[19]]))
}

fn name(machine: u16) -> String {
    let known = MACHINES.iter().find(|(number, _)| *number == machine);
    known.map_or_else(|| format!("machine {machine}"), |(_, name)| (*name).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn header(order: u8, machine: [u8; 2]) -> [u8; 20] {
        let mut header = [0; 20];
        header[..6].copy_from_slice(&[0x7f, b'E', b'L', b'F', 2, order]);
        header[18..].copy_from_slice(&machine);
        header
    }

    #[test]
    fn reads_the_machine_in_the_order_of_its_bytes() {
        assert_eq!(of_header(&header(1, [183, 0])).map(name).as_deref(), Some("arm64 (aarch64)"));
        assert_eq!(of_header(&header(2, [0, 22])).map(name).as_deref(), Some("s390x"));
        assert_eq!(of_header(&header(1, [0xff, 0xff])).map(name).as_deref(), Some("machine 65535"));
        assert_eq!(of_header(b"#!/bin/sh\nexec etcd\n"), None);
    }

    #[test]
    fn this_program_is_for_this_host() {
        assert_eq!(mismatch(&std::env::current_exe().unwrap()), None);
        assert_eq!(mismatch(Path::new("/etc/passwd")), None);
    }
}
