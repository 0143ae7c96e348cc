"""The client: sending in one call, and every other route of the API by its tag."""

from __future__ import annotations

import time
from typing import Any, Dict, Iterable, Iterator, List, Mapping, Optional, Sequence, Union

from ._core import Service
from ._errors import PylotaError
from ._json import to_json
from ._routes import Routes


MAX_BATCH = 1_000
MAX_BATCH_BYTES = 1_000_000
"""What the service takes in one request."""


class Pylota(Routes):
    """A Pylota service. Each route of its API is a method: `hooks.webhooks.list("customer_42")`.

        hooks = Pylota(os.environ["PYLOTA_KEY"], url="https://hooks.example.com")
        hooks.send("customer_42", "order.paid", {"order_id": "ord_1", "amount": Decimal("42.50")})

    One attempt may take `timeout` seconds, and a call with all its attempts `total_timeout`. A call that got no
    answer, or 408, 429 or 5xx, is made again up to `retries` times. Threads may share a client.
    """

    def __init__(
        self,
        key: Optional[str],
        *,
        url: Optional[str],
        timeout: float = 15.0,
        total_timeout: float = 60.0,
        retries: int = 4,
    ) -> None:
        self._service = Service(key, url, timeout, total_timeout, retries)
        super().__init__(self._service.call)

    def send(
        self,
        tenant: Optional[str],
        type: str,
        data: Any,
        owner: Optional[str] = None,
        event_id: Optional[str] = None,
        *,
        channels: Optional[Sequence[str]] = None,
        idempotency_key: Optional[str] = None,
    ) -> Dict[str, Any]:
        """Sends an event to a tenant's endpoints. Returns `{"tenant_id", "event", "duplicate"}`.

        `tenant` is your id of a customer, or `ten_…`. None: the tenant of the key. Events of one `owner`, such as
        an order, are numbered and arrive in order. With `event_id` the same event is accepted once. An
        endpoint with channels gets the event only if one of them is in `channels`, such as `["project_7"]`.
        """
        event = {"tenant": tenant, "type": type, "data": data, "owner": owner, "event_id": event_id, "channels": channels}
        answer: Dict[str, Any] = self._service.call(
            "POST", ("v1", "events"), body=_event_text(event), idempotency_key=idempotency_key
        )
        return answer

    def send_batch(self, events: Iterable[Mapping[str, Any]]) -> List[Dict[str, Any]]:
        """Sends any number of events, a thousand in a request.

        Each is `{"tenant", "type", "data"}` and, if you like, `owner`, `event_id` and `channels`. Each gets an answer,
        in order: as `send` does, or `{"error": {"code", "message", "fix", "retryable", "details"}}` if it was refused.
        What a tenant sends too fast goes again when it is time.

        Raises PylotaError if the first request fails as a whole.
        """
        written = [_text_or_refusal(event) for event in events]
        answers = iter(self._send_all([one for one in written if isinstance(one, str)]))
        if all(isinstance(one, str) for one in written):
            return list(answers)
        return [next(answers) if isinstance(one, str) else one for one in written]

    def _send_all(self, texts: List[str]) -> List[Dict[str, Any]]:
        answers: List[Dict[str, Any]] = []
        for batch in _batches(texts):
            try:
                answers += self._send_texts(batch, time.monotonic() + self._service.total_timeout)
            except PylotaError as error:
                if not answers:
                    raise
                # Earlier events are accepted, and their answers must not be lost.
                return answers + [_refusal(error)] * (len(texts) - len(answers))
        return answers

    def _send_texts(self, texts: List[str], end: float) -> List[Dict[str, Any]]:
        """Sends the events of one request. Those that their tenant sends too fast go again when it is time, until `end`."""
        body = f'{{"events":[{",".join(texts)}]}}'
        answers: List[Dict[str, Any]] = self._service.call("POST", ("v1", "events", "batch"), body=body)["data"]
        early = [i for i, answer in enumerate(answers) if answer.get("error", {}).get("code") == "rate_limited"]
        wait = max((answers[i]["error"]["details"]["retry_after_seconds"] for i in early), default=0)
        if not early or time.monotonic() + wait >= end:
            return answers
        time.sleep(wait)
        try:
            again = self._send_texts([texts[i] for i in early], end)
        except PylotaError as error:
            again = [_refusal(error)] * len(early)
        for i, answer in zip(early, again):
            answers[i] = answer
        return answers

    def portal(
        self, tenant: str, *, mode: str = "manage", actor: Union[str, Mapping[str, Any], None] = None
    ) -> Dict[str, Any]:
        """Makes a link that signs a customer in to his own page. Returns `{"url", "expires_at"}`.

        `mode` is `manage`, `operate` or `read`. `actor` is your user, for the audit log: an id, an
        e-mail address, or `{"id", "name", "email"}`.
        """
        body: Dict[str, Any] = {"mode": mode}
        if actor is not None:
            body["actor"] = dict(actor) if isinstance(actor, Mapping) else actor
        link: Dict[str, Any] = self.portal_links.create(tenant, body)
        return link

    def close(self) -> None:
        """Closes the connections that are kept for the next call."""
        self._service.close()

    def __enter__(self) -> Pylota:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _refusal(error: PylotaError) -> Dict[str, Any]:
    names = ("code", "message", "fix", "retryable", "details")
    return {"error": {name: getattr(error, name) for name in names}}


def _event_text(event: Mapping[str, Any]) -> str:
    # `data` may well be None.
    return to_json({name: value for name, value in event.items() if value is not None or name == "data"})


def _text_or_refusal(event: Any) -> Union[str, Dict[str, Any]]:
    """An event that cannot be sent is refused here, so that it stops no other."""
    try:
        text = _event_text(event) if hasattr(event, "items") else to_json(event)
    except (TypeError, ValueError, RecursionError) as error:
        message = f"Cannot send the event: {str(error).rstrip('.')}."
        return _refusal(PylotaError("invalid_request", message, "Correct the event and send it again."))
    if len(text.encode("utf-8", "replace")) <= MAX_BATCH_BYTES:
        return text
    message = f"Cannot send the event: it is over {MAX_BATCH_BYTES} bytes."
    fix = "Send a smaller event: put the content elsewhere and refer to it."
    return _refusal(PylotaError("payload_too_large", message, fix))


def _batches(texts: Iterable[str]) -> Iterator[List[str]]:
    """Events in requests that the service takes."""
    batch: List[str] = []
    size = 0
    for text in texts:
        more = len(text.encode("utf-8", "replace")) + 1
        if len(batch) == MAX_BATCH or (batch and size + more > MAX_BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(text)
        size += more
    if batch:
        yield batch
