//! Each member has the timers of the first one. Each installed timer is active, and its service succeeds.

use crate::bed::Bed;
use crate::inventory::Member;
use anyhow::{Context, Result, bail, ensure};

pub(crate) fn check(bed: &Bed, first: &Member, member: &Member) -> Result<()> {
    let on_host = |command: &[&str]| bed.on(&member.host, command);
    let units = on_host(&["ls", "/etc/systemd/system"])?;
    for timer in timers(&bed.on(&first.host, &["ls", "/etc/systemd/system"])?) {
        ensure!(timers(&units).any(|own| own == timer), "it lacks {timer}, which {} has", first.name());
    }
    for timer in timers(&units) {
        for question in ["is-enabled", "is-active"] {
            on_host(&["systemctl", question, timer]).with_context(|| format!("{timer} would not fire"))?;
        }
        let service = timer.replace(".timer", ".service");
        // A defragmentation that fails tries again after ten minutes.
        if on_host(&["timeout", "180", "systemctl", "start", &service]).is_err() {
            bail!("{service} fails:\n{}", on_host(&["journalctl", "--unit", &service, "--lines=10", "--output=cat"])?);
        }
    }
    Ok(())
}

fn timers(units: &str) -> impl Iterator<Item = &str> {
    units.lines().filter(|unit| unit.starts_with("etcd") && unit.ends_with(".timer"))
}
