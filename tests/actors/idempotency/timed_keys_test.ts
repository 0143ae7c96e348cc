/** Idempotency keys that are UUIDv7: where their rows are, and that a repeat is recognised in every store format. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { uuidV7 } from "../../../clients/js/internal/uuid.js";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { endOf, IDEMPOTENCY_TTL_MS } from "../../../lib/store/ends.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { controlKeys, type IdempotencyRow } from "../../../lib/store/rows/control.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { TIMED_KEYS_VERSION } from "../../../actors/idempotency/lookup.ts";
import type { Schema } from "../../../lib/store/versions/schema.ts";
import { openSchema } from "../../../migrations/versions.ts";
import { type Answer, type Api, refused, START, withApi } from "../../routes/api/support.ts";
import { sized } from "../../support/sizes.ts";

const EVENT = { type: "order.paid", data: {}, tenant: "acme" };
const WAYS: [path: string, body: object][] = [
  ["/v1/events", EVENT],
  ["/v1/tenants/acme/owners/cart/events", { ...EVENT, tenant: undefined }],
  ["/v1/events/batch", { events: [EVENT] }],
];
/** The example of RFC 9562, appendix A.6, and its time. */
const EXAMPLE = "017f22e2-79b0-7cc3-98c4-dc0c0c07398f", EXAMPLE_AT = Date.parse("2022-02-22T19:22:22Z");

const keyAt = (at: number): string => uuidV7({ randomUUID: () => EXAMPLE }, at);
const timed = (key: string, scope: string = "platform"): KvKey | null =>
  controlKeys.timedRequest("key", scope, key);

interface Scene {
  /** Two instances on one store. */
  apis: [Api, Api];
  send(api: Api, key: string, way?: number): Promise<Answer>;
  /** How often the first instance has read or checked the row of a key. */
  calls: { reads: number; checks: number };
}

const isRequest = ([family]: KvKey): boolean => family === "req";

function counting(kv: Deno.Kv, calls: Scene["calls"]): Kv {
  const count = (what: keyof Scene["calls"], keys: readonly KvKey[]): number =>
    calls[what] += keys.filter(isRequest).length;
  const counted = {
    get: (key: Deno.KvKey) => (count("reads", [key]), kv.get(key)),
    getMany: (keys: Deno.KvKey[]) => (count("reads", keys), kv.getMany(keys)),
    atomic(): Deno.AtomicOperation {
      const atomic = kv.atomic(), check = atomic.check.bind(atomic);
      atomic.check = (...checks) => (count("checks", checks.map(({ key }) => key)), check(...checks));
      return atomic;
    },
  };
  return new Proxy(kv, { get: (_, name: "get") => counted[name] ?? kv[name]?.bind(kv) });
}

function inScene(body: (scene: Scene) => Promise<void>): Promise<void> {
  const calls = { reads: 0, checks: 0 };
  return withApi((one) =>
    withApi(async (two) => {
      const { secret } = await one.key();
      await one.call("PUT", "/v1/tenants/acme", { key: secret, body: {} });
      await one.call("PUT", "/v1/event-types/order.paid", {
        key: secret,
        body: { schema: true, example: {} },
      });
      const send: Scene["send"] = (api, key, way = 0) =>
        api.call("POST", WAYS[way]![0], {
          key: secret,
          body: WAYS[way]![1],
          headers: { "idempotency-key": key },
        });
      await body({ apis: [one, two], send, calls });
    }, { wrap: () => one.kv, seed: 99 })(), { wrap: (kv) => counting(kv, calls) })();
}

/** Lets an instance see a store whose version is raised at `raisedAt`. */
function upgrade(api: Api, raisedAt: number): void {
  api.services.schema = { reachedAt: () => api.now < raisedAt ? 0 : raisedAt } as Schema;
}

