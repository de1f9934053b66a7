//! Finds suggestions in a refusal's message, like a user would.

/// A suggestion.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Way {
    /// Mount what `/etc/fstab` lists.
    Mount,
    /// A command of systemctl, and the unit.
    Systemctl(String, String),
    /// The arguments of `etcdctl member update`.
    MemberUpdate(String, String),
    /// A playbook with its arguments.
    Play(String, Vec<String>),
    /// The same run again, with this value in `etcd_force`.
    Force(String),
}

/// Values of `etcd_force` that do not lose data. Users set the others at their own risk.
const HARMLESS: [&str; 1] = ["restart"];

/// Commands of systemctl that a message may contain.
const WORDS: [&str; 6] = ["unmask", "restart", "start", "stop", "thaw", "enable"];

/// The suggestions in a run's output, in the order in which a careful user would try them: first commands that only change the host, then
/// playbooks, then overrides.
#[must_use]
pub fn ways(output: &str) -> Vec<Way> {
    ways_with(output, &HARMLESS)
}

/// The same for a user who accepts these values of `etcd_force`.
#[must_use]
pub fn ways_with(output: &str, accepted: &[&str]) -> Vec<Way> {
    // Ansible does not break lines inside a message, but escapes quotes as in JSON.
    let plain = output.replace("\\n", "\n").replace("\\\"", "\"");
    let messages = plain.lines().filter(|line| is_message(line));
    let mut found: Vec<Way> = messages.flat_map(|line| of_line(line).into_iter().chain(playbooks(line))).collect();
    found.retain(|way| !matches!(way, Way::Force(word) if !accepted.contains(&word.as_str())));
    found.sort();
    found.dedup();
    found
}

/// Whether the line is neither a task's name nor part of the recap.
fn is_message(line: &str) -> bool {
    !(line.starts_with("TASK") || line.starts_with("PLAY") || line.starts_with("ok:") || line.starts_with("skipping:"))
}

/// The suggestions other than playbooks.
fn of_line(line: &str) -> Vec<Way> {
    let line = line.replace(['"', '`', '\\'], " ");
    let words: Vec<&str> = line.split_whitespace().collect();
    let mut found = Vec::new();
    for (index, word) in words.iter().enumerate() {
        let rest = &words[index + 1..];
        match bare(word) {
            "mount" if rest.first().is_some_and(|path| path.starts_with('/')) => found.push(Way::Mount),
            "unmounted" => found.push(Way::Mount),
            "systemctl" => found.extend(systemctl(rest)),
            "etcdctl" => {
                if let ["member", "update", id, urls, ..] = rest {
                    found.push(Way::MemberUpdate((*id).to_owned(), bare(urls).to_owned()));
                }
            }
            force => found.extend(force.strip_prefix("etcd_force=").map(|word| Way::Force(word.to_owned()))),
        }
    }
    found
}

fn systemctl(rest: &[&str]) -> Option<Way> {
    let [word, unit, ..] = rest else { return None };
    let word = bare(word);
    WORDS.contains(&word).then(|| Way::Systemctl(word.to_owned(), bare(unit).trim_end_matches(".service").to_owned()))
}

/// The playbooks, as files of a checkout or by their names in the collection, with their options.
fn playbooks(line: &str) -> Vec<Way> {
    // In a quoted string of YAML, quotes are doubled.
    let line = if line.contains(" ''") { line.replace("''", "'") } else { line.to_owned() };
    let after = |start: &'static str| line.match_indices(start).map(|(at, start)| &line[at + start.len()..]);
    let files = after("./etcd").filter_map(|rest| rest.split_once(".yml"));
    let names = after("ansible-playbook quorum.etcd.etcd")
        .map(|rest| rest.split_at(rest.find(|letter| !is_in_name(letter)).unwrap_or(rest.len())));
    files
        .chain(names)
        .filter(|(suffix, _)| suffix.chars().all(is_in_name))
        .filter_map(|(suffix, rest)| playbook(format!("etcd{}.yml", suffix.replace('_', "-")), rest))
        .collect()
}

fn is_in_name(letter: char) -> bool {
    letter.is_ascii_lowercase() || matches!(letter, '-' | '_')
}

/// The playbook with the options at the start of `rest`, except for `-i`: a campaign passes its own inventory.
fn playbook(name: String, mut rest: &str) -> Option<Way> {
    let mut words: Vec<String> = Vec::new();
    while let Some(option) = [" -l ", " -e ", " -t ", " -i "].into_iter().find(|option| rest.starts_with(option)) {
        let value;
        (value, rest) = argument(&rest[option.len()..]);
        if option != " -i " {
            words.extend([option.trim().to_owned(), value]);
        }
    }
    // Values that the user must replace are in capitals.
    let open = |word: &String| word.chars().any(|letter| letter.is_ascii_uppercase());
    let removes_everything = name == "etcd-rm.yml" && words.is_empty();
    (!removes_everything && !words.iter().any(open)).then_some(Way::Play(name, words))
}

