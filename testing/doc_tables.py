"""Generates the reference tables of the documentation from the schema and the programs.

A table stands between `<!-- generated: NAME -->` and `<!-- end -->`, and `tables` gives the source of each name. The programs
list their settings and events, but do not describe them, so those descriptions are taken over from the page.
"""

import argparse
import difflib
import http.client
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
BLOCK = re.compile(r"(?<=^<!-- generated: )(?P<name>[a-z-]+) -->\n(?P<table>.*?)(?=^<!-- end -->$)", re.M | re.S)
PAGES = ["docs/operators/webhooks.md", "docs/plants/agent.md", "docs/programmers/api.md", "node-agent/README.md"]
TIMEOUT_S = 60

# The caller's own settings must not reach the programs.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("MILLPOOL_")}

# A table of two columns. Its first row is the header.
Table = dict[str, str]


def spans(names: list[str]) -> str:
    return ", ".join(f"`{name}`" for name in names)


def output_of(*command: str | Path, files: dict[str, str] | None = None) -> str:
    """Runs a command in a temporary folder that holds `files`, and returns what it prints, whatever its exit code."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in (files or {}).items():
            Path(folder, name).touch(mode=0o600)
            Path(folder, name).write_text(text)
        result = subprocess.run(command, cwd=folder, env=ENVIRONMENT, capture_output=True, text=True, timeout=TIMEOUT_S)
    return result.stdout + result.stderr


def text_after(opening: str, output: str) -> str:
    _, found, rest = output.partition(opening)
    if not found:
        sys.exit(f"expected {opening!r} in this output:\n{output}")
    return rest


# ---- The API ----

STATUS_CODES = (
    "INVALID_ARGUMENT NOT_FOUND ALREADY_EXISTS FAILED_PRECONDITION OUT_OF_RANGE UNAUTHENTICATED PERMISSION_DENIED "
    "RESOURCE_EXHAUSTED UNAVAILABLE DEADLINE_EXCEEDED"
).split()

# Field numbers of descriptor.proto, by which a comment names its element.
FILE_ENUM, ENUM_VALUE = 5, 2


def reasons(buf: Path) -> Table:
    """The values of the enum `Reason`, by the status codes that their comments name."""
    schema = json.loads(subprocess.check_output([buf, "build", ROOT / "proto", "--output", "-#format=json"]))
    [file] = [file for file in schema["file"] if file["name"] == "millpool/v1/common.proto"]
    [(position, enum)] = [(position, enum) for position, enum in enumerate(file["enumType"]) if enum["name"] == "Reason"]
    comments = {tuple(place.get("path", [])): place.get("leadingComments", "") for place in file["sourceCodeInfo"]["location"]}

    by_code: dict[str, list[str]] = {code: [] for code in STATUS_CODES}
    for index, value in enumerate(enum["value"][1:], start=1):
        codes = [code for code in STATUS_CODES if code in comments[FILE_ENUM, position, ENUM_VALUE, index]]
        if not codes:
            sys.exit(f"the comment of {value['name']} names none of {', '.join(STATUS_CODES)}")
        for code in codes:
            by_code[code].append(value["name"].removeprefix("REASON_"))

    return {"Status code": "Reasons"} | {f"`{code}`": spans(names) for code, names in by_code.items()}


def openapi(scheduler: Path) -> Any:
    """Starts an empty node on loopback, and reads its `/openapi.json`."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    listeners = ["--web-listen", address, "--public-listen", "127.0.0.1:0", "--metrics-listen", "127.0.0.1:0"]
    command = [str(scheduler), "--single", "--log", "error", *listeners]
    deadline = time.monotonic() + TIMEOUT_S

    with tempfile.TemporaryDirectory() as folder, subprocess.Popen(command, cwd=folder, env=ENVIRONMENT) as node:
        try:
            while node.poll() is None and time.monotonic() < deadline:
                try:
                    connection = http.client.HTTPConnection(address, timeout=TIMEOUT_S)
                    connection.request("GET", "/openapi.json")
                    return json.load(connection.getresponse())
                except ConnectionRefusedError:
                    time.sleep(0.1)
        finally:
            node.kill()
    sys.exit(f"{scheduler} did not listen on {address}")


def services(scheduler: Path) -> Table:
    table = {"Audience": "Services"}
    for group in openapi(scheduler)["x-tagGroups"]:
        table[group["name"]] = spans([tag for tag in group["tags"] if tag.endswith("Service")])
    return table


def webhook_events(scheduler: Path, old: Table) -> Table:
    """The events that the coordinator lists when it refuses an unknown one."""
    webhook = "[[webhook]]\nname = 'a'\nurl = 'https://a.invalid'\nformat = 'wecom'\nevents = ['?']"
    flags = ["--single", "--check-config", "--webhooks-file", "webhooks.toml", "--webhook-hosts", "a.invalid"]
    refusal = output_of(scheduler, *flags, files={"webhooks.toml": webhook})

    events = [f"`{event}`" for event in json.loads(text_after("one or more of ", refusal))]
    return {"Event": "Cause"} | {event: old.get(event, "") for event in events}


# ---- The agent ----

AGENT_TABLES = (
    "[coordinator] [http] [otlp] [log] [clock] [[agent]] [agent.samples] [agent.publish] [[agent.machine]] "
    "[agent.machine.power] [agent.machine.programs] [agent.machine.remote]"
).split()


