//! Finds what may be secret in a line of a unit, whatever its name is: the environment, and the arguments of commands.

/// Variables that say how etcd runs. Those that start with `ETCD_` do too.
const VARIABLES: [&str; 8] = ["GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "GOTRACEBACK", "LANG", "PATH", "TZ"];

/// Where the part of the line begins that is not shared.
pub(crate) fn private_from(line: &str) -> Option<usize> {
    let (directive, value) = line.split_once('=')?;
    let offset = match directive.trim() {
        "Environment" => unknown_variable(value),
        "StandardInputText" | "StandardInputData" => Some(0),
        "ExecStart" | "ExecStartEx" => None,
        name if name.starts_with("Exec") && !name.starts_with("ExecMain") => arguments(value),
        _ => None,
    };
    offset.map(|offset| directive.len() + 1 + offset)
}

/// The value of the first other variable, or the continuation of the line.
fn unknown_variable(assignments: &str) -> Option<usize> {
    let mut offset = 0;
    for word in assignments.split_inclusive(' ') {
        if let Some((name, _)) = word.split_once('=') {
            let bare = name.trim_start_matches(['"', '\'']);
            if !bare.starts_with("ETCD_") && !VARIABLES.contains(&bare) {
                return Some(offset + name.len() + 1);
            }
        }
        offset += word.len();
    }
    assignments.trim_end().strip_suffix('\\').map(str::len)
}

/// What follows the program, in a file or in the output of `systemctl show`.
fn arguments(command: &str) -> Option<usize> {
    const SHOWN: &str = "argv[]=";
    command.find(SHOWN).map(|at| at + SHOWN.len()).or_else(|| {
        let program = command.len() - command.trim_start().len();
        command[program..].find(' ').map(|end| program + end + 1)
    })
}

/// Whether the line is a comment, other than the headings that name files and commands.
pub(crate) fn is_comment(line: &str) -> bool {
    let is_path = line.strip_prefix("# /").is_some_and(|path| !path.trim_end().contains(' '));
    line.trim_start().starts_with(['#', ';']) && !is_path && !line.starts_with("### ")
}
