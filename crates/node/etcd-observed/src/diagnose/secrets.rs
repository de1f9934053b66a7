//! Removes stored values, passwords, tokens and private keys from what leaves the host.

use crate::diagnose::{units, values};
use etcd_errors::Masker;

const STARS: &str = "********";
/// Words in the names of secrets.
// etcd logs its environment as `"variable-name":"…","variable-value":"…"`.
const WORDS: [&str; 11] = [
    "passw",
    "passphrase",
    "secret",
    "credential",
    "token",
    "api_key",
    "access_key",
    "authorization",
    "etcdctl_user",
    "--user",
    "variable-value",
];
/// Names with such a word whose values are no secrets, also after `ETCD_`.
const PUBLIC: [&str; 4] = ["initial-cluster-token", "initial_cluster_token", "auth-token", "auth_token"];

/// The secrets that are known.
pub(crate) struct Secrets {
    /// The passwords of etcd's users.
    passwords: Vec<String>,
    masker: Masker,
}

impl Secrets {
    pub(crate) fn new(passwords: &[&str]) -> Self {
        let passwords: Vec<String> = passwords.iter().map(|password| password.trim_end().to_owned()).collect();
        let mut masker = Masker::default();
        masker.learn(&passwords.clone().into());
        Self { passwords, masker }
    }

    /// Removes secrets from configuration files, units and similar. A value may have several words, and several lines.
    pub(crate) fn remove_from_settings(&self, text: &str) -> String {
        let mut safe = String::with_capacity(text.len());
        // The indentation of a secret's name, while its value continues.
        let mut inside: Option<usize> = None;
        let mut continued = false;
        for line in without_keys(text).filter(|line| !units::is_comment(line)) {
            let rest = line.trim_start();
            let depth = line.len() - rest.len();
            let belongs = |at: usize| depth > at || depth == at && rest.starts_with('-') || rest.trim_end().is_empty();
            if !(continued || inside.is_some_and(belongs)) {
                let value = find(line, 0).into_iter().chain(units::private_from(line)).min();
                inside = value.map(|_| depth);
                match value {
                    Some(start) => safe.extend([&without_login(&line[..start]), STARS, "\n"]),
                    None => safe.push_str(&without_login(line)),
                }
            }
            continued = inside.is_some() && line.trim_end().ends_with('\\');
        }
        self.masker.mask(&safe)
    }

    /// Removes secrets from lines with several values each.
    pub(crate) fn remove_from_log(&self, text: &str) -> String {
        let mut safe = String::with_capacity(text.len());
        for line in without_keys(text) {
            let line = &without_values(line);
            let mut done = 0;
            while let Some(found) = find(line, done) {
                // In the log, the quotes may be escaped.
                let start = line.len() - line[found..].trim_start_matches(['\\', '"', ' ']).len();
                let ends: &[char] = if line[..start].ends_with('"') {
                    &['\\', '"', '\n']
                } else {
                    &['\\', '"', ' ', ',', '>', '}', '\n']
                };
                let end = line[start..].find(ends).map_or(line.len(), |end| start + end);
                safe.extend([&without_login(&line[done..start]), STARS]);
                done = end;
            }
            safe.push_str(&without_login(&line[done..]));
        }
        self.masker.mask(&safe)
    }

    /// Breaks lines where the text has the password by chance, because the output of modules is masked.
    pub(crate) fn hide_from_masking(&self, mut encoded: String) -> String {
        for password in self.passwords.iter().filter(|password| password.len() > 1) {
            while let Some(start) = encoded.find(password) {
                encoded.insert(start + 1, '\n');
            }
        }
        encoded
    }
}

/// Whether this name, in lower case, is that of a secret.
fn is_secret(name: &str) -> bool {
    WORDS.iter().any(|word| name.contains(word)) && !PUBLIC.contains(&name.trim_start_matches("etcd_"))
}

/// The line without stored values, quoted secrets and tokens.
fn without_values(line: &str) -> String {
    let (mut safe, mut done) = (String::with_capacity(line.len()), 0);
    for part in values::find(line, is_secret) {
        if part.start >= done {
            safe.extend([&line[done..part.start], STARS]);
        }
        done = done.max(part.end).max(part.start);
    }
    safe + &line[done..]
}

