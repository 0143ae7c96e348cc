/** The list of payload versions: who is on which, and what a change may do. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { withNames } from "../../../../actors/accounts/payload_versions/ranks.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { A, B, C, test, urlOf } from "./support.ts";

const LIST = "/v1/payload-versions";

test("payload versions: a change that would move endpoints is refused, unless it is forced", async (s) => {
  const old = await s.endpoint("old");
  await s.list([A, B, C]);
  await s.endpoint("c");
  await s.ok("DELETE", await s.endpoint("deleted", { payload_version: B }));
  for (const versions of [[B, C], ["2025", A, B, C], ["renamed", B, C], []]) {
    assert.match(await s.refused(409, "PUT", LIST, { versions }), /1 endpoint off 2026-01/);
  }
  assert.match(await s.refused(409, "PUT", LIST, { versions: [A, B], force: true }), /off 2026-10/);
  assert.match(await s.refused(400, "PUT", LIST, { versions: [B, A, C] }), /must keep the order/);
  assert.match(await s.refused(400, "PUT", LIST, { versions: [A, A] }), /repeats "2026-01"/);
  await s.list([A, C]);
  await s.list([A, B, C]);
  assert.deepEqual((await s.list([B, C], true)).endpoints, { [B]: 1, [C]: 1 });
  await s.send([B]);
  assert.deepEqual([(await s.ok("GET", old)).payload_version, s.got("old")], [B, [B]]);
  await s.list([], true);
  await s.send([]);
  assert.deepEqual(s.header("c"), [C, undefined]);
  assert.deepEqual((await s.list([C, A])).endpoints, { [C]: 2, [A]: 0 });
  const { data: [entry] } = await s.ok("GET", "/v1/audit-events?action=payload_versions.set");
  assert.deepEqual(entry.changes[0].new, [C, A]);
});

test("payload versions: listing removed ones again returns their endpoints to them", async (s) => {
  await s.endpoint("old");
  await s.list([A, B, C]);
  for (const payload_version of [A, B, C]) await s.endpoint(payload_version, { payload_version });
  for (const mistake of [[C], [A, C], ["renamed", B, C], []]) {
    await s.list(mistake, true);
    assert.deepEqual((await s.list([A, B, C], true)).endpoints, { [A]: 2, [B]: 1, [C]: 1 }, `${mistake}`);
  }
  await s.list([], true);
  await s.list([A]);
  await s.send([A]);
  assert.deepEqual(s.got(C), [A]);
});

test("payload versions: a key counts and lists the endpoints that it reaches", async (s) => {
  await s.endpoint("old");
  await s.list([A, B]);
  await s.w.endpoint(await s.w.tenant(), urlOf("other"));
  const { secret } = await s.site.key({ level: "tenant", tenant_id: s.tenant.id });
  assert.deepEqual(await s.ok("GET", LIST), { versions: [A, B], endpoints: { [A]: 1, [B]: 1 } });
  assert.deepEqual((await s.ok("GET", LIST, undefined, secret)).endpoints, { [A]: 1, [B]: 0 });
  await s.refused(403, "PUT", LIST, { versions: [A, B, C] }, secret);
  const { data } = await s.ok("GET", `/v1/webhooks?include_tenants=true&payload_version=${A}`);
  assert.deepEqual(data.map(({ url }) => url), [urlOf("old")]);
});

test("payload versions: each place that takes one names an unknown one", async (s) => {
  const path = await s.endpoint("e"), { id } = await s.send([]), payload_version = "v9";
  for (const versions of [[], [A]]) {
    await s.list(versions);
    for (
      const request of [
        ["POST", "/v1/events", s.event({ tenant: "new", versions: { v9: {} } })],
        ["POST", "/v1/tenants/new/owners/o/events", { type: "order.paid", data: {}, versions: { v9: {} } }],
        ["POST", `${s.base}/webhooks`, { url: urlOf("x"), events: ["*"], payload_version }],
        ["PATCH", path, { payload_version }],
        ["POST", `${path}/test`, { payload_version }],
        ["GET", "/v1/webhooks?payload_version=v9"],
        ["GET", `/v1/listen?tenant_id=${s.tenant.id}&payload_version=v9`],
        ["GET", `/v1/events/${id}/versions/v9`],
      ]
    ) assert.match(await s.refused(400, ...request), /not a known payload version \("v9"\)/);
  }
  await s.refused(404, "GET", "/v1/tenants/new");
  assert.match(
    await s.refused(400, "POST", "/v1/events", s.event({ versions: { ["__proto__"]: {} } })),
    /__proto__/,
  );
  await s.w.advance(5_000);
  assert.match(JSON.stringify(await s.ok("GET", "/v1/rejected-events")), /"versions\.v9"/);
});

test("O3: an endpoint forgets no version whose events can still be resent", async (s) => {
  await s.list([A, B]);
  const path = await s.endpoint("e");
  for (let i = 1; i <= 30; i++) assert.equal((await s.pin(path, i % 2 ? A : B)).status, i < 30 ? 200 : 409);
  await s.w.jump(31 * DAY_MS);
  assert.equal((await s.pin(path, B)).body.payload_version, B);
});

Deno.test("payload versions: ranks rise along any list, and a version that stays keeps its rank", async () =>
  await fc.assert(
    fc.property(fc.array(fc.subarray([..."abcdefg"])), (lists) => {
      let old = { versions: [], last_rank: 0 };
      for (const names of lists) {
        const next = withNames(old, names);
        assert.deepEqual(next.versions.map(({ name }) => name), names);
        next.versions.forEach(({ name, rank }, i) => {
          assert.ok(rank > (next.versions[i - 1]?.rank ?? 0) && rank <= next.last_rank);
          assert.equal(rank, old.versions.find((one) => one.name === name)?.rank ?? rank);
        });
        old = next;
      }
    }),
    { seed: 1 },
  ));
