//! PEM files.

use itertools::Itertools;
use x509_parser::pem::Pem;

/// Whether the string contains an encrypted private key.
pub(crate) fn is_encrypted(text: &str) -> bool {
    text.contains("-----BEGIN ENCRYPTED PRIVATE KEY-----") || text.contains("Proc-Type: 4,ENCRYPTED")
}

/// Whether the string is encrypted with ansible-vault.
pub(crate) fn is_vaulted(text: &str) -> bool {
    text.trim_start().starts_with("$ANSIBLE_VAULT;")
}

/// A file's content as a string, without a byte order mark.
pub(crate) fn text(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    text.strip_prefix('\u{feff}').unwrap_or(&text).to_owned()
}

/// Encodes a certificate.
pub(crate) fn encode(der: &[u8]) -> String {
    let config = ::pem::EncodeConfig::new().set_line_ending(::pem::LineEnding::LF);
    ::pem::encode_config(&::pem::Pem::new("CERTIFICATE", der), config)
}

/// The PEM blocks whose label is accepted, in order. Other blocks, and text between blocks, are skipped.
pub(crate) fn blocks(text: &str, accepted: impl Fn(&str) -> bool) -> Result<Vec<Pem>, String> {
    let found = Pem::iter_from_buffer(text.as_bytes()).filter_ok(|block| accepted(&block.label));
    found.try_collect().map_err(|error| format!("malformed PEM block ({error})"))
}

/// Only the certificate blocks, without comments and private keys.
pub(crate) fn certificates_only(text: &str) -> String {
    let mut kept = String::new();
    let mut inside = false;
    for line in text.lines().map(str::trim_end) {
        inside |= line == "-----BEGIN CERTIFICATE-----";
        if inside {
            kept.push_str(line);
            kept.push('\n');
        }
        inside &= line != "-----END CERTIFICATE-----";
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_certificates_are_kept() {
        let certificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        let key = "-----BEGIN PRIVATE KEY-----\nBBBB\n-----END PRIVATE KEY-----\n";
        let text = format!("subject=x\r\n{}{key}\n{certificate}", certificate.replace('\n', "\r\n"));
        assert_eq!(certificates_only(&text), certificate.repeat(2));
        assert_eq!(certificates_only(key), "");
    }
}
