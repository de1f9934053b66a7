//! Release archives for the tests.

use etcd_testbed::Version;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use tar::{Builder, EntryType, Header};

/// The content of an entry.
pub(crate) enum Content {
    Text(String),
    Bytes(Vec<u8>),
    File(PathBuf),
    Link(String),
}

/// The entries of an archive: names below its top directory, and their content.
pub(crate) type Files = Vec<(String, Content)>;

/// Writes an archive. Names with `..` or `/` at the start are written as they are.
pub(crate) fn pack(path: &Path, top: &str, files: &[(String, Content)]) {
    let mut archive = Builder::new(GzEncoder::new(File::create(path).unwrap(), Compression::none()));
    for (name, content) in files {
        let name = if name.starts_with('/') { name.clone() } else { format!("{top}/{name}") };
        let mut header = Header::new_gnu();
        // The library refuses to write such names itself.
        header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
        header.set_mode(0o4777);
        let mut append = |size: u64, data: &mut dyn Read| {
            header.set_size(size);
            header.set_cksum();
            archive.append(&header, data).unwrap();
        };
        match content {
            Content::Text(text) => append(text.len() as u64, &mut text.as_bytes()),
            Content::Bytes(bytes) => append(bytes.len() as u64, &mut bytes.as_slice()),
            Content::File(path) => append(path.metadata().unwrap().len(), &mut File::open(path).unwrap()),
            Content::Link(target) => {
                header.set_entry_type(EntryType::Symlink);
                header.set_link_name(target).unwrap();
                header.set_size(0);
                header.set_cksum();
                archive.append(&header, std::io::empty()).unwrap();
            }
        }
    }
    archive.into_inner().unwrap().finish().unwrap();
}

/// A real release.
pub(crate) fn release(version: Version) -> Files {
    let names: &[&str] = if version == Version::V3_4 { &["etcd", "etcdctl"] } else { &["etcd", "etcdctl", "etcdutl"] };
    names.iter().map(|name| ((*name).to_owned(), Content::File(version.executable(name)))).collect()
}

/// Scripts in place of the executables, which report this version.
pub(crate) fn script(version: &str) -> Files {
    let text = format!("#!/bin/sh\necho 'etcd Version: {version}'\n");
    ["etcd", "etcdctl", "etcdutl"].map(|name| (name.to_owned(), Content::Text(text.clone()))).into()
}

/// The header of an executable for a machine on which no test runs.
pub(crate) fn for_another_machine() -> Files {
    let mut header = vec![0; 64];
    File::open(Version::Debian.executable("etcd")).unwrap().read_exact(&mut header).unwrap();
    // RISC-V.
    header[18..20].copy_from_slice(&243_u16.to_le_bytes());
    ["etcd", "etcdctl"].map(|name| (name.to_owned(), Content::Bytes(header.clone()))).into()
}
