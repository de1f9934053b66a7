//! The snapshot of a member in a file without a name, so that nothing is left if the process is killed.

use crate::save::SILENCE;
use etcd_cluster::client::MemberClient;
use etcd_cluster::snapshot::{Sink, TransferLimits, stream};
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_os::paced::{Paced, PacedTemporary};
use etcd_os::progress;
use std::io::Write;
use std::path::PathBuf;
use tokio::time::Instant;

const WHAT: &str = "write a temporary snapshot";

struct Scratch<'a> {
    directories: &'a [PathBuf],
    file: Result<PacedTemporary, Failure>,
    received: u64,
    size: u64,
}

impl Sink for Scratch<'_> {
    fn expect(&mut self, size: u64) -> Result<(), Failure> {
        self.size = size;
        for directory in self.directories {
            let room = disk::check_room(directory, size, "a temporary snapshot", "");
            self.file = room.and_then(|()| {
                PacedTemporary::create_in(directory).map_err(|error| {
                    Failure::io(format_args!("{WHAT} in {}", directory.display()), error).at(directory)
                })
            });
            if self.file.is_ok() {
                break;
            }
        }
        self.file.as_ref().map(drop).map_err(Failure::clone)
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.received += bytes.len() as u64;
        progress::report("received", self.received, Some(self.size));
        Paced(self.file.as_ref().map_err(Failure::clone)?).write_all(bytes).map_err(|error| Failure::io(WHAT, error))
    }
}

/// Saves it in the first of these directories that has room.
///
/// # Errors
///
/// Kind `io` if none has; those of the member.
pub async fn save(
    client: &MemberClient,
    directories: &[PathBuf],
    deadline: Instant,
) -> Result<PacedTemporary, Failure> {
    let mut scratch =
        Scratch { directories, file: Err(Failure::io(WHAT, "there is no directory for it")), received: 0, size: 0 };
    stream(client, TransferLimits { deadline, silence: SILENCE }, &mut scratch).await?;
    scratch.file
}
