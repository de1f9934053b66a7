//! The servers that run on the host, as their arguments describe them.

use crate::ROOT;
use etcd_os::daemons::{self, Daemon};
use itertools::Itertools;
use std::path::{Path, PathBuf};

const PROGRAMS: [&str; 7] =
    ["prometheus", "victoria-metrics", "victoria-metrics-prod", "vmagent", "vmagent-prod", "vmalert", "vmalert-prod"];

/// A server that scrapes targets, evaluates rules, or both.
#[derive(Debug)]
pub(crate) struct Server {
    /// Its unit.
    pub name: String,
    /// `None` for the files on the controller.
    pub daemon: Option<Daemon>,
    /// The file with its scrape jobs.
    pub config: Option<PathBuf>,
    /// Where it reads rules.
    pub rules: Option<Rules>,
    /// The beginning of the URLs of its API.
    pub url: Option<String>,
}

/// The place of a server's rules.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Rules {
    pub directory: PathBuf,
    /// The end of the files' names, such as `.yml`.
    pub suffix: String,
}

/// The servers that can be configured, and what each of the others lacks.
pub(crate) fn discover() -> (Vec<Server>, Vec<String>) {
    daemons::named(&PROGRAMS).into_iter().map(Server::of).partition_result()
}

impl Server {
    /// A configuration of its own in this directory.
    pub(crate) fn on_controller(dir: &Path) -> Self {
        let (config, rules) = (Some(dir.join("prometheus.yml")), Some(Rules::ours(dir)));
        Self { name: "prometheus".to_owned(), daemon: None, config, rules, url: None }
    }

    fn of(daemon: Daemon) -> Result<Self, String> {
        let unit = daemon.unit.clone();
        let last = |name: &str| flags(&daemon, name).pop().filter(|value| !value.is_empty());
        let victoria = |port| url(last("httpListenAddr"), port, last("http.pathPrefix"));
        let (config, rules, url) = match daemon.program.trim_end_matches("-prod") {
            "prometheus" => {
                // Debian's build has another default.
                let usual = if daemon.directory.join("prometheus.yml").exists() { "" } else { "/etc/prometheus/" };
                let is_agent = daemon.has_flag("agent")
                    || daemon.flags("enable-feature").iter().any(|list| list.split(',').any(|one| one == "agent"));
                let external = last("web.external-url")
                    .and_then(|url| Some(url.split_once("://")?.1.split_once('/')?.1.to_owned()));
                (
                    Some(last("config.file").unwrap_or_else(|| format!("{usual}prometheus.yml"))),
                    (!is_agent).then(|| Rules::ours(Path::new(ROOT))),
                    url(last("web.listen-address"), 9090, last("web.route-prefix").or(external)),
                )
            }
            "vmalert" => {
                let patterns = flags(&daemon, "rule");
                let mut patterns = patterns.iter().flat_map(|list| list.split(','));
                let rules = patterns.find_map(|one| Rules::matching(&daemon.directory.join(one)));
                let lack =
                    || format!("{unit} reads no directory of rules: start it with -rule='{ROOT}/rules/*.yml' too");
                (None, Some(rules.ok_or_else(lack)?), victoria(8880))
            }
            program => {
                let file = last("promscrape.config").filter(|file| !file.contains("://"));
                let next = "create one, which may be empty, and start it with -promscrape.config=FILE";
                let lack = || format!("{unit} reads no file of scrape jobs: {next}");
                (Some(file.ok_or_else(lack)?), None, victoria(if program == "vmagent" { 8429 } else { 8428 }))
            }
        };
        let config = config.map(|file| daemon.directory.join(file));
        Ok(Self { name: unit, config, rules, url: Some(url), daemon: Some(daemon) })
    }

    /// The beginning of the URLs that answer queries as its rules make them. `None` for an agent, and for a source that needs TLS.
    pub(crate) fn queries(&self) -> Option<String> {
        let daemon = self.daemon.as_ref()?;
        match daemon.program.trim_end_matches("-prod") {
            "prometheus" => self.url.clone().filter(|_| self.rules.is_some()),
            "victoria-metrics" => self.url.clone(),
            "vmalert" => {
                let source = flags(daemon, "datasource.url").pop()?;
                (source.starts_with("http://") && !source.contains(['@', '?']))
                    .then(|| source.trim_end_matches('/').to_owned())
            }
            _ => None,
        }
    }

    /// Its unit without the type, for the names of files.
    pub(crate) fn stem(&self) -> &str {
        self.name.trim_end_matches(".service")
    }
}

