/** Every limit of the system, with its unit in its name. The end of the file checks how they relate. */
import { invariant } from "./errors.ts";

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60 * SECOND_MS;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

// --- Deno KV (measured platform limits, kept below the edge) -----------------------------------------
/** The platform takes one more, which the driver of a remote store needs for itself. */
export const MAX_MUTATIONS_PER_COMMIT = 999;
export const MAX_CHECKS_PER_COMMIT = 100;
/** As many checks every store takes. Self-hosted `denokv` takes ten, and its driver needs one for itself. */
export const LEAST_CHECKS_PER_COMMIT = 9;
/** The platform's limit is 819,200 B. The rest is room for keys and framing, which we only estimate. */
export const MAX_COMMIT_BYTES = 700_000;
export const MAX_COMMIT_KEY_BYTES = 72_000;
export const MAX_VALUE_BYTES = 65_536;
export const MAX_KEY_BYTES = 2_048;
export const MAX_CHUNK_BYTES = 60_000;
/** A block: a row that tells of several events or attempts. */
export const MAX_BLOCK_BYTES = 60_000;
export const MAX_GET_MANY_KEYS = 10;

// --- Owners ------------------------------------------------------------------------------------------
/**
 * Rows of others that a command of an owner may read. Its commit checks each, and the owner's counter
 * (`actors/outbox/turn.ts`). So a command fits every store.
 */
export const MAX_READS_OF_OTHERS = LEAST_CHECKS_PER_COMMIT - 1;
/**
 * Rows that an instance has reserved at once (`Kv.reserve`). All sessions of a PostgreSQL server share one lock table,
 * by default with 64 entries for each connection. An instance has five connections, so it stays within its share.
 */
export const MAX_RESERVATIONS = 256;
/** How long a reservation waits for another instance's. After that the commit's check decides. */
export const RESERVATION_WAIT_MS = 250;
/** How long an instance appends by what it has read of a tenant and of the orders that see it. */
export const TENANT_CACHE_MS = 5 * SECOND_MS;

// --- Jobs --------------------------------------------------------------------------------------------
/** A claim lasts this long (J3). */
export const VISIBILITY_MS = 60 * SECOND_MS;
export const COMMIT_SLACK_MS = 10 * SECOND_MS;
export const MAX_ITEMS_PER_JOB = 20;
/** What one Fanout job makes of a tenant's events that more than 20 endpoints can see. The rest gets jobs of its own. */
export const MAX_DELIVERIES_PER_FANOUT = 1_000;
/** Attempts that last longer than this get Deliver jobs of their own, so that the Fanout job can end. */
export const HANDOVER_AFTER_MS = 2 * SECOND_MS;
/** A successful first attempt is recorded at most this much later. A crash repeats the requests of that time. */
export const RECORD_LINGER_MS = 100;
/**
 * The first attempt of the hot path is recorded without a look at its state for so long after the event
 * (record_batch.ts). A replay of a delivery that has no state yet starts after that, and then finds what the
 * first attempt came to (D1).
 */
export const KEEP_OFF_MS = HANDOVER_AFTER_MS + SECOND_MS + COMMIT_SLACK_MS;
/**
 * A first attempt that begins this soon after its event has the id `firstAttemptId` gives it, with the event's
 * time. So `created_at` may be this much later than the time in the id.
 */
export const MAX_FIRST_LAG_MS = 3 * SECOND_MS;
export const JOB_RETRY_MS = 30 * SECOND_MS;
export const MAX_JOB_THROWS = 13;
/** The longest pause between two signs of life of an instance. */
export const MAX_HEARTBEAT_MS = 10 * SECOND_MS;
export const FANOUT_BACKOFF_MIN_MS = 30 * SECOND_MS;
export const FANOUT_BACKOFF_MAX_MS = 5 * MINUTE_MS;
export const GRACEFUL_STOP_MS = 20 * SECOND_MS;
/** The same on Deno Deploy, which kills an instance 5 s after it asked it to end. */
export const DEPLOY_STOP_MS = 4 * SECOND_MS;
/** A process that was told to end is killed after this time, whatever hangs. */
export const STOP_KILL_MS = 24 * SECOND_MS;
/** Both are longer by this in a process that has made an attempt with more than the default timeout. systemd kills after 40 s. */
export const STOP_EXTENSION_MS = 15 * SECOND_MS;
/** A process whose event loop has stood still for so long is killed, so that it is started again. */
export const STUCK_MS = 10 * SECOND_MS;
/** How long the end of a Node process waits for an OpenTelemetry collector. */
export const TELEMETRY_FLUSH_MS = 2 * SECOND_MS;
/** How often the event loop says that it lives. */
export const BEAT_MS = 2 * SECOND_MS;
/**
 * On Deno Deploy a sweep keeps its instance up for so long, for what it started. It is less than the time to
 * the next sweep.
 */
