//! Extends the validity of a CA. Its key, subject and extensions stay, so that old and new certificates verify against both.

use crate::certificate::Certificate;
use crate::issue::{self, ALGORITHM, VALIDITY, sign_fields, signed_fields};
use crate::key::Key;
use jiff::Timestamp;

/// The certificate of a self-signed CA, valid for so many days from now.
pub(crate) fn renew(old: &Certificate, key: &Key, now: Timestamp, days: i64) -> Result<Certificate, String> {
    if !old.is_signed_by(old) {
        return Err(format!("it was issued by \"{}\": have that CA issue it again for the same key", old.issuer));
    }
    // The library cannot write all subjects and extensions, so it only supplies the two fields that change.
    let model = Certificate::all_from_pem(&issue::authority(key, "model", now, days)?)?;
    let model = signed_fields(&model.first().ok_or("no certificate was made")?.der)?;
    let mut fields = signed_fields(&old.der)?;
    for place in [ALGORITHM, VALIDITY] {
        fields[place].clone_from(&model[place]);
    }
    let renewed = Certificate::from_der(sign_fields(&fields, key).map_err(|error| error.to_string())?)?;
    if renewed.is_signed_by(old) { Ok(renewed) } else { Err("the result does not verify".into()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certificate::timestamp;

    #[test]
    fn only_the_validity_changes() {
        let key = Key::generate().unwrap();
        let old = issue::authority(&key, "ca", timestamp(1_000_000_000), 10).unwrap();
        let old = Certificate::all_from_pem(&old).unwrap().remove(0);
        let now = timestamp(1_900_000_000);
        let new = renew(&old, &key, now, 20_000).unwrap();
        assert_eq!((old.is_valid_at(now), new.remaining_days(now)), (false, 20_000));
        let kept = |one: Certificate| (one.raw_subject, one.public, one.limits, one.key_identifier, one.serial);
        assert_eq!(kept(new), kept(old.clone()));
        assert!(renew(&old, &Key::generate().unwrap(), now, 1).is_err());
    }
}
