//! Google Cloud Storage and Azure Blob Storage.

use super::jobs::{Recorder, quiet_second};
use super::stores::{mock_with_heads, reply};
use super::{Shell, single};
use etcd_testbed::{Store, wait_for};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use test_case::test_case;

/// Gives the shell a login for the store. Returns a place in it, with its flags.
fn log_in(shell: &mut Shell, kind: &str, endpoint: &str) -> String {
    if kind == "azure" {
        shell.variables.push(("AZURE_STORAGE_KEY", Store::SECRET.into()));
        return format!("az://backups/site --az-account {} --az-endpoint {endpoint}", Store::ACCOUNT);
    }
    std::fs::write(shell.path("account.json"), Store::service_account_key()).unwrap();
    shell.variables.push(("GOOGLE_APPLICATION_CREDENTIALS", "account.json".into()));
    format!("gs://backups/site --gs-endpoint {endpoint}")
}

#[test_case("gcs")]
#[test_case("azure")]
fn a_recording_is_restored_to_a_second_with_emulators(kind: &str) {
    let ((cluster, mut shell), store) = (single(), Store::start(kind, None));
    let place = log_in(&mut shell, kind, store.endpoint());
    shell.ok("age-keygen -o key 2>/dev/null; etcdctl put /app/0 0");
    shell.refuses(&format!("quorum-etcd backup --to {place}"), "would leave this machine unencrypted");

    let line = format!("exec quorum-etcd record --to {place} --recipient $(age-keygen -y key) >log 2>&1");
    let mut recorder = Recorder(shell.command(&line).spawn().unwrap());
    wait_for("the first upload", || shell.run("grep 'which has revision 2' log").code == 0);
    shell.ok("for number in $(seq 11); do etcdctl put /app/$number $number; done");
    let (before, second) = (shell.keys(), quiet_second());
    shell.ok("etcdctl del --prefix /app/; etcdctl compact 14 --physical");
    kill(Pid::from_raw(recorder.0.id().cast_signed()), Signal::SIGINT).unwrap();
    assert!(recorder.0.wait().unwrap().success(), "{}", shell.ok("cat log"));

    shell.ok(&format!("rm -r .local; quorum-etcd export then.db --from {place} --identity key --at {second}"));
    shell.restore(&cluster, "then.db");
    assert_eq!((shell.keys(), shell.revision()), (before, 13));

    let place = place.replace("/site", "/snapshots");
    shell.ok(&format!("for _ in 1 2 3; do etcdctl put /a 1; quorum-etcd backup --plain --keep 2 --to {place}; done"));
    assert_eq!(shell.ok(&format!("quorum-etcd verify {place}")).lines().count(), 2);
}

#[test]
fn a_shared_access_signature_logs_in_and_is_never_shown_with_emulators() {
    let ((_cluster, mut shell), store) = (single(), Store::start("azure", None));
    let place = log_in(&mut shell, "azure", store.endpoint());
    // The string to sign is that of an account's SAS of version 2020-12-06.
    shell.ok(r#"sign() {
            key=$(base64 -d <<<"$AZURE_STORAGE_KEY" | od -An -v -tx1 | tr -d ' \n')
            signature=$(printf 'home\n%s\nb\nco\n\n2199-01-01T00:00:00Z\n\n\n2020-12-06\n\n' $1 |
                openssl dgst -sha256 -mac HMAC -macopt hexkey:$key -binary | base64 | jq -Rr @uri)
            echo "sv=2020-12-06&ss=b&srt=co&sp=$1&se=2199-01-01T00:00:00Z&sig=$signature"
        }
        sign rwdlc >writer; sign rl >reader"#);
    let with = |token: &str, words: &str| {
        format!("AZURE_STORAGE_KEY= AZURE_STORAGE_SAS_TOKEN={token} quorum-etcd -v {words} {place}")
    };

    shell.ok(&with("$(<writer)", "backup --plain --to"));
    shell.ok(&with("https://home.invalid/?$(<reader)", "verify"));
    let refusals = [
        shell.refuses(&with("$(<reader)", "backup --plain --to"), "AuthorizationPermissionMismatch"),
        shell.refuses(&with("$(sed s/2199/2198/ reader)", "backups"), "AZURE_STORAGE_SAS_TOKEN"),
        shell.refuses(&with("$(<reader)", "backups").replace("az://backups", "az://other"), "create the container"),
    ];
    assert!(refusals.iter().all(|refusal| !refusal.contains("sig=")), "{refusals:?}");
}

