/** A source takes 5 MiB, which is more than one commit holds. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { hash, randomBytes } from "node:crypto";
import { RETENTION_LOOK_MINUTES } from "../../../../actors/delivery/retention/task.ts";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { DAY_MS, MAX_SOURCE_BODY_BYTES, MINUTE_MS } from "../../../../lib/limits.ts";
import { discardStaged } from "../../../../lib/store/events/payload/staging.ts";
import { Schema } from "../../../../lib/store/versions/schema.ts";
import { VERSIONS } from "../../../../migrations/versions.ts";
import { complete, siteOf } from "../../../actors/accounts/deletion/support.ts";
import { world } from "../../../support/world.ts";
import { API, HANDLER, OURS, sceneOf, sourceOf, vectorOf, withScene } from "./support.ts";

type Scene = Awaited<ReturnType<typeof sceneOf>>;

const MIB = 2 ** 20;
/** Text that compression cannot fit into one commit. */
const noise = (chars: number): string => randomBytes(chars).toString("base64").slice(0, chars);
const digestsAt = async (s: Scene, url?: string): Promise<string[]> =>
  (await s.got(url)).map(({ body }: { body: string }) => hash("sha256", body));

/** The rows of events, of their chunks, and the markers of staged chunks. */
async function rowsOf(s: Scene): Promise<{ events: number; hasChunks: boolean; markers: number }> {
  const count = async (family: string): Promise<number> =>
    (await Array.fromAsync(s.w.store.list({ prefix: [family] }))).length;
  return {
    events: await count("ev_given"),
    hasChunks: await count("ev_chunk") > 0,
    markers: await count("ev_staged"),
  };
}
const NO_ROWS = { events: 0, hasChunks: false, markers: 0 };

Deno.test(
  "O3: 5 MiB of JSON, a form, control characters or binary bytes are stored, and come back byte for byte",
  withScene(async (s: Scene) => {
    const { url } = await s.ok("POST", `${OURS}/sources`, {
      name: "telegram",
      provider: "telegram",
      secrets: ["t"],
    });
    const bodies: [Buffer, string][] = [
      [Buffer.from(`"${noise(MAX_SOURCE_BODY_BYTES - 2)}"`), "application/json"],
      [Buffer.alloc(MAX_SOURCE_BODY_BYTES, "a=%C3%A4"), "application/x-www-form-urlencoded"],
      [Buffer.alloc(MAX_SOURCE_BODY_BYTES, 1), "text/plain"],
      [randomBytes(MAX_SOURCE_BODY_BYTES), "application/octet-stream"],
    ];
    for (const [body, type] of bodies) {
      const { status, text } = await s.post(url, body, {
        "content-type": type,
        "x-telegram-bot-api-secret-token": "t",
      });
      assert.equal(status, 200, text);
      const [{ id }] = await s.events();
      const { requests: [heard] } = await s.ok(
        "GET",
        `/v1/listen?tenant_id=ours&source=telegram&replay=${id}`,
      );
      assert.ok(
        body.equals(heard.body_base64 ? Buffer.from(heard.body_base64, "base64") : Buffer.from(heard.body)),
        type,
      );
      await s.w.advance(1_000);
    }
  }),
);

Deno.test(
  "sources: a large event is filtered, retried, found and resent, and its repeats leave nothing",
  withScene(async (s: Scene) => {
    const fields = { pad: noise(2 * MIB), note: "marigold" };
    await s.ok("PATCH", s.hook, { filter: { note: "marigold" }, retry_schedule: [1] });
    await s.w.advance(10);
    s.w.net.at(HANDLER, 500);
    const responses = await Promise.all([s.send("evt_1", fields), s.send("evt_1", fields)]);
    assert.deepEqual(responses.map(({ text }) => JSON.parse(text).duplicate).sort(), [false, true]);
    await s.w.advance(100);
    s.w.net.at(HANDLER, 200);
    await s.w.advance(30_000);
    const [{ id }] = await s.events(), before = (await s.got()).length;
    await s.ok("POST", `${s.hook}/resend`, { status: "all", event_ids: [id] });
    await s.w.advance(1_000);
    const sent = hash(
      "sha256",
      JSON.stringify({ id: "evt_1", type: "invoice.paid", ...fields }, null, 2) + "\n",
    );
    assert.deepEqual(await digestsAt(s), Array(before + 1).fill(sent));
    assert.ok((await s.ok("GET", `/v1/events/${id}`)).data.pad === fields.pad);
    assert.equal((await s.ok("GET", "/v1/events?q=marigold")).data[0].id, id);
    const chunks = await Array.fromAsync(s.w.store.list({ prefix: ["ev_chunk"] }), ({ key }) => key[1]);
    assert.deepEqual([new Set(chunks).size, (await rowsOf(s)).markers], [1, 0]);
  }),
);

