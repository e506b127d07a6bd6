#!/usr/bin/env python3
"""Measures millpool-solve on plants with late orders, and prints a Markdown table.

A workload is one of these, with its arguments after colons:

    shop                  the public machine shop in DATA/machine-shop
    large:NAME            a job shop in DATA/large-shops
    classic:NAME          the first ten jobs of a job shop in DATA/operators, with weights and due dates
    operators:NAME        the makespan of that job shop with seven operators
    setups:NUMBER         one machine with changeovers, in DATA/setups-tardiness
    linked:ORDERS:SEED    a generated plant with links and overlaps
    busy:ORDERS:SEED      a generated plant with two overloaded groups of machines
    staffed:ORDERS:SEED   that plant with one operator fewer than machines
    tooled:ORDERS:SEED    that plant with shared setups, two setters and a fixture for every fifth part
"""

import argparse
import collections
import json
import statistics
import tempfile
from collections.abc import Callable
from pathlib import Path

from plants import RELEASE, Json, generated, head, machine_shop, operation, output, plant, row

METHODS = {"whole": [], "no-highs": ["--without", "milp"], "no-lp": ["--without", "bound"], "no-search": ["--without", "search"]}
WORKLOADS = ["shop", "large:bel00", "linked:1000:101", "busy:1000:101", "tooled:300:101"]
COLUMNS = ["objective", "bound", "gap", "seconds"]
OPERATORS = 7
PARTS = 40


def routes(file: Path) -> list[list[Json]]:
    """The operations of each job of a classic job shop."""
    rows = [list(map(int, line.split())) for line in file.read_text().splitlines()[1:] if line.strip()]
    return [[operation({machine: ticks}, False) for machine, ticks in zip(job[::2], job[1::2], strict=True)] for job in rows]


def work(ops: list[Json]) -> int:
    return sum(op["modes"][0]["duration"] for op in ops)


def always_open(name: str, horizon: int, jobs: list[Json]) -> Json:
    machines = 1 + max(op["modes"][0]["machine"] for job in jobs for op in job["ops"])
    return plant(name, horizon, [{"open": [[0, horizon]]}] * machines, jobs)


def with_operators(problem: Json, units: int) -> Json:
    for job in problem["jobs"]:
        for op in job["ops"]:
            op["needs"] = [{"resource": 0, "during": "occupation"}]
    return problem | {"resources": [{"id": "operators", "units": units, "open": [[0, problem["horizon"]]]}]}


def shop(args: argparse.Namespace) -> Json:
    return machine_shop(args.data / "machine-shop")


def large(args: argparse.Namespace, name: str) -> Json:
    """The source has no dates or weights, so this adds them."""
    all_ops = routes(args.data / "large-shops" / f"{name}.txt")
    loads: collections.Counter[int] = collections.Counter()
    for ops in all_ops:
        for op in ops:
            loads[op["modes"][0]["machine"]] += work([op])
    longest = max(loads.values())

    jobs = []
    for j, ops in enumerate(all_ops):
        release = 9 * longest * j // (10 * len(all_ops))
        weight = {0: 16, 1: 1, 2: 1}.get(j % 10, 4)
        jobs.append({"release": release, "due": release + 3 * work(ops), "tardiness_weight": weight, "ops": ops})
    return always_open(name, 3 * longest, jobs)


