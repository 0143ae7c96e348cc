/** Every route of the API, by what it is about. Made by `deno task clients` from the route table. */
import type { CallOptions, Id, Pages } from "./service.js";

export interface Routes {
  readonly tenants: {
    /** Create a tenant. A partner key's tenants belong to its partner permanently. */
    create(body: TenantCreate, options?: CallOptions): Promise<TenantCreateAnswer>;
    /** List the tenants that the key can access, newest first. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<Tenant>;
    /** Read a tenant. */
    get(tenant: Id): Promise<Tenant>;
    /** Create or update a tenant by your own id. */
    put(tenant: Id, body?: TenantPut): Promise<TenantPutAnswer>;
    /** Change a tenant's name, metadata or policy. A changed policy sends tenant.policy_updated, and already applies to that event. */
    update(tenant: Id, body?: TenantUpdate): Promise<TenantPutAnswer>;
    /** Delete a tenant with its events, endpoints and keys. It is gone at once and cannot be restored. Its data is removed in the background. */
    delete(tenant: Id): Promise<TenantDeleteAnswer>;
    /** See whether all data of a deleted tenant is removed. */
    getDeletion(deletedTenantId: Id): Promise<TenantDeleteAnswer>;
  };
  readonly partners: {
    /** Create a partner. */
    create(body: PartnerCreate, options?: CallOptions): Promise<Partner>;
    /** List partners, newest first. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<Partner>;
    /** Read a partner. */
    get(partnerId: Id): Promise<Partner>;
    /** Rename, suspend or reactivate a partner. */
    update(partnerId: Id, body?: PartnerUpdate): Promise<Partner>;
  };
  readonly keys: {
    /** Create an API key with at most the calling key's scope and permissions. Its secret is shown once. */
    create(body: KeyCreate, options?: CallOptions): Promise<KeyCreateAnswer>;
    /** List the API keys of the calling key's scope, or of a tenant or partner that it can access. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** The tenant's id (`ten_…`), or your own id of it. */
      tenant_id?: Id;
      partner_id?: string;
      /** Also list the keys of all partners and tenants. Needs a platform key. */
      all_scopes?: "true" | "false" | boolean;
    }): Pages<Key>;
    /** Read a key. */
    get(keyId: Id): Promise<Key>;
    /** Revoke an API key. It stays in the list, with the time of revocation. */
    delete(keyId: Id): Promise<void>;
    /** Rotate an API key. The old one stays valid for the overlap. */
    rotate(keyId: Id, body?: KeyRotate, options?: CallOptions): Promise<KeyCreateAnswer>;
  };
  readonly signIns: {
    /** List the people who recently signed in to the console, and the platform keys that are signed in. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<SignIn>;
    /** End all console sessions of a person or a platform key. A person's portal links end, too. */
    delete(operatorId: Id): Promise<void>;
  };
  readonly webhooks: {
    /** Create an endpoint for one customer. It receives only this tenant's events. A key that lists `tenants:create` creates an unknown tenant. */
    create(tenant: Id, body: WebhookCreate, options?: CallOptions): Promise<WebhookCreateAnswer>;
    /** List a tenant's endpoints, newest first. */
    list(tenant: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** Only the endpoint with this `external_id`, `svix_id` or id. */
      external_id?: Id;
      /** Only endpoints whose last attempt or transformation failed, that are degraded, or that the service disabled. The newest incident comes first. */
      failing?: "true" | "false" | boolean;
      /** Only the endpoints of the incidents that `GET /v1/status` lists. The newest incident comes first. */
      incident?: "true" | "false" | boolean;
      /** Only endpoints with this `status`. With `new`, `healthy` or `paused`, a page may be short or empty and still have a `next_cursor`. With the others, the newest incident comes first. */
      status?: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
      /** Only endpoints on this version. A page may then be short or empty and still have a `next_cursor`. */
      payload_version?: string;
    }): Pages<Webhook>;
    /** Create an endpoint that receives all events of the calling key's scope: of its own tenant with a tenant key, of all the partner's tenants with a partner key, and of every tenant with a platform key, future ones included. For one customer's URL with a wider key use `POST /v1/tenants/{tenant_id}/webhooks`. */
    createForAll(body: WebhookCreate, options?: CallOptions): Promise<WebhookCreateAnswer>;
    /** List the endpoints of the calling key's own scope, newest first. With `include_tenants=true` it lists your customers' endpoints too. */
    listForAll(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** Only the endpoint with this `external_id`, `svix_id` or id. */
      external_id?: Id;
      /** Only endpoints whose last attempt or transformation failed, that are degraded, or that the service disabled. The newest incident comes first. */
      failing?: "true" | "false" | boolean;
      /** Only the endpoints of the incidents that `GET /v1/status` lists. The newest incident comes first. */
      incident?: "true" | "false" | boolean;
      /** Only endpoints with this `status`. With `new`, `healthy` or `paused`, a page may be short or empty and still have a `next_cursor`. With the others, the newest incident comes first. */
      status?: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
      /** Only endpoints on this version. A page may then be short or empty and still have a `next_cursor`. */
      payload_version?: string;
      /** Also list the endpoints of every tenant and partner that the key can access. A page may then be short or empty and still have a `next_cursor`. */
      include_tenants?: "true" | "false" | boolean;
    }): Pages<WebhookListForAllItem>;
    /** Read an endpoint. */
    get(webhookId: Id): Promise<Webhook>;
    /** Update, pause or resume an endpoint. Enabling resets its failures and its reason. Anything but `paused` and `enabled: true` needs `webhooks:manage`. */
    update(webhookId: Id, body?: WebhookUpdate): Promise<WebhookUpdateAnswer>;
    /** Delete an endpoint. What is pending for it is dropped; its log stays readable. */
    delete(webhookId: Id): Promise<void>;
    /** Rotate the signing secret. Requests are also signed with the old one during the overlap. */
    rotateSecret(
      webhookId: Id,
      body?: WebhookRotateSecret,
      options?: CallOptions,
    ): Promise<WebhookRotateSecretAnswer>;
    /** Send a verification challenge now. An unverified endpoint that passes gets its waiting events. */
    verify(webhookId: Id, options?: CallOptions): Promise<WebhookVerifyAnswer>;
    /** Read the signing secret, if the tenant's policy has readable_secrets. Each read is audited. */
    secret(webhookId: Id): Promise<WebhookSecretAnswer>;
    /** Read the current incidents and the backlog of all endpoints that the key can access. */
    status(query?: {
      /** The tenant's id (`ten_…`), or your own id of it. */
      tenant_id?: Id;
      /** The page size. Default: 1000. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Promise<WebhookStatusAnswer>;
    /** Read why an endpoint's deliveries fail, and which change came before that. */
    incident(webhookId: Id): Promise<WebhookIncidentAnswer>;
    /** Replay events, by their ids or by a time range of occurred_at. */
    replay(webhookId: Id, body: WebhookReplay, options?: CallOptions): Promise<WebhookReplayAnswer>;
    /** Cancel an endpoint's pending deliveries, by event ids, types and a time range of occurred_at. */
    cancel(webhookId: Id, body?: WebhookCancel, options?: CallOptions): Promise<WebhookCancelAnswer>;
    /** Send a test event now, also to a disabled endpoint, and return its attempt. */
    test(webhookId: Id, body?: WebhookTest, options?: CallOptions): Promise<WebhookTestAnswer>;
    /** Resend an endpoint's undelivered events, or those selected by id, status, type and time. */
    resend(webhookId: Id, body?: WebhookResend, options?: CallOptions): Promise<WebhookResendAnswer>;
    /** Read the progress of a resend that was started with `track`. */
    getResend(webhookId: Id, resendId: Id): Promise<WebhookGetResendAnswer>;
    /** Retry every delivery that waits in backoff now, without using up its scheduled attempts. */
    retryNow(webhookId: Id, options?: CallOptions): Promise<WebhookRetryNowAnswer>;
    /** Read which owners wait at an ordered endpoint, and for which events. */
    order(webhookId: Id): Promise<WebhookOrderAnswer>;
    /** Skip one event at an ordered endpoint, so that its owner's later events are sent. It can be replayed. */
    skip(webhookId: Id, body: WebhookSkip, options?: CallOptions): Promise<WebhookSkipAnswer>;
    /** List the audit log of one endpoint, without saves that changed nothing. The names of its actors need audit:read. */
    history(webhookId: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<WebhookHistoryItem>;
  };
  readonly headers: {
    /** Read the header values, if the tenant's policy has readable_secrets. Each read is audited. */
    list(webhookId: Id): Promise<Header>;
  };
  readonly deliveries: {
    /** List an endpoint's attempts, newest first, also after it was deleted. A first attempt within 3 seconds of its event is sorted by the event's time. */
    list(webhookId: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** Only attempts with this status. `dead`: the attempt failed, and no retry was left. */
      status?: "succeeded" | "failed" | "dead" | "skipped";
      event_type?: string;
      event_id?: Id;
      /** From this time on. A date alone means 00:00 UTC. */
      after?: string | Date;
      /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
      before?: string | Date;
    }): Pages<DeliveryListItem>;
    /** Read one attempt, with its request and response. */
    get(webhookId: Id, deliveryId: Id): Promise<Delivery>;
    /** Resend the event of an attempt, as a replay. */
    redeliver(webhookId: Id, deliveryId: Id, options?: CallOptions): Promise<DeliveryRedeliverAnswer>;
  };
  readonly recoveries: {
    /** Start a recovery: resend every event that an endpoint has not received, oldest first. */
    create(webhookId: Id, body?: RecoveryCreate, options?: CallOptions): Promise<RecoveryCreateAnswer>;
    /** List an endpoint's recoveries, newest first. */
    list(webhookId: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<Recovery>;
    /** Read a recovery's progress. */
    get(webhookId: Id, recoveryId: Id): Promise<Recovery>;
    /** Pause, resume (`running`) or cancel a recovery. What it has queued is still sent. */
    update(webhookId: Id, recoveryId: Id, body: RecoveryUpdate): Promise<Recovery>;
  };
  readonly transformations: {
    /** Read an endpoint's transformation: its versions, who made each, and what waits for it. */
    get(webhookId: Id): Promise<Transformation>;
    /** Set an endpoint's transformation, as a new version. Events that waited for it are retried, even if the code is the same. */
    put(webhookId: Id, body: TransformationPut): Promise<TransformationPutAnswer>;
    /** Remove an endpoint's transformation. Events that waited for it are sent as they are. */
    delete(webhookId: Id): Promise<void>;
    /** Run code on up to five events, and send nothing: the two oldest on which the saved code has failed, then the newest. The key needs events:read, too. */
    tryOut(
      webhookId: Id,
      body: TransformationPut,
      options?: CallOptions,
    ): Promise<TransformationTryOutAnswer>;
  };
  readonly events: {
    /** Send an event. */
    create(body: EventCreate, options?: CallOptions): Promise<EventCreateAnswer>;
    /** Search events by owner, id, tenant, type or payload text, or list the newest, with their delivery status. */
    search(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** An owner, an event's id (ours or your own), a tenant's id or slug, an event type, or words in the payload. */
      q?: string;
      /** How `q` is used. `id`: as an exact id, by index. `text`: as words, by a scan; a number alone also matches inside longer ones. `auto` (default): as an id, and as words if no event has that id or if it is a number. */
      match?: "auto" | "id" | "text";
      type?: string;
      identity_id?: string;
      owner_id?: Id;
      /** Only events that have this channel. */
      channel?: Id;
      /** Only events with this `delivery.status`. `undelivered`: `failed`, `missed`, `retrying` or `waiting`. `failed_or_missed`: those that only a resend delivers. */
      delivery_status?:
        | "undelivered"
        | "failed_or_missed"
        | "failed"
        | "missed"
        | "retrying"
        | "waiting"
        | "succeeded"
        | "cancelled"
        | "skipped";
      /** From this time on. A date alone means 00:00 UTC. */
      since?: string | Date;
      /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
      until?: string | Date;
      /** The tenant's id (`ten_…`), or your own id of it. */
      tenant_id?: Id;
      partner_id?: string;
    }): Pages<EventSearchItem>;
    /** Send up to 1000 events of any tenants and owners. The response has a result for each, in the same order. */
    createBatch(body: EventCreateBatch, options?: CallOptions): Promise<EventCreateBatchAnswer>;
    /** Read an event's envelope: the bytes that are sent, unless an endpoint's `body` or code changes them. The header `event-id` has its producer's id, percent-encoded. */
    get(eventId: Id): Promise<Event>;
    /** Read an event's envelope as an endpoint on this payload version gets it. */
    getVersion(eventId: Id, payloadVersion: Id): Promise<Event>;
    /** List a tenant's events, newest first. An identity-level key sees its identity's alone. With `q` or `delivery_status` it searches and responds as `GET /v1/events` does. An event can appear after newer ones, so overlap each poll by 5 minutes and deduplicate by `id`. */
    list(tenant: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** An owner, an event's id (ours or your own), a tenant's id or slug, an event type, or words in the payload. */
      q?: string;
      /** How `q` is used. `id`: as an exact id, by index. `text`: as words, by a scan; a number alone also matches inside longer ones. `auto` (default): as an id, and as words if no event has that id or if it is a number. */
      match?: "auto" | "id" | "text";
      type?: string;
      identity_id?: string;
      owner_id?: Id;
      /** Only events that have this channel. */
      channel?: Id;
      /** Only events with this `delivery.status`. `undelivered`: `failed`, `missed`, `retrying` or `waiting`. `failed_or_missed`: those that only a resend delivers. */
      delivery_status?:
        | "undelivered"
        | "failed_or_missed"
        | "failed"
        | "missed"
        | "retrying"
        | "waiting"
        | "succeeded"
        | "cancelled"
        | "skipped";
      /** From this time on. A date alone means 00:00 UTC. */
      since?: string | Date;
      /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
      until?: string | Date;
      event_id?: Id;
    }): Pages<EventListItem>;
    /** Long-poll for up to 25 s for a tenant's new events. Each is returned as the request that an endpoint would get, signed with a secret that is fixed for this key. */
    listen(query?: {
      /** The tenant. Optional for a tenant-level key, and for a source that was created without one. */
      tenant_id?: Id;
      /** The `after` of the previous response. Without it the response comes at once, with the current position. */
      after?: string;
      /** Comma-separated event types, as an endpoint has them. Default: all. */
      events?: string | readonly Id[];
      /** Comma-separated channels, as an endpoint has them. Default: any or none. */
      channels?: Id | readonly Id[];
      /** As an endpoint has it. Default: what a new endpoint of the tenant gets. */
      body?: "envelope" | "data";
      /** As an endpoint has it. Default: what a new endpoint of the tenant gets. */
      svix_headers?: "true" | "false" | boolean;
      /** As an endpoint has it. Default: the last. */
      payload_version?: string;
      /** As an endpoint has it, except that `signing_secret` replaces the provider's secret. */
      source?: string;
      /** The URL to which you hand the requests on. Only a provider that signs the URL needs it. */
      target?: string;
      /** The `id` or `event_id` of a past event, in place of `after`. The response comes at once, with that event's request and the current position. No endpoint gets the event again. */
      replay?: string;
    }): Promise<EventListenAnswer>;
    /** Explain an event: which endpoints receive it and why others do not, its attempts, what comes next. */
    trace(eventId: Id): Promise<EventTraceAnswer>;
    /** Erase an event's payload, its transformation outputs and its stored responses. This cannot be undone. Its ids, type, owner and attempts stay, and its pending deliveries end. */
    erasePayload(eventId: Id): Promise<void>;
  };
  readonly rejectedEvents: {
    /** List the events that were rejected in the last 7 days, with the reason and without their payloads. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** The tenant's id (`ten_…`), or your own id of it. */
      tenant_id?: Id;
      partner_id?: string;
      type?: string;
      /** Words that must all occur in an entry's ids, type, field or reason. */
      q?: string;
      /** From this time on. A date alone means 00:00 UTC. */
      since?: string | Date;
      /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
      until?: string | Date;
    }): Pages<RejectedEvent>;
  };
  readonly usage: {
    /** List events and deliveries by tenant and UTC day, newest first. Days without any are left out. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** The tenant's id (`ten_…`), or your own id of it. */
      tenant_id?: Id;
      partner_id?: string;
      /** The first day, at most 400 days ago. By default the range has 30 days. */
      since?: string;
      /** The day after the last one. By default the range ends with today. The same date as `since` selects that day. */
      until?: string;
    }): Pages<Usage>;
  };
  readonly owners: {
    /** Erase the payloads of all events that one owner has now. This cannot be undone. */
    erasePayloads(tenant: Id, body: OwnerErasePayloads, options?: CallOptions): Promise<Owner>;
    /** Read the status of the erasure of an owner's payloads. It is kept for 30 days after its end. */
    getErasure(tenant: Id, payloadErasureId: Id): Promise<Owner>;
    /** Append an event of a registered type to an owner of your own. */
    send(tenant: Id, key: Id, body: OwnerSend, options?: CallOptions): Promise<OwnerSendAnswer>;
    /** Append up to 100 events in one commit, in order: all or none. */
    sendBatch(
      tenant: Id,
      key: Id,
      body: OwnerSendBatch,
      options?: CallOptions,
    ): Promise<OwnerSendBatchAnswer>;
  };
  readonly eventTypes: {
    /** Register or change an event type for every tenant (platform key), a partner's (partner key) or one (tenant key). Absent fields stay, and null removes one. Its example must satisfy its schema. Send a large schema without indentation, to keep the request within 1 MiB. */
    put(name: Id, body?: EventTypePut): Promise<EventTypePutAnswer>;
    /** Change, archive or restore an event type of the calling key's scope. Absent fields stay. */
    update(name: Id, body?: EventTypePut): Promise<EventTypePutAnswer>;
    /** Delete an event type of the calling key's scope. Its events are still delivered. */
    delete(name: Id): Promise<void>;
    /** Read an event type as the calling key's scope sees it. */
    get(name: Id): Promise<EventType>;
    /** List the event types that the calling key's scope sees, by name in descending order. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** Also list archived types. */
      include_archived?: "true" | "false" | boolean;
    }): Pages<EventType>;
    /** Register or change an event type. Absent fields stay, and null removes one. Its example must satisfy its schema. */
    putForTenant(tenant: Id, name: Id, body?: EventTypePut): Promise<EventTypePutAnswer>;
    /** Change, archive or restore an event type of the tenant's own. Absent fields stay. */
    updateForTenant(tenant: Id, name: Id, body?: EventTypePut): Promise<EventTypePutAnswer>;
    /** Delete an event type of the tenant's own. Its events are still delivered. */
    deleteForTenant(tenant: Id, name: Id): Promise<void>;
    /** Read an event type of the tenant's own. */
    getForTenant(tenant: Id, name: Id): Promise<EventType>;
    /** List the tenant's own event types, by name in descending order. */
    listForTenant(tenant: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** Also list archived types. */
      include_archived?: "true" | "false" | boolean;
    }): Pages<EventType>;
  };
  readonly outboxes: {
    /** Report the state of an application's outbox. The relay calls this. */
    put(name: Id, body: OutboxPut): Promise<Outbox>;
    /** Remove an outbox from the list. The application's database is not touched. */
    delete(name: Id): Promise<void>;
    /** List the outboxes in applications' databases, with what waits and what was refused. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<OutboxListItem>;
  };
  readonly service: {
    /** Identify this service, so that a relay of your own can refuse a copy of another service's table. */
    get(): Promise<Service>;
  };
  readonly platformEvents: {
    /** Send an event about a tenant's members or billing. Needs a platform or partner key. */
    create(tenant: Id, body: PlatformEventCreate, options?: CallOptions): Promise<PlatformEvent>;
  };
  readonly auditEvents: {
    /** List the audit log of the calling key's scope, or of a tenant or partner that it can access. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
      /** The tenant's id (`ten_…`), or your own id of it. */
      tenant_id?: Id;
      partner_id?: string;
      /** Only this action, such as `key.created`. */
      action?: string;
      /** `exclude` leaves out `portal_link.created` and `portal_link.used`, which each view of a portal adds. */
      portal_links?: "include" | "exclude";
      /** From this time on. A date alone means 00:00 UTC. */
      since?: string | Date;
      /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
      until?: string | Date;
      webhook_id?: string;
      /** The id, e-mail address or name of the actor, or of whoever created their portal link. */
      actor?: string;
    }): Pages<AuditEvent>;
  };
  readonly portalLinks: {
    /** Create a link that signs one browser in to this tenant's portal, with at most the key's rights. An unknown tenant is created, if the key may create tenants. */
    create(tenant: Id, body: PortalLinkCreate, options?: CallOptions): Promise<PortalLink>;
  };
  readonly alertRecipients: {
    /** List the addresses that get e-mail alerts about this endpoint. */
    list(webhookId: Id): Promise<AlertRecipient>;
    /** Add addresses for e-mail alerts about this endpoint. Each must confirm by e-mail first. Deleting an endpoint or a tenant deletes its recipients. */
    create(webhookId: Id, body: AlertRecipientCreate, options?: CallOptions): Promise<AlertRecipient>;
    /** Send another confirmation e-mail to a recipient of alerts about this endpoint. */
    resend(webhookId: Id, recipientId: Id, options?: CallOptions): Promise<AlertRecipient>;
    /** Remove a recipient of e-mail alerts about this endpoint. */
    delete(webhookId: Id, recipientId: Id): Promise<void>;
    /** List the addresses that get e-mail alerts about all endpoints of this tenant. */
    listForTenant(tenant: Id): Promise<AlertRecipient>;
    /** Add addresses for e-mail alerts about all endpoints of this tenant. Each must confirm by e-mail first. Deleting an endpoint or a tenant deletes its recipients. */
    createForTenant(tenant: Id, body: AlertRecipientCreate, options?: CallOptions): Promise<AlertRecipient>;
    /** Send another confirmation e-mail to a recipient of alerts about all endpoints of this tenant. */
    resendForTenant(tenant: Id, recipientId: Id, options?: CallOptions): Promise<AlertRecipient>;
    /** Remove a recipient of e-mail alerts about all endpoints of this tenant. */
    deleteForTenant(tenant: Id, recipientId: Id): Promise<void>;
  };
  readonly branding: {
    /** Set the portal's branding for the platform, or for the calling key's partner. Absent fields stay, and null removes one. The first request needs `name`. */
    put(body?: BrandingPut): Promise<Branding>;
    /** Read the portal's branding for the calling key's customers. */
    get(): Promise<Branding>;
    /** Remove the branding. A partner's customers then see the platform's. */
    delete(): Promise<void>;
  };
  readonly payloadVersions: {
    /** Replace the list of payload versions. A change that would move endpoints to another version gets 409. */
    put(body: PayloadVersionPut): Promise<PayloadVersion>;
    /** Read the payload versions, and how many endpoints are on each. */
    get(): Promise<PayloadVersion>;
  };
  readonly sources: {
    /** Create a source: a URL that verifies a provider's webhooks and appends them as the tenant's events. */
    create(tenant: Id, body: SourceCreate, options?: CallOptions): Promise<SourceCreateAnswer>;
    /** List a tenant's sources, newest first. */
    listForTenant(tenant: Id, query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<SourceListForTenantItem>;
    /** List the sources of all tenants, newest first. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<SourceListForTenantItem>;
    /** Read a source, with its URL, its status and its last duplicates. */
    get(sourceId: Id): Promise<Source>;
    /** Replace a source's secrets or `forward_headers`, or change fields of `custom`. Its endpoints follow from their next attempt. */
    update(sourceId: Id, body?: SourceUpdate): Promise<SourceCreateAnswer>;
    /** Delete a source that has no endpoints. Its events stay. */
    delete(sourceId: Id): Promise<void>;
    /** Give a source a new URL. */
    rotateUrl(sourceId: Id, body?: SourceRotateUrl, options?: CallOptions): Promise<SourceListForTenantItem>;
  };
  readonly portalOptions: {
    /** Set what the portal does not offer, for the platform or for the calling key's partner. A list that is left out stays. */
    put(body?: PortalOptionPut): Promise<PortalOption>;
    /** Read what the portal does not offer to the calling key's customers. */
    get(): Promise<PortalOption>;
    /** Remove the portal options. A partner's customers then get the platform's. */
    delete(): Promise<void>;
  };
  readonly doctor: {
    /** Check everything that a delivery needs. It takes a few seconds. Only `deep` changes anything. */
    run(body?: DoctorRun, options?: CallOptions): Promise<Doctor>;
  };
  readonly deadLetters: {
    /** List the dead-letter queue: jobs that kept failing inside the service, newest first. */
    list(query?: {
      /** The page size. Default: 25. */
      limit?: number;
      /** The `next_cursor` of the previous page. */
      cursor?: string;
    }): Pages<DeadLetter>;
    /** Redrive a dead letter: queue its job again. */
    redrive(deadLetterId: Id, options?: CallOptions): Promise<DeadLetter>;
    /** Delete or rebuild a damaged row, and clear its report. */
    discard(deadLetterId: Id, options?: CallOptions): Promise<DeadLetter>;
  };
  /** The part for mail platforms. */
  readonly mail: {
    readonly notificationPreferences: {
      /** Set a user's notification preferences: new mail, all of it or what needs a reply. */
      put(tenant: Id, userId: Id, body: NotificationPreferencePut): Promise<NotificationPreference>;
      /** List notification preferences, newest users first. */
      list(tenant: Id, query?: {
        /** The page size. Default: 25. */
        limit?: number;
        /** The `next_cursor` of the previous page. */
        cursor?: string;
      }): Pages<NotificationPreference>;
    };
    readonly notifications: {
      /** List the notifications of new mail as they would be sent, newest first, for 30 days. */
      list(tenant: Id, query?: {
        /** The page size. Default: 25. */
        limit?: number;
        /** The `next_cursor` of the previous page. */
        cursor?: string;
      }): Pages<Notification>;
    };
    readonly identities: {
      /** Create an identity: a mailbox with a sequence of its own. Sends identity.created. */
      create(tenant: Id, body: IdentityCreate, options?: CallOptions): Promise<IdentityCreateAnswer>;
      /** List a tenant's identities, newest first. */
      list(tenant: Id, query?: {
        /** The page size. Default: 25. */
        limit?: number;
        /** The `next_cursor` of the previous page. */
        cursor?: string;
      }): Pages<IdentityListItem>;
      /** Read an identity with its addresses. */
      get(identityId: Id): Promise<Identity>;
      /** Change an identity. Sends identity.updated with the fields that changed; nothing when none did. */
      update(identityId: Id, body?: IdentityUpdate): Promise<IdentityCreateAnswer>;
      /** Delete an identity: starts its erasure, which sends identity.deleted once the mailbox is gone. */
      delete(identityId: Id): Promise<IdentityDeleteAnswer>;
      /** Pause an identity: it sends no mail. Sends identity.paused. */
      pause(identityId: Id, body?: IdentityPause, options?: CallOptions): Promise<IdentityCreateAnswer>;
      /** Resume a paused identity. Sends identity.resumed. */
      resume(identityId: Id, options?: CallOptions): Promise<IdentityCreateAnswer>;
      /** Emit an event of the identity: key changes, quota warnings, verifications seen elsewhere. A change that changes nothing sends nothing. */
      createEvent(
        identityId: Id,
        body: IdentityCreateEvent,
        options?: CallOptions,
      ): Promise<IdentityCreateEventAnswer>;
    };
    readonly addresses: {
      /** Add an address. Sends identity.address_added; it receives mail once it is activated. */
      create(identityId: Id, body: AddressCreate, options?: CallOptions): Promise<Address>;
      /** Activate a pending address. Sends identity.address_activated. */
      activate(identityId: Id, addressId: Id, options?: CallOptions): Promise<Address>;
      /** Retire an address that is not the primary one. Sends identity.address_retired. */
      retire(identityId: Id, addressId: Id, options?: CallOptions): Promise<Address>;
      /** Make an active address the primary one. Sends identity.address_promoted. */
      promote(identityId: Id, addressId: Id, body?: AddressPromote, options?: CallOptions): Promise<Address>;
    };
    readonly messages: {
      /** Receive a mail, raw or parsed, or register one to be sent. Sends message.received or message.quarantined, or message.suppressed. */
      create(identityId: Id, body: MessageCreate, options?: CallOptions): Promise<MessageCreateAnswer>;
      /** List an identity's messages, newest first. */
      list(identityId: Id, query?: {
        /** The page size. Default: 25. */
        limit?: number;
        /** The `next_cursor` of the previous page. */
        cursor?: string;
      }): Pages<MessageListItem>;
      /** Read a message. A quarantined one shows no text. */
      get(identityId: Id, messageId: Id): Promise<Message>;
      /** Let a quarantined message into the inbox. Sends message.released. */
      release(
        identityId: Id,
        messageId: Id,
        body?: MessageRelease,
        options?: CallOptions,
      ): Promise<MessageReleaseAnswer>;
      /** Set a message's triage verdict. Sends message.triaged; nothing when it is the same. */
      triage(
        identityId: Id,
        messageId: Id,
        body: MessageTriage,
        options?: CallOptions,
      ): Promise<MessageReleaseAnswer>;
      /** Send a message's message.received again, with reprocessed: true, under the current policy. */
      reprocess(identityId: Id, messageId: Id, options?: CallOptions): Promise<MessageReleaseAnswer>;
      /** Record the outcome of an outbound message. Sends the outcome's event, and suppression.created after a hard bounce or a complaint. */
      addOutcome(
        identityId: Id,
        messageId: Id,
        body: MessageAddOutcome,
        options?: CallOptions,
      ): Promise<MessageCreateAnswer>;
    };
    readonly suppressions: {
      /** Suppress an address. Sends suppression.created under a derived id: twice is one event. */
      create(identityId: Id, body: SuppressionCreate, options?: CallOptions): Promise<Suppression>;
    };
    readonly domains: {
      /** Add a domain; it is pending until its checks pass. */
      create(tenant: Id, body: DomainCreate, options?: CallOptions): Promise<DomainCreateAnswer>;
      /** List a tenant's domains, newest first, removed ones included. */
      list(tenant: Id, query?: {
        /** The page size. Default: 25. */
        limit?: number;
        /** The `next_cursor` of the previous page. */
        cursor?: string;
      }): Pages<Domain>;
      /** Read a domain. */
      get(domainId: Id): Promise<Domain>;
      /** Remove a domain and free its name. Only a platform key may say it was evicted. */
      delete(domainId: Id, query?: {
        reason?: "requested" | "evicted";
      }): Promise<DomainCreateAnswer>;
      /** Report what a check of the domain found; the state follows. */
      check(domainId: Id, body: DomainCheck, options?: CallOptions): Promise<DomainCreateAnswer>;
    };
    readonly erasureRequests: {
      /** Erase a message, a thread or an identity with the payloads of all events that carry it. */
      create(body: ErasureRequestCreate, options?: CallOptions): Promise<ErasureRequestCreateAnswer>;
      /** Read an erasure request and, once it is complete, its receipt. */
      get(erasureRequestId: Id): Promise<ErasureRequest>;
    };
    readonly exports: {
      /** Export the events of a tenant, or of one identity, up to now. Readable for seven days. */
      create(body: ExportCreate, options?: CallOptions): Promise<ExportCreateAnswer>;
      /** Read an export's progress. */
      get(exportId: Id): Promise<Export>;
      /** Read an export: the envelopes, newest first. What was erased since is not among them. */
      listEvents(exportId: Id, query?: {
        /** The page size. Default: 25. */
        limit?: number;
        /** The `next_cursor` of the previous page. */
        cursor?: string;
      }): Pages<unknown>;
    };
  };
}

