/** A response without a result for each event means "later": nothing is parked or dropped. */
import assert from "node:assert/strict";
import { ratesOf } from "../../../../lib/settings/rates.ts";
import { type Network, range, withRig } from "./support/rig.ts";

const MINUTE_MS = 60_000, HOUR_MS = 60 * MINUTE_MS;
const apiError = (status: number, code: string) => () =>
  Response.json({ error: { code, message: "Cannot.", fix: "Do.", retryable: false } }, { status });
const down: Network = () => Promise.reject(new TypeError("fetch failed"));

const OUTAGES: [reason: string, network: Network, code: string][] = [
  ["no connection", down, "unreachable"],
  ["a lost response", (request, forward) => forward().then(() => down(request, forward)), "unreachable"],
  ["400", apiError(400, "invalid_request"), "invalid_request"],
  ["401", apiError(401, "key_revoked"), "key_revoked"],
  ["403", apiError(403, "permission_denied"), "permission_denied"],
  ["429", apiError(429, "rate_limited"), "rate_limited"],
  ["503", apiError(503, "unavailable"), "unavailable"],
  ["a proxy's 502", () => new Response("<h1>Bad gateway</h1>", { status: 502 }), "unexpected_answer"],
  ["a login page", () => new Response("<h1>Sign in</h1>"), "unexpected_answer"],
  ["a redirect", () => Response.redirect("https://example.com/"), "unexpected_answer"],
  ["an empty 200", () => new Response(""), "unexpected_answer"],
  ["too few results", () => Response.json({ data: [{ event: { id: "evt_1" } }] }), "unexpected_answer"],
  ["another API's list", () => Response.json({ data: [{}, null] }), "unexpected_answer"],
];

Deno.test(
  "outbox: events outlast every kind of outage, and are then accepted once",
  withRig(async (rig) => {
    for (const [reason, network, code] of OUTAGES) {
      rig.accepted.length = rig.logged.length = 0;
      rig.network = network;
      for (const n of range(2)) rig.emit("a", n);
      await rig.advance(10_000);
      const { pending, parked, error } = rig.outbox.status();
      assert.deepEqual([pending, parked, error?.code, rig.logged.length], [2, 0, code, 1], reason);
      rig.network = null;
      await rig.advance(10_000);
      assert.deepEqual([rig.accepted, rig.storage.alarm], [[0, 1], null], reason);
      assert.deepEqual(rig.storage.dump(), { pylota_outbox: [], pylota_outbox_state: [] }, reason);
    }
  }),
);

Deno.test(
  "outbox: the backoff grows to five minutes, and neither an emit nor a restart shortens it",
  withRig(async (rig) => {
    rig.network = down;
    rig.emit("a", 0);
    await rig.advance(HOUR_MS);
    const pauses = rig.requests.slice(1).map(({ at }, i) => at - rig.requests[i]!.at);
    assert.ok(pauses[0]! <= 1_000 && pauses.at(-1)! > 3 * MINUTE_MS, `${pauses}`);
    assert.ok(pauses.every((ms) => ms >= 750 && ms <= 5 * MINUTE_MS), `${pauses}`);

    await rig.fireAlarm();
    const { alarm } = rig.storage;
    rig.restart();
    rig.emit("a", 1);
    await rig.advance(MINUTE_MS);
    assert.deepEqual([rig.storage.alarm, rig.outbox.status().next_attempt_at], [alarm, alarm]);
    rig.network = null;
    rig.outbox.retryAll();
    await rig.advance(1);
    assert.deepEqual(rig.accepted, [0, 1]);
  }),
);

