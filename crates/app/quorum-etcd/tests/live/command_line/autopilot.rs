//! The autopilot by endpoint: what it repairs, and what it tells. The scenario `autopilot` has the members of hosts.

use super::Shell;
use super::health::alter_value;
use etcd_testbed::{Alertmanager, Cluster, Options, Receiver, Version, wait_for};
use serde_json::{Value, json};
use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};

/// A hundredth of the quota, in bytes.
const PERCENT: i64 = 200_000;
const RUN: &str = "quorum-etcd autopilot --name shop --state-dir state --receivers receivers.yml";

/// A cluster with a small quota, whose autopilot has a receiver of JSON and a heartbeat.
struct Site {
    cluster: Cluster,
    shell: Shell,
    receiver: Receiver,
}

impl Site {
    fn new(version: Version, members: usize) -> Self {
        let config = vec![("quota-backend-bytes", (100 * PERCENT).to_string())];
        let cluster = Cluster::start(version, members, Options { config, ..Options::default() });
        let site = Self { shell: Shell::at(&cluster), cluster, receiver: Receiver::start(Ipv4Addr::LOCALHOST.into()) };
        site.notify(&json!([{ "url": site.receiver.url("SECRET"), "format": "json" }]));
        site.shell.ok(&format!("head -c {} /dev/zero | tr '\\0' v >value", PERCENT / 10));
        site
    }

    fn notify(&self, receivers: &Value) {
        let variables = json!({ "etcd_notify": receivers, "etcd_heartbeat_url": self.receiver.url("beat") });
        std::fs::write(self.shell.path("receivers.yml"), variables.to_string()).unwrap();
    }

    /// Puts that many percent of the quota, each in one revision, or fewer if it is used up. The key may have `$n`. It gets ten endings,
    /// because each write of a large value leaves several unused copies of it.
    fn write(&self, key: &str, percent: u8) {
        let puts = format!(r#"echo; printf "put %s $(<value)\n" {key}-{{0..9}}; echo; echo"#);
        self.shell.ok(&format!("for n in $(seq {percent}); do ({puts}) | etcdctl txn || break; done; sleep 0.3"));
    }

    /// Runs the autopilot, and returns its messages as `EVENT CODES`, each with its text.
    #[track_caller]
    fn minute(&self) -> Vec<(String, String)> {
        let ran = self.shell.run(RUN);
        assert!(ran.code == 0 && !ran.err.contains("SECRET"), "{ran:?}");

        let summary = |message: Value| {
            let field = |name| {
                Vec::from_iter(message["findings"].as_array().unwrap().iter().map(|one| one[name].as_str().unwrap()))
            };
            assert_eq!(message["cluster"], "shop");
            (format!("{} {}", message["event"].as_str().unwrap(), field("code").join(" ")), field("message").join("\n"))
        };
        self.receiver
            .take("SECRET")
            .iter()
            .map(|request| summary(serde_json::from_str(&request.body).unwrap()))
            .collect()
    }

    #[track_caller]
    fn events(&self) -> Vec<String> {
        self.minute().into_iter().map(|(event, _)| event).collect()
    }

    /// The percentage of the quota that the largest database has.
    fn fullest(&self) -> i64 {
        let statuses = self.shell.json("etcdctl endpoint status -w json");
        statuses
            .as_array()
            .unwrap()
            .iter()
            .map(|one| one["Status"]["dbSize"].as_i64().unwrap() / PERCENT)
            .max()
            .unwrap()
    }

    fn has_revision(&self, revision: i64) -> bool {
        self.shell.run(&format!("etcdctl get x --rev {revision}")).code == 0
    }

    fn has_alarm(&self) -> bool {
        self.shell.ok("etcdctl alarm list").contains("NOSPACE")
    }
}

const NONE: [&str; 0] = [];

#[test]
fn an_idle_cluster_keeps_its_revision_and_calls_only_the_heartbeat() {
    let site = Site::new(Version::Debian, 1);
    let revision = site.shell.revision();
    assert_eq!([site.events(), site.events()].concat(), NONE);
    assert_eq!((site.shell.revision(), site.receiver.take("beat").len()), (revision, 2));
    assert_eq!(site.shell.run(RUN).err, "");
}

#[test]
fn nospace_ends_after_a_snapshot_and_a_compaction_that_keeps_the_newest_revisions_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let site = Site::new(version, 3);
        site.write("/hot", 120);
        let (newest, keys) = (site.shell.revision(), site.shell.keys());
        assert!(site.has_alarm());
        site.shell.ok(&format!("{RUN} --observe"));
        assert!(site.has_alarm() && site.receiver.take("beat").is_empty());

