//! A client that changes keys, leases, users and roles at random. It keeps the state after each answer, which follows
//! from its requests and their revisions alone.

use crate::endpoint::{Access, connect};
use anyhow::{Context as _, Result, ensure};
use etcd_client::{
    Client, CompactionOptions, Compare, CompareOp, DeleteOptions, Permission, PutOptions, ResponseHeader, Txn, TxnOp,
};
use fastrand::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::rc::Rc;

/// The password of root.
pub const PASSWORD: &str = "root's password";
/// A user who may write only the keys with this prefix.
const LIMITED: (&str, &str) = ("limited", "/k/1");
const LOCK: &str = "/lock";
/// A lease that is never granted.
const NO_LEASE: i64 = 77;

/// A key.
#[derive(Clone, PartialEq, Eq)]
pub struct Key {
    /// Its value.
    pub value: Rc<[u8]>,
    /// Its create revision, mod revision, version and lease.
    pub numbers: [i64; 4],
}

impl Debug for Key {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} bytes, {:?}", self.value.len(), self.numbers)
    }
}

/// The state of the cluster after a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// Its revision.
    pub revision: i64,
    /// Its keys.
    pub keys: BTreeMap<String, Key>,
    /// The IDs of its leases.
    pub leases: BTreeSet<i64>,
    /// The roles of each user.
    pub users: BTreeMap<String, BTreeSet<String>>,
    /// The keys for which each role has a permission.
    pub roles: BTreeMap<String, BTreeSet<String>>,
    /// Whether authentication is on.
    pub auth: bool,
}

impl Moment {
    /// The first difference from what was found, if there is one.
    #[must_use]
    pub fn difference(&self, found: &Self) -> Option<String> {
        fn of<K: Ord + Debug, V: PartialEq + Debug>(wanted: &BTreeMap<K, V>, found: &BTreeMap<K, V>) -> Option<String> {
            let name = wanted.keys().chain(found.keys()).find(|name| wanted.get(name) != found.get(name))?;
            Some(format!("{name:?} is {:?} instead of {:?}", found.get(name), wanted.get(name)))
        }
        let lease = self.leases.symmetric_difference(&found.leases).next().map(|id| format!("the lease {id}"));
        let rest = (self != found).then(|| "the revision, or whether authentication is on".to_owned());
        of(&self.keys, &found.keys)
            .or(lease)
            .or(of(&self.users, &found.users))
            .or(of(&self.roles, &found.roles))
            .or(rest)
    }

    fn put(&mut self, key: &str, value: &[u8], lease: i64, header: Option<&ResponseHeader>) {
        self.revision = header.map_or(0, ResponseHeader::revision);
        let [created, _, version, _] = self.keys.get(key).map_or([self.revision, 0, 0, 0], |known| known.numbers);
        self.keys
            .insert(key.to_owned(), Key { value: value.into(), numbers: [created, self.revision, version + 1, lease] });
    }

    fn delete(&mut self, is_deleted: impl Fn(&str, &Key) -> bool, header: Option<&ResponseHeader>) {
        self.revision = header.map_or(0, ResponseHeader::revision);
        self.keys.retain(|name, key| !is_deleted(name, key));
    }
}

/// The client.
pub struct Writer {
    /// The state after each request.
    pub journal: Vec<Moment>,
    now: Moment,
    rng: Rng,
    root: Client,
    limited: Option<Client>,
    compacted: i64,
}

/// Connects to a member, as a user with [`PASSWORD`] or without a login.
///
/// # Errors
///
/// Errors of the connection or the member.
pub async fn log_in(url: &str, user: Option<&str>) -> Result<Client> {
    let access = Access { login: user.map(|user| (user.to_owned(), PASSWORD.to_owned())), ..Access::default() };
    let deadline = std::time::Instant::now() + etcd_testbed::PATIENCE;
    loop {
        // The time limits of one attempt are short for a busy machine.
        match connect(url.to_owned(), access.clone()).await {
            Err(error) if error.is::<tokio::time::error::Elapsed>() && std::time::Instant::now() < deadline => {}
            connected => return connected,
        }
    }
}

