//! Results go to standard output, and all else to standard error. Any client of a cluster chooses its keys, so no text reaches a terminal
//! with its control characters.

/// The line that shows long work.
mod progress;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use clap::ValueEnum;
use etcd_errors::{Failure, Obstacle};
use etcd_facts::key_names::{escaped, is_plain_ascii};
use etcd_facts::text::with_heading;
use progress::ProgressLine;
use serde::Serialize;
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use std::cell::RefCell;
use std::fmt::Display;
use std::io::{self, BufWriter, IsTerminal, Stdout, Write};

/// So many rows are aligned with each other. A longer table is printed in parts, and needs no memory for the rest.
const ALIGNED: usize = 10_000;

/// The flag `--output`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    #[default]
    #[value(aliases = ["table", "simple", "yaml"])]
    Text,
    Json,
}

pub(crate) struct Output {
    format: Format,
    stdout: RefCell<BufWriter<Stdout>>,
    progress: ProgressLine,
}

impl Output {
    pub(crate) fn new(format: Format) -> Self {
        Self {
            format,
            stdout: RefCell::new(BufWriter::with_capacity(1 << 16, io::stdout())),
            progress: ProgressLine::new(),
        }
    }

    pub(crate) fn is_json(&self) -> bool {
        self.format == Format::Json
    }

    /// Names the work from now on, until something is printed.
    pub(crate) fn working(&self, what: impl Display) {
        self.progress.show(inert(&what.to_string()).into_owned());
    }

    /// A line on standard error.
    pub(crate) fn say(&self, line: impl Display) {
        self.progress.clear();
        // Errors of a closed terminal are ignored.
        let _ = self.flush();
        let _ = writeln!(io::stderr(), "{}", inert(&line.to_string()));
    }

    pub(crate) fn warn(&self, warning: impl Display) {
        self.say(format_args!("warning: {warning}"));
    }

    pub(crate) fn warn_all(&self, warnings: &[String]) {
        warnings.iter().for_each(|warning| self.warn(warning));
    }

    /// The result: `json` for programs, or else these lines.
    pub(crate) fn result(&self, json: impl Serialize, lines: impl IntoIterator<Item = String>) -> Result<(), Failure> {
        if self.is_json() { self.json(json) } else { self.lines(lines) }
    }

    pub(crate) fn lines(&self, lines: impl IntoIterator<Item = impl AsRef<str>>) -> Result<(), Failure> {
        self.progress.clear();
        let mut stdout = self.stdout.borrow_mut();
        lines.into_iter().try_for_each(|line| writeln!(stdout, "{}", inert(line.as_ref()))).map_err(unprinted)
    }

    pub(crate) fn table(&self, heading: &[&str], rows: impl Iterator<Item = Vec<String>>) -> Result<(), Failure> {
        let (mut rows, mut printed) = (rows.peekable(), 0);
        while rows.peek().is_some() {
            let part = with_heading(heading, rows.by_ref().take(ALIGNED));
            self.lines(part.iter().skip(printed).map(|line| line.trim_end()))?;
            printed = 1;
        }
        Ok(())
    }

    pub(crate) fn json(&self, value: impl Serialize) -> Result<(), Failure> {
        self.bytes(format!("{}\n", inert_json(&format!("{:#}", json!(value)))).as_bytes())
    }

    /// An object with the fields of `head`, and a list with one item in each line. It is never in memory as a whole.
    pub(crate) fn json_with_list(
        &self,
        head: &Value,
        name: &str,
        items: impl Iterator<Item = Value>,
    ) -> Result<(), Failure> {
        let fields = head.to_string();
        self.bytes(format!("{},\"{name}\":[", inert_json(&fields[..fields.len() - 1])).as_bytes())?;
        for (index, item) in items.enumerate() {
            self.bytes(format!("{}\n{}", if index > 0 { "," } else { "" }, inert_json(&item.to_string())).as_bytes())?;
        }
        self.bytes(b"\n]}\n")
    }

    /// Exactly these bytes, unless a terminal would act on them.
    pub(crate) fn value(&self, bytes: &[u8]) -> Result<(), Failure> {
        if !io::stdout().is_terminal() {
            return self.bytes(bytes);
        }
        self.lines([inert(bytes).trim_end_matches('\n')])
    }

    pub(crate) fn bytes(&self, bytes: &[u8]) -> Result<(), Failure> {
        self.progress.clear();
        self.stdout.borrow_mut().write_all(bytes).map_err(unprinted)
    }

    pub(crate) fn flush(&self) -> Result<(), Failure> {
        self.progress.clear();
        self.stdout.borrow_mut().flush().map_err(unprinted)
    }
}

pub(crate) fn unprinted(error: io::Error) -> Failure {
    let mut failure = Failure::io("write the output", &error);
    if error.kind() == io::ErrorKind::BrokenPipe {
        failure.obstacle = Some(Obstacle::OutputClosed);
    }
    failure
}

/// Ignores that nobody reads the output any more, for a command whose exit code counts even then.
pub(crate) fn unless_closed(printed: Result<(), Failure>) -> Result<(), Failure> {
    printed.or_else(|failure| if failure.obstacle == Some(Obstacle::OutputClosed) { Ok(()) } else { Err(failure) })
}

/// A key or a value as a field of JSON: `NAME` if it is UTF-8, and otherwise `NAME_base64`.
pub(crate) fn field(name: &str, bytes: &[u8]) -> Map<String, Value> {
    Map::from_iter([match str::from_utf8(bytes) {
        Ok(text) => (name.to_owned(), text.into()),
        Err(_) => (format!("{name}_base64"), BASE64_STANDARD.encode(bytes).into()),
    }])
}

/// Control characters, and those that change the direction of text.
fn acts(character: char) -> bool {
    character.is_control() && !matches!(character, '\n' | '\t')
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

fn inert(bytes: &(impl AsRef<[u8]> + ?Sized)) -> Cow<'_, str> {
    match str::from_utf8(bytes.as_ref()) {
        Ok(text) if text.split('\n').all(|line| is_plain_ascii(line.as_bytes())) => text.into(),
        _ => escaped(bytes.as_ref(), |_, character| acts(character)).into(),
    }
}

/// JSON with the same meaning. serde_json escapes only the controls of ASCII.
pub(crate) fn inert_json(text: &str) -> Cow<'_, str> {
    if text.is_ascii() && !text.contains('\x7f') {
        return text.into();
    }
    let mut json = String::with_capacity(text.len());
    for character in text.chars() {
        if acts(character) { json += &format!("\\u{:04x}", u32::from(character)) } else { json.push(character) }
    }
    json.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOSTILE: &str = "é\u{1b}[2J\r\u{7f}\u{9b}\u{202e}";

    #[test]
    fn no_control_character_is_left_and_json_keeps_its_meaning() {
        assert_eq!(inert(HOSTILE), r"é\x1b[2J\r\x7f\xc2\x9b\xe2\x80\xae");
        let text = inert_json(&json!(HOSTILE).to_string()).into_owned();
        assert!(!text.contains(acts), "{text}");
        assert_eq!(serde_json::from_str::<String>(&text).unwrap(), HOSTILE);
    }
}
