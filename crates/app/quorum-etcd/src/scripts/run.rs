//! Runs the plan: the countdown, the playbooks, the exit code.

use crate::complain;
use crate::scripts::action::Action;
use crate::scripts::installation::{Installation, missing_inventories};
use crate::scripts::interrupts::Interrupts;
use crate::scripts::plan::{Plan, Run, plan};
use crate::scripts::report::{self, say};
use crate::scripts::request::Request;
use crate::scripts::{address, inventory};
use etcd_errors::Playbook;
use nix::errno::Errno;
use serde_json::Value;
use std::io::{IsTerminal, Write};
use std::process::Stdio;
use std::time::Duration;

/// The exit code when nothing was run because of wrong arguments, the inventory, or a missing program.
pub(super) const REFUSED: u8 = 2;
/// The exit code after Ctrl-C.
const INTERRUPTED: u8 = 130;

/// The countdown in seconds before the removal of a whole cluster.
const WHOLE: u32 = 5;
/// The countdown in seconds before a change of members.
const MEMBERS: u32 = 3;

/// Carries out the request. Returns the exit code.
///
/// # Errors
///
/// All problems with the arguments, the inventory or the installation. Nothing was run then.
pub(crate) fn run(request: &Request) -> Result<u8, Vec<String>> {
    let installation = Installation::find()?;
    installation.invocation(request).set();
    if request.action == Action::Status {
        return status(&installation, request);
    }
    let listed = list(&installation, request).map_err(|problems| [early_problems(request), problems].concat())?;
    let plan = plan(request, &inventory::read(&listed))?;
    let commands: Vec<String> = plan.runs.iter().map(|run| installation.shown(request, run)).collect();
    say(&report::before(&plan, &commands));

    let interrupts = Interrupts::watch().map_err(trouble("watch for Ctrl-C"))?;
    if !request.yes && !request.is_preview() {
        if std::io::stdin().is_terminal() && std::io::stderr().is_terminal() {
            let mut stop = |second| interrupts.within(second);
            if !count_down(&plan, &mut std::io::stderr(), &mut stop).map_err(trouble("count down"))? {
                complain("\nStopped: nothing was run.");
                return Ok(INTERRUPTED);
            }
        } else if !plan.whole_clusters().is_empty() {
            return Err(vec![report::unattended(&plan)]);
        }
    }

    if let Some(code) = play_all(&installation, request, &plan, &interrupts)? {
        return Ok(code);
    }

    if !request.is_preview() {
        let configure = |words: &[&str]| {
            let words = words.iter().map(ToString::to_string).collect();
            installation.shown(request, &Run { playbook: Playbook::Etcd, words })
        };
        say(&report::after(&plan, &configure));
    }
    Ok(0)
}

/// Runs the playbooks one after another. Returns the exit code if one fails or is not run.
fn play_all(
    installation: &Installation,
    request: &Request,
    plan: &Plan,
    interrupts: &Interrupts,
) -> Result<Option<u8>, Vec<String>> {
    for (done, run) in plan.runs.iter().enumerate() {
        let code = match interrupts.within(Duration::ZERO) {
            Ok(true) => {
                complain(if done == 0 {
                    "Stopped: nothing was run."
                } else {
                    "Stopped: the next command was not run."
                });
                return Ok(Some(INTERRUPTED));
            }
            watched => watched.and_then(|_| interrupts.call(&installation.play(request, run))),
        };
        match code {
            Ok(0) => {}
            Ok(code) => return Ok(Some(code)),
            Err(error) if done == 0 => return Err(trouble("run ansible-playbook")(error)),
            Err(error) => {
                complain(&format!("{}: cannot run the next command: {error}", request.action.name()));
                return Ok(Some(REFUSED));
            }
        }
    }
    Ok(None)
}

/// Runs the playbook that only looks. Ansible finds the hosts.
fn status(installation: &Installation, request: &Request) -> Result<u8, Vec<String>> {
    let problems = [missing_inventories(request), request.options.problems.clone()].concat();
    if !problems.is_empty() {
        return Err(problems);
    }
    let mut words = request.options.words.clone();
    if !request.targets.is_empty() {
        words.extend(["-l".to_owned(), request.targets.join(",")]);
    }

    let interrupts = Interrupts::watch().map_err(trouble("watch for Ctrl-C"))?;
    let run = Run { playbook: Playbook::Status, words };
    interrupts.call(&installation.play(request, &run)).map_err(trouble("run ansible-playbook"))
}

