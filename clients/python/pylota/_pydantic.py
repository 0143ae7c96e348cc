"""Dumps pydantic's models, and marks what a dump hides: fields that were not set, secrets and sets."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from decimal import Decimal
from typing import Any, Dict, List, Set


class ModelFields(Dict[str, Any]):
    """The keys of a dataclass are in neither set, because it does not record which were given."""

    given: Set[str]
    unset: Set[str]


class SetItems(List[Any]):
    """The items of a set, in an order that differs between processes."""


class MaskedSecret(str):
    """What pydantic writes in place of a secret."""


def dump_model(value: Any) -> Any:
    """Applies the model's serializers and aliases, so the result fits its JSON Schema. Returns any other value."""
    cls: Any = value.__class__
    if hasattr(cls, "model_dump"):
        return _mark(value.model_dump(mode="json", by_alias=True), value)
    if hasattr(cls, "__pydantic_serializer__"):  # pydantic's dataclasses
        return _mark(cls.__pydantic_serializer__.to_python(value, mode="json", by_alias=True), value)
    if hasattr(cls, "__fields__") and hasattr(cls, "json"):  # pydantic 1
        return _mark(json.loads(value.json(by_alias=True), parse_float=Decimal), value)
    return value


def _mark(dump: Any, source: Any) -> Any:
    """`source` is what was dumped, or None where a custom serializer has changed the structure."""
    if dump is source:
        return dump
    if getattr(source, "__pydantic_root_model__", False):
        return _mark(dump, source.root)
    if getattr(source, "__custom_root_type__", False):
        return _mark(dump, source.__root__)
    if isinstance(dump, str) and dump and not isinstance(source, str):
        mask = str(source) if hasattr(source, "get_secret_value") else "**********"
        return MaskedSecret(dump) if dump == mask else dump
    if isinstance(dump, list):
        items = map(_mark, dump, _sources(source, len(dump)))
        return SetItems(items) if isinstance(source, (set, frozenset)) else list(items)
    if not isinstance(dump, dict):
        return dump
    if isinstance(source, Mapping):  # a key that was converted is found by its position
        pairs = zip(dump, _sources(source.values(), len(dump)))
        return {key: _mark(dump[key], source.get(key, item)) for key, item in pairs}
    return _mark_fields(dump, source)


def _sources(items: Any, count: int) -> Collection[Any]:
    return items if isinstance(items, Collection) and len(items) == count else [None] * count


def _mark_fields(dump: Dict[str, Any], model: Any) -> ModelFields:
    declared = _names_by_key(_first_attribute(model.__class__, "model_fields", "__pydantic_fields__", "__fields__"))
    names = {**declared, **_names_by_key(getattr(model.__class__, "model_computed_fields", None))}
    fields = ModelFields({key: _mark(item, getattr(model, names.get(key, key), None)) for key, item in dump.items()})
    given = _first_attribute(model, "model_fields_set", "__fields_set__")
    fields.unset = {key for key, name in declared.items() if given is not None and name not in given}
    fields.given = set() if given is None else set(dump) - fields.unset
    return fields


def _names_by_key(fields: Any) -> Dict[str, str]:
    items = fields.items() if isinstance(fields, dict) else ()
    return {_first_attribute(field, "serialization_alias", "alias") or name: name for name, field in items}


def _first_attribute(value: Any, *names: str) -> Any:
    for name in names:
        if (found := getattr(value, name, None)) is not None:
            return found
    return None
