"""Failover and retries, against mock nodes that follow a script."""

import itertools
import socket
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple
from unittest import mock

import grpc
from google.rpc import error_details_pb2, status_pb2
from grpc import StatusCode
from millpool import Client, CursorExpired, OutcomeUnknown, Refused, Unavailable, v1


class Status(NamedTuple):
    code: StatusCode
    reason: str
    retry_after_s: int = 0

    def send(self, context: grpc.ServicerContext) -> None:
        status = status_pb2.Status()
        status.details.add().Pack(error_details_pb2.ErrorInfo(reason=self.reason))
        if self.retry_after_s:
            status.details.add().Pack(error_details_pb2.RetryInfo(retry_delay={"seconds": self.retry_after_s}))

        context.set_trailing_metadata([("grpc-status-details-bin", status.SerializeToString())])
        context.abort(self.code, "scripted")


class Attempt(NamedTuple):
    endpoint: str
    requests: list[bytes]
    is_in_doubt: bool


NO_LEADER = Status(StatusCode.UNAVAILABLE, "NO_LEADER")
CUT = Status(StatusCode.UNAVAILABLE, "")
UNKNOWN = Status(StatusCode.DEADLINE_EXCEEDED, "OUTCOME_UNKNOWN")
REVOKED = Status(StatusCode.UNAUTHENTICATED, "UNAUTHENTICATED")
SILENCE = "silence"
BOOKED = v1.BookResponse(booking=v1.Booking(id="b000001"))


class Node(grpc.GenericRpcHandler):
    """Answers any call with the script's next list of messages and failures."""

    def __init__(self, script: list[list], attempts: list[Attempt]) -> None:
        self.script = script
        self.attempts = attempts
        self.server = grpc.server(ThreadPoolExecutor(), [self])
        self.endpoint = f"127.0.0.1:{self.server.add_insecure_port('127.0.0.1:0')}"
        self.server.start()

    def service(self, details):
        return grpc.stream_stream_rpc_method_handler(self.respond) if details.method.startswith("/millpool.") else None

    def respond(self, requests, context):
        is_in_doubt = ("millpool-in-doubt", "1") in context.invocation_metadata()
        self.attempts.append(Attempt(self.endpoint, list(requests), is_in_doubt))
        ended = threading.Event()
        context.add_callback(ended.set)

        for item in self.script.pop(0):
            if isinstance(item, Status):
                item.send(context)
            elif item is SILENCE:
                ended.wait()
            else:
                yield item.SerializeToString()


def batch(*cursors: str) -> v1.WatchEventsResponse:
    return v1.WatchEventsResponse(events=[v1.FeedEvent(cursor=cursor) for cursor in cursors], cursor=cursors[-1])


