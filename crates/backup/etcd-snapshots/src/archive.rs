//! Finds the one snapshot in a copy, which may be an archive of another tool: a zip, as k3s and RKE2 write it, or a tar, as k0s does.
//!
//! Archives are read as streams, so that one in a bucket needs no disk. The SHA-256 of the snapshot takes the place of their checksums.

/// The entries of a zip.
mod zip;

use crate::tar_entries::BoundedTar;
use crate::unpacking::{Unpacking, too_large};
use etcd_database::packing::{AGE, GZIP, PackedFormat, START, TAR, ZIP, ZSTD};
use etcd_errors::{Failure, listed};
use etcd_facts::key_names::shown;
use etcd_stores::{damaged, layers, peek};
use std::io::Read;
use zip::Zip;

/// How many archives and compressions may be within each other.
const DEPTH: usize = 4;
/// What follows the header of the first page of a bbolt file.
const BOLT_MAGIC: [u8; 4] = 0xED0C_DAED_u32.to_le_bytes();

type Input<'a> = Box<dyn Read + 'a>;

/// A callback that takes the bytes of the snapshot.
pub(crate) type Sink<'s> = dyn FnMut(&mut dyn Read) -> Result<(), Failure> + 's;

struct Search<'a, 's> {
    unpacking: &'a Unpacking<'a>,
    sink: &'a mut Sink<'s>,
    /// The entries that are snapshots, or look like packed ones, each with the result of reading it. The sink gets only the first.
    candidates: Vec<(String, Result<(), Failure>)>,
    /// An entry that has the name of a snapshot, and other content.
    misnamed: Option<String>,
    /// Whether a part of an archive was not searched, because of its size.
    is_too_large: bool,
}

/// Passes on the snapshot in the input, or all of it if it is no archive. What the sink has got counts only if this succeeds.
pub(crate) fn extract(unpacking: &Unpacking<'_>, input: Input<'_>, sink: &mut Sink<'_>) -> Result<(), Failure> {
    let mut search = Search { unpacking, sink, candidates: Vec::new(), misnamed: None, is_too_large: false };
    let searched = search.open(input, None, 0);

    let cause = match search.candidates.len() {
        2.. => {
            let names = Vec::from_iter(search.candidates.iter().map(|(name, _)| name.as_str()));
            format!("this archive has several snapshots, {}: unpack it with tar -xf or unzip, and name one", listed(&names))
        }
        _ if search.is_too_large => too_large(unpacking.max_size),
        // The end of an archive may be lost, and its snapshot sound.
        1 => return search.candidates.swap_remove(0).1,
        0 => searched.map(|()| match search.misnamed {
            Some(name) => format!("its file {name} is not a snapshot of etcd: it does not start with a bbolt database"),
            None => "this archive has no file that ends with .db, or begins like a snapshot: unpack it, and name the snapshot".into(),
        })?,
    };
    Err(unpacking.unreadable(cause))
}

impl Search<'_, '_> {
    /// Searches the whole copy, or its entry with this name.
    fn open(&mut self, input: Input<'_>, name: Option<&str>, depth: usize) -> Result<(), Failure> {
        let unpacking = self.unpacking;
        let (outer, input) = self.peek(input)?;
        let (start, mut input) =
            self.peek(layers(input, unpacking.identity).map_err(|cause| unpacking.unreadable(cause))?)?;

        match (PackedFormat::of(&start), name) {
            (Some(TAR), _) if depth < DEPTH => return self.search_tar(input, depth),
            (Some(ZIP), _) if depth < DEPTH => return self.search_zip(input, depth),
            (Some(GZIP | ZSTD | AGE), _) if depth < DEPTH => return self.open(input, name, depth + 1),
            (Some(packing), _) => {
                let cause = self.unknown_form(packing, PackedFormat::of(&outer).filter(|_| outer != start), name);
                return Err(unpacking.unreadable(cause));
            }
            (None, Some(name)) if !begins_like_database(&start, name) => {
                self.misnamed = Some(name.to_owned());
                return Ok(());
            }
            (None, _) => {}
        }

        let result = if self.candidates.is_empty() { (self.sink)(&mut input) } else { Ok(()) };
        self.candidates.push((name.unwrap_or(unpacking.origin).to_owned(), result));
        Ok(())
    }

