/** The SQL views show what the API shows, for the rows of every release, and nothing else of the store. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { overallStatus } from "../../../../actors/delivery/history/status.ts";
import { type EventKey, type GivenId, ulidFrom } from "../../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { encodeValue } from "../../../../lib/store/drivers/postgres/values.ts";
import VIEWS from "../../../../lib/store/drivers/postgres/views/views.sql" with { type: "text" };
import { encodeEventRow } from "../../../../lib/store/events/event_row.ts";
import { attemptKeys } from "../../../../lib/store/rows/attempts.ts";
import { eventKeys, type EventRow } from "../../../../lib/store/rows/events.ts";
import { deletionKeys } from "../../../../lib/store/rows/tenants.ts";
import { showEventRow } from "../../../../routes/api/events/event_named.ts";
import { type Site, siteOf } from "../../../actors/accounts/deletion/support.ts";
import type { Json } from "../../../routes/api/support.ts";
import { blocksOf } from "../../../docs/support/blocks.ts";
import { psql } from "../../../support/psql.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { answerAsReceivers, opened, RELEASES } from "../../../support/snapshots/opened.ts";
import { World, world } from "../../../support/world.ts";
import { open, setAll, test } from "./support.ts";

const [GRANTS, EXAMPLES] = (await blocksOf("docs/reference/postgres-views.md")).map(({ code }) => code);
const START = Date.parse("2026-12-01T00:00Z"),
  TENANT = `ten_${"1".repeat(26)}`,
  ENDPOINT = `whk_${"2".repeat(26)}`;
const EVENT = {
  type: "order.paid",
  tenant: TENANT,
  identity: null,
  partner: null,
  kind: "custom",
  owner: "",
  seq: null,
  body: null,
};
const keyAt = (at: number): EventKey => ulidFrom(at, new Uint8Array(10)) as EventKey;

/** @returns the URL of the page's role, on a new store with these rows */
async function analystOf(rows: Parameters<typeof setAll>[1], server?: Json): Promise<string> {
  server ??= await sharedPostgres();
  await psql(server.url(), "alter default privileges revoke execute on functions from public");
  using store = await open(server.url());
  await setAll(store.kv, rows, 10);
  await psql(server.url(), `${GRANTS} analyze pylota_store.rows`);
  return server.url("postgres", "analyst");
}

/** Compares each column that the API has, too. */
async function assertView(url: string, view: string, expected: readonly Json[]): Promise<void> {
  const json = await psql(
    url,
    `select coalesce(jsonb_agg(to_jsonb(v) - 'hour' - 'partner_id' - 'tenant_external_id'), '[]') from pylota_store.${view} v`,
  );
  const rows = JSON.parse(
    json,
    (name, value) => name.endsWith("_at") && value ? new Date(value).toISOString() : value,
  );
  const lines = (all: readonly Json[]): string[] =>
    all.map((row) => JSON.stringify(row, Object.keys(rows[0] ?? {}))).sort();
  assert.notEqual(expected.length, 0);
  assert.deepEqual(lines(rows), lines(expected));
}

async function listAll(site: Site, path: string, cursor: string = ""): Promise<Json[]> {
  const { data, next_cursor } = await site.ok("GET", `${path}?limit=100${cursor}`);
  return next_cursor ? [...data, ...await listAll(site, path, `&cursor=${next_cursor}`)] : data;
}

/** @returns the statuses that the events have */
async function compareWithApi(w: World, site: Site): Promise<Set<string | null>> {
  await w.settle();
  const rows = await Array.fromAsync(w.store.list({ prefix: [] })), url = await analystOf(rows);
  const events = (await listAll(site, "/v1/events")).map((event) => {
    const status = overallStatus(event.delivery.endpoints.filter(({ status }: Json) => status !== "waiting"));
    return { ...event, status: status === "none" ? null : status };
  });
  await assertView(url, "events", events);
  const attempts: Json[] = [];
  for (
    const id of new Set(rows.filter(({ key }) => key[0] === "attempt").map(({ key }) => key[1] as string))
  ) {
    attempts.push(...await listAll(site, `/v1/webhooks/${id}/deliveries`));
  }
  await assertView(url, "attempts", attempts);
  return new Set(events.map(({ status }) => status));
}

