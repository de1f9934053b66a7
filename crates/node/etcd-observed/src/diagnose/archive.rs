//! Compressed archives that can be joined: a file with several gzip streams is valid, and so is what each host returns, a tar
//! archive without its end. So the controller does not have to unpack anything.

use crate::diagnose::readme::Host;
use crate::diagnose::secrets::Secrets;
use base64::prelude::{BASE64_STANDARD, Engine};
use etcd_facts::clock;
use flate2::{Compression, write::GzEncoder};
use std::io::{self, Write};
use tar::{EntryType, Header};

/// The size of a block in tar archives.
const BLOCK: usize = 512;

/// The files of one host.
#[derive(Default)]
pub(crate) struct Archive {
    tar: Vec<u8>,
}

impl Archive {
    /// Adds a file.
    pub(crate) fn add(&mut self, path: &str, content: &str) -> io::Result<()> {
        let mut header = Header::new_ustar();
        header.set_path(path)?;
        header.set_entry_type(EntryType::Regular);
        header.set_size(content.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(u64::try_from(clock::now().as_second()).unwrap_or(0));
        header.set_cksum();
        self.tar.extend(header.as_bytes());
        self.tar.extend(content.as_bytes());
        self.tar.resize(self.tar.len().next_multiple_of(BLOCK), 0);
        Ok(())
    }

    /// Compresses the files in memory, because a full disk may be the problem.
    fn compress(self) -> io::Result<Vec<u8>> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(&self.tar)?;
        encoder.finish()
    }

    /// The files for the result of the module.
    pub(crate) fn encode(self) -> io::Result<String> {
        Ok(BASE64_STANDARD.encode(self.compress()?))
    }
}

/// Joins the files of all hosts, after a first one.
pub(crate) fn join(readme: &str, hosts: &[Host<'_>], secrets: &Secrets) -> io::Result<Vec<u8>> {
    let mut first = Archive::default();
    first.add("README.txt", &secrets.remove_from_log(readme))?;
    for host in hosts {
        for (file, text) in host.reports() {
            first.add(&format!("{}/{file}", host.name), &secrets.remove_from_log(&text))?;
        }
    }
    let mut all = first.compress()?;
    // Without an archive, the first file has the reason.
    let archives = hosts.iter().filter_map(|host| host.collected["archive"].as_str());
    // Line breaks keep passwords from being masked.
    all.extend(archives.filter_map(|text| BASE64_STANDARD.decode(text.replace('\n', "")).ok()).flatten());
    all.extend(Archive { tar: vec![0; 2 * BLOCK] }.compress()?);
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::process::Command;

    #[test]
    fn tar_unpacks_joined_archives() {
        let directory = tempfile::tempdir().unwrap();
        let long = "x".repeat(BLOCK);
        let collected = ["a", "b"].map(|host| {
            let mut archive = Archive::default();
            archive.add(&format!("{host}/empty"), "").unwrap();
            archive.add(&format!("{host}/{host}"), &long).unwrap();
            let mut encoded = archive.encode().unwrap();
            encoded.insert(5, '\n');
            json!({ "archive": encoded })
        });
        let observed = json!({ "metrics": "up 1\n" });
        let host = |name, collected| Host { name, member: "", collected, observed: &observed };
        let hosts = [host("a", &collected[0]), host("b", &collected[1])];
        std::fs::write(directory.path().join("all.tar.gz"), join("first\n", &hosts, &Secrets::new(&[])).unwrap())
            .unwrap();
        let output = Command::new("tar").args(["xvzf", "all.tar.gz"]).current_dir(&directory).output().unwrap();
        assert_eq!(
            String::from_utf8_lossy(&output.stdout),
            "README.txt\na/metrics.txt\nb/metrics.txt\na/empty\na/a\nb/empty\nb/b\n"
        );
        assert!(output.status.success() && output.stderr.is_empty());
        assert_eq!(std::fs::read_to_string(directory.path().join("b/b")).unwrap(), long);
    }
}
