//! Certificate authorities that OpenSSL makes or checks.

use crate::etcd_cert::openssl::openssl;
use crate::etcd_cert::scene::{Scene, mode, strings};
use etcd_errors::ErrorKind;
use serde_json::{Value, json};

#[test]
fn a_renewed_ca_verifies_old_and_new_certificates() {
    let mut scene = Scene::new();
    std::fs::create_dir_all(scene.ca_dir()).unwrap();
    openssl(
        &scene.ca_dir(),
        "req -new -x509 -newkey rsa:2048 -nodes -sha512 -keyout ca.key -days 5 -out ca.crt -subj /O=x/OU=a/OU=b/CN=ca",
    );
    scene.converge();
    std::fs::copy(scene.ca_file("ca.crt"), scene.file("old-ca.crt")).unwrap();
    scene.set("renew_ca", json!(true));
    assert!(scene.authority().unwrap().changed && !scene.authority().unwrap().changed);
    scene.openssl("verify -check_ss_sig -CAfile pki/ca/ca.crt etcd/server.crt");
    scene.converge();
    scene.openssl("x509 -in etcd/server.crt -noout -checkend 31536000");
    scene.openssl("verify -CAfile etcd/old-ca.crt etcd/server.crt");
}

#[test]
fn a_ca_is_created_once() {
    let scene = Scene::new();
    let made = scene.authority().unwrap();
    assert!(made.changed);
    assert_eq!(mode(&scene.ca_dir()), 0o700);
    assert_eq!(mode(&scene.ca_file("ca.key")), 0o600);
    assert_eq!(mode(&scene.ca_file("ca.crt")), 0o644);
    let before = scene.snapshot();
    let again = scene.authority().unwrap();
    assert!(!again.changed && again.diff.is_empty() && again.warnings.is_empty());
    assert!(made.warnings[0].starts_with("new CA in "), "{:?}", made.warnings);
    assert_eq!(scene.snapshot(), before);
    let dir = scene.ca_dir().display().to_string();
    let (made, again) = (&made.values["authorities"][&dir], &again.values["authorities"][&dir]);
    assert_eq!((&made["made"], &again["made"]), (&json!(true), &json!(false)));
    assert_eq!(made["certificate"], again["certificate"]);
    assert!(!serde_json::to_string(&made).unwrap().contains("PRIVATE"));
    let facts = scene.openssl("x509 -in pki/ca/ca.crt -noout -text -fingerprint -sha256");
    let facts = String::from_utf8(facts.stdout).unwrap();
    assert!(facts.contains("CA:TRUE, pathlen:0") && facts.contains("Certificate Sign, CRL Sign"), "{facts}");
    assert!(facts.contains(made["fingerprint_sha256"].as_str().unwrap()), "{facts}");
    scene.openssl("verify -x509_strict -CAfile pki/ca/ca.crt pki/ca/ca.crt");
}

/// Key types and formats that `openssl` creates.
const FOREIGN: &[&str] = &[
    "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ca.key",
    "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out ca.key",
    "ecparam -name prime256v1 -genkey -out ca.key",
    "ecparam -name secp384r1 -genkey -noout -out ca.key",
    "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out ca.key",
    "genrsa -traditional -out ca.key 3072",
    "genpkey -algorithm ED25519 -out ca.key",
];

#[test]
fn existing_cas_with_all_common_keys_are_used_unchanged() {
    for (index, command) in FOREIGN.iter().enumerate() {
        let scene = Scene::new();
        std::fs::create_dir_all(scene.ca_dir()).unwrap();
        openssl(&scene.ca_dir(), command);
        openssl(
            &scene.ca_dir(),
            "req -new -x509 -key ca.key -days 900 -subj /C=DE/O=Pigsty/OU=ca/CN=pigsty-ca -out ca.crt",
        );
        let before = scene.snapshot();
        let found = scene.authority().unwrap();
        assert!(!found.changed, "{command}");
        scene.converge();
        let untouched = |path: &str| before.iter().find(|(file, ..)| *file == scene.ca_file(path)).cloned().unwrap();
        for name in ["ca.key", "ca.crt"] {
            assert_eq!(std::fs::read(scene.ca_file(name)).unwrap(), untouched(name).2, "{command}");
        }
        scene.openssl("verify -purpose sslserver -CAfile pki/ca/ca.crt etcd/server.crt");
        scene.openssl("verify -purpose sslclient -CAfile pki/ca/ca.crt etcd/server.crt");
        assert!(!scene.converge().1, "{command} {index}");
    }
}

