"""Packaging. All other tests use the wheel."""

import importlib.metadata
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

from millpool import Client
from millpool._transport import WRITES_WITHOUT_ID, Effect
from trial import REPO, environment


class Package(unittest.TestCase):
    def test_it_installs_from_a_git_url(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        generated = shutil.ignore_patterns("v1", "__pycache__")
        shutil.copytree(REPO / "clients/python", folder / "clients/python", ignore=generated)
        shutil.copytree(REPO / "proto/proto", folder / "proto/proto")
        shutil.copy(REPO / ".gitignore", folder)

        # In a Git hook, these variables would point to the real repository.
        settings = {name: value for name, value in environment().items() if not name.startswith("GIT_")}
        settings |= {"GIT_CONFIG_GLOBAL": "/dev/null", "PYTHONPATH": str(folder / "site")}

        def run(*command: str) -> str:
            result = subprocess.run(command, cwd=folder, env=settings, capture_output=True, text=True)
            self.assertEqual(result.returncode, 0, result.stderr)
            return result.stdout.strip()

        run("git", "init")
        run("git", "add", ".")
        run("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", "Test")
        run("pip", "install", "--no-deps", "--target", "site", f"git+{folder.as_uri()}#subdirectory=clients/python")

        installed = run(sys.executable, "-c", "import millpool; print(millpool.v1.__file__)")
        self.assertEqual(Path(installed), folder / "site/millpool/v1/__init__.py")

    def test_the_wheel_has_types_and_the_workspaces_version(self):
        workspace = tomllib.loads((REPO / "Cargo.toml").read_text())["workspace"]["package"]
        self.assertEqual(importlib.metadata.version("millpool"), workspace["version"])

        names = {file.name for file in importlib.metadata.files("millpool")}
        self.assertLessEqual({"py.typed", "booking_pb2.pyi", "LICENSE-MIT"}, names)
        self.assertNotIn("peers_pb2.py", names)

    def test_it_repeats_the_same_calls_as_the_rust_client(self):
        source = (REPO / "cli/src/client/rpc.rs").read_text()
        calls = re.findall(r"^ +(read|write|repeatable|once) \w+ (\w+)\(", source, re.M)
        effects = {"repeatable": Effect.IDEMPOTENT, "once": Effect.NOT_REPEATABLE}
        self.assertEqual(WRITES_WITHOUT_ID, {rpc: effects[kind] for kind, rpc in calls if kind in effects})

        for kind, rpc in calls:
            method = getattr(Client, re.sub("(?<=.)(?=[A-Z])", "_", rpc).lower())
            with self.subTest(rpc):
                self.assertEqual(hasattr(method.__annotations__["request"](), "request_id"), kind == "write")
