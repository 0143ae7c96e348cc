"""`AsyncPylota` follows every rule of the plain client, never blocks its loop, and can be cancelled."""

import asyncio
import gc
import inspect
import json
import os
import threading
import unittest
import warnings
import weakref
from functools import partial
from unittest import mock

import client_rules
from pylota import AsyncPylota, Pylota, PylotaError, _events
from pylota._transport.nonblocking import MAX_CONNECTIONS
from scripted import SENT, Service

PATIENCE_S = 30


def accept(handler):
    handler.reply(201, json.dumps(SENT).encode())


class Blocking:
    """Gives an async client, its groups and its pages the interface of the plain ones."""

    def __init__(self, target, run):
        self.target, self.run = target, run

    def __getattr__(self, name):
        return Blocking(getattr(self.target, name), self.run)

    def __call__(self, *args, **kwargs):
        result = self.target(*args, **kwargs)
        return self.run(result) if inspect.iscoroutine(result) else Blocking(result, self.run)

    def __iter__(self):
        async def collect():
            return [item async for item in self.target]

        return iter(self.run(collect()))


class SameRules(client_rules.Rules):
    def client(self, service, **options):
        loops, client = {}, AsyncPylota("pmk_test", url=service.url, **options)

        def run(coroutine):
            thread = os.getpid(), threading.get_ident()
            if thread not in loops:
                loop = loops[thread] = asyncio.new_event_loop()
                self.addCleanup(lambda: (loop.run_until_complete(client.close()), loop.close()))
            return loops[thread].run_until_complete(coroutine)

        return Blocking(client, run)


class OnALoop(unittest.IsolatedAsyncioTestCase):
    async def test_calls_run_at_once_on_a_limited_number_of_connections(self):
        together = threading.Barrier(MAX_CONNECTIONS, timeout=PATIENCE_S)
        with Service(*[lambda handler: (together.wait(), accept(handler))] * MAX_CONNECTIONS) as service:
            async with AsyncPylota("pmk_test", url=service.url, retries=0) as hooks:
                await asyncio.gather(*(hooks.send("a", "b.c", n) for n in range(200)))
            self.assertEqual((len(service.seen), len(service.connections)), (200, MAX_CONNECTIONS))

    async def test_after_a_timeout_both_clients_use_a_new_connection(self):
        for kind in (Pylota, AsyncPylota):
            together = threading.Barrier(3, timeout=PATIENCE_S)
            with self.subTest(kind.__name__), Service(*[lambda one: (together.wait(), accept(one))] * 3) as service:
                hooks = kind("pmk_test", url=service.url, retries=0)
                run = asyncio.to_thread if kind is Pylota else lambda call: call()
                send = partial(hooks.send, "a", "b.c", {})
                await asyncio.gather(*(run(send) for _ in range(3)))
                forgotten = set(service.connections)
                service.answers += [lambda one: one.client_address in forgotten or accept(one)] * 2
                with mock.patch.object(hooks._service, "_timeout", 0.05), self.assertRaises(PylotaError):
                    await run(send)
                self.assertEqual((await run(send), len(service.connections)), (SENT, 4))
                await run(hooks.close)

    async def test_a_cancelled_request_closes_its_connection_and_is_not_retried(self):
        arrived, closed = threading.Event(), threading.Event()
        with Service(lambda handler: (arrived.set(), handler.rfile.read(), closed.set())) as service:
            async with AsyncPylota("pmk_test", url=service.url) as hooks:
                call = asyncio.create_task(hooks.send("a", "b.c", {}))
                self.assertTrue(await asyncio.to_thread(arrived.wait, PATIENCE_S))
                call.cancel()
                self.assertTrue(await asyncio.to_thread(closed.wait, PATIENCE_S))
                self.assertTrue(call.cancelled())
                self.assertEqual((await hooks.send("a", "b.c", {}), len(service.seen)), (SENT, 2))

    async def test_the_wait_for_a_retry_is_awaited_and_can_be_cancelled(self):
        with Service((429, "rate_limited", "5")) as service:
            async with AsyncPylota("pmk_test", url=service.url) as hooks:
                with mock.patch("asyncio.sleep", side_effect=asyncio.CancelledError) as sleep:
                    with self.assertRaises(asyncio.CancelledError):
                        await hooks.send("a", "b.c", {})
                sleep.assert_awaited_once_with(5)

    async def test_other_tasks_run_while_a_batch_is_encoded(self):
        def events():
            ran = []
            asyncio.get_running_loop().call_soon(ran.append, True)
            yield {"type": "b.c", "data": object()}
            self.assertTrue(ran)

        with Service() as service, mock.patch.object(_events, "MAX_BLOCKING_S", 0), self.assertRaises(_events.BatchError):
            await AsyncPylota("pmk_test", url=service.url).send_batch(events())


class OnManyLoops(unittest.TestCase):
    def test_a_client_outlives_its_loops_and_leaves_no_socket_open(self):
        gc.collect()
        with Service() as service, warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            hooks = AsyncPylota("pmk_test", url=service.url, retries=0)
            self.assertEqual([asyncio.run(hooks.send("a", "b.c", n)) for n in range(3)], [SENT] * 3)
            gc.collect()
        self.assertEqual([str(warning.message) for warning in caught], [])

    def test_an_abandoned_loop_is_freed_with_its_socket(self):
        closed = threading.Event()
        with Service(lambda handler: (accept(handler), handler.rfile.read(), closed.set())) as service:
            hooks, loop = AsyncPylota("pmk_test", url=service.url), asyncio.new_event_loop()
            loop.run_until_complete(hooks.send("a", "b.c", {}))
            with warnings.catch_warnings():
                warnings.simplefilter("ignore", ResourceWarning)
                loop = weakref.ref(loop)
                gc.collect()
            self.assertIsNone(loop())
            self.assertTrue(closed.wait(PATIENCE_S))


if __name__ == "__main__":
    unittest.main()