impl Writer {
    /// Starts with an empty cluster.
    ///
    /// # Errors
    ///
    /// Errors of the member, as for all other methods.
    pub async fn new(url: &str, seed: u64) -> Result<Self> {
        let (now, root) = (Moment { revision: 1, ..Moment::default() }, log_in(url, None).await?);
        Ok(Self { journal: vec![now.clone()], now, rng: Rng::with_seed(seed), root, limited: None, compacted: 0 })
    }

    /// Connects again, because logins do not outlast a restart.
    pub async fn reconnect(&mut self, url: &str) -> Result<()> {
        self.root = log_in(url, self.now.auth.then_some("root")).await?;
        if self.now.auth {
            self.limited = Some(log_in(url, Some(LIMITED.0)).await?);
        }
        self.take_and_renew_lock().await
    }

    /// As a client with a leader election does first. Without a swap before it, a creation that fails after a start is in doubt.
    async fn take_and_renew_lock(&mut self) -> Result<()> {
        let (taken, renewed) = (self.value(16), self.value(16));
        self.put(LOCK, &taken, 0).await?;
        self.note();

        let txn = Txn::new().when([Compare::mod_revision(LOCK, CompareOp::Equal, self.now.revision)]);
        let answer = self.root.txn(txn.and_then([TxnOp::put(LOCK, renewed.clone(), None)])).await?;
        ensure!(answer.succeeded(), "the lock has changed");
        self.now.put(LOCK, &renewed, 0, answer.header());
        self.note();
        Ok(())
    }

    /// Its connection as root.
    pub fn client(&mut self) -> &mut Client {
        &mut self.root
    }

    /// Adds root and a user with few permissions, and enables authentication.
    pub async fn enable_auth(&mut self, url: &str) -> Result<()> {
        for name in ["root", LIMITED.0] {
            self.add_user(name).await?;
            self.add_role(name).await?;
            self.grant_role(name, name).await?;
        }
        self.permit(LIMITED.0, LIMITED.1).await?;
        self.root.auth_enable().await?;
        self.now.auth = true;
        self.note();
        self.reconnect(url).await
    }

    /// Makes one request, or a few.
    pub async fn step(&mut self) -> Result<()> {
        let key = format!("/k/{}", self.rng.u32(..150));
        let length = if self.rng.u32(..25) == 0 { self.rng.usize(4000..13_000) } else { self.rng.usize(8..300) };
        let value = self.value(length);
        let lease = self.rng.choice(self.now.leases.iter().copied().collect::<Vec<_>>()).unwrap_or(0);

        match self.rng.u32(..100) {
            0..22 => self.put(&key, &value, 0).await?,
            22..27 => self.put("/heartbeat", b"always the same", 0).await?,
            27..34 => self.put(&key, &value, lease).await?,
            34..58 => self.compare_and_swap(&key, &value).await?,
            58..66 => self.delete(key).await?,
            66..72 => self.put_as_limited(&key, &value).await?,
            72..74 => {
                let refused = self.root.put(key, value, Some(PutOptions::new().with_lease(NO_LEASE))).await;
                ensure!(
                    refused.is_err_and(|error| error.to_string().contains("lease not found")),
                    "a put without its lease"
                );
            }
            74..86 => drop(self.now.leases.insert(self.root.lease_grant(36_000, None).await?.id())),
            86..89 if lease != 0 => {
                let answer = self.root.lease_revoke(lease).await?;
                self.now.leases.remove(&lease);
                self.now.delete(|_, key| key.numbers[3] == lease, answer.header());
            }
            89..91 => self.compact(20).await?,
            _ => self.change_access().await?,
        }
        self.note();
        Ok(())
    }

    /// Fills a segment of the log with values that do not stay.
    pub async fn fill_segment(&mut self) -> Result<()> {
        let value = self.value(1_400_000);
        for _ in 0..47 {
            self.put("/ballast", &value, 0).await?;
            self.note();
            self.compact(0).await?;
        }
        self.put("/ballast", b"gone", 0).await?;
        self.note();
        self.compact(0).await
    }

    fn note(&mut self) {
        self.journal.push(self.now.clone());
    }

    fn value(&mut self, length: usize) -> Vec<u8> {
        let mut value = vec![0; length];
        self.rng.fill(&mut value);
        value
    }

