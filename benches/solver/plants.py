#!/usr/bin/env python3
"""Measures millpool-solve on plants' own work, and prints Markdown tables.

    assemblies  makespans of the public assembly shops in DATA/assemblies
    shop        total lateness of the public machine shop in DATA/machine-shop, against earliest due date first
    scale       time, cost and gap on generated plants of 50 machines with linked orders
    ablation    what the integer program proves and saves on small generated plants
"""

import argparse
import bisect
import csv
import itertools
import json
import math
import os
import random
import shlex
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
RELEASE = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "release"
DAY = 1440
Json = dict[str, Any]

# The machine class of the shop's steps that are not named after one. Names with "Q.C." or "Inspection" are quality checks.
CLASSES = {
    "Change Version": "Milling",
    "Deburring": "Manual Deburring",
    "Fix": "Grinding",
    "Fix EDM": "Sinking",
    "Grinding Rework": "Grinding",
    "Rework Milling": "Manual Milling",
    "Setup": "Turning & Milling",
    "Stress Relief": "Oven",
    "Turn & Mill. & Screw Assem": "Turning & Milling",
    "Turning Rework": "Turning",
}


def output(command: list[Any], text: str = "") -> Any:
    """The JSON that a command prints."""
    return json.loads(subprocess.run(list(map(str, command)), input=text, stdout=subprocess.PIPE, text=True, check=True).stdout)


def solve(args: argparse.Namespace, file: Path, *more: object) -> tuple[Json, Json]:
    """The summary and the plan."""
    plan = args.folder / f"{file.stem}.plan.json"
    summary = output([args.solver, file, "--plant", "--seconds", args.seconds, "--threads", args.threads, "--out", plan, *more])
    return summary, json.loads(plan.read_text())


def peer(args: argparse.Namespace, file: Path) -> Any:
    return output([word.format(file=file, name=file.stem, seconds=args.seconds) for word in shlex.split(args.peer)])


def save(args: argparse.Namespace, problem: Json) -> Path:
    file: Path = args.folder / f"{problem['name']}.json"
    file.write_text(json.dumps(problem))
    return file


def recount(problem: Json, plan: Json) -> Any:
    """The plan's cost according to the independent checker, or None if it is invalid."""
    return output([sys.executable, ROOT / "solver/tests/recount.py"], json.dumps({"instance": problem, "plan": plan}))


def row(*cells: object) -> None:
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def head(*names: str) -> None:
    row(*names)
    row(*["---"] * len(names))


def makespan(rows: list[list[int]], plan: Json) -> int:
    """Checks the plan of an assembly shop."""
    arcs, operations = rows[1 : 1 + rows[0][1]], rows[1 + rows[0][1] :]
    placed = sorted(plan["assignments"], key=lambda a: a["operation"])
    assert [a["operation"] for a in placed] == list(range(len(operations)))
    assert all(placed[before]["end"] <= placed[after]["start"] for before, after in arcs)
    slots = [(int(a["machine"]), int(a["start"]), int(a["end"])) for a in placed]
    for (machine, start, end), modes in zip(slots, operations, strict=True):
        assert start >= 0 and (machine, end - start) in zip(modes[1::2], modes[2::2], strict=True)
    assert all(a[0] < b[0] or a[2] <= b[1] for a, b in itertools.pairwise(sorted(slots)))
    return max(end for _, _, end in slots)


def assemblies(args: argparse.Namespace) -> None:
    head("instance", "makespan", "bound", "seconds", "peer")
    results = []
    for file in sorted((args.data / "assemblies").glob("*.txt")):
        lines = [line for line in file.read_text().splitlines() if line.strip() and not line.startswith("#")]
        rows, bare = [list(map(int, line.split())) for line in lines], args.folder / file.name
        bare.write_text("\n".join(lines))
        summary, plan = solve(args, file)
        other = makespan(rows, peer(args, bare)) if args.peer else math.nan
        results.append([makespan(rows, plan), summary["bound"], summary["seconds"], other])
        row(file.stem, *results[-1])
    row("mean", *(f"{statistics.fmean(column):.1f}" for column in zip(*results, strict=True)))


