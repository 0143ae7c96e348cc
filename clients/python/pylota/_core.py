"""Calls the API: attempts with time-outs, until one is answered.

Each call may be made again without harm. All attempts of a POST or a DELETE share an `Idempotency-Key`, so the
service acts on it once.
"""

from __future__ import annotations

import itertools
import json
import random
import re
import ssl
import time
from typing import Any, Mapping, Optional, Sequence, Union
from urllib.parse import quote

from ._arguments import body_bytes, idempotency_key_text, path_text, query_text
from ._errors import PylotaError
from ._generated.version import VERSION
from ._options import read_key, read_retries, read_timeouts, read_url
from ._steps import Exchange, Steps
from ._transport import Answer, Request, Server
from ._warnings import log_event_warnings, warn_caller

FIRST_WAIT_S = 0.5
LONGEST_WAIT_S = 8.0
REQUEST_ID = re.compile(r"\breq_")
"""A proxy may have added its own value to the header."""
AGENT = f"pylota-python/{VERSION}"


class Service:
    """One service and a key to it. It does no I/O, so both clients use it."""

    def __init__(
        self, key: Optional[str], url: Optional[str], timeout: float, total_timeout: float, retries: int
    ) -> None:
        key, parts = read_key(key), read_url(url)
        tls = parts.scheme == "https"
        self.server = Server(str(parts.hostname), parts.port or (443 if tls else 80), tls)
        self._prefix = quote(re.sub("/(v1/?)?$", "", parts.path), safe="/%:@!$&'()*+,;=")
        self._base = f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{self._prefix}"
        self._timeout, self.total_timeout = read_timeouts(timeout, total_timeout)
        self._retries = read_retries(retries)
        self._headers = {"Authorization": f"Bearer {key}", "User-Agent": AGENT}

    def call(
        self,
        method: str,
        path: Sequence[object],
        *,
        query: Optional[Mapping[str, Any]] = None,
        body: Any = None,
        idempotency_key: object = None,
    ) -> Steps[Any]:
        """Returns the answer's JSON, or None if it has none. A `body` that is text is sent as it is.

        Raises PylotaError.
        """
        headers = dict(self._headers)
        # The response to a repeated key would lack the link's url, and a link that nobody received does no harm.
        if method in ("POST", "DELETE") and (idempotency_key is not None or path[-1] != "portal-links"):
            headers["Idempotency-Key"] = idempotency_key_text(idempotency_key)
        if body is not None:
            headers["Content-Type"] = "application/json"
        target = self._prefix + path_text(path) + query_text(query or {})
        request = Request(method, target, headers, None if body is None else body_bytes(body, method == "PATCH"))

        end = time.monotonic() + self.total_timeout
        for attempt in itertools.count():
            outcome = yield Exchange(request, min(end, time.monotonic() + self._timeout))
            try:
                result = self._result(outcome)
                if method == "POST" and path[-1] in ("events", "batch"):
                    log_event_warnings(result)
                if isinstance(result, dict) and result.get("secret_replayed") is False:
                    _report_missing_secret(result, attempt)
                return result
            except PylotaError as error:
                if method == "DELETE" and attempt > 0 and error.status == 404 and error.request_id:
                    return None  # an attempt whose answer was lost has deleted it
                # A test delivery can outlast `timeout`. Asking for its result uses no retry.
                polls = self._retries > 0 and error.code == "request_in_progress" and path[-1] in ("test", "verify")
                wait = max(_backoff(0 if polls else attempt), error.retry_after or 0)
                if not error.retryable or (attempt >= self._retries and not polls) or time.monotonic() + wait >= end:
                    raise
            yield wait

    def _result(self, answer: Union[Answer, Exception]) -> Any:
        if isinstance(answer, Exception):
            late = isinstance(answer, TimeoutError)
            why = "no response in time" if late else str(answer) or type(answer).__name__
            raise PylotaError(
                "unreachable",
                f"Cannot reach {self._base}: {why}.",
                "Check the url, and that the service runs.",
                retryable=not isinstance(answer, ssl.SSLCertVerificationError),
            ) from answer
        try:
            value = json.loads(answer.body) if answer.body else None
        except ValueError:
            raise self._refusal(answer, None) from None
        # A load balancer's default backend may respond 200 to everything, but it gives no request id of the service.
        is_ours = any(REQUEST_ID.search(text) for text in answer.headers.get_all("Request-Id", ()))
        if is_ours and 200 <= answer.status < 300:
            return value
        raise self._refusal(answer, value)

    def _refusal(self, answer: Answer, value: Any) -> PylotaError:
        after = answer.headers.get("Retry-After") or ""
        retry_after = float(after) if after.isdecimal() else None
        again = answer.status in (408, 429) or answer.status >= 500
        try:
            error = value["error"]
            return PylotaError(
                error["code"],
                error["message"],
                error["fix"],
                status=answer.status,
                request_id=error["request_id"],
                details=error["details"],
                # An attempt whose answer was lost may still run. Its answer is kept for the next one.
                retryable=again or error["code"] == "request_in_progress",
                retry_after=retry_after,
            )
        except (KeyError, TypeError):
            location = answer.headers.get("Location")
            return PylotaError(
                "unexpected_answer",
                f"Cannot use the response of {self._base}: status {answer.status}, and not in the API's format.",
                f"It leads to {location}: use that as the url."
                if location
                else "Check the url, and that any proxy in front of the service passes on the header Request-Id.",
                status=answer.status,
                retryable=again,
                retry_after=retry_after,
            )


def _report_missing_secret(result: object, attempt: int) -> None:
    """The service shows a secret only in the first response to an idempotency key."""
    fix = "Rotate the secret, or create another link."
    if attempt == 0:  # the caller has repeated the key, and so had the first response
        warn_caller(f"The result of a repeated request lacks its secret or url, which only the first had. {fix}")
        return
    raise PylotaError(
        "secret_lost",
        "Cannot return the secret or url: the request took effect, but its first response was lost.",
        f'{fix} The error\'s details["result"] has the other fields.',
        details={"result": result},
    )


def _backoff(attempt: int) -> float:
    """Twice as long each time, and a random part of it, so that many clients do not come back at once."""
    longest = min(FIRST_WAIT_S * 2**attempt, LONGEST_WAIT_S)
    return random.uniform(longest / 2, longest)
