//! The refusal of variables that Ansible has not loaded. The inventory makes it, or the plan once it has a change.

use crate::Unloaded;
use etcd_errors::{Command, Refusal, refusal};

impl From<&Unloaded> for Refusal {
    fn from(unloaded: &Unloaded) -> Self {
        let Unloaded { directory, names, error, in_our_playbook } = unloaded;
        let content = match error {
            Some(error) => format!("may have settings for these hosts ({error})"),
            None => format!("set {} for these hosts, so this run goes by other values", names.join(", ")),
        };
        let mut refusal = refusal!(VariablesNotLoaded, "";
            "Ansible has not loaded the group_vars and host_vars in {directory}, which {content}: move them beside the \
             inventory, where every playbook finds them");

        if *in_our_playbook {
            refusal = refusal.or("or load them by starting the command with", Command::again().beside(directory));
        }
        refusal.or("if they belong to another inventory, start it with", Command::again().beside("/nonexistent"))
    }
}
