//! Gives the readers of log and database real files with random changes. No etcd runs, so thousands of cases are cheap.
//!
//! The changes prefer the places that have lengths and the IDs of pages. Some come with a valid checksum, because the readers
//! would not look further otherwise.

use super::Sample;
use super::damage::{PAGE, frames};
use super::image::{Content, DB};
use super::scene::Scene;
use anyhow::{Context as _, Result, ensure};
use crc_fast::{CrcAlgorithm, Digest};
use etcd_salvage::Salvage;
use fastrand::Rng;
use prost::Message;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// A `walpb.Record`.
#[derive(Message)]
struct Record {
    #[prost(int64, required, tag = "1")]
    kind: i64,
    #[prost(uint32, required, tag = "2")]
    crc: u32,
    #[prost(bytes = "vec", tag = "3")]
    data: Vec<u8>,
}

/// Runs so many cases on the first member of a scene.
///
/// # Errors
///
/// When a reader panics, or a result is no valid snapshot.
pub fn run(scene: &Scene, cases: u32, seed: u64) -> Result<()> {
    for case in 0..cases {
        let mut rng = Rng::with_seed(seed.wrapping_add(case.into()));
        let mut sample = Sample::whole(scene);
        sample.members.truncate(1);
        let image = &mut sample.members[0];
        let segment = image.paths("wal").pop().context("no log")?;

        // Reading the zeros after them would take most of the time.
        for path in [segment.clone(), DB.into()] {
            let used = image.file(&path).used().len();
            image.file(path).truncate(used.next_multiple_of(PAGE) + PAGE);
        }
        for _ in 0..rng.usize(1..6) {
            match rng.u32(..6) {
                0 => change_frame(image.file(&segment), &mut rng),
                1 => change_record(image.file(&segment), &mut rng),
                2 => change_meta(image.file(DB), &mut rng),
                _ => change_page(image.file(DB), &mut rng),
            }
        }

        let outcome = catch_unwind(AssertUnwindSafe(|| read(scene, &sample)));
        outcome
            .unwrap_or_else(|_| Err(anyhow::anyhow!("a reader has panicked")))
            .with_context(|| format!("case {case} of seed {seed}"))?;
    }
    Ok(())
}

fn read(scene: &Scene, sample: &Sample) -> Result<()> {
    let dir = tempfile::tempdir()?;
    let (salvage, target) = (sample.write(scene, dir.path())?, dir.path().join("salvaged.db"));
    let _ = (salvage.directories[0].damage(), salvage.directories[0].later_writes(0));

    match (Salvage { etcd: "/bin/false".into(), ..salvage }).write(&target) {
        Ok(report) => {
            let verified = etcd_database::verify(&target, false).map_err(|failure| anyhow::anyhow!(failure.msg))?;
            ensure!(verified.contents.revision == report.revision, "the snapshot is not that of {report}");
        }
        Err(failure) => {
            let is_expected =
                ["/bin/false cannot be run", "no key can be read"].iter().any(|text| failure.msg.starts_with(text));
            ensure!(is_expected, failure.msg);
        }
    }
    Ok(())
}

/// A few bytes of a number that is small, random or extreme.
fn number(rng: &mut Rng) -> Vec<u8> {
    let numbers = [0, 1, rng.u64(..80), rng.u64(..5000), rng.u64(..), u64::MAX, 1 << rng.u32(..64)];
    numbers[rng.usize(..numbers.len())].to_le_bytes()[..1 << rng.u32(..4)].to_vec()
}

fn change_page(db: &mut Content, rng: &mut Rng) {
    let page = rng.usize(..=db.used().len() / PAGE) * PAGE;
    let offset = if rng.bool() { rng.usize(..48) * 2 } else { rng.usize(..PAGE) };
    db.set(page + offset, &number(rng));
}

/// Changes a field of a meta page, and corrects its checksum.
fn change_meta(db: &mut Content, rng: &mut Rng) {
    let meta = rng.usize(..2) * PAGE + 16;
    db.set(meta + 8 * rng.usize(1..7), &number(rng));
    let fnv = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01B3);
    db.set(meta + 56, &db.get(meta, 56).iter().fold(0xCBF2_9CE4_8422_2325, fnv).to_le_bytes());
}

fn change_frame(segment: &mut Content, rng: &mut Rng) {
    if let Some(frame) = rng.choice(frames(segment)) {
        segment.set(frame.start + rng.usize(..24), &number(rng));
    }
}

/// Changes the data of a record, and writes the segment again with valid CRCs.
fn change_record(segment: &mut Content, rng: &mut Rng) {
    let frames = frames(segment);
    let (changed, mut crc, mut bytes) = (rng.usize(..=frames.len()), 0_u32, Vec::new());
    for (position, frame) in frames.into_iter().enumerate() {
        let padding = usize::from(segment.get(frame.start + 7, 1)[0] & 7);
        let Ok(mut record) = Record::decode(segment.get(frame.start + 8, frame.len() - 8 - padding).as_slice()) else {
            break;
        };
        if position == changed {
            let at = rng.usize(..=record.data.len().min(40));
            record.data.splice(at..(at + rng.usize(..3)).min(record.data.len()), number(rng));
        }

        let mut digest = Digest::new_with_init_state(CrcAlgorithm::Crc32Iscsi, u64::from(!crc));
        digest.update(&record.data);
        crc = if position == 0 { record.crc } else { digest.finalize() as u32 };
        let encoded = Record { crc, ..record }.encode_to_vec();
        let padding = encoded.len().next_multiple_of(8) - encoded.len();
        bytes.extend((encoded.len() as u64 | (0x80 | padding as u64) << 56).to_le_bytes());
        bytes.extend([encoded, vec![0; padding]].concat());
    }
    segment.zero_from(0);
    segment.set(0, &bytes);
}
