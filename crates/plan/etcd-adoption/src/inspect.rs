//! Reads the processes that run as members, and the definitions of those that are down. One reader covers all installers, because it never guesses where their files are.

use crate::{access, variables};
use etcd_cluster::block_on;
use etcd_cluster::client::AuthState;
use etcd_cluster::view::ClusterView;
use etcd_config::flags;
use etcd_config::version::Version;
use etcd_database::{Damage, member, read_authentication};
use etcd_errors::{Failure, refused};
use etcd_facts::{Fact, Holds, Installer, Instance, Listed, Object, Settings, Supervised, hex};
use etcd_host::access::{SystemUser, named};
use etcd_host::facts::{self, RunningEtcd, installer};
use etcd_host::instance::{connect, given, make_absolute};
use etcd_host::kubernetes::MemberPod;
use etcd_host::supervisor::Supervisor;
use etcd_host::unit_file;
use etcd_local::datadir;
use etcd_os::log::Logged;
use etcd_os::process::file_id;
use etcd_os::systemd;
use itertools::Itertools;
use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Command;

/// `data_dirs` are those in which the member may be.
pub(crate) fn instances(data_dirs: &[PathBuf]) -> Result<Vec<Instance>, Failure> {
    if std::fs::metadata("/proc/self").is_ok_and(|own| own.uid() != 0) {
        return Err(refused!(NotRoot; "only root can read the settings of a process: use become"));
    }
    let running = facts::running().map_err(|error| Failure::io("list the processes", error))?;
    let supervisor = etcd_host::supervisor::of_host();
    let member = supervisor.supervised();
    let pid = member.as_ref().and_then(|_| supervisor.state().ok()?.pid);

    let supervised = member.map(|member| of_definition(supervisor.as_ref(), member, pid));
    let others = running.into_iter().filter(|running| Some(running.process.pid) != pid);
    let mut all: Vec<Instance> =
        supervised.into_iter().chain(others.filter_map(|running| instance(running).transpose())).try_collect()?;

    for unit in etcd_host::supervisor::foreign_units().iter().filter(|unit| !is_left_over(unit.as_ref(), data_dirs)) {
        add_unit(&mut all, unit.as_ref())?;
    }
    Ok(all)
}

/// Whether the unit is disabled and down, beside other data. Starting it could serve keys that were replaced long ago.
fn is_left_over(supervisor: &dyn Supervisor, data_dirs: &[PathBuf]) -> bool {
    let Some(member) = supervisor.supervised().filter(|member| !member.runs && !member.stopped) else { return false };
    let has_other_data = data_dirs.iter().any(|path| file_id(path) != file_id(&member.settings.data_dir));
    has_other_data && supervisor.disabled_units().is_ok_and(|disabled| !disabled.is_empty())
}

/// Marks the process of another installer's unit, or adds what the unit would start.
fn add_unit(all: &mut Vec<Instance>, supervisor: &dyn Supervisor) -> Result<(), Failure> {
    let Some(member) = supervisor.supervised() else { return Ok(()) };
    let data_dir = etcd_os::files::resolved(&member.settings.data_dir);
    let is_own = |instance: &Instance| instance.unit.as_deref() == Some(supervisor.unit());
    // The process of a crash loop says less than its unit.
    all.retain(|instance| member.runs || !is_own(instance));

    if let Some(instance) = all.iter_mut().find(|instance| is_own(instance) || instance.data_dir == data_dir) {
        // A member without a quorum cannot say.
        if let (None, stored @ Fact::Known(_)) = (instance.authentication.known(), stored_authentication(&data_dir)) {
            instance.authentication = stored;
        }
        instance.repairable |= is_own(instance) || instance.unit.is_none() && member.runs;
        return Ok(());
    }
    let is_unused = || member::stopped(data_dir.clone(), None).keys == Fact::Known(0);
    if member.settings.has_default_peer_url() && is_unused() {
        return Ok(());
    }

    let mut instance = of_files(supervisor, &member, member.version.as_ref().and_then(|version| version.parse().ok()))?;
    (instance.repairable, instance.down, instance.failure) = (true, true, supervisor.failure());
    instance.unit = Some(supervisor.unit().to_owned());
    instance.binary = supervisor.etcd("etcd")?.and_then(|program| unusual(program.canonicalize().ok()?));
    instance.drop_ins = unit_file::own_drop_ins(&systemd::show(supervisor.unit())?);
    instance.drop_ins.retain(|path| !has_our_header(path));
    instance.authentication = stored_authentication(&data_dir);
    all.push(instance);
    Ok(())
}

