"""HTTP/1.1 with keep-alive: `blocking` for threads and `nonblocking` for asyncio. Both exchange these messages."""

from email.message import Message
from typing import Dict, NamedTuple, Optional


class Server(NamedTuple):
    host: str
    port: int
    tls: bool


class Request(NamedTuple):
    method: str
    target: str
    headers: Dict[str, str]
    body: Optional[bytes]


class Answer(NamedTuple):
    status: int
    headers: Message
    body: bytes
