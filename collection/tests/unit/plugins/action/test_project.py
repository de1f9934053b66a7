# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run finds in somebody else's project, with Ansible's own loading of inventory, play and variables."""
from __future__ import annotations

import importlib

import pytest
from ansible import context
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook import Playbook
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

PLAY = "- hosts: [dcs]\n  vars: {_etcd_requests: etcd_force, _etcd_variables: etcd_port}\n  tasks: [debug: {}]\n"


def plugin_util(name):
    return importlib.import_module(f"ansible_collections.quorum.etcd.plugins.plugin_utils.{name}")


@pytest.fixture(name="start")
def project(tmp_path, monkeypatch):
    """Has variables beside site.yml. Returns what the first task of a playbook gets."""
    def start(playbook, files=None, **options):
        usual = {"inventory/hosts.ini": "[dcs]\ndb1\ndb2", "site.yml": PLAY, playbook: PLAY, "group_vars/dcs.yml": "{etcd_safeguard: true, other: 1}"}
        for name, text in (usual | (files or {})).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        monkeypatch.chdir(tmp_path)
        monkeypatch.setattr(context, "CLIARGS", {"args": [playbook], **options})

        loader, sources = DataLoader(), [str(tmp_path / "inventory/hosts.ini")]
        inventory = InventoryManager(loader, sources)
        manager = VariableManager(loader, inventory)
        HostVars(inventory, manager, loader)
        play = Playbook.load(str(tmp_path / playbook), manager, loader).get_plays()[0]
        loader.set_basedir(str((tmp_path / playbook).parent))
        task = play.tasks[0].block[0]
        return task, loader, manager.get_vars(play=play, host=inventory.get_host("db1"), task=task) | {"ansible_inventory_sources": sources}

    return start


@pytest.mark.parametrize(("playbook", "files", "names"), [
    ("site.yml", {}, []),
    ("elsewhere/play.yml", {}, [["etcd_safeguard"]]),
    ("elsewhere/play.yml", {"inventory/host_vars/db1.yml": "etcd_safeguard: false"}, [["etcd_safeguard"]]),
    ("elsewhere/play.yml", {"inventory/group_vars/dcs.yml": "etcd_safeguard: true"}, []),
    ("elsewhere/play.yml", {"group_vars/dcs.yml": "{}", "group_vars/web.yml": "etcd_port: 1"}, []),
    ("elsewhere/play.yml", {"site.yml": "all: {hosts: {db1: {}}}"}, []),
    ("elsewhere/play.yml", {"group_vars/dcs.yml": "{}", "playbooks/db/a.yml": PLAY, "playbooks/db/group_vars/dcs.yml": "etcd_port: 1"}, [["etcd_port"]]),
], ids=["loaded", "not loaded", "for one host", "the same value", "other hosts", "another inventory", "a subdirectory"])
def test_variables_that_are_not_loaded(start, playbook, files, names):
    found = plugin_util("_input").read(*start(playbook, files))
    assert [unloaded["names"] for unloaded in found["unloaded"]] == names
    assert found["hosts"] == ["db1", "db2"]


def test_advice_repeats_the_project_but_no_secret_or_request(start):
    files = {"settings.yml": "etcd_port: 2479", "request.yml": "etcd_force: in_use"}
    extra_vars = ["@settings.yml", "@request.yml", "etcd_root_password=secret"]
    invocation = plugin_util("_invocation").of_play(*start("site.yml", files, extra_vars=extra_vars, remote_user="admin", ask_vault_pass=True))
    assert invocation == {"limit": None, "playbook_dir": ".", "own_playbook": None, "access": ["-J", "-u", "admin"],
                          "extra_vars": ["@settings.yml", "etcd_host_pattern=dcs"], "repairing": {"etcd_root_password": "PASSWORD"}}


def test_advice_names_a_file_of_variables_that_a_template_has_chosen(start):
    files = {"site.yml": PLAY + "  vars_files: ['{{ stage }}.yml']", "vars/prod.yml": "etcd_port: 2479", "group_vars/all.yml": "stage: prod"}
    assert plugin_util("_invocation").of_play(*start("site.yml", files))["extra_vars"][0] == "@vars/prod.yml"
