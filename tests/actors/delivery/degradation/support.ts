/** An endpoint whose receiver rejects invoices, with an alert recipient and a second endpoint that hears about it. */
import { type EndpointStatus, endpointStatus } from "../../../../actors/delivery/endpoints/status.ts";
import { readEndpoints } from "../../../../actors/accounts/endpoints/summaries.ts";
import { REVIEW_EVERY_MS } from "../../../../actors/delivery/degradation/monitor.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { HOUR_S } from "../../../../lib/retries/schedule.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import { HOOK, type Scene, scene } from "../../alerts/support.ts";
import type { Answer } from "../../../support/network.ts";
import { attempts } from "../../../support/rows.ts";
import type { Isolate } from "../../../support/world.ts";

export const BAD = "invoice.paid", GOOD = "order.paid";
const WATCHER = "https://watcher.example.com/in";

export const times = (count: number, ...types: string[]): string[] => Array(count).fill(types).flat();

export class Shop {
  /** The types of the events about the endpoint, without dead deliveries. */
  readonly told: string[] = [];
  readonly path: string;

  constructor(readonly s: Scene) {
    this.path = `/v1/webhooks/${s.endpoint.id}`;
    s.w.net.at(WATCHER, ({ body }) => (this.told.push(JSON.parse(body).type), 200));
    this.respond(422);
  }

  respond(toInvoices: Answer, toOthers: Answer = 200): void {
    this.s.w.net.at(HOOK, ({ body }) => JSON.parse(body).type.startsWith("invoice.") ? toInvoices : toOthers);
  }

  async send(types: string[], at?: Isolate): Promise<void> {
    await this.s.w.append(this.s.tenant, types.map((type) => ({ type })), "owner", at);
    await this.s.w.advance(10);
  }

  /** Two reviews pass, and their e-mail is sent. */
  async reviewed(): Promise<void> {
    for (const ms of [REVIEW_EVERY_MS, REVIEW_EVERY_MS, 2 * SECOND_MS]) await this.s.w.jump(ms);
  }

  async degrade(): Promise<void> {
    await this.send(times(10, GOOD, BAD));
    await this.reviewed();
  }

  async status(): Promise<EndpointStatus> {
    const { w, endpoint } = this.s;
    return endpointStatus((await readEndpoints(w.store, [endpoint.id]))[0]!, w.now()).status;
  }

  /** `invoice.paid 422 10` for each failing type that the API shows. */
  async failing(): Promise<string[]> {
    const types: Record<string, unknown>[] = (await this.s.site.ok("GET", this.path)).failing_types;
    return types.map((one) => `${one.type} ${one.http_status} ${one.failed_events}`).sort();
  }

  async early(): Promise<AttemptRow[]> {
    return (await attempts(this.s.w, this.s.endpoint.id)).filter(({ early }) => early);
  }

  async rows(): Promise<number> {
    const lists = ["incident", "evidence"].map((family) =>
      Array.fromAsync(this.s.w.store.list({ prefix: [family] }))
    );
    return (await Promise.all(lists)).flat().length;
  }
}

export const shop = (
  body: (e: Shop, s: Scene) => Promise<void>,
  retry_schedule: number[] = [HOUR_S, HOUR_S],
): () => Promise<void> =>
  scene(async (s) => {
    const e = new Shop(s);
    await s.site.ok("PATCH", e.path, { retry_schedule });
    await s.w.endpoint(s.tenant, WATCHER, {
      events: ["endpoint.degraded", "endpoint.failing", "endpoint.recovered"],
    });
    await s.subscribe();
    await body(e, s);
  });
