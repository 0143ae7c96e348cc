"""Verifies a webhook (Standard Webhooks): the endpoint's key signed this very body, and lately."""

from __future__ import annotations

import json
import re
import time
from typing import Any, Callable, Dict, Iterable, Optional, Protocol, Tuple, Union

from ._errors import VerificationError
from ._signatures import challenge_response, signature_check

TOLERANCE_S = 300
"""How far the sender's clock and this one may differ, as Standard Webhooks says."""

_DAY_S = 86_400
_ENVELOPE_FIELDS = {"api_version", "occurred_at"}
_NAMES = ("webhook-id", "webhook-timestamp", "webhook-signature")
_SVIX_NAMES = ("svix-id", "svix-timestamp", "svix-signature")


class Headers(Protocol):
    """A dict, or a framework's headers. Those of Flask and `http.server` are not a `Mapping`."""

    def items(self) -> Iterable[Tuple[str, Any]]: ...


def verify(
    secret: str,
    headers: Headers,
    body: Union[bytes, str],
    *,
    parse_float: Callable[[str], Any] = float,
    endpoint_id: Optional[str] = None,
    tolerance_seconds: float = TOLERANCE_S,
) -> Any:
    """Returns the event: a dict with `id`, `type`, `data` and more.

    At an endpoint with `body: "data"` it is the data alone, and the header `webhook-event-type` names the type.
    It also returns test events, so check the field `test`, or the header `webhook-test` of any other body.

    `secret` is the endpoint's signing secret (`whsec_…`, checks `v1`) or its public key (`whpk_…`, checks `v1a`).
    With `endpoint_id`, your endpoint's id (`whk_…`), a public key checks `v2a` instead.
    `headers` are those of the request, `body` is its raw body. With `parse_float=Decimal` amounts keep every digit.
    `tolerance_seconds` is how far the signature's time may be from now. A message from a queue or a bucket needs more.

    Raises VerificationError. Raises ImportError for a public key if the package `cryptography` is not installed.
    """
    check = signature_check(secret, endpoint_id)
    raw = _raw(body)
    message_id, timestamp, signatures = _signed_headers(headers)
    _check_tolerance(tolerance_seconds)
    _check_time(timestamp, tolerance_seconds)

    check(signatures, f"{message_id}.{timestamp}.".encode() + raw)
    try:
        return json.loads(raw, parse_float=parse_float)
    except ValueError as error:
        if parse_float is not float and not isinstance(error, (json.JSONDecodeError, UnicodeDecodeError)):
            raise  # `parse_float` is at fault, not the body
        raise VerificationError("not_json", "the signature is valid, but the body is not JSON.") from None


def challenge_headers(secret: str, headers: Headers, endpoint_id: Optional[str]) -> Dict[str, str]:
    """For the adapters: the response headers for a challenge. Empty for any other request."""
    challenge = _by_name(headers).get("webhook-challenge")
    if not challenge:
        return {}
    return {"webhook-challenge-response": challenge_response(secret, challenge, endpoint_id=endpoint_id)}


def is_test(headers: Headers, body: Any) -> bool:
    """For the adapters: whether a verified request is a test. Only the envelope's field `test` has that meaning."""
    given = _by_name(headers)
    is_envelope = "webhook-event-type" not in given and isinstance(body, dict) and _ENVELOPE_FIELDS <= body.keys()
    return given.get("webhook-test") == "true" or (is_envelope and body.get("test") is True)


def _raw(body: Any) -> bytes:
    """The exact bytes. What a framework parsed has lost them."""
    if isinstance(body, str):
        return body.encode()
    if isinstance(body, (bytes, bytearray, memoryview)):
        return bytes(body)
    raise VerificationError(
        "parsed_body",
        f"the body is a {type(body).__name__}, and the signature is over its exact bytes. Pass the raw bytes: "
        "request.get_data() in Flask, request.body in Django, await request.body() in FastAPI.",
    )


def _by_name(headers: Headers) -> Dict[str, str]:
    return {name.lower(): value for name, value in headers.items()}


def _signed_headers(headers: Headers) -> Tuple[str, ...]:
    given = _by_name(headers)
    missing = [name for name in _NAMES if not given.get(name)]
    if missing and all(given.get(name) for name in _SVIX_NAMES):
        return tuple(given[name] for name in _SVIX_NAMES)
    if missing:
        raise VerificationError(
            "missing_header",
            f"{', '.join(missing)} missing. Pass all headers of the request. "
            "If they are all there, no webhook service sent it.",
        )
    return tuple(given[name] for name in _NAMES)


def _check_tolerance(seconds: float) -> None:
    try:
        if not seconds >= 0:
            raise ValueError("tolerance_seconds must be a number of seconds.")
    except TypeError:
        raise TypeError(f"tolerance_seconds must be a number of seconds, not a {type(seconds).__name__}.") from None
    if isinstance(seconds, bool):
        raise TypeError("tolerance_seconds must be a number of seconds, not a bool.")
    if seconds < 365 * _DAY_S and seconds % 10_000 == 0 and seconds % _DAY_S != 0:
        raise ValueError(
            f"Cannot verify the webhook: the option tolerance_seconds is {seconds}, which looks like milliseconds. "
            f"Did you mean {seconds // 1000}? "
            f"To admit signatures that are {seconds // 3600} hours old, pass {seconds + 1}."
        )


def _check_time(timestamp: str, tolerance: float) -> None:
    if not re.fullmatch("[0-9]{1,12}", timestamp):
        raise VerificationError("malformed_timestamp", "webhook-timestamp is not Unix seconds.")
    age = int(time.time()) - int(timestamp)
    if age > tolerance:
        raise VerificationError("too_old", f"it was signed {age} s ago. {tolerance} s are allowed.")
    if -age > tolerance:
        raise VerificationError(
            "too_new", f"it was signed {-age} s ahead of this machine's clock. Is the clock right?"
        )
