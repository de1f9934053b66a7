//! The rotation of a CA.

use crate::scene::{Scene, call};
use serde_json::json;
use std::fs;

fn rotate(scene: &Scene) {
    call(&json!({ "state": "rotated", "ca_dirs": [scene.ca_dir()], "_ansible_check_mode": scene.check })).unwrap();
}

fn read(path: std::path::PathBuf) -> String {
    fs::read_to_string(path).unwrap()
}

#[test]
fn hosts_trust_the_new_ca_before_it_signs_and_the_old_one_until_afterwards() {
    let scene = Scene::new();
    scene.converge();
    let (old_ca, old_key, first) =
        (read(scene.ca_file("ca.crt")), read(scene.ca_file("ca.key")), read(scene.file("server.crt")));
    let mut rounds = Vec::new();
    for _ in 0..4 {
        rotate(&scene);
        scene.converge();
        let trusted = read(scene.file("ca.crt"));
        rounds.push((
            trusted.matches("BEGIN").count(),
            trusted.contains(old_ca.trim()),
            read(scene.file("server.crt")) == first,
        ));
    }
    assert_eq!(rounds, [(2, true, true), (2, true, false), (1, false, false), (1, false, false)]);
    assert!(!scene.ca_file("rotation").exists());
    assert!(
        scene.snapshot().iter().any(|(path, _, content)| path.ends_with("old.key") && content == old_key.as_bytes())
    );
}

#[test]
fn an_interruption_between_the_certificate_and_the_key_is_harmless() {
    let scene = Scene::new();
    scene.converge();
    let old_key = read(scene.ca_file("ca.key"));
    rotate(&scene);
    scene.converge();
    rotate(&scene);
    fs::write(scene.ca_file("ca.key"), &old_key).unwrap();
    assert!(scene.converge().1);
    rotate(&scene);
    rotate(&scene);
    assert_ne!(read(scene.ca_file("ca.key")), old_key);
    let certificate = read(scene.file("server.crt"));
    scene.converge();
    assert_eq!(read(scene.file("server.crt")), certificate);
}

#[test]
fn a_ca_that_an_editor_has_saved_is_rotated() {
    for start in [b"\xef\xbb\xbf".as_slice(), b"Z\xfcrich\n"] {
        let scene = Scene::new();
        scene.converge();
        let old_ca = read(scene.ca_file("ca.crt"));
        fs::write(scene.ca_file("ca.crt"), [start, old_ca.as_bytes()].concat()).unwrap();

        (0..4).for_each(|_| rotate(&scene));
        assert!(!scene.ca_file("rotation").exists() && !read(scene.ca_file("ca.crt")).contains(old_ca.trim()));
    }
}

#[test]
fn check_mode_begins_none() {
    let mut scene = Scene::new();
    scene.converge();
    let before = scene.snapshot();
    scene.check = true;
    rotate(&scene);
    assert_eq!(scene.snapshot(), before);
}
