"""Receivers that use the Python adapters: each kind of view, and each kind of request."""

import os
import warnings

# The frameworks' own warnings at import are not the client's.
with warnings.catch_warnings():
    warnings.simplefilter("ignore")
    import django.conf
    import django.http
    import django.test
    import fastapi
    import fastapi.testclient
    import flask

import pylota.django
import pylota.fastapi
import pylota.flask
from pylota.testing import sign
from record import record

SECRET = os.environ["SECRET"]
django.conf.settings.configure()


def in_flask(view, headers, body):
    app = flask.Flask(__name__)
    app.post("/")(pylota.flask.webhook(SECRET)(view))
    response = app.test_client().post("/", headers=headers, data=body)
    return response, response.text


def in_django(view, headers, body):
    request = django.test.RequestFactory().post("/", body, "application/json", headers=headers)
    response = pylota.django.webhook(SECRET)(view)(request)
    return response, response.content.decode()


def in_fastapi(view, headers, body):
    app = fastapi.FastAPI()

    @app.post("/")
    def receive(event=fastapi.Depends(pylota.fastapi.webhook(SECRET))):
        return view(event)

    with fastapi.testclient.TestClient(app, raise_server_exceptions=False) as client:
        response = client.post("/", headers=headers, content=body)
    return response, response.text


def fail():
    raise RuntimeError("The database is down.")


def receive(adapter, result, headers, body):
    events = []

    def view(event):
        events.append(event)
        return result()

    response, text = adapter(view, headers, body)
    shown = {name.lower(): value for name, value in response.headers.items() if name.lower() != "content-length"}
    return {"events": events, "status": response.status_code, "headers": shown, "body": text}


RESULTS = {"None": lambda: None, "a dict": lambda: {"status": "rejected"}, "a tuple": lambda: ("no", 500), "an error": fail}
RESPONSES = {in_flask: flask.Response, in_django: django.http.HttpResponse}
signed = sign(SECRET, {"type": "order.paid", "data": {"total": 1}})
REQUESTS = {
    "a changed body": (signed.headers, b"{}"),
    "no signature": ({}, b"{}"),
    "a challenge": ({**signed.headers, "webhook-challenge": "a" * 32}, signed.body),
}

for adapter in [in_flask, in_django, in_fastapi]:
    name = adapter.__name__[3:]
    gone = RESPONSES[adapter](status=410) if adapter in RESPONSES else fastapi.Response(status_code=410)
    for what, result in {**RESULTS, "a response of 410": lambda: gone}.items():
        record(f"{name}: a view that ends with {what}", lambda: receive(adapter, result, signed.headers, signed.body), "check")
    for what, (headers, body) in REQUESTS.items():
        record(f"{name}: {what}", lambda: receive(adapter, lambda: None, headers, body), "check")
