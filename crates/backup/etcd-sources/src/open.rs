//! Chooses the kind of a source.

use crate::plain::PlainSource;
use crate::recorded::Recorded;
use crate::settings::SourceSettings;
use crate::source::Source;
use crate::stored::Stored;
use etcd_errors::Failure;
use etcd_facts::backup::Form;
use etcd_facts::location::Location;
use std::path::Path;

/// The source in a location that this machine reaches.
///
/// # Errors
///
/// If its place cannot be used, or does not have its timeline.
pub fn open<'a>(location: &Location, settings: &'a SourceSettings) -> Result<Box<dyn Source + 'a>, Failure> {
    let (name, path) = (location.origin(), &location.path);
    Ok(match &location.selection {
        Some(selection) => Box::new(Recorded::open(selection, &location.host, None, settings)?),
        None if location.form == Form::Plain => Box::new(PlainSource::new(path.as_ref(), Some(&name), settings)),
        None => Box::new(Stored::open(path, name, settings)?),
    })
}

/// The source in the file that [`Source::export`] has made on its host.
///
/// # Errors
///
/// If that file cannot be read.
pub fn open_carried<'a>(
    location: &Location,
    file: &Path,
    settings: &'a SourceSettings,
) -> Result<Box<dyn Source + 'a>, Failure> {
    Ok(match &location.selection {
        Some(selection) => Box::new(Recorded::open(selection, &location.host, Some(file), settings)?),
        None => Box::new(Stored::open(&file.to_string_lossy(), location.origin(), settings)?),
    })
}