export const DEPLOY_STAY_MS = 50 * SECOND_MS;

// --- Delivery ----------------------------------------------------------------------------------------
/** The whole attempt, DNS included. */
export const DEADLINE_MS = 15 * SECOND_MS;
/** The same with the longest `timeout_seconds` that an endpoint can be given. */
export const MAX_DEADLINE_MS = 30 * SECOND_MS;
/** A busy process runs its timers late by less. */
export const MAX_TIMER_LAG_MS = SECOND_MS;
export const CONNECT_TIMEOUT_MS = 5 * SECOND_MS;
/** The head of an egress proxy's response. */
export const MAX_PROXY_HEAD_BYTES = 16_384;
/** An egress proxy that does not respond to a probe in this time is away. */
export const PROXY_PROBE_MS = 2 * SECOND_MS;
export const PROXY_PROBE_EVERY_MS = 250;
/** While a dial has waited this long the proxy is probed, at most this often. A probe that takes as long is a stall. */
export const PROXY_STALL_MS = SECOND_MS;
/** One look-up. After one has failed, the resolver itself is asked whether it works (`DNS_PROBE_MS`). */
export const DNS_TIMEOUT_MS = 5 * SECOND_MS;
export const DNS_PROBE_MS = 2 * SECOND_MS;
/** A look-up with its probe has at least this long, whatever the endpoint's timeout. */
export const MAX_LOOKUP_MS = 9_500;
/** The repetition of a look-up that found nothing, for the code of its response. */
export const DNS_RECHECK_MS = 1_500;
/** All that follows a look-up without a clear result: repetitions and probes. */
export const DNS_DIAGNOSIS_MS = 4_250;
/** How long a look-up that has IPv4 addresses still waits for IPv6 addresses. */
export const DNS_WAIT_FOR_AAAA_MS = 250;
/** The reverse. It covers one lost query, since many machines have no IPv6. */
export const DNS_WAIT_FOR_A_MS = 1_250;
/** `/health` shows a fault of our DNS, routing or proxy for so long after an attempt met it, unless it ends before. */
export const NETWORK_FAULT_SHOWN_MS = 2 * MINUTE_MS;
export const NETWORK_RECHECK_EVERY_MS = SECOND_MS;
/** How long `/health` and `/ready` wait for such a recheck. */
export const NETWORK_RECHECK_WAIT_MS = 250;
export const MAX_ADDRESSES_PER_ATTEMPT = 8;
/** When an address has not connected after this time, the next is dialled beside it. Less within a short timeout. */
export const FALLBACK_DELAY_MS = SECOND_MS;
export const MIN_FALLBACK_DELAY_MS = 50;
/** How long an address that took no connection is dialled last. */
export const ADDRESS_PENALTY_MS = 10 * MINUTE_MS;
/** Hosts of which failed addresses, or a missing route, are remembered. */
export const MAX_REMEMBERED_HOSTS = 4_096;
/** How long at most a host without any route counts as an outage of our network. */
export const NO_ROUTE_GRACE_MS = 60 * MINUTE_MS;
/** After a TLS fault of an endpoint, how often at most a handshake with our own address tells whose it is. */
export const TLS_LOOK_EVERY_MS = MINUTE_MS;
/** How long the creation of an endpoint waits for DNS. After that the first attempt finds out. */
export const DNS_CHECK_MS = 3 * SECOND_MS;
/**
 * Shorter than the idle time-out of common servers (5 s and up), so that we are the first to close an idle
 * connection.
 */
