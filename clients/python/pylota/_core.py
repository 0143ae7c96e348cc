"""Calls the API: attempts with time-outs, until one is answered.

Each call may be made again without harm. All attempts of a POST share an `Idempotency-Key`, so the service acts on
it once.
"""

from __future__ import annotations

import http.client
import itertools
import json
import random
import re
import socket
import ssl
import time
import uuid
from typing import Any, Callable, Dict, Iterator, Mapping, Optional, Sequence
from urllib.parse import quote, urlencode, urlsplit

from ._errors import PylotaError
from ._http import Answer, Connections, Request
from ._json import to_json

FIRST_WAIT_S = 0.5
LONGEST_WAIT_S = 8.0
AGENT = "pylota-python/0.0.0-release"

Call = Callable[..., Any]


class Pages:
    """A list. Iterate over it for every item of all pages, or take one page by `page()`."""

    def __init__(self, call: Call, path: Sequence[str], query: Mapping[str, Any]) -> None:
        self._call, self._path, self._query = call, path, query

    def page(self) -> Dict[str, Any]:
        """Returns `{"data": […], "next_cursor": …}`. The last page has None there."""
        return self._read(self._query.get("cursor"))

    def __iter__(self) -> Iterator[Any]:
        page = self.page()
        yield from page["data"]
        while page["next_cursor"] is not None:
            page = self._read(page["next_cursor"])
            yield from page["data"]

    def _read(self, cursor: Optional[str]) -> Dict[str, Any]:
        page: Dict[str, Any] = self._call("GET", self._path, query={**self._query, "cursor": cursor})
        return page


class Group:
    """Routes about one thing."""

    def __init__(self, call: Call) -> None:
        self._call = call

    def _list(self, path: Sequence[str], query: Mapping[str, Any]) -> Pages:
        return Pages(self._call, path, query)


class Service:
    """One service and a key to it. Threads may share it."""

    def __init__(
        self, key: Optional[str], url: Optional[str], timeout: float, total_timeout: float, retries: int
    ) -> None:
        key = (key or "").strip()
        if not re.fullmatch("[!-~]+", key):
            raise ValueError("Cannot call the service without an API key (pmk_…). Is its environment variable set?")
        if not url:
            raise ValueError('Cannot call the service without its URL: Pylota(key, url="https://…").')
        parts = urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            # The url is not repeated: it may be the key, given in the wrong place.
            raise ValueError("Cannot call the service: the url does not begin with https:// or http://.")
        self._connections = Connections(parts.hostname, parts.port, tls=parts.scheme == "https")
        self._prefix = re.sub("/(v1/?)?$", "", parts.path)
        self._base = f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{self._prefix}"
        self._timeout, self.total_timeout, self._retries = timeout, total_timeout, retries
        self._headers = {"Authorization": f"Bearer {key}", "User-Agent": AGENT}

    def call(
        self,
        method: str,
        path: Sequence[str],
        *,
        query: Optional[Mapping[str, Any]] = None,
        body: Any = None,
        idempotency_key: Optional[str] = None,
    ) -> Any:
        """Returns the answer's JSON, or None if it has none. A `body` that is text is sent as it is.

        Raises PylotaError.
        """
        headers = dict(self._headers)
        if method == "POST":
            headers["Idempotency-Key"] = idempotency_key or str(uuid.uuid4())
        if body is not None:
            headers["Content-Type"] = "application/json"
        # Half an emoji becomes "?". The service would refuse the event.
        text = body if body is None or isinstance(body, str) else to_json(body)
        content = None if text is None else text.encode("utf-8", "replace")
        request = Request(method, self._target(path, query or {}), headers, content)

        end = time.monotonic() + self.total_timeout
        for attempt in itertools.count():
            try:
                return self._attempt(request, min(end, time.monotonic() + self._timeout))
            except PylotaError as error:
                if method == "DELETE" and attempt > 0 and error.status == 404:
                    return None  # an attempt whose answer was lost has deleted it
                # A test delivery can outlast `timeout`. Asking for its result uses no retry.
                polls = self._retries > 0 and error.code == "request_in_progress" and path[-1] in ("test", "verify")
                wait = max(_backoff(0 if polls else attempt), error.retry_after or 0)
                if not error.retryable or (attempt >= self._retries and not polls) or time.monotonic() + wait >= end:
                    raise
            time.sleep(wait)

    def close(self) -> None:
        """Closes the connections that are kept for the next call."""
        self._connections.close()

    def _target(self, path: Sequence[str], query: Mapping[str, Any]) -> str:
        if not all(path):
            raise ValueError(f"Cannot call /{'/'.join(part or '' for part in path)}: an id in it is missing.")
        for part in path:
            if part in (".", ".."):  # /tenants/../webhooks is read as /webhooks
                raise ValueError(f"Cannot call /{'/'.join(path)}: {part!r} is not an id.")
        given = {name: value for name, value in query.items() if value is not None}
        target = self._prefix + "".join("/" + quote(part, safe="") for part in path)
        return f"{target}?{urlencode(given)}" if given else target

    def _attempt(self, request: Request, deadline: float) -> Any:
        try:
            answer = self._connections.exchange(request, deadline)
        except (OSError, http.client.HTTPException) as error:
            late = isinstance(error, socket.timeout)
            why = "no response in time" if late else str(error) or type(error).__name__
            raise PylotaError(
                "unreachable",
                f"Cannot reach {self._base}: {why}.",
                "Check the url, and that the service runs.",
                retryable=not isinstance(error, ssl.SSLCertVerificationError),
            ) from error
        try:
            value = json.loads(answer.body) if answer.body else None
        except ValueError:
            raise self._refusal(answer, None) from None
        if 200 <= answer.status < 300:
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
                else "Check the url, and any proxy in front of the service.",
                status=answer.status,
                retryable=again,
                retry_after=retry_after,
            )


def _backoff(attempt: int) -> float:
    """Twice as long each time, and a random part of it, so that many clients do not come back at once."""
    longest = min(FIRST_WAIT_S * 2**attempt, LONGEST_WAIT_S)
    return random.uniform(longest / 2, longest)
