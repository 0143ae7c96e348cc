"""HTTP over connections that are kept for the next request."""

from __future__ import annotations

import http.client
import io
import os
import socket
import ssl
import time
from functools import partial
from typing import Any, Optional, Tuple

from . import Answer, Request, Server
from .idle import IdleConnections

MAX_IDLE_CONNECTIONS = 10


class Connections:
    """Connections to one server. Threads may share them. Each is used by one request at a time."""

    def __init__(self, server: Server) -> None:
        self._server = server
        self._tls = ssl.create_default_context() if server.tls else None
        self._idle: IdleConnections[http.client.HTTPConnection] = IdleConnections(lambda idle: idle.close())
        self._process = os.getpid()

    def __reduce__(self) -> Tuple[Any, ...]:
        return type(self), (self._server,)

    def exchange(self, request: Request, deadline: float) -> Answer:
        """Sends a request and reads the whole answer. `deadline` is a time of `time.monotonic()`.

        Raises OSError or http.client.HTTPException.
        """
        if self._process != os.getpid():  # a forked process must not write into its parent's connections
            self.close()
            self._process = os.getpid()
        kept = self._idle.take()
        # vcrpy replaces the class for each cassette, and a connection of another class would bypass the cassette.
        if kept is not None and type(kept) not in (http.client.HTTPConnection, http.client.HTTPSConnection):
            kept.close()
        elif kept is not None:
            try:
                return self._over(kept, request, deadline)
            except (ConnectionError, ssl.SSLError):
                pass  # the service has closed it meanwhile
        return self._over(self._new(), request, deadline)

    def close(self) -> None:
        """Closes the connections that wait for the next request."""
        self._idle.close()

    def _new(self) -> http.client.HTTPConnection:
        if self._tls is None:
            return http.client.HTTPConnection(self._server.host, self._server.port)
        return http.client.HTTPSConnection(self._server.host, self._server.port, context=self._tls)

    def _over(self, connection: http.client.HTTPConnection, request: Request, deadline: float) -> Answer:
        began = time.monotonic()
        try:
            if connection.sock is None:
                connection.timeout = _left(deadline)
                connection.connect()
            if connection.sock is not None:  # vcrpy connects later, or never
                connection.sock.settimeout(_left(deadline))
            connection.response_class = partial(_answer_until, deadline)  # type: ignore[assignment]
            connection.request(request.method, request.target, request.body, request.headers)
            with connection.getresponse() as response:
                answer = Answer(response.status, response.headers, response.read())
        except BaseException:
            connection.close()
            self._idle.close(unused_since=began)  # a NAT may have forgotten them too
            raise
        if connection.sock is not None and len(self._idle) < MAX_IDLE_CONNECTIONS:
            self._idle.put(connection)
        else:
            connection.close()
        return answer


def _answer_until(deadline: float, sock: socket.socket, **more: Any) -> http.client.HTTPResponse:
    return http.client.HTTPResponse(_Reader(sock, deadline), **more)  # type: ignore[arg-type]


class _Reader(io.RawIOBase):
    """Reads an answer until a deadline. A socket's own time-out would begin anew with every few bytes."""

    def __init__(self, sock: socket.socket, deadline: float) -> None:
        self._sock, self._deadline = sock, deadline
        self._file = sock.makefile("rb", buffering=0)

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> Optional[int]:
        self._sock.settimeout(_left(self._deadline))
        return self._file.readinto(buffer)

    def close(self) -> None:
        self._file.close()
        super().close()


def _left(deadline: float) -> float:
    """Seconds until then. Raises TimeoutError when they are over."""
    left = deadline - time.monotonic()
    if left <= 0:
        raise TimeoutError("timed out")
    return left
