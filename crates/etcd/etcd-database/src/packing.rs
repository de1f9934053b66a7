//! Recognizes the forms in which people pack a snapshot, so that a sound one is never called damaged.

use etcd_errors::quoted;
use std::path::Path;

/// How many bytes at the start of a file tell its form.
pub const START: u64 = 512;

/// A form of compression, archive, encoding or encryption.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PackedFormat {
    /// The words after "is".
    pub form: &'static str,
    /// The command that unpacks `FILE`.
    command: &'static str,
}

const fn packing(form: &'static str, command: &'static str) -> PackedFormat {
    PackedFormat { form, command }
}

/// An archive of tar.
pub const TAR: PackedFormat = packing("a tar archive", "tar -xf FILE");
/// An archive of zip.
pub const ZIP: PackedFormat = packing("a zip archive", "unzip FILE");
/// The compression of gzip.
pub const GZIP: PackedFormat = packing("compressed with gzip", "gzip -dc <FILE >unpacked");
/// The compression of zstd.
pub const ZSTD: PackedFormat = packing("compressed with zstd", "zstd -dc <FILE >unpacked");
/// The encryption of age, in its binary form.
pub const AGE: PackedFormat = packing("encrypted with age", "age --decrypt --identity KEY <FILE >unpacked");
const LZ4: PackedFormat = packing("compressed with lz4", "lz4 -dc <FILE >unpacked");
const GPG: PackedFormat = packing("encrypted with GnuPG", "gpg --decrypt <FILE >unpacked");

/// The bytes with which each form begins.
const SIGNATURES: &[(&[u8], PackedFormat)] = &[
    (b"PK\x03\x04", ZIP),
    (b"\x1f\x8b", GZIP),
    (b"\x28\xb5\x2f\xfd", ZSTD),
    (b"age-encryption.org/", AGE),
    (b"BZh", packing("compressed with bzip2", "bzip2 -dc <FILE >unpacked")),
    (b"\xfd7zXZ\0", packing("compressed with xz", "xz -dc <FILE >unpacked")),
    (b"\x5d\0\0", packing("compressed with lzma", "xz --format=lzma -dc <FILE >unpacked")),
    (b"\x04\x22\x4d\x18", LZ4),
    (b"\x02\x21\x4c\x18", LZ4),
    (b"LZIP", packing("compressed with lzip", "lzip -dc <FILE >unpacked")),
    (b"\x89LZO\0", packing("compressed with lzop", "lzop -dc <FILE >unpacked")),
    (b"\x1f\x9d", packing("packed with compress", "gzip -dc <FILE >unpacked")),
    (b"\xff\x06\0\0sNaPpY", packing("compressed with Snappy", "snzip -dc <FILE >unpacked")),
    (b"7z\xbc\xaf\x27\x1c", packing("a 7z archive", "7z x FILE")),
    (b"Rar!\x1a\x07", packing("a RAR archive", "unrar x FILE")),
    (b"07070", packing("a cpio archive", "cpio -id --no-absolute-filenames <FILE")),
    (b"\xc7\x71", packing("a cpio archive", "cpio -id --no-absolute-filenames <FILE")),
    // The first meta page, up to its magic number.
    (b"AAAAAAAAAAAEAAAAAAAAAO3aDO", packing("encoded as base64", "base64 -d <FILE >unpacked")),
    (b"-----BEGIN AGE ENCRYPTED FILE", packing("encrypted with age, as text", AGE.command)),
    (b"-----BEGIN PGP MESSAGE", GPG),
    (b"\x8c\x0d\x04", GPG),
    (b"\x84\x5e\x03", GPG),
    (b"\x85\x01\x0c\x03", GPG),
    (b"\x85\x01\x8c\x03", GPG),
    (b"\x85\x02\x0c\x03", GPG),
    (b"Salted__", packing("encrypted with OpenSSL", "openssl enc -d CIPHER_OPTIONS <FILE >unpacked")),
    (b"$ANSIBLE_VAULT;", packing("encrypted with Ansible Vault", "ansible-vault decrypt --output unpacked FILE")),
];

impl PackedFormat {
    /// The form of a file that begins with these bytes.
    #[must_use]
    pub fn of(start: &[u8]) -> Option<Self> {
        if start.get(257..262) == Some(b"ustar") {
            return Some(TAR);
        }
        SIGNATURES.iter().find(|(signature, _)| start.starts_with(signature)).map(|(_, packing)| *packing)
    }

    /// The command that unpacks the file with this name. One that is not on this machine stays a placeholder.
    #[must_use]
    pub fn command(self, name: &str) -> String {
        let path = if name.starts_with('-') { format!("./{name}") } else { name.to_owned() };
        if Path::new(name).is_file() { self.command.replace("FILE", &quoted(&path)) } else { self.command.to_owned() }
    }

    /// The cause and the next step for a file in this form, to follow its name.
    #[must_use]
    pub fn advice(self, name: &str) -> String {
        format!("is {}: name what this command makes of it: {}", self.form, self.command(name))
    }
}
