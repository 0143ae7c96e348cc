"""Receives webhooks in Flask.

    @app.post("/hook")
    @webhook(os.environ["PYLOTA_SECRET"])
    def received(event):
        print(event["type"], event["data"])
"""

from __future__ import annotations

import inspect
from typing import Any, Optional

from flask import current_app, request

from ._errors import VerificationError
from ._verify import challenge_headers, verify
from ._views import Decorator, wrap_view


def webhook(secret: str, *, endpoint_id: Optional[str] = None) -> Decorator:
    """Decorates a function, a view class or its `post`, async or not. Async views need `Flask[async]`.

    The view gets the verified event first. The response is 204, unless the view returns something else.
    """

    def decorate(view: Any) -> Any:
        if isinstance(view, type):
            handler = "post" if hasattr(view, "post") else "dispatch_request"
            setattr(view, handler, decorate(getattr(view, handler)))
            return view
        first = next(iter(inspect.signature(view).parameters.values()), None)
        at = 1 if first is not None and first.name == "self" else 0

        def receive(*args: Any, **kwargs: Any) -> Any:
            try:
                proof = challenge_headers(secret, request.headers, endpoint_id)
                if proof:
                    return "", 204, proof
                event = verify(secret, request.headers, request.get_data(), endpoint_id=endpoint_id)
            except VerificationError as error:
                return str(error), 400
            if first is not None and first.kind is first.VAR_KEYWORD:  # from `as_view()`, or a class's `decorators`
                return view(event=event, **kwargs)
            return view(*args[:at], event, *args[at:], **kwargs)

        return wrap_view(view, receive, lambda: ("", 204), lambda function: current_app.ensure_sync(function))

    return decorate
