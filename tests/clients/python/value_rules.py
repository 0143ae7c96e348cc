"""The standard library's values in bodies, queries and paths: what is sent, or which field the error names."""

import json
import unittest
from collections import deque
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, IntEnum
from ipaddress import ip_address
from pathlib import PurePosixPath
from urllib.parse import unquote
from uuid import UUID

from pylota import BatchError, Pylota, RawJSON, to_json
from scripted import Service

AT, ID = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc), UUID(int=1)
Kind = Enum("Kind", {"PAID": "order.paid"}, type=str)
Plain = Enum("Plain", {"DAY": date(2026, 1, 2), "NOTHING": None, "WORD": "word"})
Level = IntEnum("Level", {"HIGH": 3})


@dataclass
class Change:
    description: object
    filter: object = None


class WithClient(unittest.TestCase):
    def setUp(self):
        self.service = Service()
        self.addCleanup(self.service.__exit__)
        self.hooks = Pylota("pmk_test", url=self.service.url)
        self.addCleanup(self.hooks.close)

    def body(self):
        return json.loads(self.service.seen[-1][3])

    def check_sent(self, *cases):
        for value, text in cases:
            with self.subTest(text):
                self.hooks.send(None, "a", value)
                self.assertEqual(self.service.seen[-1][3], f'{{"type":"a","data":{text}}}')
                self.assertEqual(to_json({"x": [value]}), f'{{"x":[{text}]}}')

    def check_refused(self, *cases):
        for value, kind, rest in cases:
            with self.subTest(rest):
                data, message = {"items": [0, {"a b": value}]}, r'data\.items\[1\]\["a b"\]' + rest
                self.assertRaisesRegex(kind, message, self.hooks.send, None, "a", data)
                self.assertRaisesRegex(BatchError, message, self.hooks.send_batch, [{"type": "a", "data": data}])
        self.assertEqual(self.service.seen, [])


class Values(WithClient):
    def test_values_are_converted(self):
        shared = [1]
        self.check_sent(
            (AT, '"2026-01-02T03:04:05+00:00"'),
            (AT.replace(tzinfo=None), '"2026-01-02T03:04:05"'),
            ((AT.date(), time(3, 4)), '["2026-01-02","03:04:00"]'),
            ([timedelta(0), timedelta(2), timedelta(minutes=-10), timedelta(1, 3610.5)], '["PT0S","P2D","-PT10M","P1DT1H0M10.5S"]'),
            ([ID, PurePosixPath("/a"), ip_address("::1")], f'["{ID}","/a","::1"]'),
            ([Kind.PAID, Plain.DAY, Plain.NOTHING, Level.HIGH], '["order.paid","2026-01-02",null,3]'),
            (Change(Change(Decimal("1.50"))), '{"description":{"description":1.50,"filter":null},"filter":null}'),
            ([{10, 9, -1}, frozenset("dcba")], '[[-1,9,10],["a","b","c","d"]]'),
            ([deque([1]), range(2), {"a": 1}.values()], "[[1],[0,1],[1]]"),
            ({2: 0, 1.5: 0, True: 0, None: 0, Kind.PAID: 0, ID: 0}, f'{{"2":0,"1.5":0,"true":0,"null":0,"order.paid":0,"{ID}":0}}'),
            ([shared, shared], "[[1],[1]]"),
            (RawJSON(b'{"a": 1.50}'), '{"a": 1.50}'),
        )

    def test_an_error_names_the_field(self):
        cycle, deep = Change(None), []
        cycle.filter = [cycle]
        for _ in range(5000):
            deep = [deep]
        self.check_refused(
            (b"x", TypeError, ".*base64"),
            (object(), TypeError, ".*no object"),
            (KeyError("a"), TypeError, ".*no KeyError"),
            (len, TypeError, ".*no builtin_function"),
            ("caf\udce9", ValueError, ".*surrogate"),
            ({"\ud83d": 1}, ValueError, ".*surrogate"),
            (RawJSON('"\ud83d"'), ValueError, ".*surrogate"),
            (Change, TypeError, ".*instance"),
            (iter([1]), TypeError, r".*list\(\)"),
            (float("nan"), ValueError, ".*nan"),
            (Change(Decimal("-Infinity")), ValueError, r"\.description .*Infinity"),
            (cycle, ValueError, r"\.filter\[0\] .*itself"),
            (deep, ValueError, ".*deeply"),
            ({1: 0, "1": 0}, ValueError, '.*both become "1"'),
            ({(1,): 0}, TypeError, ".*key of type tuple"),
        )

    def test_json_text_is_refused_as_an_event_s_form(self):
        for call in (
            lambda: self.hooks.send(None, "a", '{"a":1}'),
            lambda: self.hooks.send(None, "a", {}, versions={"v1": " [1]"}),
            lambda: self.hooks.events.create({"type": "a", "data": "{}"}),
        ):
            self.assertRaisesRegex(TypeError, "is JSON text.*RawJSON", call)
        self.assertEqual(self.service.seen, [])
        self.check_sent(("{name}", '"{name}"'), ("7", '"7"'), ({"data": "{}"}, '{"data":"{}"}'))

    def test_raw_json_is_one_value(self):
        for wrong in ('1,"tenant":"other"', "NaN", "", b"\xff"):
            self.assertRaises(ValueError, RawJSON, wrong)

    def test_ids_in_a_body_become_text_but_not_those_in_its_data(self):
        self.hooks.send(0, Kind.PAID, {"owner": 1}, ID, Level.HIGH, channels={7}, idempotency_key=ID)
        ids = {"tenant": "0", "owner": str(ID), "event_id": "3", "channels": ["7"]}
        self.assertEqual(self.body(), {**ids, "type": "order.paid", "data": {"owner": 1}})
        self.assertEqual(self.service.seen[-1][2]["Idempotency-Key"], str(ID))
        self.hooks.events.create_batch({"events": ({"tenant": 1},)})
        self.assertEqual(self.body(), {"events": [{"tenant": "1"}]})

    def test_a_dataclass_as_an_update_clears_nothing_and_a_dict_can(self):
        self.hooks.webhooks.update("whk_1", Change("new"))
        self.assertEqual(self.body(), {"description": "new"})
        self.hooks.webhooks.update("whk_1", {"filter": None})
        self.assertEqual(self.body(), {"filter": None})

    def test_paths_and_queries_take_the_same_values(self):
        self.hooks.events.list(0, type=Kind.PAID, limit=Level.HIGH, since=AT, owner_id=ID).page()
        self.hooks.event_types.list(include_archived=False).page()
        self.hooks.event_types.get_for_tenant(ID, Plain.WORD)
        self.hooks.events.listen(events=[Kind.PAID, "b"])
        first, *others = [unquote(target) for _, target, _, _ in self.service.seen]
        for part in ("/tenants/0/", "type=order.paid", "limit=3", "since=2026-01-02T03:04:05+00:00", f"owner_id={ID}"):
            self.assertIn(part, first)
        self.assertEqual(
            others,
            ["/v1/event-types?include_archived=false", f"/v1/tenants/{ID}/event-types/word", "/v1/listen?events=order.paid,b"],
        )

    def test_a_path_or_query_that_would_match_nothing_is_refused(self):
        for wrong in (True, 1.5, {"id": "a"}, object()):
            self.assertRaisesRegex(TypeError, "the id after /v1/tenants", self.hooks.portal, wrong)
        for wrong in (["a", "b"], {"a": 1}, object(), Change(1)):
            self.assertRaisesRegex(TypeError, "Cannot send type", self.hooks.events.list("a", type=wrong).page)


if __name__ == "__main__":
    unittest.main()
