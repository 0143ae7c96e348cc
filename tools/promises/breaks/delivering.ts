import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "Standard Webhooks signatures",
    was: "`${webhookId}.${timestamp}.`",
    is: "`${timestamp}.${webhookId}.`",
  },
  {
    promise: "`v1a`, the asymmetric signature",
    was: "key.subarray(0, 32)",
    is: "key.subarray(32)",
  },
  {
    promise: "two during a rotation's overlap, the new one first",
    was: "[current, previous].map((key) => key && v1Signer(key))",
    is: "[previous, current].map((key) => key && v1Signer(key))",
  },
  {
    promise: "the headers of an attempt: content type, release, id, time, signature",
    was: '"content-type": "application/json",\n',
    is: "",
  },
  {
    promise: "… signed anew for each attempt, at its own time",
    was: "const signedAt = d.signingTime();",
    is: "const signedAt = (event as StoredEvent).at;",
  },
  {
    promise: "… and `PM_USER_AGENT` says who sends",
    was: "v.PM_USER_AGENT ?? ",
    is: "",
  },
  {
    promise: "an endpoint's secret is 32 random bytes of its own, shown once",
    was: "d.random.bytes(SECRET_BYTES)",
    is: "new Uint8Array(SECRET_BYTES)",
  },
  {
    promise: "… or one that its receiver has already",
    was: "given === undefined ?",
    is: "given !== null ?",
  },
  {
    promise: "an old system's signature beside ours, on every request while receivers move",
    was: "...secrets.legacy(Math.floor(signedAt / 1_000), body)",
    is: "",
  },
  {
    promise: "… as GitHub, Stripe, Shopify, Slack and their like sign",
    was: ".update(filled(before))",
    is: ".update(before)",
  },
  {
    promise: "… and no exchange keeps it",
    was: "word.split(/[,=]/)",
    is: "[word]",
  },
  {
    promise: "… an overlap of 0 to 168 hours",
    was: ".max(MAX_OVERLAP_HOURS)",
    is: "",
  },
  {
    promise: "secrets are sealed, bound to row and column",
    was: "encode(aad)",
    is: "encode(VERSION)",
  },
  {
    promise: "… as `pm1.{key id}.{nonce}.{ciphertext}`",
    was: "const KID_BYTES = 8;",
    is: "const KID_BYTES = 4;",
  },
  {
    promise: "… with a next master key both open, and the next one seals",
    was: "const kid = kidOf(next ?? current);",
    is: "const kid = kidOf(current);",
  },
  {
    promise: "… each under a nonce of its own",
    was: "random.bytes(NONCE_BYTES)",
    is: "new Uint8Array(NONCE_BYTES)",
  },
  {
    promise: "… as `pm1.{key}.{nonce}.{ciphertext}`",
    was: 'const VERSION = "pm1"',
    is: 'const VERSION = "pm2"',
  },
  {
    promise: "… and used for a minute once it was opened",
    was: "hit.until > now &&",
    is: "hit.until > 0 &&",
  },
  {
    promise: "what an old master key sealed is sealed anew under the next",
    was: "for (const column of SEALED_COLUMNS)",
    is: "for (const column of SEALED_COLUMNS.slice(1))",
  },
  {
    promise: "… in a run that goes on where it was killed",
    was: "found?.kid === d.sealer.kid ? found.after : null",
    is: "null",
  },
  {
    promise: "a secret that does not open is `secret_unavailable`",
    was: "unavailable(row.id);",
    is: "return { signers: [], headers: null, legacy: null };",
  },
  {
    promise: "… and calls somebody at once",
    was: '{result="secret_unavailable"}',
    is: '{result="tls"}',
  },
  {
    promise: "the URL rules",
    was: '  "internal",\n',
    is: "",
  },
  {
    promise: "… of scheme, user information, fragment, length, host and port",
    was: "number >= MIN_HIGH_PORT && ",
    is: "",
  },
  {
    promise: "the address ranges",
    was: "169.254.0.0/16",
    is: "169.254.169.254/32",
  },
  {
    promise: "… and one address that is refused refuses the name",
    was: "for (const address of addresses) {",
    is: "for (const address of addresses.slice(0, 1)) {",
  },
  {
    promise: "a refused URL says the way out: the setting that lets it in, or what goes without",
    was: "PM_ALLOWED_TARGETS=${target(url)}",
    is: "PM_ALLOWED_TARGETS",
  },
  {
    promise: "the development server delivers to every port of this machine",
    was: "allowLoopback && isLoopback(url)",
    is: "false",
  },
  {
    promise: "the judged address is the dialled one, in every attempt (D3)",
    was: "address = choice[turn++ % choice.length]!;",
    is: "address = verdict.fixed = choice[turn++ % choice.length]!;",
  },
  {
    promise: "a trusted URL may lead into `PM_ALLOWED_NETWORKS`: one that a platform key set",
    was: 'by?.level === "platform" ? url : null',
    is: "url",
  },
  {
    promise: "… never to loopback, link-local or metadata addresses, whatever is set",
    was: " && !isMetadata(address)",
    is: "",
  },
  {
    promise: "… and a setting with such a network refuses the start",
    was: "PRIVATE.some((range) => bits >= range[1] && holds(range, address))",
    is: "true",
  },
  {
    promise: "a delivery is one POST",
    was: 'method: "POST"',
    is: 'method: "PUT"',
  },
  {
    promise: "… no redirect is followed: it is a failure",
    was: "status < 300) return",
    is: "status < 400) return",
  },
  {
    promise: "… it ends after 15 s",
    was: "DEADLINE_MS = 15 * SECOND_MS",
    is: "DEADLINE_MS = 20 * SECOND_MS",
  },
  {
    promise: "… and 4 KB of the answer are kept",
    was: "MAX_RESPONSE_BYTES = 4_096",
    is: "MAX_RESPONSE_BYTES = 5_000",
  },
  {
    promise: "a 2xx is settled by its status line, and its body holds no attempt",
    was: "if (this.#status >= 300) return;",
    is: "return;",
  },
  {
    promise: "… bodies that never end leave room for those of others (F1)",
    was: "if (!this.drains.has(this.pool.address)) return this.end();",
    is: "",
  },
  {
    promise: "an answer takes little of the event loop, whatever it is (L1)",
    was: "this.#reads >= MAX_ANSWER_READS",
    is: "this.#reads >= 30 * MAX_ANSWER_READS",
  },
  {
    promise: "no header that speaks for a proxy",
    was: '.replaceAll("_", "-")',
    is: "",
  },
  {
    promise: "… nor one that frames the request or passes for a signature",
    was: '  "webhook-*",\n',
    is: "",
  },
  {
    promise: "… nor one stored before its name was refused",
    was: ".filter(([name]) => !isDenied(name))",
    is: "",
  },
  {
    promise: "each outcome has its code",
    was: "status >= 500",
    is: "status > 500",
  },
  {
    promise: "… also a URL that the guard refuses, and nothing is dialled",
    was: 'verdict.rule === "invalid_url" ? "invalid_url" : "ssrf_blocked"',
    is: '"connect"',
  },
  {
    promise: "one row for (endpoint, event, attempt) (D1)",
    was: "if (this.#deliveries.has(name)) return null;",
    is: "",
  },
  {
    promise: "… and what has succeeded is sent again by replays alone",
    was: "state?.row?.succeeded === true && !item.replay",
    is: "false",
  },
  {
    promise: "a disabled or deleted endpoint is not dialled (D2)",
    was: "if (left > 0) return target;",
    is: "return target;",
  },
  {
    promise: "… and one that changes under way gets a request made for what it is now",
    was: "SEALED_COLUMNS.every((column) => now[column] === then[column])",
    is: "true",
  },
  {
    promise: "what is open for a disabled endpoint ends dead as `endpoint_disabled`",
    was: 'error: "endpoint_disabled"',
    is: 'error: "event_unavailable"',
  },
  {
    promise: "what a disabled endpoint would have received is missed, until it is replayed (T1)",
    was: 'if (missed) return { kind: "missed", delivery }',
    is: 'if (missed) return { kind: "nothing", delivery }',
  },
  {
    promise: "… and so is a retry that comes due meanwhile",
    was: 'if (row.error === "endpoint_disabled"',
    is: 'if (row.error === "cancelled"',
  },
  {
    promise: "… until the event leaves",
    was: "yield* missed(d, id, d.now() - window);",
    is: "",
  },
  {
    promise: "a paused endpoint gets nothing, loses nothing and uses up no attempts",
    was: "row.paused_at ? row.id : suspended",
    is: "suspended",
  },
  {
    promise: "… and goes on in the order of the events",
    was: "item.event + this.d.ids.ulid() as JobId",
    is: "this.d.ids.ulid() as JobId",
  },
  {
    promise: "what waits can be cancelled: it ends dead as `cancelled`, and can be replayed",
    was: "job.endpoint === endpoint && !job.cancelled",
    is: "job.endpoint === endpoint && job.cancelled",
  },
  {
    promise: "a fault of ours is not charged (D4)",
    was: 'case "ours":',
    is:
      'case "ours":\n      return { kind: "failed", delivery, error: "connect", httpStatus: null, durationMs, at };',
  },
  {
    promise: "… nor a TLS fault that our own address has, too",
    was: "if (host === null || !dialer.tlsFails) return false;",
    is: "return false;",
  },
  {
    promise: "… and a name server may take seconds to answer",
    was: "patient >= MAX_PATIENT",
    is: "patient >= 0",
  },
  {
    promise: "while others wait, no tenant has more than its share of attempts (F1)",
    was: "this.held(whose) < times * this.free",
    is: "this.free > 0",
  },
  {
    promise: "… and a newcomer starts at once",
    was: "this.held(whose) < times * this.free",
    is: "this.used < times * this.alone",
  },
  {
    promise: "… nor of the room in memory",
    was: "return this.#deliveries.has(whose, OVERSHOOT) && this.#bytes.has(whose, OVERSHOOT);",
    is: "return !this.full;",
  },
  {
    promise: "… and its backlog hides no one else's rows",
    was: "await this.#lookFar(shard, rows.at(-1)!.key, look);",
    is: "look.more = false;",
  },
  {
    promise: "an endpoint gets as much at once as it answers quickly",
    was: "this.#window = Math.min(enough, this.#window + more);",
    is: "",
  },
  {
    promise: "… and few requests a second while it fails",
    was: "this.#pausedUntil = at + this.#pauseMs;",
    is: "",
  },
  {
    promise: "replays go behind new events, at the endpoint's pace",
    was: "lane.waiting.next() ?? lane.replays.next()",
    is: "lane.replays.next() ?? lane.waiting.next()",
  },
  {
    promise: "`max_per_second`, over all instances",
    was: "?? Infinity) / this.d.instances()",
    is: "?? Infinity)",
  },
  {
    promise: "13 attempts on the schedule ±10 %, then dead",
    was: "10 * MINUTE_MS",
    is: "15 * MINUTE_MS",
  },
  {
    promise: "every failure is tried again, with its code and the next time in the log",
    was: "next_attempt_at: next,",
    is: "next_attempt_at: null,",
  },
  {
    promise: "`Retry-After` on 429 and 503, at most 24 h",
    was: "status === 429 || status === 503",
    is: "status === 429",
  },
  {
    promise: "parked while the partner is suspended, each delivered once after",
    was: ': { kind: "parked", delivery };',
    is: ': { kind: "failed", delivery, error: "connect", httpStatus: null, durationMs: 0, at: d.now() };',
  },
  {
    promise: "… dead past the window",
    was: " || d.now() > event.at + await d.windowOf(event)",
    is: "",
  },
  {
    promise: "deliveries to platform endpoints are never parked",
    was: 'scope.level === "platform" ? null : partner',
    is: "partner",
  },
  {
    promise: "410 disables at once",
    was: 'if (result.error === "status_410") return "gone";',
    is: "",
  },
  {
    promise: "100 failures over at least 24 h disable",
    was: " && span >= FAILING_SPAN_MS",
    is: "",
  },
  {
    promise: "… and one success starts the count anew",
    was: "...withoutStreak(health), last_success_at: at",
    is: "...health, last_success_at: at",
  },
  {
    promise: "enabling resets the counter of failures",
    was: "value: withoutStreak(health.value)",
    is: "value: health.value",
  },
  {
    promise: "disabled by hand, the reason is `manual` and no `webhook.disabled` tells of it",
    was: 'row.disabled_reason = "manual"',
    is: "row.disabled_reason = null",
  },
  {
    promise: "… but `endpoint.disabled` tells the other endpoints",
    was: "row.enabled || !old.enabled",
    is: "row.id === old.id",
  },
  {
    promise: "others are told of an endpoint at its 10th failure in a row",
    was: "failures >= FAILURES_TO_TELL",
    is: "failures > FAILURES_TO_TELL",
  },
  {
    promise: "… or when it has failed for an hour",
    was: " || now - since >= FAILING_TO_TELL_MS",
    is: "",
  },
  {
    promise: "… every 10 minutes at most",
    was: " && isOver(told?.failing_at, TELL_FAILING_EVERY_MS, now)",
    is: "",
  },
  {
    promise: "… and of the first success after that",
    was: "succeeded && known === undefined",
    is: "succeeded",
  },
  {
    promise: "others are told of dead deliveries, once an hour and endpoint at most",
    was: " && isOver(told?.dead_at, TELL_DEAD_EVERY_MS, now)",
    is: "",
  },
  {
    promise: "deliveries of such events cause no other one",
    was: " || ENDPOINT_EVENTS.has(attempt.event_type)",
    is: "",
  },
  {
    promise: "a deleted endpoint's log stays readable",
    was: "const sees = (event: StoredRow)",
    is: "live(endpoint);\n      const sees = (event: StoredRow)",
  },
  {
    promise: "an endpoint shows how it does: failures in a row, last success and failure",
    was: "last_failure_at: isoOrNull(health?.last_failure_at ?? null),",
    is: "last_failure_at: null,",
  },
  {
    promise: "… and the reason for which it was disabled",
    was: "row.disabled_reason = null;",
    is: "",
  },
  {
    promise: "a payload that is gone is `event_unavailable`, without a retry",
    was: 'event === null ? "event_unavailable" : "cancelled"',
    is: '"cancelled"',
  },
  {
    promise: "a deleted identity's mail is not sent any more, however far its erasure is",
    was: "tx.set(keys.eventsDeleted(owner), true);",
    is: "",
  },
  {
    promise: "… and what waits for its next attempt ends at once",
    was: "await makeDue(keys.jobs(), d, ",
    is: "void (",
  },
  {
    promise: "… also where an endpoint that is down has a long backlog",
    was: "await makeDue(keys.jobs(), d, ofDeleted, { cancelled: true });",
    is: "await makeDue(keys.jobs(), d, ofDeleted);",
  },
  {
    promise: "… nor that of one which an earlier release deleted",
    was: "await keepDeleted(tx, mailboxOf(owner, row));",
    is: "void keepDeleted;",
  },
  {
    promise: "… nor what waits in memory, in any instance",
    was: "tx.set(keys.endpointsRevision(), tx.ids.ulid())",
    is: "void tx",
  },
  {
    promise: "… nor what is parked or replayed",
    was: "leaveOutDeleted(d.kv, deliveries)",
    is: "0",
  },
  {
    promise: "an erased message or thread is not sent from memory either",
    was: "eventsAreErased(tx);",
    is: "void 0;",
  },
  {
    promise: "replay by ids and by window from `occurred_at` (R1)",
    was: "if (event.at >= d.now() - await d.windowOf(event)) events",
    is: "events",
  },
  {
    promise: "… for 30 days at the most",
    was: "Math.min(REPLAY_WINDOW_MS, days * DAY_MS)",
    is: "days * DAY_MS",
  },
  {
    promise: "… and the end of a window is not part of it",
    was: "Math.max(since, window.until)",
    is: "Math.max(since, window.until + 1)",
  },
  {
    promise: "… over 1,000 events are refused",
    was: "if (queued.length > MAX_REPLAY_EVENTS) throw tooMany();",
    is: "",
  },
  {
    promise: "a replay sends what the endpoint would receive, and nothing else",
    was: "if (await d.matcher.verdict(event, target.row) !== null) continue;",
    is: "",
  },
  {
    promise: "… chosen by what became of the deliveries, too",
    was: "row.dead && !row.succeeded",
    is: "row.dead",
  },
  {
    promise: "… each with a schedule of its own, from its first attempt",
    was: "const k = item.attempt - item.first + 1;",
    is: "const k = item.attempt;",
  },
  {
    promise: "… and erased ones left out",
    was: "event.body === null || ",
    is: "",
  },
  {
    promise: "a test: one attempt, never retried, fanned out or replayed",
    was: 'if (event.type === "webhook.test") return "test_events_are_never_fanned_out";',
    is: "",
  },
  {
    promise: "… and it shows the receiver's answer",
    was: ": await sent.responseBody;",
    is: ": undefined;",
  },
  {
    promise: "a failed attempt and a test keep what was sent and what came back",
    was: "body: textOf(await responseBody, secrets)",
    is: 'body: ""',
  },
  {
    promise: "… without the secrets of the request, also where the answer repeats them",
    was: "text = text.replaceAll(secret, HIDDEN);",
    is: "",
  },
  {
    promise: "… with how long each step took",
    was: "connect_ms: between(begun, tcp)",
    is: "connect_ms: null",
  },
  {
    promise: "… without the values of the endpoint's own headers",
    was: "for (const name of Object.keys(own ?? {})) shown[name] = HIDDEN;",
    is: "",
  },
  {
    promise: "… sealed at rest, and in no log (P1)",
    was: "value: { sealed, expires_at } satisfies ExchangeRow",
    is: "value: { sealed: JSON.stringify(kept), expires_at } satisfies ExchangeRow",
  },
  {
    promise: "… once for answers that are alike",
    was: "exchange: isKept ? known.exchange : id",
    is: "exchange: id",
  },
  {
    promise: "… five new answers of an endpoint a minute at the most",
    was: "return count <= NEW_IN_A_MINUTE;",
    is: "return true;",
  },
  {
    promise: "… for as long as the attempt is there",
    was: "keys.exchange(endpoint.id, exchangeId(event, i + 1)),",
    is: "",
  },
  {
    promise: "… or something of its identity is erased",
    was: "if (await eraseExchanges(d, owner, row)) return;",
    is: "",
  },
  {
    promise: "… nothing where the tenant's policy says so",
    was: " || !await d.keepsAnswers(event)",
    is: "",
  },
  {
    promise: "… and shown to keys that may read the events",
    was: "readsAnswers(key) ? services.exchanges.of(endpoint, row) : null",
    is: "services.exchanges.of(endpoint, row)",
  },
  {
    promise: "after 13 throws of ours a job is a dead letter",
    was: "if (throws < MAX_JOB_THROWS)",
    is: "if (throws <= MAX_JOB_THROWS)",
  },
  {
    promise: "… and can be put back",
    was: "...writes, ...extra],",
    is: "...extra],",
  },
  {
    promise: "a recovery delivers all that an endpoint has not received, in order",
    was: "b === null || a !== null && a <= b ? a! : b",
    is: "b ?? a!",
  },
  {
    promise: "… two at once send nothing twice",
    was: "if (state.attempt < state.first) return null; // on its way",
    is: "// on its way",
  },
  {
    promise: "… it goes on after a crash",
    was: 'this.#drive({ endpoint: key[1] as EndpointId, id: key[2] as Id<"recovery"> });',
    is: "void key;",
  },
  {
    promise: "… it stops by itself when the endpoint fails again",
    was: "now.failures >= FAILURES_TO_STOP",
    is: "now.failures === Infinity",
  },
  {
    promise: "… what it had queued for an endpoint that was disabled comes when it resumes",
    was: "failures: 0, from: begin(old) }",
    is: "failures: 0 }",
  },
  {
    promise: "… what was cancelled or is gone is not sent",
    was: "state.succeeded || state.final ||",
    is: "state.succeeded ||",
  },
  {
    promise: "a delivery that is replayed while its retry waits counts once (T1)",
    was: "seen.has(name) || superseded.has(`${job.endpoint} ${event} ${first}`)",
    is: "seen.has(name)",
  },
];
