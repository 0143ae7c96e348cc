/** The JavaScript client against the real API. What fails is the network between them. */
import assert from "node:assert/strict";
import { BatchError, Pylota, PylotaError } from "../../../clients/js/index.js";
import { ratesOf } from "../../../lib/settings/rates.ts";
import { type Api, withApi } from "../../routes/api/support.ts";
import { eventually } from "../../support/within.ts";

const URL = "http://api.pylota.dev";

/** The results of a batch that must have a rejected event. */
async function resultsOf(sending: Promise<unknown>): Promise<BatchError["results"]> {
  const error = await sending.catch((error) => error);
  assert.ok(error instanceof BatchError && error instanceof PylotaError, "the batch did not throw");
  return error.results;
}

/** What happens to a request on its way, or to its answer. */
type Fault = "no connection" | "answer lost" | "busy" | null;

/** A client whose first requests meet these faults. Every request is noted. */
async function client(api: Api, faults: Fault[] = [], retries = 4) {
  const requests: Request[] = [];
  const fetch = async (url: unknown, init?: RequestInit): Promise<Response> => {
    const request = new Request(url as string, init), fault = faults.shift() ?? null;
    requests.push(request.clone());
    if (fault === "no connection") throw new TypeError("fetch failed");
    if (fault === "busy") return new Response("busy", { status: 503, headers: { "retry-after": "0" } });
    const answer = await api.fetch(request);
    if (fault === "answer lost") throw new TypeError("fetch failed");
    return answer;
  };
  return { hooks: new Pylota((await api.key()).secret, { url: URL, fetch, retries }), requests };
}

Deno.test(
  "client: a POST whose answer is lost is made again, and the service acts once",
  withApi(async (api) => {
    const { hooks, requests } = await client(api, ["answer lost", "no connection", "busy"]);
    const made = await hooks.tenants.create({ slug: "acme", name: "Acme" });
    assert.equal(requests.length, 4);
    assert.equal(new Set(requests.map(({ headers }) => headers.get("idempotency-key"))).size, 1);
    assert.deepEqual((await hooks.tenants.list()).data.map(({ id }) => id), [made.id]);
    await hooks.tenants.create({ slug: "other", name: "Other" });
    await hooks.tenants.create({ slug: "third", name: "Third" }, { idempotencyKey: "mine" });
    const [first, other, third] = [0, -2, -1].map((at) => requests.at(at)!.headers.get("idempotency-key"));
    assert.notEqual(first, other);
    assert.equal(third, "mine");
  }),
);

