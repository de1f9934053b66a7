//! The record of the host's member, which is compared with the data before the next start.

use crate::service::params::ServiceParams;
use etcd_errors::Playbook;
use etcd_host::own;
use etcd_host::supervisor::{ProcessPhase, SupervisedState};

/// Whether the record of a running member is missing or outdated. Other members get their record once they serve.
pub(crate) fn is_due(params: &ServiceParams, state: &SupervisedState) -> bool {
    let recorded = || own::read(&own::path(&params.files.config_file)).ok().flatten();
    let due = || own::of(&params.data(), &params.data_dir, params.wal_dir.as_deref());
    state.phase == ProcessPhase::Ready
        && params.files.config_file.is_file()
        && due().is_some_and(|due| recorded().as_ref() != Some(&due))
}

/// Writes the record of a member that serves. Returns a warning if that fails.
pub(crate) fn write(params: &ServiceParams) -> Option<String> {
    let written = own::write(&params.files.config_file, &params.data_dir, params.wal_dir.as_deref());
    let error = written.err()?;
    let path = own::path(&params.files.config_file);
    Some(format!(
        "cannot write {} ({error}): without it, etcd could start at boot while its disk is missing; correct that, then run {} again",
        path.display(),
        Playbook::Etcd.run().limit(&params.host)
    ))
}
