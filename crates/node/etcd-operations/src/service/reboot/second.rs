//! Second instances: members of other clusters on the host, such as Kubespray's `etcd-events`. A reboot takes them down too.

use super::params::RebootParams;
use etcd_cluster::guard;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_config::flags;
use etcd_database::member;
use etcd_errors::{Failure, quoted};
use etcd_facts::Instance;
use etcd_facts::reboot::RebootObstacle;
use etcd_host::facts::{self, RunningEtcd};
use etcd_host::instance;
use etcd_local::datadir;
use etcd_os::systemd;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

/// What finds an instance again after the boot.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Identity {
    /// Its unit, or else its data directory.
    pub(super) name: String,
    member_id: u64,
}

pub(super) struct SecondInstance {
    pub(super) identity: Identity,
    running: RunningEtcd,
}

/// The second instances that run, unless the user has waived their protection.
pub(super) fn find(params: &RebootParams) -> Result<Vec<SecondInstance>, Failure> {
    if params.ignore_second_instances {
        return Ok(Vec::new());
    }
    let own = params.stored_id();
    let running = facts::running().map_err(|error| Failure::io("list the processes", error))?;
    let all = running.into_iter().filter_map(SecondInstance::of);
    Ok(all.filter(|found| Some(found.identity.member_id) != own && !found.has_no_spare_member()).collect())
}

/// Why their clusters cannot spare them.
pub(super) async fn obstacles(instances: &[SecondInstance]) -> Result<Vec<RebootObstacle>, Failure> {
    let mut obstacles = Vec::new();
    for instance in instances {
        let name = instance.identity.name.clone();
        obstacles.extend(instance.risk().await?.map(|cause| RebootObstacle::SecondInstance { name, cause }));
    }
    Ok(obstacles)
}

/// Why this one does not serve. None if it does.
pub(super) async fn trouble(params: &RebootParams, wanted: &Identity) -> Result<Option<String>, Failure> {
    let Some(found) = find(params)?.into_iter().find(|found| found.identity.member_id == wanted.member_id) else {
        return Ok(Some("it does not run".to_owned()));
    };
    Ok(match found.cluster().await {
        Ok(view) => view.member(wanted.member_id).filter(|own| !own.health.is_healthy()).map(MemberView::trouble),
        Err(failure) => Some(failure.msg),
    })
}

impl SecondInstance {
    fn of(running: RunningEtcd) -> Option<Self> {
        let member_id = datadir::observe(&running.data_dir, running.wal_dir.as_deref()).identity()?.member_id;
        let name = running.process.unit.clone();
        let name = name.unwrap_or_else(|| format!("the etcd of {}", running.process.data_dir.display()));
        Some(Self { identity: Identity { name, member_id }, running })
    }

    /// No order of reboots keeps a cluster of one or two members serving.
    fn has_no_spare_member(&self) -> bool {
        let members = member::listed(&self.running.data_dir, self.running.wal_dir.as_deref());
        members.is_some_and(|members| members.known().is_some_and(|members| members.len() < 3))
    }

    async fn cluster(&self) -> Result<ClusterView, Failure> {
        let (mut config, _) = flags::split(None, &instance::given(&self.running)?);
        instance::make_absolute(&mut config, &self.running.directory);
        let (session, _) = Box::pin(instance::connect(&mut Instance { config, ..Instance::default() })).await?;
        ClusterView::observe(&session).await
    }

    async fn risk(&self) -> Result<Option<String>, Failure> {
        if let Some(unit) = &self.running.process.unit
            && !systemd::show(unit)?.starts_at_boot()
        {
            let unit = quoted(unit);
            return Ok(Some(format!("it would not start at boot, unless you run there: systemctl enable {unit}")));
        }

        let view = match self.cluster().await {
            Ok(view) => view,
            Err(failure) => return Ok(Some(format!("the state of its members is unknown ({failure})"))),
        };
        let down = guard::other_voters_down(&view, self.identity.member_id);
        let troubles = down.iter().map(|member| member.trouble()).join("; ");
        Ok((!down.is_empty()).then(|| format!("first repair this: {troubles}")))
    }
}