Deno.test(
  "client: a generated idempotency key is a UUIDv7 with the time of the call",
  withApi(async (api) => {
    const { hooks, requests } = await client(api, []), before = Date.now();
    await hooks.tenants.create({ slug: "acme", name: "Acme" });
    const key = requests[0]!.headers.get("idempotency-key")!;
    assert.match(key, /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    const time = parseInt(key.replace("-", "").slice(0, 12), 16);
    assert.ok(before <= time && time <= Date.now(), key);
  }),
);

Deno.test(
  "client: a portal link has its expiry, and its url also after a lost response",
  withApi(async (api) => {
    const { hooks } = await client(api, ["answer lost"]);
    const { url, mode, expires_at } = await hooks.portal("customer_42", { expires_in_minutes: 2 });
    assert.deepEqual([typeof url, mode, Date.parse(expires_at) - api.now], ["string", "manage", 120_000]);
  }),
);

Deno.test("client: a test delivery that is still running is waited for beyond the retries", async () => {
  let requests = 0;
  const fetch = async (): Promise<Response> =>
    ++requests <= 2
      ? Response.json({ error: { code: "request_in_progress", message: "Running.", fix: "Wait." } }, {
        status: 409,
      })
      : Response.json({ status: "succeeded" }, { headers: { "request-id": "req_1" } });
  const hooks = new Pylota("pmk_test", { url: URL, fetch, retries: 1 });
  assert.equal((await hooks.webhooks.test("whk_1")).status, "succeeded");
});

Deno.test(
  "client: a DELETE whose answer is lost has succeeded",
  withApi(async (api) => {
    const { hooks, requests } = await client(api);
    await hooks.tenants.put("customer_42", { name: "Acme" });
    const { id } = await hooks.webhooks.create("customer_42", {
      url: "https://hooks.example.com/in",
      events: ["*"],
    });
    const failing = await client(api, ["answer lost"]);
    await failing.hooks.webhooks.delete(id);
    assert.deepEqual((await hooks.webhooks.list("customer_42")).data, []);
    await assert.rejects(hooks.webhooks.delete(id), { code: "webhook_not_found" }, "the first attempt tells");
    assert.ok(requests.length > 0);
  }),
);

Deno.test(
  "client: a refusal comes at once, with code, fix, request and details",
  withApi(async (api) => {
    const { hooks, requests } = await client(api);
    await assert.rejects(hooks.tenants.create({ slug: "No!", name: "Acme" }), (error) => {
      assert.ok(error instanceof PylotaError);
      assert.deepEqual([error.code, error.status, error.retryable], ["invalid_request", 400, false]);
      assert.match(error.message, /slug: must be .*\. Correct the listed fields/);
      assert.match(error.requestId!, /^req_/);
      assert.match(JSON.stringify(error.details), /"path":"slug"/);
      return true;
    });
    assert.equal(requests.length, 1);
  }),
);

Deno.test(
  "client: an option of a wrong name is refused, not left out",
  withApi(async (api) => {
    const { hooks } = await client(api);
    await hooks.eventTypes.put("order.paid", { description: "Paid.", schema: {}, example: 1 });
    const options = { eventId: "paid-1" } as { event_id?: string };
    await assert.rejects(hooks.send("customer_42", "order.paid", 1, options), /eventId/);
    const event = { tenant: "customer_42", type: "order.paid", data: 1, ...options };
    const [answer] = await resultsOf(hooks.sendBatch([event]));
    assert.match("error" in answer! ? answer.error.message : "accepted", /eventId/);
  }),
);

Deno.test(
  "client: a list is one page when awaited, and every item when iterated over",
  withApi(async (api) => {
    const { hooks } = await client(api);
    for (let i = 0; i < 5; i++) await hooks.tenants.put(`customer_${i}`, { name: `Customer ${i}` });
    const page = await hooks.tenants.list({ limit: 2 });
    assert.deepEqual(page.data.map(({ name }) => name), ["Customer 4", "Customer 3"]);
    const names: string[] = [];
    for await (const { name } of hooks.tenants.list({ limit: 2 })) names.push(name);
    assert.deepEqual(names, [4, 3, 2, 1, 0].map((i) => `Customer ${i}`));
    const rest: string[] = [];
    for await (const { name } of hooks.tenants.list({ cursor: page.next_cursor! })) rest.push(name);
    assert.deepEqual(rest, names.slice(2));
    const filter = { limit: "2", cursor: page.next_cursor! };
    for (const query of [new URLSearchParams(filter), new Map(Object.entries(filter))]) {
      assert.deepEqual(
        (await hooks.tenants.list(query as never)).data.map(({ name }) => name),
        rest.slice(0, 2),
      );
    }
  }),
);

Deno.test(
  "client: a batch of any size goes out in requests that the service takes, and each event has its answer",
  withApi(async (api) => {
    const { hooks, requests } = await client(api, [null, null, null, "no connection"], 0);
    await hooks.tenants.put("customer_42", { name: "Acme" });
    await hooks.eventTypes.put("order.paid", { description: "Paid.", schema: {}, example: 1 });
    const event = (text: string) => ({ tenant: "customer_42", type: "order.paid", data: text });
    const large = Array.from({ length: 5 }, (_, i) => event(String(i).repeat(400_000)));
    const answers = await resultsOf(hooks.sendBatch([{ ...event("?"), type: "order.unknown" }, ...large]));
    assert.equal(requests.length, 4, "two of 400 KB in each, and the second one got lost");
    assert.deepEqual(answers.map((answer) => "error" in answer ? answer.error.code : "accepted"), [
      "invalid_request",
      "accepted",
      "accepted",
      "unreachable",
      "unreachable",
      "unreachable",
    ]);
    assert.deepEqual(await hooks.sendBatch([]), []);
    const small = Array.from({ length: 1_001 }, () => event("x"));
    assert.equal((await hooks.sendBatch(small)).filter((answer) => "event" in answer).length, 1_001);
    assert.equal(requests.length, 6);
    const [half] = await hooks.sendBatch([event("🎉".slice(0, 1))]);
    assert.ok("event" in half!, "half an emoji refuses no batch");
  }),
);

Deno.test(
  "client: an event that cannot be sent gets its error, and the others of the batch go out",
  withApi(async (api) => {
    const { hooks } = await client(api);
    await hooks.eventTypes.put("order.paid", { description: "Paid.", schema: {}, example: 1 });
    const event = (data: unknown) => ({ tenant: "customer_42", type: "order.paid", owner: "o", data });
    const data = ["x".repeat(2_000_000), 1, NaN, undefined, 1n, 2];
    const answers = await resultsOf(hooks.sendBatch([...data.map(event), null as never, event(3)]));
    const bad = "invalid_request";
    assert.deepEqual(
      answers.map((one) => "error" in one ? one.error.code : one.event.sequence),
      ["payload_too_large", 1, bad, bad, bad, 2, bad, 3],
    );
  }),
);

Deno.test(
  "client: a batch of 1,000 owners whose response is lost is written once, and sendBatch has every result",
  withApi(async (api) => {
    const { hooks, requests } = await client(api, [null, "answer lost"]);
    await hooks.eventTypes.put("order.paid", { description: "Paid.", schema: {}, example: 1 });
    const answers = await hooks.sendBatch(
      Array.from({ length: 1_000 }, (_, n) => ({ tenant: "c", type: "order.paid", owner: `o${n}`, data: n })),
    );
    assert.equal(requests.length, 3);
    assert.equal(answers.filter((one) => "event" in one && one.event.sequence === 1).length, 1_000);
  }),
);

Deno.test(
  "client: events of a batch that come too fast for their tenant go again when it is time",
  withApi(async (api) => {
    const { hooks, requests } = await client(api);
    await hooks.eventTypes.put("order.paid", { description: "Paid.", schema: {}, example: 1 });
    const events = Array.from({ length: 15 }, (_, n) => ({
      tenant: n % 2 ? "fast" : "calm",
      type: "order.paid",
      data: n,
      owner: "o",
    }));
    await hooks.sendBatch(Array.from({ length: 11 }, () => ({ ...events[1]!, owner: "before" })));
    const sending = hooks.sendBatch(events);
    const isBatch = (line: string) => line.includes("/v1/events/batch");
    await eventually("the first answer is there", () => api.lines.filter(isBatch).length >= 2);
    api.now += 60_000;
    const numbers = (await sending).map((one) => "event" in one ? one.event.sequence : one.error.code);
    assert.deepEqual(numbers, events.map((_, n) => Math.floor(n / 2) + 1));
    assert.equal((await requests.at(-1)!.json()).events.length, 7, "only those");
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 1 }) }),
);