/// The lines, without those of private keys.
fn without_keys(text: &str) -> impl Iterator<Item = &str> {
    let mut inside = false;
    text.split_inclusive('\n').filter(move |line| {
        let begins = line.contains("PRIVATE KEY-----") && line.contains("-----BEGIN");
        let hidden = inside || begins;
        inside = hidden && !line.contains("-----END");
        !hidden
    })
}

/// Where the value of the next secret in the line begins.
fn find(line: &str, from: usize) -> Option<usize> {
    let lower = line.to_ascii_lowercase();
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
    let mut at = from;
    loop {
        let word = WORDS.iter().filter_map(|word| lower[at..].find(word)).min()? + at;
        let start = lower[..word].trim_end_matches(is_name).len();
        let rest = lower[word..].trim_start_matches(is_name);
        let end = lower.len() - rest.len();
        let name = lower[start..end].trim_start_matches('-');
        let value = rest.trim_start_matches(['"', '\'', '\\', ' ']);
        // An option's value is the next word, or the next one in a list.
        let is_listed = rest.starts_with(['"', '\\']) && value.starts_with(',');
        let is_option = lower[start..].starts_with("--") && (rest.starts_with(' ') || is_listed);
        let value = if is_option { value.trim_start_matches(',') } else { value };
        let is_public = PUBLIC.contains(&name.trim_start_matches("etcd_"));
        if !is_public && (value.starts_with(['=', ':']) || is_option) {
            return Some(lower.len() - value.len() + usize::from(!is_option));
        }
        at = end;
    }
}

