/** The commands' API client at a rate limit and with long lists. */
import assert from "node:assert/strict";
import { type Api, openApi } from "../../cli/api.ts";
import { RateLimitWaiter } from "../../cli/rate_limit_waiter.ts";
import { checkRoom, listTypes, putTypes } from "../../cli/types/registry.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { asService, lineWith } from "../support/command_line.ts";

const TYPE = { description: "", schema: {}, example: null };

/** A client of a local server. Its waits are recorded and take no time. */
function serve(
  respond: (url: URL) => Response,
): AsyncDisposable & { api: Api; waits: number[]; notices: string[] } {
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) => asService(respond(new URL(url))),
  );
  const waits: number[] = [], notices: string[] = [], notice = (text: string) => void notices.push(text);
  const timers = { after: (ms: number, run: () => void) => (waits.push(ms), run()) } as unknown as Timers;
  const now = () => waits.reduce((sum, ms) => sum + ms, 0);
  const env = { PYLOTA_URL: `http://127.0.0.1:${server.addr.port}`, PYLOTA_KEY: "pmk_test_x" };
  const api = openApi(lineWith(env, notice), new RateLimitWaiter(notice, { now, timers }));
  return { api, waits, notices, [Symbol.asyncDispose]: () => server.shutdown() };
}

const tooMany = (seconds: number, code = "rate_limited", bucket = "key") =>
  Response.json({ error: { code, message: "Too many.", fix: "Wait.", details: { bucket } } }, {
    status: 429,
    headers: { "retry-after": String(seconds) },
  });

function page({ searchParams }: URL, total: number): Response {
  const from = Number(searchParams.get("cursor")),
    to = Math.min(total, from + Number(searchParams.get("limit")));
  const data = Array.from({ length: to - from }, (_, i) => ({ name: `t${from + i}`, ...TYPE }));
  return Response.json({ data, next_cursor: to < total ? String(to) : null });
}

Deno.test("API client: all types are listed, past 1,000 and through a 429", async () => {
  let requests = 0;
  await using client = serve((url) => ++requests % 10 === 0 ? tooMany(3) : page(url, 2_500));
  assert.equal((await listTypes(client.api, "/v1/event-types")).size, 2_500);
  assert.deepEqual(client.waits, [3_000, 3_000]);
  assert.match(client.notices.join("\n"), /^.*429.* Waiting 3 s.*$/, "said once, not at every wait");
});

Deno.test("API client: a list that its limit cuts off says so", async () => {
  await using client = serve((url) => page(url, 30));
  assert.deepEqual([(await client.api.list("/v1/keys", {}, 30)).length, client.notices], [30, []]);
  assert.equal((await client.api.list("/v1/keys", {}, 29)).length, 29);
  assert.match(client.notices[0]!, /newest 29 .*--limit/);
});

Deno.test("API client: waiting is bounded, and skipped where it cannot help", async () => {
  const cases: [string, () => Response, number[], RegExp][] = [
    ["it never ends", () => tooMany(50), [50, 50], /at most 120 s/],
    ["too long at once", () => tooMany(3_600), [], /at most 120 s/],
    ["a proxy without the header", () => new Response("", { status: 429 }), [1, 1, 2, 4, 8, 16, 32], /429/],
    ["a full store", () => tooMany(1, "storage_full"), [], /Too many\.$/],
    ["a wrong key", () => tooMany(1, "rate_limited", "failed_auth"), [], /Too many\.$/],
  ];
  for (const [why, respond, seconds, message] of cases) {
    await using client = serve(respond);
    await assert.rejects(client.api.call("GET", "/v1/keys"), message, why);
    assert.deepEqual(client.waits, seconds.map((s) => s * 1_000), why);
  }
});

Deno.test("types push: the service's warnings are passed on with the type's name", async () => {
  await using client = serve(() =>
    Response.json({ warnings: [{ path: "schema.typo", message: "is ignored" }] })
  );
  const warnings: unknown[] = [];
  await putTypes(client.api, "/v1/event-types", new Map([["a/b", TYPE]]), (more) => warnings.push(...more));
  assert.deepEqual(warnings, [{ path: "a/b: schema.typo", message: "is ignored" }]);
});

Deno.test("types push: more types than a scope holds are refused before the first is sent", () => {
  const full = new Map(
    Array.from({ length: 999 }, (_, i) => [`t${i}`, { ...TYPE, scope: "tenant" as const }]),
  );
  checkRoom(full, ["t0", "a"]);
  assert.throws(() => checkRoom(full, ["a", "b"]), /would be 1001.*Nothing was changed/);
});

Deno.test("API client: a list's warning is shown once, however often the list is read", async () => {
  const warnings = [{ path: "type", message: "is a wildcard" }];
  await using client = serve(() => Response.json({ data: [], next_cursor: null, warnings }));
  for (let poll = 0; poll < 2; poll++) await client.api.list("/v1/tenants/a/events", {}, 25);
  assert.deepEqual(client.notices, ["warning: type: is a wildcard"]);
});

Deno.test("API client: a wrong key and a wrong scheme name the variable to correct", async () => {
  const error = { code: "unauthenticated", message: "No.", fix: "Send a header." };
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => asService(Response.json({ error }, { status: 401 })),
  );
  for (const [scheme, fix] of [["http", /Set PYLOTA_KEY/], ["https", /PYLOTA_URL with http:/]]) {
    const env = { PYLOTA_URL: `${scheme}://127.0.0.1:${server.addr.port}`, PYLOTA_KEY: "pmk_test_x" };
    await assert.rejects(openApi(lineWith(env, () => {})).call("GET", "/v1/keys"), { fix });
  }
});