export const KEEP_ALIVE_MS = 4 * SECOND_MS;
/** A close that crossed our request arrives within a round trip and a retransmission. A later one is the receiver's failure. */
export const IDLE_CLOSE_RACE_MS = 3 * SECOND_MS;
/** An idle connection is closed this long before the timeout that its receiver has announced. */
export const KEEP_ALIVE_MARGIN_MS = 2 * SECOND_MS;
/** Connection pools: one per origin and judged address. */
export const MAX_POOLS = 1_024;
export const POOL_IDLE_MS = 60 * SECOND_MS;
/** Connections with Deno's own TLS whose far side keeps them from closing. */
export const MAX_TLS_WAITING = 1_024;
/** What is kept of an answer's body. */
export const MAX_RESPONSE_BYTES = 4_096;
/** What is stored of an answer: bytes of its body, headers, characters of a header's value. */
export const KEPT_BODY_BYTES = 2_048;
export const KEPT_HEADERS = 20;
/** Request ids that an attempt keeps of a response that it shares with others, and the size of one with its name. */
export const KEPT_REQUEST_IDS = 3, KEPT_REQUEST_ID_CHARS = 160;
export const KEPT_HEADER_CHARS = 256;
/** How long a body is read once the status is known. */
export const BODY_READ_MS = SECOND_MS;
/** Answers that one address has read to their end, after their results are known. All together never have twice as many. */
export const MAX_DRAINING_PER_ADDRESS = 128;
/** Interim answers (1xx) before the final one. */
export const MAX_INTERIM_ANSWERS = 256;
/** A response's head together with its interim responses. curl reads as many bytes. */
export const MAX_RESPONSE_HEAD_BYTES = 307_200;
/** Room for the 5,000 headers that curl reads. */
export const MAX_RESPONSE_HEAD_LINES = 5_120;
/** In how many small pieces a head may arrive. Each costs a round of the event loop. */
export const MAX_RESPONSE_HEAD_READS = 256;
/** The longest head that counts as strict. A longer one is skimmed, and its connection is not reused. */
export const MAX_ANSWER_HEAD_BYTES = 16_384;
/** A body on the wire, with its framing. */
export const MAX_ANSWER_BYTES = 24_576;
/** Each header, and each chunk of a body, is parsed by itself. */
export const MAX_ANSWER_LINES = 512;
/** In how many pieces a body may come. Each costs a round of the event loop. */
export const MAX_ANSWER_READS = 64;
/** The highest `max_per_second` that an endpoint can be given. */
export const MAX_PER_SECOND = 65_535;
/** The lowest: one request in about 17 minutes. */
export const MIN_PER_SECOND = 0.001;
/** Of the default retry schedule. */
export const MAX_ATTEMPTS = 13;
/** A state row lists its attempts and is one value: past so many the delivery is not replayed or tried early. */
export const MAX_ATTEMPTS_OF_DELIVERY = 500;
/** After so many failed early attempts a delivery waits for its scheduled one, unless somebody asks to retry now. */
export const MAX_EARLY_FAILURES = 3;
/** Bounds of any retry schedule: its number of delays, each of them, and their sum. */
export const MAX_RETRIES = 30;
export const MIN_DELAY_S = 1;
export const MAX_DELAY_S = 86_400;
export const MAX_SCHEDULE_S = 14 * 86_400;
export const MAX_SUCCESS_STATUSES = 20;
export const FAILURES_TO_DISABLE = 100;
export const FAILING_SPAN_MS = 24 * HOUR_MS;
/** Others are told of a streak of so many failures, or of one that lasts so long. */
export const FAILURES_TO_TELL = 10;
export const FAILING_TO_TELL_MS = HOUR_MS;
/** How often at most others are told that an endpoint fails, or that deliveries to it died. */
export const TELL_FAILING_EVERY_MS = 10 * MINUTE_MS;
export const TELL_DEAD_EVERY_MS = HOUR_MS;
export const ENDPOINT_CACHE_MS = 30 * SECOND_MS;
export const SECRET_CACHE_MS = 60 * SECOND_MS;
export const REPLAY_WINDOW_MS = 30 * DAY_MS;
/** What is old can wait. While there is something to delete, retention goes on every minute. */
export const RETENTION_LOOK_MINUTES = 10;
/** How long the status of a completed erasure can be read. */
export const PAYLOAD_ERASURE_KEPT_MS = 30 * DAY_MS;
export const MAX_RETRY_AFTER_MS = 24 * HOUR_MS;

// --- E-mail alerts -----------------------------------------------------------------------------------
/** Of an endpoint, and of a tenant. */
export const MAX_ALERT_RECIPIENTS = 10;
/** Confirmation e-mails in any 24 hours. */
export const CONFIRMATIONS_PER_MAILBOX_AND_TENANT = 3;
export const CONFIRMATIONS_PER_MAILBOX = 10;
export const CONFIRMATIONS_PER_TENANT = 30;
export const CONFIRMATION_LINK_MS = 7 * DAY_MS;
/** A tenant sends no confirmation to a mailbox for this long after it has declined one. */
export const CONFIRMATION_DECLINED_MS = 30 * DAY_MS;
/** The least time since an endpoint's last alert of a kind, by how many it had in 24 hours. */
export const ALERT_GAPS_MS: readonly number[] = [0, 0, HOUR_MS, 2 * HOUR_MS, 4 * HOUR_MS];
/** In any hour. An address's budget is shared by all tenants. Further alerts go into a digest. */
export const ALERTS_PER_HOUR = { address: 30, tenant: 100 } as const;
export const DIGESTS_PER_HOUR = { address: 1, tenant: 30 } as const;
/** A digest collects alerts for at least this long. */
export const DIGEST_DELAY_MS = 5 * MINUTE_MS;
export const MAX_DIGEST_ENDPOINTS = 50;
/** Between the tries of an e-mail. The last one repeats until `ALERT_EXPIRY_MS`. */
export const ALERT_RETRY_DELAYS_MS: readonly number[] = [5, 15, 30, 60, 120, 300].map((s) => s * SECOND_MS);
export const ALERT_EXPIRY_MS = 3 * DAY_MS;
/** It is renewed while the e-mail is being sent. */
export const ALERT_LEASE_MS = 20 * SECOND_MS;
export const ALERT_EXCERPT_BYTES = 500;

