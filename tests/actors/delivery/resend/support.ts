/** An endpoint with failed and retrying events, for the tests of resend. */
import assert from "node:assert/strict";
import type { EndpointPatch } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import type { Answer } from "../../../support/network.ts";
import type { World } from "../../../support/world.ts";
import { URL } from "../catch_up/support.ts";
import { sized } from "../../../support/sizes.ts";

export const NONE = { pending: 0, retrying: 0, failed: 0, delivered: 0, other: 0 };

export const sameEvents = (actual: string[], ...expected: string[][]): void =>
  assert.deepEqual(actual.toSorted(), expected.flat().sort());

const RETRY_S = sized(100, 180);
/** After so long, the only scheduled retry of a delivery has been due. */
export const PAST_RETRY_MS = 1.3 * RETRY_S * SECOND_MS;

export async function stage(w: World, more: EndpointPatch = {}) {
  const tenant = await w.tenant(), site = await siteOf(w);
  const { id } = await w.endpoint(tenant, URL, { retry_schedule: [RETRY_S], ...more } as never);
  const path = `/v1/webhooks/${id}`;
  for (const type of ["order.paid", "invoice.paid"]) {
    await site.ok("PUT", `/v1/event-types/${type}`, { schema: true, example: 1 });
  }
  let before = 0;
  const patch = (body: EndpointPatch) => w.done(site.ok("PATCH", path, body));
  async function send(events: number, answer: Answer, type = "order.paid"): Promise<string[]> {
    w.net.at(URL, () => answer);
    const ids: string[] = [];
    while (ids.length < events) {
      const batch = Array.from({ length: Math.min(100, events - ids.length) }, () => ({ type }));
      ids.push(...(await w.append(tenant, batch)).map(({ id }) => id));
    }
    await w.advance(3 * SECOND_MS + (answer === 200 ? 0 : 250 * events));
    return ids;
  }
  return {
    ...{ id, tenant, site, path, patch, send },
    resend: (body?: object) => w.done(site.ok("POST", `${path}/resend`, body)),
    progress: () => w.first.system.resender.progress(id),
    async dead(events: number, type?: string): Promise<string[]> {
      const ids = await send(events, 500, type);
      await w.advance(PAST_RETRY_MS);
      return ids;
    },
    async missed(events: number): Promise<string[]> {
      await patch({ enabled: false });
      const ids = await send(events, 200);
      await patch({ enabled: true });
      return ids;
    },
    /** From now on the receiver accepts requests, slowly enough for mechanisms to overlap. */
    fix(): void {
      before = w.net.to(URL).length;
      w.net.at(URL, () => w.later(200, 200));
    },
    /** The events that have arrived between `fix` and `ms` from now. */
    async arrived(ms = 15 * SECOND_MS): Promise<string[]> {
      await w.advance(ms);
      return w.net.to(URL).slice(before).map(({ id }) => id);
    },
  };
}
