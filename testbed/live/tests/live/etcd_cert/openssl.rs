//! OpenSSL, as an independent maker and reader of certificates.

use crate::etcd_cert::scene::Scene;
use etcd_testbed::program;
use std::path::Path;
use std::process::Output;

impl Scene {
    /// Creates a CA with `openssl`: a key with this command, and a certificate with this subject and these arguments.
    pub(crate) fn make_authority(&self, key: &str, subject: &str) {
        std::fs::create_dir_all(self.ca_dir()).unwrap();
        openssl(&self.ca_dir(), key);
        openssl(&self.ca_dir(), &format!("req -new -x509 -key ca.key -days 900 -out ca.crt -subj {subject}"));
    }

    pub(crate) fn openssl(&self, words: &str) -> Output {
        openssl(self.dir.path(), words)
    }
}

/// Runs `openssl` in the directory; it must succeed.
pub(crate) fn openssl(dir: &Path, words: &str) -> Output {
    let output = program("openssl", "openssl").args(words.split_whitespace()).current_dir(dir).output().unwrap();
    assert!(output.status.success(), "openssl {words}: {}", String::from_utf8_lossy(&output.stderr));
    output
}