        let messages = site.minute();
        assert_eq!(
            Vec::from_iter(messages.iter().map(|(event, _)| event)),
            ["firing alarms", "repaired space", "resolved alarms"]
        );
        assert_eq!(messages[1].1.matches("defragmented").count(), 3, "{messages:?}");
        assert!(!site.has_alarm() && site.fullest() < 50 && site.shell.keys() == keys);
        assert!(site.has_revision(newest - 25) && !site.has_revision(2));
        site.shell.ok("quorum-etcd get /hot-0 --from state/compacted/*.db --at 2 >old; cmp old value; etcdctl put a b");
        assert_eq!(site.events(), NONE);
    }
}

#[test]
fn churn_never_meets_nospace_and_a_single_member_is_not_paused() {
    let site = Site::new(Version::Debian, 1);
    let mut messages = Vec::new();
    for _ in 0..16 {
        site.write("/hot", 10);
        assert!(!site.has_alarm(), "{messages:?}");
        messages.extend(site.minute().into_iter().filter(|(event, _)| event == "repaired space"));
    }
    assert!(messages.len() >= 2 && messages.iter().all(|(_, text)| !text.contains("defragmented")), "{messages:?}");
}

#[test]
fn live_keys_are_named_and_stay_until_a_person_deletes_them() {
    let site = Site::new(Version::Debian, 1);
    site.write("'/<b>/'$n", 120);
    let keys = site.shell.keys();

    let messages = site.minute();
    assert!(
        messages[1].0 == "firing autopilot" && messages[1].1.contains("live keys fill the database (/<b>/ has"),
        "{messages:?}"
    );
    assert!(!messages[1].1.contains("vvvv"));
    assert_eq!(site.events(), NONE);
    assert!(site.has_alarm() && site.has_revision(2) && site.shell.keys() == keys);
    assert_eq!(site.shell.ok("ls state/compacted/*.db").lines().count(), 1);

    site.shell.ok("etcdctl del '/<b>/' --prefix");
    assert_eq!(site.events(), ["repaired space", "resolved alarms autopilot"]);
    assert!(!site.has_alarm());
}

#[test]
fn kubernetes_compacts_for_itself_unless_nospace_keeps_it_from_that() {
    let site = Site::new(Version::Debian, 1);
    site.shell.ok("etcdctl put compact_rev_key 1");
    site.write("/hot", 72);
    site.minute();
    assert!(site.fullest() >= 70 && site.has_revision(2));

    site.write("/hot", 50);
    site.minute();
    assert!(!site.has_alarm() && !site.has_revision(2));
}

#[test]
fn nothing_is_defragmented_while_a_member_is_down_and_a_dead_receiver_is_told_later() {
    let site = Site::new(Version::Debian, 3);
    site.write("/hot", 70);
    site.shell.ok(&format!(
        "etcdctl compact --physical {}; etcdctl put a b; sleep 0.3; etcdctl put a c",
        site.shell.revision()
    ));
    let down = site.cluster.member(site.cluster.follower());
    down.kill();

    site.receiver.set_down(true);
    assert_eq!(site.events(), NONE);
    assert!(site.cluster.members().iter().all(|member| !member.log().contains("defragment")));
    site.receiver.set_down(false);
    assert_eq!(site.events()[0], "firing quorum members");

    down.start();
    site.cluster.wait_healthy();
    let events = site.events();
    assert!(
        events[0].starts_with("resolved") && events[0].ends_with("members quorum") && events[1] == "repaired space",
        "{events:?}"
    );
    assert!(site.fullest() < 10);
    assert_eq!(site.shell.ok("etcdctl get /quorum.etcd/ --prefix"), "");
}

#[test]
fn the_others_are_asked_while_the_only_endpoint_is_down_and_no_second_cluster_shares_the_memory() {
    let mut site = Site::new(Version::Debian, 3);
    let down = site.cluster.member(site.cluster.follower());
    site.shell.variables = vec![("ETCDCTL_ENDPOINTS", down.client_url())];
    assert_eq!(site.events(), NONE);
    down.kill();
    assert_eq!(site.events(), ["firing quorum members"]);

    let second = Cluster::start(Version::Debian, 1, Options::default());
    site.shell.variables = vec![("ETCDCTL_ENDPOINTS", second.member(0).client_url())];
    site.shell.refuses(RUN, "belongs to another cluster");
}

#[test]
fn nospace_is_not_called_repaired_while_a_member_is_down() {
    let site = Site::new(Version::Debian, 3);
    site.write("/hot", 120);
    site.cluster.member(site.cluster.follower()).kill();

    let messages = site.minute();
    assert!(messages.iter().all(|(event, _)| event.starts_with("firing")), "{messages:?}");
    assert!(messages.iter().any(|(_, text)| text.contains("cannot end NOSPACE")) && site.has_alarm(), "{messages:?}");
}

#[test]
fn a_member_that_differs_is_told_and_not_replaced() {
    let site = Site::new(Version::Debian, 3);
    site.shell.ok("etcdctl put /a sound-value");
    alter_value(site.cluster.member(1));
    site.cluster.wait_healthy();

    let messages = site.minute();
    assert!(
        matches!(&messages[..], [(event, text)] if event == "firing data" && text.contains("the data of etcd-2 (")),
        "{messages:?}"
    );
    assert_eq!(site.events(), NONE);
}

