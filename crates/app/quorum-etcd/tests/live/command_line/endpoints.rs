//! The endpoints and logins that etcdctl takes.

use super::health::{alter_value, is_checked};
use super::{Shell, single};
use etcd_testbed::{Cluster, Options, Version, wait_for};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::process::{Child, Stdio};
use std::{io, thread};
use test_case::test_case;

/// Passes each connection to the next member, and closes it if that is down. Returns its URL.
fn balancer(cluster: &Cluster) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let members = cluster.endpoints();
    thread::spawn(move || {
        for (client, member) in listener.incoming().flatten().zip(members.iter().cycle()) {
            let Ok(server) = TcpStream::connect(member.trim_start_matches("http://")) else { continue };
            for (mut from, mut to) in [(client.try_clone().unwrap(), server.try_clone().unwrap()), (server, client)] {
                to.set_nodelay(true).unwrap();
                thread::spawn(move || (io::copy(&mut from, &mut to), to.shutdown(Shutdown::Both)));
            }
        }
    });
    url
}

#[test_case(false; "members advertise themselves")]
#[test_case(true; "members advertise the balancer")]
fn status_and_backup_work_through_a_load_balancer(is_advertised: bool) {
    let cluster = Cluster::start(Version::Debian, 3, Options::default());
    let url = balancer(&cluster);
    for member in cluster.members().iter().filter(|_| is_advertised) {
        member.configure("advertise-client-urls", &url);
        member.restart();
    }
    cluster.wait_healthy();
    cluster.etcdctl(&["put", "/a", "sound-value"]);
    let shell = Shell { variables: vec![("ETCDCTL_ENDPOINTS", url)], ..Shell::new() };

    let status = shell.json("quorum-etcd status -o json");
    assert!(status["state"] == "ok" && is_checked(&status, "data"), "{status:#}");
    assert_eq!(shell.ok("quorum-etcd backup --to backups >&2; quorum-etcd get /a --from backups"), "sound-value");

    alter_value(cluster.member(2));
    cluster.wait_healthy();
    assert!(shell.run("quorum-etcd status").out.contains("CRITICAL: the data of etcd-3 ("));

    cluster.member(2).kill();
    wait_for("the loss of a member", || shell.run("quorum-etcd status").out.contains("serves, with 2 of 3 members"));
    shell.ok("etcdctl put /b 1; quorum-etcd backup --to backups");
}

/// A process that ends with the test.
struct Helper(Child);

