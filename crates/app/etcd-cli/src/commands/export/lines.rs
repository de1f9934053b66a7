//! Keys as JSON lines.

use crate::origin::Opened;
use crate::output::inert_json;
use etcd_errors::Failure;
use etcd_facts::encryption::EncryptionKey;
use etcd_sources::{JsonLine, KeyScope};
use std::io::{self, Write};

/// Lines are written when they have so many bytes.
const BUFFER_BYTES: usize = 1 << 16;

/// What was exported.
pub(super) struct Written {
    pub(super) revision: i64,
    pub(super) keys: usize,
}

pub(super) fn write(
    mut opened: Opened<'_>,
    scope: &KeyScope<'_>,
    encryption: &[EncryptionKey],
    mut target: impl Write,
    failed: impl Fn(io::Error) -> Failure,
) -> Result<Written, Failure> {
    let (mut lines, mut keys) = (Vec::new(), 0);
    let revision = opened.source.visit_keys(scope, &opened.scratch, &mut |key, stored| {
        keys += 1;
        JsonLine::decoded(key, &stored, encryption).append_to(&mut lines).map_err(|error| failed(error.into()))?;
        lines.push(b'\n');
        if lines.len() < BUFFER_BYTES { Ok(()) } else { drain(&mut lines, &mut target).map_err(&failed) }
    })?;
    drain(&mut lines, &mut target).and_then(|()| target.flush()).map_err(failed)?;
    Ok(Written { revision, keys })
}

fn drain(lines: &mut Vec<u8>, target: &mut impl Write) -> io::Result<()> {
    target.write_all(inert_json(str::from_utf8(lines).map_err(io::Error::other)?).as_bytes())?;
    lines.clear();
    Ok(())
}
