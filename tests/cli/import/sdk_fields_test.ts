/**
 * Each field of a model that the import fetches is read, or declared harmless. The fields come from Svix's newest SDK,
 * and the reads from a watched run, so this test fails when the SDK gains a field.
 */
import assert from "node:assert/strict";
import { Svix } from "svix-2";
import { SvixClient, type SvixResponse } from "../../../cli/import/source/client.ts";
import type { Json } from "../../routes/api/support.ts";
import { type Operation, operationsOf } from "../../routes/svix/sdks/surface.ts";
import { type Scene, withScene } from "./support.ts";

const APP = "/api/v1/app/x", ENDPOINT = `${APP}/endpoint/x`;
const SAMPLE = "only a dry run samples it, and nothing of it is copied";
const NEW_TIMES = "a copy has its own times";

/** By route: the fields that the import does not read, each group with its reason. */
const HARMLESS: Record<string, [fields: string, reason: string][]> = {
  "/api/v1/app": [["data.createdAt data.updatedAt", NEW_TIMES]],
  "/api/v1/event-type": [["data.createdAt data.updatedAt", NEW_TIMES]],
  [`${ENDPOINT}/transformation`]: [["updatedAt", "a change shows in the code"]],
  [`${APP}/attempt/endpoint/x`]: [[
    "data.url data.response data.statusText data.triggerType data.msgId data.endpointId data.timestamp data.msg",
    SAMPLE,
  ]],
};
/** Of every list. A sample is one page, and other lists are read forwards. */
const PAGING = ["iterator", "prevIterator", "done"];

/** Lists of which nothing is copied. Each of their rows is a problem, whatever its fields (`left_behind_test.ts`). */
const REPORTED_WHOLE = [
  `${APP}/destination`,
  `${APP}/integration`,
  "/api/v1/connector",
  "/api/v1/operational-webhook/endpoint",
  "/api/v1/stream",
  "/ingest/api/v1/source",
];

const routeOf = (path: string): string =>
  (path.startsWith("/ingest/") ? path : `/api/v1${path}`).split("?")[0]!.replace(/\/(app|ep)_\w+/g, "/x");

/** The value, which adds the path of each property that is read to `reads`. */
function watched(value: Json, reads: Set<string>, prefix = ""): Json {
  if (Array.isArray(value)) return value.map((item) => watched(item, reads, prefix));
  if (typeof value !== "object" || value === null) return value;
  return new Proxy(value, {
    get(target, name) {
      reads.add(prefix + String(name));
      return name === "data" ? watched(target.data, reads, "data.") : target[name];
    },
  });
}

/** What the SDK's models have and a dry run does not read, as `route field`. */
async function unreadFields(scene: Scene, operations: Operation[]): Promise<string[]> {
  const { svix } = scene, app = svix.app("acme"), reads = new Map<string, Set<string>>();
  svix.isCloud = true;
  svix.type("a");
  const { row } = svix.endpoint(app, {}, { features: ["transformation"] });
  svix.others = {
    [`/api/v1/app/${app.row.id}/msg`]: [{ id: "msg_1", eventType: "a", payload: {} }],
    [`/api/v1/app/${app.row.id}/attempt/endpoint/${row.id}`]: [{ id: "atmpt_1", status: 0 }],
  };
  class WatchedClient extends SvixClient {
    override async get(path: string, exact?: boolean): Promise<SvixResponse> {
      const response = await super.get(path, exact), route = routeOf(path);
      if (!reads.has(route)) reads.set(route, new Set());
      return { ...response, body: watched(response.body, reads.get(route)!) };
    }
  }
  await scene.run({ dryRun: true, Client: WatchedClient });
  const fetched = operations.filter(({ method, path }) => method === "GET" && reads.has(path));
  const copied = fetched.filter(({ path }) => !REPORTED_WHOLE.includes(path));
  assert.equal(
    new Set(copied.map(({ path }) => path)).size,
    8,
    "the SDK has each route that the import reads",
  );
  return copied.flatMap(({ path, response }) => {
    assert.ok(response.length > 0, path);
    const unread = response.filter((field) => !reads.get(path)!.has(field) && !PAGING.includes(field));
    return unread.map((field) => `${path} ${field}`);
  });
}

Deno.test(
  "import: each field of the newest SDK's models is read, or listed as harmless",
  withScene(async (scene) => {
    const operations = await operationsOf(Svix);
    const harmless = Object.entries(HARMLESS).flatMap(([route, groups]) =>
      groups.flatMap(([fields]) => fields.split(" ").map((field) => `${route} ${field}`))
    );
    // A field that is added here shows that the comparison would notice a new one.
    operations.find(({ method, path }) => method === "GET" && path === `${APP}/endpoint`)!.response.push(
      "data.added",
    );
    assert.deepEqual(
      new Set(await unreadFields(scene, operations)),
      new Set([...harmless, `${APP}/endpoint data.added`]),
    );
  }),
);