impl Drop for Helper {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

fn start(shell: &Shell, line: &str) -> Helper {
    Helper(shell.command(&format!("exec {line}")).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap())
}

#[test]
fn a_socket_and_a_grpc_proxy_on_one_are_endpoints() {
    let shell = Shell::new();
    let _etcd = start(
        &shell,
        "etcd --listen-client-urls unix://client:1 --advertise-client-urls unix://client:1 --listen-peer-urls unix://peer:2 \
         --initial-advertise-peer-urls unix://peer:2 --initial-cluster default=unix://peer:2",
    );
    wait_for("etcd", || shell.run("etcdctl --endpoints unix://client:1 put /a 1").code == 0);
    for endpoint in ["unix://client:1", "unix:client:1", "unix://$PWD/client:1"] {
        assert_eq!(shell.ok(&format!("quorum-etcd get /a --endpoints {endpoint}")), "1");
        let status = shell.json(&format!("quorum-etcd status -o json --endpoints {endpoint}"));
        assert!(status["members"][0]["role"] == "leader" && is_checked(&status, "quota"), "{status:#}");
    }

    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let _proxy = start(&shell, &format!("etcd grpc-proxy start --endpoints unix://client:1 --listen-addr {address}"));
    wait_for("the proxy", || shell.run(&format!("etcdctl --endpoints {address} get /a")).code == 0);
    let status = shell.json(&format!("quorum-etcd status -o json --endpoints {address}"));
    assert!(!is_checked(&status, "quorum"), "{status:#}");
    assert_eq!(
        shell.ok(&format!("quorum-etcd backup --to b --endpoints {address} >&2; quorum-etcd get /a --from b")),
        "1"
    );
}

#[test]
fn what_chooses_a_cluster_or_a_login_works_as_for_etcdctl_or_is_refused() {
    let (cluster, shell) = single();
    shell.ok("etcdctl put /a 1");
    let url = cluster.member(0).client_url();
    let port = url.rsplit(':').next().unwrap();
    for flags in [
        format!("--endpoints :{port}"),
        format!("--endpoints {url}/v3"),
        format!("--endpoints {url} --endpoints unix://missing"),
        format!("--endpoints {url} --discovery-srv-name blue --insecure-discovery=false"),
    ] {
        assert_eq!(shell.ok(&format!("unset ETCDCTL_ENDPOINTS; quorum-etcd get /a {flags}")), "1", "{flags}");
    }
    shell.ok("ETCDCTL_DISCOVERY_SRV= ETCDCTL_AUTH_JWT_TOKEN= ETCDCTL_CACERT= ETCDCTL_PEERS=other:1 quorum-etcd get /a");

    shell.refuses("ETCDCTL_DISCOVERY_SRV=example.invalid quorum-etcd get /a", "SRV records");
    let options = serde_json::json!({ "dir": shell.path("saved") });
    let module = shell.run(&format!(
        "unset ETCDCTL_ENDPOINTS; echo '{options}' | ETCDCTL_DISCOVERY_SRV=example.invalid unshare -n quorum-etcd etcd_snapshot -"
    ));
    assert!(module.code == 1 && module.out.contains("no SRV records are looked up"), "{module:?}");
    shell.refuses("quorum-etcd -d example.invalid backup --to backups", "SRV records");
    shell.refuses("ETCDCTL_API=2 ETCDCTL_PEERS=other:1 quorum-etcd ls", "set ETCDCTL_ENDPOINTS");
    shell.refuses("quorum-etcd ls --cacert ''", "--cacert is empty");
    // Without a network, in case it fell back to the default endpoint.
    shell.refuses("unshare -n quorum-etcd ls --endpoints ''", "--endpoints is empty");
    let token = shell.refuses("quorum-etcd ls --auth-jwt-token hidden", "use --user");
    let password = shell.refuses("ETCDCTL_PASSWORD=hidden quorum-etcd ls --user root:hidden", "give only one");
    assert!(!token.contains("hidden") && !password.contains("hidden"));
}

#[test_case(0o755; "only the key is closed, as kubeadm leaves it")]
#[test_case(0o700; "the directory is closed")]
fn a_node_of_kubernetes_without_root_gives_the_true_cause(mode: u32) {
    etcd_testbed::require_root();
    let (cluster, shell) = single();
    // The node exists only in a mount namespace, and the checkout may be closed to other users.
    let as_nobody = |namespaces: &str, words: &str| {
        format!(
            "unset ETCDCTL_ENDPOINTS; unshare {namespaces} sh -ec 'cd /; mount -t tmpfs -o mode=755 tmpfs /etc; pki=/etc/kubernetes/pki/etcd; mkdir -p $pki; chmod {mode:o} $pki; \
             touch $pki/ca.crt $pki/healthcheck-client.crt $pki/healthcheck-client.key; chmod 600 $pki/*.key; \
             touch /etc/quorum-etcd; mount --bind $(command -v quorum-etcd) /etc/quorum-etcd; \
             setpriv --reuid 65534 --regid 65534 --clear-groups /etc/quorum-etcd {words}'"
        )
    };
    shell.refuses(
        &as_nobody("-mn", "ls"),
        "healthcheck-client.key, which the etcd of this host asks for: run this as root",
    );
    shell.ok(&as_nobody("-m", &format!("ls --endpoints {}", cluster.endpoints()[0])));
}

#[test]
fn the_log_names_each_request_and_neither_password_nor_value() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let shell = Shell::at(&cluster);
    shell.ok("etcdctl put /a stored-value && etcdctl user add root:its-password && etcdctl auth enable");

    let ran = shell.run("quorum-etcd get /a --user root:its-password -v");
    assert!(ran.code == 0 && ran.out.contains("stored-value") && ran.err.contains("to log in as root"), "{ran:?}");
    assert!(!ran.err.contains("its-password") && !ran.err.contains("stored-value"), "{ran:?}");
    assert_eq!(shell.run("quorum-etcd get /a --user root:its-password").err, "");
}
