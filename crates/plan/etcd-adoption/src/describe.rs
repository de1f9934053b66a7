//! Writes the inventory for the instances that the hosts have reported, and says what it does not describe.

use crate::report::AdoptionReport;
use crate::{shared, variables};
use etcd_config::file::to_yaml;
use etcd_errors::{Command, Failure, Findings, Force, Playbook, Progress, Refusal, listed, refusal};
use etcd_facts::{Context, Diff, Installer, Instance, Listed, Object, Outcome};
use etcd_os::files;
use itertools::Itertools;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The parameters of `state=described`.
#[derive(Debug, Deserialize)]
pub struct DescribeRequest {
    observed: BTreeMap<String, Inspected>,
    connections: BTreeMap<String, Object>,
    dest: PathBuf,
}

/// What a host has registered.
#[derive(Debug, Deserialize)]
pub(crate) struct Inspected {
    pub(crate) etcd: Option<Vec<Instance>>,
    #[serde(default)]
    pub(crate) data_dirs: Vec<PathBuf>,
    pub(crate) installer: Option<Installer>,
    #[serde(default)]
    pub(crate) own_unit: bool,
    #[serde(default)]
    pub(crate) msg: String,
}

impl Inspected {
    pub(crate) fn instances(&self) -> impl Iterator<Item = &Instance> {
        self.etcd.iter().flatten()
    }

    /// Why the host has no member to describe.
    fn lack(&self) -> String {
        match &self.installer {
            _ if self.etcd.is_none() => format!("it cannot be inspected: {}", self.msg.trim()),
            Some(Installer::K3s { .. }) => "its etcd is a part of k3s, whose settings cannot be read".to_owned(),
            Some(installer) => format!("{installer} is down"),
            None => "no member runs there".to_owned(),
        }
    }
}

pub(crate) const EXTRA: &str = "etcd_config_extra";
/// A host does not show where its copies came from, or who issues its certificates.
const MANAGED: &str = "has this collection's unit already, so prefer the inventory that it is run with: this one renews no certificate, \
                       and what it names in /etc/etcd are the member's copies, not their originals";

const SINGLE_PODS: &str = "several static pods are clusters of one member: if they are nodes of one control plane, move their hosts \
                           into one group with one etcd_cluster, and restore them together";

/// The members of a cluster, by host.
pub(crate) type Members<'a> = BTreeMap<&'a str, &'a Instance>;

pub(crate) fn run(request: &DescribeRequest, context: &Context) -> Result<Outcome<AdoptionReport>, Failure> {
    let mut remarks = Vec::new();
    let clusters = clusters(&request.observed, &mut remarks);
    let mut findings = Findings::new(Progress::Unchanged);
    if clusters.is_empty() {
        findings.problems.push(nothing_found(request, &remarks));
    }
    // An empty inventory is no reason to replace the one that exists.
    findings.report()?;

    let mut lines = Vec::new();
    let mut groups = Object::new();
    let mut refused = Vec::new();
    for (name, members) in &clusters {
        let hosts = hosts(name, members, request, &mut lines);
        let problems = etcd_desired::try_cluster(name, &hosts).into_iter();
        refused.extend(problems.map(|why| format!("the playbooks refuse this inventory until it is corrected: {why}")));
        groups.insert(name.clone(), group(hosts, &mut lines));
    }
    lines.extend(remarks);
    lines.extend(refused.iter().cloned());
    let inventory = if clusters.len() == 1 {
        groups
    } else {
        Object::from_iter([("etcd".to_owned(), json!({ "children": groups }))])
    };
    let yaml = to_yaml(&inventory).map_err(|error| Failure::io("write the inventory", error))?;
    // Ansible would run it on the controller.
    if let Some(line) = yaml.lines().find(|line| ["{{", "{%", "{#"].iter().any(|start| line.contains(start))) {
        findings.problems.push(refusal!(NothingToAdopt, ""; "Ansible would read a setting as a template ({}): change it on the host first", line.trim()));
    }
    let comment = |line: &String| {
        format!("# {}\n", line.replace(|letter: char| letter.is_control() || "\u{2028}\u{2029}".contains(letter), " "))
    };
    let text = format!("---\n{}{yaml}", lines.iter().map(comment).collect::<String>());
    let path = std::path::absolute(&request.dest).map_err(|error| Failure::io("find the current directory", error))?;
    let present = files::existing(std::fs::read_to_string(&path))
        .map_err(|error| Failure::io(format!("read {}", path.display()), error))?;
    if present.as_ref().is_some_and(|present| *present != text) {
        let other = Command::again().set("etcd_adopt_inventory", path.with_extension("new.yml"));
        findings.problems.push(refusal!(NothingToAdopt, "", other = other; "{} exists, and has another content: delete it, or write another file: {other}", path.display()));
    }
    findings.report()?;

    let mut outcome = if present.is_none() { create(&path, &text, context)? } else { Outcome::of(false, ()) };
    let verb = if context.check_mode { "would be" } else { "is" };
    lines.push(format!("the inventory {verb} {}; nothing was changed on the hosts", path.display()));
    if refused.is_empty() {
        lines.extend(next_steps(&clusters, &path));
    }
    outcome.warnings = refused;
    Ok(outcome.map(|()| AdoptionReport::Described { inventory: text, report: lines }))
}

