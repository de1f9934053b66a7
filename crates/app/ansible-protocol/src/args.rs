//! Reads, checks and converts the arguments. All problems are reported together.

use crate::coerce;
use crate::table::{Kind, ModuleSpec, Opt, Rule};
use etcd_errors::{Failure, Masker, did_you_mean};
use etcd_facts::{Context, Object};
use itertools::Itertools;
use serde_json::Value;

/// The checked arguments of one call.
#[derive(Debug)]
pub struct ModuleArguments {
    /// The options, converted, with defaults; options without a value are missing.
    pub options: Object,
    /// The modes of this call.
    pub context: Context,
    /// Whether the result includes the invocation.
    pub inject_invocation: bool,
}

/// Checks the arguments against the module's table. The masker is returned after a failure too, because the message may quote a secret.
///
/// # Errors
///
/// One failure with all problems: unknown options with the most similar known name, missing ones, values of the wrong type or outside the
/// choices, and combinations that are not allowed.
pub fn read_arguments(spec: &ModuleSpec, given: Object) -> (Result<ModuleArguments, Failure>, Masker) {
    // Ansible itself adds the former.
    let (control, given): (Object, Object) = given.into_iter().partition(|(name, _)| name.starts_with("_ansible_"));
    let options: Vec<&Opt> = spec.all_options().collect();
    let mut check = Check::default();
    // Secrets first: any later message may quote them.
    options.iter().for_each(|option| check.learn_secrets(option, &given));
    let resolved = check.object("", &options, given);
    for rule in spec.rules {
        check.rule(rule, &resolved);
    }
    let masker = check.masker;
    if !check.problems.is_empty() {
        let mut msg = format!("invalid options of {}: {}", spec.name, check.problems.join("; "));
        if check.unknown {
            let names = options.iter().map(|option| option.name).join(", ");
            msg.push_str(&format!("; supported options are {names}"));
        }
        return (Err(Failure::invalid_option(msg)), masker);
    }
    let flag = |name: &str| control.get(name).and_then(Value::as_bool);
    let context = Context {
        check_mode: flag("_ansible_check_mode").unwrap_or(false),
        is_lookup: flag("_ansible_lookup").unwrap_or(false),
        diff: flag("_ansible_diff").unwrap_or(false),
        verbosity: control.get("_ansible_verbosity").and_then(Value::as_u64).map_or(0, |v| v.min(9) as u8),
        strategy: control.get("_ansible_strategy").and_then(Value::as_str).unwrap_or_default().to_owned(),
    };
    // Versions before 2.21 do not set this, and show the invocation from -vvv on.
    let inject_invocation = flag("_ansible_inject_invocation").unwrap_or(context.verbosity >= 3);
    (Ok(ModuleArguments { options: resolved, context, inject_invocation }), masker)
}

impl ModuleSpec {
    /// The problems of single options, for variables that have their names after a `prefix`. They quote no value of a wrong type,
    /// because it may be a secret that the masker has not recognized.
    #[must_use]
    pub fn problems(&self, prefix: &str, given: Object) -> Vec<String> {
        let mut check = Check { hides_values: true, ..Check::default() };
        check.object(prefix, &self.all_options().collect::<Vec<_>>(), given);
        check.problems
    }
}

fn from_environment(option: &Opt) -> Option<Value> {
    std::env::var(option.env?).ok().map(Value::from)
}

#[derive(Default)]
struct Check {
    problems: Vec<String>,
    masker: Masker,
    unknown: bool,
    hides_values: bool,
}

impl Check {
    fn learn_secrets(&mut self, option: &Opt, given: &Object) {
        let env = from_environment(option);
        for value in given.get(option.name).into_iter().chain(env.as_ref()) {
            let beside = option.no_log_if.and_then(|sibling| given.get(sibling)).cloned();
            let secret = beside.is_some_and(|flag| coerce::coerce(Kind::Bool, flag) == Ok(Value::Bool(true)));
            if option.no_log || secret {
                // Parts of a document, such as the name of a project, are no secrets, and may be in a path of the result.
                let document =
                    matches!(option.kind, Kind::Json).then(|| coerce::coerce(Kind::Json, value.clone()).ok());
                self.masker.learn(document.flatten().as_ref().unwrap_or(value));
            }
            let parts = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
            for part in parts.iter().filter_map(Value::as_object) {
                option.suboptions.iter().for_each(|sub| self.learn_secrets(sub, part));
            }
        }
    }

