"""An application that uses the Python client."""

import asyncio
import copy
import datetime
import inspect
import os
import pickle
import uuid
from decimal import Decimal

from pylota import AsyncPylota, Pylota, PylotaError, challenge_response, to_json, verify
from pylota.testing import Recorder, sign, start_service
from record import describe, record

KEY, URL, RECEIVER, SECRET = (os.environ[name] for name in ["PYLOTA_KEY", "PYLOTA_URL", "RECEIVER", "SECRET"])
hooks = Pylota(KEY, url=URL, retries=0)


def send(data, **options):
    return hooks.send("py", "order.paid", data, **options)


def paid(total, type="order.paid"):
    return {"tenant": "py", "type": type, "data": {"total": total}}


def results_of(events):
    try:
        return hooks.send_batch(events)
    except PylotaError as error:
        return error.results


def get_tenant(key, **options):
    with Pylota(key, **options) as client:
        return client.tenants.get("py")


async def send_async():
    async with AsyncPylota(KEY, url=URL) as client:
        sent = await client.send("py", "order.paid", {"total": 6})
        return sent, [tenant["name"] async for tenant in client.tenants.list(limit=1)]


record("tenants.put", lambda: hooks.tenants.put("py", {"name": "Python"}))
endpoint = {"url": f"{RECEIVER}/py", "events": ["order.paid"], "secret": SECRET}
record("webhooks.create", lambda: hooks.webhooks.create("py", endpoint))
record("webhooks.list", lambda: list(hooks.webhooks.list("py")))
sent = record("send", lambda: send({"total": 1}, owner=7, event_id="a"))
record("send a duplicate", lambda: send({"total": 1}, owner=7, event_id="a"))
rich = {"total": Decimal("2.50"), "day": datetime.date(2027, 1, 1), "id": uuid.UUID(int=1), "tags": ("é",)}
record("send rich values", lambda: send(rich))
record("send with a key", lambda: send({"total": 3}, idempotency_key="python"))
record("send_batch", lambda: hooks.send_batch([paid(4)]))
record("a batch with a rejected event", lambda: hooks.send_batch([paid(0, "order.unknown")]), "check")
record("the results of such a batch", lambda: results_of([paid(0, "order.unknown"), paid(5)]))
record("AsyncPylota", lambda: asyncio.run(send_async()))
record("events.get", lambda: hooks.events.get(sent["event"]["id"]))
record("pages", lambda: [event["type"] for event in hooks.events.list("py", type="order.paid", limit=2)])
record("portal", lambda: {name: type(value).__name__ for name, value in hooks.portal("py", mode="read").items()})
record("to_json", lambda: to_json(rich))

record("data against the schema", lambda: send({}), "invalid")
record("data that JSON cannot hold", lambda: send({"total": object()}), "invalid")
record("an id of None", lambda: hooks.webhooks.get(None), "invalid")
# A program that runs without webhooks catches these.
record("Pylota without a key", lambda: Pylota(None, url=URL).close(), "check")
record("Pylota without a URL", lambda: Pylota(KEY, url=None).close(), "check")
record("a wrong key", lambda: get_tenant("pmk_test_wrong", url=URL), "check")
record("a long timeout", lambda: get_tenant(KEY, url=URL, timeout=120)["name"], "check")
for status in [400, 429, 502]:
    record(f"a proxy's {status}", lambda: get_tenant(KEY, url=f"{RECEIVER}/{status}", retries=0), "check")

signed = sign(SECRET, {"type": "order.paid", "data": {"total": 1}})
record("sign", lambda: [signed.headers, signed.body.decode()])
record("verify", lambda: verify(SECRET, signed.headers, signed.body))
record("verify a changed body", lambda: verify(SECRET, signed.headers, b"{}"), "check")
record("verify a parsed body", lambda: verify(SECRET, signed.headers, {}), "check")
record("verify without a secret", lambda: verify(None, signed.headers, signed.body), "check")
record("challenge_response", lambda: " ".join(challenge_response(SECRET, "a" * 32)))


def error_of(work):
    try:
        work()
    except Exception as error:
        return error


def with_context(error):
    error.args = ("order 7", *error.args)
    return str(error)


USES = {
    "joined args": lambda error: " ".join(error.args),
    "context before args": with_context,
    "repr": repr,
    "copy": lambda error: describe(copy.copy(error)),
    "pickle": lambda error: describe(pickle.loads(pickle.dumps(error))),
}
FAILURES = {"PylotaError": lambda: hooks.tenants.get("nobody"), "VerificationError": lambda: verify(SECRET, {}, b"{}")}
for name, failure in FAILURES.items():
    for what, use in USES.items():
        record(f"{name}: {what}", lambda: use(error_of(failure)), "check")


def use_recorder():
    recorder = Recorder()
    return recorder.client(Pylota).send(7, "order.paid", {"total": 1}, owner=1), recorder.sent


def use_service():
    with start_service(command="pylota-webhooks") as service:
        service.hooks.send(7, "order.paid", {"total": 1})
        return service.wait_for("order.paid", tenant=7, timeout=90)


record("Recorder", use_recorder)
record("start_service", use_service)


def call_each(group, path):
    """Calls each route's method that takes an id, with an unknown id and an empty body."""
    for name, member in inspect.getmembers(group):
        if name.startswith("_"):
            continue
        if not inspect.ismethod(member):
            call_each(member, f"{path}.{name}")
            continue
        needed = [one.name for one in inspect.signature(member).parameters.values() if one.default is one.empty]
        if group is not hooks and set(needed) - {"body"}:
            record(f"{path}.{name}", lambda: as_list(member(*[{} if n == "body" else "missing" for n in needed])), "check")


def as_list(result):
    return result if result is None or isinstance(result, dict) else list(result)


call_each(hooks, "hooks")
hooks.close()
