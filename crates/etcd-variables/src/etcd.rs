//! The variables of role `etcd`.

use crate::{Read, Role, Unit, Values, Variable};
use ansible_protocol::{Default, Kind};
use etcd_facts::Force;

pub(crate) const ROLE: Role = Role {
    name: "etcd",
    summary: "Creates etcd clusters and keeps them up to date",
    description: &["Makes the hosts of a group the members of a cluster with TLS and authentication, and keeps their configuration up to date.", "The hosts of a cluster are those of the group that C(etcd_cluster) names. Several clusters are handled side by side."],
    variables: &[
        Variable::new("etcd_seq", Kind::Int, &["The member's number, unique in its cluster. The member's name is the cluster's name, a hyphen, and this number."]).required().values(Values::Reader).read(Read::Host),
        Variable::new("etcd_cluster", Kind::Str, &["The name of the cluster, and of the inventory group with its hosts."]).default(Default::Str("etcd")).read(Read::Play),
        Variable::new("etcd_address", Kind::Str, &["The IP address the member listens on. By default C(ansible_host), or the host's name in the inventory."]).read(Read::Host),
        Variable::new("etcd_port", Kind::Int, &["The port for clients. When it changes, members switch to the new port one at a time. While a Patroni of C(etcd_consumers) runs, change it for one host first."]).default(Default::Int(2379)).values(Values::Port).read(Read::Play),
        Variable::new("etcd_peer_port", Kind::Int, &["The port for the other members."]).default(Default::Int(2380)).values(Values::Port).read(Read::Play),
        Variable::new("etcd_data", Kind::Path, &["The data directory."]).default(Default::Str("/data/etcd")).read(Read::Play),
        Variable::new("etcd_init", Kind::Str, &["Whether a host without data creates a new cluster (V(new)) or joins the running one (V(existing)). It has no effect on a host that is a member."]).default(Default::Str("new")).choices(&["new", "existing"]).read(Read::Play),
        Variable::new("etcd_preflight", Kind::Str, &["What to do about hosts that are not ready for a new member, because of slow disks, blocked ports or low limits: V(skip) does not check them, V(warn) warns, and V(refuse) ends the run before anything is changed. C(etcd-status.yml -t etcd_preflight) checks all hosts."]).default(Default::Str("skip")).choices(&["skip", "warn", "refuse"]).read(Read::Host),
        Variable::new("etcd_learner", Kind::Bool, &["Whether a host that joins stays a learner, which has no vote. A learner is promoted once this is false."]).default(Default::Bool(false)).read(Read::Play),
        Variable::new("etcd_clean", Kind::Bool, &["What to do with an existing cluster. Unset, it is brought to its desired state. With V(true), it is removed and created again, unless C(etcd_safeguard) is true. With V(false), the run fails if there is one."]).read(Read::Play),
        Variable::new("etcd_election_timeout", Kind::Int, &["Milliseconds without a heartbeat after which a follower starts an election. The same on all members."]).default(Default::Int(1000)).values(Values::AtLeast(1)).read(Read::Play).unit(Unit::Milliseconds),
        Variable::new("etcd_heartbeat_interval", Kind::Int, &["Milliseconds between the leader's heartbeats. The same on all members."]).default(Default::Int(100)).values(Values::AtLeast(1)).read(Read::Play).unit(Unit::Milliseconds),
        Variable::new("etcd_quota_backend_bytes", Kind::Int, &["The maximum size of the database, in bytes. V(8GB) means 8 GiB."]).default(Default::Int(8_589_934_592)).values(Values::AtLeast(0)).read(Read::Play).unit(Unit::Bytes),
        Variable::new("etcd_config_extra", Kind::Dict, &["Further keys of etcd's configuration file, or other values for keys that the role sets. They are checked like the rest."]).default(Default::EmptyDict).read(Read::Play),
        Variable::new("etcd_root_password", Kind::Str, &["The password of etcd's user root. Change it: every run warns about the default."]).default(Default::Str("Etcd.Root")).read(Read::Secret),
        Variable::new("etcd_root_password_previous", Kind::Str, &["The old password, after a change of C(etcd_root_password). The run then changes the password in etcd. Without it, a password that cannot log in is an error."]).default(Default::Str("")).read(Read::Secret),
        Variable::new("etcd_users", Kind::List(&Kind::Dict), &["Further users, in the format of M(quorum.etcd.etcd_auth). Roles that a user no longer lists are revoked."]).default(Default::Strs(&[])).read(Read::Secret),
        Variable::new("etcd_roles", Kind::List(&Kind::Dict), &["Further roles with their permissions, in the format of M(quorum.etcd.etcd_auth). Permissions that a role no longer lists are revoked."]).default(Default::Strs(&[])).read(Read::Host),
        Variable::new("etcd_version", Kind::Str, &["The version that must be installed, such as V(3.6.14), or its series, such as V(3.6). By default, any version. C(etcd-upgrade.yml) upgrades members to it."]).values(Values::Version).read(Read::Play),
        Variable::new("etcd_install_method", Kind::Str, &["How to install etcd on a host that has none: V(package) with the host's package manager (C(apt-get), C(dnf) or C(zypper)), V(archive) from an official release archive. With V(none), such a host is refused."]).default(Default::Str("package")).choices(&["package", "archive", "none"]).read(Read::Play),
        Variable::new("etcd_packages", Kind::List(&Kind::Str), &["The packages that V(package) installs. The default stands for V(etcd) with C(dnf), and for V(etcd), V(etcdctl) and V(etcdutl) with C(zypper)."]).default(Default::Strs(&["etcd-server", "etcd-client"])).read(Read::Host),
        Variable::new("etcd_archive", Kind::Str, &["The release archive that V(archive) unpacks, such as C(etcd-v3.6.14-linux-amd64.tar.gz): a path on the controller, or a URL. From a URL, it is fetched once to C(files/releases) beside the inventory file, or C(DIRECTORY.files/releases) beside an inventory directory, and verified if the server has C(SHA256SUMS) next to it. C({version}) in it stands for C(etcd_version) and, during an upgrade, for the version of each step."]).default(Default::Str("")).read(Read::Play),
        Variable::new("etcd_binary", Kind::Str, &["The etcd executable. A name without a path is the release installed from an archive, or else the executable in the member's unit, or else one in the usual directories. A member keeps its release: an executable with another one is refused."]).default(Default::Str("etcd")).read(Read::Play),
        Variable::new("etcd_sandbox", Kind::Bool, &["Whether systemd runs etcd in a sandbox. It leaves the paths and ports of etcd's configuration usable, and omits what a host does not support."]).default(Default::Bool(true)).read(Read::Play),
        Variable::new("etcd_pki_dir", Kind::Path, &["The directory on the controller with the certificate authority in its subdirectory C(ca). An existing authority is used. By default C(files/pki) beside the inventory file, or C(DIRECTORY.files/pki) beside an inventory directory."]).read(Read::Host),
        Variable::new("etcd_cert_names", Kind::List(&Kind::Str), &["Further names and addresses for the member's certificate. It always has the member's address, the addresses it connects to other members from, its names, and localhost. Behind address translation, add the addresses that other members see."]).default(Default::Strs(&[])).read(Read::Play),
        Variable::new("etcd_cert_validity", Kind::Int, &["How many days a member's certificate is valid."]).default(Default::Int(3650)).values(Values::AtLeast(1)).read(Read::Play).unit(Unit::Days),
        Variable::new("etcd_cert_renew_before", Kind::Int, &["A certificate that expires in fewer days than this is renewed."]).default(Default::Int(30)).values(Values::AtLeast(0)).read(Read::Play).unit(Unit::Days),
        Variable::new("etcd_timeout", Kind::Int, &["Seconds to wait for a member to serve."]).default(Default::Int(60)).values(Values::AtLeast(1)).read(Read::Host).unit(Unit::Seconds),
        Variable::new("etcd_force", Kind::Str, &["Overrides refusals. Each message names the value to use; separate several with commas. The reference page on overrides lists them."]).default(Default::Str("")).values(Values::Words(Force::WORDS)).read(Read::Play),
        Variable::new("etcd_targets_dir", Kind::Path, &["The directory for the members' scrape targets, on the hosts of the group C(infra)."]).default(Default::Str("/infra/targets/etcd")).read(Read::Host),
    ],
};
