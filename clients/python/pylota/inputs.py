"""The types of the values that the client accepts where the API has a JSON string, number, array or object."""

from __future__ import annotations

import json
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any, ClassVar, Dict, Iterator, NoReturn, Protocol, TypeVar, Union
from uuid import UUID

__all__ = ["Enum", "Id", "Items", "Model", "Number", "RawJSON", "Text", "Time"]

_T_co = TypeVar("_T_co", covariant=True)


class RawJSON:
    """JSON text that is sent as it is, rather than as a string: `RawJSON(order.model_dump_json())`.

    Raises ValueError unless the text is one JSON value.
    """

    def __init__(self, text: Union[str, bytes]) -> None:
        try:
            self.text = text if isinstance(text, str) else text.decode()
            json.loads(self.text, parse_constant=_refuse_constant)
        except ValueError as error:
            raise ValueError(f"Cannot use the text as JSON: {error}.") from None


def _refuse_constant(name: str) -> NoReturn:
    raise ValueError(f"JSON has no {name}")


class Items(Protocol[_T_co]):
    """A list, tuple or set. Unlike `Sequence[str]` it excludes `str`, whose `__contains__` accepts only strings."""

    def __iter__(self) -> Iterator[_T_co]: ...

    def __contains__(self, value: object, /) -> bool: ...


class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[Dict[str, Any]]


class _AttrsClass(Protocol):
    __attrs_attrs__: ClassVar[Any]


class _Pydantic1Model(Protocol):
    def schema_json(self) -> str: ...


class _PydanticModel(Protocol):
    def model_dump(self) -> Any: ...


Model = Union[_Dataclass, _AttrsClass, _PydanticModel, _Pydantic1Model, RawJSON]
"""An object in place of a dict. The service checks its fields, which a type checker cannot do."""

Text = Union[str, UUID, Enum]
Id = Union[str, int, UUID, Enum]
Number = Union[int, float, Decimal]
Time = Union[str, date, time, timedelta]
