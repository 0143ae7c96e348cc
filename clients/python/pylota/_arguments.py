"""Turns a call's arguments into the path, query, idempotency key and body of its request."""

from __future__ import annotations

import re
import uuid
from collections.abc import Collection, Iterable, Mapping
from decimal import Decimal
from typing import Any, List, Sequence
from urllib.parse import quote, urlencode

from ._generated.fields import ID_FIELDS, LIST_PARAMETERS
from ._json import simplify_at, to_json
from ._values import BINARY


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
    return text or str(uuid.uuid4())


def body_bytes(body: object) -> bytes:
    """A body that is text is sent as it is. Half an emoji becomes "?", because the service would refuse it."""
    return (body if isinstance(body, str) else to_json(request_fields(body))).encode("utf-8", "replace")


def request_fields(body: Any) -> Any:
    """The fields of a request, or of one event in a batch, with integer ids as text. Events' data is left alone."""
    simple = simplify_at(body, ())
    if not hasattr(simple, "items"):
        return body
    fields = dict(simple.items())
    if simple is not body:
        # In an update null clears a field, so a model's None counts only if pydantic knows that it was given.
        given = {"data", *_given_fields(body)}
        fields = {name: value for name, value in fields.items() if value is not None or name in given}
    for name, value in fields.items():
        if name in ID_FIELDS:
            fields[name] = [_id_field(one, name) for one in _items(value)] if _is_list(value) else _id_field(value, name)
        elif name == "events" and _is_list(value):
            fields[name] = [request_fields(event) for event in _items(value)]
        elif name == "policy":
            fields[name] = request_fields(getattr(body, name, value))
    return fields


def _given_fields(model: Any) -> Any:
    if hasattr(model, "model_dump"):
        return model.model_dump(by_alias=True, exclude_unset=True)
    return model.dict(by_alias=True, exclude_unset=True) if hasattr(model, "__fields_set__") else ()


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
    return sorted(values, key=str) if isinstance(values, (set, frozenset)) else list(simplify_at(values, ()))