/// The message for an error of the system.
fn trouble(what: &'static str) -> impl FnOnce(Errno) -> Vec<String> {
    move |error| vec![format!("cannot {what}: {error}")]
}

/// Problems that do not depend on the inventory.
fn early_problems(request: &Request) -> Vec<String> {
    let malformed = request.targets.iter().filter(|text| address::is_malformed(text));
    request.options.problems.iter().cloned().chain(malformed.map(|text| address::refusal(text))).collect()
}

/// The inventory, from `ansible-inventory`. Its own messages go to the terminal.
fn list(installation: &Installation, request: &Request) -> Result<Value, Vec<String>> {
    let missing = missing_inventories(request);
    if !missing.is_empty() {
        return Err(missing);
    }
    let output = installation.list(request).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| vec![format!("cannot run ansible-inventory: {error}")])?;
    if !output.status.success() {
        return Err(vec![format!("ansible-inventory cannot read the inventory ({}), see above", output.status)]);
    }
    serde_json::from_slice(&output.stdout).map_err(|error| {
        vec![format!(
            "ansible-inventory --list does not print JSON ({error}): check which program PATH has under this name"
        )]
    })
}

/// Counts down, until `stop` returns true. Returns whether to continue.
fn count_down(
    plan: &Plan,
    out: &mut dyn Write,
    stop: &mut dyn FnMut(Duration) -> Result<bool, Errno>,
) -> Result<bool, Errno> {
    let seconds = if plan.whole_clusters().is_empty() { MEMBERS } else { WHOLE };
    // Errors of a closed terminal are ignored, because Ctrl-C arrives as a signal.
    let _ = write!(out, "{} in {seconds} seconds, Ctrl-C to cancel:", report::warning(plan));
    for left in (1..=seconds).rev() {
        let _ = write!(out, " {left}").and_then(|()| out.flush());
        if stop(Duration::from_secs(1))? {
            return Ok(false);
        }
    }
    let _ = writeln!(out);
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripts::request;

    /// The countdown before the removal of these members, cancelled in the given second. Returns the output, the time, and whether to
    /// continue.
    fn counted(hosts: &str, stopped_in: Option<u64>) -> (String, u64, bool) {
        let listed = serde_json::json!({ "etcd": { "hosts": ["10.10.10.10", "10.10.10.11"] } });
        let request = request::parse("etcd-rm", hosts.split_whitespace().map(Into::into)).unwrap();
        let plan = plan(&request, &inventory::read(&listed)).unwrap();
        let mut screen = Vec::new();
        let mut waited = 0;
        let goes_on = count_down(&plan, &mut screen, &mut |time| {
            waited += time.as_secs();
            Ok(stopped_in == Some(waited))
        });
        (String::from_utf8(screen).unwrap(), waited, goes_on.unwrap())
    }

    #[test]
    fn a_member_has_three_seconds_and_a_cluster_five() {
        let (screen, waited, goes_on) = counted("10.10.10.11", None);
        assert_eq!(screen, "Removing 10.10.10.11 in 3 seconds, Ctrl-C to cancel: 3 2 1\n");
        assert_eq!((waited, goes_on), (3, true));
        let wanted = "REMOVING THE WHOLE CLUSTER etcd in 5 seconds, Ctrl-C to cancel: 5 4 3 2 1\n";
        for whole in ["", "10.10.10.11 10.10.10.10"] {
            assert_eq!(counted(whole, None), (wanted.to_owned(), 5, true));
        }
        let (screen, waited, _) = counted("10.10.10.11 10.10.10.12", None);
        assert_eq!(screen, "Removing 10.10.10.11, 10.10.10.12 in 3 seconds, Ctrl-C to cancel: 3 2 1\n");
        assert_eq!(waited, 3);
    }

    #[test]
    fn it_can_be_cancelled_until_the_last_second() {
        for second in 1..=5 {
            let (screen, waited, goes_on) = counted("", Some(second));
            assert_eq!((waited, goes_on), (second, false));
            assert!(screen.ends_with(&(6 - second).to_string()), "{screen}");
        }
    }

    #[test]
    fn an_error_of_the_countdown_is_returned() {
        let listed = serde_json::json!({ "etcd": { "hosts": ["10.10.10.10"] } });
        let request = request::parse("etcd-rm", std::iter::empty()).unwrap();
        let plan = plan(&request, &inventory::read(&listed)).unwrap();
        assert_eq!(count_down(&plan, &mut Vec::new(), &mut |_| Err(Errno::EBADF)), Err(Errno::EBADF));
    }
}
