"""Runs a page's `sh` blocks in one shell. A `text` block shows lines that the block before it must print."""

import os
import re
import signal
import subprocess
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from trial import BIN, PATIENCE_S, REPO, environment, free_ports

SEPARATOR = "-- next block --"


class Block(NamedTuple):
    section: str
    language: str
    text: str


def blocks(page: str) -> list[Block]:
    found = []
    for section in (REPO / page).read_text().split("\n## "):
        title = section.partition("\n")[0]
        found += [Block(title, *match) for match in re.findall(r"^```(\w*)\n(.*?)^```$", section, re.M | re.S)]
    return found


def run(page: list[Block], folder: Path) -> None:
    """Replaces only the port and the folder of the programs. The page's temporary folder is made in `folder`."""
    script = f"echo '{SEPARATOR}'\n".join(block.text for block in page if block.language == "sh")
    [port] = free_ports(1)
    script = script.replace(":7400", f":{port}").replace("$PWD/target/debug", f"'{BIN}'")

    outputs = iter(run_shell(script, folder).split(SEPARATOR))
    for block in page:
        if block.language == "sh":
            output = next(outputs)
        elif block.language == "text":
            check_output(block.text, output)


def run_shell(script: str, folder: Path) -> str:
    transcript = folder / "transcript"
    settings = environment(TMPDIR=str(folder), XDG_CONFIG_HOME=str(folder))
    command = ["bash", "-e", "-o", "pipefail", "-c", script]

    with transcript.open("w") as log:
        shell = subprocess.Popen(
            command, cwd=REPO, env=settings, stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0
        )
    try:
        with suppress(subprocess.TimeoutExpired):
            shell.wait(PATIENCE_S)
    finally:
        with suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)

    assert shell.wait() == 0, f"the page ended with {shell.returncode}:\n{transcript.read_text()}"
    return transcript.read_text()


def check_output(shown: str, output: str) -> None:
    """The lines must appear in order. An ellipsis stands for any text."""
    remaining = iter(output.splitlines())
    for line in shown.splitlines():
        pattern = ".*".join(re.escape(part) for part in " ".join(line.split()).split("…"))
        is_found = any(re.fullmatch(pattern, " ".join(printed.split())) for printed in remaining)
        assert is_found, f"the page shows {line!r}, but the output is:\n{output}"
