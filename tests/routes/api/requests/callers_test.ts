/** Who calls: the cache of key rows, the limit of failed authentications, expiry and permissions. */
import assert from "node:assert/strict";
import { makeKeyCache } from "../../../../actors/accounts/key_cache.ts";
import { basePermission, grants } from "../../../../actors/accounts/model/permissions.ts";
import { hashKey, mintKey } from "../../../../lib/api_key_text.ts";
import { realIds, realRandom } from "../../../../lib/runtime/ports.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { controlKeys, type KeyRow, permission } from "../../../../lib/store/rows/control.ts";
import { createListenToken } from "../../../../actors/accounts/sessions/listen_tokens.ts";
import { authenticate, callerOf, demand } from "../../../../routes/server/auth.ts";
import { makeCommitter } from "../../../../lib/store/commit/committer.ts";
import { keyRow, TENANTS } from "../../../support/callers.ts";
import { watch } from "../../../support/watched_kv.ts";
import { openMemoryStore } from "../../../support/memory_store.ts";

const PEPPER = new Uint8Array(32).fill(3), NOW = 1_800_000_000_000;
const rowOf = (text: string, change: Partial<KeyRow> = {}): KeyRow =>
  keyRow("platform", { hash: hashKey(text, PEPPER), created_at: NOW, ...change });

async function withCache(body: (c: Awaited<ReturnType<typeof bench>>) => Promise<void>): Promise<void> {
  const store = await openMemoryStore();
  try {
    await body(await bench(store));
  } finally {
    store.close();
  }
}
function bench(store: Deno.Kv) {
  const clock = { now: NOW }, kv = watch(store), now = () => clock.now;
  const cache = makeKeyCache({ kv, now }), counted: string[] = [];
  const limiter = {
    isSpent: false,
    spent: () => limiter.isSpent,
    take: (bucket: string, id: string) => counted.push(`${bucket} ${id}`),
  };
  const deps = { now, keyCache: cache, pepper: PEPPER };
  return Promise.resolve({
    store,
    kv,
    clock,
    cache,
    limiter,
    counted,
    deps,
    ask: (text: string | null, client = "192.0.2.1") =>
      authenticate(new Headers(text === null ? {} : { authorization: text }), client, deps, limiter).then(
        (row) => row.id as string,
        (error) => error instanceof ApiError ? error.code : Promise.reject(error),
      ),
  });
}

Deno.test("keys: a row is kept for five seconds, a missing one not at all, and a forgotten one is read again", () =>
  withCache(async (c) => {
    const reads = async (lookup: string) => {
      const before = c.kv.reads;
      await c.cache.get(lookup);
      return c.kv.reads - before;
    };
    await c.store.set(controlKeys.apiKey("a"), rowOf("a"));
    assert.deepEqual([await reads("a"), await reads("a"), await reads("b"), await reads("b")], [1, 0, 1, 1]);
    c.clock.now += 4_999;
    assert.equal(await reads("a"), 0);
    c.clock.now += 1;
    assert.deepEqual([await reads("a"), await reads("a")], [1, 0]);
    c.cache.forget("a");
    assert.deepEqual([await reads("a"), await reads("a")], [1, 0]);
  }));

Deno.test("keys: a read that was under way while its key was written does not put the old row back", () =>
  withCache(async (c) => {
    await c.store.set(controlKeys.apiKey("a"), rowOf("a"));
    const gate = Promise.withResolvers<void>();
    c.kv.beforeRead = () => gate.promise;
    const slow = c.cache.get("a");
    c.cache.forget("a");
    gate.resolve();
    await slow;
    c.kv.beforeRead = null;
    const before = c.kv.reads;
    await c.cache.get("a");
    assert.equal(c.kv.reads, before + 1);
  }));

Deno.test("keys: who wants a key while it is read waits for that read, unless the key was written since", () =>
  withCache(async (c) => {
    await c.store.set(controlKeys.apiKey("a"), rowOf("a"));
    const gates = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let next = 0;
    c.kv.beforeRead = () => gates[next++]!.promise;
    const early = [c.cache.get("a"), c.cache.get("a")];
    assert.equal(c.kv.reads, 1);
    c.cache.forget("a");
    const late = [c.cache.get("a")];
    assert.equal(c.kv.reads, 2);
    gates[0]!.resolve();
    await Promise.all(early);
    late.push(c.cache.get("a"));
    assert.equal(c.kv.reads, 2, "the later read goes on for all");
    gates[1]!.resolve();
    await Promise.all(late);
  }));

