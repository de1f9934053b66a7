//! The multi-call executable: dispatches on the name of the module, script or program; all else is the command line.
//! After the last module of a removal, it deletes itself.

use etcd_autopilot::job as autopilot;
use etcd_errors::Invocation;
use etcd_facts::autopilot::AUTOPILOT_DIR;
use etcd_host::tasks::RunningTask;
use etcd_modules::MODULES;
use etcd_os::signals;
use quorum_etcd::{check, excludes_repairs, invocation_of_task, scripts};
use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::process::ExitCode;
use std::sync::OnceLock;

/// Keeps what is freed. musl's gives buffers as large as those of a stream back to the kernel, and saving a snapshot
/// would spend more time there than on anything else.
#[global_allocator]
static ALLOCATOR: dlmalloc::GlobalDlmalloc = dlmalloc::GlobalDlmalloc;

/// Keeps the autopilot from repairing while this process runs a module.
static TASK: OnceLock<RunningTask> = OnceLock::new();

fn main() -> ExitCode {
    let mut words = std::env::args_os().skip(1);
    let name = words.next();
    let name = name.as_deref().and_then(OsStr::to_str);
    // The scripts leave Ctrl-C to the playbook that they call.
    if let Some(name) = name.filter(|name| scripts::SCRIPTS.contains(name)) {
        return scripts::main(name, words);
    }

    signals::watch();
    let code = run(name, words);
    signals::remove_temporary_files();
    code
}

fn run(name: Option<&str>, words: impl Iterator<Item = OsString>) -> ExitCode {
    let program = match name {
        Some(etcd_backup_program::NAME) => etcd_backup_program::main,
        Some(autopilot::NAME | autopilot::EARLIER_NAME) => autopilot::main,
        Some(check::NAME) => check::main,
        _ if names_module() => return run_module(),
        _ => return etcd_cli::main(std::env::args_os(), MODULES),
    };
    // Messages of the autopilot are read far from any command line that would show the inventory.
    let inventories = Vec::from_iter((name == Some(autopilot::NAME)).then(|| "INVENTORY".to_owned()));
    Invocation { inventories, ..Invocation::unknown() }.set();
    program(words)
}

fn run_module() -> ExitCode {
    let executable = ansible_protocol::Executable {
        version: env!("CARGO_PKG_VERSION"),
        modules: MODULES,
        // The job with which earlier releases defragment is a module with a file of settings.
        read_file: etcd_host::access::read_settings,
        prepare: |module, given| {
            invocation_of_task(module, given).set();
            if let Some(task) =
                excludes_repairs(module, given).then(|| RunningTask::begin(Path::new(AUTOPILOT_DIR))).flatten()
            {
                TASK.get_or_init(|| task);
            }
        },
    };
    let code = executable.main();
    TASK.get().inspect(|task| task.touch());
    if std::env::var_os("QUORUM_ETCD_UNINSTALL").is_some() {
        uninstall();
    }
    code
}

/// Whether the name of this file, or the first argument, looks like that of a module, also a mistyped one.
fn names_module() -> bool {
    let mut names = std::env::args_os().take(2);
    names.any(|word| {
        ansible_protocol::module_of(&word)
            .and_then(OsStr::to_str)
            .is_some_and(|name| name.starts_with("etcd_") || name == "etcd3")
    })
}

/// Deletes the directory in which the action plugin keeps the executable, whose name it knows. The next run would upload it again, so
/// what cannot be deleted does no harm.
fn uninstall() {
    let executable = std::env::current_exe().unwrap_or_default();
    let Some(cache) = executable.parent() else { return };
    if cache.file_name().is_some_and(|name| name.to_string_lossy().starts_with("quorum.etcd")) {
        let _ = std::fs::remove_dir_all(cache);
        // Ansible's own, if nothing else is in it.
        let _ = cache.parent().filter(|parent| parent.ends_with(".ansible")).map(std::fs::remove_dir::<&Path>);
    }
}
