# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The private directory of the run. The lookup `config` would create another one, which nothing deletes."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

DOCUMENTATION = r"""
name: etcd_scratch
short_description: The directory on the controller that Ansible deletes at the end of the run
version_added: "1.0.0"
author: The quorum.etcd authors (@quorum-etcd)
description:
  - Only the user can read it. It is below C(ANSIBLE_LOCAL_TEMP). The roles unpack snapshots there.
"""

EXAMPLES = r"""
- name: Unpack a snapshot for the rest of the run
  quorum.etcd.etcd_storage:
    state: unpacked
    src: /srv/etcd/snapshot.db.zst
    dest: "{{ lookup('quorum.etcd.etcd_scratch') }}/snapshot.db"
  delegate_to: localhost
"""

RETURN = r"""
_raw:
  description: Its path.
  type: list
  elements: str
"""

from typing import Any  # noqa: E402

from ansible import constants  # noqa: E402
from ansible.plugins.lookup import LookupBase  # noqa: E402


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        return [str(constants.DEFAULT_LOCAL_TMP)]
