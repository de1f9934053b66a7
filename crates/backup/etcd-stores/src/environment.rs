//! What the variables of the environment say about a store, for the command line. Each kind reads only its own, so that no server and
//! no keys get what is meant for another one.

use crate::credentials::{Credentials, KeyField};
use crate::kinds::{self, ALL};
use itertools::Itertools;

/// An option of the store with this address.
#[must_use]
pub fn option(address: &str, option: &str) -> Option<String> {
    kinds::of(address).variables.iter().filter(|(name, _)| *name == option).find_map(|(_, variable)| value(variable))
}

/// The keys for the store with this address, if the variable of their first field is set.
#[must_use]
pub fn keys(address: &str) -> Option<Credentials> {
    value(kinds::key_fields(address).next()?.variable)?;
    let given = |field: &KeyField| value(field.variable).or_else(|| field.is_required.then(String::new));
    let fields = kinds::key_fields(address).map(|field| (field.name.to_owned(), given(field).map(Into::into)));
    Some(Credentials { path: None, fields: fields.collect() })
}

/// The variables that give an option, of all kinds, for help texts.
#[must_use]
pub fn variables_of(option: &str) -> String {
    let all = ALL.iter().flat_map(|kind| kind.variables);
    all.filter(|(name, _)| *name == option).map(|(_, variable)| variable).join(", ")
}

fn value(variable: &str) -> Option<String> {
    std::env::var(variable).ok().filter(|value| !value.is_empty())
}