def classic(args: argparse.Namespace, name: str) -> Json:
    """Each job is due after 1.3 times its work."""
    all_ops = routes(args.data / "operators" / f"{name}.txt")[:10]
    weighted = zip(all_ops, [4, 4, 2, 2, 2, 2, 2, 2, 1, 1], strict=True)
    jobs = [{"release": 0, "due": 13 * work(ops) // 10, "tardiness_weight": weight, "ops": ops} for ops, weight in weighted]
    return always_open(name, sum(map(work, all_ops)), jobs)


def operators(args: argparse.Namespace, name: str) -> Json:
    all_ops = routes(args.data / "operators" / f"{name}.txt")
    jobs = [{"release": 0, "due": 0, "tardiness_weight": 0, "ops": ops} for ops in all_ops]
    return with_operators(always_open(name, sum(map(work, all_ops)), jobs), OPERATORS) | {"objective": {"makespan": 1}}


def setups(args: argparse.Namespace, number: str) -> Json:
    """Each job is a family. The last family is the machine's initial state, which the file calls -1."""
    lines = (args.data / "setups-tardiness" / f"wt_sds_{number}.instance").read_text().splitlines()
    count = lines.index("Weights:") - lines.index("Process Times:") - 1
    columns = [map(int, lines[lines.index(title) + 1 :][:count]) for title in ("Process Times:", "Weights:", "Duedates:")]

    jobs = []
    for family, (ticks, weight, due) in enumerate(zip(*columns, strict=True)):
        ops = [operation({0: ticks}, False) | {"family": family}]
        jobs.append({"release": 0, "due": due, "tardiness_weight": weight, "ops": ops})

    matrix = [[0] * (count + 1) for _ in range(count + 1)]
    for line in lines[lines.index("Setup Times:") + 1 :][: count * count]:
        before, after, ticks = map(int, line.split())
        matrix[before][after] = ticks

    horizon = 500 * count
    return plant(f"setups-{number}", horizon, [{"open": [[0, horizon]], "initial_family": count}], jobs) | {"setup": matrix}


def linked(_: argparse.Namespace, orders: str, seed: str) -> Json:
    return generated(int(orders), 50, 6, int(seed))


def busy(args: argparse.Namespace, orders: str, seed: str) -> Json:
    return dict(output([args.generator, orders, seed]))


def staffed(args: argparse.Namespace, orders: str, seed: str) -> Json:
    problem = busy(args, orders, seed)
    return with_operators(problem, len(problem["machines"]) - 1)


def tooled(args: argparse.Namespace, orders: str, seed: str) -> Json:
    problem = busy(args, orders, seed)
    problem["setup"] = [[0 if before == after else 15 + after for after in range(PARTS + 1)] for before in range(PARTS + 1)]
    for machine in problem["machines"]:
        machine["initial_family"] = PARTS

    fixtures = [{"id": f"fixture {part}", "units": 1, "open": [[0, problem["horizon"]]]} for part in range(0, PARTS, 5)]
    problem["resources"] = [*fixtures, {"id": "setters", "units": 2, "open": problem["machines"][0]["open"]}]
    for j, job in enumerate(problem["jobs"]):
        part = j % PARTS
        fixture = [] if part % 5 else [{"resource": part // 5, "during": "occupation"}]
        for op in job["ops"]:
            op.update(family=part, needs=[*fixture, {"resource": len(fixtures), "during": "setup"}])
    return problem


BUILDERS: list[Callable[..., Json]] = [shop, large, classic, operators, setups, linked, busy, staffed, tooled]


def measure(args: argparse.Namespace, workload: str) -> None:
    kind, *arguments = workload.split(":")
    file = args.folder / f"{workload.replace(':', '-')}.json"
    build = {builder.__name__: builder for builder in BUILDERS}[kind]
    file.write_text(json.dumps(build(args, *arguments)))

    commands = {method: [args.solver, *METHODS[method]] for method in args.methods}
    if args.baseline:
        commands["baseline"] = [args.baseline]
    for method, command in commands.items():
        plan = file.with_suffix(f".{method}.plan")
        flags = [file, "--plant", "--seconds", args.seconds, "--threads", args.threads, "--out", plan]
        runs = [output([*command, *flags, "--seed", seed + 1]) for seed in range(args.runs)]
        cost, bound, gap, seconds = (statistics.median(run[key] for run in runs) for key in COLUMNS)
        row(workload, method, f"{cost:,.0f}", f"{bound:,.0f}", f"{gap:.1%}", f"{seconds:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("workloads", nargs="*", default=WORKLOADS)
    parser.add_argument("--data", type=Path, default=Path(), help="the public data folder")
    parser.add_argument("--solver", type=Path, default=RELEASE / "millpool-solve")
    parser.add_argument("--generator", type=Path, default=RELEASE / "examples/busy_plant")
    parser.add_argument("--baseline", type=Path, help="another build of millpool-solve to compare with")
    parser.add_argument("--methods", nargs="*", choices=METHODS, default=["whole", "no-lp"])
    parser.add_argument("--seconds", type=float, default=10, help="for each solve")
    parser.add_argument("--threads", type=int, default=1)
    parser.add_argument("--runs", type=int, default=1, help="seeds of the search, of which the median is shown")
    parser.add_argument("--folder", type=Path, help="keep the instances and plans in this folder")
    args = parser.parse_args()

    head("workload", "method", "cost", "bound", "gap", "seconds")
    with tempfile.TemporaryDirectory() as folder:
        args.folder = args.folder or Path(folder)
        for workload in args.workloads:
            measure(args, workload)


if __name__ == "__main__":
    main()