/// For `openssl ca`, the one command that takes dates in the past in all releases of OpenSSL 3.
const CA_CONFIG: &str = "[ca]
default_ca = own
[own]
database = index
serial = serial
rand_serial = yes
new_certs_dir = .
default_md = sha256
policy = names
[names]
commonName = supplied
";

#[test]
fn an_unusable_ca_is_refused_and_not_changed() {
    let ec = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ca.key";
    let own = "req -new -x509 -key ca.key -subj /CN=ca -days 30 -out ca.crt";
    let cases: &[(&[&str], &str)] = &[
        (&[ec], "there is a ca.key but no ca.crt"),
        (&[ec, own, "rm ca.key"], "there is a ca.crt but no ca.key"),
        (&[ec, own, "vault ca.crt"], "ca.crt is encrypted with ansible-vault, but it is not secret"),
        (&[ec, own, ec], "ca.key does not belong to ca.crt, \"CN=ca\""),
        (&[ec, own, "pkcs8 -topk8 -in ca.key -passout pass:x -out k", "mv k ca.key"], "the private key is encrypted"),
        (
            &[
                "genrsa -traditional -aes128 -passout pass:x -out ca.key",
                ec,
                own,
                "genrsa -traditional -aes128 -passout pass:x -out ca.key",
            ],
            "the private key is encrypted",
        ),
        (
            &[ec, "req -new -x509 -key ca.key -subj /CN=ca -addext basicConstraints=critical,CA:FALSE -out ca.crt"],
            "is not the certificate of a CA",
        ),
        (
            &[
                ec,
                "req -new -key ca.key -subj /CN=ca -out r",
                "ca -batch -notext -config ca.cnf -selfsign -keyfile ca.key -in r -extfile ext -out ca.crt \
                 -startdate 20200101000000Z -enddate 20210101000000Z",
            ],
            "ca.crt expired at",
        ),
        (&["genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521 -out ca.key", own], "damaged or not supported"),
        (&["genrsa -out ca.key 1024", own], "damaged or not supported"),
        (
            &[ec, "req -new -x509 -key ca.key -subj /CN=ca -addext keyUsage=cRLSign -out ca.crt"],
            "is not the certificate of a CA: its keyUsage lacks keyCertSign",
        ),
        (
            &[ec, "req -new -x509 -key ca.key -subj /CN=ca -addext extendedKeyUsage=clientAuth -out ca.crt"],
            "cannot issue certificates for members: its extendedKeyUsage lacks serverAuth",
        ),
        (
            &[ec, "req -new -x509 -key ca.key -subj /CN=ca -addext 1.2.3.4=critical,ASN1:NULL -out ca.crt"],
            "it has the critical extension 1.2.3.4, which etcd does not support",
        ),
        (
            &[
                ec,
                "req -new -x509 -key ca.key -subj /CN=root -addext basicConstraints=critical,CA:TRUE,pathlen:0 -out root.crt",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out sub.key",
                "req -new -key sub.key -subj /CN=sub -out r",
                "x509 -req -in r -CA root.crt -CAkey ca.key -days 30 -out ca.crt -extfile ext",
                "mv sub.key ca.key",
                "append root.crt",
            ],
            "its basicConstraints have pathlen:0, but 1 of the CAs in the file are below it",
        ),
        (&[ec, own, "truncate ca.crt"], "ca.crt: malformed PEM block"),
    ];
    for (commands, expected) in cases {
        let scene = Scene::new();
        std::fs::create_dir_all(scene.ca_dir()).unwrap();
        std::fs::write(scene.ca_file("ext"), "basicConstraints=critical,CA:TRUE\n").unwrap();
        std::fs::write(scene.ca_file("ca.cnf"), CA_CONFIG).unwrap();
        std::fs::write(scene.ca_file("index"), "").unwrap();
        for command in *commands {
            match command.split_once(' ').unwrap() {
                ("rm", name) => std::fs::remove_file(scene.ca_file(name)).unwrap(),
                ("mv", names) => {
                    let (from, to) = names.split_once(' ').unwrap();
                    std::fs::rename(scene.ca_file(from), scene.ca_file(to)).unwrap();
                }
                ("vault", name) => std::fs::write(scene.ca_file(name), "$ANSIBLE_VAULT;1.1;AES256\n3132\n").unwrap(),
                ("append", name) => {
                    let both = ["ca.crt", name].map(|name| std::fs::read_to_string(scene.ca_file(name)).unwrap());
                    std::fs::write(scene.ca_file("ca.crt"), both.concat()).unwrap();
                }
                ("truncate", name) => {
                    let text = std::fs::read(scene.ca_file(name)).unwrap();
                    std::fs::write(scene.ca_file(name), &text[..100]).unwrap();
                }
                _ => drop(openssl(&scene.ca_dir(), command)),
            }
        }
        let before = scene.snapshot();
        let failure = scene.authority().unwrap_err();
        assert!(failure.msg.contains(expected), "{expected}: {}", failure.msg);
        assert!(failure.msg.starts_with(&format!("cannot use the CA in {}: ", scene.ca_dir().display())));
        assert_eq!(failure.kind, ErrorKind::Conflict);
        assert_eq!(scene.snapshot(), before);
    }
}

