//! Option tables: the source of a module's validation, documentation and stub.

use etcd_errors::Failure;
use etcd_facts::{Context, Object, Outcome};
pub use etcd_facts::{DefaultValue as Default, VariableType as Kind};
use serde::de::DeserializeOwned;

/// One option of a module.
#[derive(Clone, Copy, Debug)]
pub struct Opt {
    /// Its name.
    pub name: &'static str,
    /// Its type.
    pub kind: Kind,
    /// Paragraphs of documentation, in Ansible's markup.
    pub doc: &'static [&'static str],
    /// Whether it must be set.
    pub required: bool,
    /// Its value if it is not set.
    pub default: Option<Default>,
    /// The allowed values; all if empty.
    pub choices: &'static [&'static str],
    /// Whether its value is a secret, which must not appear in any output.
    pub no_log: bool,
    /// The boolean option in the same mapping that makes the value a secret.
    pub no_log_if: Option<&'static str>,
    /// Whether it is left out of the invocation, because it may have secrets that are not masked.
    pub hidden: bool,
    /// The environment variable that is used if the option is not set.
    pub env: Option<&'static str>,
    /// The options of the mapping, or of each mapping in the list.
    pub suboptions: &'static [Opt],
}

impl Opt {
    /// An optional option without default.
    #[must_use]
    pub const fn new(name: &'static str, kind: Kind, doc: &'static [&'static str]) -> Self {
        Self {
            name,
            kind,
            doc,
            required: false,
            default: None,
            choices: &[],
            no_log: false,
            no_log_if: None,
            hidden: false,
            env: None,
            suboptions: &[],
        }
    }

    /// Makes the option mandatory.
    #[must_use]
    pub const fn required(self) -> Self {
        Self { required: true, ..self }
    }

    /// Sets the default.
    #[must_use]
    pub const fn default(self, default: Default) -> Self {
        Self { default: Some(default), ..self }
    }

    /// Restricts the values.
    #[must_use]
    pub const fn choices(self, choices: &'static [&'static str]) -> Self {
        Self { choices, ..self }
    }

    /// Marks the value as a secret, which is masked in all output, also inside lists and mappings.
    #[must_use]
    pub const fn no_log(self) -> Self {
        Self { no_log: true, ..self }
    }

    /// Marks the value as a secret if this boolean option in the same mapping is true.
    #[must_use]
    pub const fn no_log_if(self, sibling: &'static str) -> Self {
        Self { no_log_if: Some(sibling), ..self }
    }

    /// Leaves the option out of the invocation: it has data, encoded secrets, or the options of another module with their secrets.
    #[must_use]
    pub const fn hidden(self) -> Self {
        Self { hidden: true, ..self }
    }

    /// Sets the environment variable to fall back to.
    #[must_use]
    pub const fn env(self, variable: &'static str) -> Self {
        Self { env: Some(variable), ..self }
    }

    /// Describes the options of the mapping, or of each mapping in the list.
    #[must_use]
    pub const fn suboptions(self, suboptions: &'static [Opt]) -> Self {
        Self { suboptions, ..self }
    }
}

/// Options that several modules share, documented once.
#[derive(Clone, Copy, Debug)]
pub struct Fragment {
    /// The name of the documentation fragment.
    pub name: &'static str,
    /// The options.
    pub options: &'static [Opt],
}

/// A condition for several options.
#[derive(Clone, Copy, Debug)]
pub enum Rule {
    /// If the first option has the value, all of the others must be set.
    RequiredIf(&'static str, &'static str, &'static [&'static str]),
    /// At most one of these may be set.
    MutuallyExclusive(&'static [&'static str]),
    /// All or none of these must be set.
    RequiredTogether(&'static [&'static str]),
    /// At least one of these must be set.
    RequiredOneOf(&'static [&'static str]),
}

/// How far a module supports a mode of Ansible.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Support {
    /// Fully.
    Full,
    /// Not at all.
    None,
    /// The mode makes no difference (a module that only reads).
    #[serde(rename = "N/A")]
    NotApplicable,
}

/// One value of the result.
#[derive(Clone, Copy, Debug)]
pub struct Ret {
    /// Its name.
    pub name: &'static str,
    /// Ansible's name of the type: `str`, `dict`, `list`, `bool`, `int`.
    pub kind: &'static str,
    /// When it is returned.
    pub returned: &'static str,
    /// Its description, with shape and units.
    pub doc: &'static str,
    /// Its parts, if it is a mapping or a list of mappings.
    pub contains: &'static [Ret],
}

