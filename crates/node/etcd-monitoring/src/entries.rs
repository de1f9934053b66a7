//! Our entries in the lists `scrape_configs` and `rule_files` of the user's configuration. Comments mark each, and all else stays.

use etcd_config::file::{parse, to_yaml};
use etcd_facts::Object;
use serde_json::Value;

/// An item of a list at the top of the file.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// The key of the list.
    pub list: &'static str,
    /// The name in its comments; for a job, its `job_name`.
    pub name: String,
    /// `None` if it should not exist.
    pub value: Option<Value>,
}

/// The items of a list.
pub(crate) fn items<'a>(config: &'a Object, list: &str) -> &'a [Value] {
    config.get(list).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// The file's content as a mapping.
pub(crate) fn read(text: &str) -> Result<Object, String> {
    let is_blank =
        |line: &str| line.trim().is_empty() || line.trim_start().starts_with('#') || line.trim_end() == "---";
    if text.lines().all(is_blank) { Ok(Object::new()) } else { parse(text).map_err(|error| format!("is {error}")) }
}

impl Entry {
    fn is(&self, item: &Value) -> bool {
        item["job_name"] == self.name.as_str() || Some(item) == self.value.as_ref()
    }

    /// What the file has now.
    pub(crate) fn present<'a>(&self, config: &'a Object) -> Option<&'a Value> {
        items(config, self.list).iter().find(|item| self.is(item))
    }

    /// The text with this entry. Fails if anything else in it would change.
    pub(crate) fn set(&self, text: &str) -> Result<String, String> {
        let before = read(text)?;
        if self.present(&before) == self.value.as_ref() {
            return Ok(text.to_owned());
        }
        let mut lines: Vec<String> = text.split_inclusive('\n').map(ToOwned::to_owned).collect();
        let end = if text.contains("\r\n") { "\r\n" } else { "\n" };
        if let Some(last) = lines.last_mut().filter(|last| !last.ends_with('\n')) {
            last.push_str(end);
        }
        let marked = |word| lines.iter().position(|line| line.trim() == self.mark(word));
        let (place, indent) = match marked("BEGIN").zip(marked("END")).filter(|(begin, end)| begin < end) {
            Some((begin, end)) => (begin..end + 1, indent_of(&lines[begin])),
            None => {
                let (at, indent) = end_of_list(&mut lines, self.list, items(&before, self.list), end);
                (at..at, indent)
            }
        };
        let block = self.block(self.value.as_ref());
        lines.splice(place, block.lines().map(|line| format!("{}{line}{end}", " ".repeat(indent))));
        let text = lines.concat();
        if read(&text).is_ok_and(|after| self.is_only_change(before, after)) {
            return Ok(text);
        }
        Err(format!(
            "cannot get {} without other changes: write {} as a plain list, and delete that entry from it",
            self.name, self.list
        ))
    }

    fn is_only_change(&self, mut before: Object, mut after: Object) -> bool {
        let (ours, others): (Vec<&Value>, Vec<&Value>) =
            items(&after, self.list).iter().partition(|item| self.is(item));
        let is_right = ours == Vec::from_iter(&self.value)
            && items(&before, self.list).iter().filter(|item| !self.is(item)).eq(others);
        before.shift_remove(self.list);
        after.shift_remove(self.list);
        is_right && before == after
    }

    fn mark(&self, word: &str) -> String {
        format!("# {word} {} (managed by quorum.etcd)", self.name)
    }

    /// The lines of an entry with this value, without indentation.
    pub(crate) fn block(&self, value: Option<&Value>) -> String {
        let item = match value {
            None => return String::new(),
            Some(Value::Object(job)) => to_yaml(job).unwrap_or_default().trim_end().replace('\n', "\n  "),
            Some(other) => other.to_string(),
        };
        format!("{}\n- {item}\n{}\n", self.mark("BEGIN"), self.mark("END"))
    }
}

fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start_matches(' ').len()
}

