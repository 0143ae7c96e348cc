"""The sans-I/O seam between the two clients.

Retries and batching are generators that yield what they need: an `Exchange`, or seconds to sleep. `Runner` does that
by blocking and `AsyncRunner` by awaiting, so both clients follow the same rules.
"""

from __future__ import annotations

import asyncio
import http.client
import time
from typing import Any, Generator, NamedTuple, TypeVar, Union, cast

from ._transport import Request, Server
from ._transport.blocking import Connections
from ._transport.nonblocking import AsyncConnections

T = TypeVar("T")


class Exchange(NamedTuple):
    """The generator is resumed with the `Answer`, or with the exception that prevented one."""

    request: Request
    deadline: float


Steps = Generator[Union[Exchange, float], Any, T]


class Runner:
    def __init__(self, server: Server) -> None:
        self.connections = Connections(server)

    def run(self, steps: Steps[T]) -> T:
        outcome: object = None
        while True:
            try:
                step = steps.send(outcome)
            except StopIteration as end:
                return cast(T, end.value)
            if not isinstance(step, Exchange):
                time.sleep(step)
                continue
            try:
                outcome = self.connections.exchange(*step)
            except (OSError, http.client.HTTPException) as error:
                outcome = error


class AsyncRunner:
    def __init__(self, server: Server) -> None:
        self.connections = AsyncConnections(server)

    async def run(self, steps: Steps[T]) -> T:
        outcome: object = None
        while True:
            try:
                step = steps.send(outcome)
            except StopIteration as end:
                return cast(T, end.value)
            if not isinstance(step, Exchange):
                await asyncio.sleep(step)
                continue
            try:
                outcome = await self.connections.exchange(*step)
            except (OSError, http.client.HTTPException) as error:
                outcome = error
