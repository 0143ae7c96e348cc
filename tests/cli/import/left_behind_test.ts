/** An import names what it does not copy, and what behaves differently after it. */
import assert from "node:assert/strict";
import type { Json } from "../../routes/api/support.ts";
import { svixFailure } from "./mock_svix.ts";
import { withScene } from "./support.ts";

Deno.test(
  "import: each destination that would get nothing is a problem, and the endpoints are still copied",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme"), endpoint = svix.endpoint(app);
    const queue = { type: "sqs", status: "enabled", config: { secretAccessKey: "do-not-print" } };
    const rows = [
      { id: "dst_off", type: "pollingEndpoint", status: "disabled" },
      ...Array.from({ length: 250 }, (_, i) => ({ ...queue, id: `dst_${i}` })),
      { id: "dst_last", uid: "ledger", type: "fifoEndpoint", status: "paused" },
    ];
    for (const [route, dryRun] of [["destination", true], ["stream/sink", false]] as const) {
      svix.others = { [`/api/v1/app/${app.row.id}/${route}`]: rows };
      const { problems, notes, text } = await scene.run({ dryRun });
      assert.deepEqual([problems.length, notes.length], [251, 1]);
      assert.match(text, /\(acme\): Its fifoEndpoint destination dst_last \(ledger\) is not copied/);
      assert.doesNotMatch(text, /do-not-print/);
    }
    assert.equal((await scene.imported(app, endpoint)).enabled, true);
  }),
);

Deno.test(
  "import: the cloud's other features are problems until they are accepted, and each rate gets a note",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme", { rateLimit: 3 });
    svix.type("order.paid");
    svix.endpoint(app, { throttleRate: 1 });
    const plain = svix.app("plain");
    svix.endpoint(plain);
    svix.others = {
      "/api/v1/operational-webhook/endpoint": [{ id: "ep_ops" }],
      "/api/v1/connector": [{ id: "con_1" }],
      "/api/v1/stream": [{ id: "strm_1" }],
      "/ingest/api/v1/source": [{ id: "src_1" }],
      "/api/v1/management/environment-settings": {
        retryPolicy: [5],
        readOnly: false,
        disableEndpointOnFailure: false,
      },
      "/api/v1/event-type/order.paid/retry-schedule": { retrySchedule: [5] },
      [`/api/v1/app/${app.row.id}/integration`]: [{ id: "integ_1", name: "CRM" }],
      [`/api/v1/app/${plain.row.id}/integration`]: [],
    };
    const first = await scene.run();
    const accept = first.problems.map(({ fix }: Json) => /--accept ([\w-]+)/.exec(fix)![1]);
    assert.deepEqual([accept.length, first.notes.length], [8, 2]);
    const { problems, notes } = await scene.run({ accept });
    const wanted = [
      "ep_ops",
      "con_1",
      "strm_1",
      "src_1",
      "retryPolicy",
      "disableEndpointOnFailure",
      "retry schedule",
      "rate of 3",
      "rate of 1",
      "integ_1 (CRM)",
    ];
    assert.deepEqual(notes.map(({ note }: Json) => wanted.find((text) => note.includes(text))), wanted);
    assert.deepEqual(problems, []);
  }),
);

Deno.test(
  "import: destinations that cannot be read are reported, and a missing route is not asked for each application",
  withScene(async (scene) => {
    const { svix } = scene;
    for (let i = 0; i < 6; i++) svix.app(`app${i}`);
    assert.deepEqual((await scene.run()).notes, []);
    assert.ok(svix.requests.filter((path) => path.includes("/destination")).length <= 4);
    for (const [status, notes, problems] of [[401, 0, 1], [403, 0, 1], [500, 0, 6]] as const) {
      svix.intercept = ({ pathname }) => pathname.endsWith("/destination") ? svixFailure(status) : undefined;
      const report = await scene.run();
      assert.deepEqual([report.complete, report.notes.length, report.problems.length], [
        true,
        notes,
        problems,
      ]);
    }
  }),
);
