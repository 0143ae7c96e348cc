/**
 * `deno task bench troubles [--tenants N] [--failing N]`: the SQL statements that the views of troubled endpoints take on
 * PostgreSQL, and whether their totals are exact. The receivers are closed ports, and each has six events.
 * Their probes are off, because those would add about 50 statements a second to every figure.
 *
 * Each view is read on the instance that made the attempts, and as the first request of a new instance. The counts
 * include whatever the instance does meanwhile. Exits with 1 if a total is wrong or a view takes too many statements.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { mintKey } from "../lib/api_key_text.ts";
import { MINUTE_MS, SECOND_MS } from "../lib/limits.ts";
import { realRandom } from "../lib/runtime/ports.ts";
import { Visitor } from "../tests/routes/console/support.ts";
import { type Call, expecting, makeApi } from "../tests/e2e/process/support/api.ts";
import { freePort } from "../tests/support/free_port.ts";
import { stop } from "./children.ts";
import { createDatabase } from "./databases.ts";
import { readStatements, resetStatements, startPostgres } from "./fleet/service/statements.ts";
import { inFolder } from "./folder.ts";
import { NO_LIMITS } from "./http/session.ts";
import { inParallel } from "./payload.ts";
import { table } from "./report.ts";
import { serve } from "./serve.ts";
import { denoSide } from "./sides.ts";

const MAX_STATEMENTS = 100, EVENTS = 6, CALLERS = 16;
/** Each host is an incident, so the dashboard's page is full. */
const HOSTS = 40;
const SEEDING_DEADLINE_MS = 10 * MINUTE_MS, SCRAPE_INTERVAL_MS = 15 * SECOND_MS;
const FAILING_LIST = "/v1/webhooks?include_tenants=true&failing=true&limit=100";

const { values: flags } = parseArgs({
  options: { tenants: { type: "string", default: "10000" }, failing: { type: "string", default: "1600" } },
});
const tenants = Number(flags.tenants), failing = Number(flags.failing);
assert.ok(failing >= 1 && tenants >= failing, "--failing must be a number from 1 to --tenants");
const key = mintKey("test", realRandom).text;
const hosts = Array.from({ length: HOSTS }, () => `127.0.0.1:${freePort()}`);

interface Instance extends AsyncDisposable {
  call: Call;
  visitor: Visitor;
}

async function start(store: string, env: Record<string, string> = {}): Promise<Instance> {
  const settings = {
    ...NO_LIMITS,
    ...env,
    PM_FIRST_KEY: key,
    PM_ALLOWED_TARGETS: hosts.join(),
    PM_UNKNOWN_TYPES: "register",
  };
  const { child, port } = await serve(denoSide(), { file: store, origin: `http://${hosts[0]}` }, settings);
  return {
    call: makeApi(port, key),
    visitor: new Visitor(
      { fetch: (request) => fetch(request, { redirect: "manual" }) },
      `http://127.0.0.1:${port}`,
    ),
    [Symbol.asyncDispose]: async () => void await stop(child, "SIGKILL"),
  };
}

async function seed({ call }: Instance): Promise<void> {
  await inParallel(tenants, CALLERS, async (i) => {
    await expecting(201, call("PUT", `/v1/tenants/c${i}`, {}));
    const endpoint = {
      url: `http://${hosts[i % HOSTS]}/${i}`,
      events: ["order.*"],
      retry_schedule: [3_600],
      catch_up: false,
    };
    await expecting(201, call("POST", `/v1/tenants/c${i}/webhooks`, endpoint));
  });
  await inParallel(failing * EVENTS, CALLERS, async (i) => {
    await expecting(
      201,
      call("POST", "/v1/events", { tenant: `c${i % failing}`, type: "order.paid", data: { i } }),
    );
  });
  const deadline = performance.now() + SEEDING_DEADLINE_MS;
  while ((await expecting(200, call("GET", "/v1/status"))).backlog.retrying < failing * EVENTS) {
    assert.ok(performance.now() < deadline, "the events were not attempted in time");
    await sleep(SECOND_MS);
  }
}

const VIEWS: Record<string, (instance: Instance) => Promise<void>> = {
  async status({ call }) {
    const { totals, backlog, complete } = await expecting(200, call("GET", "/v1/status"));
    assert.deepEqual([totals.endpoints.failing, totals.tenants, backlog.retrying, complete], [
      failing,
      failing,
      failing * EVENTS,
      true,
    ]);
  },
  async dashboard({ visitor }) {
    const { text } = await visitor.get("/console/platform");
    assert.ok(
      text.includes(`${(failing * EVENTS).toLocaleString("en-US")} retrying`),
      "the dashboard's total is wrong",
    );
  },
  async "a page of --failing"({ call }) {
    assert.equal((await expecting(200, call("GET", FAILING_LIST))).data.length, Math.min(failing, 100));
  },
};

async function listAll({ call }: Instance): Promise<void> {
  const ids: string[] = [];
  for (let cursor: string | null = ""; cursor !== null;) {
    const page = await expecting(200, call("GET", FAILING_LIST + (cursor && `&cursor=${cursor}`)));
    ids.push(...page.data.map(({ id }: { id: string }) => id));
    cursor = page.next_cursor;
  }
  assert.deepEqual([ids.length, new Set(ids).size], [failing, failing]);
}

async function scrapeForAMinute({ call }: Instance): Promise<void> {
  for (let ms = 0; ms < MINUTE_MS; ms += SCRAPE_INTERVAL_MS) {
    await Promise.all([call("GET", "/metrics"), sleep(SCRAPE_INTERVAL_MS)]);
  }
}

await inFolder(async () => {
  await using server = await startPostgres();
  const store = await createDatabase(server.url()), rows = [["view", "statements", "ms", "limit"]];
  async function measure(name: string, work: () => Promise<void>, most = Infinity): Promise<void> {
    await resetStatements(server.url());
    const began = performance.now();
    await work().catch((error) => {
      if (!(error instanceof assert.AssertionError)) throw error;
      console.log(`missed: ${name}: ${error.message}`);
      Deno.exitCode = 1;
    });
    const ms = Math.round(performance.now() - began);
    const statements = (await readStatements(server.url(), store)).reduce((sum, { calls }) => sum + calls, 0);
    rows.push([
      name,
      `${statements}`,
      `${ms}`,
      most === Infinity ? "" : statements > most ? "missed" : "met",
    ]);
    if (statements > most) Deno.exitCode = 1;
  }
  let cookies: ReadonlyMap<string, string>;
  {
    await using first = await start(store);
    await seed(first);
    await first.visitor.signIn(key);
    cookies = first.visitor.cookies;
    // The search index and the repair follow new events.
    await sleep(MINUTE_MS);
    await measure("a quiet minute with four scrapes", () => scrapeForAMinute(first));
    // The sweep runs at each full minute.
    await sleep((1.5 * MINUTE_MS - Date.now() % MINUTE_MS) % MINUTE_MS);
    for (const [name, view] of Object.entries(VIEWS)) await measure(name, () => view(first), MAX_STATEMENTS);
    await measure("a scrape", async () => void await first.call("GET", "/metrics"));
    await measure("all pages of --failing", () => listAll(first));
  }
  for (const [name, view] of Object.entries(VIEWS)) {
    // Without deliveries, no work of the start is counted, and none fills a cache.
    await using fresh = await start(store, { PM_DELIVERIES: "off" });
    for (const [cookie, value] of cookies) fresh.visitor.cookies.set(cookie, value);
    await sleep(3 * SECOND_MS);
    await measure(`${name}, new instance`, () => view(fresh), MAX_STATEMENTS);
  }
  console.log(table(rows));
});
