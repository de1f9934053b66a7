# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of the collection's plays. Only a plugin can tell a run from a check of the syntax, which has no inventory."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

DOCUMENTATION = r"""
name: etcd_hosts
short_description: The host pattern of a play for etcd, or an error if the run would have no hosts
version_added: "1.0.0"
author: The quorum.etcd authors (@quorum-etcd)
description:
  - Ansible skips a play without hosts, and succeeds. With this as its C(hosts), the run fails if the group C(etcd) is missing or empty.
  - It also fails if C(--limit) leaves no host of the group, unless the playbook has other plays than those of this collection.
  - The variable C(etcd_host_pattern) names other groups or hosts instead.
  - The playbooks of this collection load C(group_vars) and C(host_vars) from Ansible's setting C(playbook_dir), if that is set.
  - C(--syntax-check), C(--list-tags) and C(--list-tasks) need no hosts.
options:
  _terms:
    description:
      - With V(all), an inventory without that group stands for all its hosts.
      - With V(ungrouped), only an inventory without any groups does.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Create or refresh etcd clusters
  hosts: "{{ lookup('quorum.etcd.etcd_hosts') }}"
  roles: [quorum.etcd.etcd]
"""

RETURN = r"""
_raw:
  description: The name of the group, V(etcd) or V(all).
  type: list
  elements: str
"""

from pathlib import Path  # noqa: E402
from typing import Any  # noqa: E402

from ansible import constants, context  # noqa: E402
from ansible.errors import AnsibleError  # noqa: E402
from ansible.plugins.lookup import LookupBase  # noqa: E402
from ansible_collections.quorum.etcd.plugins.plugin_utils._invocation import GROUP, PATTERN, hosts_of  # noqa: E402

COLLECTION = "quorum.etcd."
PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"


class LookupModule(LookupBase):
    """Returns the group, if the run has hosts of it."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        known = variables or {}
        if any(context.CLIARGS.get(option) for option in ("syntax", "listtags", "listtasks")):
            return [GROUP]

        # Ansible has just set this for the play, and reads the variables of its hosts later.
        if constants.PLAYBOOK_DIR and Path(constants.PLAYBOOK_DIR).is_dir() and Path(self._loader.get_basedir()).resolve() == PLAYBOOKS:
            self._loader.set_basedir(constants.PLAYBOOK_DIR)

        group = str(self._templar.template(known.get(PATTERN) or GROUP))
        members = known["groups"].get(GROUP) if group == GROUP else hosts_of(group, known["groups"])
        everyone = known["groups"].get("all")
        is_list = "ungrouped" in terms and everyone and set(everyone) == set(known["groups"].get("ungrouped", ()))
        if not members and group == GROUP and everyone and ("all" in terms or is_list):
            return ["all"]
        if not members:
            step = f"put the members into it, or name theirs with -e {PATTERN}=GROUP" if everyone else "name one that can be read with -i"
            raise AnsibleError(f"the inventory has no hosts in a group named {group}: {step}")
        # Until the play has its pattern, these are all hosts within the limit.
        if set(members).isdisjoint(known["ansible_play_hosts_all"]) and all(map(self._is_ours, context.CLIARGS["args"])):
            raise AnsibleError(f"--limit {known.get('ansible_limit')} selects no host of the group {group}: name a cluster, or hosts of one")
        return [group]

    def _is_ours(self, playbook: str) -> bool:
        """Whether the playbook belongs to this collection, or only imports such playbooks."""
        path = Path(playbook).resolve()
        if not path.is_file():
            return playbook.startswith(COLLECTION)
        if path.parent == PLAYBOOKS:
            return True
        plays = self._loader.load_from_file(str(path))
        imported = (play.get("ansible.builtin.import_playbook") or play.get("import_playbook") for play in plays)
        return all(str(name).startswith(COLLECTION) for name in imported)