// --- Connections of clients --------------------------------------------------------------------------
export const CONNECTION_LIMITS = {
  connections: 4_096,
  connectionsPerClient: 512,
  /** The same where an API's clients open a connection for each call at once (`ListenOptions.burstPrefix`). */
  burstPerClient: 3_584,
  /** From the start of a connection, or the first byte of a later request, to the end of the request's head. */
  headMs: 10 * SECOND_MS,
  /** The same to the end of its body. A handler gives a body less time, and says so in its answer. */
  requestMs: 60 * SECOND_MS,
  /** A client must take each piece of its answer within this time. */
  pieceMs: 30 * SECOND_MS,
  /** A client that still sends a body which nobody reads has this long to see the answer. */
  lingerMs: 2 * SECOND_MS,
  /** How often deadlines are looked at. */
  lookEveryMs: SECOND_MS,
};
/**
 * The default of `PM_IDLE_TIMEOUT_SECONDS`. A proxy must be the first to close an idle connection, or it may send a
 * request into one that we are closing. Of the common ones, Google's load balancer keeps them longest: 600 s.
 */
export const IDLE_TIMEOUT_MS = 620 * SECOND_MS;
/** A long answer is sent in pieces of this size. */
export const ANSWER_PIECE_BYTES = 65_536;
/** Requests that one connection may send ahead of their answers. */
export const MAX_PIPELINED = 100;

// --- The doctor inside the service -------------------------------------------------------------------
/** How many of each one run reads or reports. */
export const DOCTOR_LIMITS = {
  endpoints: 10_000,
  tenants: 1_000,
  indexRowsPerTenant: 100,
  outboxes: 50,
  findingsPerCheck: 20,
} as const;
/** Twice as many as a Durable Object may wait for. */
export const PROBE_HANGING_REQUESTS = 12;
export const MAX_PROBE_HOLD_MS = 8 * SECOND_MS;
/** By one instance, which may also receive the probes of others. */
export const MAX_PROBES_HELD = 4 * PROBE_HANGING_REQUESTS;

// --- Logs --------------------------------------------------------------------------------------------
/** Attempts that succeeded get so many lines a second, unless `PM_LOG_SUCCESSES` says else. */
export const SUCCESSES_LOGGED = 100;
/** Lines of so long are written together. */
export const LOG_GATHER_MS = 50;
/** Characters that wait for a console which takes nothing: some 4,000 lines. */
export const MAX_LOG_WAITING = 1_000_000;

