/** Drops deliveries in a test's world, and runs the check for them. */
import assert from "node:assert/strict";
import { type EndpointPatch, updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { RangePage, RangeRequest } from "../../../../actors/delivery/repair/check_range.ts";
import type { NewEvent } from "../../../../actors/outbox/owner.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { jobs } from "../../../support/rows.ts";
import { type Isolate, type IsolateOptions, type World, world } from "../../../support/world.ts";

export const URL = "https://receiver.example.com/hook";
export const ORDERED = { ordering: "owner" } as const;

export interface Scene {
  w: World;
  tenant: TenantRow;
  endpoint: EndpointRow;
  /** Appends events, and deletes their Fanout job before it runs. @returns their ids */
  drop(events?: number | Partial<NewEvent>[], owner?: string): Promise<string[]>;
  edit(patch: EndpointPatch): Promise<unknown>;
  /** The ids of the requests to the endpoint so far. */
  received(): string[];
}

/** A world with one tenant and one endpoint for `order.paid`. */
export function scene(
  settings: Parameters<World["endpoint"]>[2],
  body: (scene: Scene) => Promise<void>,
  options: IsolateOptions = {},
): Promise<void> {
  return world(async (w) => {
    const tenant = await w.tenant();
    for (const name of ["order.paid", "order.sent"]) {
      await w.first.system.eventTypes.put("platform", { name, description: name });
    }
    const endpoint = await w.endpoint(tenant, URL, { events: ["order.paid"], ...settings });
    await body({
      w,
      tenant,
      endpoint,
      async drop(events = 1, owner = "owner") {
        const pumps = w.isolates.map(({ system }) => system.flow.pump);
        await Promise.all(pumps.map((pump) => pump.stop()));
        const appended = await w.done(w.append(tenant, events, owner));
        await deleteJobs(w, "fanout");
        for (const pump of pumps) pump.start();
        await w.advance(SECOND_MS);
        return appended.map(({ id }) => id);
      },
      edit: (patch) => w.done(updateEndpoint(w.first.system, endpoint.id, patch, null)),
      received: () => w.net.to(URL).map(({ id }) => id),
    });
  }, { hotHandOff: false, ...options });
}

export async function deleteJobs(w: World, kind: "fanout" | "deliver" = "deliver"): Promise<void> {
  const found = (await jobs(w)).filter(({ job }) => job.kind === kind);
  assert.ok(found.length > 0, `there is a ${kind} job to delete`);
  for (const { key } of found) await w.store.delete(key);
}

/** Lets time pass until the work has ended. */
export async function finished<T>(w: World, work: Promise<T>): Promise<T> {
  let hasEnded = false;
  work.catch(() => {}).then(() => hasEnded = true);
  for (let steps = 0; !hasEnded; steps++) {
    assert.ok(steps < 100, "the work ends");
    await w.advance(SECOND_MS / 4);
  }
  return await work;
}

export const check = (w: World, request: RangeRequest = {}, at: Isolate = w.first): Promise<RangePage> =>
  finished(w, at.system.checkRange(request));

/** What the log says was repaired, such as `retry 2`. */
export const repairsLogged = (w: World): string[] =>
  w.isolates.flatMap(({ lines }) => lines).filter(({ event }) => event === "deliveries_repaired")
    .map(({ kind, count }) => `${kind} ${count}`);
