//! The Ansible module `etcd_diagnose`: collects on each host what a support thread asks for, and writes it to one file for
//! each cluster on the controller.

use crate::fragments::MEMBER;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_diagnose",
    version_added: "1.0.0",
    private: true,
    summary: "Collects what is needed to find out why an etcd cluster has problems",
    description: &[include_str!("docs/description.txt")],
    options: &[
        Opt::new("state", Kind::Str, &["V(collected) on each host, then V(written) on the controller."])
            .choices(&["collected", "written"])
            .default(Default::Str("collected")),
        Opt::new("name", Kind::Str, &["The host's directory in the file. With O(state=collected)."])
            .default(Default::Str("host")),
        Opt::new("unit", Kind::Str, &["The systemd unit of the member."]).default(Default::Str("etcd")),
        Opt::new("binary", Kind::Str, &["The etcd executable."]).default(Default::Str("etcd")),
        Opt::new("login_password", Kind::Str, &["The password of etcd's user root, which is removed wherever it appears."]).no_log(),
        Opt::new("passwords", Kind::List(&Kind::Str), &["Other passwords, which are removed wherever they appear."]).default(Default::Strs(&[])).no_log(),
        Opt::new("clusters", Kind::Dict, &["The clusters, as M(quorum.etcd.etcd_inventory) returned them. With O(state=written)."]).default(Default::EmptyDict),
        Opt::new("collected", Kind::Dict, &["The result of O(state=collected) on each host. With O(state=written)."]).default(Default::EmptyDict).hidden(),
        Opt::new("observed", Kind::Dict, &["The result of M(quorum.etcd.etcd_info) on each host. With O(state=written)."]).default(Default::EmptyDict).hidden(),
        Opt::new("read", Kind::Dict, &["Options to fill with the results that a task registered on the hosts of the batch: the option's name, and that of the variable."]),
        Opt::new("dir", Kind::Path, &["The directory for the files. With O(state=written)."]),
    ],
    fragments: &[&MEMBER],
    rules: &[Rule::RequiredIf("state", "written", &["clusters", "dir"])],
    diff_mode: Support::NotApplicable,
    notes: &["The log names keys that clients have asked for, but not their values."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("archive", "str", "The host's files: a compressed tar archive without its end, in base64.").when("O(state=collected)"),
        Ret::new("summary", "str", "The state of the unit.").when("O(state=collected)"),
        Ret::new("findings", "list", "The known problems in the log: C(pattern), the C(count) of its lines, the times of the C(first) and the C(last) one, and that one as C(example).")
            .when("O(state=collected)"),
        Ret::new("files", "list", "The paths of the files.").when("O(state=written)"),
        Ret::new("report", "list", "The same for people, with the findings in order of urgency.").when("O(state=written)"),
    ],
};
