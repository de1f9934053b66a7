//! The strategy of the play, in which hosts must wait for each other.

use etcd_errors::{Refusal, refusal};

/// Refuses strategies that are not based on linear, because hosts do not wait for each other in them.
pub(crate) fn strategy(name: &str) -> Option<Refusal> {
    let own = name.rsplit('.').next().unwrap_or_default();
    let waits = own.is_empty() || own.ends_with("linear") || own == "debug";
    (!waits).then(|| {
        refusal!(UnsafeStrategy, "";
            "the play has strategy {name}, in which hosts do not wait for each other, so members of a cluster could go down \
             together: set strategy: ansible.builtin.linear in the play")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("", true; "unknown")]
    #[test_case("linear", true; "short")]
    #[test_case("ansible.builtin.linear", true; "full")]
    #[test_case("debug", true; "linear with a debugger")]
    #[test_case("mitogen_linear", true; "linear of another project")]
    #[test_case("free", false; "free")]
    #[test_case("ansible.builtin.host_pinned", false; "by host")]
    #[test_case("mitogen_free", false; "free of another project")]
    fn only_strategies_based_on_linear_are_accepted(name: &str, waits: bool) {
        let problem = strategy(name).map(String::from);
        assert_eq!(problem.is_none(), waits);
        assert!(
            problem
                .is_none_or(|problem| problem.contains(name) && problem.contains("strategy: ansible.builtin.linear"))
        );
    }
}
