/** A repeat under an `Idempotency-Key` gets the first response, however large it is and wherever the first one died. */
import assert from "node:assert/strict";
import { ratesOf } from "../../../../lib/settings/rates.ts";
import type { Unit } from "../../../../lib/store/commit/committer.ts";
import { IDEMPOTENCY_RUNNING_MS } from "../../../../lib/store/rows/control.ts";
import { createApp } from "../../../../routes/app.ts";
import { within } from "../../../support/within.ts";
import { type Api, type Json, refused, withApi } from "../support.ts";
import { paid, shop } from "./support.ts";
import { sampleOf } from "../../../support/sizes.ts";

const BATCH = "/v1/events/batch";
const LONG_TYPE = "t".repeat(256), KEY = { "idempotency-key": "k".repeat(255) };
const OPTIONS = { rates: ratesOf({ PM_EVENTS_PER_SECOND: 100_000 }) };
const long = (n: number) => String(n).padEnd(255, "x");
const many = (count: number, event: (n: number) => Json) => ({
  events: Array.from({ length: count }, (_, n) => paid(event(n))),
});
const partsLeft = async (api: Api) => (await Array.fromAsync(api.kv.list({ prefix: ["idem_part"] }))).length;

const BATCHES = [
  [
    "1,000 owners with the longest ids",
    1_000,
    (n: number) => ({ type: LONG_TYPE, owner: long(n), event_id: long(n) }),
  ],
  [
    "one owner with the longest ids",
    200,
    (n: number) => ({ type: LONG_TYPE, owner: long(0), event_id: long(n) }),
  ],
  ["long ids without an owner", 200, (n: number) => ({ type: LONG_TYPE, event_id: long(n) })],
] as const;

for (const [what, count, event] of sampleOf(BATCHES)) {
  Deno.test(
    `idempotency: a batch of ${what} is accepted, and its repeat gets the same response`,
    withApi(async (api) => {
      const { call, register, stored } = await shop(api);
      await register(LONG_TYPE);
      const first = await call("POST", BATCH, many(count, event), KEY);
      const again = await call("POST", BATCH, many(count, event), KEY);
      assert.deepEqual([first.status, again.headers.get("idempotent-replayed")], [200, "true"]);
      assert.ok(again.text === first.text);
      assert.deepEqual([await stored(), await partsLeft(api)], [count, 0]);
    }, OPTIONS),
  );
}

Deno.test(
  "idempotency: a response larger than a commit is replayed whole",
  withApi(async (api) => {
    const { call } = await shop(api);
    const body = many(1_000, (n) => ({ ["€".repeat(250) + n]: 1 }));
    const first = await call("POST", BATCH, body, KEY), again = await call("POST", BATCH, body, KEY);
    assert.ok(first.text.length > 600_000);
    assert.equal(again.headers.get("idempotent-replayed"), "true");
    assert.ok(again.text === first.text);
  }),
);

/** Fails the commits that write a response, from the `nth` on, as if the process had died. @returns the restart */
function dieWhileResponding({ services: { committer } }: Api, nth: number): () => void {
  const { commit } = committer;
  const responds = ({ writes }: Unit) => writes.some((write: Json) => write.key?.[0] === "idem_chunk");
  committer.commit = (unit) =>
    responds(unit) && --nth <= 0 ? Promise.reject(new Error("died")) : commit(unit);
  return () => committer.commit = commit;
}

Deno.test(
  "W1: a batch whose process died between the rows of its response resumes at once, and writes nothing twice",
  withApi(async (api) => {
    const { call, register, stored } = await shop(api);
    await register(LONG_TYPE);
    const body = many(
      500,
      (n) => ({ type: LONG_TYPE, owner: `o${n % 5}`, ...n % 2 && { event_id: long(n) } }),
    );
    const restart = dieWhileResponding(api, 2);
    const first = await call("POST", BATCH, body, KEY);
    assert.ok(await partsLeft(api) > 0);
    restart();
    const again = await call("POST", BATCH, body, KEY);
    assert.ok(again.text === first.text, again.text.slice(0, 200));
    assert.deepEqual([await stored(), await partsLeft(api)], [500, 0]);
  }),
);

