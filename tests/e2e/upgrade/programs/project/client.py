"""Uses each function and class of the Python client as the manual teaches. The next release must run it."""

import asyncio
import os
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import TestCase
from uuid import uuid4

import events
import fastapi
import flask
import psycopg
from django.conf import settings
from django.test import RequestFactory
from events import ParcelSent, WebhookEvent
from fastapi.testclient import TestClient

from pylota import AsyncPages, AsyncPylota, BatchError, Pages, Pylota, PylotaError, RawJSON, VerificationError
from pylota import challenge_response, emit, inputs, to_json, types, verify
from pylota.django import webhook as for_django
from pylota.fastapi import webhook as for_fastapi
from pylota.flask import webhook as for_flask
from pylota.inputs import RawJSON as InputJSON
from pylota.testing import AsyncRunningService, Outbox, Recorder, RunningService, SignedRequest
from pylota.testing import sign, start_async_service, start_service

KEY, URL, PORT = os.environ["PYLOTA_KEY"], os.environ["PYLOTA_URL"], int(os.environ["RECEIVER_PORT"])
hooks, tenant = Pylota(KEY, url=URL, timeout=60, retries=0), str(uuid4())
hooks.tenants.put(tenant, {"name": "Acme"})
settings.configure()


def round_trip(data: ParcelSent) -> None:
    """Sends the data, and receives it in each way."""
    requests: list[tuple[dict[str, str], bytes]] = []

    class Receiver(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            requests.append((dict(self.headers), self.rfile.read(int(self.headers["content-length"]))))
            self.send_response(204)
            self.end_headers()

    endpoint = hooks.webhooks.create(tenant, {"url": f"http://127.0.0.1:{PORT}", "events": ["parcel.sent"]})
    with HTTPServer(("127.0.0.1", PORT), Receiver) as server:
        assert not hooks.send(tenant, "parcel.sent", data, "parcel-1")["duplicate"]
        server.handle_request()
    (headers, body), secret = requests[0], endpoint["secret"]
    received: list[WebhookEvent] = [verify(secret, headers, body)]
    TestCase().assertRaises(VerificationError, verify, secret, headers, "{}")

    def view(event: WebhookEvent = fastapi.Depends(for_fastapi(secret))) -> None:
        received.append(event)

    flask_app, fastapi_app = flask.Flask(__name__), fastapi.FastAPI()
    flask_app.post("/")(for_flask(secret)(view))
    fastapi_app.post("/", status_code=204)(view)
    assert flask_app.test_client().post("/", data=body, headers=headers).status_code == 204
    assert TestClient(fastapi_app).post("/", content=body, headers=headers).status_code == 204
    request = RequestFactory().post("/", body, "application/json", headers=headers)
    assert for_django(secret)(view)(request).status_code == 204
    assert [event["data"] for event in received] == [data] * 4

    hooks.webhooks.delete(endpoint["id"])
    TestCase().assertRaises(PylotaError, hooks.webhooks.get, endpoint["id"])


data = events.ParcelSent(recipient=events.Person(name="Ada"), route=events.Stop(city="Oslo"))
round_trip(data)

key: types.ApiKeyCreate = {"name": "viewer", "level": "platform", "role": "viewer"}
assert hooks.keys.create(key)["role"] == "viewer"
tenants: Pages[types.Tenant, types.TenantList] = hooks.tenants.list(limit=1)
assert tenants.page()["data"][0]["id"] == hooks.tenants.get(tenant)["id"]
assert to_json([RawJSON("1"), InputJSON("2")]) == "[1,2]"

secret = "whsec_" + "c2Vj" * 8
request: SignedRequest = sign(secret, {"type": "parcel.sent", "data": data})
assert verify(secret, request.headers, request.body, tolerance_seconds=600)["data"] == data
assert challenge_response(secret, "a" * 32) != challenge_response(secret, "b" * 32)

recorder = Recorder()
tons: inputs.Number = Decimal("2.5")
shipped = events.ParcelSentInput(recipient=data["recipient"], carrier=events.ShipInput(tons=tons))
recorder.client(events.Pylota).send_batch([{"tenant": 7, "type": "parcel.sent", "data": shipped}])
assert recorder.sent[0]["data"]["carrier"] == {"tons": 2.5}

service: RunningService
with start_service(types="event-types.yaml", command="./pylota-webhooks") as service:
    service.client(events.Pylota).send(7, "parcel.sent", data)
    assert service.wait_for(events.ParcelSentEvent, tenant=7, timeout=60)["data"] == data

assert not hooks.send(tenant, "parcel.sent", data, priority="low")["duplicate"]
TestCase().assertRaises(BatchError, hooks.send_batch, [{"tenant": tenant, "type": "parcel.sent", "data": {}}])

with psycopg.connect(os.environ["DATABASE_URL"]) as db:
    outbox = Outbox(db)
    outbox.install()
    outbox.clear()
    db.commit()
    for end in (db.rollback, db.commit):
        db.execute("select 1")
        emit(db, tenant=tenant, type="parcel.sent", data=data, owner=end.__name__, priority="low")
        end()
    assert [(event["owner"], event["data"]) for event in outbox.events()] == [("commit", data)]


async def main() -> None:
    async with AsyncPylota(KEY, url=URL) as client:
        pages: AsyncPages[types.Tenant, types.TenantList] = client.tenants.list()
        assert [one["id"] async for one in pages] == [one["id"] for one in tenants]
    other: AsyncRunningService
    async with start_async_service(command="./pylota-webhooks") as other:
        await other.client(events.AsyncPylota).send(7, "parcel.sent", data)
        assert (await other.wait_for("parcel.sent", timeout=60))["data"] == data


asyncio.run(main())
