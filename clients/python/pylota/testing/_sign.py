"""Signs a request as the service does (Standard Webhooks, `v1`)."""

from __future__ import annotations

import base64
import hmac
import secrets
import time
from datetime import datetime, timezone
from typing import Any, Dict, Mapping, NamedTuple, Optional, Union

from .._json import to_json
from .._signatures import _parse_key

API_VERSION = "2026-10-01"
TENANT_ID = "ten_" + "0" * 26


class SignedRequest(NamedTuple):
    headers: Dict[str, str]
    body: bytes


def sign(
    secret: str,
    event: Union[Mapping[str, Any], str, bytes],
    *,
    id: Optional[str] = None,
    timestamp: Union[datetime, float, None] = None,
) -> SignedRequest:
    """Builds the request that the service would send, for a receiver's tests.

    `event` has `type`, `data` and any other field of the envelope, such as `test`. Text or bytes are the exact body.
    `id` is the `webhook-id`. `timestamp` is a datetime or Unix seconds, and now by default.
    """
    if not str(secret).startswith("whsec_"):
        raise ValueError("Cannot sign without a signing secret (whsec_…). Pass the one that the receiver uses.")
    if isinstance(timestamp, datetime):
        timestamp = timestamp.timestamp()
    seconds = int(time.time() if timestamp is None else timestamp)
    if isinstance(event, (str, bytes)):
        id = id or random_id("evt")
        body = event.encode() if isinstance(event, str) else event
    elif isinstance(event, Mapping) and "type" in event and "data" in event:
        id = id or str(event.get("id") or random_id("evt"))
        envelope = {
            "id": id,
            "type": event["type"],
            "api_version": API_VERSION,
            "occurred_at": datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.000Z"),
            "tenant_id": TENANT_ID,
            "identity_id": None,
            "owner": None,
            "sequence": None,
        }
        body = to_json({**envelope, **event}).encode()
    else:
        raise TypeError('Cannot sign this event: pass {"type": …, "data": …}, or the exact body as text or bytes.')
    mac = hmac.digest(_parse_key(secret)[1], f"{id}.{seconds}.".encode() + body, "sha256")
    headers = {
        "content-type": "application/json",
        "webhook-id": id,
        "webhook-timestamp": str(seconds),
        "webhook-signature": "v1," + base64.b64encode(mac).decode(),
    }
    if isinstance(event, Mapping) and event.get("test") is True:
        headers["webhook-test"] = "true"
    return SignedRequest(headers, body)


def random_id(prefix: str) -> str:
    """An id in the service's format: a prefix and a ULID."""
    return f"{prefix}_00{secrets.token_hex(12).upper()}"
