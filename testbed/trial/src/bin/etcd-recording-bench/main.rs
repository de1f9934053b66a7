//! Measures recorders and rebuilds of the staged executable, with etcd 3.6 and MinIO on loopback.

#![expect(clippy::print_stdout, reason = "a command line tool")]

/// A bucket with many objects.
mod aged;
/// What passes to the store.
mod gateway;
/// Writes beside the jobs.
mod jobs;
/// A rebuild beside a replay.
mod rebuilding;
/// What recorders lose and cost.
mod recorders;
/// Three members, their recorders and a bucket.
mod site;

use anyhow::Result;
use clap::{Arg, ArgAction, Command, value_parser};
use std::time::Duration;

const PARTS: [&str; 8] = ["loss", "aged", "throughput", "hash", "jobs", "memory", "rebuild", "idle"];

fn main() -> Result<()> {
    let matches = Command::new("etcd-recording-bench")
        .about("Measures recorders and rebuilds")
        .arg(Arg::new("parts").num_args(1..).value_parser(PARTS).default_values(PARTS).help("What to measure"))
        .arg(
            Arg::new("runs")
                .long("runs")
                .value_parser(value_parser!(u32).range(1..))
                .default_value("5")
                .help("How often"),
        )
        .arg(Arg::new("small").long("small").action(ArgAction::SetTrue).help("Use a tenth of all sizes"))
        .get_matches();
    let (runs, is_small) = (matches.get_one("runs").copied().unwrap_or(1), matches.get_flag("small"));
    let size = if is_small { 100_000 } else { 1_000_000 };
    let period = Duration::from_secs(if is_small { 18 } else { 180 });
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    println!("Recording (etcd 3.6 and MinIO on this machine, medians of {runs} runs):\n");
    println!("| | measured | aim |\n| --- | --- | --- |");
    for part in matches.get_many::<String>("parts").into_iter().flatten() {
        match part.as_str() {
            "loss" => runtime.block_on(recorders::loss(runs)),
            "throughput" => recorders::throughput(is_small, runs),
            "hash" => recorders::hash(&runtime, size, runs),
            "aged" => runtime.block_on(aged::compare(size / 10 * 3, period)),
            "jobs" => jobs::longest_writes(&runtime, size),
            "memory" => recorders::memory(size),
            "rebuild" => runtime.block_on(rebuilding::compare(size, runs)),
            _ => recorders::idle(period),
        }?;
    }
    Ok(())
}

fn row(what: &str, measured: &str, aim: &str) {
    println!("| {what} | {measured} | {aim} |");
}