    /// The cause and the next step for a form that is not read. `outer` is the one around it.
    fn unknown_form(&self, packing: PackedFormat, outer: Option<PackedFormat>, name: Option<&str>) -> String {
        let (origin, form, then) = (self.unpacking.origin, packing.form, packing.command(""));
        match (name, outer) {
            (Some(name), _) => format!(
                "its file {name} is {form}: unpack the archive with tar -xf or unzip, and then that file: {then}"
            ),
            (None, Some(outer)) => format!("its content is {form}, and it {}", outer.advice(origin)),
            (None, None) => format!("it {}", packing.advice(origin)),
        }
    }

    /// Searches one file of an archive.
    fn visit(&mut self, path: &[u8], content: Input<'_>, depth: usize) -> Result<(), Failure> {
        let name = shown(path);
        let file = name.rsplit('/').next().unwrap_or_default();
        // macOS adds a file ._NAME with the attributes of each. A member keeps what a leader has sent as INDEX.snap.db.
        if file.starts_with("._") || file.ends_with(".snap.db") {
            return Ok(());
        }

        let (start, content) = self.peek(content)?;
        let is_packed =
            PackedFormat::of(&start).is_some() && [".db", "snapshot"].iter().any(|part| file.contains(part));
        if (is_packed || has_database_name(&name) || begins_like_database(&start, &name))
            && let Err(failure) = self.open(content, Some(&name), depth + 1)
        {
            self.candidates.push((name, Err(failure)));
        }
        Ok(())
    }

    fn search_tar(&mut self, input: Input<'_>, depth: usize) -> Result<(), Failure> {
        let mut input = input.take(self.unpacking.max_size);
        let searched = self.visit_all(&mut BoundedTar::new(&mut input), depth);
        self.is_too_large |= input.limit() == 0;
        searched
    }

    fn visit_all(&mut self, archive: &mut BoundedTar<impl Read>, depth: usize) -> Result<(), Failure> {
        let unpacking = self.unpacking;
        for entry in archive.entries().map_err(|error| unpacking.unreadable(damaged(&error)))? {
            let entry = entry.map_err(|error| unpacking.unreadable(damaged(&error)))?;
            let (kind, path) = (entry.header().entry_type(), entry.path_bytes().into_owned());
            if kind.is_file() || kind.is_gnu_sparse() {
                self.visit(&path, Box::new(entry), depth)?;
            }
        }
        Ok(())
    }

    fn search_zip(&mut self, input: Input<'_>, depth: usize) -> Result<(), Failure> {
        let (unpacking, mut zip, mut left) = (self.unpacking, Zip::new(input), self.unpacking.max_size);
        while let Some((path, content)) = zip.next_entry().map_err(|cause| unpacking.unreadable(cause))? {
            let mut content = content.take(left);
            self.visit(&path, Box::new(&mut content), depth)?;
            std::io::copy(&mut content, &mut std::io::sink()).map_err(|error| unpacking.unreadable(damaged(&error)))?;
            left = content.limit();
            if left == 0 {
                self.is_too_large = true;
                break;
            }
        }
        Ok(())
    }

    /// The bytes that tell the form of the input, and all of it.
    fn peek<'i>(&self, input: Input<'i>) -> Result<(Vec<u8>, Input<'i>), Failure> {
        peek(input, START).map_err(|cause| self.unpacking.unreadable(cause))
    }
}

/// A database begins with the number of its first page, 0. If the rest of that page is damaged, its name decides.
fn begins_like_database(start: &[u8], name: &str) -> bool {
    start.starts_with(&[0; 8]) && (start.get(16..20) == Some(&BOLT_MAGIC) || has_database_name(name))
}

fn has_database_name(name: &str) -> bool {
    name.as_bytes().ends_with(b".db") || name.ends_with("snap/db")
}
