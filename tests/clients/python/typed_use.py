"""For the type checkers. Exactly the lines that end in "wrong" are errors."""

from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from enum import Enum
from http.server import BaseHTTPRequestHandler
from uuid import UUID

import attrs
import django.db
import django.http
import events
import fastapi
import flask
import pydantic

import pylota
from pylota.testing import Outbox, Recorder, start_async_service, start_service
from pylota.types import Endpoint, EndpointUpdate


class Kind(str, Enum):
    PAID = "order.paid"


class Order(pydantic.BaseModel):
    pass


@dataclass
class Line:
    pass


@attrs.define
class Point:
    pass


def send(hooks: events.Pylota, paid: events.OrderPaid, card: events.Card, id: UUID, at: datetime) -> None:
    hooks.send(42, "order.paid", {"order_id": id, "amount": Decimal(1), "at": at}, id, channels={"eu"})
    hooks.send(None, "order.paid", {"order_id": "a", "method": {"kind": "bank", "iban": "DE"}, "earlier": (card,)})
    hooks.send("a", "order.paid", paid)
    hooks.send("a", "order.paid", Order())
    hooks.send("a", "order.paid", Line())
    hooks.send("a", "order.paid", Point())
    hooks.send("a", "order.paid", pylota.RawJSON("{}"))
    hooks.send("a", Kind.PAID, paid)
    hooks.send("a", "anything", [1])
    hooks.send("a", "order.payed", paid)  # wrong
    hooks.send("a", "order.paid", {"order_id": "a", "amuont": 1})  # wrong
    hooks.send("a", "order.paid", {"order_id": "a", "amount": "1"})  # wrong
    hooks.send("a", "order.paid", {"order_id": "a", "method": {"kind": "card", "iban": "DE"}})  # wrong
    hooks.send("a", "order.paid", {})  # wrong
    hooks.send("a", "order.paid", Order().model_dump_json())  # wrong
    hooks.send("a", "order.paid", paid, channels="eu")  # wrong
    print(hooks.send("a", "order.paid", paid)["event"]["idd"])  # wrong
    hooks.send_batch([{"type": "order.payed", "data": paid}])  # wrong
    try:
        print(hooks.send_batch([{"tenant": 1, "type": "order.paid", "data": {"order_id": id}}])[0]["event"]["id"])
    except pylota.BatchError as error:
        for result in error.results:
            print(result["error"]["fix"] if "error" in result else result["event"]["id"])
    manage(hooks, at)


def manage(hooks: pylota.Pylota, at: datetime) -> Endpoint:
    created = hooks.webhooks.create(42, {"url": "https://example.com", "events": [Kind.PAID]})
    change: EndpointUpdate = {"auth": {"type": "bearer", "token": created["secret"]}, "filter": None}
    hooks.webhooks.update(created["id"], change)
    print(hooks.events.list(42, type=Kind.PAID, since=at).page()["data"][0]["id"])
    hooks.webhooks.create("a", {"ulr": "https://example.com", "events": ["*"]})  # wrong
    hooks.webhooks.update("a", {"descripton": "a"})  # wrong
    hooks.webhooks.update("a", {"events": "order.paid"})  # wrong
    hooks.deliveries.list("a", status=404)  # wrong
    print(created["secrte"])  # wrong
    print(hooks.portal("a")["link"])  # wrong
    print([endpoint["uri"] for endpoint in hooks.webhooks.list("a")])  # wrong
    return created


async def send_async() -> None:
    async with events.AsyncPylota("key", url="https://example.com") as hooks:
        print((await hooks.send("a", "order.paid", {"order_id": "a"}))["duplicate"])
        await hooks.send("a", "order.payed", {"order_id": "a"})  # wrong
        hooks.send("a", "order.paid", {"order_id": "a"})  # wrong
        print((await hooks.tenants.get("a"))["nmae"])  # wrong
        print([endpoint["uri"] async for endpoint in hooks.webhooks.list("a")])  # wrong


def receive(a: django.http.HttpRequest, b: fastapi.Request, c: BaseHTTPRequestHandler) -> None:
    print(pylota.verify("", a.headers, b""), pylota.verify("", b.headers, b""), pylota.verify("", c.headers, b""))
    event: events.WebhookEvent = pylota.verify("", flask.request.headers, flask.request.get_data())
    if event["type"] == "order.paid":
        print(event["data"]["order_id"].upper())
        print(event["data"]["order"])  # wrong


async def kit() -> events.AsyncPylota:
    Recorder().client(events.Pylota).send("a", "order.payed", {"order_id": "a"})  # wrong
    with start_service() as service:
        print(service.wait_for(events.OrderPaidEvent)["data"]["order_id"].upper())
        print(service.wait_for(events.OrderPaidEvent)["data"]["order"])  # wrong
    async with start_async_service() as other:
        print((await other.wait_for(events.OrderPaidEvent))["data"]["order"])  # wrong
    return Recorder().client(events.AsyncPylota)


def outbox() -> str:
    print(Outbox(django.db.connection, parse_float=Decimal).events()[0]["data"])
    pylota.emit(django.db.connection, tenant=42, type="order.paid", data={}, channels="eu")  # wrong
    pylota.emit(django.db.connection, 42, "order-1", "order.paid", {})  # wrong
    return pylota.emit(django.db.connection, tenant=42, type=Kind.PAID, data=Order(), channels=[7])
