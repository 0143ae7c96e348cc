"""The test kit: clients that record events, the outbox, a throwaway service with a receiver, and signed requests."""

from ._outbox import Outbox
from ._recorder import Recorder
from ._service import AsyncRunningService, RunningService, start_async_service, start_service
from ._sign import SignedRequest, sign

__all__ = [
    "AsyncRunningService",
    "Outbox",
    "Recorder",
    "RunningService",
    "SignedRequest",
    "sign",
    "start_async_service",
    "start_service",
]