impl Ret {
    /// A value that is always returned.
    #[must_use]
    pub const fn new(name: &'static str, kind: &'static str, doc: &'static str) -> Self {
        Self { name, kind, returned: "success", doc, contains: &[] }
    }

    /// Sets when the value is returned.
    #[must_use]
    pub const fn when(self, returned: &'static str) -> Self {
        Self { returned, ..self }
    }

    /// Describes the parts.
    #[must_use]
    pub const fn contains(self, contains: &'static [Ret]) -> Self {
        Self { contains, ..self }
    }
}

/// All that Ansible and its tools need to know about a module. Every module supports check mode.
#[derive(Clone, Copy, Debug)]
pub struct ModuleSpec {
    /// The module's name, without the collection.
    pub name: &'static str,
    /// The release of the collection that first had it.
    pub version_added: &'static str,
    /// Whether only the collection's roles may call it. Its options and results can then change in any release.
    pub private: bool,
    /// One line without a period.
    pub summary: &'static str,
    /// Paragraphs, in Ansible's markup.
    pub description: &'static [&'static str],
    /// The module's own options.
    pub options: &'static [Opt],
    /// Shared options.
    pub fragments: &'static [&'static Fragment],
    /// Conditions for several options.
    pub rules: &'static [Rule],
    /// Whether differences are shown.
    pub diff_mode: Support,
    /// Further notes.
    pub notes: &'static [&'static str],
    /// Example tasks in YAML.
    pub examples: &'static str,
    /// The returned values.
    pub returns: &'static [Ret],
}

impl ModuleSpec {
    /// All options: the module's own, then those of the fragments.
    pub fn all_options(&self) -> impl Iterator<Item = &'static Opt> {
        self.options.iter().chain(self.fragments.iter().flat_map(|fragment| fragment.options))
    }

    /// Whether it has the connection options.
    #[must_use]
    pub fn connects(&self) -> bool {
        self.fragments.iter().any(|fragment| fragment.name == "connection")
    }

    /// Whether it belongs to the action group. The modules without a connection share paths with the others, such as `config_file`.
    #[must_use]
    pub fn is_in_group(&self) -> bool {
        self.connects() || ["etcd_cert", "etcd_conf", "etcd_data", "etcd_inventory"].contains(&self.name)
    }
}

/// A module: typed parameters, and a function.
pub trait Module {
    /// The parameters, which match the option table.
    type Params: DeserializeOwned;
    /// The option table and documentation.
    const SPEC: ModuleSpec;
    /// Converts checked options to the parameters.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option`, with the problem.
    fn params(options: Object) -> Result<Self::Params, Failure>;
    /// Runs the module.
    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure>;
}

/// Declares each [`Module`], whose work is one function, and the table `MODULES` with all of them.
#[macro_export]
macro_rules! modules {
    ($($name:ident: $spec:expr, $params:ty => $run:path;)+) => {
        use ::etcd_errors::Failure;
        use ::etcd_facts::{Context, Object, Outcome};

        $(
            /// The module.
            pub struct $name;

            impl $crate::Module for $name {
                type Params = $params;
                const SPEC: $crate::ModuleSpec = $spec;

                // A default in the trait would be compiled again in each executable that calls the module.
                fn params(options: Object) -> Result<$params, Failure> {
                    Self::SPEC.convert(options)
                }

                fn run(params: $params, context: &Context) -> Result<Outcome, Failure> {
                    $run(params, context).map(Outcome::untyped)
                }
            }
        )+

        /// The table that the executable dispatches on.
        pub const MODULES: &[$crate::ModuleEntry] = &[$($crate::ModuleEntry::of::<$name>()),+];
    };
}

/// A module in the table of the multi-call executable.
#[derive(Clone, Copy)]
pub struct ModuleEntry {
    /// The option table and documentation.
    pub spec: &'static ModuleSpec,
    pub(crate) call: fn(Object, &Context) -> Result<Outcome, Failure>,
}

impl ModuleEntry {
    /// The entry of module `M`.
    #[must_use]
    pub const fn of<M: Module>() -> Self {
        Self { spec: &M::SPEC, call: |options, context| M::run(M::params(options)?, context) }
    }
}
