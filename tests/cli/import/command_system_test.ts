/** `pylota-webhooks import svix` as a process, into a real service. */
import assert from "node:assert/strict";
import { Svix, Webhook } from "svix-1.99";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { eventually } from "../../support/within.ts";
import { json, pmail } from "../support.ts";
import { MockSvix, secretOf, TOKEN } from "./mock_svix.ts";

Deno.test("pmail import svix: an old receiver verifies what the SDK sends to the old application id", async () => {
  const received: { body: string; headers: Record<string, string> }[] = [];
  await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    received.push({ body: await request.text(), headers: Object.fromEntries(request.headers) });
    return new Response(null, { status: 204 });
  });
  const target = `127.0.0.1:${receiver.addr.port}`;
  await using svix = new MockSvix();
  const app = svix.app("acme"), secret = secretOf("o");
  svix.type("order.paid");
  svix.endpoint(app, { url: `http://${target}/in` }, { secret, headers: { "X-Region": "eu" } });

  await using place = await makePlace({ PM_ALLOWED_TARGETS: target });
  const serverUrl = `http://127.0.0.1:${place.env.PM_PORT}`;
  const env = { PYLOTA_URL: serverUrl, PYLOTA_KEY: FIRST_KEY, PYLOTA_SVIX_TOKEN: TOKEN };
  const args = ["import", "svix", "--url", `${svix.url}/`, "--token-env", "PYLOTA_SVIX_TOKEN"];
  await using _service = await startService({ ...place.env, PM_SVIX_API: "on" });
  const first = await pmail(env, ...args);
  assert.equal(first.code, 0, first.stderr);
  assert.match(first.stdout, /Endpoints: 1 created/);
  assert.match(first.stderr, /Applications: 1 of 1/);

  // A changed policy is an event of the service, which the receiver must not get.
  app.row.throttleRate = 50;
  const refused = svix.endpoint(app, { url: "http://hooks.example.com/in" });
  const { problems, endpoints } = await json(env, args, 1);
  assert.deepEqual([problems.length, problems[0].endpoint, endpoints.unchanged], [1, refused.row.id, 1]);

  const payload = { total: 42 };
  const { id } = await new Svix(FIRST_KEY, { serverUrl }).message.create(app.row.id, {
    eventType: "order.paid",
    payload,
  });
  await eventually("the delivery", () => received.some(({ headers }) => headers["svix-id"] === id));
  assert.deepEqual(received.map(({ body }) => body), [JSON.stringify(payload)]);
  const { body, headers } = received[0]!;
  new Webhook(secret).verify(
    body,
    Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith("svix-"))),
  );
  assert.equal(headers["x-region"], "eu");
});

Deno.test("pmail import svix: a dry run waits at the service's rate limit, and says what to raise", async () => {
  await using svix = new MockSvix();
  await using service = new MockSvix();
  svix.app("acme");
  const headers = { "request-id": "req_1", "retry-after": "1" };
  service.intercept = () =>
    service.requests.length === 2 // the first one asks for /health
      ? Response.json({ error: { code: "rate_limited" } }, { status: 429, headers })
      : Response.json({ data: [], next_cursor: null }, { headers });
  const env = { PYLOTA_URL: service.url, PYLOTA_KEY: TOKEN };
  const { code, stdout, stderr } = await pmail(
    env,
    "import",
    "svix",
    "--url",
    svix.url,
    "--token",
    TOKEN,
    "--dry-run",
  );
  assert.equal(code, 0, stderr);
  assert.match(stderr, /Waiting 1 s.*PM_REQUESTS_PER_MINUTE/);
  assert.match(stdout, /Applications: 1 to create[^]*nothing was changed/);
});
