"""The API's results and request bodies. Made by `deno task clients` from the route table."""

from typing import Any, Dict, List, Literal, Mapping, NotRequired, TypedDict, Union

from . import inputs


class _FieldOfTheRequest:
    """Only a value of the type `Any` is an instance of this class."""


AnyFields = Mapping[str, _FieldOfTheRequest]
"""Accepts a body that is annotated as `Dict[str, Any]` or `Mapping[str, Any]`. The service checks its fields."""


class TenantPolicyRetention(TypedDict):
    events_days: int


class TenantPolicyEndpointDefaults(TypedDict):
    body: Literal["envelope", "data"]
    svix_headers: bool


class TenantPolicy(TypedDict):
    webhook_text_bytes: int
    retention: TenantPolicyRetention
    events_per_second: Union[int, None]
    event_bytes_per_second: Union[int, None]
    storage_quota_bytes: Union[int, None]
    max_endpoints: Union[int, None]
    keep_answers: bool
    readable_secrets: bool
    require_verification: bool
    internal_targets: bool
    endpoint_defaults: TenantPolicyEndpointDefaults
    endpoint_events: bool
    endpoint_max_per_second: Union[float, None]
    delivery_rules: Literal["standard", "svix"]
    unknown_types: Union[Literal["refuse", "register"], None]


class TenantStorage(TypedDict):
    # The storage that the tenant's events and event types use. It may be a few minutes old.
    bytes: int
    # Null: none.
    quota_bytes: Union[int, None]
    # New events are refused now, with `storage_full`.
    full: bool


class Tenant(TypedDict):
    id: str
    # Your own id of the tenant.
    external_id: Union[str, None]
    partner_id: Union[str, None]
    # A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id.
    slug: str
    name: str
    # Its id in the Svix that it was imported from.
    svix_id: Union[str, None]
    # The Svix organization that its import named, if any.
    svix_organization: NotRequired[str]
    metadata: Dict[str, str]
    policy: TenantPolicy
    storage: TenantStorage
    created_at: str
    updated_at: str


class Partner(TypedDict):
    id: str
    name: str
    status: Literal["active", "suspended"]
    created_at: str
    updated_at: str


class ActorLinkCreatedBy(TypedDict):
    type: Literal["person", "key", "portal", "command", "outbox", "service"]
    # For `portal`: the application's own id of its user.
    id: Union[str, None]
    # Null: unknown, or hidden from the calling key.
    name: Union[str, None]
    email: Union[str, None]
    # Of a key.
    level: Union[Literal["platform", "partner", "tenant", "identity"], None]


class Actor(TypedDict):
    type: Literal["person", "key", "portal", "command", "outbox", "service"]
    # For `portal`: the application's own id of its user.
    id: Union[str, None]
    # Null: unknown, or hidden from the calling key.
    name: Union[str, None]
    email: Union[str, None]
    # Of a key.
    level: Union[Literal["platform", "partner", "tenant", "identity"], None]
    # For `portal`: who created the link.
    link_created_by: NotRequired[ActorLinkCreatedBy]


class ApiKey(TypedDict):
    id: str
    name: str
    level: Literal["platform", "partner", "tenant", "identity"]
    partner_id: Union[str, None]
    tenant_id: Union[str, None]
    identity_id: Union[str, None]
    permissions: List[Literal["webhooks:read", "webhooks:operate", "webhooks:manage", "events:read", "events:send", "events:write", "tenants:read", "tenants:create", "tenants:manage", "partners:read", "partners:manage", "keys:manage", "erasure:manage", "audit:read", "platform:read", "platform:ops"]]
    # The role that has exactly these rights, if one has.
    role: Union[Literal["viewer", "support", "admin"], None]
    expires_at: Union[str, None]
    revoked_at: Union[str, None]
    # Null if the creator was not recorded.
    created_by: Union[Actor, None]
    created_at: str


class EndpointDestinationSqs(TypedDict):
    kind: Literal["sqs"]
    queue_url: str
    region: Union[str, None]
    endpoint_url: Union[str, None]


class EndpointDestinationSns(TypedDict):
    kind: Literal["sns"]
    topic_arn: str
    region: Union[str, None]
    endpoint_url: Union[str, None]


class EndpointDestinationEventbridge(TypedDict):
    kind: Literal["eventbridge"]
    event_bus_name: Union[str, None]
    source: Union[str, None]
    region: Union[str, None]
    endpoint_url: Union[str, None]


class EndpointDestinationS3(TypedDict):
    kind: Literal["s3"]
    bucket: str
    prefix: Union[str, None]
    path_style: Union[bool, None]
    region: Union[str, None]
    endpoint_url: Union[str, None]


class VerificationFailure(TypedDict):
    at: str
    error: str
    http_status: Union[int, None]
    explanation: str


class EndpointVerification(TypedDict):
    # Null: the endpoint is paused until it passes.
    verified_at: Union[str, None]
    # Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code.
    failure: Union[VerificationFailure, None]


class EndpointLegacySignature(TypedDict):
    header: str
    value: str
    signs: str
    algorithm: Literal["sha256", "sha1", "sha512"]
    timestamp_header: Union[str, None]


class EndpointAuthBasic(TypedDict):
    type: Literal["basic"]
    # `***` where it is the secret: an API key without a password.
    username: str


class EndpointAuthBearer(TypedDict):
    type: Literal["bearer"]


class EndpointAuthOauth2(TypedDict):
    type: Literal["oauth2"]
    # The values of its query are `***` for a key that may only read.
    token_url: str
    client_id: str
    scopes: List[str]
    audience: Union[str, None]
    # Present only if the client certificate takes the secret's place.
    client_secret: NotRequired[None]
    # Values are `***`, except that of `resource`. Absent: there are none.
    extra_params: NotRequired[Dict[str, Union[str, List[str]]]]


class Certificate(TypedDict):
    subject: str
    issuer: str
    # SHA-256, as `openssl x509 -fingerprint -sha256` prints it.
    fingerprint: str
    expires_at: str


class EndpointTls(TypedDict):
    client_certificate: Union[Certificate, None]
    ca: Union[List[Certificate], None]


class FieldWarning(TypedDict):
    path: str
    message: str
    # The whole filter as it was probably meant.
    suggestion: NotRequired[Dict[str, Any]]


class EndpointFailingType(TypedDict):
    type: str
    since: str
    failed_events: int
    error: Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"]
    http_status: Union[int, None]


class EndpointFailingShare(TypedDict):
    failed_events: int
    events: int
    error: Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"]
    http_status: Union[int, None]


class EndpointBacklogOwnFault(TypedDict):
    code: str
    explanation: str


class EndpointBacklogLimitedBy(TypedDict):
    code: str
    explanation: str
    concurrency: int


class EndpointBacklog(TypedDict):
    # Events that are still to be delivered, retries included.
    waiting: int
    # Of those, the ones that wait for a scheduled retry.
    in_backoff: int
    # Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is held, or waits for an earlier event of its owner.
    due: int
    # Of those, the ones on which the transformation has failed. Absent when there is none.
    waiting_for_code: NotRequired[int]
    # When the oldest waiting event occurred.
    oldest_waiting_at: Union[str, None]
    # When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a time, or the endpoint is paused or disabled.
    next_attempt_at: Union[str, None]
    # Whether retries are being sent ahead of their schedule, after an outage or on request.
    catching_up: bool
    # How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing was sent to it lately.
    catch_up_seconds: Union[int, None]
    # They wait until then at least, because the receiver asked with `Retry-After`.
    throttled_until: NotRequired[str]
    # They wait, and use no attempt, because of the service's DNS, network or egress proxy. Present if the instance that responds has met the fault in the last two minutes.
    own_fault: NotRequired[EndpointBacklogOwnFault]
    # What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there.
    limited_by: NotRequired[EndpointBacklogLimitedBy]
    # Events that were not delivered because the endpoint was disabled.
    missed: int
    # When the oldest of them occurred.
    missed_since: Union[str, None]
    # When these figures were counted. A large store is counted less often. Null: the endpoint is newer than the last count, so its figures are not known yet and read 0.
    counted_at: Union[str, None]


class Endpoint(TypedDict):
    id: str
    scope: Literal["tenant", "partner", "platform"]
    tenant_id: Union[str, None]
    partner_id: Union[str, None]
    # Your own id of the endpoint.
    external_id: Union[str, None]
    # Its id in the Svix that it was imported from.
    svix_id: Union[str, None]
    # The `version` that Svix's API shows.
    svix_version: int
    metadata: Dict[str, str]
    # A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`.
    url: str
    integration: Union[Literal["slack", "teams", "discord"], None]
    # Without its credentials. Null: deliveries go to `url`.
    destination: Union[EndpointDestinationSqs, EndpointDestinationSns, EndpointDestinationEventbridge, EndpointDestinationS3, None]
    events: List[str]
    identity_ids: Union[List[str], None]
    channels: Union[List[str], None]
    filter: Union[Dict[str, Any], None]
    description: Union[str, None]
    max_per_second: Union[float, None]
    ordering: Union[Literal["owner"], None]
    on_dead: Union[Literal["continue", "stop"], None]
    # The endpoint's own retry schedule. Null: the service's.
    retry_schedule: Union[List[int], None]
    # The endpoint's own timeout. Null: the default.
    timeout_seconds: Union[int, None]
    # Statuses that count as delivered, like 2xx.
    success_statuses: Union[List[int], None]
    # Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true.
    catch_up: bool
    # The effective backoff schedule: seconds from each failed attempt to the next.
    effective_retry_schedule: List[int]
    # The effective timeout.
    effective_timeout_seconds: int
    # The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none.
    effective_max_per_second: Union[float, None]
    # `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.
    body: Literal["envelope", "data"]
    # Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another.
    svix_headers: bool
    # The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`.
    require_verification: bool
    # Null without `require_verification`.
    verification: Union[EndpointVerification, None]
    # Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false.
    delivery_control: bool
    # Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false.
    keep_successful_responses: bool
    # Names only: every value is `***`.
    headers: Dict[str, str]
    # Names that an earlier release stored and that are refused now. Absent when there is none.
    headers_not_sent: NotRequired[List[str]]
    signature_versions: List[Literal["v1", "v1a", "v2a"]]
    # `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them.
    public_key: Union[str, None]
    legacy_signature: Union[EndpointLegacySignature, None]
    # Without its secrets.
    auth: Union[EndpointAuthBasic, EndpointAuthBearer, EndpointAuthOauth2, None]
    # The key is never shown.
    tls: Union[EndpointTls, None]
    # One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version.
    payload_version: NotRequired[str]
    # The name of its source. Absent: it has none.
    source: NotRequired[str]
    # Certificates of `tls` that have expired, or do within 30 days. Absent when there is none.
    warnings: NotRequired[List[FieldWarning]]
    # Its health, as the console and the portal show it.
    status: Literal["disabled", "paused", "failing", "degraded", "recovering", "new", "healthy"]
    # Why it has this `status`.
    status_reason: Literal["disabled_manually", "disabled_automatically", "unverified", "paused_manually", "partner_suspended", "attempts_failing", "transformation_failing", "types_failing", "share_failing", "throttled", "catching_up", "blocked_in_order", "rate_limited", "receiver_slow", "retries_waiting", "service_delayed", "nothing_delivered", "no_incident"]
    enabled: bool
    disabled_reason: Union[Literal["manual", "gone", "failing", "requested"], None]
    # When it was paused. Its deliveries wait, and none is lost.
    paused_at: Union[str, None]
    # Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt.
    throttled_until: Union[str, None]
    consecutive_failures: int
    last_success_at: Union[str, None]
    last_failure_at: Union[str, None]
    # When its incident began. Null: it is not degraded.
    degraded_since: Union[str, None]
    # Event types that keep failing while others succeed, each with its last response.
    failing_types: List[EndpointFailingType]
    # Set while a large share of its latest events fail their first attempt, whatever their type.
    failing_share: Union[EndpointFailingShare, None]
    previous_secret_expires_at: Union[str, None]
    # When each secret before the previous one stops signing, the newest secret first.
    older_secret_expiries: List[str]
    backlog: EndpointBacklog
    created_at: str
    updated_at: str


class EventIds(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]


class AttemptRequestFailedAddress(TypedDict):
    address: str
    error: str
    cause: NotRequired[str]


class AttemptRequest(TypedDict):
    url: str
    address: Union[str, None]
    # Other addresses of the host that this attempt dialled. Nothing was sent to them. Absent: none.
    failed_addresses: NotRequired[List[AttemptRequestFailedAddress]]
    headers: Dict[str, str]
    # `headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none.
    header_spellings: NotRequired[List[str]]


class SharedBody(TypedDict):
    delivery_id: Union[str, None]


class AttemptResponseSame(TypedDict):
    count: int
    since: str


class AttemptResponse(TypedDict):
    status: int
    headers: Dict[str, str]
    # The first 2 KB, as text.
    body: str
    # Present when the response is stored with another attempt, which got the same status and body. `headers` then has only this attempt's own request ids, such as `x-request-id`, and `location`. `delivery_id` is the attempt that has all of its headers, or null if it is not known.
    stored_with: NotRequired[SharedBody]
    # How many attempts got this response since the endpoint's last success. Null: a test, a success, or a failure past the response budget.
    same: Union[AttemptResponseSame, None]


class AttemptResponseMissingStored(TypedDict):
    id: str
    attempt: int


class AttemptResponseMissing(TypedDict):
    reason: Literal["not_sent", "no_response", "forbidden", "erased", "policy", "success", "over_budget", "expired", "unreadable", "pending", "earlier_release", "not_stored"]
    # The reason, for people.
    message: str
    # The latest failed attempt of the same delivery whose response is stored. Null: none is known.
    stored: Union[AttemptResponseMissingStored, None]


class AttemptTokenRequest(TypedDict):
    url: str
    status: Union[int, None]
    headers: Dict[str, str]
    body: str
    # Present when the response is stored with another attempt, which got the same status and body. `headers` then has only this attempt's own request ids, such as `x-request-id`, and `location`. `delivery_id` is the attempt that has all of its headers, or null if it is not known.
    stored_with: NotRequired[SharedBody]


class AttemptSentAs(TypedDict):
    # `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.
    body: Literal["envelope", "data"]
    # Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another.
    svix_headers: bool
    payload_version: NotRequired[str]


class AttemptMissingForm(TypedDict):
    version: str
    # How the payload fails that version's schema.
    error: str
    # For people.
    explanation: str


class AttemptTransformed(TypedDict):
    # With `content-type`, unless that is `application/json`.
    headers: Dict[str, str]
    # `headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none.
    header_spellings: NotRequired[List[str]]
    body: str
    version: int


class AttemptTiming(TypedDict):
    lookup_ms: Union[int, None]
    connect_ms: Union[int, None]
    tls_ms: Union[int, None]
    first_byte_ms: Union[int, None]


