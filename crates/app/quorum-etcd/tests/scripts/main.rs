//! The scripts as users call them: bin/etcd-add and bin/etcd-rm of a checkout or a collection.

#![expect(clippy::unwrap_used, reason = "helpers of tests")]

/// With fake programs of Ansible that record their calls.
mod calls;
/// Where the scripts are called.
mod place;
/// On a terminal: the countdown.
mod terminal;

use place::{INVENTORY, Place, texts};
