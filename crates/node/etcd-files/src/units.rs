//! The timers and long-running services among the files. They are enabled after their files are written,
//! and disabled before those are removed.

use crate::params::DesiredFile;
use crate::steps::Step;
use etcd_errors::Failure;
use etcd_os::files;
use etcd_os::systemd::{self, UNITS, Unit};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The actions on units.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct UnitPlan {
    /// The timers to disable before the files change.
    disable: Vec<String>,
    /// The timers that systemd has to forget before they start. It would count from their last run, and start a drill or a
    /// defragmentation at once on all members, outside of its window. A service stops first too, so that it does not
    /// keep its old settings if the run is interrupted after the reload.
    unload: Vec<String>,
    /// What follows the changes of files: the systemctl command, and its unit, if any.
    actions: Vec<(&'static str, Option<String>)>,
}

/// Calls systemctl.
type Systemctl = fn(&[&str]) -> Result<String, Failure>;

/// The schedules that systemd rejects, with the reason. A timer with such a schedule would never run.
pub(crate) fn unreadable(schedules: &BTreeMap<String, String>) -> Vec<String> {
    let wanted = schedules.iter().filter(|(_, time)| !time.is_empty());
    let problem = |(name, time): (&String, &String)| {
        if let Some(unquoted) = sexagesimal(time) {
            let cause = format!("YAML reads {unquoted} without quotes as that number");
            return Some(format!("{name} is {time}, because {cause}: write '{unquoted} UTC', with the quotes"));
        }
        let reason = systemd::read_calendar(time).err()?;
        let next = "see systemd.time(7), for example *-*-* 03:17:00 UTC";
        Some(format!("{name} is not a valid OnCalendar expression ({reason}): {next}"))
    };
    wanted.filter_map(problem).collect()
}

/// The time of day that YAML 1.1 reads as this number, in base 60.
fn sexagesimal(number: &str) -> Option<String> {
    match number.parse::<u32>().ok()? {
        minutes @ 60..1440 => Some(format!("{}:{:02}", minutes / 60, minutes % 60)),
        seconds @ 3600..86_400 => Some(format!("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60)),
        _ => None,
    }
}

/// Plans the actions.
///
/// # Errors
///
/// Returns a failure if systemd does not answer.
pub(crate) fn plan(
    units: &[String],
    files: &[DesiredFile],
    steps: &[Step],
    show: impl FnOnce(&[&str]) -> Result<BTreeMap<String, Unit>, Failure>,
) -> Result<UnitPlan, Failure> {
    let mut plan = UnitPlan::default();
    if units.is_empty() {
        return Ok(plan);
    }
    let is_unit = |path: &Path| path.parent() == Some(Path::new(UNITS));
    let mut changed: Vec<&Path> = steps.iter().map(Step::path).filter(|path| is_unit(path)).collect();
    let present = files.iter().filter(|file| file.present.is_some()).map(|file| file.path.as_path());
    let unchanged = present.filter(|path| is_unit(path) && !changed.contains(path));
    let unchanged: BTreeMap<_, _> = unchanged.filter_map(|path| Some((path.file_name()?.to_str()?, path))).collect();
    let shown = show(&unchanged.keys().copied().chain(units.iter().map(String::as_str)).unique().collect_vec())?;
    // A run may have been interrupted before daemon-reload.
    changed.extend(unchanged.into_iter().filter(|(name, _)| shown[*name].need_daemon_reload).map(|(_, path)| path));
    let is_absent = |unit: &&String| files.iter().any(|file| file.present.is_none() && file.path.ends_with(unit));
    for unit in units.iter().filter(is_absent) {
        if shown[unit].is_enabled() || shown[unit].is_running() || dangling_link(unit).is_some() {
            plan.disable.push(unit.clone());
        }
    }
    if !changed.is_empty() {
        plan.actions.push(("daemon-reload", None));
    }
    for unit in units.iter().filter(|unit| !is_absent(unit)) {
        let active = shown[unit].is_active() || shown[unit].is_restarting();
        if !shown[unit].starts_at_boot() {
            plan.actions.push(("enable", Some(unit.clone())));
        }
        if !active || changed.iter().any(|path| path.ends_with(unit)) {
            plan.actions.push((if active { "restart" } else { "start" }, Some(unit.clone())));
            plan.unload.extend((active || shown[unit].is_enabled()).then(|| unit.clone()));
        }
    }
    Ok(plan)
}

/// What enables a unit whose file was deleted by hand. `systemctl disable` needs that file.
fn dangling_link(unit: &str) -> Option<PathBuf> {
    let links = ["timers.target.wants", "multi-user.target.wants"].map(|wants| Path::new(UNITS).join(wants).join(unit));
    links.into_iter().find(|link| link.is_symlink() && !link.exists())
}

impl UnitPlan {
    /// Runs the actions that precede the changes of files.
    ///
    /// # Errors
    ///
    /// Kind `io`, with the message of systemctl.
    pub(crate) fn before(&self, systemctl: Systemctl) -> Result<(), Failure> {
        for timer in &self.disable {
            if let Some(link) = dangling_link(timer) {
                files::remove(&link).map_err(|error| Failure::io(format_args!("remove {}", link.display()), error))?;
                // Unlike a name, a pattern is no error if systemd has no such unit.
                systemctl(&["stop", &format!("{timer}*")])?;
            } else {
                systemctl(&["disable", "--now", timer])?;
            }
            // Otherwise systemd would still list the service as failed.
            systemctl(&["reset-failed", &Path::new(timer).with_extension("*").to_string_lossy()])?;
        }
        Ok(())
    }

    /// Has systemd forget the timers that start again. Their files are written.
    pub(crate) fn unload(&self, systemctl: Systemctl) -> Result<(), Failure> {
        // The stop comes first, because the others reload the files.
        let mut commands = ["stop", "disable", "enable"].into_iter().cartesian_product(&self.unload);
        commands.try_for_each(|(word, timer)| systemctl(&[word, timer]).map(drop))
    }

    /// Enables the units of several plans, with one reload.
    pub(crate) fn load(plans: &[&Self], systemctl: Systemctl) -> Result<(), Failure> {
        let actions = || plans.iter().flat_map(|plan| &plan.actions);
        let units =
            actions().filter(|(word, _)| *word == "enable").filter_map(|(_, unit)| unit.as_deref()).collect_vec();
        if !units.is_empty() {
            // `enable` reloads too.
            systemctl(&[&["enable"], &units[..]].concat())?;
        } else if actions().any(|(word, _)| *word == "daemon-reload") {
            systemctl(&["daemon-reload"])?;
        }
        Ok(())
    }

    /// Starts or restarts the units.
    pub(crate) fn start(&self, systemctl: Systemctl) -> Result<(), Failure> {
        let mut starting = self.commands().filter(|words| ["start", "restart"].contains(&words[0]));
        starting.try_for_each(|words| systemctl(&words).map(drop))
    }

    fn commands(&self) -> impl Iterator<Item = Vec<&str>> {
        self.actions.iter().map(|(word, unit)| [*word].into_iter().chain(unit.as_deref()).collect())
    }

    /// The actions as strings, for the result.
    pub(crate) fn descriptions(&self) -> Vec<String> {
        let disabled = self.disable.iter().map(|timer| format!("disable {timer}"));
        disabled.chain(self.commands().map(|words| words.join(" "))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::params::{Attributes, Present};
    use test_case::test_case;

    const TIMER: &str = "etcd-backup.timer";

    fn written(name: &str) -> Step {
        let attributes = Attributes { uid: 0, gid: 0, mode: 0o644 };
        Step::WriteFile { path: name.into(), content: Vec::new().into(), attributes, keep_previous: false }
    }

    fn shown(enabled: bool, active: bool, stale: bool) -> Unit {
        Unit {
            unit_file_state: if enabled { "enabled" } else { "disabled" }.into(),
            active_state: if active { "active" } else { "inactive" }.into(),
            need_daemon_reload: stale,
            ..Unit::default()
        }
    }

    /// Plans with a systemd that answers for each unit with `show`.
    fn plan(
        units: &[String],
        files: &[DesiredFile],
        steps: &[Step],
        show: fn(&str) -> Result<Unit, Failure>,
    ) -> Result<UnitPlan, Failure> {
        super::plan(units, files, steps, |names| {
            names.iter().map(|name| Ok(((*name).to_owned(), show(name)?))).collect()
        })
    }

    fn planned(gone: bool, files: &[&str], show: fn(&str) -> Result<Unit, Failure>) -> Vec<String> {
        let steps: Vec<Step> = files.iter().map(|name| written(name)).collect();
        plan(&[TIMER.into()], &if gone { absent() } else { Vec::new() }, &steps, show).unwrap().descriptions()
    }

    fn absent() -> Vec<DesiredFile> {
        let path = format!("{UNITS}/{TIMER}").into();
        vec![DesiredFile { path, present: None, sensitive: false, backup: false }]
    }

    #[test_case(&["/etc/systemd/system/etcd-backup.timer"], |_| Ok(shown(false, false, false)), &["daemon-reload", "enable etcd-backup.timer", "start etcd-backup.timer"]; "new")]
    #[test_case(&["/etc/systemd/system/etcd-backup.timer"], |_| Ok(shown(true, true, false)), &["daemon-reload", "restart etcd-backup.timer"]; "new schedule")]
    #[test_case(&["/etc/systemd/system/etcd-backup.service"], |_| Ok(shown(true, true, false)), &["daemon-reload"]; "new service")]
    #[test_case(&["/etc/etcd/backup.json"], |_| Ok(shown(true, true, false)), &[]; "new configuration")]
    #[test_case(&[], |_| Ok(shown(true, false, false)), &["start etcd-backup.timer"]; "stopped manually")]
    fn timers_are_enabled_and_started(files: &[&str], show: fn(&str) -> Result<Unit, Failure>, wanted: &[&str]) {
        assert_eq!(planned(false, files, show), wanted);
    }

    #[test]
    fn a_timer_that_is_enabled_until_the_next_boot_is_enabled_for_good() {
        let show = |_: &str| Ok(Unit { unit_file_state: "enabled-runtime".into(), ..shown(true, true, false) });
        assert_eq!(planned(false, &[], show), ["enable etcd-backup.timer"]);
    }

    #[test_case("success", &[]; "for new settings")]
    #[test_case("exit-code", &["start etcd-recorder.service"]; "with a failure")]
    fn a_service_has_just_exited(result: &str, wanted: &[&str]) {
        let name = "etcd-recorder.service";
        let unit = Unit { sub_state: "auto-restart".into(), result: result.into(), ..shown(true, false, false) };
        let plan = super::plan(&[name.into()], &[], &[], |_| Ok([(name.into(), unit)].into()));
        assert_eq!(plan.unwrap().descriptions(), wanted);
    }

    /// The previous run was interrupted after it had written the files.
    #[test]
    fn systemd_reloads_files_of_an_interrupted_run() {
        let attributes = Attributes { uid: 0, gid: 0, mode: 0o644 };
        let files = ["etcd-backup.service", TIMER].map(|name| DesiredFile {
            path: format!("{UNITS}/{name}").into(),
            present: Some(Present { content: Vec::new().into(), attributes }),
            sensitive: false,
            backup: false,
        });
        let plan = |show| plan(&[TIMER.into()], &files, &[], show).unwrap().descriptions();
        assert_eq!(plan(|name| Ok(shown(true, true, name == TIMER))), ["daemon-reload", "restart etcd-backup.timer"]);
        assert_eq!(plan(|name| Ok(shown(true, true, name != TIMER))), ["daemon-reload"]);
        assert!(plan(|_| Ok(shown(true, true, false))).is_empty());
    }

    #[test]
    fn an_invalid_schedule_is_reported() {
        let schedules = [("hourly", "*-*-* *:17:00 UTC"), ("none", ""), ("wrong", "every day")];
        let schedules = schedules.map(|(name, time)| (name.to_owned(), time.to_owned())).into();
        let problems = unreadable(&schedules);
        assert_eq!(problems.len(), 1, "{problems:?}");
        assert!(
            problems[0].starts_with("wrong is not a valid OnCalendar expression (")
                && problems[0].contains("every day")
        );
    }

    #[test]
    fn a_time_that_yaml_has_made_a_number_is_named() {
        for (number, time) in [("1410", "23:30"), ("185", "3:05"), ("84605", "23:30:05")] {
            let problems = unreadable(&[("schedule".to_owned(), number.to_owned())].into());
            assert!(problems[0].ends_with(&format!("write '{time} UTC', with the quotes")), "{problems:?}");
        }
    }

    #[test]
    fn timers_are_disabled_before_their_files_are_removed() {
        let files = ["/etc/systemd/system/etcd-backup.timer"];
        assert_eq!(
            planned(true, &files, |_| Ok(shown(true, true, false))),
            ["disable etcd-backup.timer", "daemon-reload"]
        );
        assert!(planned(true, &[], |_| Ok(shown(false, false, false))).is_empty());
        assert_eq!(plan(&[], &[], &[written(files[0])], |_| panic!("unexpected call")).unwrap(), UnitPlan::default());
        let plan = plan(&[TIMER.into()], &absent(), &[], |_| Ok(shown(true, true, false))).unwrap();
        plan.before(|words| {
            let wanted: [&[&str]; 2] = [&["disable", "--now", TIMER], &["reset-failed", "etcd-backup.*"]];
            assert!(wanted.contains(&words), "{words:?}");
            Ok(String::new())
        })
        .unwrap();
        plan.unload(|_| panic!("unexpected call")).unwrap();
        UnitPlan::load(&[&plan], |_| panic!("unexpected call")).unwrap();
        plan.start(|_| panic!("unexpected call")).unwrap();
    }
}
