//! The work of module `etcd_metrics`: the settings, the service and the timer.

use crate::settings::Settings;
use crate::{memory, node_exporter};
use ansible_protocol::{Context, Failure, Fault, Object, Outcome};
use etcd_advice::{Findings, Refusal, refusal, refused};
use etcd_files::Policy;
use etcd_host::mark;
use etcd_host::systemd::{self, systemctl};
use serde::Deserialize;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const SETTINGS: &str = "/etc/etcd/metrics.json";
const PASSWORD: &str = "/etc/etcd/etcd.pass";
const STATUS: &str = "/var/lib/etcd-status";
const SERVICE: &str = "etcd-metrics.service";
const TIMER: &str = "etcd-metrics.timer";

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Params {
    /// The timer runs.
    Present(Wanted),
    /// It is gone, with its metrics.
    Absent {},
}

/// What the timer needs.
#[derive(Debug, Deserialize)]
pub struct Wanted {
    /// Those keys of the settings that follow from the inventory.
    member: Object,
    metrics_dir: Option<PathBuf>,
    node_exporter: Option<String>,
    root_password: String,
    #[serde(default)]
    foreign_files: Policy,
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    // Damaged settings are replaced or deleted.
    let previous = Settings::read(Path::new(SETTINGS)).ok().flatten();
    match params {
        Params::Present(wanted) => install(&wanted, previous.as_ref(), context),
        Params::Absent {} => remove(previous.as_ref(), context),
    }
}

fn install(wanted: &Wanted, previous: Option<&Settings>, context: &Context) -> Result<Outcome, Failure> {
    let settings = wanted.settings()?;
    let values = json!({ "cluster": settings.cluster });
    let mut files = Vec::from_iter(previous.map(Settings::file).filter(|old| *old != settings.file()).map(absent));
    files.push(json!({ "path": "/usr/local/bin/quorum-etcd", "mode": "0755", "executable": true }));
    // Role `etcd` writes the password of its own members, once the cluster has it.
    if settings.observe(Default::default())?.host.unmanaged().is_some() {
        files.push(json!({ "path": PASSWORD, "content": wanted.root_password, "mode": "0600", "sensitive": true }));
    }
    files.push(json!({ "path": SETTINGS, "content": format!("{:#}\n", json!(settings)) }));
    files.extend(
        [SERVICE, TIMER].map(|unit| json!({ "path": unit_file(unit), "template": unit, "template_values": values })),
    );
    let directories = [Path::new("/etc/etcd"), &settings.status_dir, &settings.metrics_dir];
    let directories = directories.map(|path| json!({ "path": path, "preserve": true }));
    let options = json!({
        "directories": directories,
        "files": files,
        "reserved": [settings.file()],
        "units": [TIMER],
        "foreign_files": wanted.foreign_files,
    });
    let outcome = etcd_files::write(options, context)?;
    if !context.check_mode {
        export(&settings, wanted.node_exporter.as_deref())
            .map_err(|failure| failure.with("changed", outcome.changed))?;
    }
    Ok(Outcome { values: Object::new(), ..outcome }.with("path", settings.file()))
}

impl Wanted {
    /// Refuses a host whose metrics would not reach a server.
    fn settings(&self) -> Result<Settings, Failure> {
        let name = self.member.get("member").and_then(Value::as_str).unwrap_or_default();
        let refused = |problem: Refusal| Findings { problems: vec![problem], ..Findings::default() }.report();
        let given = self.metrics_dir.clone().filter(|directory| !directory.as_os_str().is_empty());
        let directory = given.map_or_else(node_exporter::directory, Ok);
        if let Err(cause) = &directory {
            refused(refusal!(NodeExporterMissing, name;
                "on the host of {name}, {cause}; if another collector reads text files there, name its directory in etcd_backup_metrics_dir"))?;
        }
        if let Some(address) = &self.node_exporter
            && let Err(cause) = node_exporter::text_files(address)
        {
            refused(refusal!(NodeExporterMissing, name;
                "node_exporter of {name} serves no text files at http://{address} ({cause}): start it, or set etcd_node_exporter_port to its port, or to 0 if a job of your own scrapes it"))?;
        }
        let mut keys = self.member.clone();
        keys.extend(
            [("password_file", json!(PASSWORD)), ("status_dir", json!(STATUS)), ("metrics_dir", json!(directory.ok()))]
                .map(|(key, value)| (key.to_owned(), value)),
        );
        serde_json::from_value(keys.into())
            .map_err(|error| Failure::invalid_option(format!("member is invalid: {error}")))
    }
}

/// Runs the service now, and checks that node_exporter serves its metrics.
fn export(settings: &Settings, node_exporter: Option<&str>) -> Result<(), Failure> {
    // A run of the timer that has begun may have the old settings.
    if systemctl(&["restart", SERVICE]).is_err() {
        let log = systemd::journal_of_run(SERVICE, &systemd::show(SERVICE)?.invocation_id, 5).join("; ");
        return Err(Failure::new(Fault::Io, format!("{SERVICE} has failed ({log}): correct that, and run this again")));
    }
    let Some(address) = node_exporter else { return Ok(()) };
    let served = node_exporter::text_files(address)
        .map_err(|cause| Failure::io(format!("query node_exporter at {address}"), cause))?;
    if served.contains("\netcd_status_last_run_timestamp_seconds{") {
        return Ok(());
    }
    Err(refused!(NodeExporterMissing;
        "node_exporter at {address} does not serve {}: let it read that directory, or set etcd_backup_metrics_dir to \
         the one that it reads", settings.file().display()))
}

/// The settings go last, because only they know where the metrics are.
fn remove(previous: Option<&Settings>, context: &Context) -> Result<Outcome, Failure> {
    if !context.check_mode {
        for unit in [TIMER, SERVICE].into_iter().filter(|unit| mark::is_ours(&unit_file(unit))) {
            systemctl(&["stop", unit])?;
        }
    }
    let paths = [Path::new(STATUS).join(memory::FILE), unit_file(TIMER), unit_file(SERVICE), SETTINGS.into()];
    let files: Vec<Value> = previous.map(Settings::file).into_iter().chain(paths).map(absent).collect();
    let outcome =
        etcd_files::write(json!({ "files": files, "units": [TIMER], "foreign_files": Policy::Keep }), context)?;
    Ok(Outcome { values: Object::new(), ..outcome })
}

fn unit_file(unit: &str) -> PathBuf {
    Path::new("/etc/systemd/system").join(unit)
}

fn absent(path: PathBuf) -> Value {
    json!({ "path": path, "state": "absent" })
}
