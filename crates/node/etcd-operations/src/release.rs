//! Installs an etcd release on a host, from an archive or from packages.
//!
//! For archives, it observes the releases on the host ([`observe`]), plans the steps ([`plan`]), unpacks the archive
//! into a temporary directory if it is needed ([`archive`]), and applies the steps ([`apply`]). For packages, it calls
//! the package manager ([`packages`]).

/// Applies the steps of a plan.
mod apply;
/// Unpacks and verifies release archives.
mod archive;
/// The packages of each distribution.
mod distribution;
/// The machine that an executable was built for.
mod elf;
/// The directory of all releases.
mod home;
/// The releases on the host.
mod observe;
/// The failures of package managers.
mod package_error;
/// The distribution's packages.
mod packages;
/// The options.
mod params;
/// Plans the steps.
mod plan;
/// What was installed.
mod report;
/// The steps of a plan.
mod steps;
/// The system user that etcd runs as.
pub(crate) mod user;

pub use params::ReleaseParams;
pub use report::ReleaseReport;

use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use home::ReleaseDirectory;
use std::io;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: ReleaseParams, context: &Context) -> Result<Outcome<ReleaseReport>, Failure> {
    params.check()?;
    if let Some(names) = &params.packages {
        let outcome = packages::run(names, &params, context)?;
        let installed = etcd_host::executable::etcd(&params.binary).filter(|_| params.new_cluster);
        return params
            .check_defect(installed.as_deref().and_then(etcd_local::executable::etcd_version))
            .map(|()| outcome);
    }
    let plan = plan::plan(&params, &observe::observe(&params), None)?;
    params.check_defect(plan.version)?;
    if !context.check_mode && !plan.steps.is_empty() {
        return change(&params);
    }
    // In check mode, an earlier task may only have predicted that it copies the archive.
    if let Some(archive) = params.archive.as_deref().filter(|path| plan.unpacks() && path.exists()) {
        archive::open(archive, params.sha256.as_deref())?;
    }
    Ok(report::of_plan(&params, &plan))
}

/// Changes the host, while no other run does.
fn change(params: &ReleaseParams) -> Result<Outcome<ReleaseReport>, Failure> {
    let failed = |error: io::Error| Failure::io(format_args!("write to {}", params.directory.display()), error);
    let home = ReleaseDirectory::claim(&params.directory).map_err(failed)?;
    let stage = home.stage().map_err(failed)?;
    let observed = observe::observe(params);
    let mut plan = plan::plan(params, &observed, None)?;
    if let Some(archive) = params.archive.as_deref().filter(|_| plan.unpacks()) {
        let release = archive::unpack(archive, params.sha256.as_deref(), &stage.path().join(apply::NEW))?;
        plan = plan::plan(params, &observed, Some(&release))?;
    }
    params.check_defect(plan.version)?;
    apply::apply(&plan.steps, params, stage.path())?;
    Ok(report::of_plan(params, &plan))
}
