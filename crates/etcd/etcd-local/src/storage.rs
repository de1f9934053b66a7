//! Removes or renames a member's data. The data is observed ([`ObservedData`]), a pure function plans the steps ([`plan`]),
//! running processes are checked ([`DataLock`]), and the steps are applied one by one ([`apply`]). An interrupted run can
//! be repeated.

/// Applying a plan.
mod apply;
/// The current data on the disk.
mod observe;
/// Planning the steps.
mod plan;
/// Giving renamed data its name again.
mod restore;
#[cfg(test)]
mod tests;
/// Processes that use the data.
mod users;
/// Running restores that are going to replace the data.
mod work;

pub use apply::rename;
pub use apply::{apply, in_order};
pub use observe::{ObservedData, ObservedDirectory};
pub use plan::{Disposal, DisposalRequest, StoragePlan, StorageStep, plan};
pub use restore::{RenamedData, restore};
pub use users::DataLock;
pub use work::{RESTORE_MARK, refuse_restore_at_work, restores_beside};