def plant(name: str, horizon: int, calendars: list[Json], jobs: list[Json]) -> Json:
    machines = [{"id": f"M{m}", "plant": 0, "setup_cost_per_tick": 0, **calendar} for m, calendar in enumerate(calendars)]
    jobs = [{"id": f"J{j}", "deadline": None, "rejection_cost": None, **job} for j, job in enumerate(jobs)]
    one_plant: Json = {"plants": ["plant"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0]], "machines": machines}
    return {"format": "alliance-instance/1", "name": name, "tick_seconds": 60, "horizon": horizon, "jobs": jobs, **one_plant}


def operation(durations: dict[int, int], splittable: bool) -> Json:
    modes = [{"machine": machine, "duration": duration, "cost": 0} for machine, duration in durations.items()]
    return {"family": 0, "splittable": splittable, "modes": modes}


def machine_shop(folder: Path) -> Json:
    """The shop with machines that are always open, and each order due at its release plus 1.3 times its route's time."""
    classes = [machine["class"] for machine in csv.DictReader((folder / "machines.csv").read_text().splitlines())]
    jobs: dict[str, Json] = {}
    for step in csv.DictReader((folder / "orders.csv").read_text().splitlines()):
        name = step["process"]
        wanted = "Quality Check" if "Q.C." in name or "Inspection" in name else CLASSES.get(name, name)
        minutes = max(1, math.ceil(float(step["setup (min)"]) + int(step["quantity"]) * float(step["run (min/piece)"])))
        job = jobs.setdefault(step["order"], {"release": int(step["release"][:-1]) * DAY, "tardiness_weight": 1, "ops": []})
        job["ops"].append(operation({m: minutes for m, has in enumerate(classes) if has == wanted}, False))
        job["due"] = job["release"] + round(1.3 * sum(op["modes"][0]["duration"] for op in job["ops"]))
    return plant("machine-shop", 200 * DAY, [{"open": [[0, 200 * DAY]]}] * len(classes), list(jobs.values()))


def earliest_due_date(problem: Json) -> Json:
    """Orders by due date, each operation in the earliest gap of any of its machines, which must be always open."""
    lines: list[list[tuple[int, int]]] = [[] for _ in problem["machines"]]

    def slot(mode: Json, start: int) -> tuple[int, int, int]:
        for begins, ends in lines[mode["machine"]]:
            if begins < start + mode["duration"]:
                start = max(start, ends)
        return start + mode["duration"], start, mode["machine"]

    assignments = []
    for job in sorted(problem["jobs"], key=lambda job: job["due"]):
        end = job["release"]
        for k, op in enumerate(job["ops"]):
            end, start, machine = min(slot(mode, end) for mode in op["modes"])
            bisect.insort(lines[machine], (start, end))
            assignments.append({"job": job["id"], "op": k, "machine": f"M{machine}", "start": start, "end": end})
    return {"assignments": assignments, "rejected": []}


def shop(args: argparse.Namespace) -> None:
    problem = machine_shop(args.data / "machine-shop")
    file = save(args, problem)
    summary, plan = solve(args, file)
    head("method", "total lateness in minutes")
    row("Millpool", recount(problem, plan))
    row("Millpool's bound", summary["bound"])
    row("earliest due date first", recount(problem, earliest_due_date(problem)))
    if args.peer:
        row("peer", recount(problem, peer(args, file)))


def shifts(draw: random.Random, days: int, horizon: int) -> Json:
    """Sixteen hours a day. Pool work takes the last four on one day in five, and the last window runs to the horizon."""
    hours = [draw.choice([16, 16, 16, 16, 12]) for _ in range(days)]
    windows = [[day * DAY, day * DAY + 60 * length] for day, length in enumerate(hours)]
    return {"open": [*windows, [days * DAY, horizon]], "teardowns": [end for start, end in windows if end - start < 16 * 60]}


