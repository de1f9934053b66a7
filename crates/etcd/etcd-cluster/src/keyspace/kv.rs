//! Gives keys the state that a play asks for, or reads them.

/// The changes that a request needs.
mod plan;
/// The result, and its diff.
mod report;
/// The options, and what they ask for.
mod request;

pub use request::Params;
pub(crate) use request::{State, refuse_empty, refuse_rounded};

use crate::keyspace::{Difference, Keys, Live, Unwritten, Writer, keys, too_large};
use crate::block_on;
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Outcome};
use request::Request;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let request = Request::new(&params)?;
    block_on(Box::pin(async {
        let live = Live::connect(&params.connection).await?;
        let now = match request.whole {
            Some(prefix) => live.read(prefix.as_bytes(), 0).await?,
            None => live.read_each(&Vec::from_iter(request.named.keys().map(Vec::as_slice)), 0).await?,
        };
        if params.state == State::Read {
            return report::entries(&params, &now, context.is_lookup);
        }
        let plan = plan::plan(&params, &request, &now)?;
        let written = Box::pin(write(&live, &plan.changes, params.create_only, context.check_mode)).await?;
        Ok(report::outcome(&params, &written, &plan.leased))
    }))
}

/// Returns the changes that this call has made. Another client, such as the same task on another host, may have made the others.
pub(crate) async fn write<'a>(
    live: &Live,
    changes: &'a [Difference<'a>],
    any_value: bool,
    check_mode: bool,
) -> Result<Vec<&'a Difference<'a>>, Failure> {
    let all = Vec::from_iter(changes);
    let writer = Box::pin(Writer::check(live, &all, 0, None)).await?;
    let (mut left, mut others) = (Box::pin(writer.predict()).await?, "no key was written");
    let writes = left.is_empty() && !check_mode;
    if writes {
        (left, others) = (Box::pin(writer.write()).await?, "all other keys were written");
    }
    let [written, conflicting, large] = [None, Some(&Unwritten::Conflicting), Some(&Unwritten::TooLarge)]
        .map(|fate| Vec::from_iter(changes.iter().filter(|change| left.get(change.key) == fate)));
    let now = live.read_each(&Vec::from_iter(conflicting.iter().map(|change| change.key)), 0).await?;
    match too_large(&large, others).or_else(|| conflict(&conflicting, &now, any_value)) {
        Some(failure) => Err(failure.with("changed", writes && !written.is_empty())),
        None => Ok(written),
    }
}

/// The failure for the keys that another client has given another state than the requested one.
fn conflict(changes: &[&Difference<'_>], now: &Keys, any_value: bool) -> Option<Failure> {
    let differing = changes.iter().filter(|change| match (change.then, now.get(change.key)) {
        (Some(then), Some(now)) => !any_value && then.value != now.value,
        (then, now) => then != now,
    });
    keys::named(differing.map(|change| change.key)).map(|keys| {
        refused!(KeyChanged;
            "another client has written {keys} since this task read that, and its write stays; any other key was \
             written: find out which client that is; running the task again replaces its write")
    })
}
