"""Runs an unchanged Python program in another process, one statement at a time."""

import ast
import io
import multiprocessing
import os
import runpy
import sys
from multiprocessing.connection import Connection
from pathlib import Path
from typing import NamedTuple

from trial import PATIENCE_S

# Importing the client only once makes a restart cheap.
PROCESSES = multiprocessing.get_context("forkserver")
PROCESSES.set_forkserver_preload(["millpool", "stepper", "sqlite3"])


class Step(NamedTuple):
    """A statement that is about to run."""

    code: str
    # Of the program's variable `event`; empty before it is set.
    cursor: str
    # A `with` or `for` is visited again after its body.
    previous_code: str


def statements(program: Path) -> dict[int, str]:
    """For each line, the first line of the innermost statement that contains it."""
    source = program.read_text()
    lines = source.splitlines()
    nodes = [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.stmt)]
    return {line: lines[node.lineno - 1].strip() for node in nodes for line in range(node.lineno, node.end_lineno + 1)}


def run_traced(program: Path, argument: str, folder: Path, settings: dict[str, str], pipe: Connection) -> None:
    codes = statements(program)
    previous = ""

    def trace(frame, kind, _):
        nonlocal previous
        if frame.f_code.co_name != "<module>" or frame.f_code.co_filename != str(program):
            return None

        if kind == "line" and codes[frame.f_lineno] != previous:
            event = frame.f_globals.get("event")
            pipe.send(Step(codes[frame.f_lineno], event.cursor if event else "", previous))
            previous = codes[frame.f_lineno]
            pipe.recv()
        return trace

    os.chdir(folder)
    os.environ.clear()
    os.environ.update(settings)
    sys.argv = [str(program), argument]
    sys.stdout = io.StringIO()
    sys.settrace(trace)
    runpy.run_path(str(program), run_name="__main__")


class Run:
    """One run, which ends with SIGKILL when its `with` block does."""

    def __init__(self, program: Path, argument: str, folder: Path, settings: dict[str, str]) -> None:
        self.pipe, other_end = PROCESSES.Pipe()
        self.process = PROCESSES.Process(target=run_traced, args=(program, argument, folder, settings, other_end))
        self.process.start()
        other_end.close()

    def __enter__(self):
        return self

    def __exit__(self, *exception) -> None:
        self.process.kill()
        self.process.join()
        self.pipe.close()

    def next_step(self) -> Step | None:
        """Returns None if the program has finished."""
        assert self.pipe.poll(PATIENCE_S), "the program hangs"
        try:
            return self.pipe.recv()
        except EOFError:
            self.process.join()

        assert self.process.exitcode == 0, "the program failed"
        return None

    def proceed(self) -> None:
        self.pipe.send(None)
