//! Proves on hosts that changes of a cluster lose nothing, even if something fails meanwhile. The controller is killed at random moments
//! of a run, and the next run must finish the change. Members join, leave and are replaced while disks, power and networks fail. Hosts
//! have problems for a while. It also proves that snapshots lose nothing: damaged ones are found, the executable is killed while it saves,
//! deletes and restores, and clusters are restored and recovered while controllers are killed and hosts lose power.
//! A virtual machine shows what a real power cut leaves.

use anyhow::{Context, Result, ensure};
use clap::{Arg, ArgAction, Command, value_parser};
use etcd_trial::sequence::step::Hosts;
use kills::Kills;
use situations::Tally;

/// A cluster that only its autopilot looks after.
mod alone;
/// The hosts, and playbook runs on them.
mod bed;
/// Ordinary changes of a cluster with timers and applications.
mod changes;
/// Changes the password of an application, with kills.
mod consuming;
/// Damaged snapshots.
mod corruption;
/// Damage to clusters that are recovered.
mod damage;
/// Evidence of a failure.
mod evidence;
/// Kills calls of the executable.
mod kill;
/// Creates and restarts clusters, with kills.
mod killed;
/// Counts kills by kind.
mod kills;
/// Sequences of members that join and leave.
mod members;
/// The application that must not lose its leader.
mod patroni;
/// Real power cuts, in a virtual machine.
mod power;
/// Recovery of damaged clusters while controllers and hosts fail.
mod recovering;
/// Restores of one member, with kills.
mod restores;
/// Restores of a whole cluster while controllers and hosts fail.
mod restoring;
/// Salvage of damaged data directories.
mod salvaging;
/// Saving and deleting snapshots, with kills.
mod saves;
/// Divides the points among the versions of etcd.
mod shares;
/// Hosts that have a problem for a while.
mod situations;
/// The executable, killed while it saves, deletes and restores.
mod snapshots;
/// Upgrades and downgrades while controllers and hosts fail.
mod upgrading;
/// What the members report about the cluster.
mod view;
/// Queries all members continuously for their data.
mod watching;
/// A client that writes during the campaign.
mod writer;

/// The minimum number of kills on 3.5, 3.6 and 3.7 in a complete campaign.
const ENOUGH: u32 = 100;

