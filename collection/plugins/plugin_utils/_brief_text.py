# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wording of the callback `brief`: hosts, times, and messages with commands in them."""
# mypy: disable-error-code="import-not-found"
from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.etcd.plugins.plugin_utils._invocation import FLAGS, VALUES

# A word for a shell, without the punctuation of the sentence around it.
WORD = r"(?:'[^']*'|\\'|[\w+=.,:/@%{}~-])+(?<![.,:])"
ANY_PLAYBOOK = r"(?:ANSIBLE_PLAYBOOK_DIR=(?:'[^']*'|\S+) )?(?:ansible-playbook (?:quorum\.etcd\.\w+|\S+\.ya?ml)|\./etcd[\w-]*\.yml)"
# An action plugin suggests this, so it is no remedy.
SKIP = "--skip-tags never"
# The words with which a clause goes on after a command. They come first, so that the command does not tear the clause apart.
CLAUSE = r" (?!or |and )[a-z][^;:\n]*?"


def hosts(names: Iterable[str]) -> str:
    """Lists hosts, with ranges as in an inventory: 10.10.10.[11:13]."""
    runs: list[tuple[str, list[str], str]] = []
    for before, number, after in sorted(map(_around_number, set(names)), key=lambda parts: (parts[0], parts[2], int(parts[1] or 0))):
        last = runs[-1][1][-1] if runs and runs[-1][::2] == (before, after) else ""
        if last and number == str(int(last) + 1).zfill(len(last)):
            runs[-1][1].append(number)
        else:
            runs.append((before, [number], after))
    return ",".join(before + (f"[{numbers[0]}:{numbers[-1]}]" if numbers[1:] else numbers[0]) + after for before, numbers, after in runs)


def _around_number(name: str) -> tuple[str, str, str]:
    # A range within an IPv6 address would be unreadable.
    found = re.fullmatch(r"([^:]*?)([0-9]+)([^0-9:]*)", name)
    return (found[1], found[2], found[3]) if found else (name, "", "")


def duration(seconds: float) -> str:
    return f"{seconds:.1f}s" if seconds < 60 else f"{int(seconds // 60)}m{int(seconds % 60):02}s"


def failure(message: str, refusals: Sequence[Mapping[str, Any]], inventories: Sequence[str]) -> list[str]:
    """The lines of a failure: each refusal begins one, and each suggested command has its own.

    Only the modules write commands. Their remedies have the exact text; a message without that data may name any playbook.
    """
    lines = []
    for refusal in refusals:
        before, found, after = message.partition(refusal["message"])
        if found:
            commands = sorted((remedy["text"] for remedy in refusal["remedies"]), key=len, reverse=True)
            lines += _sentence(before) + _set_apart(found, [rf"{re.escape(command)}(?!\w)" for command in commands if command], inventories)
            message = after
    return lines + _set_apart(message, [ANY_PLAYBOOK], inventories)


def _set_apart(text: str, patterns: Sequence[str], inventories: Sequence[str]) -> list[str]:
    if not any(patterns) and SKIP not in text:
        return _sentence(text)
    # An inventory may end like a sentence: `-i .` or `-i host,`. Options that the message adds, such as --check, stay with the command.
    options = [rf"-i {re.escape(shlex.quote(path))}(?![\w/])" for path in inventories if path.endswith((".", ","))]
    options += [f"(?:-[eilt]|--skip-tags|{'|'.join(option for option, _setting in VALUES.values())}) {WORD}", "--[a-z-]+", "'--[^']*'", *FLAGS.values()]
    # A playbook that is no remedy must not lose its options to one that consists of options only.
    starts = [*filter(None, patterns), f"{ANY_PLAYBOOK}(?= -)", SKIP]
    parts = re.split(rf"(?<![\w/.-])((?:{'|'.join(starts)})(?: (?:{'|'.join(options)}))*)", text)
    lines, before = [], parts[0]
    for index in range(1, len(parts), 2):
        command, after = parts[index:index + 2]
        if rest := re.match(CLAUSE + (r"(?=[;.]( |$)|$)" if index + 2 == len(parts) else r"(?=[;.] )"), after):
            before += f"{'this option' if command.startswith('-') else 'this command'}{rest[0]}:"
            after = after[rest.end():]
        lines += [*_sentence(before), f"    {command}"]
        before = after
    return lines + _sentence(before)


def _sentence(text: str) -> list[str]:
    """Without the punctuation that joined it to the part before."""
    return re.sub(r"^[.,;](\s|$)", "", text).strip().splitlines()
