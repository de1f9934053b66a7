# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the callback `brief` writes: lines that stay, and the progress, which a terminal replaces."""
from __future__ import annotations

import os
import sys
import time
from typing import Any


class Screen:
    def __init__(self, display: Any, interval: float) -> None:
        self._display = display
        self._interval = interval
        self._written = time.monotonic()
        self._has_progress = False
        # ansible-runner gives Ansible a terminal, but keeps a log.
        self.is_terminal = sys.stdout.isatty() and os.environ.get("TERM", "dumb") != "dumb" and "AWX_ISOLATED_DATA_DIR" not in os.environ

    def print(self, text: str, color: str | None = None, stderr: bool = False) -> None:
        self.erase()
        self._display.display(text, color=color, stderr=stderr)
        self._write("")
        self._written = time.monotonic()

    def progress(self, text: str) -> None:
        if self.is_terminal:
            # After a full row, whatever Ansible or ssh print by themselves begins in the next one.
            width = os.get_terminal_size(sys.stdout.fileno()).columns or 80
            self._write("\r" + text[:width].ljust(width))
            self._has_progress = True
        elif 0 < self._interval <= time.monotonic() - self._written:
            self.print(text)

    def erase(self) -> None:
        if self._has_progress:
            self._write("\r\033[K")
            self._has_progress = False

    def _write(self, text: str) -> None:
        # Ansible holds this lock while it forks, so that no worker inherits a locked stream.
        with self._display._lock:
            sys.stdout.write(text)
            sys.stdout.flush()