/// VictoriaMetrics can take its flags from the environment too.
fn flags(daemon: &Daemon, name: &str) -> Vec<String> {
    let mut values = daemon.flags(name);
    if values.is_empty() && daemon.has_flag("envflag.enable") {
        let variable = daemon.flags("envflag.prefix").pop().unwrap_or_default() + &name.replace('.', "_");
        values.extend(daemon.environment.iter().filter(|(name, _)| *name == variable).map(|(_, value)| value.clone()));
    }
    values
}

fn url(listens: Option<String>, port: u16, prefix: Option<String>) -> String {
    let listens = listens.unwrap_or_else(|| format!(":{port}"));
    let (host, port) = listens.split(',').next().and_then(|first| first.rsplit_once(':')).unwrap_or_default();
    let host = if ["", "0.0.0.0", "[::]"].contains(&host) { "127.0.0.1" } else { host };
    format!("http://{host}:{port}/{}", prefix.unwrap_or_default().trim_matches('/')).trim_end_matches('/').to_owned()
}

impl Rules {
    fn ours(root: &Path) -> Self {
        Self { directory: root.join("rules"), suffix: ".yml".to_owned() }
    }

    /// The place of files that a pattern such as `/etc/alerts/*.yml` finds.
    fn matching(pattern: &Path) -> Option<Self> {
        let (directory, suffix) = pattern.to_str()?.rsplit_once("/*")?;
        let directory = directory.trim_end_matches("/**");
        let is_plain = |text: &str| !text.contains(['*', '?', '[', '{', ':']);
        (is_plain(directory) && is_plain(suffix) && !suffix.contains('/'))
            .then(|| Self { directory: directory.into(), suffix: suffix.to_owned() })
    }

    /// The file of a cluster.
    pub(crate) fn file(&self, cluster: &str) -> PathBuf {
        self.directory.join(format!("quorum-etcd-{cluster}{}", self.suffix))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn server(line: &str) -> Result<Server, String> {
        let mut words = line.split(' ').map(ToOwned::to_owned);
        let (program, environment) = (words.next().unwrap(), vec![("vm_promscrape_config".into(), "/env.yml".into())]);
        Server::of(Daemon {
            program,
            arguments: words.collect(),
            directory: "/nowhere".into(),
            environment,
            ..Daemon::default()
        })
    }

    #[test_case("prometheus", "/etc/prometheus/prometheus.yml", "http://127.0.0.1:9090"; "of Debian")]
    #[test_case("prometheus --config.file p.yml --web.listen-address=10.0.0.1:1 --web.external-url=https://a/b/", "/nowhere/p.yml", "http://10.0.0.1:1/b"; "behind a proxy")]
    #[test_case("prometheus --web.external-url=https://a/b --web.route-prefix=/", "/etc/prometheus/prometheus.yml", "http://127.0.0.1:9090"; "whose proxy strips the path")]
    #[test_case("vmagent-prod -promscrape.config=/a.yml", "/a.yml", "http://127.0.0.1:8429"; "vmagent")]
    #[test_case("victoria-metrics -envflag.enable -envflag.prefix=vm_ -httpListenAddr=[::]:1", "/env.yml", "http://127.0.0.1:1"; "from the environment")]
    fn arguments_name_the_configuration_and_the_api(line: &str, config: &str, url: &str) {
        let server = server(line).unwrap();
        assert_eq!((server.config, server.url.as_deref()), (Some(config.into()), Some(url)));
    }

    #[test_case("vmalert -rule=/a.yml,/b/*.rules", Some("/b/quorum-etcd-c.rules"); "the second pattern")]
    #[test_case("vmalert -rule /b/**/*.yml", Some("/b/quorum-etcd-c.yml"); "with subdirectories")]
    #[test_case("prometheus --enable-feature=a,agent", None; "an agent")]
    fn rules_go_where_the_server_reads_them(line: &str, wanted: Option<&str>) {
        assert_eq!(server(line).unwrap().rules.map(|rules| rules.file("c")), wanted.map(PathBuf::from));
    }

    #[test_case("victoria-metrics", "-promscrape.config=FILE")]
    #[test_case("vmalert -rule=/a.yml -rule=/*/b.yml", "-rule='/etc/etcd-monitor/rules/*.yml'")]
    fn a_missing_flag_is_named(line: &str, wanted: &str) {
        assert!(server(line).unwrap_err().contains(wanted));
    }
}
