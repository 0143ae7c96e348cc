/** `pylota-webhooks store copy`: a service moves to another store and back, and nothing of it is lost or lives for ever. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { copyOpened } from "../../../cli/transfer/ends.ts";
import { decodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { NO_VERSION, storeKeys } from "../../../lib/store/rows/store.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import {
  type Env,
  FIRST_KEY,
  makePlace,
  type Place,
  platformKey,
  run,
  spawn,
  startService,
} from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { eventually } from "../../support/within.ts";
import { json, pmail } from "../support.ts";
import { EXPIRY_OFFSET_MS } from "../../../lib/store/drivers/embedded.ts";

const EVENTS = 30;

/** When the rows of a KV file end that end by themselves, Unix ms, by key. */
function endsIn(file: string): Map<string, number> {
  using database = new DatabaseSync(file, { readOnly: true });
  const rows = database.prepare("SELECT k, expiration_ms AS at FROM kv WHERE expiration_ms >= 0").all();
  return new Map(
    rows.map((
      { k, at },
    ) => [decodeKey(Buffer.from(k as Uint8Array)).join(" "), at as number % EXPIRY_OFFSET_MS]),
  );
}

Deno.test(
  "store copy: a service moves from a file to PostgreSQL and back, and goes on under the same secrets",
  { ignore: whyNoPostgres !== null },
  async () => {
    let well = 0;
    await using server = await PgServer.start();
    await using receiver = startReceiver(() => well-- > 0 ? 204 : 500);
    await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.001" });
    const file = place.env.PM_STORE!, back = `${place.folder}/back/pm.db`;
    const api = makeApi(place.env.PM_PORT!, FIRST_KEY), ids: string[] = [];
    const arrived = () => new Set(receiver.accepted("/in").map(({ id }) => id)).size;
    /** The service runs on a store until so many events have arrived. */
    const deliver = async (env: Env, count: number) => {
      await using service = await startService(env);
      well = count - arrived();
      await eventually(`${count} events arrive`, () => arrived() >= count);
      assert.equal((await service.end("SIGTERM")).code, 0);
    };
    {
      await using service = await startService(place.env);
      const tenant = await makeTenant(api, "acme");
      receiver.secrets.set("/in", (await makeEndpoint(api, tenant, receiver.url("/in"))).secret);
      for (let n = 0; n < EVENTS; n++) {
        const event = { type: TYPE, data: { n: String(n) } }, once = { "idempotency-key": `order-${n}` };
        const made = api("POST", `/v1/tenants/${tenant}/owners/o/events`, event, once);
        ids.push((await expecting(201, made)).event.id);
      }
      await expecting(201, api("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "read" }));
      await eventually("each has failed", () => receiver.arrivals.length >= EVENTS);
      assert.equal((await service.end("SIGTERM")).code, 0);
    }
    const there = await json(place.env, ["store", "copy", "--to", server.url()]);
    assert.ok(there.rows > EVENTS && there.secrets, JSON.stringify(there));
    // Expiry times are compared before a service runs, because it deletes rows, such as that of an incident that ends.
    const untouched = `${place.folder}/untouched/pm.db`;
    await json(place.env, ["store", "copy", "--backup", "--from", server.url(), "--to", untouched]);
    const after = endsIn(untouched);
    await deliver({ ...place.env, PM_STORE: server.url() }, EVENTS / 2);

    await json(place.env, ["store", "copy", "--from", server.url(), "--to", back]);
    await deliver({ ...place.env, PM_STORE: back }, EVENTS);
    assert.deepEqual(new Set(receiver.accepted("/in").map(({ id }) => id)), new Set(ids));
    assert.deepEqual(
      receiver.arrivals.filter(({ error }) => error !== null),
      [],
      "under the secret they had",
    );

    const before = endsIn(file);
    const families = new Set(Array.from(before.keys(), (key) => key.split(" ")[0]));
    families.delete("evidence"); // a slow stop leaves it unwritten
    for (const family of ["count_day", "count_top", "count_usage", "incident_begun"]) families.delete(family); // these too
    assert.deepEqual([...families].sort(), ["count_writer", "exchange", "hour", "portal_link", "req"]);
    for (const [key, at] of before) {
      const later = after.get(key)! - at;
      assert.ok(later > -MINUTE_MS && later < DAY_MS, `${key} ends ${later} ms later than it would have`);
    }
  },
);

Deno.test("a store in PostgreSQL: backup and restore say what to use instead, and nothing shows its password", async () => {
  await using place = await makePlace();
  const env = { ...place.env, PM_STORE: "postgres://me:hunter2@127.0.0.1:9/pm" },
    copy = `${place.folder}/copy.db`;
  const commands = [["backup", copy], ["restore", copy], ["doctor"], ["store", "copy", "--to", copy]];
  const said = await Promise.all(commands.map((command) => pmail(env, ...command)));
  await using waiting = spawn("start", env);
  await waiting.says(/"waiting_for_store".*127\.0\.0\.1:9/);
  const response = await (await fetch(`http://127.0.0.1:${env.PM_PORT}/health`)).text();
  assert.equal((await waiting.end("SIGTERM")).code, 0);
  assert.doesNotMatch(response + waiting.output, /hunter2/);
  for (const { code, stdout, stderr } of said) {
    assert.equal(code, 1);
    assert.match(stdout + stderr, /127\.0\.0\.1:9\/pm/);
    assert.ok(!/hunter2/.test(stdout + stderr), stderr);
  }
  for (const { stderr } of said.slice(0, 2)) assert.match(stderr, /pg_dump/);
  assert.deepEqual(await Array.fromAsync(Deno.readDir(place.folder)), []);
});

Deno.test("store copy: a store that somebody uses is refused, and so is one that holds something", async () => {
  await using place = await makePlace();
  const refused = async (reason: RegExp, ...args: string[]) => {
    const { code, stderr } = await pmail(place.env, "store", "copy", ...args);
    assert.deepEqual([code, reason.test(stderr)], [1, true], stderr);
  };
  const from = place.env.PM_STORE!, to = `${place.folder}/new.db`;
  await refused(/there is no such file/, "--from", from, "--to", to);
  await platformKey(place.env);
  {
    await using service = await startService(place.env);
    await refused(/a service runs on .*pm\.db\. Stop every instance/, "--to", to);
    await service.end("SIGKILL"); // it seems to live for some seconds
  }
  await refused(/it is in use, and nothing is ever overwritten/, "--to", from);
  await json(place.env, ["store", "copy", "--to", to]);
  await refused(/it is in use, and nothing is ever overwritten/, "--to", to);
  {
    using kv = await Deno.openKv(from);
    await kv.set(storeKeys.schema(), { version: 9_999 });
  }
  await refused(/it has version 9999/, "--to", `${place.folder}/newer.db`);
});

/** Begins as the command does, and ends once the first rows are written. */
async function interrupt({ env }: Place, to: string): Promise<void> {
  const progress = (what: string) => {
    if (what === "copied") throw new Error("interrupted");
  };
  const copying = copyOpened(denoHost(), env.PM_STORE!, to, { replace: false, progress, notice() {} });
  await assert.rejects(copying, /interrupted/);
}

/** Releases up to 0.11.0 marked the target as unfinished, and recorded no import. */
async function interruptOlderRelease(place: Place, to: string): Promise<void> {
  await interrupt(place, to);
  using kv = await Deno.openKv(to);
  await kv.set(storeKeys.schema(), { version: NO_VERSION, unfinished: true });
}

for (
  const [whose, leave] of [["copy", interrupt], ["copy of an older release", interruptOlderRelease]] as const
) {
  Deno.test(`store copy: no service starts on what an interrupted ${whose} left, and the next copy begins anew`, async () => {
    await using place = await makePlace();
    const to = `${place.folder}/new.db`, env: Env = { ...place.env, PM_STORE: to };
    const key = await platformKey(place.env);
    {
      using kv = await Deno.openKv(place.env.PM_STORE);
      await kv.set(tenantKeys.usage("ten_gone" as never), { upto: "", parts: [] });
      await leave(place, to);
      await kv.delete(tenantKeys.usage("ten_gone" as never));
    }
    const { code, stderr } = await run("start", env);
    assert.equal(code, 1);
    assert.match(stderr, /^Cannot run on this store: a copy into it has not finished\. Run .* again/);

    await json(place.env, ["store", "copy", "--to", to]);
    await using _service = await startService(env);
    await expecting(200, makeApi(env.PM_PORT!, key)("GET", "/v1/tenants"));
    using kv = await Deno.openKv(to);
    assert.equal((await kv.get(tenantKeys.usage("ten_gone" as never))).value, null);
  });
}
