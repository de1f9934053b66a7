"""Puts what a walk has printed into the manual: .venv/bin/python molecule/installed/outputs.py DIRECTORY

DIRECTORY is the walk's OUTPUTS. A comment in a guide names a run, and the block after it is replaced. The picture of the status page needs chromium.
"""
import io
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from rich.console import CONSOLE_SVG_FORMAT, Console
from rich.terminal_theme import MONOKAI

GUIDES = Path(__file__).resolve().parents[2] / "docs/guides"
PLAY = "ansible-playbook -i hosts.yml "
BLOCK = re.compile(r"^(<!-- molecule/installed/outputs\.py: (.*) -->\n)(?:\n```text\n(?s:.*?)^```\n)?", re.MULTILINE)
# The walk has no terminal. These are the colours that the lines have on one.
COLORS = {"ok": "green", "changed": "yellow", "Finished": "green", "[WARNING]:": "bright_magenta"}


def as_in_guides(text: str, directory: Path) -> str:
    """Undoes the walk's `adapt`. Its hosts have consecutive addresses, like those of the guides."""
    work, first = (directory / "bed").read_text().split()
    network, _, start = first.rpartition(".")

    def address(found: re.Match[str]) -> str:
        return "10.10.10." + re.sub(r"\d+", lambda number: str(int(number[0]) - int(start) + 10), found[1])

    return re.sub(re.escape(network) + r"\.(\d+|\[\d+:\d+\])", address, text).replace(work, "/home/user/etcd")


def draw_run(command: str, output: str) -> None:
    console = Console(record=True, width=110, file=io.StringIO(), markup=False, highlight=False, emoji=False)
    console.print(f"$ {command}", style="bold")
    for line in output.splitlines():
        console.print(line, style=COLORS.get(line.partition(" ")[0]))
    without_web_fonts = re.sub(r"@font-face \{\{.*?\}\}", "", CONSOLE_SVG_FORMAT, flags=re.DOTALL)
    picture = console.export_svg(title="", theme=MONOKAI, code_format=without_web_fonts, unique_id="run")
    (GUIDES / "images/run.svg").write_text(re.sub(r"\s+\n", "\n", picture))


def draw_status(page: str) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "status.html").write_text(page)
        # The browser gets no network. As root, it runs only without its sandbox.
        browser = ["unshare", "--net", "chromium", "--headless", "--no-sandbox", "--hide-scrollbars", f"--user-data-dir={scratch}"]
        subprocess.run([*browser, "--window-size=1100,900", f"--screenshot={GUIDES}/images/status.png", f"{scratch}/status.html"], check=True)


def main(directory: Path) -> None:
    logs = (path.read_text().partition("\n") for path in directory.glob("*.log"))
    outputs = {command: as_in_guides(output, directory) for command, _, output in logs}
    for guide in GUIDES.glob("*.md"):
        guide.write_text(BLOCK.sub(lambda found: f"{found[1]}\n```text\n{outputs[PLAY + found[2]]}```\n", guide.read_text()))
    draw_run(PLAY + "quorum.etcd.etcd", outputs[PLAY + "quorum.etcd.etcd"])
    draw_status(as_in_guides((directory / "status.html").read_text(), directory))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
