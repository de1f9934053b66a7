//! Links to the user's files, for a member that does not run as root.

use crate::etcd_cert::scene::{Scene, call};
use serde_json::json;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

#[test]
fn a_key_that_only_root_reads_is_copied() {
    let (host, own) = (Scene::new(), Scene::new());
    own.converge();
    let chmod = |path: &std::path::Path, mode| fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
    chmod(own.dir.path(), 0o755);
    let options = json!({
        "certificate_src": own.file("server.crt"), "key_src": own.file("server.key"), "ca_src": own.file("ca.crt"),
        "link": true, "owner": "root", "group": "daemon",
    });
    for (mode, is_linked) in [(0o600, false), (0o644, true), (0o600, false)] {
        chmod(&own.file("server.key"), mode);
        call(&host.host_options("copied", &options)).unwrap();
        assert_eq!(host.file("server.key").is_symlink(), is_linked, "{mode:o}");
        assert_eq!(fs::metadata(own.file("server.key")).unwrap().permissions().mode() & 0o777, mode);
    }
}
