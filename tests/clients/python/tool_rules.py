"""The client inside an application's tools: vcrpy's cassettes and Celery's result store."""

import tempfile
import unittest

import vcr
from celery import Celery
from pylota import Pylota, PylotaError, VerificationError
from scripted import SENT, Service


class Tools(unittest.TestCase):
    def test_a_shared_client_records_to_each_cassette_and_replays_from_it(self):
        with Service() as service, Pylota("pmk_test", url=service.url) as hooks, tempfile.TemporaryDirectory() as folder:
            hooks.send("a", "b.c", {})  # leaves a real connection in the pool
            for name, played in (("first", 0), ("second", 0), ("first", 2)):
                with vcr.use_cassette(f"{folder}/{name}.yaml") as cassette:
                    self.assertEqual([hooks.send("a", "b.c", n) for n in range(2)], [SENT] * 2)
                    self.assertEqual((len(cassette), cassette.play_count), (2, played))
            hooks.send("a", "b.c", {})
            self.assertEqual(len(service.seen), 6)

    def test_a_failed_task_keeps_the_class_and_the_attributes_of_its_error(self):
        app = Celery(backend="cache+memory://", broker="memory://")
        refused = PylotaError("a", "B.", "C.", status=429, details={"d": [1]}, retryable=True, retry_after=2)
        for error in (refused, VerificationError("too_old", "it is old.")):
            app.backend.mark_as_failure(error.code, error)
            stored = app.AsyncResult(error.code).result
            self.assertEqual((type(stored), str(stored), vars(stored)), (type(error), str(error), vars(error)))
