"""The values of pydantic, attrs, Django and numpy."""

import unittest
from datetime import datetime
from decimal import Decimal
from typing import Any, Optional

import attrs
import numpy
import pydantic
from django.conf import settings
from django.utils.functional import SimpleLazyObject
from django.utils.translation import gettext_lazy
from pydantic import v1
from value_rules import AT, WithClient

settings.configure(USE_I18N=False)


class Order(pydantic.BaseModel):
    paid_at: datetime = pydantic.Field(alias="paidAt")
    total: Decimal = Decimal("1.50")
    link: Optional[pydantic.HttpUrl] = None


class OldOrder(v1.BaseModel):
    order_id: int = v1.Field(alias="orderId")


@pydantic.dataclasses.dataclass
class Line:
    unit_price: int = pydantic.Field(serialization_alias="unitPrice")


class Update(pydantic.BaseModel):
    enabled: bool = True
    filter: Any = None
    auth: Any = None
    rate: Optional[float] = None


class LibraryValues(WithClient):
    def test_values_are_converted(self):
        order = Order(paidAt=AT, link="https://example.com")
        self.check_sent(
            (order, '{"paidAt":"2026-01-02T03:04:05Z","total":"1.50","link":"https://example.com/"}'),
            (order.model_dump(), '{"paid_at":"2026-01-02T03:04:05+00:00","total":1.50,"link":"https://example.com/"}'),
            ([OldOrder(orderId=1), Line(2), pydantic.RootModel[list[int]]([3])], '[{"orderId":1},{"unitPrice":2},[3]]'),
            (attrs.make_class("Point", ["x"])(1), '{"x":1}'),
            ({gettext_lazy("Paid"): [gettext_lazy("Yes"), SimpleLazyObject(lambda: "a")]}, '{"Paid":["Yes","a"]}'),
            ([numpy.int64(1), numpy.bool_(True), numpy.float64(0.5), numpy.array([[1]])], "[1,true,0.5,[[1]]]"),
            (numpy.datetime64("2026-01-02T03:04:05", "ns"), '"2026-01-02T03:04:05"'),
        )

    def test_an_error_names_the_field_inside_a_model(self):
        self.check_refused(
            (Update(auth=object()), ValueError, r"\.auth "),
            (Update(rate=float("inf")), ValueError, r"\.rate "),
            (pydantic.SecretStr("x"), TypeError, ".*SecretStr"),
        )

    def test_a_model_as_an_update_clears_only_what_it_was_given(self):
        self.hooks.webhooks.update("whk_1", Update(filter=None))
        self.assertEqual(self.body(), {"enabled": True, "filter": None})


if __name__ == "__main__":
    unittest.main()
