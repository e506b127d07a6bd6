"""The client against one real coordinator."""

import hashlib
import os
import sys
import time
import unittest
from contextlib import ExitStack
from subprocess import PIPE
from unittest import mock

import grpc
import pages
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import ProtoReflectionDescriptorDatabase
from millpool import AlreadyExists, Client, Refused, Unavailable, v1
from trial import Trial


def order(reference: str, **fields) -> v1.Order:
    return v1.Order(
        reference=reference,
        quantity=20,
        material="6061-T6",
        mass_g=3000,
        size=v1.Size(x_mm=200, y_mm=120, z_mm=60),
        route=[v1.Operation(class_name="mill", setup_s=1200, run_s_per_piece=360)],
        due_s=int(time.time()) + 9 * 86400,
        **fields,
    )


class Coordinator(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.trial = Trial(cls.enterClassContext(ExitStack()), nodes=1)
        cls.buyer = cls.trial.client("buyer.token")
        cls.token = (cls.trial.folder / "buyer.token").read_text().strip()

    def test_a_repeated_reference_names_its_booking(self):
        request = v1.BookRequest(order=order("PO-1"), unique_reference=True)
        booking = self.buyer.book(request).booking

        # Even if the order could no longer be booked.
        request.order.budget_fen = 1
        with self.assertRaises(AlreadyExists) as raised:
            self.buyer.book(request)
        self.assertEqual(raised.exception.metadata["booking_id"], booking.id)

    def test_an_upload_can_be_booked(self):
        file = self.trial.folder / "法兰 图纸.pdf"
        file.write_bytes(b"%PDF-1.4\n" + os.urandom(5 << 20))

        drawing = self.buyer.upload(file)
        self.assertEqual(drawing.sha256, hashlib.sha256(file.read_bytes()).hexdigest())

        request = v1.BookRequest(order=order("PO-2", details=v1.OrderDetails(drawings=[drawing])))
        self.assertEqual(self.buyer.book(request).booking.order.details.drawings[0].name, file.name)

    def test_a_refused_upload_says_why(self):
        file = self.trial.folder / "setup.exe"
        file.write_bytes(bytes(20 << 20))

        self.assertRaisesRegex(Refused, "INVALID_FIELD.*setup.exe", self.buyer.upload, file)

    def test_a_refusal_has_its_details_and_can_be_in_chinese(self):
        with self.assertRaises(Refused) as raised:
            self.trial.client("buyer.token", language="zh").get_booking(v1.GetBookingRequest(booking_id="b999999"))

        self.assertEqual(raised.exception.metadata["value"], "b999999")
        self.assertRegex(str(raised.exception), r"^UNKNOWN_ID: .*[一-龥].* \(response 1-\S+\)$")

    def test_it_reconnects_to_its_only_node(self):
        self.trial.kill(0)
        self.assertRaises(Unavailable, self.trial.client("buyer.token", retry_s=1).who_am_i, v1.WhoAmIRequest())

        self.trial.heal()
        self.assertEqual(self.buyer.who_am_i(v1.WhoAmIRequest()).id, "bolt")

    def test_a_wrong_token_ends_the_feed(self):
        with Client(self.trial.endpoints, "wrong", ca=self.trial.ca) as client:
            self.assertRaisesRegex(Refused, "UNAUTHENTICATED", next, client.events())

    def test_files_from_windows_work(self):
        token_file = self.trial.folder / "saved.token"
        ca = self.trial.folder / "saved.pem"
        settings = self.trial.settings(str(token_file), 0) | {"MILLPOOL_CA": str(ca)}

        token_file.write_text(f"{self.token}\n", "utf-8-sig", newline="\r\n")
        ca.write_text(self.trial.ca.read_text(), "utf-8-sig", newline="\r\n")

        with mock.patch.dict(os.environ, settings, clear=True), Client.from_env() as client:
            self.assertEqual(client.who_am_i(v1.WhoAmIRequest()).id, "bolt")

    def test_a_file_that_is_not_utf8_is_refused(self):
        token_file = self.trial.folder / "utf-16.token"
        token_file.write_text(self.token, "utf-16")

        with mock.patch.dict(os.environ, self.trial.settings(str(token_file), 0), clear=True):
            self.assertRaisesRegex(ValueError, "utf-16.token' is not UTF-8 text", Client.from_env)

    def test_the_readmes_example(self):
        booking = self.buyer.book(v1.BookRequest(order=order("PO-1002"))).booking
        [code] = [block.text for block in pages.blocks("clients/python/README.md") if block.language == "python"]

        program = self.trial.spawn(sys.executable, "-c", code, env=self.trial.settings("buyer.token", 0), stdout=PIPE)
        self.assertEqual(program.stdout.read().decode(), f"{booking.id} 27000\n")

    def test_pythons_reflection_client(self):
        tls = grpc.ssl_channel_credentials(self.trial.ca.read_bytes())
        credentials = grpc.composite_channel_credentials(tls, grpc.access_token_call_credentials(self.token))

        with grpc.secure_channel(self.trial.endpoints[0], credentials, [("grpc.enable_http_proxy", 0)]) as channel:
            self.assertIn("millpool.v1.EventService", ProtoReflectionDescriptorDatabase(channel).get_services())
