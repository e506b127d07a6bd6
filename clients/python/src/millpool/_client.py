"""The client, with its streaming calls."""

import os
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import grpc

from millpool import v1
from millpool._errors import Failure, Unavailable, refusal
from millpool._transport import Effect, Headers, backoff_s
from millpool.v1._methods import Methods

# Three missed heartbeats.
SILENCE_MAX_S = 15.0
PART_BYTES = 256 << 10
# An upload's time limit allows for this speed.
UPLOAD_BYTES_PER_S = 32 << 10


class Client(Methods):
    """A cluster's client, which threads can share. Each unary RPC is a method: GetBooking is `get_booking`."""

    def events(self, cursor: str = "") -> Iterator[v1.FeedEvent]:
        """Follows your company's events after `cursor`, in order and without repeats."""
        for response in self.watch_events(cursor):
            yield from response.events

    def watch_events(self, cursor: str = "") -> Iterator[v1.WatchEventsResponse]:
        """The same in batches, with heartbeats. Once it has reached a node, it outlasts any outage."""
        deadline: float | None = time.monotonic() + self._retry_s
        failures = 0
        while not self._is_closed:
            node = self._preferred
            try:
                for response in watch_node(self._channel(node), self._headers, cursor):
                    cursor = response.cursor
                    deadline = None
                    failures = 0
                    yield response
                self._fail_over(node, "the feed ended")
            except grpc.RpcError as error:
                failure = Failure.read(error)
                if not failure.is_transient:
                    raise refusal(failure) from None

                self._fail_over(node, failure.message)
                if deadline is not None and time.monotonic() > deadline:
                    raise Unavailable(failure) from None
                time.sleep(failure.retry_after_s or 0)
            except ValueError:
                # grpcio's response if another thread has just closed the channel.
                if not self._is_closed:
                    raise

            failures += 1
            time.sleep(backoff_s(failures))

    def upload(self, path: str | os.PathLike[str]) -> v1.Drawing:
        """Stores a file. Put the result into `Order.details.drawings` or `ActRequest.files`."""
        file = Path(path)
        content = file.read_bytes()
        timeout_s = self._attempt_s + len(content) / UPLOAD_BYTES_PER_S

        def send(channel: grpc.Channel, headers: Headers) -> v1.Drawing:
            rpc = channel.stream_unary(
                "/millpool.v1.DrawingService/UploadDrawing",
                v1.UploadDrawingRequest.SerializeToString,
                v1.UploadDrawingResponse.FromString,
            )
            return rpc(upload_parts(file.name, content), timeout=timeout_s, metadata=headers).drawing

        # A file is stored under its hash, so repeating an upload is as harmless as repeating a read.
        return self._retry(send, Effect.READ)


def upload_parts(name: str, content: bytes) -> Iterator[v1.UploadDrawingRequest]:
    yield v1.UploadDrawingRequest(name=name, part=content[:PART_BYTES])
    for start in range(PART_BYTES, len(content), PART_BYTES):
        yield v1.UploadDrawingRequest(part=content[start : start + PART_BYTES])


def watch_node(channel: grpc.Channel, headers: Headers, cursor: str) -> Iterator[v1.WatchEventsResponse]:
    """One node's stream, which is cancelled if it falls silent. The caller's time between messages does not count."""
    rpc = channel.unary_stream(
        "/millpool.v1.EventService/WatchEvents", v1.WatchEventsRequest.SerializeToString, v1.WatchEventsResponse.FromString
    )
    stream = rpc(v1.WatchEventsRequest(cursor=cursor), metadata=headers)

    try:
        while True:
            watchdog = threading.Timer(SILENCE_MAX_S, stream.cancel)
            watchdog.start()
            try:
                response = next(stream, None)
            finally:
                watchdog.cancel()

            if response is None:
                return
            yield response
    finally:
        stream.cancel()
