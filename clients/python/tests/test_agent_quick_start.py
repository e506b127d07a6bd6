"""The agent's quick start, as written. It has its own file, so that others run while it waits for the machine."""

import tempfile
import unittest
from pathlib import Path

import pages


class AgentQuickStart(unittest.TestCase):
    def test_a_simulated_machine_reports_a_job(self):
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
            pages.run(pages.blocks("docs/plants/quickstart-agent.md"), Path(folder))
