//! The types and defaults of the modules' options and the roles' variables.

use crate::Object;
use serde_json::Value;

/// The type of an option or a variable, in Ansible's terms. It is displayed as Ansible's documentation names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "snake_case")]
pub enum VariableType {
    /// A string. Numbers and booleans are converted, like in `AnsibleModule`.
    Str,
    /// An integer; a string of digits is accepted.
    Int,
    /// `yes`, `on`, `1`, `true`, `t`, `y` and their opposites are accepted.
    Bool,
    /// A path; `~` and `$VARIABLE` are expanded.
    Path,
    /// A mapping; a JSON string and `k=v, k=v` are accepted.
    Dict,
    /// A list; `a,b` and single values are accepted.
    #[display("list")]
    List(&'static VariableType),
    /// Any value, unchanged.
    Raw,
    /// A document in JSON, as text. A mapping or a list is converted.
    Json,
}

/// The default of an option or a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DefaultValue {
    /// A string.
    Str(&'static str),
    /// An integer.
    Int(i64),
    /// A boolean.
    Bool(bool),
    /// A list of strings.
    Strs(&'static [&'static str]),
    /// An empty mapping.
    EmptyDict,
}

impl DefaultValue {
    /// The default as JSON.
    #[must_use]
    pub fn to_value(self) -> Value {
        match self {
            Self::Str(text) => text.into(),
            Self::Int(number) => number.into(),
            Self::Bool(yes) => yes.into(),
            Self::Strs(texts) => texts.to_vec().into(),
            Self::EmptyDict => Value::Object(Object::new()),
        }
    }
}
