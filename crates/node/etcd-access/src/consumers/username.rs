//! The names of a consumer's users. Each password has its own user, so the old one works until all hosts have the new one.

use sha2::{Digest, Sha256};

/// The last part of a user's name, after the consumer's name and a hyphen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Suffix {
    /// Four hexadecimal digits of a digest of the password, which help to guess it.
    Digest,
    /// Five decimal digits that count the passwords, the first of them a zero.
    Number(u16),
}

/// The consumer whose user may have this name.
#[must_use]
pub fn split(user: &str) -> Option<(&str, Suffix)> {
    let (name, suffix) = user.rsplit_once('-')?;
    match suffix.as_bytes() {
        digits @ [_, _, _, _] if digits.iter().all(u8::is_ascii_hexdigit) => Some((name, Suffix::Digest)),
        digits @ [b'0', _, _, _, _] if digits.iter().all(u8::is_ascii_digit) => {
            Some((name, Suffix::Number(suffix.parse().ok()?)))
        }
        _ => None,
    }
}

/// The name for a new password: the first free number after the highest one of these users.
#[must_use]
pub fn next(consumer: &str, users: &[&str]) -> String {
    let number = |user: &&str| match split(user)? {
        (name, Suffix::Number(number)) if name == consumer => Some(number),
        _ => None,
    };
    let taken: Vec<u16> = users.iter().filter_map(number).collect();
    let highest = taken.iter().copied().max().unwrap_or(0);
    let free = (highest + 1..=9999).chain(1..highest).find(|number| !taken.contains(number));
    numbered(consumer, free.unwrap_or(0))
}

/// The name with [`Suffix::Number`].
pub(crate) fn numbered(consumer: &str, number: u16) -> String {
    format!("{consumer}-{number:05}")
}

/// The name with [`Suffix::Digest`].
pub(crate) fn with_digest(consumer: &str, password: &str) -> String {
    let digest = Sha256::digest(format!("{consumer}\0{password}"));
    format!("{consumer}-{:02x}{:02x}", digest[0], digest[1])
}

/// The first numbered name of one of the consumer's users in a file.
pub(crate) fn find<'a>(consumer: &str, text: &'a str) -> Option<&'a str> {
    let prefix = format!("{consumer}-");
    text.match_indices(&prefix).find_map(|(start, _)| {
        let digits = text[start + prefix.len()..].bytes().take_while(u8::is_ascii_alphanumeric).count();
        let user = &text[start..start + prefix.len() + digits];
        matches!(split(user), Some((_, Suffix::Number(_)))).then_some(user)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(&[], "app-00001"; "the first one")]
    #[test_case(&["app-3f9a", "app-2024", "other-00007"], "app-00001"; "after a digest")]
    #[test_case(&["app-00002", "app-00009"], "app-00010"; "after the highest")]
    #[test_case(&["app-00001", "app-09999"], "app-00002"; "after the last number")]
    fn new_names_count_the_passwords(users: &[&str], wanted: &str) {
        assert_eq!(next("app", users), wanted);
    }

    #[test_case("username: app-00002\n", Some("app-00002"))]
    #[test_case("cert: /etc/app-2024/ca.crt\nUSER='app-00003'", Some("app-00003"))]
    #[test_case("name: app-1\nuser: app-20240101", None)]
    fn names_are_found_in_files(text: &str, wanted: Option<&str>) {
        assert_eq!(find("app", text), wanted);
    }
}
