"""Converts the values of Python programs to those of JSON, one level at a time. It imports no optional library."""

from __future__ import annotations

import dataclasses
from collections import UserString
from collections.abc import Iterable
from datetime import date, time, timedelta
from enum import Enum
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from pathlib import PurePath
from types import SimpleNamespace
from typing import Any
from uuid import UUID

from ._pydantic import dump_model

BINARY = (bytes, bytearray, memoryview)
_TEXT_CLASSES = (UUID, PurePath, UserString, IPv4Address, IPv6Address, IPv4Network, IPv6Network)
_TEXT_CLASS_NAMES = {"LazyString", "_LazyString", "NameEmail", "ObjectId", "ZoneInfo"}
"""Of Flask-Babel, speaklater, pydantic, bson and zoneinfo."""


def simplify(value: Any) -> Any:
    """Returns the value itself if no conversion applies. Raises whatever a model's serializer raises."""
    cls: Any = type(value)
    if isinstance(value, Enum):
        return simplify(value.value)
    if isinstance(value, str):
        # A subclass may override `__str__`. A proxy, such as Django's SimpleLazyObject, only claims to be a `str`.
        return str.__str__(value) if issubclass(cls, str) else str(value)
    if isinstance(value, (int, float, dict, list, tuple)):
        return value
    if isinstance(value, (date, time)):
        if value != value:  # pandas.NaT
            raise ValueError(f"{value} is not a time. Use None")
        return value.isoformat()
    if isinstance(value, timedelta):
        return _duration(value)
    if isinstance(value, _TEXT_CLASSES) or cls.__name__ in _TEXT_CLASS_NAMES:
        return str(value)
    if hasattr(cls, "unicode_string"):  # pydantic's URLs
        return str(value)
    if hasattr(cls, "_proxy____cast"):  # Django's gettext_lazy and reverse_lazy
        return simplify(value._proxy____cast())
    if cls.__module__ == "numpy" and hasattr(cls, "tolist"):
        if value.dtype.kind in "Mm" and (value != value).any():
            raise ValueError("NaT is not a time. Use None")
        if value.dtype.kind == "M" and value.dtype.name[-2] in "YMWD":  # dates, such as `datetime64[D]`
            return value.tolist()
        # `tolist` would turn nanosecond times into integers.
        return (value.astype(f"{value.dtype.kind}8[us]") if value.dtype.kind in "Mm" else value).tolist()
    return _model_fields(value)


def _model_fields(value: Any) -> Any:
    cls: Any = value.__class__
    if hasattr(cls, "get_secret_value"):
        raise TypeError(f"it is a {cls.__name__}. To send its content, call get_secret_value()")
    if (dump := dump_model(value)) is not value:
        return dump
    if hasattr(cls, "__dataclass_fields__"):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if hasattr(cls, "__attrs_attrs__"):
        return {field.name: getattr(value, field.name) for field in cls.__attrs_attrs__}
    return vars(value) if isinstance(value, SimpleNamespace) else value


def _duration(value: timedelta) -> str:
    """ISO 8601, such as `P1DT2H0M3.5S`."""
    length = abs(value)
    hours, rest = divmod(length.seconds, 3600)
    seconds = f"{rest % 60}.{length.microseconds:06}".rstrip("0").rstrip(".")
    parts = [f"{hours}H", f"{rest // 60}M", f"{seconds}S"]
    # JSON Schema's `duration` allows no gap between two units, so only the outer zeros are left out.
    used = [i for i, part in enumerate(parts) if part[:-1] != "0"]
    clock = "T" + "".join(parts[used[0] : used[-1] + 1]) if used else ""
    days = f"{length.days}D" if length.days else ""
    return f"{'-' if value.days < 0 else ''}P{days + clock or 'T0S'}"


def why_unsupported(value: object) -> str:
    """The reason and the fix, without the value, which may be a secret."""
    if isinstance(value, type):
        return f"it is the class {value.__name__}. Pass an instance"
    if isinstance(value, BINARY):
        fix = "Use .decode() for text, base64 for binary data, or pylota.RawJSON for JSON text"
    elif hasattr(value, "__await__"):
        fix = "Await it first"
    elif isinstance(value, Iterable):
        fix = "Convert it with list()"
    else:
        fix = "Convert it to a dict, list, str or number"
    return f"JSON has no {type(value).__name__}. {fix}"
