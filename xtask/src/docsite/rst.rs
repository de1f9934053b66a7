//! Converts a page from Markdown to the reStructuredText that antsibull-docs requires. Markup without a conversion is an error.

use super::markdown::{anchor, parse, plain};
use anyhow::{Context, Result, bail, ensure};
use base64::prelude::{BASE64_STANDARD, Engine};
use pulldown_cmark::{BlockQuoteKind, CodeBlockKind, Event, Parser, Tag};
use std::path::Path;

/// antsibull-docs accepts only labels that start with this.
const LABELS: &str = "ansible_collections.quorum.etcd.docsite";

/// Converts the page `name`, which may link to `pages`. The paths of its pictures are relative to its file, `source`.
pub(super) fn convert(name: &str, source: &Path, markdown: &str, pages: &[&str]) -> Result<String> {
    Ok(Page { name, source, pages, events: parse(markdown) }.content()? + "\n")
}

struct Page<'a> {
    name: &'a str,
    source: &'a Path,
    pages: &'a [&'a str],
    events: Parser<'a>,
}

impl Page<'_> {
    /// Everything up to the end of the current element.
    fn content(&mut self) -> Result<String> {
        let mut text = String::new();
        while let Some(event) = self.events.next() {
            match event {
                Event::End(_) => break,
                Event::Text(part) => push_inline(&mut text, &escape(&part)),
                Event::SoftBreak => text.push(' '),
                Event::Code(part) => push_inline(&mut text, &code(&part)),
                // reStructuredText cannot nest inline markup.
                Event::Start(Tag::Strong) => push_inline(&mut text, &format!("**{}**", self.text())),
                Event::Start(Tag::Emphasis) => push_inline(&mut text, &format!("*{}*", self.text())),
                Event::Start(Tag::Link { dest_url, .. }) => push_inline(&mut text, &self.link(&dest_url)?),
                Event::Start(tag) => text = format!("{}\n\n{}\n\n", text.trim_end(), self.block(tag)?),
                other => bail!("the site cannot show {other:?}"),
            }
        }
        Ok(text.trim().to_owned())
    }

    fn text(&mut self) -> String {
        escape(&plain(&mut self.events))
    }

    fn block(&mut self, tag: Tag<'_>) -> Result<String> {
        Ok(match tag {
            Tag::Paragraph | Tag::Item | Tag::TableCell => self.content()?,
            Tag::Heading { level, .. } => self.heading(level as usize),
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) => {
                hang(&format!(".. code-block:: {language}\n\n{}", plain(&mut self.events)))
            }
            Tag::BlockQuote(Some(BlockQuoteKind::Warning)) => hang(&format!(".. warning::\n\n{}", self.content()?)),
            Tag::List(Some(_)) => self.items("#. ")?,
            Tag::List(None) | Tag::TableHead | Tag::TableRow => self.items("-  ")?,
            Tag::Table(_) => hang(&format!(".. list-table::\n:header-rows: 1\n\n{}", self.items("*  ")?)),
            Tag::Image { dest_url, .. } => self.image(&dest_url)?,
            Tag::HtmlBlock => {
                let html = plain(&mut self.events);
                ensure!(html.starts_with("<!--"), "the site cannot show HTML: {html}");
                String::new()
            }
            other => bail!("the site cannot show {other:?}"),
        })
    }

    /// The items of a list, the rows of a table, or the cells of a row.
    fn items(&mut self, marker: &str) -> Result<String> {
        let mut items = Vec::new();
        while let Some(Event::Start(tag)) = self.events.next() {
            items.push(hang(&format!("{marker}{}", self.block(tag)?)));
        }
        Ok(items.join("\n"))
    }

    fn heading(&mut self, level: usize) -> String {
        let title = self.text();
        let section = if level == 1 { String::new() } else { anchor(&title) };
        let line = ["=", "-", "^", "~", "+", "'"][level - 1].repeat(title.len());
        format!(".. _{}:\n\n{title}\n{line}", label(self.name, &section))
    }

    /// antsibull-docs copies only pages to the site, so they contain their pictures.
    fn image(&mut self, target: &str) -> Result<String> {
        let kind = match target.rsplit('.').next() {
            Some("svg") => "svg+xml",
            Some("png") => "png",
            _ => bail!("the site cannot show {target}: use SVG or PNG"),
        };
        let bytes = std::fs::read(self.source.with_file_name(target)).with_context(|| target.to_owned())?;
        // docutils limits the length of a line. A multiple of three bytes needs no padding.
        let data = bytes.chunks(90).map(|chunk| BASE64_STANDARD.encode(chunk)).collect::<Vec<_>>().join("\n");
        Ok(hang(&format!(".. image:: data:image/{kind};base64,\n{data}\n:alt: {}", plain(&mut self.events))))
    }

    fn link(&mut self, target: &str) -> Result<String> {
        let text = self.text();
        if target.contains("://") {
            return Ok(format!("`{text} <{target}>`__"));
        }
        let (path, section) = target.split_once('#').unwrap_or((target, ""));
        let file = path.rsplit('/').next().unwrap_or(path);
        let page = if file.is_empty() { Some(self.name) } else { file.strip_suffix(".md") };
        let page = page.filter(|page| self.pages.contains(page));
        let page = page.with_context(|| format!("{target} is not on the site: name it without a link"))?;
        Ok(format!(":ref:`{text} <{}>`", label(page, section)))
    }
}

