"""The values of pydantic, attrs, Django and numpy."""

import unittest
from datetime import datetime
from decimal import Decimal
from typing import Annotated, Any, Optional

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
            ([numpy.datetime64("2026-01-01"), numpy.array(["2026-02"], "M8[M]")], '["2026-01-01",["2026-02-01"]]'),
            (numpy.datetime64("2026-01-02T03:04:05", "ns"), '"2026-01-02T03:04:05"'),
        )

    def test_an_error_names_the_field_inside_a_model(self):
        self.check_refused(
            (Update(auth=object()), ValueError, r"\.auth "),
            (Update(rate=float("inf")), ValueError, r"\.rate "),
            (numpy.array(["2026-01-01", "NaT"], "M8[D]"), ValueError, ".*NaT"),
            (numpy.timedelta64("NaT", "s"), ValueError, ".*NaT"),
            (pydantic.SecretStr("x"), TypeError, ".*SecretStr"),
        )

    def test_a_model_as_an_update_clears_only_what_it_was_given(self):
        self.hooks.webhooks.update("whk_1", Update(filter=None))
        self.assertEqual(self.body(), {"filter": None})

    def test_an_update_omits_defaults_at_every_level_except_a_discriminator(self):
        for library in (pydantic, v1):
            auth = library.create_model("Auth", type=(str, "oauth2"), client_id=(str, ...), scopes=(list, []))
            change = library.create_model("Change", headers=(dict, {}), auth=(auth, None))
            given = auth(client_id="a")
            for body in (change(auth=given), {"auth": given}):
                self.hooks.webhooks.update("whk_1", body)
                self.assertEqual(self.body(), {"auth": {"type": "oauth2", "client_id": "a"}})
            self.hooks.webhooks.create("a", change())
            self.assertEqual(self.body(), {"headers": {}})
            self.hooks.event_types.update("a.b", {"example": change()})
            self.assertEqual(self.body(), {"example": {"headers": {}, "auth": None}})

    def test_a_secret_in_a_model_is_refused_in_settings_and_masked_in_data(self):
        for library in (pydantic, v1):
            auth = library.create_model("Auth", token=(library.SecretStr, ...))(token="x")
            change = library.create_model("Change", auth=(Any, ...))
            for body in ({"auth": auth}, change(auth=auth), change(auth={"token": auth.token})):
                for call in (self.hooks.webhooks.create, self.hooks.webhooks.update):
                    self.assertRaisesRegex(TypeError, r"auth\.token .*get_secret_value", call, "a", body)
            self.check_sent((auth, '{"token":"**********"}'))
            self.hooks.events.create_batch({"events": [{"data": auth}]})

    def test_a_secret_that_its_serializer_reveals_is_sent(self):
        revealed = Annotated[pydantic.SecretStr, pydantic.PlainSerializer(lambda secret: secret.get_secret_value())]
        self.hooks.webhooks.update("a", {"auth": pydantic.create_model("Auth", token=(revealed, ...))(token="x")})
        self.assertEqual(self.body(), {"auth": {"token": "x"}})

    def test_a_set_in_a_model_is_sorted(self):
        for library in (pydantic, v1):
            model = library.create_model("Tags", tags=(Any, library.Field(alias="events")))
            self.check_sent((model(events={1: [model(events={8, 1}), 0]}), '{"events":{"1":[{"events":[1,8]},0]}}'))
            self.hooks.webhooks.create("a", model(events=set("hgfedcba")))
            self.assertEqual(self.body(), {"events": list("abcdefgh")})
        self.check_sent((pydantic.RootModel[set[frozenset[int]]]([[8, 1], [0]]), "[[0],[1,8]]"))


if __name__ == "__main__":
    unittest.main()
