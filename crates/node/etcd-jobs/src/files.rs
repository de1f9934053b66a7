//! The files and units of a job, by its row of the table. Pure.

use crate::autopilot;
use crate::installed::InstalledJobs;
use crate::settings::Settings;
use etcd_errors::Failure;
use etcd_facts::autopilot::DEFRAG_METRICS;
use etcd_facts::{Directory, File, Job, Policy};
use etcd_files::FilesRequest;
use etcd_files::templates::render;
use serde_json::json;
use std::path::{Path, PathBuf};

/// The files of a job that is installed. `text` is the content of its settings.
pub(crate) fn present(
    job: Job,
    settings: &Settings,
    text: String,
    installed: &InstalledJobs,
) -> Result<FilesRequest, Failure> {
    let mut reserved = metrics(job, settings.values.metrics_dir.as_deref());
    reserved.retain(|file| job != Job::Autopilot || autopilot::writes(&settings.values, file));
    let mut set = FilesRequest { units: vec![job.unit()], reserved, ..FilesRequest::default() };
    let mut values = json!(settings.keys);
    values["schedule"] = json!(settings.schedule);
    // The limit of the service: three members, one after the other, and their waits.
    values["timeout"] = json!(settings.values.timeout.unwrap_or_default().saturating_mul(3).saturating_add(300));
    if settings.is_writer {
        add_directory(&mut set, Some("/etc/etcd".into()), "0755");
        add_directory(&mut set, settings.values.status_dir.clone(), "0755");
        add_directory(&mut set, settings.values.dir.clone(), "0700");
    }
    // Old metrics would raise alerts for ever.
    let former = metrics(job, installed.metrics_dir(job).as_deref());
    set.files.extend(former.into_iter().filter(|file| !set.reserved.contains(file)).map(File::absent));
    set.files.extend(settings.is_writer.then(|| File::text(job.settings_file(), text)));
    let services = timed(job).map(|owned| (owned.service(), owned.service_file()));
    for (unit, file) in services.chain([(job.unit(), job.unit_file())]) {
        set.files.push(File::text(file, render(&unit, &values).map_err(Failure::invalid_option)?));
    }
    Ok(set)
}

pub(crate) fn add_directory(set: &mut FilesRequest, path: Option<PathBuf>, mode: &str) {
    let new = path.filter(|path| set.directories.iter().all(|known| known.path != *path));
    set.directories.extend(new.map(|path| Directory::new(path, "root", mode).preserved()));
}

/// The files of a job that is removed. Snapshots and recordings stay.
/// The settings go last, because only they know where the metrics are.
pub(crate) fn absent(job: Job, installed: &InstalledJobs, with_settings: bool) -> FilesRequest {
    let mut paths = metrics(job, installed.metrics_dir(job).as_deref());
    paths.extend(job.owned().flat_map(|owned| owned.spec().records).map(PathBuf::from));
    if job.is_base() && !with_settings && !installed.has(job) {
        // They are from drills of the recording.
        paths.clear();
    }

    paths.push(job.unit_file());
    paths.extend(timed(job).map(Job::service_file));
    paths.extend(with_settings.then(|| job.settings_file()));
    let files = paths.into_iter().map(File::absent).collect();
    FilesRequest { files, units: vec![job.unit()], foreign_files: Policy::Keep, ..FilesRequest::default() }
}

/// The jobs that it owns, and whose service a timer starts.
fn timed(job: Job) -> impl Iterator<Item = Job> {
    job.owned().filter(|owned| !owned.is_service())
}

/// The files with the metrics of the jobs that it owns.
fn metrics(job: Job, directory: Option<&Path>) -> Vec<PathBuf> {
    let names = job.owned().map(|owned| owned.spec().metrics).chain((job == Job::Autopilot).then_some(DEFRAG_METRICS));
    names.filter_map(|name| Some(directory?.join(name))).collect()
}
