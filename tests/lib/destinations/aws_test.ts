/** What the AWS kinds share, shown on a queue: credentials, changes, other settings, FIFO ids and the clock. */
import assert from "node:assert/strict";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { Json } from "../../routes/api/support.ts";
import { responding } from "./chat/support.ts";
import { refused } from "../../support/network.ts";
import { returning } from "../../actors/delivery/transform/support.ts";
import { jsonError, KEY } from "./kinds/aws.ts";
import sqs, { QUEUE, TOO_LARGE } from "./kinds/sqs.ts";
import { type Site, withEndpoint } from "./support.ts";

const { destination } = sqs.given, events = ["*"];
const test = (name: string, settings: Json, body: (site: Site) => Promise<void>) =>
  Deno.test(`aws: ${name}`, withEndpoint(sqs, settings, body));
const FIFO = { destination: { ...destination, queue_url: `${QUEUE}.fifo` }, retry_schedule: [1] };
const ELSEWHERE = { destination: { ...destination, endpoint_url: "https://queues.example.com" } };
const OTHER_KEY = { access_key_id: "AKIAOTHER01234567890", secret_access_key: "another-secret" };
const SKEWED = responding(
  400,
  jsonError("InvalidSignatureException", "Signature expired: 20261002T081502Z is now earlier"),
);

test("an endpoint has a url or a destination, and each slip is named", {}, async ({ list, refusal }) => {
  const table: [body: Json, error: RegExp][] = [
    [{}, /^url is required/],
    [{ url: "https://a.example.com/", destination }, /^url must be left out/],
    [{ destination: { ...destination, kind: "kafka" } }, /^destination.kind .*sqs/],
    [{ destination: { ...destination, topic: "a" } }, /^destination.topic /],
    [
      { destination: { kind: "sqs", queue_url: QUEUE } },
      /^destination.access_key_id .*\ndestination.secret_access_key /,
    ],
    [
      { destination: { ...destination, secret_access_key: "***" } },
      /^destination.secret_access_key is \*\*\*/,
    ],
    [{ destination: { ...destination, secret_access_key: KEY.access_key_id } }, /is the id of an access key/],
    [{ destination: { ...destination, access_key_id: "a\r\nb: c" } }, /^destination.access_key_id /],
    [{ destination: { ...destination, session_token: null } }, /^destination.session_token is required/],
    [
      { destination: { ...destination, endpoint_url: "http://queues.example.com" } },
      /^destination.endpoint_url must use https/,
    ],
    [{ destination, integration: "slack" }, /^integration /],
    [{ destination, auth: { type: "bearer", token: "a" } }, /^auth .*Amazon SQS/],
    [{ destination, success_statuses: [400] }, /^success_statuses /],
    [{ destination, delivery_control: true }, /^delivery_control /],
    [{ destination, require_verification: true }, /^require_verification /],
    [{ destination, headers: { a: "1", b: "1", c: "1" }, svix_headers: true }, /^headers .*5/],
  ];
  for (const [body, error] of table) assert.match(await refusal("POST", list, { events, ...body }), error);
});

test("a change keeps what it leaves out, and credentials go to no other host", {}, async (site) => {
  const { call, path, refusal, w } = site,
    change = (fields: Json) => ({ destination: { kind: "sqs", ...fields } });
  const signedBy = async () => {
    await call("POST", `${path}/test`);
    const { headers } = w.net.received.at(-1)!;
    return [/Credential=(\w+)/.exec(headers["authorization"]!)![1], headers["x-amz-security-token"]];
  };
  assert.equal((await call("PATCH", path, change({ queue_url: QUEUE }))).url, QUEUE);
  assert.deepEqual(await signedBy(), [KEY.access_key_id, KEY.session_token]);
  await call("PATCH", path, change({ queue_url: `${QUEUE}-2`, ...KEY }));
  assert.equal((await call("PATCH", path, change(OTHER_KEY))).url, `${QUEUE}-2`);
  assert.deepEqual(await signedBy(), [OTHER_KEY.access_key_id, undefined]);

  const moved = { endpoint_url: "https://queues.example.com" };
  assert.match(await refusal("PATCH", path, change(moved)), /^destination.access_key_id must be given again/);
  assert.match(
    await refusal("PATCH", path, change({ secret_access_key: "a" })),
    /^destination.access_key_id /,
  );
  assert.match(await refusal("PATCH", path, { url: "https://a.example.com/" }), /^url .*destination/);
  assert.match(await refusal("PATCH", path, { success_statuses: [400] }), /^success_statuses /);
  await call("PATCH", path, change({ ...moved, ...OTHER_KEY }));
  assert.equal((await call("PATCH", path, change({ endpoint_url: null, ...KEY }))).url, `${QUEUE}-2`);

  const { id } = await w.endpoint(site.tenant, "https://a.example.com/");
  assert.match(await refusal("PATCH", `/v1/webhooks/${id}`, { destination }), /^destination.kind /);
  assert.equal((await call("PATCH", `/v1/webhooks/${id}`, { destination: null })).destination, null);
});

