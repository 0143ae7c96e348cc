from typing import Any, Dict, List

from basics import hooks, round_trip, tenant
from events import ParcelSent, ParcelSentCarrier2, ParcelSentRecipient, ParcelSentRoute


class Member(ParcelSentRecipient):
    number: int


route = ParcelSentRoute(city="Oslo", then={"city": "Riga"})
data = ParcelSent(recipient=Member(name="Ada", number=1), route=route, carrier=ParcelSentCarrier2(tons=2))
round_trip(data)

body: Dict[str, Any] = {"name": "Renamed"}
assert hooks.tenants.update(tenant, body)["name"] == "Renamed"
batch: List[Dict[str, Any]] = [{"tenant": tenant, "type": "parcel.sent", "data": data}]
assert ["error" in result for result in hooks.send_batch(batch)] == [False]
mode, include_archived = "read", "true"
assert "token=" in hooks.portal(tenant, mode=mode)["url"]
assert "parcel.sent" in [one["name"] for one in hooks.event_types.list(include_archived=include_archived)]
