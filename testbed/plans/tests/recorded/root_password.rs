//! Root's password where the inventory sets none, and the controller's files that stay out of git.

use crate::run::{Run, call};
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS};
use etcd_errors::Code;
use etcd_modules::EtcdPassword;
use serde_json::{Value, json};
use std::fs;
use std::process::Command;
use test_case::test_case;

const PUBLIC: &str = "Etcd.Root";
const NONE: [&str; 3] = [""; 3];

impl Run {
    /// Begins a run of Ansible, which has a private directory.
    pub(crate) fn begin(&self) -> Self {
        let dir = tempfile::tempdir_in(self.path("")).unwrap().keep();
        self.with(json!({ "resolves": true, "run_dir": dir }))
    }

    /// Begins a run in which the hosts answer with these passwords.
    fn finding(&self, passwords: [&str; 3]) -> Self {
        let answers = json!({ "hosts": HOSTS, "passwords": passwords });
        self.begin().with(json!({ "host_passwords": answers.to_string() }))
    }

    fn configuring(&self) -> Self {
        self.with(json!({ "configures": true }))
    }

    /// The password that tasks read.
    fn password(&self) -> String {
        let inventory = self.inventory().accepted();
        let file = inventory["hosts"][FIRST]["root_password_file"].as_str().unwrap();
        let password = fs::read_to_string(file).unwrap().trim_end().to_owned();
        assert!(password == PUBLIC || !inventory.to_string().contains(&password));
        password
    }

    fn keep(&self, password: &str) {
        call::<EtcdPassword>(json!({ "path": self.path("passwords/etcd"), "password": password })).accepted();
    }

    /// What `git add` would take of the controller's files.
    fn staged(&self) -> Vec<String> {
        let git = |words: &[&str]| Command::new("git").args(words).current_dir(self.path("")).output().unwrap();
        assert!(git(&["init"]).status.success());
        let listed = git(&["ls-files", "--others", "--exclude-standard", "--exclude=.tmp*", "--exclude=.gitignore"]);
        assert!(listed.status.success());
        String::from_utf8(listed.stdout).unwrap().lines().map(String::from).collect()
    }
}

fn has_step(plan: &Value, name: &str) -> bool {
    plan["steps"].as_array().unwrap().iter().any(|step| step["name"] == name)
}

#[test]
fn each_new_cluster_gets_its_own_password_which_a_step_keeps() {
    let run = Run::on("fresh").configuring();
    assert_eq!(
        run.begin().inventory().accepted()["unresolved"],
        json!({ "names": [], "hosts": HOSTS, "password": true })
    );

    let first = run.finding(NONE);
    let password = first.password();
    assert!(password.len() > 32 && password != run.finding(NONE).password(), "{password}");
    assert_eq!(first.password(), password, "each reading of one run has the same");
    assert!(has_step(&first.converge().accepted(), "keep_password"));
    assert!(!run.path("passwords").exists(), "a run that is refused leaves nothing");

    run.keep(&password);
    assert_eq!(run.begin().password(), password);
    assert!(!has_step(&run.begin().converge().accepted(), "keep_password"));
}

#[test]
fn without_a_ca_the_hosts_are_asked_only_if_they_are_in_use() {
    let without_ca = |situation: &str| {
        let run = Run::on(situation).configuring();
        fs::remove_dir_all(run.path("ca")).unwrap();
        run
    };
    let fresh = without_ca("fresh");
    assert!(fresh.begin().password().len() > 32);
    assert!(has_step(&fresh.begin().converge().accepted(), "keep_password"));
    assert_eq!(fresh.limit(&[FIRST]).begin().inventory().accepted()["unresolved"]["password"], true);

    let configured = fresh.edit(|host, facts| facts["has_other_password"] = json!(host == FIRST));
    for run in [configured, fresh.without_ssh(FIRST), without_ca("healthy")] {
        let steps = &run.begin().converge().accepted()["steps"];
        assert_eq!((&steps[0]["name"], &steps[1]), (&json!("ask_password"), &Value::Null));

        let again = run.with(json!({ "has_members": true }));
        assert_eq!(again.begin().inventory().accepted()["unresolved"]["password"], true);
        assert_eq!(again.finding(["Theirs.1"; 3]).password(), "Theirs.1");
    }
}

#[test]
fn a_later_reading_that_asks_keeps_the_hosts_and_clusters_of_the_earlier_one() {
    let run = Run::on("healthy").configuring();
    let earlier = run.finding(NONE).inventory().accepted();

    let later = run.with(json!({ "earlier_hosts": earlier["hosts"], "earlier_clusters": earlier["clusters"] }));
    let asking = later.begin().inventory().accepted();

    assert_eq!(asking["unresolved"]["password"], true);
    assert_eq!((&asking["hosts"], &asking["clusters"]), (&earlier["hosts"], &earlier["clusters"]));
}

