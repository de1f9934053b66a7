//! What happens to a data directory: restores, damage, and files that people put there in the hope that etcd starts.

use super::stage::Stage;
use super::{History, Saved};
use crate::salvage::damage::{SECTOR, frames};
use crate::salvage::image::{DB, Image};
use anyhow::Result;
use fastrand::Rng;
use std::path::{Path, PathBuf};

/// Continues a history up to the next stop of etcd. `None` if the restore finds no backup, or if a server on damaged files
/// fails a request, whose outcome the client then does not know.
pub(super) fn go_on(
    mut history: History,
    others: &[History],
    stage: &mut Stage,
    rng: &mut Rng,
) -> Result<Option<History>> {
    match rng.u32(..10) {
        0..3 => {
            let Some(backup) = rng.choice(&history.backups).cloned() else { return Ok(None) };
            stage.restore(&mut history, &backup, rng)?;
        }
        3 => {}
        _ => change(&mut history, others, rng),
    }
    match stage.start(&mut history, rng) {
        Err(error) if error.is::<etcd_client::Error>() && history.ledger.may_have_lost => Ok(None),
        started => started.map(|()| Some(history)),
    }
}

/// Damages the files for the last time, and chooses the backups that the salvage gets.
pub(super) fn end(history: &mut History, others: &[History], rng: &mut Rng) {
    match rng.u32(..10) {
        0..3 => history.events.push("no further damage".to_owned()),
        3..6 => lose_database(history),
        _ => change(history, others, rng),
    }

    let all = std::mem::take(&mut history.backups);
    history.backups = match rng.u32(..5) {
        0 => Vec::new(),
        1 => all,
        2 => Vec::from_iter(all.last().cloned()),
        _ => Vec::from_iter(rng.choice(all)),
    };
    if rng.u32(..12) == 0 {
        history.backups.extend(others[0].backups.first().cloned());
    }
    // Without the log of the restore, nothing shows that a backup was taken back.
    if history.ledger.may_have_lost {
        history.backups.iter().for_each(|saved| history.ledger.mix_with(&saved.ledger));
    }
    let names = history.backups.iter().filter_map(|Saved { path, .. }| path.file_name());
    history.events.push(format!("salvaged with the backups {:?}", Vec::from_iter(names)));
}

fn change(history: &mut History, others: &[History], rng: &mut Rng) {
    let older = rng.choice(&history.copies).cloned();
    let other = &others[rng.usize(..others.len())];
    match (rng.u32(..14), older) {
        (0, _) => lose_database(history),
        (1 | 2, _) => lose(history, "member/wal"),
        (3, _) => lose(history, "member"),
        (4 | 5, _) => cut_log(history, rng),
        (6 | 7, _) => tear_log(history, rng),
        (8..12, Some(older)) => replace(history, &older, "an older copy", rng),
        _ => replace(history, other, &format!("a cluster with the token {}", other.token), rng),
    }
}

fn lose_database(history: &mut History) {
    history.image.0.remove(Path::new(DB));
    history.events.push("the database is deleted".to_owned());
}

fn lose(history: &mut History, dir: &str) {
    history.image.0.retain(|path, _| !path.starts_with(dir));
    history.ledger.may_have_lost = true;
    history.events.push(format!("{dir} is deleted"));
}

/// The last segment, and the start and end of one of its later frames.
fn frame_of_log(image: &Image, rng: &mut Rng) -> Option<(PathBuf, std::ops::Range<usize>)> {
    let path = image.paths("wal").pop()?;
    let frames = frames(&image.0[&path]);
    let frame = rng.choice(frames.get(frames.len().saturating_sub(24).max(8)..)?)?.clone();
    Some((path, frame))
}

fn cut_log(history: &mut History, rng: &mut Rng) {
    let Some((path, frame)) = frame_of_log(&history.image, rng) else { return };
    let (segment, within) = (history.image.file(path), rng.usize(frame.clone()));
    let what = match rng.u32(..3) {
        0 => {
            segment.zero_from(frame.start);
            format!("zeroed from the frame at {}", frame.start)
        }
        1 => {
            segment.truncate(frame.start);
            format!("truncated to the frame at {}", frame.start)
        }
        _ => {
            segment.truncate(within);
            format!("truncated to {within}")
        }
    };
    history.ledger.may_have_lost = true;
    history.events.push(format!("the log is {what}"));
}

/// Zeroes a sector, or all from it on. etcd takes both for a torn write, and repairs the log by truncating it.
fn tear_log(history: &mut History, rng: &mut Rng) {
    let Some((path, frame)) = frame_of_log(&history.image, rng) else { return };
    let (segment, sector, is_last) = (history.image.file(path), frame.end / SECTOR * SECTOR, rng.bool());
    if is_last {
        segment.zero_from(sector);
    } else {
        segment.set(sector, &[0; SECTOR]);
    }
    history.ledger.may_have_lost = true;
    history.events.push(format!("the log is torn at {sector}, {}", if is_last { "to its end" } else { "by a sector" }));
}

/// Puts the database, the log or the raft snapshots of another history in the place of the member's.
fn replace(history: &mut History, donor: &History, whose: &str, rng: &mut Rng) {
    let part = ["member/wal", "member/wal", DB, DB, "member/snap"][rng.usize(..5)];
    let is_part = |path: &Path| path.starts_with(part);
    history.image.0.retain(|path, _| !is_part(path));
    history.image.0.extend(
        donor.image.0.iter().filter(|(path, _)| is_part(path)).map(|(path, file)| (path.clone(), file.clone())),
    );
    history.ledger.mix_with(&donor.ledger);
    if part == "member/wal" {
        history.token.clone_from(&donor.token);
    }
    history.events.push(format!("{part} is replaced with that of {whose}"));
}