Deno.test(
  "outbox: Retry-After is honoured as seconds and as a date, up to an hour",
  withRig(async (rig) => {
    const cases: [header: () => string, leastMs: number][] = [
      [() => "120", 2 * MINUTE_MS],
      [() => new Date(rig.api.now + 10 * MINUTE_MS).toUTCString(), 10 * MINUTE_MS - 1_000],
      [() => "99999999", HOUR_MS],
    ];
    for (const [header, leastMs] of cases) {
      rig.network = () => new Response("busy", { status: 503, headers: { "retry-after": header() } });
      const id = rig.emit("a", 0);
      await rig.advance(1);
      const waitMs = rig.storage.alarm! - rig.api.now;
      assert.ok(waitMs >= leastMs && waitMs <= leastMs + 1_000, `${header()}: ${waitMs}`);
      rig.outbox.discard(id); // the next event does not inherit the wait
    }
  }),
);

Deno.test(
  "outbox: a request that hangs is given up, and sent again",
  withRig(async (rig) => {
    rig.restart(1);
    rig.network = ({ signal }) => new Promise((_, reject) => signal.onabort = () => reject(signal.reason));
    rig.emit("a", 0);
    await rig.advance(1);
    assert.match(rig.outbox.status().error!.message, /no response within/);
    rig.restart();
    rig.network = null;
    await rig.advance(1_000);
    assert.deepEqual(rig.accepted, [0]);
  }),
);

Deno.test(
  "outbox: a proxy's 413 splits the batch, and an event over its limit holds up only its owner",
  withRig(async (rig) => {
    rig.network = (_, forward) =>
      rig.requests.at(-1)!.bytes > 2_000 ? new Response("Too large", { status: 413 }) : forward();
    const large = "x".repeat(3_000);
    rig.emit("a", large);
    rig.emit("a", "behind");
    for (const n of range(40)) rig.emit("b", n);
    await rig.advance(100);
    const { pending, parked, error } = rig.outbox.status();
    assert.deepEqual([rig.accepted, pending, parked], [range(40), 2, 0]);
    assert.match(error!.message, /status 413/);
    rig.network = null;
    await rig.advance(2_000);
    assert.deepEqual(rig.accepted.slice(40), [large, "behind"]);
  }),
);

Deno.test(
  "outbox: a tenant's rate limit delays its events in order, and parks none",
  withRig(async (rig) => {
    for (const n of range(700)) rig.emit("a", n);
    await rig.advance(10);
    const { parked, error } = rig.outbox.status();
    assert.deepEqual([parked, error?.code], [0, "rate_limited"]);
    await rig.advance(10 * MINUTE_MS);
    assert.deepEqual([rig.accepted, rig.logged], [range(700), []]);
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 5 }) }),
);

Deno.test(
  "outbox: a failing storage neither throws from the alarm nor makes it spin",
  withRig(async (rig) => {
    rig.emit("a", 0);
    rig.storage.failing = /^delete/;
    await rig.advance(45_000);
    assert.equal(rig.requests.length, 2);
    assert.match(rig.logged[0]!, /storage failed.*SQLITE_FULL/);
    rig.storage.failing = null;
    await rig.advance(30_000);
    assert.deepEqual([rig.accepted, rig.outbox.status().pending], [[0], 0]);
  }),
);

Deno.test(
  "outbox: the API key is neither stored nor logged, even if an error quotes it",
  withRig(async (rig) => {
    rig.network = ({ headers }) => Promise.reject(new Error(JSON.stringify([...headers])));
    rig.emit("a", 0);
    await rig.advance(1);
    const seen = JSON.stringify([rig.storage.dump(), rig.logged, rig.outbox.status()]);
    assert.match(seen, /Bearer \[API key\]/);
    assert.ok(!seen.includes(rig.key));
    assert.doesNotMatch(seen, /idempotency-key/, "the service would store a row for it");
  }),
);

Deno.test(
  "outbox: Cloudflare's refusal of a Worker in the same zone is explained",
  withRig(async (rig) => {
    rig.network = () => new Response("error code: 1042", { status: 404 });
    rig.emit("a", 0);
    await rig.advance(1);
    assert.match(rig.outbox.status().error!.fix, /1042.*service binding.*global_fetch_strictly_public/);
  }),
);
