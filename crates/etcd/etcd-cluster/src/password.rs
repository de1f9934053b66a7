//! Validates passwords: whether etcd accepts them, and whether programs read them unchanged from files and the environment.

use etcd_errors::{Code, Failure, Setting, refused};

/// The maximum length for bcrypt in bytes. etcd 3.4 silently truncates longer passwords, later releases reject them.
pub const LONGEST: usize = 72;

/// Returns the problem of a new password, as the rest of a sentence that starts with its name. The message never
/// contains the password.
///
/// Control characters, and white space at either end, are rejected too. etcd accepts them, but programs that read the
/// password from a file, such as shells, etcdctl and backups, lose them.
#[must_use]
pub fn problem(password: &str) -> Option<String> {
    too_long(password).or_else(|| unclean(password))
}

/// The error for a login as a user who has no password. `what` is such as "log in as root".
#[must_use]
pub fn none(endpoint: &str, what: &str) -> Failure {
    refused!(LoginRejected as Auth;
        "cannot {what} on {endpoint}: the user has no password, and logs in only by certificate: set {} to a \
         certificate with its name as the common name", Setting::ClientCertificate)
}

/// Whether it is that error.
#[must_use]
pub fn is_none(failure: &Failure) -> bool {
    failure.code == Some(Code::LoginRejected)
}

/// Returns a message if the password is longer than etcd accepts.
#[must_use]
pub fn too_long(password: &str) -> Option<String> {
    let length = password.len();
    (length > LONGEST).then(|| {
        format!("has {length} bytes in UTF-8, and etcd takes {LONGEST} (3.4 silently ignores the rest): shorten it")
    })
}

fn unclean(password: &str) -> Option<String> {
    let inner = password.trim_end_matches(['\n', '\r']);
    if inner != password && inner.trim() == inner && !inner.contains(char::is_control) {
        return Some(
            "ends with a newline, as vaulted values often do, which etcdctl and backups ignore: encrypt it without one (printf %s SECRET | ansible-vault encrypt_string --stdin-name NAME)"
                .into(),
        );
    }
    let control = password.chars().find(|letter| letter.is_control()).map(|letter| match letter {
        '\n' => "a newline".to_owned(),
        '\r' => "a carriage return".to_owned(),
        '\t' => "a tab".to_owned(),
        '\0' => "a NUL character".to_owned(),
        other => format!("the control character U+{:04X}", u32::from(other)),
    });
    let place = || match (password.starts_with(char::is_whitespace), password.ends_with(char::is_whitespace)) {
        (true, true) => Some("white space at both ends".to_owned()),
        (true, false) => Some("white space at its beginning".to_owned()),
        (false, true) => Some("white space at its end".to_owned()),
        (false, false) => None,
    };
    control.or_else(place).map(|what| format!("has {what}, which etcdctl and backups read differently: remove it"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    #[test_case(&"a".repeat(73), "has 73 bytes"; "too long")]
    #[test_case(&"ü".repeat(40), "has 80 bytes"; "too long in UTF-8")]
    #[test_case("secret\n", "ends with a newline"; "newline at the end")]
    #[test_case("secret\r\n", "ends with a newline"; "line end of Windows")]
    #[test_case("sec\nret", "has a newline"; "newline inside")]
    #[test_case("sec\0ret", "has a NUL character"; "NUL")]
    #[test_case("sec\tret", "has a tab"; "tab")]
    #[test_case("sec\u{7f}ret", "has the control character U+007F"; "delete")]
    #[test_case(" secret", "white space at its beginning"; "space before")]
    #[test_case("secret ", "white space at its end"; "space after")]
    #[test_case("\u{a0}secret\u{a0}", "white space at both ends"; "unbreakable spaces")]
    fn names_what_is_wrong_and_not_the_password(password: &str, part: &str) {
        let problem = problem(password).unwrap();
        assert!(problem.contains(part) && !problem.contains(password.trim()), "{problem}");
    }

    proptest! {
        #[test]
        fn takes_what_any_shell_gives_back(password in "[!-~]{1,36}( [!-~]{1,34})?") {
            prop_assert_eq!(problem(&password), None);
        }
    }
}
