"""Every route of the API, by what it is about. Made by `deno task clients` from the route table."""

# mypy: disable-error-code="no-any-return"

from __future__ import annotations

from typing import Any, Literal, Optional, Union

from .. import inputs, types
from .._pages import Call, AsyncPages


class _Group:
    def __init__(self, call: Call) -> None:
        self._call = call


class AsyncTenants(_Group):
    async def create(
        self,
        body: Union[types.TenantCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateTenantResult:
        """Create a tenant. A partner key's tenants belong to its partner permanently."""
        return await self._call("POST", ("v1", "tenants"), body=body, idempotency_key=idempotency_key)

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.Tenant, types.TenantList]:
        """List the tenants that the key can access, newest first."""
        return AsyncPages(self._call, ("v1", "tenants"), query={"limit": limit, "cursor": cursor})

    async def get(self, tenant: inputs.Id) -> types.Tenant:
        """Read a tenant."""
        return await self._call("GET", ("v1", "tenants", tenant))

    async def put(
        self,
        tenant: inputs.Id,
        body: Union[types.TenantPut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutTenantResult:
        """Create or update a tenant by your own id."""
        return await self._call("PUT", ("v1", "tenants", tenant), body=body)

    async def update(
        self,
        tenant: inputs.Id,
        body: Union[types.TenantUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutTenantResult:
        """Change a tenant's name, metadata or policy. A changed policy sends tenant.policy_updated, and
        already applies to that event."""
        return await self._call("PATCH", ("v1", "tenants", tenant), body=body)

    async def delete(self, tenant: inputs.Id) -> types.TenantDeletion:
        """Delete a tenant with its events, endpoints and keys. It is gone at once and cannot be restored.
        Its data is removed in the background."""
        return await self._call("DELETE", ("v1", "tenants", tenant))

    async def get_deletion(self, deleted_tenant_id: inputs.Id) -> types.TenantDeletion:
        """See whether all data of a deleted tenant is removed."""
        return await self._call("GET", ("v1", "tenant-deletions", deleted_tenant_id))


class AsyncPartners(_Group):
    async def create(
        self,
        body: Union[types.PartnerCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.Partner:
        """Create a partner."""
        return await self._call("POST", ("v1", "partners"), body=body, idempotency_key=idempotency_key)

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.Partner, types.PartnerList]:
        """List partners, newest first."""
        return AsyncPages(self._call, ("v1", "partners"), query={"limit": limit, "cursor": cursor})

    async def get(self, partner_id: inputs.Id) -> types.Partner:
        """Read a partner."""
        return await self._call("GET", ("v1", "partners", partner_id))

    async def update(
        self,
        partner_id: inputs.Id,
        body: Union[types.PartnerUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.Partner:
        """Rename, suspend or reactivate a partner."""
        return await self._call("PATCH", ("v1", "partners", partner_id), body=body)


class AsyncKeys(_Group):
    async def create(
        self,
        body: Union[types.ApiKeyCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateApiKeyResult:
        """Create an API key with at most the calling key's scope and permissions. Its secret is shown
        once."""
        return await self._call("POST", ("v1", "keys"), body=body, idempotency_key=idempotency_key)

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
        all_scopes: Union[Literal["true", "false"], bool, None] = None,
    ) -> AsyncPages[types.ApiKey, types.ApiKeyList]:
        """List the API keys of the calling key's scope, or of a tenant or partner that it can access."""
        return AsyncPages(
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

    async def get(self, key_id: inputs.Id) -> types.ApiKey:
        """Read a key."""
        return await self._call("GET", ("v1", "keys", key_id))

    async def delete(self, key_id: inputs.Id) -> None:
        """Revoke an API key. It stays in the list, with the time of revocation."""
        await self._call("DELETE", ("v1", "keys", key_id))

    async def rotate(
        self,
        key_id: inputs.Id,
        body: Union[types.RotateApiKeyRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateApiKeyResult:
        """Rotate an API key. The old one stays valid for the overlap."""
        return await self._call(
            "POST",
            ("v1", "keys", key_id, "rotate"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncSignIns(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.SignIn, types.SignInList]:
        """List the people who recently signed in to the console, and the platform keys that are signed in."""
        return AsyncPages(self._call, ("v1", "sign-ins"), query={"limit": limit, "cursor": cursor})

    async def delete(self, operator_id: inputs.Id) -> None:
        """End all console sessions of a person or a platform key. A person's portal links end, too."""
        await self._call("DELETE", ("v1", "sign-ins", operator_id))


class AsyncWebhooks(_Group):
    async def create(
        self,
        tenant: inputs.Id,
        body: Union[types.EndpointCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateEndpointResult:
        """Create an endpoint for one customer. It receives only this tenant's events. A key that lists
        `tenants:create` creates an unknown tenant."""
        return await self._call(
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
    ) -> AsyncPages[types.Endpoint, types.EndpointList]:
        """List a tenant's endpoints, newest first."""
        return AsyncPages(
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

    async def create_for_all(
        self,
        body: Union[types.EndpointCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateEndpointResult:
        """Create an endpoint that receives all events of the calling key's scope: of its own tenant with a
        tenant key, of all the partner's tenants with a partner key, and of every tenant with a platform
        key, future ones included. For one customer's URL with a wider key use `POST
        /v1/tenants/{tenant_id}/webhooks`."""
        return await self._call("POST", ("v1", "webhooks"), body=body, idempotency_key=idempotency_key)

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
    ) -> AsyncPages[types.ListEndpointsForAllItem, types.ListEndpointsForAllResult]:
        """List the endpoints of the calling key's own scope, newest first. With `include_tenants=true` it
        lists your customers' endpoints too."""
        return AsyncPages(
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

    async def get(self, webhook_id: inputs.Id) -> types.Endpoint:
        """Read an endpoint."""
        return await self._call("GET", ("v1", "webhooks", webhook_id))

    async def update(
        self,
        webhook_id: inputs.Id,
        body: Union[types.EndpointUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.Endpoint:
        """Update, pause or resume an endpoint. Enabling resets its failures and its reason. Anything but
        `paused` and `enabled: true` needs `webhooks:manage`."""
        return await self._call("PATCH", ("v1", "webhooks", webhook_id), body=body)

    async def delete(self, webhook_id: inputs.Id) -> None:
        """Delete an endpoint. What is pending for it is dropped; its log stays readable."""
        await self._call("DELETE", ("v1", "webhooks", webhook_id))

    async def rotate_secret(
        self,
        webhook_id: inputs.Id,
        body: Union[types.RotateEndpointSecretRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateEndpointResult:
        """Rotate the signing secret. Requests are also signed with the old one during the overlap."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "rotate-secret"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def verify(
        self,
        webhook_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.VerifyEndpointResult:
        """Send a verification challenge now. An unverified endpoint that passes gets its waiting events."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "verify"),
            idempotency_key=idempotency_key,
        )

    async def secret(self, webhook_id: inputs.Id) -> types.EndpointSecret:
        """Read the signing secret, if the tenant's policy has readable_secrets. Each read is audited."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "secret"))

    async def status(
        self,
        *,
        tenant_id: Optional[inputs.Id] = None,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> types.StatusReport:
        """Read the current incidents and the backlog of all endpoints that the key can access."""
        return await self._call(
            "GET",
            ("v1", "status"),
            query={"tenant_id": tenant_id, "limit": limit, "cursor": cursor},
        )

    async def incident(self, webhook_id: inputs.Id) -> types.GetEndpointIncidentResult:
        """Read why an endpoint's deliveries fail, and which change came before that."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "incident"))

    async def replay(
        self,
        webhook_id: inputs.Id,
        body: Union[types.ReplayEventsRequestWithEventIds, inputs.Model, types.ReplayEventsRequestWithSince, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ReplayEventsResult:
        """Replay events, by their ids or by a time range of occurred_at."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "replay"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def cancel(
        self,
        webhook_id: inputs.Id,
        body: Union[types.CancelDeliveriesRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CancelDeliveriesResult:
        """Cancel an endpoint's pending deliveries, by event ids, types and a time range of occurred_at."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "cancellations"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def test(
        self,
        webhook_id: inputs.Id,
        body: Union[types.TestEndpointRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.TestEndpointResult:
        """Send a test event now, also to a disabled endpoint, and return its attempt."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "test"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def resend(
        self,
        webhook_id: inputs.Id,
        body: Union[types.ResendEventsRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ResendEventsResult:
        """Resend an endpoint's undelivered events, or those selected by id, status, type and time."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "resend"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def get_resend(self, webhook_id: inputs.Id, resend_id: inputs.Id) -> types.ResendProgress:
        """Read the progress of a resend that was started with `track`."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "resends", resend_id))

    async def retry_now(
        self,
        webhook_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.RetryEndpointNowResult:
        """Retry every delivery that waits in backoff now, without using up its scheduled attempts."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "retry-now"),
            idempotency_key=idempotency_key,
        )

    async def order(self, webhook_id: inputs.Id) -> types.EndpointOrder:
        """Read which owners wait at an ordered endpoint, and for which events."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "order"))

    async def skip(
        self,
        webhook_id: inputs.Id,
        body: Union[types.SkipEventRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SkipEventResult:
        """Skip one event at an ordered endpoint, so that its owner's later events are sent. It can be
        replayed."""
        return await self._call(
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
    ) -> AsyncPages[types.AuditEvent, types.ListEndpointHistoryResult]:
        """List the audit log of one endpoint, without saves that changed nothing. The names of its actors
        need audit:read."""
        return AsyncPages(
            self._call,
            ("v1", "webhooks", webhook_id, "history"),
            query={"limit": limit, "cursor": cursor},
        )


class AsyncHeaders(_Group):
    async def list(self, webhook_id: inputs.Id) -> types.CustomHeaders:
        """Read the header values, if the tenant's policy has readable_secrets. Each read is audited."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "headers"))


class AsyncDeliveries(_Group):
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
    ) -> AsyncPages[types.ListAttemptsItem, types.AttemptList]:
        """List an endpoint's attempts, newest first, also after it was deleted. A first attempt within 3
        seconds of its event is sorted by the event's time."""
        return AsyncPages(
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

    async def get(self, webhook_id: inputs.Id, delivery_id: inputs.Id) -> types.Attempt:
        """Read one attempt, with its request and response."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "deliveries", delivery_id))

    async def redeliver(
        self,
        webhook_id: inputs.Id,
        delivery_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.RedeliverAttemptResult:
        """Resend the event of an attempt, as a replay."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "deliveries", delivery_id, "redeliver"),
            idempotency_key=idempotency_key,
        )


class AsyncRecoveries(_Group):
    async def create(
        self,
        webhook_id: inputs.Id,
        body: Union[types.RecoveryCreate, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> Union[types.CreateRecoveryResult, types.Recovery]:
        """Start a recovery: resend every event that an endpoint has not received, oldest first."""
        return await self._call(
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
    ) -> AsyncPages[types.Recovery, types.RecoveryList]:
        """List an endpoint's recoveries, newest first."""
        return AsyncPages(
            self._call,
            ("v1", "webhooks", webhook_id, "recoveries"),
            query={"limit": limit, "cursor": cursor},
        )

    async def get(self, webhook_id: inputs.Id, recovery_id: inputs.Id) -> types.Recovery:
        """Read a recovery's progress."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "recoveries", recovery_id))

    async def update(
        self,
        webhook_id: inputs.Id,
        recovery_id: inputs.Id,
        body: Union[types.RecoveryUpdate, inputs.Model, types.AnyFields],
    ) -> types.Recovery:
        """Pause, resume (`running`) or cancel a recovery. What it has queued is still sent."""
        return await self._call("PATCH", ("v1", "webhooks", webhook_id, "recoveries", recovery_id), body=body)


class AsyncTransformations(_Group):
    async def get(self, webhook_id: inputs.Id) -> types.Transformation:
        """Read an endpoint's transformation: its versions, who made each, and what waits for it."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "transformation"))

    async def put(
        self,
        webhook_id: inputs.Id,
        body: Union[types.TransformationInput, inputs.Model, types.AnyFields],
    ) -> types.PutTransformationResult:
        """Set an endpoint's transformation, as a new version. Events that waited for it are retried, even
        if the code is the same."""
        return await self._call("PUT", ("v1", "webhooks", webhook_id, "transformation"), body=body)

    async def delete(self, webhook_id: inputs.Id) -> None:
        """Remove an endpoint's transformation. Events that waited for it are sent as they are."""
        await self._call("DELETE", ("v1", "webhooks", webhook_id, "transformation"))

    async def try_out(
        self,
        webhook_id: inputs.Id,
        body: Union[types.TransformationInput, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.TryTransformationResult:
        """Run code on up to five events, and send nothing: the two oldest on which the saved code has
        failed, then the newest. The key needs events:read, too."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "transformation", "try"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncEvents(_Group):
    async def create(
        self,
        body: Union[types.EventCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendEventResult:
        """Send an event."""
        return await self._call("POST", ("v1", "events"), body=body, idempotency_key=idempotency_key)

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
    ) -> AsyncPages[types.EventSummary, types.EventSummaryList]:
        """Search events by owner, id, tenant, type or payload text, or list the newest, with their
        delivery status."""
        return AsyncPages(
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

    async def create_batch(
        self,
        body: Union[types.SendEventsRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendEventsResult:
        """Send up to 1000 events of any tenants and owners. The response has a result for each, in the
        same order."""
        return await self._call("POST", ("v1", "events", "batch"), body=body, idempotency_key=idempotency_key)

    async def get(self, event_id: inputs.Id) -> types.Event:
        """Read an event's envelope: the bytes that are sent, unless an endpoint's `body` or code changes
        them. The header `event-id` has its producer's id, percent-encoded."""
        return await self._call("GET", ("v1", "events", event_id))

    async def get_version(self, event_id: inputs.Id, payload_version: inputs.Id) -> types.Event:
        """Read an event's envelope as an endpoint on this payload version gets it."""
        return await self._call("GET", ("v1", "events", event_id, "versions", payload_version))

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
    ) -> AsyncPages[types.ListEventsItem, types.ListEventsResult]:
        """List a tenant's events, newest first. An identity-level key sees its identity's alone. With `q`
        or `delivery_status` it searches and responds as `GET /v1/events` does. An event can appear
        after newer ones, so overlap each poll by 5 minutes and deduplicate by `id`."""
        return AsyncPages(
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

    async def listen(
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
        return await self._call(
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

    async def trace(self, event_id: inputs.Id) -> types.EventTrace:
        """Explain an event: which endpoints receive it and why others do not, its attempts, what comes
        next."""
        return await self._call("GET", ("v1", "events", event_id, "trace"))

    async def erase_payload(self, event_id: inputs.Id) -> None:
        """Erase an event's payload, its transformation outputs and its stored responses. This cannot be
        undone. Its ids, type, owner and attempts stay, and its pending deliveries end."""
        await self._call("DELETE", ("v1", "events", event_id, "payload"))


class AsyncRejectedEvents(_Group):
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
    ) -> AsyncPages[types.RejectedEvent, types.RejectedEventList]:
        """List the events that were rejected in the last 7 days, with the reason and without their
        payloads."""
        return AsyncPages(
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


class AsyncUsage(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        tenant_id: Optional[inputs.Id] = None,
        partner_id: Optional[inputs.Text] = None,
        since: Optional[inputs.Time] = None,
        until: Optional[inputs.Time] = None,
    ) -> AsyncPages[types.DailyUsage, types.DailyUsageList]:
        """List events and deliveries by tenant and UTC day, newest first. Days without any are left out."""
        return AsyncPages(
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


class AsyncOwners(_Group):
    async def erase_payloads(
        self,
        tenant: inputs.Id,
        body: Union[types.EraseOwnerPayloadsRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PayloadErasure:
        """Erase the payloads of all events that one owner has now. This cannot be undone."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "payload-erasures"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def get_erasure(self, tenant: inputs.Id, payload_erasure_id: inputs.Id) -> types.PayloadErasure:
        """Read the status of the erasure of an owner's payloads. It is kept for 30 days after its end."""
        return await self._call("GET", ("v1", "tenants", tenant, "payload-erasures", payload_erasure_id))

    async def send(
        self,
        tenant: inputs.Id,
        key: inputs.Id,
        body: Union[types.OwnerEventCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendOwnerEventResult:
        """Append an event of a registered type to an owner of your own."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "owners", key, "events"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def send_batch(
        self,
        tenant: inputs.Id,
        key: inputs.Id,
        body: Union[types.SendOwnerEventsRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendOwnerEventsResult:
        """Append up to 100 events in one commit, in order: all or none."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "owners", key, "events", "batch"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncEventTypes(_Group):
    async def put(
        self,
        name: inputs.Id,
        body: Union[types.EventTypePut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Register or change an event type for every tenant (platform key), a partner's (partner key) or
        one (tenant key). Absent fields stay, and null removes one. Its example must satisfy its schema.
        Send a large schema without indentation, to keep the request within 1 MiB."""
        return await self._call("PUT", ("v1", "event-types", name), body=body)

    async def update(
        self,
        name: inputs.Id,
        body: Union[types.EventTypeUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Change, archive or restore an event type of the calling key's scope. Absent fields stay."""
        return await self._call("PATCH", ("v1", "event-types", name), body=body)

    async def delete(self, name: inputs.Id) -> None:
        """Delete an event type of the calling key's scope. Its events are still delivered."""
        await self._call("DELETE", ("v1", "event-types", name))

    async def get(self, name: inputs.Id) -> types.EventType:
        """Read an event type as the calling key's scope sees it."""
        return await self._call("GET", ("v1", "event-types", name))

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        include_archived: Union[Literal["true", "false"], bool, None] = None,
    ) -> AsyncPages[types.EventType, types.EventTypeList]:
        """List the event types that the calling key's scope sees, by name in descending order."""
        return AsyncPages(
            self._call,
            ("v1", "event-types"),
            query={"limit": limit, "cursor": cursor, "include_archived": include_archived},
        )

    async def put_for_tenant(
        self,
        tenant: inputs.Id,
        name: inputs.Id,
        body: Union[types.EventTypePut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Register or change an event type. Absent fields stay, and null removes one. Its example must
        satisfy its schema."""
        return await self._call("PUT", ("v1", "tenants", tenant, "event-types", name), body=body)

    async def update_for_tenant(
        self,
        tenant: inputs.Id,
        name: inputs.Id,
        body: Union[types.EventTypeUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PutEventTypeResult:
        """Change, archive or restore an event type of the tenant's own. Absent fields stay."""
        return await self._call("PATCH", ("v1", "tenants", tenant, "event-types", name), body=body)

    async def delete_for_tenant(self, tenant: inputs.Id, name: inputs.Id) -> None:
        """Delete an event type of the tenant's own. Its events are still delivered."""
        await self._call("DELETE", ("v1", "tenants", tenant, "event-types", name))

    async def get_for_tenant(self, tenant: inputs.Id, name: inputs.Id) -> types.EventType:
        """Read an event type of the tenant's own."""
        return await self._call("GET", ("v1", "tenants", tenant, "event-types", name))

    def list_for_tenant(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
        include_archived: Union[Literal["true", "false"], bool, None] = None,
    ) -> AsyncPages[types.EventType, types.EventTypeList]:
        """List the tenant's own event types, by name in descending order."""
        return AsyncPages(
            self._call,
            ("v1", "tenants", tenant, "event-types"),
            query={"limit": limit, "cursor": cursor, "include_archived": include_archived},
        )


class AsyncOutboxes(_Group):
    async def put(
        self,
        name: inputs.Id,
        body: Union[types.ReportOutboxRequest, inputs.Model, types.AnyFields],
    ) -> types.ReportOutboxResult:
        """Report the state of an application's outbox. The relay calls this."""
        return await self._call("PUT", ("v1", "outboxes", name), body=body)

    async def delete(self, name: inputs.Id) -> None:
        """Remove an outbox from the list. The application's database is not touched."""
        await self._call("DELETE", ("v1", "outboxes", name))

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.Outbox, types.OutboxList]:
        """List the outboxes in applications' databases, with what waits and what was refused."""
        return AsyncPages(self._call, ("v1", "outboxes"), query={"limit": limit, "cursor": cursor})


class AsyncService(_Group):
    async def get(self) -> types.ServiceIdentity:
        """Identify this service, so that a relay of your own can refuse a copy of another service's table."""
        return await self._call("GET", ("v1", "service"))


class AsyncPlatformEvents(_Group):
    async def create(
        self,
        tenant: inputs.Id,
        body: Union[types.SendPlatformEventRequestMemberInvited, inputs.Model, types.SendPlatformEventRequestMemberJoined, types.SendPlatformEventRequestMemberRoleChanged, types.SendPlatformEventRequestMemberRemoved, types.SendPlatformEventRequestBillingPlanChanged, types.SendPlatformEventRequestBillingPaymentFailed, types.SendPlatformEventRequestBillingLimitReached, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.SendPlatformEventResult:
        """Send an event about a tenant's members or billing. Needs a platform or partner key."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "platform-events"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncAuditEvents(_Group):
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
    ) -> AsyncPages[types.AuditEvent, types.AuditEventList]:
        """List the audit log of the calling key's scope, or of a tenant or partner that it can access."""
        return AsyncPages(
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


class AsyncPortalLinks(_Group):
    async def create(
        self,
        tenant: inputs.Id,
        body: Union[types.PortalLinkCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PortalLink:
        """Create a link that signs one browser in to this tenant's portal, with at most the key's rights.
        An unknown tenant is created, if the key may create tenants."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "portal-links"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncAlertRecipients(_Group):
    async def list(self, webhook_id: inputs.Id) -> types.AlertRecipientList:
        """List the addresses that get e-mail alerts about this endpoint."""
        return await self._call("GET", ("v1", "webhooks", webhook_id, "alert-recipients"))

    async def create(
        self,
        webhook_id: inputs.Id,
        body: Union[types.AlertRecipientCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Add addresses for e-mail alerts about this endpoint. Each must confirm by e-mail first. Deleting
        an endpoint or a tenant deletes its recipients."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "alert-recipients"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def resend(
        self,
        webhook_id: inputs.Id,
        recipient_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Send another confirmation e-mail to a recipient of alerts about this endpoint."""
        return await self._call(
            "POST",
            ("v1", "webhooks", webhook_id, "alert-recipients", recipient_id, "resend"),
            idempotency_key=idempotency_key,
        )

    async def delete(self, webhook_id: inputs.Id, recipient_id: inputs.Id) -> None:
        """Remove a recipient of e-mail alerts about this endpoint."""
        await self._call("DELETE", ("v1", "webhooks", webhook_id, "alert-recipients", recipient_id))

    async def list_for_tenant(self, tenant: inputs.Id) -> types.AlertRecipientList:
        """List the addresses that get e-mail alerts about all endpoints of this tenant."""
        return await self._call("GET", ("v1", "tenants", tenant, "alert-recipients"))

    async def create_for_tenant(
        self,
        tenant: inputs.Id,
        body: Union[types.AlertRecipientCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Add addresses for e-mail alerts about all endpoints of this tenant. Each must confirm by e-mail
        first. Deleting an endpoint or a tenant deletes its recipients."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "alert-recipients"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def resend_for_tenant(
        self,
        tenant: inputs.Id,
        recipient_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AlertRecipientList:
        """Send another confirmation e-mail to a recipient of alerts about all endpoints of this tenant."""
        return await self._call(
            "POST",
            ("v1", "tenants", tenant, "alert-recipients", recipient_id, "resend"),
            idempotency_key=idempotency_key,
        )

    async def delete_for_tenant(self, tenant: inputs.Id, recipient_id: inputs.Id) -> None:
        """Remove a recipient of e-mail alerts about all endpoints of this tenant."""
        await self._call("DELETE", ("v1", "tenants", tenant, "alert-recipients", recipient_id))


class AsyncBranding(_Group):
    async def put(
        self,
        body: Union[types.BrandingPut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.Branding:
        """Set the portal's branding for the platform, or for the calling key's partner. Absent fields
        stay, and null removes one. The first request needs `name`."""
        return await self._call("PUT", ("v1", "branding"), body=body)

    async def get(self) -> types.Branding:
        """Read the portal's branding for the calling key's customers."""
        return await self._call("GET", ("v1", "branding"))

    async def delete(self) -> None:
        """Remove the branding. A partner's customers then see the platform's."""
        await self._call("DELETE", ("v1", "branding"))


class AsyncPayloadVersions(_Group):
    async def put(
        self,
        body: Union[types.PayloadVersionsPut, inputs.Model, types.AnyFields],
    ) -> types.PayloadVersionList:
        """Replace the list of payload versions. A change that would move endpoints to another version gets
        409."""
        return await self._call("PUT", ("v1", "payload-versions"), body=body)

    async def get(self) -> types.PayloadVersionList:
        """Read the payload versions, and how many endpoints are on each."""
        return await self._call("GET", ("v1", "payload-versions"))


class AsyncSources(_Group):
    async def create(
        self,
        tenant: inputs.Id,
        body: Union[types.SourceCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateSourceResult:
        """Create a source: a URL that verifies a provider's webhooks and appends them as the tenant's
        events."""
        return await self._call(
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
    ) -> AsyncPages[types.ListSourcesForTenantItem, types.SourceList]:
        """List a tenant's sources, newest first."""
        return AsyncPages(
            self._call,
            ("v1", "tenants", tenant, "sources"),
            query={"limit": limit, "cursor": cursor},
        )

    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.ListSourcesForTenantItem, types.SourceList]:
        """List the sources of all tenants, newest first."""
        return AsyncPages(self._call, ("v1", "sources"), query={"limit": limit, "cursor": cursor})

    async def get(self, source_id: inputs.Id) -> types.Source:
        """Read a source, with its URL, its status and its last duplicates."""
        return await self._call("GET", ("v1", "sources", source_id))

    async def update(
        self,
        source_id: inputs.Id,
        body: Union[types.SourceUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.CreateSourceResult:
        """Replace a source's secrets or `forward_headers`, or change fields of `custom`. Its endpoints
        follow from their next attempt."""
        return await self._call("PATCH", ("v1", "sources", source_id), body=body)

    async def delete(self, source_id: inputs.Id) -> None:
        """Delete a source that has no endpoints. Its events stay."""
        await self._call("DELETE", ("v1", "sources", source_id))

    async def rotate_url(
        self,
        source_id: inputs.Id,
        body: Union[types.RotateSourceUrlRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ListSourcesForTenantItem:
        """Give a source a new URL."""
        return await self._call(
            "POST",
            ("v1", "sources", source_id, "rotate-url"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncPortalOptions(_Group):
    async def put(
        self,
        body: Union[types.PortalOptionsPut, inputs.Model, types.AnyFields, None] = None,
    ) -> types.PortalOptions:
        """Set what the portal does not offer, for the platform or for the calling key's partner. A list
        that is left out stays."""
        return await self._call("PUT", ("v1", "portal-options"), body=body)

    async def get(self) -> types.PortalOptions:
        """Read what the portal does not offer to the calling key's customers."""
        return await self._call("GET", ("v1", "portal-options"))

    async def delete(self) -> None:
        """Remove the portal options. A partner's customers then get the platform's."""
        await self._call("DELETE", ("v1", "portal-options"))


class AsyncDoctor(_Group):
    async def run(
        self,
        body: Union[types.RunDoctorRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.DoctorReport:
        """Check everything that a delivery needs. It takes a few seconds. Only `deep` changes anything."""
        return await self._call(
            "POST",
            ("v1", "platform", "doctor"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncDeadLetters(_Group):
    def list(
        self,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.DeadLetter, types.DeadLetterList]:
        """List the dead-letter queue: jobs that kept failing inside the service, newest first."""
        return AsyncPages(self._call, ("v1", "platform", "dlq"), query={"limit": limit, "cursor": cursor})

    async def redrive(
        self,
        dead_letter_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.DeadLetter:
        """Redrive a dead letter: queue its job again."""
        return await self._call(
            "POST",
            ("v1", "platform", "dlq", dead_letter_id, "redrive"),
            idempotency_key=idempotency_key,
        )

    async def discard(
        self,
        dead_letter_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.DeadLetter:
        """Delete or rebuild a damaged row, and clear its report."""
        return await self._call(
            "POST",
            ("v1", "platform", "dlq", dead_letter_id, "discard"),
            idempotency_key=idempotency_key,
        )


class AsyncNotificationPreferences(_Group):
    async def put(
        self,
        tenant: inputs.Id,
        user_id: inputs.Id,
        body: Union[types.NotificationPreferencePut, inputs.Model, types.AnyFields],
    ) -> types.NotificationPreference:
        """Set a user's notification preferences: new mail, all of it or what needs a reply."""
        return await self._call(
            "PUT",
            ("v1", "tenants", tenant, "notification-preferences", user_id),
            body=body,
        )

    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.NotificationPreference, types.NotificationPreferenceList]:
        """List notification preferences, newest users first."""
        return AsyncPages(
            self._call,
            ("v1", "tenants", tenant, "notification-preferences"),
            query={"limit": limit, "cursor": cursor},
        )


class AsyncNotifications(_Group):
    def list(
        self,
        tenant: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[types.Notification, types.NotificationList]:
        """List the notifications of new mail as they would be sent, newest first, for 30 days."""
        return AsyncPages(
            self._call,
            ("v1", "tenants", tenant, "notifications"),
            query={"limit": limit, "cursor": cursor},
        )


class AsyncIdentities(_Group):
    async def create(
        self,
        tenant: inputs.Id,
        body: Union[types.IdentityCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateIdentityResult:
        """Create an identity: a mailbox with a sequence of its own. Sends identity.created."""
        return await self._call(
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
    ) -> AsyncPages[types.ListIdentitiesItem, types.IdentityList]:
        """List a tenant's identities, newest first."""
        return AsyncPages(
            self._call,
            ("v1", "tenants", tenant, "identities"),
            query={"limit": limit, "cursor": cursor},
        )

    async def get(self, identity_id: inputs.Id) -> types.Identity:
        """Read an identity with its addresses."""
        return await self._call("GET", ("v1", "identities", identity_id))

    async def update(
        self,
        identity_id: inputs.Id,
        body: Union[types.IdentityUpdate, inputs.Model, types.AnyFields, None] = None,
    ) -> types.CreateIdentityResult:
        """Change an identity. Sends identity.updated with the fields that changed; nothing when none did."""
        return await self._call("PATCH", ("v1", "identities", identity_id), body=body)

    async def delete(self, identity_id: inputs.Id) -> types.DeleteIdentityResult:
        """Delete an identity: starts its erasure, which sends identity.deleted once the mailbox is gone."""
        return await self._call("DELETE", ("v1", "identities", identity_id))

    async def pause(
        self,
        identity_id: inputs.Id,
        body: Union[types.PauseIdentityRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PauseIdentityResult:
        """Pause an identity: it sends no mail. Sends identity.paused."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "pause"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def resume(
        self,
        identity_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ResumeIdentityResult:
        """Resume a paused identity. Sends identity.resumed."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "resume"),
            idempotency_key=idempotency_key,
        )

    async def create_event(
        self,
        identity_id: inputs.Id,
        body: Union[types.CreateIdentityEventRequestIdentityKeyCreated, inputs.Model, types.CreateIdentityEventRequestIdentityKeyRotated, types.CreateIdentityEventRequestIdentityKeyRevoked, types.CreateIdentityEventRequestQuotaWarning, types.CreateIdentityEventRequestVerificationReceived, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateIdentityEventResult:
        """Emit an event of the identity: key changes, quota warnings, verifications seen elsewhere. A
        change that changes nothing sends nothing."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "events"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncAddresses(_Group):
    async def create(
        self,
        identity_id: inputs.Id,
        body: Union[types.AddressCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.Address:
        """Add an address. Sends identity.address_added; it receives mail once it is activated."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def activate(
        self,
        identity_id: inputs.Id,
        address_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ActivateAddressResult:
        """Activate a pending address. Sends identity.address_activated."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses", address_id, "activate"),
            idempotency_key=idempotency_key,
        )

    async def retire(
        self,
        identity_id: inputs.Id,
        address_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.RetireAddressResult:
        """Retire an address that is not the primary one. Sends identity.address_retired."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses", address_id, "retire"),
            idempotency_key=idempotency_key,
        )

    async def promote(
        self,
        identity_id: inputs.Id,
        address_id: inputs.Id,
        body: Union[types.PromoteAddressRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.PromoteAddressResult:
        """Make an active address the primary one. Sends identity.address_promoted."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "addresses", address_id, "promote"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncMessages(_Group):
    async def create(
        self,
        identity_id: inputs.Id,
        body: Union[types.MessageCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateMessageResult:
        """Receive a mail, raw or parsed, or register one to be sent. Sends message.received or
        message.quarantined, or message.suppressed."""
        return await self._call(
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
    ) -> AsyncPages[types.ListMessagesItem, types.MessageList]:
        """List an identity's messages, newest first."""
        return AsyncPages(
            self._call,
            ("v1", "identities", identity_id, "messages"),
            query={"limit": limit, "cursor": cursor},
        )

    async def get(self, identity_id: inputs.Id, message_id: inputs.Id) -> types.Message:
        """Read a message. A quarantined one shows no text."""
        return await self._call("GET", ("v1", "identities", identity_id, "messages", message_id))

    async def release(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        body: Union[types.ReleaseMessageRequest, inputs.Model, types.AnyFields, None] = None,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ReleaseMessageResult:
        """Let a quarantined message into the inbox. Sends message.released."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "release"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def triage(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        body: Union[types.TriageMessageRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.TriageMessageResult:
        """Set a message's triage verdict. Sends message.triaged; nothing when it is the same."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "triage"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def reprocess(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.ReprocessMessageResult:
        """Send a message's message.received again, with reprocessed: true, under the current policy."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "reprocess"),
            idempotency_key=idempotency_key,
        )

    async def add_outcome(
        self,
        identity_id: inputs.Id,
        message_id: inputs.Id,
        body: Union[types.AddMessageOutcomeRequestSent, inputs.Model, types.AddMessageOutcomeRequestDelivered, types.AddMessageOutcomeRequestDeferred, types.AddMessageOutcomeRequestBounced, types.AddMessageOutcomeRequestComplained, types.AddMessageOutcomeRequestRejected, types.AddMessageOutcomeRequestFailed, types.AddMessageOutcomeRequestUncertain, types.AddMessageOutcomeRequestReconciled, types.AddMessageOutcomeRequestSuppressed, types.AddMessageOutcomeRequestCanceled, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.AddMessageOutcomeResult:
        """Record the outcome of an outbound message. Sends the outcome's event, and suppression.created
        after a hard bounce or a complaint."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "messages", message_id, "outcomes"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncSuppressions(_Group):
    async def create(
        self,
        identity_id: inputs.Id,
        body: Union[types.SuppressionCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.Suppression:
        """Suppress an address. Sends suppression.created under a derived id: twice is one event."""
        return await self._call(
            "POST",
            ("v1", "identities", identity_id, "suppressions"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncDomains(_Group):
    async def create(
        self,
        tenant: inputs.Id,
        body: Union[types.DomainCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateDomainResult:
        """Add a domain; it is pending until its checks pass."""
        return await self._call(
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
    ) -> AsyncPages[types.Domain, types.DomainList]:
        """List a tenant's domains, newest first, removed ones included."""
        return AsyncPages(
            self._call,
            ("v1", "tenants", tenant, "domains"),
            query={"limit": limit, "cursor": cursor},
        )

    async def get(self, domain_id: inputs.Id) -> types.Domain:
        """Read a domain."""
        return await self._call("GET", ("v1", "domains", domain_id))

    async def delete(
        self,
        domain_id: inputs.Id,
        *,
        reason: Union[Literal["requested", "evicted"], inputs.Enum, None] = None,
    ) -> types.DeleteDomainResult:
        """Remove a domain and free its name. Only a platform key may say it was evicted."""
        return await self._call("DELETE", ("v1", "domains", domain_id), query={"reason": reason})

    async def check(
        self,
        domain_id: inputs.Id,
        body: Union[types.CheckDomainRequest, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CheckDomainResult:
        """Report what a check of the domain found; the state follows."""
        return await self._call(
            "POST",
            ("v1", "domains", domain_id, "checks"),
            body=body,
            idempotency_key=idempotency_key,
        )


class AsyncErasureRequests(_Group):
    async def create(
        self,
        body: Union[types.ErasureRequestCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateErasureRequestResult:
        """Erase a message, a thread or an identity with the payloads of all events that carry it."""
        return await self._call(
            "POST",
            ("v1", "erasure-requests"),
            body=body,
            idempotency_key=idempotency_key,
        )

    async def get(self, erasure_request_id: inputs.Id) -> types.ErasureRequest:
        """Read an erasure request and, once it is complete, its receipt."""
        return await self._call("GET", ("v1", "erasure-requests", erasure_request_id))


class AsyncExports(_Group):
    async def create(
        self,
        body: Union[types.ExportCreate, inputs.Model, types.AnyFields],
        *,
        idempotency_key: Optional[inputs.Id] = None,
    ) -> types.CreateExportResult:
        """Export the events of a tenant, or of one identity, up to now. Readable for seven days."""
        return await self._call("POST", ("v1", "exports"), body=body, idempotency_key=idempotency_key)

    async def get(self, export_id: inputs.Id) -> types.Export:
        """Read an export's progress."""
        return await self._call("GET", ("v1", "exports", export_id))

    def list_events(
        self,
        export_id: inputs.Id,
        *,
        limit: Optional[int] = None,
        cursor: Optional[inputs.Text] = None,
    ) -> AsyncPages[Any, types.ListExportsEventsResult]:
        """Read an export: the envelopes, newest first. What was erased since is not among them."""
        return AsyncPages(
            self._call,
            ("v1", "exports", export_id, "events"),
            query={"limit": limit, "cursor": cursor},
        )


class AsyncMail:
    """The part for mail platforms."""

    def __init__(self, call: Call) -> None:
        self.notification_preferences = AsyncNotificationPreferences(call)
        self.notifications = AsyncNotifications(call)
        self.identities = AsyncIdentities(call)
        self.addresses = AsyncAddresses(call)
        self.messages = AsyncMessages(call)
        self.suppressions = AsyncSuppressions(call)
        self.domains = AsyncDomains(call)
        self.erasure_requests = AsyncErasureRequests(call)
        self.exports = AsyncExports(call)


class AsyncRoutes:
    """Every route of the API."""

    def __init__(self, call: Call) -> None:
        self.tenants = AsyncTenants(call)
        self.partners = AsyncPartners(call)
        self.keys = AsyncKeys(call)
        self.sign_ins = AsyncSignIns(call)
        self.webhooks = AsyncWebhooks(call)
        self.headers = AsyncHeaders(call)
        self.deliveries = AsyncDeliveries(call)
        self.recoveries = AsyncRecoveries(call)
        self.transformations = AsyncTransformations(call)
        self.events = AsyncEvents(call)
        self.rejected_events = AsyncRejectedEvents(call)
        self.usage = AsyncUsage(call)
        self.owners = AsyncOwners(call)
        self.event_types = AsyncEventTypes(call)
        self.outboxes = AsyncOutboxes(call)
        self.service = AsyncService(call)
        self.platform_events = AsyncPlatformEvents(call)
        self.audit_events = AsyncAuditEvents(call)
        self.portal_links = AsyncPortalLinks(call)
        self.alert_recipients = AsyncAlertRecipients(call)
        self.branding = AsyncBranding(call)
        self.payload_versions = AsyncPayloadVersions(call)
        self.sources = AsyncSources(call)
        self.portal_options = AsyncPortalOptions(call)
        self.doctor = AsyncDoctor(call)
        self.dead_letters = AsyncDeadLetters(call)
        self.mail = AsyncMail(call)