class Attempt(TypedDict):
    id: str
    webhook_id: str
    tenant_id: Union[str, None]
    # The event's `id`.
    event_id: str
    event: EventIds
    event_type: str
    # The event's owner. Null: it has none, or it is no longer stored or out of the key's reach.
    owner_id: Union[str, None]
    attempt: int
    first_attempt: int
    # Whether it was made ahead of the retry schedule, by a catch-up or on request.
    early: bool
    # How many attempts of the retry schedule are used, this one included. Early ones use none.
    scheduled_attempts: int
    status: Literal["succeeded", "failed", "dead", "skipped"]
    http_status: Union[int, None]
    error: Union[Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"], None]
    # More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`.
    cause: Union[str, None]
    # For people: why the attempt failed, and what usually helps. Null: it did not fail.
    explanation: Union[str, None]
    duration_ms: int
    next_attempt_at: Union[str, None]
    created_at: str
    # The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints.
    url: Union[str, None]
    # The request, without the event itself. Stored for failed attempts, for tests and with `keep_successful_responses`, while the tenant's policy allows it. `***` stands for a value that is not kept. Null: nothing was kept, or the key may not read events, or is of one identity.
    request: Union[AttemptRequest, None]
    # The endpoint's response. Null: `response_missing` says why.
    response: Union[AttemptResponse, None]
    # Present when `response` is null.
    response_missing: NotRequired[AttemptResponseMissing]
    # Present when the attempt failed for lack of an OAuth2 token: the token URL and its response. `request.address` and `timing` are then of that request.
    token_request: NotRequired[AttemptTokenRequest]
    # The endpoint's `body` and `svix_headers` when this attempt was made, and its payload version when the event occurred.
    sent_as: AttemptSentAs
    # Present when the sender left out the form of the endpoint's payload version, until the payload is erased.
    missing_form: NotRequired[AttemptMissingForm]
    # The transformation's output, which was sent in place of the envelope. Null: the envelope was sent, its payload is gone, or the key may not read events, or is of one identity.
    transformed: Union[AttemptTransformed, None]
    # The duration of each step in milliseconds. Null: there was none, or it did not end.
    timing: Union[AttemptTiming, None]


class Recovery(TypedDict):
    id: str
    webhook_id: str
    what: List[Literal["missed", "dead", "failing"]]
    types: Union[List[str], None]
    since: Union[str, None]
    until: str
    state: Literal["running", "paused", "done", "cancelled", "stopped"]
    # Why it stopped by itself, and what to do.
    reason: Union[str, None]
    # Events that it will deliver.
    count: int
    # Events it has queued so far. They are sent as fast as the endpoint accepts them, after new events. At an ordered endpoint they go before those of their owner.
    queued: int
    # Queued events that were delivered at the first attempt.
    delivered: int
    # Queued events whose first attempt failed. They are retried like any other.
    failed: int
    # Events that are not sent: erased, too old, or no longer subscribed to.
    gone: int
    created_at: str
    updated_at: str


class TransformationVersion(TypedDict):
    version: int
    # Null: this change removed the code.
    code: Union[str, None]
    # The key or portal link that made the change.
    key_id: Union[str, None]
    # Null: hidden from this key.
    key_name: Union[str, None]
    created_at: str


class Transformation(TypedDict):
    # The version in use. Null: events are sent as they are.
    version: Union[int, None]
    # Events that wait because the code has failed on them.
    waiting: int
    # How it failed on the oldest of them. Null: none waits, or the key may not read events.
    error: Union[str, None]
    # The last 25, newest first.
    versions: List[TransformationVersion]


class Event(TypedDict):
    id: str
    type: str
    api_version: str
    occurred_at: str
    tenant_id: Union[str, None]
    identity_id: Union[str, None]
    # Whose events `sequence` counts. Absent: an earlier release stored the event.
    owner: NotRequired[Union[str, None]]
    sequence: Union[int, None]
    # True in a test event, and otherwise absent.
    test: NotRequired[bool]
    data: Any


class EventType(TypedDict):
    name: str
    # The scope that the type belongs to.
    scope: Literal["tenant", "partner", "platform"]
    description: str
    # A JSON Schema of the data. With `{}` any data is accepted.
    schema: Union[Dict[str, Any], bool]
    example: Any
    # Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted.
    archived: bool
    # The console and the portal mark it as deprecated. Nothing else changes.
    deprecated: bool
    # The name of a group of types, shown on its page.
    group: Union[str, None]
    # If there are any, only customers with one of them are shown the type. Deliveries do not change.
    feature_flags: List[str]
    # JSON Schemas by version, of any draft. They are shown, and no event is checked against them.
    schemas: Union[Dict[str, Any], None]
    created_at: str
    updated_at: str


class ServiceIdentity(TypedDict):
    # The environment's name and the store's id, such as `production/01K6H0Q2V9ZC3M5N7P9R1S3T5V`.
    id: str


class Branding(TypedDict):
    name: Union[str, None]
    logo: Union[str, None]
    color: Union[str, None]
    back_url: Union[str, None]
    support: Union[str, None]
    embed_origins: List[str]
    # A partner without branding of its own has the platform's. Null: there is none.
    set_by: Union[Literal["platform", "partner"], None]
    updated_at: Union[str, None]


class PayloadVersionListWarningsItem(TypedDict):
    type: str
    path: str
    message: str


class PayloadVersionList(TypedDict):
    # The oldest first. A new endpoint gets the last.
    versions: List[str]
    # By version: how many of the endpoints that the key can access are on it.
    endpoints: Dict[str, int]
    # After a PUT: names in the `schemas` of the platform's types that the list lacks.
    warnings: NotRequired[List[PayloadVersionListWarningsItem]]


class SourceCustom(TypedDict):
    header: str
    value: str
    signs: str
    algorithm: Literal["sha256", "sha1", "sha512"]
    timestamp_header: Union[str, None]
    id_header: Union[str, None]
    id_field: Union[str, None]
    type_header: Union[str, None]
    type_field: Union[str, None]
    forward_headers: List[str]


class SourceRefusal(TypedDict):
    count: int
    first_at: str
    last_at: str
    # Null: no request has been accepted since.
    ended_at: Union[str, None]
    http_status: int
    # Of the last refusal, as is `http_status`.
    cause: str


class SourceNotFound(TypedDict):
    field: Literal["id", "type"]
    path: str
    consequence: str


class SourceUnforwardedHeader(TypedDict):
    name: str
    # Why it is never forwarded. Null: `forward_headers` can name it.
    withheld: Union[str, None]


class SourceDuplicate(TypedDict):
    at: str
    count: int
    event_id: Union[str, None]
    reason: str


class Source(TypedDict):
    id: str
    tenant_id: str
    # Your own id of the tenant.
    tenant_external_id: Union[str, None]
    name: str
    provider: Literal["stripe", "github", "shopify", "slack", "standard", "gitlab", "jira", "paddle", "postmark", "telegram", "typeform", "linear", "square", "woocommerce", "meta", "zoom", "notion", "zendesk", "hubspot", "twilio", "mailgun", "adyen", "sendgrid", "polar", "custom"]
    custom: Union[SourceCustom, None]
    # Absent: only the provider's own headers are forwarded.
    forward_headers: NotRequired[List[str]]
    # A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. Notion's is shown until you set it as the secret. Needs `webhooks:manage`.
    handshake_token: NotRequired[str]
    # The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. Null: the key lacks `webhooks:manage`, or the master key does not decrypt it.
    url: Union[str, None]
    # When the last of the earlier URLs stops working. Null: only the current URL works.
    previous_url_expires_at: Union[str, None]
    # With 0, every request gets 503.
    secret_count: int
    created_at: str
    updated_at: str
    status: Literal["failing", "pending", "degraded", "new", "healthy"]
    status_reason: Literal["secrets_undecryptable", "unknown_provider", "requests_refused", "no_secret", "endpoint_failing", "endpoint_degraded", "no_endpoint", "field_not_found", "no_request", "no_incident"]
    # The reason in words for people.
    status_detail: str
    last_accepted_at: Union[str, None]
    # The periods of refused requests in the last 30 days, newest first. The oldest of 5 includes all earlier ones.
    refusals: List[SourceRefusal]
    # What to do at the provider about refused requests.
    recovery: str
    # The id and the type of `custom` that no accepted request has had.
    not_found: List[SourceNotFound]
    # Headers of accepted requests that the handler does not get.
    unforwarded_headers: List[SourceUnforwardedHeader]
    # The last repeats of stored events, newest first. Needs `events:read`.
    duplicates: NotRequired[List[SourceDuplicate]]


class PortalOptions(TypedDict):
    disabled_features: List[str]
    disabled_kinds: List[str]
    # A partner without options of its own has the platform's. Null: everything is offered.
    set_by: Union[Literal["platform", "partner"], None]


class TenantList(TypedDict):
    data: List[Tenant]
    next_cursor: Union[str, None]


class TenantDeletion(TypedDict):
    tenant_id: str
    partner_id: Union[str, None]
    # `running`: the tenant is gone, and its data is being removed.
    status: Literal["running", "completed"]
    requested_at: str
    completed_at: Union[str, None]


class PartnerList(TypedDict):
    data: List[Partner]
    next_cursor: Union[str, None]


class ApiKeyList(TypedDict):
    data: List[ApiKey]
    next_cursor: Union[str, None]


class SignIn(TypedDict):
    id: str
    type: Literal["person", "key"]
    name: str
    email: Union[str, None]
    # Null: the key's permissions are not those of a role.
    role: Union[Literal["viewer", "support", "admin"], None]
    permissions: List[Literal["webhooks:read", "webhooks:operate", "webhooks:manage", "events:read", "events:send", "events:write", "tenants:read", "tenants:create", "tenants:manage", "partners:read", "partners:manage", "keys:manage", "erasure:manage", "audit:read", "platform:read", "platform:ops"]]
    # Open sessions. A person without any may still have portal links.
    sessions: int
    signed_in_at: str


class SignInList(TypedDict):
    data: List[SignIn]
    next_cursor: Union[str, None]


class EndpointList(TypedDict):
    data: List[Endpoint]
    next_cursor: Union[str, None]


class ListEndpointsForAllItem(TypedDict):
    id: str
    scope: Literal["tenant", "partner", "platform"]
    tenant_id: Union[str, None]
    partner_id: Union[str, None]
    # Your own id of the endpoint.
    external_id: Union[str, None]
    # Its id in the Svix that it was imported from.
    svix_id: Union[str, None]
    # The `version` that Svix's API shows.
    svix_version: int
    metadata: Dict[str, str]
    # A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`.
    url: str
    integration: Union[Literal["slack", "teams", "discord"], None]
    # Without its credentials. Null: deliveries go to `url`.
    destination: Union[EndpointDestinationSqs, EndpointDestinationSns, EndpointDestinationEventbridge, EndpointDestinationS3, None]
    events: List[str]
    identity_ids: Union[List[str], None]
    channels: Union[List[str], None]
    filter: Union[Dict[str, Any], None]
    description: Union[str, None]
    max_per_second: Union[float, None]
    ordering: Union[Literal["owner"], None]
    on_dead: Union[Literal["continue", "stop"], None]
    # The endpoint's own retry schedule. Null: the service's.
    retry_schedule: Union[List[int], None]
    # The endpoint's own timeout. Null: the default.
    timeout_seconds: Union[int, None]
    # Statuses that count as delivered, like 2xx.
    success_statuses: Union[List[int], None]
    # Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true.
    catch_up: bool
    # The effective backoff schedule: seconds from each failed attempt to the next.
    effective_retry_schedule: List[int]
    # The effective timeout.
    effective_timeout_seconds: int
    # The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none.
    effective_max_per_second: Union[float, None]
    # `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.
    body: Literal["envelope", "data"]
    # Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another.
    svix_headers: bool
    # The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`.
    require_verification: bool
    # Null without `require_verification`.
    verification: Union[EndpointVerification, None]
    # Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false.
    delivery_control: bool
    # Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false.
    keep_successful_responses: bool
    # Names only: every value is `***`.
    headers: Dict[str, str]
    # Names that an earlier release stored and that are refused now. Absent when there is none.
    headers_not_sent: NotRequired[List[str]]
    signature_versions: List[Literal["v1", "v1a", "v2a"]]
    # `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them.
    public_key: Union[str, None]
    legacy_signature: Union[EndpointLegacySignature, None]
    # Without its secrets.
    auth: Union[EndpointAuthBasic, EndpointAuthBearer, EndpointAuthOauth2, None]
    # The key is never shown.
    tls: Union[EndpointTls, None]
    # One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version.
    payload_version: NotRequired[str]
    # The name of its source. Absent: it has none.
    source: NotRequired[str]
    # Certificates of `tls` that have expired, or do within 30 days. Absent when there is none.
    warnings: NotRequired[List[FieldWarning]]
    # Its health, as the console and the portal show it.
    status: Literal["disabled", "paused", "failing", "degraded", "recovering", "new", "healthy"]
    # Why it has this `status`.
    status_reason: Literal["disabled_manually", "disabled_automatically", "unverified", "paused_manually", "partner_suspended", "attempts_failing", "transformation_failing", "types_failing", "share_failing", "throttled", "catching_up", "blocked_in_order", "rate_limited", "receiver_slow", "retries_waiting", "service_delayed", "nothing_delivered", "no_incident"]
    enabled: bool
    disabled_reason: Union[Literal["manual", "gone", "failing", "requested"], None]
    # When it was paused. Its deliveries wait, and none is lost.
    paused_at: Union[str, None]
    # Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt.
    throttled_until: Union[str, None]
    consecutive_failures: int
    last_success_at: Union[str, None]
    last_failure_at: Union[str, None]
    # When its incident began. Null: it is not degraded.
    degraded_since: Union[str, None]
    # Event types that keep failing while others succeed, each with its last response.
    failing_types: List[EndpointFailingType]
    # Set while a large share of its latest events fail their first attempt, whatever their type.
    failing_share: Union[EndpointFailingShare, None]
    previous_secret_expires_at: Union[str, None]
    # When each secret before the previous one stops signing, the newest secret first.
    older_secret_expiries: List[str]
    backlog: EndpointBacklog
    created_at: str
    updated_at: str
    # Your own id of its tenant. Present in a list with `include_tenants`.
    tenant_external_id: NotRequired[Union[str, None]]


class ListEndpointsForAllResult(TypedDict):
    data: List[ListEndpointsForAllItem]
    next_cursor: Union[str, None]


class EndpointSecret(TypedDict):
    # `whsec_` and its bytes in base64.
    secret: str


class CustomHeaders(TypedDict):
    headers: Dict[str, str]
    # Headers such as `authorization` and `x-api-key`, whose values are never returned.
    sensitive: List[str]


class StatusReportHold(TypedDict):
    # Such as `backup`, `other_database` or `other_environment`.
    reason: str
    message: str
    fix: str


class StatusReportIncidentChange(TypedDict):
    kind: Literal["destination", "url", "auth", "tls", "headers", "secret", "overlap", "signatures", "code", "payload_version", "format", "timeout", "success_statuses", "schema"]
    # Such as `The URL was changed`.
    summary: str
    at: str
    # Who made it. A name needs `audit:read`. Null: nobody did, or the key may not know.
    by: Union[str, None]
    webhook_id: str


class StatusReportIncidentSource(TypedDict):
    id: str
    name: str
    provider: str
    tenant_id: str
    # Your own id of the tenant.
    tenant_external_id: Union[str, None]
    last_refused_at: str
    # What to do at the provider about the refused requests.
    recovery: str


class StatusReportIncidentEndpoint(TypedDict):
    id: str
    name: str
    tenant_id: Union[str, None]
    # Your own id of the tenant.
    tenant_external_id: Union[str, None]


class StatusReportIncident(TypedDict):
    # Who has to act. `service`: its operator. `sender`: the application whose events are rejected or lack a form, or a source that refuses requests. `receiver`: the endpoint's owner.
    fault: Literal["service", "sender", "receiver"]
    # As on the dashboard, such as `failing`, `degraded` or `rejected`.
    status: str
    # What happens, in words for people.
    summary: str
    detail: str
    # The receiver's last failed response.
    http_status: Union[int, None]
    # How many events are undelivered or were rejected.
    events: int
    # False: `events` is a lower bound.
    events_exact: bool
    since: Union[str, None]
    # The change before the failures of one of its endpoints. Only the first 20 incidents of a page have this field.
    change: NotRequired[Union[StatusReportIncidentChange, None]]
    next_retry_at: Union[str, None]
    # The name of the outbox that has the incident.
    outbox: Union[str, None]
    # The source that has refused `events` requests since it last accepted one. Needs a platform key.
    source: NotRequired[StatusReportIncidentSource]
    # Empty for rejected events, and for an incident of the service or an outbox.
    endpoints: List[StatusReportIncidentEndpoint]


class StatusReportTotalsIncidents(TypedDict):
    service: int
    sender: int
    receiver: int


class StatusReportTotalsEndpoints(TypedDict):
    failing: int
    degraded: int
    recovering: int
    disabled: int


class StatusReportTotals(TypedDict):
    # By `fault`.
    incidents: StatusReportTotalsIncidents
    # By `status`.
    endpoints: StatusReportTotalsEndpoints
    # Tenants with an incident at an endpoint.
    tenants: int


class StatusReportOutages(TypedDict):
    # Tenants with a receiver that is down.
    tenants: int
    # Tenants with a receiver that went down in the last 15 minutes.
    recent: int
    # So many are `recent` that they probably share a cause.
    widespread: bool


class StatusReportBacklog(TypedDict):
    # Deliveries that wait for their first attempt.
    pending: int
    retrying: int
    # Deliveries that a disabled endpoint missed, or that ran out of retries or were lost within the last day.
    failed: int


class StatusReportSourceWarning(TypedDict):
    id: str
    name: str
    message: str


class StatusReport(TypedDict):
    # `incident`: a person must act. `warning`: single events have failed or are being retried, an endpoint is recovering, or the report is not `complete`.
    state: Literal["ok", "warning", "incident"]
    # `incident`: the service has a fault or is not `delivering`, or the outages are `widespread`. Single receivers that are down do not count. `unknown`: the key may not see a fault.
    service_state: Literal["ok", "unknown", "incident"]
    # False: the store is held, or this instance runs with `--no-deliveries`.
    delivering: bool
    # Present while the store is held, because it may not be the live one.
    hold: NotRequired[StatusReportHold]
    # One page. Faults of the service come first, then those of the sender, then those of receivers, each with the newest first.
    incidents: List[StatusReportIncident]
    # Pass it as `cursor` for further incidents.
    next_cursor: Union[str, None]
    # Over all pages.
    totals: StatusReportTotals
    outages: StatusReportOutages
    backlog: StatusReportBacklog
    # The sources whose configured id or type is never found. It needs a platform key, and does not change `state`.
    source_warnings: NotRequired[List[StatusReportSourceWarning]]
    # False: a limit has made `backlog.failed` an estimate or has left out refusing sources, or the key may not see an incident. Rejected events need `events:read`, and dead letters and outboxes need `platform:read`.
    complete: bool
    counted_at: str


class EndpointIncidentChange(TypedDict):
    kind: Literal["destination", "url", "auth", "tls", "headers", "secret", "overlap", "signatures", "code", "payload_version", "format", "timeout", "success_statuses", "schema"]
    # Such as `The URL was changed`.
    summary: str
    at: str
    # Who made it. A name needs `audit:read`. Null: nobody did, or the key may not know.
    by: Union[str, None]


class EndpointIncident(TypedDict):
    # `code`: its transformation fails. `disabled`: by the service. `retrying`: any other failed attempts.
    cause: Literal["failing", "degraded", "code", "disabled", "retrying"]
    since: Union[str, None]
    # What happens, in words for people.
    summary: str
    help: Union[str, None]
    # The types that fail while others succeed.
    event_types: List[str]
    # Of the latest failed attempt. For a delay it is the event that blocks the others, or the oldest late one.
    event_id: Union[str, None]
    http_status: Union[int, None]
    # From that attempt's response, or the transformation's error, if the key may read responses.
    message: Union[str, None]
    # The endpoint was changed after its last attempt, so that attempt is not described.
    untried: bool
    # The change between the last success and the first failure.
    change: Union[EndpointIncidentChange, None]


class GetEndpointIncidentResult(TypedDict):
    # Null: nothing fails.
    incident: Union[EndpointIncident, None]


class ListAttemptsItem(TypedDict):
    id: str
    webhook_id: str
    tenant_id: Union[str, None]
    # The event's `id`.
    event_id: str
    event: EventIds
    event_type: str
    # The event's owner. Null: it has none, or it is no longer stored or out of the key's reach.
    owner_id: Union[str, None]
    attempt: int
    first_attempt: int
    # Whether it was made ahead of the retry schedule, by a catch-up or on request.
    early: bool
    # How many attempts of the retry schedule are used, this one included. Early ones use none.
    scheduled_attempts: int
    status: Literal["succeeded", "failed", "dead", "skipped"]
    http_status: Union[int, None]
    error: Union[Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"], None]
    # More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`.
    cause: Union[str, None]
    # For people: why the attempt failed, and what usually helps. Null: it did not fail.
    explanation: Union[str, None]
    duration_ms: int
    next_attempt_at: Union[str, None]
    created_at: str
    # The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints.
    url: Union[str, None]


class AttemptListWarningsItem(TypedDict):
    path: str
    message: str


class AttemptList(TypedDict):
    data: List[ListAttemptsItem]
    next_cursor: Union[str, None]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class ResendProgress(TypedDict):
    id: str
    # `done`: each event has had an attempt, or cannot be sent.
    state: Literal["running", "paused", "done", "cancelled", "stopped"]
    # Why it stopped by itself, and what to do.
    reason: Union[str, None]
    # The events that the resend counted. If it was not `exact`, it sends more.
    count: int
    delivered: int
    # Events whose latest attempt failed. They are retried like any other.
    failed: int
    # Events that were skipped, cancelled or erased, or are no longer subscribed to.
    gone: int
    # Not sent yet. A cancelled resend sends only those that it has queued.
    waiting: int
    created_at: str


class RecoveryList(TypedDict):
    data: List[Recovery]
    next_cursor: Union[str, None]


class EndpointOrderFirstEvent(TypedDict):
    id: str
    type: str
    # Null: the key may not read events, or this one is gone.
    owner_id: Union[str, None]
    sequence: int
    occurred_at: str
    # It is dead or missed. Its owner waits until it is replayed or skipped.
    stopped: bool
    # Events that wait for it.
    behind: int


class EndpointOrder(TypedDict):
    # Owners that are stopped, or whose events wait for an earlier one.
    waiting_owners: int
    stopped_owners: int
    # What those owners wait for: stopped ones first, then the oldest, at most 100.
    first_events: List[EndpointOrderFirstEvent]


class EventSummaryMatchedSnippet(TypedDict):
    before: str
    match: str
    after: str


class EventSummaryMatched(TypedDict):
    field: Literal["id", "event_id", "owner_id", "tenant_id", "type", "payload"]
    # True: `q` is this id. False: the field contains `q`, or resembles it.
    exact: bool
    # The matching text and its surroundings, as plain text. Null for an exact match.
    snippet: Union[EventSummaryMatchedSnippet, None]


class EventDeliveryEndpointLastAttempt(TypedDict):
    id: str
    attempt: int
    http_status: Union[int, None]
    error: Union[Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"], None]
    created_at: str


class EventDeliveryEndpoint(TypedDict):
    webhook_id: str
    # `waiting`: no attempt yet. `retrying`: another attempt follows. `failed`: none follows. `missed`: the endpoint was disabled.
    status: Literal["failed", "missed", "retrying", "waiting", "succeeded", "cancelled", "skipped"]
    next_attempt_at: Union[str, None]
    last_attempt: Union[EventDeliveryEndpointLastAttempt, None]


class EventDelivery(TypedDict):
    # The first of these values that one of `endpoints` has. `none`: the event was for none of them.
    status: Literal["failed", "missed", "retrying", "waiting", "succeeded", "cancelled", "skipped", "none"]
    # The event's deliveries to the endpoints that this key reaches.
    endpoints: List[EventDeliveryEndpoint]


class EventSummary(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    tenant_id: Union[str, None]
    identity_id: Union[str, None]
    owner_kind: Literal["mailbox", "domain", "job", "custom", "platform", "source"]
    # Null: the event has no owner, and so no order.
    owner_id: Union[str, None]
    sequence: Union[int, None]
    channels: Union[List[str], None]
    priority: Literal["low", "normal"]
    occurred_at: str
    # The payload is gone; the event can no longer be read or replayed.
    erased: bool
    # What `q` matched. Null without `q`.
    matched: Union[EventSummaryMatched, None]
    delivery: EventDelivery


class SearchProgress(TypedDict):
    # `list`: no `q`. `id`: payloads were not searched; `match=text` does that. `text`: a scan.
    method: Literal["list", "id", "text"]
    # False: `next_cursor` continues, also after an empty page.
    complete: bool
    # Events whose text was searched, over all pages so far.
    scanned: int
    # Every newer event was searched. When the search is complete: `since`, or null without it.
    searched_back_to: Union[str, None]
    since: Union[str, None]
    until: Union[str, None]


class EventSummaryList(TypedDict):
    data: List[EventSummary]
    next_cursor: Union[str, None]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]
    # How far the search has looked.
    search: SearchProgress


class ListEventsItem(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    tenant_id: Union[str, None]
    identity_id: Union[str, None]
    owner_kind: Literal["mailbox", "domain", "job", "custom", "platform", "source"]
    # Null: the event has no owner, and so no order.
    owner_id: Union[str, None]
    sequence: Union[int, None]
    channels: Union[List[str], None]
    priority: Literal["low", "normal"]
    occurred_at: str
    # The payload is gone; the event can no longer be read or replayed.
    erased: bool
    # What `q` matched. Null without `q`.
    matched: NotRequired[Union[EventSummaryMatched, None]]
    delivery: NotRequired[EventDelivery]


class ListEventsResult(TypedDict):
    data: List[ListEventsItem]
    next_cursor: Union[str, None]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]
    # How far the search has looked.
    search: NotRequired[SearchProgress]


class RejectedEvent(TypedDict):
    id: str
    at: str
    first_at: str
    # Above 1, the entry stands for repeats of one error since `first_at`, and has the ids of the latest.
    count: int
    # The API key that sent it, or the source that received it. Null: the outbox relay inside the service.
    key_id: Union[str, None]
    # Such as `/v1/events/batch`. Null: the outbox relay inside the service.
    route: Union[str, None]
    request_id: Union[str, None]
    # Null: it names no tenant that its key can access.
    tenant_id: Union[str, None]
    # The tenant as the sender named it.
    tenant: Union[str, None]
    # Null: the type is missing, or the body could not be read.
    type: Union[str, None]
    owner: Union[str, None]
    # The sender's own id of the event.
    event_id: Union[str, None]
    # The HTTP status of the error.
    status: int
    code: str
    # The first invalid field, such as `data.currency`. `*` replaces a key that may be data.
    field: Union[str, None]
    reason: str


class RejectedEventList(TypedDict):
    data: List[RejectedEvent]
    next_cursor: Union[str, None]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class DailyUsage(TypedDict):
    # The UTC day on which the events were accepted, such as `2026-10-01`.
    day: str
    tenant_id: str
    # Your own id of the tenant. A deleted tenant has none.
    external_id: Union[str, None]
    partner_id: Union[str, None]
    # Accepted events, without duplicates, tests and the service's own events.
    events: int
    # One for each event and each of the tenant's endpoints that it matched, even if the delivery waits, was missed or was cancelled. Retries add none.
    deliveries: int
    # The deliveries that have arrived so far, also on a later day.
    delivered: int
    # False: the day is still being counted, or it began before `counted_since`.
    complete: bool


class DailyUsageList(TypedDict):
    data: List[DailyUsage]
    next_cursor: Union[str, None]
    # Usage before this time is unknown, not zero. Null: counting has not begun.
    counted_since: Union[str, None]
    # Later events may not be included yet.
    counted_until: str
    # Present when the range begins before `counted_since`.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class ListenResultRequest(TypedDict):
    type: str
    headers: Dict[str, str]
    body: str
    # Replaces `body` if that is not UTF-8.
    body_base64: NotRequired[str]
    # A parameter to append to `target`, which the signature covers.
    query: NotRequired[str]


class ListenResultDuplicate(TypedDict):
    # The event that it repeats. Null: it is erased or not found.
    id: Union[str, None]
    # The provider's id.
    event_id: str
    type: str


class ListenResult(TypedDict):
    requests: List[ListenResultRequest]
    # Requests that a source has dropped as repeats. Absent: none.
    duplicates: NotRequired[List[ListenResultDuplicate]]
    # The source's provider signs the URL. Ask again with `target`.
    needs_target: NotRequired[Literal[True]]
    # The provider has a signature that is forwarded as it came. Only the provider's own secret verifies that one.
    keeps_signature: NotRequired[Literal[True]]
    after: str
    # Verifies the requests: `whsec_…`.
    signing_secret: str


class TracedEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    tenant_id: Union[str, None]
    identity_id: Union[str, None]
    owner_id: Union[str, None]
    sequence: Union[int, None]
    channels: Union[List[str], None]
    priority: Literal["low", "normal"]
    occurred_at: str
    erased: bool
    # Absent: none, or erased.
    headers: NotRequired[Dict[str, str]]
    # The payload versions of its older forms. Absent: none, or erased.
    versions: NotRequired[List[str]]


class EventTraceEndpointNext(TypedDict):
    attempt: int
    # Null: with the partner's reactivation, or at any moment.
    at: Union[str, None]
    # If nothing changes, the delivery ends dead with this error.
    error: Union[Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"], None]


class EventTraceEndpointWaitsFor(TypedDict):
    # Null: its first attempt is not on record yet.
    id: Union[str, None]
    sequence: int
    # It is dead or missed, and has stopped its owner.
    stopped: bool


class EventTraceEndpointMissingForm(TypedDict):
    version: str
    # How the payload fails that version's schema.
    error: str
    # For people.
    explanation: str


class EventTraceEndpoint(TypedDict):
    webhook_id: str
    scope: Literal["tenant", "partner", "platform"]
    matched: bool
    # The rule that excludes the event.
    rule: Union[Literal["deleted", "disabled", "test_events_are_never_fanned_out", "other_scope", "about_itself", "event_type", "identity_filter", "tenant_policy", "channels", "source", "filter", "created_after_event", "changed_since"], None]
    # Of the rule `filter`: the JSON of the clause that failed.
    clause: NotRequired[str]
    # The delivery's status, as in the list of events. `none`: it has no delivery here.
    status: Literal["failed", "missed", "retrying", "waiting", "succeeded", "cancelled", "skipped", "none"]
    # Why it has this `status`.
    status_reason: Literal["delivered", "skipped_by_code", "cancelled", "event_unavailable", "no_retry_left", "endpoint_disabled", "endpoint_paused", "partner_suspended", "throttled", "rate_limited", "waiting_for_code", "waiting_in_order", "dead_lettered", "waiting_for_fan_out", "queued", "in_flight", "backoff", "unknown", "not_matched", "forgotten"]
    # Its stage in the pipeline. Prefer `status`.
    state: Literal["not_matched", "waiting_for_fan_out", "queued", "in_flight", "retrying", "held", "waiting_in_order", "missed", "waiting_for_code", "succeeded", "skipped", "dead", "dead_lettered", "forgotten", "unknown"]
    attempts: List[ListAttemptsItem]
    next: Union[EventTraceEndpointNext, None]
    # At an ordered endpoint: the first event of its owner that has not ended.
    waits_for: Union[EventTraceEndpointWaitsFor, None]
    # Later events of its owner wait until it has ended, or is skipped.
    holds_up: bool
    replayable_until: Union[str, None]
    # It waits until then at least, because the receiver asked with `Retry-After`.
    throttled_until: NotRequired[str]
    # The endpoint's `max_per_second`, while the delivery waits for that. `next.at` is then an estimate.
    rate_limit: NotRequired[float]
    # The endpoint's when the event occurred.
    payload_version: NotRequired[str]
    # Present when the sender left out the form of the endpoint's payload version, until the payload is erased.
    missing_form: NotRequired[EventTraceEndpointMissingForm]
    # Of `waiting_for_code`: how the transformation failed.
    code_error: NotRequired[str]


class EventTrace(TypedDict):
    event: TracedEvent
    endpoints: List[EventTraceEndpoint]


class PayloadErasure(TypedDict):
    id: str
    tenant_id: str
    status: Literal["running", "completed"]
    # How many of the owner's events have no payload so far, including those erased earlier.
    events_erased: int
    requested_at: str
    completed_at: Union[str, None]


class EventTypeList(TypedDict):
    data: List[EventType]
    next_cursor: Union[str, None]


class OutboxRefusedEvent(TypedDict):
    id: str
    tenant: str
    owner: Union[str, None]
    type: str
    since: str
    code: str
    message: str
    fix: str


class OutboxRefused(TypedDict):
    count: int
    # The first of them.
    events: List[OutboxRefusedEvent]


class Outbox(TypedDict):
    # The database's address without a password: `db.example.com:5432/shop`.
    name: str
    # Committed events that are still to be sent.
    waiting: int
    oldest_at: Union[str, None]
    refused: OutboxRefused
    # Why the outbox has stopped, such as `connection_refused` or `not_installed`.
    fault: Union[str, None]
    # The version of the outbox SQL in the database, if the relay knows it.
    sql_version: NotRequired[int]
    told_at: str


class OutboxList(TypedDict):
    data: List[Outbox]
    next_cursor: Union[str, None]


class AuditEventChange(TypedDict):
    # As the API names it, such as `url` or `auth.client_secret`.
    field: str
    # Null: it was not set.
    old: Any
    new: Any
    # The field has changed, but `***` hides all or part of its values. They may look equal.
    redacted: NotRequired[Literal[True]]
    # The values were too long. Lists lack the items that both had, and `…` marks a cut.
    truncated: NotRequired[Literal[True]]


class AuditEvent(TypedDict):
    id: str
    at: str
    action: str
    # Who did it: a key, a person or a portal link. Null: a command on the machine, or the service.
    key_id: Union[Literal["outbox"], str, None]
    tenant_id: Union[str, None]
    partner_id: Union[str, None]
    subject: str
    # Who did it, as they were called then.
    actor: Actor
    # Empty if no field changed, if the changes were not recorded, or if its tenant is deleted.
    changes: List[AuditEventChange]
    # An endpoint or tenant was saved as it was.
    unchanged: NotRequired[Literal[True]]


class AuditEventList(TypedDict):
    data: List[AuditEvent]
    next_cursor: Union[str, None]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class ListEndpointHistoryResult(TypedDict):
    data: List[AuditEvent]
    next_cursor: Union[str, None]


class AlertRecipient(TypedDict):
    id: str
    # In lower case, with the domain in ASCII.
    address: str
    # Only a `confirmed` address gets alerts.
    status: Literal["pending", "confirmed", "unsubscribed"]
    # When the last e-mail to it was given up. Null: it was accepted, or there was none.
    failed_at: Union[str, None]
    created_at: str


class AlertRecipientList(TypedDict):
    data: List[AlertRecipient]
    # False: `PM_SMTP_URL` is not set, so nothing is sent.
    email_enabled: bool


class ListSourcesForTenantItem(TypedDict):
    id: str
    tenant_id: str
    # Your own id of the tenant.
    tenant_external_id: Union[str, None]
    name: str
    provider: Literal["stripe", "github", "shopify", "slack", "standard", "gitlab", "jira", "paddle", "postmark", "telegram", "typeform", "linear", "square", "woocommerce", "meta", "zoom", "notion", "zendesk", "hubspot", "twilio", "mailgun", "adyen", "sendgrid", "polar", "custom"]
    custom: Union[SourceCustom, None]
    # Absent: only the provider's own headers are forwarded.
    forward_headers: NotRequired[List[str]]
    # A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. Notion's is shown until you set it as the secret. Needs `webhooks:manage`.
    handshake_token: NotRequired[str]
    # The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. Null: the key lacks `webhooks:manage`, or the master key does not decrypt it.
    url: Union[str, None]
    # When the last of the earlier URLs stops working. Null: only the current URL works.
    previous_url_expires_at: Union[str, None]
    # With 0, every request gets 503.
    secret_count: int
    created_at: str
    updated_at: str
    status: Literal["failing", "pending", "degraded", "new", "healthy"]
    status_reason: Literal["secrets_undecryptable", "unknown_provider", "requests_refused", "no_secret", "endpoint_failing", "endpoint_degraded", "no_endpoint", "field_not_found", "no_request", "no_incident"]
    # The reason in words for people.
    status_detail: str
    last_accepted_at: Union[str, None]
    # The periods of refused requests in the last 30 days, newest first. The oldest of 5 includes all earlier ones.
    refusals: List[SourceRefusal]
    # What to do at the provider about refused requests.
    recovery: str
    # The id and the type of `custom` that no accepted request has had.
    not_found: List[SourceNotFound]
    # Headers of accepted requests that the handler does not get.
    unforwarded_headers: List[SourceUnforwardedHeader]


class SourceList(TypedDict):
    data: List[ListSourcesForTenantItem]
    next_cursor: Union[str, None]


class DeadLetterRow(TypedDict):
    # The row's key, as a JSON array.
    key: str
    # `removed`, `rebuilt`, `kept`, or `page` for a page of the file.
    state: str
    advice: str


class DeadLetter(TypedDict):
    id: str
    kind: Literal["fanout", "deliver"]
    webhook_id: Union[str, None]
    # How many events the job covers.
    events: int
    error: str
    created_at: str
    # The dead letter reports this damaged row, and covers no events.
    row: NotRequired[DeadLetterRow]


class DeadLetterList(TypedDict):
    data: List[DeadLetter]
    next_cursor: Union[str, None]


class CreateTenantResult(TypedDict):
    id: str
    # Your own id of the tenant.
    external_id: Union[str, None]
    partner_id: Union[str, None]
    # A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id.
    slug: str
    name: str
    # Its id in the Svix that it was imported from.
    svix_id: Union[str, None]
    # The Svix organization that its import named, if any.
    svix_organization: NotRequired[str]
    metadata: Dict[str, str]
    policy: TenantPolicy
    storage: TenantStorage
    created_at: str
    updated_at: str
    # Present if the request sets a retention period that retries can outlast.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class EventReference(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: None


class PutTenantResult(TypedDict):
    id: str
    # Your own id of the tenant.
    external_id: Union[str, None]
    partner_id: Union[str, None]
    # A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id.
    slug: str
    name: str
    # Its id in the Svix that it was imported from.
    svix_id: Union[str, None]
    # The Svix organization that its import named, if any.
    svix_organization: NotRequired[str]
    metadata: Dict[str, str]
    policy: TenantPolicy
    storage: TenantStorage
    created_at: str
    updated_at: str
    # Present if the request sets a retention period that retries can outlast.
    warnings: NotRequired[List[AttemptListWarningsItem]]
    event: Union[EventReference, None]


class CreateApiKeyResult(TypedDict):
    id: str
    name: str
    level: Literal["platform", "partner", "tenant", "identity"]
    partner_id: Union[str, None]
    tenant_id: Union[str, None]
    identity_id: Union[str, None]
    permissions: List[Literal["webhooks:read", "webhooks:operate", "webhooks:manage", "events:read", "events:send", "events:write", "tenants:read", "tenants:create", "tenants:manage", "partners:read", "partners:manage", "keys:manage", "erasure:manage", "audit:read", "platform:read", "platform:ops"]]
    # The role that has exactly these rights, if one has.
    role: Union[Literal["viewer", "support", "admin"], None]
    expires_at: Union[str, None]
    revoked_at: Union[str, None]
    # Null if the creator was not recorded.
    created_by: Union[Actor, None]
    created_at: str
    # Shown once.
    secret: str


class CreateEndpointResult(TypedDict):
    id: str
    scope: Literal["tenant", "partner", "platform"]
    tenant_id: Union[str, None]
    partner_id: Union[str, None]
    # Your own id of the endpoint.
    external_id: Union[str, None]
    # Its id in the Svix that it was imported from.
    svix_id: Union[str, None]
    # The `version` that Svix's API shows.
    svix_version: int
    metadata: Dict[str, str]
    # A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`.
    url: str
    integration: Union[Literal["slack", "teams", "discord"], None]
    # Without its credentials. Null: deliveries go to `url`.
    destination: Union[EndpointDestinationSqs, EndpointDestinationSns, EndpointDestinationEventbridge, EndpointDestinationS3, None]
    events: List[str]
    identity_ids: Union[List[str], None]
    channels: Union[List[str], None]
    filter: Union[Dict[str, Any], None]
    description: Union[str, None]
    max_per_second: Union[float, None]
    ordering: Union[Literal["owner"], None]
    on_dead: Union[Literal["continue", "stop"], None]
    # The endpoint's own retry schedule. Null: the service's.
    retry_schedule: Union[List[int], None]
    # The endpoint's own timeout. Null: the default.
    timeout_seconds: Union[int, None]
    # Statuses that count as delivered, like 2xx.
    success_statuses: Union[List[int], None]
    # Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true.
    catch_up: bool
    # The effective backoff schedule: seconds from each failed attempt to the next.
    effective_retry_schedule: List[int]
    # The effective timeout.
    effective_timeout_seconds: int
    # The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none.
    effective_max_per_second: Union[float, None]
    # `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.
    body: Literal["envelope", "data"]
    # Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another.
    svix_headers: bool
    # The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`.
    require_verification: bool
    # Null without `require_verification`.
    verification: Union[EndpointVerification, None]
    # Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false.
    delivery_control: bool
    # Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false.
    keep_successful_responses: bool
    # Names only: every value is `***`.
    headers: Dict[str, str]
    # Names that an earlier release stored and that are refused now. Absent when there is none.
    headers_not_sent: NotRequired[List[str]]
    signature_versions: List[Literal["v1", "v1a", "v2a"]]
    # `whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them.
    public_key: Union[str, None]
    legacy_signature: Union[EndpointLegacySignature, None]
    # Without its secrets.
    auth: Union[EndpointAuthBasic, EndpointAuthBearer, EndpointAuthOauth2, None]
    # The key is never shown.
    tls: Union[EndpointTls, None]
    # One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version.
    payload_version: NotRequired[str]
    # The name of its source. Absent: it has none.
    source: NotRequired[str]
    # Entries of `events` that look misspelt, parts of the filter that probably cannot match, a chat's `url` that probably will not post, and settings without effect or with a surprising one. All are saved as given. Also certificates of `tls` that expire. Absent when there is none.
    warnings: NotRequired[List[FieldWarning]]
    # Its health, as the console and the portal show it.
    status: Literal["disabled", "paused", "failing", "degraded", "recovering", "new", "healthy"]
    # Why it has this `status`.
    status_reason: Literal["disabled_manually", "disabled_automatically", "unverified", "paused_manually", "partner_suspended", "attempts_failing", "transformation_failing", "types_failing", "share_failing", "throttled", "catching_up", "blocked_in_order", "rate_limited", "receiver_slow", "retries_waiting", "service_delayed", "nothing_delivered", "no_incident"]
    enabled: bool
    disabled_reason: Union[Literal["manual", "gone", "failing", "requested"], None]
    # When it was paused. Its deliveries wait, and none is lost.
    paused_at: Union[str, None]
    # Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt.
    throttled_until: Union[str, None]
    consecutive_failures: int
    last_success_at: Union[str, None]
    last_failure_at: Union[str, None]
    # When its incident began. Null: it is not degraded.
    degraded_since: Union[str, None]
    # Event types that keep failing while others succeed, each with its last response.
    failing_types: List[EndpointFailingType]
    # Set while a large share of its latest events fail their first attempt, whatever their type.
    failing_share: Union[EndpointFailingShare, None]
    previous_secret_expires_at: Union[str, None]
    # When each secret before the previous one stops signing, the newest secret first.
    older_secret_expiries: List[str]
    backlog: EndpointBacklog
    created_at: str
    updated_at: str
    # `whsec_` and its bytes in base64. Shown once, unless the tenant's policy has `readable_secrets`.
    secret: str
    # Present when the secret can be read again.
    secret_readable: NotRequired[Literal[True]]
    # Only of a rotation. `unchanged`: the given secret was already the current one.
    rotation: NotRequired[Literal["rotated", "unchanged"]]


class VerifyEndpointResult(TypedDict):
    webhook_id: str
    passed: bool
    # Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code.
    failure: Union[VerificationFailure, None]


class RedeliverAttemptResult(TypedDict):
    queued: int


class ReplayEventsResult(TypedDict):
    queued: int
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class CancelDeliveriesResult(TypedDict):
    # Deliveries that were cancelled, or would be.
    count: int
    # Further matching deliveries, whose request may be in flight. Such a request may still arrive, but no other one starts.
    under_way: int
    # False: the counts are lower bounds, because a dry run stopped at `count_limit`, or many events are not yet matched to their endpoints. Otherwise absent.
    exact: NotRequired[bool]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class TestEndpointResult(TypedDict):
    id: str
    webhook_id: str
    tenant_id: Union[str, None]
    # The event's `id`.
    event_id: str
    event: EventIds
    event_type: str
    # The event's owner. Null: it has none, or it is no longer stored or out of the key's reach.
    owner_id: Union[str, None]
    attempt: int
    first_attempt: int
    # Whether it was made ahead of the retry schedule, by a catch-up or on request.
    early: bool
    # How many attempts of the retry schedule are used, this one included. Early ones use none.
    scheduled_attempts: int
    status: Literal["succeeded", "failed", "dead", "skipped"]
    http_status: Union[int, None]
    error: Union[Literal["timeout", "dns", "tls", "connect", "redirect", "status_4xx", "status_410", "status_5xx", "ssrf_blocked", "invalid_url", "secret_unavailable", "event_unavailable", "endpoint_disabled", "filter_too_costly", "missing_form", "cancelled"], None]
    # More precise than `error`. Null: nothing more is known. Later releases may add to these: `internal_target_refused`, `internal_address_refused`, `routing_headers_refused`, `dns_no_address`, `dns_server_failure`, `dns_timeout`, `dns_search_domain`, `connection_refused`, `host_unreachable`, `no_route`, `connect_timeout`, `proxy_cannot_connect`, `closed_before_request`, `closed_without_response`, `stale_connection`, `malformed_response`, `response_not_strict`, `response_too_long`, `redirect_to_https`, `protocol_switched`, `http2_only`, `tls_not_spoken`, `tls_required`, `tls_version`, `tls_ciphers`, `tls_unknown_name`, `tls_handshake_timeout`, `certificate_expired`, `certificate_not_yet_valid`, `certificate_name_mismatch`, `certificate_self_signed`, `certificate_untrusted`, `certificate_chain_incomplete`, `certificate_other_authority`, `certificate_invalid`, `certificate_old_format`, `client_certificate_required`, `client_certificate_rejected`, `closed_after_client_certificate`, `client_certificate_expired`, `aborted_by_receiver`, `credentials_rejected`, `oauth2_token_forbidden`, `oauth2_token_rejected`, `unsubscribed`, `token_invalid_client`, `token_invalid_scope`, `token_grant_refused`, `token_dpop_required`, `token_refused`, `token_url_not_found`, `token_redirect`, `token_rate_limited`, `token_server_error`, `token_missing`, `token_unusable`, `token_timeout`, `token_unreachable`, `token_dns`, `token_certificate`, `token_client_certificate`, `token_tls`, `token_url_blocked`, `aws_key_unknown`, `aws_secret_rejected`, `aws_token_expired`, `aws_wrong_region`, `aws_clock_skew`, `aws_kms_failed`, `aws_throttled`, `aws_unavailable`, `aws_request_rejected`, `aws_unexpected_response`, `event_too_large`, `event_characters_rejected`, `sqs_access_denied`, `sqs_not_found`, `sns_access_denied`, `sns_not_found`, `eventbridge_access_denied`, `eventbridge_not_found`, `eventbridge_detail_rejected`, `s3_access_denied`, `s3_not_found`.
    cause: Union[str, None]
    # For people: why the attempt failed, and what usually helps. Null: it did not fail.
    explanation: Union[str, None]
    duration_ms: int
    next_attempt_at: Union[str, None]
    created_at: str
    # The URL that was called, also if the endpoint has another by now. A chat's ends in `***`. Null: there was no request, the URL was not recorded, or the key may not read endpoints.
    url: Union[str, None]
    # The first 4 KB of the receiver's response, as text. Null: it did not respond. When there was no OAuth2 token: the token URL, its status and its response.
    answer: Union[str, None]
    # The test was sent, but events wait until then, because the receiver asked with `Retry-After`.
    throttled_until: NotRequired[str]


class ResendEventsResultByStatus(TypedDict):
    pending: int
    retrying: int
    failed: int
    delivered: int
    # Skipped, cancelled, or from before the endpoint subscribed.
    other: int


class ResendEventsResult(TypedDict):
    # Events that are sent, or would be. Pending ones keep their place in the queue.
    count: int
    by_status: ResendEventsResultByStatus
    # False: counting stopped at a limit, and the counts are lower bounds.
    exact: bool
    # The events wait, because the endpoint is paused or its partner is suspended.
    held: bool
    # The recovery that was started for some or all of the events. It can be paused and cancelled.
    recovery_id: Union[str, None]
    # Present with `track`.
    resend_id: NotRequired[str]
    # Present when a part of the request selects nothing and is probably a mistake.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class RetryEndpointNowResult(TypedDict):
    webhook_id: str
    # Deliveries that waited in backoff at `counted_at`. They are sent in the background at the endpoint's rate, after any `throttled_until`. The endpoint's `backlog` shows the progress.
    count: int
    counted_at: str


class CreateRecoveryResult(TypedDict):
    count: int


class SkipEventResult(TypedDict):
    id: str
    # False: its delivery has ended, or is not ordered. Nothing was changed.
    skipped: bool


class PutTransformationResult(TypedDict):
    version: int
    # Null: this change removed the code.
    code: Union[str, None]
    # The key or portal link that made the change.
    key_id: Union[str, None]
    # Null: hidden from this key.
    key_name: Union[str, None]
    created_at: str
    # The code is saved, but returns extra fields, or is the template of another chat service.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class TransformationTrialOutput(TypedDict):
    # With `content-type`, unless that is `application/json`.
    headers: Dict[str, str]
    # `headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none.
    header_spellings: NotRequired[List[str]]
    body: str


class TransformationTrial(TypedDict):
    # Null: there is no event yet, so a test's was taken.
    event_id: Union[str, None]
    event_type: str
    # The code in use has failed on this event.
    waiting: bool
    # Null: the code fails, or skips the event.
    output: Union[TransformationTrialOutput, None]
    # The code returns `cancel: true`, so nothing would be sent.
    skipped: bool
    error: Union[str, None]
    # The first 50 lines that it wrote to `console`.
    logs: List[str]
    # What the run ignored, such as extra fields of the result.
    warnings: List[str]


class TryTransformationResult(TypedDict):
    results: List[TransformationTrial]


class SendEventResultEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: Union[int, None]


class SendEventResult(TypedDict):
    tenant_id: str
    event: SendEventResultEvent
    duplicate: bool
    # The event is accepted, but a payload version's form is missing or was not checked. Absent: none.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class BatchResultWithTenantId(TypedDict):
    tenant_id: str
    event: SendEventResultEvent
    duplicate: bool
    # The event is accepted, but a payload version's form is missing or was not checked. Absent: none.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class ErrorDetail(TypedDict):
    code: str
    message: str
    retryable: bool
    fix: str
    details: Dict[str, Any]


class BatchResultWithError(TypedDict):
    error: ErrorDetail


class SendEventsResult(TypedDict):
    data: List[Union[BatchResultWithTenantId, BatchResultWithError]]


class PutEventTypeResult(TypedDict):
    name: str
    # The scope that the type belongs to.
    scope: Literal["tenant", "partner", "platform"]
    description: str
    # A JSON Schema of the data. With `{}` any data is accepted.
    schema: Union[Dict[str, Any], bool]
    example: Any
    # Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted.
    archived: bool
    # The console and the portal mark it as deprecated. Nothing else changes.
    deprecated: bool
    # The name of a group of types, shown on its page.
    group: Union[str, None]
    # If there are any, only customers with one of them are shown the type. Deliveries do not change.
    feature_flags: List[str]
    # JSON Schemas by version, of any draft. They are shown, and no event is checked against them.
    schemas: Union[Dict[str, Any], None]
    created_at: str
    updated_at: str
    # What may be a mistake, such as an unknown keyword of the schema.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class Owner(TypedDict):
    tenant_id: str
    key: str
    sequence: int


class SendOwnerEventResultEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: int


class SendOwnerEventResult(TypedDict):
    owner: Owner
    event: SendOwnerEventResultEvent
    duplicate: bool
    # The event is accepted, but a payload version's form is missing or was not checked. Absent: none.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class SendOwnerEventsResultData(TypedDict):
    event: SendOwnerEventResultEvent
    duplicate: bool
    # The event is accepted, but a payload version's form is missing or was not checked. Absent: none.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class SendOwnerEventsResult(TypedDict):
    owner: Owner
    data: List[SendOwnerEventsResultData]


class ReportOutboxResult(TypedDict):
    # This service's id. An outbox gives its events to one service.
    service: str
    # The version of the outbox SQL that this release installs.
    sql_version: int
    # The id of the service's store, by which a relay recognises a copy of a database.
    store: str
    # `PM_ENV_NAME`, or else `PM_ENV`.
    environment: str


class SendPlatformEventResult(TypedDict):
    event: EventReference
    duplicate: bool


class PortalLink(TypedDict):
    id: str
    # Shown once, and valid for one sign-in.
    url: str
    # What the link grants. It is `operate` instead of `manage` if the key lacks `webhooks:manage`.
    mode: Literal["read", "operate", "manage"]
    expires_at: str


class CreateSourceResult(TypedDict):
    id: str
    tenant_id: str
    # Your own id of the tenant.
    tenant_external_id: Union[str, None]
    name: str
    provider: Literal["stripe", "github", "shopify", "slack", "standard", "gitlab", "jira", "paddle", "postmark", "telegram", "typeform", "linear", "square", "woocommerce", "meta", "zoom", "notion", "zendesk", "hubspot", "twilio", "mailgun", "adyen", "sendgrid", "polar", "custom"]
    custom: Union[SourceCustom, None]
    # Absent: only the provider's own headers are forwarded.
    forward_headers: NotRequired[List[str]]
    # A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. Notion's is shown until you set it as the secret. Needs `webhooks:manage`.
    handshake_token: NotRequired[str]
    # The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. Null: the key lacks `webhooks:manage`, or the master key does not decrypt it.
    url: Union[str, None]
    # When the last of the earlier URLs stops working. Null: only the current URL works.
    previous_url_expires_at: Union[str, None]
    # With 0, every request gets 503.
    secret_count: int
    created_at: str
    updated_at: str
    status: Literal["failing", "pending", "degraded", "new", "healthy"]
    status_reason: Literal["secrets_undecryptable", "unknown_provider", "requests_refused", "no_secret", "endpoint_failing", "endpoint_degraded", "no_endpoint", "field_not_found", "no_request", "no_incident"]
    # The reason in words for people.
    status_detail: str
    last_accepted_at: Union[str, None]
    # The periods of refused requests in the last 30 days, newest first. The oldest of 5 includes all earlier ones.
    refusals: List[SourceRefusal]
    # What to do at the provider about refused requests.
    recovery: str
    # The id and the type of `custom` that no accepted request has had.
    not_found: List[SourceNotFound]
    # Headers of accepted requests that the handler does not get.
    unforwarded_headers: List[SourceUnforwardedHeader]
    # What was accepted, but is probably a mistake. Absent: nothing.
    warnings: NotRequired[List[AttemptListWarningsItem]]


class DoctorReportFinding(TypedDict):
    check: str
    # `failed`: deliveries suffer now. `warning`: somebody should look at it.
    status: Literal["ok", "warning", "failed"]
    # What was found.
    found: str
    # What to do about it. Null: nothing.
    mend: Union[str, None]


class DoctorReportDeepUncertainExample(TypedDict):
    webhook_id: str
    event_id: str
    reason: Literal["rules_changed", "disabled", "cancelled", "retention"]


class DoctorReportDeep(TypedDict):
    # Events that were checked.
    events: int
    # Deliveries that had neither a final result nor a job.
    dropped: int
    # How many of the dropped deliveries this check repaired.
    repaired: int
    # Deliveries that may have been dropped. They are not sent.
    uncertain: int
    # The first 100 uncertain deliveries.
    uncertain_examples: List[DoctorReportDeepUncertainExample]
    # Null: the whole range has been checked.
    next_cursor: Union[str, None]


class DoctorReport(TypedDict):
    version: str
    findings: List[DoctorReportFinding]
    deep: NotRequired[DoctorReportDeep]


class IdentityAddress(TypedDict):
    id: str
    address: str
    status: Literal["pending", "active", "retired"]
    is_primary: bool
    retire_at: Union[str, None]
    created_at: str


class Identity(TypedDict):
    id: str
    tenant_id: str
    display_name: str
    description: Union[str, None]
    external_id: Union[str, None]
    status: Literal["active", "paused", "deleting"]
    paused_reason: Union[Literal["manual", "abuse_threshold", "tenant_suspended"], None]
    primary_address: Union[str, None]
    created_at: str
    updated_at: str
    addresses: List[IdentityAddress]


class MessageFrom(TypedDict):
    address: str
    name: Union[str, None]


class MessageTo(TypedDict):
    address: str
    name: Union[str, None]


class MessageCc(TypedDict):
    address: str
    name: Union[str, None]


class MessageTrust(TypedDict):
    verdict: Literal["trusted", "unknown", "suspicious", "malicious"]
    spf: Literal["pass", "fail", "softfail", "neutral", "none", "temperror", "permerror"]
    dkim: Literal["pass", "fail", "softfail", "neutral", "none", "temperror", "permerror"]
    dmarc: Literal["pass", "fail", "softfail", "neutral", "none", "temperror", "permerror"]


class MessageTriage(TypedDict):
    needs_reply: bool
    priority: Literal["low", "normal", "high"]
    category: Union[str, None]


class MessageAttachment(TypedDict):
    id: str
    filename: Union[str, None]
    content_type: str
    size: int


_Message = TypedDict("_Message", {
    "id": str,
    "thread_id": str,
    "direction": Literal["inbound", "outbound"],
    "status": Literal["received", "quarantined", "released", "queued", "sent", "delivered", "deferred", "bounced", "complained", "rejected", "failed", "uncertain", "suppressed", "canceled"],
    "from": MessageFrom,
    "to": List[MessageTo],
    "cc": List[MessageCc],
    "delivered_to": Union[str, None],
    "is_primary_recipient": bool,
    "subject": Union[str, None],
    "sent_at": Union[str, None],
    "received_at": Union[str, None],
    "kind": Literal["mail", "auto_reply", "bulk", "bounce", "calendar"],
    "labels": List[str],
    "in_reply_to": Union[str, None],
    "flags": List[str],
    "trust": MessageTrust,
    "triage": Union[MessageTriage, None],
    "quarantine_reason": Union[Literal["spam", "malware", "dmarc_failed", "untrusted_sender", "policy", "trust_verdict"], None],
    "attachments": List[MessageAttachment],
    "extracted_text": Union[str, None],
    "extracted_text_truncated": bool,
    "recipients": Union[Dict[str, Literal["pending", "deferred", "delivered", "bounced", "complained", "suppressed"]], None],
})


class Message(_Message):
    pass


class DomainIssue(TypedDict):
    code: str
    record: str
    fix: str


class Domain(TypedDict):
    id: str
    tenant_id: str
    name: str
    state: Literal["pending", "verifying", "healthy", "degraded", "failing", "suspended", "removed"]
    state_since: str
    issues: List[DomainIssue]
    fallback_active: bool
    suspended_reason: Union[Literal["failing_14_days", "nameservers_changed", "ownership_record_missing", "registration_changed"], None]
    removed_reason: Union[Literal["requested", "zone_expired", "evicted", "unverified_expired"], None]
    created_at: str
    verified_at: Union[str, None]


class ErasureRequestReceipt(TypedDict):
    messages: int
    events: int
    completed_at: str


class ErasureRequest(TypedDict):
    id: str
    job_id: str
    tenant_id: str
    scope: Literal["message", "thread", "identity"]
    identity_id: str
    message_id: Union[str, None]
    thread_id: Union[str, None]
    reason: str
    status: Literal["queued", "running", "completed", "failed"]
    error: Union[str, None]
    receipt: Union[ErasureRequestReceipt, None]
    created_at: str
    completed_at: Union[str, None]


class Export(TypedDict):
    id: str
    job_id: str
    tenant_id: str
    identity_id: Union[str, None]
    status: Literal["queued", "running", "completed", "failed"]
    events: int
    expires_at: Union[str, None]
    created_at: str
    completed_at: Union[str, None]


class NotificationPreference(TypedDict):
    user_id: str
    kind: Literal["new_mail"]
    mode: Literal["off", "on"]
    filter: Literal["all", "needs_reply"]
    updated_at: str


class NotificationPreferenceList(TypedDict):
    data: List[NotificationPreference]
    next_cursor: Union[str, None]


class NotificationMessage(TypedDict):
    identity_id: str
    message_id: str


class Notification(TypedDict):
    id: str
    user_id: str
    kind: Literal["new_mail"]
    count: int
    needs_reply_count: int
    # The first of them, at most 20.
    messages: List[NotificationMessage]
    created_at: str


class NotificationList(TypedDict):
    data: List[Notification]
    next_cursor: Union[str, None]


class ListIdentitiesItem(TypedDict):
    id: str
    tenant_id: str
    display_name: str
    description: Union[str, None]
    external_id: Union[str, None]
    status: Literal["active", "paused", "deleting"]
    paused_reason: Union[Literal["manual", "abuse_threshold", "tenant_suspended"], None]
    primary_address: Union[str, None]
    created_at: str
    updated_at: str


class IdentityList(TypedDict):
    data: List[ListIdentitiesItem]
    next_cursor: Union[str, None]


_ListMessagesItem = TypedDict("_ListMessagesItem", {
    "id": str,
    "thread_id": str,
    "direction": Literal["inbound", "outbound"],
    "status": Literal["received", "quarantined", "released", "queued", "sent", "delivered", "deferred", "bounced", "complained", "rejected", "failed", "uncertain", "suppressed", "canceled"],
    "from": MessageFrom,
    "to": List[MessageTo],
    "cc": List[MessageCc],
    "delivered_to": Union[str, None],
    "is_primary_recipient": bool,
    "subject": Union[str, None],
    "sent_at": Union[str, None],
    "received_at": Union[str, None],
    "kind": Literal["mail", "auto_reply", "bulk", "bounce", "calendar"],
    "labels": List[str],
    "in_reply_to": Union[str, None],
    "flags": List[str],
})


class ListMessagesItem(_ListMessagesItem):
    pass


class MessageList(TypedDict):
    data: List[ListMessagesItem]
    next_cursor: Union[str, None]


class DomainList(TypedDict):
    data: List[Domain]
    next_cursor: Union[str, None]


class ListExportsEventsResult(TypedDict):
    data: List[Any]
    next_cursor: Union[str, None]


class CreateIdentityResult(TypedDict):
    identity: ListIdentitiesItem
    event: Union[SendOwnerEventResultEvent, None]


class DeleteIdentityResultEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: int


class DeleteIdentityResult(TypedDict):
    identity: ListIdentitiesItem
    event: Union[SendOwnerEventResultEvent, None]
    events: List[DeleteIdentityResultEvent]
    erasure_request_id: str


class PauseIdentityResult(TypedDict):
    identity: ListIdentitiesItem
    event: Union[SendOwnerEventResultEvent, None]


class ResumeIdentityResult(TypedDict):
    identity: ListIdentitiesItem
    event: Union[SendOwnerEventResultEvent, None]


class Address(TypedDict):
    address: IdentityAddress
    event: Union[SendOwnerEventResultEvent, None]


class ActivateAddressResult(TypedDict):
    address: IdentityAddress
    event: Union[SendOwnerEventResultEvent, None]


class RetireAddressResult(TypedDict):
    address: IdentityAddress
    event: Union[SendOwnerEventResultEvent, None]


class PromoteAddressResult(TypedDict):
    address: IdentityAddress
    event: Union[SendOwnerEventResultEvent, None]


class MessageEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: int


class CreateMessageResult(TypedDict):
    message: ListMessagesItem
    event: Union[SendOwnerEventResultEvent, None]
    events: List[MessageEvent]


class ReleaseMessageResult(TypedDict):
    message: ListMessagesItem
    event: Union[SendOwnerEventResultEvent, None]


class TriageMessageResult(TypedDict):
    message: ListMessagesItem
    event: Union[SendOwnerEventResultEvent, None]


class ReprocessMessageResult(TypedDict):
    message: ListMessagesItem
    event: Union[SendOwnerEventResultEvent, None]


class AddMessageOutcomeResultEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: int


class AddMessageOutcomeResult(TypedDict):
    message: ListMessagesItem
    event: Union[SendOwnerEventResultEvent, None]
    events: List[AddMessageOutcomeResultEvent]


class SuppressionSuppression(TypedDict):
    address_hint: str
    reason: Literal["hard_bounce", "complaint", "manual"]
    source_message_id: Union[str, None]
    created_at: str


class Suppression(TypedDict):
    suppression: SuppressionSuppression
    event: Union[SendOwnerEventResultEvent, None]


class CreateIdentityEventResult(TypedDict):
    emitted: bool
    event: Union[SendOwnerEventResultEvent, None]


class CreateDomainResult(TypedDict):
    domain: Domain
    event: Union[SendOwnerEventResultEvent, None]


class DeleteDomainResult(TypedDict):
    domain: Domain
    event: Union[SendOwnerEventResultEvent, None]


class CheckDomainResult(TypedDict):
    domain: Domain
    event: Union[SendOwnerEventResultEvent, None]


class ErasureRequestEvent(TypedDict):
    # The event's id, which receivers get as `webhook-id`.
    id: str
    # The id that its producer gave it, for deduplication. Null: none.
    event_id: Union[str, None]
    type: str
    sequence: int


class CreateErasureRequestResult(TypedDict):
    erasure_request: ErasureRequest
    event: Union[SendOwnerEventResultEvent, None]
    events: List[ErasureRequestEvent]


class CreateExportResult(TypedDict):
    export: Export
    event: Union[SendOwnerEventResultEvent, None]


class PolicyInputRetention(TypedDict):
    # How many days the tenant's events are retained. An event whose retry still waits stays until that ends.
    events_days: NotRequired[int]


class PolicyInputEndpointDefaults(TypedDict):
    body: NotRequired[Union[Literal["envelope", "data"], inputs.Enum]]
    svix_headers: NotRequired[bool]


class PolicyInput(TypedDict):
    # Where the text of a message is cut in mail events. Default: 16384.
    webhook_text_bytes: NotRequired[int]
    retention: NotRequired[Union[PolicyInputRetention, inputs.Model]]
    # A rate limit for its events. 0: no limit. Null: the service's default.
    events_per_second: NotRequired[Union[int, None]]
    # A rate limit for its events. 0: no limit. Null: the service's default.
    event_bytes_per_second: NotRequired[Union[int, None]]
    # The storage quota for the tenant's events and event types. 0: no limit. Null: the service's default.
    storage_quota_bytes: NotRequired[Union[int, None]]
    # How many endpoints it may have. Null: the service's default. Lowering it deletes none.
    max_endpoints: NotRequired[Union[int, None]]
    # Whether failed attempts and tests store their request and response. Default: true.
    keep_answers: NotRequired[bool]
    # Whether the secrets and header values of its endpoints can be read back. Each read is audited.
    readable_secrets: NotRequired[bool]
    # Whether its new endpoints and changed URLs must pass endpoint verification. Existing endpoints keep receiving until their URL changes. The hosts of Slack, Teams and Discord are exempt. An AWS destination must be on a public host of AWS or R2. Needs a platform or partner key.
    require_verification: NotRequired[bool]
    # Whether its endpoints may use the hosts in `PM_INTERNAL_TARGETS`. Only a platform key can change it.
    internal_targets: NotRequired[bool]
    # Defaults for the tenant's new endpoints, except chats and AWS destinations.
    endpoint_defaults: NotRequired[Union[PolicyInputEndpointDefaults, inputs.Model]]
    # Whether its own endpoints get the service's events, such as `endpoint.failing`. False withholds `endpoint.*` and `tenant.policy_updated`, even from endpoints that name them and from resends, and hides them in the portal. Your application's events are never withheld. Default: true.
    endpoint_events: NotRequired[bool]
    # The `max_per_second` of each of its endpoints that has none. An endpoint's own limit may be higher.
    endpoint_max_per_second: NotRequired[Union[inputs.Number, None]]
    # `svix`: its endpoints' default timeout is 30 s, 410 is an ordinary failure, `Retry-After` delays only that event, and retries end when an endpoint no longer subscribes. Default: `standard`.
    delivery_rules: NotRequired[Union[Literal["standard", "svix"], inputs.Enum]]
    # What happens to an event whose type is not registered. Null: the service's default.
    unknown_types: NotRequired[Union[Literal["refuse", "register"], inputs.Enum, None]]


class TenantCreate(TypedDict):
    # A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id.
    slug: inputs.Text
    name: inputs.Text
    # Your own id of the tenant. It works wherever the tenant's id does, and `/v1` never changes it. A new one must not start or end with white space, nor hold an invisible character.
    external_id: NotRequired[inputs.Id]
    # The partner that it belongs to. It cannot be changed. Default: the calling key's partner, if any. A platform key names a partner's tenant by its `ten_` id, not by `external_id`.
    partner_id: NotRequired[inputs.Text]
    # Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes.
    svix_id: NotRequired[inputs.Text]
    # Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown.
    svix_token_digest: NotRequired[inputs.Text]
    # Accept its names although an application that was imported from Svix with another key has them.
    separate: NotRequired[bool]
    metadata: NotRequired[Union[Mapping[Any, Union[inputs.Text, None]], inputs.Model, None]]
    policy: NotRequired[Union[PolicyInput, inputs.Model]]


class TenantPut(TypedDict):
    name: NotRequired[inputs.Text]
    # Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes.
    svix_id: NotRequired[inputs.Text]
    # Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown.
    svix_token_digest: NotRequired[inputs.Text]
    # Accept its names although an application that was imported from Svix with another key has them.
    separate: NotRequired[bool]
    metadata: NotRequired[Union[Mapping[Any, Union[inputs.Text, None]], inputs.Model, None]]
    policy: NotRequired[Union[PolicyInput, inputs.Model]]


class TenantUpdate(TypedDict):
    name: NotRequired[inputs.Text]
    # Your own id of the tenant. It works wherever the tenant's id does, and `/v1` never changes it. A new one must not start or end with white space, nor hold an invisible character.
    external_id: NotRequired[inputs.Id]
    # Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes.
    svix_id: NotRequired[inputs.Text]
    # Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown.
    svix_token_digest: NotRequired[inputs.Text]
    # Accept its names although an application that was imported from Svix with another key has them.
    separate: NotRequired[bool]
    metadata: NotRequired[Union[Mapping[Any, Union[inputs.Text, None]], inputs.Model, None]]
    policy: NotRequired[Union[PolicyInput, inputs.Model]]


class PartnerCreate(TypedDict):
    name: inputs.Text


class PartnerUpdate(TypedDict):
    name: NotRequired[inputs.Text]
    status: NotRequired[Union[Literal["active", "suspended"], inputs.Enum]]


class ApiKeyCreate(TypedDict):
    name: inputs.Text
    # Whose data the key can access.
    level: Union[Literal["platform", "partner", "tenant", "identity"], inputs.Enum]
    partner_id: NotRequired[inputs.Text]
    # The tenant's id (`ten_…`), or your own id of it.
    tenant_id: NotRequired[inputs.Id]
    identity_id: NotRequired[inputs.Text]
    # What the key may do. Required, unless `role` is given.
    permissions: NotRequired[inputs.Items[Union[Literal["webhooks:read", "webhooks:operate", "webhooks:manage", "events:read", "events:send", "events:write", "tenants:read", "tenants:create", "tenants:manage", "partners:read", "partners:manage", "keys:manage", "erasure:manage", "audit:read", "platform:read", "platform:ops"], inputs.Enum]]]
    # Instead of `permissions`. Not for the level `identity`.
    role: NotRequired[Union[Literal["viewer", "support", "admin"], inputs.Enum]]
    # When the key stops working.
    expires_at: NotRequired[Union[inputs.Time, None]]


class RotateApiKeyRequest(TypedDict):
    # How long the old key stays valid.
    overlap_hours: NotRequired[int]


class DestinationInputSqs(TypedDict):
    kind: Union[Literal["sqs"], inputs.Enum]
    # The queue's URL. That of a FIFO queue ends in `.fifo`.
    queue_url: inputs.Text
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: inputs.Text
    # The secret of the access key.
    secret_access_key: inputs.Text
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class DestinationInputSns(TypedDict):
    kind: Union[Literal["sns"], inputs.Enum]
    # The topic's ARN. That of a FIFO topic ends in `.fifo`.
    topic_arn: inputs.Text
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: inputs.Text
    # The secret of the access key.
    secret_access_key: inputs.Text
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class DestinationInputEventbridge(TypedDict):
    kind: Union[Literal["eventbridge"], inputs.Enum]
    # The name or the ARN of the default bus or a classic bus. A Custom Event Bus (`event-busv2`) is not supported. Default: `default`.
    event_bus_name: NotRequired[Union[inputs.Text, None]]
    # The `source` that rules match. Default: `pylota.webhooks`.
    source: NotRequired[Union[inputs.Text, None]]
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: inputs.Text
    # The secret of the access key.
    secret_access_key: inputs.Text
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class DestinationInputS3(TypedDict):
    kind: Union[Literal["s3"], inputs.Enum]
    # The bucket's name.
    bucket: inputs.Text
    # The folder of the objects, such as `webhooks/`. Default: none.
    prefix: NotRequired[Union[inputs.Text, None]]
    # Whether the bucket is in the path instead of the host name. Default: with `endpoint_url`, or a dot in its name.
    path_style: NotRequired[Union[bool, None]]
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: inputs.Text
    # The secret of the access key.
    secret_access_key: inputs.Text
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class EndpointCreateTransformation(TypedDict):
    code: NotRequired[inputs.Text]
    # In place of `code`: a built-in template.
    ready: NotRequired[Union[Literal["slack", "teams", "discord"], inputs.Enum]]


class LegacySignatureInput(TypedDict):
    # The header that has the signature.
    header: inputs.Text
    # Its value: `sha256={hex}`, `{base64}`, `t={timestamp},v1={hex}`.
    value: inputs.Text
    # What the HMAC is of: `{body}` or `{timestamp}.{body}`.
    signs: NotRequired[inputs.Text]
    algorithm: NotRequired[Union[Literal["sha256", "sha1", "sha512"], inputs.Enum]]
    # A header that has the timestamp alone, where the old system had one.
    timestamp_header: NotRequired[Union[inputs.Text, None]]
    # The old secret as text. Never shown.
    secret: inputs.Text


class AuthInputBasic(TypedDict):
    type: Union[Literal["basic"], inputs.Enum]
    username: inputs.Text
    # Empty where the user name is an API key. Never shown.
    password: inputs.Text


class AuthInputBearer(TypedDict):
    type: Union[Literal["bearer"], inputs.Enum]
    # Never shown.
    token: inputs.Text


class AuthInputOauth2(TypedDict):
    type: Union[Literal["oauth2"], inputs.Enum]
    # Checked like the endpoint's URL.
    token_url: inputs.Text
    client_id: inputs.Text
    # Never shown. Null: the client certificate of `tls` authenticates the client (RFC 8705).
    client_secret: NotRequired[Union[inputs.Text, None]]
    # A list, or one text with spaces between them.
    scopes: NotRequired[Union[inputs.Items[inputs.Text], inputs.Text, None]]
    audience: NotRequired[Union[inputs.Text, None]]
    # Further form fields of the token request, such as `resource`. A list repeats its name. In a change they replace all stored ones, and the value `***` keeps one.
    extra_params: NotRequired[Union[Mapping[Any, Union[inputs.Text, inputs.Items[inputs.Text]]], inputs.Model, None]]


class TlsInput(TypedDict):
    # PEM: the certificate and its intermediates, in any order. It may hold the key, too. Alone it renews the certificate of the stored key. Null removes both.
    client_certificate: NotRequired[Union[inputs.Text, None]]
    # PEM, without a passphrase. Never shown.
    client_key: NotRequired[Union[inputs.Text, None]]
    # PEM: the authorities to trust instead of the public ones, or the receiver's self-signed certificate.
    ca: NotRequired[Union[inputs.Text, None]]


class EndpointCreate(TypedDict):
    # Required, unless a `destination` is given.
    url: NotRequired[inputs.Text]
    # In place of `url`: a queue, a topic, an event bus or a bucket. Its credentials are never shown.
    destination: NotRequired[Union[DestinationInputSqs, inputs.Model, DestinationInputSns, DestinationInputEventbridge, DestinationInputS3, None]]
    # `*`, or names of event types and of their families: `order.*` takes every type that begins with `order.`, later ones, too, and so do `orders/*`, `jira:*` and `ORDER_*`. An endpoint of a partner or the platform may also name types that tenants register later. Its `*` does not take the events of sources, so name those, as in `stripe.*`. An entry that another one covers is left out.
    events: inputs.Items[inputs.Text]
    # Events become messages in this chat service. Its code and its rate limit are saved with the endpoint, unless `transformation` or `max_per_second` is given.
    integration: NotRequired[Union[Literal["slack", "teams", "discord"], inputs.Enum, None]]
    # The endpoint's code from its first event on. It is never sent an envelope.
    transformation: NotRequired[Union[EndpointCreateTransformation, inputs.Model, None]]
    # A secret that the receiver has already: `whsec_` and 24 to 75 bytes in base64. Without it one is generated.
    secret: NotRequired[inputs.Text]
    # Your own id of the endpoint, unique among the endpoints of its scope. Null removes it.
    external_id: NotRequired[Union[inputs.Id, None]]
    # Your own notes, never sent to the receiver.
    metadata: NotRequired[Union[Mapping[Any, inputs.Text], inputs.Model, None]]
    # Its id in the Svix that it is imported from. It names the endpoint as `external_id` does, and never changes.
    svix_id: NotRequired[Union[inputs.Text, None]]
    # False creates it disabled. Default: true.
    enabled: NotRequired[bool]
    # The `version` that Svix's API shows. It has no effect.
    svix_version: NotRequired[int]
    # Limits the endpoint to the events of these mailboxes.
    identity_ids: NotRequired[Union[inputs.Items[inputs.Text], None]]
    # Only events with one of these channels are sent. Null: events with any channel or none.
    channels: NotRequired[Union[inputs.Items[inputs.Id], None]]
    # Only events whose `data` passes it are sent: `{ "amount": { "$gte": 100 } }`. Null and `{}`: all.
    filter: NotRequired[Union[Mapping[Any, Any], inputs.Model, None]]
    description: NotRequired[Union[inputs.Text, None]]
    # Requests a second, over all instances. It may be a fraction: 0.5 is 30 a minute.
    max_per_second: NotRequired[Union[inputs.Number, None]]
    # `owner`: an owner's next event is sent when the previous one has ended. Other owners are not blocked.
    ordering: NotRequired[Union[Literal["owner"], inputs.Enum, None]]
    # With `ordering`. `stop`: a dead or missed event stops its owner until it is sent again or skipped. Otherwise the next one is sent.
    on_dead: NotRequired[Union[Literal["continue", "stop"], inputs.Enum, None]]
    # Seconds from each failed attempt to the next, at most 14 days in all. `[]`: one attempt. Null: the service's schedule. A change applies from each delivery's next failure on.
    retry_schedule: NotRequired[Union[inputs.Items[int], None]]
    # How long the receiver has to respond. Null: 15, or 30 if the tenant's `delivery_rules` are `svix`.
    timeout_seconds: NotRequired[Union[int, None]]
    # Statuses that count as delivered in addition to 2xx: any 3xx or 4xx except 401, 407, 408, 410 and 429. A redirect is never followed.
    success_statuses: NotRequired[Union[inputs.Items[int], None]]
    # Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true.
    catch_up: NotRequired[bool]
    # `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.
    body: NotRequired[Union[Literal["envelope", "data"], inputs.Enum]]
    # Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another.
    svix_headers: NotRequired[bool]
    # The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`.
    require_verification: NotRequired[bool]
    # Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false.
    delivery_control: NotRequired[bool]
    # Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false.
    keep_successful_responses: NotRequired[bool]
    # Custom headers for every request, by name. Their values are encrypted. A platform key may set `Host` and `X-Forwarded-Proto` for an internal target.
    headers: NotRequired[Union[Mapping[Any, inputs.Text], inputs.Model, None]]
    # `v1` (HMAC) is required and the default. `v2a` and `v1a` add an Ed25519 signature.
    signature_versions: NotRequired[inputs.Items[Union[Literal["v1", "v1a", "v2a"], inputs.Enum]]]
    # A second signature, in your previous system's format, until all receivers verify `webhook-signature`.
    legacy_signature: NotRequired[Union[LegacySignatureInput, inputs.Model, None]]
    # Credentials for the `Authorization` header. `user:password@` in `url` becomes `basic`.
    auth: NotRequired[Union[AuthInputBasic, inputs.Model, AuthInputBearer, AuthInputOauth2, None]]
    # Mutual TLS and private authorities. A field that is left out stays, and null removes it, or all of them. When `url` moves to another origin, the key must be given again.
    tls: NotRequired[Union[TlsInput, inputs.Model, None]]
    # One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version.
    payload_version: NotRequired[inputs.Text]
    # The name or id of a source of the same tenant. The endpoint gets only its events, with the provider's bytes, headers and signature, and `events` defaults to `*`. Needs a platform key.
    source: NotRequired[Union[inputs.Text, None]]


class EndpointUpdateDestinationSqs(TypedDict):
    kind: Union[Literal["sqs"], inputs.Enum]
    # The queue's URL. That of a FIFO queue ends in `.fifo`.
    queue_url: NotRequired[inputs.Text]
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: NotRequired[inputs.Text]
    # The secret of the access key.
    secret_access_key: NotRequired[inputs.Text]
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class EndpointUpdateDestinationSns(TypedDict):
    kind: Union[Literal["sns"], inputs.Enum]
    # The topic's ARN. That of a FIFO topic ends in `.fifo`.
    topic_arn: NotRequired[inputs.Text]
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: NotRequired[inputs.Text]
    # The secret of the access key.
    secret_access_key: NotRequired[inputs.Text]
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class EndpointUpdateDestinationEventbridge(TypedDict):
    kind: Union[Literal["eventbridge"], inputs.Enum]
    # The name or the ARN of the default bus or a classic bus. A Custom Event Bus (`event-busv2`) is not supported. Default: `default`.
    event_bus_name: NotRequired[Union[inputs.Text, None]]
    # The `source` that rules match. Default: `pylota.webhooks`.
    source: NotRequired[Union[inputs.Text, None]]
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: NotRequired[inputs.Text]
    # The secret of the access key.
    secret_access_key: NotRequired[inputs.Text]
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class EndpointUpdateDestinationS3(TypedDict):
    kind: Union[Literal["s3"], inputs.Enum]
    # The bucket's name.
    bucket: NotRequired[inputs.Text]
    # The folder of the objects, such as `webhooks/`. Default: none.
    prefix: NotRequired[Union[inputs.Text, None]]
    # Whether the bucket is in the path instead of the host name. Default: with `endpoint_url`, or a dot in its name.
    path_style: NotRequired[Union[bool, None]]
    # Such as `eu-west-1`. Default: the region in the URL or the ARN, or `us-east-1` outside AWS.
    region: NotRequired[Union[inputs.Text, None]]
    # The server, where it is not AWS's public one: R2, MinIO or a VPC endpoint.
    endpoint_url: NotRequired[Union[inputs.Text, None]]
    # The id of the access key.
    access_key_id: NotRequired[inputs.Text]
    # The secret of the access key.
    secret_access_key: NotRequired[inputs.Text]
    # Only for a temporary access key. Deliveries fail once it has expired.
    session_token: NotRequired[Union[inputs.Text, None]]


class EndpointUpdateAuthBasic(TypedDict):
    type: Union[Literal["basic"], inputs.Enum]
    username: NotRequired[inputs.Text]
    # Empty where the user name is an API key. Never shown.
    password: NotRequired[inputs.Text]


class EndpointUpdateAuthBearer(TypedDict):
    type: Union[Literal["bearer"], inputs.Enum]
    # Never shown.
    token: NotRequired[inputs.Text]


class EndpointUpdateAuthOauth2(TypedDict):
    type: Union[Literal["oauth2"], inputs.Enum]
    # Checked like the endpoint's URL.
    token_url: NotRequired[inputs.Text]
    client_id: NotRequired[inputs.Text]
    # Never shown. Null: the client certificate of `tls` authenticates the client (RFC 8705).
    client_secret: NotRequired[Union[inputs.Text, None]]
    # A list, or one text with spaces between them.
    scopes: NotRequired[Union[inputs.Items[inputs.Text], inputs.Text, None]]
    audience: NotRequired[Union[inputs.Text, None]]
    # Further form fields of the token request, such as `resource`. A list repeats its name. In a change they replace all stored ones, and the value `***` keeps one.
    extra_params: NotRequired[Union[Mapping[Any, Union[inputs.Text, inputs.Items[inputs.Text]]], inputs.Model, None]]


class EndpointUpdate(TypedDict):
    url: NotRequired[inputs.Text]
    # With the same `kind`. A field that is left out stays, and null restores its default. The credentials are replaced together, and must be given again when the destination moves to another host, queue, topic, bus or bucket.
    destination: NotRequired[Union[EndpointUpdateDestinationSqs, inputs.Model, EndpointUpdateDestinationSns, EndpointUpdateDestinationEventbridge, EndpointUpdateDestinationS3, None]]
    # `*`, or names of event types and of their families: `order.*` takes every type that begins with `order.`, later ones, too, and so do `orders/*`, `jira:*` and `ORDER_*`. An endpoint of a partner or the platform may also name types that tenants register later. Its `*` does not take the events of sources, so name those, as in `stripe.*`. An entry that another one covers is left out.
    events: NotRequired[inputs.Items[inputs.Text]]
    # Your own id of the endpoint, unique among the endpoints of its scope. Null removes it.
    external_id: NotRequired[Union[inputs.Id, None]]
    metadata: NotRequired[Union[Mapping[Any, Union[inputs.Text, None]], inputs.Model, None]]
    # The `version` that Svix's API shows. It has no effect.
    svix_version: NotRequired[int]
    # Limits the endpoint to the events of these mailboxes.
    identity_ids: NotRequired[Union[inputs.Items[inputs.Text], None]]
    # Only events with one of these channels are sent. Null: events with any channel or none.
    channels: NotRequired[Union[inputs.Items[inputs.Id], None]]
    # Only events whose `data` passes it are sent: `{ "amount": { "$gte": 100 } }`. Null and `{}`: all.
    filter: NotRequired[Union[Mapping[Any, Any], inputs.Model, None]]
    description: NotRequired[Union[inputs.Text, None]]
    # Requests a second, over all instances. It may be a fraction: 0.5 is 30 a minute.
    max_per_second: NotRequired[Union[inputs.Number, None]]
    # `owner`: an owner's next event is sent when the previous one has ended. Other owners are not blocked.
    ordering: NotRequired[Union[Literal["owner"], inputs.Enum, None]]
    # With `ordering`. `stop`: a dead or missed event stops its owner until it is sent again or skipped. Otherwise the next one is sent.
    on_dead: NotRequired[Union[Literal["continue", "stop"], inputs.Enum, None]]
    # Seconds from each failed attempt to the next, at most 14 days in all. `[]`: one attempt. Null: the service's schedule. A change applies from each delivery's next failure on.
    retry_schedule: NotRequired[Union[inputs.Items[int], None]]
    # How long the receiver has to respond. Null: 15, or 30 if the tenant's `delivery_rules` are `svix`.
    timeout_seconds: NotRequired[Union[int, None]]
    # Statuses that count as delivered in addition to 2xx: any 3xx or 4xx except 401, 407, 408, 410 and 429. A redirect is never followed.
    success_statuses: NotRequired[Union[inputs.Items[int], None]]
    # Whether waiting retries are sent early when the endpoint succeeds again after an outage. They use up no scheduled attempt. Default: true.
    catch_up: NotRequired[bool]
    # `data`: a request's body is the event's data alone, byte for byte. A change applies from the next attempt on. The default is `envelope`, unless the tenant's `policy.endpoint_defaults` has another.
    body: NotRequired[Union[Literal["envelope", "data"], inputs.Enum]]
    # Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. The default is false, unless the tenant's `policy.endpoint_defaults` has another.
    svix_headers: NotRequired[bool]
    # The endpoint is paused until its URL passes `POST /v1/webhooks/{webhook_id}/verify`, and again after each change of the URL. The default is false, unless the tenant's policy has `require_verification`.
    require_verification: NotRequired[bool]
    # Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, and `disable` disables the endpoint. Default: false.
    delivery_control: NotRequired[bool]
    # Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false.
    keep_successful_responses: NotRequired[bool]
    enabled: NotRequired[bool]
    # A paused endpoint gets nothing, loses nothing and uses up no attempts. `false` also ends the wait that its receiver asked for (`throttled_until`).
    paused: NotRequired[bool]
    # A header that is left out or given as `***` stays. Null removes a header, or all of them. When the endpoint moves to another origin, queue, topic, bus or bucket, each header must be given again or removed.
    headers: NotRequired[Union[Mapping[Any, Union[inputs.Text, None]], inputs.Model, None]]
    # `v1` (HMAC) is required and the default. `v2a` and `v1a` add an Ed25519 signature.
    signature_versions: NotRequired[inputs.Items[Union[Literal["v1", "v1a", "v2a"], inputs.Enum]]]
    # A second signature, in your previous system's format, until all receivers verify `webhook-signature`.
    legacy_signature: NotRequired[Union[LegacySignatureInput, inputs.Model, None]]
    # With the same `type`, a field that is left out stays. Null removes the credentials. When `url` or `token_url` moves to another origin, the secret must be given again.
    auth: NotRequired[Union[EndpointUpdateAuthBasic, inputs.Model, EndpointUpdateAuthBearer, EndpointUpdateAuthOauth2, None]]
    # Mutual TLS and private authorities. A field that is left out stays, and null removes it, or all of them. When `url` moves to another origin, the key must be given again.
    tls: NotRequired[Union[TlsInput, inputs.Model, None]]
    # One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. A change applies to later events: retries and resends keep their version.
    payload_version: NotRequired[inputs.Text]
    # The name or id of a source of the same tenant. The endpoint gets only its events, with the provider's bytes, headers and signature, and `events` defaults to `*`. Needs a platform key.
    source: NotRequired[Union[inputs.Text, None]]


class RotateEndpointSecretRequest(TypedDict):
    # How long requests are also signed with the replaced secret. Earlier ones keep their own expiry, but 0 ends them all.
    overlap_hours: NotRequired[int]
    # A secret that the receiver has already: `whsec_` and 24 to 75 bytes in base64. Without it one is generated.
    secret: NotRequired[inputs.Text]


class ReplayEventsRequestWithEventIds(TypedDict):
    event_ids: inputs.Items[inputs.Id]


class ReplayEventsRequestWithSince(TypedDict):
    # From this time on. A date alone means 00:00 UTC.
    since: inputs.Time
    # Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day.
    until: inputs.Time
    status: NotRequired[Union[Literal["succeeded", "failed", "dead", "skipped"], inputs.Enum]]


class CancelDeliveriesRequest(TypedDict):
    # Names and wildcards. An unknown one is refused. Absent: all.
    types: NotRequired[inputs.Items[inputs.Text]]
    # From this time on. A date alone means 00:00 UTC.
    since: NotRequired[inputs.Time]
    # Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day.
    until: NotRequired[inputs.Time]
    # Only counts, and changes nothing.
    dry_run: NotRequired[bool]
    # Only these events. Your own `event_id` selects that event of every owner. Absent: all.
    event_ids: NotRequired[inputs.Items[inputs.Id]]
    # How many deliveries a dry run examines. Absent: all.
    count_limit: NotRequired[int]


class TestEndpointRequest(TypedDict):
    # Sends this type's registered example, or `{}` if it has none. Absent: a `webhook.test`.
    type: NotRequired[inputs.Text]
    # Replaces the example. It is sent exactly as written, even null, and is not checked against the type's schema. Needs `webhooks:manage`.
    data: NotRequired[Any]
    # Sends the example of this version, and leaves the endpoint's unchanged. Default: the endpoint's.
    payload_version: NotRequired[inputs.Text]


class ResendEventsRequest(TypedDict):
    # Names and wildcards. An unknown one is refused. Absent: all.
    types: NotRequired[inputs.Items[inputs.Text]]
    # From this time on. A date alone means 00:00 UTC.
    since: NotRequired[inputs.Time]
    # Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day.
    until: NotRequired[inputs.Time]
    # Only counts, and changes nothing.
    dry_run: NotRequired[bool]
    # Default: `undelivered` (pending, `retrying` and `failed`), or `all` with `event_ids`. `failed` is `dead` (no retry is left) and `missed` (the endpoint was disabled).
    status: NotRequired[Union[Literal["undelivered", "retrying", "failed", "dead", "missed", "all", "delivered", "skipped", "cancelled"], inputs.Enum]]
    event_ids: NotRequired[inputs.Items[inputs.Id]]
    # Return a `resend_id`, by which the result can be read for a day. A dry run has none.
    track: NotRequired[bool]
    # How many deliveries of each status are examined for the counts. It does not limit what is sent.
    count_limit: NotRequired[int]


class RecoveryCreate(TypedDict):
    # `missed`: the endpoint was disabled. `dead`: the last attempt failed. `failing`: it waits for its next attempt, and is tried now. Default: all three.
    what: NotRequired[inputs.Items[Union[Literal["missed", "dead", "failing"], inputs.Enum]]]
    # Names and wildcards. An unknown one is refused. Absent: all.
    types: NotRequired[inputs.Items[inputs.Text]]
    # From this time on. A date alone means 00:00 UTC.
    since: NotRequired[inputs.Time]
    # Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day. Absent: up to now.
    until: NotRequired[inputs.Time]
    # Responds with 200 and the count, and changes nothing.
    dry_run: NotRequired[bool]


class RecoveryUpdate(TypedDict):
    state: Union[Literal["paused", "running", "cancelled"], inputs.Enum]


class SkipEventRequest(TypedDict):
    event_id: inputs.Id


class TransformationInput(TypedDict):
    # A JavaScript module, such as `export default (event) => ({ body, headers })`. Its result may also have `contentType`, and `cancel: true` to skip the event.
    code: NotRequired[inputs.Text]
    # In place of `code`: a built-in template.
    ready: NotRequired[Union[Literal["slack", "teams", "discord"], inputs.Enum]]
    # In place of `code`: that of this version.
    version: NotRequired[int]


class EventCreate(TypedDict):
    type: inputs.Text
    # What the type's schema accepts. Sent on exactly as written.
    data: Any
    # Your own id, for deduplication. If this owner has it already, nothing is appended and the first event is returned. Receivers do not see it.
    event_id: NotRequired[inputs.Id]
    # Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. They are not part of the envelope.
    channels: NotRequired[Union[inputs.Items[inputs.Id], None]]
    # Headers for each request of this event, or attributes at a queue. They are not signed, and an endpoint's own header of the same name wins.
    headers: NotRequired[Union[Mapping[Any, inputs.Text], inputs.Model, None]]
    # Older forms of `data`, by payload version. An endpoint gets the form of its own version, else of the next later one here, else `data`.
    versions: NotRequired[Union[Mapping[Any, Any], inputs.Model, None]]
    # `low` is for imports and backfills: the event uses the capacity that other deliveries leave. At an ordered endpoint, its owner's order wins. Default: `normal`.
    priority: NotRequired[Union[Literal["low", "normal"], inputs.Enum, None]]
    # The tenant: its id (`ten_…`) or your own id of it. An unknown one is created, if the key may create tenants and the id has no white space at an end and no invisible character. A tenant's own key can leave it out.
    tenant: NotRequired[inputs.Id]
    # What the event happened to, such as an order. Its events are numbered. Without it there is no order.
    owner: NotRequired[inputs.Id]


class SendEventsRequest(TypedDict):
    events: inputs.Items[Union[EventCreate, inputs.Model]]
    # For an outbox: when each event was emitted, in Unix ms. Every event then needs an `event_id`. It keeps its `webhook-id` if the store loses it and you send it again with the same time and content.
    emitted_at_ms: NotRequired[inputs.Items[int]]
    # After a refused event, later ones of its owner are refused as `held_back`. So each owner's events are accepted only in their order.
    in_order: NotRequired[bool]


class EraseOwnerPayloadsRequest(TypedDict):
    # The owner, exactly as its events name it.
    owner_id: inputs.Id
    # True: `owner_id` is the `owner_hash` in the audit entry of an erasure that is repeated.
    hashed: NotRequired[bool]


class EventTypePut(TypedDict):
    schema: NotRequired[Union[Mapping[Any, Any], inputs.Model, bool, None]]
    # Must satisfy the schema. Null: none.
    example: NotRequired[Any]
    description: NotRequired[Union[inputs.Text, None]]
    # Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted.
    archived: NotRequired[bool]
    # The console and the portal mark it as deprecated. Nothing else changes.
    deprecated: NotRequired[bool]
    # The name of a group of types, shown on its page.
    group: NotRequired[Union[inputs.Text, None]]
    feature_flags: NotRequired[Union[inputs.Items[inputs.Text], None]]
    # JSON Schemas by version. A version that is left out stays. Null removes one, or all of them.
    schemas: NotRequired[Union[Mapping[Any, Any], inputs.Model, None]]


class EventTypeUpdate(TypedDict):
    schema: NotRequired[Union[Mapping[Any, Any], inputs.Model, bool, None]]
    # Must satisfy the schema. Null: none.
    example: NotRequired[Any]
    description: NotRequired[Union[inputs.Text, None]]
    # Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted.
    archived: NotRequired[bool]
    # The console and the portal mark it as deprecated. Nothing else changes.
    deprecated: NotRequired[bool]
    # The name of a group of types, shown on its page.
    group: NotRequired[Union[inputs.Text, None]]
    feature_flags: NotRequired[Union[inputs.Items[inputs.Text], None]]
    # JSON Schemas by version. A version that is left out stays. Null removes one, or all of them.
    schemas: NotRequired[Union[Mapping[Any, Any], inputs.Model, None]]


class OwnerEventCreate(TypedDict):
    type: inputs.Text
    # What the type's schema accepts. Sent on exactly as written.
    data: Any
    # Your own id, for deduplication. If this owner has it already, nothing is appended and the first event is returned. Receivers do not see it.
    event_id: NotRequired[inputs.Id]
    # Names such as `project_7`. An endpoint with `channels` gets the event only if they have one in common. They are not part of the envelope.
    channels: NotRequired[Union[inputs.Items[inputs.Id], None]]
    # Headers for each request of this event, or attributes at a queue. They are not signed, and an endpoint's own header of the same name wins.
    headers: NotRequired[Union[Mapping[Any, inputs.Text], inputs.Model, None]]
    # Older forms of `data`, by payload version. An endpoint gets the form of its own version, else of the next later one here, else `data`.
    versions: NotRequired[Union[Mapping[Any, Any], inputs.Model, None]]
    # `low` is for imports and backfills: the event uses the capacity that other deliveries leave. At an ordered endpoint, its owner's order wins. Default: `normal`.
    priority: NotRequired[Union[Literal["low", "normal"], inputs.Enum, None]]


class SendOwnerEventsRequest(TypedDict):
    events: inputs.Items[Union[OwnerEventCreate, inputs.Model]]


class ReportOutboxRequestRefusedEvent(TypedDict):
    id: inputs.Text
    tenant: inputs.Id
    owner: Union[inputs.Id, None]
    type: inputs.Text
    since: inputs.Time
    code: inputs.Text
    message: inputs.Text
    fix: inputs.Text


class ReportOutboxRequestRefused(TypedDict):
    count: int
    # The first of them.
    events: inputs.Items[Union[ReportOutboxRequestRefusedEvent, inputs.Model]]


class ReportOutboxRequestIdentity(TypedDict):
    ids: inputs.Items[inputs.Text]
    instance: inputs.Text


class ReportOutboxRequest(TypedDict):
    # Committed events that are still to be sent.
    waiting: int
    oldest_at: Union[inputs.Time, None]
    refused: Union[ReportOutboxRequestRefused, inputs.Model]
    # Why the outbox has stopped, such as `connection_refused` or `not_installed`.
    fault: Union[inputs.Text, None]
    # The version of the outbox SQL in the database, if the relay knows it.
    sql_version: NotRequired[int]
    # Lets the service recognise the outbox at a new address, and forget the old one.
    identity: NotRequired[Union[ReportOutboxRequestIdentity, inputs.Model]]


class SendPlatformEventRequestData(TypedDict):
    invitation_id: inputs.Text
    email_hint: inputs.Text
    role: inputs.Text


class SendPlatformEventRequestMemberInvited(TypedDict):
    type: Union[Literal["member.invited"], inputs.Enum]
    data: Union[SendPlatformEventRequestData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class SendPlatformEventRequestMemberJoinedData(TypedDict):
    user_id: inputs.Text
    role: inputs.Text


class SendPlatformEventRequestMemberJoined(TypedDict):
    type: Union[Literal["member.joined"], inputs.Enum]
    data: Union[SendPlatformEventRequestMemberJoinedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


_SendPlatformEventRequestMemberRoleChangedData = TypedDict("_SendPlatformEventRequestMemberRoleChangedData", {
    "user_id": inputs.Text,
    "from": inputs.Text,
    "to": inputs.Text,
})


class SendPlatformEventRequestMemberRoleChangedData(_SendPlatformEventRequestMemberRoleChangedData):
    pass


class SendPlatformEventRequestMemberRoleChanged(TypedDict):
    type: Union[Literal["member.role_changed"], inputs.Enum]
    data: Union[SendPlatformEventRequestMemberRoleChangedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class SendPlatformEventRequestMemberRemovedData(TypedDict):
    user_id: inputs.Text


class SendPlatformEventRequestMemberRemoved(TypedDict):
    type: Union[Literal["member.removed"], inputs.Enum]
    data: Union[SendPlatformEventRequestMemberRemovedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class SendPlatformEventRequestBillingPlanChangedData(TypedDict):
    from_plan: inputs.Text
    to_plan: inputs.Text
    reason: inputs.Text


class SendPlatformEventRequestBillingPlanChanged(TypedDict):
    type: Union[Literal["billing.plan_changed"], inputs.Enum]
    data: Union[SendPlatformEventRequestBillingPlanChangedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class SendPlatformEventRequestBillingPaymentFailedData(TypedDict):
    grace_until: inputs.Time


class SendPlatformEventRequestBillingPaymentFailed(TypedDict):
    type: Union[Literal["billing.payment_failed"], inputs.Enum]
    data: Union[SendPlatformEventRequestBillingPaymentFailedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class SendPlatformEventRequestBillingLimitReachedData(TypedDict):
    feature: inputs.Text
    granted: inputs.Number
    resets_at: Union[inputs.Time, None]


class SendPlatformEventRequestBillingLimitReached(TypedDict):
    type: Union[Literal["billing.limit_reached"], inputs.Enum]
    data: Union[SendPlatformEventRequestBillingLimitReachedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class PortalLinkCreateActor(TypedDict):
    id: NotRequired[Union[inputs.Text, int, None]]
    name: NotRequired[Union[inputs.Text, None]]
    email: NotRequired[Union[inputs.Text, None]]


class PortalLinkCreate(TypedDict):
    # `operate` resends, tests and pauses, but changes no setting.
    mode: Union[Literal["read", "operate", "manage"], inputs.Enum]
    # How long the link can be opened.
    expires_in_minutes: NotRequired[int]
    # Your user who opens the link, for the audit log: an id, an e-mail address, or an object.
    actor: NotRequired[Union[inputs.Text, int, PortalLinkCreateActor, inputs.Model, None]]


class AlertRecipientCreate(TypedDict):
    # Each is an address, `Name <address>`, or a pasted list of them.
    addresses: inputs.Items[inputs.Text]


class BrandingPut(TypedDict):
    # Your application's name, as your customers know it.
    name: NotRequired[inputs.Text]
    # A PNG, WebP or SVG image as a data URL.
    logo: NotRequired[Union[inputs.Text, None]]
    # The colour of buttons and links. It is darkened or lightened where contrast requires it.
    color: NotRequired[Union[inputs.Text, None]]
    # Where “Back to …” leads.
    back_url: NotRequired[Union[inputs.Text, None]]
    # Your support contact, shown to customers.
    support: NotRequired[Union[inputs.Text, None]]
    # The origins that may embed the portal in an iframe: `https://app.example.com`, or `https://*.example.com` for all subdomains.
    embed_origins: NotRequired[Union[inputs.Items[inputs.Text], None]]


class PayloadVersionsPut(TypedDict):
    # The oldest first. An empty list turns versions off.
    versions: inputs.Items[inputs.Text]
    # Removes versions that are in use. Their endpoints move to the next later version.
    force: NotRequired[bool]


class CustomProviderInput(TypedDict):
    # The header that has the signature or the token.
    header: inputs.Text
    # An HMAC such as `sha256={hex}`, or a token such as `Bearer {secret}`.
    value: inputs.Text
    # What the HMAC is of: `{body}` or `{timestamp}.{body}`.
    signs: NotRequired[inputs.Text]
    algorithm: NotRequired[Union[Literal["sha256", "sha1", "sha512"], inputs.Enum]]
    # A header that has the Unix time alone.
    timestamp_header: NotRequired[Union[inputs.Text, None]]
    # Has the sender's id of the event. Without an id, each repeat is a new event.
    id_header: NotRequired[Union[inputs.Text, None]]
    # The same as a field of the body. With both, their values are joined.
    id_field: NotRequired[Union[inputs.Text, None]]
    # Has the event's type.
    type_header: NotRequired[Union[inputs.Text, None]]
    # The same as a field of the body. With both, their values are joined.
    type_field: NotRequired[Union[inputs.Text, None]]
    # Like the source's own `forward_headers`, which every provider has.
    forward_headers: NotRequired[inputs.Items[inputs.Text]]


class SourceCreate(TypedDict):
    # Unique in the tenant. Its events have the type `{name}.{the provider's type}`, with the suffix `:source` if that is a built-in type.
    name: inputs.Text
    provider: Union[Literal["stripe", "github", "shopify", "slack", "standard", "gitlab", "jira", "paddle", "postmark", "telegram", "typeform", "linear", "square", "woocommerce", "meta", "zoom", "notion", "zendesk", "hubspot", "twilio", "mailgun", "adyen", "sendgrid", "polar", "custom"], inputs.Enum]
    # The provider's signing secret, or two during a rotation. The first signs what is forwarded. Without one, requests get 503. A secret in quotes is refused, unless `literal:` stands before them. Never shown.
    secrets: NotRequired[inputs.Items[inputs.Text]]
    # Required for the provider `custom`.
    custom: NotRequired[Union[CustomProviderInput, inputs.Model]]
    # Headers to store with each event and to forward, beside the provider's own. Each is a name, or a prefix such as `X-Acme-*`. The list replaces the stored one.
    forward_headers: NotRequired[inputs.Items[inputs.Text]]


class CustomProviderUpdate(TypedDict):
    # The header that has the signature or the token.
    header: NotRequired[inputs.Text]
    # An HMAC such as `sha256={hex}`, or a token such as `Bearer {secret}`.
    value: NotRequired[inputs.Text]
    # What the HMAC is of: `{body}` or `{timestamp}.{body}`.
    signs: NotRequired[inputs.Text]
    algorithm: NotRequired[Union[Literal["sha256", "sha1", "sha512"], inputs.Enum]]
    # A header that has the Unix time alone.
    timestamp_header: NotRequired[Union[inputs.Text, None]]
    # Has the sender's id of the event. Without an id, each repeat is a new event.
    id_header: NotRequired[Union[inputs.Text, None]]
    # The same as a field of the body. With both, their values are joined.
    id_field: NotRequired[Union[inputs.Text, None]]
    # Has the event's type.
    type_header: NotRequired[Union[inputs.Text, None]]
    # The same as a field of the body. With both, their values are joined.
    type_field: NotRequired[Union[inputs.Text, None]]
    # Like the source's own `forward_headers`, which every provider has.
    forward_headers: NotRequired[inputs.Items[inputs.Text]]


class SourceUpdate(TypedDict):
    # The provider's signing secret, or two during a rotation. The first signs what is forwarded. Without one, requests get 503. A secret in quotes is refused, unless `literal:` stands before them. Never shown.
    secrets: NotRequired[inputs.Items[inputs.Text]]
    # An omitted field keeps its value. Null removes an optional header or field.
    custom: NotRequired[Union[CustomProviderUpdate, inputs.Model]]
    # Headers to store with each event and to forward, beside the provider's own. Each is a name, or a prefix such as `X-Acme-*`. The list replaces the stored one.
    forward_headers: NotRequired[inputs.Items[inputs.Text]]


class RotateSourceUrlRequest(TypedDict):
    # How long the current URL still works. Each earlier one works until its own expiry, and 0 ends them all.
    overlap_hours: NotRequired[int]


class PortalOptionsPut(TypedDict):
    # What customers cannot use or change. Endpoints keep their settings.
    disabled_features: NotRequired[Union[inputs.Items[Union[Literal["resend", "export", "email_alerts", "filters", "transformations", "authentication", "headers", "delivery_settings", "request_format"], inputs.Enum]], None]]
    # The destination kinds that customers cannot add. Existing endpoints keep working.
    disabled_kinds: NotRequired[Union[inputs.Items[Union[Literal["webhook", "slack", "teams", "discord", "sqs", "sns", "eventbridge", "s3"], inputs.Enum]], None]]


class RunDoctorRequestDeep(TypedDict):
    # From this time on. A date alone means 00:00 UTC.
    since: NotRequired[inputs.Time]
    # Before this time. A date alone means 00:00 UTC, so that day is not included. In a query, the same date at both ends selects that day.
    until: NotRequired[inputs.Time]
    cursor: NotRequired[inputs.Text]
    # Count dropped deliveries, and repair nothing.
    dry_run: NotRequired[bool]


class RunDoctorRequest(TypedDict):
    # Checks to leave out.
    skip: NotRequired[inputs.Items[Union[Literal["dns", "endpoints", "smtp", "concurrency"], inputs.Enum]]]
    # In place of the other checks, find and repair the dropped deliveries of a page of events.
    deep: NotRequired[Union[RunDoctorRequestDeep, inputs.Model]]


class NotificationPreferencePut(TypedDict):
    kind: Union[Literal["new_mail"], inputs.Enum]
    mode: Union[Literal["off", "on"], inputs.Enum]
    filter: NotRequired[Union[Literal["all", "needs_reply"], inputs.Enum]]


class IdentityCreate(TypedDict):
    display_name: inputs.Text
    description: NotRequired[Union[inputs.Text, None]]
    external_id: NotRequired[Union[inputs.Id, None]]
    # Its first address, active and primary from the start.
    address: NotRequired[inputs.Text]


class IdentityUpdate(TypedDict):
    display_name: NotRequired[inputs.Text]
    description: NotRequired[Union[inputs.Text, None]]
    external_id: NotRequired[Union[inputs.Id, None]]


class PauseIdentityRequest(TypedDict):
    reason: NotRequired[Union[Literal["manual", "abuse_threshold", "tenant_suspended"], inputs.Enum]]
    metrics: NotRequired[Union[Mapping[Any, inputs.Number], inputs.Model]]


class AddressCreate(TypedDict):
    address: inputs.Text


class PromoteAddressRequest(TypedDict):
    # How long the previous primary address keeps receiving mail.
    retire_after_days: NotRequired[int]


class MessageCreateFrom(TypedDict):
    address: inputs.Text
    name: NotRequired[Union[inputs.Text, None]]


class MessageCreateTo(TypedDict):
    address: inputs.Text
    name: NotRequired[Union[inputs.Text, None]]


class MessageCreateCc(TypedDict):
    address: inputs.Text
    name: NotRequired[Union[inputs.Text, None]]


class MessageCreateAttachment(TypedDict):
    filename: NotRequired[Union[inputs.Text, None]]
    content_type: inputs.Text
    size: int


class MessageCreateTrust(TypedDict):
    verdict: Union[Literal["trusted", "unknown", "suspicious", "malicious"], inputs.Enum]
    spf: Union[Literal["pass", "fail", "softfail", "neutral", "none", "temperror", "permerror"], inputs.Enum]
    dkim: Union[Literal["pass", "fail", "softfail", "neutral", "none", "temperror", "permerror"], inputs.Enum]
    dmarc: Union[Literal["pass", "fail", "softfail", "neutral", "none", "temperror", "permerror"], inputs.Enum]


class MessageCreateVerification(TypedDict):
    kind: Union[Literal["code", "link"], inputs.Enum]
    sender_domain: NotRequired[inputs.Text]


_MessageCreate = TypedDict("_MessageCreate", {
    "direction": NotRequired[Union[Literal["inbound", "outbound"], inputs.Enum]],
    "from": Union[MessageCreateFrom, inputs.Model],
    "to": NotRequired[inputs.Items[Union[MessageCreateTo, inputs.Model]]],
    "cc": NotRequired[inputs.Items[Union[MessageCreateCc, inputs.Model]]],
    "bcc": NotRequired[inputs.Items[inputs.Text]],
    "delivered_to": NotRequired[inputs.Text],
    "subject": NotRequired[Union[inputs.Text, None]],
    "text": NotRequired[inputs.Text],
    "html": NotRequired[inputs.Text],
    "sent_at": NotRequired[inputs.Time],
    "message_id": NotRequired[Union[inputs.Text, None]],
    "in_reply_to": NotRequired[Union[inputs.Text, None]],
    "references": NotRequired[inputs.Items[inputs.Text]],
    "thread_id": NotRequired[inputs.Text],
    "kind": NotRequired[Union[Literal["mail", "auto_reply", "bulk", "bounce", "calendar"], inputs.Enum]],
    "labels": NotRequired[inputs.Items[inputs.Text]],
    "flags": NotRequired[inputs.Items[inputs.Text]],
    "attachments": NotRequired[inputs.Items[Union[MessageCreateAttachment, inputs.Model]]],
    "trust": NotRequired[Union[MessageCreateTrust, inputs.Model]],
    "quarantine_reason": NotRequired[Union[Literal["spam", "malware", "dmarc_failed", "untrusted_sender", "policy", "trust_verdict"], inputs.Enum]],
    "verification": NotRequired[Union[MessageCreateVerification, inputs.Model]],
})


class MessageCreate(_MessageCreate):
    pass


class ReleaseMessageRequest(TypedDict):
    reason: NotRequired[Union[inputs.Text, None]]
    # The user who released it; without one it is the calling key.
    user_id: NotRequired[inputs.Text]


class TriageMessageRequest(TypedDict):
    needs_reply: bool
    priority: Union[Literal["low", "normal", "high"], inputs.Enum]
    category: Union[inputs.Text, None]


class AddMessageOutcomeRequestSent(TypedDict):
    outcome: Union[Literal["sent"], inputs.Enum]
    provider: inputs.Text
    provider_message_id: NotRequired[Union[inputs.Text, None]]
    sent_via_fallback: NotRequired[bool]


class AddMessageOutcomeRequestDelivered(TypedDict):
    outcome: Union[Literal["delivered"], inputs.Enum]
    recipient: inputs.Text
    smtp_code: NotRequired[Union[int, None]]


class AddMessageOutcomeRequestDeferred(TypedDict):
    outcome: Union[Literal["deferred"], inputs.Enum]
    recipient: inputs.Text
    smtp_code: NotRequired[Union[int, None]]
    smtp_response: NotRequired[Union[inputs.Text, None]]


class AddMessageOutcomeRequestBounced(TypedDict):
    outcome: Union[Literal["bounced"], inputs.Enum]
    recipient: inputs.Text
    bounce_type: Union[Literal["hard", "soft"], inputs.Enum]
    smtp_code: NotRequired[Union[int, None]]
    smtp_response: NotRequired[Union[inputs.Text, None]]


class AddMessageOutcomeRequestComplained(TypedDict):
    outcome: Union[Literal["complained"], inputs.Enum]
    recipient: inputs.Text


class AddMessageOutcomeRequestRejected(TypedDict):
    outcome: Union[Literal["rejected"], inputs.Enum]
    reason: inputs.Text
    detail: NotRequired[Union[inputs.Text, None]]


class AddMessageOutcomeRequestFailed(TypedDict):
    outcome: Union[Literal["failed"], inputs.Enum]
    reason: inputs.Text


class AddMessageOutcomeRequestUncertain(TypedDict):
    outcome: Union[Literal["uncertain"], inputs.Enum]
    reason: inputs.Text
    fix: NotRequired[inputs.Text]


class AddMessageOutcomeRequestReconciled(TypedDict):
    outcome: Union[Literal["reconciled"], inputs.Enum]
    status: Union[Literal["sent", "failed"], inputs.Enum]


class AddMessageOutcomeRequestSuppressed(TypedDict):
    outcome: Union[Literal["suppressed"], inputs.Enum]
    recipients: inputs.Items[inputs.Text]


class AddMessageOutcomeRequestCanceled(TypedDict):
    outcome: Union[Literal["canceled"], inputs.Enum]


class SuppressionCreate(TypedDict):
    address: inputs.Text
    reason: NotRequired[Union[Literal["hard_bounce", "complaint", "manual"], inputs.Enum]]
    source_message_id: NotRequired[Union[inputs.Text, None]]


class CreateIdentityEventRequestData(TypedDict):
    identity_id: inputs.Text
    kid: inputs.Text


class CreateIdentityEventRequestIdentityKeyCreated(TypedDict):
    type: Union[Literal["identity.key_created"], inputs.Enum]
    data: Union[CreateIdentityEventRequestData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class CreateIdentityEventRequestIdentityKeyRotatedData(TypedDict):
    identity_id: inputs.Text
    kid: inputs.Text
    previous_kid: Union[inputs.Text, None]


class CreateIdentityEventRequestIdentityKeyRotated(TypedDict):
    type: Union[Literal["identity.key_rotated"], inputs.Enum]
    data: Union[CreateIdentityEventRequestIdentityKeyRotatedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class CreateIdentityEventRequestIdentityKeyRevoked(TypedDict):
    type: Union[Literal["identity.key_revoked"], inputs.Enum]
    data: Union[CreateIdentityEventRequestData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class CreateIdentityEventRequestQuotaWarningData(TypedDict):
    metric: inputs.Text
    used: inputs.Number
    limit: inputs.Number
    scope: Union[Literal["tenant", "identity"], inputs.Enum]


class CreateIdentityEventRequestQuotaWarning(TypedDict):
    type: Union[Literal["quota.warning"], inputs.Enum]
    data: Union[CreateIdentityEventRequestQuotaWarningData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class CreateIdentityEventRequestVerificationReceivedData(TypedDict):
    message_id: inputs.Text
    sender_domain: inputs.Text
    kind: Union[Literal["code", "link"], inputs.Enum]


class CreateIdentityEventRequestVerificationReceived(TypedDict):
    type: Union[Literal["verification.received"], inputs.Enum]
    data: Union[CreateIdentityEventRequestVerificationReceivedData, inputs.Model]
    event_id: NotRequired[inputs.Id]


class DomainCreate(TypedDict):
    name: inputs.Text


class CheckDomainRequestIssue(TypedDict):
    code: inputs.Text
    record: inputs.Text
    fix: inputs.Text


class CheckDomainRequest(TypedDict):
    result: Union[Literal["unverified", "verifying", "healthy", "degraded", "failing", "nameservers_changed", "ownership_record_missing", "registration_changed", "zone_expired"], inputs.Enum]
    issues: NotRequired[inputs.Items[Union[CheckDomainRequestIssue, inputs.Model]]]
    fallback_active: NotRequired[bool]


class ErasureRequestCreate(TypedDict):
    # The tenant's id (`ten_…`), or your own id of it.
    tenant_id: inputs.Id
    scope: Union[Literal["message", "thread", "identity"], inputs.Enum]
    identity_id: NotRequired[inputs.Text]
    message_id: NotRequired[inputs.Text]
    thread_id: NotRequired[inputs.Text]
    reason: inputs.Text


class ExportCreate(TypedDict):
    # The tenant's id (`ten_…`), or your own id of it.
    tenant_id: inputs.Id
    identity_id: NotRequired[inputs.Text]
