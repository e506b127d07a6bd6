"""The quick starts for booking and load tests, as written."""

import csv
import json
import re
import shutil
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

import pages
from google.protobuf import descriptor_pool
from trial import REPO

BOOKING = "docs/programmers/quickstart-booking.md"
BOOKING_ZH = "docs/programmers/quickstart-booking.zh-CN.md"


class QuickStarts(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))

    def written(self, name: str) -> str:
        [path] = self.folder.glob(f"*/{name}")
        return path.read_text("utf-8-sig")

    def test_booking(self):
        page = pages.blocks(BOOKING)
        if shutil.which("grpcurl"):
            pages.run(page, self.folder)
        else:
            pages.run([block for block in page if block.section != "grpcurl"], self.folder)
            self.skipTest("grpcurl is not installed; the other sections passed")

    def test_the_chinese_page_has_the_same_code(self):
        self.assertEqual([block.text for block in pages.blocks(BOOKING_ZH)], [block.text for block in pages.blocks(BOOKING)])

    def test_the_page_shows_the_example(self):
        shown = [block.text for block in pages.blocks(BOOKING) if block.language == "python"]
        self.assertEqual(shown, [(REPO / "examples/book.py").read_text()])

    def test_the_dozen_calls_exist(self):
        for page in (BOOKING, BOOKING_ZH):
            calls = re.findall(r"^\| `(\w+)/(\w+)`", (REPO / page).read_text(), re.M)
            self.assertEqual(len(calls), 12)
            for service, method in calls:
                self.assertIn(method, descriptor_pool.Default().FindServiceByName(f"millpool.v1.{service}").methods_by_name)

    def test_load(self):
        pages.run(pages.blocks("docs/programmers/quickstart-load.md"), self.folder)

        machines = {machine["id"] for machine in json.loads(self.written("alliance.json"))["machines"]}
        used = {row["machine"] for row in csv.DictReader(self.written("plan.csv").splitlines())}
        self.assertEqual(len(machines), 12)
        self.assertTrue(used & machines)
        self.assertEqual(ElementTree.fromstring(self.written("plan.svg")).tag, "{http://www.w3.org/2000/svg}svg")

        self.assertEqual([row["machines"] for row in json.loads(self.written("solver.json"))], [12, 60])
        booking = json.loads(self.written("cluster.json"))["measurements"][0]
        self.assertEqual((booking["what"], booking["clients"]), ("book", 4))
        self.assertGreater(booking["count"], 0)

    def test_a_wrong_page_fails(self):
        for command, shown in [("false | cat\ntrue", ""), ("echo 1", "2"), ("echo 1; echo 2", "2\n1")]:
            with self.subTest(command), self.assertRaises(AssertionError):
                pages.run([pages.Block("", "sh", command), pages.Block("", "text", shown)], self.folder)
