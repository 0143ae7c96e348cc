import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "an event exists if and only if its change committed (O1)",
    was: "for (const { write } of this.#writes.values()) writes.push(write);",
    is:
      "for (const { write } of this.#writes.values()) void this.deps.kv.atomic().set(write.key, write.value).commit();",
  },
  {
    promise: "`sequence` strictly increases per owner, never reused (O2)",
    was: "value: this.seq }",
    is: "value: this.meta.seq }",
  },
  {
    promise: "… also after rows are deleted",
    was: "mine.push(keys.event(key));",
    is: "mine.push(keys.event(key), keys.ownerMeta({ kind: row.kind, tenant: row.tenant, id: row.owner }));",
  },
  {
    promise: "platform events have no number",
    was: "identity: null, sequence: null, data })",
    is: "identity: null, sequence: 1, data })",
  },
  {
    promise: "an event without an owner has none, and no counter is read or written",
    was: "this.counts = !isNobody(owner);",
    is: "this.counts = true;",
  },
  {
    promise: "… and its `event_id` is one event among those of its tenant (O4)",
    was: "if (!this.turn.counts) return await this.get<EventAlias>(key);",
    is: "",
  },
  {
    promise: "a deterministic id seen before spends no number",
    was: "if (before !== null) return before;",
    is: "if (before !== null) return this.seq++, before;",
  },
  {
    promise: "one `webhook-id` is one event, whatever ids producers give (O4)",
    was: "id: event.id ?? idOfKey(key)",
    is: "id: event.id ?? event.event_id ?? idOfKey(key)",
  },
  {
    promise: "… a producer's id finds all its events within reach",
    was: "if (found.push(value.key) > MAX_EVENTS_OF_ID) break;",
    is: "if (found.push(value.key) > 0) break;",
  },
  {
    promise: "… and hides none that has this id on the wire",
    was: "if (row !== null && row.id === undefined",
    is: "if (given.length === 0 && row !== null && row.id === undefined",
  },
  {
    promise: "envelope bytes are made once; every attempt and replay sends them (O3)",
    was: "const body = output?.body ?? event.body!;",
    is:
      "const body = new TextEncoder().encode(JSON.stringify(JSON.parse(new TextDecoder().decode(event.body!))));",
  },
  {
    promise: "… and read back from the store as they were written",
    was: "otherTime = at !== ulidTime(key)",
    is: "otherTime = false",
  },
  {
    promise: "numbers go out as written",
    was: "return JSON.stringify(value) === context.source ? value : rawJson.rawJSON(context.source);",
    is: "return value;",
  },
  {
    promise: "data goes out as written, with its white space and the order of its keys",
    was: "new JsonText(text.slice(from, to), json.value[key])",
    is: "new JsonText(JSON.stringify(json.value[key]), json.value[key])",
  },
  {
    promise: "the envelope's fields, in order",
    was: '"id":"${e.id}","type":"${e.type}"',
    is: '"type":"${e.type}","id":"${e.id}"',
  },
  {
    promise: "a crash at any point delivers again under the same `webhook-id`",
    was: "this.d.jobs.writeClaimed(untouched(events))",
    is: "{ ...this.d.jobs.writeClaimed(untouched(events)), writes: [] }",
  },
  {
    promise: "fan-out backs off from 30 s to 5 min",
    was: "FANOUT_BACKOFF_MIN_MS * 2 ** (throws - 1)",
    is: "FANOUT_BACKOFF_MIN_MS * throws",
  },
  {
    promise: "retention: an event leaves after `events_days` of its tenant",
    was: "(tenant?.policy.retention.events_days ?? EVENTS_DAYS_DEFAULT)",
    is: "EVENTS_DAYS_DEFAULT",
  },
  {
    promise: "an erasure takes the payload of each event that carries what is erased",
    was: "encodeEventRow(key, { ...row, body: null })",
    is: "encodeEventRow(key, row)",
  },
  {
    promise: "… and with the row of the message it carries, however its JSON is written",
    was: "message?.id ?? message_id ?? source_message_id",
    is: "message?.id",
  },
  {
    promise: "… and every row of the event leaves with it",
    was: "mine.push(keys.eventAlias(alias, owner));",
    is: "",
  },
  {
    promise: "what a tenant stores is known, also after a crash",
    was: "else part[1] += bytes;",
    is: "else part[1] = bytes;",
  },
  {
    promise: "… and of events that nobody counted",
    was: "if (said !== undefined) return said;",
    is: "return said ?? 0;",
  },
  {
    promise: "a tenant at its quota appends nothing, on no route",
    was: "bytes >= known.quota)",
    is: "known.counted >= known.quota)",
  },
  {
    promise: "on a low disk the largest tenants are refused first",
    was: "? this.#free : null",
    is: "? 0 : null",
  },
  {
    promise: "platform events never fanned out are found within the hour, once",
    was: "age < HOUR_MS) stuck",
    is: "age < MINUTE_MS) stuck",
  },
  {
    promise: "`webhook.disabled` is written with the change it tells of",
    was: "writes.push(...platformEventWrites(event));",
    is: "void event;",
  },
  {
    promise: "a `webhook.disabled` that is written twice has one id",
    was: "ulidFrom(createdAt, mac.digest())",
    is: "ulidFrom(createdAt, crypto.getRandomValues(new Uint8Array(10)))",
  },
  {
    promise: "a commit whose answer was lost is known to be written, or not (W1)",
    was: "return value === number ? versionstamp : null;",
    is: "return null;",
  },
  {
    promise: "… also one of an application's own",
    was: "return versionstamp === null ? orThrow(result) : { ok: true, versionstamp };",
    is: "return orThrow(result);",
  },
  {
    promise: "… and after a crash, for a request under an `Idempotency-Key`",
    was: "if (claim.ran !== null) return claim.ran.result as T;",
    is: "",
  },
  {
    promise: "a store that is away: a 503 within 10 s, and a repeat is safe",
    was: "waiting.giveUp();",
    is: "",
  },
  {
    promise: "an application's outbox that stands still is told to people",
    was: 'now - told_at > SILENT_MS ? "silent" : fault',
    is: "now < told_at ? null : fault",
  },
  {
    promise: "… by an alert and the doctor, too",
    was: "if (whyStopped(outbox, now) !== null) stopped++;",
    is: "",
  },
  {
    promise: "`pmail outbox install` names the grant that is missing",
    was: 'PERMISSION_DENIED = "42501"',
    is: 'PERMISSION_DENIED = "42000"',
  },
  {
    promise: "`pmail relay` sends an application's events as they were written",
    was: '[${sent.join(",")}]',
    is: "${JSON.stringify(sent.map((event) => JSON.parse(event)))}",
  },
  {
    promise: "with `in_order` an owner's later events wait for one that is refused",
    was: "(this.#refused.get(owner) ?? place) < place",
    is: "false",
  },
  {
    promise: "… and its attempts a day later",
    was: "const STATE_GRACE_MS = DAY_MS;",
    is: "const STATE_GRACE_MS = 0;",
  },
  {
    promise: "… 30 days unless it is set",
    was: "EVENTS_DAYS_DEFAULT = 30",
    is: "EVENTS_DAYS_DEFAULT = 31",
  },
];