Deno.test(
  "client: what a route takes in its query is sent, also where no list is answered",
  withApi(async (api) => {
    const { hooks, requests } = await client(api);
    const { id } = await hooks.tenants.put("customer_42", { name: "Acme" });
    const { domain } = await hooks.mail.domains.create(id, { name: "acme.example" });
    await hooks.mail.domains.delete(domain.id, { reason: "evicted" });
    assert.match(requests.at(-1)!.url, /\?reason=evicted$/);
  }),
);

Deno.test("client: what nobody answers names the address and the reason", async () => {
  const hooks = new Pylota("pmk_test_x", { url: "http://127.0.0.1:1/", retries: 0 });
  await assert.rejects(hooks.tenants.get("customer_42"), (error) => {
    assert.ok(error instanceof PylotaError);
    assert.deepEqual([error.code, error.retryable], ["unreachable", true]);
    assert.match(error.message, /^Cannot reach http:\/\/127\.0\.0\.1:1: .+ Check the url/);
    return true;
  });
});

Deno.test("client: an attempt ends at its time-out, and a call at its own", async () => {
  using silent = Deno.listen({ port: 0, hostname: "127.0.0.1" }); // takes connections and says nothing
  const url = `http://127.0.0.1:${silent.addr.port}`;
  let attempts = 0;
  const counted: typeof fetch = (...given) => (attempts++, fetch(...given));
  const hooks = new Pylota("pmk_test_x", { url, timeoutMs: 100, totalMs: 200, fetch: counted });
  await assert.rejects(hooks.tenants.get("customer_42"), /no response within 0\.1 s/);
  assert.equal(attempts, 1, "a second one would end too late");
});

