"""What the Django and Flask adapters share: a wrapper that verifies a request, then calls or awaits the view."""

from __future__ import annotations

import inspect
from functools import wraps
from typing import Any, Awaitable, Callable, Protocol, TypeVar, overload

View = Callable[..., Any]
ViewClass = TypeVar("ViewClass", bound=type)


class Decorator(Protocol):
    @overload
    def __call__(self, view: ViewClass, /) -> ViewClass: ...

    @overload
    def __call__(self, view: View, /) -> View: ...


def wrap_view(view: View, receive: View, no_content: Callable[[], Any], to_sync: Callable[[Any], Any]) -> View:
    """Returns a function that is async if the view is, because that is how a framework decides to await it.

    `receive` returns a refusal or whatever the view returns. `to_sync` is the framework's way to run a coroutine
    function from synchronous code.
    """

    @wraps(view)
    async def async_view(*args: Any, **kwargs: Any) -> Any:
        response = receive(*args, **kwargs)
        if inspect.isawaitable(response):
            response = await response
        return no_content() if response is None else response

    @wraps(view)
    def sync_view(*args: Any, **kwargs: Any) -> Any:
        response = receive(*args, **kwargs)
        if inspect.isawaitable(response):  # an async view behind a synchronous decorator
            response = to_sync(_result_of)(response)
        return no_content() if response is None else response

    # Before Python 3.12, asgiref marks a function that returns a coroutine with `_is_coroutine`.
    return async_view if inspect.iscoroutinefunction(view) or "_is_coroutine" in dir(view) else sync_view


async def _result_of(pending: Awaitable[Any]) -> Any:
    return await pending
