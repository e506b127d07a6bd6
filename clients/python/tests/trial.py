"""The quick starts' trial alliance on real coordinators with TLS."""

import os
import random
import signal
import socket
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from millpool import Client, Error, v1

REPO = Path(__file__).resolve().parents[3]
BIN = Path(os.environ["MILLPOOL_BIN"])
# Only a test that fails waits this long.
PATIENCE_S = 300
# A node's listeners for clients, peers, metrics and the web.
PORT_OFFSETS = (0, 1, 2, 80)


def environment(**settings: str) -> dict[str, str]:
    """Leaves out the user's own cluster and token. The build's settings stay, or Cargo would compile again."""
    build = ("MILLPOOL_COMMIT", "MILLPOOL_WEB")
    kept = {name: value for name, value in os.environ.items() if name in build or not name.startswith("MILLPOOL_")}
    return kept | {"no_proxy": "localhost,127.0.0.1"} | settings


def free_ports(nodes: int) -> list[int]:
    """Each node's first port, below those that outgoing connections use."""
    ports = []
    with ExitStack() as sockets:
        while len(ports) < nodes:
            port = random.randrange(20_000, 30_000)
            with suppress(OSError):
                for offset in PORT_OFFSETS:
                    sockets.enter_context(socket.create_server(("127.0.0.1", port + offset)))
                ports.append(port)
    return ports


class Trial:
    def __init__(self, cleanup: ExitStack, nodes: int) -> None:
        self.cleanup = cleanup
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        self.endpoints = [f"127.0.0.1:{port}" for port in free_ports(nodes)]
        self.ca = self.folder / "pool/ca.pem"
        self.nodes: dict[int, subprocess.Popen] = {}

        self.run(BIN / "millpool-scheduler", "init", "pool", *self.endpoints, "--in-place")
        for node in range(nodes):
            self.start(node)

        self.operators = [self.client("pool/operator-token", [endpoint], retry_s=0) for endpoint in self.endpoints]
        self.leader()
        self.run(REPO / "examples/trial-alliance.sh")

    def run(self, *command: str | Path) -> None:
        settings = environment(PATH=f"{BIN}:{os.environ['PATH']}")
        result = subprocess.run(command, cwd=self.folder, env=settings, capture_output=True, text=True, timeout=PATIENCE_S)
        assert result.returncode == 0, result.stderr

    def spawn(self, *command: str | Path, **options) -> subprocess.Popen:
        process = self.cleanup.enter_context(subprocess.Popen(command, cwd=self.folder, **options))
        self.cleanup.callback(process.kill)
        return process

    def start(self, node: int) -> None:
        config = f"pool/node-{node + 1}/scheduler.toml"
        with open(self.folder / f"node-{node + 1}.log", "a") as log:
            self.nodes[node] = self.spawn(
                BIN / "millpool-scheduler", "--config", config, env=environment(), stdout=log, stderr=log
            )

    def start_plant(self) -> subprocess.Popen:
        return self.spawn(sys.executable, REPO / "examples/plant.py", env=self.settings("plant.token", self.leader()))

    def kill(self, node: int) -> None:
        self.nodes[node].kill()
        self.nodes[node].wait()

    def freeze(self, node: int) -> None:
        self.nodes[node].send_signal(signal.SIGSTOP)

    def heal(self) -> None:
        for node, process in self.nodes.items():
            if process.poll() is None:
                process.send_signal(signal.SIGCONT)
            else:
                assert process.returncode == -signal.SIGKILL, (self.folder / f"node-{node + 1}.log").read_text()
                self.start(node)

    def leader(self) -> int:
        """Waits until all nodes agree on one."""
        deadline = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline:
            with suppress(Error):
                leaders = {operator.get_status(v1.GetStatusRequest()).leader_id for operator in self.operators}
                if len(leaders) == 1 and leaders != {0}:
                    return leaders.pop() - 1
            time.sleep(0.1)
        raise TimeoutError("the nodes agree on no leader")

    def preferring(self, node: int) -> list[str]:
        return self.endpoints[node:] + self.endpoints[:node]

    def settings(self, token_file: str, node: int) -> dict[str, str]:
        endpoints = ",".join(self.preferring(node))
        return environment(MILLPOOL_ENDPOINTS=endpoints, MILLPOOL_CA=str(self.ca), MILLPOOL_TOKEN_FILE=token_file)

    def client(self, token_file: str, endpoints: list[str] | None = None, **options) -> Client:
        token = (self.folder / token_file).read_text()
        return self.cleanup.enter_context(Client(endpoints or self.endpoints, token, ca=self.ca, **options))