// --- HTTP API ----------------------------------------------------------------------------------------
export const MAX_BODY_BYTES = 1_048_576;
/** A form that anybody may send: an API key or a link's token, and the page to go on to. */
export const MAX_OPEN_FORM_BYTES = 8_192;
/** A form of the console. The longest names a thousand event types. */
export const MAX_FORM_BYTES = 262_144;
/** The form of an event type: the largest schema and example, indented and URL-encoded. */
export const MAX_TYPE_FORM_BYTES = 4 * MAX_BODY_BYTES;
export const MAX_URL_BYTES = 2_048;
/** A user name, password, client id, client secret or audience. */
export const MAX_CREDENTIAL_CHARS = 2_048;
/** A bearer token, given or fetched. A JWT with many groups has over 8,000. */
export const MAX_TOKEN_CHARS = 16_384;
export const MAX_SCOPES_CHARS = 2_048;
/** A field of an endpoint's `tls`, as it is given. A bundle of all public authorities fits, so that it gets its own error. */
export const MAX_PEM_CHARS = 262_144;
/** A client certificate with its issuers, and an endpoint's authorities. Bytes of DER. Deno parses them for each connection (L1). */
export const MAX_CHAIN_CERTIFICATES = 8;
export const MAX_CHAIN_BYTES = 14_336;
export const MAX_AUTHORITIES = 20;
export const MAX_AUTHORITIES_BYTES = 30_720;
/** What is shown of a certificate's subject or issuer. */
export const MAX_CERTIFICATE_NAME_CHARS = 160;
export const MIN_RSA_BITS = 2_048;
export const MAX_RSA_BITS = 4_096;
/** So long before a certificate expires, its endpoint warns of it. */
export const CERTIFICATE_WARNING_MS = 30 * DAY_MS;
/** The extra parameters of a token request: how many values, and how long names and values are together. */
export const MAX_TOKEN_PARAMS = 20, MAX_TOKEN_PARAMS_CHARS = 4_096;
/** A token server's response may hold an ID token and a refresh token, too. */
export const MAX_TOKEN_RESPONSE_BYTES = 65_536;
/** Endpoints whose token an instance keeps. */
export const MAX_CACHED_TOKENS = 5_000;
/** Without `expires_in`. A token that ends earlier is renewed after the receiver's 401. */
export const DEFAULT_TOKEN_LIFETIME_MS = 10 * MINUTE_MS;
export const MAX_TOKEN_LIFETIME_MS = DAY_MS;
/** A stored token's row outlives the token, because it also tells which client authentication works. */
export const TOKEN_STATE_KEPT_MS = 7 * DAY_MS;
/** An attempt waits this long for the stored token, and then fetches one. */
export const TOKEN_LOAD_MS = 3 * SECOND_MS;
/** So long before it expires a token is renewed in the background, and so long before it is not sent any more. */
export const TOKEN_RENEW_AHEAD_MS = MINUTE_MS, TOKEN_STOP_AHEAD_MS = 30 * SECOND_MS;
/** After a failed token request. Attempts wait that long, within their deadline. */
export const MIN_TOKEN_BACKOFF_MS = SECOND_MS / 2, MAX_TOKEN_BACKOFF_MS = 5 * SECOND_MS;
/** Between renewals while the receiver rejects every token. It doubles each time. */
export const TOKEN_RENEWAL_PAUSE_MS = SECOND_MS;
/** The most that this pause, or a token server's `Retry-After`, comes to. */
export const MAX_TOKEN_PAUSE_MS = 5 * MINUTE_MS;
/** So long into a token server's outage, deliveries wait out its pauses and use no attempt. Then they fail, so that they end. */
export const MAX_TOKEN_WAIT_MS = HOUR_MS;
/** After a 401 or 403, for a receiver that accepts some requests and rejects others. */
export const MAX_TOKEN_RENEWALS_PER_MINUTE = 10;
/** All type names and wildcards of one endpoint or recovery, which share a row with its other settings. */
export const MAX_TYPE_LIST_CHARS = 25_600;
/** How many of them one endpoint may have. */
export const MAX_ENDPOINT_TYPES = 500;
export const MAX_ENDPOINT_DESCRIPTION_CHARS = 2_000;
export const LIST_LIMIT_DEFAULT = 25;
export const LIST_LIMIT_MAX = 100;
/** An export is cut off at either. */
export const MAX_EXPORT_ROWS = 100_000, MAX_EXPORT_MS = 10 * MINUTE_MS;
/** After a page, exports rest for as long as it took, up to this (F1). */
export const MAX_EXPORT_REST_MS = 50;
/** Envelopes that an export encodes in one step (L1). */
export const EXPORT_PAYLOADS_PER_PAGE = 4;
export const CURSOR_TTL_MS = 24 * HOUR_MS;
export const IDEMPOTENCY_TTL_MS = 30 * DAY_MS;
/** How long a portal's session that is over still tells whose portal it was. */
export const PORTAL_REMEMBERED_MS = 30 * DAY_MS;
/** Notifications are shown this long. */
export const NOTIFICATION_SHOWN_MS = 30 * DAY_MS;
/** How long the page with a replay's progress is there. */
export const REPLAY_RUN_KEPT_MS = DAY_MS;
/** An hour's figures: the 30 days of the longest chart, in any time zone. */
export const HOUR_KEPT_MS = 32 * DAY_MS;
/** Every time zone's offset is a multiple of it, and clocks change on one. */
export const QUARTER_MS = 15 * MINUTE_MS;
/** Of a partner, of the platform, and of a tenant by default. */
export const MAX_ENDPOINTS_PER_SCOPE_OWNER = 20;
/** The most that `PM_ENDPOINTS_PER_TENANT` or a tenant's policy can allow. */
export const MAX_ENDPOINTS_PER_TENANT = 200;
/** An endpoint's `external_id` or `svix_id`. */
export const MAX_ENDPOINT_NAME_CHARS = 256;
export const MAX_REPLAY_EVENTS = 1_000;
export const MAX_REPLAY_IDS = 100;
/** Events that one commit of an owner takes. */
export const MAX_BATCH_EVENTS = 100;
/** Events of any tenants and owners in one request. With a kilobyte each they fit its body. */
export const MAX_SENT_EVENTS = 1_000;
/** Of one event, and of one endpoint. */
export const MAX_CHANNELS = 10;
export const MAX_CHANNEL_CHARS = 128;
export const MAX_OWNER_KEY_BYTES = 256;
/** An id that a producer gives an event. */
export const MAX_GIVEN_ID_BYTES = 256;
export const MAX_TENANT_NAME_CHARS = 1_024;
/** Keys and values of one tenant's or endpoint's metadata, as UTF-8. */
export const MAX_METADATA_BYTES = 4_096;
/** Events with one `event_id` that a request may name by it. */
export const MAX_EVENTS_OF_ID = 1_000;
/** The longest search text. */
export const MAX_SEARCH_CHARS = 500;
/** One search request ends, with a cursor, when it has read so many events or bytes, or has taken so long. */
export const MAX_SEARCH_EVENTS = 10_000, MAX_SEARCH_BYTES = 32 * 1_024 * 1_024, MAX_SEARCH_MS = 3 * SECOND_MS;
/** Text scans that one instance runs at once: for one tenant, partner or the platform, and in all. */
export const MAX_SCANS_PER_SCOPE = 8, MAX_SCANS = 64;
/** Requests of a key, and of a tenant, but for those that make events. */
export const REQUESTS_PER_MINUTE = 600;
export const TENANT_REQUESTS_PER_MINUTE = 1_800;
/** What a tenant's events may come to. What it did not use in the last seconds it may use at once. */
export const EVENTS_PER_SECOND = 1_000;
export const EVENT_BYTES_PER_SECOND = 10_000_000;
export const EVENT_BURST_S = 10;
/** An answer of 429 comes this late. Who asks again and again at once is slowed down by it. */
export const RATE_LIMITED_PAUSE_MS = SECOND_MS / 4;
/** Where clients do not retry a 429, a request waits up to so long for its rate limit. Their timeouts are 15 s and more. */
export const MAX_HOLD_MS = 10 * SECOND_MS;
/** Requests of one tenant or key that wait so. All together never have twice as many. */
export const MAX_HELD_REQUESTS = CONNECTION_LIMITS.burstPerClient;
/** Failed authentications a client address may make. */
export const FAILED_AUTH_PER_MINUTE = 60;
/** An answer about the service itself that anybody may ask for is made once for all who ask within this time. */
export const SHARED_ANSWER_MS = SECOND_MS / 4;
/** How long a listener's request waits for events. Proxies cut off what is silent for 30 s. */
export const LISTEN_MS = 25 * SECOND_MS;
/** Listeners that may wait at once, each on a connection of its own, and those of one tenant. */
export const MAX_WAITING = CONNECTION_LIMITS.connections / 4;
export const MAX_WAITING_OF_TENANT = 20;
/** How long a change by another isolate (a revoked key) may go unnoticed. */
export const KEY_CACHE_MS = 5 * SECOND_MS;
/**
 * A `POST` with an `Idempotency-Key` that has not ended by then died with its process. A new one may take
 * over.
 */