Deno.test("timed keys: the client's UUID and the stored key agree with the example of RFC 9562", () => {
  assert.equal(uuidV7({ randomUUID: () => "919108f7-52d1-4cc3-98c4-dc0c0c07398f" }, EXAMPLE_AT), EXAMPLE);
  assert.deepEqual(timed(EXAMPLE), [
    "req",
    Date.parse("2022-02-22T19:00Z") / HOUR_MS,
    "",
    "11aLpWXg7vmH7GmaR8g",
  ]);
  const upper = timed(EXAMPLE.toUpperCase())!;
  assert.equal(upper[1], timed(EXAMPLE)![1]);
  assert.notDeepEqual(upper, timed(EXAMPLE));
});

Deno.test("timed keys: only a whole UUID of version 7 and of the RFC's variant has a time", () => {
  for (let at = 0; at < EXAMPLE.length; at++) {
    for (const char of "0123456789abcdefABCDEFg- ") {
      const key = EXAMPLE.slice(0, at) + char + EXAMPLE.slice(at + 1), digit = parseInt(char, 16);
      const isValid = EXAMPLE[at] === "-"
        ? char === "-"
        : at === 14
        ? digit === 7
        : at === 19
        ? digit >> 2 === 2
        : digit >= 0;
      assert.equal(timed(key) !== null, isValid, key);
    }
  }
  for (const key of [`a${EXAMPLE}`, `${EXAMPLE}0`, EXAMPLE.slice(0, -1), EXAMPLE.replaceAll("-", "")]) {
    assert.equal(timed(key), null, key);
  }
});

Deno.test("timed keys: rows sort by their hour in any scope, and by their second within a scope", async () => {
  const scopes = fc.constantFrom("platform", "ten_0000000001", "ten_ZZZZZZZZZZ");
  const times = fc.integer({ min: 0, max: 2 ** 48 - 1 - DAY_MS });
  const gaps = fc.integer({ min: SECOND_MS, max: 2 * HOUR_MS });
  await fc.assert(
    fc.property(times, gaps, scopes, scopes, (at, gap, first, second) => {
      const later = encodeKey(timed(keyAt(at + gap), gap < HOUR_MS ? first : second)!);
      assert.ok(encodeKey(timed(keyAt(at), first)!) < later);
    }),
    { seed: 1, numRuns: 1_000 },
  );
});

Deno.test("timed keys: the earlier location is checked for an hour after the upgrade, and read for 30 days", () =>
  inScene(async ({ apis: [one], send, calls }) => {
    const costAt = async (now: number): Promise<[reads: number, checks: number]> => {
      one.now = now;
      Object.assign(calls, { reads: 0, checks: 0 });
      assert.equal((await send(one, keyAt(now))).status, 201);
      return [calls.reads, calls.checks];
    };
    assert.deepEqual(await costAt(START), [0, 1], "a store that was created in this format");
    upgrade(one, START);
    assert.deepEqual(await costAt(START + 1), [0, 2]);
    assert.deepEqual(await costAt(START + HOUR_MS - 1), [0, 2]);
    assert.deepEqual(await costAt(START + HOUR_MS), [1, 1]);
    assert.deepEqual(await costAt(START + HOUR_MS + IDEMPOTENCY_TTL_MS), [0, 1]);
    const rows = await Array.fromAsync(one.kv.list({ prefix: ["req"] }));
    assert.deepEqual(rows.map(({ key }) => key.length), [4, 4, 4, 4, 4]);
  }));

Deno.test("timed keys: a later version of the store brings back neither the check nor the read", () =>
  inScene(async ({ apis: [one], send, calls }) => {
    for (const raised of [{}, { raised_at: START - HOUR_MS - IDEMPOTENCY_TTL_MS }]) {
      await one.kv.set(storeKeys.schema(), { version: TIMED_KEYS_VERSION, job_shards: 1, ...raised });
      const schema = one.services.schema = await openSchema({ kv: one.kv, now: () => one.now, jobShards: 1 });
      await schema.raise();
      one.now += 20 * MINUTE_MS;
      assert.equal(schema.version, TIMED_KEYS_VERSION + 1);
      Object.assign(calls, { reads: 0, checks: 0 });
      assert.equal((await send(one, keyAt(one.now))).status, 201);
      assert.deepEqual(calls, { reads: 0, checks: 1 });
    }
  }));