fn has_our_header(path: impl AsRef<Path>) -> bool {
    std::fs::read_to_string(path).is_ok_and(|text| text.starts_with(unit_file::HEADER))
}

fn stored_authentication(data_dir: &Path) -> Fact<bool> {
    let database = std::fs::File::open(data_dir.join("member/snap/db")).map_err(Damage::from);
    database.and_then(|file| read_authentication(&file)).into()
}

/// What the definition and the data say. Needs no process, so that a cluster can be described when it is down and needs a restore.
fn of_files(supervisor: &dyn Supervisor, member: &Supervised, version: Option<Version>) -> Result<Instance, Failure> {
    let Settings { data_dir, wal_dir, .. } = &member.settings;
    let identity = datadir::observe(data_dir, wal_dir.as_deref()).identity();
    let (member_id, cluster_id) = identity.map(|own| (hex(own.member_id), hex(own.cluster_id))).unwrap_or_default();
    let members = member::listed(data_dir, wal_dir.as_deref());
    let (config, untranslated) = flags::split(version, &supervisor.settings(data_dir)?.unwrap_or_default());

    Ok(Instance {
        version: version.map(|version| version.to_string()),
        members: members.and_then(|members| members.known().cloned()).unwrap_or_default(),
        data_dir: data_dir.clone(),
        untranslated: if member.unit.is_some() { untranslated } else { Vec::new() },
        config,
        member_id,
        cluster_id,
        ..Instance::default()
    })
}

/// A member that only another tool configures, running or not.
fn of_definition(supervisor: &dyn Supervisor, member: Supervised, pid: Option<u32>) -> Result<Instance, Failure> {
    let running = pid.and_then(|pid| etcd_local::executable::etcd_version(Path::new(&format!("/proc/{pid}/exe"))));
    let version = running.or_else(|| member.version.as_ref()?.parse().ok());
    let mut instance = of_files(supervisor, &member, version)?;
    instance.static_pod = MemberPod::find().is_some();
    instance.tool = Some(member.tool);
    (instance.down, instance.failure) = (pid.is_none(), supervisor.failure());

    // kubeadm never enables it.
    let asked = block_on(Box::pin(ask(&mut instance))).map_err(|failure| failure.msg);
    instance.authentication = if instance.static_pod { Fact::Known(asked.unwrap_or(false)) } else { asked.into() };
    Ok(instance)
}

/// `None` for a process that has no data of a member yet.
fn instance(mut running: RunningEtcd) -> Result<Option<Instance>, Failure> {
    let Holds::Member { member_id, cluster_id } = running.process.holds.clone() else { return Ok(None) };
    let executable = PathBuf::from(format!("/proc/{}/exe", running.process.pid));
    let version = etcd_local::executable::etcd_version(&executable);
    let (given, ignored) = if running.config.is_none() {
        let ignored = remove_ignored(&executable, version, &mut running.environment);
        (given(&running)?, ignored)
    } else {
        let mut given = given(&running)?;
        let ignored = version.map(|version| flags::remove_ignored(version, &mut given));
        (given, ignored.unwrap_or_default())
    };
    let RunningEtcd { process, directory, data_dir, wal_dir, .. } = running;
    let (mut config, untranslated) = flags::split(version, &given);
    make_absolute(&mut config, &directory);
    let unit = process.unit.as_deref().map(systemd::show).transpose()?;
    let members = member::listed(&data_dir, wal_dir.as_deref());
    let mut instance = Instance {
        static_pod: process.unit.is_none()
            && MemberPod::find().is_none()
            && matches!(installer::kubernetes(), Some(Installer::StaticPod { .. })),
        managed: unit.as_ref().is_some_and(|unit| has_our_header(&unit.fragment_path)),
        drop_ins: unit.as_ref().map(unit_file::own_drop_ins).unwrap_or_default(),
        binary: binary(&executable).filter(|_| process.unit.is_some()),
        unit: process.unit,
        version: version.map(|version| version.to_string()),
        data_dir: process.data_dir,
        member_id,
        cluster_id,
        config,
        untranslated,
        ignored,
        members: members.and_then(|members| members.known().cloned()).unwrap_or_default(),
        ..Instance::default()
    };
    instance.unfollowed = unfollowed(&instance);
    instance.authentication = block_on(Box::pin(ask(&mut instance))).map_err(|failure| failure.msg).into();
    if instance.managed {
        name_originals(&mut instance.config);
    } else if instance.unit.is_some() {
        instance.denied = named::denied(&instance.config, &SystemUser::etcd());
        if instance.obstacles().is_empty() {
            instance.unusable = etcd_desired::try_certificates(&variables::of(&instance).0);
        }
    }
    Ok(Some(instance))
}

