/** What a dry run foresees from Svix's recent messages and attempts. */
import assert from "node:assert/strict";
import type { Json } from "../../routes/api/support.ts";
import { svixFailure } from "./mock_svix.ts";
import { withScene } from "./support.ts";

Deno.test(
  "import: a dry run names exactly the sampled messages that the service then refuses, and quotes no payload",
  withScene(async (scene) => {
    const { svix, api } = scene;
    await scene.v1("PUT", "/event-types/order.strict", { schema: { type: "object", required: ["n"] } });
    const cases: [fields: object, payload: string, status: number, said?: RegExp][] = [
      [{}, '{"a":"PRIVATE"}', 202],
      [{}, '{"a":"PRIVATE\\ud83d"}', 202, /stored as text/],
      [{}, '{"PRIVATE":1,"PRIVATE":2}', 202, /stored as text/],
      [{ tags: ["a"] }, "{}", 202, /tags/],
      [{}, `{"a":"${"ä".repeat(300_000)}"}`, 413, /413: the payload is over 523776 bytes/],
      [{}, '["PRIVATE"]', 422, /not an object/],
      [{}, `{"a":${"[".repeat(1_000)}${"]".repeat(1_000)}}`, 422, /nested/],
      [{ channels: ["c".repeat(200)] }, "{}", 422, /channels must be at most 128/],
      [{ eventType: "webhook.test" }, "{}", 422, /reserved/],
      [{ eventType: "order.strict" }, "{}", 422, /fails the schema/],
      [{ deliverAt: "2999-01-01T00:00:00Z" }, "{}", 422, /deliverAt/],
    ];
    const texts = cases.map(([fields, payload], i) => {
      svix.app(`case-${i}`);
      const head = { id: "msg_1", eventType: "order.paid", timestamp: "2026-01-01T00:00:00Z", ...fields };
      return `{"payload":${payload},${JSON.stringify(head).slice(1)}`;
    });
    svix.intercept = ({ pathname }) => {
      const text = texts[svix.apps.findIndex(({ row }) => pathname.endsWith(`${row.id}/msg`))];
      return text ? new Response(`{"data":[${text},${text}],"done":true}`) : undefined;
    };
    const { notes, problems, text, sampled } = await scene.run({ dryRun: true });
    assert.equal(sampled.messages, 2 * cases.length);
    assert.match(text, /PM_RETRY_SCHEDULE[^]*2 of its last 2 messages, such as msg_1/);
    assert.doesNotMatch(text, /PRIVATE/);
    await scene.run();
    for (const [i, [, , status, said = /^$/]] of cases.entries()) {
      const about = (rows: Json[]): string =>
        rows.filter((row) => row.application_uid === `case-${i}`).map((row) => row.note ?? row.reason).join();
      assert.match(about(status === 202 ? notes : problems), said);
      assert.equal(about(status === 202 ? problems : notes), "");
      const answer = await api.call("POST", `/api/v1/app/case-${i}/msg`, { key: api.token, body: texts[i] });
      assert.equal(answer.status, status, answer.text);
    }
  }),
);

Deno.test(
  "import: a dry run names slow, busy and failing receivers, and a sample that it may not read",
  withScene(async ({ svix, run }) => {
    const app = svix.app("acme"),
      attempt = { id: "atmpt_1", status: 0, responseStatusCode: 200, responseDurationMs: 17_000 };
    const attempts = {
      fine: [{}, { status: 2, responseStatusCode: 410 }],
      slow: [{}, { responseDurationMs: 31_000 }],
      busy: [{ status: 2, responseStatusCode: 429 }],
      down: Array(10).fill({ status: 2, responseStatusCode: 0 }),
    };
    for (const [uid, rows] of Object.entries(attempts)) {
      const { id } = svix.endpoint(app, { uid }).row;
      svix.others[`/api/v1/app/${app.row.id}/attempt/endpoint/${id}`] = rows.map((row) => ({
        ...attempt,
        ...row,
      }));
    }
    svix.intercept = ({ pathname }) => pathname.endsWith("/msg") ? svixFailure(403) : undefined;
    const { notes, problems, text } = await run({ dryRun: true });
    assert.deepEqual([...notes, ...problems].map((row) => row.endpoint_uid), [
      undefined,
      "busy",
      "down",
      "slow",
    ]);
    assert.match(
      text,
      /not checked[^]*Retry-After[^]*10 attempts failed[^]*1 of its last 2 attempts .* time out/,
    );
  }),
);
