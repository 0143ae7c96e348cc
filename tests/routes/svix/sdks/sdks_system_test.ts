/**
 * Three versions of Svix's npm SDK drive `/api/v1` of a service process, and a receiver gets the deliveries. Every
 * response is checked against its row, and against the OpenAPI documents that `SVIX_OPENAPI` names, separated by `:`.
 * `SVIX_STORE` names an empty store to use instead of a file.
 */
import assert from "node:assert/strict";
import { get } from "node:http";
import { json } from "node:stream/consumers";
import * as v145 from "svix-1.45";
import * as v199 from "svix-1.99";
import * as v2 from "svix-2";
import { svixRoutes } from "../../../../routes/svix/all.ts";
import type { Json } from "../../api/support.ts";
import { nameOf } from "../../api/things.ts";
import { type Call, expecting, makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { type Receiver, startReceiver } from "../../../e2e/process/support/receiver.ts";
import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { within } from "../../../support/within.ts";
import { documentViolations, responsesIn, rowOf, rowViolations } from "./contracts.ts";
import * as delivery from "./delivery.ts";
import { type Recorded, startRecorder } from "./recorder.ts";
import type { Session } from "./session.ts";
import * as setup from "./setup.ts";

const MSG = "/api/v1/app/{tenant_id}/msg/{msg_id}";
/** Rows that none of the three versions has. */
const OTHER_ROWS = [
  `GET ${MSG}/attempt`,
  `GET ${MSG}/endpoint/{endpoint_id}/attempt`,
  "GET /api/v1/health/ping",
];

interface Version extends Pick<Session, "sdk" | "name" | "typesField" | "rateField"> {
  /** Further rows that it cannot call. */
  lacks: string[];
}

const VERSIONS: Version[] = [
  {
    name: "v1-45",
    sdk: v145,
    typesField: "filterTypes",
    rateField: "rateLimit",
    lacks: ["GET /api/v1/health"],
  },
  { name: "v1-99", sdk: v199, typesField: "filterTypes", rateField: "throttleRate", lacks: [] },
  {
    name: "v2-8",
    sdk: v2,
    typesField: "eventTypes",
    rateField: "throttleRate",
    lacks: ["POST /api/v1/auth/dashboard-access/{app_id}"],
  },
];

function rowsWithoutSuccess(responses: Recorded[]): string[] {
  const called = new Set(responses.filter(({ status }) => status < 300).map(rowOf));
  return svixRoutes.filter((row) => !called.has(row)).map(nameOf).sort();
}

/** The rows and errors that the SDKs' scenarios do not reach. */
async function callDirectly(port: number, receiver: Receiver): Promise<void> {
  const api = makeApi(port, FIRST_KEY);
  const call: Call = (method, path, ...rest) => api(method, `/api/v1${path}`, ...rest);
  await expecting(204, call("GET", "/health/ping"));
  await expecting(201, call("PUT", "/app/direct", { name: "Direct" }));
  const endpoint = "/app/direct/endpoint/e";
  await expecting(201, call("PUT", endpoint, { url: receiver.url("/direct") }));
  const { id } = await expecting(202, call("POST", `${endpoint}/send-example`, { eventType: "svix.ping" }));
  for (const path of ["attempt", "endpoint/e/attempt"]) {
    const { data } = await expecting(200, call("GET", `/app/direct/msg/${id}/${path}`));
    assert.deepEqual(data.map(({ msgId }: Json) => msgId), [id]);
  }
  await expecting(200, call("GET", "/app/direct/attempt/endpoint/e?with_msg=true&expanded_statuses=true"));
  const specRaw = "webhooks:\n  dry.run:\n    post: {}\n";
  await expecting(200, call("POST", "/event-type/import/openapi", { specRaw, dryRun: true }));
  await expecting(
    413,
    call("POST", "/app/direct/msg", { eventType: "a", payload: { a: "x".repeat(600_000) } }),
  );
  await expecting(422, call("POST", "/app", "{"));
  await expecting(422, call("GET", "/app?limit=251"));
  await expecting(501, call("GET", `${endpoint}/transformation`));
  // Last, because the client's address is then limited.
  const unknown = makeApi(port, "unknown");
  for (let i = 0; i < 1_000 && (await unknown("GET", "/api/v1/app")).status === 401; i++);
}

Deno.test("Svix's SDKs drive every route of a running service, and each response has its declared form", async (t) => {
  await using receiver: Receiver = startReceiver(({ path }) =>
    path.endsWith("/flaky") && !receiver.arrivals.some((earlier) => earlier.path === path) ? 500 : 204
  );
  const store = Deno.env.get("SVIX_STORE");
  await using place = await makePlace({
    PM_SVIX_API: "on",
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCHEDULE: "1h",
    PM_REQUESTS_PER_MINUTE: "0",
    ...store && { PM_STORE: store, ...SECRETS },
  });
  await using _service = await startService(place.env);
  await using recorder = startRecorder(place.env.PM_PORT!);
  const { responses, serverUrl } = recorder;

  for (const { lacks, ...version } of VERSIONS) {
    await t.step(version.name, async () => {
      const clientOf = (token: string): Json => new version.sdk.Svix(token, { serverUrl });
      const session = { ...version, clientOf, svix: clientOf(FIRST_KEY), receiver }, start = responses.length;
      const scenarios = Object.entries({ ...setup, ...delivery });
      const results = await Promise.allSettled(scenarios.map(([name, run]) => within(name, run(session))));
      for (const result of results) if (result.status === "rejected") throw result.reason;
      await session.svix.health?.get();
      assert.deepEqual(rowsWithoutSuccess(responses.slice(start)), [...OTHER_ROWS, ...lacks].sort());
    });
  }
  await t.step("the other rows, and every kind of error", async () => {
    await callDirectly(recorder.port, receiver);
    assert.deepEqual(rowsWithoutSuccess(responses), []);
    const errors = new Set(responses.map(({ status }) => status).filter((status) => status >= 400));
    assert.deepEqual([...errors].sort(), [400, 401, 403, 404, 409, 413, 422, 429, 501]);
  });

  await t.step("a path that the HTTP server refuses gets the same form of error", async () => {
    // fetch would replace the backslash.
    const target = { host: "127.0.0.1", port: place.env.PM_PORT, path: "/api/v1/app/a\\b", agent: false };
    const body = new Promise<Json>((resolve, reject) =>
      get(target, (response) => resolve(json(response))).on("error", reject)
    );
    assert.equal((await within("the refusal", body)).code, "generic_error");
  });

  const files = Deno.env.get("SVIX_OPENAPI")?.split(":").filter(Boolean) ?? [];
  await t.step(`${responses.length} responses fit their rows and ${files.length} OpenAPI documents`, () => {
    const documents: Json[] = files.map((file) => JSON.parse(Deno.readTextFileSync(file)));
    for (const [i, document] of documents.entries()) {
      assert.ok(
        responses.some((response) => responsesIn(document, response)),
        `${files[i]} has none of the routes`,
      );
    }
    const violations = responses.flatMap((response) =>
      [...rowViolations(response), ...documentViolations(documents, response)]
        .map((text) =>
          `${response.method} ${rowOf(response)?.path ?? response.path} ${response.status}: ${text}`
        )
    );
    assert.deepEqual([...new Set(violations)], []);
  });
});
