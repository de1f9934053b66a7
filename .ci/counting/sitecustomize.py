"""Notes each start of ansible-playbook for .ci/budgets, whoever starts it. Python imports this from PYTHONPATH."""

import os
import sys


def is_playbook(arguments: list[str]) -> bool:
    is_script = any(os.path.basename(word) == "ansible-playbook" for word in arguments[1:3])
    return is_script or arguments[1:4] == ["-m", "ansible", "playbook"]


def note_start(arguments: list[str]) -> None:
    # Molecule asks for the version before each of its playbooks, and ansible-lint has each file parsed.
    kind = "without-play" if "--version" in arguments or "--syntax-check" in arguments else "playbooks"
    # molecule/run names a bed after its checkout and its scenario.
    starter = os.environ.get("BED", "").partition("-")[2] or "outside of scenarios"
    with open(os.path.join(os.path.dirname(__file__), kind), "a", encoding="utf-8") as log:
        log.write(starter + "\n")


if is_playbook(sys.orig_argv):
    note_start(sys.orig_argv)
