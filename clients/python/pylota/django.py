"""Receives webhooks in Django.

    @webhook(os.environ["PYLOTA_SECRET"])
    def received(event):
        print(event["type"], event["data"])

    urlpatterns = [path("hook", received)]
"""

from __future__ import annotations

import inspect
from contextlib import contextmanager
from functools import partial, wraps
from typing import Any, Iterator, Optional

from asgiref.sync import async_to_sync
from django.http import HttpResponse, HttpResponseNotAllowed
from django.http.response import HttpResponseBase
from django.views import View as DjangoView

from ._errors import VerificationError
from ._results import TEST_RECEIPT, HandlerError, view_error
from ._verify import challenge_headers, is_test, verify
from ._views import Decorator, Verified, View, guard_class, wrap_view


def webhook(secret: str, *, endpoint_id: Optional[str] = None, handle_tests: bool = False) -> Decorator:
    """Decorates a function or a `View` class, async or not. It accepts only POST, and needs no CSRF token or login.

    The function, or the class's `post`, gets the verified event in place of the request. The response is 204, unless
    it returns something else. On `post` alone the decorator cannot lift the CSRF and login checks, so the class then
    needs `csrf_exempt` and `login_not_required`.

    An exception, or a result that is no response, gives 500. The view gets a test event only with `handle_tests`.
    """
    settings = secret, endpoint_id, handle_tests

    def check(request: Any, instance: Any) -> Any:
        """Returns the response to a challenge, a test or a refused request. Otherwise it stores the event."""
        if request.method != "POST":
            return HttpResponseNotAllowed(["POST"])
        try:
            proof = challenge_headers(secret, request.headers, endpoint_id)
            if proof:
                return HttpResponse(status=204, headers=proof)
            event = verify(secret, request.headers, request.body, endpoint_id=endpoint_id)
        except VerificationError as error:
            return HttpResponse(str(error), status=400, content_type="text/plain")
        if not handle_tests and is_test(request.headers, event):
            return HttpResponse(TEST_RECEIPT, content_type="text/plain")
        request._pylota_verified = Verified(event, settings, instance)
        return None

    def guard(_name: str, inherited: View) -> View:
        @wraps(inherited)
        def dispatch(self: Any, request: Any, *args: Any, **kwargs: Any) -> Any:
            if _verified_for(self) is None:
                response = check(request, self)
                if response is not None:
                    return _awaitable(response) if getattr(self, "view_is_async", False) else response
                post, event = self.post, request._pylota_verified.event
                # Django makes an instance for each request. Mixins' `dispatch` still gets the request.
                self.post = _wrap(post, lambda _request, *args, **kwargs: post(event, *args, **kwargs))
            return inherited(self, request, *args, **kwargs)

        return _exempt_from_csrf_and_login(dispatch)

    def decorate(view: Any) -> Any:
        if isinstance(view, type):
            setattr(view, "http_method_names", ["post"])
            return guard_class(view, guard, "dispatch")
        if hasattr(view, "view_class"):  # the result of `as_view()`
            raise TypeError("Cannot decorate the result of as_view(). Put @webhook(…) on the view's class.")
        bound_to = _instance_of(view)
        if getattr(view, "__name__", None) == "dispatch":
            if bound_to is not None:
                unbound = wraps(view)(lambda _self, *args, **kwargs: view(*args, **kwargs))
                return wraps(view)(partial(guard("dispatch", unbound), bound_to))
            if "self" in inspect.signature(view).parameters:
                return guard("dispatch", view)

        def receive(*args: Any, **kwargs: Any) -> Any:
            args = args or (kwargs.pop("request"),)
            at = 0 if hasattr(args[0], "META") or bound_to is not None else 1  # a method gets `self` first
            instance = args[0] if at else bound_to
            if verified := _verified_for(instance):
                verified.require(settings)
                return view(*args, **kwargs)
            if len(args) <= at or not hasattr(args[at], "META"):
                raise TypeError("Cannot verify: the view was called without a request. Has it two @webhook(…)?")
            response = check(args[at], instance)
            if response is not None:
                return response
            return view(*args[:at], args[at]._pylota_verified.event, *args[at + 1 :], **kwargs)

        return _exempt_from_csrf_and_login(_wrap(view, receive))

    return decorate


def _instance_of(view: View) -> Any:
    """`method_decorator` passes a `partial` of the bound method, possibly inside other decorators."""
    inner = inspect.unwrap(view, stop=lambda function: isinstance(function, partial))
    instance = getattr(getattr(inner, "func", None), "__self__", None)
    return instance if isinstance(instance, DjangoView) else None


def _verified_for(instance: Any) -> Optional[Verified]:
    if not isinstance(instance, DjangoView):
        return None
    verified: Optional[Verified] = getattr(getattr(instance, "request", None), "_pylota_verified", None)
    return verified if verified and verified.instance is instance else None


def _wrap(view: View, receive: View) -> View:
    def respond(result: Any) -> Any:
        if result is not None and not isinstance(result, HttpResponseBase):
            raise view_error(view, f"returned a {type(result).__name__}, which is no response")
        return HttpResponse(status=204) if result is None else result

    return wrap_view(view, receive, respond, async_to_sync, _failing_with_500)


@contextmanager
def _failing_with_500() -> Iterator[None]:
    """Django and its REST framework choose the status by the exception's class. Raising lets ATOMIC_REQUESTS roll back."""
    try:
        yield
    except HandlerError:
        raise
    except Exception as error:
        raise HandlerError(f"The webhook view raised {type(error).__name__}: {error}") from error


async def _awaitable(response: Any) -> Any:
    return response


def _exempt_from_csrf_and_login(view: View) -> View:
    """Before Django 5, `csrf_exempt` makes an async view synchronous. `login_not_required` needs Django 5.1."""
    setattr(view, "csrf_exempt", True)
    setattr(view, "login_required", False)
    return view
