"""Every route of the API, by what it is about. Made by `deno task clients` from the route table."""

# mypy: disable-error-code="no-any-return"

from __future__ import annotations

from typing import Any, Literal, Optional, Union

from .. import inputs, types
from .._pages import Call, Pages


class _Group:
    def __init__(self, call: Call) -> None:
        self._call = call


class Tenants(_Group):
    def create(
        self,
        body: Union[types.TenantCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateTenantResult:
        """Create a tenant. A partner key's tenants belong to its partner permanently."""
        return self._call("POST", ("v1", "tenants"), body=body, idempotency_key=idempotency_key)

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.Tenant, types.TenantList]:
        """List the tenants that the key can access, newest first."""
        return Pages(self._call, ("v1", "tenants"), query={"limit": limit, "cursor": cursor})

    def get(self, tenant: inputs.Id) -> types.Tenant:
        """Read a tenant."""
        return self._call("GET", ("v1", "tenants", tenant))

    def put(
        self,
        tenant: inputs.Id,
        body: Union[types.TenantPut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutTenantResult:
        """Create or update a tenant by your own id."""
        return self._call("PUT", ("v1", "tenants", tenant), body=body)

    def update(
        self,
        tenant: inputs.Id,
        body: Union[types.TenantUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutTenantResult:
        """Change a tenant's name, metadata or policy. A changed policy sends tenant.policy_updated, and
        already applies to that event."""
        return self._call("PATCH", ("v1", "tenants", tenant), body=body)

    def delete(self, tenant: inputs.Id) -> types.TenantDeletion:
        """Delete a tenant with its events, endpoints and keys. It is gone at once and cannot be restored.
        Its data is removed in the background."""
        return self._call("DELETE", ("v1", "tenants", tenant))

    def get_deletion(self, deleted_tenant_id: inputs.Id) -> types.TenantDeletion:
        """See whether all data of a deleted tenant is removed."""
        return self._call("GET", ("v1", "tenant-deletions", deleted_tenant_id))


class Partners(_Group):
    def create(
        self,
        body: Union[types.PartnerCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.Partner:
        """Create a partner."""
        return self._call("POST", ("v1", "partners"), body=body, idempotency_key=idempotency_key)

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.Partner, types.PartnerList]:
        """List partners, newest first."""
        return Pages(self._call, ("v1", "partners"), query={"limit": limit, "cursor": cursor})

    def get(self, partner_id: inputs.Id) -> types.Partner:
        """Read a partner."""
        return self._call("GET", ("v1", "partners", partner_id))

    def update(
        self,
        partner_id: inputs.Id,
        body: Union[types.PartnerUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.Partner:
        """Rename, suspend or reactivate a partner."""
        return self._call("PATCH", ("v1", "partners", partner_id), body=body)


class Keys(_Group):
    def create(
        self,
        body: Union[types.ApiKeyCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateApiKeyResult:
        """Create an API key with at most the calling key's scope and permissions. Its secret is shown
        once."""
        return self._call("POST", ("v1", "keys"), body=body, idempotency_key=idempotency_key)

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
        all_scopes: Union[Literal["true", "false"], bool, None] = None,
    ) -> Pages[types.ApiKey, types.ApiKeyList]:
        """List the API keys of the calling key's scope, or of a tenant or partner that it can access."""
        return Pages(
            self._call,
            ("v1", "keys"),
            query={
                "limit": limit,
                "cursor": cursor,
                "tenant_id": tenant_id,
                "partner_id": partner_id,
                "all_scopes": all_scopes,
            },
        )

    def get(self, key_id: inputs.Id) -> types.ApiKey:
        """Read a key."""
        return self._call("GET", ("v1", "keys", key_id))

    def delete(self, key_id: inputs.Id) -> None:
        """Revoke an API key. It stays in the list, with the time of revocation."""
        self._call("DELETE", ("v1", "keys", key_id))

    def rotate(
        self,
        key_id: inputs.Id,
        body: Union[types.RotateApiKeyRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateApiKeyResult:
        """Rotate an API key. The old one stays valid for the overlap."""
        return self._call(
            "POST",
            ("v1", "keys", key_id, "rotate"),
            body=body,
            idempotency_key=idempotency_key,
        )


class SignIns(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.SignIn, types.SignInList]:
        """List the people who recently signed in to the console, and the platform keys that are signed in."""
        return Pages(self._call, ("v1", "sign-ins"), query={"limit": limit, "cursor": cursor})

    def delete(self, operator_id: inputs.Id) -> None:
        """End all console sessions of a person or a platform key. A person's portal links end, too."""
        self._call("DELETE", ("v1", "sign-ins", operator_id))


class Webhooks(_Group):
    def create(
        self,
        tenant: inputs.Id,
        body: Union[types.EndpointCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateEndpointResult:
        """Create an endpoint for one customer. It receives only this tenant's events. A key that lists
        `tenants:create` creates an unknown tenant."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "webhooks"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        external_id: Optional[inputs.Id] = None,
        failing: Union[Literal["true", "false"], bool, None] = None,
        incident: Union[Literal["true", "false"], bool, None] = None,
        status: Union[Literal["disabled", "paused", "failing", "degraded", "recovering", "new", "healthy"], inputs.Enum, None] = None,
        payload_version: Optional[inputs.Text] = None,
    ) -> Pages[types.Endpoint, types.EndpointList]:
        """List a tenant's endpoints, newest first."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "webhooks"),
            query={
                "limit": limit,
                "cursor": cursor,
                "external_id": external_id,
                "failing": failing,
                "incident": incident,
                "status": status,
                "payload_version": payload_version,
            },
        )

    def create_for_all(
        self,
        body: Union[types.EndpointCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateEndpointResult:
        """Create an endpoint that receives all events of the calling key's scope: of its own tenant with a
        tenant key, of all the partner's tenants with a partner key, and of every tenant with a platform
        key, future ones included. For one customer's URL with a wider key use `POST
        /v1/tenants/{tenant_id}/webhooks`."""
        return self._call("POST", ("v1", "webhooks"), body=body, idempotency_key=idempotency_key)

    def list_for_all(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        external_id: Optional[inputs.Id] = None,
        failing: Union[Literal["true", "false"], bool, None] = None,
        incident: Union[Literal["true", "false"], bool, None] = None,
        status: Union[Literal["disabled", "paused", "failing", "degraded", "recovering", "new", "healthy"], inputs.Enum, None] = None,
        payload_version: Optional[inputs.Text] = None,
        include_tenants: Union[Literal["true", "false"], bool, None] = None,
    ) -> Pages[types.ListEndpointsForAllItem, types.ListEndpointsForAllResult]:
        """List the endpoints of the calling key's own scope, newest first. With `include_tenants=true` it
        lists your customers' endpoints too."""
        return Pages(
            self._call,
            ("v1", "webhooks"),
            query={
                "limit": limit,
                "cursor": cursor,
                "external_id": external_id,
                "failing": failing,
                "incident": incident,
                "status": status,
                "payload_version": payload_version,
                "include_tenants": include_tenants,
            },
        )

    def get(self, webhook_id: inputs.Id) -> types.Endpoint:
        """Read an endpoint."""
        return self._call("GET", ("v1", "webhooks", webhook_id))

    def update(
        self,
        webhook_id: inputs.Id,
        body: Union[types.EndpointUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.Endpoint:
        """Update, pause or resume an endpoint. Enabling resets its failures and its reason. Anything but
        `paused` and `enabled: true` needs `webhooks:manage`."""
        return self._call("PATCH", ("v1", "webhooks", webhook_id), body=body)

    def delete(self, webhook_id: inputs.Id) -> None:
        """Delete an endpoint. What is pending for it is dropped; its log stays readable."""
        self._call("DELETE", ("v1", "webhooks", webhook_id))

    def rotate_secret(
        self,
        webhook_id: inputs.Id,
        body: Union[types.RotateEndpointSecretRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateEndpointResult:
        """Rotate the signing secret. Requests are also signed with the old one during the overlap."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "rotate-secret"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def verify(
        self,
        webhook_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.VerifyEndpointResult:
        """Send a verification challenge now. An unverified endpoint that passes gets its waiting events."""
        return self._call("POST", ("v1", "webhooks", webhook_id, "verify"), idempotency_key=idempotency_key)

    def secret(self, webhook_id: inputs.Id) -> types.EndpointSecret:
        """Read the signing secret, if the tenant's policy has readable_secrets. Each read is audited."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "secret"))

    def status(
        self,
        *,
        tenant_id: Optional[inputs.Id] = None,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> types.StatusReport:
        """Read the current incidents and the backlog of all endpoints that the key can access."""
        return self._call(
            "GET",
            ("v1", "status"),
            query={"tenant_id": tenant_id, "limit": limit, "cursor": cursor},
        )

    def incident(self, webhook_id: inputs.Id) -> types.GetEndpointIncidentResult:
        """Read why an endpoint's deliveries fail, and which change came before that."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "incident"))

    def replay(
        self,
        webhook_id: inputs.Id,
        body: Union[types.ReplayEventsRequestWithEventIds, inputs.Model, types.ReplayEventsRequestWithSince, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ReplayEventsResult:
        """Replay events, by their ids or by a time range of occurred_at."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "replay"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def cancel(
        self,
        webhook_id: inputs.Id,
        body: Union[types.CancelDeliveriesRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CancelDeliveriesResult:
        """Cancel an endpoint's pending deliveries, by event ids, types and a time range of occurred_at."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "cancellations"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def test(
        self,
        webhook_id: inputs.Id,
        body: Union[types.TestEndpointRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.TestEndpointResult:
        """Send a test event now, also to a disabled endpoint, and return its attempt."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "test"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def resend(
        self,
        webhook_id: inputs.Id,
        body: Union[types.ResendEventsRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ResendEventsResult:
        """Resend an endpoint's undelivered events, or those selected by id, status, type and time."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "resend"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def get_resend(self, webhook_id: inputs.Id, resend_id: inputs.Id) -> types.ResendProgress:
        """Read the progress of a resend that was started with `track`."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "resends", resend_id))

    def retry_now(
        self,
        webhook_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.RetryEndpointNowResult:
        """Retry every delivery that waits in backoff now, without using up its scheduled attempts."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "retry-now"),
            idempotency_key=idempotency_key,
        )

    def order(self, webhook_id: inputs.Id) -> types.EndpointOrder:
        """Read which owners wait at an ordered endpoint, and for which events."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "order"))

    def skip(
        self,
        webhook_id: inputs.Id,
        body: Union[types.SkipEventRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SkipEventResult:
        """Skip one event at an ordered endpoint, so that its owner's later events are sent. It can be
        replayed."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "skip"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def history(
        self,
        webhook_id: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.AuditEvent, types.ListEndpointHistoryResult]:
        """List the audit log of one endpoint, without saves that changed nothing. The names of its actors
        need audit:read."""
        return Pages(
            self._call,
            ("v1", "webhooks", webhook_id, "history"),
            query={"limit": limit, "cursor": cursor},
        )


class Headers(_Group):
    def list(self, webhook_id: inputs.Id) -> types.CustomHeaders:
        """Read the header values, if the tenant's policy has readable_secrets. Each read is audited."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "headers"))


class Deliveries(_Group):
    def list(
        self,
        webhook_id: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        status: Union[Literal["succeeded", "failed", "dead", "skipped"], inputs.Enum, None] = None,
        event_type: Optional[inputs.Text] = None,
        event_id: Optional[inputs.Id] = None,
        after: Optional[inputs.Time] = None,
        before: Optional[inputs.Time] = None,
    ) -> Pages[types.ListAttemptsItem, types.AttemptList]:
        """List an endpoint's attempts, newest first, also after it was deleted. A first attempt within 3
        seconds of its event is sorted by the event's time."""
        return Pages(
            self._call,
            ("v1", "webhooks", webhook_id, "deliveries"),
            query={
                "limit": limit,
                "cursor": cursor,
                "status": status,
                "event_type": event_type,
                "event_id": event_id,
                "after": after,
                "before": before,
            },
        )

    def get(self, webhook_id: inputs.Id, delivery_id: inputs.Id) -> types.Attempt:
        """Read one attempt, with its request and response."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "deliveries", delivery_id))

    def redeliver(
        self,
        webhook_id: inputs.Id,
        delivery_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.RedeliverAttemptResult:
        """Resend the event of an attempt, as a replay."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "deliveries", delivery_id, "redeliver"),
            idempotency_key=idempotency_key,
        )


class Recoveries(_Group):
    def create(
        self,
        webhook_id: inputs.Id,
        body: Union[types.RecoveryCreate, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> Union[types.CreateRecoveryResult, types.Recovery]:
        """Start a recovery: resend every event that an endpoint has not received, oldest first."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "recoveries"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def list(
        self,
        webhook_id: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.Recovery, types.RecoveryList]:
        """List an endpoint's recoveries, newest first."""
        return Pages(
            self._call,
            ("v1", "webhooks", webhook_id, "recoveries"),
            query={"limit": limit, "cursor": cursor},
        )

    def get(self, webhook_id: inputs.Id, recovery_id: inputs.Id) -> types.Recovery:
        """Read a recovery's progress."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "recoveries", recovery_id))

    def update(
        self,
        webhook_id: inputs.Id,
        recovery_id: inputs.Id,
        body: Union[types.RecoveryUpdate, inputs.Model, types.AnyFields],
    ) -> types.Recovery:
        """Pause, resume (`running`) or cancel a recovery. What it has queued is still sent."""
        return self._call("PATCH", ("v1", "webhooks", webhook_id, "recoveries", recovery_id), body=body)


class Transformations(_Group):
    def get(self, webhook_id: inputs.Id) -> types.Transformation:
        """Read an endpoint's transformation: its versions, who made each, and what waits for it."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "transformation"))

    def put(
        self,
        webhook_id: inputs.Id,
        body: Union[types.TransformationInput, inputs.Model, types.AnyFields],
    ) -> types.PutTransformationResult:
        """Set an endpoint's transformation, as a new version. Events that waited for it are retried, even
        if the code is the same."""
        return self._call("PUT", ("v1", "webhooks", webhook_id, "transformation"), body=body)

    def delete(self, webhook_id: inputs.Id) -> None:
        """Remove an endpoint's transformation. Events that waited for it are sent as they are."""
        self._call("DELETE", ("v1", "webhooks", webhook_id, "transformation"))

    def try_out(
        self,
        webhook_id: inputs.Id,
        body: Union[types.TransformationInput, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.TryTransformationResult:
        """Run code on up to five events, and send nothing: the two oldest on which the saved code has
        failed, then the newest. The key needs events:read, too."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "transformation", "try"),
            body=body,
            idempotency_key=idempotency_key,
        )


class Events(_Group):
    def create(
        self,
        body: Union[types.EventCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendEventResult:
        """Send an event."""
        return self._call("POST", ("v1", "events"), body=body, idempotency_key=idempotency_key)

    def search(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        q: Optional[inputs.Text] = None,
        match: Union[Literal["auto", "id", "text"], inputs.Enum, None] = None,
        type: Optional[inputs.Text] = None,
        identity_id: Optional[inputs.Text] = None,
        owner_id: Optional[inputs.Id] = None,
        channel: Optional[inputs.Id] = None,
        delivery_status: Union[Literal["undelivered", "failed_or_missed", "failed", "missed", "retrying", "waiting", "succeeded", "cancelled", "skipped"], inputs.Enum, None] = None,
        since: Optional[inputs.Time] = None,
        until: Optional[inputs.Time] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
    ) -> Pages[types.EventSummary, types.EventSummaryList]:
        """Search events by owner, id, tenant, type or payload text, or list the newest, with their
        delivery status."""
        return Pages(
            self._call,
            ("v1", "events"),
            query={
                "limit": limit,
                "cursor": cursor,
                "q": q,
                "match": match,
                "type": type,
                "identity_id": identity_id,
                "owner_id": owner_id,
                "channel": channel,
                "delivery_status": delivery_status,
                "since": since,
                "until": until,
                "tenant_id": tenant_id,
                "partner_id": partner_id,
            },
        )

    def create_batch(
        self,
        body: Union[types.SendEventsRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendEventsResult:
        """Send up to 1000 events of any tenants and owners. The response has a result for each, in the
        same order."""
        return self._call("POST", ("v1", "events", "batch"), body=body, idempotency_key=idempotency_key)

    def get(self, event_id: inputs.Id) -> types.Event:
        """Read an event's envelope: the bytes that are sent, unless an endpoint's `body` or code changes
        them. The header `event-id` has its producer's id, percent-encoded."""
        return self._call("GET", ("v1", "events", event_id))

    def get_version(self, event_id: inputs.Id, payload_version: inputs.Id) -> types.Event:
        """Read an event's envelope as an endpoint on this payload version gets it."""
        return self._call("GET", ("v1", "events", event_id, "versions", payload_version))

    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        q: Optional[inputs.Text] = None,
        match: Union[Literal["auto", "id", "text"], inputs.Enum, None] = None,
        type: Optional[inputs.Text] = None,
        identity_id: Optional[inputs.Text] = None,
        owner_id: Optional[inputs.Id] = None,
        channel: Optional[inputs.Id] = None,
        delivery_status: Union[Literal["undelivered", "failed_or_missed", "failed", "missed", "retrying", "waiting", "succeeded", "cancelled", "skipped"], inputs.Enum, None] = None,
        since: Optional[inputs.Time] = None,
        until: Optional[inputs.Time] = None,
        event_id: Optional[inputs.Id] = None,
    ) -> Pages[types.ListEventsItem, types.ListEventsResult]:
        """List a tenant's events, newest first. An identity-level key sees its identity's alone. With `q`
        or `delivery_status` it searches and responds as `GET /v1/events` does. An event can appear
        after newer ones, so overlap each poll by 5 minutes and deduplicate by `id`."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "events"),
            query={
                "limit": limit,
                "cursor": cursor,
                "q": q,
                "match": match,
                "type": type,
                "identity_id": identity_id,
                "owner_id": owner_id,
                "channel": channel,
                "delivery_status": delivery_status,
                "since": since,
                "until": until,
                "event_id": event_id,
            },
        )

    def listen(
        self,
        *,
        tenant_id: Optional[inputs.Id] = None,
        after: Optional[inputs.Text] = None,
        events: Union[inputs.Id, inputs.Items[inputs.Id], None] = None,
        channels: Union[inputs.Id, inputs.Items[inputs.Id], None] = None,
        body: Union[Literal["envelope", "data"], inputs.Enum, None] = None,
        svix_headers: Union[Literal["true", "false"], bool, None] = None,
        payload_version: Optional[inputs.Text] = None,
        source: Optional[inputs.Text] = None,
        target: Optional[inputs.Text] = None,
        replay: Optional[inputs.Text] = None,
    ) -> types.ListenResult:
        """Long-poll for up to 25 s for a tenant's new events. Each is returned as the request that an
        endpoint would get, signed with a secret that is fixed for this key."""
        return self._call(
            "GET",
            ("v1", "listen"),
            query={
                "tenant_id": tenant_id,
                "after": after,
                "events": events,
                "channels": channels,
                "body": body,
                "svix_headers": svix_headers,
                "payload_version": payload_version,
                "source": source,
                "target": target,
                "replay": replay,
            },
        )

    def trace(self, event_id: inputs.Id) -> types.EventTrace:
        """Explain an event: which endpoints receive it and why others do not, its attempts, what comes
        next."""
        return self._call("GET", ("v1", "events", event_id, "trace"))

    def erase_payload(self, event_id: inputs.Id) -> None:
        """Erase an event's payload, its transformation outputs and its stored responses. This cannot be
        undone. Its ids, type, owner and attempts stay, and its pending deliveries end."""
        self._call("DELETE", ("v1", "events", event_id, "payload"))


class RejectedEvents(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
        type: Optional[inputs.Text] = None,
        q: Optional[inputs.Text] = None,
        since: Optional[inputs.Time] = None,
        until: Optional[inputs.Time] = None,
    ) -> Pages[types.RejectedEvent, types.RejectedEventList]:
        """List the events that were rejected in the last 7 days, with the reason and without their
        payloads."""
        return Pages(
            self._call,
            ("v1", "rejected-events"),
            query={
                "limit": limit,
                "cursor": cursor,
                "tenant_id": tenant_id,
                "partner_id": partner_id,
                "type": type,
                "q": q,
                "since": since,
                "until": until,
            },
        )


class Usage(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
        since: Optional[inputs.Time] = None,
        until: Optional[inputs.Time] = None,
    ) -> Pages[types.DailyUsage, types.DailyUsageList]:
        """List events and deliveries by tenant and UTC day, newest first. Days without any are left out."""
        return Pages(
            self._call,
            ("v1", "usage"),
            query={
                "limit": limit,
                "cursor": cursor,
                "tenant_id": tenant_id,
                "partner_id": partner_id,
                "since": since,
                "until": until,
            },
        )


class Owners(_Group):
    def erase_payloads(
        self,
        tenant: inputs.Id,
        body: Union[types.EraseOwnerPayloadsRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PayloadErasure:
        """Erase the payloads of all events that one owner has now. This cannot be undone."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "payload-erasures"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def get_erasure(self, tenant: inputs.Id, payload_erasure_id: inputs.Id) -> types.PayloadErasure:
        """Read the status of the erasure of an owner's payloads. It is kept for 30 days after its end."""
        return self._call("GET", ("v1", "tenants", tenant, "payload-erasures", payload_erasure_id))

    def send(
        self,
        tenant: inputs.Id,
        key: inputs.Id,
        body: Union[types.OwnerEventCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendOwnerEventResult:
        """Append an event of a registered type to an owner of your own."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "owners", key, "events"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def send_batch(
        self,
        tenant: inputs.Id,
        key: inputs.Id,
        body: Union[types.SendOwnerEventsRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendOwnerEventsResult:
        """Append up to 100 events in one commit, in order: all or none."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "owners", key, "events", "batch"),
            body=body,
            idempotency_key=idempotency_key,
        )


class EventTypes(_Group):
    def put(
        self,
        name: inputs.Id,
        body: Union[types.EventTypePut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Register or change an event type for every tenant (platform key), a partner's (partner key) or
        one (tenant key). Absent fields stay, and null removes one. Its example must satisfy its schema.
        Send a large schema without indentation, to keep the request within 1 MiB."""
        return self._call("PUT", ("v1", "event-types", name), body=body)

    def update(
        self,
        name: inputs.Id,
        body: Union[types.EventTypeUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Change, archive or restore an event type of the calling key's scope. Absent fields stay."""
        return self._call("PATCH", ("v1", "event-types", name), body=body)

    def delete(self, name: inputs.Id) -> None:
        """Delete an event type of the calling key's scope. Its events are still delivered."""
        self._call("DELETE", ("v1", "event-types", name))

    def get(self, name: inputs.Id) -> types.EventType:
        """Read an event type as the calling key's scope sees it."""
        return self._call("GET", ("v1", "event-types", name))

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        include_archived: Union[Literal["true", "false"], bool, None] = None,
    ) -> Pages[types.EventType, types.EventTypeList]:
        """List the event types that the calling key's scope sees, by name in descending order."""
        return Pages(
            self._call,
            ("v1", "event-types"),
            query={"limit": limit, "cursor": cursor, "include_archived": include_archived},
        )

    def put_for_tenant(
        self,
        tenant: inputs.Id,
        name: inputs.Id,
        body: Union[types.EventTypePut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Register or change an event type. Absent fields stay, and null removes one. Its example must
        satisfy its schema."""
        return self._call("PUT", ("v1", "tenants", tenant, "event-types", name), body=body)

    def update_for_tenant(
        self,
        tenant: inputs.Id,
        name: inputs.Id,
        body: Union[types.EventTypeUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Change, archive or restore an event type of the tenant's own. Absent fields stay."""
        return self._call("PATCH", ("v1", "tenants", tenant, "event-types", name), body=body)

    def delete_for_tenant(self, tenant: inputs.Id, name: inputs.Id) -> None:
        """Delete an event type of the tenant's own. Its events are still delivered."""
        self._call("DELETE", ("v1", "tenants", tenant, "event-types", name))

    def get_for_tenant(self, tenant: inputs.Id, name: inputs.Id) -> types.EventType:
        """Read an event type of the tenant's own."""
        return self._call("GET", ("v1", "tenants", tenant, "event-types", name))

    def list_for_tenant(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        include_archived: Union[Literal["true", "false"], bool, None] = None,
    ) -> Pages[types.EventType, types.EventTypeList]:
        """List the tenant's own event types, by name in descending order."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "event-types"),
            query={"limit": limit, "cursor": cursor, "include_archived": include_archived},
        )


class Outboxes(_Group):
    def put(
        self,
        name: inputs.Id,
        body: Union[types.ReportOutboxRequest, inputs.Model, types.AnyFields],
    ) -> types.ReportOutboxResult:
        """Report the state of an application's outbox. The relay calls this."""
        return self._call("PUT", ("v1", "outboxes", name), body=body)

    def delete(self, name: inputs.Id) -> None:
        """Remove an outbox from the list. The application's database is not touched."""
        self._call("DELETE", ("v1", "outboxes", name))

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.Outbox, types.OutboxList]:
        """List the outboxes in applications' databases, with what waits and what was refused."""
        return Pages(self._call, ("v1", "outboxes"), query={"limit": limit, "cursor": cursor})


class Service(_Group):
    def get(self) -> types.ServiceIdentity:
        """Identify this service, so that a relay of your own can refuse a copy of another service's table."""
        return self._call("GET", ("v1", "service"))


class PlatformEvents(_Group):
    def create(
        self,
        tenant: inputs.Id,
        body: Union[types.SendPlatformEventRequestMemberInvited, inputs.Model, types.SendPlatformEventRequestMemberJoined, types.SendPlatformEventRequestMemberRoleChanged, types.SendPlatformEventRequestMemberRemoved, types.SendPlatformEventRequestBillingPlanChanged, types.SendPlatformEventRequestBillingPaymentFailed, types.SendPlatformEventRequestBillingLimitReached, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendPlatformEventResult:
        """Send an event about a tenant's members or billing. Needs a platform or partner key."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "platform-events"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AuditEvents(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
        action: Optional[inputs.Text] = None,
        portal_links: Union[Literal["include", "exclude"], inputs.Enum, None] = None,
        since: Optional[inputs.Time] = None,
        until: Optional[inputs.Time] = None,
        webhook_id: Optional[inputs.Text] = None,
        actor: Optional[inputs.Text] = None,
    ) -> Pages[types.AuditEvent, types.AuditEventList]:
        """List the audit log of the calling key's scope, or of a tenant or partner that it can access."""
        return Pages(
            self._call,
            ("v1", "audit-events"),
            query={
                "limit": limit,
                "cursor": cursor,
                "tenant_id": tenant_id,
                "partner_id": partner_id,
                "action": action,
                "portal_links": portal_links,
                "since": since,
                "until": until,
                "webhook_id": webhook_id,
                "actor": actor,
            },
        )


class PortalLinks(_Group):
    def create(
        self,
        tenant: inputs.Id,
        body: Union[types.PortalLinkCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PortalLink:
        """Create a link that signs one browser in to this tenant's portal, with at most the key's rights.
        An unknown tenant is created, if the key may create tenants."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "portal-links"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AlertRecipients(_Group):
    def list(self, webhook_id: inputs.Id) -> types.AlertRecipientList:
        """List the addresses that get e-mail alerts about this endpoint."""
        return self._call("GET", ("v1", "webhooks", webhook_id, "alert-recipients"))

    def create(
        self,
        webhook_id: inputs.Id,
        body: Union[types.AlertRecipientCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Add addresses for e-mail alerts about this endpoint. Each must confirm by e-mail first. Deleting
        an endpoint or a tenant deletes its recipients."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "alert-recipients"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def resend(
        self,
        webhook_id: inputs.Id,
        recipient_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Send another confirmation e-mail to a recipient of alerts about this endpoint."""
        return self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "alert-recipients", recipient_id, "resend"),
            idempotency_key=idempotency_key,
        )

    def delete(self, webhook_id: inputs.Id, recipient_id: inputs.Id) -> None:
        """Remove a recipient of e-mail alerts about this endpoint."""
        self._call("DELETE", ("v1", "webhooks", webhook_id, "alert-recipients", recipient_id))

    def list_for_tenant(self, tenant: inputs.Id) -> types.AlertRecipientList:
        """List the addresses that get e-mail alerts about all endpoints of this tenant."""
        return self._call("GET", ("v1", "tenants", tenant, "alert-recipients"))

    def create_for_tenant(
        self,
        tenant: inputs.Id,
        body: Union[types.AlertRecipientCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Add addresses for e-mail alerts about all endpoints of this tenant. Each must confirm by e-mail
        first. Deleting an endpoint or a tenant deletes its recipients."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "alert-recipients"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def resend_for_tenant(
        self,
        tenant: inputs.Id,
        recipient_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Send another confirmation e-mail to a recipient of alerts about all endpoints of this tenant."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "alert-recipients", recipient_id, "resend"),
            idempotency_key=idempotency_key,
        )

    def delete_for_tenant(self, tenant: inputs.Id, recipient_id: inputs.Id) -> None:
        """Remove a recipient of e-mail alerts about all endpoints of this tenant."""
        self._call("DELETE", ("v1", "tenants", tenant, "alert-recipients", recipient_id))


class Branding(_Group):
    def put(
        self,
        body: Union[types.BrandingPut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.Branding:
        """Set the portal's branding for the platform, or for the calling key's partner. Absent fields
        stay, and null removes one. The first request needs `name`."""
        return self._call("PUT", ("v1", "branding"), body=body)

    def get(self) -> types.Branding:
        """Read the portal's branding for the calling key's customers."""
        return self._call("GET", ("v1", "branding"))

    def delete(self) -> None:
        """Remove the branding. A partner's customers then see the platform's."""
        self._call("DELETE", ("v1", "branding"))


class PayloadVersions(_Group):
    def put(
        self,
        body: Union[types.PayloadVersionsPut, inputs.Model, types.AnyFields],
    ) -> types.PayloadVersionList:
        """Replace the list of payload versions. A change that would move endpoints to another version gets
        409."""
        return self._call("PUT", ("v1", "payload-versions"), body=body)

    def get(self) -> types.PayloadVersionList:
        """Read the payload versions, and how many endpoints are on each."""
        return self._call("GET", ("v1", "payload-versions"))


class Sources(_Group):
    def create(
        self,
        tenant: inputs.Id,
        body: Union[types.SourceCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateSourceResult:
        """Create a source: a URL that verifies a provider's webhooks and appends them as the tenant's
        events."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "sources"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def list_for_tenant(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.ListSourcesForTenantItem, types.SourceList]:
        """List a tenant's sources, newest first."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "sources"),
            query={"limit": limit, "cursor": cursor},
        )

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.ListSourcesForTenantItem, types.SourceList]:
        """List the sources of all tenants, newest first."""
        return Pages(self._call, ("v1", "sources"), query={"limit": limit, "cursor": cursor})

    def get(self, source_id: inputs.Id) -> types.Source:
        """Read a source, with its URL, its status and its last duplicates."""
        return self._call("GET", ("v1", "sources", source_id))

    def update(
        self,
        source_id: inputs.Id,
        body: Union[types.SourceUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.CreateSourceResult:
        """Replace a source's secrets or `forward_headers`, or change fields of `custom`. Its endpoints
        follow from their next attempt."""
        return self._call("PATCH", ("v1", "sources", source_id), body=body)

    def delete(self, source_id: inputs.Id) -> None:
        """Delete a source that has no endpoints. Its events stay."""
        self._call("DELETE", ("v1", "sources", source_id))

    def rotate_url(
        self,
        source_id: inputs.Id,
        body: Union[types.RotateSourceUrlRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ListSourcesForTenantItem:
        """Give a source a new URL."""
        return self._call(
            "POST",
            ("v1", "sources", source_id, "rotate-url"),
            body=body,
            idempotency_key=idempotency_key,
        )


class PortalOptions(_Group):
    def put(
        self,
        body: Union[types.PortalOptionsPut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PortalOptions:
        """Set what the portal does not offer, for the platform or for the calling key's partner. A list
        that is left out stays."""
        return self._call("PUT", ("v1", "portal-options"), body=body)

    def get(self) -> types.PortalOptions:
        """Read what the portal does not offer to the calling key's customers."""
        return self._call("GET", ("v1", "portal-options"))

    def delete(self) -> None:
        """Remove the portal options. A partner's customers then get the platform's."""
        self._call("DELETE", ("v1", "portal-options"))


class Doctor(_Group):
    def run(
        self,
        body: Union[types.RunDoctorRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.DoctorReport:
        """Check everything that a delivery needs. It takes a few seconds. Only `deep` changes anything."""
        return self._call("POST", ("v1", "platform", "doctor"), body=body, idempotency_key=idempotency_key)


class DeadLetters(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.DeadLetter, types.DeadLetterList]:
        """List the dead-letter queue: jobs that kept failing inside the service, newest first."""
        return Pages(self._call, ("v1", "platform", "dlq"), query={"limit": limit, "cursor": cursor})

    def redrive(
        self,
        dead_letter_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.DeadLetter:
        """Redrive a dead letter: queue its job again."""
        return self._call(
            "POST",
            ("v1", "platform", "dlq", dead_letter_id, "redrive"),
            idempotency_key=idempotency_key,
        )

    def discard(
        self,
        dead_letter_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.DeadLetter:
        """Delete or rebuild a damaged row, and clear its report."""
        return self._call(
            "POST",
            ("v1", "platform", "dlq", dead_letter_id, "discard"),
            idempotency_key=idempotency_key,
        )


class NotificationPreferences(_Group):
    def put(
        self,
        tenant: inputs.Id,
        user_id: inputs.Id,
        body: Union[types.NotificationPreferencePut, inputs.Model, types.AnyFields],
    ) -> types.NotificationPreference:
        """Set a user's notification preferences: new mail, all of it or what needs a reply."""
        return self._call("PUT", ("v1", "tenants", tenant, "notification-preferences", user_id), body=body)

    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.NotificationPreference, types.NotificationPreferenceList]:
        """List notification preferences, newest users first."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "notification-preferences"),
            query={"limit": limit, "cursor": cursor},
        )


class Notifications(_Group):
    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.Notification, types.NotificationList]:
        """List the notifications of new mail as they would be sent, newest first, for 30 days."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "notifications"),
            query={"limit": limit, "cursor": cursor},
        )


class Identities(_Group):
    def create(
        self,
        tenant: inputs.Id,
        body: Union[types.IdentityCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateIdentityResult:
        """Create an identity: a mailbox with a sequence of its own. Sends identity.created."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "identities"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.ListIdentitiesItem, types.IdentityList]:
        """List a tenant's identities, newest first."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "identities"),
            query={"limit": limit, "cursor": cursor},
        )

    def get(self, identity_id: inputs.Id) -> types.Identity:
        """Read an identity with its addresses."""
        return self._call("GET", ("v1", "identities", identity_id))

    def update(
        self,
        identity_id: inputs.Id,
        body: Union[types.IdentityUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.CreateIdentityResult:
        """Change an identity. Sends identity.updated with the fields that changed; nothing when none did."""
        return self._call("PATCH", ("v1", "identities", identity_id), body=body)

    def delete(self, identity_id: inputs.Id) -> types.DeleteIdentityResult:
        """Delete an identity: starts its erasure, which sends identity.deleted once the mailbox is gone."""
        return self._call("DELETE", ("v1", "identities", identity_id))

    def pause(
        self,
        identity_id: inputs.Id,
        body: Union[types.PauseIdentityRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PauseIdentityResult:
        """Pause an identity: it sends no mail. Sends identity.paused."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "pause"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def resume(
        self,
        identity_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ResumeIdentityResult:
        """Resume a paused identity. Sends identity.resumed."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "resume"),
            idempotency_key=idempotency_key,
        )

    def create_event(
        self,
        identity_id: inputs.Id,
        body: Union[types.CreateIdentityEventRequestIdentityKeyCreated, inputs.Model, types.CreateIdentityEventRequestIdentityKeyRotated, types.CreateIdentityEventRequestIdentityKeyRevoked, types.CreateIdentityEventRequestQuotaWarning, types.CreateIdentityEventRequestVerificationReceived, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateIdentityEventResult:
        """Emit an event of the identity: key changes, quota warnings, verifications seen elsewhere. A
        change that changes nothing sends nothing."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "events"),
            body=body,
            idempotency_key=idempotency_key,
        )


class Addresses(_Group):
    def create(
        self,
        identity_id: inputs.Id,
        body: Union[types.AddressCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.Address:
        """Add an address. Sends identity.address_added; it receives mail once it is activated."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def activate(
        self,
        identity_id: inputs.Id,
        address_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ActivateAddressResult:
        """Activate a pending address. Sends identity.address_activated."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses", address_id, "activate"),
            idempotency_key=idempotency_key,
        )

    def retire(
        self,
        identity_id: inputs.Id,
        address_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.RetireAddressResult:
        """Retire an address that is not the primary one. Sends identity.address_retired."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses", address_id, "retire"),
            idempotency_key=idempotency_key,
        )

    def promote(
        self,
        identity_id: inputs.Id,
        address_id: inputs.Id,
        body: Union[types.PromoteAddressRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PromoteAddressResult:
        """Make an active address the primary one. Sends identity.address_promoted."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses", address_id, "promote"),
            body=body,
            idempotency_key=idempotency_key,
        )


class Messages(_Group):
    def create(
        self,
        identity_id: inputs.Id,
        body: Union[types.MessageCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateMessageResult:
        """Receive a mail, raw or parsed, or register one to be sent. Sends message.received or
        message.quarantined, or message.suppressed."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "messages"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def list(
        self,
        identity_id: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.ListMessagesItem, types.MessageList]:
        """List an identity's messages, newest first."""
        return Pages(
            self._call,
            ("v1", "identities", identity_id, "messages"),
            query={"limit": limit, "cursor": cursor},
        )

    def get(self, identity_id: inputs.Id, message_id: inputs.Id) -> types.Message:
        """Read a message. A quarantined one shows no text."""
        return self._call("GET", ("v1", "identities", identity_id, "messages", message_id))

    def release(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        body: Union[types.ReleaseMessageRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ReleaseMessageResult:
        """Let a quarantined message into the inbox. Sends message.released."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "release"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def triage(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        body: Union[types.TriageMessageRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.TriageMessageResult:
        """Set a message's triage verdict. Sends message.triaged; nothing when it is the same."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "triage"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def reprocess(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ReprocessMessageResult:
        """Send a message's message.received again, with reprocessed: true, under the current policy."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "reprocess"),
            idempotency_key=idempotency_key,
        )

    def add_outcome(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        body: Union[types.AddMessageOutcomeRequestSent, inputs.Model, types.AddMessageOutcomeRequestDelivered, types.AddMessageOutcomeRequestDeferred, types.AddMessageOutcomeRequestBounced, types.AddMessageOutcomeRequestComplained, types.AddMessageOutcomeRequestRejected, types.AddMessageOutcomeRequestFailed, types.AddMessageOutcomeRequestUncertain, types.AddMessageOutcomeRequestReconciled, types.AddMessageOutcomeRequestSuppressed, types.AddMessageOutcomeRequestCanceled, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AddMessageOutcomeResult:
        """Record the outcome of an outbound message. Sends the outcome's event, and suppression.created
        after a hard bounce or a complaint."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "outcomes"),
            body=body,
            idempotency_key=idempotency_key,
        )


class Suppressions(_Group):
    def create(
        self,
        identity_id: inputs.Id,
        body: Union[types.SuppressionCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.Suppression:
        """Suppress an address. Sends suppression.created under a derived id: twice is one event."""
        return self._call(
            "POST",
            ("v1", "identities", identity_id, "suppressions"),
            body=body,
            idempotency_key=idempotency_key,
        )


class Domains(_Group):
    def create(
        self,
        tenant: inputs.Id,
        body: Union[types.DomainCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateDomainResult:
        """Add a domain; it is pending until its checks pass."""
        return self._call(
            "POST",
            ("v1", "tenants", tenant, "domains"),
            body=body,
            idempotency_key=idempotency_key,
        )

    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[types.Domain, types.DomainList]:
        """List a tenant's domains, newest first, removed ones included."""
        return Pages(
            self._call,
            ("v1", "tenants", tenant, "domains"),
            query={"limit": limit, "cursor": cursor},
        )

    def get(self, domain_id: inputs.Id) -> types.Domain:
        """Read a domain."""
        return self._call("GET", ("v1", "domains", domain_id))

    def delete(
        self,
        domain_id: inputs.Id,
        *,
        reason: Union[Literal["requested", "evicted"], inputs.Enum, None] = None,
    ) -> types.DeleteDomainResult:
        """Remove a domain and free its name. Only a platform key may say it was evicted."""
        return self._call("DELETE", ("v1", "domains", domain_id), query={"reason": reason})

    def check(
        self,
        domain_id: inputs.Id,
        body: Union[types.CheckDomainRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CheckDomainResult:
        """Report what a check of the domain found; the state follows."""
        return self._call(
            "POST",
            ("v1", "domains", domain_id, "checks"),
            body=body,
            idempotency_key=idempotency_key,
        )


class ErasureRequests(_Group):
    def create(
        self,
        body: Union[types.ErasureRequestCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateErasureRequestResult:
        """Erase a message, a thread or an identity with the payloads of all events that carry it."""
        return self._call("POST", ("v1", "erasure-requests"), body=body, idempotency_key=idempotency_key)

    def get(self, erasure_request_id: inputs.Id) -> types.ErasureRequest:
        """Read an erasure request and, once it is complete, its receipt."""
        return self._call("GET", ("v1", "erasure-requests", erasure_request_id))


class Exports(_Group):
    def create(
        self,
        body: Union[types.ExportCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateExportResult:
        """Export the events of a tenant, or of one identity, up to now. Readable for seven days."""
        return self._call("POST", ("v1", "exports"), body=body, idempotency_key=idempotency_key)

    def get(self, export_id: inputs.Id) -> types.Export:
        """Read an export's progress."""
        return self._call("GET", ("v1", "exports", export_id))

    def list_events(
        self,
        export_id: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> Pages[Any, types.ListExportsEventsResult]:
        """Read an export: the envelopes, newest first. What was erased since is not among them."""
        return Pages(
            self._call,
            ("v1", "exports", export_id, "events"),
            query={"limit": limit, "cursor": cursor},
        )


class Mail:
    """The part for mail platforms."""

    def __init__(self, call: Call) -> None:
        self.notification_preferences = NotificationPreferences(call)
        self.notifications = Notifications(call)
        self.identities = Identities(call)
        self.addresses = Addresses(call)
        self.messages = Messages(call)
        self.suppressions = Suppressions(call)
        self.domains = Domains(call)
        self.erasure_requests = ErasureRequests(call)
        self.exports = Exports(call)


class Routes:
    """Every route of the API."""

    def __init__(self, call: Call) -> None:
        self.tenants = Tenants(call)
        self.partners = Partners(call)
        self.keys = Keys(call)
        self.sign_ins = SignIns(call)
        self.webhooks = Webhooks(call)
        self.headers = Headers(call)
        self.deliveries = Deliveries(call)
        self.recoveries = Recoveries(call)
        self.transformations = Transformations(call)
        self.events = Events(call)
        self.rejected_events = RejectedEvents(call)
        self.usage = Usage(call)
        self.owners = Owners(call)
        self.event_types = EventTypes(call)
        self.outboxes = Outboxes(call)
        self.service = Service(call)
        self.platform_events = PlatformEvents(call)
        self.audit_events = AuditEvents(call)
        self.portal_links = PortalLinks(call)
        self.alert_recipients = AlertRecipients(call)
        self.branding = Branding(call)
        self.payload_versions = PayloadVersions(call)
        self.sources = Sources(call)
        self.portal_options = PortalOptions(call)
        self.doctor = Doctor(call)
        self.dead_letters = DeadLetters(call)
        self.mail = Mail(call)
