//! Closes a file that every user can read before it gets a password, without locking its application out.

const READ_BY_GROUP: u32 = 0o040;
const READ_BY_ALL: u32 = 0o004;
const ROOT: u32 = 0;

/// The owner and the mode of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Attributes {
    pub(crate) owner: (u32, u32),
    pub(crate) mode: u32,
}

impl Attributes {
    pub(crate) fn is_public(self) -> bool {
        self.mode & READ_BY_ALL != 0
    }

    /// The attributes with which other users have no access, and `reader`, a user with its primary group, still reads the file. `None`
    /// if that would take the file from its group, or let the reader write it.
    pub(crate) fn closed(self, (user, group): (u32, u32), may_change_group: bool) -> Option<Self> {
        let mode = self.mode & !0o007;
        if user == ROOT || user == self.owner.0 {
            return Some(Self { mode, ..self });
        }

        let is_group_unused = may_change_group && self.owner.1 == ROOT && mode & 0o020 == 0;
        (group == self.owner.1 || is_group_unused)
            .then_some(Self { owner: (self.owner.0, group), mode: mode | READ_BY_GROUP })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const APPLICATION: (u32, u32) = (105, 110);

    #[test_case((105, 0), 0o644, APPLICATION, Some(((105, 0), 0o640)); "the application owns it")]
    #[test_case((7, 7), 0o666, (0, 0), Some(((7, 7), 0o660)); "the application runs as root")]
    #[test_case((0, 110), 0o604, APPLICATION, Some(((0, 110), 0o640)); "it has the group of the application")]
    #[test_case((0, 0), 0o644, APPLICATION, Some(((0, 110), 0o640)); "only root has it")]
    #[test_case((0, 0), 0o664, APPLICATION, None; "its group may write")]
    #[test_case((0, 4), 0o644, APPLICATION, None; "another group has it")]
    fn the_application_still_reads(
        owner: (u32, u32),
        mode: u32,
        reader: (u32, u32),
        closed: Option<((u32, u32), u32)>,
    ) {
        let found = Attributes { owner, mode }.closed(reader, true);
        assert_eq!(found.map(|found| (found.owner, found.mode)), closed);
    }
}
