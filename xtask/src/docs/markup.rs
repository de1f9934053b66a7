//! Turns the texts of the tables into Markdown.

use crate::root;

/// Markdown for Ansible's markup: `C(x)`, `O(x)` and the like become code.
pub(super) fn markdown(text: &str) -> String {
    let mut result = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('(') {
        let prose = before.trim_end_matches(char::is_alphanumeric);
        let mark = match &before[prose.len()..] {
            "C" | "E" | "M" | "O" | "RV" | "V" => Some("`"),
            "B" => Some("**"),
            "I" => Some("*"),
            _ => None,
        };
        if let Some((mark, (inner, after))) = mark.zip(after.split_once(')')) {
            result.extend([prose, mark, inner, mark]);
            rest = after;
        } else {
            result.extend([before, "("]);
            rest = after;
        }
    }
    with_playbook_names(&(result + rest))
}

/// Names playbooks as the guides do: the code `./etcd-rm.yml` becomes `quorum.etcd.etcd_rm`.
pub(super) fn with_playbook_names(text: &str) -> String {
    let is_playbook =
        |name: &str| root().join(format!("collection/playbooks/{}.yml", name.replace('-', "_"))).is_file();
    let parts = text.split('`').map(|part| match part.trim_start_matches("./").split_once(".yml") {
        Some((name, arguments)) if is_playbook(name) => {
            format!("quorum.etcd.{}{arguments}", name.replace('-', "_"))
        }
        _ => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join("`")
}

pub(super) fn table<const N: usize>(head: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    let mut text = format!("| {} |\n|{}\n", head.join(" | "), " --- |".repeat(N));
    for row in rows {
        text += &format!("| {} |\n", row.map(|cell| cell.replace('|', "\\|")).join(" | "));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_becomes_code_and_parentheses_stay() {
        assert_eq!(markdown("RV(a) as data (V(json)), see RPC(3)"), "`a` as data (`json`), see RPC(3)");
    }

    #[test]
    fn only_playbooks_are_renamed() {
        assert_eq!(
            markdown("C(./etcd-rm.yml -l HOST), C(etcd.yml), C(prometheus/etcd.yml), C(etcd-adopted.yml)"),
            "`quorum.etcd.etcd_rm -l HOST`, `quorum.etcd.etcd`, `prometheus/etcd.yml`, `etcd-adopted.yml`"
        );
    }
}
