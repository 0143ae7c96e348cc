"""The service's rules for an event's fields, as far as they do not depend on what it has stored."""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, Optional, Tuple

from .._generated.fields import RESERVED_HEADERS
from .._json import to_json

Json = Dict[str, Any]

MAX_ID_BYTES = 256
MAX_CHANNELS = 10
MAX_HEADER_CHARS = 8_192
MAX_CONTENT_BYTES = 524_086
"""Of data and type together: 512 KiB, less the envelope's other fields."""
TENANT = r"ten_[0-7][0-9A-HJKMNP-TV-Z]{25}|(?!ten_|\.\.?$).+"
ID_RULE = f"must be 1 to {MAX_ID_BYTES} bytes of UTF-8 without control characters"


def _matches(value: object, pattern: str) -> bool:
    return isinstance(value, str) and re.fullmatch(pattern, value, re.ASCII) is not None


def _is_key(value: Any) -> bool:
    return _matches(value, r"[^\ud800-\udfff]+") and len(value.encode()) <= MAX_ID_BYTES


def _is_id(value: object) -> bool:
    return _is_key(value) and _matches(value, r"[^\x00-\x1f\x7f-\x9f]+")


def _are_channels(names: object) -> bool:
    if not isinstance(names, list):
        return False
    return len(names) <= MAX_CHANNELS and all(_matches(name, r"[\w.:+-]{1,128}") for name in names)


FIELDS: Dict[str, Tuple[Callable[[Any], bool], str]] = {
    "tenant": (lambda name: _is_id(name) and _matches(name, TENANT), f"{ID_RULE}. Only a ULID may follow ten_"),
    "type": (lambda name: _matches(name, r"[\w.:/-]{1,256}"), "must be up to 256 letters, digits and . _ - : /"),
    "data": (lambda _: True, ""),
    "owner": (_is_key, f"must be 1 to {MAX_ID_BYTES} bytes of UTF-8"),
    "event_id": (_is_id, ID_RULE),
    "channels": (_are_channels, f"must be a list of up to {MAX_CHANNELS} names of letters, digits and - _ . : +"),
    "headers": (lambda given: isinstance(given, dict) and len(given) <= 20, "must be an object of up to 20 headers"),
    "versions": (lambda given: isinstance(given, dict) and len(given) <= 50, "must be an object of up to 50 forms"),
    "priority": (lambda given: given in ("low", "normal"), "must be one of low, normal"),
}


def refusal(code: str, message: str, fix: str, **details: object) -> Json:
    """The body of an error response."""
    return {"error": dict(code=code, message=message, fix=fix, retryable=False, details=details, request_id=None)}


def invalid(path: str, message: str) -> Json:
    text = f"Cannot accept the request: {path}: {message}."
    return refusal("invalid_request", text, "Correct it and send it again.", errors=[dict(path=path, message=message)])


def check_event(event: object) -> Optional[Json]:
    """Returns the refusal, or None for a valid event."""
    if not isinstance(event, dict):
        return invalid("body", "must be an object")
    for name in ("type", "data"):
        if name not in event:
            return invalid(name, "is required")
    for name, value in event.items():
        if name not in FIELDS:
            return invalid(name, f"is not one of {', '.join(FIELDS)}")
        is_valid, rule = FIELDS[name]
        if (value is not None or name == "type") and not is_valid(value):
            return invalid(name, rule)
    counted = f'{event["type"]}"owner":{to_json(event.get("owner"))},{to_json(event["data"])}'
    room = MAX_CONTENT_BYTES - len(counted.encode(errors="replace"))
    if room >= 0:
        return _check_extras(event.get("headers") or {}, event.get("versions") or {}, room)
    return invalid("data", f"must be at most {MAX_CONTENT_BYTES} bytes, together with the type and the owner")


def _check_extras(headers: Json, versions: Json, room: int) -> Optional[Json]:
    for i, (name, value) in enumerate(headers.items()):
        path = f"headers.{name}"
        if not _matches(name, r"[A-Za-z][\w.-]{0,63}"):
            return invalid(path, "is not a valid name")
        if re.match(RESERVED_HEADERS, name.lower()):
            return invalid(path, "is reserved")
        if name.lower() in map(str.lower, list(headers)[:i]):
            return invalid(path, "is given twice")
        if not _matches(value, "[!-~]([ -~]{0,4094}[!-~])?"):
            return invalid(path, "must be a string of 1 to 4096 visible ASCII characters, without a space at an end")
    if sum(len(name + value) for name, value in headers.items()) > MAX_HEADER_CHARS:
        return invalid("headers", f"must be at most {MAX_HEADER_CHARS} characters in all")
    for name in versions:
        if not _matches(name, r"[A-Za-z0-9][\w.-]{0,31}"):
            return invalid(f"versions.{name}", "is not a valid name")
    # The service stores a list of the versions with them.
    size = len(to_json([headers, versions]).encode(errors="replace")) + 30 + 10 * len(versions)
    if (headers or versions) and size > room:
        return invalid("versions" if versions else "headers", f"must fit into the {room} bytes that the data leaves")
    return None