#[test_case(["Theirs.1", "Theirs.1", "Theirs.1"]; "of all")]
#[test_case(["", "", "Theirs.1"]; "of the only one that answers")]
#[test_case(["Other.Cluster", "Theirs.1", "Theirs.1"]; "of most")]
#[test_case([PUBLIC, "Theirs.1", PUBLIC]; "after an interrupted change")]
fn another_controller_takes_the_password_of_the_members(passwords: [&str; 3]) {
    let run = Run::on("healthy").finding(passwords);
    assert_eq!(run.password(), "Theirs.1");
    assert!(has_step(&run.converge().accepted(), "keep_password"));
}

#[test]
fn another_inventory_in_the_directory_has_its_own_password() {
    let staging = Run::on("fresh").configuring();
    let production = HOSTS.iter().fold(staging.clone(), |run, host| {
        run.set_on(host, json!({ "ansible_host": host.replace("192.0.2", "198.51.100") }))
    });
    for (run, file) in [(&staging, "passwords/etcd"), (&production, "passwords/etcd+2")] {
        assert_eq!(run.begin().inventory().accepted()["unresolved"]["password"], true);
        let inventory = run.finding(NONE).inventory().accepted();
        let place = &inventory["clusters"]["etcd"]["generated_password"];
        assert_eq!(place["path"], json!(run.path(file)));
        call::<EtcdPassword>(json!({ "path": place["path"], "hosts": place["hosts"], "password": file })).accepted();
    }
    let file = |run: &Run| run.begin().inventory().accepted()["hosts"][FIRST]["root_password_file"].clone();
    assert_eq!(file(&staging), json!(staging.path("passwords/etcd")));
    assert_eq!(file(&production), json!(staging.path("passwords/etcd+2")));

    // One host after the other is replaced.
    let mut moved = staging.clone();
    for host in HOSTS {
        moved = moved.set_on(host, json!({ "ansible_host": host.replace("192.0.2", "203.0.113") }));
        assert_eq!(file(&moved), json!(staging.path("passwords/etcd")));
    }
}

#[test_case(PUBLIC)]
#[test_case("Of.The.Inventory")]
fn a_password_in_the_inventory_counts(password: &str) {
    let run = Run::on("healthy").set(json!({ "etcd_root_password": password })).begin();
    run.keep("Kept.Earlier");
    assert_eq!(run.inventory().accepted()["hosts"][FIRST].get("root_password_file"), None);
    assert!(!has_step(&run.converge().accepted(), "keep_password"));
}

#[test]
fn a_password_for_some_hosts_is_refused() {
    let run = Run::on("fresh").set_on(FIRST, json!({ "etcd_root_password": "Only.Here" }));
    run.begin().converge().refused(&[Code::SettingsDiffer], &["etcd_root_password is not set on 192.0.2.12"]);
}

#[test]
fn a_cluster_with_the_public_password_is_only_saved_and_repaired() {
    let run = Run::on("healthy").finding([PUBLIC; 3]);
    let ways = ["\"etcd_root_password: Etcd.Root\"", "./etcd.yml -l etcd -e etcd_root_password_previous=Etcd.Root"];
    run.converge().refused(&[Code::PublicPassword], &ways);
    run.tags(&["etcd_conf"]).converge().refused(&[Code::PublicPassword], &ways);

    assert_eq!(run.password(), PUBLIC);
    says(&run.inventory().accepted()["warnings"], &ways);
    run.status().accepted();
    run.restore("good").accepted();
    let recovery = run.with(json!({ "repairs": true }));
    assert!(!has_step(&recovery.converge().accepted(), "keep_password"));
}

#[test]
fn the_previous_password_is_replaced_once() {
    let run = Run::on("healthy").configuring().set(json!({ "etcd_root_password_previous": PUBLIC }));
    let changing = run.finding([PUBLIC; 3]);
    let password = changing.password();
    assert!(password.len() > 32 && has_step(&changing.converge().accepted(), "keep_password"));
    // Only this step would give it to etcd.
    run.finding([PUBLIC; 3]).tags(&["etcd_conf"]).converge().refused(&[Code::PublicPassword], &[]);

    run.keep(&password);
    assert_eq!(run.begin().password(), password, "an interrupted change goes on");
    let again = run.set(json!({ "etcd_root_password_previous": password })).finding([&password; 3]);
    assert!(![PUBLIC, &password].contains(&again.password().as_str()));
}

#[test]
fn without_authentication_the_public_password_goes_unasked() {
    let run = Run::on("healthy").configuring().set(json!({ "etcd_authentication": false }));
    assert!(run.finding([PUBLIC; 3]).password().len() > 32);
}

