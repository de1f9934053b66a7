//! The settings with which the unit of another installer starts etcd. They come from systemd, so the member need not run.

use ansible_protocol::{Failure, Object};
use etcd_config::{file, flags};
use etcd_host::process::file_id;
use etcd_host::systemd::{self, property};
use etcd_host::{files, instance, unit_file};
use std::collections::BTreeMap;
use std::path::Path;

type Environment = BTreeMap<String, String>;

/// `None` for the collection's unit, and for one that starts a script, a container, or etcd with other data.
pub(super) fn settings(unit: &str, data_dir: &Path) -> Result<Option<Object>, Failure> {
    let text = std::fs::read_to_string(systemd::show(unit)?.fragment_path).unwrap_or_default();
    if text.starts_with(unit_file::HEADER) {
        return Ok(None);
    }

    let environment = environment(unit)?;
    let words = command(&property(unit, "ExecStart")?, &environment);
    let Some((_, arguments)) = words.split_first().filter(|(program, _)| is_etcd(program)) else { return Ok(None) };

    let directory = Path::new("/").join(property(unit, "WorkingDirectory")?.trim_start_matches(['!', '-']));
    let mut config = flags::of_command(arguments, &environment);
    // With a file, etcd ignores all other flags and variables.
    if let Some(path) = config.get("config-file").and_then(|path| path.as_str()) {
        let read = files::read_parsed(&directory.join(path), file::parse);
        config = read.map_err(|error| Failure::io(format!("read the settings of {unit}"), error))?.unwrap_or_default();
    }
    instance::make_absolute(&mut config, &directory);

    let value = |key: &str| config.get(key).and_then(|value| value.as_str());
    let default = format!("{}.etcd", value("name").unwrap_or("default"));
    let has_data = file_id(&directory.join(value("data-dir").unwrap_or(&default))) == file_id(data_dir);
    config.insert("data-dir".into(), data_dir.to_string_lossy().into());
    Ok(has_data.then_some(config))
}

/// Kubespray's script that starts a container is called `etcd` too.
fn is_etcd(program: &str) -> bool {
    let mut magic = [0; 2];
    let is_read =
        std::fs::File::open(program).and_then(|mut file| std::io::Read::read_exact(&mut file, &mut magic)).is_ok();
    is_read && magic != *b"#!" && program.rsplit('/').next().is_some_and(|name| name.starts_with("etcd"))
}

/// The variables of `Environment=`, and over them those of each `EnvironmentFile=`.
fn environment(unit: &str) -> Result<Environment, Failure> {
    let assignments = shlex::split(&property(unit, "Environment")?).unwrap_or_default();
    let mut environment: Environment = assignments.iter().filter_map(|assignment| variable(assignment)).collect();

    for file in systemd::environment_files(unit)? {
        let text = std::fs::read_to_string(file).unwrap_or_default().replace("\\\n", "");
        environment.extend(text.lines().filter(|line| !line.trim_start().starts_with(['#', ';'])).filter_map(variable));
    }
    Ok(environment)
}

fn variable(assignment: &str) -> Option<(String, String)> {
    let (name, value) = assignment.split_once('=')?;
    let unquoted = ['"', '\''].iter().find_map(|quote| value.trim().strip_prefix(*quote)?.strip_suffix(*quote));
    Some((name.trim().to_owned(), unquoted.unwrap_or(value.trim()).to_owned()))
}

/// The words in the property `ExecStart`. As in systemd, `$NAME` gives any number of words, and `${NAME}` a part of one.
fn command(property: &str, environment: &Environment) -> Vec<String> {
    let line = property.split(" ; ").find_map(|field| field.strip_prefix("argv[]=")).unwrap_or_default();
    let value = |name: &str| environment.get(name).map_or("", String::as_str);

    let mut words = Vec::new();
    for word in line.split(' ') {
        if let Some(name) = word.strip_prefix('$').filter(|name| !name.starts_with('{')) {
            words.extend(shlex::split(value(name)).unwrap_or_default());
            continue;
        }
        let mut parts = word.split("${");
        let start = parts.next().unwrap_or_default().to_owned();
        words.push(
            parts.filter_map(|part| part.split_once('}')).fold(start, |done, (name, rest)| done + value(name) + rest),
        );
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_expanded_as_systemd_does() {
        let environment = ["ARGS=\"--a 1 --b='x y'\"", " HOST = db-1 "].into_iter().filter_map(variable).collect();
        let property =
            "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $ARGS $UNSET --name=${HOST}-${UNSET}x ; ignore_errors=no }";
        assert_eq!(command(property, &environment), ["/usr/bin/etcd", "--a", "1", "--b=x y", "--name=db-1-x"]);
    }
}
