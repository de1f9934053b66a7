# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far file transfers are. Action plugins run in other processes than the callback, so they leave it in the run's private directory."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped"
from __future__ import annotations

import contextlib
import os
from pathlib import Path

from ansible import constants


def directory() -> Path:
    """It exists only if the callback has created it."""
    return Path(constants.DEFAULT_LOCAL_TMP, "quorum-transfers")


def report(task_id: str, done: int, size: int) -> None:
    """Notes the bytes of this worker's transfer, which must not fail because of that."""
    with contextlib.suppress(OSError):
        draft = directory() / str(os.getpid())
        draft.write_text(f"{done} {size}", encoding="ascii")
        draft.replace(directory() / f"{task_id}.{draft.name}")


def read(task_id: str) -> tuple[int, int]:
    """The transferred and the total bytes of a task, over all hosts that have begun."""
    try:
        reports = [path.read_text(encoding="ascii").split() for path in directory().glob(f"{task_id}.*")]
    except OSError:
        return 0, 0
    return sum(int(words[0]) for words in reports), sum(int(words[1]) for words in reports)