/// The line after a list, and the indentation of its items. A list that is missing, or is in flow style, is first written in block style.
fn end_of_list(lines: &mut Vec<String>, list: &str, items: &[Value], end: &str) -> (usize, usize) {
    let rest_of = |line: &str| {
        let (key, rest) = line.trim_start_matches('\u{feff}').split_once(':')?;
        (key.trim_end().trim_matches(['"', '\'']) == list).then(|| rest.trim().to_owned())
    };
    let Some((start, rest)) = lines.iter().enumerate().find_map(|(at, line)| Some((at, rest_of(line)?))) else {
        let at = lines.iter().position(|line| line.trim_end() == "...").unwrap_or(lines.len());
        lines.insert(at, format!("{list}:{end}"));
        return (at + 1, 2);
    };
    let is_inside = |line: &&String| line.starts_with([' ', '\t', '-', '#', ']', '\n', '\r']);
    let body: Vec<&String> = lines[start + 1..].iter().take_while(is_inside).collect();
    // Comments in the first column belong to the next key, unless they end one of our entries.
    let is_between = |line: &&&String| line.trim().is_empty() || line.starts_with('#') && !line.starts_with("# END ");
    let after = start + 1 + body.len() - body.iter().rev().take_while(is_between).count();
    let first = body.iter().find(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
    let is_flow = !(rest.is_empty() || rest.starts_with(['#', '&']))
        || first.is_some_and(|line| line.trim_start().starts_with('['));
    if !is_flow {
        return (after, first.map_or(2, |line| indent_of(line)));
    }
    let comment = |line: &String| {
        let at = if line.starts_with('#') { 0 } else { line.find(" #")? + 1 };
        Some(format!("  {}", &line[at..]))
    };
    let comments = lines[start..after].iter().filter_map(comment);
    let block = comments.chain(items.iter().map(|item| format!("  - {item}{end}")));
    let block: Vec<String> = std::iter::once(format!("{list}:{end}")).chain(block).collect();
    let next = start + block.len();
    lines.splice(start..after, block);
    (next, 2)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    fn job(interval: Option<&str>) -> Entry {
        let value = interval
            .map(|interval| json!({ "job_name": "ours", "scrape_interval": interval, "list": [{ "a": ["b"] }] }));
        Entry { list: "scrape_configs", name: "ours".into(), value }
    }

    #[test_case("global: {a: 1}  # mine\n\nscrape_configs:\n  # first\n  - job_name: 'a'\n    x: [1]\n\n# Storage\nstorage: {}\n"; "indented")]
    #[test_case("scrape_configs:\n- job_name: a\n  x: 1\nrule_files:\n- a\n"; "not indented")]
    #[test_case("scrape_configs: &all\r\n    -   job_name: a\r\n...\r\n"; "from Windows")]
    #[test_case("\u{feff}scrape_configs:\n  # - job_name: a\n"; "only comments")]
    #[test_case("scrape_configs:\n  - &base\n    job_name: a\n  - <<: *base\n    job_name: b\n"; "with anchors")]
    fn everything_else_stays_byte_for_byte(text: &str) {
        let added = job(Some("1s")).set(text).unwrap();
        let changed = job(Some("2s")).set(&added).unwrap();
        assert_eq!(changed, added.replace("1s", "2s"));
        let other = Entry { name: "other".into(), value: Some(json!({ "job_name": "other" })), ..job(None) };
        let both = other.set(&changed).unwrap();
        assert_eq!(job(Some("2s")).set(&both).unwrap(), both);
        assert_eq!(Entry { value: None, ..other }.set(&job(None).set(&both).unwrap()).unwrap(), text);
    }

    #[test_case("", &[]; "an empty file")]
    #[test_case("---\nglobal: {}", &[]; "no list")]
    #[test_case("rule_files: []\nglobal: {}\n", &[]; "an empty list")]
    #[test_case("rule_files: ~\n", &[]; "null")]
    #[test_case("rule_files: [a.yml,\n  'b c.yml'\n]\nglobal: {}\n", &["a.yml", "b c.yml"]; "flow style")]
    fn a_list_is_made_where_needed(text: &str, own: &[&str]) {
        let entry = Entry { list: "rule_files", name: "rules".into(), value: Some(json!("/r/*.yml")) };
        let after = read(&entry.set(text).unwrap()).unwrap();
        assert_eq!(after["rule_files"], json!([own, &["/r/*.yml"]].concat()));
    }

    #[test]
    fn a_list_in_flow_style_keeps_its_comments() {
        let entry = Entry { list: "rule_files", name: "rules".into(), value: Some(json!("b")) };
        assert!(entry.set("rule_files: [a]  # mine\n").unwrap().starts_with("rule_files:\n  # mine\n  - \"a\"\n"));
    }

    #[test_case("{\"scrape_configs\": []}"; "JSON")]
    #[test_case("scrape_configs:\n  - job_name: ours\n"; "our job without its comments")]
    #[test_case("scrape_configs:\n# BEGIN ours (managed by quorum.etcd)\n- job_name: ours\n- job_name: mine\n# END ours (managed by quorum.etcd)\n"; "another job between our comments")]
    fn a_file_that_would_change_otherwise_is_refused(text: &str) {
        assert!(job(Some("1s")).set(text).unwrap_err().starts_with("cannot get ours without other changes"));
    }
}
