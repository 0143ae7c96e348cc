"""Turns a call's arguments into the path, query, idempotency key and body of its request."""

from __future__ import annotations

import json
import re
import time
import uuid
from collections.abc import Collection, Iterable, Mapping
from decimal import Decimal
from typing import Any, List, Sequence
from urllib.parse import quote, urlencode

from ._generated.fields import ID_FIELDS, LIST_PARAMETERS
from ._json import Path, problem_at, simplify_at, to_json
from ._pydantic import MaskedSecret, ModelFields, SetItems
from ._values import BINARY

DATA_FIELDS = ("data", "versions", "example", "schema")
"""They hold the application's own JSON, in which a model is written whole."""
DISCRIMINATORS = ("type", "kind")
MAX_REQUEST_DEPTH = 6
"""No setting lies deeper. The limit leaves a cycle for `to_json` to report."""


def path_text(parts: Sequence[object]) -> str:
    texts: List[str] = []
    for part in parts:
        texts.append("" if part is None else _id_text(part, f"the id after /{'/'.join(texts)}"))
    if not all(texts):
        raise ValueError(f"Cannot call /{'/'.join(texts)}: an id in it is missing.")
    for text in texts:
        if text in (".", ".."):  # /tenants/../webhooks is read as /webhooks
            raise ValueError(f"Cannot call /{'/'.join(texts)}: {text!r} is not an id.")
    return "".join("/" + quote(text, safe="") for text in texts)


def query_text(query: Mapping[str, object]) -> str:
    given = {name: _parameter_text(value, name) for name, value in query.items() if value is not None}
    return f"?{urlencode(given)}" if given else ""


def idempotency_key_text(key: object) -> str:
    text = "" if key is None else _id_text(key, "idempotency_key")
    if re.search("[^\t -~\x80-\xff]", text):
        raise ValueError("Cannot send idempotency_key: a header cannot hold its characters. Use printable ASCII.")
    if key is not None and not text:
        raise ValueError("Cannot send idempotency_key: it is empty. Pass a key, or None.")
    return text or _uuid7()


def _uuid7() -> str:
    """A UUIDv7 (RFC 9562), which the service stores near other keys of its time. `uuid.uuid7` needs Python 3.14."""
    ms = f"{time.time_ns() // 1_000_000:012x}"
    return f"{ms[:8]}-{ms[8:]}-7{str(uuid.uuid4())[15:]}"


def body_bytes(body: object, is_update: bool) -> bytes:
    """A body that is text is sent as it is."""
    return (body if isinstance(body, str) else to_json(request_fields(body, is_update))).encode()


def request_fields(body: Any, is_update: bool = False) -> Any:
    """The fields of a request, or of one event in a batch, with integer ids as text. Events' data is left alone."""
    return _request_value(body, (), is_update)


def _request_value(value: Any, path: Path, is_update: bool) -> Any:
    if value is None or type(value) is str or len(path) > MAX_REQUEST_DEPTH:
        return value
    simple = simplify_at(value, path)
    if isinstance(value, MaskedSecret) or isinstance(simple, MaskedSecret):
        raise TypeError(problem_at(path, "it is a masked secret. To send its content, call get_secret_value()"))
    if _is_list(simple):
        items = [_request_value(item, (*path, i), is_update) for i, item in enumerate(simple)]
        return SetItems(items) if isinstance(simple, (set, frozenset, SetItems)) else items
    if not hasattr(simple, "items"):
        return value
    is_model = isinstance(simple, ModelFields) or (simple is not value and not hasattr(value, "model_dump"))
    is_request = not path or path[:-1] == ("events",)
    fields = {}
    for name, item in simple.items():
        if is_model and _is_omitted(simple, name, path, is_update):
            continue
        if not (is_request and name in DATA_FIELDS):
            item = _request_value(item, (*path, str(name)), is_update)
        elif name == "data":
            _refuse_json_text(item, "data")
        elif name == "versions" and isinstance(item, Mapping):
            for version, form in item.items():
                _refuse_json_text(form, f"versions.{version}")
        if is_request and name in ID_FIELDS:
            item = [_id_field(one, name) for one in _items(item)] if _is_list(item) else _id_field(item, name)
        fields[name] = item
    return fields


def _refuse_json_text(form: object, name: str) -> None:
    if not isinstance(form, str) or not re.match(r"\s*[\[{]", str(form)):
        return
    try:
        json.loads(str(form))
    except (ValueError, RecursionError):
        return
    raise TypeError(
        f"Cannot send {name}: it is JSON text, so receivers would get one quoted string. "
        "Pass the dict or the model itself, or pylota.RawJSON(text)."
    )


def _is_omitted(model: Any, name: str, path: Path, is_update: bool) -> bool:
    if model[name] is None:
        # In an update null clears a field, so a model's None counts only if pydantic knows that it was given.
        return name != "data" and name not in getattr(model, "given", ())
    return is_update and name in getattr(model, "unset", ()) and not (path and name in DISCRIMINATORS)


def _id_field(value: object, name: str) -> object:
    simple = simplify_at(value, (name,))
    return to_json(simple) if _is_integer(simple) else value


def _id_text(value: object, name: str) -> str:
    simple = simplify_at(value, (name,))
    if isinstance(simple, str):
        return simple
    if _is_integer(simple):
        return to_json(simple)
    if isinstance(simple, (bytes, bytearray)):
        try:
            return simple.decode()
        except UnicodeDecodeError:
            pass
    raise TypeError(f"Cannot send {name}: it is of type {type(value).__name__}. Pass a str, int, UUID or enum member.")


def _parameter_text(value: object, name: str) -> str:
    simple = simplify_at(value, (name,))
    if isinstance(simple, bool):
        return to_json(simple)
    if name in LIST_PARAMETERS and _is_list(simple):
        return ",".join(_id_text(item, name) for item in _items(simple))
    # An application's own id class is sent as it prints. A Django model prints a label, which would match nothing.
    prints_itself = simple.__class__.__str__ is not object.__str__ and not hasattr(simple, "_meta")
    if isinstance(simple, (float, Decimal)) or (prints_itself and not isinstance(simple, Iterable)):
        return str(simple)
    return _id_text(value, name)


def _is_integer(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool)


def _is_list(value: object) -> bool:
    simple = simplify_at(value, ())
    return isinstance(simple, Collection) and not isinstance(simple, (str, Mapping, *BINARY))


def _items(values: Any) -> List[Any]:
    return sorted(values, key=str) if isinstance(values, (set, frozenset, SetItems)) else list(simplify_at(values, ()))
