//! The units and scripts that runs write to hosts. Their templates are in `templates/`.

use minijinja::syntax::SyntaxConfig;
use minijinja::value::Serde;
use minijinja::{Environment, UndefinedBehavior};
use serde_json::Value;

/// The variables that name a proxy. Go sends requests between members, and those of some clients, through any of them.
pub const PROXIES: &str = "http_proxy https_proxy all_proxy no_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY";

/// For backups and drills. systemd skips these if it lacks the capabilities, as in containers. There is no `PrivateTmp`, because snapshots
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

macro_rules! templates {
    ($($name:literal),*) => {
        /// The names of all templates.
        pub(crate) const NAMES: &[&str] = &[$($name),*];
        const SOURCES: &[&str] = &[$(include_str!(concat!("../templates/", $name, ".j2"))),*];
    };
}

templates!(
    "etcd.service",
    "etcdctl.sh",
    "etcd-backup.service",
    "etcd-backup.timer",
    "etcd-drill.service",
    "etcd-drill.timer",
    "etcd-defrag.service",
    "etcd-defrag.timer",
    "etcd-metrics.service",
    "etcd-metrics.timer"
);

/// The template of this name with these values.
///
/// # Errors
///
/// There is no such template, or a value is missing.
pub fn render(name: &str, values: &Value) -> Result<String, String> {
    let index = NAMES.iter().position(|known| *known == name).ok_or_else(|| format!("there is no template {name}"))?;
    let rendered = SyntaxConfig::builder().trim_blocks(true).keep_trailing_newline(true).build().and_then(|syntax| {
        let mut jinja = Environment::empty();
        jinja.set_syntax(syntax);
        jinja.set_undefined_behavior(UndefinedBehavior::Strict);
        jinja.add_global("proxies", PROXIES);
        jinja.add_global("restrictions", RESTRICTIONS);
        jinja.add_global("cert", "/etc/etcd/server.crt");
        jinja.add_global("key", "/etc/etcd/server.key");
        jinja.add_filter("quote", quote);
        jinja.add_filter("word", word);
        jinja.render_named_str(name, SOURCES[index], Serde(values))
    });
    rendered.map_err(|error| format!("template {name} cannot be rendered: {error}"))
}

/// One word of a shell.
fn quote(text: String) -> String {
    let is_plain = text.chars().all(|letter| letter.is_ascii_alphanumeric() || "/._-".contains(letter));
    if is_plain { text } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// One word of a command in a unit. systemd makes one dollar or percent sign of two.
fn word(text: String) -> String {
    Value::from(text).to_string().replace('$', "$$").replace('%', "%%")
}

#[cfg(test)]
mod tests {
    use super::{NAMES, render};
    use serde_json::json;

    #[test]
    fn all_templates_render() {
        let values = json!({ "name": "a-1", "cluster": "a", "sandbox": true, "tls": true, "peer_files": true, "authentication": true, "endpoints": "e", "schedule": "daily", "timeout": 1, "metrics_dir": "" });
        for name in NAMES {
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