#[test]
fn pigsty_needs_the_password_in_the_inventory() {
    let run = Run::on("fresh").set(json!({ "admin_ip": FIRST }));
    run.finding(NONE).converge().refused(&[Code::PasswordUnset], &["\"etcd_root_password: YOUR_PASSWORD\""]);
    run.set(json!({ "etcd_root_password": "For.All.Roles" })).begin().converge().accepted();
}

#[test]
fn a_kept_password_does_not_overwrite_that_of_the_members() {
    let run = Run::on("healthy").edit(|_, facts| facts["has_other_password"] = json!(true));
    run.keep("Kept.Earlier");
    run.begin().converge().refused(&[Code::OutdatedPassword], &["passwords/etcd: delete that file"]);

    let missed_a_change = run.edit(|host, facts| facts["has_other_password"] = json!(host == FIRST));
    missed_a_change.begin().converge().accepted();
    fs::remove_file(run.path("passwords/etcd")).unwrap();
    Run::on("healthy").finding(["Theirs.1"; 3]).converge().accepted();
}

#[test]
fn a_restore_gives_root_the_generated_password() {
    let run = Run::on("healthy");
    assert!(has_step(&run.finding(["Theirs.1"; 3]).restore("good").accepted(), "align_password"));
    assert!(!has_step(&run.finding([PUBLIC; 3]).restore("good").accepted(), "align_password"));
}

#[test]
fn any_run_keeps_existing_secrets_out_of_git() {
    let run = Run::on("healthy");
    let tool = json!({
        "name": "tool", "user": { "password": "Of.The.Tool", "read": ["/"] },
        "certificate": { "directory": run.path("tool") }, "endpoints": { "path": run.path("tool/etcd.env") },
    });
    let run = run.set(json!({ "etcd_consumers": [tool], "etcd_diagnose_dir": run.path("") }));
    let secrets = ["files/backups/a.db", "etcd-20270101T000000Z.tar.gz", "tool/client.key", "tool/etcd.env"];
    for name in secrets.into_iter().chain(["hosts.yml", "files/motd", "tool/ca.crt"]) {
        fs::create_dir_all(run.path(name).parent().unwrap()).unwrap();
        fs::write(run.path(name), "text").unwrap();
    }
    run.keep("Kept.Earlier");

    run.begin().with(json!({ "_ansible_check_mode": true })).status().accepted();
    assert!(run.staged().contains(&"ca/ca.key".to_owned()));
    run.begin().with(json!({ "role": "etcd_status" })).status().accepted();
    assert_eq!(run.staged(), ["files/motd", "hosts.yml", "tool/ca.crt"]);

    fs::write(run.path("passwords/etcd"), "$ANSIBLE_VAULT;1.1;AES256\n6162\n").unwrap();
    run.begin().status().accepted();
    assert!(run.staged().contains(&"passwords/etcd".to_owned()));
}

#[test]
fn a_directory_is_ignored_before_a_run_fetches_to_it() {
    let run = Run::on("healthy").finding(["Theirs.1"; 3]).with(json!({ "role": "etcd_backup" }));
    run.inventory().accepted();
    assert!(!run.path("files").exists());

    run.tags(&["etcd_fetch"]).inventory().accepted();
    fs::write(run.path("files/backups/a.db"), "text").unwrap();
    assert_eq!(run.staged(), [""; 0]);
}

#[test]
fn every_run_names_a_key_that_git_has_already() {
    let run = Run::on("healthy").set(json!({ "etcd_root_password": "Of.The.Inventory" }));
    let git = |words: &[&str]| {
        assert!(Command::new("git").args(words).current_dir(run.path("")).output().unwrap().status.success());
    };
    let warnings = || run.begin().with(json!({ "role": "etcd_status" })).inventory().accepted()["warnings"].clone();
    git(&["init"]);
    git(&["add", "ca"]);
    says(&warnings(), &["git has the unencrypted key", "rm --cached ca.key", "-t etcd_ca_rotate"]);

    git(&["-C", "ca", "rm", "--cached", "ca.key"]);
    assert_eq!(warnings(), Value::Null);
}

#[test]
fn a_takeover_keeps_the_password_before_any_member_gets_it() {
    let instances = crate::adoption::instances(|_| ());
    let run = crate::adoption::described(&instances).with(json!({ "role": "etcd_adopt" }));
    let first = run.finding(NONE);
    assert_eq!(first.take_over(&instances).accepted()["steps"][0]["name"], "keep_password");

    run.keep(&first.password());
    assert!(!has_step(&run.begin().take_over(&instances).accepted(), "keep_password"));
}
