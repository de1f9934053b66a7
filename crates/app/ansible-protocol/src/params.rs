//! Converts options to a module's typed parameters, also for other modules that ask what it would change.

use crate::{ModuleSpec, read_arguments};
use etcd_errors::{Failure, Masker};
use etcd_facts::{Object, Preview};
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

    /// Checks options against this table, and converts them to parameters. The masker knows their secrets.
    pub fn parameters<P: DeserializeOwned>(&self, options: Object) -> (Result<P, Failure>, Masker) {
        let (arguments, masker) = read_arguments(self, options);
        (arguments.and_then(|arguments| self.convert(arguments.options)), masker)
    }

    /// Calls `look` with the parameters. The result has no secrets of the options. `None` if the options are invalid, or `look` cannot
    /// tell: then the module has to be run, and reports why.
    pub fn preview<P: DeserializeOwned>(
        &self,
        options: Object,
        look: impl FnOnce(P) -> Option<Preview>,
    ) -> Option<Preview> {
        let (params, masker) = self.parameters(options);
        let found = look(params.ok()?)?;
        let masked = |texts: Vec<String>| texts.iter().map(|text| masker.mask(text)).collect();
        Some(Preview { changes: masked(found.changes), warnings: masked(found.warnings) })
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
