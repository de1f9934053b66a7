//! The parts of the role that the tags select, so that one task can do several of them in one round trip.

use etcd_errors::{Command, Refusal, nearest, refusal};
use etcd_facts::Steps;
use etcd_variables::tags;

/// The tags that remove members and clusters.
pub(crate) const CLEAN: [&str; 2] = ["etcd_clean", "etcd_purge"];

/// The tags that need all steps of role `etcd`.
const WHOLE: [&str; 3] = ["all", "etcd_ca_rotate", "etcd_takeover"];

/// The names of the tag for monitoring hosts.
pub(crate) const REGISTER: [&str; 3] = ["etcd_register", "register", "add_metrics"];

/// The tags of the run as tags of the roles, if it is known whether they select the whole role.
pub(crate) fn effective(run: &[String], selected: Option<bool>) -> Vec<String> {
    let Some(selected) = selected else { return run.to_vec() };
    // Every step has a tag. `etcd_assert` selects none.
    let rest = if selected || run.iter().any(|tag| tag == "tagged") { "all" } else { "etcd_assert" };
    run.iter().filter(|tag| tags::exists(tag)).cloned().chain([rest.to_owned()]).collect()
}

/// These tags without the skipped ones, and with those that `all` stands for in the roles of backups and monitoring.
pub(crate) fn expanded(mut tags: Vec<String>, skip: &[String]) -> Vec<String> {
    if tags.iter().any(|tag| tag == "all") {
        tags.extend(["etcd_backup_conf", "etcd_backup_run", "etcd_metrics", "etcd_monitor_conf"].map(String::from));
    }
    tags.retain(|tag| !skip.contains(tag));
    tags
}

/// The steps that `--tags` and `--skip-tags` select. Without `--tags`, Ansible passes `all`. A tag that is not one of
/// the role may belong to a whole play, so it selects all steps, except those that start members.
#[must_use]
pub fn select(run: &[String], skip: &[String]) -> Steps {
    let is_own = |tag: &String| tags::exists(tag);
    let own = run.iter().any(is_own);
    let all = !own || run.iter().any(|tag| WHOLE.contains(&tag.as_str()));
    let named = |list: &[String], tag: &str| list.iter().any(|name| name == tag);
    let selected = |tags: &[&str]| {
        let wanted = |tag: &str| (named(run, tag) || all) && !named(skip, tag);
        tags.iter().any(|tag| wanted(tag)) && !tags.first().is_some_and(|own| named(skip, own))
    };
    // As with a task that has all of these tags.
    let any_of = |tags: &[&str]| selected(tags) && !tags.iter().any(|tag| named(skip, tag));
    let conf = any_of(&["etcd_conf", "etcd_config"]);
    let partial = ["etcd_dir", "etcd_env", "etcd_cert", "etcd_cert_issue", "etcd_cert_copy", "etcd_member"];
    let starts = own || run.iter().any(|tag| tag == "all");
    // Joining starts the member.
    let member = starts && selected(&["etcd_member"]) && !skip.iter().any(|tag| tag == "etcd_launch");
    let launch = starts && selected(&["etcd_launch"]);
    // Only these tags themselves, because the tag of a whole play must not remove anything.
    let clean = run.iter().any(|tag| CLEAN.contains(&tag.as_str()));
    // The other tags that need a whole role select nothing of a removal.
    let removes = !run.iter().any(|tag| WHOLE[1..].contains(&tag.as_str())) || named(run, "all");
    Steps {
        install: selected(&["etcd_install"]),
        dirs: selected(&[
            "etcd_dir",
            "etcd_config",
            "etcd_conf",
            "etcd_cert",
            "etcd_cert_issue",
            "etcd_cert_copy",
            "etcd_member",
        ]),
        conf,
        partial: !conf && any_of(&partial) && partial.iter().any(|tag| named(run, tag)),
        register: any_of(&REGISTER),
        jobs: starts && selected(&["etcd_jobs"]) && !named(skip, "etcd_launch"),
        consumers: selected(&["etcd_consumers"]),
        env: selected(&["etcd_env", "etcd_config", "etcd_conf"]),
        certify: any_of(&["etcd_cert", "etcd_config", "etcd_cert_issue", "etcd_cert_copy"]),
        auth: selected(&["etcd_auth"]),
        creates: ["etcd_install", "etcd_dir", "etcd_conf", "etcd_cert", "etcd_launch", "etcd_auth"]
            .iter()
            .all(|tag| selected(&[tag])),
        leave: removes && selected(&["etcd_leave", "etcd_clean", "etcd_purge"]),
        data: removes && selected(&["etcd_data", "etcd_clean", "etcd_purge"]),
        snapshot: removes
            && ["etcd_snapshot", "etcd_data", "etcd_clean", "etcd_purge"].iter().any(|tag| selected(&[tag])),
        deregister: clean || removes && any_of(&["etcd_deregister", "deregister", "rm_metrics"]),
        stop: clean || removes && any_of(&["etcd_svc", "etcd_stop"]),
        packages: clean || removes && selected(&["etcd_pkg"]),
        member,
        launch,
        starts: member || launch,
        clean,
        rotate: named(run, "etcd_ca_rotate"),
        known: run.iter().all(|tag| tag == "all" || is_own(tag)),
    }
}