/// The first word as a shell would pass it, and the text after it, which starts with the punctuation of the sentence.
fn argument(text: &str) -> (String, &str) {
    let Some((value, rest)) = text.strip_prefix('\'').and_then(|quoted| quoted.split_once('\'')) else {
        let word = text.split([' ', '"', '`', '\'', '\\']).next().unwrap_or_default();
        let (value, rest) = text.split_at(word.trim_end_matches([',', ';', ':', '.', ')']).len());
        return (value.to_owned(), rest);
    };
    match rest.strip_prefix(r"\'").map(argument) {
        Some((more, rest)) => (format!("{value}'{more}"), rest),
        None => (value.to_owned(), rest),
    }
}

fn bare(word: &str) -> &str {
    word.trim_matches(|letter: char| matches!(letter, ',' | ';' | ':' | '(' | ')' | '\'' | '}' | ']'))
        .trim_end_matches('.')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn play(name: &str, words: &[&str]) -> Way {
        Way::Play(name.into(), words.iter().map(ToString::to_string).collect())
    }

    #[test]
    fn suggestions_are_found_and_the_smallest_comes_first() {
        let text = r#"fatal: [10.10.10.11]: FAILED! => {"msg": "10.10.10.11: /data is not mounted; mount /data first, or ./etcd-recover.yml. Or override: -e etcd_force=restart"}"#;
        let wanted = [Way::Mount, play("etcd-recover.yml", &[]), Way::Force("restart".into())];
        assert_eq!(ways(text), wanted);
        let text =
            "start over on it: ./etcd-rm.yml -l 10.10.10.12, then ./etcd.yml -l 10.10.10.12 -e etcd_init=existing";
        let wanted = [
            play("etcd-rm.yml", &["-l", "10.10.10.12"]),
            play("etcd.yml", &["-l", "10.10.10.12", "-e", "etcd_init=existing"]),
        ];
        let mut found = ways(text);
        found.sort_by_key(|way| !matches!(way, Way::Play(name, _) if name == "etcd-rm.yml"));
        assert_eq!(found, wanted);
        assert_eq!(ways("msg: run `systemctl unmask etcd.service`"), [Way::Systemctl("unmask".into(), "etcd".into())]);
    }

    #[test]
    fn inventories_are_dropped_and_quoted_words_are_kept() {
        let text = "./etcd.yml -l a -e etcd_force=bootstrap -i /tmp/A/hosts.yml -i 'My hosts', -t other";
        assert_eq!(ways(text), [play("etcd.yml", &["-l", "a", "-e", "etcd_force=bootstrap"])]);
        assert_eq!(ways("anyway: -e etcd_force=bootstrap"), []);
        assert_eq!(ways("the whole cluster: ./etcd-rm.yml -i hosts.yml; or wait"), []);
        let wanted = [play("etcd-rm.yml", &["-e", r#"{"etcd_rm_members": ["1a"]}"#, "-t", "x"])];
        for text in [
            r#"[ERROR]: run ./etcd-rm.yml -e '{"etcd_rm_members": ["1a"]}' -t x -i hosts.yml."#,
            r#"{"msg": "run ./etcd-rm.yml -e '{\"etcd_rm_members\": [\"1a\"]}' -t x"}"#,
            r#"msg: 'first: ansible-playbook quorum.etcd.etcd_rm -e ''{"etcd_rm_members": ["1a"]}'' -t x'"#,
        ] {
            assert_eq!(ways(text), wanted, "{text}");
        }
        assert_eq!(ways(r"./etcd.yml -l 'it'\''s' -t x"), [play("etcd.yml", &["-l", "it's", "-t", "x"])]);
    }

    #[test]
    fn a_change_of_the_member_list_and_accepted_overrides_are_found() {
        let text =
            "first: etcdctl member update 8e9e --peer-urls=https://10.0.0.9:2380, then; or -e etcd_force=downgrade";
        let update = Way::MemberUpdate("8e9e".into(), "--peer-urls=https://10.0.0.9:2380".into());
        assert_eq!(ways_with(text, &["downgrade"]), [update, Way::Force("downgrade".into())]);
    }

    #[test]
    fn choices_and_risky_overrides_are_skipped() {
        assert_eq!(ways("use ./etcd-recover.yml -e etcd_recover_from=HOST"), []);
        assert_eq!(ways("override it: -e etcd_force=replace"), []);
        assert_eq!(ways("TASK [quorum.etcd.etcd : mount /data] ***"), []);
        assert_eq!(ways("all is well"), []);
    }
}
