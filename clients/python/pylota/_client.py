"""The two clients: sending in one call, and every other route of the API by its tag."""

from __future__ import annotations

from functools import partial
from typing import Any, Iterable, List, Literal, Mapping, Optional, Self, Union

from ._core import Service
from ._events import Accepted, NewEvent, call_route, send, send_batch
from ._generated.async_routes import AsyncRoutes
from ._generated.routes import Routes
from ._options import RETRIES, TIMEOUT_S, TOTAL_TIMEOUT_S
from ._steps import AsyncRunner, Runner
from .inputs import Enum, Id, Items, Model, Text
from .types import AnyFields, PortalLink

PortalMode = Union[Literal["manage", "operate", "read"], Enum]
Actor = Union[Id, Mapping[str, Any], Model, None]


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
        timeout: float = TIMEOUT_S,
        total_timeout: float = TOTAL_TIMEOUT_S,
        retries: int = RETRIES,
    ) -> None:
        self._service = Service(key, url, timeout, total_timeout, retries)
        self._runner = Runner(self._service.server)
        super().__init__(partial(_call, self._service, self._runner))

    def send(
        self,
        tenant: Optional[Id],
        type: Text,
        data: Any,
        owner: Optional[Id] = None,
        event_id: Optional[Id] = None,
        *,
        channels: Optional[Items[Id]] = None,
        headers: Optional[Mapping[Any, Text]] = None,
        versions: Optional[Mapping[Any, Any]] = None,
        priority: Optional[Text] = None,
        idempotency_key: Optional[Id] = None,
    ) -> Accepted:
        """Sends an event to a tenant's endpoints. Returns `{"tenant_id", "event", "duplicate"}`.

        `tenant` is your id of a customer, or `ten_…`. None: the tenant of the key. Events of one `owner`, such as
        an order, are numbered and arrive in order. With `event_id` the same event is accepted once. An
        endpoint with channels gets the event only if one of them is in `channels`, such as `["project_7"]`.
        `headers` go with each of its webhooks. `versions` has older forms of `data`, by payload version.
        `priority="low"` lets other events go first, as for an import.

        Raises PylotaError, or a TypeError or ValueError that names a field which JSON cannot hold.
        """
        event = dict(tenant=tenant, type=type, data=data, owner=owner, event_id=event_id, channels=channels)
        event.update(headers=headers, versions=versions, priority=priority)
        return self._runner.run(send(self._service, idempotency_key, **event))

    def send_batch(self, events: Iterable[Union[NewEvent, Model, AnyFields]]) -> List[Accepted]:
        """Sends any number of events, a thousand in a request.

        Each is `{"tenant", "type", "data"}` and, if you like, the fields of `EventOptions`. Returns their results in
        order. What a tenant sends too fast goes again when it is time.

        Raises BatchError with all results if an event was rejected. The other events are still sent.
        Raises PylotaError if the first request fails as a whole.
        """
        return self._runner.run(send_batch(self._service, events))

    def portal(
        self, tenant: Id, *, mode: PortalMode = "manage", actor: Actor = None, expires_in_minutes: Optional[int] = None
    ) -> PortalLink:
        """Creates a link that signs a customer in to their portal. Returns `{"url", "expires_at"}`.

        `mode` is `manage`, `operate` or `read`. `actor` is your user, for the audit log: an id, an
        e-mail address, or `{"id", "name", "email"}`. The link can be opened for `expires_in_minutes`, by default 60.
        """
        return self.portal_links.create(tenant, _portal_body(mode, actor, expires_in_minutes))

    def close(self) -> None:
        """Closes the connections that are kept for the next call."""
        self._runner.connections.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncPylota(AsyncRoutes):
    """`Pylota` for asyncio, with the same methods, options, retries and errors.

        hooks = AsyncPylota(os.environ["PYLOTA_KEY"], url="https://hooks.example.com")
        await hooks.send("customer_42", "order.paid", {"order_id": "ord_1"})

    Tasks and event loops may share a client. A cancelled call ends at once, but the service may have acted on it.
    """

    def __init__(
        self,
        key: Optional[str],
        *,
        url: Optional[str],
        timeout: float = TIMEOUT_S,
        total_timeout: float = TOTAL_TIMEOUT_S,
        retries: int = RETRIES,
    ) -> None:
        self._service = Service(key, url, timeout, total_timeout, retries)
        self._runner = AsyncRunner(self._service.server)
        super().__init__(partial(_call, self._service, self._runner))

    async def send(
        self,
        tenant: Optional[Id],
        type: Text,
        data: Any,
        owner: Optional[Id] = None,
        event_id: Optional[Id] = None,
        *,
        channels: Optional[Items[Id]] = None,
        headers: Optional[Mapping[Any, Text]] = None,
        versions: Optional[Mapping[Any, Any]] = None,
        priority: Optional[Text] = None,
        idempotency_key: Optional[Id] = None,
    ) -> Accepted:
        """Sends an event to a tenant's endpoints. See `Pylota.send`."""
        event = dict(tenant=tenant, type=type, data=data, owner=owner, event_id=event_id, channels=channels)
        event.update(headers=headers, versions=versions, priority=priority)
        return await self._runner.run(send(self._service, idempotency_key, **event))

    async def send_batch(self, events: Iterable[Union[NewEvent, Model, AnyFields]]) -> List[Accepted]:
        """Sends any number of events, a thousand in a request. See `Pylota.send_batch`."""
        return await self._runner.run(send_batch(self._service, events))

    async def portal(
        self, tenant: Id, *, mode: PortalMode = "manage", actor: Actor = None, expires_in_minutes: Optional[int] = None
    ) -> PortalLink:
        """Creates a link that signs a customer in to their portal. See `Pylota.portal`."""
        return await self.portal_links.create(tenant, _portal_body(mode, actor, expires_in_minutes))

    async def close(self) -> None:
        """Closes the connections that are kept for the next call."""
        await self._runner.connections.close()

    aclose = close

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


def _call(service: Service, runner: Union[Runner, AsyncRunner], *args: Any, **kwargs: Any) -> Any:
    return runner.run(call_route(service, *args, **kwargs))


def _portal_body(mode: PortalMode, actor: Actor, expires_in_minutes: Optional[int]) -> Any:
    optional = {"actor": actor, "expires_in_minutes": expires_in_minutes}
    return {"mode": mode, **{name: value for name, value in optional.items() if value is not None}}
