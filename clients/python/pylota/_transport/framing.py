"""Writes a request and reads its response on an asyncio stream (RFC 9112). `http.client` parses the headers."""

from __future__ import annotations

import asyncio
import http.client
import io
import re
from typing import List, Tuple

from . import Answer, Request, Server


def request_bytes(server: Server, request: Request) -> bytes:
    """The caller has checked that the target and the headers hold no control characters."""
    host = f"[{server.host}]" if ":" in server.host else server.host.encode("idna").decode()
    if server.port != (443 if server.tls else 80):
        host += f":{server.port}"
    headers = {"Host": host, "Accept-Encoding": "identity", **request.headers}
    body = request.body or b""
    if body or request.method in ("POST", "PUT", "PATCH"):
        headers["Content-Length"] = str(len(body))
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    return f"{request.method} {request.target} HTTP/1.1\r\n{lines}\r\n".encode("latin-1") + body


async def read_response(stream: asyncio.StreamReader) -> Tuple[Answer, bool]:
    """Returns the response, and whether the connection can be used again.

    Raises OSError or http.client.HTTPException, as the blocking transport does.
    """
    try:
        return await _read_response(stream)
    except asyncio.IncompleteReadError as error:
        raise http.client.IncompleteRead(error.partial) from None
    except (ValueError, asyncio.LimitOverrunError) as error:
        raise http.client.HTTPException("the response is not valid HTTP") from error


async def _read_response(stream: asyncio.StreamReader) -> Tuple[Answer, bool]:
    while True:
        line = await stream.readline()
        if not line:
            raise http.client.RemoteDisconnected("Remote end closed connection without response")
        start = re.match(rb"HTTP/1\.([01]) +([1-9]\d\d)\s", line)
        if start is None:
            raise http.client.BadStatusLine(line.decode("latin-1"))
        status, headers = int(start[2]), await _read_headers(stream)
        if status >= 200:  # 1xx precedes the real response
            break

    reusable = start[1] == b"1" and "close" not in headers.get("Connection", "").lower()
    if status in (204, 304):
        body = b""
    elif headers.get("Transfer-Encoding", "").strip().lower() == "chunked":
        body = await _read_chunks(stream)
    elif "Content-Length" in headers:
        body = await stream.readexactly(int(headers.get("Content-Length", "")))
    else:
        body, reusable = await stream.read(), False
    return Answer(status, headers, body), reusable


async def _read_headers(stream: asyncio.StreamReader) -> http.client.HTTPMessage:
    lines: List[bytes] = []
    while (line := await stream.readuntil(b"\n")).strip():
        lines.append(line)
    return http.client.parse_headers(io.BytesIO(b"".join(lines)))


async def _read_chunks(stream: asyncio.StreamReader) -> bytes:
    chunks: List[bytes] = []
    while size := int((await stream.readuntil(b"\n")).partition(b";")[0], 16):
        chunks.append(await stream.readexactly(size))
        await stream.readuntil(b"\n")
    await _read_headers(stream)  # the trailer
    return b"".join(chunks)