for (const release of RELEASES) {
  test(`the views agree with the API on the rows of release ${release}`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      await compareWithApi(w, await siteOf(w, await w.isolate()));
    }));
}

test("the views agree with the API on large events, late attempts and each status", () =>
  world(async (w) => {
    const site = await siteOf(w);
    const send = async (name: string, status: number, change?: object): Promise<string> => {
      const tenant = await w.tenant(), url = `https://${name}.example.com/`;
      const path = `/v1/webhooks/${(await w.endpoint(tenant, url)).id}`;
      w.net.at(url, status);
      if (change) await w.done(site.ok("PATCH", path, change));
      await w.done(
        w.append(tenant, [10, 2_000, 90_000].map((size) => ({ data: { text: "x".repeat(size) } }))),
      );
      const emitted = {
        type: "order.paid",
        data: {},
        id: w.first.ids.next("event"),
        event_id: "paid" as GivenId,
      };
      await w.done(
        w.first.system.owners.run({ kind: "custom", tenant: tenant.id, id: "" }, (tx) => tx.append(emitted)),
      );
      return path;
    };
    const late = await send("late", 204, { paused: true });
    await w.advance(10_000);
    await w.done(site.ok("PATCH", late, { paused: false }));
    await w.done(site.ok("DELETE", await send("deleted", 200)));
    await w.done(site.ok("POST", `${await send("cancelled", 500)}/cancellations`, {}));
    await w.done(site.ok("PATCH", await send("failed", 500), { enabled: false }));
    await send("missed", 200, { enabled: false });
    await send("retrying", 500);
    await w.advance(2_000);
    assert.deepEqual(
      await compareWithApi(w, site),
      new Set([null, "succeeded", "cancelled", "failed", "missed", "retrying"]),
    );
  }));

test("the views have one row for an event with headers and older forms, also once it is erased", () =>
  world(async (w) => {
    const site = await siteOf(w), tenant = await w.tenant();
    await w.endpoint(tenant, "https://old.example.com/");
    await site.ok("PUT", "/v1/event-types/order.paid", {});
    await site.ok("PUT", "/v1/payload-versions", { versions: ["old", "new"] });
    await w.endpoint(tenant, "https://new.example.com/");
    for (const [i, size] of [1, 1, 2_000, 90_000, 90_000].entries()) {
      const extras = { headers: { "X-Shop": "7" }, versions: { old: "x".repeat(size) } };
      if (i % 3 === 0) Object.assign(extras, { priority: "low", channels: ["eu"] });
      const { event } = await site.ok("POST", "/v1/events", {
        tenant: tenant.id,
        type: "order.paid",
        data: {},
        ...extras,
      });
      await w.advance(2_000);
      if (i % 2) await w.done(site.ok("DELETE", `/v1/events/${event.id}/payload`));
    }
    assert.deepEqual(await compareWithApi(w, site), new Set(["succeeded"]));
  }));

const text = fc.string({
  unit: fc.constantFrom("a", "é", "→", "😀", "\\", "u0000", '"', "\0", "\ud800"),
  maxLength: 90,
  size: "max",
});
const storable = (value: unknown): Json =>
  JSON.parse(
    JSON.stringify(value),
    (_, one) => typeof one === "string" ? one.toWellFormed().replaceAll("\0", "\ufffd") : one,
  );

