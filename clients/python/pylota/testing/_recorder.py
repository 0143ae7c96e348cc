"""Recording clients. They are real clients with another transport, so they serialize exactly as in production."""

from __future__ import annotations

import json
import re
import threading
from email.message import Message
from typing import Any, Callable, Dict, List, Optional, Tuple, Type, TypeVar, Union
from urllib.parse import unquote

from .._client import AsyncPylota, Pylota
from .._transport import Answer, Request
from ._event_rules import Json, check_event, invalid, refusal
from ._sign import random_id

Client = TypeVar("Client", bound=Union[Pylota, AsyncPylota])

SENDING_ROUTE = re.compile("POST /v1(?:/tenants/([^/]+)/owners/([^/]+))?/events(/batch)?")
STATUSES = {"idempotency_conflict": 409, "event_id_conflict": 409}


class Recorder:
    """Records the events of its clients, and needs no service. `hooks` is such a client.

    It checks no schema. `portal` and every other call that sends no event raise a `PylotaError` with the code
    `needs_service`. With `parse_float=Decimal` the amounts in `sent` keep every digit.
    """

    def __init__(self, *, parse_float: Callable[[str], Any] = float) -> None:
        self._log = _EventLog(parse_float)
        self._lock = threading.Lock()
        self.hooks: Pylota = self.client(Pylota)

    def client(self, kind: Type[Client]) -> Client:
        """A recording client of this class: `AsyncPylota`, or a typed one of `types generate --client`."""
        client = new_client(kind, "pmk_test_recorder", "http://recorder.invalid")
        exchange = self._exchange_async if isinstance(client, AsyncPylota) else self._exchange
        setattr(client._runner.connections, "exchange", exchange)
        return client

    @property
    def sent(self) -> List[Json]:
        """The accepted events, oldest first, as the service would read them: after JSON, and with ids as text."""
        return list(self._log.events)

    def clear(self) -> None:
        """Forgets the events, their ids and their sequence numbers."""
        self._log = _EventLog(self._log.parse_float)

    def _exchange(self, request: Request, _deadline: float) -> Answer:
        with self._lock:
            reply = self._log.respond(request)
        status = STATUSES.get(reply["error"]["code"], 400) if "error" in reply else 200
        headers = Message()
        headers["Request-Id"] = random_id("req")
        return Answer(status, headers, json.dumps(reply).encode())

    async def _exchange_async(self, request: Request, deadline: float) -> Answer:
        return self._exchange(request, deadline)


def new_client(kind: Callable[..., Client], key: str, url: str) -> Client:
    return kind(key, url=url)


def _content_of(event: Json) -> object:
    return event["type"], _comparable(event["data"])


def _comparable(value: object) -> object:
    """In Python `True == 1`, but in JSON they differ."""
    if isinstance(value, dict):
        return {name: _comparable(member) for name, member in value.items()}
    if isinstance(value, list):
        return [_comparable(item) for item in value]
    return (bool, value) if isinstance(value, bool) else value


class _EventLog:
    """Responds to the routes that send events, with the service's deduplication and sequence numbers."""

    def __init__(self, parse_float: Callable[[str], Any]) -> None:
        self.parse_float = parse_float
        self.events: List[Json] = []
        self._by_key: Dict[str, Tuple[Request, Json]] = {}
        self._by_event_id: Dict[object, Tuple[Json, Json]] = {}
        self._sequences: Dict[object, int] = {}
        self._tenant_ids: Dict[str, str] = {}

    def respond(self, request: Request) -> Json:
        route = f"{request.method} {request.target.partition('?')[0]}"
        match = SENDING_ROUTE.fullmatch(route)
        if match is None:
            fix = "Use start_service() of pylota.testing for this test."
            return refusal("needs_service", f"Cannot call {route}: a Recorder only records events.", fix)
        key = request.headers["Idempotency-Key"]
        if key in self._by_key:
            earlier, reply = self._by_key[key]
            if earlier == request:
                return reply
            message = "Cannot accept the request: its idempotency key was used for another request."
            return refusal("idempotency_conflict", message, "Use a new key for a new request.")
        reply = self._send(json.loads(request.body or "null", parse_float=self.parse_float), *match.groups())
        if "error" not in reply:
            self._by_key[key] = request, reply
        return reply

    def _send(self, body: object, tenant: Optional[str], owner: Optional[str], batch: Optional[str]) -> Json:
        if not isinstance(body, dict):
            return invalid("body", "must be an object")
        events = body.get("events") if batch else [body]
        if not isinstance(events, list) or not events:
            return invalid("events", "must be a list of events")
        if tenant is None or owner is None:
            data = self._append_each(events, body.get("in_order", False))
            return {"data": data} if batch else data[0]
        # An owner's batch is accepted as a whole or not at all.
        ids = {"tenant": unquote(tenant), "owner": unquote(owner)}
        owned: List[Any] = [{**event, **ids} if isinstance(event, dict) else event for event in events]
        for index, event in enumerate(owned):
            if refused := check_event(event) or self._conflict(event, owned[:index]):
                return refused
        data = [self._append(event) for event in owned]
        sequence = max(one["event"]["sequence"] for one in data)
        shown = {"tenant_id": self._tenant_id(ids), "key": ids["owner"], "sequence": sequence}
        return {"owner": shown, **({"data": data} if batch else data[0])}

    def _append_each(self, events: List[Any], in_order: bool) -> List[Json]:
        blocked: List[object] = []
        results: List[Json] = []
        for event in events:
            owner = (event.get("tenant"), event["owner"]) if isinstance(event, dict) and event.get("owner") else None
            refused = check_event(event)
            if refused and in_order and owner:
                blocked.append(owner)
            elif owner in blocked:
                message = "Cannot accept the event: an earlier one of its owner was refused."
                refused = refusal("held_back", message, "Send both again.")
            refused = refused or self._conflict(event, [])
            results.append(refused or {"tenant_id": self._tenant_id(event), **self._append(event)})
        return results

    def _conflict(self, event: Json, pending: List[Json]) -> Optional[Json]:
        """`pending` holds the events before it in a batch that is not recorded yet."""
        event_id = event.get("event_id")
        recorded = self._by_event_id.get(((self._tenant_id(event), event.get("owner")), event_id))
        earlier = [recorded[1]] if recorded else [one for one in pending if one.get("event_id") == event_id]
        first = earlier[0] if earlier else None
        if event_id is None or first is None or _content_of(first) == _content_of(event):
            return None
        differs = "other data" if first["type"] == event["type"] else f"the type {first['type']}"
        message = f"Cannot accept the event: its event_id belongs to an event with {differs}."
        fix = "Give each event an event_id of its own, and repeat an event with the same type and data."
        return refusal("event_id_conflict", message, fix)

    def _append(self, sent: Json) -> Json:
        sent = {name: value for name, value in sent.items() if value is not None or name == "data"}
        owner, event_id = (self._tenant_id(sent), sent.get("owner")), sent.get("event_id")
        if (owner, event_id) in self._by_event_id:
            return {"event": self._by_event_id[owner, event_id][0], "duplicate": True}
        if "owner" in sent:
            self._sequences[owner] = self._sequences.get(owner, 0) + 1
        event = dict(id=random_id("evt"), event_id=event_id, type=sent["type"], sequence=self._sequences.get(owner))
        if event_id is not None:
            self._by_event_id[owner, event_id] = event, sent
        self.events.append(sent)
        return {"event": event, "duplicate": False}

    def _tenant_id(self, event: Json) -> str:
        name = event.get("tenant") or ""
        return self._tenant_ids.setdefault(name, name if name.startswith("ten_") else random_id("ten"))
