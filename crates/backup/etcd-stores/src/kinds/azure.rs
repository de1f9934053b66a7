//! A prefix in a container of Azure Blob Storage.

/// Adds checksums to uploads.
mod checksums;

use crate::content::ObjectContent;
use crate::credentials::Credentials;
use crate::http::{HttpCalls, ObjectClient, PagedClient, RETRY, element, exchange, generic, unanswered};
use crate::kind::{MainOption, StoreKind};
use crate::options::Options;
use crate::pack::Digest;
use crate::place::StorePlace;
use crate::store::StoreAccess;
use checksums::WithChecksums;
use etcd_errors::{Advice, Failure};
use http::{Request, StatusCode};
use object_store::azure::{AzureAuthorizer, AzureConfigKey, MicrosoftAzure, MicrosoftAzureBuilder};
use object_store::client::HttpRequestBody;
use object_store::list::PaginatedListStore;
use object_store::path::Path as Key;
use object_store::{Error, ObjectStore, ObjectStoreExt};
use std::sync::atomic::Ordering;

pub(super) const KIND: StoreKind = StoreKind {
    start: "az://",
    notation: "az://CONTAINER/PREFIX",
    options: &["account", "endpoint", "ca", "proxy", "instance_credentials", "managed_identity"],
    main_options: MAIN_OPTIONS,
    sends_secret: true,
    user_login: || None,
    address: |place| Account::of(place).and(place.bucket_address()),
    fingerprint: |place| Account::of(place).ok().map(|account| account.url).into(),
    open: |place, below, access| Ok(Box::new(Client::new(&place.below(below), access)?)),
};

#[rustfmt::skip]
const MAIN_OPTIONS: &[MainOption] = &[
    MainOption { name: "account", value: "NAME", about: "The storage account", variables: &["AZURE_STORAGE_ACCOUNT"] },
    MainOption { name: "endpoint", value: "URL", about: "Its URL, if that is not https://NAME.blob.core.windows.net", variables: &[] },
];

/// The settings of `object_store` for the fields of a login.
const LOGIN_SETTINGS: [(&str, AzureConfigKey); 5] = [
    ("account_key", AzureConfigKey::AccessKey),
    ("sas_token", AzureConfigKey::SasKey),
    ("client_secret", AzureConfigKey::ClientSecret),
    ("client_id", AzureConfigKey::ClientId),
    ("tenant_id", AzureConfigKey::AuthorityId),
];

/// The variables with which Azure's own programs are told where to get tokens.
const TOKEN_SERVERS: [(&str, AzureConfigKey); 2] =
    [("AZURE_AUTHORITY_HOST", AzureConfigKey::AuthorityHost), ("IDENTITY_ENDPOINT", AzureConfigKey::MsiEndpoint)];

/// A storage account. Containers of different accounts may have the same name.
struct Account {
    name: String,
    url: String,
}

impl Account {
    fn of(place: &StorePlace) -> Result<Self, String> {
        let is_name = |name: &String| name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
        let name = place.options.text("account")?.filter(is_name).ok_or_else(|| {
            let option = Advice::SetStoreOption { address: KIND.start, name: "account", value: "NAME" };
            format!("account must be the name of the storage account, in lower-case letters and digits: set {option}")
        })?;
        place.options.text("managed_identity")?;
        let url = place.endpoint()?.unwrap_or_else(|| format!("https://{name}.blob.core.windows.net"));
        Ok(Self { name, url })
    }
}

struct Client {
    store: MicrosoftAzure,
    http: HttpCalls,
    account: Account,
}