#[test_case("AZURE_STORAGE_KEY='no SECRET' quorum-etcd backups az://c --az-account a --az-endpoint http://127.0.0.1:1", "which is in base64"; "a key of azure")]
#[test_case("AZURE_AUTHORITY_HOST=127.0.0.1:1 AZURE_STORAGE_KEY=AAAA quorum-etcd backups az://c --az-account a --az-endpoint http://127.0.0.1:1", "AZURE_AUTHORITY_HOST must be a URL"; "a server without a scheme")]
#[test_case("quorum-etcd backups az://c --az-endpoint http://127.0.0.1:1", "must be the name of the storage account"; "no account")]
#[test_case("quorum-etcd backups az://c --az-account a --az-endpoint http://127.0.0.1:1", "set AZURE_STORAGE_KEY, or AZURE_STORAGE_SAS_TOKEN"; "no login")]
#[test_case("echo '{\"private_key\": \"SECRET\"}' >k; GOOGLE_APPLICATION_CREDENTIALS=k quorum-etcd backups gs://b --gs-endpoint http://127.0.0.1:1", "give the whole JSON file"; "a key of google")]
#[test_case("GOOGLE_APPLICATION_CREDENTIALS=gone quorum-etcd backups gs://b --gs-endpoint http://127.0.0.1:1", "cannot read gone"; "a missing file")]
fn a_wrong_login_is_named_and_not_shown(line: &str, cause: &str) {
    assert!(!Shell::new().refuses(line, cause).replace("_SECRET", "").contains("SECRET"));
}

/// The mock is the server of the tokens, and a store that repeats the login of a request in its rejection.
#[test_case("GCE_METADATA_HOST=$host GCE_METADATA_IP=$host", "gs://b --gs-endpoint $url --gs-option instance_credentials=true"; "a machine of google")]
#[test_case("IDENTITY_ENDPOINT=$url/token", "az://c --az-account a --az-endpoint $url --az-option instance_credentials=true"; "a machine of azure")]
#[test_case("IDENTITY_ENDPOINT=$url/token", "az://c --az-account a --az-endpoint http://store.invalid --az-option proxy=$url --az-option instance_credentials=true"; "only the store is behind the proxy")]
#[test_case("AZURE_AUTHORITY_HOST=$url AZURE_CLIENT_SECRET=s AZURE_CLIENT_ID=c AZURE_TENANT_ID=t", "az://c --az-account a --az-endpoint $url"; "a service principal")]
fn a_token_is_got_where_the_user_says(variables: &str, place: &str) {
    let url = mock_with_heads(|head, stream| {
        if head[0].contains("token") && !head[0].contains(" http://") {
            return reply(
                stream,
                "200 OK",
                r#"{"access_token": "granted", "expires_in": 3600, "expires_on": "7258118400"}"#,
            );
        }
        let login = head.iter().find(|line| line.starts_with("authorization")).cloned().unwrap_or_default();
        reply(stream, "403 Forbidden", &format!("<Error><Code>Seen</Code><Message>{login}</Message></Error>"));
    });
    let line = format!("url={url}; host=${{url#*//}}; {variables} quorum-etcd backups {place}");
    Shell::new().refuses(&line, "Seen: authorization: Bearer granted");
}

#[test]
fn a_commit_of_blocks_whose_answer_is_lost_is_repeated_with_emulators() {
    let ((_cluster, mut shell), store) = (single(), Store::start("azure", None));
    let server = store.endpoint().split('/').nth(2).unwrap().to_owned();
    let (gateway, is_lost) = (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::new(AtomicBool::new(false)));
    let place = log_in(&mut shell, "azure", &format!("http://{}/{}", gateway.local_addr().unwrap(), Store::ACCOUNT));
    let lost = is_lost.clone();
    std::thread::spawn(move || {
        for client in gateway.incoming().flatten() {
            let (server, lost) = (TcpStream::connect(&server).unwrap(), lost.clone());
            std::thread::spawn(move || lose_first_commit(&client, &server, &lost));
        }
    });

    shell.ok("for key in $(seq 10); do head -c 1000000 /dev/urandom | etcdctl put $key; done");
    shell.ok(&format!("quorum-etcd backup --plain --to {place}; quorum-etcd verify {place}"));
    assert!(is_lost.load(Ordering::Relaxed));
}

/// Passes a connection on, but closes it instead of the first answer that has an entity tag. Only that to a commit has one.
fn lose_first_commit(mut client: &TcpStream, mut server: &TcpStream, is_lost: &AtomicBool) {
    std::thread::scope(|scope| {
        scope.spawn(move || std::io::copy(&mut client, &mut server).and_then(|_| server.shutdown(Shutdown::Both)));
        let mut buffer = vec![0; 1 << 16];
        while let Ok(count @ 1..) = server.read(&mut buffer) {
            let answer = String::from_utf8_lossy(&buffer[..count]).to_lowercase();
            let is_commit = answer.starts_with("http/1.1 201") && answer.contains("\netag:");
            if is_commit && !is_lost.swap(true, Ordering::Relaxed) || client.write_all(&buffer[..count]).is_err() {
                break;
            }
        }
        let _ = client.shutdown(Shutdown::Both);
    });
}
