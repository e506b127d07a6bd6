"""The example is killed at every statement of every event, while the leader is killed and frozen."""

import itertools
import sqlite3
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from typing import NamedTuple

from millpool import Client, v1
from stepper import Run, Step, statements
from trial import PATIENCE_S, REPO, Trial

EXAMPLE = REPO / "examples/book.py"
# OTHER is the plant's confirmation of its fast work.
KINDS = """BOOKED JOB_OFFERED COUNTERED COUNTER_APPROVED READY_TO_SEND SENT RECEIVED OTHER FINISHED
    READY_TO_SEND COMPLETED SENT RECEIVED PARTS_ACCEPTED""".split()


class Fault(NamedTuple):
    """Strikes the leader, to which the example is connected, just before a call."""

    call: str
    strike: Callable[[Trial, int], None]
    # The example dies during the call. The leader wakes up with that request while the next run repeats it.
    abandons_call: bool = False


FAULTS = [
    Fault("client.quote(", Trial.kill),
    Fault("client.book(", Trial.freeze, abandons_call=True),
    Fault("client.book(", Trial.kill),
    Fault("next(events)", Trial.freeze),
    Fault("client.act(", Trial.freeze),
    Fault("next(events)", Trial.kill),
    Fault("client.act(", Trial.kill),
    Fault("client.act(", Trial.freeze, abandons_call=True),
    Fault("client.get_statement(", Trial.kill),
]


def cursors_until_acceptance(client: Client) -> list[str]:
    cursors = []
    for event in client.events():
        cursors.append(event.cursor)
        if event.kind == v1.EVENT_KIND_PARTS_ACCEPTED:
            break
    return cursors


class Restarts(unittest.TestCase):
    def test_the_example_has_under_40_lines(self):
        self.assertLess(len(EXAMPLE.read_text().splitlines()), 40)

    def test_it_books_once_and_sees_every_event_in_order(self):
        # Unlike unittest's cleanups, this also stops frozen nodes and the feed's thread after Ctrl-C.
        with ThreadPoolExecutor() as threads, ExitStack() as cleanup:
            self.check_restarts(Trial(cleanup, nodes=3), threads)

    def check_restarts(self, trial: Trial, threads: ThreadPoolExecutor) -> None:
        plant = trial.start_plant()
        buyer = trial.client("buyer.token", trial.preferring(trial.leader()))
        never_restarted = threads.submit(cursors_until_acceptance, buyer)

        self.faults = list(FAULTS)
        self.killed_at: set[Step] = set()
        self.handled: list[str] = []
        while not self.run_to_a_new_step(trial):
            self.assertIsNone(plant.poll(), "the plant has failed")
            trial.heal()
            self.assertLessEqual(len(buyer.list_bookings(v1.ListBookingsRequest()).bookings), 1, "it has booked twice")

        self.assertEqual(self.faults, [])
        self.assertEqual({step.code for step in self.killed_at}, set(statements(EXAMPLE).values()))

        bookings = buyer.list_bookings(v1.ListBookingsRequest()).bookings
        self.assertEqual([booking.order.reference for booking in bookings], ["采购-1002"])
        self.assertEqual(buyer.get_statement(v1.GetStatementRequest()).statement.total_fen, 32_000)

        events = buyer.list_events(v1.ListEventsRequest()).events
        self.assertEqual([v1.EventKind.Name(event.kind).removeprefix("EVENT_KIND_") for event in events], KINDS)

        cursors = [event.cursor for event in events]
        with closing(sqlite3.connect(trial.folder / "erp.db")) as db:
            self.assertEqual([cursor for (cursor,) in db.execute("SELECT cursor FROM events ORDER BY rowid")], cursors)
        self.assertEqual([cursor for cursor, _ in itertools.groupby(self.handled)], cursors)
        self.assertEqual(never_restarted.result(PATIENCE_S), cursors)
        print(f"The example was killed at {len(self.killed_at)} steps, and the leader failed {len(FAULTS)} times.")

    def run_to_a_new_step(self, trial: Trial) -> bool:
        """Kills the example at the first step that no run has reached. Returns whether it finished instead."""
        leader = trial.leader()
        has_struck = False

        with Run(EXAMPLE, "采购-1002", trial.folder, trial.settings("buyer.token", leader)) as run:
            while step := run.next_step():
                if step.code.startswith("print(event"):
                    self.handled.append(step.cursor)
                if has_struck or step not in self.killed_at:
                    self.killed_at.add(step)
                    return False

                fault = self.faults.pop(0) if self.faults and self.faults[0].call in step.code else None
                if fault:
                    fault.strike(trial, leader)
                    has_struck = True

                run.proceed()
                if fault and fault.abandons_call:
                    time.sleep(0.2)
                    return False
        return True
