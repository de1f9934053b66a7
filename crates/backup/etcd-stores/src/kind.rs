//! What a kind of store declares about itself. Messages, flags and help texts are made from that, so none of them names a kind.

use crate::logins::{StoreLogin, all_logins};
use crate::place::StorePlace;
use crate::store::{Store, StoreAccess};
use etcd_errors::Failure;
use etcd_facts::backup::is_in_bucket;

/// A kind of store: how its places are written, and how one is opened.
#[derive(Debug)]
pub struct StoreKind {
    /// What its addresses begin with. With `SCHEME://`, it is a kind of bucket, and the name of a bucket or a server follows.
    pub(crate) start: &'static str,
    /// How its addresses are written, for messages and help texts.
    pub notation: &'static str,
    /// The options that its destinations have besides the common ones. If it has any, a restore reads only from a known destination.
    pub options: &'static [&'static str],
    /// The options that users set most often. On the command line, each has a flag of its own.
    pub main_options: &'static [MainOption],
    /// Whether the server gets to see the secret, as with a password. Then a login applies only to the `path` that it names.
    pub(crate) sends_secret: bool,
    /// The name and the value of the field that logs the user of the command line in, if no other login is given.
    pub(crate) user_login: fn() -> Option<(&'static str, &'static str)>,
    /// Checks a place as the user has written it, and returns its address in one form. `None` if it does not have the notation.
    pub(crate) address: fn(&StorePlace) -> Result<Option<String>, String>,
    /// The options with which the same address has other copies, such as a server. Hosts keep a digest of this.
    pub(crate) fingerprint: fn(&StorePlace) -> serde_json::Value,
    pub(crate) open: Open,
}

/// Opens the store in a place, or in a subdirectory of it. Connects to nothing yet.
type Open = fn(&StorePlace, Option<&str>, StoreAccess<'_>) -> Result<Box<dyn Store>, Failure>;

/// An option that the command line also takes as `--SCHEME-NAME`, and from the environment.
#[derive(Debug)]
pub struct MainOption {
    /// Its name in a destination.
    pub name: &'static str,
    /// The placeholder for its value in help texts. With `FILE`, the command line takes a path, and the option gets the content.
    pub value: &'static str,
    /// What it sets.
    pub about: &'static str,
    /// The variables of the environment that give it. The first that is set counts.
    pub variables: &'static [&'static str],
}

impl StoreKind {
    /// The word before `://`, if it is a kind of bucket.
    #[must_use]
    pub fn scheme(&self) -> Option<&'static str> {
        self.start.strip_suffix("://")
    }

    /// Whether the controller reaches it too. From any other store, a member fetches the object.
    #[must_use]
    pub fn is_bucket(&self) -> bool {
        is_in_bucket(self.start)
    }

    /// The ways to log in. A kind without any finds its credentials itself.
    pub fn logins(&self) -> impl Iterator<Item = StoreLogin> {
        all_logins().filter(|login| login[0].kind == self.start)
    }
}