/// Removes the user and the password from URLs.
fn without_login(line: &str) -> String {
    let mut parts = line.split("://");
    let mut safe = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let host = part.find(['/', '"', '\'', ' ', ',']).unwrap_or(part.len());
        let login = part[..host].rfind('@').unwrap_or(0);
        safe.extend(["://", if login > 0 { STARS } else { "" }, &part[login..]]);
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("name: a\ndiscovery-password: my pass, word\nquota: 1\n", "name: a\ndiscovery-password:********\nquota: 1\n"; "several words")]
    #[test_case("a:\n  password: |\n    one\n\n    two\n  b: 1\n", "a:\n  password:********\n  b: 1\n"; "several lines")]
    #[test_case("tokens:\n- one\nb: 1\n", "tokens:********\nb: 1\n"; "a list")]
    #[test_case("Environment=GOGC=1 ETCD_PASSWORD=x \\\n  y\nB=1\n", "Environment=GOGC=1 ETCD_PASSWORD=********\nB=1\n"; "a continued line")]
    #[test_case("ExecStart=etcd --discovery-password x --name a\n", "ExecStart=etcd --discovery-password ********\n"; "an option")]
    #[test_case("P=http://me:pw@proxy:1 X_TOKEN=y\n", "P=http://********@proxy:1 X_TOKEN=********\n"; "a URL before a secret")]
    #[test_case("Environment=GOGC=1 \"MY_KEY=a b\"\n", "Environment=GOGC=1 \"MY_KEY=********\n"; "an unknown variable")]
    #[test_case("Environment=GOGC=1 \\\nX=y\nB=1\n", "Environment=GOGC=1 ********\nB=1\n"; "a variable in the next line")]
    #[test_case("ExecStartPost=/bin/etcdctl put a b\n", "ExecStartPost=/bin/etcdctl ********\n"; "a command")]
    #[test_case("ExecStop={ path=/a ; argv[]=/a b ; pid=0 }\n", "ExecStop={ path=/a ; argv[]=********\n"; "a command that systemctl shows")]
    #[test_case("# /etc/a.conf\n# root has hunter2\nA=1\n", "# /etc/a.conf\nA=1\n"; "a comment")]
    #[test_case("VAULT_AUTH_TOKEN=x\nETCD_INITIAL_CLUSTER_TOKEN=a\n", "VAULT_AUTH_TOKEN=********\nETCD_INITIAL_CLUSTER_TOKEN=a\n"; "similar names")]
    #[test_case("proxy: http://me:secret1@host:1/\n", "proxy: http://********@host:1/\n"; "a URL")]
    #[test_case("initial-cluster-token: a\nauth-token: simple\nkey-file: /a.key\n", "initial-cluster-token: a\nauth-token: simple\nkey-file: /a.key\n"; "no secrets")]
    #[test_case("a: |\n  -----BEGIN EC PRIVATE KEY-----\n  MHc\n  -----END EC PRIVATE KEY-----\nb: 1\n", "a: |\nb: 1\n"; "a private key")]
    #[test_case("x: Etcd.Root!\n", "x: ********\n"; "the password of root")]
    fn settings_have_no_secrets(text: &str, wanted: &str) {
        let secrets = Secrets::new(&["other", "Etcd.Root!"]);
        assert_eq!(secrets.remove_from_settings(text), wanted);
    }

    #[test]
    fn the_log_keeps_the_rest_of_its_lines() {
        let secrets = Secrets::new(&[]);
        let line = r#"{"msg":"apply request took too long","request":"header:<ID:1 > authenticate:<name:\"root\" simple_token:\"aB.12\" >","token":"x.1","took":"1s"}"#;
        let safe = secrets.remove_from_log(line);
        assert!(!safe.contains("aB.12") && !safe.contains("x.1"), "{safe}");
        assert!(safe.ends_with(r#"","took":"1s"}"#) && safe.contains("name:"), "{safe}");
    }

    #[test_case(r#"{"args":["etcd","--discovery-password","my x1, y","--name","a"]}"#; "options")]
    #[test_case(r#"{"variable-name":"ETCD_DISCOVERY_PASSWORD","variable-value":"my x1, y"}"#; "environment")]
    #[test_case(r#"{"password":"my x1, y"}"#; "several words")]
    fn the_log_has_no_secrets_of_the_start(line: &str) {
        let safe = Secrets::new(&[]).remove_from_log(line);
        assert!(
            ["my", "x1", "y"].iter().all(|part| !safe.contains(&format!("{part}\"")) && !safe.contains("x1")),
            "{safe}"
        );
    }

    #[test_case("a", "hidden"; "plain")]
    #[test_case("a", r#"{"x": "hidden", "y": "hidden"}"#; "quotes in the value")]
    #[test_case(r"a\", r#"hidden\" hidden\"#; "backslashes")]
    #[test_case("value:", "hidden"; "a key like the name of a value")]
    #[test_case(r#"value:""#, r#"hidden" hidden"#; "a key like the start of a value")]
    fn requests_have_no_values(key: &str, value: &str) {
        for name in ["value:", "value: ", "Val:", "password:"] {
            let mut line = format!("put:<key:{key:?} {name}{value:?} lease:7 >");
            for _ in 0..3 {
                let safe = Secrets::new(&[]).remove_from_log(&line);
                assert!(!safe.contains("hidden") && safe.contains("lease:7"), "{safe}");
                line = serde_json::json!({ "request": line }).to_string();
            }
        }
    }

    #[test_case("W | auth: invalid auth token: aBcDeFgHiJkLmNoP.12", "aBcD"; "a simple token")]
    #[test_case("I | auth: deleting token aBcDeFgHiJkLmNoP.12 for user root", "aBcD"; "within a sentence")]
    #[test_case("W | auth: failed to parse eyJhbGci.eyJleHAi.c2ln", "c2ln"; "a JSON web token")]
    #[test_case(r#"panic: put:<key:"a" value:"cut off"#, "cut"; "a value without its end")]
    fn sentences_have_no_secrets(line: &str, secret: &str) {
        let safe = Secrets::new(&[]).remove_from_log(line);
        assert!(!safe.contains(secret), "{safe}");
    }

    #[test]
    fn an_archive_that_contains_the_password_survives_masking() {
        let secrets = Secrets::new(&["aaa"]);
        let hidden = secrets.hide_from_masking("Aaaaaa\n".to_owned());
        assert!(!hidden.contains("aaa"));
        assert_eq!(hidden.replace('\n', ""), "Aaaaaa");
    }
}