/// The refusal for hosts without a member. `remarks` say why each host is left out.
fn nothing_found(request: &DescribeRequest, remarks: &[String]) -> Refusal {
    let is_k3s = request.observed.values().any(|host| matches!(host.installer, Some(Installer::K3s { .. })));
    let next = if is_k3s { "use k3s etcd-snapshot for its backups" } else { "start etcd, or name its hosts with -i" };
    refusal!(NothingToAdopt, ""; "no member was found that can be described ({}): {next}", remarks.join("; "))
}

/// Creates the inventory file or, in check mode, predicts that.
fn create(path: &Path, text: &str, context: &Context) -> Result<Outcome<()>, Failure> {
    let mut outcome = Outcome::of(true, ());
    outcome.diff.push(Diff::of(path.display().to_string(), "", text.to_owned()));
    if !context.check_mode {
        files::create_atomic(path, text.as_bytes(), None, 0o644).map_err(|error| files::unwritten(path, error))?;
    }
    Ok(outcome)
}

/// The commands that the user can run with the inventory at this path.
fn next_steps(clusters: &[(String, Members<'_>)], path: &Path) -> Vec<String> {
    let with = |playbook: Playbook| playbook.run().inventory(path.display());
    let mut lines = vec![format!("see how the members are: {}", with(Playbook::Status))];
    let all = || clusters.iter().flat_map(|(_, members)| members.values());
    let is_down = all().any(|instance| instance.down);
    lines.extend(is_down.then(|| format!("start or repair those that are down: {}", with(Playbook::Recover))));
    lines.push(format!("set up backups: {}", with(Playbook::Backup)));
    let is_found = |id: &String| all().any(|instance| instance.member_id == *id);
    if all()
        .all(|instance| instance.obstacles().is_empty() && instance.members.iter().all(|listed| is_found(&listed.id)))
        && all().all(|instance| instance.unusable.is_empty())
        && !all().all(|instance| instance.managed)
        && !is_down
    {
        let takeover = with(Playbook::Adopt).tag("etcd_takeover");
        lines.push(if all().all(|instance| variables::of(instance).1.is_empty()) {
            format!("take them over: {takeover}")
        } else {
            format!("take them over, without what is not carried over: {}", takeover.force(Force::Settings))
        });
    }
    lines
}

/// The clusters with their names. A host has one member in an inventory.
pub(crate) fn clusters<'a>(
    observed: &'a BTreeMap<String, Inspected>,
    remarks: &mut Vec<String>,
) -> Vec<(String, Members<'a>)> {
    let mut found: Vec<Members<'a>> = Vec::new();
    for (host, inspected) in observed {
        let mut instances: Vec<&Instance> = inspected.instances().collect();
        // The unit of a package that has no data is a member only if its host is the whole inventory.
        instances.retain(|instance| observed.len() == 1 || !is_empty_default(instance));
        let is_usual =
            |instance: &Instance| instance.urls("advertise-client-urls").iter().any(|url| url.ends_with(":2379"));
        instances.sort_by_key(|instance| {
            (
                instance.is_standalone(),
                instance.down && instance.repairable,
                instance.unit.as_deref() != Some("etcd.service"),
                !instance.is_supervised(),
                !is_usual(instance),
                &instance.data_dir,
            )
        });
        let Some((instance, others)) = instances.split_first() else {
            remarks.push(format!("{host} is left out, because {}", inspected.lack()));
            continue;
        };
        let joined = found.extract_if(.., |members| members.values().any(|other| belong_together(instance, other)));
        let members = joined.flatten().chain([(host.as_str(), *instance)]).collect();
        found.push(members);
        for other in others {
            let (unit, data_dir) = (other.unit.as_deref().unwrap_or("no unit"), other.data_dir.display());
            remarks.push(format!("a second instance on {host} is left alone: {unit}, with {data_dir}"));
        }
    }
    let is_alone = found.len() == 1;
    if found.iter().filter(|members| members.len() == 1 && members.values().all(|one| one.static_pod)).count() > 1 {
        remarks.push(SINGLE_PODS.to_owned());
    }
    let named = found.into_iter().enumerate().map(|(number, members)| {
        let id = members.values().map(|instance| instance.cluster_id.clone()).find(|id| !id.is_empty());
        (if is_alone { "etcd".to_owned() } else { format!("etcd_{}", id.unwrap_or(number.to_string())) }, members)
    });
    named.sorted_by(|one, other| one.0.cmp(&other.0)).collect()
}

fn is_empty_default(instance: &Instance) -> bool {
    instance.is_standalone() && instance.down && instance.members.is_empty() && instance.cluster_id.is_empty()
}

/// Members that need no process may have lost their data, or have been restored one by one. The data or the definition of another one may still name them.
fn belong_together(one: &Instance, other: &Instance) -> bool {
    let has_joined = known_peers(one).any(|url| known_peers(other).contains(&url));
    let has_no_data = one.cluster_id.is_empty() || other.cluster_id.is_empty();
    !one.cluster_id.is_empty() && one.cluster_id == other.cluster_id
        || has_joined && (one.is_supervised() && other.is_supervised() || has_no_data || one.down && other.down)
}

/// The peer URLs in its `initial-cluster` and in its data, except on loopback, where any cluster can be.
fn known_peers(instance: &Instance) -> impl Iterator<Item = &str> {
    let initial = instance.urls("initial-cluster").into_iter().filter_map(|entry| Some(entry.split_once('=')?.1));
    let listed = instance.members.iter().flat_map(|member| &member.peer_urls).map(String::as_str);
    initial.chain(listed).filter(|url| !is_loopback(url))
}

pub(crate) fn is_loopback(url: &str) -> bool {
    url.contains("//127.") || url.contains("//localhost:")
}

/// The variables that describe each member.
pub(crate) fn variables_of(members: &Members<'_>) -> BTreeMap<String, Object> {
    let describe = |(host, instance): (&&str, &&Instance)| {
        let mut all = variables::of(instance).0;
        all.extend(authentication(members).map(|is_on| ("etcd_authentication".to_owned(), json!(is_on))));
        ((*host).to_owned(), all)
    };
    members.iter().map(describe).collect()
}

/// A learner, or a member without a quorum, cannot say. The data of one that is down may be old.
fn authentication(members: &Members<'_>) -> Option<bool> {
    let running_first = members.values().sorted_by_key(|instance| instance.down);
    running_first.filter_map(|instance| instance.authentication.known().copied()).next()
}

/// The variables of each host of a cluster.
fn hosts(
    name: &str,
    members: &Members<'_>,
    request: &DescribeRequest,
    lines: &mut Vec<String>,
) -> BTreeMap<String, Object> {
    let mut hosts = BTreeMap::new();
    let mut remarks: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    let authentication = authentication(members);
    for ((host, instance), described) in members.iter().zip(variables_of(members).into_values()) {
        let mut all = request.connections.get(*host).cloned().unwrap_or_default();
        all.insert("etcd_cluster".into(), name.into());
        all.extend(described);
        hosts.insert((*host).to_owned(), all);
        for remark in remarks_about(instance, authentication.is_some()) {
            remarks.entry(remark).or_default().push(host);
        }
    }
    let member = |(host, instance): (&&str, &&Instance)| {
        let id = if instance.member_id.is_empty() { "no data" } else { &instance.member_id };
        format!("{} ({id}) on {host}", instance.text("name").unwrap_or("default"))
    };
    lines.push(format!("cluster {name} has the members {}", members.iter().map(member).join(", ")));
    for other in unfound(members) {
        let (name, id, urls) = (&other.name, &other.id, other.peer_urls.join(","));
        let next = "start it, or name its host too; then delete the inventory, and run this again";
        lines.push(format!("its member {name} ({id}) at {urls} runs on none of these hosts: {next}"));
    }
    if members.values().any(|instance| instance.config.get("enable-v2") == Some(&json!(true))) {
        lines.push(format!("it may have {}: {}", etcd_facts::V2_KEYS, etcd_facts::V2_ADVICE));
    }
    let access: Vec<_> = members.values().map(|instance| instance.access).collect();
    lines.extend(crate::access::advice(&access).filter(|_| authentication == Some(true)).map(str::to_owned));
    lines.extend(remarks.into_iter().map(|(remark, hosts)| format!("{}: {remark}", listed(&hosts))));
    hosts
}

/// What the user has to know about a member. `knows_authentication` is whether any member says if that is on.
fn remarks_about(instance: &Instance, knows_authentication: bool) -> Vec<String> {
    let cause = instance.failure.as_ref().map(|failure| format!(", and its log says: {failure}")).unwrap_or_default();
    let unit = instance.unit.as_deref().unwrap_or("the pod of etcd");
    let mut all = Vec::from_iter(instance.down.then(|| format!("{unit} is down{cause}")));

    all.extend(variables::of(instance).1.iter().map(|what| format!("not carried over: {what}")));
    all.extend(instance.ignored.iter().map(|name| format!("{name} is left out, because this etcd ignores it")));
    all.extend(instance.obstacles().iter().map(|why| format!("cannot be taken over, because {why}")));
    all.extend(instance.unusable.iter().map(|problem| format!("cannot be taken over with {problem}")));
    all.extend(instance.denied.iter().map(|denied| format!("after a takeover, {denied}")));
    if let Some(why) = instance.authentication.unknown().filter(|_| !knows_authentication) {
        all.push(format!("set etcd_authentication yourself, because the member does not say whether it is on ({why})"));
    }
    all.extend(instance.managed.then(|| MANAGED.to_owned()));
    all
}

/// The members that these know, and that none of them is. One that has lost its data counts by its definition.
pub(crate) fn unfound<'a>(members: &Members<'a>) -> Vec<&'a Listed> {
    let stands_for = |instance: &Instance, member: &Listed| {
        instance.member_id == member.id || instance.is_defined() && instance.peer_urls() == member.peer_urls
    };
    let longest = members.values().map(|instance| &instance.members).max_by_key(|list| list.len());
    longest.into_iter().flatten().filter(|member| !members.values().any(|one| stands_for(one, member))).collect()
}

/// The group of these hosts. Variables that all have in common stand once.
fn group(mut hosts: BTreeMap<String, Object>, lines: &mut Vec<String>) -> Value {
    let mut common = hosts.values().next().cloned().unwrap_or_default();
    // These are different on each host that is added.
    let is_own = |name: &str| matches!(name, "etcd_name" | "etcd_address" | "etcd_peer_address" | "ansible_host");
    common.retain(|name, value| !is_own(name) && hosts.values().all(|own| own.get(name) == Some(value)));
    let extras: Option<Vec<&Object>> = hosts.values().map(|own| own.get(EXTRA)?.as_object()).collect();
    let settings = shared::settings(&extras.unwrap_or_default());
    common.shift_remove(EXTRA);
    common.extend((!settings.is_empty()).then(|| (EXTRA.to_owned(), settings.into())));
    hosts.values_mut().for_each(|own| own.retain(|name, value| common.get(name) != Some(value)));
    if common.contains_key(EXTRA) && hosts.values().any(|own| own.contains_key(EXTRA)) {
        lines.push(format!("a host's own {EXTRA} replaces that of its group, which is for hosts that you add"));
    }
    json!({ "hosts": hosts, "vars": common })
}
