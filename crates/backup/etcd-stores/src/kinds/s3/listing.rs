//! Lists a bucket, with the versions of its objects.
//!
//! `object_store` knows no versions, and fails a whole listing for one key that is no path, such as `PREFIX//x`.

use super::client::Client;
use crate::http::{ObjectClient, exchange, generic};
use crate::store::{self, ObjectVersion, Objects, WriteTimes};
use etcd_errors::{Failure, Fault};
use object_store::aws::AwsAuthorizer;
use object_store::client::{HttpRequest, HttpRequestBody};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use url::form_urlencoded;

/// A response to `ListObjectsV2` or `ListObjectVersions`.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Page {
    contents: Vec<Object>,
    version: Vec<Object>,
    encoding_type: String,
    /// Every listing has this, or the name of its bucket.
    is_truncated: Option<bool>,
    name: Option<String>,
    next_continuation_token: String,
    next_key_marker: String,
    next_version_id_marker: String,
}

/// An object, or a version of it.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Object {
    /// In a listing that is complete, without the prefix.
    key: String,
    size: u64,
    version_id: String,
    last_modified: String,
    is_latest: bool,
}

impl Page {
    /// Some stores ignore the request to encode keys.
    fn decoded(&self, key: &str) -> String {
        if self.encoding_type != "url" {
            return key.to_owned();
        }
        form_urlencoded::parse(format!("key={key}").as_bytes()).map(|(_, key)| key).collect()
    }

    /// The parameters that ask for the next page; empty after the last one.
    fn next(&self) -> Vec<(&'static str, String)> {
        let mut next = vec![("continuation-token", self.next_continuation_token.clone())];
        if self.is_truncated == Some(true) {
            next.push(("key-marker", self.decoded(&self.next_key_marker)));
            next.push(("version-id-marker", self.next_version_id_marker.clone()));
        }
        next.retain(|(_, value)| !value.is_empty());
        next
    }

    /// Why a listing that ends with this page, or goes on from it, would lack objects. `position` is what has asked for it.
    fn defect(&self, position: &[(&str, String)]) -> Option<&'static str> {
        let has_position = !self.next_continuation_token.is_empty() || !self.next_key_marker.is_empty();
        if self.is_truncated.is_none() && self.name.is_none() && self.contents.is_empty() && self.version.is_empty() {
            Some("its answer is no listing of objects")
        } else if self.is_truncated == Some(true) && !has_position {
            Some("its listing is truncated, and has no token for the rest")
        } else {
            (!position.is_empty() && self.next() == position).then_some("its listing is truncated, and repeats a page")
        }
    }

    /// The objects directly below the prefix, by their names there.
    fn below(mut self, prefix: &str) -> Vec<Object> {
        let mut objects = std::mem::take(&mut self.contents);
        objects.append(&mut self.version);
        let named = objects.into_iter().filter_map(|object| {
            Some(Object { key: self.decoded(&object.key).strip_prefix(prefix)?.to_owned(), ..object })
        });
        named.filter(|object| !object.key.is_empty() && !object.key.contains('/')).collect()
    }
}

/// The document, or the failure with which the store has rejected the request.
pub(super) type Answer<T> = Result<T, Failure>;

impl Client {
    /// The names and sizes of all objects directly below the prefix.
    pub(super) fn current(&self) -> Result<Objects, Failure> {
        let objects = self.objects(("list-type", "2"), "")??;
        Ok(objects.into_iter().map(|object| (object.key, object.size)).collect())
    }

    /// When each of them was written.
    pub(super) fn current_times(&self) -> Result<WriteTimes, Failure> {
        let time = |object: &Object| Some(object.last_modified.parse::<jiff::Timestamp>().ok()?.as_second());
        let objects = self.objects(("list-type", "2"), "")??;
        Ok(objects.iter().filter_map(|object| Some((object.key.clone(), time(object)?))).collect())
    }

    /// One page of [`Self::current`]: the names that begin with `start`, and follow `after`.
    pub(super) fn current_page(&self, start: &str, after: &str) -> Result<store::StorePage, Failure> {
        let prefix = self.http.place.key_start();
        let [start, marker] = [start, after].map(|name| format!("{prefix}{name}"));
        let (mut objects, mut next) =
            (Objects::new(), Vec::from_iter((!after.is_empty()).then_some(("start-after", marker))));
        // A store may ignore `start-after`, and a page may have only delete markers.
        loop {
            let page = self.one_page(("list-type", "2"), &start, &next)??;
            next = page.next();
            let later = page.below(&prefix).into_iter().filter(|object| object.key.as_str() > after);
            objects.extend(later.map(|object| (object.key, object.size)));
            if next.is_empty() || !objects.is_empty() {
                return Ok(store::StorePage { objects, has_more: !next.is_empty() });
            }
        }
    }