    /// Checks one mapping; `path` is the prefix of its option names in messages.
    fn object(&mut self, path: &str, options: &[&Opt], mut given: Object) -> Object {
        let mut resolved = Object::new();
        for option in options {
            let name = format!("{path}{}", option.name);
            // `null` counts as not set.
            let value = given.shift_remove(option.name).filter(|value| !value.is_null());
            let value = match value.or_else(|| from_environment(option)) {
                Some(value) => self.value(option, &name, value),
                None if option.required => {
                    self.problems.push(format!("{name} is required"));
                    continue;
                }
                None => option.default.map(crate::Default::to_value),
            };
            resolved.extend(value.map(|value| (option.name.to_owned(), value)));
        }
        for name in given.keys() {
            self.unknown |= path.is_empty();
            let hint = did_you_mean(name, options.iter().map(|option| option.name));
            self.problems.push(format!("{path}{name} is unknown{hint}"));
        }
        resolved
    }

    fn value(&mut self, option: &Opt, name: &str, value: Value) -> Option<Value> {
        let mut value = match coerce::coerce(option.kind, value) {
            Ok(value) => value,
            Err(coerce::WrongType { rule, got }) => {
                // The masker does not know the secrets in a hidden option.
                let error = if self.hides_values || option.hidden { rule } else { format!("{rule}, got {got}") };
                self.problems.push(format!("{name} {error}"));
                return None;
            }
        };
        self.choices(option, name, &value);

        match (option.kind, &mut value) {
            _ if option.suboptions.is_empty() => {}
            (Kind::List(_), Value::Array(items)) => {
                for (index, item) in items.iter_mut().enumerate() {
                    self.suboptions(option, &format!("{name}[{index}]."), item);
                }
            }
            (_, one) => self.suboptions(option, &format!("{name}."), one),
        }
        Some(value)
    }

    fn choices(&mut self, Opt { choices, .. }: &Opt, name: &str, value: &Value) {
        let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        for item in items.iter().filter_map(Value::as_str).filter(|item| !choices.is_empty() && !choices.contains(item))
        {
            let hint = did_you_mean(item, choices.iter().copied());
            self.problems.push(format!("{name} must be one of {}, got \"{item}\"{hint}", choices.join(", ")));
        }
    }

    fn suboptions(&mut self, option: &Opt, path: &str, value: &mut Value) {
        if let Value::Object(entries) = value {
            *entries = self.object(path, &Vec::from_iter(option.suboptions), std::mem::take(entries));
        }
    }

