//! Writes to a cluster during a change.

use crate::{Cluster, wait_for};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

impl Cluster {
    /// Writes a key, and returns whether etcd refuses that for lack of space, and every member has the alarm. Other errors, such as a
    /// change of the leader, do not mean that the database is full. The refusal does not prove the alarm: etcd ignores a failure to
    /// raise it (`quotaAlarmer.check`), and tries again with the next write.
    #[must_use]
    pub fn exceeds_quota(&self, key: &str, value: &str) -> bool {
        let has_alarm = |endpoint: &String| {
            let alarms = self.try_etcdctl(&[&format!("--endpoints={endpoint}"), "alarm", "list"]);
            alarms.is_ok_and(|alarms| alarms.contains("NOSPACE"))
        };
        self.try_etcdctl(&["put", key, value]).is_err_and(|error| error.contains("database space exceeded"))
            && self.endpoints().iter().all(has_alarm)
    }

    /// Writes a key through the v2 API, which the members have to enable.
    ///
    /// # Panics
    ///
    /// When that fails.
    pub fn put_v2(&self, key: &str, value: &str) {
        let url = format!("{}/v2/keys{key}", self.member(0).client_url());
        let mut curl = crate::needs::program("curl", "curl");
        curl.args(["--silent", "--show-error", "--fail", "--noproxy", "*", "--request", "PUT", "--data"]);
        curl.arg(format!("value={value}")).arg(&url);
        if url.starts_with("https://") {
            let client = self.pki().client();
            curl.arg("--cacert").arg(self.pki().ca_cert()).arg("--cert").arg(client.cert).arg("--key").arg(client.key);
        }
        let output = curl.output().expect("run curl");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }

    /// Writes keys through these endpoints from another thread during a change. All acknowledged keys must exist afterwards, and some must
    /// have been written after the change.
    ///
    /// # Panics
    ///
    /// When an acknowledged write is lost, or none is acknowledged after the change.
    pub fn write_while<T>(&self, endpoints: &[String], meanwhile: impl FnOnce() -> T) -> T {
        let (stop, acknowledged) = (AtomicBool::new(false), AtomicUsize::new(0));
        let endpoints = format!("--endpoints={}", endpoints.join(","));
        let put =
            |number: usize| self.try_etcdctl(&[&endpoints, "put", &format!("/writer/{number:06}"), "value"]).is_ok();
        let result = std::thread::scope(|scope| {
            scope.spawn(|| {
                while !stop.load(Ordering::Relaxed) {
                    // A proposal may be dropped during a transfer of the leadership. Then it is not acknowledged, and repeated.
                    if put(acknowledged.load(Ordering::Relaxed)) {
                        acknowledged.fetch_add(1, Ordering::Relaxed);
                    }
                    // Without a pause, starting etcdctl takes a whole core from the servers.
                    std::thread::sleep(Duration::from_millis(100));
                }
            });
            let more = |than: usize| wait_for("writes", || acknowledged.load(Ordering::Relaxed) > than);
            more(2);
            let result = catch_unwind(AssertUnwindSafe(meanwhile));
            if result.is_ok() {
                more(acknowledged.load(Ordering::Relaxed) + 2);
            }
            stop.store(true, Ordering::Relaxed);
            result.unwrap_or_else(|panic| resume_unwind(panic))
        });
        let keys =
            self.try_etcdctl(&[&endpoints, "get", "/writer/", "--prefix", "--keys-only"]).expect("read the keys");
        let kept = keys.lines().filter(|line| !line.is_empty()).count();
        assert!(kept >= acknowledged.into_inner(), "an acknowledged write is lost: {keys}");
        result
    }
}