#[test]
fn no_compaction_passes_a_recorder_that_another_host_has_announced() {
    let site = Site::new(Version::Debian, 1);
    let claim = "/quorum.etcd/autopilot/recorder/etcd-2/10";
    site.shell.ok(&format!("etcdctl put {claim} etcd-2"));
    site.write("/hot", 120);

    let messages = site.minute();
    assert!(site.has_revision(10) && !site.has_revision(9), "{messages:?}");
    assert!(messages.iter().any(|(_, text)| text.contains("ahead of the recorder on etcd-2")), "{messages:?}");

    site.shell.ok(&format!("etcdctl del {claim}"));
    site.minute();
    assert!(!site.has_revision(10) && !site.has_alarm());
}

/// Passes connections on to a member, and changes the year in the header `Date`. The hosts of tests cannot have clocks of their own.
fn with_wrong_clock(member_url: &str) -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let (url, member) = (format!("http://{}", listener.local_addr().unwrap()), member_url.replace("http://", ""));
    let pass_on = |mut from: TcpStream, mut to: TcpStream| {
        let mut buffer = [0; 1 << 16];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            if let Some(at) = buffer[..length].windows(8).position(|bytes| bytes == b"\r\nDate: ") {
                buffer[at + 8..][..16].copy_from_slice(b"Mon, 01 Jan 2001");
            }
            let _ = to.write_all(&buffer[..length]);
        }
        let _ = to.shutdown(Shutdown::Both);
    };
    std::thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let Ok(server) = TcpStream::connect(&member) else { continue };
            for (from, to) in [(&client, &server), (&server, &client)] {
                let (from, to) = (from.try_clone().unwrap(), to.try_clone().unwrap());
                std::thread::spawn(move || pass_on(from, to));
            }
        }
    });
    url
}

#[test]
fn a_member_with_a_wrong_clock_is_told_once_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let mut site = Site::new(version, 3);
        let member = site.cluster.member(1);
        let url = with_wrong_clock(&member.client_url());
        member.configure("advertise-client-urls", &url);
        member.restart();
        site.cluster.wait_healthy();
        site.shell.variables = vec![("ETCDCTL_ENDPOINTS", url)];

        let messages = site.minute();
        assert!(
            matches!(&messages[..], [(event, text)] if event == "firing clocks" && text.contains("the clock of etcd-2 is")),
            "{messages:?}"
        );
        assert_eq!(site.events(), NONE);
    }
}

#[test]
fn alertmanager_receives_and_resolves_an_alert() {
    let site = Site::new(Version::Debian, 1);
    let alertmanager = Alertmanager::start(&site.receiver.url("passed"));
    site.notify(&json!([{ "url": alertmanager.url(), "format": "alertmanager" }]));
    let passes_on = |status: &str| {
        wait_for(status, || {
            let mut passed = site
                .receiver
                .take("passed")
                .into_iter()
                .map(|request| serde_json::from_str::<Value>(&request.body).unwrap());
            let labels =
                json!({ "alertname": "EtcdFinding", "cluster": "shop", "code": "alarms", "severity": "critical" });
            passed.any(|group| group["status"] == status && group["commonLabels"] == labels)
        });
    };

    site.write("/hot", 120);
    site.shell.ok(&format!("{RUN} --observe"));
    passes_on("firing");
    site.shell.ok(RUN);
    passes_on("resolved");
}

#[test]
fn a_test_message_reaches_each_format_and_a_failure_names_no_url() {
    let (shell, receiver) = (Shell::new(), Receiver::start(Ipv4Addr::LOCALHOST.into()));
    let ntfy = receiver.url("SECRET").replace("://", "://user:password@");
    let text = format!(
        "etcd_notify:\r\n- {{url: '{ntfy}', format: ntfy}}\r\n- {{url: '{}', format: slack}}\r\n",
        receiver.url("slack")
    );
    std::fs::write(shell.path("receivers.yml"), format!("\u{feff}{text}")).unwrap();

    shell.ok(&format!("{RUN} --test"));
    let (ntfy, slack) = (&receiver.take("SECRET")[0], &receiver.take("slack")[0]);
    assert!(
        ntfy.head.contains("title: TEST: etcd cluster shop")
            && ntfy.head.contains("authorization: Basic dXNlcjpwYXNzd29yZA==")
    );
    assert!(
        ntfy.body.starts_with("this is a test")
            && slack.body.starts_with(r#"{"text":"TEST: etcd cluster shop\n```\nthis is"#)
    );

    receiver.set_down(true);
    let error =
        shell.refuses(&format!("{RUN} --test -v"), "receiver 1 (ntfy) has not got the message, because it answers 503");
    assert!(!error.contains("SECRET") && !error.contains("password"), "{error}");
}
