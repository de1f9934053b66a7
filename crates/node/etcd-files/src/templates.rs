//! The units and scripts that runs write to hosts. Their templates are in `templates/`, and in the table of jobs.

use etcd_errors::quoted;
use etcd_facts::Job;
use minijinja::syntax::SyntaxConfig;
use minijinja::value::Serde;
use minijinja::{Environment, UndefinedBehavior};
use serde_json::Value;

/// The variables that name a proxy. Go sends requests between members, and those of some clients, through any of them.
const PROXIES: &str = "http_proxy https_proxy all_proxy no_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY";

/// For jobs with snapshots. systemd skips these if it lacks the capabilities, as in containers. There is no `PrivateTmp`, because snapshots
/// in `/tmp` would be deleted with the service. What `ProtectSystem` mounts (`/usr`, `/boot`, `/etc`) looks like a mount point, but is
/// read-only, so a copy to it fails instead of being mistaken for one on another disk.
const RESTRICTIONS: &str = "\
UMask=0077
NoNewPrivileges=yes
ProtectSystem=full
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectControlGroups=yes
RestrictSUIDSGID=yes
RestrictRealtime=yes
LockPersonality=yes";

/// The templates that tasks can name.
pub const NAMES: &[&str] = &[
    "etcd.service",
    "etcdctl.sh",
    "etcd-backup.service",
    "etcd-backup.timer",
    "etcd-drill.service",
    "etcd-drill.timer",
    "etcd-autopilot.service",
    "etcd-autopilot.timer",
];

fn source(name: &str) -> Option<&'static str> {
    let mut units =
        Job::ALL.into_iter().flat_map(|job| [(job.service(), job.spec().service), (job.unit(), job.template())]);
    match name {
        "etcd.service" => Some(include_str!("../templates/etcd.service.j2")),
        "etcdctl.sh" => Some(include_str!("../templates/etcdctl.sh.j2")),
        _ => units.find(|(unit, _)| unit == name).map(|(_, source)| source),
    }
}

/// The template of this name with these values.
///
/// # Errors
///
/// There is no such template, or a value is missing.
pub fn render(name: &str, values: &Value) -> Result<String, String> {
    let source = source(name).ok_or_else(|| format!("there is no template {name}"))?;
    let rendered = SyntaxConfig::builder().trim_blocks(true).keep_trailing_newline(true).build().and_then(|syntax| {
        let mut jinja = Environment::empty();
        jinja.set_syntax(syntax);
        jinja.set_undefined_behavior(UndefinedBehavior::Strict);
        jinja.add_global("proxies", PROXIES);
        jinja.add_global("restrictions", RESTRICTIONS);
        jinja.add_global("cert", "/etc/etcd/server.crt");
        jinja.add_global("key", "/etc/etcd/server.key");
        jinja.add_filter("quote", quoted);
        jinja.add_filter("word", |text: String| etcd_host::unit_file::word(&text));
        jinja.render_named_str(name, source, Serde(values))
    });
    rendered.map_err(|error| format!("template {name} cannot be rendered: {error}"))
}

#[cfg(test)]
mod tests {
    use super::{NAMES, render};
    use serde_json::json;

    #[test]
    fn all_templates_render() {
        let values = json!({ "name": "a-1", "cluster": "a", "sandbox": true, "tls": true, "peer_files": true, "authentication": true, "endpoints": "e", "schedule": "daily", "timeout": 1, "metrics_dir": "" });
        for name in NAMES.iter().chain(&["etcd-recorder.service"]) {
            let text = render(name, &values).unwrap();
            assert!(
                text.starts_with("# Managed by quorum.etcd") && text.ends_with('\n') && !text.contains('{'),
                "{text}"
            );
        }
        assert!(render("etcd-backup.timer", &json!({ "cluster": "a" })).unwrap_err().contains("undefined"));
    }

    #[test]
    fn a_directory_stays_one_word() {
        let unit =
            render("etcd-drill.service", &json!({ "cluster": "a", "metrics_dir": "/a b/$c%d\"{{ e }}" })).unwrap();
        assert!(unit.contains("\"$$0\"' \"/a b/$$c%%d\\\"{{ e }}/etcd_drill.prom\"\nTimeoutStartSec"), "{unit}");
    }
}