Deno.test("client: a success without the service's request id is no answer", async () => {
  const foreign = [[200, null], [204, null], [200, '{"status":"ok"}', "9f2c"], [200, '{"data":[]}']] as const;
  for (const [status, body, id] of foreign) {
    const fetch = async () => new Response(body, { status, headers: id ? { "request-id": id } : {} });
    const hooks = new Pylota("pmk_test_x", { url: URL, fetch });
    const calls = [
      () => hooks.send("a", "b.c", {}),
      () => hooks.sendBatch([{ type: "b.c", data: {} }]),
      () => hooks.webhooks.delete("whk_1"),
      () => hooks.portal("a"),
      async () => await hooks.tenants.list(),
    ];
    for (const call of calls) await assert.rejects(call, { code: "unexpected_answer", status }, String(call));
  }
  const statuses = [502, 404], fetch = async () => new Response("", { status: statuses.shift()! });
  const deleting = new Pylota("pmk_test_x", { url: URL, fetch }).webhooks.delete("whk_1");
  await assert.rejects(deleting, { code: "unexpected_answer" }, "a proxy's 404 is no sign of a deletion");
});

Deno.test(
  "client: a secret whose only response is lost is an error that names the endpoint",
  withApi(async (api) => {
    const { hooks } = await client(api, [null, "answer lost"]);
    await hooks.tenants.put("a", { name: "Acme" });
    const error = await hooks.webhooks.create("a", { url: "https://hooks.example.com/in", events: ["*"] })
      .catch((error) => error);
    const { data: [endpoint] } = await hooks.webhooks.list("a");
    assert.deepEqual([error.code, error.retryable, error.details.result.id], [
      "secret_lost",
      false,
      endpoint!.id,
    ]);
  }),
);

Deno.test(
  "client: a batch with a rejected event throws with all results, and is retryable only if no event was accepted",
  withApi(async (api) => {
    const { hooks } = await client(api), good = { tenant: "a", type: "order.paid", data: 1 };
    await hooks.eventTypes.put("order.paid", {});
    const events = [good, { ...good, type: "order.payed" }];
    for (const send of [() => hooks.sendBatch(events), () => hooks.events.createBatch({ events })]) {
      const message = /^Cannot send 1 of 2 events. The first is at index 1: .*order\.payed/;
      await assert.rejects(send, { name: "BatchError", code: "events_rejected", message, retryable: false });
      assert.deepEqual((await resultsOf(send())).map((one) => "error" in one), [false, true]);
    }
    const fetch = (url: unknown, init?: RequestInit) => api.fetch(new Request(url as string, init));
    const hasty = new Pylota((await api.key()).secret, { url: URL, fetch, totalMs: 900, retries: 0 });
    const flood = Array.from({ length: 30 }, () => good),
      limited = (await resultsOf(hasty.sendBatch(flood))).at(-1)!;
    assert.equal("error" in limited && limited.error.code, "rate_limited");
    const error = { message: "Too fast.", fix: "Wait.", retryable: true }, accepted = {};
    // deno-lint-ignore no-explicit-any
    const retryable = (...results: object[]) => new (BatchError as any)(results).retryable;
    assert.deepEqual([retryable({ error }, { error }), retryable(accepted, { error })], [true, false]);
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 1 }) }),
);

