"""Receives webhooks in Flask.

    @app.post("/hook")
    @webhook(os.environ["PYLOTA_SECRET"])
    def received(event):
        print(event["type"], event["data"])
"""

from __future__ import annotations

from functools import wraps
from typing import Any, Callable, Optional

from flask import request

from ._errors import VerificationError
from ._verify import challenge_headers, verify


def webhook(secret: str, *, endpoint_id: Optional[str] = None) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """The view gets the verified event first. It is answered with 204, unless the view returns something else."""

    def decorate(view: Callable[..., Any]) -> Callable[..., Any]:
        @wraps(view)
        def receive(*args: Any, **kwargs: Any) -> Any:
            try:
                proof = challenge_headers(secret, request.headers, endpoint_id)
                if proof:
                    return "", 204, proof
                event = verify(secret, request.headers, request.get_data(), endpoint_id=endpoint_id)
            except VerificationError as error:
                return str(error), 400
            answer = view(event, *args, **kwargs)
            return ("", 204) if answer is None else answer

        return receive

    return decorate
