/** The application: half of its owners send with the JavaScript client, and half emit into the outbox. */
import { Pylota, PylotaError } from "../../../clients/js/index.js";
import { Connection } from "../../../lib/postgres/connection.ts";
import { TYPE } from "../process/support/api.ts";
import { FIRST_KEY } from "../process/support/process.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { pause, within } from "../../support/within.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { Instance } from "./cluster/instance.ts";
import type { Ledger, SentEvent } from "./ledger.ts";

export const TENANTS: readonly string[] = ["acme", "globex"];
const OWNERS_PER_SOURCE = 12;
const REQUEST_TIMEOUT_MS = 10_000;
/** The load balancer avoids an instance for this long after a request to it has failed. */
const EJECTION_MS = 5_000;

/** A `fetch` that balances over the instances: round robin, with passive health checks. */
function loadBalancer(instances: readonly Instance[]): typeof fetch {
  const ejectedUntil = new Map<Instance, number>();
  let requests = 0;
  return async (url, init) => {
    const healthy = instances.filter((instance) => (ejectedUntil.get(instance) ?? 0) < Date.now());
    const pool = healthy.length > 0 ? healthy : instances, instance = pool[requests++ % pool.length]!;
    let response: Response | undefined;
    try {
      return response = await fetch(instance.url + new URL(String(url)).pathname, init);
    } finally {
      if (response === undefined || response.status >= 500) {
        ejectedUntil.set(instance, Date.now() + EJECTION_MS);
      }
    }
  };
}

export class Producers implements AsyncDisposable {
  readonly #client: Pylota;
  #owners: Promise<PromiseSettledResult<void>[]> = Promise.resolve([]);
  #stopping = false;

  private constructor(readonly ledger: Ledger, readonly database: Connection, { instances }: Cluster) {
    const options = { url: instances[0]!.url, timeoutMs: REQUEST_TIMEOUT_MS, fetch: loadBalancer(instances) };
    this.#client = new Pylota(FIRST_KEY, options);
  }

  static async connect(ledger: Ledger, cluster: Cluster): Promise<Producers> {
    return new Producers(ledger, await Connection.open(cluster.application.url(), postgresPorts), cluster);
  }

  /** Each owner waits for one event's acknowledgement before its next, so slow responses lower the rate. */
  start(eventsPerSecond: number, random: () => number): void {
    const meanGapMs = 2 * OWNERS_PER_SOURCE * 1_000 / eventsPerSecond;
    const repeat = async (produce: () => Promise<unknown>): Promise<void> => {
      while (!this.#stopping) await Promise.all([produce(), pause(2 * random() * meanGapMs)]);
    };
    const owners = Array.from({ length: OWNERS_PER_SOURCE }, (_, i) => {
      const tenant = TENANTS[i % TENANTS.length]!;
      const send = async () => {
        const error = await this.#send(this.#client, tenant, `order-${i}`);
        if (error !== null) this.ledger.failedCalls.push({ at: Date.now(), code: error.code });
      };
      return [repeat(send), repeat(() => this.emit(tenant, `invoice-${i}`))];
    });
    this.#owners = Promise.allSettled(owners.flat());
  }

  /** Sends one event to this instance, without retries. @returns whether it was accepted. */
  async probe({ url, name }: Instance, tenant: string): Promise<boolean> {
    const client = new Pylota(FIRST_KEY, { url, timeoutMs: REQUEST_TIMEOUT_MS, retries: 0 });
    return await this.#send(client, tenant, `probe-${name}`) === null;
  }

  async emit(tenant: string, owner: string): Promise<SentEvent> {
    const event = this.ledger.send("outbox", `${tenant}/${owner}`, Date.now());
    const data = JSON.stringify({ n: event.n });
    await this.database.rows("select pylota.emit($1, $2, $3, $4)", [tenant, owner, TYPE, data]);
    event.acknowledgedAt = Date.now();
    return event;
  }

  async #send(client: Pylota, tenant: string, owner: string): Promise<PylotaError | null> {
    const event = this.ledger.send("http", `${tenant}/${owner}`, Date.now());
    try {
      await client.send(tenant, TYPE, { n: event.n }, { owner });
      event.acknowledgedAt = Date.now();
      return null;
    } catch (error) {
      if (error instanceof PylotaError && error.retryable) return error;
      throw error;
    }
  }

  /** @returns what ended an owner early: no fault may fail a transaction, or refuse an event for good. */
  async stop(): Promise<string[]> {
    this.#stopping = true;
    const owners = await within("the producers stop", this.#owners);
    return owners.flatMap((owner) => owner.status === "rejected" ? `A producer failed: ${owner.reason}` : []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop().finally(() => this.database.close());
  }
}