def generated(orders: int, machines: int, steps: int, seed: int) -> Json:
    """An overloaded plant. Six orders in ten are components of an earlier one, and one step in five hands on batches."""
    draw, group, horizon = random.Random(seed), 2 if machines < 10 else 5, 10_000 * DAY
    busy = orders * steps * 300 // machines
    jobs: list[Json] = []
    links, overlaps, product = [], [], 0
    for j in range(orders):
        ops = []
        for _ in range(steps):
            first, minutes = draw.randrange(0, machines, group), draw.randint(30, 400)
            eligible = draw.sample(range(first, first + group), draw.randint(1, min(group, 3)))
            ops.append(operation({m: round(minutes * draw.uniform(1, 1.3)) for m in eligible}, True))
        weight = draw.choice([1, 3, 9])
        job = {"release": 0, "due": draw.randint(-busy // 10, busy), "tardiness_weight": weight, "late_cost": 60 * weight}
        if j and draw.random() < 0.6:
            job = jobs[product]
            links.append({"from": [j, steps - 1], "to": [draw.randrange(product, j), 0], "lag": draw.choice([0, 60])})
        else:
            product = j
        jobs.append({**job, "ops": ops})
        batches = {"pieces": 100, "batch": 25, "lead": 20, "next_lead": 20}
        overlaps += [{"from": [j, k], **batches} for k in range(steps - 1) if draw.random() < 0.2]
    calendars = [shifts(draw, 700, horizon) for _ in range(machines)]
    return plant(f"plant-{orders}-{seed}", horizon, calendars, jobs) | {"links": links, "overlaps": overlaps}


def scale(args: argparse.Namespace) -> None:
    head("orders", "limit", "seconds", "cost", "gap")
    for orders in args.orders or [100, 1000]:
        file = save(args, generated(orders, 50, 6, args.seed))
        for limit in [["--iterations", str(count)] for count in (0, 200, 20 * orders)] + [[]]:
            summary, _ = solve(args, file, *limit)
            row(orders, " ".join(limit) or "time", summary["seconds"], summary["objective"], f"{summary['gap']:.1%}")


def ablation(args: argparse.Namespace) -> None:
    head("operations", "solver", "proven of 5", "mean cost", "mean gap", "mean seconds")
    for orders in args.orders or [4, 6, 8]:
        files = [save(args, generated(orders, 4, 3, args.seed + i)) for i in range(5)]
        for without in ([], ["--without", "milp"], ["--without", "search"]):
            runs = [solve(args, file, *without)[0] for file in files]
            cost, gap, seconds = (statistics.fmean(run[key] for run in runs) for key in ("objective", "gap", "seconds"))
            proven = sum(run["status"] == "optimal" for run in runs)
            row(3 * orders, " ".join(without) or "whole", proven, f"{cost:.0f}", f"{gap:.1%}", f"{seconds:.2f}")


def main() -> None:
    kinds = {"assemblies": (assemblies, 10), "shop": (shop, 30), "scale": (scale, 30), "ablation": (ablation, 2)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("kind", choices=kinds)
    parser.add_argument("--data", type=Path, default=Path(), help="the public data folder")
    parser.add_argument("--solver", type=Path, default=RELEASE / "millpool-solve")
    parser.add_argument("--seconds", type=float, help="for each solve")
    parser.add_argument("--threads", type=int, default=2)
    parser.add_argument("--seed", type=int, default=101, help="of the generated plants")
    parser.add_argument("--orders", type=int, nargs="+", help="sizes of the generated plants")
    parser.add_argument("--peer", help="a command that prints another solver's plan; it may use {file}, {name} and {seconds}")
    parser.add_argument("--folder", type=Path, help="keep the instances and plans in this folder")
    args = parser.parse_args()
    run, seconds = kinds[args.kind]
    with tempfile.TemporaryDirectory() as folder:
        args.folder, args.seconds = args.folder or Path(folder), args.seconds or seconds
        run(args)


if __name__ == "__main__":
    main()