fn label(page: &str, section: &str) -> String {
    if section.is_empty() { format!("{LABELS}.{page}") } else { format!("{LABELS}.{page}.{section}") }
}

/// The site has what `ansible-doc` prints, so that command becomes a link.
fn code(text: &str) -> String {
    match text.strip_prefix("ansible-doc ").filter(|module| !module.contains(' ')) {
        Some(module) => format!(":ansplugin:`{module}#module`"),
        None => format!("``{text}``"),
    }
}

fn escape(text: &str) -> String {
    ['\\', '*', '`', '|', '_'].iter().fold(text.to_owned(), |text, mark| text.replace(*mark, &format!("\\{mark}")))
}

/// Inline markup counts only beside white space or punctuation. An escaped space provides that, and is not shown.
fn push_inline(text: &mut String, part: &str) {
    let is_separated = text.is_empty() || text.ends_with([' ', '\n']) || part.starts_with([' ', '.', ',', ';', ')']);
    if !is_separated {
        text.push_str("\\ ");
    }
    text.push_str(part);
}

/// Indents all lines but the first, by the width of `.. ` and of the markers of items.
fn hang(text: &str) -> String {
    text.trim_end().replace('\n', "\n   ").lines().map(str::trim_end).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(markdown: &str) -> Result<String> {
        Ok(convert("one", Path::new("one.md"), markdown, &["one", "two"])?.replace(LABELS, "L"))
    }

    #[test]
    fn links_point_to_the_labels_of_pages_and_headings() {
        assert_eq!(
            page("## To 3.4\n[a](#to-34), [`b`](../guides/two.md), [c](https://etcd.io)").unwrap(),
            ".. _L.one.to-34:\n\nTo 3.4\n------\n\n:ref:`a <L.one.to-34>`, :ref:`b <L.two>`, `c <https://etcd.io>`__\n"
        );
    }

    #[test]
    fn code_in_a_list_keeps_its_indentation() {
        assert_eq!(
            page("1. `a`s * 2\n   ```yaml\n   b:\n     c: 1\n   ```\n").unwrap(),
            "#. ``a``\\ s \\* 2\n\n   .. code-block:: yaml\n\n      b:\n        c: 1\n"
        );
    }

    #[test]
    fn a_table_keeps_its_empty_cells() {
        assert_eq!(
            page("<!-- hidden -->\n\n| a | b |\n| --- | --- |\n| c | |\n").unwrap(),
            ".. list-table::\n   :header-rows: 1\n\n   *  -  a\n      -  b\n   *  -  c\n      -\n"
        );
    }

    #[test]
    fn a_page_contains_its_pictures() {
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("a.svg"), "<svg/>").unwrap();
        assert_eq!(
            convert("one", &directory.path().join("one.md"), "![A run](a.svg)", &[]).unwrap(),
            ".. image:: data:image/svg+xml;base64,\n   PHN2Zy8+\n   :alt: A run\n"
        );
    }

    #[test]
    fn what_the_site_would_lose_is_an_error() {
        for markdown in ["[a](../testing.md)", "![a](a.png)", "a <br> b", "<p>a</p>", "> a"] {
            assert!(page(markdown).is_err(), "{markdown}");
        }
    }
}
