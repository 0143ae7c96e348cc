"""The life cycle of scene.ts, with a client of openapi-python-client."""

import time
from os import environ

from pylota_api import AuthenticatedClient, models as m
from pylota_api.api.attempts import export_attempts, get_attempt, list_attempts
from pylota_api.api.endpoints import create_endpoint, delete_endpoint, get_endpoint, rotate_endpoint_secret, update_endpoint
from pylota_api.api.event_types import put_event_type, update_event_type, update_event_type_for_tenant
from pylota_api.api.events import get_event, send_event, send_events
from pylota_api.api.partners import update_partner
from pylota_api.api.recoveries import create_recovery, update_recovery
from pylota_api.api.tenants import create_tenant, update_tenant

client = AuthenticatedClient(environ["PYLOTA_URL"], environ["PYLOTA_KEY"])


def call(operation, *path, **more):
    response = operation.sync_detailed(*path, client=client, **more)
    assert response.status_code < 300, response.content
    return response.parsed


loaded = environ["ENDPOINT"]
call(update_partner, environ["PARTNER"], body=m.PartnerUpdate(name="Changed"))
call(update_tenant, "loaded", body=m.TenantUpdate(name="Changed", policy=m.PolicyInput(keep_answers=False)))
assert call(update_endpoint, loaded, body=m.EndpointUpdate(description="Changed")).auth.scopes == ["a", "b"]
call(update_event_type, "loaded.shared", body=m.EventTypeUpdate(description="Changed"))
call(update_event_type_for_tenant, "loaded", "loaded.own", body=m.EventTypeUpdate(description="Changed"))
call(update_recovery, environ["RECOVERING"], environ["RECOVERY"], body=m.RecoveryUpdate(state=m.RecoveryUpdateState.CANCELLED))

tenant = call(create_tenant, body=m.TenantCreate(slug="shop", name="Shop")).id
call(put_event_type, "order.paid", body=m.EventTypePut.from_dict({"schema": {"type": "object"}}))
auth = m.AuthInput(type_=m.AuthInputType.BEARER, token="receiver-token")
wanted = m.EndpointCreate(url=environ["RECEIVER"], events=["order.paid"], secret=environ["SECRET"], auth=auth)
endpoint = call(create_endpoint, tenant, body=wanted).id

event = m.EventCreate(tenant=tenant, type_="order.paid", data={"order_id": 1234567890123456789})
sent = call(send_event, body=event, idempotency_key="once").event.id
assert call(send_event, body=event, idempotency_key="once").event.id == sent
assert call(get_event, sent).data == event.data

deadline = time.monotonic() + 60
while not (attempts := call(list_attempts, endpoint).data) and time.monotonic() < deadline:
    time.sleep(0.1)
assert call(get_attempt, endpoint, attempts[0].id).status == "succeeded"
assert sent in call(export_attempts, endpoint)

unknown = m.EventCreate(tenant=tenant, type_="no.such", data=1)
accepted, refused = call(send_events, body=m.SendEventsRequest(events=[event, unknown])).data
assert not accepted.error and "no.such" in refused.error.message

assert call(create_recovery, endpoint, body=m.RecoveryCreate(dry_run=True)).count == 0
assert call(rotate_endpoint_secret, endpoint).secret.startswith("whsec_")
assert call(update_endpoint, endpoint, body=m.EndpointUpdate(auth=None)).auth is None
call(delete_endpoint, endpoint)
assert get_endpoint.sync(endpoint, client=client).error.code == "webhook_not_found"
