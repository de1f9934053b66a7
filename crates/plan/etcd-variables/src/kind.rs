//! The types of variables, and their defaults.

use etcd_facts::Object;
use serde_json::Value;

/// The type of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VariableType {
    /// A string.
    Str,
    /// A whole number.
    Int,
    /// A boolean.
    Bool,
    /// An absolute path.
    Path,
    /// A mapping.
    Dict,
    /// A list with items of this type.
    List(&'static VariableType),
    /// Values of several types.
    Raw,
}

/// The default of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DefaultValue {
    /// A string.
    Str(&'static str),
    /// A whole number.
    Int(i64),
    /// A boolean.
    Bool(bool),
    /// A list of strings.
    Strs(&'static [&'static str]),
    /// An empty mapping.
    EmptyDict,
}

impl From<DefaultValue> for Value {
    fn from(default: DefaultValue) -> Self {
        match default {
            DefaultValue::Str(text) => text.into(),
            DefaultValue::Int(number) => number.into(),
            DefaultValue::Bool(yes) => yes.into(),
            DefaultValue::Strs(texts) => texts.into(),
            DefaultValue::EmptyDict => Object::new().into(),
        }
    }
}
