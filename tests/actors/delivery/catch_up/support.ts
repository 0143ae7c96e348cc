/** An endpoint whose receiver has an outage, for the tests of catch-up. */
import type { EndpointPatch } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { NewEvent } from "../../../../actors/outbox/owner.ts";
import { HOUR_S } from "../../../../lib/retries/schedule.ts";
import type { Answer, Received } from "../../../support/network.ts";
import { attempts } from "../../../support/rows.ts";
import type { World } from "../../../support/world.ts";

export const URL = "https://hooks.example.com/in";

export const isBad = ({ body }: Received): boolean => body.includes('"bad":true');
export const bad = (count: number) => Array.from({ length: count }, () => ({ data: { bad: true } }));

/** Its retries are an hour away, so whatever comes sooner is early. */
export async function endpointOf(w: World, more: EndpointPatch = {}, url = URL) {
  const tenant = await w.tenant();
  const { id } = await w.endpoint(tenant, url, { retry_schedule: [HOUR_S, HOUR_S], ...more } as never);
  const log = () => attempts(w, id);
  return {
    id,
    tenant,
    log,
    early: async () => (await log()).filter(({ early }) => early),
    delivered: async () => (await log()).filter(({ status }) => status === "succeeded").length,
    backlog: async () => (await w.first.system.backlog.read()).endpoints.get(id),
    /** So many events fail once. A lane that is down sends five a second. */
    async fail(events: number | Partial<NewEvent>[], answer: Answer = 502): Promise<void> {
      w.net.at(url, () => answer);
      await w.append(tenant, events);
      await w.advance(200 * Math.max(0, (typeof events === "number" ? events : events.length) - 15) + 10);
    },
    /** The receiver responds like this from now on, and gets one new event. */
    async mend(script: (request: Received) => Answer = () => 200, ms = 2_000): Promise<void> {
      w.net.at(url, script);
      await w.append(tenant, 1, "other");
      await w.advance(ms);
    },
  };
}
