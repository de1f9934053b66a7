//! Reports what a removal leaves on the hosts, and finds the scrape targets to delete.

use super::cluster::ClusterRemoval;
use super::plan::{Action, HostRemoval, Removal};
use crate::common::steps::StepList;
use etcd_errors::Playbook;
use etcd_facts::{ClientFiles, File, Member};
use itertools::Itertools;

impl ClusterRemoval<'_> {
    /// Adds the warnings, and the scrape targets to delete.
    pub(super) fn remark(&self, removal: &mut Removal) {
        for member in self.going() {
            let Some(going) = removal.hosts.get(&member.host) else { continue };
            removal.remarks.extend(self.stays(member, going, &removal.steps));
            removal.remarks.extend(own_keys(member, &removal.steps));
            removal.targets.extend(self.target(&member.name));
        }
    }

    /// Deletes the scrape targets of the members in `etcd_rm_members`, which the inventory may lack.
    pub(super) fn deregister_named(&self, removal: &mut Removal) {
        let members = self.view.iter().flat_map(|view| &view.members);
        let leaving = members.filter(|member| removal.leaving.iter().any(|leaving| leaving.id == member.id));
        removal.targets.extend(leaving.filter_map(|member| self.target(&member.name)));
    }

    /// All targets are in one directory. A name from the cluster may be anything.
    fn target(&self, member: &str) -> Option<File> {
        let any = self.request.targets.first().filter(|_| !member.is_empty() && !member.contains('/'))?;
        Some(File::absent(any.path.with_file_name(self.cluster.target_file(member))))
    }

    /// The warning about what remains on the host.
    fn stays(&self, member: &Member, going: &HostRemoval, steps: &StepList<Action>) -> Option<String> {
        let host = &member.host;
        let data = [Some(member.data_dir.as_str()), member.wal_dir.as_deref()];
        let data = data.into_iter().flatten().join(" and ");
        if !going.reachable {
            let run = Playbook::Remove.run();
            let again = if going.ends { run.set("etcd_rm_snapshot", false) } else { run.limit(host) };
            return Some(format!(
                "{host} {}: the unit etcd, /etc/etcd, /etc/profile.d/etcdctl.sh and {data} stay on it; once it is back: {again}",
                self.request.observed.why_unknown(host)
            ));
        }
        let id = going.member_id.as_ref().filter(|_| steps.has(Action::Clean, host) && member.keeps_data)?;
        Some(format!(
            "{host} keeps the data of member {id} in {data}, because etcd_rm_data is false; to delete it: {remove}",
            remove = Playbook::Remove.run().limit(host).set("etcd_rm_data", true)
        ))
    }
}

/// The warning about a member's key that is the user's file on the host, as after a takeover.
fn own_keys(member: &Member, steps: &StepList<Action>) -> Option<String> {
    let key = &member.security.files.client_key;
    (steps.has(Action::Clean, &member.host) && *key != ClientFiles::default().client_key).then(|| {
        format!(
            "{} keeps {key} and the files beside it, which are yours: delete them once nothing there uses them, because they \
             may include the keys of other members, and that of the CA",
            member.host
        )
    })
}
