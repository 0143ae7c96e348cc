"""What `verify` takes, and how it refuses everything else."""

import base64
import hashlib
import hmac
import json
import time
import unittest
from datetime import timedelta
from decimal import Decimal

from pylota import VerificationError, verify

KEY = b"k" * 24
SECRET = "whsec_" + base64.b64encode(KEY).decode()
BODY = '{"id":"evt_1","data":{"amount":42.50,"name":"Grüße"}}'


def sign(body=BODY, key=KEY, at=None, message_id="evt_1"):
    timestamp = int(time.time()) if at is None else at
    signed = f"{message_id}.{timestamp}.{body}".encode()
    signature = base64.b64encode(hmac.new(key, signed, hashlib.sha256).digest()).decode()
    return {"webhook-id": message_id, "webhook-timestamp": str(timestamp), "webhook-signature": f"v1,{signature}"}


class Verify(unittest.TestCase):
    def test_the_vector_of_standard_webhooks(self):
        secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
        headers = sign('{"test": 2432232314}', base64.b64decode(secret[6:]), None, "msg_p5jXN8AQM9LWM0D4loKWxJek")
        self.assertEqual(verify(secret, headers, '{"test": 2432232314}'), {"test": 2432232314})

    def test_a_tolerance_admits_a_message_that_waited_in_a_queue(self):
        headers = sign(at=int(time.time()) - 3600)
        self.assertEqual(verify(SECRET, headers, BODY, tolerance_seconds=7200)["id"], "evt_1")
        self.assertRaises(VerificationError, verify, SECRET, headers, BODY, tolerance_seconds=1800)
        self.assertRaises(ValueError, verify, SECRET, headers, BODY, tolerance_seconds=float("nan"))

    def test_a_wrong_option_is_refused(self):
        def call(secret=SECRET, **options):
            return verify(secret, sign(), BODY, **options)

        for options, kind, message in [
            ({"tolerance_seconds": 300_000}, ValueError, "milliseconds"),
            ({"tolerance_seconds": True}, TypeError, "not a bool"),
            ({"tolerance_seconds": timedelta(hours=1)}, TypeError, "seconds, not a timedelta"),
            ({"endpoint_id": ""}, TypeError, "empty"),
            ({"parse_float": int}, ValueError, "invalid literal"),
            ({"secret": f"{SECRET} {SECRET}"}, VerificationError, "several secrets"),
            ({"secret": [SECRET]}, TypeError, "one secret as a str"),
        ]:
            with self.subTest(message):
                self.assertRaisesRegex(kind, message, call, **options)
        for seconds in (25 * 86_400, float("inf")):
            self.assertEqual(call(tolerance_seconds=seconds)["id"], "evt_1")

    def test_text_and_bytes_and_headers_of_any_case(self):
        headers = {name.title(): value for name, value in sign().items()}
        for body in (BODY, BODY.encode(), bytearray(BODY.encode())):
            self.assertEqual(verify(SECRET, headers, body)["data"]["name"], "Grüße")

    def test_a_bare_body_under_the_header_names_of_svix(self):
        headers = {name.replace("webhook", "svix"): value for name, value in sign("[1]").items()}
        self.assertEqual(verify(SECRET, headers, "[1]"), [1])
        self.refused("signature_mismatch", headers=headers, body="[2]")
        self.refused("missing_header", headers={**headers, "svix-id": ""}, body="[1]")

    def test_amounts_keep_their_digits_if_asked(self):
        event = verify(SECRET, sign(), BODY, parse_float=Decimal)
        self.assertEqual(str(event["data"]["amount"]), "42.50")

    def test_one_of_several_signatures_is_enough(self):
        headers = sign()
        other = sign(key=b"o" * 24)["webhook-signature"]
        headers["webhook-signature"] = f"v1a,xyz {other} {headers['webhook-signature']}"
        self.assertEqual(verify(SECRET, headers, BODY)["id"], "evt_1")

    def refused(self, code, secret=SECRET, headers=None, body=BODY):
        with self.assertRaises(VerificationError) as caught:
            verify(secret, sign() if headers is None else headers, body)
        self.assertEqual(caught.exception.code, code)
        return str(caught.exception)

    def test_a_parsed_body_says_what_to_pass(self):
        said = self.refused("parsed_body", body=json.loads(BODY))
        self.assertIn("the body is a dict", said)
        self.assertIn("Pass the raw bytes: request.get_data() in Flask", said)

    def test_everything_else_is_refused_with_its_reason(self):
        now = int(time.time())
        self.refused("signature_mismatch", body=BODY.replace("42.50", "42.5"))
        self.refused("signature_mismatch", headers=sign(key=b"o" * 24))
        self.refused("signature_mismatch", headers={**sign(), "webhook-signature": "v1, ü"})
        self.refused("too_old", headers=sign(at=now - 310))
        self.refused("too_new", headers=sign(at=now + 400))
        self.refused("malformed_timestamp", headers={**sign(), "webhook-timestamp": "now"})
        self.assertIn("webhook-id, webhook-timestamp", self.refused("missing_header", headers={}))
        self.refused("malformed_secret", secret="MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
        self.assertIn("environment variable", self.refused("malformed_secret", secret=None))
        self.refused("not_json", headers=sign("x"), body="x")


if __name__ == "__main__":
    unittest.main()