    fn rule(&mut self, rule: &Rule, options: &Object) {
        let is_given = |name: &&&str| options.contains_key(**name);
        match *rule {
            Rule::RequiredIf(name, wanted, required) => {
                let holds = options.get(name).is_some_and(|value| match value {
                    Value::Bool(yes) => wanted == yes.to_string(),
                    other => other == wanted,
                });
                for missing in required.iter().filter(|name| holds && !is_given(name)) {
                    self.problems.push(format!("{missing} is required when {name} is {wanted}"));
                }
            }
            Rule::MutuallyExclusive(names) if names.iter().filter(is_given).count() > 1 => {
                self.problems.push(format!("{} exclude each other", names.iter().filter(is_given).join(", ")));
            }
            Rule::RequiredTogether(names) if (1..names.len()).contains(&names.iter().filter(is_given).count()) => {
                self.problems.push(format!("{} are required together", names.join(", ")));
            }
            Rule::RequiredOneOf(names) if !names.iter().any(|name| is_given(&name)) => {
                self.problems.push(format!("one of {} is required", names.join(", ")));
            }
            Rule::MutuallyExclusive(_) | Rule::RequiredTogether(_) | Rule::RequiredOneOf(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::table::{Default, Support};
    use proptest::prelude::*;
    use serde_json::json;

    const OPTIONS: &[Opt] = &[
        Opt::new("endpoints", Kind::List(&Kind::Str), &["x"]).default(Default::Strs(&["https://127.0.0.1:2379"])),
        Opt::new("state", Kind::Str, &["x"]).choices(&["present", "absent"]).default(Default::Str("present")),
        Opt::new("name", Kind::Str, &["x"]),
        Opt::new("timeout", Kind::Int, &["x"]).default(Default::Int(30)),
        Opt::new("password", Kind::Str, &["x"]).no_log(),
        Opt::new("users", Kind::List(&Kind::Dict), &["x"]).suboptions(&[
            Opt::new("name", Kind::Str, &["x"]).required(),
            Opt::new("password", Kind::Str, &["x"]).no_log(),
        ]),
    ];
    const SPEC: ModuleSpec = ModuleSpec {
        name: "demo",
        version_added: "1.0.0",
        private: false,
        summary: "x",
        description: &[],
        options: OPTIONS,
        fragments: &[],
        rules: &[Rule::RequiredIf("state", "absent", &["name"])],
        diff_mode: Support::Full,
        notes: &[],
        examples: "",
        returns: &[],
    };

    fn read(given: Value) -> Result<ModuleArguments, Failure> {
        read_arguments(&SPEC, given.as_object().cloned().unwrap()).0
    }

    #[test]
    fn coerces_and_fills_in_defaults() {
        let arguments =
            read(json!({ "timeout": "7", "name": "a", "_ansible_check_mode": true, "users": [{"name": 1}] }));
        let arguments = arguments.unwrap();
        assert!(arguments.context.check_mode);
        let wanted = json!({ "endpoints": ["https://127.0.0.1:2379"], "state": "present", "name": "a", "timeout": 7,
                             "users": [{ "name": "1" }] });
        assert_eq!(Value::from(arguments.options), wanted);
    }

    #[test]
    fn names_all_problems_at_once() {
        let failure = read(json!({ "endpoint": "x", "timeout": "soon", "state": "absnt", "users": [{ "nam": "x" }] }));
        insta::assert_snapshot!(failure.unwrap_err().msg, @r#"invalid options of demo: state must be one of present, absent, got "absnt", did you mean absent?; timeout must be an int, got "soon"; users[0].name is required; users[0].nam is unknown, did you mean name?; endpoint is unknown, did you mean endpoints?; supported options are endpoints, state, name, timeout, password, users"#);
    }

    #[test]
    fn a_rule_names_the_missing_option() {
        let failure = read(json!({ "state": "absent" })).unwrap_err();
        assert_eq!(failure.msg, "invalid options of demo: name is required when state is absent");
    }

    #[test]
    fn secrets_are_masked_in_messages_about_other_options() {
        let given =
            json!({ "password": "hunter2", "timeout": "hunter2", "users": [{ "name": "a", "password": "deep" }] });
        let (failure, masker) = read_arguments(&SPEC, given.as_object().cloned().unwrap());
        assert_eq!(
            masker.mask(&failure.unwrap_err().msg),
            "invalid options of demo: timeout must be an int, got \"********\""
        );
        assert_eq!(masker.mask("so deep"), "so ********");
    }

    #[test]
    fn another_option_can_make_a_value_secret() {
        let option = Opt::new("files", Kind::List(&Kind::Dict), &["x"]).suboptions(
            const {
                &[
                    Opt::new("content", Kind::Str, &["x"]).no_log_if("sensitive"),
                    Opt::new("sensitive", Kind::Bool, &["x"]),
                ]
            },
        );
        let files = json!([{ "content": "deep", "sensitive": "yes" }, { "content": "open", "sensitive": false }]);
        let mut check = Check::default();
        check.learn_secrets(&option, json!({ "files": files }).as_object().unwrap());
        assert_eq!(check.masker.mask("deep open"), "******** open");
    }

    proptest! {
        /// Any input leads to arguments or a failure, never to a panic.
        #[test]
        fn never_panics(name in "[a-z_]{0,12}", text in ".{0,40}", number in any::<i64>(), yes in any::<bool>()) {
            for value in [json!(text), json!(number), json!(yes), json!([text, number]), json!({ &name: number })] {
                for option in ["endpoints", "state", "timeout", "users", &name] {
                    let _ = read(json!({ option: value.clone() }));
                }
            }
        }
    }
}
