/** The real system on virtual time, with a faultless store, and the tenants and receivers of a scenario. */
import { secretAad } from "../../../actors/delivery/endpoints/secrets.ts";
import { RECORD_LINGER_MS } from "../../../actors/delivery/pipeline/record_linger.ts";
import { makeSystem, type System } from "../../../actors/system.ts";
import { type EndpointId, makeIds, type TenantId, ulidFrom } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { DialRequest, DialResult } from "../../../lib/runtime/ports.ts";
import { MAX_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { nobody } from "../../../lib/store/rows/owners.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { cpuGuard } from "../../../runtimes/shared/cpu_guard.ts";
import { Bells } from "../bells.ts";
import { SimClock } from "../clock.ts";
import { simSandbox } from "../code.ts";
import { SimKv } from "../kv.ts";
import { Rng } from "../rng.ts";
import { newEndpointColumns, newTenantRow, TYPES } from "../setup.ts";
import { simSealer } from "../signatures.ts";
import { SimStore } from "../store.ts";
import { Tally } from "../tally.ts";
import { Receiver } from "./receiver.ts";
import { HEALTHY, type Member, type Scenario } from "./scenario.ts";

export interface Customer extends Member {
  tenant: TenantId;
  receiver: Receiver;
  /** When the first request for each event arrived, by its index in `events`. */
  arrivals: Map<number, number>;
}

const STORE_LATENCY_MS = 3;

export class Fleet {
  readonly clock = new SimClock();
  /** By their host. */
  readonly customers = new Map<string, Customer>();
  readonly systems: System[] = [];
  /** What the system has reported as its own faults. */
  readonly faults: string[] = [];
  readonly #store = new SimStore(MAX_CHECKS_PER_COMMIT);
  readonly #sealer = simSealer(() => false);
  readonly #rng: Rng;

  constructor(readonly scenario: Scenario) {
    this.#rng = new Rng(scenario.seed).fork("fleet");
  }

  /** Creates the tenants, starts the instances and schedules all events. */
  async start(): Promise<void> {
    for (const member of this.scenario.members) await this.#addCustomer(member);
    for (let i = 0; i < this.scenario.instances; i++) {
      this.systems.push(this.#makeSystem(this.#rng.fork(`instance ${i}`)));
    }
    for (const system of this.systems) this.#watch(system.start());
    for (const { tenant, events } of this.customers.values()) {
      for (const [n, at] of events.entries()) {
        const { owners } = this.#rng.pick(this.systems),
          event = { type: TYPES[0]!, identity: null, data: { n } };
        this.clock.after(at, () => this.#watch(owners.run(nobody(tenant), (tx) => tx.append(event))));
      }
    }
  }

  #watch(work: Promise<unknown>): void {
    work.catch((error) => this.faults.push(`${error}`));
  }

  async #addCustomer(member: Member): Promise<void> {
    const host = `h${this.customers.size}.hooks.example.com`,
      rng = this.#rng.fork(host),
      at = this.clock.now() - MINUTE_MS;
    const ulid = ulidFrom(at, rng.bytes(10)),
      tenant = `ten_${ulid}` as TenantId,
      id = `whk_${ulid}` as EndpointId;
    const secret = await this.#sealer.seal(rng.bytes(32), secretAad("secret_enc", id));
    const endpoint = {
      ...{
        id,
        tenant_id: tenant,
        partner_id: null,
        url: `https://${host}/hook`,
        events: [TYPES[0]],
        identity_ids: null,
      },
      ...newEndpointColumns(secret, at),
    };
    this.#store.seed([
      { key: tenantKeys.tenant(tenant), value: newTenantRow(tenant, null, at) },
      { key: endpointKeys.endpoint(id), value: endpoint },
      { key: endpointKeys.endpointOfScope({ level: "tenant", tenant }, id), value: true },
      { key: endpointKeys.endpointCount({ level: "tenant", tenant }), value: 1 },
    ]);
    const receiver = new Receiver(member.kind === "broken" ? HEALTHY : member.behaviour, this.clock, rng);
    this.customers.set(host, { ...member, tenant, receiver, arrivals: new Map() });
  }

  #dial({ url, body, timeoutMs }: DialRequest): Promise<DialResult> {
    const { receiver, arrivals } = this.customers.get(url.hostname)!,
      { n } = JSON.parse(new TextDecoder().decode(body)).data;
    if (!arrivals.has(n)) arrivals.set(n, this.clock.mono);
    return receiver.receive(timeoutMs);
  }

  #makeSystem(rng: Rng): System {
    const timers = this.clock, { now } = timers, clock = (): number => timers.mono, fault = (): null => null;
    const bells = new Bells({ timers, rng, fault, rang() {} }), { maxInFlight, maxAttempts } = this.scenario;
    return makeSystem({
      kv: new SimKv({
        store: this.#store,
        timers,
        clock,
        rng,
        bells,
        fault,
        latencyMs: STORE_LATENCY_MS,
        died() {},
      }).port,
      ports: {
        ...{ cpu: cpuGuard, now, clock, timers, random: rng, ids: makeIds(now, () => rng.unit()) },
        sandbox: simSandbox(rng, timers, new Tally(), () => true),
        resolver: { resolve: () => Promise.resolve({ a: ["93.184.0.1"], aaaa: [] }) },
        dialer: { dial: (request) => this.#dial(request), close: () => Promise.resolve() },
      },
      rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
      sealer: this.#sealer,
      hashKey: new Uint8Array(32),
      settings: { maxInFlight, maxAttempts, recordLingerMs: RECORD_LINGER_MS, jobShards: 1 },
      observer: { failed: (what, error) => void this.faults.push(`${what}: ${(error as Error).stack}`) },
    });
  }
}
