//! One run of a playbook: its preparation, the facts of the hosts around it, and its checks.

use crate::bed::{Bed, read};
use crate::case::Case;
use crate::checks::{self, Observed};
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// The file in the bed's directory with the standard output of the last run.
pub(crate) const OUTPUT: &str = "case.out";
/// The file with the `inventory` of a case. Its commands may edit that before the audit.
const INVENTORY: &str = "case.yml";

/// Runs and checks the case, and returns the standard output of its playbook.
pub(crate) fn checked(bed: &Bed, case: &Case) -> Result<String> {
    let observed = prepare(bed, case).and_then(|()| observe(bed, case));
    let restored = bed.shell("restore", &case.restore);

    // A run that went wrong is the likelier cause, so it is reported first.
    let observed = observed?;
    let problems = checks::problems(case, &observed)?;
    ensure!(problems.is_empty(), "{}\n{}", problems.join("\n"), observed.stderr);
    restored?;

    bed.shell("proves", &case.proves)?;
    Ok(observed.stdout)
}

/// The inventory that replaces the bed's own, for the variable `INVENTORY`. It is empty if there is none.
pub(crate) fn replacing_inventory(bed: &Bed, case: &Case) -> PathBuf {
    if case.alone {
        bed.directory.join(INVENTORY)
    } else if case.inventory_directory {
        bed.directory.join("inventories/prod/")
    } else {
        PathBuf::new()
    }
}

fn prepare(bed: &Bed, case: &Case) -> Result<()> {
    let variables = bed.directory.join("group_vars/etcd");
    for (name, value) in &case.set {
        fs::create_dir_all(&variables)?;
        fs::write(variables.join(format!("{name}.yml")), format!("{name}: {value}\n"))?;
    }

    bed.shell("prepare", &case.prepare)?;

    if let Some(inventory) = &case.inventory {
        fs::write(bed.directory.join(INVENTORY), format!("{inventory}\n"))?;
    }
    Ok(())
}

fn observe(bed: &Bed, case: &Case) -> Result<Observed> {
    let before = facts(bed, case)?;

    let (stdout, stderr) = (bed.directory.join(OUTPUT), bed.directory.join("case.err"));
    let status = playbook(bed, case).stdout(File::create(&stdout)?).stderr(File::create(&stderr)?).status()?;

    let after = facts(bed, case)?;
    fs::write(bed.directory.join("after"), &after)?;

    Ok(Observed {
        exit_code: status.code().with_context(|| format!("the run has ended with {status}"))?,
        stdout: read(&stdout)?,
        stderr: read(&stderr)?,
        doubles_quotes: std::env::var_os("CORE").is_some_and(|core| core == "oldest"),
        before,
        after,
    })
}

fn playbook(bed: &Bed, case: &Case) -> Command {
    let mut play = bed.program("molecule/shared/play", &[]);
    play.arg(case.playbook.as_deref().unwrap_or("etcd.yml"));
    if case.inventory.is_some() {
        play.arg("-i").arg(bed.directory.join(INVENTORY));
    }
    play.args(&case.args);

    let settings: Vec<String> = case.settings.iter().map(assignment).collect();
    play.env("SETTINGS", settings.join(" ")).env("INVENTORY", replacing_inventory(bed, case));
    play
}

fn assignment((name, value): (&String, &Value)) -> String {
    match value {
        Value::String(text) => format!("{name}={text}"),
        other => format!("{name}={other}"),
    }
}

/// One fact a line, if the case compares them.
fn facts(bed: &Bed, case: &Case) -> Result<String> {
    if case.leaves.is_none() {
        return Ok(String::new());
    }

    let options: &[&str] = if case.unasked { &["--unasked"] } else { &[] };
    let state = bed.program("molecule/shared/state", options).stderr(Stdio::inherit()).output()?;
    ensure!(state.status.success(), "molecule/shared/state has ended with {}", state.status);
    Ok(String::from_utf8_lossy(&state.stdout).into_owned())
}