class Retries(unittest.TestCase):
    def client(self, *responses: list, **options) -> Client:
        script = list(responses)
        self.attempts: list[Attempt] = []
        nodes = [Node(script, self.attempts) for _ in range(2)]
        for node in nodes:
            self.addCleanup(node.server.stop, None)

        self.endpoints = [node.endpoint for node in nodes]
        return self.enterContext(Client(self.endpoints, "token", **options))

    def request_ids(self) -> list[str]:
        return [v1.BookRequest.FromString(attempt.requests[0]).request_id for attempt in self.attempts]

    def test_a_write_keeps_its_id_and_says_when_it_is_in_doubt(self):
        client = self.client([NO_LEADER], [CUT], [NO_LEADER], [BOOKED])

        self.assertEqual(client.book(v1.BookRequest()), BOOKED)
        self.assertEqual([attempt.endpoint for attempt in self.attempts], self.endpoints * 2)
        self.assertEqual([attempt.is_in_doubt for attempt in self.attempts], [False, False, True, True])
        self.assertEqual([len(request_id) for request_id in set(self.request_ids())], [32])

    def test_a_goaway_or_reset_is_retried_in_doubt(self):
        for code in (StatusCode.INTERNAL, StatusCode.UNKNOWN):
            client = self.client([Status(code, "")], [BOOKED])

            self.assertEqual(client.book(v1.BookRequest()), BOOKED)
            self.assertEqual([attempt.is_in_doubt for attempt in self.attempts], [False, True])

    def test_a_reused_message_is_a_new_request(self):
        client = self.client([BOOKED], [BOOKED])
        request = v1.BookRequest()

        client.book(request)
        client.book(request)
        self.assertEqual(len(set(self.request_ids())), 2)

    def test_an_unknown_outcome_can_be_resolved_later(self):
        client = self.client([UNKNOWN], [BOOKED], retry_s=0)
        with self.assertRaises(OutcomeUnknown) as raised:
            client.book(v1.BookRequest())
        with self.assertRaisesRegex(ValueError, "request_id is empty"):
            client.book(v1.BookRequest(), in_doubt=True)

        client.book(v1.BookRequest(request_id=raised.exception.request_id), in_doubt=True)
        self.assertEqual(self.request_ids(), [raised.exception.request_id] * 2)
        self.assertTrue(self.attempts[1].is_in_doubt)

    def test_the_exception_says_whether_anything_may_have_changed(self):
        with self.assertRaises(Unavailable):
            self.client([NO_LEADER], retry_s=0).book(v1.BookRequest())
        with self.assertRaises(Unavailable):
            self.client([CUT], retry_s=0).quote(v1.QuoteRequest())
        with self.assertRaises(Refused):
            self.client([Status(StatusCode.RESOURCE_EXHAUSTED, "TOO_MANY_HOLDS")], [BOOKED]).book(v1.BookRequest())
        with self.assertRaises(OutcomeUnknown):
            self.client([CUT], [REVOKED]).book(v1.BookRequest())

    def test_a_node_that_is_down_does_not_hide_an_upgrade(self):
        node = Node([[Status(StatusCode.UNAVAILABLE, "UPGRADING")]], [])
        self.addCleanup(node.server.stop, None)
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        client = self.enterContext(Client([node.endpoint, f"127.0.0.1:{closed.getsockname()[1]}"], "token"))

        # The second pause exceeds the time for retries, so the last attempt is on the closed port.
        with mock.patch("millpool._transport.backoff_s", side_effect=[0, 60]):
            self.assertRaisesRegex(Unavailable, "UPGRADING: scripted", client.book, v1.BookRequest())

    def test_a_call_that_runs_out_of_time_names_attempt_s(self) -> None:
        client = self.client([SILENCE], attempt_s=0.2, retry_s=0)
        self.assertRaisesRegex(Unavailable, "DEADLINE_EXCEEDED.*attempt_s", client.quote, v1.QuoteRequest())

        with self.assertRaises(OutcomeUnknown) as raised:
            self.client([UNKNOWN], retry_s=0).book(v1.BookRequest())
        self.assertNotIn("attempt_s", str(raised.exception))

    def test_a_change_of_the_cluster_is_not_repeated_in_doubt(self):
        client = self.client([NO_LEADER], [CUT], [v1.TransferLeaderResponse()])

        with self.assertRaises(OutcomeUnknown):
            client.transfer_leader(v1.TransferLeaderRequest())
        self.assertEqual(len(self.attempts), 2)

    def test_it_pauses_as_an_overloaded_node_asks(self):
        client = self.client([Status(StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED", 7)], [BOOKED])

        with mock.patch("time.sleep") as sleep:
            client.book(v1.BookRequest())
        self.assertAlmostEqual(sleep.call_args.args[0], 7, delta=0.1)

    def test_the_feed_resumes_after_its_last_message(self):
        client = self.client(
            [v1.WatchEventsResponse(cursor="0"), CUT],
            [batch("1", "2"), Status(StatusCode.RESOURCE_EXHAUSTED, "WATCHER_TOO_SLOW", 1)],
            [batch("3"), SILENCE],
            [batch("4")],
            [Status(StatusCode.OUT_OF_RANGE, "COMPACTED")],
            retry_s=0,
        )
        events = client.events("latest")

        with mock.patch("millpool._client.SILENCE_MAX_S", 3):
            self.assertEqual([event.cursor for event in itertools.islice(events, 4)], ["1", "2", "3", "4"])
        self.assertRaises(CursorExpired, next, events)

        cursors = [v1.WatchEventsRequest.FromString(attempt.requests[0]).cursor for attempt in self.attempts]
        self.assertEqual(cursors, ["latest", "0", "2", "3", "4"])

    def test_a_feed_that_reaches_no_node_fails(self):
        self.assertRaises(Unavailable, next, self.client([CUT], retry_s=0).events())

    def test_closing_the_client_ends_its_feed(self):
        client = self.client([batch("1"), SILENCE])
        events = client.events()
        next(events)

        client.close()
        self.assertEqual(list(events), [])

    def test_an_upload_starts_again_on_the_next_node(self):
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "part.pdf")
        file.write_bytes(b"123" * 200_000)

        self.client([CUT], [v1.UploadDrawingResponse()]).upload(file)
        parts = [v1.UploadDrawingRequest.FromString(request).part for request in self.attempts[1].requests]
        self.assertEqual(b"".join(parts), file.read_bytes())

    def test_mistakes_are_named(self):
        with self.assertRaisesRegex(TypeError, "pass a v1.QuoteRequest"):
            self.client().quote(v1.Order())
        for endpoints in ("", "localhost", "localhost:0", f"https://{self.endpoints[0]}"):
            self.assertRaisesRegex(ValueError, "host:port", Client, endpoints, "token")
        for token in (" ", "令牌", "one\ntwo"):
            self.assertRaisesRegex(ValueError, "token is", Client, self.endpoints, token)
        self.assertRaisesRegex(ValueError, "no PEM certificate", Client, self.endpoints, "token", ca=__file__)

    def test_another_host_always_gets_tls(self):
        with mock.patch("millpool._channel.grpc") as library:
            Client("node1.example.org:7400", "token")

        library.secure_channel.assert_called_once()
        library.insecure_channel.assert_not_called()