    async fn put(&mut self, key: &str, value: &[u8], lease: i64) -> Result<()> {
        let answer = self.root.put(key, value, Some(PutOptions::new().with_lease(lease))).await?;
        self.now.put(key, value, lease, answer.header());
        Ok(())
    }

    /// As Kubernetes writes. Some of them fail, because the client has read the key before or when it was created.
    async fn compare_and_swap(&mut self, key: &str, value: &[u8]) -> Result<()> {
        let (created, actual) = self.now.keys.get(key).map_or((0, 0), |known| (known.numbers[0], known.numbers[1]));
        let revision = if self.rng.u32(..5) == 0 { [0, created][self.rng.usize(..2)] } else { actual };
        let deletes = actual != 0 && self.rng.u32(..4) == 0;
        let write = if deletes { TxnOp::delete(key, None) } else { TxnOp::put(key, value, None) };
        let txn = Txn::new().when([Compare::mod_revision(key, CompareOp::Equal, revision)]);

        let answer = self.root.txn(txn.and_then([write]).or_else([TxnOp::get(key, None)])).await?;
        match (answer.succeeded(), deletes) {
            (true, true) => self.now.delete(|name, _| name == key, answer.header()),
            (true, false) => self.now.put(key, value, 0, answer.header()),
            (false, _) => {}
        }
        Ok(())
    }

    async fn delete(&mut self, key: String) -> Result<()> {
        let is_prefix = key.len() > 4 && self.rng.u32(..4) == 0;
        let answer = self.root.delete(key.as_str(), is_prefix.then(|| DeleteOptions::new().with_prefix())).await?;
        self.now.delete(|name, _| name == key || (is_prefix && name.starts_with(&key)), answer.header());
        Ok(())
    }

    /// The log also has the requests that are denied.
    async fn put_as_limited(&mut self, key: &str, value: &[u8]) -> Result<()> {
        let Some(limited) = &mut self.limited else { return Ok(()) };
        match limited.put(key, value, None).await {
            Ok(answer) => self.now.put(key, value, 0, answer.header()),
            Err(error) => {
                ensure!(!key.starts_with(LIMITED.1) && error.to_string().contains("permission denied"), error);
            }
        }
        Ok(())
    }

    async fn compact(&mut self, retained: i64) -> Result<()> {
        let revision = self.now.revision - self.rng.i64(0..=retained);
        if revision > self.compacted {
            self.root.compact(revision, Some(CompactionOptions::new().with_physical())).await?;
            self.compacted = revision;
        }
        Ok(())
    }

    async fn change_access(&mut self) -> Result<()> {
        let (user, role) = (format!("user-{}", self.rng.u32(..20)), format!("role-{}", self.rng.u32(..4)));
        if !self.now.roles.contains_key(&role) {
            return self.add_role(&role).await;
        }
        match self.now.users.get(&user) {
            None => self.add_user(&user).await,
            Some(roles) if !roles.contains(&role) && self.rng.bool() => self.grant_role(&user, &role).await,
            Some(_) if self.rng.bool() => {
                let prefix = format!("/p/{}", self.rng.u32(..));
                self.permit(&role, &prefix).await
            }
            Some(_) => {
                self.root.user_delete(user.as_str()).await?;
                self.now.users.remove(&user);
                Ok(())
            }
        }
    }

    async fn add_user(&mut self, name: &str) -> Result<()> {
        self.root.user_add(name, PASSWORD, None).await?;
        self.now.users.insert(name.to_owned(), BTreeSet::new());
        self.note();
        Ok(())
    }

    async fn add_role(&mut self, name: &str) -> Result<()> {
        self.root.role_add(name).await?;
        self.now.roles.insert(name.to_owned(), BTreeSet::new());
        self.note();
        Ok(())
    }

    async fn grant_role(&mut self, user: &str, role: &str) -> Result<()> {
        self.root.user_grant_role(user, role).await?;
        self.now.users.get_mut(user).context("no such user")?.insert(role.to_owned());
        self.note();
        Ok(())
    }

    async fn permit(&mut self, role: &str, prefix: &str) -> Result<()> {
        self.root.role_grant_permission(role, Permission::read_write(prefix).with_prefix()).await?;
        self.now.roles.get_mut(role).context("no such role")?.insert(prefix.to_owned());
        self.note();
        Ok(())
    }
}
