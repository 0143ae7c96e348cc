"""Receives webhooks in FastAPI.

    @app.post("/hook")
    async def received(event: dict[str, Any] = Depends(webhook(os.environ["PYLOTA_SECRET"]))):
        print(event["type"], event["data"])
"""

from __future__ import annotations

from typing import Any, Awaitable, Callable, Optional

from fastapi import HTTPException, Request

from ._errors import VerificationError
from ._verify import challenge_headers, verify


def webhook(secret: str, *, endpoint_id: Optional[str] = None) -> Callable[[Request], Awaitable[Any]]:
    """A dependency that gives the verified event."""

    async def event(request: Request) -> Any:
        try:
            proof = challenge_headers(secret, request.headers, endpoint_id)
            if proof:
                raise HTTPException(200, headers=proof)  # the only way for a dependency to respond
            return verify(secret, request.headers, await request.body(), endpoint_id=endpoint_id)
        except VerificationError as error:
            raise HTTPException(400, str(error)) from None

    return event
