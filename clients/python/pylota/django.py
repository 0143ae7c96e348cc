"""Receives webhooks in Django.

    @webhook(os.environ["PYLOTA_SECRET"])
    def received(event):
        print(event["type"], event["data"])

    urlpatterns = [path("hook", received)]
"""

from __future__ import annotations

from functools import wraps
from typing import Any, Callable, Optional

from django.http import HttpRequest, HttpResponse
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST

from ._errors import VerificationError
from ._verify import challenge_headers, verify


def webhook(secret: str, *, endpoint_id: Optional[str] = None) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """The view gets the verified event first. It is answered with 204, unless the view returns something else."""

    def decorate(view: Callable[..., Any]) -> Callable[..., Any]:
        @wraps(view)
        def receive(request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
            try:
                proof = challenge_headers(secret, request.headers, endpoint_id)
                if proof:
                    return HttpResponse(status=204, headers=proof)
                event = verify(secret, request.headers, request.body, endpoint_id=endpoint_id)
            except VerificationError as error:
                return HttpResponse(str(error), status=400, content_type="text/plain")
            answer = view(event, *args, **kwargs)
            return HttpResponse(status=204) if answer is None else answer

        received: Callable[..., Any] = csrf_exempt(require_POST(receive))
        return received

    return decorate