export const IDEMPOTENCY_RUNNING_MS = 2 * MINUTE_MS;
/** How long a key is remembered where requests are not compared (`routes/server/idempotency/request_key.ts`). */
export const FIRST_RESPONSE_TTL_MS = 12 * HOUR_MS;
/** A repeat waits so long there for a first request that may have died. That one may be a test delivery. */
export const FIRST_RESPONSE_LEASE_MS = MAX_DEADLINE_MS + 5 * SECOND_MS;
export const BODY_DEADLINE_MS = 30 * SECOND_MS;
export const MAX_OVERLAP_HOURS = 168;
export const DEFAULT_OVERLAP_HOURS = 24;

// --- Work whose cost a stranger decides (L1) ----------------------------------------------------------
/** All of it that one request causes, in ms of the processor's time. */
export const REQUEST_BUDGET_MS = 250;
/** The events of a batch have a budget each. Together their work that is not quick may take so long. */
export const BATCH_SLOW_WORK_MS = 5 * SECOND_MS;
/** One piece of it. What has not ended by then is ended. */
export const PIECE_MS = 50;
/** The same while others have the processor as well. */
export const BUSY_PIECE_MS = 75;
/** After so much of it the event loop goes round before more is begun. */
export const ROUND_MS = 5;
/** What takes less at the worst is not watched. */
export const QUICK_MS = 1;
/** Of a tenant's work while another tenant has events (F1). */
export const PACING = {
  /** A tenant counts as active for so long after an event. */
  activeMs: 10 * SECOND_MS,
  /** So much of one request's or event's work is not paced, unless its input is larger than `freeBytes`. */
  freeMs: 2,
  freeBytes: 65_536,
  /** After a slice of work the tenant rests so many times as long. */
  sliceMs: 0.5,
  rest: 4,
  /** A slice that asks for more has probably spanned a pause of the process. */
  maxRestMs: 200,
  /** Changes of endpoints: a few at once, and then as many as a tenant's default rate limit allows. */
  changeBurst: 4,
  changeEveryMs: MINUTE_MS / TENANT_REQUESTS_PER_MINUTE,
  maxChangeWaitMs: 3 * SECOND_MS,
} as const;

/** One piece of work in a thread of its own (a large mail). It holds up no request but those that wait for the same thread. */
export const SIDE_WORK_MS = 5 * SECOND_MS;
/** Who waits longer for that thread is told to come again. */
export const SIDE_WORK_WAIT_MS = 15 * SECOND_MS;
/** Work that takes less at the worst is not worth the way to the thread. */
export const SIDE_WORK_WORTH_MS = 5;
/** The JavaScript heap of each thread, where the runtime can limit it. The sandbox's WebAssembly memory is not part of it. */
export const SIDE_WORK_HEAP_MB = 1_024, SANDBOX_HEAP_MB = 128, WATCHDOG_HEAP_MB = 32;

