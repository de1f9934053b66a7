//! Logins for S3 other than keys in the environment.

use super::stores::{mock_with_heads, reply};
use super::{Shell, single};
use etcd_testbed::Store;

#[test]
fn a_profile_gives_keys_region_and_endpoint_with_s3() {
    let ((_cluster, shell), store) = (single(), Store::start("garage", None));
    let (id, secret, endpoint) = (Store::KEY_ID, Store::SECRET, store.endpoint());
    shell.ok(&format!(
        r#"mkdir .aws; place='region = home\nendpoint_url = {endpoint}'
        printf '[default]\r\naws_access_key_id = {id}\r\naws_secret_access_key = {secret}\r\n' >.aws/credentials
        echo '{{"Version": 1, "AccessKeyId": "{id}", "SecretAccessKey": "{secret}"}}' >keys.json
        printf "[default]\n$place\n[profile asked]\n$place\ncredential_process = cat keys.json\n" >.aws/config
        printf "[profile broken]\n$place\ncredential_process = false\n[profile bare]\n$place\n" >>.aws/config"#
    ));

    shell.ok("etcdctl put /a 1; quorum-etcd backup --to s3://backups/site --plain");
    assert_eq!(store.rclone(&["lsf", "store:backups/site"]).lines().count(), 1);
    assert_eq!(shell.ok("rm .aws/credentials; AWS_PROFILE=asked quorum-etcd get /a --from s3://backups/site"), "1");

    let list = format!("quorum-etcd backups s3://backups/site --s3-endpoint {endpoint}");
    shell.refuses(&list, "there are no keys");
    shell.refuses(&format!("AWS_PROFILE=broken {list}"), "the profile broken gives no keys");
    for name in ["bare", "typo"] {
        shell.refuses(&format!("AWS_PROFILE={name} {list}"), &format!("have no profile {name} with keys"));
    }
}

#[test]
fn a_web_identity_is_exchanged_for_keys_with_s3() {
    let (_cluster, shell) = single();
    let encode = "encode() { basenc --base64url --wrap 0 | tr -d =; }";
    let modulus = shell.ok(&format!(
        "{encode}; openssl genrsa -out key.pem 2048; openssl rsa -in key.pem -noout -modulus | cut -d = -f 2 | basenc --base16 -d | encode"
    ));
    // The provider of OpenID Connect. One document is its configuration and its keys.
    let provider = mock_with_heads(move |head, stream| {
        let host = head.iter().find_map(|line| line.strip_prefix("Host: ")).unwrap();
        let key = format!(r#"{{"kty": "RSA", "kid": "1", "alg": "RS256", "e": "AQAB", "n": "{modulus}"}}"#);
        reply(
            stream,
            "200 OK",
            &format!(r#"{{"issuer": "http://{host}", "jwks_uri": "http://{host}/", "keys": [{key}]}}"#),
        );
    });
    let settings = [
        ("MINIO_IDENTITY_OPENID_CONFIG_URL", provider.as_str()),
        ("MINIO_IDENTITY_OPENID_CLIENT_ID", "etcd"),
        ("MINIO_IDENTITY_OPENID_ROLE_POLICY", "readwrite"),
    ];
    let store = Store::with_variables("minio", None, &settings);

    shell.ok(&format!(
        r#"{encode}; claims=$(jq -nc '{{iss: "{provider}", aud: "etcd", sub: "member", exp: (now | floor + 3600)}}' | encode)
        signed=$(echo '{{"alg": "RS256", "kid": "1"}}' | encode).$claims
        echo $signed.$(printf %s $signed | openssl dgst -sha256 -sign key.pem | encode) >token; echo $signed.AAAA >forged"#
    ));
    // MinIO names the role after the client.
    let role = format!(
        "arn:minio:iam:home::role/{}",
        shell.ok(&format!("{encode}; printf etcd | openssl dgst -sha1 -binary | encode"))
    );
    let back_up = |token: &str| {
        format!(
            "AWS_ROLE_ARN={role} AWS_WEB_IDENTITY_TOKEN_FILE={token} quorum-etcd backup --plain --to s3://backups/site --s3-region home --s3-endpoint {}",
            store.endpoint()
        )
    };
    shell.refuses(&back_up("forged"), "with the token in forged gives no keys");
    shell.ok(&back_up("token"));
    assert_eq!(store.rclone(&["lsf", "store:backups/site"]).lines().count(), 1);
}

#[test]
fn the_metadata_service_is_asked_only_on_request() {
    let url = mock_with_heads(|head, stream| match head[0].split(' ').nth(1).unwrap() {
        "/latest/api/token" | "/latest/meta-data/iam/security-credentials/" => reply(stream, "200 OK", "role"),
        "/latest/meta-data/iam/security-credentials/role" => {
            let keys =
                r#"{"AccessKeyId": "OWN", "SecretAccessKey": "s", "Token": "t", "Expiration": "2199-01-01T00:00:00Z"}"#;
            reply(stream, "200 OK", keys);
        }
        _ => {
            let is_own = head.iter().any(|line| line.contains("Credential=OWN/"));
            reply(stream, "403 Forbidden", &format!("<Error><Code>Own</Code><Message>{is_own}</Message></Error>"));
        }
    });
    let line = format!("AWS_EC2_METADATA_SERVICE_ENDPOINT={url} quorum-etcd backups s3://b --s3-endpoint {url}");
    Shell::new().refuses(&line, "there are no keys");
    Shell::new().refuses(&format!("{line} --s3-option instance_credentials=true"), "Own: true");
}
