//! A store for each service that `object_store` also lists.

use super::{HttpCalls, ObjectClient};
use crate::content::ObjectContent;
use crate::pack::Digest;
use crate::store::{Objects, Store, StorePage, WriteTimes};
use etcd_errors::Failure;
use object_store::list::{PaginatedListOptions, PaginatedListStore};
use object_store::{ObjectMeta, ObjectStoreExt};
use std::collections::BTreeMap;
use std::io::Read;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

/// What such a service has of its own.
pub(crate) trait PagedClient: ObjectClient + Send {
    fn pages(&self) -> &dyn PaginatedListStore;

    fn http_mut(&mut self) -> &mut HttpCalls;

    /// Stores an object, with a checksum that the service verifies.
    fn put(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure>;

    /// Begins the upload of an object, and does not complete it.
    fn try_upload(&self, name: &str) -> Result<(), Failure>;
}

/// Where a listing ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Until {
    FirstObjects,
    End,
}

/// The objects whose names begin with `start` and follow `after`, and whether there may be more.
fn listing(
    client: &impl PagedClient,
    start: &str,
    after: &str,
    until: Until,
) -> Result<(BTreeMap<String, ObjectMeta>, bool), Failure> {
    let prefix = client.http().place.key_start();
    // For Azure, `object_store` leaves out the object whose key is exactly what was asked for.
    let asked = format!("{prefix}{}", &start[..start.char_indices().last().map_or(0, |(position, _)| position)]);
    let offset = (!after.is_empty()).then(|| format!("{prefix}{after}"));
    let mut options = PaginatedListOptions { offset, delimiter: Some("/".into()), ..PaginatedListOptions::default() };

    // A service may ignore the offset, and may send empty pages.
    let mut objects = BTreeMap::new();
    loop {
        let page = client.call("list", client.pages().list_paginated(Some(&asked), options.clone()))?;
        let named = page
            .result
            .objects
            .into_iter()
            .filter_map(|object| Some((object.location.as_ref().strip_prefix(&prefix)?.to_owned(), object)));
        objects.extend(named.filter(|(name, _)| name.starts_with(start) && name.as_str() > after));

        options.page_token = page.page_token;
        if options.page_token.is_none() || until == Until::FirstObjects && !objects.is_empty() {
            return Ok((objects, options.page_token.is_some()));
        }
    }
}

fn sizes(objects: BTreeMap<String, ObjectMeta>) -> Objects {
    objects.into_iter().map(|(name, object)| (name, object.size)).collect()
}

impl<Client: PagedClient> Store for Client {
    fn page(&self, start: &str, after: &str) -> Result<StorePage, Failure> {
        let (objects, has_more) = listing(self, start, after, Until::FirstObjects)?;
        Ok(StorePage { objects: sizes(objects), has_more })
    }

    fn list(&self) -> Result<Objects, Failure> {
        Ok(sizes(listing(self, "", "", Until::End)?.0))
    }

    fn write_times(&self) -> Result<WriteTimes, Failure> {
        let objects = listing(self, "", "", Until::End)?.0;
        Ok(objects.into_iter().map(|(name, object)| (name, object.last_modified.timestamp())).collect())
    }

    fn read(&self, name: &str, _version: Option<&str>) -> Result<Box<dyn Read + '_>, Failure> {
        Ok(self.download(self.call(&format!("read {name} in"), self.store().get(&self.key(name)))?))
    }

    fn write(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        self.put(name, content)
    }

    fn delete(&self, names: &[String]) -> Result<(), Failure> {
        self.delete_all(names)
    }

    fn check_writable(&self) -> Result<(), Failure> {
        self.try_upload("quorum.etcd.trial")
    }

    fn allow(&mut self, time: Duration) {
        self.http_mut().until = Instant::now() + time;
    }

    fn was_denied(&self) -> bool {
        self.http().was_denied.load(Ordering::Relaxed)
    }
}