// --- The same where the clock stands still during computation (`STILL_CLOCK`) --------------------------
/** Steps of a schema or a filter that count as a millisecond. */
export const STEPS_PER_MS = 10_000;
/** One check of a value against its schema. */
export const MAX_METERED_SCHEMA_STEPS = 800_000;
/** The headers of a mail, with those of its parts. Addresses are its dearest bytes. */
export const MAX_METERED_MAIL_HEADER_BYTES = 65_536;
/** An OpenAPI document. YAML is parsed in one piece, and JSON in many. */
export const MAX_METERED_OPENAPI = {
  yamlChars: 32_768,
  bundledChars: 4_000_000,
  stepsPerWebhook: 200_000,
  steps: 5_000_000,
} as const;
/** Numbers of an event for a built-in template, if some have digits that a double does not keep. */
export const MAX_METERED_TEMPLATE_NUMBERS = 10_000;
/** The payloads that the try-out of a filter reads. */
export const MAX_METERED_TRY_BYTES = 32 * 2 ** 20;

// --- Memory (`lib/memory.ts`) --------------------------------------------------------------------------
/** With less than the first, limits shrink in proportion, down to what they are at the second. */
export const FULL_MEMORY_BYTES = 1_000_000_000, LEAST_MEMORY_BYTES = 100_000_000;
/** These count only where memory is tight, and are given for `FULL_MEMORY_BYTES`. */
export const CACHE_BYTES = {
  schemas: 100_000_000,
  typeNames: 16_000_000,
  endpoints: 24_000_000,
  secrets: 16_000_000,
} as const;
/** The same for the large request bodies of one sender. All together have about twice as much. */
export const BODIES_IN_MEMORY_BYTES = 8_000_000;
/** A body up to this size waits for no room. */
export const SMALL_BODY_BYTES = 32_768;
/** Events that are read with their payloads at once where memory is tight. */
export const MAX_PAYLOADS_PER_READ = 10;

// --- An endpoint's filter ----------------------------------------------------------------------------
export const MAX_FILTER_CHARS = 4_096;
/** Of one filter for one event: some milliseconds. */
export const MAX_FILTER_STEPS = 100_000;
/** As `ROUND_MS`. It is shorter, for filters may have work all the time, and a delivery takes many rounds. */
export const FILTER_ROUND_MS = 1;
/** An event that has waited longer for its tenant's filters goes back to the store. */
export const FILTER_WAIT_MS = SECOND_MS;

// --- An endpoint's own code --------------------------------------------------------------------------
export const MAX_CODE_CHARS = 20_000;
export const CODE_VERSIONS_KEPT = 25;
export const CODE_MEMORY_BYTES = 32 * 2 ** 20;
/** Code has failed once it has had `processorMs`. After `clockMs` and 10 more it is ended, however little it had. */
export interface CodeTime {
  processorMs: number;
  clockMs: number;
}
export const CODE_IN_THREAD: CodeTime = { processorMs: 250, clockMs: 750 };
export const CODE_ON_LOOP: CodeTime = { processorMs: 30, clockMs: PIECE_MS - 10 };
/** Who waits longer for the sandbox comes again later. */
export const CODE_WAIT_MS = 4 * SECOND_MS;
/** A body may have twice the size of its event, and this. */
export const OUTPUT_MORE_BYTES = 16_384;
export const MAX_CODE_ERROR_CHARS = 200;
/** Of what code writes to `console` in a try-out: lines, and characters of each. */
export const MAX_CODE_LOG_LINES = 50;
export const MAX_CODE_LOG_CHARS = 1_000;
/** The input of one call from code to the host, as JSON: of a locale function, of `URL`, and of any other. */
export const MAX_CODE_LOCALE_CHARS = 4_096;
export const MAX_CODE_URL_CHARS = 8_192;
export const MAX_CODE_CALL_CHARS = 2 * 2 ** 20;
/** Different combinations of locale and options in one run. */
export const MAX_CODE_FORMATTERS = 100;
/** Of a form that is built from an object. */
export const MAX_FORM_FIELDS = 10_000;

// --- Content -----------------------------------------------------------------------------------------
export const TEXT_BYTES_DEFAULT = 16_384;
export const TEXT_BYTES_MAX = 65_536;
export const EVENTS_DAYS_DEFAULT = 30;
/** The longest retention: twelve replay windows. After the first one, payloads can be looked at but not replayed. */
export const MAX_EVENTS_DAYS = 12 * REPLAY_WINDOW_MS / DAY_MS;
/** An envelope and its index rows are one commit. Large ones are written in chunks. */
export const MAX_ENVELOPE_BYTES = 512 * 1024;
/** The data of a message of Svix's API. The rest is for the envelope's other fields, with the longest type. */
export const MAX_PAYLOAD_BYTES = MAX_ENVELOPE_BYTES - 512;
/** A page of events with their payloads ends once it has this much. */
export const MAX_PAGE_PAYLOAD_BYTES = 8 * 2 ** 20;
/** Nesting of a request's JSON: deep enough for people, shallow enough for recursive readers. */
export const MAX_JSON_DEPTH = 64;
/** An event type's schema and example, as compact JSON in UTF-8. GitHub's largest have 103 kB and 27 kB. */
export const MAX_SCHEMA_BYTES = 512 * 1024, MAX_EXAMPLE_BYTES = 128 * 1024;
/** A page of event types ends once it has so many bytes. */
export const MAX_TYPE_PAGE_BYTES = 5_000_000;

