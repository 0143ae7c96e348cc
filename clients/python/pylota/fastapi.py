"""Receives webhooks in FastAPI.

    @app.post("/hook")
    async def received(event: dict[str, Any] = Depends(webhook(os.environ["PYLOTA_SECRET"]))):
        print(event["type"], event["data"])
"""

from __future__ import annotations

import inspect
import logging
from functools import wraps
from typing import Any, AsyncIterator, Awaitable, Callable, Dict, Optional

from fastapi import HTTPException, Request, Response

from ._errors import VerificationError
from ._results import GENERATOR, TEST_RECEIPT, refuse_failure, view_error
from ._verify import challenge_headers, is_test, verify


def webhook(
    secret: str, *, endpoint_id: Optional[str] = None, handle_tests: bool = False
) -> Callable[[Request], AsyncIterator[Any]]:
    """A dependency that gives the verified event.

    An exception in the route's function, or a result that reports a failure, gives 500. The function gets a test event
    only with `handle_tests`.
    """

    async def event(request: Request) -> AsyncIterator[Any]:
        try:
            proof = challenge_headers(secret, request.headers, endpoint_id)
            if proof:
                raise HTTPException(200, headers=proof)  # the only way for a dependency to respond
            verified = verify(secret, request.headers, await request.body(), endpoint_id=endpoint_id)
        except VerificationError as error:
            raise HTTPException(400, str(error)) from None
        if not handle_tests and is_test(request.headers, verified):
            raise HTTPException(200, TEST_RECEIPT)
        try:
            _check_results(request)
            yield verified
        except Exception as error:
            # The application's exception handlers would choose the status by the error, and 410 disables the endpoint.
            logging.getLogger("pylota").exception("The webhook view failed.")
            raise HTTPException(500) from error

    return event


def _check_results(request: Request) -> None:
    """Wraps the route's function once, to refuse results such as `return body, 500`, which FastAPI sends with 200.

    A dependency has no other way to see the result.
    """
    scope = request.scope
    route = scope.get("fastapi", {}).get("effective_route_context") or scope["route"]  # the first: include_router
    view = route.dependant.call
    if hasattr(view, "_pylota_checked"):
        return
    if inspect.isgeneratorfunction(view) or inspect.isasyncgenfunction(view):
        raise view_error(view, f"is {GENERATOR}")

    def checked(result: Any, arguments: Dict[str, Any]) -> Any:
        statuses = [value.status_code or 200 for value in arguments.values() if isinstance(value, Response)]
        if not isinstance(result, Response) and all(status < 300 for status in statuses):
            refuse_failure(view, result)
        return result

    async def awaited(pending: Awaitable[Any], arguments: Dict[str, Any]) -> Any:
        return checked(await pending, arguments)

    async def async_view(**arguments: Any) -> Any:
        return await awaited(view(**arguments), arguments)

    def sync_view(**arguments: Any) -> Any:
        result = view(**arguments)  # awaitable if it is an async function behind a synchronous decorator
        return awaited(result, arguments) if inspect.isawaitable(result) else checked(result, arguments)

    is_async = inspect.iscoroutinefunction(view) or inspect.iscoroutinefunction(type(view).__call__)
    route.dependant.call = wraps(view)(async_view if is_async else sync_view)
    setattr(route.dependant.call, "_pylota_checked", True)
