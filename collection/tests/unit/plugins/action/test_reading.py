# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a module gets to know of all hosts, from a real inventory."""
from __future__ import annotations

import importlib.util
import json
import pathlib

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.action import ActionBase
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

PLUGIN = pathlib.Path(__file__).resolve().parents[4] / "plugins" / "action" / "reading.py"

INVENTORY = """
etcd:
  hosts:
    a: {address: "{{ ansible_facts['ens192'].ipv4.address }}", number: "{{ 1 + 1 }}", password: "se\\ncret"}
    b: {address: 10.0.0.2, list: [{x: "{{ nope }}"}], number: 7, password: "{{ lookup('file', '/nonexistent') }}"}
"""


@pytest.fixture(name="arguments")
def fixture_arguments(tmp_path, monkeypatch):
    """What the plugin makes of a task's arguments."""
    spec = importlib.util.spec_from_file_location("reading", PLUGIN)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    monkeypatch.setattr(ActionBase, "_update_module_args", lambda *_args: None)
    (tmp_path / "inventory.yml").write_text(INVENTORY)
    loader = DataLoader()
    inventory = InventoryManager(loader, sources=[str(tmp_path / "inventory.yml")])
    manager = VariableManager(loader, inventory)
    manager.set_nonpersistent_facts("a", {"info": {"etcd": {"version": "3.6.0"}}})
    # Where a host cannot be reached, ansible-core 2.19 adds an object that is no JSON.
    manager.set_nonpersistent_facts("b", {"listed": {"unreachable": True, "msg": "timed out", "exception": object()}})
    hostvars = HostVars(inventory, manager, loader)
    variables = {"hostvars": hostvars, "ansible_play_batch": ["a", "b"], "number": 3, "broken": hostvars.raw_get("a")["address"],
                 "groups": {"etcd": ["a", "b"]}, "inventory_hostname": "a",
                 "all": ["a", "b"], "one": ["a"], "none": [], "nothing": {}, "no": False,
                 "listed": ["address", "number", "list", "unset"], "numbers": ["number", "address"],
                 "private": ["password"], "of_play": ["number", "broken", "unset"],
                 "inspected": {"hosts": {"a": {"name": "etcd-1", "wal_dir": None, "inspection": ["wal_dir"]}}}}
    action = object.__new__(module.ActionModule)
    action._templar = Templar(loader, variables)

    def arguments(args):
        action._update_module_args("etcd_inventory", args, variables)
        return args
    return arguments


def test_variables_are_rendered_and_what_cannot_be_is_explained(arguments):
    args = arguments({"x": 1, "read": {"hosts": "all", "variables": "listed", "secrets": "private", "play": "of_play"}})
    assert args["x"] == 1 and "read" not in args
    a, b = args["hosts"]["a"], args["hosts"]["b"]
    assert "ens192" in a["address"]["unreadable"] and a["address"]["template"] == "{{ ansible_facts['ens192'].ipv4.address }}"
    assert str(a["number"]) == "2" and "list" not in a
    assert b["address"] == "10.0.0.2" and b["number"] == 7 and "nope" in b["list"]["unreadable"]
    assert args["play"] == {"number": 3}
    secrets = {host: json.loads(bytes.fromhex(of["password"])) for host, of in args["secrets"].items()}
    assert secrets["a"] == "se\ncret"
    assert "/nonexistent" in secrets["b"]["unreadable"] and secrets["b"]["template"] is None


def test_names_with_a_prefix_are_read_of_all_hosts(arguments):
    read = {"hosts": "all", "prefix": "ad", "variables": "none", "secrets": "none", "play": "none"}
    assert arguments({"read": read})["named"] == ["address"]


def test_a_group_includes_its_other_hosts(arguments):
    def hosts(variable, default):
        read = {"hosts": "one", "group": {"variable": variable, "default": default}, "variables": "numbers", "secrets": "none", "play": "none"}
        return sorted(arguments({"read": read})["hosts"])
    assert hosts("unset", "etcd") == ["a", "b"]
    assert hosts("number", "etcd") == ["a", "b"], "there is no group 2, so its members are in the default one"
    assert hosts("number", "other") == ["a"], "neither group exists"
    assert hosts("address", "etcd") == ["a"], "the address cannot be read"


def test_options_of_the_own_host_are_taken_as_they_are(arguments):
    assert arguments({"cluster": False, "read": {"own": "inspected"}}) == {"cluster": False, "wal_dir": None}


def test_options_are_variables_where_these_can_be_rendered(arguments):
    read = {"options": {"timeout": "number", "address": "broken", "port": "unset", "file": "nothing", "hosts": "none", "wait": "no"}}
    assert arguments({"cluster": False, "read": read}) == {"cluster": False, "timeout": 3, "hosts": [], "wait": False}


def test_without_anything_to_read_the_arguments_stay(arguments):
    assert arguments({"clusters": {}}) == {"clusters": {}}


def test_results_are_read_of_hosts_that_have_them(arguments):
    assert arguments({"state": "start", "read": {"observed": "info", "outside": "asked"}}) == {
        "state": "start", "observed": {"a": {"etcd": {"version": "3.6.0"}}}, "outside": {}}


def test_a_failure_is_read_by_its_message(arguments):
    assert arguments({"read": {"listed": "listed"}}) == {"listed": {"b": {"unreachable": True, "msg": "timed out", "exception": None}}}