/// Refuses to combine a tag that removes members with other tags, because the intention is unclear.
pub(crate) fn mixed(run: &[String]) -> Option<Refusal> {
    let removes = |tag: &&String| CLEAN.contains(&tag.as_str());
    let tag = run.iter().find(removes)?;
    let other = run.iter().find(|tag| !removes(tag))?;
    Some(refusal!(ConflictingTags, "", option = Command::again().set("etcd_clean", true);
        "the tag {tag} removes members and clusters, and cannot be combined with {other}: use it alone; to remove a cluster and create it again: {option}"))
}

/// Warnings about tags that look mistyped, with which Ansible runs no task and reports success. They are not refused,
/// because another playbook may have a similar tag.
pub(crate) fn mistyped<'a>(run: &'a [String], skip: &'a [String]) -> impl Iterator<Item = String> + 'a {
    let tags = run.iter().chain(skip).filter(|tag| tag.starts_with("etcd_") && !tags::exists(tag));
    tags.filter_map(|tag| {
        let near = nearest(tag, tags::names())?;
        Some(format!("there is no tag {tag}, so it selects nothing: did you mean {near}?"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;
    use std::path::Path;
    use test_case::test_case;

    #[test_case("all", "", "dirs conf env auth member launch"; "everything")]
    #[test_case("site", "", "dirs conf env auth"; "a tag of another playbook")]
    #[test_case("etcd_conf", "", "dirs conf env"; "configuration")]
    #[test_case("etcd_env", "", "env"; "environment alone")]
    #[test_case("etcd_cert", "", "dirs"; "certificates")]
    #[test_case("etcd_config,etcd_launch", "", "dirs conf env launch"; "with restart")]
    #[test_case("etcd_member", "", "dirs member"; "joining alone")]
    #[test_case("all", "etcd_launch", "dirs conf env auth"; "without starting")]
    #[test_case("etcd_config", "etcd_env", "dirs conf"; "without environment")]
    #[test_case("etcd_auth", "", "auth"; "nothing to write")]
    #[test_case("register,add_metrics", "", ""; "the names that Pigsty has for etcd_register")]
    #[test_case("etcd_of_my_own", "", "dirs conf env auth"; "a tag with the prefix of the role")]
    #[test_case("all", "etcd_config", "dirs env auth member launch"; "no configuration")]
    fn tags_select(run: &str, skip: &str, wanted: &str) {
        let list =
            |text: &str| text.split(',').filter(|tag| !tag.is_empty()).map(ToOwned::to_owned).collect::<Vec<_>>();
        let steps = select(&list(run), &list(skip));
        let named = [
            ("dirs", steps.dirs),
            ("conf", steps.conf),
            ("env", steps.env),
            ("auth", steps.auth),
            ("member", steps.member),
            ("launch", steps.launch),
        ];
        let selected: Vec<&str> = named.iter().filter(|(_, yes)| *yes).map(|(name, _)| *name).collect();
        assert_eq!(selected.join(" "), wanted);
    }

    #[test_case("site", true, (true, true); "inherited")]
    #[test_case("site", false, (false, false); "of another role")]
    #[test_case("site,etcd_conf", false, (true, false); "beside one of this role")]
    #[test_case("tagged", false, (true, true); "all that have tags")]
    fn a_tag_of_the_play_selects_all_steps_or_none(run: &str, selected: bool, wanted: (bool, bool)) {
        let run: Vec<String> = run.split(',').map(ToOwned::to_owned).collect();
        let steps = select(&effective(&run, Some(selected)), &[]);
        assert_eq!((steps.conf, steps.launch), wanted);
        assert!(steps.known && !steps.clean);
    }

    #[test_case("etcd_lave", Some("etcd_leave"); "a mistyped tag")]
    #[test_case("etcd_leave", None; "an existing tag")]
    #[test_case("site", None; "a tag of another playbook")]
    #[test_case("etcd_of_my_own", None; "a tag with the prefix of the role")]
    fn mistyped_tags_cause_a_warning(tag: &str, near: Option<&str>) {
        let found: Vec<String> = mistyped(&[tag.to_owned()], &[]).collect();
        assert_eq!(
            found,
            Vec::from_iter(
                near.map(|near| { format!("there is no tag {tag}, so it selects nothing: did you mean {near}?") })
            )
        );
    }

    #[test]
    fn the_list_has_all_tags_of_the_roles() {
        let roles = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../roles");
        let mut found = BTreeSet::new();
        for role in std::fs::read_dir(roles).unwrap() {
            for file in std::fs::read_dir(role.unwrap().path().join("tasks")).unwrap() {
                let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
                let lists = text
                    .lines()
                    .filter_map(|line| line.trim().strip_prefix("tags: ")?.split_once('[')?.1.strip_suffix(']'));
                // A list with an item in each line.
                let long = text
                    .split("tags:\n")
                    .skip(1)
                    .flat_map(|rest| rest.lines().map_while(|line| line.trim().strip_prefix("- ")));
                found.extend(long.map(ToOwned::to_owned));
                found.extend(lists.flat_map(|list| list.split(", ").map(ToOwned::to_owned).collect::<Vec<_>>()));
            }
        }
        found.retain(|tag| tag != "always" && tag != "never");
        assert_eq!(found, tags::names().map(String::from).collect());
    }
}
