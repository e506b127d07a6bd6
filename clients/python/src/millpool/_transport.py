"""Failover and retries, by the conventions in common.proto."""

import copy
import logging
import os
import random
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from enum import Enum, auto
from pathlib import Path
from typing import Self, TypeVar

import grpc
from google.protobuf.message import Message

from millpool._channel import open_channel, reconnect
from millpool._errors import Failure, OutcomeUnknown, Unavailable, refusal

Request = TypeVar("Request", bound=Message)
Response = TypeVar("Response", bound=Message)
Result = TypeVar("Result")
Headers = tuple[tuple[str, str], ...]

BACKOFF_MIN_S = 0.05
BACKOFF_DOUBLINGS = 5
# A large request has extra time at this rate, 256 kbit/s, to be sent and stored.
REQUEST_BYTES_PER_S = 32 << 10
# Each transfer has 64 KiB in flight. At 256 kbit/s, a ping behind three of them could miss its 5 seconds.
TRANSFERS_MAX = 2

log = logging.getLogger("millpool")


class Effect(Enum):
    """What repeating a call does."""

    READ = auto()
    IDEMPOTENT = auto()
    NOT_REPEATABLE = auto()


WRITES_WITHOUT_ID = {
    **dict.fromkeys(["ApplyOwnDraft", "BookOrderList", "CancelOrderList", "BookQuotation", "DeleteQuotation"], Effect.IDEMPOTENT),
    **dict.fromkeys(["AskPlants", "DeletePurchase"], Effect.IDEMPOTENT),
    **dict.fromkeys(["AddNode", "RemoveNode", "TransferLeader", "TakeSnapshot"], Effect.NOT_REPEATABLE),
}


