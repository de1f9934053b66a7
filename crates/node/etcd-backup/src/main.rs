//! The program as its own executable, for its tests.

use std::process::ExitCode;

fn main() -> ExitCode {
    etcd_os::signals::watch();
    etcd_backup_program::main(std::env::args_os().skip(1))
}