impl Client {
    fn new(place: &StorePlace, access: StoreAccess<'_>) -> Result<Self, Failure> {
        let account = Account::of(place).map_err(|problem| place.unusable(problem))?;
        let http = HttpCalls::new(place, &account.url, access)?;
        let keys = Credentials::usable(access.credentials, place)?;
        let field = |name: &str| keys?.field(name);
        // The errors may quote the login.
        let wrong_login = |_| {
            place.unusable(format_args!(
                "{} has no key of an account, which is in base64, nor a SAS token, which is the part of a URL after ?",
                Advice::SetStoreLogin(&place.address)
            ))
        };

        let connector =
            WithChecksums::new(&http.transport, &account.name, field("account_key")).map_err(wrong_login)?;
        let mut builder = MicrosoftAzureBuilder::new()
            .with_account(&account.name)
            .with_endpoint(account.url.clone())
            .with_container_name(place.bucket_and_prefix().0)
            .with_http_connector(connector)
            .with_retry(RETRY);
        let login = LOGIN_SETTINGS.into_iter().map(|(name, key)| (key, field(name).map(str::to_owned)));
        let identity = place.options.text("managed_identity").ok().flatten().filter(|_| keys.is_none());
        let others = token_servers().map_err(|problem| place.unusable(problem))?;
        let others = others.into_iter().chain([(AzureConfigKey::ClientId, identity)]);
        for (key, value) in login.chain(others).filter_map(|(key, value)| Some((key, value?))) {
            // The portal also offers a token as a whole URL.
            let value = value.split_once('?').filter(|_| key == AzureConfigKey::SasKey).map_or(&*value, |url| url.1);
            builder = builder.with_config(key, value);
        }

        Ok(Self { store: builder.build().map_err(wrong_login)?, http, account })
    }
}

fn token_servers() -> Result<Vec<(AzureConfigKey, Option<String>)>, String> {
    let variables =
        TOKEN_SERVERS.iter().filter_map(|(name, _)| Some(((*name).to_owned(), std::env::var(name).ok()?.into())));
    let variables = Options(variables.collect());
    TOKEN_SERVERS.into_iter().map(|(name, key)| Ok((key, variables.url(name)?))).collect()
}

impl ObjectClient for Client {
    fn store(&self) -> &dyn ObjectStore {
        &self.store
    }

    fn http(&self) -> &HttpCalls {
        &self.http
    }

    fn cause(&self, error: &Error) -> String {
        let text = error.to_string();
        let code = element(&text, "Code");
        self.http.was_denied.store(code == Some("AuthorizationPermissionMismatch"), Ordering::Relaxed);

        let next = match code {
            Some("AuthorizationFailure") => &format!("{}, and the account's network rules", self.http.check_login()),
            Some(code) if code.contains("Auth") => &self.http.check_login(),
            Some("ContainerNotFound") => "; create the container, or correct its name",
            Some("BlobNotFound") => "; the tag etcd_list shows what there is",
            Some("BlobArchived") => {
                "; have it rehydrated with az storage blob set-tier --tier Hot, which may take hours, and try again"
            }
            Some(_) => "",
            None if text.contains("resource=") => return self.http.without_instance_keys(error),
            None if text.contains("/oauth2/") => {
                return format!(
                    "Entra ID gives no token ({:.400}){}",
                    etcd_http::root_cause(error),
                    self.http.check_login()
                );
            }
            None => return unanswered(&self.account.url, error, "account, endpoint"),
        };
        // Other details repeat the signature.
        let expiry = element(&text, "AuthenticationErrorDetail").filter(|detail| detail.contains("time frame"));
        let message =
            expiry.or(element(&text, "Message")).and_then(|message| message.lines().next()).unwrap_or_default();
        format!("{}: {}{next}", code.unwrap_or_default(), message.trim_end_matches('.'))
    }

    /// `object_store` would send a batch, whose errors have no code.
    async fn delete_one(&self, key: Key) -> object_store::Result<()> {
        let url = format!("{}/{}/{key}", self.account.url, self.http.place.bucket_and_prefix().0);
        let mut request = Request::delete(url).body(HttpRequestBody::empty()).map_err(generic)?;
        let login = self.store.credentials().get_credential().await?;
        AzureAuthorizer::new(&login, &self.account.name).try_authorize(&mut request)?;

        let response = exchange(&self.http.transport, request).await?;
        match response.status() {
            status if status.is_success() || status == StatusCode::NOT_FOUND => Ok(()),
            status => Err(generic(format!("status {status}: {}", String::from_utf8_lossy(response.body())))),
        }
    }
}

impl PagedClient for Client {
    fn pages(&self) -> &dyn PaginatedListStore {
        &self.store
    }

    fn http_mut(&mut self) -> &mut HttpCalls {
        &mut self.http
    }

    fn put(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        Ok(self.upload(name, content)?.0)
    }

    /// The service lists no block that was never committed, and deletes it after a week.
    fn try_upload(&self, name: &str) -> Result<(), Failure> {
        let key = self.key(name);
        self.call("upload to", async { self.store.put_multipart(&key).await?.put_part(vec![0].into()).await })
    }
}
