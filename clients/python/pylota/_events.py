"""Sends events for both clients: one at a time, or any number in batches that the service accepts."""

from __future__ import annotations

import json
import time
from typing import Any, Dict, Iterable, Iterator, List, Mapping, Optional, TypedDict, Union, final

from ._arguments import request_fields
from ._core import Service
from ._errors import PylotaError
from ._json import to_json
from ._steps import Steps
from ._warnings import warn_caller
from .inputs import Id, Items, Text

MAX_BATCH = 1_000
MAX_BATCH_BYTES = 1_000_000
"""What the service takes in one request."""

MAX_BLOCKING_S = 0.01
"""While it encodes a batch, the client lets other tasks run this often."""


class EventOptions(TypedDict, total=False):
    """The optional fields of an event in a batch."""

    tenant: Optional[Id]
    owner: Optional[Id]
    event_id: Optional[Id]
    channels: Optional[Items[Id]]
    headers: Optional[Mapping[Any, Text]]
    versions: Optional[Mapping[Any, Any]]
    priority: Optional[Text]


class NewEvent(EventOptions):
    type: Text
    data: Any


class AcceptedEvent(TypedDict):
    id: str
    event_id: Optional[str]
    type: str
    sequence: Optional[int]


class EventWarning(TypedDict):
    path: str
    message: str


class _Warned(TypedDict, total=False):
    warnings: List[EventWarning]
    """Such as a payload version whose form is missing. Each is also logged once. Absent: none."""


@final  # lets `"error" in result` narrow the type
class Accepted(_Warned):
    tenant_id: str
    event: AcceptedEvent
    duplicate: bool


class Refusal(TypedDict):
    code: str
    message: str
    fix: str
    retryable: bool
    details: Dict[str, Any]


@final
class Refused(TypedDict):
    error: Refusal


BatchResult = Union[Accepted, Refused]


def send(service: Service, idempotency_key: Optional[Id], **event: object) -> Steps[Accepted]:
    body = _event_text(event)
    result: Accepted = yield from service.call("POST", ("v1", "events"), body=body, idempotency_key=idempotency_key)
    if not isinstance(result, dict) or "event" not in result:
        warn_caller("The response to send() names no event, so the event may be lost. Check the client's url.")
    return result


def send_batch(service: Service, events: Iterable[object]) -> Steps[List[BatchResult]]:
    if isinstance(events, (Mapping, str)):
        warn_caller(f"send_batch() finds no events in a {type(events).__name__}. Pass a list of events.")
    written: List[Union[str, Refused]] = []
    resumed = time.monotonic()
    for event in events:
        written.append(_text_or_refusal(event))
        if time.monotonic() - resumed >= MAX_BLOCKING_S:
            yield 0
            resumed = time.monotonic()
    texts = [one for one in written if isinstance(one, str)]
    results = yield from _send_all(service, texts)
    if len(texts) == len(written):
        return results
    remaining = iter(results)
    return [next(remaining) if isinstance(one, str) else one for one in written]


def _send_all(service: Service, texts: List[str]) -> Steps[List[BatchResult]]:
    results: List[BatchResult] = []
    for batch in _batches(texts):
        try:
            results += yield from _send_texts(service, batch, time.monotonic() + service.total_timeout)
        except PylotaError as error:
            if not results:
                raise
            # Earlier events are accepted, and their results must not be lost.
            results += [_refusal(error)] * (len(texts) - len(results))
            break
    return results


def _send_texts(service: Service, texts: List[str], end: float) -> Steps[List[Any]]:
    """Sends the events of one request. Those over their tenant's rate limit are sent again, until `end`."""
    response = yield from service.call("POST", ("v1", "events", "batch"), body=f'{{"events":[{",".join(texts)}]}}')
    results: List[Any] = response["data"]
    early = [i for i, result in enumerate(results) if result.get("error", {}).get("code") == "rate_limited"]
    wait = max((results[i]["error"]["details"]["retry_after_seconds"] for i in early), default=0)
    if not early or time.monotonic() + wait >= end:
        return results
    yield wait
    try:
        again = yield from _send_texts(service, [texts[i] for i in early], end)
    except PylotaError as error:
        again = [_refusal(error)] * len(early)
    for i, result in zip(early, again):
        results[i] = result
    return results


def _refusal(error: PylotaError) -> Refused:
    return {
        "error": Refusal(
            code=error.code, message=error.message, fix=error.fix, retryable=error.retryable, details=error.details
        )
    }


def _event_text(event: object) -> str:
    fields = request_fields(event)
    if not isinstance(fields, dict):
        return to_json(fields)
    forms = {"data": fields.get("data")}
    if isinstance(fields.get("versions"), Mapping):
        forms.update((f"versions.{name}", form) for name, form in fields["versions"].items())
    for path, form in forms.items():
        if _is_json_text(form):
            # A string is valid data, so this cannot be an error.
            warn_caller(
                f"{path} is JSON text, so receivers get one quoted string. "
                "Pass the dict or the model itself, or pylota.RawJSON(text)."
            )
    # `data` may well be None.
    return to_json({name: value for name, value in fields.items() if value is not None or name == "data"})


def _is_json_text(data: object) -> bool:
    try:
        return isinstance(data, str) and isinstance(json.loads(str(data)), (dict, list))
    except (ValueError, RecursionError):
        return False


def _text_or_refusal(event: object) -> Union[str, Refused]:
    """An event that cannot be sent is refused here, so that it stops no other."""
    try:
        text = _event_text(event)
    except (TypeError, ValueError, RecursionError) as error:
        return _refusal(PylotaError("invalid_request", str(error), "Correct the event and send it again."))
    if len(text.encode("utf-8", "replace")) <= MAX_BATCH_BYTES:
        return text
    message = f"Cannot send the event: it is over {MAX_BATCH_BYTES} bytes."
    fix = "Send a smaller event: put the content elsewhere and refer to it."
    return _refusal(PylotaError("payload_too_large", message, fix))


def _batches(texts: Iterable[str]) -> Iterator[List[str]]:
    """Events in requests that the service takes."""
    batch: List[str] = []
    size = 0
    for text in texts:
        more = len(text.encode("utf-8", "replace")) + 1
        if len(batch) == MAX_BATCH or (batch and size + more > MAX_BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(text)
        size += more
    if batch:
        yield batch
