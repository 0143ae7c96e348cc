/** The real system on virtual time, with a faultless store, sending a model's events to its generated receiver. */
import { createEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { createTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { BacklogSampler } from "../../../actors/delivery/stats/charts/backlog_sampler.ts";
import type { System } from "../../../actors/system.ts";
import type { EndpointId, TenantId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DialRequest, DialResult } from "../../../lib/runtime/ports.ts";
import { nobody } from "../../../lib/store/rows/owners.ts";
import { CalmCluster } from "../fleet/calm_cluster.ts";
import { Rng } from "../rng.ts";
import { TYPES } from "../setup.ts";
import { overKeptConnections } from "./connections.ts";
import type { Model, ModelEvent } from "./model.ts";
import { GeneratedReceiver } from "./receiver.ts";

/** No instance dies here, and heartbeats at the usual pace would be most of the work of a long run. */
const HEARTBEATS = { everyMs: 20 * SECOND_MS, deadAfterMs: 80 * SECOND_MS };

export interface Service {
  cluster: CalmCluster;
  receiver: GeneratedReceiver;
  endpoints: { id: EndpointId; tenant: TenantId }[];
}

/** `plain`: the service learns no rates, and makes no early attempts. */
export type Sender = "service" | "plain";

/** Creates the tenants and schedules all events. The caller runs the clock. */
export async function startService(model: Model, sender: Sender = "service"): Promise<Service> {
  const rng = new Rng(model.seed).fork("service");
  const send = ({ body, timeoutMs }: DialRequest): Promise<DialResult> => {
    const event = model.events[JSON.parse(new TextDecoder().decode(body)).data.n]!;
    return new Promise((resolve) => receiver.receive(event, timeoutMs, resolve));
  };
  const cluster: CalmCluster = new CalmCluster(rng, overKeptConnections(send, () => cluster.clock.mono));
  const { clock, systems } = cluster;
  cluster.start(model.instances, { heartbeats: HEARTBEATS, learnsRates: sender === "service" });
  const sweeps = systems.map(sender === "service" ? sweepOf : (system) => () => system.sweep());
  const sweep = (): unknown =>
    clock.after(MINUTE_MS, () => (sweeps.forEach((one) => cluster.watch(one())), sweep()));
  sweep();
  const endpoints: Service["endpoints"] = [];
  for (let i = 0; i < model.endpoints; i++) {
    cluster.watch(addEndpoint(systems[0]!, model, i, sender).then((endpoint) => endpoints[i] = endpoint));
  }
  await clock.run(2 * MINUTE_MS);

  const receiver = new GeneratedReceiver(model, clock);
  const append = ({ n, endpoint, owner, isSlow }: ModelEvent): void => {
    const { tenant } = endpoints[endpoint]!, isOwnType = isSlow && model.responseTime.kind === "by_type";
    const event = { type: TYPES[isOwnType ? 1 : 0]!, identity: null, data: { n } };
    const ref = owner === null ? nobody(tenant) : { kind: "custom", tenant, id: `o${owner}` } as const;
    // An owner's events go through one instance, so that their sequence is the model's order.
    const system = owner === null ? rng.pick(systems) : systems[(endpoint + owner) % systems.length]!;
    cluster.watch(system.owners.run(ref, (tx) => tx.append(event)));
  };
  for (const event of model.events) clock.after(event.at, () => append(event));
  return { cluster, receiver, endpoints };
}

/** What a host's cron does every minute. */
function sweepOf(system: System): () => Promise<unknown> {
  const sampler = new BacklogSampler({
    ...system,
    backlog: { read: () => system.backlog.sample() },
    isActive: () => system.now() - system.sawWorkAt() < 1.5 * MINUTE_MS,
  });
  return () => Promise.all([system.sweep(), sampler.sample()]);
}

async function addEndpoint(
  system: System,
  model: Model,
  i: number,
  sender: Sender,
): Promise<Service["endpoints"][number]> {
  const { id: tenant } = await createTenant(system, { slug: `t${i}`, name: `t${i}`, partner: null }, null);
  const input = {
    url: `https://hooks.example.com/${i}`,
    events: TYPES.slice(0, 2),
    ...sender === "plain" && { catch_up: false },
    ...model.owners > 0 && { ordering: "owner" as const },
  };
  const { row } = await createEndpoint(system, { level: "tenant", tenant }, input, null);
  return { id: row.id, tenant };
}
