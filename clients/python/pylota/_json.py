"""Writes JSON in which a `Decimal` keeps its digits. An error names its field, such as `data.items[2].price`."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Mapping, MappingView, Sequence, Set
from decimal import Decimal
from typing import Any, Dict, List, Tuple, Union

from ._pydantic import SetItems
from ._values import BINARY, simplify, why_unsupported
from .inputs import RawJSON

Path = Tuple[Union[str, int], ...]

MAX_DEPTH = 100
"""Above the service's own limit, and well within Python's recursion limit."""
MAX_NAMED_LEVELS = 12

_SURROGATE = re.compile("[\ud800-\udfff]")
_quote = json.JSONEncoder(ensure_ascii=False).encode


def to_json(value: object) -> str:
    """Returns the JSON text that `send` would write for a value, such as the data for `pylota.emit` in PostgreSQL.

    Raises TypeError for a value that JSON lacks, such as bytes, and ValueError for NaN, a cycle or a repeated key.
    """
    return _write(value, (), [])


def _write(value: Any, path: Path, parents: List[int]) -> str:
    if type(value) is str:
        return _unicode(_quote(value), path)
    if value is None:
        return "null"
    simple = simplify_at(value, path)
    if isinstance(simple, (str, int, float, Decimal)):
        return _scalar(simple, path)
    if isinstance(simple, RawJSON):
        return _unicode(simple.text, path)
    if id(value) in parents:
        raise ValueError(problem_at(path, "it contains itself. Refer to it by an id"))
    if len(parents) > MAX_DEPTH:
        raise ValueError(problem_at(path, "it is nested too deeply"))
    parents = [*parents, id(value)]
    if isinstance(simple, Mapping):
        return _object(simple, path, parents)
    if isinstance(simple, (Sequence, Set, MappingView)) and not isinstance(simple, BINARY):
        return _array(simple, path, parents)
    if type(simple) is not type(value):
        return _write(simple, path, parents)
    raise TypeError(problem_at(path, why_unsupported(value)))


def _unicode(text: str, path: Path) -> str:
    """A surrogate is half an emoji, or a byte that `surrogateescape` could not decode. UTF-8 has neither."""
    if not text.isascii() and _SURROGATE.search(text):
        raise ValueError(problem_at(path, "it has half of a surrogate pair. Decode it with the right encoding"))
    return text


def simplify_at(value: Any, path: Path) -> Any:
    """`simplify`, whose errors name the field."""
    try:
        return simplify(value)
    except (TypeError, ValueError, AttributeError) as error:
        kind = ValueError if isinstance(error, ValueError) else TypeError
        raise kind(problem_at(path + _failing_field(value), str(error).rstrip("."))) from error


def _failing_field(model: Any) -> Path:
    """Pydantic does not say which field it cannot serialize."""
    for name in getattr(type(model), "model_fields", ()):
        try:
            model.model_dump(mode="json", include={name})
        except (TypeError, ValueError):
            return (name,)
    return ()


def _scalar(value: Union[str, int, float, Decimal], path: Path) -> str:
    if isinstance(value, Decimal):
        if value.is_finite():
            return str(value)
    elif not isinstance(value, float) or math.isfinite(value):
        return str(value) if type(value) is int else _unicode(_quote(value), path)
    raise ValueError(problem_at(path, f"JSON has no {value}. Use None or a string"))


def _object(value: Mapping[Any, Any], path: Path, parents: List[int]) -> str:
    members: Dict[str, str] = {}
    for key, item in value.items():
        name = key if type(key) is str else _key(key, path)
        if name in members:
            raise ValueError(problem_at(path, f"two of its keys both become {_quote(name)}"))
        members[name] = f"{_unicode(_quote(name), path)}:{_write(item, (*path, name), parents)}"
    return "{" + ",".join(members.values()) + "}"


def _key(key: object, path: Path) -> str:
    simple = simplify_at(key, path)
    if isinstance(simple, str):
        return simple
    if simple is None or isinstance(simple, (int, float, Decimal)):
        return _write(simple, path, [])
    raise TypeError(problem_at(path, f"it has a key of type {type(key).__name__}. Convert the key to a str"))


def _array(value: Any, path: Path, parents: List[int]) -> str:
    items = [_write(item, (*path, i), parents) for i, item in enumerate(value)]
    if isinstance(value, (set, frozenset, SetItems)):
        # A set's order differs between processes, and a repeated `event_id` must come with the same data.
        items.sort(key=lambda text: (Decimal(text if text[0] in "-0123456789" else "Infinity"), text))
    return "[" + ",".join(items) + "]"


def problem_at(path: Path, reason: str) -> str:
    steps = (f".{step}" if str(step).isidentifier() else f"[{_quote(step)}]" for step in path[:MAX_NAMED_LEVELS])
    field = "".join(steps).lstrip(".") + ("…" if len(path) > MAX_NAMED_LEVELS else "")
    return f"Cannot write {field or 'the value'} as JSON: {reason}."