Deno.test(
  "W1: an owner's batch whose result is larger than a row is not written again after a crash",
  withApi(async (api) => {
    const { call, register, stored } = await shop(api);
    await register(LONG_TYPE);
    const path = "/v1/tenants/customer_42/owners/o/events/batch";
    const body = { events: Array(100).fill({ type: LONG_TYPE, data: {} }) };
    const restart = dieWhileResponding(api, 1);
    const first = await call("POST", path, body, KEY);
    assert.ok(await partsLeft(api) > 1);
    restart();
    assert.equal((await call("POST", path, body, KEY)).text, first.text);
    assert.deepEqual([await stored(), await partsLeft(api)], [100, 0]);
  }),
);

/** Holds the first command on the owner `o1` until it is released. */
function holdSecondOwner(api: Api): Record<"reached" | "released", PromiseWithResolvers<void>> {
  const { owners } = api.services, { run } = owners;
  const reached = Promise.withResolvers<void>(), released = Promise.withResolvers<void>();
  owners.run = async (owner, command) => {
    if (owner.id === "o1") {
      owners.run = run;
      reached.resolve();
      await released.promise;
    }
    return await run(owner, command);
  };
  return { reached, released };
}

Deno.test(
  "W1: a repeat waits for a batch that runs in its process, and takes over one that runs in another",
  withApi(async (api) => {
    const { key, call, stored } = await shop(api);
    const body = many(2, (n) => ({ owner: `o${n}` }));
    const { reached, released } = holdSecondOwner(api);
    const first = call("POST", BATCH, body, KEY);
    await within("the batch runs", reached.promise);
    refused(await call("POST", BATCH, body, KEY), 409, "request_in_progress");
    const other = createApp(api.rows, { ...api.services });
    const headers = { ...KEY, authorization: `Bearer ${key}`, "content-type": "application/json" };
    const request = new Request(`http://api.pylota.dev${BATCH}`, {
      method: "POST",
      headers,
      body: JSON.stringify(body),
    });
    const text = await (await other.fetch(request, { address: "192.0.2.1" })).text();
    released.resolve();
    refused(await first, 409, "request_in_progress");
    assert.equal((await call("POST", BATCH, body, KEY)).text, text);
    assert.equal(await stored(), 2);
  }),
);

Deno.test(
  "idempotency: an owner's batch that fills its commit is accepted under a key too",
  withApi(async (api) => {
    const { call, register, stored } = await shop(api);
    await register(LONG_TYPE);
    const path = "/v1/tenants/customer_42/owners/o/events/batch";
    const of = (chars: number) => ({ events: Array(100).fill({ type: LONG_TYPE, data: "x".repeat(chars) }) });
    refused(await call("POST", path, of(5_600), KEY), 413, "payload_too_large");
    const first = await call("POST", path, of(5_000), KEY);
    assert.equal(first.status, 201, first.text);
    assert.equal((await call("POST", path, of(5_000), KEY)).text, first.text);
    assert.deepEqual([await stored(), await partsLeft(api)], [100, 0]);
  }),
);

Deno.test(
  "W1: a batch that lost its key is not joined by a repeat in its own process",
  withApi(async (api) => {
    const { call, stored } = await shop(api);
    const body = many(1, () => ({ owner: "o1" })), { reached, released } = holdSecondOwner(api);
    const first = call("POST", BATCH, body, KEY);
    await within("the batch runs", reached.promise);
    // Another instance took the key over, was refused, and freed it.
    for await (const { key } of api.kv.list({ prefix: ["req"] })) await api.kv.delete(key);
    refused(await call("POST", BATCH, body, KEY), 409, "request_in_progress");
    released.resolve();
    refused(await first, 409, "request_in_progress");
    assert.equal((await call("POST", BATCH, body, KEY)).status, 200);
    assert.equal(await stored(), 1);
  }),
);

Deno.test(
  "W1: a batch that release 0.5.0 runs is taken over only after two minutes",
  withApi(async (api) => {
    const { call, stored } = await shop(api);
    const body = many(200, (n) => ({ owner: `o${n % 2}` })), restart = dieWhileResponding(api, 1);
    const first = await call("POST", BATCH, body, KEY);
    restart();
    for await (const { key, value } of api.kv.list<Json>({ prefix: ["req"] })) {
      await api.kv.set(key, { ...value, resumable: undefined });
    }
    refused(await call("POST", BATCH, body, KEY), 409, "request_in_progress");
    api.now += IDEMPOTENCY_RUNNING_MS;
    assert.equal((await call("POST", BATCH, body, KEY)).text, first.text);
    assert.equal(await stored(), 200);
  }),
);