fn main() -> Result<()> {
    let text = |name: &'static str| Arg::new(name).long(name).num_args(1);
    let number = |name: &'static str| text(name).value_parser(value_parser!(u64));
    let matches = Command::new("campaign")
        .about("Kills and damages at random: controllers, hosts, the executable, snapshots; and nothing is lost")
        .arg(
            Arg::new("what")
                .value_parser([
                    "create",
                    "restart",
                    "consumers",
                    "changes",
                    "alone",
                    "members",
                    "hosts",
                    "restore",
                    "recover",
                    "upgrade",
                    "corruption",
                    "snapshots",
                    "salvage",
                    "histories",
                    "power",
                ])
                .help("Only this one; all without"),
        )
        .arg(number("points").help(
            "How many of each: moments (20), sequences of members (60), situations of hosts (150), changes and rounds alone (200), times 60 \
             damages to snapshots or 50 to data directories or 50 histories, kills of each kind on each version of etcd, power cuts in 100 writes to a disk",
        ))
        .arg(number("seed").help("Repeats the campaign that printed it, or the sequence"))
        .arg(
            text("from")
                .value_delimiter(',')
                .value_parser(value_parser!(u8).range(1..=i64::from(etcd_trial::sequence::world::HOSTS)))
                .default_value("1,2,3")
                .help("The hosts that are members before the first sequence"),
        )
        .arg(number("skip").default_value("0").help("So many situations of hosts are left out, as were there before"))
        .arg(
            Arg::new("list")
                .long("list")
                .action(ArgAction::SetTrue)
                .help("Only says which situations of hosts there would be"),
        )
        .arg(text("bed").default_value("campaign").help("The name of the hosts' bed"))
        .arg(text("etcd").help(
            "As testbed/hosts knows it; without, restore, recover and hosts happen on 3.5, 3.6 and 3.7 (fewer than 6 \
             points of them on one of these, after the seed), all else that needs hosts on Debian's package",
        ))
        .get_matches();
    let text = |name: &str| matches.get_one::<String>(name).cloned().unwrap_or_default();
    let seed = matches.get_one::<u64>("seed").copied().unwrap_or_else(random);
    let points = |usual: u32| match matches.get_one::<u64>("points") {
        Some(points) => u32::try_from(*points),
        None => Ok(usual),
    };
    let (moments, sequences, situations) = (points(20)?, points(60)?, points(150)?);
    let etcd = matches.get_one::<String>("etcd").map(String::as_str);
    let like_it = etcd.map(|etcd| format!(" --etcd {etcd}")).unwrap_or_default();
    say(&format!("seed {seed}, {moments} moments, {sequences} sequences: --seed {seed}{like_it} repeats them"));
    let what = text("what");
    let wanted = |kind: &str| what.is_empty() || what == kind;
    let mut kills = Kills::default();
    if matches.get_flag("list") {
        shares::of(situations, seed, etcd).iter().for_each(situations::list);
        return Ok(());
    }
    // These need no hosts.
    if wanted("corruption") {
        corruption::run(moments, seed)
            .with_context(|| format!("again: {}", bed::again("corruption", moments, seed)))?;
    }
    if wanted("snapshots") {
        let done = snapshots::run(moments, seed);
        kills += done.with_context(|| format!("again: {}", bed::again("snapshots", moments, seed)))?;
    }
    if wanted("salvage") {
        salvaging::run(moments, seed, etcd)
            .with_context(|| format!("again: {}", bed::again("salvage", moments, seed)))?;
    }
    if wanted("histories") {
        salvaging::run_histories(moments, seed, etcd)
            .with_context(|| format!("again: {}", bed::again("histories", moments, seed)))?;
    }
    let campaign = |etcd: &str| bed::Campaign::new(text("bed"), etcd.to_owned());
    let usual = etcd.unwrap_or("package");
    if wanted("create") {
        let campaign = campaign(usual)?;
        campaign.create(moments, seed).with_context(|| campaign.again("create", moments, seed))?;
    }
    if wanted("restart") {
        let campaign = campaign(usual)?;
        campaign.restart(moments, seed).with_context(|| campaign.again("restart", moments, seed))?;
    }
    if wanted("consumers") {
        let campaign = campaign(usual)?;
        campaign.consume(moments, seed).with_context(|| campaign.again("consumers", moments, seed))?;
    }
    if wanted("upgrade") {
        // It begins with etcd 3.5.
        let campaign = campaign("3.5")?;
        kills += campaign.upgrade(moments, seed).with_context(|| campaign.again("upgrade", moments, seed))?;
    }
    let shared = ["restore", "recover"].into_iter().any(wanted);
    for share in shares::of(moments, seed, etcd).into_iter().filter(|_| shared) {
        let campaign = campaign(&share.etcd)?;
        if wanted("restore") {
            kills += campaign.restore(share.points, share.seed)?;
        }
        if wanted("recover") {
            kills += campaign.recover(share.points, share.seed)?;
        }
    }
    if wanted("members") {
        let from: Hosts = matches.get_many::<u8>("from").into_iter().flatten().copied().collect();
        members::run(&campaign(usual)?, &from, sequences, seed)?;
    }
    if wanted("changes") {
        changes::run(&campaign(usual)?, points(200)?, seed)?;
    }
    if wanted("alone") {
        alone::run(&campaign(usual)?, points(200)?, seed)?;
    }
    if wanted("power") {
        // It installs an archive of etcd 3.6.
        let done = power::run(&campaign("3.6")?, moments, seed);
        done.with_context(|| format!("again: {}", bed::again("power", moments, seed)))?;
    }
    let mut tally = Tally::default();
    if wanted("hosts") {
        let skip = u32::try_from(matches.get_one::<u64>("skip").copied().unwrap_or_default())?;
        for share in shares::after(skip, shares::of(situations, seed, etcd)) {
            situations::run(&campaign(&share.etcd)?, share.points, share.seed, &mut tally)?;
        }
        say(&tally.to_string());
    }
    if shared || wanted("snapshots") || wanted("upgrade") {
        say(&kills.to_string());
    }
    ensure!(tally.failed() == 0, "{} situations of hosts failed: see above", tally.failed());
    let whole = what.is_empty() && etcd.is_none() && !matches.contains_id("points");
    ensure!(
        !whole || kills.total() >= ENOUGH,
        "only {} kills on etcd 3.5, 3.6 and 3.7, and not {ENOUGH}: too much was over before it could be killed, --points 30 has more",
        kills.total()
    );
    Ok(())
}

#[expect(clippy::print_stdout, reason = "a command line tool")]
fn say(line: &str) {
    println!("{line}");
}

fn random() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    u64::from(since.subsec_nanos())
}