Deno.test("sources: erasure, retention and a tenant's deletion each remove all chunks of large events", async () => {
  const removals: ((s: Scene) => Promise<unknown>)[] = [
    async (s) => await s.ok("DELETE", `/v1/events/${(await s.events())[0].id}/payload`),
    async (s) => {
      await s.w.jump(40 * DAY_MS);
      while ((await s.w.done(retain(s.w.first.system))).deleted > 0);
    },
    (s) => s.ok("DELETE", OURS).then(() => complete(s.w)),
  ];
  for (const remove of removals) {
    await withScene(async (s: Scene) => {
      await s.send("evt_1", { pad: noise(MIB) });
      await s.got();
      assert.deepEqual(await rowsOf(s), { events: 1, hasChunks: true, markers: 0 });
      await remove(s);
      assert.equal((await rowsOf(s)).hasChunks, false);
    })();
  }
});

Deno.test(
  "O1: wherever the store fails, a large event exists whole or leaves nothing after the sweep",
  withScene(async (s: Scene) => {
    const pad = noise(2 * MIB), { kv, system } = s.w.first;
    s.w.expects = () => true;
    for (let allowed = 0;; allowed++) {
      let commits = 0;
      kv.beforeCommit = (keys) => {
        if (keys.some(([family]) => /^ev(_chunk)?$/.test(String(family))) && commits++ >= allowed) {
          throw new Error("away");
        }
      };
      const { status } = await s.send("evt_1", { pad });
      kv.beforeCommit = null;
      if (status === 200) {
        assert.ok(allowed > 3);
        break;
      }
      assert.deepEqual(await rowsOf(s), { events: 0, hasChunks: allowed > 0, markers: Math.min(allowed, 1) });
      const lookMs = RETENTION_LOOK_MINUTES * MINUTE_MS;
      await s.w.jump(2 * lookMs - s.w.now() % lookMs);
      await s.w.done(system.sweep());
      assert.deepEqual(await rowsOf(s), NO_ROWS);
    }
    assert.ok(JSON.parse((await s.got())[0].body).pad === pad);
  }),
);

Deno.test(
  "O1: a large event whose chunks were discarded just before its commit gets 503, and does not exist",
  withScene(async (s: Scene) => {
    const { kv, system } = s.w.first;
    kv.beforeCommit = async (keys) => {
      const event = keys.find(([family]) => family === "ev");
      if (event === undefined) return;
      kv.beforeCommit = null;
      const commit = (unit) =>
        unit.writes.reduce((atomic, { key }) => atomic.delete(key), s.w.store.atomic()).commit();
      await discardStaged({ ...system, committer: { commit } }, event[1]);
    };
    assert.equal((await s.send("evt_1", { pad: noise(MIB) })).status, 503);
    assert.deepEqual(await rowsOf(s), NO_ROWS);
  }),
);

Deno.test("sources: a backlog of large events is read a few at a time, and all of it arrives", async () => {
  const count = 10, pad = "x".repeat(4 * MIB);
  const backlogs: [begin: object, end: (s: Scene) => Promise<unknown>][] = [
    [{ enabled: false }, async (s) => {
      await s.ok("PATCH", s.hook, { enabled: true });
      await s.ok("POST", `${s.hook}/recoveries`, {});
    }],
    [{ paused: true }, (s) => s.ok("PATCH", s.hook, { paused: false })],
  ];
  for (const [begin, end] of backlogs) {
    await world(async (w) => {
      const s = await sceneOf(w), { kv } = w.first;
      await s.ok("PATCH", s.hook, begin);
      for (let i = 0; i < count; i++) await s.send(`evt_${i}`, { pad });
      await w.advance(20_000);
      let reads = 0, mostReads = 0;
      kv.beforeRead = ([family]) =>
        void (family === "ev_chunk" && (mostReads = Math.max(mostReads, ++reads)));
      kv.afterCommit = () => void (reads = 0);
      await end(s);
      await w.advance(120_000);
      const digests = await digestsAt(s);
      assert.deepEqual([digests.length, new Set(digests).size], [count, count]);
      assert.ok(mostReads > 0 && mostReads <= 3, `${mostReads} payloads were read between two commits`);
    }, { memoryBytes: 128_000_000 });
  }
});

Deno.test("U1: a large body and a batch of several types get 503 while an earlier release may run", () =>
  world(async (w) => {
    const versions = VERSIONS.slice(0, 10);
    const schema = await Schema.open({ kv: w.store, now: w.now, release: "0.15.0", jobShards: 1, versions });
    const site = await siteOf(w, await w.isolate({ schema }));
    await site.ok("PUT", OURS, {});
    const { url, sign } = await sourceOf({ ok: site.ok, w }, vectorOf("hubspot")), statuses: number[] = [];
    for (const [types, chars] of [[["a", "a"], 250_000], [["a", "a"], 300_000], [["a", "b"], 1]] as const) {
      const body = JSON.stringify(
        types.map((subscriptionType) => ({ subscriptionType, pad: "x".repeat(chars) })),
      );
      statuses.push(
        (await site.fetch(new Request(new URL(url, API), { method: "POST", body, headers: sign(body) })))
          .status,
      );
    }
    assert.deepEqual(statuses, [200, 503, 503]);
  }));
