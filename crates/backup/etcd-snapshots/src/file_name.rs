//! Refuses a name that promises another content than its file gets. People and scripts trust that `out.db.age` is encrypted.

use etcd_errors::{Failure, quoted};
use std::path::{Path, PathBuf};

const ENCRYPTED: &[&str] = &["age", "gpg", "pgp", "asc", "enc", "encrypted", "aes", "crypt", "vault", "sops"];
const COMPRESSED: &[&str] =
    &["zst", "zstd", "gz", "gzip", "bz2", "bzip2", "xz", "lz", "lz4", "lzma", "lzo", "br", "sz", "snappy", "z"];
const ARCHIVE: &[&str] = &["tar", "tgz", "tbz", "tbz2", "txz", "tzst", "zip", "7z", "rar", "cpio"];
const JSON: &[&str] = &["jsonl", "ndjson", "json"];
const OTHER_FORMAT: &[&str] = &["yaml", "yml", "toml", "ini", "csv", "tsv", "xml", "html", "sql", "sqlite", "parquet"];
const TEXT: &[&str] = &["txt", "text"];

/// What a file gets. It is neither compressed nor encrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileContent {
    /// A database with its SHA-256.
    Snapshot,
    /// A line of JSON for each key.
    JsonLines,
}

impl FileContent {
    /// Refuses a path whose ending says that the file has another form, with a name and a command that yield this form.
    pub fn check_name(self, path: &Path) -> Result<(), Failure> {
        let Some(promise) = self.false_promise(path) else { return Ok(()) };
        let content = match self {
            Self::Snapshot => "a plain snapshot",
            Self::JsonLines => "plain JSON lines",
        };

        let plain = self.true_name(path);
        let packing = packing_command(&plain, path).map(|command| format!(", and then run: {command}"));
        Err(Failure::invalid_option(format!(
            "the name {} says that the file is {promise}, but it would have {content}: name it {}{}",
            path.display(),
            plain.display(),
            packing.unwrap_or_default()
        )))
    }

    /// What the ending says about the file, if that is not true of this content.
    fn false_promise(self, path: &Path) -> Option<String> {
        let ending = ending(path)?;
        let is_in = |endings: &[&str]| endings.contains(&ending.as_str());
        if is_in(ENCRYPTED) {
            Some("encrypted".to_owned())
        } else if is_in(COMPRESSED) {
            Some("compressed".to_owned())
        } else if is_in(ARCHIVE) {
            Some("an archive".to_owned())
        } else if is_in(OTHER_FORMAT) || self == Self::Snapshot && is_in(JSON) {
            Some(ending.to_uppercase())
        } else {
            (self == Self::Snapshot && is_in(TEXT)).then(|| "text".to_owned())
        }
    }

    /// The path without its misleading endings.
    fn true_name(self, path: &Path) -> PathBuf {
        let mut plain = path.to_owned();
        while self.false_promise(&plain).is_some() {
            plain.set_extension("");
        }
        if plain.extension().is_none() {
            plain.set_extension(if self == Self::Snapshot { "db" } else { "jsonl" });
        }
        plain
    }
}

/// Whether the name asks for keys as JSON, also as `keys.jsonl.gz` does.
#[must_use]
pub fn says_json(path: &Path) -> bool {
    endings(path).find(|ending| !is_packing(ending)).is_some_and(|ending| JSON.contains(&ending.as_str()))
}

fn is_packing(ending: &str) -> bool {
    [ENCRYPTED, COMPRESSED, ARCHIVE].iter().any(|endings| endings.contains(&ending))
}

fn ending(path: &Path) -> Option<String> {
    Some(path.extension()?.to_string_lossy().to_lowercase())
}

/// All endings of a name, the last one first.
fn endings(path: &Path) -> impl Iterator<Item = String> {
    std::iter::successors(Some(path.to_owned()), |path| Some(path.with_extension(""))).map_while(|path| ending(&path))
}

/// The command that turns the plain file into the packed one. `None` unless we can read the result.
fn packing_command(plain: &Path, packed: &Path) -> Option<String> {
    let layers = Vec::from_iter(endings(packed).take_while(|ending| is_packing(ending)));
    let filters = layers.iter().rev().map(|layer| match layer.as_str() {
        "age" => Some("age -r PUBLIC_KEY"),
        "zst" | "zstd" => Some("zstd"),
        "gz" | "gzip" => Some("gzip"),
        _ => None,
    });

    let filters = filters.collect::<Option<Vec<_>>>().filter(|filters| !filters.is_empty())?.join(" | ");
    let [plain, packed] = [plain, packed].map(|path| quoted(&path.to_string_lossy()));
    Some(format!("(umask 077; set -Co pipefail; <{plain} {filters} >{packed}) && rm {plain}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(
        FileContent::Snapshot,
        "out.db.age",
        "is encrypted",
        "out.db, and then run: (umask 077; set -Co pipefail; <out.db age -r"
    )]
    #[test_case(
        FileContent::Snapshot,
        "o/x.db.zst.age",
        "is encrypted",
        "<o/x.db zstd | age -r PUBLIC_KEY >o/x.db.zst.age)"
    )]
    #[test_case(FileContent::Snapshot, "x.GZ", "is compressed", "<x.db gzip >x.GZ)")]
    #[test_case(FileContent::Snapshot, "x.yaml", "is YAML", "name it x.db")]
    #[test_case(FileContent::Snapshot, "x.json", "is JSON", "name it x.db")]
    #[test_case(FileContent::JsonLines, "x.jsonl.gpg", "is encrypted", "name it x.jsonl")]
    #[test_case(FileContent::JsonLines, "x.tar", "is an archive", "name it x.jsonl")]
    fn a_name_that_promises_another_form_is_refused(content: FileContent, name: &str, promise: &str, advice: &str) {
        let failure = content.check_name(name.as_ref()).unwrap_err();
        assert!(failure.msg.contains(promise) && failure.msg.contains(advice), "{failure}");
    }

    #[test_case(FileContent::Snapshot, "x.db")]
    #[test_case(FileContent::Snapshot, "etcd-3.5.16")]
    #[test_case(FileContent::Snapshot, "backups.gz/snapshot")]
    #[test_case(FileContent::JsonLines, "keys.txt")]
    #[test_case(FileContent::JsonLines, "keys.json")]
    fn other_names_are_accepted(content: FileContent, name: &str) {
        content.check_name(name.as_ref()).unwrap();
    }

    #[test_case("keys.NDJSON", true)]
    #[test_case("keys.jsonl.zst", true)]
    #[test_case("keys.json.db", false)]
    #[test_case("keys.gz", false)]
    #[test_case("keys", false)]
    fn json_is_recognized_under_packing(name: &str, is_json: bool) {
        assert_eq!(says_json(name.as_ref()), is_json);
    }
}
