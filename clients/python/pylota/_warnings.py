"""Warns of a slip that loses nothing. The call itself continues."""

import inspect
import logging
import re
import warnings
from typing import Any, Set

MAX_REMEMBERED_WARNINGS = 1_000
_logged: Set[str] = set()


def warn_caller(message: str) -> None:
    """Attributes a UserWarning to the first line outside this package. By default Python shows it once a line."""
    frame, level = inspect.currentframe(), 1
    while frame is not None and f"{frame.f_globals.get('__package__')}.".startswith(f"{__package__}."):
        frame, level = frame.f_back, level + 1
    warnings.warn(message, stacklevel=level)


def log_event_warnings(result: Any) -> None:
    """Logs the service's warnings about one event or a batch, each once.

    `warnings.warn` raises where warnings are errors, and the caller would then take an accepted event for a failure.
    """
    batch = result.get("data") if isinstance(result, dict) else None
    for one in batch if isinstance(batch, list) else [result]:
        for warning in one.get("warnings", ()) if isinstance(one, dict) else ():
            text = re.sub(r"^events\.\d+\.", "", f"{warning['path']} {warning['message']}")
            if text in _logged:
                continue
            if len(_logged) >= MAX_REMEMBERED_WARNINGS:
                _logged.clear()
            _logged.add(text)
            logging.getLogger("pylota").warning("An event was accepted, but %s.", text)
