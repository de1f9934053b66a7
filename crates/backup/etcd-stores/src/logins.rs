//! The ways to log in to each kind of bucket, as an item of `etcd_backup_credentials` or the environment gives them.

/// A field of a login.
#[derive(Debug)]
pub struct LoginField {
    /// What the addresses of its kind of store begin with.
    pub(crate) kind: &'static str,
    /// Its name in an item of `etcd_backup_credentials`. No other login has it, so no store gets the keys of another kind.
    pub name: &'static str,
    /// A sentence about it, for the documentation of modules.
    pub about: &'static str,
    /// The variable of the environment that gives it to the command line.
    pub variable: &'static str,
    /// Whether it is the first field of its login. Its variable chooses that login.
    pub(crate) is_first: bool,
    /// Whether the login is incomplete without it.
    pub is_required: bool,
    /// Whether Ansible must hide it. A name must not be hidden, because it may also be part of a path.
    pub is_secret: bool,
    /// Whether it is a document in JSON. Its variable then has the path of a file.
    pub is_json: bool,
}

/// The fields that belong together.
pub type StoreLogin = &'static [LoginField];

/// The fields of all logins. Of several logins in the environment, the first one counts.
#[rustfmt::skip]
pub const LOGIN_FIELDS: &[LoginField] = &[
    field("s3://", "access_key_id", "AWS_ACCESS_KEY_ID", "For S3: the ID of the key.").first(),
    field("s3://", "secret_access_key", "AWS_SECRET_ACCESS_KEY", "For S3: the secret.").secret(),
    field("s3://", "session_token", "AWS_SESSION_TOKEN", "For S3: the token of temporary keys.").secret().optional(),

    field("s3://", "web_identity_token_file", "AWS_WEB_IDENTITY_TOKEN_FILE", "For S3: the file with a token of OpenID Connect.").first(),
    field("s3://", "role_arn", "AWS_ROLE_ARN", "For S3: the role that this token may assume."),

    field("s3://", "profile", "AWS_PROFILE", "For S3: a profile in C(~/.aws/config) or C(~/.aws/credentials).").first(),

    field("gs://", "service_account_key", "GOOGLE_APPLICATION_CREDENTIALS", "For Google Cloud Storage: the key of a service account.").first().secret().json(),

    field("az://", "account_key", "AZURE_STORAGE_KEY", "For Azure: a key of the storage account.").first().secret(),

    field("az://", "sas_token", "AZURE_STORAGE_SAS_TOKEN", "For Azure: a shared access signature.").first().secret(),

    field("az://", "client_secret", "AZURE_CLIENT_SECRET", "For Azure: the secret of a service principal.").first().secret(),
    field("az://", "client_id", "AZURE_CLIENT_ID", "For Azure: the ID of that service principal."),
    field("az://", "tenant_id", "AZURE_TENANT_ID", "For Azure: the ID of its tenant."),
];

/// The logins of all kinds.
pub(crate) fn all_logins() -> impl Iterator<Item = StoreLogin> {
    LOGIN_FIELDS.chunk_by(|_, next| !next.is_first)
}

const fn field(kind: &'static str, name: &'static str, variable: &'static str, about: &'static str) -> LoginField {
    LoginField { kind, name, about, variable, is_first: false, is_required: true, is_secret: false, is_json: false }
}

impl LoginField {
    const fn first(self) -> Self {
        Self { is_first: true, ..self }
    }

    const fn optional(self) -> Self {
        Self { is_required: false, ..self }
    }

    const fn secret(self) -> Self {
        Self { is_secret: true, ..self }
    }

    const fn json(self) -> Self {
        Self { is_json: true, ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::StoreKind;
    use crate::kinds::KINDS;
    use itertools::Itertools;

    /// Otherwise a store could get the keys that are meant for another kind.
    #[test]
    fn each_field_of_a_login_belongs_to_one_kind() {
        assert!(LOGIN_FIELDS.iter().map(|field| field.name).all_unique());
        assert!(all_logins().all(|login| login.iter().map(|field| field.kind).all_equal()));
        assert_eq!(KINDS.iter().flat_map(StoreKind::logins).flatten().count(), LOGIN_FIELDS.len());
    }
}
