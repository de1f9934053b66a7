//! All that a case asks for, in order: writers, check mode, the run, and the audit.

use crate::bed::Bed;
use crate::case::Case;
use crate::writer::{self, Writer};
use crate::{prediction, run};
use anyhow::{Context, Result};

/// What is audited after a green run.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Audit {
    Nothing,
    Changes,
    All,
}

/// Which steps of a journey run.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Steps {
    /// Those that fit CI's budget.
    Main,
    /// All, each with the whole audit.
    All,
}

/// Returns lines for the log.
pub(crate) fn take(bed: &Bed, case: &Case, audit: Audit, steps: Steps) -> Result<Vec<String>> {
    if case.in_test_all.is_some() && steps != Steps::All {
        return Ok(vec!["this case runs only with STEPS=all".into()]);
    }

    // After a failure, molecule/shared/down ends them.
    let writers: Vec<Writer<'_>> = case.writer.iter().map(|host| Writer { bed, host }).collect();
    writers.iter().try_for_each(|writer| writer.start(&case.connects))?;
    play(bed, case)?;
    let reports = writers.iter().map(Writer::stop).collect::<Result<_>>()?;

    if audit != Audit::Nothing && !case.fails && case.unaudited.is_none() {
        run_audit(bed, case, if steps == Steps::All { Audit::All } else { audit })?;
    }
    Ok(reports)
}

fn play(bed: &Bed, case: &Case) -> Result<()> {
    if !case.predicted {
        return run::checked(bed, case).map(drop);
    }

    let predicted = run::checked(bed, &case.in_check_mode(writer::any_runs(bed)?)).context("in check mode")?;
    let real = run::checked(bed, case)?;
    prediction::compare(case, &predicted, &real)
}

fn run_audit(bed: &Bed, case: &Case, audit: Audit) -> Result<()> {
    let mut command = bed.program("target/debug/etcd-audit", &[]);
    command.args((audit == Audit::Changes).then_some("--changes"));
    command.args(case.pending.then_some("--pending"));
    command.args(case.foreign.then_some("--foreign"));
    command.args(case.unscheduled.iter().map(|job| format!("--unscheduled={job}")));

    // A backtrace would push the findings out of the report.
    command.env("INVENTORY", run::replacing_inventory(bed, case)).env("RUST_LIB_BACKTRACE", "0");
    bed.logged("audit", &mut command)
}
