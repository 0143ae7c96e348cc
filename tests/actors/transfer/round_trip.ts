/** A store goes from a file to a service on any runtime, and back. */
import assert from "node:assert/strict";
import { json } from "../../cli/support.ts";
import {
  expecting,
  listAll,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { contentsOf, makeJobsDue, newSecrets } from "./rows.ts";

export interface Target extends AsyncDisposable {
  /** On 127.0.0.1. */
  port: string | number;
}

const ENDPOINTS = 4, EVENTS = 6;
/** It does not compress, so an event lies in several rows of bytes. */
const bulk = (): string => crypto.getRandomValues(new Uint8Array(60_000)).toBase64();

/** @param startTarget starts a service on a new store with these `PM_*` settings, and resolves when it is ready */
export async function roundTrip(startTarget: (env: Env) => Promise<Target>): Promise<void> {
  let status = 422; // the service does not probe after this status, so the rows stay as they are
  await using receiver = startReceiver(() => status);
  const settings = { ...newSecrets(), PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "1h" };
  await using place = await makePlace(settings);
  const file = place.env.PM_STORE!, back = `${place.folder}/back.db`, last = `${place.folder}/last.db`;
  const copy = (from: string, to: string, ...more: string[]) =>
    json(settings, ["store", "copy", "--from", from, "--to", to, ...more]);
  const arrived = () => new Set(receiver.accepted().map(({ path, id }) => `${path} ${id}`));
  const expected = new Set<string>();
  {
    await using service = await startService(place.env);
    const api = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(api, "acme");
    for (let n = 0; n < ENDPOINTS; n++) {
      receiver.secrets.set(`/${n}`, (await makeEndpoint(api, tenant, receiver.url(`/${n}`))).secret);
    }
    for (let n = 0; n < EVENTS; n++) {
      const body = { type: TYPE, data: { n: bulk() } }, once = { "idempotency-key": `order-${n}` };
      const { event } = await expecting(
        201,
        api("POST", `/v1/tenants/${tenant}/owners/o/events`, body, once),
      );
      for (const path of receiver.secrets.keys()) expected.add(`${path} ${event.id}`);
    }
    await eventually("each delivery has failed once", () => receiver.arrivals.length === expected.size);
    assert.equal((await service.end("SIGTERM")).code, 0);
  }
  status = 204;
  const original = await contentsOf(file);

  await using target = await startTarget(settings);
  const url = `api+http://127.0.0.1:${target.port}`, api = makeApi(target.port, FIRST_KEY);
  await copy(file, url);
  assert.equal((await listAll(api, "/v1/tenants")).length, 1, "it runs without a restart, and knows the key");
  await copy(url, back);
  assert.match((await expecting(503, api("GET", "/v1/tenants"))).error.message, /frozen/);
  const { rows, transfers } = await contentsOf(back);
  assert.deepEqual(rows, original.rows);
  assert.deepEqual(transfers.sort(), ["store.frozen_for_export", "store.imported", "store.imported"]);
  assert.deepEqual(await contentsOf(file), original);

  // One job falls due on the target. The others do when the store is in a file again.
  assert.ok(await makeJobsDue(back, 1) > 1);
  await copy(back, url, "--replace", "--yes");
  await eventually("a pending delivery arrives from the target", () => arrived().size > 0);
  await copy(url, last);
  assert.ok(arrived().size < expected.size);
  await makeJobsDue(last, Infinity);
  await using _service = await startService({ ...place.env, PM_STORE: last });
  await eventually("all pending deliveries arrive", () => arrived().size === expected.size);
  assert.deepEqual(arrived(), expected);
  assert.equal(receiver.accepted().length, expected.size, "each once");
  assert.deepEqual(receiver.arrivals.filter(({ error }) => error !== null), [], "signed as before");
}