test("the view of events reads any header, as bytes and as the object of release 0.1.0", async () => {
  const headers = fc.record({
    owner: text,
    seq: fc.option(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER })),
    identity: fc.constantFrom(null, `idn_${"3".repeat(26)}`, "odd"),
    at: fc.integer({ min: 0, max: 2 * START }),
    body: fc.constantFrom(null, 3, new Uint8Array(9_000)),
  });
  const rows = (await fc.sample(headers, { seed: 1, numRuns: 200 })).map((header, i) => {
    const key = keyAt(START + i),
      row = { ...EVENT, ...header, ...i % 4 === 0 && { channels: ["eu", "us"] } } as EventRow;
    const shown = {
      ...showEventRow(key, { ...row, erased: row.body === null, chunks: 0 }, new Map()),
      status: null,
    };
    return { key: eventKeys.event(key), value: encodeEventRow(key, row), shown };
  });
  const url = await analystOf(rows);
  await assertView(url, "events", storable(rows.map(({ shown }) => shown)));
  const attempt = {
    cause: undefined,
    exchange: { failed: [{ ms: -1.5 }, true], none: {} },
    ids: Array(2).fill("a"),
    n: -7,
  };
  const decoded = await psql(
    url,
    `select pylota_store.decode_value('\\x${encodeValue(attempt).toString("hex")}')`,
  );
  assert.deepEqual(JSON.parse(decoded), { ...attempt, cause: null });
});

/** An event and its attempt for each minute. */
const history = (hours: number): Parameters<typeof setAll>[1] =>
  Array.from({ length: hours * 60 }, (_, i) => START + i * MINUTE_MS).flatMap((at) => [
    { key: eventKeys.event(keyAt(at)), value: encodeEventRow(keyAt(at), { ...EVENT, at } as EventRow) },
    {
      key: attemptKeys.attemptsAt(ENDPOINT as never, `dlv_${keyAt(at)}`),
      value: { tenant_id: TENANT, created_at: at },
    },
  ]);

test("a condition on the hour reads only that hour's rows", async () => {
  const url = await analystOf(history(50));
  assert.equal(await psql(url, EXAMPLES!), `${TENANT}||order.paid|1440`);
  for (const view of ["events", "attempts"]) {
    const [found, read] = (await psql(
      url,
      `begin; select count(v) from pylota_store.${view} v where hour = to_timestamp(${
        (START + 7 * HOUR_MS) / 1_000
      });
      select seq_tup_read + idx_tup_fetch from pg_stat_xact_user_tables where relname = 'rows'`,
    )).split("\n").map(Number);
    assert.equal(found, 60);
    assert.ok(read! < 100, `${view}: ${read} rows were read`);
  }
});

test("the views have the application's id of a tenant, also after an upgrade, with the same grants", async () => {
  const server = await sharedPostgres(), owner = server.url();
  const tenant = { key: ["tenant", TENANT], value: { external_id: "customer_42" } };
  const url = await analystOf([...history(1), tenant], server);
  const earlier = VIEWS.replaceAll(/h\.hour,[^]*?as tenant_external_id/g, "h.hour");
  await psql(
    owner,
    `drop view pylota_store.events, pylota_store.attempts; ${earlier} update pylota_store.release set revision = 3;
    grant select on pylota_store.events, pylota_store.attempts to analyst`,
  );
  const count = (view: string) =>
    psql(url, `select count(*) from pylota_store.${view} where tenant_external_id = 'customer_42'`);
  await assert.rejects(count("events"), /does not exist/);
  using _ = await open(owner);
  assert.deepEqual([await count("events"), await count("attempts")], ["60", "60"]);
});

test("an upgrade replaces the decoder of 0.12.0, which knows no source", async () => {
  const server = await sharedPostgres(), owner = server.url();
  await analystOf(history(1), server);
  const definition = () => psql(owner, "select pg_get_functiondef('pylota_store.decode_event'::regproc)");
  const current = await definition();
  await psql(owner, `${current.replace(", source}", "}")}; update pylota_store.release set revision = 2`);
  assert.notEqual(await definition(), current);
  using _ = await open(owner);
  assert.equal(await definition(), current);
});

test("the role of the views reads no table, writes nothing, and sees no deleted tenant's events", async () => {
  const url = await analystOf([...history(1), { key: deletionKeys.deletion(TENANT as never), value: {} }]);
  assert.equal(
    await psql(
      url,
      "select id from pylota_store.events",
    ),
    "",
  );
  for (
    const sql of ["table pylota_store.rows", "table pylota_store.queue", "select pylota_store.move_queue(1)"]
  ) {
    await assert.rejects(psql(url, sql), /permission denied/);
  }
  await assert.rejects(psql(url, "delete from pylota_store.events"), /cannot delete from view/);
});