/// Subjects that the library cannot write, with repeated attributes and other string types.
const SUBJECTS: &[&str] =
    &["/DC=example/DC=corp/CN=ca", "/O=a/OU=one/OU=two/CN=ca", "/C=DE/O=a/emailAddress=ca@example.org"];

#[test]
fn the_issuer_equals_the_subject_of_the_ca() {
    for (command, subject) in FOREIGN.iter().cycle().zip(SUBJECTS.iter().chain(SUBJECTS)) {
        let scene = Scene::new();
        scene.make_authority(command, &format!("{subject} -addext keyUsage=critical,keyCertSign"));
        scene.converge();
        for purpose in ["sslserver", "sslclient"] {
            scene.openssl(&format!("verify -x509_strict -purpose {purpose} -CAfile etcd/ca.crt etcd/server.crt"));
        }
        let der = |name: &str, part: &str| {
            scene
                .openssl(&format!("x509 -in {name} -noout -{part} -nameopt RFC2253,show_type,dump_der,dump_all"))
                .stdout
        };
        let bare = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap().split_once('=').unwrap().1.to_owned();
        assert_eq!(bare(der("etcd/server.crt", "issuer")), bare(der("pki/ca/ca.crt", "subject")), "{subject}");
        assert!(!scene.converge().1, "{command} {subject}");
    }
}

#[test]
fn names_outside_the_name_constraints_of_the_ca_are_refused() {
    let scene = Scene::new();
    let constraints = "nameConstraints=critical,permitted;DNS:corp.example,excluded;IP:127.0.0.0/255.0.0.0";
    scene.make_authority(FOREIGN[0], &format!("/CN=ca -addext {constraints}"));
    let request = scene.requested().unwrap();
    let msg = scene.signed(&request.values["csr"]).unwrap_err().msg;
    for part in [
        "127.0.0.1 is excluded by the nameConstraints of \"CN=ca\"",
        ": excluded IP:127.0.0.0/8",
        "localhost is excluded by",
        ": permitted DNS:corp.example",
    ] {
        assert!(msg.contains(part), "{part}: {msg}");
    }
    assert!(!msg.contains("::1 is excluded"), "{msg}");
}

/// After the CA is lost, a new one is created. The host trusts both before it gets a certificate of the new one.
#[test]
fn a_new_ca_is_trusted_before_it_replaces_a_lost_one() {
    let mut scene = Scene::new();
    scene.converge();
    let (dir, lost) = (scene.ca_dir(), scene.ca_dir().with_extension("lost"));
    std::fs::rename(&dir, &lost).unwrap();
    let leaf = std::fs::read(scene.file("server.crt")).unwrap();
    let refusal = scene.requested_of(&Value::Null).unwrap_err();
    assert!(refusal.msg.contains("a new one would be created"), "{}", refusal.msg);
    scene.set("trust_beside", json!(true));
    scene.set("ca_dir", json!(dir));
    let requested = scene.requested_of(&Value::Null).unwrap();
    assert_eq!((&requested.values["needed"], &requested.values["csr"]), (&json!(["authority"]), &Value::Null));
    scene.set("trusted", requested.values["trusted"].clone());
    let made = scene.authority().unwrap();
    assert!(made.warnings[0].contains("back up"), "{:?}", made.warnings);
    scene.present(&Value::Null).unwrap();
    assert_eq!(std::fs::read(scene.file("server.crt")).unwrap(), leaf);
    let trusted = std::fs::read_to_string(scene.file("ca.crt")).unwrap();
    let old = std::fs::read_to_string(lost.join("ca.crt")).unwrap();
    assert!(trusted.ends_with(&old) && trusted.matches("BEGIN").count() == 2, "{trusted}");
    scene.extra.clear();
    let (again, changed) = scene.converge();
    assert!(changed && strings(&again.values["reasons"])[0].contains("previous CA"));
    scene.openssl("verify -CAfile pki/ca/ca.crt etcd/server.crt");
    assert!(!scene.converge().1);
}
