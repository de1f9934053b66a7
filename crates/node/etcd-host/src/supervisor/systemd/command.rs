//! The settings with which the unit of another installer starts etcd. They come from systemd, so the member need not run.

use crate::{instance, unit_file};
use etcd_config::{file, flags};
use etcd_errors::Failure;
use etcd_facts::Object;
use etcd_local::settings::of_config;
use etcd_os::process::file_id;
use etcd_os::systemd::{self, property};
use etcd_os::{files, programs};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

type Environment = BTreeMap<String, String>;

/// How a unit starts etcd.
#[derive(Debug)]
pub(crate) struct Launch {
    pub(crate) program: PathBuf,
    /// Its settings, as keys of a configuration file, with absolute paths.
    pub(crate) config: Object,
    pub(crate) data_dir: PathBuf,
    /// The file with the settings, unless that is the unit's own.
    pub(crate) file: Option<PathBuf>,
}

impl Launch {
    /// `None` for the collection's unit, and for one that starts a script or a container.
    pub(crate) fn of(unit: &str) -> Result<Option<Self>, Failure> {
        let text = std::fs::read_to_string(systemd::show(unit)?.fragment_path).unwrap_or_default();
        if text.starts_with(unit_file::HEADER) {
            return Ok(None);
        }

        let files = systemd::environment_files(unit)?;
        let mut environment = environment(unit, &files)?;
        let words = unwrapped(command(&property(unit, "ExecStart")?, &environment), &mut environment);
        let Some((program, arguments)) = words.split_first() else { return Ok(None) };
        let Some(program) = programs::find(program).filter(|program| is_etcd(program)) else { return Ok(None) };

        let directory = Path::new("/").join(property(unit, "WorkingDirectory")?.trim_start_matches(['!', '-']));
        let mut config = flags::of_command(arguments, &environment);
        // With a file, etcd ignores all other flags and variables.
        let config_file = config.get("config-file").and_then(|path| path.as_str()).map(|path| directory.join(path));
        if let Some(path) = &config_file {
            let read = files::read_parsed(path, file::parse);
            config =
                read.map_err(|error| Failure::io(format!("read the settings of {unit}"), error))?.unwrap_or_default();
        }
        instance::make_absolute(&mut config, &directory);

        let data_dir = directory.join(of_config(&config).data_dir).components().collect::<PathBuf>();
        let file = config_file.or_else(|| files.into_iter().rfind(|file| file.is_file()));
        let mut launch = Self { program, config, data_dir: PathBuf::new(), file };
        launch.name_data_dir(&data_dir);
        Ok(Some(launch))
    }

    /// Whether this is its data directory, which may be missing, or have another path too.
    pub(crate) fn has_data_dir(&self, data_dir: &Path) -> bool {
        resolved(&self.data_dir) == resolved(data_dir)
            || file_id(data_dir).is_some_and(|id| file_id(&self.data_dir) == Some(id))
    }

    /// Uses this path for its data directory.
    pub(crate) fn name_data_dir(&mut self, data_dir: &Path) {
        self.config.insert("data-dir".into(), data_dir.to_string_lossy().into());
        self.data_dir = data_dir.to_owned();
    }

    /// Whether each start removes all other members.
    pub(crate) fn forces_new_cluster(&self) -> bool {
        flags::split(None, &self.config).1.iter().any(|key| key == "force-new-cluster")
    }
}

/// `None` for a unit that is no [`Launch`], or starts etcd with other data.
pub(super) fn settings(unit: &str, data_dir: &Path) -> Result<Option<Object>, Failure> {
    let Some(mut launch) = Launch::of(unit)?.filter(|launch| launch.has_data_dir(data_dir)) else { return Ok(None) };
    launch.name_data_dir(data_dir);
    Ok(Some(launch.config))
}

/// The path without links. Its last part may be missing, as while a restore replaces it.
fn resolved(path: &Path) -> PathBuf {
    let in_parent = || Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?));
    path.canonicalize().ok().or_else(in_parent).unwrap_or_else(|| path.to_owned())
}

/// The command that a shell or `env` only gives some variables, as in `bash -c "GOMAXPROCS=$(nproc) etcd"`. Empty if the shell does more.
fn unwrapped(words: Vec<String>, environment: &mut Environment) -> Vec<String> {
    let program = words.first().and_then(|program| program.rsplit('/').next());
    let inner = match (program, words.get(1..).unwrap_or_default()) {
        (Some("sh" | "bash" | "dash"), [option, line @ ..]) if option == "-c" => {
            shlex::split(&line.join(" ")).unwrap_or_default()
        }
        (Some("env"), inner) => inner.to_vec(),
        _ => return words,
    };

    let start = inner.iter().position(|word| word != "exec" && !word.contains('=')).unwrap_or(inner.len());
    let (assignments, command) = inner.split_at(start);
    let settings = assignments.iter().filter(|word| word.starts_with("ETCD_"));
    if settings.clone().chain(command).any(|word| word.contains(['$', '`', ';', '|', '&', '<', '>'])) {
        return Vec::new();
    }
    environment.extend(settings.filter_map(|assignment| variable(assignment)));
    command.to_vec()
}

/// Kubespray's script that starts a container is called `etcd` too.
fn is_etcd(program: &Path) -> bool {
    let mut magic = [0; 2];
    let is_read =
        std::fs::File::open(program).and_then(|mut file| std::io::Read::read_exact(&mut file, &mut magic)).is_ok();
    is_read && magic != *b"#!" && program.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"etcd"))
}

/// The variables of `Environment=`, and over them those of each `EnvironmentFile=`.
fn environment(unit: &str, files: &[PathBuf]) -> Result<Environment, Failure> {
    let assignments = shlex::split(&property(unit, "Environment")?).unwrap_or_default();
    let mut environment: Environment = assignments.iter().filter_map(|assignment| variable(assignment)).collect();

    for file in files {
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

    #[test]
    fn a_shell_that_only_sets_variables_is_seen_through() {
        let mut environment = Environment::new();
        let mut inner =
            |line: &str| unwrapped(line.split(' ').map(str::to_owned).collect(), &mut environment).join("|");

        assert_eq!(inner("/bin/bash -c GOMAXPROCS=$(nproc) /opt/etcd"), "/opt/etcd");
        assert_eq!(inner("/bin/sh -c ETCD_NAME=a exec etcd --log-level 'info'"), "etcd|--log-level|info");
        assert_eq!(inner("/usr/bin/env A=1 /opt/etcd --name=b"), "/opt/etcd|--name=b");
        assert_eq!(inner("/opt/etcd -c"), "/opt/etcd|-c");
        for line in ["etcd --name $(hostname)", "ETCD_DATA_DIR=`pwd` etcd", "etcd && true"] {
            assert_eq!(inner(&format!("/bin/sh -c {line}")), "");
        }
        assert_eq!(environment, [("ETCD_NAME".to_owned(), "a".to_owned())].into());
    }
}
