//! Divides the points among the versions of etcd.

/// The versions, as arguments of testbed/hosts.
const SERIES: [&str; 3] = ["3.5", "3.6", "3.7"];

/// Consecutive points, each with its own seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Share {
    /// The version of etcd, as an argument of testbed/hosts.
    pub(crate) etcd: String,
    /// The number of points.
    pub(crate) points: u32,
    /// The first seed. Each other point has the next one.
    pub(crate) seed: u64,
}

/// All points on this version of etcd, or divided among all series. New hosts take about a minute, so a small number of points runs on one
/// version, which depends on the seed.
pub(crate) fn of(points: u32, seed: u64, etcd: Option<&str>) -> Vec<Share> {
    let count = SERIES.len() as u64;
    let single = |etcd: &str| vec![Share { etcd: etcd.to_owned(), points, seed }];
    if let Some(etcd) = etcd {
        return single(etcd);
    }
    if u64::from(points) < 2 * count {
        let place = usize::try_from(seed % count).unwrap_or_default();
        return single(SERIES[place]);
    }
    let mut shares: Vec<Share> = Vec::new();
    for (etcd, left) in SERIES.into_iter().zip((1..=3).rev()) {
        let done: u32 = shares.iter().map(|share| share.points).sum();
        let points = (points - done).div_ceil(left);
        shares.push(Share { etcd: etcd.to_owned(), points, seed: seed.wrapping_add(done.into()) });
    }
    shares
}

/// The shares without this many of the first points.
pub(crate) fn after(mut skip: u32, shares: Vec<Share>) -> Vec<Share> {
    let left = shares.into_iter().filter_map(|share| {
        let gone = skip.min(share.points);
        skip -= gone;
        let seed = share.seed.wrapping_add(gone.into());
        (gone < share.points).then_some(Share { points: share.points - gone, seed, ..share })
    });
    left.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(points: u32, seed: u64, etcd: Option<&str>) -> Vec<(String, u32, u64)> {
        of(points, seed, etcd).into_iter().map(|share| (share.etcd, share.points, share.seed)).collect()
    }

    #[test]
    fn every_series_has_its_share_of_many_points_and_one_has_the_few() {
        let shares = [("3.5", 7, 100), ("3.6", 7, 107), ("3.7", 6, 114)];
        assert_eq!(told(20, 100, None), shares.map(|(etcd, points, seed)| (etcd.to_owned(), points, seed)));
        for (seed, etcd) in [(3, "3.5"), (4, "3.6"), (5, "3.7")] {
            assert_eq!(told(5, seed, None), [(etcd.to_owned(), 5, seed)]);
        }
        let left: Vec<_> =
            after(9, of(20, 100, None)).into_iter().map(|share| (share.etcd, share.points, share.seed)).collect();
        assert_eq!(left, [("3.6".to_owned(), 5, 109), ("3.7".to_owned(), 6, 114)]);
        assert_eq!(told(20, 3, Some("package")), [("package".to_owned(), 20, 3)]);
    }
}
