//! Finds stored values and credentials in a line of the log: quoted strings by their names, tokens by their form.
//!
//! etcd quotes the values of a request, and the request again for JSON, so that `value:"a"` becomes `value:\"a\"`.

use std::ops::Range;

/// The names of stored values, in requests of the v3 and the v2 API.
const NAMES: [&str; 3] = ["value", "val", "prevvalue"];
/// The letters of a simple token, which a dot and a number follow.
const TOKEN: usize = 16;

/// The parts to hide, sorted by their start. They may overlap.
pub(crate) fn find(line: &str, is_secret: fn(&str) -> bool) -> Vec<Range<usize>> {
    // Each quote is checked by itself, because a key may look like the start of a value.
    let opening = line
        .match_indices('"')
        .map(|(at, _)| at)
        .filter(|at| name_before(line, *at).is_some_and(|name| NAMES.contains(&name.as_str()) || is_secret(&name)));
    let mut parts: Vec<Range<usize>> = opening.map(|at| at + 1..end(line, at)).collect();
    parts.extend(credentials(line));
    parts.sort_by_key(|part| part.start);
    parts
}

/// The name of the string that starts with this quote, in lower case.
fn name_before(line: &str, quote: usize) -> Option<String> {
    let before = line[..quote].trim_end_matches('\\').trim_end().strip_suffix([':', '='])?;
    let before = before.trim_end_matches(['"', '\\']);
    let start = before.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric() || "-_".contains(letter)).len();
    Some(before[start..].to_ascii_lowercase())
}

/// How often a quote was escaped: each time doubles the backslashes before it, and adds one.
fn depth(line: &str, quote: usize) -> u32 {
    (quote - line[..quote].trim_end_matches('\\').len()).trailing_ones()
}

/// The end of the string that starts with this quote, or of the line.
fn end(line: &str, opening: usize) -> usize {
    let outer = depth(line, opening);
    let quotes = line[opening + 1..].match_indices('"').map(|(at, _)| opening + 1 + at);
    let closing = quotes.map(|at| (at, depth(line, at))).find(|(_, depth)| *depth <= outer);
    closing.map_or(line.trim_end_matches('\n').len(), |(at, depth)| at + 1 - (1 << depth))
}

/// Simple tokens, JSON web tokens and bcrypt hashes, which etcd 3.4 logs within sentences.
fn credentials(line: &str) -> impl Iterator<Item = Range<usize>> {
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || "._-$/".contains(letter);
    let is_simple = |word: &str| {
        word.split_once('.').is_some_and(|(letters, number)| {
            letters.len() == TOKEN
                && letters.bytes().all(|byte| byte.is_ascii_alphabetic())
                && number.parse::<u64>().is_ok()
        })
    };
    line.split(move |letter| !is_part(letter))
        .filter(move |word| is_simple(word) || word.starts_with("eyJ") || word.starts_with("$2a$"))
        .map(|word| {
            let start = word.as_ptr().addr() - line.as_ptr().addr();
            start..start + word.len()
        })
}
