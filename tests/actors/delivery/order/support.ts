/** A world with one ordered endpoint. Events are called by their owner and sequence: `a1`, `b2`. */
import { type EndpointPatch, updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { Appended } from "../../../../actors/outbox/owner.ts";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { MAX_ATTEMPTS } from "../../../../lib/retries/schedule.ts";
import { loadEvent } from "../../../../lib/store/events/event_store.ts";
import { orderKeys } from "../../../../lib/store/rows/order.ts";
import type { Answer } from "../../../support/network.ts";
import { endpointRow } from "../../../support/rows.ts";
import type { World } from "../../../support/world.ts";

export const URL = "https://hooks.example.com/in";

export async function ordered(
  w: World,
  more: Omit<EndpointPatch, "url" | "events"> & { events?: string[] } = {},
) {
  const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { ordering: "owner", ...more });
  const events = new Map<string, Appended>(), answers = new Map<string, Answer>();
  const { system } = w.first;
  const nameIn = ({ body }: { body: string }) => JSON.parse(body).data.owner + JSON.parse(body).sequence;
  const stored = async (name: string) => (await loadEvent(w.store, events.get(name)!.key))!;
  w.net.at(URL, (request) => answers.get(nameIn(request)) ?? 204);
  let told = 0;
  return {
    tenant,
    id,
    events,
    /** What the receiver answers to an event, if not 204. */
    answers,
    async append(owner: string, count = 1, { at = w.first, type = "order.paid" } = {}): Promise<void> {
      const wanted = Array.from({ length: count }, () => ({ type, data: { owner } }));
      for (const event of await w.done(w.append(tenant, wanted, owner, at))) {
        events.set(owner + event.sequence, event);
      }
    },
    /** What has arrived since the last call. */
    arrived: (): string[] => w.net.to(URL).slice(told, told = w.net.to(URL).length).map(nameIn),
    async change(patch: EndpointPatch): Promise<void> {
      await w.done(updateEndpoint(system, id, patch, null));
      system.deliveries.tend(id);
      if (patch.paused === false) await system.deliveries.unpark(id);
      await w.settle();
    },
    /** Days pass, until the last attempt of what fails now is made. */
    async giveUp(): Promise<void> {
      for (let i = 1; i < MAX_ATTEMPTS; i++) await w.jump(DAY_MS);
      await w.advance(SECOND_MS); // the pause of an endpoint that is down
    },
    /** The next sweep that looks at all lines. */
    async tend(): Promise<void> {
      await w.jump(10 * MINUTE_MS - w.now() % (10 * MINUTE_MS));
      await w.done(system.sweep());
    },
    replay: (...names: string[]) =>
      w.done(system.resender.replay(id, { keys: names.map((name) => events.get(name)!.key) })),
    skip: async (name: string) =>
      await w.done(system.deliveries.skip(await endpointRow(w, id), await stored(name))),
    trace: async (name: string) => (await system.deliveries.trace(await stored(name), () => true))[0]!,
    places: async () => (await Array.fromAsync(w.store.list({ prefix: orderKeys.places() }))).length,
  };
}

/** `a1` … `a5` */
export const run = (owner: string, from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, i) => owner + (from + i));