test("credentials that no key opens fail the attempt, and can be given again", {}, async (site) => {
  const key = endpointKeys.endpoint(site.made.id), { value: row } = await site.w.first.system.kv.get(key);
  await site.w.store.set(key, { ...row, destination_enc: "lost" });
  site.w.expected.add("secret");
  await site.call("PATCH", site.path, { destination: { kind: "sqs", queue_url: QUEUE } });
  assert.equal((await site.call("POST", `${site.path}/test`)).error, "secret_unavailable");
  await site.call("PATCH", site.path, { destination });
  assert.equal((await site.call("POST", `${site.path}/test`)).status, "succeeded");
});

const headed = {
  headers: { "X-Shop": "a-shop-secret" },
  transformation: { code: returning('{ body: event.data, headers: { "x-kind": "order" } }') },
};
test("the endpoint's and the code's headers are attributes, and no HTTP headers", headed, async (site) => {
  await site.send();
  assert.partialDeepStrictEqual(site.messages()[0]!.attributes, {
    "X-Shop": "a-shop-secret",
    "x-kind": "order",
  });
  assert.deepEqual(
    Object.keys(site.requests()[0]!.headers).filter((name) => /shop|kind|webhook/.test(name)),
    [],
  );
});

test("a FIFO retry keeps its deduplication id, and a replay gets another", FIFO, async (site) => {
  assert.equal(site.made.ordering, "owner");
  site.respond((_, nth) => nth === 1 ? refused : sqs.accepted);
  const [event] = await site.send();
  await site.w.advance(5_000);
  await site.call("POST", `${site.path}/replay`, { event_ids: [event!.id] });
  await site.w.advance(20_000);
  await site.send(1, "another owner");
  const sent = site.requests().map(({ body }) => JSON.parse(body));
  const firstWithSame = (field: string) =>
    sent.map((one) => sent.findIndex((other) => other[field] === one[field]));
  assert.deepEqual(firstWithSame("MessageDeduplicationId"), [0, 0, 2, 3]);
  assert.deepEqual(firstWithSame("MessageGroupId"), [0, 0, 0, 3]);
});

test("an owner goes on after an event that is too large", FIFO, async (site) => {
  site.respond((_, nth) => nth === 1 ? TOO_LARGE : sqs.accepted);
  await site.send(2);
  assert.deepEqual((await site.attempts()).map(({ status }) => status).sort(), ["dead", "succeeded"]);
});

test(
  "an event that is too large does not end a streak of failures either",
  { retry_schedule: [] },
  async (site) => {
    site.respond((_, nth) => nth === 1 ? refused : TOO_LARGE);
    await site.send();
    await site.send();
    assert.equal((await site.call("GET", site.path)).consecutive_failures, 1);
  },
);

test(
  "a FIFO queue without order is saved with a warning",
  {},
  async ({ call, path, made }) => {
    const warned = async (body: Json) =>
      (await call("PATCH", path, body)).warnings?.map(({ path }: Json) => path);
    assert.equal(made.warnings, undefined);
    assert.deepEqual(await warned({ destination: FIFO.destination }), ["ordering"]);
    assert.equal(await warned({ ordering: "owner", headers: { "x-team": "a" } }), undefined);
  },
);

test("a line from a credentials file is read as its value", {}, async ({ call, path, requests }) => {
  const lines = {
    access_key_id: 'export AWS_ACCESS_KEY_ID="AKIAOTHER01234567890"',
    secret_access_key: "aws_secret_access_key = a",
  };
  await call("PATCH", path, { destination: { kind: "sqs", ...lines } });
  await call("POST", `${path}/test`);
  assert.match(requests()[0]!.headers["authorization"]!, /Credential=AKIAOTHER01234567890\//);
});

test("D4: AWS's word that our clock is wrong uses no attempt", {}, async (site) => {
  site.respond((_, nth) => nth === 1 ? SKEWED : sqs.accepted);
  await site.send();
  const { consecutive_failures, backlog } = await site.call("GET", site.path);
  assert.deepEqual([consecutive_failures, backlog.own_fault.code], [0, "clock_skew"]);
  await site.w.advance(35_000);
  assert.partialDeepStrictEqual(await site.attempts(), [{ attempt: 1, status: "succeeded" }]);
});

test("the same word of another server is its failure", ELSEWHERE, async (site) => {
  site.respond(() => SKEWED);
  await site.send();
  assert.partialDeepStrictEqual(await site.attempts(), [{ status: "failed", cause: "aws_clock_skew" }]);
});

test("a tenant's policy: no defaults apply, and only AWS's hosts need no verification", {}, async (site) => {
  const policy = { require_verification: true, endpoint_defaults: { body: "data", svix_headers: true } };
  const list = `/v1/tenants/${(await site.w.tenant(null, policy)).id}/webhooks`;
  const made = await site.call("POST", list, { events, destination });
  assert.partialDeepStrictEqual(made, { paused_at: null, body: "envelope", svix_headers: false });
  for (
    const endpoint_url of ["https://queues.example.com", "https://a.execute-api.eu-west-1.amazonaws.com"]
  ) {
    const elsewhere = { destination: { ...destination, endpoint_url } };
    assert.match(await site.refusal("POST", list, { events, ...elsewhere }), /^destination .*policy/);
    assert.match(await site.refusal("PATCH", `/v1/webhooks/${made.id}`, elsewhere), /^destination .*policy/);
  }
  assert.equal(
    (await site.api.call("POST", `/v1/webhooks/${made.id}/verify`, { key: site.key })).status,
    409,
  );
});
