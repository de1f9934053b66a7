//! Reports what a removal leaves on the hosts, and finds the scrape targets to delete.

use super::{ClusterRemoval, HostRemoval, Removal};
use crate::files::File;
use etcd_advice::Playbook;
use etcd_facts::{ClientFiles, Member};
use std::path::Path;

impl ClusterRemoval<'_> {
    /// Adds the warnings, and the scrape targets to delete.
    pub(super) fn remark(&self, removal: &mut Removal) {
        for member in self.going() {
            let Some(going) = removal.hosts.get(&member.host) else { continue };
            removal.remarks.extend(self.stays(member, going).into_iter().chain(own_keys(member, going)));
            let of_member =
                |path: &Path| path.file_stem().is_some_and(|stem| stem == member.qualified_name(self.cluster).as_str());
            let targets = self.request.targets.iter().filter(|target| of_member(&target.path));
            removal.targets.extend(targets.map(|target| File::absent(target.path.to_string_lossy())));
        }
    }

    /// The warning about what remains on the host.
    fn stays(&self, member: &Member, going: &HostRemoval) -> Option<String> {
        let host = &member.host;
        let data = [Some(member.data_dir.as_str()), member.wal_dir.as_deref()];
        let data = data.into_iter().flatten().collect::<Vec<_>>().join(" and ");
        if !going.reachable {
            let run = Playbook::Remove.run();
            let again = if going.ends { run.set("etcd_rm_snapshot", false) } else { run.limit(host) };
            return Some(format!(
                "{host} {}: the unit etcd, /etc/etcd, /etc/profile.d/etcdctl.sh and {data} stay on it; once it is back: {again}",
                self.request.observed.why_unknown(host)
            ));
        }
        let id = going.member_id.as_ref().filter(|_| going.cleans && !going.deletes_data)?;
        Some(format!(
            "{host} keeps the data of member {id} in {data}, because etcd_rm_data is false; to delete it: {remove}",
            remove = Playbook::Remove.run().limit(host).set("etcd_rm_data", true)
        ))
    }
}

/// The warning about a member's key that is the user's file on the host, as after a takeover.
fn own_keys(member: &Member, going: &HostRemoval) -> Option<String> {
    let key = &member.security.files.client_key;
    (going.cleans && *key != ClientFiles::default().client_key).then(|| {
        format!(
            "{} keeps {key} and the files beside it, which are yours: delete them once nothing there uses them, because they \
             may include the keys of other members, and that of the CA",
            member.host
        )
    })
}
