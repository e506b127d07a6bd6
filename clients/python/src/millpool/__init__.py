"""Client for Millpool's gRPC API. `v1` has the generated messages and enums."""

from millpool import v1
from millpool._client import Client
from millpool._errors import AlreadyExists, CursorExpired, Error, OutcomeUnknown, Refused, Unavailable, WrongStatus

__all__ = ["AlreadyExists", "Client", "CursorExpired", "Error", "OutcomeUnknown", "Refused", "Unavailable", "WrongStatus", "v1"]
