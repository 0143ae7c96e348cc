"""The Python test kit. `service_system_test.ts` runs this with the command on the PATH."""

import asyncio
import json
import os
import re
import unittest
from dataclasses import make_dataclass
from decimal import Decimal
from pathlib import Path
from typing import Literal, TypedDict
from unittest.mock import patch

from pylota import AsyncPylota, BatchError, Pylota, PylotaError, VerificationError, verify
from pylota.testing import Recorder, sign, start_async_service, start_service

HERE = Path(__file__).parent
PATIENCE_S = 90


class PaidEvent(TypedDict):
    type: Literal["paid"]


def outcome_of(hooks: Pylota, request: dict) -> object:
    """The response without its random ids, and of an error only the code."""
    body, is_batch = request["body"], "events" in request["body"]
    try:
        if "owner" in request:
            result = (hooks.owners.send_batch if is_batch else hooks.owners.send)("a", request["owner"], body)
        else:
            create = hooks.events.create_batch if is_batch else hooks.events.create
            result = create(body, idempotency_key=request.get("key"))
    except BatchError as error:
        result = error.results
    except PylotaError as error:
        return error.code, error.status
    text = re.sub(r"(evt|ten)_\w{26}", r"\1", json.dumps(result))
    return json.loads(text, object_hook=lambda value: value.get("code", value))


class Kit(unittest.TestCase):
    def test_the_recorder_responds_as_the_service_whose_webhooks_are_returned_once(self) -> None:
        recorder = Recorder()
        with start_service() as service:
            for request in json.loads((HERE / "requests.json").read_text()):
                expected = outcome_of(service.hooks, request)
                self.assertEqual(outcome_of(recorder.hooks, request), expected, request["why"])
            sent = [event["data"] for event in recorder.sent]
            self.assertEqual(sent, [1, 2, {"a": 1, "b": [0]}, 4, 5, None, 6, 7, 8, 9, 10])
            self.assertEqual(service.wait_for("t", tenant=7, timeout=PATIENCE_S)["data"], 5)
            self.assertEqual(service.wait_for("t", where=lambda e: e["data"] == 9, timeout=PATIENCE_S)["sequence"], 4)
            with self.assertRaisesRegex(AssertionError, r"t for 7: 5 \(already returned\)"):
                service.wait_for("t", tenant=7, timeout=0)
        service.clear()
        with self.assertRaisesRegex(AssertionError, "before the service stopped.\nNothing was received"):
            service.wait_for("t")

    def test_async_clients_with_types_and_decimals(self) -> None:
        async def run() -> None:
            recorder = Recorder(parse_float=Decimal)
            await recorder.client(AsyncPylota).send(42, "paid", {Decimal("0.10")})
            self.assertEqual(recorder.sent, [{"tenant": "42", "type": "paid", "data": [Decimal("0.10")]}])
            with self.assertRaisesRegex(PylotaError, "start_service"):
                await recorder.client(AsyncPylota).portal(42)
            config = {"environment": "production", "types": {"paid": {}}, "endpoints": {"a": {"url": "${PYLOTA_A}"}}}
            async with start_async_service(types=config, parse_float=Decimal) as service:
                waiting = asyncio.create_task(service.wait_for(PaidEvent, timeout=PATIENCE_S))
                await service.hooks.send(42, "paid", Decimal("42.50"))
                self.assertEqual(str((await waiting)["data"]), "42.50")
                with self.assertRaisesRegex(PylotaError, "payed"):
                    await service.hooks.send(42, "payed", {})
                with self.assertRaisesRegex(AssertionError, "paid for 42: 42.50"):
                    await service.wait_for("payed", timeout=0)

        with self.assertLogs("pylota") as logged:
            asyncio.run(run())
        self.assertIn("endpoints are not applied", logged.output[0])

    def test_older_forms_are_written_as_data_is(self) -> None:
        order = make_dataclass("Order", ["total", "note"])(Decimal("42.50"), None)
        extras = {"headers": {"X-Shop": "7"}, "versions": {"v1": order}, "priority": "low"}
        recorder = Recorder(parse_float=str)
        recorder.hooks.send("a", "t", order, **extras)
        recorder.hooks.send_batch([{"tenant": "a", "type": "t", "data": order, **extras}])
        asyncio.run(recorder.client(AsyncPylota).send("a", "t", order, **extras))
        data = {"total": "42.50", "note": None}
        expected = {"tenant": "a", "type": "t", "data": data, "headers": {"X-Shop": "7"}, "versions": {"v1": data}}
        self.assertEqual(recorder.sent, [{**expected, "priority": "low"}] * 3)
        with self.assertRaisesRegex(PylotaError, "versions: must fit"):
            recorder.hooks.send("a", "t", "x" * 300_000, versions={"v1": "x" * 300_000})

    def test_the_service_delivers_the_last_payload_version(self) -> None:
        with start_service(types={"payload_versions": ["v1", "v2"]}) as service:
            service.hooks.send("a", "t", "new", headers={"X-Shop": "7"}, versions={"v1": "old"})
            event = service.wait_for("t", timeout=PATIENCE_S)
            self.assertEqual(event["data"], "new")
            self.assertEqual(service.hooks.events.get_version(event["id"], "v1")["data"], "old")
            self.assertEqual(service.hooks.events.trace(event["id"])["event"]["headers"], {"X-Shop": "7"})

    def test_a_failed_start_has_its_reason(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "no such file"):
            start_service(types=HERE / "missing.json")
        with self.assertRaisesRegex(RuntimeError, "not ready"):
            start_service(command=["sh", "-c", "cat"], timeout=0)
        with patch.dict(os.environ, PATH=str(HERE)), self.assertRaisesRegex(RuntimeError, "nor on the PATH"):
            start_service()

    def test_sign_builds_the_envelope_of_the_service(self) -> None:
        secret = "whsec_c2VjcmV0"
        real = json.loads((HERE / "../../golden/platform/webhook.test.json").read_text())["of a tenant's"]
        given = {name: real[name] for name in ("id", "type", "data", "occurred_at", "tenant_id", "test")}
        self.assertEqual(verify(secret, *sign(secret, given)), real)
        self.assertEqual(verify(secret, *sign(secret, '"é"')), "é")
        with self.assertRaisesRegex(VerificationError, "ago"):
            verify(secret, *sign(secret, given, timestamp=0))


if __name__ == "__main__":
    unittest.main()
