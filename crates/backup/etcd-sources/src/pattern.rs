//! Finds a pattern in keys, and in values as a person would read them.

use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::DecodedValue;
use etcd_errors::Failure;
use etcd_facts::encryption::EncryptionKey;
use regex::bytes::{Regex, RegexBuilder};

/// What to look for.
#[derive(Debug)]
pub struct Pattern(Regex);

/// How a pattern is read.
#[derive(Clone, Copy, Debug, Default)]
pub struct PatternSyntax {
    /// Whether it is plain text, and no regular expression.
    pub is_literal: bool,
    /// Whether upper and lower case are the same.
    pub ignores_case: bool,
}

/// What the search of one key has found.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Hits {
    /// Whether the name of the key has the pattern.
    pub is_in_key: bool,
    /// The lines of its value, or the fields of its object, that have it.
    pub lines: Vec<Vec<u8>>,
    /// Whether its value is encrypted, and could not be searched.
    pub is_sealed: bool,
}

impl Pattern {
    /// Compiles it.
    ///
    /// # Errors
    ///
    /// If it is no regular expression.
    pub fn new(text: &str, syntax: PatternSyntax) -> Result<Self, Failure> {
        let expression = if syntax.is_literal { regex::escape(text) } else { text.to_owned() };
        let built = RegexBuilder::new(&expression).case_insensitive(syntax.ignores_case).multi_line(true).build();
        built.map(Self).map_err(|error| Failure::invalid_option(error.to_string()))
    }

    /// Searches one key. A value that cannot be decoded is searched as bytes.
    #[must_use]
    pub fn search(&self, key: &[u8], value: &[u8], encryption: &[EncryptionKey]) -> Hits {
        let value = decrypted(encryption, key, value);
        let is_sealed = etcd_database::kubernetes::is_encrypted(&value);
        let mut lines = Vec::new();
        let mut search = |line: &[u8]| lines.extend(self.0.is_match(line).then(|| line.to_vec()));

        match DecodedValue::of(&value) {
            _ if is_sealed => {}
            DecodedValue::Object(object) => {
                object.unknown.iter().for_each(|sentence| search(sentence.as_bytes()));
                object.without_managed_fields().visit_fields(&mut search);
            }
            _ if self.0.is_match(&value) => value.split(|byte| *byte == b'\n').for_each(search),
            DecodedValue::Opaque(_) | DecodedValue::Other => {}
        }
        Hits { is_in_key: self.0.is_match(key), lines, is_sealed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const SECRET: &str = r#"{"apiVersion":"v1","kind":"Secret","metadata":{"managedFields":[{"manager":"helm"}]},"data":{"url":"YQpkYjo1NDMy"}}"#;

    #[test_case("^b+$", "a\nbb\nbc", &["bb"]; "lines")]
    #[test_case("db:5", SECRET, &["data.url: db:5432"]; "the data of a secret")]
    #[test_case("kind: Sec", SECRET, &["kind: Secret"]; "a field with its name")]
    #[test_case("helm", SECRET, &[]; "managed fields")]
    #[test_case("aes", "k8s:enc:aescbc:v1:a:bytes", &[]; "ciphertext")]
    fn values_are_searched_as_they_are_read(pattern: &str, value: &str, lines: &[&str]) {
        let hits = Pattern::new(pattern, PatternSyntax::default()).unwrap().search(b"/", value.as_bytes(), &[]);
        assert_eq!(Vec::from_iter(hits.lines.iter().map(|line| String::from_utf8_lossy(line))), lines);
    }
}