export type Tenant = {
  id: string;
  /** Your own id of the tenant. */
  external_id: string | null;
  partner_id: string | null;
  /** A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id. */
  slug: string;
  name: string;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The Svix organization that its import named, if any. */
  svix_organization?: string;
  metadata: Record<string, string>;
  policy: {
    webhook_text_bytes: number;
    retention: {
      events_days: number;
    };
    events_per_second: number | null;
    event_bytes_per_second: number | null;
    storage_quota_bytes: number | null;
    max_endpoints: number | null;
    keep_answers: boolean;
    readable_secrets: boolean;
    require_verification: boolean;
    internal_targets: boolean;
    endpoint_defaults: {
      body: "envelope" | "data";
      svix_headers: boolean;
    };
    endpoint_events: boolean;
    endpoint_max_per_second: number | null;
    delivery_rules: "standard" | "svix";
    unknown_types: "refuse" | "register" | null;
  };
  storage: {
    /** The storage that the tenant's events and event types use. It may be a few minutes old. */
    bytes: number;
    /** Null: none. */
    quota_bytes: number | null;
    /** New events are refused now, with `storage_full`. */
    full: boolean;
  };
  created_at: string;
  updated_at: string;
};

export type Partner = {
  id: string;
  name: string;
  status: "active" | "suspended";
  created_at: string;
  updated_at: string;
};

export type Key = {
  id: string;
  name: string;
  level: "platform" | "partner" | "tenant" | "identity";
  partner_id: string | null;
  tenant_id: string | null;
  identity_id: string | null;
  permissions: Array<
    | "webhooks:read"
    | "webhooks:operate"
    | "webhooks:manage"
    | "events:read"
    | "events:send"
    | "events:write"
    | "tenants:read"
    | "tenants:create"
    | "tenants:manage"
    | "partners:read"
    | "partners:manage"
    | "keys:manage"
    | "erasure:manage"
    | "audit:read"
    | "platform:read"
    | "platform:ops"
  >;
  /** The role that has exactly these rights, if one has. */
  role: "viewer" | "support" | "admin" | null;
  expires_at: string | null;
  revoked_at: string | null;
  /** Null if the creator was not recorded. */
  created_by: {
    type: "person" | "key" | "portal" | "command" | "outbox" | "service";
    /** For `portal`: the application's own id of its user. */
    id: string | null;
    /** Null: unknown, or hidden from the calling key. */
    name: string | null;
    email: string | null;
    /** Of a key. */
    level: "platform" | "partner" | "tenant" | "identity" | null;
    /** For `portal`: who created the link. */
    link_created_by?: {
      type: "person" | "key" | "portal" | "command" | "outbox" | "service";
      /** For `portal`: the application's own id of its user. */
      id: string | null;
      /** Null: unknown, or hidden from the calling key. */
      name: string | null;
      email: string | null;
      /** Of a key. */
      level: "platform" | "partner" | "tenant" | "identity" | null;
    };
  } | null;
  created_at: string;
};

export type Webhook = {
  id: string;
  scope: "tenant" | "partner" | "platform";
  tenant_id: string | null;
  partner_id: string | null;
  /** Your own id of the endpoint. */
  external_id: string | null;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The `version` that Svix's API shows. */
  svix_version: number;
  metadata: Record<string, string>;
  /** A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`. */
  url: string;
  integration: "slack" | "teams" | "discord" | null;
  /** Without its credentials. Null: deliveries go to `url`. */
  destination: {
    kind: "sqs";
    queue_url: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "sns";
    topic_arn: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "eventbridge";
    event_bus_name: string | null;
    source: string | null;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "s3";
    bucket: string;
    prefix: string | null;
    path_style: boolean | null;
    region: string | null;
    endpoint_url: string | null;
  } | null;
  events: Array<string>;
  identity_ids: Array<string> | null;
  channels: Array<string> | null;
  filter: Record<string, unknown> | null;
  description: string | null;
  max_per_second: number | null;
  ordering: "owner" | null;
  on_dead: "continue" | "stop" | null;
  /** The endpoint's own retry schedule. Null: the service's. */
  retry_schedule: Array<number> | null;
  /** The endpoint's own timeout. Null: the default. */
  timeout_seconds: number | null;
  /** Statuses that count as delivered, like 2xx. */
  success_statuses: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up: boolean;
  /** The effective backoff schedule: seconds from each failed attempt to the next. */
  effective_retry_schedule: Array<number>;
  /** The effective timeout. */
  effective_timeout_seconds: number;
  /** The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none. */
  effective_max_per_second: number | null;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification: boolean;
  /** Null without `require_verification`. */
  verification: {
    /** Null: the endpoint is paused until it passes. */
    verified_at: string | null;
    /** Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code. */
    failure: {
      at: string;
      error: string;
      http_status: number | null;
      explanation: string;
    } | null;
  } | null;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses: boolean;
  /** Names only: every value is `***`. */
  headers: Record<string, string>;
  /** Names that an earlier release stored and that are refused now. Absent when there is none. */
  headers_not_sent?: Array<string>;
  signature_versions: Array<"v1" | "v1a" | "v2a">;
  /** `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them. */
  public_key: string | null;
  legacy_signature: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
  } | null;
  /** Without its secrets. */
  auth: {
    type: "basic";
    /** `***` where it is the secret: an API key without a password. */
    username: string;
  } | {
    type: "bearer";
  } | {
    type: "oauth2";
    /** The values of its query are `***` for a key that may only read. */
    token_url: string;
    client_id: string;
    scopes: Array<string>;
    audience: string | null;
    /** Present only if the client certificate takes the secret's place. */
    client_secret?: null;
    /** Values are `***`, except that of `resource`. Absent: there are none. */
    extra_params?: Record<string, string | Array<string>>;
  } | null;
  /** The key is never shown. */
  tls: {
    client_certificate: {
      subject: string;
      issuer: string;
      /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
      fingerprint: string;
      expires_at: string;
    } | null;
    ca:
      | Array<{
        subject: string;
        issuer: string;
        /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
        fingerprint: string;
        expires_at: string;
      }>
      | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name of its source. Absent: it has none. */
  source?: string;
  /** Certificates of `tls` that have expired, or do within 30 days. Absent when there is none. */
  warnings?: Array<{
    path: string;
    message: string;
    /** The whole filter as it was probably meant. */
    suggestion?: Record<string, unknown>;
  }>;
  /** Its health, as the console and the portal show it. */
  status: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
  /** Why it has this `status`. */
  status_reason:
    | "disabled_manually"
    | "disabled_automatically"
    | "unverified"
    | "paused_manually"
    | "partner_suspended"
    | "attempts_failing"
    | "transformation_failing"
    | "types_failing"
    | "share_failing"
    | "throttled"
    | "catching_up"
    | "blocked_in_order"
    | "rate_limited"
    | "receiver_slow"
    | "retries_waiting"
    | "service_delayed"
    | "nothing_delivered"
    | "no_incident";
  enabled: boolean;
  disabled_reason: "manual" | "gone" | "failing" | "requested" | null;
  /** When it was paused. Its deliveries wait, and none is lost. */
  paused_at: string | null;
  /** Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt. */
  throttled_until: string | null;
  consecutive_failures: number;
  last_success_at: string | null;
  last_failure_at: string | null;
  /** When its incident began. Null: it is not degraded. */
  degraded_since: string | null;
  /** Event types that keep failing while others succeed, each with its last response. */
  failing_types: Array<{
    type: string;
    since: string;
    failed_events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  }>;
  /** Set while a large share of its latest events fail their first attempt, whatever their type. */
  failing_share: {
    failed_events: number;
    events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  } | null;
  previous_secret_expires_at: string | null;
  /** When each secret before the previous one stops signing, the newest secret first. */
  older_secret_expiries: Array<string>;
  backlog: {
    /** Events that are still to be delivered, retries included. */
    waiting: number;
    /** Of those, the ones that wait for a scheduled retry. */
    in_backoff: number;
    /** Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is held, or waits for an earlier event of its owner. */
    due: number;
    /** Of those, the ones on which the transformation has failed. Absent when there is none. */
    waiting_for_code?: number;
    /** When the oldest waiting event occurred. */
    oldest_waiting_at: string | null;
    /** When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a time, or the endpoint is paused or disabled. */
    next_attempt_at: string | null;
    /** Whether retries are being sent ahead of their schedule, after an outage or on request. */
    catching_up: boolean;
    /** How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing was sent to it lately. */
    catch_up_seconds: number | null;
    /** They wait until then at least, because the receiver asked with `Retry-After`. */
    throttled_until?: string;
    /** They wait, and use no attempt, because of the service's DNS, network or egress proxy. Present if the instance that responds has met the fault in the last two minutes. */
    own_fault?: {
      code: string;
      explanation: string;
    };
    /** What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there. */
    limited_by?: {
      code: string;
      explanation: string;
      concurrency: number;
    };
    /** Events that were not delivered because the endpoint was disabled. */
    missed: number;
    /** When the oldest of them occurred. */
    missed_since: string | null;
    /** When these figures were counted. A large store is counted less often. Null: the endpoint is newer than the last count, so its figures are not known yet and read 0. */
    counted_at: string | null;
  };
  created_at: string;
  updated_at: string;
};

export type Delivery = {
  id: string;
  webhook_id: string;
  tenant_id: string | null;
  /** The event's `id`. */
  event_id: string;
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
  };
  event_type: string;
  /** The event's owner. Null: it has none, or it is no longer stored or out of the key's reach. */
  owner_id: string | null;
  attempt: number;
  first_attempt: number;
  /** Whether it was made ahead of the retry schedule, by a catch-up or on request. */
  early: boolean;
  /** How many attempts of the retry schedule are used, this one included. Early ones use none. */
  scheduled_attempts: number;
  status: "succeeded" | "failed" | "dead" | "skipped";
  http_status: number | null;
  error:
    | "timeout"
    | "dns"
    | "tls"
    | "connect"
    | "redirect"
    | "status_4xx"
    | "status_410"
    | "status_5xx"
    | "ssrf_blocked"
    | "invalid_url"
    | "secret_unavailable"
    | "event_unavailable"
    | "endpoint_disabled"
    | "filter_too_costly"
    | "missing_form"
    | "cancelled"
    | null;
  /** More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`. */
  cause: string | null;
  /** For people: why the attempt failed, and what usually helps. Null: it did not fail. */
  explanation: string | null;
  duration_ms: number;
  next_attempt_at: string | null;
  created_at: string;
  /** The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints. */
  url: string | null;
  /** The request, without the event itself. Stored for failed attempts, for tests and with `keep_successful_responses`, while the tenant's policy allows it. `***` stands for a value that is not kept. Null: nothing was kept, or the key may not read events, or is of one identity. */
  request: {
    url: string;
    address: string | null;
    /** Other addresses of the host that this attempt dialled. Nothing was sent to them. Absent: none. */
    failed_addresses?: Array<{
      address: string;
      error: string;
      cause?: string;
    }>;
    headers: Record<string, string>;
    /** `headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none. */
    header_spellings?: Array<string>;
  } | null;
  /** The endpoint's response. Null: `response_missing` says why. */
  response: {
    status: number;
    headers: Record<string, string>;
    /** The first 2 KB, as text. */
    body: string;
    /** Present when the response is stored with another attempt, which got the same status and body. `headers` then has only this attempt's own request ids, such as `x-request-id`, and `location`. `delivery_id` is the attempt that has all of its headers, or null if it is not known. */
    stored_with?: {
      delivery_id: string | null;
    };
    /** How many attempts got this response since the endpoint's last success. Null: a test, a success, or a failure past the response budget. */
    same: {
      count: number;
      since: string;
    } | null;
  } | null;
  /** Present when `response` is null. */
  response_missing?: {
    reason:
      | "not_sent"
      | "no_response"
      | "forbidden"
      | "erased"
      | "policy"
      | "success"
      | "over_budget"
      | "expired"
      | "unreadable"
      | "pending"
      | "earlier_release"
      | "not_stored";
    /** The reason, for people. */
    message: string;
    /** The latest failed attempt of the same delivery whose response is stored. Null: none is known. */
    stored: {
      id: string;
      attempt: number;
    } | null;
  };
  /** Present when the attempt failed for lack of an OAuth2 token: the token URL and its response. `request.address` and `timing` are then of that request. */
  token_request?: {
    url: string;
    status: number | null;
    headers: Record<string, string>;
    body: string;
    /** Present when the response is stored with another attempt, which got the same status and body. `headers` then has only this attempt's own request ids, such as `x-request-id`, and `location`. `delivery_id` is the attempt that has all of its headers, or null if it is not known. */
    stored_with?: {
      delivery_id: string | null;
    };
  };
  /** The endpoint's `body` and `svix_headers` when this attempt was made, and its payload version when the event occurred. */
  sent_as: {
    /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
    body: "envelope" | "data";
    /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
    svix_headers: boolean;
    payload_version?: string;
  };
  /** Present when the sender left out the form of the endpoint's payload version, until the payload is erased. */
  missing_form?: {
    version: string;
    /** How the payload fails that version's schema. */
    error: string;
    /** For people. */
    explanation: string;
  };
  /** The transformation's output, which was sent in place of the envelope. Null: the envelope was sent, its payload is gone, or the key may not read events, or is of one identity. */
  transformed: {
    /** With `content-type`, unless that is `application/json`. */
    headers: Record<string, string>;
    /** `headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none. */
    header_spellings?: Array<string>;
    body: string;
    version: number;
  } | null;
  /** The duration of each step in milliseconds. Null: there was none, or it did not end. */
  timing: {
    lookup_ms: number | null;
    connect_ms: number | null;
    tls_ms: number | null;
    first_byte_ms: number | null;
  } | null;
};

