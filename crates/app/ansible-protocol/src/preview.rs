//! What a module would change, for other modules.

use crate::{ModuleSpec, read_arguments};
use etcd_errors::{Failure, Masker};
use etcd_facts::Object;
use etcd_facts::Preview;
use serde::de::DeserializeOwned;

impl ModuleSpec {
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
