//! The first start of a member whose `initial-cluster` no run can change. That lists the members of the day on which its host joined:
//! with those, etcd would fail, or create an empty cluster. Once it has data, it ignores them.

use super::params::Service;
use super::transient::TemporaryEtcd;
use etcd_cluster::connection::Session;
use etcd_cluster::view;
use etcd_errors::{Command, Failure, Playbook, refused};
use etcd_host::supervisor::SupervisedState;
use etcd_local::disk;
use etcd_os::files;
use std::os::unix::fs::chown;

/// Gives the member its data, in one run with the present members.
pub(super) async fn run(service: &Service<'_>, state: &SupervisedState) -> Result<(), Failure> {
    let Some(members) = service.initial_cluster.as_deref().filter(|_| !state.may_run()) else {
        return Err(refused!(DataLost, recover = Playbook::Recover;
            "{} has no data, and {} could create an empty cluster: {recover}",
            service.data_dir.display(), service.supervisor.name()));
    };

    let etcd = service.etcd()?;
    let (user, group) = service.supervisor.owner().unzip();
    disk::make_dir(&service.data_dir, 0o700)?;
    chown(&service.data_dir, user, group).map_err(|error| files::unwritten(&service.data_dir, error))?;

    let mut member = TemporaryEtcd::start(service, &etcd, "join", |config, _| {
        config.insert("initial-cluster".into(), members.into());
        config.insert("initial-cluster-state".into(), "existing".into());
        // A member that replays the log of a young cluster repeats none of its defragmentations, and would raise NOSPACE for all.
        config.insert("quota-backend-bytes".into(), (-1).into());
    })?;

    let session = Session::new(&member.connection(service))?;
    // It answers once it has applied its own announcement, and so all that came before.
    let answered = member.until_ok(&session, async || view::status(&session.connect_any().await?).await).await;
    answered.map(drop).map_err(|failure| {
        let (recover, longer) = (Playbook::Recover, Command::wait_longer());
        let msg =
            format!("the member has not got its data ({failure}): run {recover} again; for a large database: {longer}");
        Failure { msg, ..failure }
    })
}