export type Recovery = {
  id: string;
  webhook_id: string;
  what: Array<"missed" | "dead" | "failing">;
  types: Array<string> | null;
  since: string | null;
  until: string;
  state: "running" | "paused" | "done" | "cancelled" | "stopped";
  /** Why it stopped by itself, and what to do. */
  reason: string | null;
  /** Events that it will deliver. */
  count: number;
  /** Events it has queued so far. They are sent as fast as the endpoint accepts them, after new events. At an ordered endpoint they go before those of their owner. */
  queued: number;
  /** Queued events that were delivered at the first attempt. */
  delivered: number;
  /** Queued events whose first attempt failed. They are retried like any other. */
  failed: number;
  /** Events that are not sent: erased, too old, or no longer subscribed to. */
  gone: number;
  created_at: string;
  updated_at: string;
};

export type Transformation = {
  /** The version in use. Null: events are sent as they are. */
  version: number | null;
  /** Events that wait because the code has failed on them. */
  waiting: number;
  /** How it failed on the oldest of them. Null: none waits, or the key may not read events. */
  error: string | null;
  /** The last 25, newest first. */
  versions: Array<{
    version: number;
    /** Null: this change removed the code. */
    code: string | null;
    /** The key or portal link that made the change. */
    key_id: string | null;
    /** Null: hidden from this key. */
    key_name: string | null;
    created_at: string;
  }>;
};

export type Event = {
  id: string;
  type: string;
  api_version: string;
  occurred_at: string;
  tenant_id: string | null;
  identity_id: string | null;
  /** Whose events `sequence` counts. Absent: an earlier release stored the event. */
  owner?: string | null;
  sequence: number | null;
  /** True in a test event, and otherwise absent. */
  test?: boolean;
  data: unknown;
};

export type Identity = {
  id: string;
  tenant_id: string;
  display_name: string;
  description: string | null;
  external_id: string | null;
  status: "active" | "paused" | "deleting";
  paused_reason: "manual" | "abuse_threshold" | "tenant_suspended" | null;
  primary_address: string | null;
  created_at: string;
  updated_at: string;
  addresses: Array<{
    id: string;
    address: string;
    status: "pending" | "active" | "retired";
    is_primary: boolean;
    retire_at: string | null;
    created_at: string;
  }>;
};

export type Message = {
  id: string;
  thread_id: string;
  direction: "inbound" | "outbound";
  status:
    | "received"
    | "quarantined"
    | "released"
    | "queued"
    | "sent"
    | "delivered"
    | "deferred"
    | "bounced"
    | "complained"
    | "rejected"
    | "failed"
    | "uncertain"
    | "suppressed"
    | "canceled";
  from: {
    address: string;
    name: string | null;
  };
  to: Array<{
    address: string;
    name: string | null;
  }>;
  cc: Array<{
    address: string;
    name: string | null;
  }>;
  delivered_to: string | null;
  is_primary_recipient: boolean;
  subject: string | null;
  sent_at: string | null;
  received_at: string | null;
  kind: "mail" | "auto_reply" | "bulk" | "bounce" | "calendar";
  labels: Array<string>;
  in_reply_to: string | null;
  flags: Array<string>;
  trust: {
    verdict: "trusted" | "unknown" | "suspicious" | "malicious";
    spf: "pass" | "fail" | "softfail" | "neutral" | "none" | "temperror" | "permerror";
    dkim: "pass" | "fail" | "softfail" | "neutral" | "none" | "temperror" | "permerror";
    dmarc: "pass" | "fail" | "softfail" | "neutral" | "none" | "temperror" | "permerror";
  };
  triage: {
    needs_reply: boolean;
    priority: "low" | "normal" | "high";
    category: string | null;
  } | null;
  quarantine_reason:
    | "spam"
    | "malware"
    | "dmarc_failed"
    | "untrusted_sender"
    | "policy"
    | "trust_verdict"
    | null;
  attachments: Array<{
    id: string;
    filename: string | null;
    content_type: string;
    size: number;
  }>;
  extracted_text: string | null;
  extracted_text_truncated: boolean;
  recipients:
    | Record<string, "pending" | "deferred" | "delivered" | "bounced" | "complained" | "suppressed">
    | null;
};

export type Domain = {
  id: string;
  tenant_id: string;
  name: string;
  state: "pending" | "verifying" | "healthy" | "degraded" | "failing" | "suspended" | "removed";
  state_since: string;
  issues: Array<{
    code: string;
    record: string;
    fix: string;
  }>;
  fallback_active: boolean;
  suspended_reason:
    | "failing_14_days"
    | "nameservers_changed"
    | "ownership_record_missing"
    | "registration_changed"
    | null;
  removed_reason: "requested" | "zone_expired" | "evicted" | "unverified_expired" | null;
  created_at: string;
  verified_at: string | null;
};

export type ErasureRequest = {
  id: string;
  job_id: string;
  tenant_id: string;
  scope: "message" | "thread" | "identity";
  identity_id: string;
  message_id: string | null;
  thread_id: string | null;
  reason: string;
  status: "queued" | "running" | "completed" | "failed";
  error: string | null;
  receipt: {
    messages: number;
    events: number;
    completed_at: string;
  } | null;
  created_at: string;
  completed_at: string | null;
};

export type Export = {
  id: string;
  job_id: string;
  tenant_id: string;
  identity_id: string | null;
  status: "queued" | "running" | "completed" | "failed";
  events: number;
  expires_at: string | null;
  created_at: string;
  completed_at: string | null;
};

export type EventType = {
  name: string;
  /** The scope that the type belongs to. */
  scope: "tenant" | "partner" | "platform";
  description: string;
  /** A JSON Schema of the data. With `{}` any data is accepted. */
  schema: Record<string, unknown> | boolean;
  example: unknown;
  /** Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted. */
  archived: boolean;
  /** The console and the portal mark it as deprecated. Nothing else changes. */
  deprecated: boolean;
  /** The name of a group of types, shown on its page. */
  group: string | null;
  /** If there are any, only customers with one of them are shown the type. Deliveries do not change. */
  feature_flags: Array<string>;
  /** JSON Schemas by version, of any draft. They are shown, and no event is checked against them. */
  schemas: Record<string, unknown> | null;
  created_at: string;
  updated_at: string;
};

export type Service = {
  /** The environment's name and the store's id, such as `production/01K6H0Q2V9ZC3M5N7P9R1S3T5V`. */
  id: string;
};

export type Branding = {
  name: string | null;
  logo: string | null;
  color: string | null;
  back_url: string | null;
  support: string | null;
  embed_origins: Array<string>;
  /** A partner without branding of its own has the platform's. Null: there is none. */
  set_by: "platform" | "partner" | null;
  updated_at: string | null;
};

export type PayloadVersion = {
  /** The oldest first. A new endpoint gets the last. */
  versions: Array<string>;
  /** By version: how many of the endpoints that the key can access are on it. */
  endpoints: Record<string, number>;
  /** After a PUT: names in the `schemas` of the platform's types that the list lacks. */
  warnings?: Array<{
    type: string;
    path: string;
    message: string;
  }>;
};

export type Source = {
  id: string;
  tenant_id: string;
  /** Your own id of the tenant. */
  tenant_external_id: string | null;
  name: string;
  provider:
    | "stripe"
    | "github"
    | "shopify"
    | "slack"
    | "standard"
    | "gitlab"
    | "jira"
    | "paddle"
    | "postmark"
    | "telegram"
    | "typeform"
    | "linear"
    | "square"
    | "woocommerce"
    | "meta"
    | "zoom"
    | "notion"
    | "zendesk"
    | "hubspot"
    | "twilio"
    | "mailgun"
    | "adyen"
    | "sendgrid"
    | "polar"
    | "custom";
  custom: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
    id_header: string | null;
    id_field: string | null;
    type_header: string | null;
    type_field: string | null;
    forward_headers: Array<string>;
  } | null;
  /** Absent: only the provider's own headers are forwarded. */
  forward_headers?: Array<string>;
  /** A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. Notion's is shown until you set it as the secret. Needs `webhooks:manage`. */
  handshake_token?: string;
  /** The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. Null: the key lacks `webhooks:manage`, or the master key does not decrypt it. */
  url: string | null;
  /** When the last of the earlier URLs stops working. Null: only the current URL works. */
  previous_url_expires_at: string | null;
  /** With 0, every request gets 503. */
  secret_count: number;
  created_at: string;
  updated_at: string;
  status: "failing" | "pending" | "degraded" | "new" | "healthy";
  status_reason:
    | "secrets_undecryptable"
    | "unknown_provider"
    | "requests_refused"
    | "no_secret"
    | "endpoint_failing"
    | "endpoint_degraded"
    | "no_endpoint"
    | "field_not_found"
    | "no_request"
    | "no_incident";
  /** The reason in words for people. */
  status_detail: string;
  last_accepted_at: string | null;
  /** The periods of refused requests in the last 30 days, newest first. The oldest of 5 includes all earlier ones. */
  refusals: Array<{
    count: number;
    first_at: string;
    last_at: string;
    /** Null: no request has been accepted since. */
    ended_at: string | null;
    http_status: number;
    /** Of the last refusal, as is `http_status`. */
    cause: string;
  }>;
  /** What to do at the provider about refused requests. */
  recovery: string;
  /** The id and the type of `custom` that no accepted request has had. */
  not_found: Array<{
    field: "id" | "type";
    path: string;
    consequence: string;
  }>;
  /** Headers of accepted requests that the handler does not get. */
  unforwarded_headers: Array<{
    name: string;
    /** Why it is never forwarded. Null: `forward_headers` can name it. */
    withheld: string | null;
  }>;
  /** The last repeats of stored events, newest first. Needs `events:read`. */
  duplicates?: Array<{
    at: string;
    count: number;
    event_id: string | null;
    reason: string;
  }>;
};

export type PortalOption = {
  disabled_features: Array<string>;
  disabled_kinds: Array<string>;
  /** A partner without options of its own has the platform's. Null: everything is offered. */
  set_by: "platform" | "partner" | null;
};

export type TenantCreateAnswer = {
  id: string;
  /** Your own id of the tenant. */
  external_id: string | null;
  partner_id: string | null;
  /** A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id. */
  slug: string;
  name: string;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The Svix organization that its import named, if any. */
  svix_organization?: string;
  metadata: Record<string, string>;
  policy: {
    webhook_text_bytes: number;
    retention: {
      events_days: number;
    };
    events_per_second: number | null;
    event_bytes_per_second: number | null;
    storage_quota_bytes: number | null;
    max_endpoints: number | null;
    keep_answers: boolean;
    readable_secrets: boolean;
    require_verification: boolean;
    internal_targets: boolean;
    endpoint_defaults: {
      body: "envelope" | "data";
      svix_headers: boolean;
    };
    endpoint_events: boolean;
    endpoint_max_per_second: number | null;
    delivery_rules: "standard" | "svix";
    unknown_types: "refuse" | "register" | null;
  };
  storage: {
    /** The storage that the tenant's events and event types use. It may be a few minutes old. */
    bytes: number;
    /** Null: none. */
    quota_bytes: number | null;
    /** New events are refused now, with `storage_full`. */
    full: boolean;
  };
  created_at: string;
  updated_at: string;
  /** Present if the request sets a retention period that retries can outlast. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type TenantCreate = {
  /** A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id. */
  slug: string;
  name: string;
  /** Your own id of the tenant. It works wherever the tenant's id does, and `/v1` never changes it. A new one must not start or end with white space, nor hold an invisible character. */
  external_id?: string;
  /** The partner that it belongs to. It cannot be changed. Default: the calling key's partner, if any. A platform key names a partner's tenant by its `ten_` id, not by `external_id`. */
  partner_id?: string;
  /** Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes. */
  svix_id?: string;
  /** Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown. */
  svix_token_digest?: string;
  /** Accept its names although an application that was imported from Svix with another key has them. */
  separate?: boolean;
  metadata?: Record<string, string | null> | null;
  policy?: {
    /** Where the text of a message is cut in mail events. Default: 16384. */
    webhook_text_bytes?: number;
    retention?: {
      /** How many days the tenant's events are retained. An event whose retry still waits stays until that ends. */
      events_days?: number;
    };
    /** A rate limit for its events. 0: no limit. Null: the service's default. */
    events_per_second?: number | null;
    /** A rate limit for its events. 0: no limit. Null: the service's default. */
    event_bytes_per_second?: number | null;
    /** The storage quota for the tenant's events and event types. 0: no limit. Null: the service's default. */
    storage_quota_bytes?: number | null;
    /** How many endpoints it may have. Null: the service's default. Lowering it deletes none. */
    max_endpoints?: number | null;
    /** Whether failed attempts and tests store their request and response. Default: true. */
    keep_answers?: boolean;
    /** Whether the secrets and header values of its endpoints can be read back. Each read is audited. */
    readable_secrets?: boolean;
    /** Whether its new endpoints and changed URLs must pass endpoint verification. Existing endpoints keep receiving until their URL changes. The hosts of Slack, Teams and Discord are exempt. An AWS destination must be on a public host of AWS or R2. Needs a platform or partner key. */
    require_verification?: boolean;
    /** Whether its endpoints may use the hosts in `PM_INTERNAL_TARGETS`. Only a platform key can change it. */
    internal_targets?: boolean;
    /** Defaults for the tenant's new endpoints, except chats and AWS destinations. */
    endpoint_defaults?: {
      body?: "envelope" | "data";
      svix_headers?: boolean;
    };
    /** Whether its own endpoints get the service's events, such as `endpoint.failing`. False withholds `endpoint.*` and `tenant.policy_updated`, even from endpoints that name them and from resends, and hides them in the portal. Your application's events are never withheld. Default: true. */
    endpoint_events?: boolean;
    /** The `max_per_second` of each of its endpoints that has none. An endpoint's own limit may be higher. */
    endpoint_max_per_second?: number | null;
    /** `svix`: its endpoints' default timeout is 30 s, 410 is an ordinary failure, `Retry-After` delays only that event, and retries end when an endpoint no longer subscribes. Default: `standard`. */
    delivery_rules?: "standard" | "svix";
    /** What happens to an event whose type is not registered. Null: the service's default. */
    unknown_types?: "refuse" | "register" | null;
  };
};

export type PartnerCreate = {
  name: string;
};

export type KeyCreateAnswer = {
  id: string;
  name: string;
  level: "platform" | "partner" | "tenant" | "identity";
  partner_id: string | null;
  tenant_id: string | null;
  identity_id: string | null;
  permissions: Array<
    | "webhooks:read"
    | "webhooks:operate"
    | "webhooks:manage"
    | "events:read"
    | "events:send"
    | "events:write"
    | "tenants:read"
    | "tenants:create"
    | "tenants:manage"
    | "partners:read"
    | "partners:manage"
    | "keys:manage"
    | "erasure:manage"
    | "audit:read"
    | "platform:read"
    | "platform:ops"
  >;
  /** The role that has exactly these rights, if one has. */
  role: "viewer" | "support" | "admin" | null;
  expires_at: string | null;
  revoked_at: string | null;
  /** Null if the creator was not recorded. */
  created_by: {
    type: "person" | "key" | "portal" | "command" | "outbox" | "service";
    /** For `portal`: the application's own id of its user. */
    id: string | null;
    /** Null: unknown, or hidden from the calling key. */
    name: string | null;
    email: string | null;
    /** Of a key. */
    level: "platform" | "partner" | "tenant" | "identity" | null;
    /** For `portal`: who created the link. */
    link_created_by?: {
      type: "person" | "key" | "portal" | "command" | "outbox" | "service";
      /** For `portal`: the application's own id of its user. */
      id: string | null;
      /** Null: unknown, or hidden from the calling key. */
      name: string | null;
      email: string | null;
      /** Of a key. */
      level: "platform" | "partner" | "tenant" | "identity" | null;
    };
  } | null;
  created_at: string;
  /** Shown once. */
  secret: string;
};

export type KeyCreate = {
  name: string;
  /** Whose data the key can access. */
  level: "platform" | "partner" | "tenant" | "identity";
  partner_id?: string;
  /** The tenant's id (`ten_…`), or your own id of it. */
  tenant_id?: string;
  identity_id?: string;
  /** What the key may do. Required, unless `role` is given. */
  permissions?: Array<
    | "webhooks:read"
    | "webhooks:operate"
    | "webhooks:manage"
    | "events:read"
    | "events:send"
    | "events:write"
    | "tenants:read"
    | "tenants:create"
    | "tenants:manage"
    | "partners:read"
    | "partners:manage"
    | "keys:manage"
    | "erasure:manage"
    | "audit:read"
    | "platform:read"
    | "platform:ops"
  >;
  /** Instead of `permissions`. Not for the level `identity`. */
  role?: "viewer" | "support" | "admin";
  /** When the key stops working. */
  expires_at?: string | null;
};

export type WebhookCreateAnswer = {
  id: string;
  scope: "tenant" | "partner" | "platform";
  tenant_id: string | null;
  partner_id: string | null;
  /** Your own id of the endpoint. */
  external_id: string | null;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The `version` that Svix's API shows. */
  svix_version: number;
  metadata: Record<string, string>;
  /** A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`. */
  url: string;
  integration: "slack" | "teams" | "discord" | null;
  /** Without its credentials. Null: deliveries go to `url`. */
  destination: {
    kind: "sqs";
    queue_url: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "sns";
    topic_arn: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "eventbridge";
    event_bus_name: string | null;
    source: string | null;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "s3";
    bucket: string;
    prefix: string | null;
    path_style: boolean | null;
    region: string | null;
    endpoint_url: string | null;
  } | null;
  events: Array<string>;
  identity_ids: Array<string> | null;
  channels: Array<string> | null;
  filter: Record<string, unknown> | null;
  description: string | null;
  max_per_second: number | null;
  ordering: "owner" | null;
  on_dead: "continue" | "stop" | null;
  /** The endpoint's own retry schedule. Null: the service's. */
  retry_schedule: Array<number> | null;
  /** The endpoint's own timeout. Null: the default. */
  timeout_seconds: number | null;
  /** Statuses that count as delivered, like 2xx. */
  success_statuses: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up: boolean;
  /** The effective backoff schedule: seconds from each failed attempt to the next. */
  effective_retry_schedule: Array<number>;
  /** The effective timeout. */
  effective_timeout_seconds: number;
  /** The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none. */
  effective_max_per_second: number | null;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification: boolean;
  /** Null without `require_verification`. */
  verification: {
    /** Null: the endpoint is paused until it passes. */
    verified_at: string | null;
    /** Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code. */
    failure: {
      at: string;
      error: string;
      http_status: number | null;
      explanation: string;
    } | null;
  } | null;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses: boolean;
  /** Names only: every value is `***`. */
  headers: Record<string, string>;
  /** Names that an earlier release stored and that are refused now. Absent when there is none. */
  headers_not_sent?: Array<string>;
  signature_versions: Array<"v1" | "v1a" | "v2a">;
  /** `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them. */
  public_key: string | null;
  legacy_signature: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
  } | null;
  /** Without its secrets. */
  auth: {
    type: "basic";
    /** `***` where it is the secret: an API key without a password. */
    username: string;
  } | {
    type: "bearer";
  } | {
    type: "oauth2";
    /** The values of its query are `***` for a key that may only read. */
    token_url: string;
    client_id: string;
    scopes: Array<string>;
    audience: string | null;
    /** Present only if the client certificate takes the secret's place. */
    client_secret?: null;
    /** Values are `***`, except that of `resource`. Absent: there are none. */
    extra_params?: Record<string, string | Array<string>>;
  } | null;
  /** The key is never shown. */
  tls: {
    client_certificate: {
      subject: string;
      issuer: string;
      /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
      fingerprint: string;
      expires_at: string;
    } | null;
    ca:
      | Array<{
        subject: string;
        issuer: string;
        /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
        fingerprint: string;
        expires_at: string;
      }>
      | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name of its source. Absent: it has none. */
  source?: string;
  /** Entries of `events` that look misspelt, parts of the filter that probably cannot match, a chat's `url` that probably will not post, and settings without effect or with a surprising one. All are saved as given. Also certificates of `tls` that expire. Absent when there is none. */
  warnings?: Array<{
    path: string;
    message: string;
    /** The whole filter as it was probably meant. */
    suggestion?: Record<string, unknown>;
  }>;
  /** Its health, as the console and the portal show it. */
  status: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
  /** Why it has this `status`. */
  status_reason:
    | "disabled_manually"
    | "disabled_automatically"
    | "unverified"
    | "paused_manually"
    | "partner_suspended"
    | "attempts_failing"
    | "transformation_failing"
    | "types_failing"
    | "share_failing"
    | "throttled"
    | "catching_up"
    | "blocked_in_order"
    | "rate_limited"
    | "receiver_slow"
    | "retries_waiting"
    | "service_delayed"
    | "nothing_delivered"
    | "no_incident";
  enabled: boolean;
  disabled_reason: "manual" | "gone" | "failing" | "requested" | null;
  /** When it was paused. Its deliveries wait, and none is lost. */
  paused_at: string | null;
  /** Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt. */
  throttled_until: string | null;
  consecutive_failures: number;
  last_success_at: string | null;
  last_failure_at: string | null;
  /** When its incident began. Null: it is not degraded. */
  degraded_since: string | null;
  /** Event types that keep failing while others succeed, each with its last response. */
  failing_types: Array<{
    type: string;
    since: string;
    failed_events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  }>;
  /** Set while a large share of its latest events fail their first attempt, whatever their type. */
  failing_share: {
    failed_events: number;
    events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  } | null;
  previous_secret_expires_at: string | null;
  /** When each secret before the previous one stops signing, the newest secret first. */
  older_secret_expiries: Array<string>;
  backlog: {
    /** Events that are still to be delivered, retries included. */
    waiting: number;
    /** Of those, the ones that wait for a scheduled retry. */
    in_backoff: number;
    /** Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is held, or waits for an earlier event of its owner. */
    due: number;
    /** Of those, the ones on which the transformation has failed. Absent when there is none. */
    waiting_for_code?: number;
    /** When the oldest waiting event occurred. */
    oldest_waiting_at: string | null;
    /** When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a time, or the endpoint is paused or disabled. */
    next_attempt_at: string | null;
    /** Whether retries are being sent ahead of their schedule, after an outage or on request. */
    catching_up: boolean;
    /** How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing was sent to it lately. */
    catch_up_seconds: number | null;
    /** They wait until then at least, because the receiver asked with `Retry-After`. */
    throttled_until?: string;
    /** They wait, and use no attempt, because of the service's DNS, network or egress proxy. Present if the instance that responds has met the fault in the last two minutes. */
    own_fault?: {
      code: string;
      explanation: string;
    };
    /** What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there. */
    limited_by?: {
      code: string;
      explanation: string;
      concurrency: number;
    };
    /** Events that were not delivered because the endpoint was disabled. */
    missed: number;
    /** When the oldest of them occurred. */
    missed_since: string | null;
    /** When these figures were counted. A large store is counted less often. Null: the endpoint is newer than the last count, so its figures are not known yet and read 0. */
    counted_at: string | null;
  };
  created_at: string;
  updated_at: string;
  /** `whsec_` and its bytes in base64. Shown once, unless the tenant's policy has `readable_secrets`. */
  secret: string;
  /** Present when the secret can be read again. */
  secret_readable?: true;
  /** Only of a rotation. `unchanged`: the given secret was already the current one. */
  rotation?: "rotated" | "unchanged";
};

