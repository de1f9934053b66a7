//! Gives keys the state that a play asks for, or reads them.

use super::report;
use super::request::{Params, Request, State};
use etcd_cluster::block_on;
use etcd_cluster::keyspace::{LiveKeyspace, kv};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_host::supervisor::applying_quota;

/// Does what the parameters ask for or, in check mode, predicts it.
pub(crate) fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let Request { desired, whole } = Request::new(&params)?;
    block_on(Box::pin(async {
        let live = LiveKeyspace::connect(&params.connection).await?;
        let now = match whole {
            Some(prefix) => live.read(prefix.as_bytes(), 0).await?,
            None => live.read_each(&Vec::from_iter(desired.named.keys().map(Vec::as_slice)), 0).await?,
        };
        if params.state == State::Read {
            return report::entries(&params, &now, context.is_lookup);
        }
        let plan = desired.plan(&now)?;
        let write = kv::write(&live, &plan.changes, desired.create_only, context.check_mode, applying_quota);
        Ok(report::outcome(&params, &Box::pin(write).await?, &plan.leased))
    }))
}
