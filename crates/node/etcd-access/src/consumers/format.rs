//! The formats of the file that tells a consumer how to reach the cluster.

use crate::consumers::consumer::{Consumer, Endpoints, Format};
use crate::consumers::template;
use etcd_errors::{Failure, Fault};
use etcd_facts::Object;
use etcd_http::address::without_scheme;
use minijinja::context;
use secrecy::ExposeSecret;
use serde::Serialize;
use serde_json::{Value, json};

/// The desired content.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Content {
    /// The whole file.
    Text(String),
    /// Keys of a YAML file that may have others.
    Keys(Object),
}

/// What a consumer needs to know. A value that it does not have is empty.
/// As JSON, it has the keys of the formats `json` and `yaml`.
#[derive(Clone, Serialize)]
pub(crate) struct Values {
    endpoints: Vec<String>,
    ca_file: String,
    cert_file: String,
    key_file: String,
    username: String,
    password: String,
}

const ENV: &str = "\
# Managed by quorum.etcd: the next run overwrites changes.
ETCDCTL_ENDPOINTS={endpoints}
ETCDCTL_CACERT={ca_file}
ETCDCTL_CERT={cert_file}
ETCDCTL_KEY={key_file}
ETCDCTL_USER={'username'}
ETCDCTL_PASSWORD={'password'}
";

const HAPROXY: &str = "\
# Managed by quorum.etcd: the next run overwrites changes.
backend etcd
    mode tcp
";

