# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads keys and prefixes from the controller."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

DOCUMENTATION = r"""
name: etcd_kv
short_description: Reads keys of an etcd cluster
version_added: "1.1.0"
author: The quorum.etcd authors (@quorum-etcd)
description:
  - Connects from the controller, so the files of the certificates have to be there.
  - A missing key is an error unless there is a O(default). A read that fails is always one.
  - Values are never treated as templates.
options:
  _terms:
    description: The names of the keys, which are read at one revision.
    type: list
    elements: str
    required: true
  prefix:
    description: Whether each term stands for all keys that begin with it.
    type: bool
    default: false
  default:
    description: The result for a missing key, or for a prefix without keys.
    type: raw
  encoding:
    description: The form of the values. Binary ones need V(base64).
    type: str
    choices: [text, base64]
    default: text
  endpoints:
    description: Client URLs of the cluster's members, tried in this order; C(https) unless a URL says otherwise.
    type: list
    elements: str
    default: ["https://127.0.0.1:2379"]
    env:
      - name: ETCDCTL_ENDPOINTS
  ca_cert:
    description: The certificate authority that the members' certificates must come from.
    type: str
    env:
      - name: ETCDCTL_CACERT
  client_cert:
    description: The certificate presented to the members.
    type: str
    env:
      - name: ETCDCTL_CERT
  client_key:
    description: The key of O(client_cert).
    type: str
    env:
      - name: ETCDCTL_KEY
  login_user:
    description: The etcd user to log in as, or C(NAME:PASSWORD).
    type: str
    env:
      - name: ETCDCTL_USER
  login_password:
    description: The password of O(login_user).
    type: str
    env:
      - name: ETCDCTL_PASSWORD
  timeout:
    description: Seconds for each request.
    type: int
    default: 60
  dial_timeout:
    description: Seconds to wait for one endpoint to answer.
    type: int
    default: 3
"""

EXAMPLES = r"""
- name: Read a key, an optional one and a prefix, with the environment of etcdctl
  ansible.builtin.set_fact:
    currency: "{{ lookup('quorum.etcd.etcd_kv', '/shop/config/currency') }}"
    banner: "{{ lookup('quorum.etcd.etcd_kv', '/shop/banner', default='') }}"
    config: "{{ lookup('quorum.etcd.etcd_kv', '/shop/config/', prefix=true) }}"
"""

RETURN = r"""
_raw:
  description: The value of each key. With O(prefix), a dict of full names and values for each term.
  type: list
  elements: raw
"""

from typing import Any  # noqa: E402

from ansible.errors import AnsibleLookupError  # noqa: E402
from ansible.plugins.lookup import LookupBase  # noqa: E402
from ansible_collections.quorum.etcd.plugins.plugin_utils import _keys  # noqa: E402

PASSED = ("encoding", "endpoints", "ca_cert", "client_cert", "client_key", "timeout", "dial_timeout")
OWN = ("prefix", "default", "login_user", "login_password")


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[object]:
        # Ansible ignores a mistyped option, and another cluster could be read.
        if unknown := sorted(kwargs.keys() - {*PASSED, *OWN}):
            raise AnsibleLookupError(f"etcd_kv has no option {', '.join(unknown)}: its options are {', '.join(OWN + PASSED)}")
        self.set_options(var_options=variables, direct=kwargs)
        options = {name: self.get_option(name) or None for name in PASSED} | _keys.login(self, kwargs, "login_user", "login_password")
        names = _keys.names(self._flatten(terms))
        if self.get_option("prefix"):
            found = {name: keys for name in names if (keys := _keys.read({**options, "prefix": name}))}
        else:
            found = _keys.read({**options, "keys": names})
        if "default" not in kwargs and (missing := [name for name in names if name not in found]):
            what = "key that begins with" if self.get_option("prefix") else "key"
            raise AnsibleLookupError(f"etcd has no {what} {', '.join(missing)}: correct the name, or give the lookup a default")
        return [found.get(name, kwargs.get("default")) for name in names]
