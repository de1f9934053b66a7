//! Asks the destinations for the bases that the recorder takes to be there. That of an idle cluster looks only once an hour.

use crate::config::Config;
use etcd_facts::Job;
use etcd_facts::recorder::RecorderStatus;
use etcd_recording::RecordingFiles;
use etcd_stores::StoreAccess;
use std::sync::mpsc;
use std::time::{Duration, Instant};

/// How long destinations may delay the status.
const PATIENCE: Duration = Duration::from_secs(3);

/// Fills in `has_base` for each destination that answers in time. Each has a thread, because no time limit ends a call to a mount.
pub fn look_for_bases(status: &mut RecorderStatus) {
    let Ok(config) = Config::read(&Job::Recorder.settings_file()) else { return };
    let (sender, answers) = mpsc::channel();
    for (index, shipped) in status.destinations.iter().enumerate().filter(|(_, shipped)| shipped.error.is_none()) {
        let Some(base) = shipped.base.clone() else { continue };
        let (config, place, sender) = (config.clone(), shipped.destination.clone(), sender.clone());
        std::thread::spawn(move || sender.send((index, exists(&config, &place, &base))));
    }

    drop(sender);
    let until = Instant::now() + PATIENCE;
    while let Ok((index, exists)) = answers.recv_timeout(until.saturating_duration_since(Instant::now())) {
        status.destinations[index].has_base = exists;
    }
}

fn exists(config: &Config, place: &str, name: &str) -> Option<bool> {
    let destination = config.copy_to.iter().find(|destination| destination.place.to_string() == place)?;
    let mut store = RecordingFiles::new(
        &config.cluster,
        &destination.place,
        StoreAccess::new(&config.credentials_for(destination).ok()?, PATIENCE),
    )
    .ok()?;
    Some(!store.page(name, "").ok()?.pieces.is_empty())
}
