//! Values that a real API server has written, and others. `kubernetes.rs` in the live tests of the executable compares all kinds with kubectl.

use crate::objects::{DecodedObject, DecodedValue, difference, lines};
use proptest::prelude::*;
use serde_json::json;
use test_case::test_case;

const DEPLOYMENT: &[u8] = include_bytes!("../../testdata/kubernetes-1.34/deployment");

fn field(number: u8, content: &[u8]) -> Vec<u8> {
    let mut encoded = Vec::new();
    prost::encoding::bytes::encode(number.into(), &content.to_vec(), &mut encoded);
    encoded
}

fn stored(version: &str, kind: &str, raw: &[u8]) -> Vec<u8> {
    let typed = [field(1, version.as_bytes()), field(2, kind.as_bytes())].concat();
    [b"k8s\0".to_vec(), field(1, &typed), field(2, raw)].concat()
}

fn config_map(manager: &str, colour: &str) -> Vec<u8> {
    let metadata = [field(1, b"web"), field(17, &field(1, manager.as_bytes()))].concat();
    let entry = [field(1, b"colour"), field(2, colour.as_bytes())].concat();
    stored("v1", "ConfigMap", &[field(1, &metadata), field(2, &entry)].concat())
}

#[track_caller]
fn object(value: &[u8]) -> DecodedObject {
    match DecodedValue::of(value) {
        DecodedValue::Object(object) => object,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_recorded_deployment_has_no_unknown_field() {
    let DecodedObject { json, unknown } = object(DEPLOYMENT);
    assert_eq!((&json["apiVersion"], &json["kind"], unknown), (&json!("apps/v1"), &json!("Deployment"), vec![]));
    assert_eq!(json["metadata"]["uid"], "994a570a-2100-4fb6-a045-9956f653b316");
    assert_eq!(json["spec"]["strategy"]["rollingUpdate"]["maxSurge"], "25%");
    assert!(json["metadata"]["managedFields"][0]["fieldsV1"].is_object());
}

#[test]
fn a_newline_after_an_object_is_named() {
    let found = object(&[DEPLOYMENT, b"\n"].concat());
    assert_eq!(found.json, object(DEPLOYMENT).json);
    assert!(found.unknown[0].starts_with("a newline follows"));
}

#[test]
fn fields_that_cannot_be_decoded_are_named_with_their_content() {
    let metadata = [field(1, b"\xff"), field(99, b"new\n")].concat();
    let found = object(&stored("v1", "ConfigMap", &[field(1, &metadata), vec![15 << 3, 7]].concat()));
    let comments = [
        r#"# metadata.name is no valid string: "\xff""#,
        r#"# metadata has the unknown field 99: "new\n""#,
        "# the object has the unknown field 15: 7",
    ];
    assert_eq!(found.yaml(), format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{}}\n{}\n", comments.join("\n")));
}

#[test_case(b"k8s:enc:aescbc:v1:key1:\x00\xff", "encrypted by the API server, with aescbc:v1:key1 (25 bytes)")]
#[test_case(&stored("example.com/v9", "Pod", b"\x08\x01"), "of the unknown kind Pod of example.com/v9 (2 bytes)")]
#[test_case(&DEPLOYMENT[..100], "a damaged object of Kubernetes (100 bytes)")]
#[test_case(b"\xd9\xd9\xf7\xa0", "CBOR, which is not decoded (4 bytes)")]
fn what_cannot_be_shown_is_named(value: &[u8], what: &str) {
    assert_eq!(DecodedValue::of(value), DecodedValue::Opaque(what.into()));
}

#[test_case(br#"{"kind":"Widget","apiVersion":"a.io/v1","metadata":{"managedFields":[]}}"#, &["apiVersion: a.io/v1", "kind: Widget", "metadata: {}"]; "a custom object")]
#[test_case(br#"{"kind":"leader"}"#, &[r#"{"kind":"leader"}"#]; "other JSON")]
#[test_case(b"a\nb\n", &["a", "b", ""]; "text")]
#[test_case(b"\xff\n", &[r"\xff\n"]; "bytes")]
fn a_value_is_lines_of_text(value: &[u8], wanted: &[&str]) {
    assert_eq!(lines(value), wanted);
}

#[test]
fn differences_leave_out_managed_fields() {
    let (red, blue, renamed) = (config_map("helm", "red"), config_map("kubectl", "blue"), config_map("kubectl", "red"));
    let wanted = [
        "  apiVersion: v1",
        "  data:",
        "-   colour: red",
        "+   colour: blue",
        "  kind: ConfigMap",
        "  metadata:",
        "    name: web",
    ];
    assert_eq!(difference(Some(&red), Some(&blue)), wanted);
    assert_eq!(difference(Some(&red), Some(&renamed)), ["# only managedFields or the encoding differ"]);
    assert_eq!(difference(Some(b"old"), None), ["- old"]);
}

proptest! {
    #[test]
    fn a_damaged_object_is_never_taken_for_another_kind_of_value(at in 4..DEPLOYMENT.len(), bytes in any::<[u8; 3]>()) {
        let mut value = DEPLOYMENT.to_vec();
        value.splice(at..(at + 3).min(value.len()), bytes);
        prop_assert_ne!(DecodedValue::of(&value), DecodedValue::Other);
        prop_assert!(!lines(&value).is_empty());
    }
}
