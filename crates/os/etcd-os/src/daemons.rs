//! Other programs that run as services of systemd, such as Prometheus, and how they were started.

use crate::process::{Process, flag_values, services, status_field};
use crate::systemd;
use nix::unistd::geteuid;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A running program.
#[derive(Clone, Debug, Default)]
pub struct Daemon {
    /// The process ID.
    pub pid: i32,
    /// The service, such as `prometheus.service`.
    pub unit: String,
    /// The file name of its executable.
    pub program: String,
    /// The path of its executable.
    pub executable: PathBuf,
    /// Its arguments, without the program.
    pub arguments: Vec<String>,
    /// Its environment.
    pub environment: Vec<(String, String)>,
    /// Its working directory.
    pub directory: PathBuf,
    /// Its user and group.
    pub owner: (u32, u32),
    /// Its further groups, separated by commas.
    pub groups: String,
}

/// The services that run one of these programs, in the order of their names. Processes of users and of containers are left out: root must
/// not change the files that their arguments name.
#[must_use]
pub fn named(programs: &[&str]) -> Vec<Daemon> {
    let processes = Process::all().into_iter().flatten();
    let mut found: Vec<Daemon> = processes.filter_map(|process| read(process, programs)).collect();
    found.sort_by(|one, other| one.unit.cmp(&other.unit));
    found
}

fn read(process: Process, programs: &[&str]) -> Option<Daemon> {
    // A package may have been updated since the start.
    let executable =
        PathBuf::from(std::fs::read_link(process.path("exe")).ok()?.to_str()?.trim_end_matches(" (deleted)"));
    let program = executable.file_name()?.to_str().filter(|name| programs.contains(name))?.to_owned();
    let unit = service(&process.text("cgroup")?)?;
    let status = process.text("status")?;
    let field = |name: &str| status_field(&status, name).map(str::split_whitespace);
    let number = |name: &str| field(name)?.next()?.parse::<u32>().ok();
    // The unit may start it through a script.
    let main = systemd::show(&unit).ok()?.main_pid;
    [number("Pid")?, number("PPid")?].contains(&main).then_some(())?;
    Some(Daemon {
        pid: process.pid.cast_signed(),
        unit,
        program,
        executable,
        arguments: process.command().into_iter().skip(1).collect(),
        environment: process.environment()?,
        directory: std::fs::read_link(process.path("cwd")).ok()?,
        owner: (number("Uid")?, number("Gid")?),
        groups: field("Groups")?.collect::<Vec<_>>().join(","),
    })
}

/// The system service of a process, from its control groups.
fn service(cgroups: &str) -> Option<String> {
    services(cgroups).find(|(line, _)| !line.contains("/user.slice/")).map(|(_, name)| name.to_owned())
}

impl Daemon {
    /// The values of a flag, which may have one dash or two, and its value in the same argument or the next.
    #[must_use]
    pub fn flags(&self, name: &str) -> Vec<String> {
        flag_values(&self.arguments, name)
    }

    /// Whether it has a flag without a value.
    #[must_use]
    pub fn has_flag(&self, name: &str) -> bool {
        self.arguments.iter().any(|argument| argument.trim_start_matches('-').trim_end_matches("=true") == name)
    }

    /// Runs a program with the user, the groups, the environment and the directory of this one, so that it can read the same.
    #[must_use]
    pub fn command(&self, program: &Path) -> Command {
        let (uid, gid) = self.owner;
        let mut command = Command::new(program);
        if uid != geteuid().as_raw() {
            command = Command::new(crate::programs::find("setpriv").unwrap_or_else(|| "setpriv".into()));
            command.args([format!("--reuid={uid}"), format!("--regid={gid}")]);
            command.arg(if self.groups.is_empty() {
                "--clear-groups".to_owned()
            } else {
                format!("--groups={}", self.groups)
            });
            command.arg(program);
        }
        // setpriv starts as root.
        let is_for_loader =
            |name: &str| name.starts_with("LD_") || name.starts_with("GCONV") || name == "NOTIFY_SOCKET";
        command.env_clear().envs(self.environment.iter().filter(|(name, _)| !is_for_loader(name)).cloned());
        command.current_dir(&self.directory);
        command
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("0::/system.slice/prometheus.service\n", Some("prometheus.service"))]
    #[test_case("2:cpu:/\n1:name=systemd:/system.slice/vm.service\n0::/\n", Some("vm.service"); "cgroup v1")]
    #[test_case("0::/user.slice/user-1000.slice/user@1000.service/app.slice/p.service\n", None; "of a user")]
    #[test_case("0::/system.slice/docker-1f2e.scope\n", None; "in a container")]
    fn only_system_services_count(cgroups: &str, wanted: Option<&str>) {
        assert_eq!(service(cgroups).as_deref(), wanted);
    }

    #[test]
    fn flags_have_several_forms() {
        let arguments =
            "-rule=a --rule b -rule.templates=c rule=d -agent=true".split(' ').map(ToOwned::to_owned).collect();
        let daemon = Daemon { arguments, ..Daemon::default() };
        assert_eq!(daemon.flags("rule"), ["a", "b"]);
        assert!(daemon.has_flag("agent") && !daemon.has_flag("rule.templates"));
    }
}
