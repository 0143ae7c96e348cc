"""Receives webhooks in Django.

    @webhook(os.environ["PYLOTA_SECRET"])
    def received(event):
        print(event["type"], event["data"])

    urlpatterns = [path("hook", received)]
"""

from __future__ import annotations

from functools import wraps
from typing import Any, Optional

from asgiref.sync import async_to_sync
from django.http import HttpResponse, HttpResponseNotAllowed

from ._errors import VerificationError
from ._verify import challenge_headers, verify
from ._views import Decorator, View, wrap_view


def webhook(secret: str, *, endpoint_id: Optional[str] = None) -> Decorator:
    """Decorates a function or a `View` class, async or not. The view accepts only POST, and needs no CSRF token.

    The function, or the class's `post`, gets the verified event in place of the request. The response is 204, unless
    it returns something else.
    """

    def decorate(view: Any) -> Any:
        if isinstance(view, type):
            return decorate_class(view)
        if hasattr(view, "view_class"):  # the result of `as_view()`
            raise TypeError("Cannot decorate the result of as_view(). Put @webhook(…) on the view's class.")

        def receive(*args: Any, **kwargs: Any) -> Any:
            args = args or (kwargs.pop("request"),)
            at = 1 if len(args) > 1 and hasattr(args[1], "META") else 0  # a method gets `self` first
            request = args[at]
            if request.method != "POST":
                return HttpResponseNotAllowed(["POST"])
            try:
                proof = challenge_headers(secret, request.headers, endpoint_id)
                if proof:
                    return HttpResponse(status=204, headers=proof)
                event = verify(secret, request.headers, request.body, endpoint_id=endpoint_id)
            except VerificationError as error:
                return HttpResponse(str(error), status=400, content_type="text/plain")
            return view(*args[:at], event, *args[at + 1 :], **kwargs)

        return _csrf_exempt(wrap_view(view, receive, lambda: HttpResponse(status=204), async_to_sync))

    def decorate_class(cls: Any) -> Any:
        inherited = cls.dispatch

        @wraps(inherited)
        def dispatch(*args: Any, **kwargs: Any) -> Any:
            return inherited(*args, **kwargs)

        # Django exempts a whole class from the CSRF check, so no unverified handler may stay reachable.
        cls.http_method_names = ["post"]
        cls.post, cls.dispatch = decorate(cls.post), _csrf_exempt(dispatch)
        return cls

    return decorate


def _csrf_exempt(view: View) -> View:
    """Before Django 5, its own decorator turns an async view into a synchronous one."""
    setattr(view, "csrf_exempt", True)
    return view
