//! The jobs that are scheduled on the host, and the state of their units.

use etcd_facts::{Job, Timer};
use etcd_host::mark;
use etcd_host::systemd::{self, Unit};
use std::path::Path;

/// The directory of their units.
const UNITS: &str = "/etc/systemd/system";
/// The program that their services start.
const PROGRAM: &str = "/usr/local/bin/quorum-etcd";

/// Each job with its unit, its settings, and whether these settings exist only together with its timer.
const JOBS: [(Job, &str, &str, bool); 4] = [
    (Job::Backup, "etcd-backup", "backup.json", true),
    (Job::Drill, "etcd-drill", "backup.json", false),
    (Job::Defrag, "etcd-defrag", "defrag.json", true),
    (Job::Metrics, "etcd-metrics", "metrics.json", true),
];

/// The jobs that have a timer of ours, or had one. Their settings are beside the member's configuration file.
pub(crate) fn observe(config_file: &Path) -> Vec<Timer> {
    let mut timers = Vec::new();
    for (job, name, settings, implies_timer) in JOBS {
        let (timer, settings) = (format!("{name}.timer"), config_file.with_file_name(settings));
        let file = Path::new(UNITS).join(&timer);
        // A mask has no mark, but the service beside it has.
        let is_masked = file.is_symlink() && mark::is_ours(&file.with_extension("service"));
        if !(mark::is_ours(&file) || is_masked || implies_timer && mark::is_ours(&settings)) {
            continue;
        }
        let missing = [Path::new(PROGRAM), &settings].into_iter().filter(|path| !path.exists());
        timers.push(Timer {
            job,
            timer: show(&timer),
            service: show(&format!("{name}.service")),
            missing: missing.map(|path| path.display().to_string()).collect(),
        });
    }
    timers
}

fn show(name: &str) -> etcd_facts::Unit {
    systemd::show(name).unwrap_or_else(|failure| Unit::unknown(name, failure)).into()
}