Deno.test("client: a page of another server is no answer, and a redirect names where to go", async () => {
  const answers = [
    () => new Response("<h1>Welcome</h1>"),
    () => new Response(null, { status: 301, headers: { location: "https://elsewhere.example/" } }),
  ];
  const fetch = () => Promise.resolve(answers.shift()!());
  const hooks = new Pylota("pmk_test_x", { url: URL, fetch });
  await assert.rejects(hooks.tenants.get("a"), /status 200, and not in the API's format/);
  await assert.rejects(
    hooks.tenants.get("a"),
    /leads to https:\/\/elsewhere\.example\/: use that as the url/,
  );
});

Deno.test("client: what cannot be sent is refused in plain words, before any request", async () => {
  const key = "pmk_test_x", make = (key?: string, url?: string) => () => new Pylota(key, { url });
  for (const missing of [undefined, ""]) {
    // A build loads the module without its variables, so only a call may fail.
    await assert.rejects(make(missing, missing)().portal("a"), /without an API key .* environment variable/);
    await assert.rejects(make(key, missing)().sendBatch([{ type: "a", data: 1 }]), /without its URL/);
  }
  assert.throws(make({ key } as never), /Pass the key .* before the options/);
  assert.throws(make(key, "hooks.example.com"), /the url is not one. It begins with https/);
  assert.throws(make(key, "localhost:8000"), /does not begin with https/);
  const hooks = new Pylota(key, { url: URL, fetch: () => assert.fail("a request") });
  const cycle: Record<string, unknown> = {};
  cycle.self = cycle;
  const cases: [unknown, RegExp][] = [
    [undefined, /its data is undefined/],
    [{ amount: NaN }, /amount is NaN/],
    [{ amount: 1n }, /amount is a bigint. Send it as text/],
    [cycle, /Cannot write this as JSON: .*circular/],
  ];
  for (const [data, message] of cases) {
    await assert.rejects(hooks.send("customer_42", "order.paid", data), message);
  }
  // deno-lint-ignore no-explicit-any
  await assert.rejects(hooks.tenants.get(undefined as any), /an id in it is missing/);
  const named = hooks.send("customer_42", "order.paid", {}, { idempotencyKey: "order\n1" });
  await assert.rejects(named, TypeError);
  for (const id of [".", ".."]) {
    await assert.rejects(async () => await hooks.webhooks.list(id), /is not an id/, "it would list all");
  }
  assert.throws(make("https://hooks.example.com", key), (error: Error) => !error.message.includes(key));
});

Deno.test(
  "client: ids may be integers, filters dates and booleans, and what would match nothing is refused",
  withApi(async (api) => {
    const { hooks } = await client(api);
    await hooks.eventTypes.put("order.paid", {});
    const { event } = await hooks.send(42, "order.paid", { owner: 1 }, {
      owner: 7n,
      event_id: 0,
      channels: [5],
    });
    assert.equal(event.event_id, "0");
    assert.deepEqual((await hooks.events.get(event.id)).data, { owner: 1 });
    assert.equal((await hooks.events.list(42n, { since: new Date(0), channel: 5 })).data[0]!.id, event.id);
    await hooks.eventTypes.list({ include_archived: true });
    await assert.rejects(hooks.portal(2 ** 53), /safe integer/);
    for (const query of [{ since: new Date(NaN) }, { type: ["a", "b"] }, { owner_id: {} }]) {
      const message = new RegExp(`Cannot send ${Object.keys(query)}`);
      await assert.rejects(async () => await hooks.events.list(42, query as never), message);
    }
  }),
);
