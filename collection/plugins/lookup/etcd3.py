# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads keys with the options and the results of the lookup community.general.etcd3."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

DOCUMENTATION = r"""
name: etcd3
short_description: Reads keys, for plays that use the lookup community.general.etcd3
version_added: "1.1.0"
author: The quorum.etcd authors (@quorum-etcd)
description:
  - It has the options, the environment and the results of that lookup. For new plays, use P(quorum.etcd.etcd_kv#lookup).
  - A missing key is left out with a warning, an empty value is returned, and a read that fails is an error.
options:
  _terms:
    description: The names of the keys.
    type: list
    elements: str
    required: true
  prefix:
    description: Whether each term stands for all keys that begin with it.
    type: bool
    default: false
  endpoints:
    description: Client URLs or C(HOST:PORT), separated by commas, and tried in this order.
    type: str
    default: 127.0.0.1:2379
    env:
      - name: ETCDCTL_ENDPOINTS
  host:
    description: Replaces the host in O(endpoints).
    type: str
  port:
    description: Replaces their port.
    type: int
  ca_cert:
    description: The CA of the members' certificates. It turns TLS on, and C(https) is refused without it.
    type: str
    env:
      - name: ETCDCTL_CACERT
  cert_cert:
    aliases: [client_cert]
    description: The certificate presented to the members.
    type: str
    env:
      - name: ETCDCTL_CERT
  cert_key:
    aliases: [client_key]
    description: The key of O(cert_cert).
    type: str
    env:
      - name: ETCDCTL_KEY
  timeout:
    description: Seconds for each request, such as V(5) or V(5s).
    type: raw
    default: 60
    env:
      - name: ETCDCTL_DIAL_TIMEOUT
  user:
    aliases: [login_user]
    description: The etcd user to log in as, or C(NAME:PASSWORD).
    type: str
    env:
      - name: ETCDCTL_USER
  password:
    aliases: [login_password]
    description: The password of O(user).
    type: str
    env:
      - name: ETCDCTL_PASSWORD
"""

EXAMPLES = r"""
- name: Read all keys below a prefix, with the environment of etcdctl
  ansible.builtin.set_fact:
    config: "{{ query('quorum.etcd.etcd3', '/shop/config/', prefix=true) | items2dict }}"
"""

RETURN = r"""
_raw:
  description: A dict with C(key) and C(value) for each key that exists.
  type: list
  elements: dict
"""

from base64 import b64decode  # noqa: E402
from typing import Any  # noqa: E402
from urllib.parse import SplitResult, urlsplit  # noqa: E402

from ansible.errors import AnsibleLookupError  # noqa: E402
from ansible.plugins.lookup import LookupBase  # noqa: E402
from ansible.utils.display import Display  # noqa: E402
from ansible_collections.quorum.etcd.plugins.plugin_utils import _keys  # noqa: E402

OPTIONS = {"ca_cert": "ca_cert", "client_cert": "cert_cert", "client_key": "cert_key"}
OTHERS = ("prefix", "endpoints", "host", "port", "timeout", "user", "password", "login_user", "login_password")


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[dict[str, str]]:
        if unknown := sorted(kwargs.keys() - {*OPTIONS, *OPTIONS.values(), *OTHERS}):
            Display().warning(f"the lookup etcd3 has no option {', '.join(unknown)}, and ignores that")
        self.set_options(var_options=variables, direct=kwargs)
        options, names = self._connection() | _keys.login(self, kwargs, "user", "password") | {"encoding": "base64"}, _keys.names(terms)
        if self.get_option("prefix"):
            entries = [entry for name in names for entry in _keys.read({**options, "prefix": name}).items()]
        else:
            found = _keys.read({**options, "keys": names})
            entries = [(name, found[name]) for name in names if name in found]
            if missing := [name for name in names if name not in found]:
                Display().warning(f"etcd has no key {', '.join(missing)}, so the lookup etcd3 leaves that out")
        return [{"key": key, "value": b64decode(value).decode(errors="surrogateescape")} for key, value in entries]

    def _connection(self) -> dict[str, object]:
        # An error of the parser would quote the password.
        if any("@" in str(self.get_option(name)) for name in ("endpoints", "host")):
            raise AnsibleLookupError("an endpoint has a login in its URL: remove it there, and set user and password")
        options = {ours: self.get_option(theirs) or None for ours, theirs in OPTIONS.items()}
        options["endpoints"] = [self._url(split(endpoint)) for endpoint in self.get_option("endpoints").split(",")]
        if options["client_cert"] and not options["ca_cert"]:
            Display().warning("the lookup etcd3 connects without TLS, and does not use cert_cert: set ca_cert")
        options["timeout"] = str(self.get_option("timeout") or "").removesuffix("s") or None
        return options

    def _url(self, endpoint: SplitResult) -> str:
        named = split(self.get_option("host")) if self.get_option("host") else endpoint
        host = named.hostname or "localhost"
        if "https" in (named.scheme, endpoint.scheme) and not self.get_option("ca_cert"):
            raise AnsibleLookupError(f"cannot verify the certificate of {host}: set ca_cert, or ETCDCTL_CACERT")
        scheme, port = "https" if self.get_option("ca_cert") else "http", self.get_option("port") or named.port or endpoint.port or 2379
        return f"{scheme}://[{host}]:{port}" if ":" in host else f"{scheme}://{host}:{port}"


def split(address: str) -> SplitResult:
    """The parts of a URL, of HOST:PORT, or of an IPv6 address without brackets."""
    address = address.strip()
    if "://" in address:
        return urlsplit(address)
    return urlsplit(f"//[{address}]" if address.count(":") > 1 and "[" not in address else f"//{address}")