    /// The versions that were deleted or overwritten, if the keys may list those.
    pub(super) fn noncurrent(&self, start: &str) -> Result<Vec<ObjectVersion>, Failure> {
        let versions = self.objects(("versions", ""), start)?.into_iter().flatten();
        let versions = versions.filter(|version| !version.is_latest && !version.version_id.is_empty());
        Ok(Vec::from_iter(versions.map(|found| ObjectVersion {
            name: found.key,
            id: found.version_id,
            size: found.size,
            written_at: found.last_modified,
        })))
    }

    /// All pages of a listing of the names that begin with `start`.
    fn objects(&self, operation: (&str, &str), start: &str) -> Result<Answer<Vec<Object>>, Failure> {
        let (prefix, mut objects, mut next) = (self.http.place.key_start(), Vec::new(), Vec::<(&str, String)>::new());
        let start = format!("{prefix}{start}");
        loop {
            let page = match self.one_page(operation, &start, &next)? {
                Ok(page) => page,
                Err(rejection) if next.is_empty() => return Ok(Err(rejection)),
                // The keys may list, so this is no reason to go on without the listing.
                Err(rejection) => return Err(rejection),
            };
            next = page.next();
            objects.extend(page.below(&prefix));
            if next.is_empty() {
                return Ok(Ok(objects));
            }
        }
    }

    fn one_page(
        &self,
        operation: (&str, &str),
        start: &str,
        position: &[(&str, String)],
    ) -> Result<Answer<Page>, Failure> {
        let mut query = vec![operation, ("prefix", start), ("delimiter", "/"), ("encoding-type", "url")];
        query.extend(position.iter().map(|(name, value)| (*name, value.as_str())));
        let answer = self.ask::<Page>(&query)?;

        match answer.as_ref().ok().and_then(|page| page.defect(position)) {
            None => Ok(answer),
            Some(defect) => Err(Failure::new(
                Fault::Io,
                format!(
                    "cannot list {}: {defect}, so newer backups may be missing from it; check that the endpoint is the store's, and \
                     that the store and any proxy support ListObjectsV2",
                    self.bucket
                ),
            )),
        }
    }

    /// Reads a document about the bucket. It fails if the store gives no answer that counts.
    pub(super) fn ask<T: DeserializeOwned>(&self, query: &[(&str, &str)]) -> Result<Answer<T>, Failure> {
        let (status, body) = self.call("list", self.get(query))?;
        let cause = match status {
            200 => match quick_xml::de::from_str(&body) {
                Ok(document) => return Ok(Ok(document)),
                Err(error) => self.cause(&generic(error)),
            },
            _ => self.cause(&generic(format!("status {status}: {body}"))),
        };
        let failure = Failure::new(Fault::Io, format!("cannot list {}: {cause}", self.bucket));
        if matches!(status, 400..=407 | 501) { Ok(Err(failure)) } else { Err(failure) }
    }

    async fn get(&self, query: &[(&str, &str)]) -> object_store::Result<(u16, String)> {
        let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(query).finish();
        let mut request = HttpRequest::new(HttpRequestBody::empty());
        *request.uri_mut() = format!("{}?{query}", self.bucket.url()).parse().map_err(generic)?;
        let keys = self.store.credentials().get_credential().await?;
        AwsAuthorizer::new(&keys, "s3", self.bucket.region()).try_authorize(&mut request, None)?;
        let response = exchange(&self.http.transport, request).await?;
        Ok((response.status().as_u16(), String::from_utf8_lossy(response.body()).into_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_read_between_delete_markers_and_foreign_keys() {
        let text = "<ListVersionsResult><EncodingType>url</EncodingType><IsTruncated>true</IsTruncated>\
            <NextKeyMarker>a%3D1/z+z</NextKeyMarker><NextVersionIdMarker>9</NextVersionIdMarker>\
            <Version><Key>a%3D1//x</Key><Size>1</Size></Version><DeleteMarker><Key>a%3D1/b.db</Key></DeleteMarker>\
            <Version><Key>a%3D1%2Fb.db</Key><Size>2</Size></Version><Version><Key>a%3D1/</Key></Version></ListVersionsResult>";
        let page: Page = quick_xml::de::from_str(text).unwrap();
        assert_eq!(page.next(), [("key-marker", "a=1/z z".to_owned()), ("version-id-marker", "9".to_owned())]);
        let found: Vec<_> = page.below("a=1/").into_iter().map(|object| (object.key, object.size)).collect();
        assert_eq!(found, [("b.db".to_owned(), 2)]);
    }
}