// --- Storage of tenants --------------------------------------------------------------------------------
/** What an event takes in the store beside its envelope: keys, fields, its place in the index. Roughly. */
export const EVENT_OVERHEAD_BYTES = 300;
/** With less than this part of the disk free, a tenant that stores more than is left may add nothing. */
export const DISK_LOW_SHARE = 0.1;
/** From here on people are warned: with so much of the disk free, or so much of a quota used. `ops/alerts.yml` says the same. */
export const DISK_WARNING_SHARE = 2 * DISK_LOW_SHARE;
export const QUOTA_WARNING_SHARE = 0.8;
/** How often the disk is asked. */
export const DISK_LOOK_MS = 5 * SECOND_MS;

invariant(VISIBILITY_MS > MAX_DEADLINE_MS + COMMIT_SLACK_MS, "J3");
invariant(
  2 * MAX_SCHEDULE_S * SECOND_MS < REPLAY_WINDOW_MS,
  "R1 (a delivery that died can still be replayed)",
);
invariant(
  CONNECTION_LIMITS.requestMs > CONNECTION_LIMITS.headMs + BODY_DEADLINE_MS,
  "a slow body is told why it is refused",
);
invariant(FILTER_WAIT_MS < HANDOVER_AFTER_MS, "J3 (a job is opened long before its claim ends)");
invariant(MAX_HOLD_MS < GRACEFUL_STOP_MS, "a stop waits for a request that is held");
invariant(
  CONNECTION_LIMITS.burstPerClient + CONNECTION_LIMITS.connectionsPerClient <= CONNECTION_LIMITS.connections,
  "F1 (one client's burst leaves room for another client)",
);
invariant(HANDOVER_AFTER_MS < VISIBILITY_MS, "J1");
invariant(
  MAX_ENDPOINTS_PER_TENANT + 2 * MAX_ENDPOINTS_PER_SCOPE_OWNER < MAX_MUTATIONS_PER_COMMIT / 4,
  "Q1 (an owner's first commit has room for a line at each endpoint)",
);
invariant(CONNECT_TIMEOUT_MS < DEADLINE_MS, "D4");
invariant(JOB_RETRY_MS + DEADLINE_MS < TLS_LOOK_EVERY_MS, "D4"); // a fault of ours comes again before it is no news
invariant(GRACEFUL_STOP_MS < STOP_KILL_MS, "J2");
invariant(DEADLINE_MS + STOP_EXTENSION_MS >= MAX_DEADLINE_MS, "J2 (a stop waits for the longest attempt)");
invariant(DNS_TIMEOUT_MS + DNS_DIAGNOSIS_MS < MAX_LOOKUP_MS, "D4");
invariant(DNS_RECHECK_MS + DNS_PROBE_MS < DNS_DIAGNOSIS_MS, "D4 (no name is charged without a probe)");
invariant(JOB_RETRY_MS + MAX_LOOKUP_MS < NETWORK_FAULT_SHOWN_MS, "a waiting delivery keeps its fault shown");
invariant(
  MAX_LOOKUP_MS + CONNECT_TIMEOUT_MS < DEADLINE_MS,
  "J3 (an attempt with a short timeout ends by then)",
);
invariant(2 * MAX_RESPONSE_BYTES < MAX_ANSWER_BYTES, "L1"); // framing has room, too
invariant(2 * ROUND_MS + QUICK_MS + BUSY_PIECE_MS < 90, "L1");
invariant(
  1.4 * (MAX_CHAIN_BYTES + MAX_AUTHORITIES_BYTES) < MAX_VALUE_BYTES,
  "the certificates fit one row as PEM",
);
invariant(MAX_CHUNK_BYTES < MAX_VALUE_BYTES, "O3");
invariant(MAX_BLOCK_BYTES < MAX_VALUE_BYTES, "O1");
invariant(MAX_ENVELOPE_BYTES < MAX_COMMIT_BYTES, "O1");
invariant(MAX_SCHEMA_BYTES + MAX_EXAMPLE_BYTES + 32_000 < MAX_COMMIT_BYTES, "a type is one commit");
invariant(1_000 * MAX_SENT_EVENTS < MAX_BODY_BYTES, "a body holds as many events as a request may bring");
