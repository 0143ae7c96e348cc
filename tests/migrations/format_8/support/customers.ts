/**
 * The customers of the upgrade test, each a tenant with one endpoint. Three of them build up a backlog:
 *
 * - `retried` rejects two orders in three, so each of those has a retry in a row of its own
 * - `down` rejects everything, so most of its deliveries are deferred in shared rows
 * - `parked` belongs to a suspended partner
 *
 * `live` and `ordered` get the load, and reject one request in twenty.
 */
import { type Call, expecting, makeTenantType, TYPE } from "../../../e2e/process/support/api.ts";
import { type Arrival, type Receiver, startReceiver } from "../../../e2e/process/support/receiver.ts";
import type { KeyedCallers } from "./keyed_callers.ts";

const SLOW = { retry_schedule: Array(10).fill(6 * 3_600) }, QUICK = { retry_schedule: Array(20).fill(1) };
const SETTINGS = {
  retried: SLOW,
  down: SLOW,
  parked: QUICK,
  live: QUICK,
  ordered: { ...QUICK, ordering: "owner" },
};
const BATCH = 99;

type Name = keyof typeof SETTINGS;

export class Customers implements AsyncDisposable {
  readonly receiver: Receiver = startReceiver((arrival) => this.#rejects(arrival) ? 500 : 204);
  readonly tenants = {} as Record<Name, string>;
  readonly endpoints = {} as Record<Name, string>;
  partner: string = "";
  /** The orders of `retried` that have had no attempt yet. */
  readonly untried: Set<string> = new Set();
  #hasRecovered: boolean = false;
  #requests: number = 0;

  async create(call: Call): Promise<void> {
    this.partner = (await expecting(201, call("POST", "/v1/partners", { name: "Partner" }))).id;
    for (const name of Object.keys(SETTINGS) as Name[]) {
      const partner = name === "parked" && { partner_id: this.partner };
      const { id: tenant } = await expecting(
        201,
        call("POST", "/v1/tenants", { slug: name, name, ...partner }),
      );
      await makeTenantType(call, tenant);
      const endpoint = { url: this.receiver.url(`/${name}`), events: [TYPE], ...SETTINGS[name] };
      const { id, secret } = await expecting(201, call("POST", `/v1/tenants/${tenant}/webhooks`, endpoint));
      this.receiver.secrets.set(`/${name}`, secret);
      [this.tenants[name], this.endpoints[name]] = [tenant, id];
    }
    await expecting(200, call("PATCH", `/v1/partners/${this.partner}`, { status: "suspended" }));
  }

  /** Leaves at least `pending` deliveries waiting, half of them at `retried`. */
  async sendBacklog(callers: KeyedCallers, pending: number): Promise<void> {
    for (const [name, share] of [["retried", 0.75], ["parked", 0.25], ["down", 0.25]] as const) {
      for (let sent = 0; sent < share * pending; sent += BATCH) {
        const events = Array.from({ length: BATCH }, () => callers.ledger.create(this.tenants[name]));
        if (name === "retried") events.forEach(({ data }) => this.untried.add(data.n));
        await callers.send(events, sent === 0);
      }
    }
  }

  async recover(call: Call): Promise<void> {
    this.#hasRecovered = true;
    await expecting(200, call("PATCH", `/v1/partners/${this.partner}`, { status: "active" }));
    for (const id of [this.endpoints.retried, this.endpoints.down]) {
      await expecting(202, call("POST", `/v1/webhooks/${id}/retry-now`));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.receiver[Symbol.asyncDispose]();
  }

  #rejects({ path, body }: Arrival): boolean {
    if (this.#hasRecovered) return false;
    if (path !== "/retried") return path === "/down" || ++this.#requests % 20 === 0;
    const { n } = JSON.parse(body).data;
    this.untried.delete(n);
    return Number(n) % 3 !== 0;
  }
}
