"""What may go wrong, in the words of the service."""

from __future__ import annotations

from typing import Any, Dict, Optional, Tuple, Type


class _PicklableError(Exception):
    """By default, unpickling calls the class with `args`, which here hold only the message."""

    def __reduce__(self) -> Tuple[Any, ...]:
        return _restore, (type(self), self.args), self.__dict__


def _restore(cls: Type[Exception], args: Tuple[Any, ...]) -> Exception:
    return cls.__new__(cls, *args)


class PylotaError(_PicklableError):
    """The service refused a request, or could not be reached.

    `code` is for programs: `invalid_request`, `tenant_not_found`, `rate_limited`, `unreachable`. `fix` is the way
    out. `status` is the HTTP status, None without an answer. `retryable` says that the same may succeed later, and
    `retry_after` in how many seconds, if the service said so.
    """

    def __init__(
        self,
        code: str,
        message: str,
        fix: str,
        *,
        status: Optional[int] = None,
        request_id: Optional[str] = None,
        details: Optional[Dict[str, Any]] = None,
        retryable: bool = False,
        retry_after: Optional[float] = None,
    ) -> None:
        super().__init__(f"{message} {fix}")
        self.code = code
        self.message = message
        self.fix = fix
        self.status = status
        self.request_id = request_id
        self.details: Dict[str, Any] = details or {}
        self.retryable = retryable
        self.retry_after = retry_after


class VerificationError(_PicklableError):
    """A request is not a webhook that the holder of the secret signed. `code` is for programs."""

    def __init__(self, code: str, reason: str) -> None:
        super().__init__(f"Cannot verify the webhook: {reason}")
        self.code = code
