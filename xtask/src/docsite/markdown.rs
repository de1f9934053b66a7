//! Reads Markdown as git hosts do: tables, warnings, and the anchors of headings.

use pulldown_cmark::{Event, Options, Parser};

pub(super) fn parse(text: &str) -> Parser<'_> {
    Parser::new_ext(text, Options::ENABLE_TABLES | Options::ENABLE_GFM)
}

/// The text, without markup, up to the end of the element that has just started.
pub(super) fn plain(events: &mut Parser<'_>) -> String {
    let mut text = String::new();
    while let Some(event) = events.next() {
        match event {
            Event::Start(_) => text += &plain(events),
            Event::End(_) => break,
            Event::Text(part) | Event::Code(part) | Event::Html(part) => text += &part,
            _ => text.push(' '),
        }
    }
    text
}

/// What follows `#` in a link to this heading.
pub(super) fn anchor(heading: &str) -> String {
    let mut anchor = heading.to_lowercase().replace(' ', "-");
    anchor.retain(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'));
    anchor
}
