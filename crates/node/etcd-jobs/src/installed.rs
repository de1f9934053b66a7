//! The jobs that a host has: their files, and the state of their units.

use etcd_facts::{DesiredJob, Job, Jobs, Object, PROGRAM, Presence, Timer};
use etcd_host::mark;
use etcd_os::systemd::{self, Unit};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The settings and units of our jobs, by path. They have no secrets, unlike those of others with the same names.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct InstalledJobs(pub BTreeMap<PathBuf, String>);

impl InstalledJobs {
    /// Reads the files of this host's jobs.
    #[must_use]
    pub fn read() -> Self {
        let paths = Job::ALL.into_iter().flat_map(|job| [job.settings_file(), job.service_file(), job.unit_file()]);
        let ours = paths.filter(|path| mark::is_ours(path));
        let mut files =
            BTreeMap::from_iter(ours.filter_map(|path| Some((path.clone(), std::fs::read_to_string(path).ok()?))));

        if let Some(settings) = crate::earlier::settings(Path::new("/")) {
            files.entry(Job::Autopilot.settings_file()).or_insert_with(|| Value::from(settings).to_string());
        }
        Self(files)
    }

    /// These files, and the inherited ones that the host lacks or cannot read.
    pub(crate) fn or_inherited(&self, inherited: &Self) -> Self {
        let damaged =
            Vec::from_iter(Job::ALL.into_iter().filter(|job| self.settings(*job).is_none()).map(Job::settings_file));
        let mut files = self.0.clone();
        files.retain(|path, _| !(damaged.contains(path) && inherited.0.contains_key(path)));
        Self(inherited.0.clone().into_iter().chain(files).collect())
    }

    /// Whether the job is installed, or was.
    pub(crate) fn has(&self, job: Job) -> bool {
        job.is_among(&self.0)
    }

    /// Whether the job belongs on a host with these files.
    pub(crate) fn gets(&self, desired: &DesiredJob) -> bool {
        match desired.presence {
            Presence::Present => true,
            Presence::Absent => false,
            Presence::AsInstalled | Presence::ByDefault => self.has(desired.job),
        }
    }

    /// The jobs, in which each default one that a member of ours lacks counts as asked for.
    pub(crate) fn with_defaults(&self, jobs: &Jobs, has_other_installer: bool) -> Jobs {
        let mut jobs = jobs.clone();
        for desired in jobs.desired.iter_mut().filter(|desired| desired.presence == Presence::ByDefault) {
            let job = desired.job;
            let is_due = !has_other_installer && !self.has(job) && !self.is_turned_off(job);
            desired.presence = if is_due { Presence::Present } else { Presence::AsInstalled };
        }
        jobs
    }

    /// Whether the host shows that its user does not want a job: by a mask, or by settings that serve only the recorder.
    fn is_turned_off(&self, job: Job) -> bool {
        let base = job.spec().base;
        let only_records = self.0.contains_key(&base.settings_file()) && !self.has(base);
        only_records || job.unit_file().is_symlink()
    }

    /// The job that writes the settings of this base: itself, or without it a service that reads them.
    pub(crate) fn writer(&self, jobs: &Jobs, base: Job) -> Option<Job> {
        let mut staying = jobs.desired.iter().filter(|desired| self.gets(desired)).map(|desired| desired.job);
        staying.find(|job| *job == base || job.is_service() && job.spec().base == base)
    }

    /// The settings of a job. `None` if they are missing or damaged.
    pub(crate) fn settings(&self, job: Job) -> Option<Object> {
        let mut settings: Object = serde_json::from_str(self.0.get(&job.settings_file())?).ok()?;
        etcd_backup_program::upgrade_settings(&mut settings);
        Some(settings)
    }

    /// Where a job writes its metrics, whatever its other settings are.
    pub(crate) fn metrics_dir(&self, job: Job) -> Option<PathBuf> {
        self.settings(job)?.get("metrics_dir")?.as_str().filter(|path| !path.is_empty()).map(PathBuf::from)
    }

    pub(crate) fn schedule(&self, job: Job) -> Option<&str> {
        self.0.get(&job.unit_file())?.lines().find_map(|line| line.strip_prefix("OnCalendar="))
    }
}

