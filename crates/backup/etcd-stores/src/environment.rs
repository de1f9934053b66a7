//! What the variables of the environment say about a store, for the command line. Each kind reads only its own, so that no server and
//! no keys get what is meant for another one.

use crate::credentials::Credentials;
use crate::kinds::{self, ALL};
use itertools::Itertools;

/// An option of the store with this address.
#[must_use]
pub fn option(address: &str, option: &str) -> Option<String> {
    kinds::of(address).variables.iter().filter(|(name, _)| *name == option).find_map(|(_, variable)| value(variable))
}

/// The keys for the store with this address.
#[must_use]
pub fn keys(address: &str) -> Option<Credentials> {
    let [id, secret, token] = kinds::of(address).keys?.map(value);
    Some(Credentials::new(id?, secret.unwrap_or_default().into(), token.map(Into::into)))
}

/// The variables that give an option, of all kinds, for help texts.
#[must_use]
pub fn variables_of(option: &str) -> String {
    ALL.iter()
        .flat_map(|kind| kind.variables)
        .filter(|(name, _)| *name == option)
        .map(|(_, variable)| variable)
        .join(", ")
}

/// The variables for the ID, the secret and the token, of each kind that takes keys.
pub fn variables_of_keys() -> impl Iterator<Item = [&'static str; 3]> {
    ALL.iter().filter_map(|kind| kind.keys)
}

fn value(variable: &str) -> Option<String> {
    std::env::var(variable).ok().filter(|value| !value.is_empty())
}
