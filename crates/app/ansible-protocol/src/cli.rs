//! The command line. Ansible calls `MODULE ARGUMENT-FILE` (as a binary module), and the collection's action plugin calls
//! `quorum-etcd MODULE -`, with the arguments on standard input. Users can do both.

use crate::{ModuleEntry, ModuleSpec, doc, failure_result, log, read_arguments, success_result, task};
use clap::error::ErrorKind as Usage;
use clap::{Arg, Command, value_parser};
use etcd_errors::{Failure, Fault, Masker, did_you_mean};
use etcd_facts::{Object, Outcome};
use serde_json::Value;
use std::ffi::{OsStr, OsString};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::{Mutex, PoisonError};

/// The secrets of the current call, for the panic hook.
static MASKER: Mutex<Option<Masker>> = Mutex::new(None);

/// The multi-call executable, as far as it runs modules.
#[derive(Clone, Copy)]
pub struct Executable {
    /// Its release.
    pub version: &'static str,
    /// All its modules.
    pub modules: &'static [ModuleEntry],
    /// Reads a file with arguments.
    pub read_file: fn(&Path) -> std::io::Result<String>,
    /// Gets the module and its unchecked arguments, including those that start with `_ansible_`, before the module runs.
    pub prepare: fn(&ModuleSpec, &Object),
}

impl Executable {
    /// Runs the module that the name of the executable's file names, or else the first argument.
    pub fn main(&self) -> ExitCode {
        std::panic::set_hook(Box::new(|info| {
            let cause = info.to_string().replace('\n', ": ");
            let msg = format!("the module stopped because of a bug: {cause}; please report it with this message");
            // The panic decides the exit code.
            let _ = print(failure_result(Failure::new(Fault::Internal, msg)));
        }));

        let words: Vec<OsString> = std::env::args_os().collect();
        let find = |name: &OsStr| self.modules.iter().find(|entry| name == entry.spec.name);
        if let Some(entry) = words.first().and_then(|word| find(module_of(word)?)) {
            self.call(entry, &words)
        } else if let Some(entry) = words.get(1).and_then(|name| find(name)) {
            self.call(entry, &words[1..])
        } else {
            let name = words.get(1).map(|name| name.to_string_lossy()).unwrap_or_default();
            let hint = did_you_mean(&name, self.modules.iter().map(|entry| entry.spec.name));
            let msg = format!(
                "there is no module {name}{hint}\n\nUsage: quorum-etcd MODULE FILE; quorum-etcd modules lists them\n"
            );
            usage(&clap::Error::raw(Usage::InvalidSubcommand, msg))
        }
    }

    fn call(&self, entry: &ModuleEntry, words: &[OsString]) -> ExitCode {
        let file = Arg::new("arguments").value_name("FILE").value_parser(value_parser!(PathBuf)).required(true);
        let command = Command::new(entry.spec.name)
            .version(self.version)
            .about(entry.spec.summary)
            .after_help(doc::option_help(entry.spec))
            .arg_required_else_help(true)
            .arg(file.help("The options as a JSON object; - reads standard input"));
        let matches = match command.try_get_matches_from(words) {
            Ok(matches) => matches,
            Err(error) => return usage(&error),
        };

        let source = matches.get_one::<PathBuf>("arguments").map_or(Path::new("-"), PathBuf::as_path);
        let object = self.read_json(source).and_then(|mut given| {
            (self.prepare)(entry.spec, &given);
            task::drop_defaults_of_others(entry.spec, self.modules, &mut given);
            run(entry, given)
        });
        let object = object.unwrap_or_else(failure_result);
        let failed = object.contains_key("failed");
        // If the reader is gone, only the exit status can report it.
        if print(object).is_err() || failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
    }

    fn read_json(&self, source: &Path) -> Result<Object, Failure> {
        let (name, read) = if source == "-" {
            ("standard input".into(), std::io::read_to_string(std::io::stdin().lock()))
        } else {
            (source.to_string_lossy(), (self.read_file)(source))
        };
        let text = read.map_err(|error| Failure::io(format!("read the options from {name}"), error))?;

        let missing = match serde_json::from_str(&text) {
            Ok(Value::Object(mut object)) => match object.shift_remove("ANSIBLE_MODULE_ARGS") {
                None => return Ok(object),
                Some(Value::Object(inner)) => return Ok(inner),
                Some(_) => "a JSON object in ANSIBLE_MODULE_ARGS",
            },
            Ok(_) => "a JSON object",
            Err(error) => &format!("JSON ({error})"),
        };
        Err(Failure::invalid_option(format!("{name} does not contain {missing}: pass the options as one JSON object")))
    }
}

impl ModuleEntry {
    /// Checks the options and runs the module, for other programs in the same executable.
    ///
    /// # Errors
    ///
    /// The failure that Ansible would get.
    pub fn run(&self, given: Object) -> Result<Outcome, Failure> {
        let arguments = read_arguments(self.spec, given).0?;
        (self.call)(arguments.options, &arguments.context)
    }
}

/// The module of a file name. Ansible adds a prefix to the names of binary modules on the target.
#[must_use]
pub fn module_of(word: &OsStr) -> Option<&OsStr> {
    let name = Path::new(word).file_stem()?;
    Some(name.to_str().and_then(|name| name.strip_prefix("AnsiballZ_")).map_or(name, OsStr::new))
}

fn usage(error: &clap::Error) -> ExitCode {
    // Errors of a closed terminal are ignored.
    let _ = error.print();
    ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(2))
}

/// One call: checks the options, runs the module, and masks the result.
fn run(entry: &ModuleEntry, given: Object) -> Result<Object, Failure> {
    let (arguments, masker) = read_arguments(entry.spec, given);
    *MASKER.lock().unwrap_or_else(PoisonError::into_inner) = Some(masker);
    let arguments = arguments?;
    let context = arguments.context;
    let invocation = arguments.inject_invocation.then(|| {
        let hidden = |name: &str| entry.spec.all_options().any(|option| option.hidden && option.name == name);
        arguments.options.clone().into_iter().filter(|(name, _)| !hidden(name)).collect::<Object>()
    });
    let is_logged = context.verbosity >= log::MIN_VERBOSITY && !context.is_lookup;
    if is_logged {
        log::collect();
    }

    let outcome = (entry.call)(arguments.options, &context);
    if context.is_lookup && outcome.is_ok() {
        // Its values become variables and are not printed. One that contains the password must stay as it is.
        *MASKER.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
    let mut object = outcome.map_or_else(failure_result, |outcome| success_result(outcome, context.diff));
    if let Some(options) = invocation {
        object.insert("invocation".into(), serde_json::json!({ "module_args": options }));
    }
    if is_logged {
        object.insert("trace".into(), log::lines().into());
    }
    Ok(object)
}

/// Writes the result. Nothing else does.
fn print(mut object: Object) -> std::io::Result<()> {
    if let Some(masker) = MASKER.lock().unwrap_or_else(PoisonError::into_inner).as_ref() {
        masker.mask_object(&mut object);
    }
    let mut out = std::io::stdout().lock();
    out.write_all(format!("{}\n", Value::Object(object)).as_bytes())?;
    out.flush()
}
