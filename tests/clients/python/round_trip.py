"""An application sends events to a running service, and receivers in three frameworks get them verified.

The client is installed. The environment names the service, a key, and a port for each receiver.
"""

import asyncio
import json
import os
import socket
import threading
import unittest
import urllib.error
import urllib.request
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from queue import Queue
from wsgiref.simple_server import WSGIRequestHandler, make_server

from pylota import AsyncPylota, BatchError, Pylota, PylotaError

SETTINGS = {"signature_versions": ["v1", "v2a"], "require_verification": True}
received = Queue()
hooks = Pylota(os.environ["PYLOTA_KEY"], url=os.environ["PYLOTA_URL"])


class Quiet(WSGIRequestHandler):
    def log_message(self, *_):
        pass


def serve(application, port):
    server = make_server("127.0.0.1", port, application, handler_class=Quiet)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def flask(secret, endpoint_id, port):
    from flask import Flask
    from pylota.flask import webhook

    app = Flask("receiver")

    @app.post("/hook")
    @webhook(secret, endpoint_id=endpoint_id)
    def take(event):
        received.put(("flask", event))

    serve(app, port)


def django(secret, endpoint_id, port):
    import django
    from django.conf import settings
    from django.core.wsgi import get_wsgi_application
    from django.urls import path
    from pylota.django import webhook

    @webhook(secret, endpoint_id=endpoint_id)
    def take(event):
        received.put(("django", event))

    settings.configure(
        ROOT_URLCONF=(path("hook", take),),
        ALLOWED_HOSTS=["127.0.0.1"],
        MIDDLEWARE=["django.middleware.csrf.CsrfViewMiddleware"],
        LOGGING_CONFIG=None,
    )
    django.setup()
    serve(get_wsgi_application(), port)


def fastapi(secret, endpoint_id, port):
    import uvicorn
    from fastapi import Depends, FastAPI
    from pylota.fastapi import webhook

    app = FastAPI()

    @app.post("/hook")
    async def take(event: dict = Depends(webhook(secret, endpoint_id=endpoint_id))):
        received.put(("fastapi", event))

    server = uvicorn.Server(uvicorn.Config(app, log_level="error"))
    server.install_signal_handlers = lambda: None
    listening = socket.create_server(("127.0.0.1", port))  # now, or the first delivery may be refused
    threading.Thread(target=lambda: asyncio.run(server.serve([listening])), daemon=True).start()


def forge(port):
    """What a receiver answers to a stranger."""
    request = urllib.request.Request(f"http://127.0.0.1:{port}/hook", b"{}", {"Content-Type": "application/json"})
    try:
        return urllib.request.urlopen(request).status, ""
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


hooks.tenants.put("customer_42", {"name": "Customer"})
schema = {"type": "object", "properties": {"amount": {"type": "number"}}, "required": ["amount"]}
hooks.event_types.put(
    "order.paid", {"description": "An order was paid.", "schema": schema, "example": {"amount": 1}}
)
ports = json.loads(os.environ["PORTS"])
frameworks = {"flask": flask, "django": django, "fastapi": fastapi}
for name, start in frameworks.items():
    url = f"http://127.0.0.1:{ports[name]}/hook"
    made = hooks.webhooks.create("customer_42", {"url": url, "events": ["order.paid"], **SETTINGS})
    rotated = hooks.webhooks.rotate_secret(made["id"], {})
    # During a rotation a delivery has four signatures, and any of the four keys verifies it.
    keys = {"flask": made["public_key"], "django": rotated["secret"], "fastapi": rotated["public_key"]}
    start(keys[name], made["id"], ports[name])
    challenged = hooks.webhooks.verify(made["id"])
    assert challenged["passed"] and received.empty(), (name, challenged)

sent = hooks.send("customer_42", "order.paid", {"amount": Decimal("42.50")}, owner="ord_1", event_id="pay_1")
assert sent["event"]["sequence"] == 1, sent
assert hooks.send("customer_42", "order.paid", {"amount": Decimal("42.50")}, "ord_1", "pay_1")["duplicate"]
events = dict(received.get(timeout=60) for _ in frameworks)
in_eu = hooks.send("customer_43", "order.paid", {"amount": 1}, channels=("eu",))
assert hooks.events.trace(in_eu["event"]["id"])["event"]["channels"] == ["eu"]
assert set(events) == set(frameworks), events
for event in events.values():
    assert event["id"] == sent["event"]["id"] and event["data"] == {"amount": 42.5}, event

for name in frameworks:
    status, text = forge(ports[name])
    assert status == 400 and "webhook-id" in text, (name, status, text)

with unittest.TestCase().assertRaises(BatchError) as rejected:
    hooks.send_batch([{"tenant": "customer_42", "type": "order.paid", "data": data} for data in ({"amount": 1}, {})])
good, wrong = rejected.exception.results
assert good["event"]["sequence"] is None and wrong["error"]["code"] == "invalid_request", (good, wrong)
link = hooks.portal("customer_42", actor={"id": 7, "name": "Noor"})
assert link["url"].startswith("https://hooks.example.com/"), "a link to the portal"
assert [hook["url"] for hook in hooks.webhooks.list("customer_42", limit=1)][-1].endswith(f"{ports['flask']}/hook")
assert "order.paid" in [row["name"] for row in hooks.event_types.list()]


class Kind(str, Enum):
    PAID = "order.paid"


async def with_python_values():
    since = datetime.now(timezone(timedelta(hours=2))) - timedelta(hours=1)
    async with AsyncPylota(os.environ["PYLOTA_KEY"], url=os.environ["PYLOTA_URL"]) as client:
        await asyncio.gather(*(client.send(44, Kind.PAID, {"amount": n, "at": since}, 7, n) for n in range(12)))
        assert len([event async for event in client.events.list(44, type=Kind.PAID, since=since, limit=5)]) == 12
        assert (await client.event_types.list(include_archived=True).page())["data"]
        with unittest.TestCase().assertRaisesRegex(PylotaError, "since"):
            await client.events.list(44, since=since.replace(tzinfo=None)).page()
        assert (await client.portal(44))["url"]
        assert await client.webhooks.delete(made["id"]) is None


asyncio.run(with_python_values())
print("all received")
