//! Leaves out the lines of the log in which stored values cannot be told from the rest.

/// journald splits longer lines at 48 KiB, or at 2 KiB before systemd 235. Only the first part shows what the others are.
const MAY_BE_SPLIT: usize = 2040;

/// The lines of the journal that may leave the host, and a last one with the number of the others.
pub(crate) fn shareable(journal: &str) -> String {
    let (mut kept, mut omitted) = (String::with_capacity(journal.len()), 0);
    // The selection may begin in the middle of a line.
    let mut split = true;
    for line in journal.split_inclusive('\n') {
        let keep = match parts(line) {
            None | Some(("systemd", _)) => true,
            Some((program, message)) => {
                let is_long = message.len() >= MAY_BE_SPLIT;
                let level = level(message);
                let is_whole = level.is_some() && (!is_long || message.starts_with('{'));
                let is_part = !is_whole && (split || is_long);
                split = is_long && !is_whole;
                !is_part && level.map_or_else(|| is_known(program), |level| level != Level::Debug)
            }
        };
        if keep {
            kept.push_str(line);
        } else {
            omitted += 1;
        }
    }
    if omitted > 0 {
        kept.push_str(&format!(
            "-- lines left out, because they may have stored values: {omitted} (level debug, split by journald, or from other programs) --\n"
        ));
    }
    kept
}

/// The program and the message of a line such as `2026-01-02T03:04:05+00:00 host etcd[17]: message`.
fn parts(line: &str) -> Option<(&str, &str)> {
    let (head, message) = line.split_once(": ").filter(|_| line.starts_with(|first: char| first.is_ascii_digit()))?;
    Some((head.rsplit(' ').next()?.split('[').next()?, message))
}

/// etcd, and the check before its start. Commands of drop-ins may print anything.
fn is_known(program: &str) -> bool {
    program.contains("etcd") && program != "etcdctl"
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    /// etcd logs whole requests at this level.
    Debug,
    Other,
}

/// The level of an entry of etcd: in JSON, in zap's console format, or in the plain text of etcd 3.4.
fn level(message: &str) -> Option<Level> {
    let is_debug = if message.starts_with('{') {
        serde_json::from_str::<serde_json::Value>(message).ok()?.get("level")? == "debug"
    } else {
        let words: Vec<&str> = message.split_whitespace().take(4).collect();
        match words[..] {
            [_, _, level, "|"] if level.len() == 1 => matches!(level, "D" | "T"),
            [_, level @ ("debug" | "info" | "warn" | "error" | "panic" | "fatal"), ..] if message.contains('\t') => {
                level == "debug"
            }
            _ => return None,
        }
    };
    Some(if is_debug { Level::Debug } else { Level::Other })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const READY: &str = r#"{"level":"info","msg":"ready"}"#;

    fn journal(lines: &[(&str, &str)]) -> String {
        lines
            .iter()
            .map(|(program, message)| format!("2026-01-02T03:04:05+00:00 a {program}[7]: {message}\n"))
            .collect()
    }

    #[test_case("etcd", r#"{"level":"debug","msg":"Apply","raftReq":"hidden"}"#; "JSON")]
    #[test_case("etcd", "2026-01-02T03:04:05Z\tdebug\tapply.go:1\tApply\thidden"; "console")]
    #[test_case("etcd", "2026-01-02 03:04:05.1 D | auth: hidden"; "plain text")]
    #[test_case("etcdctl", "hidden"; "etcdctl in a drop-in")]
    #[test_case("sh", "hidden"; "a script in a drop-in")]
    fn lines_that_may_have_values_are_counted(program: &str, message: &str) {
        let kept = [("etcd", READY), ("etcd", "panic: no"), ("systemd", "Stopped")];
        let shared = shareable(&(journal(&kept) + &journal(&[(program, message)])));
        assert!(shared.starts_with(&journal(&kept)) && shared.contains("stored values: 1 "), "{shared}");
        assert!(!shared.contains("hidden"), "{shared}");
    }

    #[test]
    fn no_part_of_a_split_line_is_kept() {
        let middle = "hidden".repeat(8192);
        let first = format!(r#"{{"level":"warn","request":"{middle}"#);
        let whole = format!(r#"{{"level":"info","msg":"{}"}}"#, "x".repeat(3000));
        let lines = [r#"hidden"}"#, READY, &first, &middle, r#"hidden"}"#, "panic: no", &whole, "goroutine 1"];
        let shared = shareable(&journal(&lines.map(|message| ("etcd", message))));
        let wanted = journal(&[READY, "panic: no", &whole, "goroutine 1"].map(|message| ("etcd", message)));
        assert!(shared.starts_with(&wanted) && !shared.contains("hidden"), "{shared}");
    }
}
