//! What power cuts and disks do to a data directory: they zero, lose or cut off pages, records and files.

use super::image::{Content, DB, Image};
use super::scene::Past;
use fastrand::Rng;
use std::ops::Range;
use std::path::Path;

/// The size of a page of the database.
pub const PAGE: usize = 4096;
/// What a disk writes, or loses, as a whole.
pub const SECTOR: usize = 512;

/// A damage that was done.
#[derive(Debug)]
pub struct Done {
    /// Its description.
    pub what: String,
    /// Whether the log now ends earlier, and looks as if it had always ended there.
    pub hides_writes: bool,
}

/// Does one damage. `None` if it has changed nothing.
pub fn random(image: &mut Image, past: &Past, rng: &mut Rng) -> Option<Done> {
    let before = image.clone();
    let what = match rng.u32(..20) {
        0..11 => of_database(image, past, rng)?,
        11..19 => of_log(image, rng)?,
        _ => of_snap_file(image, rng)?,
    };

    let segments = |image: &Image| image.paths("wal").iter().map(|path| image.0[path].clone()).collect::<Vec<_>>();
    let hides_writes = segments(image).last().zip(segments(&before).last()).is_some_and(|(now, earlier)| {
        now != earlier && earlier.used().starts_with(now.used()) && ends_with_frame(now, earlier)
    });
    (*image != before).then_some(Done { what, hides_writes })
}

/// Whether what is left of a segment ends where one of its frames did.
fn ends_with_frame(now: &Content, earlier: &Content) -> bool {
    let end = now.used().len();
    frames(earlier)
        .iter()
        .any(|frame| frame.end >= end && earlier.get(end, frame.end - end).iter().all(|byte| *byte == 0))
}

fn of_database(image: &mut Image, past: &Past, rng: &mut Rng) -> Option<String> {
    let db = image.0.get_mut(Path::new(DB))?;
    let pages = db.pages().max(1);
    // A power cut mostly affects what was written last.
    let recent = &past.databases[past.databases.len().saturating_sub(if rng.bool() { 4 } else { usize::MAX })..];
    let earlier = rng.choice(recent)?;
    let changed: Vec<usize> =
        (0..pages).filter(|page| db.get(page * PAGE, PAGE) != earlier.get(page * PAGE, PAGE)).collect();
    let page = rng.choice(&changed).copied().filter(|_| rng.bool()).unwrap_or_else(|| rng.usize(..pages));

    match rng.u32(..14) {
        0..3 => {
            db.set(page * PAGE, &[0; PAGE]);
            Some(format!("page {page} zeroed"))
        }
        3 => {
            let offset = page * PAGE + rng.usize(..PAGE / SECTOR) * SECTOR;
            db.set(offset, &[0; SECTOR]);
            Some(format!("the sector at {offset} of the database zeroed"))
        }
        4..9 => {
            let count = if rng.bool() { 1 } else { rng.usize(2..6) };
            let stale = rng.choose_multiple(changed, count);
            stale.iter().for_each(|page| db.set(page * PAGE, &earlier.get(page * PAGE, PAGE)));
            Some(format!("pages {stale:?} stale"))
        }
        9 => {
            let (first, count) = rng.choice([(0, 1), (1, 1), (0, 2)])?;
            db.set(first * PAGE, &vec![0; count * PAGE]);
            Some(format!("{count} meta pages zeroed, from {first}"))
        }
        10 | 11 => {
            db.clone_from(earlier);
            Some("the database stale".to_owned())
        }
        12 => {
            let length = rng.usize(..pages * PAGE);
            db.truncate(length);
            Some(format!("the database truncated to {length}"))
        }
        _ => image.0.remove(Path::new(DB)).map(|_| "the database deleted".to_owned()),
    }
}

fn of_log(image: &mut Image, rng: &mut Rng) -> Option<String> {
    let paths = image.paths("wal");
    let path = if rng.bool() { paths.last() } else { rng.choice(&paths) }?;
    let segment = image.file(path);
    let frames = frames(segment);
    let last_few = &frames[frames.len().saturating_sub(if rng.bool() { 6 } else { usize::MAX })..];
    let frame = rng.choice(last_few)?.clone();
    let within = rng.usize(frame.clone());

    let what = match rng.u32(..10) {
        0..3 => {
            segment.set(within, &[0; 32]);
            format!("32 bytes zeroed at {within}")
        }
        3 => {
            segment.set(frame.start, &[0; 8]);
            format!("the length at {} zeroed", frame.start)
        }
        4 | 5 => {
            let size = rng.choice([SECTOR, PAGE])?;
            segment.set(within / size * size, &vec![0; size]);
            format!("{size} bytes zeroed at {}", within / size * size)
        }
        6 | 7 => {
            let end = if rng.bool() { frame.start } else { within / SECTOR * SECTOR };
            segment.zero_from(end);
            format!("stale from {end} on")
        }
        8 => {
            let length = if rng.bool() { frame.start } else { within };
            segment.truncate(length);
            format!("truncated to {length}")
        }
        _ => image.0.remove(path).map(|_| "deleted".to_owned())?,
    };
    Some(format!("{}: {what}", path.display()))
}

fn of_snap_file(image: &mut Image, rng: &mut Rng) -> Option<String> {
    let path = image.paths("snap").pop()?;
    let length = rng.usize(..=image.file(&path).used().len());
    match rng.u32(..3) {
        0 => image.file(&path).zero_from(length),
        1 => image.file(&path).truncate(length),
        _ => drop(image.0.remove(&path)),
    }
    Some(format!("{} damaged", path.display()))
}

/// The frames of a segment, up to its first damaged length.
#[must_use]
pub fn frames(segment: &Content) -> Vec<Range<usize>> {
    let (mut frames, mut start) = (Vec::new(), 0);
    while let [a, b, c, d, 0, 0, 0, padding] = segment.get(start, 8)[..]
        && let length @ 1.. = u32::from_le_bytes([a, b, c, d]) as usize
        && length < 4 << 20
    {
        let end = start + 8 + length + usize::from(padding & 7);
        frames.push(start..end);
        start = end;
    }
    frames
}