export type WebhookCreate = {
  /** Required, unless a `destination` is given. */
  url?: string;
  /** In place of `url`: a queue, a topic, an event bus or a bucket. Its credentials are never shown. */
  destination?: {
    kind: "sqs";
    /** The queue's URL. That of a FIFO queue ends in `.fifo`. */
    queue_url: string;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id: string;
    /** The secret of the access key. */
    secret_access_key: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | {
    kind: "sns";
    /** The topic's ARN. That of a FIFO topic ends in `.fifo`. */
    topic_arn: string;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id: string;
    /** The secret of the access key. */
    secret_access_key: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | {
    kind: "eventbridge";
    /** The name or the ARN of the default bus or a classic bus. A Custom Event Bus (`event-busv2`) is not supported. Default: `default`. */
    event_bus_name?: string | null;
    /** The `source` that rules match. Default: `pylota.webhooks`. */
    source?: string | null;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id: string;
    /** The secret of the access key. */
    secret_access_key: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | {
    kind: "s3";
    /** The bucket's name. */
    bucket: string;
    /** The folder of the objects, such as `webhooks/`. Default: none. */
    prefix?: string | null;
    /** Whether the bucket is in the path instead of the host name. Default: with `endpoint_url`, or a dot in its name. */
    path_style?: boolean | null;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id: string;
    /** The secret of the access key. */
    secret_access_key: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | null;
  /** `*`, or names of event types and of their families: `order.*` takes every type that begins with `order.`, later ones, too, and so do `orders/*`, `jira:*` and `ORDER_*`. An endpoint of a partner or the platform may also name types that tenants register later. Its `*` does not take the events of sources, so name those, as in `stripe.*`. An entry that another one covers is left out. */
  events: Array<string>;
  /** Events become messages in this chat service. Its code and its rate limit are saved with the endpoint, unless `transformation` or `max_per_second` is given. */
  integration?: "slack" | "teams" | "discord" | null;
  /** The endpoint's code from its first event on. It is never sent an envelope. */
  transformation?: {
    code?: string;
    /** In place of `code`: a built-in template. */
    ready?: "slack" | "teams" | "discord";
  } | null;
  /** A secret that the receiver has already: `whsec_` and 24 to 75 bytes in base64. Without it one is generated. */
  secret?: string;
  /** Your own id of the endpoint, unique among the endpoints of its scope. Null removes it. */
  external_id?: string | null;
  /** Your own notes, never sent to the receiver. */
  metadata?: Record<string, string> | null;
  /** Its id in the Svix that it is imported from. It names the endpoint as `external_id` does, and never changes. */
  svix_id?: string | null;
  /** False creates it disabled. Default: true. */
  enabled?: boolean;
  /** The `version` that Svix's API shows. It has no effect. */
  svix_version?: number;
  /** Limits the endpoint to the events of these mailboxes. */
  identity_ids?: Array<string> | null;
  /** Only events with one of these channels are sent. Null: events with any channel or none. */
  channels?: Array<string> | null;
  /** Only events whose `data` passes it are sent: `{ "amount": { "$gte": 100 } }`. Null and `{}`: all. */
  filter?: Record<string, unknown> | null;
  description?: string | null;
  /** Requests a second, over all instances. It may be a fraction: 0.5 is 30 a minute. */
  max_per_second?: number | null;
  /** `owner`: an owner's next event is sent when the previous one has ended. Other owners are not blocked. */
  ordering?: "owner" | null;
  /** With `ordering`. `stop`: a dead or missed event stops its owner until it is sent again or skipped. Otherwise the next one is sent. */
  on_dead?: "continue" | "stop" | null;
  /** Seconds from each failed attempt to the next, at most 14 days in all. `[]`: one attempt. Null: the service's schedule. A change applies from each delivery's next failure on. */
  retry_schedule?: Array<number> | null;
  /** How long the receiver has to respond. Null: 15, or 30 if the tenant's `delivery_rules` are `svix`. */
  timeout_seconds?: number | null;
  /** Statuses that count as delivered in addition to 2xx: any 3xx or 4xx except 401, 407, 408, 410 and 429. A redirect is never followed. */
  success_statuses?: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up?: boolean;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body?: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers?: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification?: boolean;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control?: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses?: boolean;
  /** Custom headers for every request, by name. Their values are encrypted. A platform key may set `Host` and `X-Forwarded-Proto` for an internal target. */
  headers?: Record<string, string> | null;
  /** `v1` (HMAC) is required and the default. `v2a` and `v1a` add an Ed25519 signature. */
  signature_versions?: Array<"v1" | "v1a" | "v2a">;
  /** A second signature, in your previous system's format, until all receivers verify `webhook-signature`. */
  legacy_signature?: {
    /** The header that has the signature. */
    header: string;
    /** Its value: `sha256={hex}`, `{base64}`, `t={timestamp},v1={hex}`. */
    value: string;
    /** What the HMAC is of: `{body}` or `{timestamp}.{body}`. */
    signs?: string;
    algorithm?: "sha256" | "sha1" | "sha512";
    /** A header that has the timestamp alone, where the old system had one. */
    timestamp_header?: string | null;
    /** The old secret as text. Never shown. */
    secret: string;
  } | null;
  /** Credentials for the `Authorization` header. `user:password@` in `url` becomes `basic`. */
  auth?: {
    type: "basic";
    username: string;
    /** Empty where the user name is an API key. Never shown. */
    password: string;
  } | {
    type: "bearer";
    /** Never shown. */
    token: string;
  } | {
    type: "oauth2";
    /** Checked like the endpoint's URL. */
    token_url: string;
    client_id: string;
    /** Never shown. Null: the client certificate of `tls` authenticates the client (RFC 8705). */
    client_secret?: string | null;
    /** A list, or one text with spaces between them. */
    scopes?: Array<string> | string | null;
    audience?: string | null;
    /** Further form fields of the token request, such as `resource`. A list repeats its name. In a change they replace all stored ones, and the value `***` keeps one. */
    extra_params?: Record<string, string | Array<string>> | null;
  } | null;
  /** Mutual TLS and private authorities. A field that is left out stays, and null removes it, or all of them. When `url` moves to another origin, the key must be given again. */
  tls?: {
    /** PEM: the certificate and its intermediates, in any order. It may hold the key, too. Alone it renews the certificate of the stored key. Null removes both. */
    client_certificate?: string | null;
    /** PEM, without a passphrase. Never shown. */
    client_key?: string | null;
    /** PEM: the authorities to trust instead of the public ones, or the receiver's self-signed certificate. */
    ca?: string | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name or id of a source of the same tenant. The endpoint gets only its events, with the provider's bytes, headers and signature, and `events` defaults to `*`. Needs a platform key. */
  source?: string | null;
};

export type RecoveryCreateAnswer = {
  count: number;
} | {
  id: string;
  webhook_id: string;
  what: Array<"missed" | "dead" | "failing">;
  types: Array<string> | null;
  since: string | null;
  until: string;
  state: "running" | "paused" | "done" | "cancelled" | "stopped";
  /** Why it stopped by itself, and what to do. */
  reason: string | null;
  /** Events that it will deliver. */
  count: number;
  /** Events it has queued so far. They are sent as fast as the endpoint accepts them, after new events. At an ordered endpoint they go before those of their owner. */
  queued: number;
  /** Queued events that were delivered at the first attempt. */
  delivered: number;
  /** Queued events whose first attempt failed. They are retried like any other. */
  failed: number;
  /** Events that are not sent: erased, too old, or no longer subscribed to. */
  gone: number;
  created_at: string;
  updated_at: string;
};

export type RecoveryCreate = {
  /** `missed`: the endpoint was disabled. `dead`: the last attempt failed. `failing`: it waits for its next attempt, and is tried now. Default: all three. */
  what?: Array<"missed" | "dead" | "failing">;
  /** Names and wildcards. An unknown one is refused. Absent: all. */
  types?: Array<string>;
  /** From this time on. A date alone means 00:00 UTC. */
  since?: string;
  /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. Absent: up to now. */
  until?: string;
  /** Responds with 200 and the count, and changes nothing. */
  dry_run?: boolean;
};

export type EventCreateAnswer = {
  tenant_id: string;
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number | null;
  };
  duplicate: boolean;
  /** The event is accepted, but a payload version's form is missing or was not checked. Absent: none. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type EventCreate = {
  type: string;
  /** What the type's schema accepts. Sent on exactly as written. */
  data: unknown;
  /** Your own id, for deduplication. If this owner has it already, nothing is appended and the first event is returned. Receivers do not see it. */
  event_id?: string;
  /** Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. They are not part of the envelope. */
  channels?: Array<string> | null;
  /** Headers for each request of this event, or attributes at a queue. They are not signed, and an endpoint's own header of the same name wins. */
  headers?: Record<string, string> | null;
  /** Older forms of `data`, by payload version. An endpoint gets the form of its own version, else of the next later one here, else `data`. */
  versions?: Record<string, unknown> | null;
  /** `low` is for imports and backfills: the event uses the capacity that other deliveries leave. At an ordered endpoint, its owner's order wins. Default: `normal`. */
  priority?: "low" | "normal" | null;
  /** The tenant: its id (`ten_…`) or your own id of it. An unknown one is created, if the key may create tenants and the id has no white space at an end and no invisible character. A tenant's own key can leave it out. */
  tenant?: string;
  /** What the event happened to, such as an order. Its events are numbered. Without it there is no order. */
  owner?: string;
};

export type IdentityCreateAnswer = {
  identity: {
    id: string;
    tenant_id: string;
    display_name: string;
    description: string | null;
    external_id: string | null;
    status: "active" | "paused" | "deleting";
    paused_reason: "manual" | "abuse_threshold" | "tenant_suspended" | null;
    primary_address: string | null;
    created_at: string;
    updated_at: string;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type IdentityCreate = {
  display_name: string;
  description?: string | null;
  external_id?: string | null;
  /** Its first address, active and primary from the start. */
  address?: string;
};

export type Address = {
  address: {
    id: string;
    address: string;
    status: "pending" | "active" | "retired";
    is_primary: boolean;
    retire_at: string | null;
    created_at: string;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type AddressCreate = {
  address: string;
};

export type MessageCreateAnswer = {
  message: {
    id: string;
    thread_id: string;
    direction: "inbound" | "outbound";
    status:
      | "received"
      | "quarantined"
      | "released"
      | "queued"
      | "sent"
      | "delivered"
      | "deferred"
      | "bounced"
      | "complained"
      | "rejected"
      | "failed"
      | "uncertain"
      | "suppressed"
      | "canceled";
    from: {
      address: string;
      name: string | null;
    };
    to: Array<{
      address: string;
      name: string | null;
    }>;
    cc: Array<{
      address: string;
      name: string | null;
    }>;
    delivered_to: string | null;
    is_primary_recipient: boolean;
    subject: string | null;
    sent_at: string | null;
    received_at: string | null;
    kind: "mail" | "auto_reply" | "bulk" | "bounce" | "calendar";
    labels: Array<string>;
    in_reply_to: string | null;
    flags: Array<string>;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
  events: Array<{
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  }>;
};

export type MessageCreate = {
  /** `outbound` registers a message as queued; its outcomes are reported afterwards. */
  direction?: "inbound" | "outbound";
  from: {
    address: string;
    name?: string | null;
  };
  to?: Array<{
    address: string;
    name?: string | null;
  }>;
  cc?: Array<{
    address: string;
    name?: string | null;
  }>;
  bcc?: Array<string>;
  delivered_to?: string;
  subject?: string | null;
  text?: string;
  /** Used when there is no `text`. */
  html?: string;
  sent_at?: string;
  message_id?: string | null;
  in_reply_to?: string | null;
  references?: Array<string>;
  thread_id?: string;
  kind?: "mail" | "auto_reply" | "bulk" | "bounce" | "calendar";
  labels?: Array<string>;
  flags?: Array<string>;
  attachments?: Array<{
    filename?: string | null;
    content_type: string;
    size: number;
  }>;
  trust?: {
    verdict: "trusted" | "unknown" | "suspicious" | "malicious";
    spf: "pass" | "fail" | "softfail" | "neutral" | "none" | "temperror" | "permerror";
    dkim: "pass" | "fail" | "softfail" | "neutral" | "none" | "temperror" | "permerror";
    dmarc: "pass" | "fail" | "softfail" | "neutral" | "none" | "temperror" | "permerror";
  };
  /** Holds the mail back. So do a malicious verdict and a failed DMARC check. */
  quarantine_reason?: "spam" | "malware" | "dmarc_failed" | "untrusted_sender" | "policy" | "trust_verdict";
  /** The mail carries a code or a link: sends verification.received too. */
  verification?: {
    kind: "code" | "link";
    sender_domain?: string;
  };
};

export type Suppression = {
  suppression: {
    address_hint: string;
    reason: "hard_bounce" | "complaint" | "manual";
    source_message_id: string | null;
    created_at: string;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type SuppressionCreate = {
  address: string;
  reason?: "hard_bounce" | "complaint" | "manual";
  source_message_id?: string | null;
};

export type DomainCreateAnswer = {
  domain: {
    id: string;
    tenant_id: string;
    name: string;
    state: "pending" | "verifying" | "healthy" | "degraded" | "failing" | "suspended" | "removed";
    state_since: string;
    issues: Array<{
      code: string;
      record: string;
      fix: string;
    }>;
    fallback_active: boolean;
    suspended_reason:
      | "failing_14_days"
      | "nameservers_changed"
      | "ownership_record_missing"
      | "registration_changed"
      | null;
    removed_reason: "requested" | "zone_expired" | "evicted" | "unverified_expired" | null;
    created_at: string;
    verified_at: string | null;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type DomainCreate = {
  name: string;
};

export type ErasureRequestCreateAnswer = {
  erasure_request: {
    id: string;
    job_id: string;
    tenant_id: string;
    scope: "message" | "thread" | "identity";
    identity_id: string;
    message_id: string | null;
    thread_id: string | null;
    reason: string;
    status: "queued" | "running" | "completed" | "failed";
    error: string | null;
    receipt: {
      messages: number;
      events: number;
      completed_at: string;
    } | null;
    created_at: string;
    completed_at: string | null;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
  events: Array<{
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  }>;
};

export type ErasureRequestCreate = {
  /** The tenant's id (`ten_…`), or your own id of it. */
  tenant_id: string;
  scope: "message" | "thread" | "identity";
  identity_id?: string;
  message_id?: string;
  thread_id?: string;
  reason: string;
};

export type ExportCreateAnswer = {
  export: {
    id: string;
    job_id: string;
    tenant_id: string;
    identity_id: string | null;
    status: "queued" | "running" | "completed" | "failed";
    events: number;
    expires_at: string | null;
    created_at: string;
    completed_at: string | null;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type ExportCreate = {
  /** The tenant's id (`ten_…`), or your own id of it. */
  tenant_id: string;
  identity_id?: string;
};

export type PlatformEvent = {
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: null;
  };
  duplicate: boolean;
};

export type PlatformEventCreate = {
  type: "member.invited";
  data: {
    invitation_id: string;
    email_hint: string;
    role: string;
  };
  event_id?: string;
} | {
  type: "member.joined";
  data: {
    user_id: string;
    role: string;
  };
  event_id?: string;
} | {
  type: "member.role_changed";
  data: {
    user_id: string;
    from: string;
    to: string;
  };
  event_id?: string;
} | {
  type: "member.removed";
  data: {
    user_id: string;
  };
  event_id?: string;
} | {
  type: "billing.plan_changed";
  data: {
    from_plan: string;
    to_plan: string;
    reason: string;
  };
  event_id?: string;
} | {
  type: "billing.payment_failed";
  data: {
    grace_until: string;
  };
  event_id?: string;
} | {
  type: "billing.limit_reached";
  data: {
    feature: string;
    granted: number;
    resets_at: string | null;
  };
  event_id?: string;
};

export type PortalLink = {
  id: string;
  /** Shown once, and valid for one sign-in. */
  url: string;
  /** What the link grants. It is `operate` instead of `manage` if the key lacks `webhooks:manage`. */
  mode: "read" | "operate" | "manage";
  expires_at: string;
};

export type PortalLinkCreate = {
  /** `operate` resends, tests and pauses, but changes no setting. */
  mode: "read" | "operate" | "manage";
  /** How long the link can be opened. */
  expires_in_minutes?: number;
  /** Your user who opens the link, for the audit log: an id, an e-mail address, or an object. */
  actor?: string | number | {
    id?: string | number | null;
    name?: string | null;
    email?: string | null;
  } | null;
};

export type AlertRecipient = {
  data: Array<{
    id: string;
    /** In lower case, with the domain in ASCII. */
    address: string;
    /** Only a `confirmed` address gets alerts. */
    status: "pending" | "confirmed" | "unsubscribed";
    /** When the last e-mail to it was given up. Null: it was accepted, or there was none. */
    failed_at: string | null;
    created_at: string;
  }>;
  /** False: `PM_SMTP_URL` is not set, so nothing is sent. */
  email_enabled: boolean;
};

export type AlertRecipientCreate = {
  /** Each is an address, `Name <address>`, or a pasted list of them. */
  addresses: Array<string>;
};

export type SourceCreateAnswer = {
  id: string;
  tenant_id: string;
  /** Your own id of the tenant. */
  tenant_external_id: string | null;
  name: string;
  provider:
    | "stripe"
    | "github"
    | "shopify"
    | "slack"
    | "standard"
    | "gitlab"
    | "jira"
    | "paddle"
    | "postmark"
    | "telegram"
    | "typeform"
    | "linear"
    | "square"
    | "woocommerce"
    | "meta"
    | "zoom"
    | "notion"
    | "zendesk"
    | "hubspot"
    | "twilio"
    | "mailgun"
    | "adyen"
    | "sendgrid"
    | "polar"
    | "custom";
  custom: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
    id_header: string | null;
    id_field: string | null;
    type_header: string | null;
    type_field: string | null;
    forward_headers: Array<string>;
  } | null;
  /** Absent: only the provider's own headers are forwarded. */
  forward_headers?: Array<string>;
  /** A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. Notion's is shown until you set it as the secret. Needs `webhooks:manage`. */
  handshake_token?: string;
  /** The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. Null: the key lacks `webhooks:manage`, or the master key does not decrypt it. */
  url: string | null;
  /** When the last of the earlier URLs stops working. Null: only the current URL works. */
  previous_url_expires_at: string | null;
  /** With 0, every request gets 503. */
  secret_count: number;
  created_at: string;
  updated_at: string;
  status: "failing" | "pending" | "degraded" | "new" | "healthy";
  status_reason:
    | "secrets_undecryptable"
    | "unknown_provider"
    | "requests_refused"
    | "no_secret"
    | "endpoint_failing"
    | "endpoint_degraded"
    | "no_endpoint"
    | "field_not_found"
    | "no_request"
    | "no_incident";
  /** The reason in words for people. */
  status_detail: string;
  last_accepted_at: string | null;
  /** The periods of refused requests in the last 30 days, newest first. The oldest of 5 includes all earlier ones. */
  refusals: Array<{
    count: number;
    first_at: string;
    last_at: string;
    /** Null: no request has been accepted since. */
    ended_at: string | null;
    http_status: number;
    /** Of the last refusal, as is `http_status`. */
    cause: string;
  }>;
  /** What to do at the provider about refused requests. */
  recovery: string;
  /** The id and the type of `custom` that no accepted request has had. */
  not_found: Array<{
    field: "id" | "type";
    path: string;
    consequence: string;
  }>;
  /** Headers of accepted requests that the handler does not get. */
  unforwarded_headers: Array<{
    name: string;
    /** Why it is never forwarded. Null: `forward_headers` can name it. */
    withheld: string | null;
  }>;
  /** What was accepted, but is probably a mistake. Absent: nothing. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type SourceCreate = {
  /** Unique in the tenant. Its events have the type `{name}.{the provider's type}`, with the suffix `:source` if that is a built-in type. */
  name: string;
  provider:
    | "stripe"
    | "github"
    | "shopify"
    | "slack"
    | "standard"
    | "gitlab"
    | "jira"
    | "paddle"
    | "postmark"
    | "telegram"
    | "typeform"
    | "linear"
    | "square"
    | "woocommerce"
    | "meta"
    | "zoom"
    | "notion"
    | "zendesk"
    | "hubspot"
    | "twilio"
    | "mailgun"
    | "adyen"
    | "sendgrid"
    | "polar"
    | "custom";
  /** The provider's signing secret, or two during a rotation. The first signs what is forwarded. Without one, requests get 503. A secret in quotes is refused, unless `literal:` stands before them. Never shown. */
  secrets?: Array<string>;
  /** Required for the provider `custom`. */
  custom?: {
    /** The header that has the signature or the token. */
    header: string;
    /** An HMAC such as `sha256={hex}`, or a token such as `Bearer {secret}`. */
    value: string;
    /** What the HMAC is of: `{body}` or `{timestamp}.{body}`. */
    signs?: string;
    algorithm?: "sha256" | "sha1" | "sha512";
    /** A header that has the Unix time alone. */
    timestamp_header?: string | null;
    /** Has the sender's id of the event. Without an id, each repeat is a new event. */
    id_header?: string | null;
    /** The same as a field of the body. With both, their values are joined. */
    id_field?: string | null;
    /** Has the event's type. */
    type_header?: string | null;
    /** The same as a field of the body. With both, their values are joined. */
    type_field?: string | null;
    /** Like the source's own `forward_headers`, which every provider has. */
    forward_headers?: Array<string>;
  };
  /** Headers to store with each event and to forward, beside the provider's own. Each is a name, or a prefix such as `X-Acme-*`. The list replaces the stored one. */
  forward_headers?: Array<string>;
};

export type TenantPut = {
  name?: string;
  /** Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes. */
  svix_id?: string;
  /** Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown. */
  svix_token_digest?: string;
  /** Accept its names although an application that was imported from Svix with another key has them. */
  separate?: boolean;
  metadata?: Record<string, string | null> | null;
  policy?: {
    /** Where the text of a message is cut in mail events. Default: 16384. */
    webhook_text_bytes?: number;
    retention?: {
      /** How many days the tenant's events are retained. An event whose retry still waits stays until that ends. */
      events_days?: number;
    };
    /** A rate limit for its events. 0: no limit. Null: the service's default. */
    events_per_second?: number | null;
    /** A rate limit for its events. 0: no limit. Null: the service's default. */
    event_bytes_per_second?: number | null;
    /** The storage quota for the tenant's events and event types. 0: no limit. Null: the service's default. */
    storage_quota_bytes?: number | null;
    /** How many endpoints it may have. Null: the service's default. Lowering it deletes none. */
    max_endpoints?: number | null;
    /** Whether failed attempts and tests store their request and response. Default: true. */
    keep_answers?: boolean;
    /** Whether the secrets and header values of its endpoints can be read back. Each read is audited. */
    readable_secrets?: boolean;
    /** Whether its new endpoints and changed URLs must pass endpoint verification. Existing endpoints keep receiving until their URL changes. The hosts of Slack, Teams and Discord are exempt. An AWS destination must be on a public host of AWS or R2. Needs a platform or partner key. */
    require_verification?: boolean;
    /** Whether its endpoints may use the hosts in `PM_INTERNAL_TARGETS`. Only a platform key can change it. */
    internal_targets?: boolean;
    /** Defaults for the tenant's new endpoints, except chats and AWS destinations. */
    endpoint_defaults?: {
      body?: "envelope" | "data";
      svix_headers?: boolean;
    };
    /** Whether its own endpoints get the service's events, such as `endpoint.failing`. False withholds `endpoint.*` and `tenant.policy_updated`, even from endpoints that name them and from resends, and hides them in the portal. Your application's events are never withheld. Default: true. */
    endpoint_events?: boolean;
    /** The `max_per_second` of each of its endpoints that has none. An endpoint's own limit may be higher. */
    endpoint_max_per_second?: number | null;
    /** `svix`: its endpoints' default timeout is 30 s, 410 is an ordinary failure, `Retry-After` delays only that event, and retries end when an endpoint no longer subscribes. Default: `standard`. */
    delivery_rules?: "standard" | "svix";
    /** What happens to an event whose type is not registered. Null: the service's default. */
    unknown_types?: "refuse" | "register" | null;
  };
};

export type TenantPutAnswer = {
  id: string;
  /** Your own id of the tenant. */
  external_id: string | null;
  partner_id: string | null;
  /** A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id. */
  slug: string;
  name: string;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The Svix organization that its import named, if any. */
  svix_organization?: string;
  metadata: Record<string, string>;
  policy: {
    webhook_text_bytes: number;
    retention: {
      events_days: number;
    };
    events_per_second: number | null;
    event_bytes_per_second: number | null;
    storage_quota_bytes: number | null;
    max_endpoints: number | null;
    keep_answers: boolean;
    readable_secrets: boolean;
    require_verification: boolean;
    internal_targets: boolean;
    endpoint_defaults: {
      body: "envelope" | "data";
      svix_headers: boolean;
    };
    endpoint_events: boolean;
    endpoint_max_per_second: number | null;
    delivery_rules: "standard" | "svix";
    unknown_types: "refuse" | "register" | null;
  };
  storage: {
    /** The storage that the tenant's events and event types use. It may be a few minutes old. */
    bytes: number;
    /** Null: none. */
    quota_bytes: number | null;
    /** New events are refused now, with `storage_full`. */
    full: boolean;
  };
  created_at: string;
  updated_at: string;
  /** Present if the request sets a retention period that retries can outlast. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: null;
  } | null;
};

export type TenantUpdate = {
  name?: string;
  /** Your own id of the tenant. It works wherever the tenant's id does, and `/v1` never changes it. A new one must not start or end with white space, nor hold an invisible character. */
  external_id?: string;
  /** Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes. */
  svix_id?: string;
  /** Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown. */
  svix_token_digest?: string;
  /** Accept its names although an application that was imported from Svix with another key has them. */
  separate?: boolean;
  metadata?: Record<string, string | null> | null;
  policy?: {
    /** Where the text of a message is cut in mail events. Default: 16384. */
    webhook_text_bytes?: number;
    retention?: {
      /** How many days the tenant's events are retained. An event whose retry still waits stays until that ends. */
      events_days?: number;
    };
    /** A rate limit for its events. 0: no limit. Null: the service's default. */
    events_per_second?: number | null;
    /** A rate limit for its events. 0: no limit. Null: the service's default. */
    event_bytes_per_second?: number | null;
    /** The storage quota for the tenant's events and event types. 0: no limit. Null: the service's default. */
    storage_quota_bytes?: number | null;
    /** How many endpoints it may have. Null: the service's default. Lowering it deletes none. */
    max_endpoints?: number | null;
    /** Whether failed attempts and tests store their request and response. Default: true. */
    keep_answers?: boolean;
    /** Whether the secrets and header values of its endpoints can be read back. Each read is audited. */
    readable_secrets?: boolean;
    /** Whether its new endpoints and changed URLs must pass endpoint verification. Existing endpoints keep receiving until their URL changes. The hosts of Slack, Teams and Discord are exempt. An AWS destination must be on a public host of AWS or R2. Needs a platform or partner key. */
    require_verification?: boolean;
    /** Whether its endpoints may use the hosts in `PM_INTERNAL_TARGETS`. Only a platform key can change it. */
    internal_targets?: boolean;
    /** Defaults for the tenant's new endpoints, except chats and AWS destinations. */
    endpoint_defaults?: {
      body?: "envelope" | "data";
      svix_headers?: boolean;
    };
    /** Whether its own endpoints get the service's events, such as `endpoint.failing`. False withholds `endpoint.*` and `tenant.policy_updated`, even from endpoints that name them and from resends, and hides them in the portal. Your application's events are never withheld. Default: true. */
    endpoint_events?: boolean;
    /** The `max_per_second` of each of its endpoints that has none. An endpoint's own limit may be higher. */
    endpoint_max_per_second?: number | null;
    /** `svix`: its endpoints' default timeout is 30 s, 410 is an ordinary failure, `Retry-After` delays only that event, and retries end when an endpoint no longer subscribes. Default: `standard`. */
    delivery_rules?: "standard" | "svix";
    /** What happens to an event whose type is not registered. Null: the service's default. */
    unknown_types?: "refuse" | "register" | null;
  };
};

export type TenantDeleteAnswer = {
  tenant_id: string;
  partner_id: string | null;
  /** `running`: the tenant is gone, and its data is being removed. */
  status: "running" | "completed";
  requested_at: string;
  completed_at: string | null;
};

export type PartnerUpdate = {
  name?: string;
  status?: "active" | "suspended";
};

export type KeyRotate = {
  /** How long the old key stays valid. */
  overlap_hours?: number;
};

export type SignIn = {
  id: string;
  type: "person" | "key";
  name: string;
  email: string | null;
  /** Null: the key's permissions are not those of a role. */
  role: "viewer" | "support" | "admin" | null;
  permissions: Array<
    | "webhooks:read"
    | "webhooks:operate"
    | "webhooks:manage"
    | "events:read"
    | "events:send"
    | "events:write"
    | "tenants:read"
    | "tenants:create"
    | "tenants:manage"
    | "partners:read"
    | "partners:manage"
    | "keys:manage"
    | "erasure:manage"
    | "audit:read"
    | "platform:read"
    | "platform:ops"
  >;
  /** Open sessions. A person without any may still have portal links. */
  sessions: number;
  signed_in_at: string;
};

export type WebhookListForAllItem = {
  id: string;
  scope: "tenant" | "partner" | "platform";
  tenant_id: string | null;
  partner_id: string | null;
  /** Your own id of the endpoint. */
  external_id: string | null;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The `version` that Svix's API shows. */
  svix_version: number;
  metadata: Record<string, string>;
  /** A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`. */
  url: string;
  integration: "slack" | "teams" | "discord" | null;
  /** Without its credentials. Null: deliveries go to `url`. */
  destination: {
    kind: "sqs";
    queue_url: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "sns";
    topic_arn: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "eventbridge";
    event_bus_name: string | null;
    source: string | null;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "s3";
    bucket: string;
    prefix: string | null;
    path_style: boolean | null;
    region: string | null;
    endpoint_url: string | null;
  } | null;
  events: Array<string>;
  identity_ids: Array<string> | null;
  channels: Array<string> | null;
  filter: Record<string, unknown> | null;
  description: string | null;
  max_per_second: number | null;
  ordering: "owner" | null;
  on_dead: "continue" | "stop" | null;
  /** The endpoint's own retry schedule. Null: the service's. */
  retry_schedule: Array<number> | null;
  /** The endpoint's own timeout. Null: the default. */
  timeout_seconds: number | null;
  /** Statuses that count as delivered, like 2xx. */
  success_statuses: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up: boolean;
  /** The effective backoff schedule: seconds from each failed attempt to the next. */
  effective_retry_schedule: Array<number>;
  /** The effective timeout. */
  effective_timeout_seconds: number;
  /** The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none. */
  effective_max_per_second: number | null;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification: boolean;
  /** Null without `require_verification`. */
  verification: {
    /** Null: the endpoint is paused until it passes. */
    verified_at: string | null;
    /** Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code. */
    failure: {
      at: string;
      error: string;
      http_status: number | null;
      explanation: string;
    } | null;
  } | null;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses: boolean;
  /** Names only: every value is `***`. */
  headers: Record<string, string>;
  /** Names that an earlier release stored and that are refused now. Absent when there is none. */
  headers_not_sent?: Array<string>;
  signature_versions: Array<"v1" | "v1a" | "v2a">;
  /** `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them. */
  public_key: string | null;
  legacy_signature: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
  } | null;
  /** Without its secrets. */
  auth: {
    type: "basic";
    /** `***` where it is the secret: an API key without a password. */
    username: string;
  } | {
    type: "bearer";
  } | {
    type: "oauth2";
    /** The values of its query are `***` for a key that may only read. */
    token_url: string;
    client_id: string;
    scopes: Array<string>;
    audience: string | null;
    /** Present only if the client certificate takes the secret's place. */
    client_secret?: null;
    /** Values are `***`, except that of `resource`. Absent: there are none. */
    extra_params?: Record<string, string | Array<string>>;
  } | null;
  /** The key is never shown. */
  tls: {
    client_certificate: {
      subject: string;
      issuer: string;
      /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
      fingerprint: string;
      expires_at: string;
    } | null;
    ca:
      | Array<{
        subject: string;
        issuer: string;
        /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
        fingerprint: string;
        expires_at: string;
      }>
      | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name of its source. Absent: it has none. */
  source?: string;
  /** Certificates of `tls` that have expired, or do within 30 days. Absent when there is none. */
  warnings?: Array<{
    path: string;
    message: string;
    /** The whole filter as it was probably meant. */
    suggestion?: Record<string, unknown>;
  }>;
  /** Its health, as the console and the portal show it. */
  status: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
  /** Why it has this `status`. */
  status_reason:
    | "disabled_manually"
    | "disabled_automatically"
    | "unverified"
    | "paused_manually"
    | "partner_suspended"
    | "attempts_failing"
    | "transformation_failing"
    | "types_failing"
    | "share_failing"
    | "throttled"
    | "catching_up"
    | "blocked_in_order"
    | "rate_limited"
    | "receiver_slow"
    | "retries_waiting"
    | "service_delayed"
    | "nothing_delivered"
    | "no_incident";
  enabled: boolean;
  disabled_reason: "manual" | "gone" | "failing" | "requested" | null;
  /** When it was paused. Its deliveries wait, and none is lost. */
  paused_at: string | null;
  /** Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt. */
  throttled_until: string | null;
  consecutive_failures: number;
  last_success_at: string | null;
  last_failure_at: string | null;
  /** When its incident began. Null: it is not degraded. */
  degraded_since: string | null;
  /** Event types that keep failing while others succeed, each with its last response. */
  failing_types: Array<{
    type: string;
    since: string;
    failed_events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  }>;
  /** Set while a large share of its latest events fail their first attempt, whatever their type. */
  failing_share: {
    failed_events: number;
    events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  } | null;
  previous_secret_expires_at: string | null;
  /** When each secret before the previous one stops signing, the newest secret first. */
  older_secret_expiries: Array<string>;
  backlog: {
    /** Events that are still to be delivered, retries included. */
    waiting: number;
    /** Of those, the ones that wait for a scheduled retry. */
    in_backoff: number;
    /** Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is held, or waits for an earlier event of its owner. */
    due: number;
    /** Of those, the ones on which the transformation has failed. Absent when there is none. */
    waiting_for_code?: number;
    /** When the oldest waiting event occurred. */
    oldest_waiting_at: string | null;
    /** When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a time, or the endpoint is paused or disabled. */
    next_attempt_at: string | null;
    /** Whether retries are being sent ahead of their schedule, after an outage or on request. */
    catching_up: boolean;
    /** How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing was sent to it lately. */
    catch_up_seconds: number | null;
    /** They wait until then at least, because the receiver asked with `Retry-After`. */
    throttled_until?: string;
    /** They wait, and use no attempt, because of the service's DNS, network or egress proxy. Present if the instance that responds has met the fault in the last two minutes. */
    own_fault?: {
      code: string;
      explanation: string;
    };
    /** What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there. */
    limited_by?: {
      code: string;
      explanation: string;
      concurrency: number;
    };
    /** Events that were not delivered because the endpoint was disabled. */
    missed: number;
    /** When the oldest of them occurred. */
    missed_since: string | null;
    /** When these figures were counted. A large store is counted less often. Null: the endpoint is newer than the last count, so its figures are not known yet and read 0. */
    counted_at: string | null;
  };
  created_at: string;
  updated_at: string;
  /** Your own id of its tenant. Present in a list with `include_tenants`. */
  tenant_external_id?: string | null;
};

export type WebhookUpdate = {
  url?: string;
  /** With the same `kind`. A field that is left out stays, and null restores its default. The credentials are replaced together, and must be given again when the destination moves to another host, queue, topic, bus or bucket. */
  destination?: {
    kind: "sqs";
    /** The queue's URL. That of a FIFO queue ends in `.fifo`. */
    queue_url?: string;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id?: string;
    /** The secret of the access key. */
    secret_access_key?: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | {
    kind: "sns";
    /** The topic's ARN. That of a FIFO topic ends in `.fifo`. */
    topic_arn?: string;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id?: string;
    /** The secret of the access key. */
    secret_access_key?: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | {
    kind: "eventbridge";
    /** The name or the ARN of the default bus or a classic bus. A Custom Event Bus (`event-busv2`) is not supported. Default: `default`. */
    event_bus_name?: string | null;
    /** The `source` that rules match. Default: `pylota.webhooks`. */
    source?: string | null;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id?: string;
    /** The secret of the access key. */
    secret_access_key?: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | {
    kind: "s3";
    /** The bucket's name. */
    bucket?: string;
    /** The folder of the objects, such as `webhooks/`. Default: none. */
    prefix?: string | null;
    /** Whether the bucket is in the path instead of the host name. Default: with `endpoint_url`, or a dot in its name. */
    path_style?: boolean | null;
    /** Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS. */
    region?: string | null;
    /** The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint. */
    endpoint_url?: string | null;
    /** The id of the access key. */
    access_key_id?: string;
    /** The secret of the access key. */
    secret_access_key?: string;
    /** Only for a temporary access key. Deliveries fail once it has expired. */
    session_token?: string | null;
  } | null;
  /** `*`, or names of event types and of their families: `order.*` takes every type that begins with `order.`, later ones, too, and so do `orders/*`, `jira:*` and `ORDER_*`. An endpoint of a partner or the platform may also name types that tenants register later. Its `*` does not take the events of sources, so name those, as in `stripe.*`. An entry that another one covers is left out. */
  events?: Array<string>;
  /** Your own id of the endpoint, unique among the endpoints of its scope. Null removes it. */
  external_id?: string | null;
  metadata?: Record<string, string | null> | null;
  /** The `version` that Svix's API shows. It has no effect. */
  svix_version?: number;
  /** Limits the endpoint to the events of these mailboxes. */
  identity_ids?: Array<string> | null;
  /** Only events with one of these channels are sent. Null: events with any channel or none. */
  channels?: Array<string> | null;
  /** Only events whose `data` passes it are sent: `{ "amount": { "$gte": 100 } }`. Null and `{}`: all. */
  filter?: Record<string, unknown> | null;
  description?: string | null;
  /** Requests a second, over all instances. It may be a fraction: 0.5 is 30 a minute. */
  max_per_second?: number | null;
  /** `owner`: an owner's next event is sent when the previous one has ended. Other owners are not blocked. */
  ordering?: "owner" | null;
  /** With `ordering`. `stop`: a dead or missed event stops its owner until it is sent again or skipped. Otherwise the next one is sent. */
  on_dead?: "continue" | "stop" | null;
  /** Seconds from each failed attempt to the next, at most 14 days in all. `[]`: one attempt. Null: the service's schedule. A change applies from each delivery's next failure on. */
  retry_schedule?: Array<number> | null;
  /** How long the receiver has to respond. Null: 15, or 30 if the tenant's `delivery_rules` are `svix`. */
  timeout_seconds?: number | null;
  /** Statuses that count as delivered in addition to 2xx: any 3xx or 4xx except 401, 407, 408, 410 and 429. A redirect is never followed. */
  success_statuses?: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up?: boolean;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body?: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers?: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification?: boolean;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control?: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses?: boolean;
  enabled?: boolean;
  /** A paused endpoint gets nothing, loses nothing and uses up no attempts. `false` also ends the wait that its receiver asked for (`throttled_until`). */
  paused?: boolean;
  /** A header that is left out or given as `***` stays. Null removes a header, or all of them. When the endpoint moves to another origin, queue, topic, bus or bucket, each header must be given again or removed. */
  headers?: Record<string, string | null> | null;
  /** `v1` (HMAC) is required and the default. `v2a` and `v1a` add an Ed25519 signature. */
  signature_versions?: Array<"v1" | "v1a" | "v2a">;
  /** A second signature, in your previous system's format, until all receivers verify `webhook-signature`. */
  legacy_signature?: {
    /** The header that has the signature. */
    header: string;
    /** Its value: `sha256={hex}`, `{base64}`, `t={timestamp},v1={hex}`. */
    value: string;
    /** What the HMAC is of: `{body}` or `{timestamp}.{body}`. */
    signs?: string;
    algorithm?: "sha256" | "sha1" | "sha512";
    /** A header that has the timestamp alone, where the old system had one. */
    timestamp_header?: string | null;
    /** The old secret as text. Never shown. */
    secret: string;
  } | null;
  /** With the same `type`, a field that is left out stays. Null removes the credentials. When `url` or `token_url` moves to another origin, the secret must be given again. */
  auth?: {
    type: "basic";
    username?: string;
    /** Empty where the user name is an API key. Never shown. */
    password?: string;
  } | {
    type: "bearer";
    /** Never shown. */
    token?: string;
  } | {
    type: "oauth2";
    /** Checked like the endpoint's URL. */
    token_url?: string;
    client_id?: string;
    /** Never shown. Null: the client certificate of `tls` authenticates the client (RFC 8705). */
    client_secret?: string | null;
    /** A list, or one text with spaces between them. */
    scopes?: Array<string> | string | null;
    audience?: string | null;
    /** Further form fields of the token request, such as `resource`. A list repeats its name. In a change they replace all stored ones, and the value `***` keeps one. */
    extra_params?: Record<string, string | Array<string>> | null;
  } | null;
  /** Mutual TLS and private authorities. A field that is left out stays, and null removes it, or all of them. When `url` moves to another origin, the key must be given again. */
  tls?: {
    /** PEM: the certificate and its intermediates, in any order. It may hold the key, too. Alone it renews the certificate of the stored key. Null removes both. */
    client_certificate?: string | null;
    /** PEM, without a passphrase. Never shown. */
    client_key?: string | null;
    /** PEM: the authorities to trust instead of the public ones, or the receiver's self-signed certificate. */
    ca?: string | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name or id of a source of the same tenant. The endpoint gets only its events, with the provider's bytes, headers and signature, and `events` defaults to `*`. Needs a platform key. */
  source?: string | null;
};

export type WebhookUpdateAnswer = {
  id: string;
  scope: "tenant" | "partner" | "platform";
  tenant_id: string | null;
  partner_id: string | null;
  /** Your own id of the endpoint. */
  external_id: string | null;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The `version` that Svix's API shows. */
  svix_version: number;
  metadata: Record<string, string>;
  /** A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`. */
  url: string;
  integration: "slack" | "teams" | "discord" | null;
  /** Without its credentials. Null: deliveries go to `url`. */
  destination: {
    kind: "sqs";
    queue_url: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "sns";
    topic_arn: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "eventbridge";
    event_bus_name: string | null;
    source: string | null;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "s3";
    bucket: string;
    prefix: string | null;
    path_style: boolean | null;
    region: string | null;
    endpoint_url: string | null;
  } | null;
  events: Array<string>;
  identity_ids: Array<string> | null;
  channels: Array<string> | null;
  filter: Record<string, unknown> | null;
  description: string | null;
  max_per_second: number | null;
  ordering: "owner" | null;
  on_dead: "continue" | "stop" | null;
  /** The endpoint's own retry schedule. Null: the service's. */
  retry_schedule: Array<number> | null;
  /** The endpoint's own timeout. Null: the default. */
  timeout_seconds: number | null;
  /** Statuses that count as delivered, like 2xx. */
  success_statuses: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up: boolean;
  /** The effective backoff schedule: seconds from each failed attempt to the next. */
  effective_retry_schedule: Array<number>;
  /** The effective timeout. */
  effective_timeout_seconds: number;
  /** The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none. */
  effective_max_per_second: number | null;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification: boolean;
  /** Null without `require_verification`. */
  verification: {
    /** Null: the endpoint is paused until it passes. */
    verified_at: string | null;
    /** Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code. */
    failure: {
      at: string;
      error: string;
      http_status: number | null;
      explanation: string;
    } | null;
  } | null;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses: boolean;
  /** Names only: every value is `***`. */
  headers: Record<string, string>;
  /** Names that an earlier release stored and that are refused now. Absent when there is none. */
  headers_not_sent?: Array<string>;
  signature_versions: Array<"v1" | "v1a" | "v2a">;
  /** `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them. */
  public_key: string | null;
  legacy_signature: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
  } | null;
  /** Without its secrets. */
  auth: {
    type: "basic";
    /** `***` where it is the secret: an API key without a password. */
    username: string;
  } | {
    type: "bearer";
  } | {
    type: "oauth2";
    /** The values of its query are `***` for a key that may only read. */
    token_url: string;
    client_id: string;
    scopes: Array<string>;
    audience: string | null;
    /** Present only if the client certificate takes the secret's place. */
    client_secret?: null;
    /** Values are `***`, except that of `resource`. Absent: there are none. */
    extra_params?: Record<string, string | Array<string>>;
  } | null;
  /** The key is never shown. */
  tls: {
    client_certificate: {
      subject: string;
      issuer: string;
      /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
      fingerprint: string;
      expires_at: string;
    } | null;
    ca:
      | Array<{
        subject: string;
        issuer: string;
        /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
        fingerprint: string;
        expires_at: string;
      }>
      | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name of its source. Absent: it has none. */
  source?: string;
  /** Entries of `events` that look misspelt, parts of the filter that probably cannot match, a chat's `url` that probably will not post, and settings without effect or with a surprising one. All are saved as given. Also certificates of `tls` that expire. Absent when there is none. */
  warnings?: Array<{
    path: string;
    message: string;
    /** The whole filter as it was probably meant. */
    suggestion?: Record<string, unknown>;
  }>;
  /** Its health, as the console and the portal show it. */
  status: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
  /** Why it has this `status`. */
  status_reason:
    | "disabled_manually"
    | "disabled_automatically"
    | "unverified"
    | "paused_manually"
    | "partner_suspended"
    | "attempts_failing"
    | "transformation_failing"
    | "types_failing"
    | "share_failing"
    | "throttled"
    | "catching_up"
    | "blocked_in_order"
    | "rate_limited"
    | "receiver_slow"
    | "retries_waiting"
    | "service_delayed"
    | "nothing_delivered"
    | "no_incident";
  enabled: boolean;
  disabled_reason: "manual" | "gone" | "failing" | "requested" | null;
  /** When it was paused. Its deliveries wait, and none is lost. */
  paused_at: string | null;
  /** Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt. */
  throttled_until: string | null;
  consecutive_failures: number;
  last_success_at: string | null;
  last_failure_at: string | null;
  /** When its incident began. Null: it is not degraded. */
  degraded_since: string | null;
  /** Event types that keep failing while others succeed, each with its last response. */
  failing_types: Array<{
    type: string;
    since: string;
    failed_events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  }>;
  /** Set while a large share of its latest events fail their first attempt, whatever their type. */
  failing_share: {
    failed_events: number;
    events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  } | null;
  previous_secret_expires_at: string | null;
  /** When each secret before the previous one stops signing, the newest secret first. */
  older_secret_expiries: Array<string>;
  backlog: {
    /** Events that are still to be delivered, retries included. */
    waiting: number;
    /** Of those, the ones that wait for a scheduled retry. */
    in_backoff: number;
    /** Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is held, or waits for an earlier event of its owner. */
    due: number;
    /** Of those, the ones on which the transformation has failed. Absent when there is none. */
    waiting_for_code?: number;
    /** When the oldest waiting event occurred. */
    oldest_waiting_at: string | null;
    /** When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a time, or the endpoint is paused or disabled. */
    next_attempt_at: string | null;
    /** Whether retries are being sent ahead of their schedule, after an outage or on request. */
    catching_up: boolean;
    /** How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing was sent to it lately. */
    catch_up_seconds: number | null;
    /** They wait until then at least, because the receiver asked with `Retry-After`. */
    throttled_until?: string;
    /** They wait, and use no attempt, because of the service's DNS, network or egress proxy. Present if the instance that responds has met the fault in the last two minutes. */
    own_fault?: {
      code: string;
      explanation: string;
    };
    /** What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there. */
    limited_by?: {
      code: string;
      explanation: string;
      concurrency: number;
    };
    /** Events that were not delivered because the endpoint was disabled. */
    missed: number;
    /** When the oldest of them occurred. */
    missed_since: string | null;
    /** When these figures were counted. A large store is counted less often. Null: the endpoint is newer than the last count, so its figures are not known yet and read 0. */
    counted_at: string | null;
  };
  created_at: string;
  updated_at: string;
};

export type WebhookRotateSecret = {
  /** How long requests are also signed with the replaced secret. Earlier ones keep their own expiry, but 0 ends them all. */
  overlap_hours?: number;
  /** A secret that the receiver has already: `whsec_` and 24 to 75 bytes in base64. Without it one is generated. */
  secret?: string;
};

export type WebhookRotateSecretAnswer = {
  id: string;
  scope: "tenant" | "partner" | "platform";
  tenant_id: string | null;
  partner_id: string | null;
  /** Your own id of the endpoint. */
  external_id: string | null;
  /** Its id in the Svix that it was imported from. */
  svix_id: string | null;
  /** The `version` that Svix's API shows. */
  svix_version: number;
  metadata: Record<string, string>;
  /** A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`. */
  url: string;
  integration: "slack" | "teams" | "discord" | null;
  /** Without its credentials. Null: deliveries go to `url`. */
  destination: {
    kind: "sqs";
    queue_url: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "sns";
    topic_arn: string;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "eventbridge";
    event_bus_name: string | null;
    source: string | null;
    region: string | null;
    endpoint_url: string | null;
  } | {
    kind: "s3";
    bucket: string;
    prefix: string | null;
    path_style: boolean | null;
    region: string | null;
    endpoint_url: string | null;
  } | null;
  events: Array<string>;
  identity_ids: Array<string> | null;
  channels: Array<string> | null;
  filter: Record<string, unknown> | null;
  description: string | null;
  max_per_second: number | null;
  ordering: "owner" | null;
  on_dead: "continue" | "stop" | null;
  /** The endpoint's own retry schedule. Null: the service's. */
  retry_schedule: Array<number> | null;
  /** The endpoint's own timeout. Null: the default. */
  timeout_seconds: number | null;
  /** Statuses that count as delivered, like 2xx. */
  success_statuses: Array<number> | null;
  /** Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true. */
  catch_up: boolean;
  /** The effective backoff schedule: seconds from each failed attempt to the next. */
  effective_retry_schedule: Array<number>;
  /** The effective timeout. */
  effective_timeout_seconds: number;
  /** The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none. */
  effective_max_per_second: number | null;
  /** `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another. */
  body: "envelope" | "data";
  /** Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another. */
  svix_headers: boolean;
  /** The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`. */
  require_verification: boolean;
  /** Null without `require_verification`. */
  verification: {
    /** Null: the endpoint is paused until it passes. */
    verified_at: string | null;
    /** Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code. */
    failure: {
      at: string;
      error: string;
      http_status: number | null;
      explanation: string;
    } | null;
  } | null;
  /** Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false. */
  delivery_control: boolean;
  /** Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false. */
  keep_successful_responses: boolean;
  /** Names only: every value is `***`. */
  headers: Record<string, string>;
  /** Names that an earlier release stored and that are refused now. Absent when there is none. */
  headers_not_sent?: Array<string>;
  signature_versions: Array<"v1" | "v1a" | "v2a">;
  /** `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them. */
  public_key: string | null;
  legacy_signature: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
  } | null;
  /** Without its secrets. */
  auth: {
    type: "basic";
    /** `***` where it is the secret: an API key without a password. */
    username: string;
  } | {
    type: "bearer";
  } | {
    type: "oauth2";
    /** The values of its query are `***` for a key that may only read. */
    token_url: string;
    client_id: string;
    scopes: Array<string>;
    audience: string | null;
    /** Present only if the client certificate takes the secret's place. */
    client_secret?: null;
    /** Values are `***`, except that of `resource`. Absent: there are none. */
    extra_params?: Record<string, string | Array<string>>;
  } | null;
  /** The key is never shown. */
  tls: {
    client_certificate: {
      subject: string;
      issuer: string;
      /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
      fingerprint: string;
      expires_at: string;
    } | null;
    ca:
      | Array<{
        subject: string;
        issuer: string;
        /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
        fingerprint: string;
        expires_at: string;
      }>
      | null;
  } | null;
  /** One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version. */
  payload_version?: string;
  /** The name of its source. Absent: it has none. */
  source?: string;
  /** Certificates of `tls` that have expired, or do within 30 days. Absent when there is none. */
  warnings?: Array<{
    path: string;
    message: string;
    /** The whole filter as it was probably meant. */
    suggestion?: Record<string, unknown>;
  }>;
  /** Its health, as the console and the portal show it. */
  status: "disabled" | "paused" | "failing" | "degraded" | "recovering" | "new" | "healthy";
  /** Why it has this `status`. */
  status_reason:
    | "disabled_manually"
    | "disabled_automatically"
    | "unverified"
    | "paused_manually"
    | "partner_suspended"
    | "attempts_failing"
    | "transformation_failing"
    | "types_failing"
    | "share_failing"
    | "throttled"
    | "catching_up"
    | "blocked_in_order"
    | "rate_limited"
    | "receiver_slow"
    | "retries_waiting"
    | "service_delayed"
    | "nothing_delivered"
    | "no_incident";
  enabled: boolean;
  disabled_reason: "manual" | "gone" | "failing" | "requested" | null;
  /** When it was paused. Its deliveries wait, and none is lost. */
  paused_at: string | null;
  /** Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt. */
  throttled_until: string | null;
  consecutive_failures: number;
  last_success_at: string | null;
  last_failure_at: string | null;
  /** When its incident began. Null: it is not degraded. */
  degraded_since: string | null;
  /** Event types that keep failing while others succeed, each with its last response. */
  failing_types: Array<{
    type: string;
    since: string;
    failed_events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  }>;
  /** Set while a large share of its latest events fail their first attempt, whatever their type. */
  failing_share: {
    failed_events: number;
    events: number;
    error:
      | "timeout"
      | "dns"
      | "tls"
      | "connect"
      | "redirect"
      | "status_4xx"
      | "status_410"
      | "status_5xx"
      | "ssrf_blocked"
      | "invalid_url"
      | "secret_unavailable"
      | "event_unavailable"
      | "endpoint_disabled"
      | "filter_too_costly"
      | "missing_form"
      | "cancelled";
    http_status: number | null;
  } | null;
  previous_secret_expires_at: string | null;
  /** When each secret before the previous one stops signing, the newest secret first. */
  older_secret_expiries: Array<string>;
  backlog: {
    /** Events that are still to be delivered, retries included. */
    waiting: number;
    /** Of those, the ones that wait for a scheduled retry. */
    in_backoff: number;
    /** Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is held, or waits for an earlier event of its owner. */
    due: number;
    /** Of those, the ones on which the transformation has failed. Absent when there is none. */
    waiting_for_code?: number;
    /** When the oldest waiting event occurred. */
    oldest_waiting_at: string | null;
    /** When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a time, or the endpoint is paused or disabled. */
    next_attempt_at: string | null;
    /** Whether retries are being sent ahead of their schedule, after an outage or on request. */
    catching_up: boolean;
    /** How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing was sent to it lately. */
    catch_up_seconds: number | null;
    /** They wait until then at least, because the receiver asked with `Retry-After`. */
    throttled_until?: string;
    /** They wait, and use no attempt, because of the service's DNS, network or egress proxy. Present if the instance that responds has met the fault in the last two minutes. */
    own_fault?: {
      code: string;
      explanation: string;
    };
    /** What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there. */
    limited_by?: {
      code: string;
      explanation: string;
      concurrency: number;
    };
    /** Events that were not delivered because the endpoint was disabled. */
    missed: number;
    /** When the oldest of them occurred. */
    missed_since: string | null;
    /** When these figures were counted. A large store is counted less often. Null: the endpoint is newer than the last count, so its figures are not known yet and read 0. */
    counted_at: string | null;
  };
  created_at: string;
  updated_at: string;
  /** `whsec_` and its bytes in base64. Shown once, unless the tenant's policy has `readable_secrets`. */
  secret: string;
  /** Present when the secret can be read again. */
  secret_readable?: true;
  /** Only of a rotation. `unchanged`: the given secret was already the current one. */
  rotation?: "rotated" | "unchanged";
};

export type WebhookVerifyAnswer = {
  webhook_id: string;
  passed: boolean;
  /** Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code. */
  failure: {
    at: string;
    error: string;
    http_status: number | null;
    explanation: string;
  } | null;
};

export type WebhookSecretAnswer = {
  /** `whsec_` and its bytes in base64. */
  secret: string;
};

export type WebhookStatusAnswer = {
  /** `incident`: a person must act. `warning`: single events have failed or are being retried, an endpoint is recovering, or the report is not `complete`. */
  state: "ok" | "warning" | "incident";
  /** `incident`: the service has a fault or is not `delivering`, or the outages are `widespread`. Single receivers that are down do not count. `unknown`: the key may not see a fault. */
  service_state: "ok" | "unknown" | "incident";
  /** False: the store is held, or this instance runs with `--no-deliveries`. */
  delivering: boolean;
  /** Present while the store is held, because it may not be the live one. */
  hold?: {
    /** Such as `backup`, `other_database` or `other_environment`. */
    reason: string;
    message: string;
    fix: string;
  };
  /** One page. Faults of the service come first, then those of the sender, then those of receivers, each with the newest first. */
  incidents: Array<{
    /** Who has to act. `service`: its operator. `sender`: the application whose events are rejected or lack a form, or a source that refuses requests. `receiver`: the endpoint's owner. */
    fault: "service" | "sender" | "receiver";
    /** As on the dashboard, such as `failing`, `degraded` or `rejected`. */
    status: string;
    /** What happens, in words for people. */
    summary: string;
    detail: string;
    /** The receiver's last failed response. */
    http_status: number | null;
    /** How many events are undelivered or were rejected. */
    events: number;
    /** False: `events` is a lower bound. */
    events_exact: boolean;
    since: string | null;
    /** The change before the failures of one of its endpoints. Only the first 20 incidents of a page have this field. */
    change?: {
      kind:
        | "destination"
        | "url"
        | "auth"
        | "tls"
        | "headers"
        | "secret"
        | "overlap"
        | "signatures"
        | "code"
        | "payload_version"
        | "format"
        | "timeout"
        | "success_statuses"
        | "schema";
      /** Such as `The URL was changed`. */
      summary: string;
      at: string;
      /** Who made it. A name needs `audit:read`. Null: nobody did, or the key may not know. */
      by: string | null;
      webhook_id: string;
    } | null;
    next_retry_at: string | null;
    /** The name of the outbox that has the incident. */
    outbox: string | null;
    /** The source that has refused `events` requests since it last accepted one. Needs a platform key. */
    source?: {
      id: string;
      name: string;
      provider: string;
      tenant_id: string;
      /** Your own id of the tenant. */
      tenant_external_id: string | null;
      last_refused_at: string;
      /** What to do at the provider about the refused requests. */
      recovery: string;
    };
    /** Empty for rejected events, and for an incident of the service or an outbox. */
    endpoints: Array<{
      id: string;
      name: string;
      tenant_id: string | null;
      /** Your own id of the tenant. */
      tenant_external_id: string | null;
    }>;
  }>;
  /** Pass it as `cursor` for further incidents. */
  next_cursor: string | null;
  /** Over all pages. */
  totals: {
    /** By `fault`. */
    incidents: {
      service: number;
      sender: number;
      receiver: number;
    };
    /** By `status`. */
    endpoints: {
      failing: number;
      degraded: number;
      recovering: number;
      disabled: number;
    };
    /** Tenants with an incident at an endpoint. */
    tenants: number;
  };
  outages: {
    /** Tenants with a receiver that is down. */
    tenants: number;
    /** Tenants with a receiver that went down in the last 15 minutes. */
    recent: number;
    /** So many are `recent` that they probably share a cause. */
    widespread: boolean;
  };
  backlog: {
    /** Deliveries that wait for their first attempt. */
    pending: number;
    retrying: number;
    /** Deliveries that a disabled endpoint missed, or that ran out of retries or were lost within the last day. */
    failed: number;
  };
  /** The sources whose configured id or type is never found. It needs a platform key, and does not change `state`. */
  source_warnings?: Array<{
    id: string;
    name: string;
    message: string;
  }>;
  /** False: a limit has made `backlog.failed` an estimate or has left out refusing sources, or the key may not see an incident. Rejected events need `events:read`, and dead letters and outboxes need `platform:read`. */
  complete: boolean;
  counted_at: string;
};

export type WebhookIncidentAnswer = {
  /** Null: nothing fails. */
  incident: {
    /** `code`: its transformation fails. `disabled`: by the service. `retrying`: any other failed attempts. */
    cause: "failing" | "degraded" | "code" | "disabled" | "retrying";
    since: string | null;
    /** What happens, in words for people. */
    summary: string;
    help: string | null;
    /** The types that fail while others succeed. */
    event_types: Array<string>;
    /** Of the latest failed attempt. For a delay it is the event that blocks the others, or the oldest late one. */
    event_id: string | null;
    http_status: number | null;
    /** From that attempt's response, or the transformation's error, if the key may read responses. */
    message: string | null;
    /** The endpoint was changed after its last attempt, so that attempt is not described. */
    untried: boolean;
    /** The change between the last success and the first failure. */
    change: {
      kind:
        | "destination"
        | "url"
        | "auth"
        | "tls"
        | "headers"
        | "secret"
        | "overlap"
        | "signatures"
        | "code"
        | "payload_version"
        | "format"
        | "timeout"
        | "success_statuses"
        | "schema";
      /** Such as `The URL was changed`. */
      summary: string;
      at: string;
      /** Who made it. A name needs `audit:read`. Null: nobody did, or the key may not know. */
      by: string | null;
    } | null;
  } | null;
};

export type WebhookReplay = {
  event_ids: Array<string>;
} | {
  /** From this time on. A date alone means 00:00 UTC. */
  since: string;
  /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
  until: string;
  status?: "succeeded" | "failed" | "dead" | "skipped";
};

export type WebhookReplayAnswer = {
  queued: number;
  /** Present when a part of the request selects nothing and is probably a mistake. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type WebhookCancel = {
  /** Names and wildcards. An unknown one is refused. Absent: all. */
  types?: Array<string>;
  /** From this time on. A date alone means 00:00 UTC. */
  since?: string;
  /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
  until?: string;
  /** Only counts, and changes nothing. */
  dry_run?: boolean;
  /** Only these events. Your own `event_id` selects that event of every owner. Absent: all. */
  event_ids?: Array<string>;
  /** How many deliveries a dry run examines. Absent: all. */
  count_limit?: number;
};

export type WebhookCancelAnswer = {
  /** Deliveries that were cancelled, or would be. */
  count: number;
  /** Further matching deliveries, whose request may be in flight. Such a request may still arrive, but no other one starts. */
  under_way: number;
  /** False: the counts are lower bounds, because a dry run stopped at `count_limit`, or many events are not yet matched to their endpoints. Otherwise absent. */
  exact?: boolean;
  /** Present when a part of the request selects nothing and is probably a mistake. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type WebhookTest = {
  /** Sends this type's registered example, or `{}` if it has none. Absent: a `webhook.test`. */
  type?: string;
  /** Replaces the example. It is sent exactly as written, even null, and is not checked against the type's schema. Needs `webhooks:manage`. */
  data?: unknown;
  /** Sends the example of this version, and leaves the endpoint's unchanged. Default: the endpoint's. */
  payload_version?: string;
};

export type WebhookTestAnswer = {
  id: string;
  webhook_id: string;
  tenant_id: string | null;
  /** The event's `id`. */
  event_id: string;
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
  };
  event_type: string;
  /** The event's owner. Null: it has none, or it is no longer stored or out of the key's reach. */
  owner_id: string | null;
  attempt: number;
  first_attempt: number;
  /** Whether it was made ahead of the retry schedule, by a catch-up or on request. */
  early: boolean;
  /** How many attempts of the retry schedule are used, this one included. Early ones use none. */
  scheduled_attempts: number;
  status: "succeeded" | "failed" | "dead" | "skipped";
  http_status: number | null;
  error:
    | "timeout"
    | "dns"
    | "tls"
    | "connect"
    | "redirect"
    | "status_4xx"
    | "status_410"
    | "status_5xx"
    | "ssrf_blocked"
    | "invalid_url"
    | "secret_unavailable"
    | "event_unavailable"
    | "endpoint_disabled"
    | "filter_too_costly"
    | "missing_form"
    | "cancelled"
    | null;
  /** More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`. */
  cause: string | null;
  /** For people: why the attempt failed, and what usually helps. Null: it did not fail. */
  explanation: string | null;
  duration_ms: number;
  next_attempt_at: string | null;
  created_at: string;
  /** The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints. */
  url: string | null;
  /** The first 4 KB of the receiver's response, as text. Null: it did not respond. When there was no OAuth2 token: the token URL, its status and its response. */
  answer: string | null;
  /** The test was sent, but events wait until then, because the receiver asked with `Retry-After`. */
  throttled_until?: string;
};

export type WebhookResend = {
  /** Names and wildcards. An unknown one is refused. Absent: all. */
  types?: Array<string>;
  /** From this time on. A date alone means 00:00 UTC. */
  since?: string;
  /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
  until?: string;
  /** Only counts, and changes nothing. */
  dry_run?: boolean;
  /** Default: `undelivered` (pending, `retrying` and `failed`), or `all` with `event_ids`. `failed` is `dead` (no retry is left) and `missed` (the endpoint was disabled). */
  status?:
    | "undelivered"
    | "retrying"
    | "failed"
    | "dead"
    | "missed"
    | "all"
    | "delivered"
    | "skipped"
    | "cancelled";
  event_ids?: Array<string>;
  /** Return a `resend_id`, by which the result can be read for a day. A dry run has none. */
  track?: boolean;
  /** How many deliveries of each status are examined for the counts. It does not limit what is sent. */
  count_limit?: number;
};

export type WebhookResendAnswer = {
  /** Events that are sent, or would be. Pending ones keep their place in the queue. */
  count: number;
  by_status: {
    pending: number;
    retrying: number;
    failed: number;
    delivered: number;
    /** Skipped, cancelled, or from before the endpoint subscribed. */
    other: number;
  };
  /** False: counting stopped at a limit, and the counts are lower bounds. */
  exact: boolean;
  /** The events wait, because the endpoint is paused or its partner is suspended. */
  held: boolean;
  /** The recovery that was started for some or all of the events. It can be paused and cancelled. */
  recovery_id: string | null;
  /** Present with `track`. */
  resend_id?: string;
  /** Present when a part of the request selects nothing and is probably a mistake. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type WebhookGetResendAnswer = {
  id: string;
  /** `done`: each event has had an attempt, or cannot be sent. */
  state: "running" | "paused" | "done" | "cancelled" | "stopped";
  /** Why it stopped by itself, and what to do. */
  reason: string | null;
  /** The events that the resend counted. If it was not `exact`, it sends more. */
  count: number;
  delivered: number;
  /** Events whose latest attempt failed. They are retried like any other. */
  failed: number;
  /** Events that were skipped, cancelled or erased, or are no longer subscribed to. */
  gone: number;
  /** Not sent yet. A cancelled resend sends only those that it has queued. */
  waiting: number;
  created_at: string;
};

export type WebhookRetryNowAnswer = {
  webhook_id: string;
  /** Deliveries that waited in backoff at `counted_at`. They are sent in the background at the endpoint's rate, after any `throttled_until`. The endpoint's `backlog` shows the progress. */
  count: number;
  counted_at: string;
};

export type WebhookOrderAnswer = {
  /** Owners that are stopped, or whose events wait for an earlier one. */
  waiting_owners: number;
  stopped_owners: number;
  /** What those owners wait for: stopped ones first, then the oldest, at most 100. */
  first_events: Array<{
    id: string;
    type: string;
    /** Null: the key may not read events, or this one is gone. */
    owner_id: string | null;
    sequence: number;
    occurred_at: string;
    /** It is dead or missed. Its owner waits until it is replayed or skipped. */
    stopped: boolean;
    /** Events that wait for it. */
    behind: number;
  }>;
};

export type WebhookSkip = {
  event_id: string;
};

export type WebhookSkipAnswer = {
  id: string;
  /** False: its delivery has ended, or is not ordered. Nothing was changed. */
  skipped: boolean;
};

export type WebhookHistoryItem = {
  id: string;
  at: string;
  action: string;
  /** Who did it: a key, a person or a portal link. Null: a command on the machine, or the service. */
  key_id: string | "outbox" | null;
  tenant_id: string | null;
  partner_id: string | null;
  subject: string;
  /** Who did it, as they were called then. */
  actor: {
    type: "person" | "key" | "portal" | "command" | "outbox" | "service";
    /** For `portal`: the application's own id of its user. */
    id: string | null;
    /** Null: unknown, or hidden from the calling key. */
    name: string | null;
    email: string | null;
    /** Of a key. */
    level: "platform" | "partner" | "tenant" | "identity" | null;
    /** For `portal`: who created the link. */
    link_created_by?: {
      type: "person" | "key" | "portal" | "command" | "outbox" | "service";
      /** For `portal`: the application's own id of its user. */
      id: string | null;
      /** Null: unknown, or hidden from the calling key. */
      name: string | null;
      email: string | null;
      /** Of a key. */
      level: "platform" | "partner" | "tenant" | "identity" | null;
    };
  };
  /** Empty if no field changed, if the changes were not recorded, or if its tenant is deleted. */
  changes: Array<{
    /** As the API names it, such as `url` or `auth.client_secret`. */
    field: string;
    /** Null: it was not set. */
    old: unknown;
    new: unknown;
    /** The field has changed, but `***` hides all or part of its values. They may look equal. */
    redacted?: true;
    /** The values were too long. Lists lack the items that both had, and `…` marks a cut. */
    truncated?: true;
  }>;
  /** An endpoint or tenant was saved as it was. */
  unchanged?: true;
};

export type Header = {
  headers: Record<string, string>;
  /** Headers such as `authorization` and `x-api-key`, whose values are never returned. */
  sensitive: Array<string>;
};

export type DeliveryListItem = {
  id: string;
  webhook_id: string;
  tenant_id: string | null;
  /** The event's `id`. */
  event_id: string;
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
  };
  event_type: string;
  /** The event's owner. Null: it has none, or it is no longer stored or out of the key's reach. */
  owner_id: string | null;
  attempt: number;
  first_attempt: number;
  /** Whether it was made ahead of the retry schedule, by a catch-up or on request. */
  early: boolean;
  /** How many attempts of the retry schedule are used, this one included. Early ones use none. */
  scheduled_attempts: number;
  status: "succeeded" | "failed" | "dead" | "skipped";
  http_status: number | null;
  error:
    | "timeout"
    | "dns"
    | "tls"
    | "connect"
    | "redirect"
    | "status_4xx"
    | "status_410"
    | "status_5xx"
    | "ssrf_blocked"
    | "invalid_url"
    | "secret_unavailable"
    | "event_unavailable"
    | "endpoint_disabled"
    | "filter_too_costly"
    | "missing_form"
    | "cancelled"
    | null;
  /** More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`. */
  cause: string | null;
  /** For people: why the attempt failed, and what usually helps. Null: it did not fail. */
  explanation: string | null;
  duration_ms: number;
  next_attempt_at: string | null;
  created_at: string;
  /** The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints. */
  url: string | null;
};

export type DeliveryRedeliverAnswer = {
  queued: number;
};

export type RecoveryUpdate = {
  state: "paused" | "running" | "cancelled";
};

export type TransformationPut = {
  /** A JavaScript module, such as `export default (event) => ({ body, headers })`. Its result may also have `contentType`, and `cancel: true` to skip the event. */
  code?: string;
  /** In place of `code`: a built-in template. */
  ready?: "slack" | "teams" | "discord";
  /** In place of `code`: that of this version. */
  version?: number;
};

export type TransformationPutAnswer = {
  version: number;
  /** Null: this change removed the code. */
  code: string | null;
  /** The key or portal link that made the change. */
  key_id: string | null;
  /** Null: hidden from this key. */
  key_name: string | null;
  created_at: string;
  /** The code is saved, but returns extra fields, or is the template of another chat service. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type TransformationTryOutAnswer = {
  results: Array<{
    /** Null: there is no event yet, so a test's was taken. */
    event_id: string | null;
    event_type: string;
    /** The code in use has failed on this event. */
    waiting: boolean;
    /** Null: the code fails, or skips the event. */
    output: {
      /** With `content-type`, unless that is `application/json`. */
      headers: Record<string, string>;
      /** `headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none. */
      header_spellings?: Array<string>;
      body: string;
    } | null;
    /** The code returns `cancel: true`, so nothing would be sent. */
    skipped: boolean;
    error: string | null;
    /** The first 50 lines that it wrote to `console`. */
    logs: Array<string>;
    /** What the run ignored, such as extra fields of the result. */
    warnings: Array<string>;
  }>;
};

export type EventSearchItem = {
  /** The event's id, which receivers get as `webhook-id`. */
  id: string;
  /** The id that its producer gave it, for deduplication. Null: none. */
  event_id: string | null;
  type: string;
  tenant_id: string | null;
  identity_id: string | null;
  owner_kind: "mailbox" | "domain" | "job" | "custom" | "platform" | "source";
  /** Null: the event has no owner, and so no order. */
  owner_id: string | null;
  sequence: number | null;
  channels: Array<string> | null;
  priority: "low" | "normal";
  occurred_at: string;
  /** The payload is gone; the event can no longer be read or replayed. */
  erased: boolean;
  /** What `q` matched. Null without `q`. */
  matched: {
    field: "id" | "event_id" | "owner_id" | "tenant_id" | "type" | "payload";
    /** True: `q` is this id. False: the field contains `q`, or resembles it. */
    exact: boolean;
    /** The matching text and its surroundings, as plain text. Null for an exact match. */
    snippet: {
      before: string;
      match: string;
      after: string;
    } | null;
  } | null;
  delivery: {
    /** The first of these values that one of `endpoints` has. `none`: the event was for none of them. */
    status: "failed" | "missed" | "retrying" | "waiting" | "succeeded" | "cancelled" | "skipped" | "none";
    /** The event's deliveries to the endpoints that this key reaches. */
    endpoints: Array<{
      webhook_id: string;
      /** `waiting`: no attempt yet. `retrying`: another attempt follows. `failed`: none follows. `missed`: the endpoint was disabled. */
      status: "failed" | "missed" | "retrying" | "waiting" | "succeeded" | "cancelled" | "skipped";
      next_attempt_at: string | null;
      last_attempt: {
        id: string;
        attempt: number;
        http_status: number | null;
        error:
          | "timeout"
          | "dns"
          | "tls"
          | "connect"
          | "redirect"
          | "status_4xx"
          | "status_410"
          | "status_5xx"
          | "ssrf_blocked"
          | "invalid_url"
          | "secret_unavailable"
          | "event_unavailable"
          | "endpoint_disabled"
          | "filter_too_costly"
          | "missing_form"
          | "cancelled"
          | null;
        created_at: string;
      } | null;
    }>;
  };
};

export type EventCreateBatch = {
  events: Array<{
    type: string;
    /** What the type's schema accepts. Sent on exactly as written. */
    data: unknown;
    /** Your own id, for deduplication. If this owner has it already, nothing is appended and the first event is returned. Receivers do not see it. */
    event_id?: string;
    /** Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. They are not part of the envelope. */
    channels?: Array<string> | null;
    /** Headers for each request of this event, or attributes at a queue. They are not signed, and an endpoint's own header of the same name wins. */
    headers?: Record<string, string> | null;
    /** Older forms of `data`, by payload version. An endpoint gets the form of its own version, else of the next later one here, else `data`. */
    versions?: Record<string, unknown> | null;
    /** `low` is for imports and backfills: the event uses the capacity that other deliveries leave. At an ordered endpoint, its owner's order wins. Default: `normal`. */
    priority?: "low" | "normal" | null;
    /** The tenant: its id (`ten_…`) or your own id of it. An unknown one is created, if the key may create tenants and the id has no white space at an end and no invisible character. A tenant's own key can leave it out. */
    tenant?: string;
    /** What the event happened to, such as an order. Its events are numbered. Without it there is no order. */
    owner?: string;
  }>;
  /** For an outbox: when each event was emitted, in Unix ms. Every event then needs an `event_id`. It keeps its `webhook-id` if the store loses it and you send it again with the same time and content. */
  emitted_at_ms?: Array<number>;
  /** After a refused event, later ones of its owner are refused as `held_back`. So each owner's events are accepted only in their order. */
  in_order?: boolean;
};

export type EventCreateBatchAnswer = {
  data: Array<
    {
      tenant_id: string;
      event: {
        /** The event's id, which receivers get as `webhook-id`. */
        id: string;
        /** The id that its producer gave it, for deduplication. Null: none. */
        event_id: string | null;
        type: string;
        sequence: number | null;
      };
      duplicate: boolean;
      /** The event is accepted, but a payload version's form is missing or was not checked. Absent: none. */
      warnings?: Array<{
        path: string;
        message: string;
      }>;
    } | {
      error: {
        code: string;
        message: string;
        retryable: boolean;
        fix: string;
        details: Record<string, unknown>;
      };
    }
  >;
};

export type EventListItem = {
  /** The event's id, which receivers get as `webhook-id`. */
  id: string;
  /** The id that its producer gave it, for deduplication. Null: none. */
  event_id: string | null;
  type: string;
  tenant_id: string | null;
  identity_id: string | null;
  owner_kind: "mailbox" | "domain" | "job" | "custom" | "platform" | "source";
  /** Null: the event has no owner, and so no order. */
  owner_id: string | null;
  sequence: number | null;
  channels: Array<string> | null;
  priority: "low" | "normal";
  occurred_at: string;
  /** The payload is gone; the event can no longer be read or replayed. */
  erased: boolean;
  /** What `q` matched. Null without `q`. */
  matched?: {
    field: "id" | "event_id" | "owner_id" | "tenant_id" | "type" | "payload";
    /** True: `q` is this id. False: the field contains `q`, or resembles it. */
    exact: boolean;
    /** The matching text and its surroundings, as plain text. Null for an exact match. */
    snippet: {
      before: string;
      match: string;
      after: string;
    } | null;
  } | null;
  delivery?: {
    /** The first of these values that one of `endpoints` has. `none`: the event was for none of them. */
    status: "failed" | "missed" | "retrying" | "waiting" | "succeeded" | "cancelled" | "skipped" | "none";
    /** The event's deliveries to the endpoints that this key reaches. */
    endpoints: Array<{
      webhook_id: string;
      /** `waiting`: no attempt yet. `retrying`: another attempt follows. `failed`: none follows. `missed`: the endpoint was disabled. */
      status: "failed" | "missed" | "retrying" | "waiting" | "succeeded" | "cancelled" | "skipped";
      next_attempt_at: string | null;
      last_attempt: {
        id: string;
        attempt: number;
        http_status: number | null;
        error:
          | "timeout"
          | "dns"
          | "tls"
          | "connect"
          | "redirect"
          | "status_4xx"
          | "status_410"
          | "status_5xx"
          | "ssrf_blocked"
          | "invalid_url"
          | "secret_unavailable"
          | "event_unavailable"
          | "endpoint_disabled"
          | "filter_too_costly"
          | "missing_form"
          | "cancelled"
          | null;
        created_at: string;
      } | null;
    }>;
  };
};

export type EventListenAnswer = {
  requests: Array<{
    type: string;
    headers: Record<string, string>;
    body: string;
    /** Replaces `body` if that is not UTF-8. */
    body_base64?: string;
    /** A parameter to append to `target`, which the signature covers. */
    query?: string;
  }>;
  /** Requests that a source has dropped as repeats. Absent: none. */
  duplicates?: Array<{
    /** The event that it repeats. Null: it is erased or not found. */
    id: string | null;
    /** The provider's id. */
    event_id: string;
    type: string;
  }>;
  /** The source's provider signs the URL. Ask again with `target`. */
  needs_target?: true;
  /** The provider has a signature that is forwarded as it came. Only the provider's own secret verifies that one. */
  keeps_signature?: true;
  after: string;
  /** Verifies the requests: `whsec_…`. */
  signing_secret: string;
};

export type EventTraceAnswer = {
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    tenant_id: string | null;
    identity_id: string | null;
    owner_id: string | null;
    sequence: number | null;
    channels: Array<string> | null;
    priority: "low" | "normal";
    occurred_at: string;
    erased: boolean;
    /** Absent: none, or erased. */
    headers?: Record<string, string>;
    /** The payload versions of its older forms. Absent: none, or erased. */
    versions?: Array<string>;
  };
  endpoints: Array<{
    webhook_id: string;
    scope: "tenant" | "partner" | "platform";
    matched: boolean;
    /** The rule that excludes the event. */
    rule:
      | "deleted"
      | "disabled"
      | "test_events_are_never_fanned_out"
      | "other_scope"
      | "about_itself"
      | "event_type"
      | "identity_filter"
      | "tenant_policy"
      | "channels"
      | "source"
      | "filter"
      | "created_after_event"
      | "changed_since"
      | null;
    /** Of the rule `filter`: the JSON of the clause that failed. */
    clause?: string;
    /** The delivery's status, as in the list of events. `none`: it has no delivery here. */
    status: "failed" | "missed" | "retrying" | "waiting" | "succeeded" | "cancelled" | "skipped" | "none";
    /** Why it has this `status`. */
    status_reason:
      | "delivered"
      | "skipped_by_code"
      | "cancelled"
      | "event_unavailable"
      | "no_retry_left"
      | "endpoint_disabled"
      | "endpoint_paused"
      | "partner_suspended"
      | "throttled"
      | "rate_limited"
      | "waiting_for_code"
      | "waiting_in_order"
      | "dead_lettered"
      | "waiting_for_fan_out"
      | "queued"
      | "in_flight"
      | "backoff"
      | "unknown"
      | "not_matched"
      | "forgotten";
    /** Its stage in the pipeline. Prefer `status`. */
    state:
      | "not_matched"
      | "waiting_for_fan_out"
      | "queued"
      | "in_flight"
      | "retrying"
      | "held"
      | "waiting_in_order"
      | "missed"
      | "waiting_for_code"
      | "succeeded"
      | "skipped"
      | "dead"
      | "dead_lettered"
      | "forgotten"
      | "unknown";
    attempts: Array<{
      id: string;
      webhook_id: string;
      tenant_id: string | null;
      /** The event's `id`. */
      event_id: string;
      event: {
        /** The event's id, which receivers get as `webhook-id`. */
        id: string;
        /** The id that its producer gave it, for deduplication. Null: none. */
        event_id: string | null;
      };
      event_type: string;
      /** The event's owner. Null: it has none, or it is no longer stored or out of the key's reach. */
      owner_id: string | null;
      attempt: number;
      first_attempt: number;
      /** Whether it was made ahead of the retry schedule, by a catch-up or on request. */
      early: boolean;
      /** How many attempts of the retry schedule are used, this one included. Early ones use none. */
      scheduled_attempts: number;
      status: "succeeded" | "failed" | "dead" | "skipped";
      http_status: number | null;
      error:
        | "timeout"
        | "dns"
        | "tls"
        | "connect"
        | "redirect"
        | "status_4xx"
        | "status_410"
        | "status_5xx"
        | "ssrf_blocked"
        | "invalid_url"
        | "secret_unavailable"
        | "event_unavailable"
        | "endpoint_disabled"
        | "filter_too_costly"
        | "missing_form"
        | "cancelled"
        | null;
      /** More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`. */
      cause: string | null;
      /** For people: why the attempt failed, and what usually helps. Null: it did not fail. */
      explanation: string | null;
      duration_ms: number;
      next_attempt_at: string | null;
      created_at: string;
      /** The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints. */
      url: string | null;
    }>;
    next: {
      attempt: number;
      /** Null: with the partner's reactivation, or at any moment. */
      at: string | null;
      /** If nothing changes, the delivery ends dead with this error. */
      error:
        | "timeout"
        | "dns"
        | "tls"
        | "connect"
        | "redirect"
        | "status_4xx"
        | "status_410"
        | "status_5xx"
        | "ssrf_blocked"
        | "invalid_url"
        | "secret_unavailable"
        | "event_unavailable"
        | "endpoint_disabled"
        | "filter_too_costly"
        | "missing_form"
        | "cancelled"
        | null;
    } | null;
    /** At an ordered endpoint: the first event of its owner that has not ended. */
    waits_for: {
      /** Null: its first attempt is not on record yet. */
      id: string | null;
      sequence: number;
      /** It is dead or missed, and has stopped its owner. */
      stopped: boolean;
    } | null;
    /** Later events of its owner wait until it has ended, or is skipped. */
    holds_up: boolean;
    replayable_until: string | null;
    /** It waits until then at least, because the receiver asked with `Retry-After`. */
    throttled_until?: string;
    /** The endpoint's `max_per_second`, while the delivery waits for that. `next.at` is then an estimate. */
    rate_limit?: number;
    /** The endpoint's when the event occurred. */
    payload_version?: string;
    /** Present when the sender left out the form of the endpoint's payload version, until the payload is erased. */
    missing_form?: {
      version: string;
      /** How the payload fails that version's schema. */
      error: string;
      /** For people. */
      explanation: string;
    };
    /** Of `waiting_for_code`: how the transformation failed. */
    code_error?: string;
  }>;
};

export type RejectedEvent = {
  id: string;
  at: string;
  first_at: string;
  /** Above 1, the entry stands for repeats of one error since `first_at`, and has the ids of the latest. */
  count: number;
  /** The API key that sent it, or the source that received it. Null: the outbox relay inside the service. */
  key_id: string | null;
  /** Such as `/v1/events/batch`. Null: the outbox relay inside the service. */
  route: string | null;
  request_id: string | null;
  /** Null: it names no tenant that its key can access. */
  tenant_id: string | null;
  /** The tenant as the sender named it. */
  tenant: string | null;
  /** Null: the type is missing, or the body could not be read. */
  type: string | null;
  owner: string | null;
  /** The sender's own id of the event. */
  event_id: string | null;
  /** The HTTP status of the error. */
  status: number;
  code: string;
  /** The first invalid field, such as `data.currency`. `*` replaces a key that may be data. */
  field: string | null;
  reason: string;
};

export type Usage = {
  /** The UTC day on which the events were accepted, such as `2026-10-01`. */
  day: string;
  tenant_id: string;
  /** Your own id of the tenant. A deleted tenant has none. */
  external_id: string | null;
  partner_id: string | null;
  /** Accepted events, without duplicates, tests and the service's own events. */
  events: number;
  /** One for each event and each of the tenant's endpoints that it matched, even if the delivery waits, was missed or was cancelled. Retries add none. */
  deliveries: number;
  /** The deliveries that have arrived so far, also on a later day. */
  delivered: number;
  /** False: the day is still being counted, or it began before `counted_since`. */
  complete: boolean;
};

export type OwnerErasePayloads = {
  /** The owner, exactly as its events name it. */
  owner_id: string;
  /** True: `owner_id` is the `owner_hash` in the audit entry of an erasure that is repeated. */
  hashed?: boolean;
};

export type Owner = {
  id: string;
  tenant_id: string;
  status: "running" | "completed";
  /** How many of the owner's events have no payload so far, including those erased earlier. */
  events_erased: number;
  requested_at: string;
  completed_at: string | null;
};

export type OwnerSend = {
  type: string;
  /** What the type's schema accepts. Sent on exactly as written. */
  data: unknown;
  /** Your own id, for deduplication. If this owner has it already, nothing is appended and the first event is returned. Receivers do not see it. */
  event_id?: string;
  /** Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. They are not part of the envelope. */
  channels?: Array<string> | null;
  /** Headers for each request of this event, or attributes at a queue. They are not signed, and an endpoint's own header of the same name wins. */
  headers?: Record<string, string> | null;
  /** Older forms of `data`, by payload version. An endpoint gets the form of its own version, else of the next later one here, else `data`. */
  versions?: Record<string, unknown> | null;
  /** `low` is for imports and backfills: the event uses the capacity that other deliveries leave. At an ordered endpoint, its owner's order wins. Default: `normal`. */
  priority?: "low" | "normal" | null;
};

export type OwnerSendAnswer = {
  owner: {
    tenant_id: string;
    key: string;
    sequence: number;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  };
  duplicate: boolean;
  /** The event is accepted, but a payload version's form is missing or was not checked. Absent: none. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type OwnerSendBatch = {
  events: Array<{
    type: string;
    /** What the type's schema accepts. Sent on exactly as written. */
    data: unknown;
    /** Your own id, for deduplication. If this owner has it already, nothing is appended and the first event is returned. Receivers do not see it. */
    event_id?: string;
    /** Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. They are not part of the envelope. */
    channels?: Array<string> | null;
    /** Headers for each request of this event, or attributes at a queue. They are not signed, and an endpoint's own header of the same name wins. */
    headers?: Record<string, string> | null;
    /** Older forms of `data`, by payload version. An endpoint gets the form of its own version, else of the next later one here, else `data`. */
    versions?: Record<string, unknown> | null;
    /** `low` is for imports and backfills: the event uses the capacity that other deliveries leave. At an ordered endpoint, its owner's order wins. Default: `normal`. */
    priority?: "low" | "normal" | null;
  }>;
};

export type OwnerSendBatchAnswer = {
  owner: {
    tenant_id: string;
    key: string;
    sequence: number;
  };
  data: Array<{
    event: {
      /** The event's id, which receivers get as `webhook-id`. */
      id: string;
      /** The id that its producer gave it, for deduplication. Null: none. */
      event_id: string | null;
      type: string;
      sequence: number;
    };
    duplicate: boolean;
    /** The event is accepted, but a payload version's form is missing or was not checked. Absent: none. */
    warnings?: Array<{
      path: string;
      message: string;
    }>;
  }>;
};

export type EventTypePut = {
  schema?: Record<string, unknown> | boolean | null;
  /** Must satisfy the schema. Null: none. */
  example?: unknown;
  description?: string | null;
  /** Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted. */
  archived?: boolean;
  /** The console and the portal mark it as deprecated. Nothing else changes. */
  deprecated?: boolean;
  /** The name of a group of types, shown on its page. */
  group?: string | null;
  feature_flags?: Array<string> | null;
  /** JSON Schemas by version. A version that is left out stays. Null removes one, or all of them. */
  schemas?: Record<string, unknown> | null;
};

export type EventTypePutAnswer = {
  name: string;
  /** The scope that the type belongs to. */
  scope: "tenant" | "partner" | "platform";
  description: string;
  /** A JSON Schema of the data. With `{}` any data is accepted. */
  schema: Record<string, unknown> | boolean;
  example: unknown;
  /** Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted. */
  archived: boolean;
  /** The console and the portal mark it as deprecated. Nothing else changes. */
  deprecated: boolean;
  /** The name of a group of types, shown on its page. */
  group: string | null;
  /** If there are any, only customers with one of them are shown the type. Deliveries do not change. */
  feature_flags: Array<string>;
  /** JSON Schemas by version, of any draft. They are shown, and no event is checked against them. */
  schemas: Record<string, unknown> | null;
  created_at: string;
  updated_at: string;
  /** What may be a mistake, such as an unknown keyword of the schema. */
  warnings?: Array<{
    path: string;
    message: string;
  }>;
};

export type OutboxPut = {
  /** Committed events that are still to be sent. */
  waiting: number;
  oldest_at: string | null;
  refused: {
    count: number;
    /** The first of them. */
    events: Array<{
      id: string;
      tenant: string;
      owner: string | null;
      type: string;
      since: string;
      code: string;
      message: string;
      fix: string;
    }>;
  };
  /** Why the outbox has stopped, such as `connection_refused` or `not_installed`. */
  fault: string | null;
  /** The version of the outbox SQL in the database, if the relay knows it. */
  sql_version?: number;
  /** Lets the service recognise the outbox at a new address, and forget the old one. */
  identity?: {
    ids: Array<string>;
    instance: string;
  };
};

export type Outbox = {
  /** This service's id. An outbox gives its events to one service. */
  service: string;
  /** The version of the outbox SQL that this release installs. */
  sql_version: number;
  /** The id of the service's store, by which a relay recognises a copy of a database. */
  store: string;
  /** `PM_ENV_NAME`, or else `PM_ENV`. */
  environment: string;
};

export type OutboxListItem = {
  /** The database's address without a password: `db.example.com:5432/shop`. */
  name: string;
  /** Committed events that are still to be sent. */
  waiting: number;
  oldest_at: string | null;
  refused: {
    count: number;
    /** The first of them. */
    events: Array<{
      id: string;
      tenant: string;
      owner: string | null;
      type: string;
      since: string;
      code: string;
      message: string;
      fix: string;
    }>;
  };
  /** Why the outbox has stopped, such as `connection_refused` or `not_installed`. */
  fault: string | null;
  /** The version of the outbox SQL in the database, if the relay knows it. */
  sql_version?: number;
  told_at: string;
};

export type AuditEvent = {
  id: string;
  at: string;
  action: string;
  /** Who did it: a key, a person or a portal link. Null: a command on the machine, or the service. */
  key_id: string | "outbox" | null;
  tenant_id: string | null;
  partner_id: string | null;
  subject: string;
  /** Who did it, as they were called then. */
  actor: {
    type: "person" | "key" | "portal" | "command" | "outbox" | "service";
    /** For `portal`: the application's own id of its user. */
    id: string | null;
    /** Null: unknown, or hidden from the calling key. */
    name: string | null;
    email: string | null;
    /** Of a key. */
    level: "platform" | "partner" | "tenant" | "identity" | null;
    /** For `portal`: who created the link. */
    link_created_by?: {
      type: "person" | "key" | "portal" | "command" | "outbox" | "service";
      /** For `portal`: the application's own id of its user. */
      id: string | null;
      /** Null: unknown, or hidden from the calling key. */
      name: string | null;
      email: string | null;
      /** Of a key. */
      level: "platform" | "partner" | "tenant" | "identity" | null;
    };
  };
  /** Empty if no field changed, if the changes were not recorded, or if its tenant is deleted. */
  changes: Array<{
    /** As the API names it, such as `url` or `auth.client_secret`. */
    field: string;
    /** Null: it was not set. */
    old: unknown;
    new: unknown;
    /** The field has changed, but `***` hides all or part of its values. They may look equal. */
    redacted?: true;
    /** The values were too long. Lists lack the items that both had, and `…` marks a cut. */
    truncated?: true;
  }>;
  /** An endpoint or tenant was saved as it was. */
  unchanged?: true;
};

export type BrandingPut = {
  /** Your application's name, as your customers know it. */
  name?: string;
  /** A PNG, WebP or SVG image as a data URL. */
  logo?: string | null;
  /** The colour of buttons and links. It is darkened or lightened where contrast requires it. */
  color?: string | null;
  /** Where “Back to …” leads. */
  back_url?: string | null;
  /** Your support contact, shown to customers. */
  support?: string | null;
  /** The origins that may embed the portal in an iframe: `https://app.example.com`, or `https://*.example.com` for all subdomains. */
  embed_origins?: Array<string> | null;
};

export type PayloadVersionPut = {
  /** The oldest first. An empty list turns versions off. */
  versions: Array<string>;
  /** Removes versions that are in use. Their endpoints move to the next later version. */
  force?: boolean;
};

export type SourceListForTenantItem = {
  id: string;
  tenant_id: string;
  /** Your own id of the tenant. */
  tenant_external_id: string | null;
  name: string;
  provider:
    | "stripe"
    | "github"
    | "shopify"
    | "slack"
    | "standard"
    | "gitlab"
    | "jira"
    | "paddle"
    | "postmark"
    | "telegram"
    | "typeform"
    | "linear"
    | "square"
    | "woocommerce"
    | "meta"
    | "zoom"
    | "notion"
    | "zendesk"
    | "hubspot"
    | "twilio"
    | "mailgun"
    | "adyen"
    | "sendgrid"
    | "polar"
    | "custom";
  custom: {
    header: string;
    value: string;
    signs: string;
    algorithm: "sha256" | "sha1" | "sha512";
    timestamp_header: string | null;
    id_header: string | null;
    id_field: string | null;
    type_header: string | null;
    type_field: string | null;
    forward_headers: Array<string>;
  } | null;
  /** Absent: only the provider's own headers are forwarded. */
  forward_headers?: Array<string>;
  /** A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. Notion's is shown until you set it as the secret. Needs `webhooks:manage`. */
  handshake_token?: string;
  /** The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. Null: the key lacks `webhooks:manage`, or the master key does not decrypt it. */
  url: string | null;
  /** When the last of the earlier URLs stops working. Null: only the current URL works. */
  previous_url_expires_at: string | null;
  /** With 0, every request gets 503. */
  secret_count: number;
  created_at: string;
  updated_at: string;
  status: "failing" | "pending" | "degraded" | "new" | "healthy";
  status_reason:
    | "secrets_undecryptable"
    | "unknown_provider"
    | "requests_refused"
    | "no_secret"
    | "endpoint_failing"
    | "endpoint_degraded"
    | "no_endpoint"
    | "field_not_found"
    | "no_request"
    | "no_incident";
  /** The reason in words for people. */
  status_detail: string;
  last_accepted_at: string | null;
  /** The periods of refused requests in the last 30 days, newest first. The oldest of 5 includes all earlier ones. */
  refusals: Array<{
    count: number;
    first_at: string;
    last_at: string;
    /** Null: no request has been accepted since. */
    ended_at: string | null;
    http_status: number;
    /** Of the last refusal, as is `http_status`. */
    cause: string;
  }>;
  /** What to do at the provider about refused requests. */
  recovery: string;
  /** The id and the type of `custom` that no accepted request has had. */
  not_found: Array<{
    field: "id" | "type";
    path: string;
    consequence: string;
  }>;
  /** Headers of accepted requests that the handler does not get. */
  unforwarded_headers: Array<{
    name: string;
    /** Why it is never forwarded. Null: `forward_headers` can name it. */
    withheld: string | null;
  }>;
};

export type SourceUpdate = {
  /** The provider's signing secret, or two during a rotation. The first signs what is forwarded. Without one, requests get 503. A secret in quotes is refused, unless `literal:` stands before them. Never shown. */
  secrets?: Array<string>;
  /** An omitted field keeps its value. Null removes an optional header or field. */
  custom?: {
    /** The header that has the signature or the token. */
    header?: string;
    /** An HMAC such as `sha256={hex}`, or a token such as `Bearer {secret}`. */
    value?: string;
    /** What the HMAC is of: `{body}` or `{timestamp}.{body}`. */
    signs?: string;
    algorithm?: "sha256" | "sha1" | "sha512";
    /** A header that has the Unix time alone. */
    timestamp_header?: string | null;
    /** Has the sender's id of the event. Without an id, each repeat is a new event. */
    id_header?: string | null;
    /** The same as a field of the body. With both, their values are joined. */
    id_field?: string | null;
    /** Has the event's type. */
    type_header?: string | null;
    /** The same as a field of the body. With both, their values are joined. */
    type_field?: string | null;
    /** Like the source's own `forward_headers`, which every provider has. */
    forward_headers?: Array<string>;
  };
  /** Headers to store with each event and to forward, beside the provider's own. Each is a name, or a prefix such as `X-Acme-*`. The list replaces the stored one. */
  forward_headers?: Array<string>;
};

export type SourceRotateUrl = {
  /** How long the current URL still works. Each earlier one works until its own expiry, and 0 ends them all. */
  overlap_hours?: number;
};

export type PortalOptionPut = {
  /** What customers cannot use or change. Endpoints keep their settings. */
  disabled_features?:
    | Array<
      | "resend"
      | "export"
      | "email_alerts"
      | "filters"
      | "transformations"
      | "authentication"
      | "headers"
      | "delivery_settings"
      | "request_format"
    >
    | null;
  /** The destination kinds that customers cannot add. Existing endpoints keep working. */
  disabled_kinds?:
    | Array<"webhook" | "slack" | "teams" | "discord" | "sqs" | "sns" | "eventbridge" | "s3">
    | null;
};

export type DoctorRun = {
  /** Checks to leave out. */
  skip?: Array<"dns" | "endpoints" | "smtp" | "concurrency">;
  /** In place of the other checks, find and repair the dropped deliveries of a page of events. */
  deep?: {
    /** From this time on. A date alone means 00:00 UTC. */
    since?: string;
    /** Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. */
    until?: string;
    cursor?: string;
    /** Count dropped deliveries, and repair nothing. */
    dry_run?: boolean;
  };
};

export type Doctor = {
  version: string;
  findings: Array<{
    check: string;
    /** `failed`: deliveries suffer now. `warning`: somebody should look at it. */
    status: "ok" | "warning" | "failed";
    /** What was found. */
    found: string;
    /** What to do about it. Null: nothing. */
    mend: string | null;
  }>;
  deep?: {
    /** Events that were checked. */
    events: number;
    /** Deliveries that had neither a final result nor a job. */
    dropped: number;
    /** How many of the dropped deliveries this check repaired. */
    repaired: number;
    /** Deliveries that may have been dropped. They are not sent. */
    uncertain: number;
    /** The first 100 uncertain deliveries. */
    uncertain_examples: Array<{
      webhook_id: string;
      event_id: string;
      reason: "rules_changed" | "disabled" | "cancelled" | "retention";
    }>;
    /** Null: the whole range has been checked. */
    next_cursor: string | null;
  };
};

export type DeadLetter = {
  id: string;
  kind: "fanout" | "deliver";
  webhook_id: string | null;
  /** How many events the job covers. */
  events: number;
  error: string;
  created_at: string;
  /** The dead letter reports this damaged row, and covers no events. */
  row?: {
    /** The row's key, as a JSON array. */
    key: string;
    /** `removed`, `rebuilt`, `kept`, or `page` for a page of the file. */
    state: string;
    advice: string;
  };
};

export type NotificationPreferencePut = {
  kind: "new_mail";
  mode: "off" | "on";
  filter?: "all" | "needs_reply";
};

export type NotificationPreference = {
  user_id: string;
  kind: "new_mail";
  mode: "off" | "on";
  filter: "all" | "needs_reply";
  updated_at: string;
};

export type Notification = {
  id: string;
  user_id: string;
  kind: "new_mail";
  count: number;
  needs_reply_count: number;
  /** The first of them, at most 20. */
  messages: Array<{
    identity_id: string;
    message_id: string;
  }>;
  created_at: string;
};

export type IdentityListItem = {
  id: string;
  tenant_id: string;
  display_name: string;
  description: string | null;
  external_id: string | null;
  status: "active" | "paused" | "deleting";
  paused_reason: "manual" | "abuse_threshold" | "tenant_suspended" | null;
  primary_address: string | null;
  created_at: string;
  updated_at: string;
};

export type IdentityUpdate = {
  display_name?: string;
  description?: string | null;
  external_id?: string | null;
};

export type IdentityDeleteAnswer = {
  identity: {
    id: string;
    tenant_id: string;
    display_name: string;
    description: string | null;
    external_id: string | null;
    status: "active" | "paused" | "deleting";
    paused_reason: "manual" | "abuse_threshold" | "tenant_suspended" | null;
    primary_address: string | null;
    created_at: string;
    updated_at: string;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
  events: Array<{
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  }>;
  erasure_request_id: string;
};

export type IdentityPause = {
  reason?: "manual" | "abuse_threshold" | "tenant_suspended";
  metrics?: Record<string, number>;
};

export type IdentityCreateEvent = {
  type: "identity.key_created";
  data: {
    identity_id: string;
    kid: string;
  };
  event_id?: string;
} | {
  type: "identity.key_rotated";
  data: {
    identity_id: string;
    kid: string;
    previous_kid: string | null;
  };
  event_id?: string;
} | {
  type: "identity.key_revoked";
  data: {
    identity_id: string;
    kid: string;
  };
  event_id?: string;
} | {
  type: "quota.warning";
  data: {
    metric: string;
    used: number;
    limit: number;
    scope: "tenant" | "identity";
  };
  event_id?: string;
} | {
  type: "verification.received";
  data: {
    message_id: string;
    sender_domain: string;
    kind: "code" | "link";
  };
  event_id?: string;
};

export type IdentityCreateEventAnswer = {
  emitted: boolean;
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type AddressPromote = {
  /** How long the previous primary address keeps receiving mail. */
  retire_after_days?: number;
};

export type MessageListItem = {
  id: string;
  thread_id: string;
  direction: "inbound" | "outbound";
  status:
    | "received"
    | "quarantined"
    | "released"
    | "queued"
    | "sent"
    | "delivered"
    | "deferred"
    | "bounced"
    | "complained"
    | "rejected"
    | "failed"
    | "uncertain"
    | "suppressed"
    | "canceled";
  from: {
    address: string;
    name: string | null;
  };
  to: Array<{
    address: string;
    name: string | null;
  }>;
  cc: Array<{
    address: string;
    name: string | null;
  }>;
  delivered_to: string | null;
  is_primary_recipient: boolean;
  subject: string | null;
  sent_at: string | null;
  received_at: string | null;
  kind: "mail" | "auto_reply" | "bulk" | "bounce" | "calendar";
  labels: Array<string>;
  in_reply_to: string | null;
  flags: Array<string>;
};

export type MessageRelease = {
  reason?: string | null;
  /** The user who released it; without one it is the calling key. */
  user_id?: string;
};

export type MessageReleaseAnswer = {
  message: {
    id: string;
    thread_id: string;
    direction: "inbound" | "outbound";
    status:
      | "received"
      | "quarantined"
      | "released"
      | "queued"
      | "sent"
      | "delivered"
      | "deferred"
      | "bounced"
      | "complained"
      | "rejected"
      | "failed"
      | "uncertain"
      | "suppressed"
      | "canceled";
    from: {
      address: string;
      name: string | null;
    };
    to: Array<{
      address: string;
      name: string | null;
    }>;
    cc: Array<{
      address: string;
      name: string | null;
    }>;
    delivered_to: string | null;
    is_primary_recipient: boolean;
    subject: string | null;
    sent_at: string | null;
    received_at: string | null;
    kind: "mail" | "auto_reply" | "bulk" | "bounce" | "calendar";
    labels: Array<string>;
    in_reply_to: string | null;
    flags: Array<string>;
  };
  event: {
    /** The event's id, which receivers get as `webhook-id`. */
    id: string;
    /** The id that its producer gave it, for deduplication. Null: none. */
    event_id: string | null;
    type: string;
    sequence: number;
  } | null;
};

export type MessageTriage = {
  needs_reply: boolean;
  priority: "low" | "normal" | "high";
  category: string | null;
};

export type MessageAddOutcome = {
  outcome: "sent";
  provider: string;
  provider_message_id?: string | null;
  sent_via_fallback?: boolean;
} | {
  outcome: "delivered";
  recipient: string;
  smtp_code?: number | null;
} | {
  outcome: "deferred";
  recipient: string;
  smtp_code?: number | null;
  smtp_response?: string | null;
} | {
  outcome: "bounced";
  recipient: string;
  bounce_type: "hard" | "soft";
  smtp_code?: number | null;
  smtp_response?: string | null;
} | {
  outcome: "complained";
  recipient: string;
} | {
  outcome: "rejected";
  reason: string;
  detail?: string | null;
} | {
  outcome: "failed";
  reason: string;
} | {
  outcome: "uncertain";
  reason: string;
  fix?: string;
} | {
  outcome: "reconciled";
  status: "sent" | "failed";
} | {
  outcome: "suppressed";
  recipients: Array<string>;
} | {
  outcome: "canceled";
};

export type DomainCheck = {
  result:
    | "unverified"
    | "verifying"
    | "healthy"
    | "degraded"
    | "failing"
    | "nameservers_changed"
    | "ownership_record_missing"
    | "registration_changed"
    | "zone_expired";
  issues?: Array<{
    code: string;
    record: string;
    fix: string;
  }>;
  fallback_active?: boolean;
};
