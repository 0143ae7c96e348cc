"""Sends events for both clients: one at a time, or any number in batches that the service accepts."""

from __future__ import annotations

import time
from typing import Any, Dict, Iterable, Iterator, List, Mapping, Optional, Sequence, TypedDict, Union, cast, final

from ._arguments import request_fields
from ._core import Service
from ._errors import PylotaError
from ._json import to_json
from ._steps import Steps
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


class BatchError(PylotaError):
    """A batch had rejected events. Its `code` is `events_rejected`.

    It is `retryable` only if every event is, because sending the whole batch again would repeat the accepted ones.
    """

    @property
    def results(self) -> List[BatchResult]:
        """One for each event, in order. That of a rejected event has an `error`."""
        return cast("List[BatchResult]", self.details["results"])


def refuse_rejected(results: Sequence[Any]) -> None:
    errors = {i: result["error"] for i, result in enumerate(results) if "error" in result}
    if not errors:
        return
    index, first = next(iter(errors.items()))
    raise BatchError(
        "events_rejected",
        f"Cannot send {len(errors)} of {len(results)} events. "
        f"The first is at index {index}: {first['message']} {first['fix']}",
        "The error's results say which events were accepted. Send only the others again.",
        details={"results": results},
        retryable=len(errors) == len(results) and all(error["retryable"] for error in errors.values()),
    )


def call_route(service: Service, method: str, path: Sequence[object], **request: Any) -> Steps[Any]:
    """For the generated methods, so that `events.create_batch` raises as `send_batch` does."""
    result = yield from service.call(method, path, **request)
    if method == "POST" and path[-1] == "batch":
        refuse_rejected(result["data"])
    return result


def send(service: Service, idempotency_key: Optional[Id], **event: object) -> Steps[Accepted]:
    body = _event_text(event)
    result: Accepted = yield from service.call("POST", ("v1", "events"), body=body, idempotency_key=idempotency_key)
    return result


def send_batch(service: Service, events: Iterable[object]) -> Steps[List[Accepted]]:
    if isinstance(events, (Mapping, str)):
        raise TypeError(f"Cannot call send_batch(): its argument is a {type(events).__name__}. Pass a list of events.")
    written: List[Union[str, Refused]] = []
    resumed = time.monotonic()
    for event in events:
        written.append(_text_or_refusal(event))
        if time.monotonic() - resumed >= MAX_BLOCKING_S:
            yield 0
            resumed = time.monotonic()
    texts = [one for one in written if isinstance(one, str)]
    remaining = iter((yield from _send_all(service, texts)))
    results = [next(remaining) if isinstance(one, str) else one for one in written]
    refuse_rejected(results)
    return cast("List[Accepted]", results)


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
    # `data` may well be None.
    return to_json({name: value for name, value in fields.items() if value is not None or name == "data"})


def _text_or_refusal(event: object) -> Union[str, Refused]:
    """An event that cannot be sent is refused here, so that it stops no other."""
    try:
        text = _event_text(event)
    except (TypeError, ValueError, RecursionError) as error:
        return _refusal(PylotaError("invalid_request", str(error), "Correct the event and send it again."))
    if len(text.encode()) <= MAX_BATCH_BYTES:
        return text
    message = f"Cannot send the event: it is over {MAX_BATCH_BYTES} bytes."
    fix = "Send a smaller event: put the content elsewhere and refer to it."
    return _refusal(PylotaError("payload_too_large", message, fix))


def _batches(texts: Iterable[str]) -> Iterator[List[str]]:
    """Events in requests that the service takes."""
    batch: List[str] = []
    size = 0
    for text in texts:
        more = len(text.encode()) + 1
        if len(batch) == MAX_BATCH or (batch and size + more > MAX_BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(text)
        size += more
    if batch:
        yield batch