class Transport:
    def __init__(
        self,
        endpoints: str | Sequence[str],
        token: str,
        *,
        ca: str | os.PathLike[str] | None = None,
        server_name: str | None = None,
        language: str = "en",
        attempt_s: float = 10,
        retry_s: float = 30,
    ) -> None:
        """Connects on first use. No attempt begins after `retry_s`.

        An attempt takes at most `attempt_s`, and a second more for each 32 KiB of its request.
        An upload or a download lasts for as long as it makes progress. Two run at once, and others wait for their turn.
        """
        self._endpoints = endpoints.replace(",", " ").split() if isinstance(endpoints, str) else list(endpoints)
        if not self._endpoints:
            raise ValueError("endpoints is empty; give the nodes' addresses as host:port, or set MILLPOOL_ENDPOINTS")

        token = token.strip()
        if not (token and token.isascii() and token.isprintable()):
            raise ValueError("token is empty or not one line of ASCII; give it as it was issued, or set MILLPOOL_TOKEN")

        ca_pem = read_text(ca).encode() if ca else None
        if ca_pem is not None and b"-----BEGIN CERTIFICATE-----" not in ca_pem:
            raise ValueError(f"ca is '{ca}', which has no PEM certificate; use the alliance's ca.pem")

        self._channels = [open_channel(endpoint, ca_pem, server_name) for endpoint in self._endpoints]
        self._preferred = 0
        self._failed: set[int] = set()
        self._headers: Headers = (("authorization", f"Bearer {token}"), ("accept-language", language))
        self._attempt_s = attempt_s
        self._retry_s = retry_s
        self._transfers = threading.Semaphore(TRANSFERS_MAX)
        self._is_closed = False

    @classmethod
    def from_env(cls) -> Self:
        """Reads the same variables as the `millpool` command."""
        token = os.environ.get("MILLPOOL_TOKEN", "")
        if not token and (token_file := os.environ.get("MILLPOOL_TOKEN_FILE")):
            token = read_text(token_file)

        return cls(
            os.environ.get("MILLPOOL_ENDPOINTS", ""),
            token,
            ca=os.environ.get("MILLPOOL_CA"),
            server_name=os.environ.get("MILLPOOL_TLS_SERVER_NAME"),
            language=os.environ.get("MILLPOOL_LANG", "en"),
        )

    def close(self) -> None:
        """Closes the connections, and ends open feeds."""
        self._is_closed = True
        for channel in self._channels:
            channel.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _call(
        self, path: str, request: Request, request_type: type[Request], response_type: type[Response], in_doubt: bool
    ) -> Response:
        if not isinstance(request, request_type):
            raise TypeError(f"request is a {type(request).__name__}; pass a v1.{request_type.__name__}")

        effect = WRITES_WITHOUT_ID.get(path.rpartition("/")[2], Effect.READ)
        request_id = ""
        if hasattr(request, "request_id"):
            if in_doubt and not request.request_id:
                raise ValueError("request_id is empty; with in_doubt, set it to the id of the earlier attempt")

            effect = Effect.IDEMPOTENT
            request_id = request.request_id or uuid.uuid4().hex
            request = copy.deepcopy(request)
            request.MergeFrom(request_type(**{"request_id": request_id}))

        def send(channel: grpc.Channel, headers: Headers) -> Response:
            rpc = channel.unary_unary(path, request_type.SerializeToString, response_type.FromString)
            return rpc(request, timeout=self._patience_s(request.ByteSize()), metadata=headers)

        return self._retry(send, effect, request_id, in_doubt)

    def _patience_s(self, request_bytes: int) -> float:
        return self._attempt_s + request_bytes // REQUEST_BYTES_PER_S

    def _retry(
        self, send: Callable[[grpc.Channel, Headers], Result], effect: Effect, request_id: str = "", in_doubt: bool = False
    ) -> Result:
        deadline = time.monotonic() + self._retry_s
        failures = 0
        cause: Failure | None = None
        while True:
            node = self._preferred
            headers = (*self._headers, ("millpool-in-doubt", "1")) if in_doubt else self._headers
            try:
                return send(self._channel(node), headers)
            except grpc.RpcError as error:
                failure = Failure.read(error)

            if not failure.is_transient:
                # A node that rejects the token says nothing about an earlier attempt.
                if in_doubt and failure.code == grpc.StatusCode.UNAUTHENTICATED:
                    raise OutcomeUnknown(failure, request_id)
                raise refusal(failure, request_id)

            in_doubt |= failure.is_in_doubt and effect != Effect.READ
            failures += 1
            self._fail_over(node, failure.message)

            # A node that is down must not hide what the others have said.
            if cause is None or not failure.is_unconnected:
                cause = failure

            pause_s = (failure.retry_after_s or 0) + backoff_s(failures)
            is_unsafe = in_doubt and effect == Effect.NOT_REPEATABLE
            if is_unsafe or self._is_closed or time.monotonic() + pause_s > deadline:
                raise (OutcomeUnknown if in_doubt else Unavailable)(cause, request_id)
            time.sleep(pause_s)

    def _channel(self, node: int) -> grpc.Channel:
        if node in self._failed:
            self._failed.discard(node)
            reconnect(self._channels[node])
        return self._channels[node]

    def _fail_over(self, node: int, cause: str) -> None:
        """Threads that fail on the same node move on by one node, not by one each."""
        log.info("%s failed: %s", self._endpoints[node], cause)
        self._failed.add(node)
        if self._preferred == node:
            self._preferred = (node + 1) % len(self._channels)


def backoff_s(failures: int) -> float:
    return BACKOFF_MIN_S * (1 << min(failures - 1, BACKOFF_DOUBLINGS)) * random.uniform(0.25, 1)


def read_text(path: str | os.PathLike[str]) -> str:
    """Reads UTF-8, with or without the byte order mark that Notepad adds."""
    try:
        return Path(path).read_text(encoding="utf-8-sig")
    except UnicodeDecodeError as error:
        raise ValueError(f"'{path}' is not UTF-8 text; save it with the encoding UTF-8") from error
