//! The result, and its diff. Pure.

use super::request::{Encoding, Params};
use ansible_protocol::ResultValues;
use base64::prelude::{BASE64_STANDARD, Engine};
use etcd_cluster::keyspace::{KeyDifference, named};
use etcd_database::{Stored, StoredKeys};
use etcd_errors::Failure;
use etcd_facts::key_names::shown;
use etcd_facts::{Diff, Outcome};
use itertools::Itertools;
use secrecy::ExposeSecret;
use std::collections::BTreeMap;

/// How many keys the diff has, and the largest value that it shows.
const COMPARED: (usize, usize) = (200, 100 << 10);

pub(super) fn outcome(params: &Params, written: &[&KeyDifference<'_>], leased: &[&[u8]]) -> Outcome {
    let mut outcome = Outcome::new(!written.is_empty());
    for change in written.iter().take(COMPARED.0) {
        let (before, after) = (side(params, change.now, "present"), side(params, change.then, "new"));
        outcome.diff.push(Diff::of(shown(change.key), before, after));
    }
    if written.len() > COMPARED.0 {
        outcome.diff.push(Diff::of("other keys", "", format!("{} more change\n", written.len() - COMPARED.0)));
    }
    outcome.warnings.extend(
        named(leased.iter().copied())
            .map(|keys| format!("these keys end with their leases, and are left to their clients: {keys}")),
    );
    for (kind, exists) in [("created", (false, true)), ("updated", (true, true)), ("deleted", (true, false))] {
        let changes = written.iter().filter(|change| (change.now.is_some(), change.then.is_some()) == exists);
        outcome = outcome.with(kind, changes.map(|change| name(change.key)).collect_vec());
    }
    outcome.with("leased", leased.iter().copied().map(name).collect_vec())
}

fn side(params: &Params, stored: Option<&Stored>, which: &str) -> String {
    let Some(Stored { value, .. }) = stored else { return String::new() };
    match str::from_utf8(value) {
        _ if params.secret => format!("(the {which} secret)\n"),
        Ok(text) if text.len() <= COMPARED.1 && !text.contains(is_unprintable) => format!("{text}\n"),
        _ => format!("(the {which} {} bytes)\n", value.len()),
    }
}

fn is_unprintable(letter: char) -> bool {
    letter.is_control() && !matches!(letter, '\n' | '\t')
}

/// A key as a play would name it.
fn name(key: &[u8]) -> String {
    str::from_utf8(key).map_or_else(|_| shown(key), str::to_owned)
}

/// The result of `state=read`. Except for a lookup, the password is masked in it.
pub(super) fn entries(params: &Params, keys: &StoredKeys, is_lookup: bool) -> Result<Outcome, Failure> {
    let masked = params.connection.login_password.as_ref().map(|password| password.expose_secret().trim_end());
    let masked = masked.filter(|password| !password.is_empty() && !is_lookup);
    let mut entries = BTreeMap::new();
    for (key, Stored { value, .. }) in keys {
        let value = match params.encoding {
            Encoding::Base64 => BASE64_STANDARD.encode(value),
            Encoding::Text => String::from_utf8(value.clone()).map_err(|_| {
                Failure::invalid_option(format!(
                    "the value of {} is not UTF-8: read it with encoding=base64",
                    shown(key)
                ))
            })?,
        };
        if masked.is_some_and(|password| value.contains(password)) {
            return Err(Failure::invalid_option(format!(
                "the value of {} contains login_password, which results mask: use another encoding, or the lookup",
                shown(key)
            )));
        }
        entries.insert(name(key), value);
    }
    Ok(Outcome::new(false).with("entries", entries))
}
