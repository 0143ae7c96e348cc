import asyncio
from decimal import Decimal

import events
from basics import KEY, URL, hooks, round_trip, tenant

from pylota import AsyncPages, AsyncPylota, Pages, RawJSON, challenge_response, inputs, to_json, types, verify
from pylota.inputs import RawJSON as InputJSON
from pylota.testing import AsyncRunningService, Recorder, RunningService, SignedRequest
from pylota.testing import sign, start_async_service, start_service

data = events.ParcelSent(recipient=events.Person(name="Ada"), route=events.Stop(city="Oslo"))
round_trip(data)

key: types.ApiKeyCreate = {"name": "viewer", "level": "platform", "role": "viewer"}
assert hooks.keys.create(key)["role"] == "viewer"
tenants: Pages[types.Tenant, types.TenantList] = hooks.tenants.list(limit=1)
assert tenants.page()["data"][0]["id"] == hooks.tenants.get(tenant)["id"]
assert to_json([RawJSON("1"), InputJSON("2")]) == "[1,2]"

secret = "whsec_" + "c2Vj" * 8
request: SignedRequest = sign(secret, {"type": "parcel.sent", "data": data})
assert verify(secret, request.headers, request.body, tolerance_seconds=600)["data"] == data
assert challenge_response(secret, "a" * 32) != challenge_response(secret, "b" * 32)

recorder = Recorder()
tons: inputs.Number = Decimal("2.5")
shipped = events.ParcelSentInput(recipient=data["recipient"], carrier=events.ShipInput(tons=tons))
recorder.client(events.Pylota).send_batch([{"tenant": 7, "type": "parcel.sent", "data": shipped}])
assert recorder.sent[0]["data"]["carrier"] == {"tons": 2.5}

service: RunningService
with start_service(types="event-types.yaml", command="./pylota-webhooks") as service:
    service.client(events.Pylota).send(7, "parcel.sent", data)
    assert service.wait_for(events.ParcelSentEvent, tenant=7, timeout=60)["data"] == data


async def main() -> None:
    async with AsyncPylota(KEY, url=URL) as client:
        pages: AsyncPages[types.Tenant, types.TenantList] = client.tenants.list()
        assert [one["id"] async for one in pages] == [one["id"] for one in tenants]
    other: AsyncRunningService
    async with start_async_service(command="./pylota-webhooks") as other:
        await other.client(events.AsyncPylota).send(7, "parcel.sent", data)
        assert (await other.wait_for("parcel.sent", timeout=60))["data"] == data


asyncio.run(main())