/// Removes the `ETCD_` variables for which this etcd has no flag, and returns their names. It ignores them.
fn remove_ignored(etcd: &Path, version: Option<Version>, environment: &mut BTreeMap<String, String>) -> Vec<String> {
    // etcd 3.4 does not start on arm64 without this one, which it reads although it is no flag.
    let is_needed =
        |name: &str| name == "ETCD_UNSUPPORTED_ARCH" && version.is_none_or(|version| version.series() < (3, 5));
    let names = environment.keys().filter(|name| !is_needed(name));
    let ignored: Vec<String> =
        names.filter(|name| flags::of_variable(name).is_some_and(|flag| lacks_flag(etcd, &flag))).cloned().collect();
    environment.retain(|name, _| !ignored.contains(name));
    ignored
}

/// Asks etcd itself, because its help lists only some flags. With `--version`, it exits after it has parsed them.
fn lacks_flag(etcd: &Path, flag: &str) -> bool {
    let output = Command::new(etcd).args(["--version", &format!("--{flag}")]).env_clear().logged().output();
    output.is_ok_and(|output| String::from_utf8_lossy(&output.stderr).contains("flag provided but not defined"))
}

/// The certificates whose renewals a member would miss after a takeover.
fn unfollowed(instance: &Instance) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for section in flags::SECTIONS.iter().filter(|_| !instance.managed && !instance.is_supervised()) {
        let [certificate, key] = ["cert-file", "key-file"].map(|key| instance.text(&format!("{section}/{key}")));
        if let Some((certificate, key)) = certificate.zip(key)
            && etcd_pki::linked::misses_renewals(Path::new(certificate), Path::new(key))
        {
            found.push(PathBuf::from(certificate));
        }
    }
    found.dedup();
    found
}

/// Replaces the links that a takeover has made with the user's files, which an inventory names.
fn name_originals(config: &mut Object) {
    for (section, key) in flags::SECTIONS.into_iter().cartesian_product(["cert-file", "key-file"]) {
        let Some(value) = config.get_mut(section).and_then(|section| section.get_mut(key)) else { continue };
        let link = value.as_str().map(Path::new).filter(|path| path.parent() == Some(Path::new("/etc/etcd")));
        if let Some(original) = link.and_then(|link| link.read_link().ok()).filter(|original| original.is_absolute()) {
            *value = original.display().to_string().into();
        }
    }
}

/// The path of the executable, unless the default of `etcd_binary` leads there.
fn binary(executable: &Path) -> Option<PathBuf> {
    unusual(std::fs::read_link(executable).ok()?.to_string_lossy().trim_end_matches(" (deleted)").into())
}

fn unusual(path: PathBuf) -> Option<PathBuf> {
    let usual = etcd_host::executable::etcd("etcd").and_then(|usual| usual.canonicalize().ok());
    (usual.as_ref() != Some(&path)).then_some(path)
}

/// Whether authentication is on. Replaces the member list of the database with that of the cluster, unless that needs a login.
async fn ask(instance: &mut Instance) -> Result<bool, Failure> {
    let (session, client) = connect(instance).await?;
    instance.learner = client.is_learner().await?;
    if let Ok(view) = ClusterView::observe(&session).await {
        let live = view.facts();
        let listed =
            live.members.into_iter().map(|one| Listed { id: one.id, name: one.name, peer_urls: one.peer_urls });
        instance.members = listed.collect();
        if live.auth == Some(AuthState::Off) {
            return Ok(false);
        }
    }
    let is_on = client.auth_state().await? == AuthState::On;
    if is_on {
        access::observe_root(&client, &mut instance.access).await;
    }
    Ok(is_on)
}
