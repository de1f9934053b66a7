//! Calls of the executable, for the pure and the live set.

use assert_cmd::Command;
use serde_json::{Value, json};
use std::path::Path;
use std::process::Output;

/// The executable, without whatever variables the caller of the tests has.
pub(crate) fn quorum_etcd<const N: usize>(words: [&str; N]) -> Command {
    program(Path::new(env!("CARGO_BIN_EXE_quorum-etcd")), words)
}

pub(crate) fn program<const N: usize>(path: &Path, words: [&str; N]) -> Command {
    let mut command = Command::new(path);
    command.env_clear().args(words);
    command
}

/// The result on standard output: one line with one JSON object and nothing else anywhere, and an exit status that
/// says the same as the result.
#[track_caller]
pub(crate) fn result(output: &Output) -> Value {
    let text = String::from_utf8(output.stdout.clone()).unwrap();
    assert_eq!(text.find('\n'), Some(text.len() - 1), "not one line: {text}");
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    let value: Value = serde_json::from_str(&text).unwrap();
    let failed = value["failed"] == true;
    assert_eq!(output.status.code(), Some(i32::from(failed)), "{text}");
    assert!(value["changed"].is_boolean(), "{text}");
    value
}

/// The result of a call with the options on standard input.
#[track_caller]
pub(crate) fn call(module: &str, options: &Value) -> Value {
    result(&quorum_etcd([module, "-"]).write_stdin(options.to_string()).output().unwrap())
}

pub(crate) const STARS: &str = "********";

/// Everything that may be shown is asked for.
pub(crate) fn talkative(mut options: Value) -> Value {
    options["_ansible_verbosity"] = json!(3);
    options["_ansible_diff"] = json!(true);
    options
}

#[track_caller]
pub(crate) fn shows_none_of(value: &Value, secrets: &[&str]) {
    let text = value.to_string();
    for secret in secrets {
        assert!(!text.contains(secret), "{secret} is in {text}");
    }
    assert!(text.contains(STARS), "{text}");
}
