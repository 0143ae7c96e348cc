"""What the Django and Flask adapters share: a wrapper that verifies a request, then calls or awaits the view."""

from __future__ import annotations

import inspect
from functools import wraps
from typing import Any, Awaitable, Callable, ContextManager, NamedTuple, Optional, Protocol, Tuple, TypeVar, overload

View = Callable[..., Any]
Settings = Tuple[str, Optional[str], bool]
"""The secret, the endpoint's id, and whether the view gets test events."""
ViewClass = TypeVar("ViewClass", bound=type)


class Decorator(Protocol):
    @overload
    def __call__(self, view: ViewClass, /) -> ViewClass: ...

    @overload
    def __call__(self, view: View, /) -> View: ...


class Verified(NamedTuple):
    """Kept on a request, so that it is verified once, however many decorators a class has or inherits."""

    event: Any
    settings: Settings
    instance: Any

    def require(self, settings: Settings) -> None:
        if settings != self.settings:
            raise TypeError("Cannot verify one view with different secrets or options. Keep one @webhook(…).")


def guard_class(cls: Any, guard: Callable[[str, View], View], *names: str) -> Any:
    """Wraps these methods in `guard`, also where a subclass overrides them. A subclass's own guard takes precedence."""

    def wrap_methods(target: Any) -> None:
        for name in names:
            method = getattr(target, name, None)
            # The mark refers to its own function, because `wraps` copies it to others.
            if method is not None and (target is cls or getattr(method, "_pylota_guarded", None) is not method):
                guarded = target._pylota_guard(name, vars(target).get(name) or _inherited(target, name))
                guarded._pylota_guarded = guarded
                setattr(target, name, guarded)

    own_hook = vars(cls).get("__init_subclass__")

    def init_subclass(subclass: Any, /, **kwargs: Any) -> None:
        (own_hook.__get__(None, subclass) if own_hook else super(cls, subclass).__init_subclass__)(**kwargs)
        wrap_methods(subclass)

    cls._pylota_guard, cls.__init_subclass__ = staticmethod(guard), classmethod(init_subclass)
    wrap_methods(cls)
    return cls


def _inherited(cls: Any, name: str) -> View:
    """Calls through `super`, so that a subclass's mixins are not skipped."""

    @wraps(getattr(cls, name))
    def method(self: Any, *args: Any, **kwargs: Any) -> Any:
        return getattr(super(cls, self), name)(*args, **kwargs)

    return method


def wrap_view(
    view: View,
    receive: View,
    respond: Callable[[Any], Any],
    to_sync: Callable[[Any], Any],
    failing_with_500: Callable[[], ContextManager[None]],
) -> View:
    """Returns a function that is async if the view is, because that is how a framework decides to await it.

    `receive` returns a refusal or whatever the view returns, and `respond` turns that into the response. `to_sync` is
    the framework's way to run a coroutine function from synchronous code. `failing_with_500` makes the framework
    respond with 500 to any exception, also to one that carries a status.
    """

    @wraps(view)
    async def async_view(*args: Any, **kwargs: Any) -> Any:
        with failing_with_500():
            response = receive(*args, **kwargs)
            if inspect.isawaitable(response):
                response = await response
            return respond(response)

    @wraps(view)
    def sync_view(*args: Any, **kwargs: Any) -> Any:
        with failing_with_500():
            response = receive(*args, **kwargs)
            if inspect.isawaitable(response):  # an async view behind a synchronous decorator
                response = to_sync(_result_of)(response)
            return respond(response)

    # Before Python 3.12, asgiref marks a function that returns a coroutine with `_is_coroutine`.
    return async_view if inspect.iscoroutinefunction(view) or "_is_coroutine" in dir(view) else sync_view


async def _result_of(pending: Awaitable[Any]) -> Any:
    return await pending
