//! Recorders, members and the store are killed under a workload, while the cluster is upgraded and restored. What is
//! rebuilt afterwards equals what a client has read at that revision.
//!
//! `testbed/campaign recording` runs the full size, by setting `RECORDING_SEED`. A seed repeats the choices, but not
//! their timing.

#![expect(clippy::expect_used, clippy::print_stdout, reason = "a failed run needs its faults and its revision")]

/// Compares the recordings with what was read.
mod check;
/// The client that reads.
mod observer;
/// The processes, and their faults.
mod system;
/// The client that writes.
mod workload;

use etcd_testbed::Version;
use fastrand::Rng;
use system::{Fault, System};

struct Plan {
    first: Version,
    faults: Vec<Fault>,
    /// How many revisions follow each step of a fault, at most.
    pace: usize,
    /// How many random revisions are rebuilt from the bucket.
    samples: usize,
    /// One in this many is also restored and served.
    served: usize,
}

impl Plan {
    fn short() -> Self {
        let faults = vec![
            Fault::Recorder,
            Fault::Store,
            Fault::Leader,
            Fault::Upgrade,
            Fault::Restore,
            Fault::Transfer,
            Fault::Gap,
        ];
        Self { first: Version::V3_5, faults, pace: 20, samples: 20, served: 10 }
    }

    /// Each version gets each fault.
    fn full(rng: &mut Rng) -> Self {
        let stages = Version::ALL.map(|_| {
            let mut faults = [Fault::Recorder, Fault::Member, Fault::Leader, Fault::Transfer, Fault::Store].repeat(2);
            faults.extend([Fault::Freeze, Fault::Everything, Fault::Gap, Fault::Restore, Fault::RestoreWithSameId]);
            rng.shuffle(&mut faults);
            faults
        });
        Self { first: Version::V3_4, faults: stages.join(&Fault::Upgrade), pace: 80, samples: 1000, served: 40 }
    }
}

#[test]
fn rebuilt_keys_equal_what_a_client_has_read_with_s3() {
    let seed = std::env::var("RECORDING_SEED").ok().map(|seed| seed.parse().unwrap());
    let mut rng = Rng::with_seed(seed.unwrap_or(1));
    let plan = if seed.is_some() { Plan::full(&mut rng) } else { Plan::short() };
    let mut system = System::start(plan.first, plan.pace, rng.fork());
    plan.faults.iter().for_each(|fault| system.suffer(*fault));
    system.stop_workload();
    check::wait_for_the_bucket(&system);
    check::gaps_are_reported(&system);
    system.stop_cluster();
    check::gaps_have_a_cause(&system);
    check::revisions(&system, &plan, &mut rng);
}
