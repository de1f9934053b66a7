//! The convenience scripts `etcd-add`, `etcd-rm` and `etcd-status`: they check their arguments, show what is about to happen, and run
//! Ansible's playbooks.
//!
//! A pure function makes a plan or a list of problems from arguments and inventory. Only then is anything run.

/// Which script was called.
mod action;
/// Addresses as people write them.
mod address;
/// The playbooks and Ansible's programs: where they are, and how they are called.
mod installation;
/// Ctrl-C.
mod interrupts;
/// Clusters and members of the inventory.
mod inventory;
/// Options that are passed to ansible-playbook.
mod options;
/// Plans the calls of playbooks.
mod plan;
/// What the scripts print.
mod report;
/// The command line.
mod request;
/// Runs the plan: the countdown, the playbooks, the exit code.
mod run;
/// Finds the hosts that the arguments name.
mod target;

use crate::complain;
use run::REFUSED;
use std::ffi::OsString;
use std::process::ExitCode;

/// The scripts' names, on which the multi-call executable dispatches.
pub const SCRIPTS: &[&str] = &["etcd-add", "etcd-rm", "etcd-status"];

/// Runs the script of this name with its command-line arguments.
pub fn main(name: &str, words: impl Iterator<Item = OsString>) -> ExitCode {
    let request = match request::parse(name, words) {
        Ok(request) => request,
        Err(error) => {
            // Errors of a closed terminal are ignored.
            let _ = error.print();
            return ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(REFUSED));
        }
    };
    match run::run(&request) {
        Ok(code) => ExitCode::from(code),
        Err(problems) => {
            complain(&report::refusal(request.action, &problems));
            ExitCode::from(REFUSED)
        }
    }
}
