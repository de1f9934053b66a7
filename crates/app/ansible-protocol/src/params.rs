//! Converts checked options to a module's typed parameters.

use crate::ModuleSpec;
use etcd_errors::Failure;
use etcd_facts::Object;
use serde::de::DeserializeOwned;
use serde_json::Value;

impl ModuleSpec {
    /// Converts options that were checked against this table.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option`, with the problem.
    pub fn convert<P: DeserializeOwned>(&self, options: Object) -> Result<P, Failure> {
        read(options).map_err(|error| Failure::invalid_option(format!("invalid options of {}: {error}", self.name)))
    }
}

/// Reads the parameters.
///
/// # Errors
///
/// The problem, with the name of the option if a single value causes it.
pub(crate) fn read<P: DeserializeOwned>(options: Object) -> Result<P, String> {
    serde_path_to_error::deserialize(Value::Object(options)).map_err(|error| match error.path().iter().next() {
        Some(option) => format!("{option}: {}", error.inner()),
        None => error.inner().to_string(),
    })
}

#[cfg(test)]
mod tests {
    use super::read;
    use serde::Deserialize;
    use serde_json::{Value, json};
    use test_case::test_case;

    #[derive(Debug, Deserialize, PartialEq)]
    struct Params {
        timeout: u64,
        endpoints: Vec<String>,
    }

    #[test_case(&json!({ "timeout": 3, "endpoints": ["a"], "unused": 1 }), Ok(3))]
    #[test_case(&json!({ "timeout": -3, "endpoints": [] }), Err("timeout: invalid value: integer `-3`, expected u64"); "one value")]
    #[test_case(&json!({ "endpoints": ["a", 1], "timeout": 3 }), Err("endpoints: invalid type: integer `1`, expected a string"); "in a list")]
    #[test_case(&json!({ "timeout": 3 }), Err("missing field `endpoints`"); "all of them")]
    fn names_the_option(options: &Value, wanted: Result<u64, &str>) {
        let params = read::<Params>(options.as_object().cloned().unwrap());
        assert_eq!(params.map(|params| params.timeout), wanted.map_err(str::to_owned));
    }
}
