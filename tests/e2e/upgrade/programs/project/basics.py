"""What programs of 0.11.0 and of 0.12.0 have in common."""

import os
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import TestCase
from uuid import uuid4

import fastapi
import flask
from django.conf import settings
from django.test import RequestFactory
from events import ParcelSent, WebhookEvent
from fastapi.testclient import TestClient

from pylota import Pylota, PylotaError, VerificationError, verify
from pylota.django import webhook as for_django
from pylota.fastapi import webhook as for_fastapi
from pylota.flask import webhook as for_flask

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
