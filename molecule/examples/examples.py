"""Makes a playbook of the modules' examples: examples.py BED_DIRECTORY MODULE[:NUMBER]...

It is examples.yml in the bed's directory, and has the addresses of the bed's hosts for those of the documentation. Examples count from 1.
With --check instead of modules, this fails if an example has not been in any playbook.
"""
from __future__ import annotations

import json
import re
import sys
from pathlib import Path

STUBS = Path(__file__).resolve().parents[2] / "collection/plugins/modules"
PLAY = "- hosts: etcd\n  gather_facts: false\n  become: true\n  tasks:\n"


def examples() -> dict[str, str]:
    """The tasks of all modules, by MODULE:NUMBER."""
    found = {}
    for stub in sorted(STUBS.glob("*.py")):
        text = stub.read_text(encoding="utf-8").split('EXAMPLES = r"""')[1].split('"""')[0]
        for number, task in enumerate(re.split(r"^(?=- )", text, flags=re.MULTILINE)[1:], start=1):
            found[f"{stub.stem}:{number}"] = task
    return found


def main(bed: Path, wanted: list[str]) -> str | None:
    """Writes the playbook, or returns the problem."""
    tasks, ledger = examples(), bed / "examples.ledger"
    if wanted == ["--check"]:
        missing = sorted(set(tasks) - set(ledger.read_text(encoding="utf-8").split()))
        return f"molecule/examples/cases.yml has no step for {', '.join(missing)}" if missing else None
    chosen = [name for one in wanted for name in tasks if one in (name, name.partition(":")[0])]
    addresses = [host["address"] for host in json.loads((bed / "hosts.json").read_text(encoding="utf-8"))]
    # An address for which the bed has no host ends this with an error.
    by_number = dict(enumerate(addresses, start=10))
    text = re.sub(r"\b10\.\d+\.\d+\.(\d+)\b", lambda found: by_number[int(found[1])], "".join(tasks[name] for name in chosen))
    (bed / "examples.yml").write_text(PLAY + re.sub(r"^(?=.)", "    ", text, flags=re.MULTILINE), encoding="utf-8")
    with ledger.open("a", encoding="utf-8") as file:
        file.writelines(f"{name}\n" for name in chosen)
    return None


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
