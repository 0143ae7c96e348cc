"""The client's rules, against a service that answers as told: attempts, time-outs, connections, errors."""

import asyncio
import copy
import json
import math
import os
import pickle
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
import uuid
import warnings
from concurrent.futures import ProcessPoolExecutor
from datetime import timedelta
from decimal import Decimal
from unittest import mock

from pylota import AsyncPylota, BatchError, Pylota, PylotaError, VerificationError, _core
from pylota.types import PortalLinkCreate
from scripted import SENT, Service, hang_up


class Rules(unittest.TestCase):
    def setUp(self):
        self.addCleanup(setattr, _core, "FIRST_WAIT_S", _core.FIRST_WAIT_S)
        _core.FIRST_WAIT_S = 0.002

    def client(self, service, **options):
        hooks = Pylota("pmk_test", url=service.url, **options)
        self.addCleanup(hooks.close)
        return hooks

    def refused(self, send):
        with self.assertRaises(PylotaError) as caught:
            send()
        return caught.exception

    def results_of(self, send):
        """The results of a batch that must have a rejected event."""
        error = self.refused(send)
        self.assertEqual((type(error), error.code), (BatchError, "events_rejected"))
        return error.results

    def test_every_attempt_of_a_post_has_the_same_idempotency_key(self):
        lost = [hang_up, (408, "x"), (429, "rate_limited"), (503, "unavailable")]
        with Service(*lost, (201, None), (409, "request_in_progress")) as service:
            hooks = self.client(service)
            self.assertEqual(hooks.send("customer_42", "order.paid", {"n": 1}), SENT)
            self.assertEqual(hooks.send("customer_42", "order.paid", {"n": 1}), SENT)
            keys = [headers["Idempotency-Key"] for _, _, headers, _ in service.seen]
            self.assertEqual(len(keys), 7)
            self.assertEqual([len(set(keys[:5])), len(set(keys[5:])), len(set(keys))], [1, 1, 2])

    def test_a_generated_idempotency_key_is_a_uuid7_with_the_time_of_the_call(self):
        with Service() as service, mock.patch("time.time_ns", return_value=1_645_557_742_000_999_999):
            for _ in range(2):
                self.client(service).send("customer_42", "order.paid", {})
            keys = {headers["Idempotency-Key"] for _, _, headers, _ in service.seen}
        self.assertEqual(len(keys), 2)
        for key in keys:
            parsed = uuid.UUID(key)
            self.assertEqual((str(parsed), parsed.version, key[:13]), (key, 7, "017f22e2-79b0"))

    def test_a_test_delivery_that_is_still_running_is_waited_for(self):
        with Service(hang_up, *[(409, "request_in_progress")] * 5) as service:
            self.assertEqual(self.client(service, retries=1).webhooks.test("whk_1"), SENT)
            self.assertEqual(len(service.seen), 7)

    def test_a_refusal_is_raised_at_once_with_all_that_the_service_says(self):
        with Service((404, "tenant_not_found")) as service:
            error = self.refused(lambda: self.client(service).send("nobody", "order.paid", {}))
            told = [error.code, error.message, error.fix, error.request_id, error.details, error.status]
            self.assertEqual(told, ["tenant_not_found", "Cannot: tenant_not_found.", "Do so.", "req_1", {"a": 1}, 404])
            self.assertEqual(str(error), "Cannot: tenant_not_found. Do so.")
            self.assertEqual(len(service.seen), 1)

    def test_attempts_end_after_the_last_retry(self):
        with Service(*[(500, "internal_error")] * 9) as service:
            self.assertEqual(
                self.refused(lambda: self.client(service, retries=2).send("a", "b.c", {})).code, "internal_error"
            )
            self.assertEqual(len(service.seen), 3)

    def test_retry_after_is_waited_for_and_given_up_when_it_is_too_long(self):
        with Service((429, "rate_limited", "1"), (201, None), (429, "rate_limited", "3600")) as service:
            hooks = self.client(service)
            began = time.monotonic()
            hooks.send("a", "b.c", {})
            self.assertGreaterEqual(time.monotonic() - began, 1)
            error = self.refused(lambda: hooks.send("a", "b.c", {}))
            self.assertEqual([error.retry_after, len(service.seen)], [3600, 3])

    def test_an_attempt_ends_in_time_also_when_its_answer_trickles(self):
        def trickle(handler):
            handler.send_response(200)
            handler.send_header("Content-Length", "1000000")  # hours at this rate: only the time-out ends the attempt
            handler.end_headers()
            while not service.over.wait(0.05):
                handler.wfile.write(b" ")

        with Service(trickle) as service:
            error = self.refused(lambda: self.client(service, timeout=0.3, retries=0).send("a", "b.c", {}))
            self.assertEqual(error.code, "unreachable")
            self.assertIn("no response in time", str(error))

    def test_a_call_ends_in_time_whatever_its_attempts_do(self):
        with Service(*[lambda _: service.over.wait()] * 9) as service:
            hooks = self.client(service, timeout=0.2, total_timeout=0.5, retries=100)
            self.assertEqual(self.refused(lambda: hooks.send("a", "b.c", {})).code, "unreachable")
            self.assertLessEqual(len(service.seen), 3, "no more attempts fit into the call's time")

    def test_connections_are_kept_and_one_that_was_closed_is_no_failure(self):
        def last(handler):
            handler.reply(201, json.dumps(SENT).encode())
            hang_up(handler)

        with Service((201, None), (201, None), last) as service:
            hooks = self.client(service, retries=0)
            for _ in range(4):
                hooks.send("a", "b.c", {})
            self.assertEqual([len(service.seen), len(service.connections)], [4, 2])

    def test_threads_share_a_client_and_a_forked_process_takes_no_connection_along(self):
        with Service() as service:
            hooks = self.client(service)
            threads = [threading.Thread(target=lambda: [hooks.send("a", "b.c", {}) for _ in range(20)]) for _ in range(8)]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
            self.assertEqual(len(service.seen), 160)
            self.assertLessEqual(len(service.connections), 16)
            before = set(service.connections)
            child = os.fork()
            if child == 0:
                hooks.send("a", "child", {})
                os._exit(0)
            self.assertEqual(os.waitpid(child, 0)[1], 0)
            self.assertEqual(len(service.connections - before), 1)

    def test_amounts_keep_their_digits_and_what_json_cannot_say_is_refused(self):
        with Service() as service:
            hooks = self.client(service)
            hooks.send("a", "b.c", {"amount": Decimal("42.50"), "list": [Decimal("1E+30"), None, True], "name": "Ü"})
            body = '{"tenant":"a","type":"b.c","data":{"amount":42.50,"list":[1E+30,null,true],"name":"Ü"}}'
            self.assertEqual(service.seen[0][3], body)
            for wrong in ({"x": float("nan")}, {"x": Decimal("NaN")}, {"x": b"1"}, {(1, 2): "x"}):
                with self.assertRaises((TypeError, ValueError)):
                    hooks.send("a", "b.c", wrong)
            self.assertEqual(len(service.seen), 1)

    def test_a_proxy_in_between_is_named_and_no_redirect_is_followed(self):
        def elsewhere(handler):
            handler.reply(302, b"<html>", {"Location": "http://127.0.0.1:1/", "Content-Type": "text/html"})

        with Service(elsewhere) as service:
            error = self.refused(lambda: self.client(service).send("a", "b.c", {}))
            self.assertEqual([error.code, error.status, len(service.seen)], ["unexpected_answer", 302, 1])

    def test_settings_that_cannot_work_are_named_at_once(self):
        wrong = (("", "https://a.example", "key"), ("pmk_x", None, "URL"), ("pmk_x", "a.example", "https"))
        for key, url, named in wrong:
            with self.assertRaisesRegex(ValueError, named):
                Pylota(key, url=url)
        with self.assertRaisesRegex(TypeError, "API key: it is of type bytes"):
            Pylota(b"pmk_x", url="https://a.example")
        with self.assertWarnsRegex(UserWarning, "ignores the user, password"):
            Pylota("pmk_x", url="http://user:password@a.example")

    def test_a_limit_is_obeyed_or_gets_a_warning(self):
        cases = [
            ({"timeout": "30", "total_timeout": timedelta(minutes=1), "retries": "1"}, "^$"),
            ({"timeout": math.inf, "total_timeout": math.inf}, "^$"),
            ({"timeout": 120}, "total_timeout ends a call after 60 s"),
            ({"total_timeout": 0}, "^total_timeout must be .* uses 60"),
            ({"retries": None}, "^retries must be .* uses 4"),
            *(({"timeout": wrong}, "^timeout must be .* uses 15") for wrong in (None, -1, math.nan, (3, 10))),
        ]
        for options, warning in cases:
            with Service((503, "unavailable")) as service, warnings.catch_warnings(record=True) as caught:
                warnings.simplefilter("always")
                self.assertEqual(self.client(service, **options).send("a", "b.c", {}), SENT)
            self.assertRegex("".join(str(one.message) for one in caught if one.category is UserWarning), warning)

    def test_an_argument_that_would_lack_its_effect_is_refused(self):
        with Service() as service:
            hooks = self.client(service)
            self.assertRaisesRegex(ValueError, "idempotency_key: it is empty", hooks.send, "a", "b", {}, idempotency_key="")
            self.assertRaisesRegex(TypeError, "is a dict. Pass a list", hooks.send_batch, {"type": "b.c", "data": 1})
            self.assertEqual(service.seen, [])

    def test_a_secret_whose_only_response_is_lost_is_an_error(self):
        def replayed(handler):
            handler.reply(200, b'{"id":"key_1","secret_replayed":false}')

        with Service(hang_up, replayed, replayed) as service:
            error = self.refused(lambda: self.client(service).keys.rotate("key_1", {}))
            self.assertEqual((error.code, error.details["result"]["id"]), ("secret_lost", "key_1"))
            with self.assertWarnsRegex(UserWarning, "lacks its secret"):
                self.client(service).keys.rotate("key_1", {}, idempotency_key="again")

    def test_a_success_without_the_request_id_of_the_service_is_no_answer(self):
        def foreign(status, body=b""):
            return lambda handler: handler.reply(status, body, {"Request-Id": "9f2c"})

        calls = [
            lambda hooks: hooks.send("a", "b.c", {}),
            lambda hooks: hooks.send_batch([{"type": "b.c", "data": {}}]),
            lambda hooks: hooks.webhooks.delete("whk_1"),
        ]
        for call in calls:
            for answers in ([foreign(200)], [foreign(200, b'{"status":"ok"}')], [foreign(502), foreign(404)]):
                with Service(*answers) as service:
                    self.assertEqual(self.refused(lambda: call(self.client(service))).code, "unexpected_answer")

    def test_a_batch_with_a_rejected_event_raises_with_all_results(self):
        wrong = {"error": {"code": "event_id_conflict", "message": "Cannot.", "fix": "Do so.", "retryable": False}}
        busy = {"error": {**wrong["error"], "retryable": True}}
        events = [{"type": "b.c", "data": n} for n in range(2)]
        for results, retryable in [([SENT, wrong], False), ([SENT, busy], False), ([busy, busy], True)]:
            for send in (lambda hooks: hooks.send_batch(events), lambda hooks: hooks.events.create_batch({"events": events})):
                with Service(lambda handler: handler.reply(200, json.dumps({"data": results}).encode())) as service:
                    error = self.refused(lambda: send(self.client(service)))
                self.assertRegex(str(error), "^Cannot send . of 2 events. The first is at index .: Cannot. Do so.")
                for one in (error, pickle.loads(pickle.dumps(error)), BatchError(*json.loads(json.dumps(error.args)))):
                    self.assertEqual((one.results, one.retryable), (results, retryable))

    def test_a_warning_of_the_service_is_logged_once_and_never_raises(self):
        def warned(version):
            return {**SENT, "warnings": [{"path": f"versions.{version}", "message": "is missing"}]}

        async def send_async(url):
            async with AsyncPylota("pmk_test", url=url) as hooks:
                return await hooks.send("a", "b.c", {})

        event = {"tenant": "a", "type": "b.c", "data": {}}
        cases = [
            ("a", warned("a"), lambda service: self.client(service).send("a", "b.c", {})),
            ("b", {"data": [warned("b")] * 2}, lambda service: self.client(service).send_batch([event] * 2)[1]),
            ("c", warned("c"), lambda service: asyncio.run(send_async(service.url))),
        ]
        for version, response, call in cases:
            with Service(lambda handler: handler.reply(200, json.dumps(response).encode())) as service:
                with warnings.catch_warnings(), self.assertLogs("pylota", "WARNING") as logs:
                    warnings.simplefilter("error", UserWarning)
                    self.assertEqual(call(service), warned(version))
            self.assertEqual(logs.output, [f"WARNING:pylota:An event was accepted, but versions.{version} is missing."])

    def test_portal_sends_every_field_of_its_route_and_no_key_that_would_hide_the_url(self):
        fields = {name: name for name in PortalLinkCreate.__annotations__}
        with Service() as service:
            self.client(service).portal("a", **fields)
            self.assertEqual(json.loads(service.seen[0][3]), fields)
            self.assertNotIn("Idempotency-Key", service.seen[0][2])

    def test_a_connection_that_was_idle_for_a_minute_is_not_reused(self):
        with Service() as service, mock.patch("pylota._transport.idle.time") as clock:
            hooks, counts = self.client(service), []
            for now in (0, 40, 80, 140):
                clock.monotonic.return_value = now
                hooks.send("a", "b.c", {})
                counts.append(len(service.connections))
            self.assertEqual(counts, [1, 1, 1, 2])

    def test_a_thing_that_is_gone_after_a_lost_answer_was_deleted(self):
        with Service(hang_up, (404, "webhook_not_found"), (404, "webhook_not_found")) as service:
            hooks = self.client(service)
            hooks.webhooks.delete("whk_1")
            self.assertEqual(self.refused(lambda: hooks.webhooks.delete("whk_1")).code, "webhook_not_found")

    def test_an_id_that_is_missing_reaches_no_other_route(self):
        with Service() as service:
            for wrong in ("", None):
                with self.assertRaisesRegex(ValueError, "missing"):
                    self.client(service).webhooks.get(wrong)
            self.assertEqual(service.seen, [])

    def test_an_id_of_dots_reaches_no_other_route(self):
        with Service() as service:
            for wrong in (".", ".."):
                with self.assertRaisesRegex(ValueError, "is not an id"):
                    self.client(service).webhooks.list(wrong).page()
            self.assertEqual(service.seen, [])

    def test_a_list_reads_its_pages_as_they_are_needed(self):
        def page(names, cursor):
            return lambda handler: handler.reply(200, json.dumps({"data": names, "next_cursor": cursor}).encode())

        with Service(page(["a", "b"], "x y"), page(["c"], None), page(["a"], "z")) as service:
            webhooks = self.client(service).webhooks.list("my/id", limit=2)
            self.assertEqual(list(webhooks), ["a", "b", "c"])
            self.assertEqual(webhooks.page(), {"data": ["a"], "next_cursor": "z"})
            path = "/v1/tenants/my%2Fid/webhooks?limit=2"
            self.assertEqual([seen[1] for seen in service.seen], [path, f"{path}&cursor=x+y", path])

    def test_an_event_that_cannot_be_sent_stops_no_other(self):
        with Service(lambda handler: handler.reply(200, json.dumps({"data": [SENT] * 2}).encode())) as service:
            events = [{"type": "b.c", "data": data} for data in ("x" * 2_000_000, 1, float("nan"), "x\ud83d", 2)]
            results = self.results_of(lambda: self.client(service).send_batch(events))
            codes = [result.get("error", {}).get("code") for result in results]
            self.assertEqual(codes, ["payload_too_large", None, "invalid_request", "invalid_request", None])
            self.assertEqual([event["data"] for event in json.loads(service.seen[0][3])["events"]], [1, 2])

    def test_a_large_batch_goes_in_several_requests_and_no_answer_is_lost(self):
        def accept(handler):
            count = len(json.loads(service.seen[-1][3])["events"])
            handler.reply(200, json.dumps({"data": [SENT] * count}).encode())

        events = [{"tenant": "a", "type": "b.c", "data": n} for n in range(1500)]
        large = [{"tenant": "a", "type": "b.c", "data": "x" * 600_000}] * 2
        refused = (403, "permission_denied")
        with Service(accept, accept, accept, accept, accept, refused, refused) as service:
            hooks = self.client(service)
            self.assertEqual(hooks.send_batch(events), [SENT] * 1500)
            self.assertEqual(hooks.send_batch(large), [SENT] * 2)
            answers = self.results_of(lambda: hooks.send_batch(events))
            self.assertEqual(answers[:1000], [SENT] * 1000)
            self.assertEqual([answer["error"]["code"] for answer in answers[1000:]], ["permission_denied"] * 500)
            self.assertEqual(self.refused(lambda: hooks.send_batch(events)).code, "permission_denied")

    def test_events_that_come_too_fast_go_again_when_it_is_time(self):
        early = {"error": {"code": "rate_limited", "details": {"retry_after_seconds": 0.01}}}
        late = {"error": {"code": "rate_limited", "details": {"retry_after_seconds": 3600}}}
        wrong = {"error": {"code": "invalid_request", "message": "Cannot.", "fix": "Do so.", "retryable": False}}

        def reply(*answers):
            return lambda handler: handler.reply(200, json.dumps({"data": answers}).encode())

        events = [{"tenant": "a", "type": "b.c", "data": n} for n in range(3)]
        with Service(reply(early, wrong, early), reply(SENT, late), reply(early, SENT, SENT), (403, "no")) as service:
            hooks = self.client(service)
            self.assertEqual(self.results_of(lambda: hooks.send_batch(events)), [SENT, wrong, late])
            self.assertEqual([event["data"] for event in json.loads(service.seen[1][3])["events"]], [0, 2])
            results = self.results_of(lambda: hooks.send_batch(events))
            self.assertEqual([result.get("error", {}).get("code") for result in results], ["no", None, None])

    def test_a_response_is_read_in_every_framing_and_a_broken_one_is_unreachable(self):
        def raw(response):
            return lambda handler: (handler.wfile.write(response), hang_up(handler))

        ours = b"request-id: req_1\r\n"
        ok = b"HTTP/1.1 200 OK\r\n" + ours
        chunked = ok + b"transfer-encoding: Chunked\r\n\r\n"
        whole = {
            chunked + b"a;x=y\r\n[1,       \r\n2\r\n2]\r\n0\r\nTrailer: 1\r\n\r\n": [1, 2],
            b"HTTP/1.0 200\r\n" + ours + b"\r\n[3]": [3],
            b"HTTP/1.1 100 Continue\r\n\r\n" + ok + b"Content-Length: 3\r\n\r\n[4]": [4],
            b"HTTP/1.1 204 No Content\r\n" + ours + b"\r\n": None,
        }
        with Service(*map(raw, whole)) as service:
            hooks = self.client(service, retries=0)
            self.assertEqual([hooks.tenants.get("a") for _ in whole], list(whole.values()))
        for broken in (b"SSH-2.0\r\n", ok + b"Content-Length: 9\r\n\r\n[1]", chunked + b"3\r\n[1]\r\n", chunked + b"z\r\n"):
            with Service(raw(broken)) as service:
                error = self.refused(lambda: self.client(service, retries=0).tenants.get("a"))
                self.assertEqual((error.code, error.retryable), ("unreachable", True), broken)

    def test_an_idempotency_key_cannot_add_a_header(self):
        with Service() as service, self.assertRaisesRegex(ValueError, "idempotency_key"):
            self.client(service).send("a", "b.c", {}, idempotency_key="a\r\nX: 1")

    def test_https_needs_a_trusted_certificate(self):
        with tempfile.TemporaryDirectory() as folder:
            command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert"
            names = "-subj /CN=test -addext subjectAltName=IP:127.0.0.1"
            subprocess.run(f"{command} {names}".split(), cwd=folder, check=True, capture_output=True, timeout=60)
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(f"{folder}/cert", f"{folder}/key")
            with Service((201, None), hang_up, tls=tls) as service:
                error = self.refused(lambda: self.client(service).send("a", "b.c", {}))
                self.assertEqual((error.code, error.retryable, service.seen), ("unreachable", False, []))
                with mock.patch.dict(os.environ, SSL_CERT_FILE=f"{folder}/cert"):
                    hooks = self.client(service, retries=0)
                    self.assertEqual([hooks.send("a", "b.c", {}) for _ in range(3)], [SENT] * 3)
                self.assertEqual(len(service.connections), 2)


class Pickling(unittest.TestCase):
    def test_errors_keep_all_their_fields(self):
        refused = PylotaError("a", "B.", "C.", status=429, request_id="r", details={"d": 1}, retryable=True, retry_after=2)
        for error in (refused, VerificationError("too_old", "it is old.")):
            self.assertEqual(error.args[0], str(error))
            rebuilt = type(error)(*json.loads(json.dumps(error.args)))
            for again in (pickle.loads(pickle.dumps(error)), copy.copy(error), copy.deepcopy(error), rebuilt):
                self.assertEqual((type(again), str(again), vars(again)), (type(error), str(error), vars(error)))

    def test_a_refusal_leaves_a_process_pool_working(self):
        with Service((201, None), (404, "tenant_not_found")) as service, Pylota("pmk_test", url=service.url) as hooks:
            hooks.send("a", "b.c", {})  # the client is pickled without its open connection
            with ProcessPoolExecutor(1) as pool:
                self.assertEqual(pool.submit(hooks.send, "a", "b.c", {}).exception(60).code, "tenant_not_found")
                self.assertEqual(pool.submit(hooks.send, "a", "b.c", {}).result(60), SENT)


if __name__ == "__main__":
    unittest.main()