Deno.test("keys: the first key's row is made when somebody presents it and the store has none", () =>
  withCache(async (c) => {
    const made = rowOf("first");
    const first = { lookup: "first", make: () => Promise.resolve(made) };
    const cache = () => makeKeyCache({ kv: c.kv, now: () => NOW, first });
    assert.equal(await cache().get("first"), made);
    assert.equal(await cache().get("other"), null);
    await c.store.set(controlKeys.apiKey("first"), rowOf("first", { revoked_at: NOW }));
    assert.equal((await cache().get("first"))?.revoked_at, NOW);
  }));

Deno.test("failed authentications: counted per IPv4 address, per /64 of IPv6 in any spelling, and not when they succeed", () =>
  withCache(async (c) => {
    const table: [client: string, bucket: string][] = [
      ["192.0.2.1", "192.0.2.1"],
      ["2001:db8:1:2:3:4:5:6", "2001:db8:1:2"],
      ["2001:db8:1:2::", "2001:db8:1:2"],
      ["2001:db8:1:2::9", "2001:db8:1:2"],
      ["2001:db8:1:2:3::9", "2001:db8:1:2"],
      ["2001:db8::9", "2001:db8:0:0"],
      ["2001::1:2:3:4:5", "2001:0:0:1"],
      ["2001:db8::", "2001:db8:0:0"],
      ["::1", "0:0:0:0"],
      ["::", "0:0:0:0"],
      ["fe80::1%eth0", "fe80:0:0:0"],
      // How a dual-stack socket writes an IPv4 client. Two clients must not share a bucket.
      ["::ffff:192.0.2.1", "192.0.2.1"],
      ["::ffff:192.0.2.2", "192.0.2.2"],
      ["::FFFF:192.0.2.2", "192.0.2.2"],
      ["", ""],
    ];
    for (const [client, bucket] of table) {
      c.counted.length = 0;
      assert.equal(await c.ask("Bearer pmk_test_guess", client), "unauthenticated");
      assert.deepEqual(c.counted, [`failed_auth ${bucket}`], client);
    }
    const { text, lookup } = mintKey("test", realRandom);
    await c.store.set(controlKeys.apiKey(lookup), rowOf(text));
    c.counted.length = 0;
    assert.equal(await c.ask(`Bearer ${text}`), "key_1");
    assert.deepEqual(c.counted, []);
  }));

Deno.test("failed authentications: after too many, a key that is unknown here counts before the store is asked", () =>
  withCache(async (c) => {
    const { text, lookup } = mintKey("test", realRandom);
    await c.store.set(controlKeys.apiKey(lookup), rowOf(text));
    c.limiter.isSpent = true;
    await c.ask("Bearer malformed");
    assert.deepEqual(c.counted.splice(0), ["failed_auth 192.0.2.1"]);
    assert.equal(await c.ask(`Bearer ${text}`), "key_1");
    assert.deepEqual(c.counted.splice(0), ["failed_auth 192.0.2.1 again"]);
    assert.equal(await c.ask(`Bearer ${text}`), "key_1", "known now");
    assert.deepEqual(c.counted, []);
  }));

Deno.test("authenticate: the scheme in any case, spaces around the key, and nothing else; a malformed key reads no row", () =>
  withCache(async (c) => {
    const { text, lookup } = mintKey("test", realRandom);
    await c.store.set(controlKeys.apiKey(lookup), rowOf(text));
    for (const good of [`Bearer ${text}`, `bearer ${text}`, `BEARER   ${text}`]) {
      assert.equal(await c.ask(good), "key_1");
    }
    const before = c.kv.reads;
    for (
      const bad of [
        null,
        "",
        text,
        `Bearer${text}`,
        `Basic ${text}`,
        `Bearer ${text} x`,
        "Bearer ",
        `Bearer ${text}x`,
      ]
    ) {
      assert.equal(await c.ask(bad), "unauthenticated", String(bad));
    }
    assert.equal(c.kv.reads, before);
    // Another's row under the look-up part of this key.
    await c.store.set(controlKeys.apiKey(lookup), rowOf(mintKey("test", realRandom).text));
    c.cache.forget(lookup);
    assert.equal(await c.ask(`Bearer ${text}`), "unauthenticated");
  }));

Deno.test("authenticate: a key is good up to the moment it expires, and revoked is said before expired", () =>
  withCache(async (c) => {
    const table: [Partial<KeyRow>, string][] = [
      [{ expires_at: NOW + 1 }, "key_1"],
      [{ expires_at: NOW }, "key_expired"],
      [{ expires_at: 0 }, "key_expired"],
      [{ revoked_at: NOW + 5 }, "key_revoked"],
      [{ revoked_at: 0, expires_at: 0 }, "key_revoked"],
    ];
    for (const [change, wanted] of table) {
      const { text, lookup } = mintKey("test", realRandom);
      await c.store.set(controlKeys.apiKey(lookup), rowOf(text, change));
      assert.equal(await c.ask(`Bearer ${text}`), wanted, JSON.stringify(change));
    }
  }));

