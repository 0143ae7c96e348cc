"""Receives webhooks in Flask.

    @app.post("/hook")
    @webhook(os.environ["PYLOTA_SECRET"])
    def received(event):
        print(event["type"], event["data"])
"""

from __future__ import annotations

import inspect
from contextlib import contextmanager
from typing import Any, Dict, Iterator, Optional, Tuple

from flask import after_this_request, current_app, request
from flask.views import MethodView

from ._errors import VerificationError
from ._results import TEST_RECEIPT, refuse_failure
from ._verify import challenge_headers, is_test, verify
from ._views import Decorator, Verified, View, guard_class, wrap_view


def webhook(secret: str, *, endpoint_id: Optional[str] = None, handle_tests: bool = False) -> Decorator:
    """Decorates a function, a view class or its `post`, async or not. Async views need `Flask[async]`.

    The view gets the verified event first. The response is 204, unless the view returns something else. An exception,
    or a result that reports a failure, gives 500. The view gets a test event only with `handle_tests`.
    """
    settings = secret, endpoint_id, handle_tests

    def check(instance: Any) -> Any:
        """Returns the response to a challenge, a test or a refused request. Otherwise it stores the event."""
        verified = _verified()
        if verified and verified.settings == settings:
            event = verified.event
        else:
            try:
                proof = challenge_headers(secret, request.headers, endpoint_id)
                if proof:
                    return "", 204, proof
                event = verify(secret, request.headers, request.get_data(), endpoint_id=endpoint_id)
            except VerificationError as error:
                return str(error), 400
            if not handle_tests and is_test(request.headers, event):
                return TEST_RECEIPT, 200, {"Content-Type": "text/plain"}
        setattr(request, "_pylota_verified", Verified(event, settings, instance))
        return None

    def guard(name: str, method: View) -> View:
        def receive(self: Any, *args: Any, **kwargs: Any) -> Any:
            only_routes = name == "dispatch_request" and hasattr(self, "post")
            if request.method != "POST" and isinstance(self, MethodView):
                return "", 405, {"Allow": "POST"}
            if not _is_verified_for(self) and (response := check(self)):
                return response
            return method(self, *args, **kwargs) if only_routes else _call(method, 1, (self, *args), kwargs)

        return _wrap(method, receive)

    def decorate(view: Any) -> Any:
        if isinstance(view, type):
            return guard_class(view, guard, "dispatch_request", "post")
        first = next(iter(inspect.signature(view).parameters.values()), None)
        at = 1 if first is not None and first.name == "self" else 0

        def receive(*args: Any, **kwargs: Any) -> Any:
            if at and _is_verified_for(args[0]):
                _verified().require(settings)
            elif response := check(args[0] if at else None):
                return response
            if first is not None and first.kind is first.VAR_KEYWORD:  # from `as_view()`, or a class's `decorators`
                return view(**{**kwargs, "event": _verified().event})
            return _call(view, at, args, kwargs)

        return _wrap(view, receive)

    return decorate


def _verified() -> Any:
    return getattr(request, "_pylota_verified", None)


def _is_verified_for(instance: Any) -> bool:
    return _verified() is not None and _verified().instance is instance


def _call(view: View, at: int, args: Tuple[Any, ...], kwargs: Dict[str, Any]) -> Any:
    """Inserts the event at this position, unless an outer decorator or an overriding method has passed it on."""
    event = _verified().event
    if len(args) > at:
        has_event = at == 1 or args[at] is event
    else:
        has_event = "event" in kwargs and (kwargs["event"] is event or "event" not in (request.view_args or ()))
    return view(*args, **kwargs) if has_event else view(*args[:at], event, *args[at:], **kwargs)


def _wrap(view: View, receive: View) -> View:
    def respond(result: Any) -> Any:
        # Flask sends these with 200, also in a tuple that has headers but no status. It obeys or refuses the others.
        has_only_headers = isinstance(result, tuple) and len(result) == 2 and not isinstance(result[1], (int, str))
        body = result[0] if has_only_headers else result
        if isinstance(body, (dict, list)) or inspect.isgenerator(body):
            refuse_failure(view, body)
        return ("", 204) if result is None else result

    return wrap_view(view, receive, respond, lambda function: current_app.ensure_sync(function), _failing_with_500)


@contextmanager
def _failing_with_500() -> Iterator[None]:
    """The application's error handlers still get the exception, but cannot choose the status."""
    try:
        yield
    except Exception:
        after_this_request(_with_status_500)
        raise


def _with_status_500(response: Any) -> Any:
    response.status_code = 500
    return response
