//! The host's files and the output of its programs.

use crate::diagnose::DiagnoseRequest;
use etcd_config::file::to_yaml;
use etcd_host::supervisor::{SupervisedState, Supervisor};
use etcd_os::log::Logged;
use etcd_os::programs;
use std::io;

/// The file names with their contents, and with their sources. A source is a path, or a command. `{pid}` is the
/// main process, and other words in braces are options.
pub(crate) const PARTS: [(&str, &str, &[&str]); 10] = [
    ("etcd.conf.txt", "the configuration", &["{config_file}"]),
    ("started.conf.txt", "the configuration that the process was started with", &["{runtime_dir}/etcd.conf"]),
    ("unit.txt", "the unit with its drop-ins, and its state", &["systemctl cat {unit}", "systemctl show {unit}"]),
    (
        "disks.txt",
        "space and mounts, and the member's files",
        &[
            "df -hT",
            "df -i",
            "/proc/mounts",
            "ls -lAR --time-style=full-iso {data_dir}/member",
            "ls -lA --time-style=full-iso {wal_dir}",
        ],
    ),
    (
        "memory.txt",
        "memory and load",
        &["/proc/meminfo", "/proc/loadavg", "/proc/pressure/cpu", "/proc/pressure/io", "/proc/pressure/memory"],
    ),
    ("clock.txt", "the clock, and whether it is synchronized", &["timedatectl", "chronyc tracking"]),
    ("process.txt", "limits and state of the process", &["/proc/{pid}/limits", "/proc/{pid}/status", "/proc/{pid}/io"]),
    (
        "sysctls.txt",
        "settings of the kernel",
        &[
            "/proc/sys/fs/file-nr",
            "/proc/sys/vm/swappiness",
            "/proc/sys/vm/overcommit_memory",
            "/proc/sys/vm/dirty_ratio",
            "/proc/sys/vm/dirty_background_ratio",
            "/proc/sys/net/core/somaxconn",
            "/proc/sys/net/ipv4/tcp_max_syn_backlog",
            "/proc/sys/net/ipv4/ip_local_port_range",
        ],
    ),
    ("network.txt", "addresses, and counters of errors", &["ip -s address", "/proc/net/snmp"]),
    (
        "versions.txt",
        "the versions of etcd, the kernel and the system",
        &["{binary} --version", "/proc/version", "/etc/os-release"],
    ),
];

/// Reads all parts. Those that cannot be read have the reason instead.
pub(crate) fn read(
    params: &DiagnoseRequest,
    supervisor: &dyn Supervisor,
    state: Option<&SupervisedState>,
) -> impl Iterator<Item = (&'static str, String)> {
    let pid = state.and_then(|state| state.pid).unwrap_or_default();
    let config = supervisor.settings(params.data_dir.as_ref()).ok().flatten();
    let etcd = etcd_host::executable::etcd(&params.binary).map(|etcd| etcd.display().to_string());
    let etcd = (config.is_some() && pid != 0).then(|| format!("/proc/{pid}/exe")).or(etcd);
    let mut words = vec![
        ("{binary}", etcd.unwrap_or_else(|| params.binary.clone())),
        ("{unit}", supervisor.unit().to_owned()),
        ("{data_dir}", params.data_dir.clone()),
        ("{config_file}", params.config_file.clone()),
        ("{runtime_dir}", params.runtime_dir.clone()),
        ("{pid}", pid.to_string()),
    ];
    words.extend(params.wal_dir.clone().map(|wal_dir| ("{wal_dir}", wal_dir)));
    // Not the definition itself, whose environment may have secrets.
    let fixed = state.filter(|state| state.configurable().is_err()).zip(config);
    let settings =
        fixed.map(|(state, config)| format!("### {}\n{}", state.header(), to_yaml(&config).unwrap_or_default()));
    PARTS.iter().map(move |(file, _, sources)| {
        if let Some(settings) = settings.as_ref().filter(|_| *sources == ["{config_file}"]) {
            return (*file, settings.clone());
        }
        let mut text = String::new();
        for source in *sources {
            let named =
                |word: &str| words.iter().fold(word.to_owned(), |word, (name, value)| word.replace(name, value));
            let command: Vec<String> = source.split(' ').map(named).collect();
            let output = output(&command).unwrap_or_else(|error| error.to_string().into_bytes());
            text.push_str(&format!("### {}\n{}\n", command.join(" "), String::from_utf8_lossy(&output)));
        }
        (*file, text)
    })
}

/// The content of a file, or what a command prints.
fn output(command: &[String]) -> io::Result<Vec<u8>> {
    if let [path] = command
        && path.starts_with('/')
    {
        return std::fs::read(path);
    }

    // A disk that hangs must not stop the rest.
    let ran = programs::command("timeout").args(["--signal=KILL", "20"]).args(command).logged().output()?;
    Ok([ran.stdout, ran.stderr].concat())
}
