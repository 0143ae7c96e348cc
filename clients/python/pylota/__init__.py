"""Sends events to a Pylota service, and verifies the webhooks that it sends."""

from ._client import AsyncPylota, Pylota
from ._emit import emit
from ._errors import PylotaError, VerificationError
from ._events import Accepted, BatchError, BatchResult, EventOptions, NewEvent, Refused
from ._generated.version import VERSION
from ._json import to_json
from ._pages import AsyncPages, Pages
from ._signatures import challenge_response
from ._verify import verify
from .inputs import RawJSON

__all__ = [
    "Accepted",
    "AsyncPages",
    "AsyncPylota",
    "BatchError",
    "BatchResult",
    "EventOptions",
    "NewEvent",
    "Pages",
    "Pylota",
    "PylotaError",
    "RawJSON",
    "Refused",
    "VerificationError",
    "challenge_response",
    "emit",
    "to_json",
    "verify",
]
__version__ = VERSION