/// The units of the jobs that this host has.
#[must_use]
pub fn timers() -> Vec<Timer> {
    let installed = InstalledJobs::read();
    let jobs = Vec::from_iter(Job::ALL.into_iter().filter(|job| installed.has(*job) || is_masked(*job)));
    let names = Vec::from_iter(jobs.iter().flat_map(|job| [job.unit(), job.service()]));
    let shown = systemd::show_all(&Vec::from_iter(names.iter().map(String::as_str)));
    let show = |name: &str| match &shown {
        Ok(units) => units[name].clone(),
        Err(failure) => Unit::unknown(name, failure.clone()),
    };
    jobs.into_iter().map(|job| timer(job, show)).collect()
}

/// A mask has no mark, but the service of its base has.
fn is_masked(job: Job) -> bool {
    job.unit_file().is_symlink() && mark::is_ours(&job.spec().base.service_file())
}

fn timer(job: Job, show: impl Fn(&str) -> Unit) -> Timer {
    let missing = [PROGRAM.into(), job.settings_file()].into_iter().filter(|path| !path.exists());
    let missing = missing.map(|path| path.display().to_string()).collect();
    let timer = show(&job.unit());
    let mut overrides = timer.drop_in_paths.clone();
    overrides.retain(|path| std::fs::read_to_string(path).is_ok_and(|text| has_schedule(&text)));
    Timer { job, timer, service: show(&job.service()), missing, overrides }
}

/// Each key for a time adds one or, if it is empty, deletes those of all keys.
fn has_schedule(drop_in: &str) -> bool {
    let mut keys = drop_in.lines().filter_map(|line| Some(line.split_once('=')?.0.trim()));
    keys.any(|key| key == "OnCalendar" || key.starts_with("On") && key.ends_with("Sec"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn any_time_in_a_drop_in_changes_the_schedule() {
        assert!(has_schedule("[Timer]\nOnCalendar = daily") && has_schedule("[Timer]\nOnUnitActiveSec=\n"));
        assert!(!has_schedule("[Unit]\nOnFailure=mail.service\n[Timer]\nAccuracySec=1s\n# OnCalendar=daily"));
    }

    fn defaults_on(files: &[(PathBuf, &str)], has_other_installer: bool) -> Vec<Presence> {
        let desired = ["backup", "drill"].map(|job| json!({ "job": job, "presence": "by_default", "variables": {} }));
        let installed = InstalledJobs(files.iter().map(|(path, text)| (path.clone(), (*text).to_owned())).collect());
        let jobs =
            installed.with_defaults(&crate::settings::tests::jobs("cluster", json!(desired)), has_other_installer);
        jobs.desired.iter().map(|desired| desired.presence).collect()
    }

    #[test]
    fn only_members_of_ours_get_the_default_jobs_that_they_lack() {
        use Presence::{AsInstalled, Present};
        let settings = Job::Backup.settings_file();
        assert_eq!(defaults_on(&[], false), [Present, Present]);
        assert_eq!(defaults_on(&[], true), [AsInstalled, AsInstalled]);
        assert_eq!(defaults_on(&[(settings.clone(), r#"{"keep": 7}"#)], false), [AsInstalled, Present]);
        assert_eq!(defaults_on(&[(settings, r#"{"scheduled": false}"#)], false), [AsInstalled, AsInstalled]);
    }

    #[test]
    fn the_settings_of_a_joining_host_win_over_inherited_ones() {
        let (settings, timer) = (Job::Backup.settings_file(), Job::Backup.unit_file());
        let own = InstalledJobs([(settings.clone(), r#"{"keep": 7}"#.into())].into());
        let inherited =
            InstalledJobs([(settings, r#"{"keep": 100}"#.into()), (timer, "OnCalendar=daily\n".into())].into());
        let known = own.or_inherited(&inherited);
        assert_eq!(known.settings(Job::Backup).unwrap()["keep"], 7);
        assert_eq!(known.schedule(Job::Backup), Some("daily"));
        let damaged = InstalledJobs([(Job::Backup.settings_file(), r#"{"keep""#.into())].into());
        assert_eq!(damaged.or_inherited(&inherited).settings(Job::Backup).unwrap()["keep"], 100);
    }
}