def accepted_settings(agent: Path, header: str) -> list[str]:
    """The settings that the agent lists when it refuses an unknown one under this TOML header."""
    parents = [parent for parent in ("[[agent]]", "[[agent.machine]]") if header.lstrip("[").startswith(parent[2:-2] + ".")]
    config = "\n".join([*parents, header, "unknown = 1"])
    refusal = output_of(agent, "--config", "agent.toml", "--check-config", files={"agent.toml": config})
    return re.findall(r"`(\w+)`", text_after("unknown field `unknown`, expected", refusal))


def accepted_adapters(agent: Path) -> list[str]:
    """The adapters that the agent lists when it refuses an unknown one."""
    config = "[[agent]]\nplant = 'a'\n[[agent.machine]]\nid = 'a'\nadapter = '?'"
    refusal = output_of(agent, "--config", "agent.toml", "--check-config", files={"agent.toml": config})
    return re.split(r", | or ", text_after('adapter = "?": expected ', refusal).partition("\n")[0])


def settings_table(settings: dict[str, list[str]], old: Table) -> Table:
    """Each setting keeps the note in brackets that it has in the same row of `old`."""
    table = {"Table": "Settings"}
    for row, names in settings.items():
        notes = dict(re.findall(r"`(\w+)`( \(.*?\))(?=, `|$)", old.get(row, "")))
        table[row] = ", ".join(f"`{name}`{notes.get(name, '')}" for name in names)
    return table


def agent_settings(agent: Path, old: Table) -> Table:
    """A table that has its own row is not repeated among its parent's settings."""
    settings = {}
    for header in ["", *AGENT_TABLES]:
        children = [child.strip("[]").rpartition(".") for child in AGENT_TABLES]
        listed = [name for parent, _, name in children if parent == header.strip("[]")]
        names = [name for name in accepted_settings(agent, header) if name not in listed]
        settings[f"`{header}`" if header else "top level"] = names
    return settings_table(settings, old)


def adapter_settings(agent: Path, old: Table) -> Table:
    """The settings that all protocols share come first. A protocol is an adapter that has `signals`."""
    machine_tables = [header for header in AGENT_TABLES if header.startswith("[agent.machine.")]
    others = {"id", "adapter", "manual", *(header.strip("[]").rpartition(".")[2] for header in machine_tables)}
    adapters = [name for name in accepted_settings(agent, "[[agent.machine]]") if name not in others]
    accepted = {adapter: accepted_settings(agent, f"[agent.machine.{adapter}]") for adapter in adapters}

    missing = [adapter for adapter in accepted_adapters(agent) if adapter not in ["manual", *adapters]]
    if missing:
        sys.exit(f"the adapter table has no row for {', '.join(missing)}")

    protocols = {adapter: names for adapter, names in accepted.items() if "signals" in names}
    shared = [name for name in next(iter(protocols.values())) if all(name in names for names in protocols.values())]

    settings = {"Every protocol": shared}
    settings |= {f"`{adapter}`": [name for name in names if name not in shared] for adapter, names in protocols.items()}
    settings |= {f"`{adapter}`": names for adapter, names in accepted.items() if adapter not in protocols}
    return settings_table(settings, old)


def exit_codes(program: Path) -> Table:
    section = text_after("Exit codes:\n", output_of(program, "--help")).partition("\n\n")[0]
    return {"code": "means"} | dict(re.findall(r"^ +(\d+) +(.+)$", section, re.M))


# ---- The pages ----


def tables(programs: Path, buf: Path) -> dict[str, Callable[[Table], Table]]:
    """For each name, the function that makes the new table from the old one."""
    scheduler, agent = programs / "millpool-scheduler", programs / "millpool-node-agent"
    return {
        "reasons": lambda _: reasons(buf),
        "services": lambda _: services(scheduler),
        "webhook-events": lambda old: webhook_events(scheduler, old),
        "agent-settings": lambda old: agent_settings(agent, old),
        "adapter-settings": lambda old: adapter_settings(agent, old),
        "agent-exit-codes": lambda _: exit_codes(agent),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder of millpool-scheduler and millpool-node-agent")
    parser.add_argument("--buf", type=Path, default=ROOT / "web/node_modules/.bin/buf")
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a table is out of date")
    args = parser.parse_args()
    remaining = tables(args.programs.resolve(), args.buf)

    def regenerate(block: re.Match[str]) -> str:
        if block["name"] not in remaining:
            sys.exit(f"the table {block['name']} is unknown or repeated")
        table = remaining.pop(block["name"])(dict(re.findall(r"^\| (.*?) \| (.*) \|$", block["table"], re.M)))
        header, *rows = (f"| {first} | {second} |" for first, second in table.items())
        return "\n".join([f"{block['name']} -->", "", header, "|---|---|", *rows, "", ""])

    differences: list[str] = []
    for page in PAGES:
        old = (ROOT / page).read_text("utf-8")
        new = BLOCK.sub(regenerate, old)
        if args.check:
            differences += difflib.unified_diff(old.splitlines(), new.splitlines(), page, "generated", n=0, lineterm="")
        elif new != old:
            (ROOT / page).write_text(new, "utf-8")

    if remaining:
        sys.exit(f"no page has the markers of {', '.join(remaining)}")
    if differences:
        sys.exit("\n".join([*differences, "These tables are out of date; run `make doc-tables`."]))


if __name__ == "__main__":
    main()