const CONFD: &str = "\
# Managed by quorum.etcd: the next run overwrites changes.
backend = \"etcdv3\"
nodes = [{\"endpoints\"}]
client_cakeys = {\"ca_file\"}
client_cert = {\"cert_file\"}
client_key = {\"key_file\"}
basic_auth = true # as {username}
username = {\"username\"}
password = {\"password\"}
";

const KUBE_APISERVER: &str = "\
# Managed by quorum.etcd: the next run overwrites changes.
[Service]
Environment=\"ETCD_ARGS=--etcd-servers={endpoints} --etcd-cafile={ca_file} --etcd-certfile={cert_file} --etcd-keyfile={key_file}\"
";

impl Values {
    pub(crate) fn of(consumer: &Consumer, endpoints: &[String], username: String) -> Self {
        let files = consumer.certificate_files().map(|files| files.map(|path| path.display().to_string()));
        let [ca_file, cert_file, key_file] = files.unwrap_or_default();
        let password = consumer.password().map(|password| password.expose_secret().to_owned()).unwrap_or_default();
        let username = if password.is_empty() { String::new() } else { username };
        Self { endpoints: endpoints.to_vec(), ca_file, cert_file, key_file, username, password }
    }

    /// The endpoints without their scheme.
    fn hosts(&self) -> Vec<String> {
        self.endpoints.iter().map(|url| without_scheme(url).to_owned()).collect()
    }

    fn haproxy(&self) -> String {
        // The name of a server may have colons, but no brackets.
        let server = |host: &String| format!("    server {} {host} check\n", host.replace(['[', ']'], ""));
        HAPROXY.to_owned() + &self.hosts().iter().map(server).collect::<String>()
    }

    /// Whether the file has the password in it, which not all formats and templates do.
    pub(crate) fn show_password(&self, file: &Endpoints) -> Result<bool, Failure> {
        let other = Self { password: format!("{}-", self.password), ..self.clone() };
        Ok(!self.password.is_empty() && self.render(file)? != other.render(file)?)
    }

    /// The file in this format.
    pub(crate) fn render(&self, file: &Endpoints) -> Result<Content, Failure> {
        Ok(match file.format {
            Format::Env => self.fill(ENV)?,
            Format::List => self.fill("{endpoints}\n")?,
            Format::Haproxy => Content::Text(self.haproxy()),
            Format::Confd => self.fill(CONFD)?,
            Format::KubeApiserver => self.fill(KUBE_APISERVER)?,
            Format::Template => self.fill(file.content.as_deref().unwrap_or_default())?,
            Format::Json => Content::Text(format!("{:#}\n", Value::Object(given(json!(self))))),
            Format::Yaml => Content::Keys(given(json!(self))),
            Format::Patroni => Content::Keys(given(json!({ "etcd3": self.patroni() }))),
            Format::VipManager => Content::Keys(given(json!({
                "dcs-type": "etcd",
                "dcs-endpoints": self.endpoints,
                "etcd-ca-file": self.ca_file,
                "etcd-cert-file": self.cert_file,
                "etcd-key-file": self.key_file,
                "etcd-user": self.username,
                "etcd-password": self.password,
            }))),
        })
    }

    /// Patroni's section `etcd3`.
    fn patroni(&self) -> Object {
        let secure = self.endpoints.iter().any(|url| url.starts_with("https://"));
        given(json!({
            "hosts": self.hosts(),
            "protocol": if secure { "https" } else { "http" },
            "cacert": self.ca_file,
            "cert": self.cert_file,
            "key": self.key_file,
            "username": self.username,
            "password": self.password,
        }))
    }

    /// Fills in a template, see the documentation of `content`.
    fn fill(&self, template: &str) -> Result<Content, Failure> {
        let list = |value: &String| Vec::from_iter(Some(value.clone()).filter(|value| !value.is_empty()));
        let hosts = self.hosts();
        let members: Vec<_> = self.endpoints.iter().map(list).zip(hosts.iter().map(list)).collect();
        let values = context! {
            members, hosts, endpoints => &self.endpoints, username => list(&self.username), password => list(&self.password),
            ca_file => list(&self.ca_file), cert_file => list(&self.cert_file), key_file => list(&self.key_file),
        };
        template::fill(template, &values)
            .map(Content::Text)
            .map_err(|error| Failure::new(Fault::Internal, format!("cannot fill in the endpoints file: {error}")))
    }
}

/// The entries of a mapping, except those with an empty string.
fn given(mapping: Value) -> Object {
    let Value::Object(entries) = mapping else { return Object::new() };
    entries.into_iter().filter(|(_, value)| value != "").collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use serde::Deserialize;
    use sha2::{Digest, Sha256};
    use test_case::test_case;

    const MEMBERS: [&str; 2] = ["https://10.0.0.1:2379", "https://10.0.0.2:2379"];

    fn render(file: &Value, password: Option<&str>) -> Content {
        let mut consumer = json!({ "name": "app", "hosts": ["a"], "endpoints": file });
        if let Some(password) = password {
            consumer["user"] = json!({ "password": password });
            consumer["certificate"] = json!({ "directory": "/etc/app" });
        }
        let consumer = Consumer::deserialize(&consumer).unwrap();
        Values::of(&consumer, &MEMBERS.map(str::to_owned), "app-00001".to_owned())
            .render(consumer.endpoints.as_ref().unwrap())
            .unwrap()
    }

    fn text(content: Content) -> String {
        match content {
            Content::Text(text) => text,
            Content::Keys(keys) => panic!("{keys:?}"),
        }
    }

    #[test_case("a {endpoints} {x}\n", "a https://10.0.0.1:2379,https://10.0.0.2:2379 {x}\n"; "a list, and other braces")]
    #[test_case("server {host}\n", "server 10.0.0.1:2379\nserver 10.0.0.2:2379\n"; "a line for each member")]
    #[test_case("{host}={\"endpoint\"};", "10.0.0.1:2379=\"https://10.0.0.1:2379\";10.0.0.2:2379=\"https://10.0.0.2:2379\";"; "the same member")]
    #[test_case("nodes = [{\"hosts\"}]", "nodes = [\"10.0.0.1:2379\", \"10.0.0.2:2379\"]"; "a quoted list")]
    #[test_case("a\nuser={username}\nb\n", "a\nb\n"; "a value that does not exist")]
    #[test_case("a\r\n{host} {'ca_file'}\r\n\r\n", "a\r\n\r\n"; "a missing value in a repeated line")]
    #[test_case("{{host", "{{host"; "braces that stay open")]
    #[test_case("{{hosts}}", "{10.0.0.1:2379,10.0.0.2:2379}"; "braces around a value")]
    #[test_case("{ hosts } {\"hosts'} {'} {HOSTS}", "{ hosts } {\"hosts'} {'} {HOSTS}"; "almost a name")]
    #[test_case(" {{ hosts }} {%- endraw %} {# a #}\\n\t\0\n\n", " {{ hosts }} {%- endraw %} {# a #}\\n\t\0\n\n"; "jinja is text")]
    #[test_case("", ""; "nothing")]
    fn templates(template: &str, wanted: &str) {
        assert_eq!(filled(template, None), wanted);
    }

    #[test_case("{password}", "<a&'\"\\{host}{{ 1 }}"; "bare")]
    #[test_case("{\"password\"}", r#""<a&'\"\\{host}{{ 1 }}""#; "for json")]
    #[test_case("{'password'}", r#"'<a&'\''"\{host}{{ 1 }}'"#; "for a shell")]
    #[test_case("{username} {ca_file} {cert_file} {key_file}", "app-00001 /etc/app/ca.crt /etc/app/client.crt /etc/app/client.key"; "the others")]
    fn values_are_only_quoted_as_asked(template: &str, wanted: &str) {
        assert_eq!(filled(template, Some("<a&'\"\\{host}{{ 1 }}")), wanted);
    }

    fn filled(template: &str, password: Option<&str>) -> String {
        text(render(&json!({ "path": "/x", "format": "template", "content": template }), password))
    }

    /// The digest of the output for all templates of up to three of these pieces. Other output would
    /// rewrite users' files, and restart their applications.
    #[test]
    fn the_output_of_templates_never_changes() {
        let texts = ["", "\n", "\r\n", " ä", "{", "}", "{%", "#}", "\"", "'", "\\", "host"];
        let names =
            ["{endpoints}", "{'hosts'}", "{\"hosts\"}", "{endpoint}", "{'host'}", "{key_file}", "{\"password\"}"];
        let pieces = [&texts[..], &names].concat();
        let longer = |starts: Vec<String>| -> Vec<String> {
            starts.iter().flat_map(|start| pieces.iter().map(move |piece| format!("{start}{piece}"))).collect()
        };
        let full = json!({ "name": "app", "hosts": ["a"], "user": { "password": "a 'b\"" }, "certificate": { "directory": "/etc/app" } });
        let consumers = [json!({ "name": "app" }), full].map(|consumer| Consumer::deserialize(&consumer).unwrap());
        let all = consumers.map(|consumer| Values::of(&consumer, &MEMBERS.map(str::to_owned), "app-00001".to_owned()));
        let mut digest = Sha256::new();
        for template in longer(longer(longer(vec![String::new()]))) {
            all.iter().for_each(|values| digest.update(text(values.fill(&template).unwrap()) + "\0"));
        }
        let digest: String = digest.finalize().iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(digest, "7703db4a21de1c887405b45dc74111edadb8b46b289c685de1a00fd33d5f5377");
    }

    #[test]
    fn applications_get_what_they_read() {
        let file = |format: &str| json!({ "path": "/x", "format": format });
        let Content::Keys(keys) = render(&file("patroni"), Some("secret")) else { panic!("no keys") };
        let wanted = json!({ "etcd3": {
            "hosts": ["10.0.0.1:2379", "10.0.0.2:2379"], "protocol": "https", "cacert": "/etc/app/ca.crt",
            "cert": "/etc/app/client.crt", "key": "/etc/app/client.key", "username": "app-00001", "password": "secret",
        } });
        assert_eq!(Value::Object(keys), wanted);
        let haproxy = text(render(&file("haproxy"), None));
        assert!(haproxy.ends_with("    server 10.0.0.2:2379 10.0.0.2:2379 check\n"), "{haproxy}");
    }

    #[test]
    fn haproxy_gets_valid_names_for_ipv6() {
        let consumer = Consumer::deserialize(&json!({ "name": "app" })).unwrap();
        let haproxy = Values::of(&consumer, &["https://[fd00::1]:2379".to_owned()], String::new()).haproxy();
        assert!(haproxy.ends_with("    server fd00::1:2379 [fd00::1]:2379 check\n"), "{haproxy}");
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]
        /// A shell, and therefore systemd, reads the same password.
        #[test]
        fn any_password_survives(password in "[ -~äß]{1,12}") {
            let env = text(render(&json!({ "path": "/x" }), Some(&password)));
            let script = format!("{env}\nprintf %s \"$ETCDCTL_PASSWORD\"");
            let said = std::process::Command::new("/bin/sh").args(["-c", &script]).output().unwrap();
            prop_assert_eq!(String::from_utf8(said.stdout).unwrap(), password.clone());
            let file = json!({ "path": "/x", "format": "template", "content": "p: {\"password\"}" });
            let yaml = text(render(&file, Some(&password)));
            prop_assert_eq!(&etcd_config::file::parse(&yaml).unwrap()["p"], &json!(password));
        }

        #[test]
        fn any_template_can_be_filled(template in "[{}'\"a-z_\n ]{0,40}") {
            let _ = render(&json!({ "path": "/x", "format": "template", "content": template }), None);
        }
    }
}
