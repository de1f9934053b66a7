//! The examples in the documentation of the modules. The scenario `examples` runs them on hosts.

use ansible_protocol::{Kind, read_arguments};
use etcd_facts::Object;
use etcd_modules::MODULES;
use serde_json::{Value, json};

/// What every call to a cluster that the roles created needs.
const CONNECTION: [&str; 4] = ["endpoints", "ca_cert", "client_cert", "client_key"];

#[test]
fn every_example_has_valid_options_and_can_log_in() {
    for documented in MODULES {
        let tasks: Vec<Object> = serde_saphyr::from_str(documented.spec.examples).unwrap();
        assert!(!tasks.is_empty(), "{} has no example", documented.spec.name);
        for (task, entry) in tasks.iter().flat_map(|task| MODULES.iter().map(move |entry| (task, entry))) {
            let Some(Value::Object(options)) = task.get(&format!("quorum.etcd.{}", entry.spec.name)) else { continue };
            let name = &task["name"];
            let mut rendered = options.clone();
            for option in entry.spec.all_options().filter(|option| option.kind == Kind::Dict) {
                // A string in place of a mapping is a template.
                if let Some(template @ Value::String(_)) = rendered.get_mut(option.name) {
                    *template = json!({});
                }
            }
            if let Err(failure) = read_arguments(entry.spec, rendered).0 {
                panic!("{name}: {failure}");
            }
            let is_offline = options.get("state").is_some_and(|state| state == "verified" || state == "restored");
            if entry.spec.connects() && !is_offline {
                assert!(CONNECTION.iter().all(|option| options.contains_key(*option)), "{name} cannot connect");
                assert!(
                    options.contains_key("login_password") || options.contains_key("root_password"),
                    "{name} has no login"
                );
            }
        }
    }
}
