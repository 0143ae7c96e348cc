"""The handlers and set-ups that ../cases.ts names, for all Python frameworks."""

import os
import socket
import warnings

import uvicorn

from pylota import VerificationError

SECRET, PORT = os.environ["PYLOTA_SECRET"], int(os.environ["PORT"])
ROUTES = {
    "hook": {"secret": SECRET},
    "no_secret": {"secret": None},
    "numeric_id": {"secret": SECRET, "endpoint_id": 7},
    "tests": {"secret": SECRET, "handle_tests": True},
}
RETRY = {"retry-after": "7"}


def record(line, *_):
    with open(os.environ["JOURNAL"], "a", encoding="utf-8") as journal:
        print(line, file=journal)


warnings.simplefilter("ignore")
warnings.simplefilter("always", UserWarning)
warnings.showwarning = record


class Handled(Exception):
    """The application has an error handler for it, which forgets the status."""


def throw(error):
    raise error


def handler(response_class, abort_404, status="status"):
    """`status` is the name of that argument in the framework's response class."""
    subclass = type("Subclass", (response_class,), {})

    def handle(event, response=None):
        def sets_status():
            response.status_code = 503
            return {"error": "busy"}

        selected = {
            "returns_nothing": lambda: None,
            "returns_response": lambda: response_class("busy", headers=RETRY, **{status: 503}),
            "returns_subclass": lambda: subclass("busy", headers=RETRY, **{status: 503}),
            "returns_accepted": lambda: response_class("queued", **{status: 202}),
            "throws": lambda: throw(RuntimeError("no database")),
            "throws_http_error": abort_404,
            "throws_verification_error": lambda: throw(VerificationError("too_old", "of another request.")),
            "throws_handled_error": lambda: throw(Handled()),
            "sets_status": sets_status,
            "returns_error": lambda: RuntimeError("no database"),
            "returns_false": lambda: False,
            "returns_500": lambda: 500,
            "returns_status_field": lambda: {"status": 500},
            "returns_errors": lambda: {"errors": ["no database"]},
            "returns_status_text": lambda: {"status": "500"},
            "returns_error_field": lambda: {"error": "no database"},
            "returns_failed_item": lambda: [{"ok": True}, {"ok": False}],
            "returns_generator": lambda: (part for part in "ab"),
            "returns_tuple": lambda: ("busy", 503, RETRY),
            "returns_error_with_headers": lambda: ({"ok": False}, RETRY),
            "returns_row": lambda: {"id": 500, "status": "paid", "error": None},
        }[event["type"]]
        record("handled")
        return selected()

    return handle


def serve(application, interface="asgi3"):
    listening = socket.create_server(("127.0.0.1", PORT))
    print("Ready")
    uvicorn.Server(uvicorn.Config(application, interface=interface, lifespan="off")).run([listening])