Deno.test("U1: a timed key that is stored under its digest is found until it ends", () =>
  inScene(async ({ apis: [one], send }) => {
    const key = keyAt(START), first = await send(one, key);
    const [caller] = await Array.fromAsync(one.kv.list({ prefix: controlKeys.apiKeysById() }));
    const [row] = await Array.fromAsync(one.kv.list({ prefix: controlKeys.requests() }));
    const untimed = controlKeys.request(caller.key[1], "platform", key);
    await one.kv.atomic().delete(row.key).set(untimed, row.value).commit();
    upgrade(one, START);
    for (const laterMs of [1, 29 * DAY_MS]) {
      one.now = START + laterMs;
      assert.equal((await send(one, key)).text, first.text);
    }
  }));

Deno.test("U1: before, during and after the upgrade, keys with any time behave as a map whose entries expire", async () => {
  const errors = fc.constantFrom(
    0,
    -HOUR_MS,
    HOUR_MS,
    2 * DAY_MS,
    29 * DAY_MS,
    -40 * DAY_MS,
    -START,
    2 ** 47,
  );
  const spellings = (at: number): string[] => [keyAt(at), keyAt(at).toUpperCase(), `${keyAt(at)}.`];
  const pauses = [0, 0, 20 * SECOND_MS, 20 * SECOND_MS, MINUTE_MS, HOUR_MS, 2 * DAY_MS, 27 * DAY_MS];
  const steps = fc.record({
    pauseMs: fc.constantFrom(...pauses),
    instance: fc.nat(1),
    key: fc.nat(5),
    isOtherRequest: fc.nat(5).map((n) => n === 3),
  });
  const plans = fc.record({
    keys: fc.tuple(errors, errors).map((pair) => pair.flatMap((error) => spellings(START + error))),
    raisedAfterMs: fc.constantFrom(0, MINUTE_MS, HOUR_MS),
    steps: fc.array(steps, { minLength: 30, maxLength: 30 }),
  });
  const property = fc.property(
    plans,
    ({ keys, raisedAfterMs, steps }) =>
      inScene(async ({ apis, send }) => {
        // The second instance begins to write the new format half a minute later.
        apis.forEach((api, i) => upgrade(api, START + raisedAfterMs + i * 30 * SECOND_MS));
        const reference = new Map<string, { way: number; text: string; until: number }>();
        for (const { pauseMs, instance, key: index, isOtherRequest } of steps) {
          for (const api of apis) api.now += pauseMs;
          const api = apis[instance]!,
            key = keys[index]!,
            way = (index + Number(isOtherRequest)) % WAYS.length;
          const name = `${WAYS[way]![0].includes("/tenants/") ? "tenant" : "platform"} ${key}`;
          const answer = await send(api, key, way), first = reference.get(name);
          if (first === undefined || first.until <= api.now) {
            assert.ok(answer.status < 300 && !answer.headers.has("idempotent-replayed"), answer.text);
            reference.set(name, { way, text: answer.text, until: api.now + IDEMPOTENCY_TTL_MS });
          } else if (first.way === way) assert.equal(answer.text, first.text);
          else refused(answer, 409, "idempotency_conflict");
        }
      }),
  );
  await fc.assert(property, { seed: 1, numRuns: sized(15, 100), endOnFailure: true });
});

Deno.test("timed keys: a copy gives the chunks of a response the end of its key", () =>
  inScene(async ({ apis: [{ kv }] }) => {
    const id = ["key", "platform", EXAMPLE] as const;
    const row: IdempotencyRow = { fingerprint: "", response: null, started_at: 0, expires_at: START + 1 };
    await kv.set(controlKeys.request(...id), { ...row, expires_at: 0 }); // expired, and not yet removed
    await kv.set(controlKeys.timedRequest(...id)!, row);
    assert.equal(
      await endOf({ key: controlKeys.idempotencyChunk(...id, 0), value: "" }, kv, START),
      START + 1,
    );
  }));
