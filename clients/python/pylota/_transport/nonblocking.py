"""HTTP on asyncio's streams, with a connection pool for each event loop.

A connection works only in the loop that opened it. Flask, and Django under WSGI, start a loop for every request, so
one client can meet many loops, also in several threads at once.
"""

from __future__ import annotations

import asyncio
import ssl
import time
from typing import Any, AsyncGenerator, Optional, Tuple
from weakref import WeakKeyDictionary

from . import Answer, Request, Server
from .framing import read_response, request_bytes
from .idle import IdleConnections

MAX_CONNECTIONS = 64
"""For each loop. Further requests wait, so that a large `gather` cannot use up the file descriptors."""

Connection = Tuple[asyncio.StreamReader, asyncio.StreamWriter]


class _Pool:
    """The connections of one event loop."""

    def __init__(self) -> None:
        self.slots = asyncio.Semaphore(MAX_CONNECTIONS)
        self.loading_certificates = asyncio.Lock()
        self.idle: IdleConnections[Connection] = IdleConnections(lambda idle: idle[1].transport.abort())
        self.closed = False
        self.lifetime = self._lifetime()

    async def _lifetime(self) -> AsyncGenerator[None, None]:
        """A loop has no shutdown hook, but `asyncio.run` closes every async generator that was started in it."""
        try:
            yield
        finally:
            self.closed = True
            self.idle.close()
            await asyncio.sleep(0)  # the sockets close in the loop's next iteration


def _loop_pools() -> WeakKeyDictionary[AsyncConnections, _Pool]:
    """The running loop owns its pools. They refer to it, so any other owner would keep an abandoned loop alive."""
    attributes = vars(asyncio.get_running_loop())
    pools: WeakKeyDictionary[AsyncConnections, _Pool] = attributes.setdefault("_pylota_pools", WeakKeyDictionary())
    return pools


class AsyncConnections:
    """Connections to one server. Tasks and event loops may share them. Each is used by one request at a time."""

    def __init__(self, server: Server) -> None:
        self._server = server
        self._tls: Optional[ssl.SSLContext] = None

    def __reduce__(self) -> Tuple[Any, ...]:
        return type(self), (self._server,)

    async def exchange(self, request: Request, deadline: float) -> Answer:
        """Sends a request and reads the whole response. `deadline` is a time of `time.monotonic()`.

        Raises OSError or http.client.HTTPException.
        """
        # Before Python 3.12, `wait_for` loses a cancellation that coincides with the result.
        # Before 3.11.3, `asyncio.timeout` raises CancelledError in a task that cleans up after its cancellation.
        task = asyncio.ensure_future(self._exchange(request))
        try:
            await asyncio.wait([task], timeout=deadline - time.monotonic())
            if not task.done():
                raise TimeoutError("timed out")
            return task.result()
        finally:
            task.cancel()

    async def close(self) -> None:
        """Closes the running loop's idle connections, and the others when their requests end."""
        pool = _loop_pools().pop(self, None)
        if pool is not None and not pool.closed:
            await pool.lifetime.aclose()

    async def _exchange(self, request: Request) -> Answer:
        pool = await self._pool()
        async with pool.slots:
            if (kept := pool.idle.take()) is not None:
                try:
                    return await self._over(kept, request, pool)
                except (ConnectionError, ssl.SSLError):
                    pass  # the service has closed it meanwhile
            return await self._over(await self._connect(pool), request, pool)

    async def _pool(self) -> _Pool:
        pool = _loop_pools().get(self)
        if pool is None:
            pool = _loop_pools()[self] = _Pool()
            await pool.lifetime.asend(None)
        return pool

    async def _connect(self, pool: _Pool) -> Connection:
        async with pool.loading_certificates:
            if self._server.tls and self._tls is None:
                self._tls = await asyncio.to_thread(ssl.create_default_context)
        return await asyncio.open_connection(self._server.host, self._server.port, ssl=self._tls)

    async def _over(self, connection: Connection, request: Request, pool: _Pool) -> Answer:
        reader, writer = connection
        reusable, began = False, time.monotonic()
        try:
            if writer.is_closing() or reader.at_eof():
                raise ConnectionResetError("the connection is closed")
            # No `drain`: the service may refuse a large body before it has read all of it.
            writer.write(request_bytes(self._server, request))
            answer, reusable = await read_response(reader)
            return answer
        except BaseException:  # a timeout arrives here as a cancellation
            pool.idle.close(unused_since=began)  # a NAT may have forgotten them too
            raise
        finally:
            if reusable and not (pool.closed or writer.is_closing() or writer.transport.get_write_buffer_size()):
                pool.idle.put(connection)
            else:
                writer.transport.abort()
