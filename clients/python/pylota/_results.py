"""What the adapters share about a view's outcome: a failure is never acknowledged, and a test event is not handled."""

from __future__ import annotations

import inspect
import re
from typing import Any, Optional

TEST_RECEIPT = (
    "Verified. This is a test event, so the view was not called. "
    "To handle test events, pass handle_tests=True to webhook()."
)
GENERATOR = "a generator, which runs only after the status is decided"


class HandlerError(Exception):
    """A webhook view has failed. No framework maps this class to a status, so the response is 500."""


def refuse_failure(view: Any, result: Any) -> None:
    """Raises for a result that reports a failure, which Flask and FastAPI would send as the body of a success."""
    if failure := _describe_failure(result):
        raise view_error(view, f"returned {failure}")


def view_error(view: Any, outcome: str) -> HandlerError:
    return HandlerError(
        f"The webhook view {getattr(view, '__qualname__', type(view).__name__)} {outcome}. "
        "The response is 500, so the event will be retried. To acknowledge it, return None."
    )


def _describe_failure(result: Any) -> Optional[str]:
    """Says what looks like a failure, without the application's data."""
    if result is False:
        return "False"
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        return GENERATOR
    if _is_error_status(result):
        return "a number that looks like an error status"
    if isinstance(result, tuple) and len(result) in (2, 3) and _is_error_status(result[1]):
        return f"a tuple with the status {result[1]}"
    if isinstance(result, (list, tuple)):
        return next((f"a list with {failure}" for failure in map(_describe_object, result) if failure), None)
    return _describe_object(result)


def _describe_object(value: Any) -> Optional[str]:
    if isinstance(value, BaseException):
        return "an error"
    if inspect.isawaitable(value):
        return "an awaitable that was not awaited"
    fields = value if isinstance(value, dict) else getattr(value, "__dict__", {})
    for name in ("status", "status_code", "statusCode"):
        if _is_error_status(fields.get(name)):
            return f"an object with the status {fields[name]}"
    try:
        has_failed = (
            fields.get("ok") is False
            or fields.get("success") is False
            or bool(fields.get("error"))
            or bool(fields.get("errors"))
            or re.fullmatch("error|fail(ed|ure)?|rejected|[45][0-9][0-9]", str(fields.get("status")).lower())
        )
    except (TypeError, ValueError):  # a NumPy array has no truth value
        return None
    return "an object that reports a failure" if has_failed else None


def _is_error_status(value: Any) -> bool:
    return isinstance(value, int) and 400 <= value < 600
