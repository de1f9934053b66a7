//! A self-signed certificate for both ends of the connection to a temporary etcd on loopback.
//!
//! The member's own one may lack that address, or not exist. And only its creator can connect with this one.

use rcgen::{CertificateParams, DnType, KeyPair};
use std::io;
use std::path::Path;

/// The file with the certificate, which is its own CA.
pub const CERTIFICATE: &str = "client.crt";
/// The file with its key.
pub const KEY: &str = "client.key";

/// Writes both files into a directory that only this owner can enter.
pub fn write(directory: &Path, common_name: &str, owner: Option<(u32, u32)>) -> io::Result<()> {
    let key = KeyPair::generate().map_err(io::Error::other)?;
    let mut request = CertificateParams::new(["127.0.0.1".to_owned()]).map_err(io::Error::other)?;
    request.distinguished_name.push(DnType::CommonName, common_name);
    let signed = request.self_signed(&key).map_err(io::Error::other)?;
    for (name, text) in [(CERTIFICATE, signed.pem()), (KEY, key.serialize_pem())] {
        let path = directory.join(name);
        etcd_os::files::write_atomic(&path, text.as_bytes(), owner, 0o600)?;
    }
    Ok(())
}
