//! Ansible's JSON module protocol for native executables.
//!
//! A module is a [`ModuleSpec`] (its option table and documentation), a typed parameter struct, and a function from
//! these parameters to an outcome or a failure. The table is the source of validation, conversion, `--help`,
//! and the Python stubs that `xtask` generates for `ansible-doc` and the linters.
//!
//! The protocol: one JSON object with the arguments as input (a file named by `argv[1]`, or standard input for `-`), one JSON
//! object as output, exit status 0 or 1. Arguments that start with `_ansible_` are set by Ansible itself.

/// Reads, checks and converts the arguments.
mod args;
/// The command line.
mod cli;
/// Converts single values like `AnsibleModule`.
mod coerce;
/// The help of a module.
mod doc;
/// The log in the result of a module.
mod log;
/// Converts options to typed parameters, also for the previews of other modules.
mod params;
/// The JSON that a module prints.
mod result;
/// The option tables.
mod table;
/// What depends on the task that calls a module.
mod task;

pub use args::{ModuleArguments, read_arguments};
pub use cli::{Executable, module_of};
pub use doc::paragraphs;
pub use result::{ResultValues, failure_result, success_result};
pub use table::{Default, Fragment, Kind, Module, ModuleEntry, ModuleSpec, Opt, Ret, Rule, Support};