Deno.test("a token to listen with: acts as a key of its tenant; a wrong one is a failed authentication", () =>
  withCache(async (c) => {
    const lookup = "maker", key = rowOf("maker", { permissions: ["events:read"] });
    const session = { lookup, portal: null, created_at: NOW, expires_at: NOW + 1 };
    await c.store.set(controlKeys.apiKey(lookup), key);
    const deps = { ...c.deps, kv: c.kv }, committer = makeCommitter(c.kv, { maxInFlight: 1 });
    const made = { ...deps, committer, random: realRandom, ids: realIds(), pepper: PEPPER };
    const { token } = await createListenToken(made, TENANTS[0]!.id, { session, key });
    const ask = async (text: string) => {
      const headers = new Headers({ authorization: `Bearer ${text}` });
      const { tenant_id, permissions } = await callerOf(headers, "192.0.2.1", deps, c.limiter);
      return [tenant_id, ...permissions];
    };
    assert.deepEqual(await ask(token), [TENANTS[0]!.id, "events:read"]);
    assert.deepEqual(c.counted, []);
    await assert.rejects(ask(token.replace(/.$/, (end) => end === "A" ? "B" : "A")), {
      code: "unauthenticated",
    });
    assert.deepEqual(c.counted.splice(0), ["failed_auth 192.0.2.1"]);
    c.limiter.isSpent = true;
    await ask(token);
    assert.deepEqual(c.counted, ["failed_auth 192.0.2.1 again"]);
    const { text, lookup: own } = mintKey("test", realRandom);
    await c.store.set(controlKeys.apiKey(own), rowOf(text, { permissions: ["audit:read"] }));
    assert.deepEqual(await ask(text), [null, "audit:read"], "an API key is one here, too");
  }));

Deno.test("demand: what a key lacks is named", () => {
  for (const needed of permission.options) {
    demand(rowOf("x", { permissions: [needed] }), needed);
    assert.throws(
      () =>
        demand(
          rowOf("x", {
            permissions: permission.options.filter((p) => !grants([p], needed)),
          }),
          needed,
        ),
      (error) =>
        error instanceof ApiError && error.code === "permission_denied" &&
        error.details?.required === basePermission(needed) &&
        error.fix.includes(needed) === (needed !== basePermission(needed)),
    );
  }
});

Deno.test("keys: a key that has matched needs no HMAC while its row is cached, and lets no other secret in", () =>
  withCache(async (c) => {
    const { text, lookup } = mintKey("test", realRandom), row = rowOf(text);
    const other = text.slice(0, -52) + mintKey("test", realRandom).text.slice(-52);
    await c.store.set(controlKeys.apiKey(lookup), row);
    assert.equal(await c.ask(`Bearer ${text}`), row.id);
    assert.equal(await c.ask(`Bearer ${other}`), "unauthenticated");
    c.deps.pepper = new Uint8Array(32); // no HMAC under it matches
    assert.equal(await c.ask(`Bearer ${text}`), row.id);
    c.cache.forget(lookup);
    assert.equal(await c.ask(`Bearer ${text}`), "unauthenticated");
  }));

// The slowest test comes last, because a mutation run ends at the first failure.
Deno.test("keys: at most 10,000 rows are kept, and the least recently used makes room", () =>
  withCache(async (c) => {
    for (let from = 0; from <= 10_000; from += 500) {
      const operation = c.store.atomic();
      for (let i = from; i < from + 500; i++) operation.set(controlKeys.apiKey(`k${i}`), { id: i });
      await operation.commit();
    }
    const get = (i: number) => c.cache.get(`k${i}`);
    await get(0); // the oldest, but used again below
    for (let i = 0; i < 10_000; i += 50) await Promise.all(Array.from({ length: 50 }, (_, j) => get(i + j)));
    let before = c.kv.reads;
    for (const i of [0, 1, 9_999]) await get(i);
    assert.equal(c.kv.reads, before, "ten thousand fit");
    for (let i = 0; i < 10_000; i++) if (i !== 2) await get(i);
    await get(10_000);
    before = c.kv.reads;
    for (const i of [0, 1, 3, 9_999, 10_000]) await get(i);
    assert.equal(c.kv.reads, before, "one made room");
    await get(2);
    assert.equal(c.kv.reads, before + 1, "the least recently used");
  }));
